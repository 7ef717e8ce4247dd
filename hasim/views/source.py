"""What a figure is drawn from: a session, or a world that is given the same methods."""

from dataclasses import dataclass
from typing import Protocol

from hasim.cib import Cib
from hasim.pacemaker import World
from hasim.pacemaker.view import View, cib, running, view, views


class Source(Protocol):
    """What figures need of a session."""

    @property
    def world(self) -> World:
        """The present world."""

    def view(self, node: str | None = None) -> View | None:
        """The cluster as a node sees it."""

    def cib(self, node: str | None = None) -> Cib | None:
        """The configuration and status as a node holds them."""

    def running(self) -> dict[str, list[str]]:
        """The nodes on which each primitive really runs."""


@dataclass(frozen=True, slots=True)
class Glance:
    """Gives a world the methods of a session."""

    world: World

    def view(self, node: str | None = None) -> View | None:
        """The cluster as a node sees it; without a node, as the first one that has a view."""
        return view(self.world, node) if node else next(iter(views(self.world).values()), None)

    def cib(self, node: str | None = None) -> Cib | None:
        """The CIB of a node; without a node, of the first one that has a view of the cluster."""
        name = node or next(iter(views(self.world)), "")
        return cib(self.world, name) if name else None

    def running(self) -> dict[str, list[str]]:
        """The nodes on which each primitive really runs."""
        return running(self.world)


def language_of(source: object) -> str:
    """The language of a session; "en" for sources without one."""
    return str(getattr(source, "lang", "en"))

"""The part of a session that views depend on."""

from typing import Protocol

from hasim.pacemaker import World


class SessionLike(Protocol):
    """An object that has a current world, such as a session or one of its steps."""

    @property
    def world(self) -> World:
        """The current state of the simulation."""


def get_world(source: SessionLike | World) -> World:
    """Return the current world of a session, or the given world."""
    return source if isinstance(source, World) else source.world


def get_language(source: object) -> str:
    """Return the language of a session, or "en" for a source that has none."""
    return str(getattr(source, "lang", "en"))

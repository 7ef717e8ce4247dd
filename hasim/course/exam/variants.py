"""Derives the details of an exam from its number, and has what several of its tasks need."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from hashlib import blake2b
from typing import Final, TypeVar

from hasim.course.start import Inputs, Start
from hasim.course.tutorial import NODES, other

T = TypeVar("T")
HTTPD_CONF: Final = "/etc/httpd/conf/httpd.conf"


def draw(number: int, what: str, options: Sequence[T]) -> T:
    """One of the options, always the same for the same `number` and `what`, whatever else is drawn."""
    digest = blake2b(f"{number} {what}".encode(), digest_size=8).digest()
    return options[int.from_bytes(digest, "big") % len(options)]


def start(number: int, scenario: str, inputs: Inputs, **settings: object) -> Start:
    """The starting point of a task; the head of its session contains the number of the exam."""
    return Start(scenario, inputs, settings, {"exam": number})


def brought_to(node: str) -> Inputs:
    """The inputs that move the tutorial's site, which begins on node1, to the node."""
    if node == NODES[0]:
        return ()
    lines = (f"crm node standby {other(node)}", f"crm node online {other(node)}")
    return tuple(each for line in lines for each in ({"at": node, "run": line}, {"settle": True}))


@dataclass(frozen=True, slots=True)
class Mistake:
    """A line that httpd does not understand, at the end of a file of its configuration."""

    file: str
    line: str

    @property
    def made(self) -> str:
        """The command that adds the line."""
        return f"echo '{self.line}' >> {self.file}"


def mistake(number: int, what: str) -> Mistake:
    """A mistake in the configuration of httpd, chosen by the exam's number."""
    names = ("shop", "proxy", "cache", "intranet", "redirects", "headers")
    files = (HTTPD_CONF, *(f"/etc/httpd/conf.d/{name}.conf" for name in names))
    lines = (
        "Listenn 8080",
        "ServerTokns Prod",
        "KeepAlve On",
        "Timeoutt 30",
        "AddTyp text/html .shtml",
        "HostLookups Off",
    )
    return Mistake(draw(number, f"{what}: file", files), draw(number, f"{what}: line", lines))


@dataclass(frozen=True, slots=True)
class Ban:
    """Something that keeps the site from a node: the command that does it and the one that undoes it."""

    made: str
    undone: str


def ban(number: int, what: str, node: str) -> Ban:
    """A constraint that bans the site from the node."""
    name = draw(number, f"{what}: name", ("tests", "temporary", "update", "not-now", "old-disk", "ticket-4711"))
    by_tool = Ban(f"crm_resource --ban -r web -N {node}", "crm resource clear web")
    by_hand = Ban(f"crm configure location {name} web -inf: {node}", f"crm configure delete {name}")
    return draw(number, what, (by_tool, by_hand, by_hand))

"""Derives the details of an exam from its number, and has what several of its tasks need."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from hashlib import blake2b
from typing import Final, TypeVar

from hasim.course.exercise import ExerciseSetup, Inputs
from hasim.course.tutorial import NODES, get_peer

T = TypeVar("T")
HTTPD_CONF: Final = "/etc/httpd/conf/httpd.conf"


def choose_variant(number: int, what: str, options: Sequence[T]) -> T:
    """One of the options, always the same for the same `number` and `what`, whatever else is drawn."""
    digest = blake2b(f"{number} {what}".encode(), digest_size=8).digest()
    return options[int.from_bytes(digest, "big") % len(options)]


def build_setup(number: int, scenario: str, inputs: Inputs, **settings: object) -> ExerciseSetup:
    """The starting point of a task; the head of its session contains the number of the exam."""
    return ExerciseSetup(scenario, inputs, settings, {"exam": number})


def move_site_to(node: str) -> Inputs:
    """The inputs that move the tutorial's site, which begins on node1, to the node."""
    if node == NODES[0]:
        return ()
    lines = (f"crm node standby {get_peer(node)}", f"crm node online {get_peer(node)}")
    return tuple(each for line in lines for each in ({"at": node, "run": line}, {"settle": True}))


@dataclass(frozen=True, slots=True)
class ConfigTypo:
    """A line that httpd does not understand, at the end of a file of its configuration."""

    file: str
    line: str

    @property
    def command(self) -> str:
        """The command that adds the line."""
        return f"echo '{self.line}' >> {self.file}"


def choose_typo(number: int, what: str) -> ConfigTypo:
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
    return ConfigTypo(choose_variant(number, f"{what}: file", files), choose_variant(number, f"{what}: line", lines))


@dataclass(frozen=True, slots=True)
class NodeBan:
    """Something that keeps the site from a node: the command that does it and the one that undoes it."""

    command: str
    undo_command: str


def choose_ban(number: int, what: str, node: str) -> NodeBan:
    """A constraint that bans the site from the node."""
    name = choose_variant(
        number, f"{what}: name", ("tests", "temporary", "update", "not-now", "old-disk", "ticket-4711")
    )
    by_tool = NodeBan(f"crm_resource --ban -r web -N {node}", "crm resource clear web")
    by_hand = NodeBan(f"crm configure location {name} web -inf: {node}", f"crm configure delete {name}")
    return choose_variant(number, what, (by_tool, by_hand, by_hand))

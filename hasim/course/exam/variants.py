"""Deterministic choice of exam details, and helpers shared by the exam tasks."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from hashlib import blake2b
from typing import Final, TypeVar

from hasim.course.exercise import ExerciseSetup, Inputs
from hasim.course.tutorial_inputs import NODES, get_peer

T = TypeVar("T")
HTTPD_CONF: Final = "/etc/httpd/conf/httpd.conf"


def choose_variant(number: int, key: str, options: Sequence[T]) -> T:
    """Choose an option by hashing `number` and `key`, independently of any other choice."""
    digest = blake2b(f"{number} {key}".encode(), digest_size=8).digest()
    return options[int.from_bytes(digest, "big") % len(options)]


def build_setup(number: int, scenario: str, inputs: Inputs, **settings: object) -> ExerciseSetup:
    """Build a setup whose session header records the exam number."""
    return ExerciseSetup(scenario, inputs, settings, {"exam": number})


def move_site_to(node: str) -> Inputs:
    """Return inputs that move the tutorial site from node1 to `node`."""
    if node == NODES[0]:
        return ()
    lines = (f"crm node standby {get_peer(node)}", f"crm node online {get_peer(node)}")
    return tuple(entry for line in lines for entry in ({"at": node, "run": line}, {"settle": True}))


@dataclass(frozen=True, slots=True)
class ConfigTypo:
    """An invalid directive appended to an httpd configuration file."""

    file: str
    line: str

    @property
    def command(self) -> str:
        """The command that appends the directive."""
        return f"echo '{self.line}' >> {self.file}"


def choose_typo(number: int, key: str) -> ConfigTypo:
    """Choose an httpd configuration typo for an exam number."""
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
    return ConfigTypo(choose_variant(number, f"{key}: file", files), choose_variant(number, f"{key}: line", lines))


@dataclass(frozen=True, slots=True)
class NodeBan:
    """The commands that exclude the site from a node and allow it again."""

    command: str
    undo_command: str


def choose_ban(number: int, key: str, node: str) -> NodeBan:
    """Choose a location constraint that bans the site from `node`."""
    name = choose_variant(
        number, f"{key}: name", ("tests", "temporary", "update", "not-now", "old-disk", "ticket-4711")
    )
    by_tool = NodeBan(f"crm_resource --ban -r web -N {node}", "crm resource clear web")
    by_hand = NodeBan(f"crm configure location {name} web -inf: {node}", f"crm configure delete {name}")
    return choose_variant(number, key, (by_tool, by_hand, by_hand))

"""Deterministic choice of exam details, and helpers shared by the exam tasks."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from hashlib import blake2b
from typing import Final, TypeVar

from hasim.cib import Cib
from hasim.cluster.primitive_lookup import list_primitives
from hasim.cluster.status.cluster_status import get_current_cib
from hasim.course import predicates
from hasim.course.exercise import ExerciseSetup, Inputs, TaskGoal
from hasim.course.tutorial_inputs import NODES, get_peer
from hasim.i18n import Message
from hasim.session import Session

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
    """An invalid directive in an httpd configuration file. It follows a valid directive that the learner must keep."""

    file: str
    line: str
    valid_line: str

    @property
    def command(self) -> str:
        """The command that appends the directives."""
        return f"printf '%s\\n' '{self.valid_line}' '{self.line}' >> {self.file}"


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
    valid_line = f"ServerAdmin team{choose_variant(number, f'{key}: team', range(10, 100))}@example.com"
    return ConfigTypo(
        choose_variant(number, f"{key}: file", files), choose_variant(number, f"{key}: line", lines), valid_line
    )


def build_preservation_goal(typo: ConfigTypo, node: str) -> TaskGoal:
    """Build the goal that the valid directive, the set of resources and the location rule are preserved."""

    def is_preserved(session: Session) -> bool:
        files, initial = session.world.machines[node].files, get_current_cib(session.initial_world)
        return (
            files.is_file(typo.file)
            and typo.valid_line in map(str.strip, files.read(typo.file).splitlines())
            and initial is not None
            and _list_resource_ids(initial) == _list_resource_ids(predicates.get_cib(session))
            and any(
                constraint.first("rule") is not None
                for constraint in predicates.list_constraints(session, "rsc_location", "web")
            )
        )

    return TaskGoal(
        Message("the existing resources, the gateway rule, and the valid httpd settings are preserved"), is_preserved
    )


def _list_resource_ids(cib: Cib) -> set[str]:
    return {primitive.id for primitive in list_primitives(cib)}


@dataclass(frozen=True, slots=True)
class NodeBan:
    """A ban of the site from a node, with the commands that create and remove it."""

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

"""Checks the head of a session and creates the initial world that it describes."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import UTC, datetime
from typing import Any

from hasim.cib import Cib, Dialect
from hasim.cib.timestamp import read_timestamp
from hasim.i18n import LANGUAGES
from hasim.linux.time_formats import get_timezone
from hasim.pacemaker.http_client import start_client
from hasim.pacemaker.primitives import list_primitives
from hasim.pacemaker.scheduler.remote import is_connection
from hasim.pacemaker.world import World
from hasim.session.errors import check_name
from hasim.session.scenarios.config_files import CLUSTER_NAME
from hasim.session.scenarios.host_requirements import find_addresses, read_cluster_name

DEFAULT_START = "2026-05-03T09:00:00"
DEFAULT_ZONE = "UTC"
DEFAULT_NODES = ("node1", "node2")
MAX_NODES = 16
FIRST_YEAR, LAST_YEAR = 1971, 2200
FIRST_HOST = 201
VIRTUAL_ADDRESS = "192.168.0.203"
"""The tutorial's floating address, which no server has as its own."""
GATEWAY = "192.168.0.1"
NON_MEMBER_TYPES = ("remote", "ping")
"""Types of nodes that are not members of the cluster."""
QNETD_ADDRESS = "192.168.0.252"
"""A host outside the cluster that runs corosync-qnetd, for users who configure a quorum device."""


@dataclass(frozen=True, slots=True)
class ScenarioOptions:
    """The input of a scenario: ``start`` in epoch seconds, ``addresses`` by node name, and perhaps a configuration.

    ``remotes`` are those machines that are no members of the cluster, but can be its Pacemaker Remote nodes.
    """

    scenario: str
    dialect: Dialect
    start: int
    timezone: str
    addresses: Mapping[str, str]
    cib: Cib | None = None
    configure: str = ""
    cluster_name: str = CLUSTER_NAME
    remotes: tuple[str, ...] = ()
    links: int = 1
    """The number of networks between the machines, 1 or 2."""

    @property
    def second_addresses(self) -> dict[str, str]:
        """The members' addresses in the second network; none without one."""
        names = self.members if self.links > 1 else ()
        return {name: self.addresses[name].replace("192.168.0.", "192.168.1.") for name in names}

    @property
    def nodes(self) -> tuple[str, ...]:
        """The names of the nodes, in order."""
        return tuple(self.addresses)

    @property
    def members(self) -> dict[str, str]:
        """The addresses of the machines that run Corosync."""
        return {name: address for name, address in self.addresses.items() if name not in self.remotes}


ScenarioBuilder = Callable[[ScenarioOptions], World]
_builders: dict[str, ScenarioBuilder] = {}


def register_scenario(name: str) -> Callable[[ScenarioBuilder], ScenarioBuilder]:
    """Register a scenario's function under this name."""

    def register(builder: ScenarioBuilder) -> ScenarioBuilder:
        _builders[name] = builder
        return builder

    return register


def build_initial_world(head: Mapping[str, Any]) -> World:
    """Create the initial world for a session's head. Raises ValueError or CibError with a one-line message."""
    plan = parse_header(head)
    return start_client(_builders[plan.scenario](plan))


def parse_header(head: Mapping[str, Any]) -> ScenarioOptions:
    """Check a head's options and fill in the defaults."""
    name = _parse_text(head, "scenario", "tutorial")
    lang = _parse_text(head, "lang", "en")
    check_name("language", lang, LANGUAGES, "en")
    check_name("scenario", name, sorted(_builders), lang)
    dialect = Dialect.parse(str(head.get("dialect") or Dialect.V2_1))
    timezone = _parse_text(head, "timezone", DEFAULT_ZONE)
    cib = Cib.parse(_parse_text(head, "cib", "")) if head.get("cib") else None
    recorded = _read_recorded_time(cib) if cib is not None and name == "own" else DEFAULT_START
    start = _parse_start(_parse_text(head, "start", recorded), timezone)
    nodes = head.get("nodes")
    taken = find_addresses(cib) if cib is not None and name == "own" else frozenset()
    needed = list_remote_nodes(cib) if cib is not None and name == "own" else ()
    remotes = tuple(dict.fromkeys((*_parse_names(head.get("remotes") or (), "remotes"), *needed)))
    members = _list_members(cib) if nodes is None and cib is not None else nodes
    addresses = _assign_addresses(_parse_names(DEFAULT_NODES if members is None else members, "nodes"), remotes, taken)
    links = head.get("links", 1)
    if links not in (1, 2):
        raise ValueError(f"links must be 1 or 2, the number of networks between the machines, not {links!r}")
    configure = _parse_text(head, "configure", "")
    plan = ScenarioOptions(name, dialect, start, timezone, addresses, cib, configure, remotes=remotes, links=links)
    return replace(plan, cluster_name=read_cluster_name(cib)) if cib is not None and name == "own" else plan


def validate_nodes(nodes: object) -> tuple[str, ...]:
    """Return the node names as a tuple. Raises ValueError unless they are a list of distinct host names."""
    return tuple(_assign_addresses(_parse_names(nodes, "nodes"), (), frozenset()))


def _list_members(cib: Cib) -> list[str] | None:
    """The names of the cluster nodes in a configuration; None if it has none."""
    names = [one.get("uname") or "" for one in cib.nodes.all("node") if one.get("type") not in NON_MEMBER_TYPES]
    return names or None


def list_remote_nodes(cib: Cib) -> tuple[str, ...]:
    """The names of the Pacemaker Remote nodes that a configuration connects to."""
    return tuple(dict.fromkeys(one.id for one in list_primitives(cib) if is_connection(one)))


def _parse_text(head: Mapping[str, Any], name: str, default: str) -> str:
    value = head.get(name)
    if value is None:
        return default
    if not isinstance(value, str):
        raise ValueError(f"{name} must be a text, not {value!r}")
    if not is_encodable(value):
        raise ValueError(f"{name} holds half a character")
    return value


def _read_recorded_time(cib: Cib) -> str:
    """The time at which a status was recorded, which is when a cluster continues from it."""
    moment = datetime.fromtimestamp(read_timestamp(cib), UTC)
    return moment.isoformat() if FIRST_YEAR <= moment.year < LAST_YEAR else DEFAULT_START


def _parse_start(text: str, timezone: str) -> int:
    try:
        moment = datetime.fromisoformat(text)
    except ValueError:
        raise ValueError(f"start is not an ISO time: {text!r}") from None
    if moment.tzinfo is None:
        moment = moment.replace(tzinfo=get_timezone(timezone))
    get_timezone(timezone)
    if not FIRST_YEAR <= moment.year < LAST_YEAR:
        raise ValueError(f"start must be a time from {FIRST_YEAR} to {LAST_YEAR - 1}: {text!r}")
    return int(moment.timestamp())


def _parse_names(given: object, what: str) -> tuple[str, ...]:
    if isinstance(given, str) or not isinstance(given, Sequence):
        raise ValueError(f"{what} must be a list of names")
    return tuple(str(name) for name in given)


def _assign_addresses(members: tuple[str, ...], remotes: tuple[str, ...], taken: frozenset[str]) -> dict[str, str]:
    texts = (*members, *remotes)
    if not members or len(texts) > MAX_NODES:
        raise ValueError(f"nodes must be a list of 1 to {MAX_NODES} names")
    if any(not is_host_name(name) for name in texts) or len(set(texts)) != len(texts):
        raise ValueError(f"nodes must be different plain host names, not {', '.join(map(repr, texts))}")
    hosts = (f"192.168.0.{number}" for number in range(FIRST_HOST, 255))
    free = (address for address in hosts if address not in {VIRTUAL_ADDRESS, *taken})
    return dict(zip(texts, free, strict=False))


def is_encodable(text: str) -> bool:
    """Whether a text can be written to a file; a single UTF-16 surrogate cannot."""
    try:
        text.encode()
    except UnicodeEncodeError:
        return False
    return True


def is_host_name(name: str) -> bool:
    """Whether a simulated machine can have that name."""
    return re.fullmatch(r"[A-Za-z0-9_][A-Za-z0-9_.-]*", name) is not None

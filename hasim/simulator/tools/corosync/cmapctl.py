"""corosync-cmapctl: the keys of a running Corosync's configuration map (cmap), with settings and runtime state."""

import re
from collections.abc import Iterator

from hasim.core.cib import Unsupported
from hasim.simulator.linux.programs.context import ProgramContext
from hasim.simulator.linux.programs.registry import program
from hasim.simulator.stack.corosync.conf import ConfSection
from hasim.simulator.stack.corosync.totem import cancel_wait_for_all
from hasim.simulator.stack.daemons.backlog import reject_hanging_command
from hasim.simulator.stack.daemons.daemon_state import CorosyncState
from hasim.simulator.tools.runtime.live_access import NodeContext, require_node_context

_NUMBERS = frozenset(
    {
        "version", "token", "token_coefficient", "consensus", "nodeid", "quorum_votes", "expected_votes", "two_node",
        "wait_for_all", "last_man_standing", "last_man_standing_window", "auto_tie_breaker", "ringnumber", "mcastport",
        "ttl", "votes",
    }
)  # fmt: skip

Row = tuple[str, str, str]
"""A key, its type, and its value as text."""


@program("corosync-cmapctl")
def corosync_cmapctl(context: ProgramContext, arguments: list[str]) -> int:
    """Print all keys, the keys with a given prefix, or a single key (``-g``), or cancel ``wait_for_all`` (``-s``)."""
    return _run(require_node_context(context), arguments)


def _run(context: NodeContext, arguments: list[str]) -> int:
    reject_hanging_command(context.sim, context.node, "corosync")
    corosync = context.sim.stacks[context.node].corosync
    if corosync is None or not corosync.ring[1]:
        return context.fail("Failed to initialize the cmap API. Error CS_ERR_LIBRARY")
    if setting := re.fullmatch(r"-s quorum\.cancel_wait_for_all u8 ([0-9]{1,3})", " ".join(arguments)):
        if int(setting[1]) % 256:
            cancel_wait_for_all(context.sim, context.node)
        return 0
    unknown = next((argument for argument in arguments if argument.startswith("-") and argument != "-g"), None)
    if unknown is not None:
        raise Unsupported(f"corosync-cmapctl {' '.join(arguments)}")
    rows = sorted(_collect_keys(context, corosync))
    if arguments[:1] == ["-g"] and len(arguments) > 1:
        matches = [row for row in rows if row[0] == arguments[1]]
        if not matches:
            return context.fail(f"Can't get key {arguments[1]}. Error CS_ERR_NOT_EXIST")
        rows = matches
    prefixes = tuple(word for word in arguments if not word.startswith("-") and arguments[0] != "-g")
    for key, kind, value in rows:
        if not prefixes or key.startswith(prefixes):
            context.out(f"{key} ({kind}) = {value}\n")
    return 0


def _collect_keys(context: NodeContext, corosync: CorosyncState) -> Iterator[Row]:
    yield from _iter_configured_keys(corosync.conf.tree, "")
    conf = corosync.conf
    local_indexes = (index for index, entry in enumerate(conf.nodes) if entry.node_id == corosync.node_id)
    if (place := next(local_indexes, None)) is not None:
        yield "nodelist.local_node_pos", "u32", str(place)
    yield "runtime.config.totem.token", "u32", str(conf.token)
    yield "runtime.config.totem.consensus", "u32", str(conf.consensus)
    yield "runtime.votequorum.this_node_id", "u32", str(corosync.node_id)
    yield "runtime.votequorum.two_node", "u8", str(int(corosync.two_node))
    if conf.wait_for_all:
        yield "runtime.votequorum.wait_for_all_status", "u8", str(int(corosync.waiting))
    yield "runtime.votequorum.ev_barrier", "u32", str(corosync.expected)
    yield from _iter_member_keys(context, corosync)


def _iter_configured_keys(section: ConfSection, prefix: str) -> Iterator[Row]:
    """Yield the keys defined in a corosync.conf section and its subsections."""
    for key, value in section.keys.items():
        yield f"{prefix}{key}", "u32" if key in _NUMBERS and value.isdecimal() else "str", value
    counts: dict[str, int] = {}
    for inner in section.sections:
        number = counts.get(inner.name, 0)
        counts[inner.name] = number + 1
        if inner.name == "interface":
            numbered = f"interface.{inner.keys.get('ringnumber', number)}."
        else:
            numbered = f"node.{number}." if inner.name == "node" else f"{inner.name}."
        yield from _iter_configured_keys(inner, prefix + numbered)


def _iter_member_keys(context: NodeContext, corosync: CorosyncState) -> Iterator[Row]:
    base = "runtime.totem.pg.mrp.srp.members" if context.dialect.has_corosync_2 else "runtime.members"
    for name, seen in corosync.seen.items():
        address = context.sim.network.addresses[name]
        yield f"{base}.{seen.node_id}.config_version", "u64", "0"
        yield f"{base}.{seen.node_id}.ip", "str", f"r(0) ip({address}) "
        yield f"{base}.{seen.node_id}.join_count", "u32", str(seen.join_count)
        yield f"{base}.{seen.node_id}.status", "str", "joined" if seen.joined else "left"

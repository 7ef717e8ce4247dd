"""Validation of the arguments of `Session.fault`."""

from collections.abc import Mapping, Sequence
from itertools import combinations
from typing import Any

from hasim.core.errors import SessionError, check_name
from hasim.core.resource import Primitive
from hasim.i18n import translate
from hasim.replay.log import inputs
from hasim.replay.log.board_actions import get_resource
from hasim.replay.log.inputs import FaultAction
from hasim.simulator.stack import World
from hasim.simulator.stack.sbd.disk import ALL_SHARED_DISKS

_KEYWORDS: dict[str, tuple[str, ...]] = {
    **dict.fromkeys(inputs.NODE_FAULTS, ("node",)),
    **dict.fromkeys(inputs.LINK_FAULTS, ("node", "link")),
    **dict.fromkeys(inputs.PATH_FAULTS, ("between", "link")),
    **dict.fromkeys(inputs.REACH_FAULTS, ("node", "host")),
    **dict.fromkeys(inputs.HOST_FAULTS, ("host",)),
    **dict.fromkeys(inputs.DISK_FAULTS, ("node", "disk")),
    **dict.fromkeys(inputs.RESOURCE_FAULTS, ("node", "resource")),
}


def build_fault(world: World, kind: str, where: Mapping[str, Any], lang: str) -> FaultAction:
    """Build and validate a fault action. Unlike in a session file, unknown keys are rejected.

    `where` holds its keyword arguments, such as ``{"between": ["node1", "node2"], "link": 1}`` for a "cut".
    """
    check_name("fault", kind, _KEYWORDS, lang)
    for keyword in where:
        check_name("keyword", keyword, _KEYWORDS[kind], lang)
    choices = {"node": world.machines, "host": _list_hosts(world, kind), "disk": ALL_SHARED_DISKS, "link": (0, 1)}
    for keyword in _KEYWORDS[kind]:
        if keyword not in where and keyword != "link":  # Only "link" is optional.
            raise SessionError(translate("session.missing_keyword", lang, fault=kind, name=keyword))
        if keyword in where and keyword in choices:
            check_name(keyword, where[keyword], choices[keyword], lang)
    if where.get("link") and world.network.second is None:  # Link 1 is the second network.
        raise SessionError(translate("session.single_link", lang))

    if "between" not in where:
        return FaultAction(kind, where)
    pair = where["between"]
    if not isinstance(pair, list | tuple) or len(pair) != 2 or pair[0] == pair[1]:
        raise SessionError(translate("session.between", lang))
    for node in pair:
        check_name("node", node, world.machines, lang)
    return FaultAction(kind, {**where, "between": list(pair)})


def check_crash_loop(world: World, action: inputs.InputAction, lang: str) -> None:
    """Raise SessionError if an action begins or ends the crash loop of something that cannot crash."""
    if not isinstance(action, FaultAction) or action.kind not in inputs.RESOURCE_FAULTS:
        return
    name = action.where["resource"]
    if name in world.machines[action.where["node"]].crash_loops:
        return  # An existing crash loop can be ended even if its resource has been deleted.
    resource = get_resource(world, name, lang)
    if not isinstance(resource, Primitive) or resource.is_fence_device:
        raise SessionError(translate("session.crash_loop", lang, resource=name))


def build_partition_faults(world: World, partitions: Sequence[Sequence[str]]) -> list[FaultAction]:
    """Return the cuts and repairs, on every link, after which only nodes of the same partition have a path."""
    partition_of = {node: index for index, nodes in enumerate(partitions) for node in nodes}
    faults = []
    for link_number, link in enumerate(world.network.links):
        for one, other in combinations(world.nodes, 2):
            is_apart = partition_of[one] != partition_of[other]
            is_cut = frozenset((one, other)) in link.cuts
            if is_apart != is_cut:
                where: dict[str, Any] = {"between": [one, other]}
                if link_number:  # Link 0 is the default.
                    where["link"] = link_number
                faults.append(FaultAction("cut" if is_apart else "heal", where))
    return faults


def _list_hosts(world: World, kind: str) -> list[str]:
    """Return the addresses on which a fault of this kind has an effect."""
    hosts = set(world.network.hosts)  # The hosts outside the cluster, such as the gateway.
    if kind in inputs.REACH_FAULTS:
        # "unreachable" and "reachable" also accept the address of a machine, or one that is already blocked.
        hosts.update(world.network.addresses.values())
        for machine in world.machines.values():
            hosts.update(machine.addresses)
        hosts.update(host for _, host in world.network.unreachable)
    return sorted(hosts)

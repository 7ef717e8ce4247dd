"""Check that real nodes can play a session, so that no input is skipped or played differently."""

import re
from collections.abc import Mapping, Sequence
from typing import Any

from hasim.core.errors import SessionError
from hasim.replay.log.inputs import DISK_FAULTS, FaultAction, RunAction, SettleAction, parse_input
from scripts.real_nodes.hosts import ADDRESS_POOL, ADDRESSES, FAULTS

SCENARIOS = ("tutorial", "two-servers", "bare")
HEADER_KEYS = frozenset(
    {
        "hasim",
        "scenario",
        "dialect",
        "nodes",
        "remotes",
        "configure",
        "lang",
        "about",
        "course",
        "domains",
        "exercise",
        "links",
        "os",
        "slip",
        "start",
        "timezone",
    }
)
OPERATING_SYSTEMS = ("debian12", "el9", "sles15")
"""The distributions whose paths and defaults the hosts can adopt. The programs are always those of Debian 12."""
KERNEL_PROGRAMS = re.compile(r"\b(modprobe|sbd|pvcreate|vgcreate|mkfs|drbdadm|exportfs|nfs-server)\b")
"""The programs that need disks or kernel modules, which only virtual machines have."""
PACKAGE_MANAGERS = re.compile(r"\b(apt|dnf|yum|zypper)\b")
"""The programs that at most start services on the hosts, where every package is already installed."""


class UnplayableSessionError(Exception):
    """Raised when a session cannot be played on real nodes or a recording cannot be compared."""


def check_playable(header: Mapping[str, Any], inputs: Sequence[Mapping[str, Any]]) -> None:
    """Raise UnplayableSessionError unless real nodes can play the header and every input."""
    names, faults = _check_header(header), (*FAULTS, *DISK_FAULTS)
    for number, line in enumerate(inputs, 2):
        try:
            action = parse_input(dict(line), names).action
        except SessionError as error:
            raise UnplayableSessionError(f"line {number}: {error}") from None
        if isinstance(action, FaultAction) and action.kind not in faults:
            raise UnplayableSessionError(f"line {number}: real nodes support only the faults {', '.join(faults)}")
        if isinstance(action, FaultAction) and action.where.get("link") and header.get("links") != 2:
            raise UnplayableSessionError(f"line {number}: the session has only one network")
        if isinstance(action, RunAction) and "iscsiadm" in action.line:
            raise UnplayableSessionError(f"line {number}: real nodes have no iSCSI target")
        if isinstance(action, RunAction) and action.typed is not None:
            raise UnplayableSessionError(f"line {number}: real nodes have no terminal for typed replies")
    if not any(isinstance(parse_input(dict(line), names).action, SettleAction) for line in inputs):
        raise UnplayableSessionError('no state would be recorded; add {"settle": true}')


def needs_kernel(inputs: Sequence[Mapping[str, Any]]) -> bool:
    """Return whether the inputs need disks or kernel modules."""
    return any(line.get("fault") in DISK_FAULTS or KERNEL_PROGRAMS.search(line.get("run", "")) for line in inputs)


def check_slip(commands: str) -> None:
    """Raise UnplayableSessionError if a slip in these commands would have no effect on the hosts."""
    if program := PACKAGE_MANAGERS.search(commands):
        raise UnplayableSessionError(f"{program[1]} does nothing on real nodes, which have every package")


def _check_header(header: Mapping[str, Any]) -> list[str]:
    """Check a header and return the names of its machines."""
    if unknown := sorted(header.keys() - HEADER_KEYS):
        raise UnplayableSessionError(f"real nodes cannot be started with the session's `{'`, `'.join(unknown)}` option")
    if header.get("scenario") not in SCENARIOS:
        raise UnplayableSessionError(f"real nodes support only the scenarios {', '.join(SCENARIOS)}")
    if header.get("dialect", "2.1") != "2.1":
        raise UnplayableSessionError("real nodes have only Pacemaker 2.1")
    if "os" in header and header["os"] not in OPERATING_SYSTEMS:
        raise UnplayableSessionError(f"real nodes support only the distributions {', '.join(OPERATING_SYSTEMS)}")
    members = list(header.get("nodes", ("node1", "node2")))
    if not members or members != list(ADDRESSES)[: len(members)]:
        raise UnplayableSessionError(f"the nodes must be the first of {', '.join(ADDRESSES)}, in this order")
    names = [*members, *header.get("remotes", ())]
    if len(names) > len(ADDRESS_POOL):
        raise UnplayableSessionError(f"there are addresses for only {len(ADDRESS_POOL)} machines")
    return names

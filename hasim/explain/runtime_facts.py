"""Facts that the CIB does not have: votes, and which node can be fenced by whom."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field


@dataclass(frozen=True, slots=True)
class Votes:
    """The votes of a partition; `waiting` says that wait_for_all prevents quorum until all nodes were seen once."""

    present: int
    expected: int
    waiting: bool = False
    two_node: bool = False
    missing: tuple[str, ...] = ()


@dataclass(frozen=True, slots=True)
class Fencing:
    """Why a node is not fenced; `devices` are the devices in question, `key` ends the message's name."""

    key: str
    devices: tuple[str, ...] = ()
    reason: str = ""


@dataclass(frozen=True, slots=True)
class Witness:
    """All such facts; it is empty if only a CIB file is known."""

    votes: Votes | None = None
    fencing: Mapping[str, Fencing] = field(default_factory=dict)
    machines: Mapping[str, str] = field(default_factory=dict)
    """The real cause for each missing node: ``power``, ``software`` or ``network``."""


NOBODY = Witness()

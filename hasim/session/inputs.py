"""The inputs of a session, and the format of session files: JSON Lines.

The first line is the head, which describes the initial world; each further line is one input. Keys that an input does
not have are kept as remarks, which lessons and recordings use.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from typing import Any

FORMAT_VERSION = 1
AUTOSAVE_KEY = "kept"
"""The key of a head for what a list of inputs cannot express in an autosave (see :mod:`hasim.session.autosave_journal`).

It belongs to one file at one time, so a session that is loaded from the file does not keep it.
"""
CHECKSUM_KEY = "end"
"""The remark of an input with the hasim version and a checksum of the world after it: ``0.1.0 5c1f0a22``."""
JOINED_KEY = "joined"
"""The remark of an input that belongs together with the one before it, such as the settling after a click."""

NODE_FAULTS = ("power-off", "power-on", "broken", "unplug", "plug")
PATH_FAULTS = ("cut", "heal")
LINK_FAULTS = ("unplug", "plug")
"""Faults that, like those of :data:`PATH_FAULTS`, may have the ``link`` 1 for the second network."""
REACH_FAULTS = ("unreachable", "reachable")
HOST_FAULTS = ("host-down", "host-up")
DISK_FAULTS = ("disk-lost", "disk-found")


class SessionError(ValueError):
    """An invalid session file or input; the message is one line that says what to correct."""


@dataclass(frozen=True, slots=True)
class RunAction:
    """A command line typed into the login shell of the node `at`."""

    node: str
    line: str


@dataclass(frozen=True, slots=True)
class WriteAction:
    """A file saved by an editor on the node `at`."""

    node: str
    path: str
    text: str


@dataclass(frozen=True, slots=True)
class WaitAction:
    """Simulated seconds that pass."""

    seconds: float


@dataclass(frozen=True, slots=True)
class SettleAction:
    """Time that passes until the cluster has nothing left to do, at most 600 simulated seconds."""


@dataclass(frozen=True, slots=True)
class FaultAction:
    """A fault or its repair; `where` has the node, the two nodes or the host that this kind of fault needs."""

    kind: str
    where: Mapping[str, Any]


Action = RunAction | WriteAction | WaitAction | SettleAction | FaultAction


@dataclass(frozen=True, slots=True)
class SessionInput:
    """An action with its remarks; `end` is the value of the remark :data:`CHECKSUM_KEY`, "" without one."""

    action: Action
    metadata: Mapping[str, Any] = field(default_factory=dict)
    checksum: str = field(default="", compare=False)

    @property
    def is_joined(self) -> bool:
        """Whether the input belongs together with the one before it, so that one Undo takes both back."""
        return self.metadata.get(JOINED_KEY) is True

    def with_joined(self, joined: bool) -> SessionInput:
        """Return the input, marked as belonging together with the one before it, or not."""
        others = {name: value for name, value in self.metadata.items() if name != JOINED_KEY}
        return SessionInput(self.action, others | ({JOINED_KEY: True} if joined else {}), self.checksum)

    def to_json(self) -> dict[str, Any]:
        """The JSON object for this input in a session file."""
        match self.action:
            case RunAction(at, run):
                own: dict[str, Any] = {"at": at, "run": run}
            case WriteAction(at, path, text):
                own = {"at": at, "write": path, "text": text}
            case WaitAction(seconds):
                own = {"wait": seconds}
            case SettleAction():
                own = {"settle": True}
            case FaultAction(kind, where):
                own = {"fault": kind, **where}
        return own | dict(self.metadata)

    def to_line(self) -> str:
        """The line for this input in a session file."""
        return _format_line(self.to_json() | ({CHECKSUM_KEY: self.checksum} if self.checksum else {}))


def parse_input(data: Any, nodes: Iterable[str]) -> SessionInput:
    """Parse the JSON object of an input. Raises SessionError with the reason if it is invalid."""
    if not isinstance(data, dict):
        raise SessionError('an input is an object such as {"settle": true}')
    used, action = _parse_action(data, tuple(nodes))
    end = data.get(CHECKSUM_KEY)
    return SessionInput(
        action,
        {name: value for name, value in data.items() if name not in used | {CHECKSUM_KEY}},
        end if isinstance(end, str) else "",
    )


def _parse_action(data: dict[str, Any], nodes: tuple[str, ...]) -> tuple[set[str], Action]:
    if "run" in data:
        return {"at", "run"}, RunAction(_parse_node(data, "at", nodes), _parse_text(data, "run"))
    if "write" in data:
        return {"at", "write", "text"}, WriteAction(
            _parse_node(data, "at", nodes), _parse_text(data, "write"), _parse_text(data, "text")
        )
    if "wait" in data:
        return {"wait"}, WaitAction(_parse_seconds(data["wait"]))
    if data.get("settle") is True:
        return {"settle"}, SettleAction()
    if "fault" in data:
        return _parse_fault(data, nodes)
    raise SessionError("an input has one of the keys run, write, wait, settle and fault")


def _parse_fault(data: dict[str, Any], nodes: tuple[str, ...]) -> tuple[set[str], Action]:
    kind = data["fault"]
    if kind in NODE_FAULTS:
        where: dict[str, Any] = {"node": _parse_node(data, "node", nodes)}
    elif kind in PATH_FAULTS:
        between = data.get("between")
        if not isinstance(between, list) or len(between) != 2 or any(n not in nodes for n in between):
            raise SessionError(f'fault {kind!r} needs "between" with two of the nodes {", ".join(nodes)}')
        where = {"between": list(between)}
    elif kind in REACH_FAULTS:
        where = {"node": _parse_node(data, "node", nodes), "host": _parse_text(data, "host")}
    elif kind in HOST_FAULTS:
        where = {"host": _parse_text(data, "host")}
    elif kind in DISK_FAULTS:
        where = {"node": _parse_node(data, "node", nodes), "disk": _parse_text(data, "disk")}
    else:
        known = (*NODE_FAULTS, *PATH_FAULTS, *REACH_FAULTS, *HOST_FAULTS, *DISK_FAULTS)
        raise SessionError(f"unknown fault {kind!r}; known are {', '.join(known)}")
    if "link" in data and kind in (*LINK_FAULTS, *PATH_FAULTS):
        if data["link"] not in (0, 1):
            raise SessionError(f'"link" is {data["link"]!r}, expected 0 or 1')
        where["link"] = data["link"]
    return {"fault", *where}, FaultAction(kind, where)


def _parse_node(data: dict[str, Any], key: str, nodes: tuple[str, ...]) -> str:
    name = data.get(key)
    if name not in nodes:
        raise SessionError(f'"{key}" is {name!r}, not one of the nodes {", ".join(nodes)}')
    return str(name)


def _parse_text(data: dict[str, Any], key: str) -> str:
    value = data.get(key)
    if not isinstance(value, str):
        raise SessionError(f'"{key}" needs a text')
    return _repair_surrogates(value)


def _repair_surrogates(text: str) -> str:
    """Join surrogate pairs in a text, and replace single surrogates, which no file can contain.

    A browser sends a single surrogate if an emoji was cut in half.
    """
    return text.encode("utf-16", "surrogatepass").decode("utf-16", "replace")


def _parse_seconds(value: Any) -> float:
    if isinstance(value, bool) or not isinstance(value, int | float) or not 0 <= value <= 10_000_000:
        raise SessionError(f'"wait" is {value!r}, expected a number of seconds from 0 to 10000000')
    return value


def parse_session_file(text: str) -> tuple[dict[str, Any], list[tuple[int, Any]]]:
    """Parse a session file into (head, [(line number, object)]), without checking the inputs. Raises SessionError."""
    rows: list[tuple[int, Any]] = []
    for number, line in enumerate(text.split("\n"), 1):
        if not line.strip():
            continue
        try:
            rows.append((number, json.loads(line)))
        except ValueError as error:
            raise SessionError(f"line {number} is not JSON: {error}") from None
        except RecursionError:
            raise SessionError(f"line {number} is nested too deeply") from None
    if not rows or not isinstance(rows[0][1], dict) or "hasim" not in rows[0][1]:
        raise SessionError('not a session file: its first line is no head such as {"hasim": 1, "scenario": "tutorial"}')
    head = rows[0][1]
    if head["hasim"] != FORMAT_VERSION:
        raise SessionError(f"the session file has format {head['hasim']!r}, this hasim reads {FORMAT_VERSION}")
    return head, rows[1:]


def format_session_file(head: Mapping[str, Any], inputs: Iterable[SessionInput]) -> str:
    """The text of a session file."""
    return "".join([_format_line(head), *(one.to_line() for one in inputs)])


def _format_line(row: Mapping[str, Any]) -> str:
    """One line of a session file; single surrogates in remarks are written as JSON escapes."""
    text = json.dumps(dict(row), ensure_ascii=False)
    return re.sub("[\ud800-\udfff]", lambda found: f"\\u{ord(found[0]):04x}", text) + "\n"

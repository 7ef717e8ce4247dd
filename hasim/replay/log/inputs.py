"""Session inputs and the session file format.

A session file is JSON Lines: a header that describes the initial world, then one input per line. Unknown keys of
an input are preserved as metadata, which lessons and recordings use.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any

from hasim.core.durations import read_seconds
from hasim.core.errors import SessionError
from hasim.replay.editions import is_from_first_simulator, set_simulator

if TYPE_CHECKING:
    from hasim.simulator.linux.shell.tty import Reply

FORMAT_VERSION = 1
AUTOSAVE_KEY = "kept"
"""The header key for an autosave's extra state, which is dropped when a session is loaded."""
INCOMPLETE_KEY = "incomplete"
"""The header key for notes on what could not be imported from the configuration."""
CLUSTER_KEY = "cluster"
"""The header key of a `Cluster`, whose timeline starts once it is built, and whose kills strike mid-interval."""
CALL_KEY = "call"
"""The input key for the click or method call behind an input: its ``verb``, ``target``, and other arguments.

If a call has several inputs, the value is True for all but the first.
"""
CHECKSUM_KEY = "end"
"""The input key for the hasim version and the checksum of the resulting world. See `hasim.replay.editions`."""
JOINED_KEY = "joined"
"""The input key that adds an input to the undo group of the previous input."""
CLOCK_KEY = "clock"
"""The input key that marks a wait as recorded by `ReplayAccessor.tick`, which may extend it."""
PAUSE_KEY = "pause"
"""The input key that marks the wait with which a step of a lesson begins. It is not animated."""
NEXT_EVENT_KEY = "next_event"
"""The input key that marks a wait as recorded by `Session.step`, whose length the user did not choose."""
ECHO_KEY = "echo"
"""The input key that makes the node's terminals show a command that was not typed in them."""
INITIAL_KEY = "initial"
"""The input key that marks an input as part of the initial configuration. The timeline starts after these inputs."""
PREINSTALLED_KEY = "preinstalled"
"""The input key for an installation that takes no time, as if the package had always been there."""
INSTANT_KEY = "instant"
"""The input key for a command that starts and exits without delay, so that it does not shift the inputs after it."""
SKIPPED_KEY = "skipped"
"""The key of a wait that stands for an impossible action. It holds its ``name``, ``targets`` and ``input``."""
DEFAULTS_KEY = "defaults"
"""The input key for the settings that `Session.configure` gave to all resources, including those added later."""
SOLUTION_KEY = "solution"
"""The input key that marks an input as part of a sample solution, which the gradebook reports."""

MAX_WAIT_SECONDS = 10_000_000

NODE_FAULTS = ("power-off", "power-on", "broken", "unplug", "plug")
PATH_FAULTS = ("cut", "heal")
LINK_FAULTS = ("unplug", "plug")
"""Node faults that, like `PATH_FAULTS`, accept ``link`` to select the second network."""
REACH_FAULTS = ("unreachable", "reachable")
HOST_FAULTS = ("host-down", "host-up")
DISK_FAULTS = ("disk-lost", "disk-found")
RESOURCE_FAULTS = ("crash-loop", "crash-loop-end")


@dataclass(frozen=True, slots=True)
class RunAction:
    """A command line to run in the login shell of a node.

    `typed` holds the responses that the command reads from its terminal, or None if it has no terminal.
    """

    node: str
    line: str
    typed: tuple[Reply, ...] | None = None


@dataclass(frozen=True, slots=True)
class WriteAction:
    """A file to create or overwrite on a node."""

    node: str
    path: str
    text: str


@dataclass(frozen=True, slots=True)
class WaitAction:
    """A wait of a fixed simulated duration."""

    seconds: float


@dataclass(frozen=True, slots=True)
class SettleAction:
    """A wait until the cluster is idle, for at most 600 simulated seconds.

    It includes one run of every monitor or, with `is_quick`, of those that will find something new. The latter also
    waits for a resource whose start time exceeds the limit.
    """

    is_quick: bool = False


@dataclass(frozen=True, slots=True)
class FaultAction:
    """A fault or repair, with the keyword arguments of `Session.fault` in `where`."""

    kind: str
    where: Mapping[str, Any]


InputAction = RunAction | WriteAction | WaitAction | SettleAction | FaultAction


@dataclass(frozen=True, slots=True)
class SessionInput:
    """A recorded input: an action, its metadata, and its `CHECKSUM_KEY` value (empty until it has run)."""

    action: InputAction
    metadata: Mapping[str, Any] = field(default_factory=dict)
    checksum: str = field(default="", compare=False)

    @property
    def is_joined(self) -> bool:
        """Whether this input belongs to the undo group of the previous input."""
        return self.metadata.get(JOINED_KEY) is True

    @property
    def is_tick(self) -> bool:
        """Whether this input is a wait that a running clock recorded."""
        return isinstance(self.action, WaitAction) and self.metadata.get(CLOCK_KEY) is True

    @property
    def is_pause(self) -> bool:
        """Whether this input is the wait with which a step of a lesson begins."""
        return isinstance(self.action, WaitAction) and self.metadata.get(PAUSE_KEY) is True

    @property
    def is_initial(self) -> bool:
        """Whether this input is part of the initial configuration."""
        return self.metadata.get(INITIAL_KEY) is True

    @property
    def is_instant(self) -> bool:
        """Whether the programs of this input start and exit without delay."""
        return self.metadata.get(INSTANT_KEY) is True

    @property
    def call(self) -> Mapping[str, Any]:
        """The click or method call that begins with this input, or an empty mapping.

        An example is ``{"verb": "kill", "target": "httpd"}``. "create" and "configure" also need "settings".
        """
        call: Mapping[str, Any] = self.metadata.get(CALL_KEY, {})
        match call:
            case {"verb": "create" | "configure", "target": str() | None, "settings": dict()}:
                return call
            case {"verb": str(verb), "target": str() | None} if verb not in ("create", "configure"):
                return call
        return {}  # There is no call, it is malformed, or this input only continues it.

    def with_joined(self, joined: bool) -> SessionInput:
        """Return a copy that continues the previous undo group or starts a new one."""
        metadata = {name: value for name, value in self.metadata.items() if name != JOINED_KEY}
        if joined:
            metadata[JOINED_KEY] = True
        return SessionInput(self.action, metadata, self.checksum)

    def to_json(self) -> dict[str, Any]:
        """Return the JSON object for a session file, without the checksum."""
        match self.action:
            case RunAction(at, run, typed):
                fields: dict[str, Any] = {"at": at, "run": run}
                if typed is not None:
                    fields["typed"] = list(typed)
            case WriteAction(at, path, text):
                fields = {"at": at, "write": path, "text": text}
            case WaitAction(seconds):
                fields = {"wait": seconds}
            case SettleAction(is_quick):
                fields = {"settle": True, "quick": True} if is_quick else {"settle": True}
            case FaultAction(kind, where):
                fields = {"fault": kind, **where}
        return fields | dict(self.metadata)

    def to_line(self) -> str:
        """Return the line for a session file."""
        row = self.to_json()
        if self.checksum:
            row[CHECKSUM_KEY] = self.checksum
        return _format_line(row)


def parse_input(data: Any, nodes: Iterable[str]) -> SessionInput:
    """Parse the JSON object of an input. Raises SessionError if it is invalid."""
    if not isinstance(data, dict):
        raise SessionError('an input must be an object such as {"settle": true}')
    action_keys, action = _parse_action(data, tuple(nodes))
    known_keys = action_keys | {CHECKSUM_KEY}
    metadata = {name: value for name, value in data.items() if name not in known_keys}
    checksum = data.get(CHECKSUM_KEY)
    if not isinstance(checksum, str):
        checksum = ""
    return SessionInput(action, metadata, checksum)


def _parse_action(data: dict[str, Any], nodes: tuple[str, ...]) -> tuple[set[str], InputAction]:
    """Return the keys that describe the action of an input, and that action.

    For example, ``{"wait": 5, "joined": True}`` gives ``({"wait"}, WaitAction(5))``.
    """
    if "run" in data:
        typed = _parse_replies(data["typed"]) if "typed" in data else None
        return {"at", "run", "typed"}, RunAction(_parse_node(data, "at", nodes), _parse_text(data, "run"), typed)
    if "write" in data:
        action = WriteAction(_parse_node(data, "at", nodes), _parse_text(data, "write"), _parse_text(data, "text"))
        return {"at", "write", "text"}, action
    if "wait" in data:
        return {"wait"}, WaitAction(_parse_seconds(data["wait"]))
    if data.get("settle") is True:
        return {"settle", "quick"}, SettleAction(data.get("quick") is True)
    if "fault" in data:
        return _parse_fault(data, nodes)
    raise SessionError("an input must have one of the keys run, write, wait, settle, or fault")


def _parse_fault(data: dict[str, Any], nodes: tuple[str, ...]) -> tuple[set[str], InputAction]:
    """Return the keys that describe a fault, and that fault. Its kind decides which keys are required.

    An example of `data` is ``{"fault": "cut", "between": ["node1", "node2"]}``.
    """
    kind = data["fault"]
    if kind in NODE_FAULTS:
        where: dict[str, Any] = {"node": _parse_node(data, "node", nodes)}
    elif kind in PATH_FAULTS:
        between = data.get("between")
        if not isinstance(between, list) or len(between) != 2 or any(node not in nodes for node in between):
            raise SessionError(f'fault {kind!r} needs "between" with two of the nodes {", ".join(nodes)}')
        where = {"between": list(between)}
    elif kind in REACH_FAULTS:
        where = {"node": _parse_node(data, "node", nodes), "host": _parse_text(data, "host")}
    elif kind in HOST_FAULTS:
        where = {"host": _parse_text(data, "host")}
    elif kind in DISK_FAULTS:
        where = {"node": _parse_node(data, "node", nodes), "disk": _parse_text(data, "disk")}
    elif kind in RESOURCE_FAULTS:
        where = {"node": _parse_node(data, "node", nodes), "resource": _parse_text(data, "resource")}
    else:
        known = (*NODE_FAULTS, *PATH_FAULTS, *REACH_FAULTS, *HOST_FAULTS, *DISK_FAULTS, *RESOURCE_FAULTS)
        raise SessionError(f"unknown fault {kind!r}; choose from: {', '.join(known)}")

    # These keys are optional.
    if "link" in data and kind in (*LINK_FAULTS, *PATH_FAULTS):
        if data["link"] not in (0, 1):
            raise SessionError(f'"link" is {data["link"]!r}, expected 0 or 1')
        where["link"] = data["link"]
    if kind == "broken" and data.get("keep_bmc") is True:
        where["keep_bmc"] = True
    return {"fault", *where}, FaultAction(kind, where)


def _parse_node(data: dict[str, Any], key: str, nodes: tuple[str, ...]) -> str:
    name = data.get(key)
    if name not in nodes:
        raise SessionError(f'"{key}" is {name!r}, not one of the nodes {", ".join(nodes)}')
    return str(name)


def _parse_text(data: dict[str, Any], key: str) -> str:
    value = data.get(key)
    if not isinstance(value, str):
        raise SessionError(f'"{key}" must be a string')
    return repair_surrogates(value)


def _parse_replies(value: Any) -> tuple[Reply, ...]:
    """Return the replies that a command read from its terminal. Raises SessionError if they are invalid."""
    if not isinstance(value, list) or not all(isinstance(reply, str | dict) for reply in value):
        raise SessionError('"typed" must be a list of lines and of edits with the keys "original" and "text"')
    replies: list[Reply] = []
    for reply in value:
        if isinstance(reply, str):
            replies.append(repair_surrogates(reply))
        else:
            replies.append({"original": _parse_text(reply, "original"), "text": _parse_text(reply, "text")})
    return tuple(replies)


def repair_surrogates(text: str) -> str:
    """Combine surrogate pairs and replace lone surrogates, which browsers send for a truncated emoji."""
    return text.encode("utf-16", "surrogatepass").decode("utf-16", "replace")


def _parse_seconds(value: Any) -> float:
    """Return the length of a wait as a built-in number. Raises SessionError if it is invalid."""
    seconds = None if isinstance(value, str) else read_seconds(value)  # A session file has only numbers.
    if seconds is None or not 0 <= seconds <= MAX_WAIT_SECONDS:
        raise SessionError(f'"wait" is {value!r}, expected a number of seconds from 0 to 10000000')
    return seconds


def parse_session_file(text: str) -> tuple[dict[str, Any], list[tuple[int, Any]]]:
    """Return the header and the unvalidated (line number, input) pairs. Raises SessionError."""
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
    header = None
    if rows:
        _, header = rows[0]
    if not isinstance(header, dict) or "hasim" not in header:
        raise SessionError(
            'not a session file: the first line is not a header such as {"hasim": 1, "scenario": "tutorial"}'
        )
    if header["hasim"] != FORMAT_VERSION:
        raise SessionError(
            f"the session file has format {header['hasim']!r}, but this version of hasim reads format {FORMAT_VERSION}"
        )
    # A link has only the last checksum, and a file that was written by hand has none.
    values = (data.get(CHECKSUM_KEY) for _, data in rows[1:] if isinstance(data, dict))
    checksums = [checksum for checksum in values if checksum and isinstance(checksum, str)]
    if checksums:
        header = set_simulator(header, is_first_edition=is_from_first_simulator(checksums[-1]))
    return header, rows[1:]


def format_session_file(header: Mapping[str, Any], inputs: Iterable[SessionInput]) -> str:
    """Return the text of a session file."""
    return "".join([_format_line(header), *(session_input.to_line() for session_input in inputs)])


def _format_line(row: Mapping[str, Any]) -> str:
    """Serialize one line, escaping lone surrogates."""
    text = json.dumps(dict(row), ensure_ascii=False)
    return re.sub("[\ud800-\udfff]", lambda match: f"\\u{ord(match[0]):04x}", text) + "\n"

"""Short descriptions of what the user did, for the axis of the time plots."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator
from typing import Final, NamedTuple

from hasim.cluster import World
from hasim.replay.inputs import SKIPPED_KEY, FaultAction, RunAction, SessionInput, WriteAction
from hasim.replay.partitions import Sides
from hasim.replay.state_sampling import StateSample
from hasim.replay.steps import Step

_NODE_VERBS: Final = frozenset({"standby", "unstandby", "online", "reboot", "poweroff", "shutdown"})
"""Verbs that apply to the local node unless the command names another."""
_VERBS: Final = _NODE_VERBS | {
    "cleanup", "refresh", "move", "migrate", "ban", "unmove", "unmigrate", "clear", "fence", "confirm", "start", "stop",
    "restart", "enable", "disable", "manage", "unmanage", "maintenance", "configure", "create", "delete", "install",
    "force-start", "force-stop", "debug-start", "debug-stop",
}  # fmt: skip
_CONFIGURE_VERBS: Final = frozenset(
    {"primitive", "group", "clone", "location", "colocation", "order", "delete", "erase", "rename", "load"}
)
_VERB_POSITIONS: Final = 3  # Later words are arguments, as in "pcs constraint order start db".
_EDITORS: Final = frozenset({"cat", "echo", "printf", "sed", "tee", "vi", "vim", "nano"})
_PREFIX_WORDS: Final = frozenset({"if", "then", "else", "elif", "fi", "while", "do", "done", "sudo"})
_IGNORED_COMMANDS: Final = frozenset({"for", "sleep", "export", "cd"})
_DAEMON: Final = re.compile(r"cluster|corosync|sbd|crmd|pacemaker(d|-[a-z]+d)?")


class ActionMarker(NamedTuple):
    """A fault, or a command that changed the cluster or a file.

    `name` is a fault kind, a word of the command, or one of "kill", "freeze", "resume", "configure", "edit", "run",
    "partition", and "heal-all".

    `targets` are the resources, nodes, daemons, or options concerned. They never include other arguments, which could
    be passwords.
    """

    time: float
    name: str
    targets: tuple[str, ...] = ()
    is_skipped: bool = False
    """Whether the action was repeated from another session, and was not possible in this one."""


def read_skipped(session_input: SessionInput, time: float) -> ActionMarker | None:
    """Return the impossible action that an input stands for, if any."""
    match session_input.metadata.get(SKIPPED_KEY):
        case {"name": str(name), "targets": list(targets), "input": dict()}:
            return ActionMarker(time, name, tuple(map(str, targets)), is_skipped=True)
    return None


def mark_action(before: World, step: Step, previous: StateSample, samples: list[StateSample]) -> ActionMarker | None:
    """Describe a step that changed something, given the sample before it and its own samples."""
    action, time = step.input.action, before.time / 1000
    if isinstance(action, FaultAction):
        where = action.where
        return ActionMarker(time, action.kind, tuple(where.get("between") or [where.get("node") or where["host"]]))
    if isinstance(action, WriteAction):
        return None if step.result.exit else ActionMarker(time, "edit")
    if not isinstance(action, RunAction):
        return read_skipped(step.input, time)
    if step.input.is_instant:
        return None
    names = {*previous.catalog.members, *samples[-1].catalog.members, *step.world.machines}
    commands = list(_split_commands(action))
    # Killing a volume also takes down its file system, and the order does not tell which one was meant.
    stopped = tuple(dict.fromkeys(name for name, node in previous.roles if (name, node) not in samples[0].roles))[:3]
    is_configured = any(
        old.cib and new.cib and old.cib.configuration != new.cib.configuration
        for old, new in ((before.stacks[name], step.world.stacks[name]) for name in before.nodes)
    )
    for words in commands:
        verb = _find_verb(words)
        if verb and (is_configured or verb not in ("configure", *_CONFIGURE_VERBS)) and "CIB_file=" not in action.line:
            targets = stopped if verb == "kill" and stopped else _find_targets(words, names, verb, action.node)
            return ActionMarker(time, verb, targets)
    if stopped:
        return ActionMarker(time, "kill", stopped)
    words = next((words for words in commands if words[0].startswith(("crm", "pcs", "cib"))), [])
    if words and is_configured:
        return ActionMarker(time, "configure", _find_targets(words, names, "configure", action.node))
    program = commands[0][0].rpartition("/")[2] if commands else ""
    if program in _EDITORS or re.search(r"CIB_file=|>\s*+(?!&|/dev/)", action.line):
        return ActionMarker(time, "edit")
    subcommands = [word for word in commands[0][1:3] if word.isalpha()] if program in ("crm", "pcs") else []
    return ActionMarker(time, "run", (program, *subcommands) if re.fullmatch(r"[\w.-]+", program) else ())


def mark_partition(time: float, sides: Sides) -> ActionMarker:
    """Describe a partition by the node that it isolates, or else by the sizes of its sides, which fit on the axis."""
    if len(sides) == 1:
        return ActionMarker(time, "heal-all")
    smallest = min(sides, key=len)
    if len(sides) == 2 and len(smallest) == 1:
        return ActionMarker(time, "partition", smallest)
    return ActionMarker(time, "partition", (" + ".join(map(str, sorted(map(len, sides)))),))


def _split_commands(action: RunAction) -> Iterator[list[str]]:
    """Yield the words of each simple command, starting with its program."""
    replies = [reply for reply in action.typed or () if isinstance(reply, str)]
    is_interactive_shell = re.match(r"\s*crm\b", action.line)  # The replies to other programs may be passwords.
    for command in re.split(r"[;&|\n]", "\n".join([action.line, *(replies if is_interactive_shell else ())])):
        words = re.findall(r"[\w./=:-]+", command)
        while words and (words[0] in _PREFIX_WORDS or "=" in words[0]):
            del words[0]
        if words and words[0] not in _IGNORED_COMMANDS:
            yield words


def _find_verb(words: list[str]) -> str:
    if words[0] == "ssh" and words[2:]:
        words = words[2:]
    if words[0] in _EDITORS:
        return ""
    leading = [word for word in words if not word.startswith("-")][:_VERB_POSITIONS]
    if {"kill", "pkill", "killall"}.intersection(leading):
        signals = {word.lstrip("-").removeprefix("SIG") for word in words}
        return "freeze" if "STOP" in signals else "resume" if "CONT" in signals else "kill"
    options = [word.removeprefix("--") for word in words if word.startswith("--") and words[0] != "pcs"]
    if leading[1:2] in (["configure"], ["constraint"], ["resource"]) and _CONFIGURE_VERBS.intersection(leading[2:]):
        return "create" if leading[2] == "primitive" else leading[2]
    return next((word for word in (*leading, *options) if word in _VERBS), "")


def _find_targets(words: list[str], names: Collection[str], verb: str, node: str) -> tuple[str, ...]:
    """Return the names that a command on `node` concerns."""
    if words[0] == "ssh" and words[2:] and words[1] in names:
        node, words = words[1], words[2:]
    known = list(dict.fromkeys(name for word in words if (name := word.rstrip(":")) in names))
    if verb == "configure":
        if {"property", "rsc_defaults", "op_defaults", "defaults"}.intersection(words):
            pairs = (word for word in words if "=" in word)
            return tuple(pair if pair.endswith(("=true", "=false")) else pair.partition("=")[0] for pair in pairs)[:1]
        return tuple(known or [name for word in words if (name := word.partition(".")[0]) in names])[:1]
    units = [word for word in words[2:] if words[0] == "systemctl" and not word.startswith("-")]
    if daemons := [word for word in words[1:] if _DAEMON.fullmatch(word)] or units:
        return daemons[0], *(() if "--all" in words else [name for name in known if name != daemons[0]][:1] or [node])
    if verb in ("create", "group", "clone"):
        return tuple(known[:1])
    if verb in _NODE_VERBS and not known and "--all" not in words:
        return (node,)
    return *known[:2], *{"force"}.intersection(words)

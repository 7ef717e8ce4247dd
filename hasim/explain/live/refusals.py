"""Commands that were refused and whose effect is still missing."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from functools import cache, lru_cache, partial
from itertools import product

from hasim.core.cib import Cib, write_xml_line
from hasim.core.cib.secrets import MASK, find_secrets, mask_text, replace_spans
from hasim.data import load_toml
from hasim.explain import categories
from hasim.explain.cause import Cause
from hasim.explain.causes.membership import diagnose_hosts, diagnose_node, diagnose_peer_pcsd
from hasim.explain.explanation import Explanation, add_statements
from hasim.explain.mistakes.machine_hazards import AGENT_UNITS
from hasim.explain.remedies import Remedy, changes
from hasim.explain.statement import ACTUAL_STATE, Statement
from hasim.i18n.display import truncate
from hasim.i18n.notices import translate_notices
from hasim.simulator.linux.programs.real_names import is_within_one_edit
from hasim.simulator.linux.shell.inspection import list_pipelines, split_line
from hasim.simulator.stack.status.cluster_status import unpack_cached
from hasim.simulator.stack.status.viewpoint import find_viewpoint
from hasim.simulator.stack.world import Simulation, World
from hasim.simulator.tools.runtime.shell_runner import INTERRUPTED, CommandResult, run_line

MAX_REFUSALS = 5
"""The number of refused commands to examine, counted from the newest."""
MAX_TRIALS = 6
"""The number of corrections to try for one command."""
MAX_ERROR_LENGTH = 300
_FILTERS = ("tail", "head", "tee", "cat")
_OPTIONS_WITH_VALUE = ("-f", "-u", "-p", "-t", "--name")
_KEYWORDS = ("op", "meta", "params", "interval")
PREPARATIONS = ("package", "unit", "firewall", "password", "file")
"""The topics of the commands that every node needs."""
CLUSTER_SERVICES = re.compile(r"\b(corosync|pacemaker|cluster start)\b")
_START_FAILURE = re.compile(r"Job for corosync|dependency job for pacemaker")
_MISSING_MEMBER = re.compile(r"ERROR: (\S+) refers to missing object (\S+)")
_ERROR = re.compile(r"(?i)error|not found|no match|no provider|no such|unable|cannot|failed|invalid")


@dataclass(frozen=True, slots=True)
class PastCommand:
    """A command line from the history, with its result and the world in which it was entered."""

    node: str
    line: str
    result: CommandResult
    before: World


@dataclass(frozen=True, slots=True)
class _Change:
    """What a simple command sets. `topic` is a table of ``changing_commands.toml``."""

    topic: str
    verbs: tuple[str, ...]
    operands: tuple[str, ...]
    edits_file: bool = False
    """Whether it edits a copy of the CIB."""

    def has_flag(self, name: str) -> bool:
        return bool(load_toml("changing_commands")[self.topic].get(name))


def is_changing_command(line: str) -> bool:
    """Return whether a command line consists of commands that are meant to change something.

    Examples
    --------
    >>> is_changing_command("crm node online node2"), is_changing_command("crm status")
    (True, False)
    """
    return bool(_parse_line(line))


def explain_refusals(
    world: World, commands: Sequence[PastCommand], lang: str
) -> Iterator[tuple[PastCommand, Explanation]]:
    """Explain the refused commands that no later command made up for and whose effect is missing, oldest first."""
    pending: dict[tuple[str, str], PastCommand] = {}
    succeeded: list[PastCommand] = []
    for command in (part for whole in commands for part in _split_command(whole) if _parse_line(part.line)):
        if not _was_refused(command):
            pending = {key: past for key, past in pending.items() if not _supersedes(command, past, succeeded, world)}
            succeeded.append(command)
        elif not _is_repetition(command, succeeded):
            pending[command.node, command.line] = command
    for command in list(pending.values())[-MAX_REFUSALS:]:
        if _is_in_place(command, world) or _is_redundant_test(command, world):
            continue
        line, after = _find_working_line(command, world)
        if after is not None and _edits_cib(command) and _read_cib(after) == _read_cib(world):
            continue
        shown = mask_text(command.line)
        is_risky = shown != command.line or any(change.has_flag("is_risky") for change in _parse_line(command.line))
        error = _summarize_error(_mask_output(command), lang)
        fields = {"node": command.node, "error": error, "topic": _parse_line(command.line)[0].topic}
        obstacle = None if line == command.line else next(_find_obstacles(command, world), None)
        remedies = partial(_list_remedies, command, "" if is_risky else line, obstacle, lang)
        reason = _find_missing_copy(command) or _find_missing_key(command, world) or _find_manager(command, world)
        if group := _find_incomplete_group(command, world):
            reason = Statement(ACTUAL_STATE, "actual_state.missing-member", {"group": group})
        elif obstacle:
            reason = Statement(ACTUAL_STATE, "actual_state.obstacle", {"cause": obstacle})
        reason = reason or (None if line else _find_missing_step(command, succeeded, world))
        yield command, add_statements(Explanation(shown, "refused", fields, lang=lang, find_remedies=remedies), reason)


def _split_command(whole: PastCommand) -> Iterator[PastCommand]:
    """Yield the commands of a line, each with its own result. The status of a line is only that of its last command."""
    chains = split_line(whole.line)
    lines = [line for chain in chains for line in chain]
    is_success = not whole.result.exit and not whole.result.stderr
    if len(lines) < 2 or whole.result.exit == INTERRUPTED or (is_success and is_changing_command(whole.line)):
        yield whole
    elif is_success:
        yield from (replace(whole, line=line) for line in lines)
    elif any(map(is_changing_command, lines)):
        yield from _replay_chains(whole, chains)


def _replay_chains(whole: PastCommand, chains: Sequence[Sequence[str]]) -> Iterator[PastCommand]:
    world = whole.before
    for chain in chains:
        for index, line in enumerate(chain):
            sim = Simulation(world)
            part = PastCommand(whole.node, line, run_line(sim, whole.node, line), world)
            world = sim.freeze()
            if part.result.stderr not in whole.result.stderr:  # The replay lacks the user's replies to prompts.
                return
            if part.result.exit:  # The changes after && were skipped, so they are missing too.
                yield replace(part, line=" && ".join([line, *filter(is_changing_command, chain[index + 1 :])]))
                break
            yield part


def mentions_any(line: str, names: Iterable[str]) -> bool:
    """Return whether one of the names, perhaps misspelled, is an operand of a command."""
    operands = [word for change in _parse_line(line) for word in change.operands]
    return any(word == name or _is_typo(word, name) for name in names for word in operands)


def _find_obstacles(command: PastCommand, world: World) -> Iterator[Cause]:
    """Yield what keeps a command from starting Corosync or from reaching the machines that it names."""
    change = _parse_line(command.line)[0]
    if change.topic in ("unit", "cluster-services") and CLUSTER_SERVICES.search(command.line):
        if _START_FAILURE.search(command.result.stderr) or change.topic == "cluster-services":
            yield from (cause for cause in diagnose_node(world, command.node) if cause.key not in categories.OFFLINE)
    elif change.topic == "authentication" or "scp" in change.verbs:
        # A host that is given with its address needs no entry.
        named = set() if "addr=" in command.line else {word.partition(":")[0] for word in change.operands}
        yield from diagnose_hosts(world, command.node, [node for node in world.nodes if node in named])
        for peer in (node for node in world.nodes if f"communicate with {node}" in command.result.stderr):
            yield from diagnose_peer_pcsd(world, command.node, peer)


def _find_incomplete_group(command: PastCommand, world: World) -> str:
    """Return the group that crmsh created without an unknown member, if that member is still missing."""
    viewpoint = None if command.result.exit else find_viewpoint(world)
    for name, missing in _MISSING_MEMBER.findall(command.result.stderr):
        group = viewpoint.cib.by_id(name) if viewpoint else None
        if group is not None and not any(is_within_one_edit(missing, item.id) for item in group.all("primitive")):
            return str(name)
    return ""


def _find_missing_key(command: PastCommand, world: World) -> Statement | None:
    """Say so if a command was meant to install an SSH key that does not exist."""
    found = re.match(r"ssh-copy-id .*?-i (/\S+?)(?:\.pub)?\s", command.line)
    if found is None or world.machines[command.node].find_file(found[1]):
        return None
    return Statement(ACTUAL_STATE, "actual_state.missing-key", {"file": found[1], "node": command.node})


def _find_manager(command: PastCommand, world: World) -> Statement | None:
    """Name the resource as which the cluster runs the service that a command gave to systemd."""
    change, viewpoint = _parse_line(command.line)[0], find_viewpoint(world)
    if change.topic != "unit" or viewpoint is None:
        return None
    units = {name.removesuffix(".service") for name in change.operands}
    for leaf in unpack_cached(viewpoint.cib, int(world.now), world.timezone).leaves():
        is_here = any(node.name == command.node for node in leaf.active_on)
        if is_here and leaf.managed and units & {leaf.type, *AGENT_UNITS.get(leaf.type, ())}:
            return Statement(ACTUAL_STATE, "actual_state.managed", {"resource": leaf.name, "node": command.node})
    return None


def _is_redundant_test(command: PastCommand, world: World) -> bool:
    """Return whether a command is a test that confirmed a known failure or would have another result now."""
    change, viewpoint = _parse_line(command.line)[0], find_viewpoint(world)
    if not change.has_flag("is_test"):
        return False
    failures = unpack_cached(viewpoint.cib, int(world.now), world.timezone).failures if viewpoint else ()
    if any(item.node.name == command.node and item.resource.configured_id in change.operands for item in failures):
        return True
    result = run_line(Simulation(world), command.node, command.line)
    return (result.exit, result.stderr) != (command.result.exit, command.result.stderr)


def _find_missing_copy(command: PastCommand) -> Statement | None:
    """Say so if a command was meant to edit a copy of the CIB that did not exist."""
    found = re.match(r"(?:CIB_file=|pcs -f )([\w./-]+)", command.line)
    if found is None or _succeeds(Simulation(command.before), command.node, f"test -f {found[1]}"):
        return None
    save = f"pcs cluster cib {found[1]}" if command.line.startswith("pcs") else f"cibadmin --query > {found[1]}"
    fields = {"command": save, "node": command.node, "file": found[1]}
    return Statement(ACTUAL_STATE, "actual_state.missing-copy", fields)


def _find_missing_step(command: PastCommand, succeeded: Sequence[PastCommand], world: World) -> Statement | None:
    """Name a command that one node lacks, if the refused command succeeds after it on a copy of the world."""
    done = {(past.node, past.line) for past in succeeded}
    steps = [
        (past, node)
        for past in succeeded
        for node in world.nodes
        if _parse_line(past.line)[0].topic in PREPARATIONS and (node, past.line) not in done
    ]
    for past, node in steps[-MAX_TRIALS:]:
        sim = Simulation(world)
        if _succeeds(sim, node, past.line) and _succeeds(sim, command.node, command.line):
            fields = {"command": mask_text(past.line), "node": node, "peer": past.node}
            return Statement(ACTUAL_STATE, "actual_state.missing-step", fields)
    return None


def _succeeds(sim: Simulation, node: str, line: str) -> bool:
    # A pipeline has the exit status of its last command, which hides a failure of the others.
    before = _read_cib(sim)
    result = run_line(sim, node, f"set -o pipefail; {line}")
    # crmsh rejects some changes with an error message and exit status 0.
    return not result.exit and not ("ERROR:" in result.stderr and _read_cib(sim) == before)


def _list_remedies(command: PastCommand, line: str, obstacle: Cause | None, lang: str) -> list[Remedy]:
    if obstacle and not line:
        return [Remedy((change,), lang=lang) for change in obstacle.remedies]
    key = "repair.retry" if line == command.line else "repair.respell"
    change = changes.advise(key, {"node": command.node}, lambda cib: cib, line)
    return [Remedy((change,), risk=changes.assess_command_risk(line), lang=lang)] if line else []


def _mask_output(command: PastCommand) -> str:
    """Return the error output without the secrets of the command line. Other text only looks like a secret."""
    secrets, text = {command.line[start:end] for start, end in find_secrets(command.line)}, command.result.stderr
    return replace_spans(text, find_secrets(text), lambda found: MASK if found in secrets else found)


def _summarize_error(stderr: str, lang: str) -> str:
    """Return the first two lines that look like errors, preferably not warnings, or else the first line."""
    text = re.sub(r"\x1b\[[\d;]*m", "", translate_notices(stderr, lang))  # crmsh colors its errors.
    lines = [" ".join(line.split()) for line in text.splitlines() if line.strip()]
    errors = [line for line in lines if _ERROR.search(line) and "Errors have occurred" not in line]
    errors = [line for line in errors if not line.lower().startswith("warning")] or errors
    is_usage = lines[0].startswith("Usage")
    shown = lines[:1] if is_usage or not errors else list(dict.fromkeys(errors))[:2]
    return truncate("; ".join(line.rstrip(".。") for line in shown), MAX_ERROR_LENGTH).replace("…", " […]")


def _was_refused(command: PastCommand) -> bool:
    result = command.result
    if not result.stderr.strip() or result.exit == INTERRUPTED:
        return False
    if result.exit or not ("|" in command.line or "ERROR:" in result.stderr):
        return bool(result.exit)
    if _MISSING_MEMBER.search(result.stderr):
        return True
    return not _succeeds(Simulation(command.before), command.node, command.line)


def _is_repetition(command: PastCommand, succeeded: Sequence[PastCommand]) -> bool:
    """Return whether the last successful command on the same topic was the same command."""
    change = _parse_line(command.line)[0]
    for past in reversed(succeeded):
        if _parse_line(past.line)[0].topic == change.topic and (past.node == command.node or not _is_local(change)):
            return past.line.split() == command.line.split()
    return False


def _is_local(change: _Change) -> bool:
    return change.has_flag("is_local") or change.edits_file


def _supersedes(command: PastCommand, refused: PastCommand, succeeded: Sequence[PastCommand], world: World) -> bool:
    """Return whether a successful command corrects, replaces, or reverses a refused one."""
    names, is_next = _list_names(world), not succeeded or succeeded[-1].before.time <= refused.before.time
    for new, old in product(_parse_line(command.line), _parse_line(refused.line)):
        is_deleted = new.topic == "deletion" and old.operands[:1] and old.operands[0] in new.operands
        is_same = (new.topic, new.edits_file) == (old.topic, old.edits_file)
        if not (is_same or is_deleted) or (_is_local(old) and command.node != refused.node):
            continue
        if (
            is_deleted
            or command.line == refused.line
            or old.topic == "signal"
            or (not old.operands and not new.operands)
        ):
            return True
        shared = [
            any(word == other or (word not in names and _is_typo(word, other)) for other in new.operands)
            for word in old.operands
        ]
        is_edit = "set" in old.verbs or ("update" in old.verbs and "=" in refused.line)
        if old.topic == "resource" and is_edit and {"create", "primitive"} & {*new.verbs}:
            # The edit came too early, so the new definition must include it.
            wanted, given = (set(re.findall(r"[\w./-]+", past.line)[3:]) for past in (refused, command))
            if wanted - {"set"} <= given:
                return True
        elif old.topic == "resource":
            settings = [
                is_shared for word, is_shared in zip(old.operands, shared, strict=True) if word not in _KEYWORDS
            ]
            is_whole = len(settings) < 2 or any({"create", "primitive"} & {*item.verbs} for item in (old, new))
            if all(shared[:1]) and (is_whole or any(settings[1:])):
                return True
        elif old.has_flag("creates"):
            if sum(shared) > len(shared) * 2 / 3:
                return True
        elif all(shared if old.topic == "unit" else shared[:1]) and (new.operands or old.topic != "firewall"):
            return True
        elif old.verbs == new.verbs and is_next and old.topic in ("package", "unit"):
            return True  # The next attempt may use an entirely different name, such as httpd after apache.
    return False


def _is_in_place(command: PastCommand, world: World) -> bool:
    """Return whether the cluster is already in the state that a command asked for."""
    change, viewpoint = _parse_line(command.line)[0], find_viewpoint(world)
    machine = world.machines[command.node]
    if change.topic == "unit" and change.verbs[-1] in ("start", "stop") and change.operands:
        units = (name if "." in name else f"{name}.service" for name in change.operands)
        if "not " not in command.result.stderr:  # An unknown unit is inactive too.
            return all(machine.is_active(unit) == (change.verbs[-1] == "start") for unit in units)
    if change.topic == "signal" and command.before.stacks[command.node].launcher is None:
        return True  # The cluster ran no process on that node.
    if viewpoint is None or change.edits_file:
        return False
    if change.topic == "group" and not command.result.exit and _MISSING_MEMBER.search(command.result.stderr):
        return not _find_incomplete_group(command, world)
    if change.topic == "cluster-services" and change.verbs[-1] == "start":
        return set(world.nodes) <= set(viewpoint.members)
    if change.topic in ("setup", "authentication"):
        return set(world.nodes) <= set(viewpoint.members)
    if change.topic == "deletion":
        return not mentions_any(command.line, _list_names(world))
    if change.has_flag("creates") and change.operands and _matches_element(command.line, change, viewpoint.cib):
        return True
    return change.topic != "resource" and bool(re.search(r"already|[Dd]uplicate", command.result.stderr))


def _matches_element(line: str, change: _Change, cib: Cib) -> bool:
    """Return whether the element that a command defines exists and has all of the command's names and values."""
    if (element := cib.by_id(change.operands[0])) is None or not re.search(r"\b(create|configure)\b", line):
        return False
    known = {*re.findall(r"[\w./-]+", write_xml_line(element).lower()), "params", "op", "meta", "inf", "-inf"}
    tail = line.partition(f" {change.operands[0]} ")[2].partition(" --")[0]
    return bool(tail) and set(re.findall(r"[\w./-]+", tail.lower())) <= known


def _find_working_line(command: PastCommand, world: World) -> tuple[str, World | None]:
    """Try a command on a copy of the world, as typed and then with one word corrected. Return what succeeds."""
    vocabulary = _list_names(world) | {word for _, pattern in _list_patterns() for words in pattern for word in words}
    lines = [command.line]
    for match in re.finditer(r"[A-Za-z][\w-]+", command.line):
        similar = [] if match[0] in vocabulary else [word for word in vocabulary if _is_typo(match[0], word)]
        if len(similar) == 1:
            lines.append(command.line[: match.start()] + similar[0] + command.line[match.end() :])
    for line in lines[:MAX_TRIALS]:
        sim = Simulation(world)
        if _succeeds(sim, command.node, line):
            return line, sim.freeze()
    return "", None


def _edits_cib(command: PastCommand) -> bool:
    topics = ("resource", "group", "constraint", "setting", "target-role", "management", "placement", "standby")
    return all(change.topic in topics and not change.edits_file for change in _parse_line(command.line))


def _read_cib(world: World | Simulation) -> list[str]:
    return [write_xml_line(stack.cib.configuration) for stack in world.stacks.values() if stack.cib is not None]


def _list_names(world: World) -> set[str]:
    """Return the names of the nodes, resources, and constraints."""
    viewpoint, names = find_viewpoint(world), set(world.nodes)
    if viewpoint is not None:
        names |= {item.id for item in viewpoint.cib.resources.walk() if item.tag in ("primitive", "group", "clone")}
        names |= {item.id for item in viewpoint.cib.constraints.children}
    return names


def _is_typo(typed: str, word: str) -> bool:
    """Return whether a word of three or more characters has one character added, dropped, changed, or transposed."""
    return typed != word and len(word) > 2 and is_within_one_edit(typed, word)


@cache
def _list_patterns() -> list[tuple[str, list[list[str]]]]:
    """Return the topic and the alternatives for each word of every pattern, longest pattern first."""
    topics = load_toml("changing_commands")
    patterns = [(topic, text.split()) for topic, table in topics.items() for text in table["commands"]]
    patterns.sort(key=lambda item: -len(item[1]))
    return [(topic, [word.split("|") for word in words]) for topic, words in patterns]


@lru_cache(maxsize=1024)
def _parse_line(line: str) -> tuple[_Change, ...]:
    """Return the change of each pipeline, or nothing if a failure could come from a command that only reads."""
    found = []
    for pipeline in list_pipelines(line):
        commands = [words for words in pipeline if words[0] not in _FILTERS]
        if not commands or (change := _parse_command(commands[-1])) is None:
            return ()
        found.append(change)
    return tuple(found)


def _parse_command(words: Sequence[str]) -> _Change | None:
    edits_file = words[0].startswith("CIB_file=") or list(words[:2]) == ["pcs", "-f"]
    while words and (words[0] == "sudo" or "=" in words[0]):
        words = words[1:]
    if "--help" in words:
        return None
    if redirects := [at for at, word in enumerate(words) if word in (">", ">>")]:
        change = _parse_command(words[: redirects[0]]) if redirects[0] else None
        words = [words[0], *words[redirects[0] :]]
        if change is not None:
            return change
    verbs = {word for _, pattern in _list_patterns() for words in pattern for word in words}
    kept: list[str] = []
    for previous, word in zip(("", *words), words, strict=False):
        name, _, value = word.partition("=")
        if name in verbs and name.startswith("-"):
            kept += filter(None, (name, value))
        elif not word.startswith("-") and previous not in _OPTIONS_WITH_VALUE:
            kept.append(name)
    for tolerance, (topic, pattern) in product((0, 1), _list_patterns()):
        pairs = list(zip(kept, pattern, strict=False))
        wrong = [(word, choices) for word, choices in pairs if word not in choices and choices != ["*"]]
        is_close = all(any(_is_typo(word, choice) for choice in choices if len(choice) > 2) for word, choices in wrong)
        if len(pairs) == len(pattern) and len(wrong) == tolerance and is_close:
            operands = [word for word, choices in pairs if choices == ["*"]] + kept[len(pattern) :]
            named = [min(choices, key=lambda item: (item != word, not _is_typo(word, item))) for word, choices in pairs]
            return _Change(topic, tuple(named), tuple(operands), edits_file)
    return None

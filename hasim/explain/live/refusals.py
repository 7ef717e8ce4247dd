"""Commands that were refused and whose effect is still missing."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, replace
from functools import partial
from itertools import chain, product

from hasim.core.cib import Cib, write_xml_line
from hasim.core.cib.secrets import MASK, find_secrets, mask_text, replace_spans
from hasim.explain import categories
from hasim.explain.cause import Cause
from hasim.explain.causes.membership import diagnose_hosts, diagnose_node, diagnose_peer_pcsd
from hasim.explain.explanation import Explanation, add_statements
from hasim.explain.live.changing_commands import (
    CommandChange,
    is_changing_command,
    is_typo,
    list_pattern_words,
    mentions_any,
    parse_line,
)
from hasim.explain.mistakes.machine_hazards import AGENT_UNITS
from hasim.explain.remedies import Remedy, changes
from hasim.explain.runtime_facts import unpack_now
from hasim.explain.scheduling.transition_prediction import is_active_on
from hasim.explain.scheduling.what_if import keep_cib
from hasim.explain.statement import ACTUAL_STATE, Statement
from hasim.i18n.display import truncate
from hasim.i18n.notices import translate_notices
from hasim.simulator.linux.programs.real_names import is_within_one_edit
from hasim.simulator.linux.shell.inspection import split_line
from hasim.simulator.linux.shell.typed_lines import format_paste_hint
from hasim.simulator.stack.status.viewpoint import find_viewpoint
from hasim.simulator.stack.world import Simulation, World
from hasim.simulator.tools.runtime.program_recorder import INTERRUPTED
from hasim.simulator.tools.runtime.shell_runner import CommandResult, has_lost_connection, run_line

MAX_REFUSALS = 5
"""The number of refused commands to examine, counted from the newest."""
MAX_TRIALS = 6
"""The number of corrections to try for one command."""
MAX_ERROR_LENGTH = 300
_KEYWORDS = ("op", "meta", "params", "interval")
PREPARATIONS = ("package", "unit", "firewall", "password", "file")
"""The topics of the commands that every node needs."""
CLUSTER_SERVICES = re.compile(r"\b(corosync|pacemaker|cluster start)\b")
_START_FAILURE = re.compile(r"Job for corosync|dependency job for pacemaker")
_MISSING_MEMBER = re.compile(r"ERROR: (\S+) refers to missing object (\S+)")
_ERROR = re.compile(r"(?i)error|not found|no match|no provider|no such|unable|cannot|failed|invalid")
_WARNING = re.compile(r"(?i)^warning|\) warning:")
_CRMSH_WARNING = re.compile(r"WARNING: [^(]")
"""Matches crmsh's own warnings. Those that it passes on from crm_verify begin with a function name in parentheses."""


@dataclass(frozen=True, slots=True)
class PastCommand:
    """A command line from the history, with its result and the world in which it was entered."""

    node: str
    line: str
    result: CommandResult
    before: World

    @property
    def change(self) -> CommandChange:
        """What the first command of the line is meant to change. The line must be a changing command."""
        return parse_line(self.line)[0]


def explain_refusals(
    world: World, commands: Sequence[PastCommand], lang: str
) -> Iterator[tuple[PastCommand, Explanation]]:
    """Explain the refused commands that no later command made up for and whose effect is missing, oldest first."""
    refused, succeeded = _classify_commands(commands, world)
    for command in refused[-MAX_REFUSALS:]:
        if _is_in_place(command, world) or _is_redundant_test(command, world):
            continue
        working_line, world_after = _find_working_line(command, world)
        if world_after is not None and _edits_cib(command) and _read_config(world_after) == _read_config(world):
            continue  # It would succeed now, but change nothing.
        # Only a command that still fails as typed can have an obstacle.
        obstacle = None
        if working_line != command.line:
            obstacle = next(_find_obstacles(command, world), None)
        reason = _find_reason(command, obstacle, world)
        if reason is None and not working_line:
            reason = _find_missing_step(command, succeeded, world)
        yield command, add_statements(_build_explanation(command, working_line, obstacle, lang), reason)


def _classify_commands(commands: Sequence[PastCommand], world: World) -> tuple[list[PastCommand], list[PastCommand]]:
    """Return the refused changes that no later command made up for, and the changes that succeeded."""
    pending: dict[tuple[str, str], PastCommand] = {}
    succeeded: list[PastCommand] = []
    for command in chain.from_iterable(map(_split_command, commands)):
        if not is_changing_command(command.line):
            continue
        if not _was_refused(command):
            # A success settles the refusals that it makes up for.
            pending = {key: past for key, past in pending.items() if not _supersedes(command, past, succeeded, world)}
            succeeded.append(command)
        elif not _is_repetition(command, succeeded):  # If it succeeded before, its effect is not missing.
            pending[command.node, command.line] = command
    return list(pending.values()), succeeded


def _build_explanation(command: PastCommand, working_line: str, obstacle: Cause | None, lang: str) -> Explanation:
    """Return the explanation of a refusal. It suggests `working_line` unless that is risky or contains a secret."""
    parsed = parse_line(command.line)
    masked_line = mask_text(command.line)
    has_secret = masked_line != command.line
    is_risky = any(change.has_flag("is_risky") for change in parsed)
    suggestion = "" if has_secret or is_risky else working_line
    error = _summarize_error(command, lang)
    fields = {"node": command.node, "error": error, "topic": parsed[0].topic}
    find_remedies = partial(_list_remedies, command, suggestion, obstacle, lang)
    return Explanation(masked_line, "refused", fields, lang=lang, find_remedies=find_remedies)


def _find_reason(command: PastCommand, obstacle: Cause | None, world: World) -> Statement | None:
    """Return the most specific fact about why a command was refused, if any."""
    group = _find_incomplete_group(command, world)
    if group:
        return Statement(ACTUAL_STATE, "actual_state.missing-member", {"group": group})
    if obstacle:
        return Statement(ACTUAL_STATE, "actual_state.obstacle", {"cause": obstacle})
    return _find_missing_copy(command) or _find_missing_key(command, world) or _find_managing_resource(command, world)


def _split_command(whole: PastCommand) -> Iterator[PastCommand]:
    """Yield the commands of a line, each with its own result. The status of a line is only that of its last command."""
    chains = split_line(whole.line)  # "a && b; c" gives [["a", "b"], ["c"]].
    lines = list(chain.from_iterable(chains))
    is_success = not whole.result.exit and not whole.result.stderr
    cannot_split = len(lines) < 2 or whole.result.exit == INTERRUPTED
    if cannot_split or (is_success and is_changing_command(whole.line)):
        yield whole
    elif is_success:
        # Nothing failed, so all commands can share the result.
        yield from (replace(whole, line=line) for line in lines)
    elif any(map(is_changing_command, lines)):
        # Something may have failed, and only a replay shows which command.
        yield from _replay_chains(whole, chains)


def _replay_chains(whole: PastCommand, chains: Sequence[Sequence[str]]) -> Iterator[PastCommand]:
    """Run the commands of a line again, one at a time, and yield each with its result.

    Each chain holds the commands that ``&&`` joins, so ``a && b; c`` is ``[["a", "b"], ["c"]]``.
    """
    world = whole.before
    for lines in chains:
        for index, line in enumerate(lines):
            sim = Simulation(world)
            result = run_line(sim, whole.node, line)
            part = PastCommand(whole.node, line, result, before=world)
            world = sim.freeze()
            # A new error means that the replay has diverged, as it does without the user's replies to prompts.
            if result.stderr not in whole.result.stderr:
                return
            if result.exit:  # The changes after && were skipped, so they are missing too.
                skipped = filter(is_changing_command, lines[index + 1 :])
                yield replace(part, line=" && ".join([line, *skipped]))
                break
            yield part


def _find_obstacles(command: PastCommand, world: World) -> Iterator[Cause]:
    """Yield what keeps a command from starting Corosync or from reaching the machines that it names."""
    change = command.change
    # The topic is "unit" for systemctl, and "cluster-services" for commands such as "pcs cluster start".
    if change.topic in ("unit", "cluster-services") and CLUSTER_SERVICES.search(command.line):
        if _START_FAILURE.search(command.result.stderr) or change.topic == "cluster-services":
            # That the node is offline is the result of the refusal, not its cause.
            causes = diagnose_node(world, command.node)
            yield from (cause for cause in causes if cause.key not in categories.OFFLINE)
    elif change.topic == "authentication" or "scp" in change.verbs:
        yield from diagnose_hosts(world, command.node, _list_nodes_to_resolve(command, world))
        for peer in world.nodes:
            # pcs reports "Unable to communicate with node2".
            if f"communicate with {peer}" in command.result.stderr:
                yield from diagnose_peer_pcsd(world, command.node, peer)


def _list_nodes_to_resolve(command: PastCommand, world: World) -> list[str]:
    """Return the nodes whose names a command has to resolve, as in ``node2`` or ``node2:/etc/hosts``."""
    if "addr=" in command.line:  # A host that is given with its address needs no entry.
        return []
    hosts = {word.partition(":")[0] for word in command.change.operands}
    return [node for node in world.nodes if node in hosts]


def _find_incomplete_group(command: PastCommand, world: World) -> str:
    """Return the group that crmsh created without an unknown member, if that member is still missing.

    In that case, crmsh prints "ERROR: web refers to missing object vpi", but exits with status 0. A member with
    almost the same name, such as "vip", counts as the correction. Return "" if there is no such group.
    """
    viewpoint = find_viewpoint(world)
    if command.result.exit or viewpoint is None:
        return ""
    for name, missing in _MISSING_MEMBER.findall(command.result.stderr):
        group = viewpoint.cib.by_id(name)
        if group is not None and not any(is_within_one_edit(missing, item.id) for item in group.all("primitive")):
            return str(name)
    return ""


def _find_missing_key(command: PastCommand, world: World) -> Statement | None:
    """Say so if a command was meant to install an SSH key that does not exist."""
    # "ssh-copy-id -i /root/key.pub node2" gives "/root/key".
    found = re.match(r"ssh-copy-id .*?-i (/\S+?)(?:\.pub)?\s", command.line)
    if found is None or world.machines[command.node].find_file(found[1]):
        return None
    return Statement(ACTUAL_STATE, "actual_state.missing-key", {"file": found[1], "node": command.node})


def _find_managing_resource(command: PastCommand, world: World) -> Statement | None:
    """Name the resource that manages a service, if a command tried to control that service through systemd."""
    change = command.change
    viewpoint = find_viewpoint(world)
    if change.topic != "unit" or viewpoint is None:
        return None
    units = {name.removesuffix(".service") for name in change.operands}
    for leaf in unpack_now(viewpoint.cib, world).leaves():
        is_here = is_active_on([leaf], command.node)
        # The type of a systemd resource is its unit. An OCF agent, such as apache, has known equivalents.
        own_units = {leaf.type, *AGENT_UNITS.get(leaf.type, ())}
        if is_here and leaf.managed and units & own_units:
            return Statement(ACTUAL_STATE, "actual_state.managed", {"resource": leaf.name, "node": command.node})
    return None


def _is_redundant_test(command: PastCommand, world: World) -> bool:
    """Return whether a command is a test that confirmed a known failure or would have another result now.

    A test is a command such as ``pcs resource debug-start``. The failure of a redundant one is not worth reporting.
    """
    change = command.change
    viewpoint = find_viewpoint(world)
    if not change.has_flag("is_test"):
        return False
    if viewpoint is not None:
        for failure in unpack_now(viewpoint.cib, world).failures:
            if failure.node.name == command.node and failure.resource.configured_id in change.operands:
                return True
    result = run_line(Simulation(world), command.node, command.line)
    return (result.exit, result.stderr) != (command.result.exit, command.result.stderr)


def _find_missing_copy(command: PastCommand) -> Statement | None:
    """Say so if a command was meant to edit a copy of the CIB that did not exist."""
    # Both "CIB_file=copy.xml crm ..." and "pcs -f copy.xml ..." give "copy.xml".
    found = re.match(r"(?:CIB_file=|pcs -f )([\w./-]+)", command.line)
    if found is None:
        return None
    path = found[1]
    if _succeeds(Simulation(command.before), command.node, f"test -f {path}"):
        return None
    save = f"pcs cluster cib {path}" if command.line.startswith("pcs") else f"cibadmin --query > {path}"
    fields = {"command": save, "node": command.node, "file": path}
    return Statement(ACTUAL_STATE, "actual_state.missing-copy", fields)


def _find_missing_step(command: PastCommand, succeeded: Sequence[PastCommand], world: World) -> Statement | None:
    """Name a command that one node lacks, if the refused command succeeds after it on a copy of the world.

    For example, ``pcs host auth`` fails because pcsd was started on node1, but not on node2.
    """
    done = {(past.node, past.line) for past in succeeded}
    preparations = [past for past in succeeded if past.change.topic in PREPARATIONS]
    # The preparations that succeeded on one node, paired with each node on which they did not.
    omitted = [(past, node) for past, node in product(preparations, world.nodes) if (node, past.line) not in done]
    for past, node in omitted[-MAX_TRIALS:]:
        sim = Simulation(world)
        if _succeeds(sim, node, past.line) and _succeeds(sim, command.node, command.line):
            fields = {"command": mask_text(past.line), "node": node, "peer": past.node}
            return Statement(ACTUAL_STATE, "actual_state.missing-step", fields)
    return None


def _succeeds(sim: Simulation, node: str, line: str) -> bool:
    """Run a command line in a simulation, and return whether it was accepted."""
    before = _read_config(sim)
    # A pipeline has the exit status of its last command, which hides a failure of the others.
    result = run_line(sim, node, f"set -o pipefail; {line}")
    if result.exit:
        return False
    # crmsh rejects some changes with an error message and exit status 0.
    return "ERROR:" not in result.stderr or _read_config(sim) != before


def _list_remedies(command: PastCommand, line: str, obstacle: Cause | None, lang: str) -> list[Remedy]:
    """Return the remedy that runs `line` or, if that is empty, the remedies for the obstacle."""
    if line:
        key = "repair.retry" if line == command.line else "repair.respell"
        change = changes.advise(key, {"node": command.node}, keep_cib, line)
        return [Remedy((change,), risk=changes.assess_command_risk(line), lang=lang)]
    if obstacle:
        return [Remedy((change,), lang=lang) for change in obstacle.remedies]
    return []


def _mask_output(text: str, line: str) -> str:
    """Return output without the secrets of the command line. Other text only looks like a secret."""
    secrets = {line[start:end] for start, end in find_secrets(line)}
    return replace_spans(text, find_secrets(text), lambda found: MASK if found in secrets else found)


def _split_output(text: str) -> list[str]:
    """Return the lines that are not blank, without crmsh's color codes and repeated spaces."""
    plain = re.sub(r"\x1b\[[\d;]*m", "", text)
    return [" ".join(line.split()) for line in plain.splitlines() if line.strip()]


def _select_error_lines(command: PastCommand, lang: str) -> list[str]:
    """Return the lines of a command's output that name the mistake, or else those that look like errors."""
    result = command.result
    hint = format_paste_hint(command.line, has_failed=True)
    if hint and hint in result.stderr:
        return [translate_notices(f"hasim: {hint}", lang)]

    # crmsh names a wrong attribute or id only in a warning. The schema's errors that follow are about the XML.
    warnings = [line for line in _split_output(result.stdout) if _CRMSH_WARNING.match(line)]
    if warnings and "did not pass schema validation" in result.stderr:
        return warnings

    lines = _split_output(translate_notices(result.stderr, lang))
    # pcs ends with "Errors have occurred, therefore pcs is unable to continue", which adds nothing.
    errors = [line for line in lines if _ERROR.search(line) and "Errors have occurred" not in line]
    if lines[0].startswith("Usage") or not errors:
        return lines[:1]
    serious = [line for line in errors if not _WARNING.search(line)]
    return serious or errors


def _summarize_error(command: PastCommand, lang: str) -> str:
    """Return at most two lines of a refused command's output, without its secrets."""
    shown = list(dict.fromkeys(_select_error_lines(command, lang)))[:2]
    summary = "; ".join(_mask_output(line, command.line).rstrip(".。") for line in shown)
    return truncate(summary, MAX_ERROR_LENGTH).replace("…", " […]")


def _was_refused(command: PastCommand) -> bool:
    """Return whether a command failed with an error message, even if its exit status hides that."""
    result = command.result
    if not result.stderr.strip() or result.exit == INTERRUPTED or has_lost_connection(result):
        return False
    if result.exit or _MISSING_MEMBER.search(result.stderr):
        return True
    # A pipeline, or crmsh after printing "ERROR:", can exit with status 0 despite a failure. A replay decides.
    may_hide_failure = "|" in command.line or "ERROR:" in result.stderr
    return may_hide_failure and not _succeeds(Simulation(command.before), command.node, command.line)


def _is_repetition(command: PastCommand, succeeded: Sequence[PastCommand]) -> bool:
    """Return whether the last successful command on the same topic was the same command."""
    change = command.change
    for past in reversed(succeeded):
        if change.is_local and past.node != command.node:
            continue
        if past.change.topic == change.topic:
            return past.line.split() == command.line.split()
    return False


def _supersedes(command: PastCommand, refused: PastCommand, succeeded: Sequence[PastCommand], world: World) -> bool:
    """Return whether a successful command corrects, replaces, or reverses a refused one."""
    names = _list_names(world)
    # Whether no other change has succeeded between the two commands.
    is_next_success = not succeeded or succeeded[-1].before.time <= refused.before.time
    for new, old in product(parse_line(command.line), parse_line(refused.line)):
        if old.is_local and command.node != refused.node:
            continue  # A local change can only be made up for on its own node.
        if _deletes_subject(new, old):
            return True
        if (new.topic, new.edits_file) != (old.topic, old.edits_file):
            continue
        if _makes_same_change(new, old, command.line, refused.line, names):
            return True
        if is_next_success and old.topic in ("package", "unit") and old.verbs == new.verbs:
            return True  # The next attempt may use an entirely different name, such as httpd after apache.
    return False


def _deletes_subject(new: CommandChange, old: CommandChange) -> bool:
    """Return whether a change deletes the first operand of an earlier one."""
    return new.topic == "deletion" and bool(old.operands) and old.operands[0] in new.operands


def _makes_same_change(
    new: CommandChange, old: CommandChange, new_line: str, old_line: str, names: Collection[str]
) -> bool:
    """Return whether a change replaces an earlier one on the same topic. `names` are the existing names."""
    has_operands = bool(old.operands or new.operands)
    # Any kill or pkill (the topic "signal") replaces an earlier one, whichever process it names.
    if new_line == old_line or old.topic == "signal" or not has_operands:
        return True
    # Examples of edits are "crm resource param vip set ip ..." and "pcs resource update vip ip=...".
    was_edit = "set" in old.verbs or ("update" in old.verbs and "=" in old_line)
    if old.topic == "resource" and was_edit and new.defines_resource:
        # The resource was edited before it existed, so its definition must include the edited settings.
        edited = _read_arguments(old_line) - {"set"}
        return edited <= _read_arguments(new_line)
    return _has_same_target(new, old, names)


def _read_arguments(line: str) -> set[str]:
    """Return the names and values after the three words of a command such as ``pcs resource update``."""
    return set(re.findall(r"[\w./-]+", line)[3:])


def _has_same_target(new: CommandChange, old: CommandChange, names: Collection[str]) -> bool:
    """Return whether a change repeats enough operands of an earlier one to be about the same thing.

    Usually the first operand must recur. Resources, new elements, and units have their own rules.
    """
    repeated = [word for word in old.operands if _is_among(word, new.operands, names)]
    has_same_subject = not old.operands or old.operands[0] in repeated
    if old.topic == "resource":
        # The first word is the resource. An edit only replaces another one if they share a setting.
        settings = [word for word in old.operands if word not in _KEYWORDS][1:]
        if not settings or old.defines_resource or new.defines_resource:
            return has_same_subject
        return has_same_subject and not set(settings).isdisjoint(repeated)
    if old.has_flag("creates"):  # The first operand may be a new name, so most of the operands decide.
        return len(repeated) > len(old.operands) * 2 / 3
    if old.topic == "unit":  # Every unit must be named again.
        return len(repeated) == len(old.operands)
    return has_same_subject


def _is_among(word: str, operands: Sequence[str], names: Collection[str]) -> bool:
    """Return whether a word is one of the operands or a misspelling of one. An existing name is not misspelled."""
    if word in operands:
        return True
    return word not in names and any(is_typo(word, operand) for operand in operands)


def _is_in_place(command: PastCommand, world: World) -> bool:
    """Return whether the machine or the cluster is already in the state that a command asked for."""
    change = command.change
    if change.topic == "unit" and change.verbs[-1] in ("start", "stop") and change.operands:
        # An unknown unit is inactive too, but a command that names one has not achieved anything.
        # For such a unit, systemctl reports "not found" or "not loaded".
        is_unknown_unit = "not " in command.result.stderr
        if not is_unknown_unit:
            machine = world.machines[command.node]
            should_be_active = change.verbs[-1] == "start"
            units = (name if "." in name else f"{name}.service" for name in change.operands)
            return all(machine.is_active(unit) == should_be_active for unit in units)
    if change.topic == "signal" and command.before.stacks[command.node].launcher is None:
        return True  # Pacemaker was not running on that node, so there was no process of the cluster to kill.
    return _is_in_place_in_cluster(command, change, world)


def _is_in_place_in_cluster(command: PastCommand, change: CommandChange, world: World) -> bool:
    """Return whether the running cluster already has the members or the configuration that a command asked for."""
    viewpoint = find_viewpoint(world)
    if viewpoint is None or change.edits_file:
        return False
    # crmsh created the group, but without a member that it did not know.
    if change.topic == "group" and not command.result.exit and _MISSING_MEMBER.search(command.result.stderr):
        return not _find_incomplete_group(command, world)
    starts_cluster = change.topic == "cluster-services" and change.verbs[-1] == "start"
    if starts_cluster or change.topic in ("setup", "authentication"):
        return set(world.nodes) <= set(viewpoint.members)
    # A deletion is in place if none of its operands exists.
    if change.topic == "deletion":
        return not mentions_any(command.line, _list_names(world))
    if change.has_flag("creates") and change.operands and _matches_element(command.line, change, viewpoint.cib):
        return True
    # Otherwise, trust an error such as "already exists", except for a resource, which may have another definition.
    return change.topic != "resource" and bool(re.search(r"already|[Dd]uplicate", command.result.stderr))


def _matches_element(line: str, change: CommandChange, cib: Cib) -> bool:
    """Return whether the element that a command defines exists and has all of the command's names and values."""
    name = change.operands[0]
    element = cib.by_id(name)
    if element is None or not re.search(r"\b(create|configure)\b", line):
        return False
    # The definition ends at the first long option: "Dummy a=1" in "pcs resource create db Dummy a=1 --wait".
    _, _, after_name = line.partition(f" {name} ")
    definition, _, _ = after_name.partition(" --")
    # Compare the words, except for those of the command syntax that the XML spells differently.
    wanted = set(re.findall(r"[\w./-]+", definition.lower())) - {"params", "op", "meta", "inf", "-inf"}
    present = set(re.findall(r"[\w./-]+", write_xml_line(element).lower()))
    return bool(definition) and wanted <= present


def _find_working_line(command: PastCommand, world: World) -> tuple[str, World | None]:
    """Try a command on a copy of the world, as typed and then with one word corrected.

    Return the first line that succeeds and the world after it, or ``("", None)``.
    """
    vocabulary = _list_names(world) | list_pattern_words()
    candidates = [command.line]
    for match in re.finditer(r"[A-Za-z][\w-]+", command.line):
        typed = match.group()
        if typed in vocabulary:
            continue
        similar = [word for word in vocabulary if is_typo(typed, word)]
        if len(similar) == 1:  # The correction is unambiguous.
            candidates.append(command.line[: match.start()] + similar[0] + command.line[match.end() :])
    for line in candidates[:MAX_TRIALS]:
        sim = Simulation(world)
        if _succeeds(sim, command.node, line):
            return line, sim.freeze()
    return "", None


def _edits_cib(command: PastCommand) -> bool:
    """Return whether a command line only changes the configuration in the live CIB."""
    topics = ("resource", "group", "constraint", "setting", "target-role", "management", "placement", "standby")
    return all(change.topic in topics and not change.edits_file for change in parse_line(command.line))


def _read_config(world: World | Simulation) -> list[str]:
    """Return the configuration of each node that has a CIB, as XML."""
    return [write_xml_line(stack.cib.configuration) for stack in world.stacks.values() if stack.cib is not None]


def _list_names(world: World) -> set[str]:
    """Return the names of the nodes, resources, and constraints."""
    viewpoint = find_viewpoint(world)
    names = set(world.nodes)
    if viewpoint is not None:
        names |= {item.id for item in viewpoint.cib.resources.walk() if item.tag in ("primitive", "group", "clone")}
        names |= {item.id for item in viewpoint.cib.constraints.children}
    return names

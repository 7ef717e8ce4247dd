"""Commands that were refused and whose effect is still missing."""

import re
from collections.abc import Iterator, Sequence
from functools import partial
from itertools import product

from hasim.core.cib import Cib, write_xml_line
from hasim.core.cib.secrets import mask_output, mask_text
from hasim.explain import categories
from hasim.explain.cause import Cause
from hasim.explain.causes.membership import diagnose_hosts, diagnose_node, diagnose_peer_pcsd
from hasim.explain.explanation import Explanation, add_statements
from hasim.explain.live.attempts import Attempt, PastCommand, classify_attempts, split_words
from hasim.explain.live.changing_commands import CommandChange, is_typo, list_pattern_words
from hasim.explain.mistakes.machine_hazards import AGENT_UNITS
from hasim.explain.remedies import Remedy, changes
from hasim.explain.runtime_facts import unpack_now
from hasim.explain.scheduling.transition_prediction import is_active_on
from hasim.explain.scheduling.what_if import keep_cib
from hasim.explain.statement import ACTUAL_STATE, Statement
from hasim.i18n.display import truncate
from hasim.i18n.notices import translate_notices
from hasim.simulator.linux.program_notes import Refusal
from hasim.simulator.linux.programs.real_names import is_within_one_edit
from hasim.simulator.linux.shell.quoting import quote_command
from hasim.simulator.linux.shell.typed_lines import format_paste_hint
from hasim.simulator.stack.status.viewpoint import find_viewpoint
from hasim.simulator.stack.world import Simulation, World
from hasim.simulator.tools.runtime.shell_runner import run_line

MAX_REFUSALS = 5
"""The number of refused commands to examine, counted from the newest."""
MAX_TRIALS = 6
"""The number of corrections to try for one command."""
MAX_ERROR_LENGTH = 300
PREPARATIONS = ("package", "unit", "firewall", "password", "file")
"""The topics of the commands that every node needs."""
CLUSTER_UNITS = frozenset({"corosync.service", "pacemaker.service"})
_MISUNDERSTOOD = (Refusal.UNKNOWN_UNIT, Refusal.UNKNOWN_PROGRAM, Refusal.NOT_SIMULATED)
_ERROR = re.compile(r"(?i)error|not found|no match|no provider|no such|unable|cannot|failed|invalid")
_WARNING = re.compile(r"(?i)^warning|\) warning:")
_CRMSH_WARNING = re.compile(r"WARNING: [^(]")
"""Matches crmsh's own warnings. Those that it passes on from crm_verify begin with a function name in parentheses."""


def explain_refusals(world: World, commands: Sequence[PastCommand], lang: str) -> Iterator[tuple[Attempt, Explanation]]:
    """Explain the refused commands that no later command made up for and whose effect is missing, oldest first."""
    refused, succeeded = classify_attempts(commands, list_names(world))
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


def describe_refusal(command: Attempt, lang: str) -> str:
    """Quote a refused command and its error, without looking for the reason."""
    return _build_explanation(command, "", None, lang).cause


def _build_explanation(command: Attempt, working_line: str, obstacle: Cause | None, lang: str) -> Explanation:
    """Return the explanation of a refusal. It suggests `working_line` unless that is risky or contains a secret."""
    masked_line = mask_text(command.subject)
    has_secret = masked_line != command.subject or mask_text(command.line) != command.line
    is_risky = any(change.has_flag("is_risky") for change in command.changes)
    suggestion = "" if has_secret or is_risky else working_line
    error = _summarize_error(command, lang)
    fields = {"node": command.node, "error": error}
    find_remedies = partial(_list_remedies, command, suggestion, obstacle, lang)
    return Explanation(masked_line, "refused", fields, lang=lang, find_remedies=find_remedies)


def _find_reason(command: Attempt, obstacle: Cause | None, world: World) -> Statement | None:
    """Return the most specific fact about why a command was refused, if any."""
    group = _find_incomplete_group(command.change, world)
    if group:
        return Statement(ACTUAL_STATE, "actual_state.missing-member", {"group": group})
    if obstacle:
        return Statement(ACTUAL_STATE, "actual_state.obstacle", {"cause": obstacle})
    return _find_missing_file(command, world) or _find_managing_resource(command, world)


def _find_obstacles(command: Attempt, world: World) -> Iterator[Cause]:
    """Yield what keeps a command from starting Corosync or from reaching the machines that it names."""
    change, program = command.change, command.program
    has_job_failed = program.refusal is Refusal.JOB_FAILED and CLUSTER_UNITS.intersection(program.refused_names)
    if has_job_failed or _starts_cluster(change):
        # That the node is offline is the result of the refusal, not its cause.
        causes = diagnose_node(world, command.node)
        yield from (cause for cause in causes if cause.key not in categories.OFFLINE)
    elif change.topic == "authentication" or "scp" in change.verbs:
        yield from diagnose_hosts(world, command.node, _list_nodes_to_resolve(change, world))
        for peer in world.nodes:
            if program.refusal is Refusal.UNREACHABLE and peer in program.refused_names:
                yield from diagnose_peer_pcsd(world, command.node, peer)


def _starts_cluster(change: CommandChange) -> bool:
    """Return whether a change is that of ``pcs cluster start`` or ``crm cluster start``."""
    return change.topic == "cluster-services" and change.verbs[-1] == "start"


def _list_nodes_to_resolve(change: CommandChange, world: World) -> list[str]:
    """Return the nodes whose names a command has to resolve, as in ``node2`` or ``node2:/etc/hosts``."""
    if "addr" in change.operands:  # A host that is given with its address needs no entry.
        return []
    hosts = {word.partition(":")[0] for word in change.operands}
    return [node for node in world.nodes if node in hosts]


def _has_created_without_member(change: CommandChange) -> bool:
    """Return whether crmsh created a group without a member that it did not know, and exited with status 0."""
    return change.program.refusal is Refusal.MISSING_MEMBER and not change.program.status and bool(change.operands)


def _find_incomplete_group(change: CommandChange, world: World) -> str:
    """Return the group that crmsh created without an unknown member, or "" unless that member is still missing.

    A member with almost the same name, such as "vip" for "vpi", counts as the correction.
    """
    viewpoint = find_viewpoint(world)
    group = viewpoint.cib.by_id(change.operands[0]) if viewpoint and _has_created_without_member(change) else None
    for missing in change.program.refused_names:
        if group is not None and not any(is_within_one_edit(missing, item.id) for item in group.all("primitive")):
            return group.id
    return ""


def _find_missing_file(command: Attempt, world: World) -> Statement | None:
    """Say so if a command needed a copy of the CIB or an SSH key that did not exist."""
    program = command.program
    if program.refusal not in (Refusal.MISSING_CIB_FILE, Refusal.MISSING_KEY):
        return None
    path = program.refused_names[0]
    fields = {"node": command.node, "file": path}
    if program.refusal is Refusal.MISSING_CIB_FILE:
        save = f"pcs cluster cib {path}" if program.name == "pcs" else f"cibadmin --query > {path}"
        return Statement(ACTUAL_STATE, "actual_state.missing-copy", {"command": save, **fields})
    if _succeeds(Simulation(world), command.node, quote_command("test", "-f", path)):
        return None
    return Statement(ACTUAL_STATE, "actual_state.missing-key", fields)


def _find_managing_resource(command: Attempt, world: World) -> Statement | None:
    """Name the resource that manages a service, if a command tried to control that service through systemd."""
    change = command.change
    viewpoint = find_viewpoint(world)
    if change.topic != "unit" or viewpoint is None:
        return None
    units = {name.removesuffix(".service") for name in change.units}
    for leaf in unpack_now(viewpoint.cib, world).leaves():
        is_here = is_active_on([leaf], command.node)
        # The type of a systemd resource is its unit. An OCF agent, such as apache, has known equivalents.
        own_units = {leaf.type, *AGENT_UNITS.get(leaf.type, ())}
        if is_here and leaf.managed and units & own_units:
            return Statement(ACTUAL_STATE, "actual_state.managed", {"resource": leaf.name, "node": command.node})
    return None


def _is_redundant_test(command: Attempt, world: World) -> bool:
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
    return (result.exit, result.stderr) != (command.program.status, command.program.errors)


def _find_missing_step(command: Attempt, succeeded: Sequence[Attempt], world: World) -> Statement | None:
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
    result = run_line(sim, node, line)
    is_rejected = any(program.status or (program.refusal and not program.has_intervened) for program in result.programs)
    return not result.exit and not is_rejected


def _list_remedies(command: Attempt, line: str, obstacle: Cause | None, lang: str) -> list[Remedy]:
    """Return the remedy that runs `line` or, if that is empty, the remedies for the obstacle."""
    if line:
        key = "repair.retry" if line == command.line else "repair.respell"
        change = changes.advise(key, {"node": command.node}, keep_cib, line)
        return [Remedy((change,), risk=changes.assess_command_risk(line), lang=lang)]
    if obstacle:
        return [Remedy((change,), lang=lang) for change in obstacle.remedies]
    return []


def _split_output(text: str) -> list[str]:
    """Return the lines that are not blank, without crmsh's color codes and repeated spaces."""
    plain = re.sub(r"\x1b\[[\d;]*m", "", text)
    return [" ".join(line.split()) for line in plain.splitlines() if line.strip()]


def _select_error_lines(command: Attempt, lang: str) -> list[str]:
    """Return the lines of a command's output that name the mistake, or else those that look like errors."""
    result = command.command.result
    hint = format_paste_hint(command.command.line, has_failed=True)
    if hint and hint in result.stderr:
        return [translate_notices(f"hasim: {hint}", lang)]

    # crmsh names a wrong attribute or id only in a warning. The schema's errors that follow are about the XML.
    warnings = [line for line in _split_output(result.stdout) if _CRMSH_WARNING.match(line)]
    if warnings and command.program.refusal is Refusal.INVALID_XML:
        return warnings

    lines = _split_output(translate_notices(command.program.errors, lang))
    # pcs ends with "Errors have occurred, therefore pcs is unable to continue", which adds nothing.
    errors = [line for line in lines if _ERROR.search(line) and "Errors have occurred" not in line]
    if lines[0].startswith("Usage") or not errors:
        return lines[:1]
    serious = [line for line in errors if not _WARNING.search(line)]
    return serious or errors


def _summarize_error(command: Attempt, lang: str) -> str:
    """Return at most two lines of a refused command's output, without its secrets."""
    shown = list(dict.fromkeys(_select_error_lines(command, lang)))[:2]
    summary = "; ".join(mask_output(line, command.line).rstrip(".。") for line in shown)
    return truncate(summary, MAX_ERROR_LENGTH).replace("…", " […]")


def _is_in_place(command: Attempt, world: World) -> bool:
    """Return whether the machine or the cluster is already in the state that a command asked for."""
    change = command.change
    # An unknown unit is inactive too, but a command that names one has not achieved anything.
    is_understood = command.program.refusal not in _MISUNDERSTOOD
    if change.units and change.verbs[-1] in ("start", "stop") and is_understood:
        should_be_active = change.verbs[-1] == "start"
        return all(world.machines[command.node].is_active(unit) == should_be_active for unit in change.units)
    if change.topic == "signal" and command.before.stacks[command.node].launcher is None:
        return True  # Pacemaker was not running on that node, so there was no process of the cluster to kill.
    return _is_in_place_in_cluster(change, world)


def _is_in_place_in_cluster(change: CommandChange, world: World) -> bool:
    """Return whether the running cluster already has the members or the configuration that a command asked for."""
    viewpoint = find_viewpoint(world)
    if viewpoint is None or change.edits_file:
        return False
    if change.topic == "group" and _has_created_without_member(change):
        return not _find_incomplete_group(change, world)
    if _starts_cluster(change) or change.topic in ("setup", "authentication"):
        return set(world.nodes) <= set(viewpoint.members)
    # A deletion is in place if none of its operands exists.
    if change.topic == "deletion":
        return not change.mentions_any(list_names(world))
    if change.has_flag("creates") and change.operands and _matches_element(change, viewpoint.cib):
        return True
    # Otherwise, trust the tool, except for a resource, which may have another definition.
    return change.topic != "resource" and change.program.refusal is Refusal.ALREADY_EXISTS


def _matches_element(change: CommandChange, cib: Cib) -> bool:
    """Return whether the element that a command defines exists and has all of the command's names and values."""
    element = cib.by_id(change.operands[0])
    if element is None or {"create", "configure"}.isdisjoint(change.verbs):
        return False
    definition = change.program.resolved.operands[1:]
    # Compare the words, except for those of the command syntax that the XML spells differently.
    wanted = split_words(*definition) - {"params", "op", "meta", "inf", "-inf"}
    return bool(definition) and wanted <= split_words(write_xml_line(element))


def _find_working_line(command: Attempt, world: World) -> tuple[str, World | None]:
    """Try a command on a copy of the world, as typed and then with one word corrected.

    Return the first line that succeeds and the world after it, or ``("", None)``.
    """
    vocabulary = list_names(world) | list_pattern_words()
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


def _edits_cib(command: Attempt) -> bool:
    """Return whether a command line only changes the configuration in the live CIB."""
    topics = ("resource", "group", "constraint", "setting", "target-role", "management", "placement", "standby")
    return all(change.topic in topics and not change.edits_file for change in command.changes)


def _read_config(world: World) -> list[str]:
    """Return the configuration of each node that has a CIB, as XML."""
    return [write_xml_line(stack.cib.configuration) for stack in world.stacks.values() if stack.cib is not None]


def list_names(world: World) -> set[str]:
    """Return the names of the nodes, resources, and constraints."""
    viewpoint = find_viewpoint(world)
    names = set(world.nodes)
    if viewpoint is not None:
        names |= {item.id for item in viewpoint.cib.resources.walk() if item.tag in ("primitive", "group", "clone")}
        names |= {item.id for item in viewpoint.cib.constraints.children}
    return names

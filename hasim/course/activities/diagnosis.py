"""Explain an unmet goal by the learner's own changes.

`Session.diagnose` provides the causes, of which only those count that are absent both at the start of the task and
after its sample solution. A command that is valid but has the wrong target leaves nothing to diagnose, so corrected
versions of it are tried on a copy. It counts as a mistake only if a corrected version solves the whole task without new
harm.
"""

import re
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from difflib import get_close_matches
from functools import cached_property
from itertools import chain, combinations, islice
from typing import Any, Final

from hasim.core.cib import Dialect
from hasim.core.cib.secrets import mask_text
from hasim.core.resource import Primitive
from hasim.core.scheduler.resource_attributes import get_parameters
from hasim.course.activities.clues import (
    SHOW_STATUS,
    Clue,
    FindingReader,
    get_config_command,
    index_resources,
    is_fence_device,
)
from hasim.course.activities.loose_ends import list_unloaded_firewalls
from hasim.course.exercise import Inputs
from hasim.course.goals.changes import NormalizedElement, normalize_element
from hasim.course.goals.queries import list_inputs
from hasim.course.solutions import is_wait
from hasim.course.variants import Table, omit_keys
from hasim.explain import categories
from hasim.explain.advice.try_cleanups import retest_failure
from hasim.explain.cause import Cause, list_cause_changes
from hasim.explain.explanation import Explanation, select_statements
from hasim.explain.live.changing_commands import find_change
from hasim.explain.runtime_facts import is_running
from hasim.explain.statement import AGENT_ERROR, MISTAKE, Statement
from hasim.i18n import format_list, translate
from hasim.replay.log.inputs import RunAction
from hasim.replay.log.steps import find_last_group
from hasim.replay.sandbox import simulate
from hasim.replay.scenarios.site_network import VIRTUAL_ADDRESS
from hasim.session import Session, SessionError
from hasim.simulator.stack.status.cluster_status import get_current_cib, read_fail_counts
from hasim.simulator.stack.status.viewpoint import find_viewpoint
from hasim.simulator.stack.world import World
from hasim.simulator.tools.runtime.program_runs import ProgramRun

MAX_COMMANDS: Final = 4
"""The number of the learner's commands that are corrected or repeated, counted from the newest."""
MAX_TRIALS: Final = 8
"""The number of corrections that are tried while the learner waits."""

# The keys of the conditions that each kind of finding can explain.
_SERVICE_KEYS: Final = {"runs", "served", "failover", "fail_count", "downtime"}
_FENCING_KEYS: Final = {"can_be_fenced", "fenced", "fencing", "fence-login"}
_MEMBERSHIP_KEYS: Final = {"node", "quorum", "one-cluster"} | _SERVICE_KEYS | _FENCING_KEYS
_PLACEMENT_KEYS: Final = {"location", "after", "failover"}

_FENCING_FAULTS: Final = ("unprotected.", "hidden_cause.wrong-victim", "hidden_cause.no-plug")
_TAKEN_ADDRESS: Final = "check.error.node-address"
_PACEMAKER: Final = "pacemaker.service"
_START_COMMAND: Final = "systemctl start corosync pacemaker"
_START_PATTERN: Final = r"start (corosync|pacemaker)|cluster (re)?start"
_CLEANUP_PATTERN: Final = r"cleanup|refresh"
_NAME: Final = re.compile(r"[\w/.-]+")


class AttemptDiagnoser:
    """Finds the learner's change that keeps a goal from being met.

    Parameters
    ----------
    session : Session
        The attempt. Its history begins with the task.
    condition : dict
        The condition of the unmet goal.
    solution : tuple of dict
        The inputs of the sample solution.
    right_lines : collection of str
        The commands of the sample solutions for both cluster shells, which are never called wrong.
    is_improved : callable
        Returns whether a session meets that goal without giving up another one.
    meets_goals : callable
        Returns whether a session meets all the goals of the task.
    has_new_harm : callable
        Returns whether a corrected attempt does harm that `session` does not.
    lang, tools : str
        The language of the texts, and the cluster shell of the commands in them.
    """

    def __init__(
        self,
        session: Session,
        condition: Table,
        solution: Inputs,
        *,
        right_lines: Collection[str],
        is_improved: Callable[[Session], bool],
        meets_goals: Callable[[Session], bool],
        has_new_harm: Callable[[Session], bool],
        lang: str,
        tools: str,
    ) -> None:
        self._session = session
        self._is_improved = is_improved
        self._meets_goals = meets_goals
        self._has_new_harm = has_new_harm
        self._solution = solution
        self._right_lines = right_lines
        self._lang = lang
        self._goal_words = set(list_words(condition))
        self._goal_addresses = list(_iter_service_addresses(condition))
        self._show_config = get_config_command(tools)
        self._tools = tools
        self._cleanup = f"{tools} resource cleanup"
        self._sample_commands = [(data["at"], data["run"]) for data in solution if "run" in data]
        machines = session.world.machines
        self._stopped_nodes = [
            node for node in session.nodes if machines[node].on and not machines[node].is_active(_PACEMAKER)
        ]
        actions = enumerate(step.input.action for step in session.history)
        self._commands = {index: action for index, action in actions if isinstance(action, RunAction)}
        self._programs = [program for step in session.history for program in step.programs]

    def find_clue(self, trial: Inputs = ()) -> Clue | None:
        """Return the most telling cause, or None if none is known. `trial` has the inputs of the goal's failed test."""
        clue = next(self._iter_clues(trial), None)
        if clue and self._stopped_nodes and not clue.node:  # The command would fail at the prompt of a stopped node.
            return clue._replace(command="")
        return clue

    def find_tested_clue(self) -> Clue | None:
        """Return only a cause whose correction has been tested on a copy, or None."""
        return next(chain(self._iter_pending_changes(), self._iter_wrong_targets()), None)

    def is_expected(self, clue: Clue) -> bool:
        """Return whether a clue also appears while the sample solution is applied, so that it need not be a mistake."""
        if clue.is_proven:
            return False
        sample = self._rewind(0)
        with suppress(SessionError):  # An input does not fit the learner's cluster.
            for data in self._solution:
                if not is_wait(data):
                    sample = simulate(sample, data)
                    if clue.key in self._reader.list_keys(sample):
                        return True
        return False

    def _iter_clues(self, trial: Inputs) -> Iterator[Clue]:
        """Yield the possible causes, the most specific first. They are computed lazily, because most need a trial."""
        yield from self._find_exported_file()
        yield from self._iter_pending_changes()
        yield from self._find_wrong_address()
        symptoms = []
        for clue in self._find_new_clues(self._session):
            if clue.is_symptom:
                symptoms.append(clue)
            else:
                yield clue
        yield from self._find_requested_obstacle()
        if trial and "can_be_fenced" in self._goal_words:  # The test may have to turn fencing on first.
            for clue in self._find_new_clues(simulate(self._session, *trial, settle=False)):
                # The status of the learner's cluster does not show what happened on the copy.
                yield clue._replace(command="") if clue.command == SHOW_STATUS else clue
        elif any("fault" in data for data in trial):
            yield from self._find_join_obstacle("clue.after_test", simulate(self._session, *trial, settle=False))
        yield from self._iter_wrong_targets()
        yield from self._find_outdated_change()
        if self._stopped_nodes and self._may_name(_START_PATTERN):
            starts = [{"at": node, "run": _START_COMMAND} for node in self._stopped_nodes]
            yield from self._find_join_obstacle("clue.after_start", simulate(self._session, *starts))
        if self._goal_mentions(*_FENCING_KEYS, *_SERVICE_KEYS):  # Otherwise, no fencing would meet the goal.
            yield from symptoms

    def _iter_pending_changes(self) -> Iterator[Clue]:
        yield from self._find_uncommitted_change()
        yield from self._find_missing_reload()
        yield from self._try_remaining_step("clue.not_started", _START_COMMAND, self._stopped_nodes, _START_PATTERN)
        yield from self._find_missing_cleanup()

    def _iter_wrong_targets(self) -> Iterator[Clue]:
        for clue in chain(self._find_misspelled_id(), self._find_wrong_name(), self._find_omitted_node()):
            yield clue._replace(is_proven=True)

    def _rewind(self, position: int) -> Session:
        earlier = self._session.fork()
        earlier.replay.seek(position)
        return earlier.fork()

    # The findings of the diagnosis

    def _find_new_clues(self, session: Session) -> Iterator[Clue]:
        """Yield the causes that can explain the goal, except those that are not the learner's mistake."""
        findings = [finding for finding in session.diagnose(lang=self._lang) if self._can_explain(finding)]
        # A resource with a node's address appears to run twice, which is only a symptom.
        findings.sort(key=lambda finding: not _has_statement(finding, _TAKEN_ADDRESS))
        if not findings:
            return
        # What exists at the start of the task or after the sample solution is not the learner's mistake.
        known = self._reader.list_keys(self._rewind(0))
        if self._solved:
            known += self._reader.list_keys(self._solved)
        for finding in findings:
            own = self._omit_shared_faults(finding)
            if own is not None:
                yield from (clue for clue in self._reader.list_clues(own, session.world) if clue.key not in known)

    def _find_join_obstacle(self, key: str, copy: Session) -> Iterator[Clue]:
        """Yield, in the message `key`, what keeps a node out of the cluster on a copy, but not yet in the attempt."""
        causes = _list_join_obstacles(copy)
        if not causes:
            return
        references = [self._rewind(0), *filter(None, [self._solved])]
        known = [(cause.key, cause.fields) for session in references for cause in _list_join_obstacles(session)]
        for cause in causes:
            if (cause.key, cause.fields) not in known:
                nodes = format_list(self._stopped_nodes, self._lang)
                yield Clue(cause.key, translate(key, self._lang, nodes=nodes, clause=cause.describe(self._lang)))

    def _find_requested_obstacle(self) -> Iterator[Clue]:
        """Yield a state that the learner has requested, such as a disabled resource, if ending it meets the goal."""
        viewpoint = find_viewpoint(self._session.world)
        findings = [item for item in self._session.diagnose(lang=self._lang) if item.is_requested and item.causes]
        if viewpoint is None or not findings:
            return
        initial = [cause for finding in self._rewind(0).diagnose() for cause in finding.causes]
        for finding in findings:
            cause = finding.causes[0]
            if cause.key in categories.OFFLINE or cause in initial or cause in self._required_causes:
                continue
            undoing = [{"at": viewpoint.node, "run": change.crm} for change in list_cause_changes([cause])[:1]]
            if undoing and self._would_advance(undoing):
                text = translate("clue.requested", self._lang, clause=cause.describe(self._lang))
                yield Clue(text, text, SHOW_STATUS)

    def _omit_shared_faults(self, finding: Explanation) -> Explanation | None:
        """Remove from a finding what the sample solution has too, although no diagnosis of it says so.

        Return None for a stopped resource that the solution also leaves stopped, in whichever way.
        """
        if self._solved is None or not finding.primitive:
            return finding
        worlds = self._session.replay.initial_world, self._solved.world
        is_part_of_task = any(finding.primitive in index_resources(world) for world in worlds)
        if finding.situation == "stopped" and is_part_of_task and not is_running(self._solved.world, finding.primitive):
            return None
        # If the learner has chosen the name, the solution can have the same failure under another one.
        errors = _list_unnamed_errors(finding)
        if errors and not is_part_of_task and errors in map(_list_unnamed_errors, self._solved_findings):
            return None
        # A fault such as a short timeout shows only once its operation runs.
        shared = [error for error in select_statements(finding, AGENT_ERROR) if _has_error(self._solved.world, error)]
        return replace(finding, statements=tuple(item for item in finding.statements if item not in shared))

    @cached_property
    def _solved(self) -> Session | None:
        """The task's cluster after the sample solution, or None if that does not meet the goal."""
        with suppress(SessionError):  # An input does not fit the learner's cluster.
            solved = simulate(self._rewind(0), *self._solution)
            if self._is_improved(solved):
                return solved
        return None

    @cached_property
    def _solved_findings(self) -> list[Explanation]:
        return list(self._solved.diagnose()) if self._solved else []

    @cached_property
    def _required_causes(self) -> list[Cause]:
        """The deliberate settings, such as standby, that remain after the sample solution."""
        causes = (cause for finding in self._solved_findings for cause in finding.causes)
        return [cause for cause in causes if cause.key in categories.REQUESTED]

    @cached_property
    def _reader(self) -> FindingReader:
        return FindingReader(self._lang, self._tools, self._required_causes)

    def _can_explain(self, finding: Explanation) -> bool:
        """Return whether a finding is about something that the goal tests.

        Each kind of finding is matched with the words in the goal's condition. For example, a finding about a fence
        device can explain a goal that names the device or has a key such as ``can_be_fenced``.
        """
        if finding.situation == "refused":  # The subject is the command line that was rejected.
            return self._is_latest_attempt(finding.subject)
        if finding.situation == "hazard":
            return _has_statement(finding, *_FENCING_FAULTS) and self._goal_mentions(*_FENCING_KEYS)
        wrong_options = [str(mistake.fields.get("name")) for mistake in select_statements(finding, MISTAKE)]
        if self._goal_mentions(*wrong_options):
            return True
        if finding.situation == "ignored-option":
            return self._goal_mentions("after")  # An ``after`` condition tests how a copy of the cluster reacts.
        if finding.situation == "config-error" and not _has_statement(finding, _TAKEN_ADDRESS):
            return self._goal_mentions(*_PLACEMENT_KEYS)
        if finding.subject in self._session.nodes:
            return not finding.is_requested and self._goal_mentions(*_MEMBERSHIP_KEYS)
        if is_fence_device(self._session.world, finding.primitive):
            return self._goal_mentions(finding.subject, *_FENCING_KEYS)
        return self._goal_mentions(finding.subject, *_SERVICE_KEYS)

    def _goal_mentions(self, *words: str) -> bool:
        """Return whether one of the words is a key or a value in the goal's condition."""
        return not self._goal_words.isdisjoint(words)

    def _is_latest_attempt(self, masked_line: str) -> bool:
        """Return whether a command, given with its passwords masked, is in the line or cell of the latest change."""
        changes = self._list_changes()
        if not changes:
            return False
        latest, _ = changes[0]
        start = find_last_group(self._session.history[: latest + 1])
        programs = (program for step in self._session.history[start:] for program in step.programs if program.refusal)
        typed = [mask_text(action.line) for index, action in self._commands.items() if index >= start]
        return masked_line in typed or any(mask_text(program.format_line()) in masked_line for program in programs)

    # The mistakes that leave a healthy cluster

    def _find_uncommitted_change(self) -> Iterator[Clue]:
        """Yield a change that was entered at the prompt of crm, if it meets the goal once it is committed."""
        for index, action in islice(reversed(self._commands.items()), MAX_COMMANDS):
            if not any(program.name == "crm" for program in self._session.history[index].programs):
                continue
            lines = list_edits(action.typed or ())
            # Unlike at the prompt, crm commits the lines of a script by itself.
            script = "\n".join(["crm configure <<'EOF'", *lines, "EOF"])
            if lines and self._would_advance([{"at": action.node, "run": script}]):
                text = translate("clue.uncommitted", self._lang, command=mask_text(lines[-1]))
                yield Clue(text, text, self._show_config)

    def _find_exported_file(self) -> Iterator[Clue]:
        """Yield the file that the last command's shell directs commands to, if the goal is about the cluster."""
        if not self._commands or self._goal_mentions("ran"):
            return
        node = self._commands[max(self._commands)].node
        shell = self._session.world.machines[node].shell
        if "CIB_file" in shell.exported and shell.variables.get("CIB_file"):
            text = translate("clue.exported_file", self._lang, node=node, file=shell.variables["CIB_file"])
            yield Clue(text, text)

    def _find_missing_reload(self) -> Iterator[Clue]:
        """Yield the nodes whose saved firewall rules meet the goal once they are loaded."""
        pending = list_unloaded_firewalls(self._session.replay.initial_world, self._session.world)
        # A node is named only if its reload is needed.
        for count in range(1, len(pending) + 1):
            for nodes in combinations(pending, count):
                if self._would_advance([{"at": node, "run": "firewall-cmd --reload"} for node in nodes]):
                    text = translate("clue.not_reloaded", self._lang, nodes=format_list(nodes, self._lang))
                    yield Clue(text, text, "firewall-cmd --list-all", nodes[0])
                    return

    def _find_missing_cleanup(self) -> Iterator[Clue]:
        """Yield a cleanup, if past failures are all that keeps the goal from being met."""
        viewpoint = find_viewpoint(self._session.world)
        if viewpoint and read_fail_counts(self._session.world):
            yield from self._try_remaining_step("clue.not_cleaned", self._cleanup, [viewpoint.node], _CLEANUP_PATTERN)

    def _try_remaining_step(self, key: str, command: str, nodes: list[str], pattern: str) -> Iterator[Clue]:
        """Yield the message `key` if `command` meets the goal when it runs on `nodes`. `pattern` matches its kind."""
        if nodes and self._may_name(pattern) and self._would_advance([{"at": node, "run": command} for node in nodes]):
            text = translate(key, self._lang, command=command, nodes=format_list(nodes, self._lang))
            yield Clue(text, text, is_proven=True)

    def _may_name(self, pattern: str) -> bool:
        """Return whether a kind of command is not the task's answer, or the learner has already tried one."""
        is_asked_for = re.search(pattern, "\n".join(self._right_lines))
        tried = (" ".join(chain(*program.resolved)) for program in self._programs)
        return not is_asked_for or any(re.search(pattern, line) for line in tried)

    def _find_misspelled_id(self) -> Iterator[Clue]:
        """Yield a clue for each new resource whose id is a misspelling of one that the goal asks for."""
        existing = index_resources(self._session.world).keys()
        created = existing - index_resources(self._session.replay.initial_world)
        missing = self._goal_words - existing
        for name in sorted(created - self._goal_words):
            for wanted in get_close_matches(name, missing, n=1, cutoff=0.75):
                inputs = [_rename(step.input.to_json(), {name: wanted}) for step in self._session.history]
                if self._would_solve(self._rewind(0), inputs):
                    text = translate("clue.misspelled_id", self._lang, name=name, wanted=wanted)
                    yield Clue(text, text, self._show_config)

    def _find_wrong_address(self) -> Iterator[Clue]:
        """Yield an address that the learner has configured, if no resource has the one that the goal requests."""
        addresses = _read_addresses(self._session.world)
        if not self._goal_addresses or not set(self._goal_addresses).isdisjoint(addresses.values()):
            return
        wanted = self._goal_addresses[0]
        initial_addresses = _read_addresses(self._session.replay.initial_world)
        for name, address in sorted(addresses.items() - initial_addresses.items()):
            key = "clue.wrong_address" if address else "clue.no_address"
            text = translate(key, self._lang, resource=name, address=address, wanted=wanted)
            yield Clue(text, text, self._show_config)

    def _list_changes(self) -> list[tuple[int, RunAction]]:
        """List the latest commands that were meant to change something, with their positions, newest first."""
        changes = []
        for index, action in reversed(self._commands.items()):
            step = self._session.history[index]
            is_change = any(program.has_intervened or find_change(program) for program in step.programs)
            if is_change or step.records or step.result.exit:
                changes.append((index, action))
        return changes[:MAX_COMMANDS]

    def _find_wrong_name(self) -> Iterator[Clue]:
        """Yield a command with which the attempt solves the task once two names of nodes or resources are swapped."""
        for index, pair in islice(self._iter_name_swaps(), MAX_TRIALS):
            inputs = list_inputs(self._session.history[index:])
            first, second = pair
            inputs[0] = _rename(inputs[0], {first: second, second: first})
            before = self._rewind(index)
            # If leaving the command out helps too, the other name has only made it harmless.
            if self._would_solve(before, inputs) and not self._try_inputs(before, inputs[1:]):
                yield self._describe_swap(index, pair)

    def _find_outdated_change(self) -> Iterator[Clue]:
        """Yield an earlier change of the configuration that spoils a later, right one."""
        changes = [index for index, _ in self._list_changes()]
        for index in changes[1:]:
            is_corrected = any(self._has_sample_effect(later) for later in changes if later > index)
            if not is_corrected or self._has_sample_effect(index) or not self._list_new_parts(index):
                continue
            if self._would_solve(self._rewind(index), list_inputs(self._session.history[index + 1 :])):
                text = translate("clue.outdated", self._lang, command=mask_text(self._commands[index].line))
                yield Clue(text, text, self._show_config, is_proven=True)

    def _list_new_parts(self, index: int) -> set[NormalizedElement]:
        """Return the resources, constraints, and option sets that the command at a position has added or changed."""
        history = self._session.history
        before = history[index - 1].world if index else self._session.replay.initial_world
        return _list_config_parts(history[index].world) - _list_config_parts(before)

    def _has_sample_effect(self, index: int) -> bool:
        """Return whether the command at a position is one of the solution's, or configures only what that does."""
        if self._commands[index].line in self._right_lines:
            return True
        parts = self._list_new_parts(index)
        return bool(parts) and self._solved is not None and parts <= _list_config_parts(self._solved.world)

    def _describe_swap(self, index: int, pair: tuple[str, str]) -> Clue:
        """Return the clue for a command that has the wrong one of two names, or both in the wrong order.

        For the pair ("node1", "node2"), the line ``crm node standby node2`` has the wrong node.
        """
        line = self._commands[index].line
        used = [name for name in dict.fromkeys(_NAME.findall(line)) if name in pair]
        evidence = ""
        if len(used) > 1:
            key = "clue.reversed"
            evidence = self._show_config if self._is_cluster_wide(index) else ""
        elif used[0] in self._session.nodes:
            key = "clue.wrong_node"
        else:
            key = "clue.wrong_resource"
        text = translate(key, self._lang, command=mask_text(line), name=used[0], other=used[-1])
        return Clue(text, text, evidence)

    def _iter_name_swaps(self) -> Iterator[tuple[int, tuple[str, str]]]:
        """Yield the position of each recent command, with each pair of names that it may have mixed up.

        The command has one name of the pair. The other is in the command too, or in the sample solution.
        """
        expected = {name for _, line in self._sample_commands for name in _NAME.findall(line)}
        for index, action in self._list_changes():
            if self._has_sample_effect(index):  # It is right, even if a swap happens to help.
                continue
            used = set(_NAME.findall(action.line))
            resources = index_resources(self._rewind(index).world)
            pairs = [*combinations(self._session.nodes, 2), *combinations(resources, 2)]
            pairs.sort(key=used.issuperset, reverse=True)  # Try first the pairs of which the command has both names.
            known = used | expected
            for pair in pairs:
                if used.intersection(pair) and known.issuperset(pair):
                    yield index, pair

    def _find_omitted_node(self) -> Iterator[Clue]:
        """Yield the commands that solve the task when they also run on another node.

        For example, the learner has installed a package on node1, but not on node2.
        """
        already_run = {(action.node, action.line) for action in self._commands.values()}
        local = [action for index, action in reversed(self._list_changes()) if not self._is_cluster_wide(index)]
        for node in self._session.nodes:
            omitted = [action for action in local if (node, action.line) not in already_run]
            if len(omitted) == 1:  # The task may need it several times.
                omitted *= self._sample_commands.count((node, omitted[0].line)) or 1
            corrected = self._try_commands(omitted, node) if omitted else None
            if corrected is None:
                continue
            # One command is named if it is enough.
            for action in omitted:
                if len(omitted) > 1 and (shorter := self._try_commands([action], node)):
                    omitted = [action]
                    corrected = shorter
                    break
            # If repeating the commands where they ran helps too, as with ssh, the node is not what is missing.
            if self._try_commands(omitted) or self._has_new_harm(corrected):
                continue
            command = mask_text("; ".join(dict.fromkeys(action.line for action in omitted)))
            text = translate("clue.omitted_node", self._lang, command=command, node=node)
            yield Clue(text, text)

    def _is_cluster_wide(self, index: int) -> bool:
        """Return whether the command at a position has the same effect on whichever node it runs."""
        return any(program.is_cluster_wide for program in self._session.history[index].programs)

    def _try_commands(self, actions: Sequence[RunAction], node: str = "") -> Session | None:
        """Repeat commands on `node`, or by default where they ran. See `_try_inputs` for the result."""
        return self._try_inputs(self._session, [{"at": node or action.node, "run": action.line} for action in actions])

    def _try_inputs(self, start: Session, inputs: Sequence[Mapping[str, Any]]) -> Session | None:
        """Apply inputs to a copy of `start`. Return the copy if it then meets all the goals, or else None."""
        with suppress(SessionError):  # An input does not fit the changed cluster.
            changed = simulate(start, *inputs)
            if self._meets_goals(changed):
                return changed
        return None

    def _would_advance(self, inputs: Sequence[Mapping[str, Any]]) -> bool:
        """Return whether putting a pending change into effect meets the goal without giving up another one.

        The change is not called a mistake, so it need not finish the task.
        """
        with suppress(SessionError):  # The node is off.
            return self._is_improved(simulate(self._session, *inputs))
        return False

    def _would_solve(self, start: Session, inputs: Sequence[Mapping[str, Any]]) -> bool:
        """Return whether applying inputs to a copy of `start` meets all the goals without new harm."""
        corrected = self._try_inputs(start, inputs)
        return corrected is not None and not self._has_new_harm(corrected)


def list_edits(replies: Iterable[object]) -> list[str]:
    """List the lines that change the configuration among those entered at the prompt of crm."""
    lines = (reply.removeprefix("configure ") for reply in replies if isinstance(reply, str))
    return [line for line in lines if find_change(ProgramRun("", "crm", ("configure", *line.split()), Dialect.V2_1))]


def _list_config_parts(world: World) -> set[NormalizedElement]:
    """Return the content of each resource, constraint, and option set, without the ids that users choose."""
    cib = get_current_cib(world)
    if cib is None:
        return set()
    sections = cib.resources, cib.constraints, cib.crm_config, cib.rsc_defaults, cib.op_defaults
    return {normalize_element(part) for section in sections for part in section.children}


def _list_join_obstacles(session: Session) -> list[Cause]:
    """List what keeps machines from forming one cluster."""
    causes = (cause for finding in session.diagnose() for cause in finding.causes)
    return [cause for cause in causes if cause.key.startswith("join.")]


def list_words(value: object) -> Iterator[str]:
    """Yield the keys and the strings of a condition, at every level."""
    if isinstance(value, Mapping):
        yield from value
        yield from list_words(list(value.values()))
    elif isinstance(value, list | tuple):
        for item in value:
            yield from list_words(item)
    elif isinstance(value, str):
        yield value


def _iter_service_addresses(value: object) -> Iterator[str]:
    """Yield the addresses at which a condition expects a service, in its order. A netmask or a gateway is none."""
    if isinstance(value, Mapping):
        if "served" in value:
            served = value["served"]
            yield served if isinstance(served, str) else served.get("address", VIRTUAL_ADDRESS)
        yield from _iter_service_addresses(list(omit_keys(value, "inputs").values()))
    elif isinstance(value, list | tuple):
        for item in value:
            yield from _iter_service_addresses(item)
    elif isinstance(value, str) and VIRTUAL_ADDRESS in value:
        yield VIRTUAL_ADDRESS


def _has_statement(finding: Explanation, *prefixes: str) -> bool:
    return any(statement.key.startswith(prefixes) for statement in finding.statements)


def _list_unnamed_errors(finding: Explanation) -> list[tuple[str, Table]]:
    return [(error.key, omit_keys(error.fields, "resource")) for error in select_statements(finding, AGENT_ERROR)]


def _has_error(world: World, error: Statement) -> bool:
    """Return whether starting and stopping the resource of an agent's error gives the same kind of error in a world."""
    viewpoint = find_viewpoint(world)
    if viewpoint is None:
        return False
    resource = str(error.fields.get("resource"))
    retest = retest_failure(world, viewpoint, resource, str(error.fields.get("node")), must_stop=True)
    return retest is not None and retest.error is not None and error.key == f"hidden_cause.{retest.error.kind}"


def _rename(data: dict[str, Any], names: Mapping[str, str]) -> dict[str, Any]:
    """Return an input with names replaced in its command, if it has one."""
    if "run" not in data:
        return data
    return data | {"run": _NAME.sub(lambda match: names.get(match[0], match[0]), data["run"])}


def _read_addresses(world: World) -> dict[str, str]:
    """Return the address of each virtual IP resource."""
    return {
        name: get_parameters(resource).get("ip", "")
        for name, resource in index_resources(world).items()
        if isinstance(resource, Primitive) and resource.agent[-1] in ("IPaddr", "IPaddr2")
    }

"""Warnings. Those of a step name a harm, the command after which it appeared, and a way to take it back."""

from collections.abc import Callable, Iterator
from contextlib import suppress
from functools import cache, cached_property
from itertools import islice, pairwise
from typing import Final, NamedTuple

from hasim.core.cib import Unsupported
from hasim.course.exercise import Inputs
from hasim.course.goals.queries import fork_at_start, has_event, iter_records, list_inputs
from hasim.course.harm.conduct import find_failed, find_new_fail_counts, find_victims, iter_bypasses
from hasim.course.harm.fault_tests import omit_tests
from hasim.course.harm.reversals import iter_reversals
from hasim.course.harm.rules import STEP_RULES, Harm, Rule, find_harm, find_leftovers, find_new_hazards
from hasim.course.harm.survey import Aspect, Survey, apply_inputs
from hasim.course.solutions import is_wait
from hasim.i18n import format_list, join_sentences, translate
from hasim.i18n.display import format_seconds
from hasim.replay.log.inputs import RunAction
from hasim.replay.sandbox import simulate
from hasim.session import Session, SessionError
from hasim.simulator.linux.packages.apache_packages import DEFAULT_PAGE
from hasim.simulator.stack.sbd.watchdog_checks import has_no_margin
from hasim.simulator.stack.status.cluster_status import get_current_cib, unpack_cached
from hasim.simulator.stack.status.http_client import OK, probe_website
from hasim.simulator.stack.status.records import (
    FaultRecord,
    FenceSuccessRecord,
    KillRecord,
    MonitorFailureRecord,
    OperationRecord,
)
from hasim.simulator.stack.world import Simulation, World
from hasim.views.service import StepDowntime, is_website_down, measure_step_downtime

_SELF_EXPLAINING_KINDS: Final = ("configuration", "deleted", "resource", "two_node", "volume")
"""The kinds of harm whose own message says how to recover."""
_HOME_PAGE: Final = "/var/www/html/index.html"
_DOWNTIME_MARGIN_SECONDS: Final = 10
"""How far the downtime may exceed twice that of the sample solution without a warning, so that a second try is free."""
_MAX_TRIALS: Final = 12
"""The number of inputs, and of reversals, that are examined for one warning while the learner waits."""


class HarmWarning(NamedTuple):
    """A harm, the rule that found it, and its description. With `has_remedy`, the text says how to recover."""

    rule: Rule
    harm: Harm
    text: str
    has_remedy: bool
    origin: int | None
    """The index of the input after which the harm appeared, if it is known."""
    reversal: Inputs
    """The command that removes the harm, if there is one."""


class StepReview:
    """The review of an attempt that meets the goals of a step.

    Parameters
    ----------
    session : Session
        The attempt. Its history begins with the step.
    solution : tuple of dict
        The inputs of the sample solution.
    meets_goals : callable
        Returns whether a session meets the goals.
    checkpoint : World, optional
        The lesson's own cluster at the start of the step. Returning a setting to its value there is not harm.
    """

    def __init__(
        self, session: Session, solution: Inputs, meets_goals: Callable[[Session], bool], checkpoint: World | None
    ) -> None:
        self._session = session
        self._meets_goals = meets_goals
        self._sample = apply_solution(session, solution)
        self._start = Survey(self._session.replay.initial_world)
        # Without inputs, `apply_inputs` only lets the cluster settle.
        self._solved = Survey(apply_inputs(self._sample.world))
        self._attempt = Survey(apply_inputs(session.world))
        self._checkpoint = Survey(checkpoint) if checkpoint else self._start

    def list_warnings(self, lang: str, tools: str) -> tuple[str, ...]:
        """Return at most one warning for each input, and a note if a part of the review could not run."""
        warnings, notes = self._review(lang, tools)
        # Temporary harm, such as downtime, is mentioned only if there is nothing else to say.
        if not warnings and not notes:
            detours = describe_detours(self._session, lambda: self._sample, self._meets_goals, lang)
            if not detours and self._describe_failures(self._session, lang):
                detours = self._describe_failures(omit_tests(self._session, self._meets_goals), lang)
            return detours if detours and self._sample_meets_goals else ()
        texts = []
        for warning in warnings:
            fallback = "" if warning.has_remedy else translate("warning.by_hand", lang)
            texts.append(join_sentences([warning.text, fallback], lang))
        return (*texts, *sorted(notes))

    def _describe_failures(self, session: Session, lang: str) -> tuple[str, ...]:
        """Return at most one warning about a resource that an attempt has needlessly taken down or left failed."""
        victims = find_victims(session)
        counted = find_new_fail_counts(session)
        if not (victims or counted):
            return ()
        intended = find_victims(self._sample) | find_failed(self._sample)
        for name in sorted(victims - intended):
            if self._is_takedown_needless(session, name):
                return (translate("harm.taken_down", lang, name=name),)
        # A step that is about a failure can cause others in turn. A takedown has been dealt with above.
        if intended or victims or self._solved.powered_off or self._solved.faults:
            return ()
        seconds = (session.world.time - session.replay.initial_world.time) / 1000
        untouched = simulate(fork_at_start(session), {"wait": seconds})
        caused = sorted(counted - find_failed(untouched))
        return (translate("harm.left_failed", lang, name=caused[0]),) if caused else ()

    def _is_takedown_needless(self, session: Session, name: str) -> bool:
        """Return whether the attempt meets the goals without the inputs that took a primitive down."""
        if not (find_victims(self._sample) or find_failed(self._sample) or self._solved.powered_off):
            return True
        steps = session.history
        kept = [step for step in steps if all(name != victim for run in step.programs for victim, _ in run.victims)]
        with suppress(SessionError):
            return self._meets_goals(simulate(fork_at_start(session), *list_inputs(kept), settle=False))
        return False

    def list_remaining_warnings(self, later: World, lang: str, tools: str) -> list[HarmWarning]:
        """Return the warnings whose harm a later state of the cluster still has."""
        warnings, _ = self._review(lang, tools)
        return [warning for warning in warnings if self._has_harm(later, warning.rule, warning.harm)]

    def _review(self, lang: str, tools: str) -> tuple[list[HarmWarning], set[str]]:
        """Return the warnings, at most one per rule and per input, and notes on what could not be reviewed."""
        warnings: dict[int | None, HarmWarning] = {}  # By the index of the input that caused the harm.
        notes = set()
        seen_keys = []
        for rule in STEP_RULES:
            try:
                harm = next(self._apply_rule(rule, self._attempt), None)
                if harm is None or harm.key in seen_keys:
                    continue
                seen_keys.append(harm.key)
                # Most rules treat the sample solution as correct, but it may not work on the learner's cluster.
                needs_sample = rule not in (find_leftovers, find_new_hazards)
                if needs_sample and not self._sample_meets_goals:
                    notes.add(translate("warning.no_reference", lang))
                    break
                origin = self._find_origin(rule, harm)
                if origin not in warnings:  # Otherwise, it is a consequence of the first harm.
                    warnings[origin] = self._advise(rule, harm, origin, lang, tools)
            except (SessionError, Unsupported) as error:
                notes.add(translate("warning.incomplete", lang, reason=error))
        return list(warnings.values()), notes

    @cached_property
    def _sample_meets_goals(self) -> bool:
        return self._meets_goals(self._sample)

    def _apply_rule(self, rule: Rule, attempt: Survey) -> Iterator[Harm]:
        """Yield the harm that a rule finds in an attempt, except for a return to the lesson's own value.

        That is the value at the checkpoint, which the cluster would have if the learner had followed the lesson
        exactly.
        """
        for harm in find_harm(self._start, self._solved, attempt, is_step=True, rules=[rule]):
            aspect = harm.subject
            if isinstance(aspect, Aspect):
                recorded = self._checkpoint.qualities.get(aspect)
                initial = self._start.qualities.get(aspect)
                if initial != recorded and attempt.qualities.get(aspect) == recorded:
                    continue  # The learner has taken back a change from an earlier step.
            yield harm

    def _has_harm(self, world: World, rule: Rule, harm: Harm) -> bool:
        return any(each.key == harm.key for each in self._apply_rule(rule, Survey(apply_inputs(world))))

    def _get_world_before(self, index: int) -> World:
        return self._session.history[index - 1].world if index else self._session.replay.initial_world

    def _find_origin(self, rule: Rule, harm: Harm) -> int | None:
        """Return the index of the last input before which the cluster did not have a harm, if there is one."""
        indexes = [index for index, step in enumerate(self._session.history) if not is_wait(step.input.to_json())]
        for index in islice(reversed(indexes), _MAX_TRIALS):
            if not self._has_harm(self._get_world_before(index), rule, harm):
                return index
        return None

    def _advise(self, rule: Rule, harm: Harm, origin: int | None, lang: str, tools: str) -> HarmWarning:
        """Build the warning for a harm, with the command that caused it and one that removes it, if they are known."""
        sentences = [harm.describe(lang)]
        has_remedy = isinstance(harm.subject, Aspect) and harm.subject.kind in _SELF_EXPLAINING_KINDS
        # The change to reverse is that of the input at `origin` or, if that is unknown, the whole attempt.
        before = self._session.replay.initial_world
        after = self._session.world
        if origin is not None:
            step = self._session.history[origin]
            before = self._get_world_before(origin)
            after = step.world
            action = step.input.action
            if isinstance(action, RunAction):
                line = action.line.partition("\n")[0]
                sentences.append(translate("warning.origin", lang, command=line, node=action.node))
        reversal: Inputs = ()
        if found := self._find_reversal(rule, harm, iter_reversals(before, after, tools)):
            node, command = found
            sentences.append(translate("warning.reversal", lang, command=command, node=node))
            has_remedy = True
            reversal = ({"at": node, "run": command},)
        return HarmWarning(rule, harm, join_sentences(sentences, lang), has_remedy, origin, reversal)

    def _find_reversal(self, rule: Rule, harm: Harm, candidates: Iterator[tuple[str, str]]) -> tuple[str, str] | None:
        """Return the first (node, command) pair that removes a harm on a copy and keeps the goals met, or None."""
        for node, command in islice(candidates, _MAX_TRIALS):
            with suppress(SessionError):  # The node is off.
                trial = simulate(self._session, {"at": node, "run": command})
                if not self._has_harm(trial.world, rule, harm) and self._meets_goals(trial):
                    return node, command
        return None


def describe_detours(
    attempt: Session, solve: Callable[[], Session], meets_goals: Callable[[Session], bool], lang: str
) -> tuple[str, ...]:
    """Return at most one warning about harm that fails no task, such as a crash, a second copy, or downtime.

    `solve` returns the session of the sample solution. Harm that also occurs there is not reported. Nor is a crash or
    downtime that only a test has caused.
    """
    solve = cache(solve)
    downtime = _measure_own_downtime(attempt)
    if warning := _describe_broken_rule(attempt, downtime, solve, lang):
        return (warning,)
    warning = _describe_outage(attempt, downtime, solve, lang)
    if warning and (untested := omit_tests(attempt, meets_goals)) is not attempt:
        warning = _describe_outage(untested, _measure_own_downtime(untested), solve, lang)
    return (warning,) if warning else ()


def _describe_broken_rule(attempt: Session, downtime: StepDowntime, solve: Callable[[], Session], lang: str) -> str:
    """Describe the first risk that an attempt has taken and the sample solution has not, or return ""."""
    for key, name in dict(_find_broken_rules(attempt)).items():
        # If the task is to make a service fail, its own controls are one way.
        is_intended = key == "harm.stopped_by_hand" and find_victims(solve())
        if not is_intended and key not in dict(_find_broken_rules(solve())):
            return translate(key, lang, name=name)
    # If the website is down at the start, the lesson has made the second copy.
    is_duplicated = downtime.duplicated and not is_website_down(attempt.replay.initial_world)
    if is_duplicated and not _measure_downtime(solve()).duplicated:
        return translate("harm.duplicated", lang, name=format_seconds(downtime.duplicated))
    return ""


def _describe_outage(attempt: Session, downtime: StepDowntime, solve: Callable[[], Session], lang: str) -> str:
    """Describe a crash or downtime that the sample solution does without, or return ""."""
    crashed = _list_crashed_nodes(attempt)
    seconds = downtime.down
    if not (crashed or seconds):
        return ""
    sample = solve()
    is_crash_intended = bool(_list_crashed_nodes(sample))
    if crashed and not is_crash_intended:
        return translate("harm.crashed", lang, name=crashed[-1])
    if not seconds:
        return ""
    sample_seconds = _measure_downtime(sample).down
    if not sample_seconds:
        return translate("harm.downtime", lang, name=format_seconds(seconds))
    # The outage of a failure depends on when a monitor notices it, which the learner does not control.
    is_failure_intended = is_crash_intended or has_event(sample, MonitorFailureRecord)
    # If the task is to stop the website, the downtime only shows how long the learner took for the rest.
    is_outage_intended = is_failure_intended or is_website_down(sample.world)
    if seconds > 2 * sample_seconds + _DOWNTIME_MARGIN_SECONDS and not is_outage_intended:
        needed = format_seconds(sample_seconds)
        return translate("harm.added_downtime", lang, seconds=format_seconds(seconds), needed=needed)
    return ""


def _measure_own_downtime(session: Session) -> StepDowntime:
    # Measuring replays the inputs, so it is done only if a working website may have been stopped.
    response = probe_website(Simulation(session.replay.initial_world))
    was_served = response is not None and response.seen == OK
    has_stopped = was_served and has_event(session, OperationRecord, operation="stop")
    return _measure_downtime(session) if has_stopped else StepDowntime()


def _measure_downtime(session: Session) -> StepDowntime:
    if not _starts_with_pacemaker(session):
        return StepDowntime()
    return measure_step_downtime(session.replay.initial_world, session.history)


def _starts_with_pacemaker(session: Session) -> bool:
    """Return whether a task starts with the cluster software installed. Building a cluster includes testing it."""
    return all("pacemaker" in session.replay.initial_world.machines[node].packages for node in session.nodes)


def describe_missing_pages(attempt: Session, lang: str) -> tuple[str, ...]:
    """Return a warning if the learner has written a home page, but a node still has the one from the package."""
    start = attempt.replay.initial_world
    world = attempt.world
    pages = {node: _read_home_page(world, node) for node in attempt.nodes}
    own = [node for node, page in pages.items() if page not in ("", DEFAULT_PAGE, _read_home_page(start, node))]
    missing = [node for node, page in pages.items() if page == DEFAULT_PAGE]
    if not (own and missing):
        return ()
    return (translate("warning.default_page", lang, path=_HOME_PAGE, node=own[0], nodes=format_list(missing, lang)),)


def _read_home_page(world: World, node: str) -> str:
    file = world.machines[node].find_file(_HOME_PAGE)
    return str(file.content) if file else ""


def apply_solution(attempt: Session, solution: Inputs) -> Session:
    """Return a session that starts like an attempt, and has the inputs of a solution instead."""
    initial = fork_at_start(attempt)
    with suppress(SessionError):  # An input does not fit the learner's cluster.
        return simulate(initial, *solution)
    return initial


def _find_broken_rules(session: Session) -> Iterator[tuple[str, str]]:
    """Yield a message key and a value for each risk that the surveys do not show, the most serious first."""
    if not _starts_with_pacemaker(session):
        return
    worlds = (session.replay.initial_world, *(step.world for step in session.history))
    fencing = []
    for world in worlds:
        if cib := get_current_cib(world):
            cluster = unpack_cached(cib, int(world.now), world.timezone)
            fencing.append(cluster.options.fencing_enabled)
    if (True, False) in pairwise(fencing):  # It was turned off at some point.
        yield "harm.fencing_paused", ""
    sim = Simulation(session.world)
    for node in session.nodes:
        if has_no_margin(sim, node):
            yield "harm.watchdog_margin", node
    yield from iter_bypasses(session)


def _list_crashed_nodes(session: Session) -> list[str]:
    """List the nodes that were fenced or went down without a clean shutdown."""
    if not _starts_with_pacemaker(session):
        return []
    nodes = []
    for record in iter_records(session.history):
        match record:
            # A KillRecord has a pid only for a web server, so this matches the other daemons.
            case FaultRecord(fault="power-off" | "crash" | "broken") | KillRecord(pid=None) if record.node:
                nodes.append(record.node)
            case FenceSuccessRecord():
                nodes.append(record.target)
    return nodes

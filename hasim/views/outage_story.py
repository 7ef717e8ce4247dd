"""Tell the example history of an outage, in the words of Why?."""

from collections.abc import Collection, Iterator
from itertools import groupby
from typing import Final, NamedTuple

from hasim.analysis.failure_model import list_crash_loops
from hasim.analysis.markov_chain import CauseTotal
from hasim.analysis.outage_causes import OutageCause
from hasim.explain.live.reactions import ReactionExplainer
from hasim.explain.live.subject import explain_subject
from hasim.explain.live.triggers import describe_triggers
from hasim.i18n import join_sentences, translate
from hasim.i18n.display import format_duration
from hasim.replay.history.episodes import Episode, Fencing, Outcome
from hasim.replay.history.record_fields import strip_instance_number
from hasim.replay.history.timeline import Timeline
from hasim.replay.replay import Replay
from hasim.simulator.stack.status.records import OperationRecord
from hasim.simulator.stack.status.viewpoint import find_viewpoint
from hasim.views.difference_reasons import explain_state
from hasim.views.labels import join_with_commas

_LOOPS: Final = (OutageCause.RELAPSE, OutageCause.EXPIRING_COUNT, OutageCause.CRASH_LOOP, OutageCause.FENCING_LOOP)
"""The causes whose examples repeat themselves."""
_DEPARTURES: Final = ("stopped", "demoted")
_MIN_PHASE_SECONDS: Final = 0.5


class _Clause(NamedTuple):
    """An event of a story. `time` is in milliseconds."""

    time: int
    text: str


def tell_story(example: Replay, cause: CauseTotal, lang: str) -> str:
    """Return the events of an example as one sentence, without its full stop. It is "" if nothing has to happen."""
    clauses = _select_clauses(example.replay.timeline(), cause, lang)
    if not clauses:
        return ""
    story, *others = (clause.text for clause in clauses)
    for number, text in enumerate(others, 1):
        key = "downtime.story.last" if number == len(others) else "downtime.story.next"
        story = translate(key, lang, first=story, second=text)
    return story


def explain_story(example: Replay, cause: CauseTotal, lang: str) -> str:
    """Return the faults that the cluster cannot see, what decided the last step, and how long a recovery took."""
    if find_viewpoint(example.world) is None:  # The story says it all.
        return ""
    timeline = example.replay.timeline()
    service = cause.services[0]
    subject = cause.members[0] if cause.members else service
    present = explain_subject(example.world, example.records(), subject, lang)
    outages = timeline.select_outages([service])
    has_ended = bool(outages) and outages[-1].end is not None

    sentences = [present.hidden_cause] if list_crash_loops(example.world) else []
    if cause.cause in _LOOPS:
        sentences.append(_explain_last_arrival(example, cause, lang))
    elif has_ended:
        sentences += [_explain_last_arrival(example, cause, lang), _describe_phases(timeline, service, lang)]
    elif present.is_problem or cause.cause is OutageCause.SPLIT_BRAIN:  # Otherwise, it only explains a placement.
        sentences.append(explain_state(example, service, lang).full)
    return join_sentences(sentences, lang)


def _explain_last_arrival(example: Replay, cause: CauseTotal, lang: str) -> str:
    """Return why the cluster chose the node of the last start that the story covers."""
    timeline = example.replay.timeline()
    primitives = cause.members or timeline.list_members(cause.services[0])
    arrivals = [(episode, outcome) for episode in timeline.episodes for outcome in _list_arrivals(episode, primitives)]
    if cause.cause in (OutageCause.RELAPSE, OutageCause.EXPIRING_COUNT):  # The story ends after the first round.
        end_ms = _select_clauses(timeline, cause, lang)[-1].time
        arrivals = [(episode, outcome) for episode, outcome in arrivals if outcome.time <= end_ms]
    if not arrivals:
        return ""
    return ReactionExplainer(timeline.episodes, example.world, lang).explain_outcome(*arrivals[-1]).decider


def _list_arrivals(episode: Episode, primitives: Collection[str]) -> list[Outcome]:
    """Return the starts and promotions of some primitives. Of a group, the member that leads stands for the others."""
    arrivals = [each for each in episode.outcomes if each.resource in primitives and each.kind not in _DEPARTURES]
    return [each for each in arrivals if each.resource == arrivals[0].resource]


def _select_clauses(timeline: Timeline, cause: CauseTotal, lang: str) -> list[_Clause]:
    """Return the events in order. Those that repeat are counted, and a loop ends when it begins again."""
    clauses = []
    told = set()
    events = sorted(_list_events(timeline, cause.services[0], lang), key=lambda clause: clause.time)
    for text, group in groupby(events, key=lambda clause: clause.text):
        first, *repeats = group
        is_loop_closed = text in told and cause.cause in (*_LOOPS, OutageCause.FAILED_START)
        wording = text
        if repeats and not is_loop_closed:
            wording = translate("downtime.story.times", lang, event=text, number=len(repeats) + 1)
        elif text in told:
            wording = translate("downtime.story.again", lang, event=text)
        clauses.append(_Clause(first.time, wording))
        if is_loop_closed:
            break
        told.add(text)
    return clauses


def _list_events(timeline: Timeline, service: str, lang: str) -> Iterator[_Clause]:
    """Yield the triggers, the fencings, the failed starts, and where a service went."""

    def describe(event: Fencing | OperationRecord | Outcome, kind: str, resource: str = "") -> _Clause:
        return _Clause(event.time, translate(f"downtime.story.{kind}", lang, resource=resource, node=event.node))

    for episode in timeline.episodes:
        if episode.start < 1000 * timeline.start:
            continue
        for trigger in episode.triggers:
            yield _Clause(trigger.time, describe_triggers([trigger], lang))
        for fencing in episode.fencings:
            yield describe(fencing, "fenced")
        for record in episode.select(OperationRecord):
            if record.operation == "start" and record.failed:
                yield describe(record, "failed_start", strip_instance_number(record.resource))
        for outcome in _list_arrivals(episode, timeline.list_members(service)):
            if outcome.kind != "restarted":
                yield describe(outcome, outcome.kind, service)


def _describe_phases(timeline: Timeline, service: str, lang: str) -> str:
    """Say how long the phases of a service's last outage took."""
    outage = timeline.select_outages([service])[-1]
    phases = []
    for phase, seconds in timeline.split_outage(service, outage.start, outage.end).seconds.items():
        if seconds >= _MIN_PHASE_SECONDS:
            name, meaning = translate(f"plot.phase.{phase}", lang), translate(f"plot.phase.{phase}.meaning", lang)
            time = format_duration(seconds, lang)
            phases.append(translate("downtime.story.phase", lang, phase=name, time=time, meaning=meaning))
    return translate("downtime.story.phases", lang, phases=join_with_commas(phases, lang)) if phases else ""

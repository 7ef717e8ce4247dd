"""Finds the notable moments of a session, such as failures, moves and fencing, for the time-travel panel."""

from collections.abc import Iterable, Iterator, Mapping
from typing import Final

from hasim.i18n import format_list, translate
from hasim.lab.model.user_actions import format_prompt
from hasim.linux.drbd import SplitBrainRecord
from hasim.pacemaker import World
from hasim.pacemaker.cluster_status import find_running
from hasim.pacemaker.event_text import describe_record
from hasim.pacemaker.records import (
    BanRecord,
    CleanupRecord,
    DoubleMountRecord,
    FailCountRecord,
    FatalErrorRecord,
    FenceAttemptFailureRecord,
    FencedAliveRecord,
    FenceFailureRecord,
    FenceRequestRecord,
    FenceSuccessRecord,
    MonitorFailureRecord,
    NodeLossRecord,
    PanicRecord,
    QuorumRecord,
    WatchdogRecord,
)
from hasim.session import Session, Step
from hasim.session.inputs import FaultAction, RunAction, SettleAction, WaitAction, WriteAction

NOTABLE_KINDS: Final[Mapping[str, tuple[type, ...]]] = {
    "failure": (MonitorFailureRecord, NodeLossRecord, BanRecord),
    "fail-count": (FailCountRecord, CleanupRecord),
    "move": (),
    "fencing": (
        FenceRequestRecord,
        FenceSuccessRecord,
        FenceAttemptFailureRecord,
        FenceFailureRecord,
        FencedAliveRecord,
        WatchdogRecord,
        PanicRecord,
        FatalErrorRecord,
    ),
    "quorum": (QuorumRecord,),
    "data": (SplitBrainRecord, DoubleMountRecord),
}
"""The kinds of notable events, and the kinds of records that show them; a move is found by comparing two worlds."""


class NotableEventIndex:
    """The notable events of each step; results are cached."""

    def __init__(self, lang: str) -> None:
        self._lang = lang
        self._cache: dict[int, tuple[Step, dict[str, list[str]]]] = {}

    def get_events(self, before: World, step: Step) -> dict[str, list[str]]:
        """The notable events of a step that began with the world `before`: {kind: sentences}."""
        known = self._cache.get(id(step))
        if known is None:
            known = self._cache[id(step)] = (step, self._find(before, step))
        return known[1]

    def _find(self, before: World, step: Step) -> dict[str, list[str]]:
        found = {
            kind: [describe_record(record, self._lang) for record in step.records if isinstance(record, types)]
            for kind, types in NOTABLE_KINDS.items()
        }
        found["move"] = list(describe_moves(before, step.world, self._lang))
        return {kind: texts for kind, texts in found.items() if texts}

    def prune(self, steps: Iterable[Step]) -> None:
        """Remove all other steps from the cache, because each holds a world in memory."""
        wanted = {id(step) for step in steps}
        self._cache = {key: known for key, known in self._cache.items() if key in wanted}

    def find_nearest(self, session: Session, forth: bool, kind: str = "") -> int | None:
        """The nearest notable moment after (or before) the present one; None if there is none.

        `kind` is one of `NOTABLE_KINDS`, or "" for any of them.
        """
        steps = (*session.history, *session.redo_stack)
        worlds = [session.initial_world, *(step.world for step in steps)]
        now = len(session.history)
        moments = range(now + 1, len(steps) + 1) if forth else range(now - 1, 0, -1)
        for moment in moments:
            found = self.get_events(worlds[moment - 1], steps[moment - 1])
            if kind in found or (not kind and found):
                return moment
        return None


def describe_moves(before: World, after: World, lang: str) -> Iterator[str]:
    """A sentence for each resource that really runs on other nodes afterwards."""
    was = find_running(before)
    for resource, nodes in find_running(after).items():
        old = was.get(resource, [])
        if old != nodes:
            nowhere = translate("moment.nowhere", lang)
            places = {"old": format_list(old, lang) or nowhere, "new": format_list(nodes, lang) or nowhere}
            yield translate("moment.move.text", lang, resource=resource, **places)


def can_split_wait(session: Session) -> bool:
    """Whether the last input let time pass, with at least one observable event."""
    last = session.history[-1] if session.history else None
    return last is not None and isinstance(last.input.action, WaitAction | SettleAction) and bool(last.records)


def split_wait(session: Session) -> None:
    """Replace the last input by one wait for each event; then go back to the moment before them.

    The final state is the same: it does not matter to a cluster how waiting is divided.
    """
    end, moment = session.world.time, len(session.history) - 1
    session.seek(moment)
    while session.step((end - session.world.time) / 1000) is not None:
        pass
    if session.world.time < end:
        session.wait((end - session.world.time) / 1000)
    session.seek(moment)


def describe_input(step: Step, before: World, lang: str) -> str:
    """An input in words; a command as it was typed."""
    match step.input.action:
        case RunAction(at, line):
            text = format_prompt(before, at) + line
        case WriteAction(at, path, _):
            text = format_prompt(before, at) + translate("panel.travel.write", lang, path=path)
        case WaitAction(seconds):
            text = translate("panel.travel.wait", lang, seconds=f"{seconds:g}")
        case SettleAction():
            text = translate("panel.travel.settle", lang)
        case FaultAction(kind, where):
            names = [", ".join(value) if isinstance(value, list) else str(value) for value in where.values()]
            text = f"{kind} {', '.join(names)}"
    return text

"""Describe, search and subdivide the inputs in a session's history."""

from collections.abc import Iterable, Iterator, Mapping
from typing import Final

from hasim.cluster import World
from hasim.cluster.status import records
from hasim.cluster.status.cluster_status import find_running
from hasim.cluster.status.event_text import describe_record
from hasim.i18n import format_list, translate
from hasim.linux.storage.drbd import SplitBrainRecord
from hasim.replay.inputs import FaultAction, RunAction, SettleAction, WaitAction, WriteAction
from hasim.replay.terminal.shell_input import format_prompt
from hasim.session import Session, Step

NOTABLE_KINDS: Final[Mapping[str, tuple[type, ...]]] = {
    "failure": (records.MonitorFailureRecord, records.NodeLossRecord, records.BanRecord),
    "fail-count": (records.FailCountRecord, records.CleanupRecord),
    "move": (),
    "fencing": (
        records.FenceRequestRecord,
        records.FenceSuccessRecord,
        records.FenceAttemptFailureRecord,
        records.FenceFailureRecord,
        records.FencedAliveRecord,
        records.WatchdogRecord,
        records.PanicRecord,
        records.FatalErrorRecord,
    ),
    "quorum": (records.QuorumRecord,),
    "data": (SplitBrainRecord, records.DoubleMountRecord),
}
"""The record types for each kind of notable event. Moves are instead detected by comparing two worlds."""


class NotableEventIndex:
    """A cache of the failures, moves, fencing actions and other notable events of each step."""

    def __init__(self, lang: str) -> None:
        self._lang = lang
        self._cache: dict[int, tuple[Step, dict[str, list[str]]]] = {}

    def get_events(self, before: World, step: Step) -> dict[str, list[str]]:
        """Return descriptions of a step's notable events by kind. `before` is the state that it started from."""
        cached = self._cache.get(id(step))
        if cached is None:
            cached = self._cache[id(step)] = (step, self._find(before, step))
        return cached[1]

    def _find(self, before: World, step: Step) -> dict[str, list[str]]:
        events = {
            kind: [describe_record(record, self._lang) for record in step.records if isinstance(record, types)]
            for kind, types in NOTABLE_KINDS.items()
        }
        events["move"] = list(describe_moves(before, step.world, self._lang))
        return {kind: texts for kind, texts in events.items() if texts}

    def prune(self, steps: Iterable[Step]) -> None:
        """Remove all steps except `steps` from the cache, because each cached step keeps a world in memory."""
        wanted = {id(step) for step in steps}
        self._cache = {key: cached for key, cached in self._cache.items() if key in wanted}

    def find_nearest(self, session: Session, forward: bool, kind: str = "") -> int | None:
        """Return the position of the next or previous step with an event of `kind` ("" for any), or None."""
        steps = (*session.history, *session.redo_stack)
        worlds = [session.initial_world, *(step.world for step in steps)]
        now = len(session.history)
        positions = range(now + 1, len(steps) + 1) if forward else range(now - 1, 0, -1)
        for position in positions:
            events = self.get_events(worlds[position - 1], steps[position - 1])
            if kind in events or (not kind and events):
                return position
        return None


def describe_moves(before: World, after: World, lang: str) -> Iterator[str]:
    """Yield a description of each resource whose nodes differ between `before` and `after`."""
    previous = find_running(before)
    for resource, nodes in find_running(after).items():
        old = previous.get(resource, [])
        if old != nodes:
            nowhere = translate("notable_event.stopped", lang)
            places = {"old": format_list(old, lang) or nowhere, "new": format_list(nodes, lang) or nowhere}
            yield translate("notable_event.move.text", lang, resource=resource, **places)


def can_split_wait(session: Session) -> bool:
    """Return whether the last input is a wait during which something happened."""
    last = session.history[-1] if session.history else None
    return last is not None and isinstance(last.input.action, WaitAction | SettleAction) and bool(last.records)


def split_wait(session: Session) -> None:
    """Replace the last wait with one wait per event, and rewind to before the first. The final state is unchanged."""
    end, position = session.world.time, len(session.history) - 1
    session.seek(position)
    while session.step((end - session.world.time) / 1000) is not None:
        pass
    if session.world.time < end:
        session.wait((end - session.world.time) / 1000)
    session.seek(position)


def describe_input(step: Step, before: World, lang: str) -> str:
    """Return a command as it was typed, or a description for any other kind of input."""
    match step.input.action:
        case RunAction(at, line, typed):
            replies = (reply for reply in typed or () if isinstance(reply, str) and reply.isprintable() and reply)
            text = format_prompt(before, at) + " ⏎ ".join([line, *replies])
        case WriteAction(at, path, _):
            text = format_prompt(before, at) + translate("panel.history.write", lang, path=path)
        case WaitAction(seconds):
            text = translate("panel.history.wait", lang, seconds=f"{seconds:g}")
        case SettleAction():
            text = translate("panel.history.settle", lang)
        case FaultAction(kind, where):
            names = [", ".join(value) if isinstance(value, list) else str(value) for value in where.values()]
            text = f"{kind} {', '.join(names)}"
    return text

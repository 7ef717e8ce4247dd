"""Finds the notable moments of a session, such as failures, moves and fencing, for the time-travel panel."""

from collections.abc import Iterable, Iterator, Mapping
from typing import Final

from hasim.i18n import join, say
from hasim.pacemaker import World
from hasim.pacemaker.cluster_status import running
from hasim.pacemaker.event_text import told
from hasim.session import Session, Step

KINDS: Final[Mapping[str, tuple[str, ...]]] = {
    "failure": ("monitor-failed", "node-lost", "ban"),
    "fail-count": ("fail-count", "cleanup"),
    "move": (),
    "fencing": ("fencing", "fenced", "fence-failed", "fencing-failed", "fenced-alive", "watchdog", "panic", "fatal"),
    "quorum": ("quorum",),
    "data": ("split-brain", "double-mount"),
}
"""The kinds of notable events, and the kinds of records that show them; a move is found by comparing two worlds."""


class Moments:
    """The notable events of each step; results are cached."""

    def __init__(self, lang: str) -> None:
        self._lang = lang
        self._known: dict[int, tuple[Step, dict[str, list[str]]]] = {}

    def interest(self, before: World, step: Step) -> dict[str, list[str]]:
        """The notable events of a step that began with the world `before`: {kind: sentences}."""
        known = self._known.get(id(step))
        if known is None:
            known = self._known[id(step)] = (step, self._find(before, step))
        return known[1]

    def _find(self, before: World, step: Step) -> dict[str, list[str]]:
        found = {
            kind: [told(record, self._lang) for record in step.records if record.kind in records]
            for kind, records in KINDS.items()
        }
        found["move"] = list(moves(before, step.world, self._lang))
        return {kind: texts for kind, texts in found.items() if texts}

    def keep_only(self, steps: Iterable[Step]) -> None:
        """Remove all other steps from the cache, because each holds a world in memory."""
        wanted = {id(step) for step in steps}
        self._known = {key: known for key, known in self._known.items() if key in wanted}

    def jump(self, session: Session, forth: bool, kind: str = "") -> int | None:
        """The nearest notable moment after (or before) the present one; None if there is none.

        `kind` is one of `KINDS`, or "" for any of them.
        """
        steps = (*session.history, *session.future)
        worlds = [session.origin, *(step.world for step in steps)]
        now = len(session.history)
        moments = range(now + 1, len(steps) + 1) if forth else range(now - 1, 0, -1)
        for moment in moments:
            found = self.interest(worlds[moment - 1], steps[moment - 1])
            if kind in found or (not kind and found):
                return moment
        return None


def moves(before: World, after: World, lang: str) -> Iterator[str]:
    """A sentence for each resource that really runs on other nodes afterwards."""
    was = running(before)
    for resource, nodes in running(after).items():
        old = was.get(resource, [])
        if old != nodes:
            nowhere = say("moment.nowhere", lang)
            places = {"old": join(old, lang) or nowhere, "new": join(nodes, lang) or nowhere}
            yield say("moment.move.text", lang, resource=resource, **places)

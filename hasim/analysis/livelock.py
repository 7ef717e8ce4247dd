"""A cluster that goes round in a circle: the sooner that is seen, the sooner something else can be tried.

Where a resource fails for ever, or machines fence each other for ever, the time limit of a settling is reached only
after hundreds of transitions. It is a circle if the cluster decides again in a world in which it had decided before.
But then nothing may count up to where somebody gives up, and nothing may be awaited still that was awaited then, such
as the expiry of a failure.
"""

from __future__ import annotations

from collections.abc import Hashable, Iterator
from typing import Final

from hasim.analysis.state_key import compute_state_key
from hasim.pacemaker.world import MutableCluster

WARMUP_TRANSITIONS: Final = 5
"""Transitions that belong to any recovery; only later ones are looked at."""


class LivelockDetector:
    """Watches a stage from one event to the next."""

    def __init__(self) -> None:
        self.start_ms: int | None = None
        """When the circle began (ms since the start); None where there is none."""
        self._record_count = 0
        self._transition_count = 0
        self._visited: dict[Hashable, tuple[int, frozenset[int]]] = {}

    def detect(self, stage: MutableCluster) -> bool:
        """Whether the cluster has come back to where it was."""
        new = stage.records[self._record_count :]
        self._record_count = len(stage.records)
        decided = sum(one.kind == "transition" for one in new)
        self._transition_count += decided
        if decided and self._transition_count > WARMUP_TRANSITIONS:
            awaited, key = stage.get_pending_ids(), (compute_state_key(stage), tuple(_iter_retry_counters(stage)))
            time, before = self._visited.setdefault(key, (stage.time, awaited))
            if time < stage.time and not before & awaited:
                self.start_ms = time
        return self.start_ms is not None


def _iter_retry_counters(stage: MutableCluster) -> Iterator[Hashable]:
    """What daemons count before they give up: failed fencings, and children that were started again."""
    for stack in stage.stacks.values():
        if stack.controller is not None:
            yield frozenset(stack.controller.fence_failures.items())
        if stack.launcher is not None:
            yield frozenset(stack.launcher.respawns.items())

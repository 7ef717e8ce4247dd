"""Detect endless recovery, such as a fence loop, long before settling reaches its time limit.

The cluster is in a livelock if it schedules a transition in a state that it has been in before, unless a retry counter
has advanced or a timer from the earlier visit, such as a failure timeout, is still pending.
"""

from __future__ import annotations

from collections.abc import Hashable, Iterator
from typing import Final

from hasim.analysis.state_key import compute_state_key
from hasim.pacemaker.records import TransitionRecord
from hasim.pacemaker.world import MutableCluster

WARMUP_TRANSITIONS: Final = 5
"""Number of initial transitions that count as normal recovery."""


class LivelockDetector:
    """Watch a simulation for repeated states."""

    def __init__(self) -> None:
        self.start_ms: int | None = None
        """The start of the detected livelock, if any."""
        self._record_count = 0
        self._transition_count = 0
        self._visited: dict[Hashable, tuple[int, frozenset[int]]] = {}

    def detect(self, stage: MutableCluster) -> bool:
        """Return whether the cluster has returned to an earlier state."""
        new = stage.records[self._record_count :]
        self._record_count = len(stage.records)
        transitions = sum(isinstance(record, TransitionRecord) for record in new)
        self._transition_count += transitions
        if transitions and self._transition_count > WARMUP_TRANSITIONS:
            awaited, key = stage.get_pending_ids(), (compute_state_key(stage), tuple(_iter_retry_counters(stage)))
            time, awaited_before = self._visited.setdefault(key, (stage.time, awaited))
            if time < stage.time and not awaited_before & awaited:
                self.start_ms = time
        return self.start_ms is not None


def _iter_retry_counters(stage: MutableCluster) -> Iterator[Hashable]:
    """Yield the counters of failed fencing attempts and daemon respawns."""
    for stack in stage.stacks.values():
        if stack.controller is not None:
            yield frozenset(stack.controller.fence_failures.items())
        if stack.launcher is not None:
            yield frozenset(stack.launcher.respawns.items())

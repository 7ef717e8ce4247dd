"""A cluster that goes round in a circle: the sooner that is seen, the sooner something else can be tried.

Where a resource fails for ever, or machines fence each other for ever, the time limit of a settling is reached only
after hundreds of transitions. It is a circle if the cluster decides again in a world in which it had decided before.
But then nothing may count up to where somebody gives up, and nothing may be awaited still that was awaited then, such
as the expiry of a failure.
"""

from __future__ import annotations

from collections.abc import Hashable, Iterator
from typing import Final

from hasim.analysis.state_key import essence
from hasim.pacemaker.world import Stage

PATIENCE: Final = 5
"""Transitions that belong to any recovery; only later ones are looked at."""


class Circle:
    """Watches a stage from one event to the next."""

    def __init__(self) -> None:
        self.since: int | None = None
        """When the circle began (ms since the start); None where there is none."""
        self._read = 0
        self._decided = 0
        self._met: dict[Hashable, tuple[int, frozenset[int]]] = {}

    def closed(self, stage: Stage) -> bool:
        """Whether the cluster has come back to where it was."""
        new = stage.records[self._read :]
        self._read = len(stage.records)
        decided = sum(one.kind == "transition" for one in new)
        self._decided += decided
        if decided and self._decided > PATIENCE:
            awaited, key = stage.awaited(), (essence(stage), tuple(_counts(stage)))
            time, before = self._met.setdefault(key, (stage.time, awaited))
            if time < stage.time and not before & awaited:
                self.since = time
        return self.since is not None


def _counts(stage: Stage) -> Iterator[Hashable]:
    """What daemons count before they give up: failed fencings, and children that were started again."""
    for stack in stage.stacks.values():
        if stack.controller is not None:
            yield frozenset(stack.controller.fence_failures.items())
        if stack.launcher is not None:
            yield frozenset(stack.launcher.respawns.items())

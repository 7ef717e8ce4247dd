"""Shrink the steps that a long session has left behind, without changing what they contain.

Each write gives a machine a new table of its files, and these tables would be most of a session's memory.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

from hasim.replay.log.steps import Step
from hasim.simulator.linux.filesystem import FileEntry
from hasim.simulator.linux.packed_mapping import PackedMapping

RECENT_STEPS: Final = 200
"""The steps that stay as they are, because undo and the plots read them often."""


class StepPacker:
    """Packs the files of each machine against their previous state."""

    def __init__(self) -> None:
        self._last: dict[str, PackedMapping[FileEntry]] = {}

    def pack_oldest_recent(self, steps: Sequence[Step]) -> None:
        """Pack the step that the newest one has pushed out of the recent steps, if there is one."""
        if len(steps) <= RECENT_STEPS:
            return
        old = steps[-RECENT_STEPS - 1].world.machines
        following = steps[-RECENT_STEPS].world.machines
        for name, machine in old.items():
            is_still_used = name in following and following[name].files is machine.files
            if not is_still_used:
                self._last[name] = machine.files.pack(self._last.get(name))

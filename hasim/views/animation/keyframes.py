"""Decides which lines share a picture, and which pictures are kept if there are too many."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from itertools import pairwise
from typing import Final

from hasim.views.animation.captions import HINT, RESULT, SLIGHT, STEP, Line

MOST: Final = 8
"""The greatest number of pictures in a film."""
NEAR: Final = 300
"""Simulated ms within which a slight event shares the picture of its neighbour."""
LONG: Final = 1000
"""Simulated ms from which a stop has a picture of its own, and within which something must follow a hint."""
SAME: Final = 3000
"""Simulated ms within which the same action on several nodes or resources counts as one event."""
CROWD: Final = 3
"""The greatest number of successive starts that are shown one by one."""
STARTS: Final = ("started", "again", "over", "too", "live")


@dataclass(frozen=True, slots=True)
class Shot:
    """Lines that share one picture, which shows the world at the last of them."""

    lines: tuple[Line, ...]

    @property
    def time(self) -> int:
        """The time of the picture, in ms since the start."""
        return self.lines[-1].time

    @property
    def step(self) -> int:
        """The index of its step."""
        return self.lines[-1].step

    @property
    def seen(self) -> int | None:
        """The number of the step's records before the picture; None for its end."""
        return self.lines[-1].seen

    @property
    def weight(self) -> int:
        """The greatest weight of its lines."""
        return max(line.weight for line in self.lines)


def shots(lines: Sequence[Line]) -> list[Shot]:
    """The pictures of a film, in their order."""
    return _fewer(_grouped(list(_explaining(_crowds(lines)))))


def _crowds(lines: Sequence[Line]) -> list[Line]:
    """Join lines that say the same of several things; a few starts stay separate, so that they can be watched."""
    found: list[Line] = []
    run: list[Line] = []
    for line in lines:
        if line.key in STARTS and line.weight == RESULT:
            run.append(line)
            found.append(line)
            continue
        if line.weight > SLIGHT:
            found, run = _crowd(found, run), []
        within = NEAR if line.weight <= SLIGHT else SAME
        near = [other for other in found if line.time - other.time < within or other is found[-1]]
        same = next((other for other in reversed(near) if other.joined(line)), None)
        if same is not None:
            found = [other for other in found if other is not same]
        found.append((same.joined(line) if same is not None else None) or line)
    return _crowd(found, run)


def _crowd(found: list[Line], run: Sequence[Line]) -> list[Line]:
    """Replace more than `CROWD` starts in a row by one line for each node, in the place of the last start."""
    if len(run) <= CROWD:
        return found
    merged: dict[tuple[str, ...], Line] = {}
    for line in run:
        old = merged.get((line.key, *line.nodes))
        merged[line.key, *line.nodes] = (old.joined(line) if old is not None else None) or line
    together = [replace(line, time=run[-1].time, step=run[-1].step, seen=run[-1].seen) for line in merged.values()]
    if len(together) > CROWD:
        names = dict.fromkeys(name for line in run for name in line.what)
        where = sorted({node for line in run for node in line.nodes})
        together = [
            replace(run[-1], key="spread" if len(where) > 1 else "started", what=tuple(names), nodes=tuple(where))
        ]
    made: list[Line] = []
    for line in found:
        if line is run[-1]:
            made += together
        elif not any(line is other for other in run):
            made.append(line)
    return made


def _explaining(lines: Sequence[Line]) -> Iterator[Line]:
    """Leave out hints that nothing follows soon, unless there are only hints and causes."""
    plain = not any(line.weight in (STEP, RESULT) for line in lines)
    for index, line in enumerate(lines):
        after = next((other for other in lines[index + 1 :] if other.weight != HINT), None)
        if line.weight != HINT or plain or (after is not None and after.time - line.time < LONG):
            yield line


def _grouped(lines: Sequence[Line]) -> list[Shot]:
    """Group lines of the same moment; a slight one joins its neighbour, or is only visible in the picture."""
    found: list[Shot] = []
    waiting: Line | None = None
    for index, line in enumerate(lines):
        last = found[-1] if found else None
        gap = line.time - last.time if last is not None else LONG
        if line.weight > SLIGHT:
            waiting = None
            if last is not None and (gap < 50 or (last.weight <= SLIGHT and gap < NEAR)):
                heavy = tuple(each for each in last.lines if each.weight > SLIGHT)
                found[-1] = Shot((*heavy, line))
            else:
                found.append(Shot((line,)))
        elif line.key:  # a stop: shown if it takes long, or once it affects clients
            waiting = line
            after = lines[index + 1].time if index + 1 < len(lines) else line.time
            if gap >= NEAR and after - line.time >= LONG and lines[index + 1].key:
                found.append(Shot((line,)))
                waiting = None
        elif last is not None and gap < NEAR:
            found[-1] = Shot((*last.lines, line))
        else:
            found.append(Shot((waiting, line) if waiting is not None else (line,)))
            waiting = None
    return found


def _fewer(found: list[Shot]) -> list[Shot]:
    """Remove the least important shots until `MOST` are left.

    Repetitions count less; of equal ones, the one that follows its predecessor most closely goes first.
    """
    while len(found) > MOST:
        gaps = [0, *(b.time - a.time for a, b in pairwise(found))]
        keys = [tuple(line.key for line in shot.lines) for shot in found]
        rank = {
            index: (shot.weight - 3 * (keys[index] in keys[:index]), gaps[index])
            for index, shot in enumerate(found[:-1])
            if index
        }
        del found[min(rank, key=lambda index: rank[index])]
    return found

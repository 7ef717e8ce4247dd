"""Decides which lines share a picture, and which pictures are kept if there are too many."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from itertools import pairwise
from typing import Final

from hasim.views.animation.captions import HINT, MINOR, RESULT, STEP, Caption

MAX_KEYFRAMES: Final = 8
"""The greatest number of pictures in a film."""
MINOR_MERGE_MS: Final = 300
"""Simulated ms within which a slight event shares the picture of its neighbour."""
LONG_GAP_MS: Final = 1000
"""Simulated ms from which a stop has a picture of its own, and within which something must follow a hint."""
MERGE_WINDOW_MS: Final = 3000
"""Simulated ms within which the same action on several nodes or resources counts as one event."""
MAX_SEPARATE_STARTS: Final = 3
"""The greatest number of successive starts that are shown one by one."""
START_KEYS: Final = ("started", "again", "over", "too", "live")


@dataclass(frozen=True, slots=True)
class Keyframe:
    """Lines that share one picture, which shows the world at the last of them."""

    captions: tuple[Caption, ...]

    @property
    def time(self) -> int:
        """The time of the picture, in ms since the start."""
        return self.captions[-1].time

    @property
    def step(self) -> int:
        """The index of its step."""
        return self.captions[-1].step

    @property
    def seen(self) -> int | None:
        """The number of the step's records before the picture; None for its end."""
        return self.captions[-1].seen

    @property
    def weight(self) -> int:
        """The greatest weight of its lines."""
        return max(line.weight for line in self.captions)


def select_keyframes(lines: Sequence[Caption]) -> list[Keyframe]:
    """The pictures of a film, in their order."""
    return _limit_keyframes(_group_by_time(list(_drop_isolated_hints(_merge_similar(lines)))))


def _merge_similar(lines: Sequence[Caption]) -> list[Caption]:
    """Join lines that say the same of several things; a few starts stay separate, so that they can be watched."""
    found: list[Caption] = []
    run: list[Caption] = []
    for line in lines:
        if line.key in START_KEYS and line.weight == RESULT:
            run.append(line)
            found.append(line)
            continue
        if line.weight > MINOR:
            found, run = _merge_starts(found, run), []
        within = MINOR_MERGE_MS if line.weight <= MINOR else MERGE_WINDOW_MS
        near = [other for other in found if line.time - other.time < within or other is found[-1]]
        same = next((other for other in reversed(near) if other.merge(line)), None)
        if same is not None:
            found = [other for other in found if other is not same]
        found.append((same.merge(line) if same is not None else None) or line)
    return _merge_starts(found, run)


def _merge_starts(found: list[Caption], run: Sequence[Caption]) -> list[Caption]:
    """Replace more than `MAX_SEPARATE_STARTS` starts in a row by one line for each node, in the place of the last start."""
    if len(run) <= MAX_SEPARATE_STARTS:
        return found
    merged: dict[tuple[str, ...], Caption] = {}
    for line in run:
        old = merged.get((line.key, *line.nodes))
        merged[line.key, *line.nodes] = (old.merge(line) if old is not None else None) or line
    together = [replace(line, time=run[-1].time, step=run[-1].step, seen=run[-1].seen) for line in merged.values()]
    if len(together) > MAX_SEPARATE_STARTS:
        names = dict.fromkeys(name for line in run for name in line.what)
        where = sorted({node for line in run for node in line.nodes})
        together = [
            replace(run[-1], key="spread" if len(where) > 1 else "started", what=tuple(names), nodes=tuple(where))
        ]
    made: list[Caption] = []
    for line in found:
        if line is run[-1]:
            made += together
        elif not any(line is other for other in run):
            made.append(line)
    return made


def _drop_isolated_hints(lines: Sequence[Caption]) -> Iterator[Caption]:
    """Leave out hints that nothing follows soon, unless there are only hints and causes."""
    plain = not any(line.weight in (STEP, RESULT) for line in lines)
    for index, line in enumerate(lines):
        after = next((other for other in lines[index + 1 :] if other.weight != HINT), None)
        if line.weight != HINT or plain or (after is not None and after.time - line.time < LONG_GAP_MS):
            yield line


def _group_by_time(lines: Sequence[Caption]) -> list[Keyframe]:
    """Group lines of the same moment; a slight one joins its neighbour, or is only visible in the picture."""
    found: list[Keyframe] = []
    waiting: Caption | None = None
    for index, line in enumerate(lines):
        last = found[-1] if found else None
        gap = line.time - last.time if last is not None else LONG_GAP_MS
        if line.weight > MINOR:
            waiting = None
            if last is not None and (gap < 50 or (last.weight <= MINOR and gap < MINOR_MERGE_MS)):
                heavy = tuple(each for each in last.captions if each.weight > MINOR)
                found[-1] = Keyframe((*heavy, line))
            else:
                found.append(Keyframe((line,)))
        elif line.key:  # a stop: shown if it takes long, or once it affects clients
            waiting = line
            after = lines[index + 1].time if index + 1 < len(lines) else line.time
            if gap >= MINOR_MERGE_MS and after - line.time >= LONG_GAP_MS and lines[index + 1].key:
                found.append(Keyframe((line,)))
                waiting = None
        elif last is not None and gap < MINOR_MERGE_MS:
            found[-1] = Keyframe((*last.captions, line))
        else:
            found.append(Keyframe((waiting, line) if waiting is not None else (line,)))
            waiting = None
    return found


def _limit_keyframes(found: list[Keyframe]) -> list[Keyframe]:
    """Remove the least important shots until `MAX_KEYFRAMES` are left.

    Repetitions count less; of equal ones, the one that follows its predecessor most closely goes first.
    """
    while len(found) > MAX_KEYFRAMES:
        gaps = [0, *(b.time - a.time for a, b in pairwise(found))]
        keys = [tuple(line.key for line in shot.captions) for shot in found]
        rank = {
            index: (shot.weight - 3 * (keys[index] in keys[:index]), gaps[index])
            for index, shot in enumerate(found[:-1])
            if index
        }
        del found[min(rank, key=lambda index: rank[index])]
    return found

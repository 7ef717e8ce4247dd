"""Group captions into keyframes and drop the least important ones."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from itertools import pairwise
from typing import Final

from hasim.views.animation.captions import HINT, MINOR, RESULT, START_KEYS, STEP, Caption

MAX_KEYFRAMES: Final = 8
MINOR_MERGE_MS: Final = 300
"""A minor caption shares the keyframe of a neighbor within this much simulated time."""
LONG_GAP_MS: Final = 1000
"""A stop that takes this long gets its own keyframe. A hint needs a consequence within this time."""
MERGE_WINDOW_MS: Final = 3000
"""Similar captions within this much simulated time are merged."""
MAX_SEPARATE_STARTS: Final = 3
"""More consecutive starts than this share a keyframe."""


@dataclass(frozen=True, slots=True)
class Keyframe:
    """Captions that share one frame, which shows the world at the last of them."""

    captions: tuple[Caption, ...]

    @property
    def time(self) -> int:
        """The simulated time in milliseconds."""
        return self.captions[-1].time

    @property
    def step(self) -> int:
        """The index of the step."""
        return self.captions[-1].step

    @property
    def event_count(self) -> int | None:
        """The number of the step's events up to the keyframe, or None for the end of the step."""
        return self.captions[-1].event_count

    @property
    def priority(self) -> int:
        """The highest priority of the captions."""
        return max(caption.priority for caption in self.captions)


def select_keyframes(captions: Sequence[Caption]) -> list[Keyframe]:
    """Return the keyframes in chronological order."""
    return _limit_keyframes(_group_by_time(list(_drop_isolated_hints(_merge_similar(captions)))))


def _merge_similar(captions: Sequence[Caption]) -> list[Caption]:
    """Merge similar captions, but keep a few consecutive starts separate."""
    result: list[Caption] = []
    starts: list[Caption] = []
    for caption in captions:
        if caption.key in START_KEYS and caption.priority == RESULT:
            starts.append(caption)
            result.append(caption)
            continue
        if caption.priority > MINOR:
            result, starts = _merge_starts(result, starts), []
        window = MINOR_MERGE_MS if caption.priority <= MINOR else MERGE_WINDOW_MS
        near = [other for other in result if caption.time - other.time < window or other is result[-1]]
        similar = next((other for other in reversed(near) if other.merge(caption)), None)
        if similar is not None:
            result = [other for other in result if other is not similar]
        result.append((similar.merge(caption) if similar is not None else None) or caption)
    return _merge_starts(result, starts)


def _merge_starts(captions: list[Caption], starts: Sequence[Caption]) -> list[Caption]:
    """Replace a long run of starts with one caption per node, at the position of the last start."""
    if len(starts) <= MAX_SEPARATE_STARTS:
        return captions
    merged: dict[tuple[str, ...], Caption] = {}
    for caption in starts:
        old = merged.get((caption.key, *caption.nodes))
        merged[caption.key, *caption.nodes] = (old.merge(caption) if old is not None else None) or caption
    replacements = [
        replace(caption, time=starts[-1].time, step=starts[-1].step, event_count=starts[-1].event_count)
        for caption in merged.values()
    ]
    if len(replacements) > MAX_SEPARATE_STARTS:
        names = dict.fromkeys(name for caption in starts for name in caption.resources)
        nodes = sorted({node for caption in starts for node in caption.nodes})
        replacements = [
            replace(
                starts[-1], key="spread" if len(nodes) > 1 else "started", resources=tuple(names), nodes=tuple(nodes)
            )
        ]
    result: list[Caption] = []
    for caption in captions:
        if caption is starts[-1]:
            result += replacements
        elif not any(caption is other for other in starts):
            result.append(caption)
    return result


def _drop_isolated_hints(captions: Sequence[Caption]) -> Iterator[Caption]:
    """Drop hints without a prompt consequence, unless there are no steps or results at all."""
    keep_all = not any(caption.priority in (STEP, RESULT) for caption in captions)
    for index, caption in enumerate(captions):
        following = next((other for other in captions[index + 1 :] if other.priority != HINT), None)
        has_consequence = following is not None and following.time - caption.time < LONG_GAP_MS
        if caption.priority != HINT or keep_all or has_consequence:
            yield caption


def _group_by_time(captions: Sequence[Caption]) -> list[Keyframe]:
    """Group simultaneous captions. Minor ones join a neighbor or are dropped."""
    keyframes: list[Keyframe] = []
    pending_stop: Caption | None = None
    for index, caption in enumerate(captions):
        last = keyframes[-1] if keyframes else None
        gap = caption.time - last.time if last is not None else LONG_GAP_MS
        if caption.priority > MINOR:
            pending_stop = None
            if last is not None and (gap < 50 or (last.priority <= MINOR and gap < MINOR_MERGE_MS)):
                major = tuple(other for other in last.captions if other.priority > MINOR)
                keyframes[-1] = Keyframe((*major, caption))
            else:
                keyframes.append(Keyframe((caption,)))
        elif caption.key:  # a stop: shown if it takes long, or once it affects clients
            pending_stop = caption
            next_time = captions[index + 1].time if index + 1 < len(captions) else caption.time
            if gap >= MINOR_MERGE_MS and next_time - caption.time >= LONG_GAP_MS and captions[index + 1].key:
                keyframes.append(Keyframe((caption,)))
                pending_stop = None
        elif last is not None and gap < MINOR_MERGE_MS:
            keyframes[-1] = Keyframe((*last.captions, caption))
        else:
            keyframes.append(Keyframe((pending_stop, caption) if pending_stop is not None else (caption,)))
            pending_stop = None
    return keyframes


def _limit_keyframes(keyframes: list[Keyframe]) -> list[Keyframe]:
    """Drop keyframes until `MAX_KEYFRAMES` remain: low priorities and repetitions first, then the shortest gaps."""
    while len(keyframes) > MAX_KEYFRAMES:
        gaps = [0, *(b.time - a.time for a, b in pairwise(keyframes))]
        keys = [tuple(caption.key for caption in keyframe.captions) for keyframe in keyframes]
        rank = {
            index: (keyframe.priority - 3 * (keys[index] in keys[:index]), gaps[index])
            for index, keyframe in enumerate(keyframes[:-1])
            if index
        }
        del keyframes[min(rank, key=lambda index: rank[index])]
    return keyframes

"""Group claims into the few keyframes of an animation."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from itertools import pairwise
from typing import Final

from hasim.views.captions.claims import HINT, MINOR, RESULT, START_KEYS, STEP, Claim

MAX_KEYFRAMES: Final = 8
MINOR_MERGE_MS: Final = 300
"""The simulated time within which a minor claim shares a neighboring keyframe."""
LONG_GAP_MS: Final = 1000
"""The threshold for a long gap. A slower stop gets its own keyframe, and a hint's effect must follow sooner."""
MERGE_WINDOW_MS: Final = 3000
"""The simulated time within which similar claims are merged."""
MAX_SEPARATE_STARTS: Final = 3
"""The maximum number of consecutive starts that get separate keyframes."""


@dataclass(frozen=True, slots=True)
class Keyframe:
    """A group of claims that share one frame. The frame shows the state at the last claim."""

    claims: tuple[Claim, ...]

    @property
    def time(self) -> int:
        """The simulated time in milliseconds."""
        return self.claims[-1].time

    @property
    def step(self) -> int:
        """The index of the step."""
        return self.claims[-1].step

    @property
    def event_count(self) -> int | None:
        """The number of the step's events up to the keyframe, or None for the end of the step."""
        return self.claims[-1].event_count

    @property
    def priority(self) -> int:
        """The highest priority of the claims."""
        return max(claim.priority for claim in self.claims)


def select_keyframes(claims: Sequence[Claim]) -> list[Keyframe]:
    """Return the keyframes in chronological order."""
    return _limit_keyframes(_group_by_time(list(_drop_isolated_hints(_merge_similar(claims)))))


def _merge_similar(claims: Sequence[Claim]) -> list[Claim]:
    """Merge similar claims, but keep a few consecutive starts separate."""
    result: list[Claim] = []
    starts: list[Claim] = []
    for claim in claims:
        if claim.key in START_KEYS and claim.priority == RESULT:
            starts.append(claim)
            result.append(claim)
            continue
        if claim.priority > MINOR:
            result, starts = _merge_starts(result, starts), []
        window = MINOR_MERGE_MS if claim.priority <= MINOR else MERGE_WINDOW_MS
        near = [other for other in result if claim.time - other.time < window or other is result[-1]]
        similar = next((other for other in reversed(near) if other.merge(claim)), None)
        if similar is not None:
            result = [other for other in result if other is not similar]
        result.append((similar.merge(claim) if similar is not None else None) or claim)
    return _merge_starts(result, starts)


def _merge_starts(claims: list[Claim], starts: Sequence[Claim]) -> list[Claim]:
    """Replace a long run of starts with one claim per node, at the position of the last start."""
    if len(starts) <= MAX_SEPARATE_STARTS:
        return claims
    merged: dict[tuple[str, ...], Claim] = {}
    for claim in starts:
        old = merged.get((claim.key, *claim.nodes))
        merged[claim.key, *claim.nodes] = (old.merge(claim) if old is not None else None) or claim
    replacements = [
        replace(claim, time=starts[-1].time, step=starts[-1].step, event_count=starts[-1].event_count)
        for claim in merged.values()
    ]
    if len(replacements) > MAX_SEPARATE_STARTS:
        names = dict.fromkeys(name for claim in starts for name in claim.resources)
        nodes = sorted({node for claim in starts for node in claim.nodes})
        replacements = [
            replace(starts[-1], key="started", resources=tuple(names), nodes=tuple(nodes), is_spread=len(nodes) > 1)
        ]
    result: list[Claim] = []
    for claim in claims:
        if claim is starts[-1]:
            result += replacements
        elif not any(claim is other for other in starts):
            result.append(claim)
    return result


def _drop_isolated_hints(claims: Sequence[Claim]) -> Iterator[Claim]:
    """Drop hints that are not promptly followed by another claim. Keep them if there is no STEP or RESULT claim."""
    keep_all = not any(claim.priority in (STEP, RESULT) for claim in claims)
    for index, claim in enumerate(claims):
        following = next((other for other in claims[index + 1 :] if other.priority != HINT), None)
        has_consequence = following is not None and following.time - claim.time < LONG_GAP_MS
        if claim.priority != HINT or keep_all or has_consequence:
            yield claim


def _group_by_time(claims: Sequence[Claim]) -> list[Keyframe]:
    """Group simultaneous claims into keyframes. Minor claims are added to an adjacent keyframe or dropped."""
    keyframes: list[Keyframe] = []
    pending_stop: Claim | None = None
    for index, claim in enumerate(claims):
        last = keyframes[-1] if keyframes else None
        gap = claim.time - last.time if last is not None else LONG_GAP_MS
        if claim.priority > MINOR:
            pending_stop = None
            if last is not None and (gap < 50 or (last.priority <= MINOR and gap < MINOR_MERGE_MS)):
                major = tuple(other for other in last.claims if other.priority > MINOR)
                keyframes[-1] = Keyframe((*major, claim))
            else:
                keyframes.append(Keyframe((claim,)))
        elif claim.key:  # Show a stop only if it is slow or affects clients.
            pending_stop = claim
            next_time = claims[index + 1].time if index + 1 < len(claims) else claim.time
            if gap >= MINOR_MERGE_MS and next_time - claim.time >= LONG_GAP_MS and claims[index + 1].key:
                keyframes.append(Keyframe((claim,)))
                pending_stop = None
        elif last is not None and gap < MINOR_MERGE_MS:
            keyframes[-1] = Keyframe((*last.claims, claim))
        else:
            keyframes.append(Keyframe((pending_stop, claim) if pending_stop is not None else (claim,)))
            pending_stop = None
    return keyframes


def _limit_keyframes(keyframes: list[Keyframe]) -> list[Keyframe]:
    """Keep at most `MAX_KEYFRAMES`, dropping low-priority and repeated keyframes first, then closely spaced ones."""
    while len(keyframes) > MAX_KEYFRAMES:
        gaps = [0, *(b.time - a.time for a, b in pairwise(keyframes))]
        keys = [tuple(claim.key for claim in keyframe.claims) for keyframe in keyframes]
        rank = {
            index: (keyframe.priority - 3 * (keys[index] in keys[:index]), gaps[index])
            for index, keyframe in enumerate(keyframes[:-1])
            if index
        }
        del keyframes[min(rank, key=lambda index: rank[index])]
    return keyframes

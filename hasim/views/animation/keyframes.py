"""Group claims into the few keyframes of an animation."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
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
_SIMULTANEOUS_MS: Final = 50
"""The simulated time within which any claims share a keyframe."""
_REPETITION_PENALTY: Final = 3
"""The priority that a keyframe loses if an earlier one has the same message keys."""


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
    merged = _merge_similar(claims)
    relevant = list(_drop_isolated_hints(merged))
    return _limit_keyframes(_group_by_time(relevant))


def _merge_similar(claims: Sequence[Claim]) -> list[Claim]:
    """Merge similar claims, but keep a few consecutive starts separate."""
    result: list[Claim] = []
    starts: list[Claim] = []  # The current run of starts, which a minor claim does not interrupt.
    for claim in claims:
        # The starts of clones and fence devices have a lower priority, and are merged like any other claim.
        if claim.key in START_KEYS and claim.priority == RESULT:
            starts.append(claim)
            result.append(claim)
            continue
        if claim.priority > MINOR:  # This ends the run.
            result = _merge_starts(result, starts)
            starts = []
        result = _append_or_merge(result, claim)
    return _merge_starts(result, starts)


def _append_or_merge(claims: Sequence[Claim], claim: Claim) -> list[Claim]:
    """Return the claims followed by `claim`, which absorbs the last similar one that is recent or adjacent."""
    window = MINOR_MERGE_MS if claim.priority <= MINOR else MERGE_WINDOW_MS
    for earlier in reversed(claims):
        is_near = claim.time - earlier.time < window or earlier is claims[-1]
        if not is_near:
            continue
        merged = earlier.merge(claim)
        if merged:
            others = [other for other in claims if other is not earlier]
            return [*others, merged]
    return [*claims, claim]


def _merge_starts(claims: list[Claim], starts: Sequence[Claim]) -> list[Claim]:
    """Replace a long run of starts with one claim per node, at the position of the last start."""
    if len(starts) <= MAX_SEPARATE_STARTS:
        return claims
    result: list[Claim] = []
    for claim in claims:
        if claim is starts[-1]:
            result += _summarize_starts(starts)
        elif not any(claim is start for start in starts):
            result.append(claim)
    return result


def _summarize_starts(starts: Sequence[Claim]) -> list[Claim]:
    """Return one claim for each kind of start on each node or, if those are too many, one claim for all."""
    last = starts[-1]
    # The key of a claim is the kind of start, such as "restarted" or "moved".
    merged: dict[tuple[str, tuple[str, ...]], Claim] = {}
    for start in starts:
        group = (start.key, start.nodes)
        if group in merged:
            merged[group] = merged[group].merge(start) or start
        else:
            merged[group] = start
    if len(merged) <= MAX_SEPARATE_STARTS:
        return [claim.at_time_of(last) for claim in merged.values()]

    # There are too many groups, so only say what has started and on which nodes.
    names = dict.fromkeys(name for start in starts for name in start.resources)
    nodes = sorted({node for start in starts for node in start.nodes})
    return [replace(last, key="started", resources=tuple(names), nodes=tuple(nodes), is_spread=len(nodes) > 1)]


def _drop_isolated_hints(claims: Sequence[Claim]) -> Iterator[Claim]:
    """Drop the hints, such as a changed node attribute, that no other kind of claim follows promptly."""
    # If the cluster did nothing more notable, the hints are all there is to show.
    keep_all = not any(claim.priority in (STEP, RESULT) for claim in claims)
    for index, claim in enumerate(claims):
        next_non_hint = next((other for other in claims[index + 1 :] if other.priority != HINT), None)
        has_consequence = next_non_hint is not None and next_non_hint.time - claim.time < LONG_GAP_MS
        if claim.priority != HINT or keep_all or has_consequence:
            yield claim


def _group_by_time(claims: Sequence[Claim]) -> list[Keyframe]:
    """Group simultaneous claims into keyframes. Minor claims are added to an adjacent keyframe or dropped.

    A minor claim is either a stop, which is shown only if it is slow or affects clients, or a failed request of the
    client, which has no text.
    """
    keyframes: list[Keyframe] = []
    unshown_stop: Claim | None = None  # The last stop, which is held back in case a request fails after it.
    for index, claim in enumerate(claims):
        is_near_last = bool(keyframes) and claim.time - keyframes[-1].time < MINOR_MERGE_MS
        if claim.priority > MINOR:
            _add_major_claim(keyframes, claim)
            unshown_stop = None
        elif claim.key:  # A stop.
            if not is_near_last and _is_followed_by_pause(claims, index):
                keyframes.append(Keyframe((claim,)))
                unshown_stop = None
            else:
                unshown_stop = claim
        elif is_near_last:  # A failed request right after a keyframe joins it.
            keyframes[-1] = Keyframe((*keyframes[-1].claims, claim))
        elif unshown_stop is not None:  # A failed request after a stop is shown together with that stop.
            keyframes.append(Keyframe((unshown_stop, claim)))
            unshown_stop = None
        else:  # Any other failed request.
            keyframes.append(Keyframe((claim,)))
    return keyframes


def _add_major_claim(keyframes: list[Keyframe], claim: Claim) -> None:
    """Add a claim to the last keyframe if it follows closely, replacing any minor claims, or else start a new one."""
    if keyframes:
        last = keyframes[-1]
        window = MINOR_MERGE_MS if last.priority <= MINOR else _SIMULTANEOUS_MS
        if claim.time - last.time < window:
            major = [other for other in last.claims if other.priority > MINOR]
            keyframes[-1] = Keyframe((*major, claim))
            return
    keyframes.append(Keyframe((claim,)))


def _is_followed_by_pause(claims: Sequence[Claim], index: int) -> bool:
    """Return whether the claim after the one at `index` has a text and comes after a long gap."""
    if index + 1 == len(claims):
        return False
    following = claims[index + 1]
    return bool(following.key) and following.time - claims[index].time >= LONG_GAP_MS


def _limit_keyframes(keyframes: list[Keyframe]) -> list[Keyframe]:
    """Keep at most `MAX_KEYFRAMES`, dropping low-priority and repeated keyframes first, then closely spaced ones."""
    while len(keyframes) > MAX_KEYFRAMES:
        keys = [[claim.key for claim in keyframe.claims] for keyframe in keyframes]
        ranks: dict[int, tuple[int, int]] = {}
        for index in range(1, len(keyframes) - 1):  # The first and the last keyframe always stay.
            priority = keyframes[index].priority
            is_repetition = keys[index] in keys[:index]
            if is_repetition:
                priority -= _REPETITION_PENALTY
            gap = keyframes[index].time - keyframes[index - 1].time
            ranks[index] = (priority, gap)
        least_important = min(ranks, key=lambda index: ranks[index])
        del keyframes[least_important]
    return keyframes

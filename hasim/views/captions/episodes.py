"""Find the last episode of a narrative. An episode is a cause together with the cluster's reaction to it."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from typing import Final

from hasim.cluster.status.records import OperationStartRecord, TransitionEndRecord
from hasim.replay.steps import replay_snapshots
from hasim.views.captions.claims import CAUSE, START_KEYS, Claim
from hasim.views.captions.narrative import Narrative
from hasim.views.cluster_builder import build_cluster_view

RECOVERY_KEYS: Final = (*START_KEYS, "stops", "promoted", "failed.", "fenced", "reset")
"""The key prefixes of the reactions after which another cause begins a new episode."""
NETWORK_FAULT_KEYS: Final = ("fault.unplug", "fault.unreachable", "fault.host-down", "interface.down")


def find_last_episode(narrative: Narrative) -> Narrative:
    """Return the part of a narrative from the last cause that met a cluster at rest after an earlier reaction.

    The narrative itself is returned if it has only one episode.
    """
    start, has_reacted = 0, False
    for index, claim in enumerate(narrative.claims):
        if (
            has_reacted
            and _is_cause(narrative.claims[start:index], narrative.claims[index:])
            and _is_idle(narrative, claim)
        ):
            start, has_reacted = index, False
        elif claim.key.startswith(RECOVERY_KEYS) and not any(map(narrative.context.is_background, claim.resources)):
            has_reacted = True
    if not start:
        return narrative
    cause, steps = narrative.claims[start], narrative.steps
    before = steps[cause.step - 1].world if cause.step else narrative.before
    earlier = steps[cause.step].records[: (cause.event_count or 1) - 1]
    if ends := [count for count, record in enumerate(earlier, 1) if isinstance(record, TransitionEndRecord)]:
        before = replay_snapshots(before, steps[cause.step].input, ends[-1:]).get(ends[-1], before)
    claims = narrative.claims[start:]
    return replace(narrative, before=before, steps=steps[cause.step :], claims=claims, first=build_cluster_view(before))


def find_origin(episode: Narrative, narrative: Narrative) -> tuple[Claim | None, bool]:
    """Return the fault that preceded an episode that begins with an attribute change, and whether others came first.

    An attribute such as that of a ping resource only reports the fault, which a learner would miss as the cause.
    """
    is_abridged = episode is not narrative
    if not is_abridged or episode.claims[0].key != "attribute":
        return None, is_abridged
    earlier = replace(narrative, claims=narrative.claims[: -len(episode.claims)])
    origin = next((claim for claim in reversed(earlier.claims) if claim.priority == CAUSE), None)
    if origin is None or not origin.key.startswith(NETWORK_FAULT_KEYS):
        return None, True
    return origin, find_last_episode(earlier) is not earlier


def _is_cause(earlier: Sequence[Claim], rest: Sequence[Claim]) -> bool:
    """Return whether `rest` begins with an input, or with an episode's first attribute change that leads to a stop."""
    if rest[0].key != "attribute":
        return rest[0].priority == CAUSE
    following = next((claim.key for claim in rest if claim.key != "attribute"), "")
    return following == "stops" and all(claim.key != "attribute" for claim in earlier)


def _is_idle(narrative: Narrative, cause: Claim) -> bool:
    """Return whether the transition of the last operation before a cause had ended."""
    records = [record for step in narrative.steps[: cause.step] for record in step.records]
    records += narrative.steps[cause.step].records[: (cause.event_count or 1) - 1]
    marks = (record for record in reversed(records) if isinstance(record, OperationStartRecord | TransitionEndRecord))
    return not isinstance(next(marks, None), OperationStartRecord)

"""Decide which results lead a headline: the resources that the user acted on, and then a new primary."""

from collections.abc import Collection, Sequence
from itertools import groupby

from hasim.views.captions.claims import CAUSE, RESULT, Claim
from hasim.views.captions.narrative import Narrative


def find_subjects(causes: Sequence[Claim], narrative: Narrative) -> frozenset[str]:
    """Return the primitives of the last input or failure that names any, or else those that had a node fenced."""
    inputs = [claim for claim in causes if claim.resources and claim.priority == CAUSE]
    consequences = [claim for claim in causes if claim.resources and claim.priority > CAUSE]
    named = inputs or consequences
    if not named:
        return frozenset()
    return frozenset(member for name in named[-1].resources for member in narrative.context.list_members(name))


def rank_result(result: Claim, subjects: Collection[str]) -> tuple[bool, bool]:
    """Return a sort key that puts the results of the subjects first, and otherwise a promotion."""
    return not any(name in subjects for name in result.resources), result.key != "promoted"


def order_results(results: Sequence[Claim], subjects: Collection[str]) -> list[Claim]:
    """Reorder the ordinary results of resources by `rank_result`, but never past another result.

    Otherwise, a resource could seem to start on a node before that node joined.
    """
    ordered: list[Claim] = []
    for is_movable, run in groupby(results, key=lambda result: bool(result.resources) and result.priority == RESULT):
        neighbors = list(run)
        if is_movable:
            neighbors.sort(key=lambda result: rank_result(result, subjects))
        ordered += neighbors
    return ordered


def find_subject_result(results: Sequence[Claim], subjects: Collection[str]) -> Claim | None:
    """Return the first result about the subject, if there is only one subject."""
    if len(subjects) != 1:
        return None
    return next((result for result in results if any(name in subjects for name in result.resources)), None)

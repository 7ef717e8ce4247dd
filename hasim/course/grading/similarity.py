"""Find copies of an attempt, and attempts that are more alike than independent work usually is."""

from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Mapping
from difflib import SequenceMatcher
from itertools import combinations
from typing import Final, NamedTuple

from hasim.course.grading.autograde import SessionGrade

DEFAULT_SEEDS: Final = (None, 0, 1)
MAX_RARE_LEARNERS, MAX_RARE_FRACTION = 3, 0.15
"""A command that more learners share than both limits is evidence of the lesson, not of copying."""
MIN_SHARED_ACTIONS, MIN_RARE_ACTIONS, MIN_SHARED_FRACTION = 4, 2, 0.8


class SimilarPair(NamedTuple):
    """Two learners' attempts at a task, whether they have one random variant or one ID, and their shared actions."""

    task: str
    learner: str
    other: str
    same_seed: bool
    shared_actions: int
    same_id: bool


def find_similar_work(grades: Iterable[SessionGrade], ids: Mapping[tuple[str, str], set[str]]) -> list[SimilarPair]:
    """Compare attempts, of which there is at most one per learner and task. The strongest evidence comes first.

    `ids` has the random IDs of the work, by learner and task.
    """
    by_task = defaultdict(list)
    for grade in grades:
        by_task[grade.exercise].append(grade)
    pairs = (pair for attempts in by_task.values() for pair in _compare_attempts(attempts, ids))
    return sorted(pairs, key=lambda pair: (not pair.same_id, not pair.same_seed, -pair.shared_actions))


def _compare_attempts(attempts: list[SessionGrade], ids: Mapping[tuple[str, str], set[str]]) -> Iterator[SimilarPair]:
    """Yield the pairs of attempts at one task that have the same ID or random variant, or mostly the same actions."""
    worked = [attempt for attempt in attempts if attempt.actions]
    common_seeds = (*DEFAULT_SEEDS, *_find_assigned_seeds(worked))
    rare = _find_rare_actions(worked)
    with_ids = [(attempt, ids.get((attempt.learner, attempt.exercise), set())) for attempt in attempts]
    for (first, first_ids), (second, second_ids) in combinations(with_ids, 2):
        same_id = not first_ids.isdisjoint(second_ids)
        if not (same_id or (first.actions and second.actions)):
            continue
        same_seed = first.seed == second.seed and first.seed not in common_seeds
        both_saw_solution = first.uses_solution and second.uses_solution
        if not (same_id or same_seed):  # The actions alone must be unusual, and not from Show me.
            shared_rare = rare.intersection(first.actions, second.actions)
            if both_saw_solution or len(shared_rare) < MIN_RARE_ACTIONS:
                continue
        blocks = SequenceMatcher(None, first.actions, second.actions).get_matching_blocks()
        shared = sum(block.size for block in blocks)
        shorter = min(len(first.actions), len(second.actions))  # Padding a copy does not hide it.
        if same_id or same_seed or shared >= max(MIN_SHARED_ACTIONS, MIN_SHARED_FRACTION * shorter):
            yield SimilarPair(first.exercise, first.learner, second.learner, same_seed, shared, same_id)


def _find_assigned_seeds(attempts: list[SessionGrade]) -> list[int | None]:
    """Return the seeds that most of the class has, which were assigned rather than drawn at random."""
    counts = Counter(attempt.seed for attempt in attempts)
    return [seed for seed, count in counts.items() if count > max(MAX_RARE_LEARNERS, len(attempts) / 2)]


def _find_rare_actions(attempts: list[SessionGrade]) -> set[str]:
    """Return the actions that more than one learner, but only a few, have used."""
    limit = max(MAX_RARE_LEARNERS, MAX_RARE_FRACTION * len(attempts))
    uses = Counter(action for attempt in attempts for action in set(attempt.actions))
    return {action for action, count in uses.items() if 1 < count <= limit}

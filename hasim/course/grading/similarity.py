"""Find copies of an attempt, and attempts that are more alike than independent work usually is."""

from collections import Counter, defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping
from difflib import SequenceMatcher
from itertools import combinations
from typing import Final, NamedTuple

from hasim.course.grading.autograde import SessionGrade
from hasim.course.variants import TOOLS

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


class CommonStart(NamedTuple):
    """The `actions` that several attempts have from one notebook, which `origin` identifies."""

    origin: tuple[str, ...]
    actions: tuple[str, ...]
    earns_points: bool


Starts = Mapping[tuple[str, str], set[CommonStart]]
"""What each attempt has in common with others that have its random ID, by learner and task."""


def find_similar_work(grades: Iterable[SessionGrade], starts: Starts) -> list[SimilarPair]:
    """Compare attempts, of which there is at most one per learner and task. The strongest evidence comes first."""
    by_task = defaultdict(list)
    for grade in grades:
        by_task[grade.exercise].append(grade)
    pairs = (pair for attempts in by_task.values() for pair in _compare_attempts(attempts, starts))
    return sorted(pairs, key=lambda pair: (not pair.same_id, not pair.same_seed, -pair.shared_actions))


def _compare_attempts(attempts: list[SessionGrade], starts: Starts) -> Iterator[SimilarPair]:
    """Yield the pairs of attempts at one task that have the same ID or random variant, or mostly the same actions."""
    worked = [attempt for attempt in attempts if attempt.actions]
    common_seeds = (*DEFAULT_SEEDS, *_find_assigned_seeds(worked))
    rare = _find_rare_actions(worked)
    with_starts = [(attempt, starts.get((attempt.learner, attempt.exercise), set())) for attempt in attempts]
    for (first, first_starts), (second, second_starts) in combinations(with_starts, 2):
        common = first_starts & second_starts
        same_id = any(start.earns_points for start in common)
        # A common start without points may come from a handout. It explains its own actions, and the variant.
        handed_out = () if same_id else common
        actions, other_actions = _remove_start(first, handed_out), _remove_start(second, handed_out)
        if not (same_id or (actions and other_actions)):
            continue
        same_seed = first.seed == second.seed and first.seed not in common_seeds and not handed_out
        both_saw_solution = first.uses_solution and second.uses_solution
        has_origin = same_id or same_seed
        if not has_origin:  # The actions alone must be unusual, and not from Show me.
            shared_rare = rare.intersection(actions, other_actions)
            if both_saw_solution or len(shared_rare) < MIN_RARE_ACTIONS:
                continue
        blocks = SequenceMatcher(None, actions, other_actions).get_matching_blocks()
        shared = sum(block.size for block in blocks)
        shorter = min(len(actions), len(other_actions))  # Padding a copy does not hide it.
        if has_origin or shared >= max(MIN_SHARED_ACTIONS, MIN_SHARED_FRACTION * shorter):
            yield SimilarPair(first.exercise, first.learner, second.learner, same_seed, shared, same_id)


def _remove_start(attempt: SessionGrade, starts: Collection[CommonStart]) -> tuple[str, ...]:
    """Return the actions of an attempt that follow the longest of `starts` with which it begins."""
    counts = [len(start.actions) for start in starts if attempt.actions[: len(start.actions)] == start.actions]
    return attempt.actions[max(counts, default=0) :]


def _find_assigned_seeds(attempts: list[SessionGrade]) -> list[int | None]:
    """Return the seeds that most of the class has, which were assigned rather than drawn at random."""
    counts = Counter(attempt.seed for attempt in attempts)
    return [seed for seed, count in counts.items() if count > max(MAX_RARE_LEARNERS, len(attempts) / 2)]


def _find_rare_actions(attempts: list[SessionGrade]) -> set[str]:
    """Return the actions that more than one learner, but only a few, have used, and that are no usual answer."""
    limit = max(MAX_RARE_LEARNERS, MAX_RARE_FRACTION * len(attempts))
    uses = Counter(action for attempt in attempts for action in set(attempt.actions))
    rare = {action for action, count in uses.items() if 1 < count <= limit}
    rare.difference_update(action for attempt in attempts for action in attempt.sample_actions)
    for tools in TOOLS:
        usual = _find_usual_purposes(attempts, tools, limit)
        for attempt in attempts:
            for action, purpose in zip(attempt.actions, attempt.purposes, strict=False):
                if purpose in usual and _get_program(action) in set(TOOLS) - {tools}:
                    rare.discard(action)
    return rare


def _find_usual_purposes(attempts: list[SessionGrade], tools: str, limit: float) -> set[str]:
    """Return the purposes for which more than `limit` learners, or at least half of its users, have run a tool."""
    by_user = []
    for attempt in attempts:
        pairs = zip(attempt.actions, attempt.purposes, strict=False)
        if purposes := {purpose for action, purpose in pairs if purpose and _get_program(action) == tools}:
            by_user.append(purposes)
    uses = Counter(purpose for purposes in by_user for purpose in purposes)
    return {purpose for purpose, count in uses.items() if count > limit or count >= len(by_user) / 2}


def _get_program(action: str) -> str:
    """Return the program of an action such as "node1# sudo crm status"."""
    _, _, line = action.partition("# ")
    return line.removeprefix("sudo ").partition(" ")[0]

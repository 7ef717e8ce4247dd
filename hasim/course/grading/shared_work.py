"""Find what two learners' sessions with one random ID had in common before each went its own way."""

import json
from collections import defaultdict
from collections.abc import Iterator, Sequence
from itertools import combinations
from typing import NamedTuple

from hasim.course.grading.submitted_files import IdentifiedWork, LearnerSubmission
from hasim.course.learner.record import count_common_inputs, list_input_lines
from hasim.course.variants import omit_keys
from hasim.replay.files.autosave_journal import LEARNER_KEYS
from hasim.replay.log.inputs import AUTOSAVE_KEY


class SharedWork(NamedTuple):
    """The session file `text` of what some learners share. `origin` has its ID and the kernels that made it."""

    origin: tuple[str, ...]
    text: str


def find_shared_work(submissions: Sequence[LearnerSubmission]) -> list[set[SharedWork]]:
    """Return what each learner shares with any other."""
    holders = defaultdict(list)
    for index, submission in enumerate(submissions):
        for work in submission.identified:
            holders[work.exercise, work.id].append((index, work))
    shared: list[set[SharedWork]] = [set() for _ in submissions]
    for group in holders.values():
        for (first_index, first), (second_index, second) in combinations(group, 2):
            if first_index != second_index:
                common = _cut_common_part(first, second)
                shared[first_index].add(common)
                shared[second_index].add(common)
    return shared


def _cut_common_part(first: IdentifiedWork, second: IdentifiedWork) -> SharedWork:
    origin = (first.id, *sorted(first.starts.keys() & second.starts.keys()))
    if first.is_frozen and first.text == second.text:
        return SharedWork(origin, first.text)
    # Two learners can type the same inputs after a handout's, but not in the same kernel.
    count = min([count_common_inputs(first.text, second.text), *_list_own_starts(first, second)])
    header = json.loads(first.text.lstrip().partition("\n")[0])
    lines = [json.dumps(omit_keys(header, *LEARNER_KEYS, AUTOSAVE_KEY)), *list_input_lines(first.text)[:count]]
    return SharedWork(origin, "\n".join(lines) + "\n")


def _list_own_starts(first: IdentifiedWork, second: IdentifiedWork) -> Iterator[int]:
    """Yield the number of inputs after which each kernel began that has worked on only one of two sessions."""
    starts = {**first.starts, **second.starts}
    return (starts[writer] for writer in first.starts.keys() ^ second.starts.keys())

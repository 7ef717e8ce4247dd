"""Compare the points of two runs, following each learner by their ID."""

import re
from collections import defaultdict
from collections.abc import Callable, Hashable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace

from hasim.course.grading.file_names import CANVAS, MOODLE, split_words
from hasim.course.grading.gradebook import LearnerGrades, compute_total, list_counted_grades, sum_points
from hasim.course.grading.roster import RosterEntry
from hasim.i18n import translate

_NAMESAKE_SUFFIX = re.compile(r" \(([^()]*)\)\Z")
_BLANK = "-"


@dataclass(frozen=True, slots=True)
class Scores:
    """A learner's points by task, with the `RosterEntry.ids` and the names under which they were graded before."""

    name: str
    ids: Mapping[str, str] = field(default_factory=dict)
    points: Mapping[str, float] = field(default_factory=dict)
    total: float | None = None
    maximum: float = 0
    former_names: Sequence[str] = ()


def build_scores(learner: LearnerGrades, ids: Mapping[str, str], max_points: Mapping[str, int]) -> Scores:
    """Return the points that count for a learner."""
    counted = list_counted_grades(learner, max_points)
    points = {task: grade.points for task, grade in counted.items()}
    return Scores(learner.name, ids, points, compute_total(learner, counted), sum_points(max_points))


def match_learners(earlier: Sequence[Scores], later: Sequence[Scores]) -> dict[int, int]:
    """Return the index in `later` for each index in `earlier` that has one. A name counts only if no ID differs."""
    matches = _match_ids(earlier, later)
    spellings: list[Callable[[Scores], Iterable[Hashable]]] = [lambda each: [each.name], _list_spellings]
    for spell in spellings:
        by_spelling = defaultdict(set)
        for index in set(range(len(later))).difference(matches.values()):
            for spelling in spell(later[index]):
                by_spelling[spelling].add(index)
        for old_index, old in enumerate(earlier):
            found = {index for spelling in spell(old) for index in by_spelling[spelling]}.difference(matches.values())
            ranks = [(_rank_namesake(old, later[index]), index) for index in found if not _differ(old, later[index])]
            if ranks and old_index not in matches:
                _, matches[old_index] = min(ranks)
    return matches


def _match_ids(earlier: Sequence[Scores], later: Sequence[Scores]) -> dict[int, int]:
    old_indexes, new_indexes = _index_ids(earlier), _index_ids(later)
    matches: dict[int, int] = {}
    for kind in dict.fromkeys(kind for kind, _ in new_indexes):
        for index, learner in enumerate(later):
            key = kind, learner.ids.get(kind, "")
            if len(old_indexes.get(key, ())) == len(new_indexes.get(key, ())) == 1 and index not in matches.values():
                matches.setdefault(old_indexes[key][0], index)
    return matches


def _index_ids(learners: Sequence[Scores]) -> dict[tuple[str, str], list[int]]:
    indexes = defaultdict(list)
    for index, learner in enumerate(learners):
        for key in learner.ids.items():
            indexes[key].append(index)
    return indexes


def _differ(old: Scores, new: Scores) -> bool:
    return any(new.ids.get(kind, value) != value for kind, value in old.ids.items())


def _list_spellings(learner: Scores) -> set[tuple[str, ...]]:
    """Return a name's words in any order. Without a roster, a learner may have been named after their login."""
    texts = [_NAMESAKE_SUFFIX.sub("", learner.name), *(value for value in learner.ids.values() if not value.isdigit())]
    return {tuple(sorted(split_words(text))) for text in texts} - {()}


def _rank_namesake(old: Scores, new: Scores) -> tuple[bool, bool, bool, float]:
    """Prefer the login in the name, and then the same points. In doubt, assume the fall, which is then reported."""
    logins = {login.casefold().lstrip("0") for login in _NAMESAKE_SUFFIX.findall(old.name)}
    return logins.isdisjoint(new.ids.values()), old.points != new.points, new.total is None, new.total or 0


def add_former_names(later: Sequence[Scores], earlier: Sequence[Scores]) -> list[Scores]:
    """Return `later` with the other names that each ID has had."""
    learners = list(later)
    for old_index, index in _match_ids(earlier, later).items():
        old = earlier[old_index]
        names = dict.fromkeys([*old.former_names, _NAMESAKE_SUFFIX.sub("", old.name)])
        names.pop(_NAMESAKE_SUFFIX.sub("", later[index].name), None)
        learners[index] = replace(later[index], former_names=list(names))
    return learners


def add_aliases(entries: Sequence[RosterEntry], earlier: Sequence[Scores]) -> list[RosterEntry]:
    """Return the entries with their former names, which the files of an earlier download still have."""
    taken = {name for entry in entries for name in entry.names}
    learners = add_former_names([Scores(entry.label, entry.ids) for entry in entries], earlier)
    extended = []
    for entry, learner in zip(entries, learners, strict=True):
        # In any other roster, a name that has moved to another ID may be a correction.
        is_export = entry.user[0] in (CANVAS, MOODLE)
        aliases = [name for name in learner.former_names if is_export or name not in taken]
        extended.append(replace(entry, names=(*entry.names, *aliases)))
    return extended


def describe_falls(
    earlier: Sequence[Scores], later: Sequence[Scores], renamed: Mapping[str, str], lang: str
) -> dict[int, str]:
    """Say which points would fall or vanish, by index in `earlier`. `renamed` has the present id of earlier tasks."""
    matches = match_learners(earlier, later)
    lines = {}
    for index, old in enumerate(earlier):
        new = later[matches[index]] if index in matches else Scores("")
        pairs = {translate("grade.total", lang): (old.total, new.total)}
        pairs |= {task: (points, new.points.get(renamed.get(task, task))) for task, points in old.points.items()}
        falls = [
            f"{task} {_format_points(before)} -> {_format_points(after)}"
            for task, (before, after) in pairs.items()
            if before is not None and (after is None or after < before)
        ]
        if falls:
            key = "regrade.falls" if index in matches else "regrade.gone"
            lines[index] = translate(key, lang, name=new.name or old.name, points=", ".join(falls))
    return lines


def describe_changed_totals(earlier: Sequence[Scores], later: Sequence[Scores], lang: str) -> str:
    """Say how many totals have changed, and whose. Another maximum makes another grade of the same total."""
    matches = match_learners(earlier, later)
    before = {index: earlier[old_index] for old_index, index in matches.items()}
    pairs = [(before.get(index, Scores("")), new) for index, new in enumerate(later)]
    pairs += [(old, Scores(old.name)) for index, old in enumerate(earlier) if index not in matches]
    changes = [
        f"{new.name} ({_format_total(old)} -> {_format_total(new)})"
        for old, new in pairs
        if _format_total(old) != _format_total(new)
    ]
    if not changes:
        return translate("regrade.unchanged", lang)
    return translate("regrade.changed", lang, count=len(changes), names="; ".join(changes))


def _format_total(learner: Scores) -> str:
    return _BLANK if learner.total is None else f"{learner.total:g}/{learner.maximum:g}"


def _format_points(points: float | None) -> str:
    return _BLANK if points is None else f"{points:g}"

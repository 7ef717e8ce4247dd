"""Finds the session files that each learner has handed in, in the folders that `hasim grade` is given."""

from __future__ import annotations

import errno
import json
import os
from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass
from glob import glob
from itertools import takewhile
from pathlib import Path

from hasim.i18n import translate

SESSION_SUFFIX = ".jsonl"
LESSONS_FOLDER = "hasim-lessons"
"""The folder in a learner's home to which the lessons are copied."""
MAX_FILES = 500
"""The greatest number of files of one learner that are read; all lessons leave about a hundred."""
MAX_HEADER_BYTES = 1_000_000
"""The greatest number of bytes of a file's first line that are read to find its exercise."""
IGNORED = (".ipynb_checkpoints", "lost+found")


@dataclass(frozen=True, slots=True)
class LearnerSubmission:
    """The session files of one learner, and remarks about problems with finding them."""

    learner: str
    files: tuple[Path, ...] = ()
    remarks: tuple[str, ...] = ()


def find_submissions(given: Sequence[str], lang: str = "en") -> list[LearnerSubmission]:
    """The submission of each learner, sorted by name, including learners without files.

    A single folder is that of a class: each folder or file in it belongs to one learner. Of several, such as
    ``/home/*/hasim-lessons``, each belongs to one learner. Raises OSError for one that does not exist.
    """
    paths = list(dict.fromkeys(path for each in given for path in _expand_pattern(each)))
    if len(paths) == 1 and paths[0].is_dir() and paths[0].name != LESSONS_FOLDER:
        found: dict[str, list[Path]] = {}
        for path in paths[0].iterdir():
            if (
                not path.name.startswith(".")
                and path.name not in IGNORED
                and (path.is_dir() or path.suffix == SESSION_SUFFIX)
            ):
                found.setdefault(_strip_suffix(path.name), []).append(path)
        return [_collect_files(name, found[name], lang) for name in sorted(found)]
    class_, end = _split_common_parts(paths)
    rest = len(class_.parts), len(end.parts)
    names = {_strip_suffix("/".join(path.parts[rest[0] : len(path.parts) - rest[1]])): path for path in paths}
    learners = [_collect_files(name, [path], lang) for name, path in names.items()]
    return sorted((*learners, *_find_missing_learners(class_, end, names, lang)), key=lambda each: each.learner)


def _expand_pattern(given: str) -> list[Path]:
    """The paths that match: not every shell expands a pattern, and none does if nothing matches."""
    found = [given] if os.path.lexists(given) else sorted(glob(given))
    if not found:
        raise FileNotFoundError(errno.ENOENT, os.strerror(errno.ENOENT), given)
    return [Path(os.path.abspath(path)) for path in found]


def _strip_suffix(name: str) -> str:
    return name.removesuffix(SESSION_SUFFIX).removesuffix(".hasim")


def _split_common_parts(paths: Sequence[Path]) -> tuple[Path, Path]:
    """The parts of the paths before and after the learners' names."""
    parts = [path.parts for path in paths]
    shortest = min(map(len, parts))
    if len(paths) == 1:
        return paths[0].parent.parent, Path(paths[0].name)
    before = _find_common_prefix(parts, shortest - 1)
    behind = _find_common_prefix([each[::-1] for each in parts], shortest - len(before) - 1)
    return Path(*before), Path(*behind[::-1])


def _find_common_prefix(rows: Sequence[tuple[str, ...]], most: int) -> tuple[str, ...]:
    """The common beginning of all rows, at most `most` parts."""
    same = takewhile(lambda column: len(set(column)) == 1, zip(*rows, strict=False))
    return tuple(column[0] for column in same)[:most]


def _find_missing_learners(class_: Path, end: Path, names: Collection[str], lang: str) -> list[LearnerSubmission]:
    """Learners beside the given ones whose folder does not exist, or cannot be read."""
    if not end.parts:
        return []
    found = []
    for path in class_.iterdir():
        if path.name in names or path.name.startswith(".") or path.name in IGNORED or not path.is_dir():
            continue
        try:
            (path / end).stat()  # a folder that exists but was not given is ignored
        except FileNotFoundError:
            found.append(LearnerSubmission(path.name))
        except OSError as error:
            found.append(
                LearnerSubmission(path.name, (), (translate("grade.unreadable", lang, reason=error.strerror),))
            )
    return found


def _collect_files(learner: str, places: Iterable[Path], lang: str) -> LearnerSubmission:
    """The session files at these places. A folder that cannot be read leads to a remark."""
    files: list[Path] = []
    remarks: list[str] = []

    def closed(error: OSError) -> None:
        reason = f"{error.strerror} ({Path(str(error.filename)).name})"
        remarks.append(translate("grade.unreadable", lang, reason=reason))

    for place in places:
        if not place.is_dir():
            files.append(place)
            continue
        for folder, inner, names in os.walk(place, onerror=closed):
            inner[:] = sorted(name for name in inner if name not in IGNORED)
            files += [Path(folder, name) for name in sorted(names) if name.endswith(SESSION_SUFFIX)]
            if len(files) > MAX_FILES:
                remarks.append(translate("grade.many", lang, count=MAX_FILES))
                break
    return LearnerSubmission(learner, tuple(files[:MAX_FILES]), tuple(remarks))


def read_exercise_name(path: Path) -> str | None:
    """The exercise in the head of a session file, "" if it has none; None if the first line is not a valid head."""
    try:
        if not path.is_file():
            return None
        with path.open("rb") as file:
            head = json.loads(file.readline(MAX_HEADER_BYTES))
    except (OSError, ValueError, RecursionError):
        return None
    name = head.get("exercise", "") if isinstance(head, dict) and "hasim" in head else None
    return name if isinstance(name, str) else None

"""Find each learner's session files in the folders passed to ``hasim grade``."""

from __future__ import annotations

import errno
import json
import os
from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass
from glob import glob
from itertools import takewhile
from pathlib import Path

from hasim.course.spaced_repetition import LOG_FILE
from hasim.i18n import translate

SESSION_SUFFIX = ".jsonl"
LESSONS_FOLDER = "hasim-lessons"
"""The lesson folder in a learner's home directory."""
MAX_FILES = 500
"""The file limit per learner. The full course produces about 100 files."""
MAX_FOLDERS, MAX_DEPTH = 20_000, 20
"""The maximum number and depth of the folders that are searched per learner."""
MAX_HEADER_BYTES = 1_000_000
"""The read limit for a session file's header line."""
IGNORED = (".ipynb_checkpoints", "lost+found")


@dataclass(frozen=True, slots=True)
class LearnerSubmission:
    """A learner's session files, and any problems in collecting them."""

    learner: str
    files: tuple[Path, ...] = ()
    remarks: tuple[str, ...] = ()


def find_submissions(patterns: Sequence[str], lang: str = "en") -> list[LearnerSubmission]:
    """Return one submission per learner, sorted by name, including learners without files.

    A single folder is a class folder with one entry per learner. With several paths, such as
    ``/home/*/hasim-lessons``, each belongs to one learner. Raises OSError for a missing path.
    """
    paths = list(dict.fromkeys(path for item in patterns for path in _expand_pattern(item)))
    if len(paths) == 1 and paths[0].is_dir() and paths[0].name != LESSONS_FOLDER:
        by_learner: dict[str, list[Path]] = {}
        for path in paths[0].iterdir():
            if (
                not path.name.startswith(".")
                and path.name not in IGNORED
                and (os.path.isdir(path) or path.suffix == SESSION_SUFFIX)
            ):
                by_learner.setdefault(_strip_suffix(path.name), []).append(path)
        return [_collect_files(name, by_learner[name], lang) for name in sorted(by_learner)]
    prefix, suffix = _split_common_parts(paths)
    lengths = len(prefix.parts), len(suffix.parts)
    names = {_strip_suffix("/".join(path.parts[lengths[0] : len(path.parts) - lengths[1]])): path for path in paths}
    learners = [_collect_files(name, [path], lang) for name, path in names.items()]
    return sorted((*learners, *_find_missing_learners(prefix, suffix, names, lang)), key=lambda item: item.learner)


def _expand_pattern(pattern: str) -> list[Path]:
    """Expand a glob pattern, since not every shell does."""
    matches = [pattern] if os.path.lexists(pattern) else sorted(glob(pattern))
    if not matches:
        raise FileNotFoundError(errno.ENOENT, os.strerror(errno.ENOENT), pattern)
    return [Path(os.path.abspath(path)) for path in matches]


def _strip_suffix(name: str) -> str:
    return name.removesuffix(SESSION_SUFFIX).removesuffix(".hasim")


def _split_common_parts(paths: Sequence[Path]) -> tuple[Path, Path]:
    """Return the common path prefix and suffix around the learner names."""
    parts = [path.parts for path in paths]
    shortest = min(map(len, parts))
    if len(paths) == 1:
        return paths[0].parent.parent, Path(paths[0].name)
    prefix = _find_common_prefix(parts, shortest - 1)
    suffix = _find_common_prefix([path_parts[::-1] for path_parts in parts], shortest - len(prefix) - 1)
    return Path(*prefix), Path(*suffix[::-1])


def _find_common_prefix(rows: Sequence[tuple[str, ...]], max_length: int) -> tuple[str, ...]:
    """Return the common prefix of the rows, up to `max_length` parts."""
    shared = takewhile(lambda column: len(set(column)) == 1, zip(*rows, strict=False))
    return tuple(column[0] for column in shared)[:max_length]


def _find_missing_learners(prefix: Path, suffix: Path, names: Collection[str], lang: str) -> list[LearnerSubmission]:
    """List the learners under `prefix` whose lesson folder is missing or unreadable."""
    if not suffix.parts:
        return []
    missing = []
    for path in prefix.iterdir():
        if path.name in names or path.name.startswith(".") or path.name in IGNORED or not os.path.isdir(path):
            continue
        try:
            (path / suffix).stat()  # Existing folders that were not requested are skipped.
        except FileNotFoundError:
            missing.append(LearnerSubmission(path.name))
        except OSError as error:
            missing.append(
                LearnerSubmission(path.name, (), (translate("grade.unreadable", lang, reason=error.strerror),))
            )
    return missing


def _collect_files(learner: str, paths: Iterable[Path], lang: str) -> LearnerSubmission:
    """Collect the session files under `paths`, adding a remark for each unreadable folder."""
    files: list[Path] = []
    remarks: list[str] = []

    def closed(error: OSError) -> None:
        reason = f"{error.strerror} ({Path(str(error.filename)).name})"
        remarks.append(translate("grade.unreadable", lang, reason=reason))

    for path in paths:
        if not os.path.isdir(path):
            files.append(path)
            continue
        is_truncated = False
        for count, (folder, subfolders, names) in enumerate(os.walk(path, onerror=closed), 1):
            subfolders[:] = sorted(name for name in subfolders if name not in IGNORED)
            files += [
                Path(folder, name) for name in sorted(names) if name.endswith(SESSION_SUFFIX) and name != LOG_FILE
            ]
            if subfolders and (count >= MAX_FOLDERS or len(Path(folder).parts) - len(path.parts) >= MAX_DEPTH):
                subfolders.clear()
                remarks += [] if is_truncated else [translate("grade.too-many-folders", lang)]
                is_truncated = True
            if len(files) > MAX_FILES:
                remarks.append(translate("grade.too-many-files", lang, count=MAX_FILES))
                break
    return LearnerSubmission(learner, tuple(files[:MAX_FILES]), tuple(remarks))


def read_exercise_name(path: Path) -> str | None:
    """Return the exercise id from a session header: "" if absent, None if the header is invalid."""
    try:
        if not path.is_file():
            return None
        with path.open("rb") as file:
            header = json.loads(file.readline(MAX_HEADER_BYTES))
    except (OSError, ValueError, RecursionError):
        return None
    name = header.get("exercise", "") if isinstance(header, dict) and "hasim" in header else None
    return name if isinstance(name, str) else None

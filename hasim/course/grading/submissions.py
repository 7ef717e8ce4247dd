"""Assign the files, folders and archives that are passed to ``hasim grade`` to learners."""

from __future__ import annotations

import errno
import os
import re
from collections import Counter
from collections.abc import Callable, Collection, Sequence
from contextlib import suppress
from glob import glob
from itertools import takewhile
from pathlib import Path, PurePath
from zipfile import ZipInfo

from hasim.course.grading.submitted_files import (
    ARCHIVE_SUFFIX,
    IGNORED,
    LearnerSubmission,
    SubmissionReader,
    escapes_archive,
    get_file_kind,
    open_archive,
    split_entry_name,
)
from hasim.host_files import HIDDEN_FOLDER
from hasim.i18n import translate

LESSONS_FOLDER = "hasim-lessons"
"""The lesson folder in a learner's home directory, and in the archive that "Download my work" makes."""
CANVAS_NAME = re.compile(r"(?P<name>[^_/]*)_(?:LATE_|late_)?(?P<id>[1-9]\d*)_(?:\d+_|text\.html|link\.html)")
MOODLE_NAME = re.compile(r"(?P<name>.*?)_(?P<id>\d+)_assignsubmission_")
LMS_NAMES = (CANVAS_NAME, MOODLE_NAME)
"""How learning management systems name the files and folders in a download of all submissions."""
SkipHandler = Callable[[Path], None]


class _ClassReader:
    """A reader for each learner of one class folder or archive."""

    def __init__(self, lang: str) -> None:
        self._lang = lang
        self._readers: dict[tuple[str, str], SubmissionReader] = {}

    def get_reader(self, name: str) -> SubmissionReader:
        """Return the reader for the learner who owns the top-level file or folder with this name.

        For example, "ann", "ann.ipynb", and "ann.hasim.jsonl" all belong to the learner "ann".
        """
        if match := _match_lms_name(name):
            lms_id = match["id"]  # The learner's number in the learning management system.
            learner = match["name"] or lms_id
        else:
            lms_id = ""
            stem = name
            if suffix := get_file_kind(name):
                stem, *_ = re.split(re.escape(suffix), name, flags=re.IGNORECASE)
            learner = stem.removesuffix(".hasim")
        new_reader = SubmissionReader(LearnerSubmission(learner, lms_id), self._lang)
        reader = self._readers.setdefault((learner, lms_id), new_reader)
        # Only Moodle's names are unmistakable. "lesson_1_2023_lee.ipynb" merely looks like one from Canvas.
        reader.submission.sources.add(f"{learner} ({lms_id})" if match and match.re is MOODLE_NAME else name)
        return reader

    def list_submissions(self) -> list[LearnerSubmission]:
        """Return the submissions. Learners who have the same name are told apart by their numbers."""
        counts = Counter(name for name, _ in self._readers)
        for (name, lms_id), reader in self._readers.items():
            reader.submission.learner = f"{name} ({lms_id})" if lms_id and counts[name] > 1 else name
        return [reader.finish() for reader in self._readers.values()]


def find_submissions(
    patterns: Sequence[str], lang: str = "en", *, exclude: str = "", on_skip: SkipHandler = lambda path: None
) -> list[LearnerSubmission]:
    """Return one submission per learner, sorted by name, including learners without files.

    A single folder or zip archive holds a class, with one entry per learner. With several paths, such as
    ``/home/*/hasim-lessons``, each belongs to one learner, unless all are downloads from Moodle or Canvas. `exclude`
    is an instructor's file in the class folder. `on_skip` receives each other file that belongs to no learner.
    Raises OSError for a missing path or an unreadable class archive.
    """
    paths = list(dict.fromkeys(path for item in patterns for path in _expand_pattern(item)))
    by_name: dict[str, LearnerSubmission] = {}
    for submission in _read_paths(paths, lang, exclude, on_skip):
        if submission.learner in by_name:
            by_name[submission.learner].extend(submission)
        else:
            by_name[submission.learner] = submission
    return [by_name[name] for name in sorted(by_name)]


def list_omitted_submissions(patterns: Sequence[str]) -> list[Path]:
    """Return the submissions beside the learners' files that were given, such as a zip file beside ``*.ipynb``."""
    paths = {path for item in patterns for path in _expand_pattern(item)}
    is_single = len(paths) == 1
    folders = {path.parent for path in paths if path.is_file() and not _is_class_archive(path, is_only=is_single)}
    neighbors = [path for folder in folders for path in folder.glob("*") if path not in paths]
    return [path for path in neighbors if _is_learner_entry(path.name, os.path.isdir(path))]


def flag_missing_submissions(
    submissions: Sequence[LearnerSubmission], skipped: Collection[PurePath], lang: str
) -> None:
    """Leave the totals of the learners without a file blank, if there is a file that belongs to no learner.

    Such a file was either `skipped`, or matches nobody on the roster. Its name proves nothing about its owner.
    """
    has_unmatched = any(not (submission.is_on_roster or submission.is_empty) for submission in submissions)
    if not (skipped or has_unmatched):
        return
    for submission in submissions:
        if submission.is_empty:
            submission.remarks.append(translate("grade.unassigned", lang))


def _read_paths(paths: Sequence[Path], lang: str, exclude: str, on_skip: SkipHandler) -> list[LearnerSubmission]:
    """Read class archives, a class folder, a single file, or one path per learner. A learner may occur twice."""
    is_single = len(paths) == 1
    if all(_is_class_archive(path, is_only=is_single) for path in paths):
        return [submission for path in paths for submission in _read_class_archive(path, lang, on_skip)]
    first = paths[0]
    if is_single and not first.is_dir():  # A single file.
        learners = _ClassReader(lang)
        learners.get_reader(first.name).read_path(first)
        return learners.list_submissions()
    if is_single and first.name != LESSONS_FOLDER:  # A class folder, as opposed to one learner's lessons.
        return _read_class_folder(first, lang, exclude, on_skip)
    return _read_learner_paths(paths, lang)


def _read_class_folder(folder: Path, lang: str, exclude: str, on_skip: SkipHandler) -> list[LearnerSubmission]:
    """Return one submission for each learner who has a file or a subfolder in a folder."""
    learners = _ClassReader(lang)
    excluded_path = os.path.abspath(exclude) if exclude else ""
    for path in sorted(folder.iterdir()):
        is_folder = os.path.isdir(path) or os.path.islink(path)
        if str(path) == excluded_path:
            continue
        if _is_learner_entry(path.name, is_folder):
            learners.get_reader(path.name).read_path(path)
        elif _may_be_submitted(path.name):
            on_skip(path)
    return learners.list_submissions()


def _read_learner_paths(paths: Sequence[Path], lang: str) -> list[LearnerSubmission]:
    """Read one path per learner, whose name is the part in which the paths differ.

    For /home/ann/hasim-lessons and /home/bob/hasim-lessons, the names are "ann" and "bob".
    """
    prefix, suffix = _split_common_parts(paths)
    by_name = {}
    for path in paths:
        suffix_start = len(path.parts) - len(suffix.parts)
        own_parts = path.parts[len(prefix.parts) : suffix_start]
        by_name["/".join(own_parts)] = path
    learners = _ClassReader(lang)
    for name, path in by_name.items():
        # A folder between the learner's own and the path may be a link, which the reader reports instead of following.
        inner_folders = path.parents[: len(suffix.parts[1:])]
        link = next((folder for folder in inner_folders if os.path.islink(folder)), None)
        reader = learners.get_reader(name)
        reader.submission.is_workspace = LESSONS_FOLDER in suffix.parts
        reader.read_path(link or path)
    if suffix.parts:
        _add_files_elsewhere(learners, prefix, suffix, by_name, lang)
    return learners.list_submissions()


def _match_lms_name(name: str) -> re.Match[str] | None:
    return next(filter(None, (pattern.match(name) for pattern in LMS_NAMES)), None)


def _is_learner_entry(name: str, is_folder: bool) -> bool:
    """Return whether an entry at the top of a class folder or archive is a learner's."""
    is_hidden = name.startswith(".") or name in IGNORED
    return not is_hidden and bool(is_folder or get_file_kind(name) or _match_lms_name(name))


def _may_be_submitted(name: str) -> bool:
    """Return whether a person may have submitted an entry, as opposed to a program that leaves hidden files."""
    return bool(get_file_kind(name)) or not (name.startswith(".") or name in IGNORED)


def _is_class_archive(path: Path, *, is_only: bool) -> bool:
    """Return whether a path is a zip archive of a whole class, rather than of one learner.

    The only path given is assumed to be one, unless it holds just a learner's lesson folder. Any other must have
    entries that Moodle or Canvas has named.
    """
    if get_file_kind(path.name) != ARCHIVE_SUFFIX or not path.is_file() or _match_lms_name(path.name):
        return False
    if is_only or not path.is_symlink():
        with suppress(OSError), open_archive(path, "en") as archive:
            names = {entry.filename.partition("/")[0] for entry in archive.infolist() if not escapes_archive(entry)}
            if is_only:
                return names.difference(IGNORED) != {LESSONS_FOLDER}
            return any(map(_match_lms_name, names))
    return is_only


def _read_class_archive(path: Path, lang: str, on_skip: SkipHandler) -> list[LearnerSubmission]:
    """Return one submission for each learner who has a file or a folder in a zip archive."""
    learners = _ClassReader(lang)
    with open_archive(path, lang) as archive:
        entries = [(split_entry_name(entry), entry) for entry in archive.infolist()]
        entries = [(parts, entry) for parts, entry in entries if parts and parts[0] not in IGNORED]
        depth = 1 if _has_wrapping_folder(entries) else 0  # The index of the learner's name in a path.
        for parts, entry in entries:
            is_escaping = escapes_archive(entry)
            # A path such as "../x" or "/x" names no learner, so the reader reports it under the archive's name.
            if is_escaping and not entry.filename[0].isalnum():
                learners.get_reader(path.name).read_entries(archive, [entry], path)
            elif len(parts) > depth:
                name = parts[depth]
                is_folder = len(parts) > depth + 1 or entry.is_dir()
                if is_escaping or _is_learner_entry(name, is_folder):
                    learners.get_reader(name).read_entries(archive, [entry], path)
                elif _may_be_submitted(name):
                    on_skip(path.joinpath(*parts))
    submissions = learners.list_submissions()
    for submission in submissions:
        submission.files.append(path)
    return submissions


def _has_wrapping_folder(entries: Sequence[tuple[list[str], ZipInfo]]) -> bool:
    """Return whether all entries are in one folder that is not a learner's, as after compressing a class folder."""
    top_folders = set()
    for parts, entry in entries:
        if escapes_archive(entry):
            continue
        if len(parts) == 1 and not entry.is_dir():  # A file at the top level.
            return False
        top_folders.add(parts[0])
    return len(top_folders) == 1 and not _match_lms_name(top_folders.pop())


def _expand_pattern(pattern: str) -> list[Path]:
    """Expand a glob pattern, since not every shell does."""
    matches = [pattern] if os.path.lexists(pattern) else sorted(glob(pattern))
    if not matches:
        raise FileNotFoundError(errno.ENOENT, os.strerror(errno.ENOENT), pattern)
    return [Path(os.path.abspath(path)) for path in matches]


def _split_common_parts(paths: Sequence[Path]) -> tuple[Path, Path]:
    """Return the common path prefix and suffix around the learner names.

    For /home/ann/hasim-lessons and /home/bob/hasim-lessons, or for either alone, they are /home and hasim-lessons.
    """
    if len(paths) == 1:
        return paths[0].parent.parent, Path(paths[0].name)
    parts = [path.parts for path in paths]
    max_length = min(map(len, parts)) - 1  # At least one part remains for the name.
    prefix = _find_common_prefix(parts, max_length)
    reversed_parts = [path_parts[::-1] for path_parts in parts]
    reversed_suffix = _find_common_prefix(reversed_parts, max_length - len(prefix))
    return Path(*prefix), Path(*reversed(reversed_suffix))


def _find_common_prefix(rows: Sequence[tuple[str, ...]], max_length: int) -> tuple[str, ...]:
    """Return the common prefix of the rows, up to `max_length` parts."""
    shared = takewhile(lambda column: len(set(column)) == 1, zip(*rows, strict=False))
    return tuple(column[0] for column in shared)[:max_length]


def _add_files_elsewhere(learners: _ClassReader, prefix: Path, suffix: Path, names: Collection[str], lang: str) -> None:
    """Add the learners under `prefix` who have no file in their lesson folder, with a remark if they have another.

    A lesson folder is ``prefix/NAME/suffix``, such as /home/ann/hasim-lessons. `names` are the learners already read.
    """
    for path in prefix.iterdir():
        is_folder = os.path.isdir(path)
        is_unrequested = path.name not in names and os.path.exists(path / suffix)
        if is_unrequested or not _is_learner_entry(path.name, is_folder):
            continue
        submission = learners.get_reader(path.name).submission
        was_found = submission.files or not submission.is_empty
        if is_folder and was_found:
            continue
        try:
            name = _find_any_file(path) if is_folder else path.name
            if name:
                submission.remarks.append(translate("grade.elsewhere", lang, file=name, path=suffix))
        except OSError as error:
            submission.remarks.append(translate("grade.unreadable", lang, reason=error.strerror))


def _find_any_file(folder: Path) -> str:
    """Return the name of a file below a folder that may have been submitted, or "". Raise OSError if unreadable."""

    def fail(error: OSError) -> None:
        raise error

    for _, subfolders, names in os.walk(folder, onerror=fail):
        subfolders[:] = [name for name in subfolders if name == HIDDEN_FOLDER or _may_be_submitted(name)]
        if candidates := sorted(filter(_may_be_submitted, names)):
            return candidates[0]
    return ""

"""Assign files to learners without a roster, by the layout of the class folder or archive."""

from collections import Counter, defaultdict
from collections.abc import Collection, Iterator, Sequence
from contextlib import contextmanager, suppress
from pathlib import Path

from hasim.course.grading.autosaves import SESSION_SUFFIX
from hasim.course.grading.entries import ArchiveEntry, DiskEntry, Entry, find_inner_link, split_common_parts
from hasim.course.grading.file_names import (
    LESSONS_FOLDER,
    MOODLE_NAME,
    get_system,
    is_own_name,
    match_lms_name,
    remove_suffixes,
)
from hasim.course.grading.submitted_files import (
    ARCHIVE_SUFFIX,
    MAX_DEPTH,
    LearnerSubmission,
    SubmissionReader,
    get_file_kind,
    is_incidental,
    open_archive,
    read_exercise_name,
)


class LayoutReader:
    """A reader that names each learner after a file or folder. `skipped` has the files that it gave to nobody.

    `ids` has the number that Moodle or Canvas has given to each learner, by system.
    """

    def __init__(self, lang: str, excluded: Collection[Path]) -> None:
        self.skipped: list[Path] = []
        self.ids: dict[str, dict[str, str]] = defaultdict(dict)
        self._systems: dict[str, str] = {}
        self._lang = lang
        self._excluded = excluded
        self._readers: dict[tuple[str, str], SubmissionReader] = {}
        self._submissions: dict[str, LearnerSubmission] = {}

    def read(self, paths: Sequence[Path]) -> list[LearnerSubmission]:
        """Return the submissions by name. Several paths are one learner's each, unless one is a whole download."""
        if len(paths) == 1 and paths[0].name == LESSONS_FOLDER:
            self._read_learner_paths(paths, paths[0].parent.parent, Path(LESSONS_FOLDER))
        elif len(paths) == 1 or any(map(self._is_download, paths)):
            for path in paths:
                self._read_class(path, is_only=len(paths) == 1)
                self._finish_class()
        else:
            self._read_learner_paths(paths, *split_common_parts(paths))
        self._finish_class()
        return [self._submissions[name] for name in sorted(self._submissions)]

    @contextmanager
    def _open(self, path: Path) -> Iterator[Entry]:
        """Yield the entry for a path. An archive is opened, unless Moodle or Canvas has named it after a learner."""
        if get_file_kind(path.name) == ARCHIVE_SUFFIX and path.is_file() and not match_lms_name(path.name):
            with open_archive(path, self._lang) as archive:
                yield ArchiveEntry.from_archive(archive, path)
        else:
            yield DiskEntry(path, self._excluded)

    def _is_download(self, path: Path) -> bool:
        """Return whether Moodle or Canvas has named the entries of a folder or archive."""
        if path.is_symlink() or match_lms_name(path.name):
            return False
        with suppress(OSError), self._open(path) as root:
            return _has_lms_names(_list_candidates(_find_class_folder(root)[-1]))
        return False

    def _read_class(self, path: Path, *, is_only: bool) -> None:
        """Read a class folder, a class archive, or what turns out to be the work of one learner."""
        with self._open(path) as root:
            if isinstance(root, ArchiveEntry):
                names = {child.path.name for child in _list_candidates(root)} - {path.name}
                is_class = not names or not all(map(is_own_name, names))
            else:
                is_class = path.is_dir() and (is_only or not _has_own_names(root))
            if is_class:
                self._read_class_folder(root)
            else:
                self._read_learner(path.name, root)

    def _read_class_folder(self, root: Entry) -> None:
        *wrappers, folder = _find_class_folder(root)
        for parent in (*wrappers, folder):
            others = [child.path for child in parent.list_children() if not _is_candidate(child)]
            self.skipped += [path for path in others if not is_incidental(path)]
        candidates = _list_candidates(folder)
        for entry in candidates:
            self._read_learner(entry.path.name, entry, may_be_class=len(candidates) == 1)
        if len(candidates) == 1:
            if not _has_only_sessions(candidates[0]):
                self._report_unclear_folder(candidates[0], [candidates[0].path.name])
        elif wrappers:
            self._report_unclear_folder(folder, [entry.path.name for entry in candidates])

    def _report_unclear_folder(self, folder: Entry, learners: Sequence[str]) -> None:
        """Leave the learners' totals unknown if a folder may hold either a class or the work of one learner."""
        if not folder.is_folder or match_lms_name(folder.path.name):
            return
        parts = _list_candidates(folder)
        is_settled = _has_own_names(folder) or _has_lms_names(parts)
        if _have_several_names(parts) and not is_settled and _have_separate_work(parts):
            for name in learners:
                self._get_reader(name).report(folder.path.name, "grade.unclear-folder")

    def _read_learner_paths(self, paths: Sequence[Path], prefix: Path, suffix: Path) -> None:
        """Read one path per learner, whose name is the part between `prefix` and `suffix`."""
        for path in paths:
            name = "/".join(path.parts[len(prefix.parts) : len(path.parts) - len(suffix.parts)])
            self._get_reader(name).submission.is_workspace = LESSONS_FOLDER in suffix.parts
            own = DiskEntry(find_inner_link(path, suffix) or path, self._excluded)
            self._read_learner(name, own, may_be_class=True)
            if LESSONS_FOLDER not in suffix.parts and not _has_only_sessions(own):
                self._report_unclear_folder(own, [name])
        if suffix.parts:  # An account without a lesson folder also gets a row.
            for entry in _list_candidates(DiskEntry(prefix, self._excluded)):
                if entry.is_folder and not _list_candidates(DiskEntry(entry.path / suffix)):
                    self._get_reader(entry.path.name)

    def _read_learner(self, name: str, entry: Entry, *, may_be_class: bool = False) -> None:
        """Read a learner's file or folder, and record which of its parts could as well be another learner's."""
        reader = self._get_reader(name)
        match = match_lms_name(name)
        # Only Moodle's names are unmistakable. "lesson_1_2023_lee.ipynb" merely looks like one from Canvas.
        is_certain = match is not None and match.re is MOODLE_NAME
        source = match["name"] if match and is_certain else name
        reader.submission.sources.add(source)
        is_plain_folder = entry.is_folder and not (is_certain or reader.submission.is_workspace)
        parts = _list_candidates(entry) if is_plain_folder else []
        doubtful = [part for part in parts if (part.is_folder or may_be_class) and not is_own_name(part.path.name)]
        reader.source = source
        if len(doubtful) < 2:
            entry.read(reader)
            return
        doubtful_names = {part.path.name for part in doubtful}
        for child in entry.list_children():
            is_doubtful = child.path.name in doubtful_names
            reader.source = f"{source}/{child.path.name}" if is_doubtful else source
            child.read(reader)

    def _get_reader(self, name: str) -> SubmissionReader:
        """Return the reader for the learner who owns the file or folder with this name."""
        match = match_lms_name(name)
        learner, lms_id = (match["name"] or match["id"], match["id"]) if match else (remove_suffixes(name), "")
        if match:
            self._systems[lms_id] = get_system(match)
        if (learner, lms_id) not in self._readers:
            self._readers[learner, lms_id] = SubmissionReader(LearnerSubmission(learner), self._lang)
        return self._readers[learner, lms_id]

    def _finish_class(self) -> None:
        """Add the submissions that were read. Namesakes within one download are told apart by their numbers."""
        counts = Counter(name for name, _ in self._readers)
        for (name, lms_id), reader in self._readers.items():
            submission = reader.finish()
            submission.learner = f"{name} ({lms_id})" if lms_id and counts[name] > 1 else name
            if lms_id:
                self.ids[submission.learner].setdefault(self._systems[lms_id], lms_id)
            if submission.learner in self._submissions:
                self._submissions[submission.learner].extend(submission)
            else:
                self._submissions[submission.learner] = submission
        self._readers.clear()


def _find_class_folder(root: Entry) -> list[Entry]:
    """Return the folders from `root` down to the one that has an entry for each learner."""
    chain = [root]
    while len(chain) < MAX_DEPTH:
        candidates = _list_candidates(chain[-1])
        if len(chain) > 1 and _has_own_names(chain[-1]):
            return chain[:-1]  # hasim's own files are in a learner's folder.
        if _has_lms_names(candidates):
            return chain
        if _have_several_names(candidates):
            # The only subfolder of a class folder may be its only learner.
            is_subfolder = len(chain) == 2 and isinstance(root, DiskEntry)
            return [root] if is_subfolder and _fits_one_learner(candidates) else chain
        if len(candidates) != 1 or not candidates[0].is_folder:
            break
        chain.append(candidates[0])
    # There is only one learner. Compressing a class folder puts that folder into the archive.
    is_wrapped = isinstance(root, ArchiveEntry) and len(chain) > 1 and len(root.list_children()) == 1
    return chain[:2] if is_wrapped and _list_candidates(chain[1]) else [root]


def _have_several_names(entries: Sequence[Entry]) -> bool:
    """Return whether the names differ in more than their suffixes, unlike "ann" and "ann.ipynb"."""
    return len({remove_suffixes(entry.path.name) for entry in entries}) > 1


def _fits_one_learner(entries: Sequence[Entry]) -> bool:
    """Return whether at most one entry is a folder, and no two have the same exercise, except for session files."""
    if sum(entry.is_folder for entry in entries) > 1:
        return False
    return _are_disjoint([_list_exercises(entry) for entry in entries if not _is_session(entry)])


def _is_session(entry: Entry) -> bool:
    return get_file_kind(entry.path.name) == SESSION_SUFFIX


def _are_disjoint(sets: Sequence[set[str]]) -> bool:
    return sum(map(len, sets)) == len(set().union(*sets))


def _has_only_sessions(folder: Entry) -> bool:
    """Return whether a folder has only session files. Each holds one task, so one learner must hand in several."""
    return all(map(_is_session, _list_candidates(folder)))


def _have_separate_work(entries: Sequence[Entry]) -> bool:
    """Return whether several entries have work, and no two have the same exercise."""
    work = [exercises for entry in entries if (exercises := _list_exercises(entry))]
    return len(work) > 1 and _are_disjoint(work)


def _list_exercises(entry: Entry) -> set[str]:
    reader = SubmissionReader(LearnerSubmission(""), "en")
    entry.read(reader)
    return {name for session in reader.finish().sessions if (name := read_exercise_name(session.text))}


def _has_lms_names(entries: Sequence[Entry]) -> bool:
    return any(match_lms_name(entry.path.name) for entry in entries)


def _has_own_names(folder: Entry) -> bool:
    """Return whether hasim has named anything in a folder."""
    try:
        return any(is_own_name(entry.path.name) for entry in folder.list_children())
    except OSError:
        return False


def _list_candidates(folder: Entry) -> list[Entry]:
    """List the entries of a folder that could be learners. A file or an unreadable folder has none."""
    try:
        return [entry for entry in folder.list_children() if _is_candidate(entry)]
    except OSError:
        return []


def _is_candidate(entry: Entry) -> bool:
    name = entry.path.name
    if name.startswith("."):
        return False
    return bool(entry.is_folder or entry.is_link or get_file_kind(name) or match_lms_name(name))

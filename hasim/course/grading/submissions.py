"""Assign the files, folders and archives that are passed to ``hasim grade`` to learners."""

from collections import Counter, defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import ExitStack
from dataclasses import dataclass
from pathlib import Path

from hasim.course.grading.entries import (
    ArchiveEntry,
    DiskEntry,
    Entry,
    expand_patterns,
    find_inner_link,
    make_absolute,
    split_common_parts,
)
from hasim.course.grading.file_names import LESSONS_FOLDER, match_lms_name
from hasim.course.grading.layouts import LayoutReader
from hasim.course.grading.owners import OwnerIndex
from hasim.course.grading.roster import RosterEntry
from hasim.course.grading.submitted_files import (
    ARCHIVE_SUFFIX,
    MAX_DEPTH,
    MAX_FOLDERS,
    LearnerSubmission,
    SubmissionReader,
    get_file_kind,
    is_incidental,
    open_archive,
)
from hasim.i18n import translate

DOWNLOAD_INDEX = "index.html"
"""The table of contents that some systems put at the top of a download."""
Owners = frozenset[int]


@dataclass(frozen=True, slots=True)
class ClassSubmissions:
    """One submission per learner, the files that may be work but have no owner, and other files that were not read.

    `ids` has the `RosterEntry.ids` of each submission. `other_users` has the files of users who are not on the roster.
    `omitted` has the entries of the roster that have neither an ID nor work.
    """

    submissions: list[LearnerSubmission]
    unowned: Sequence[Path] = ()
    skipped: Sequence[Path] = ()
    has_roster: bool = False
    ids: Sequence[Mapping[str, str]] = ()
    other_users: Sequence[Path] = ()
    omitted: Sequence[RosterEntry] = ()

    def describe_learners(self, lang: str) -> str:
        """Say whom the layout has made the learners, so that the instructor can see a mistake."""
        names = "; ".join(submission.learner for submission in self.submissions)
        return translate("grade.learners", lang, count=len(self.submissions), names=names)

    def list_notices(self, lang: str) -> list[str]:
        """Return a line for each file that was given to nobody, and each row of the roster that was left out."""
        unowned_key = "grade.no-owner" if self.has_roster else "grade.no-learner"
        lines = [translate(unowned_key, lang, file=path) for path in self.unowned]
        lines += [translate("grade.other-user", lang, file=path) for path in self.other_users]
        lines += [translate("roster.no-id", lang, name=entry.label) for entry in self.omitted]
        return lines + [translate("grade.no-learner", lang, file=path) for path in self.skipped]


def find_submissions(
    patterns: Sequence[str], lang: str = "en", *, roster: Sequence[RosterEntry] = (), exclude: Iterable[str] = ()
) -> ClassSubmissions:
    """Read the work of a class, in the order of the roster or else by name, including learners without files.

    With a roster, each file belongs to the learner whom its path names. Without one, the layout decides. `exclude` has
    the instructor's own files and folders. Raises OSError for a missing path or an unreadable class archive.
    """
    excluded = {make_absolute(path) for path in exclude if path}
    paths = [path for path in expand_patterns(patterns) if make_absolute(path) not in excluded]
    if not paths:
        return ClassSubmissions([])
    if roster:
        return _RosterReader(roster, lang, excluded).read(paths)
    reader = LayoutReader(lang, excluded)
    submissions = reader.read([make_absolute(path) for path in paths])
    unowned = [path for path in reader.skipped if get_file_kind(path.name)]
    skipped = [path for path in reader.skipped if not get_file_kind(path.name)]
    return ClassSubmissions(submissions, unowned, skipped, ids=[reader.ids[each.learner] for each in submissions])


class _RosterReader:
    """A reader that gives each file to the learner on the roster whom its path names."""

    def __init__(self, roster: Sequence[RosterEntry], lang: str, excluded: Collection[Path]) -> None:
        self._roster = roster
        self._index = OwnerIndex(roster)
        self._readers = [SubmissionReader(LearnerSubmission(entry.label, group=entry.group), lang) for entry in roster]
        self._lang = lang
        self._excluded = excluded
        self._folder_counts: Counter[Owners] = Counter()
        self._unowned: list[Path] = []
        self._other_users: list[Path] = []

    def read(self, paths: Sequence[Path]) -> ClassSubmissions:
        """Read the paths as the instructor has typed them."""
        prefix, suffix = split_common_parts([make_absolute(path) for path in paths])
        for typed in paths:
            path = make_absolute(typed)
            parts = _list_naming_parts(typed, prefix)
            with ExitStack() as stack:
                if link := find_inner_link(path, suffix):
                    root: Entry = DiskEntry(link)
                else:
                    root = self._open(path, parts, stack, is_only=len(paths) == 1)
                for entry, owners in self._assign_files(root, parts):
                    for owner in owners:
                        self._readers[owner].submission.is_workspace |= path.name == LESSONS_FOLDER
                        entry.read(self._readers[owner])
                    if not owners:
                        self._record_unowned(entry, path)
        return self._finish()

    def _record_unowned(self, entry: Entry, argument: Path) -> None:
        """Record why a file or folder, which was found in the path `argument`, is not counted."""
        if entry.path.name == DOWNLOAD_INDEX or is_incidental(entry.path):
            return
        if not self._index.is_other_user(entry.path.name, is_file=not entry.is_folder):
            # The files of a lesson folder are too many to list.
            folders = [folder for folder in entry.path.parents if folder.name == LESSONS_FOLDER]
            self._unowned.append(argument if argument in folders else entry.path)
        else:
            self._other_users.append(entry.path)

    def _finish(self) -> ClassSubmissions:
        submissions, ids, omitted = [], [], []
        for entry, reader in zip(self._roster, self._readers, strict=True):
            submission = reader.finish()
            if entry.lacks_id and submission.is_empty:
                omitted.append(entry)
            else:
                submissions.append(submission)
                ids.append(entry.ids)
        return ClassSubmissions(
            submissions,
            list(dict.fromkeys(self._unowned)),
            has_roster=True,
            ids=ids,
            other_users=self._other_users,
            omitted=omitted,
        )

    def _open(self, path: Path, parts: tuple[str, ...], stack: ExitStack, *, is_only: bool) -> Entry:
        """Return the entry for a path. An archive stays open until `stack` closes."""
        has_owner = self._index.find_owners(parts)
        if path.is_symlink() and path.is_dir() and (is_only or not has_owner):
            return DiskEntry(path.resolve(), self._excluded)  # A link to the class folder.
        is_archive = get_file_kind(path.name) == ARCHIVE_SUFFIX and path.is_file()
        if is_archive and not (has_owner and path.is_symlink()):
            try:
                return ArchiveEntry.from_archive(stack.enter_context(open_archive(path, self._lang)), path)
            except OSError:
                if not has_owner:  # Otherwise, the damage becomes a remark on that learner.
                    raise
        return DiskEntry(path, self._excluded)

    def _assign_files(self, root: Entry, parts: tuple[str, ...]) -> list[tuple[Entry, Owners]]:
        """Return each file with its owner, the members of its group, or nobody."""
        found = list(self._walk(root, parts, depth=0))
        # If a download has two users who both fit one learner, at least one of them is not that learner.
        users = defaultdict(set)
        for entry, owners in found:
            if (match := match_lms_name(entry.path.name)) and self._index.match_system_name(entry.path.name):
                users[entry.path.parent, owners].add(match["id"])
        return [(entry, Owners() if len(users[entry.path.parent, owners]) > 1 else owners) for entry, owners in found]

    def _walk(self, entry: Entry, parts: tuple[str, ...], depth: int) -> Iterator[tuple[Entry, Owners]]:
        """Yield the files, and the folders that need not or cannot be searched, each with its owners."""
        owners = self._index.find_owners(parts, is_folder=entry.is_folder)
        if not owners and entry.path.name == ".git":
            return
        if not entry.is_folder or (parts and self._index.match_system_name(parts[-1]) is not None):
            yield entry, owners
            return
        self._folder_counts[owners] += 1
        if depth >= MAX_DEPTH or self._folder_counts[owners] > MAX_FOLDERS:
            if not owners:
                self._unowned.append(entry.path)
            for owner in owners:
                self._readers[owner].report("", "grade.too-many-folders")
            return
        try:
            children = entry.list_children()
        except OSError:
            yield entry, owners  # The learner's reader reports the reason.
            return
        for child in children:
            yield from self._walk(child, (*parts, child.path.name), depth + 1)


def _list_naming_parts(typed: Path, prefix: Path) -> tuple[str, ...]:
    """Return the parts of an argument that may name a learner. `prefix` is common to all arguments."""
    path = make_absolute(typed)
    if path.name == LESSONS_FOLDER:
        return path.parts[-2:]
    # The start of an absolute path may be the instructor's home directory, and a learner may have the same login.
    if typed.is_absolute():
        return path.parts[len(prefix.parts) :]
    return tuple(part for part in typed.parts if part != "..")

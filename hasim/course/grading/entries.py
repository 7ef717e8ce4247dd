"""The files and folders that are passed to ``hasim grade``, whether they are on disk or in a zip archive."""

import errno
import os
from collections import defaultdict
from collections.abc import Collection, Sequence
from dataclasses import dataclass
from glob import glob
from itertools import takewhile
from pathlib import Path
from zipfile import ZipFile, ZipInfo

from hasim.course.grading.submitted_files import IGNORED, SubmissionReader, escapes_archive, split_entry_name


@dataclass(frozen=True, slots=True)
class DiskEntry:
    """A file or a folder. `excluded` has the absolute paths of the instructor's own files, which are not listed."""

    path: Path
    excluded: Collection[Path] = ()

    @property
    def is_folder(self) -> bool:
        """Whether the entry is a folder. A link is not, because it is never followed."""
        return os.path.isdir(self.path) and not self.is_link

    @property
    def is_link(self) -> bool:
        """Whether the entry is a symbolic link."""
        return os.path.islink(self.path)

    def list_children(self) -> Sequence[Entry]:
        """List the entries of a folder by name. Raise OSError if it cannot be read."""
        paths = [path for path in self.path.iterdir() if path.name not in IGNORED and path not in self.excluded]
        return [DiskEntry(path, self.excluded) for path in sorted(paths)]

    def read(self, reader: SubmissionReader) -> None:
        """Add the entry, with everything in it, to a learner's submission."""
        reader.read_path(self.path)


@dataclass(frozen=True, slots=True)
class ArchiveEntry:
    """A file or a folder in the archive `archive_path`. `members` has it and all below it, each with its path."""

    archive: ZipFile
    archive_path: Path
    parts: tuple[str, ...]
    members: Sequence[tuple[list[str], ZipInfo]]
    is_link = False
    """The reader reports a link in an archive."""

    @classmethod
    def from_archive(cls, archive: ZipFile, path: Path) -> ArchiveEntry:
        """Return the entry for a whole archive."""
        members = []
        for member in archive.infolist():
            # A path such as "../x" or "/x" is in no folder, so it is reported under the archive's name.
            is_outside = escapes_archive(member) and not member.filename[0].isalnum()
            members.append(([path.name] if is_outside else split_entry_name(member), member))
        return cls(archive, path, (), members)

    @property
    def path(self) -> Path:
        """The path of the archive, followed by the path in it."""
        return self.archive_path.joinpath(*self.parts)

    @property
    def is_folder(self) -> bool:
        """Whether the entry is a folder, or the whole archive."""
        has_children = any(len(parts) > len(self.parts) or member.is_dir() for parts, member in self.members)
        return has_children or not self.parts

    def list_children(self) -> Sequence[Entry]:
        """List the entries of a folder, in the order of the archive."""
        depth = len(self.parts)
        by_name = defaultdict(list)
        for parts, member in self.members:
            if len(parts) > depth and parts[depth] not in IGNORED:
                by_name[parts[depth]].append((parts, member))
        return [
            ArchiveEntry(self.archive, self.archive_path, (*self.parts, name), members)
            for name, members in by_name.items()
        ]

    def read(self, reader: SubmissionReader) -> None:
        """Add the entry, with everything in it, to a learner's submission."""
        reader.submission.files.append(self.archive_path)
        reader.read_entries(self.archive, [member for _, member in self.members], self.archive_path)


Entry = DiskEntry | ArchiveEntry


def expand_patterns(patterns: Sequence[str]) -> list[Path]:
    """Expand glob patterns, since not every shell does. Raise FileNotFoundError if one matches nothing."""
    by_absolute_path: dict[str, Path] = {}
    for pattern in patterns:
        matches = [pattern] if os.path.lexists(pattern) else sorted(glob(pattern))
        if not matches:
            raise FileNotFoundError(errno.ENOENT, os.strerror(errno.ENOENT), pattern)
        for match in matches:
            by_absolute_path.setdefault(os.path.abspath(match), Path(os.path.normpath(match)))
    return list(by_absolute_path.values())


def make_absolute(path: str | Path) -> Path:
    """Return an absolute path without "..". Links are not followed."""
    return Path(os.path.abspath(path))


def find_inner_link(path: Path, suffix: Path) -> Path | None:
    """Return a link between a learner's own folder and `path`, which ends in `suffix`. It may lead to a classmate."""
    return next((folder for folder in path.parents[: len(suffix.parts[1:])] if os.path.islink(folder)), None)


def split_common_parts(paths: Sequence[Path]) -> tuple[Path, Path]:
    """Return the common prefix and suffix of absolute paths, between which at least one part remains.

    For /home/ann/hasim-lessons and /home/bob/hasim-lessons, they are /home and hasim-lessons.
    """
    parts = [path.parts for path in paths]
    max_length = min(map(len, parts)) - 1
    prefix = _find_common_prefix(parts, max_length)
    reversed_parts = [path_parts[::-1] for path_parts in parts]
    reversed_suffix = _find_common_prefix(reversed_parts, max_length - len(prefix))
    return Path(*prefix), Path(*reversed(reversed_suffix))


def _find_common_prefix(rows: Sequence[tuple[str, ...]], max_length: int) -> tuple[str, ...]:
    """Return the common prefix of the rows, up to `max_length` parts."""
    shared = takewhile(lambda column: len(set(column)) == 1, zip(*rows, strict=False))
    return tuple(column[0] for column in shared)[:max_length]

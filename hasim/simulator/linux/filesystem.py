"""An immutable file system. Each change returns a new value that shares the unchanged entries.

Errors are built-in ``OSError`` subclasses with Linux's error numbers and messages, whatever the host platform.
"""

import errno
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass, field, replace
from enum import StrEnum
from itertools import chain

from hasim.core.cib import Unsupported
from hasim.core.cib.compression import compress as compress_data
from hasim.simulator.linux.layered_mapping import LayeredMapping
from hasim.util.value_class import value_class

_WORDS = {
    errno.ENOENT: "No such file or directory",
    errno.EEXIST: "File exists",
    errno.ENOTDIR: "Not a directory",
    errno.EISDIR: "Is a directory",
    errno.ENOTEMPTY: "Directory not empty",
    errno.ELOOP: "Too many levels of symbolic links",
    errno.EINVAL: "Invalid argument",
    errno.EBUSY: "Device or resource busy",
    errno.EROFS: "Read-only file system",
    errno.ENOSPC: "No space left on device",
}
ENDLESS_DEVICES = ("/dev/random", "/dev/urandom", "/dev/zero")
_LONG_CHUNK_CHARACTERS = 512
_BLOCK_CHUNKS = 32
_LINK_LIMIT = 40  # Linux's MAXSYMLINKS


def make_file_error(number: int, path: str) -> OSError:
    """Return the ``OSError`` (of the right subclass) for an error number, with Linux's message."""
    return OSError(number, _WORDS[number], path)


class FileType(StrEnum):
    """The type of a directory entry."""

    FILE = "file"
    DIRECTORY = "directory"
    LINK = "link"
    DEVICE = "device"


@value_class
class FileContent:
    """Text stored in chunks, so that appending to a long log does not copy all of it.

    Short chunks are merged like the digits of a binary counter. A long one is never copied again, because the earlier
    steps of a session would keep every copy. `earlier` holds the chunks before `pieces`, in blocks.
    """

    pieces: tuple[str, ...] = ()
    earlier: tuple[tuple[str, ...], ...] = ()

    def append(self, text: str) -> FileContent:
        """Return a copy with ``text`` appended."""
        pieces, count = self.pieces, len(self.pieces)
        while count and (last := len(pieces[count - 1])) <= _LONG_CHUNK_CHARACTERS and last <= len(text):
            count -= 1
            text = pieces[count] + text
        if count >= _BLOCK_CHUNKS and last > _LONG_CHUNK_CHARACTERS:
            return FileContent((text,), (*self.earlier, pieces[:count]))
        return FileContent((*pieces[:count], text), self.earlier)

    def __str__(self) -> str:
        return "".join(chain(*self.earlier, self.pieces) if self.earlier else self.pieces)

    def __len__(self) -> int:
        return sum(map(len, chain(*self.earlier, self.pieces)))

    def __eq__(self, other: object) -> bool:
        return isinstance(other, FileContent) and str(self) == str(other)

    def __hash__(self) -> int:
        return hash(str(self))


@dataclass(slots=True, eq=False, kw_only=True)
class CompressedContent(FileContent):  # type: ignore[misc]  # A `value_class` is frozen only for mypy.
    """The content of a bzip2 file. ``render`` computes the uncompressed text, so an unread file costs almost nothing.

    The compressed bytes are not simulated, and the inherited methods see only the signature of the format.
    """

    pieces: tuple[str, ...] = ("BZh",)
    render: Callable[[], str]


@value_class
class FileEntry:
    """A directory entry.

    ``mode`` holds the permission bits, ``mtime`` is in seconds since the epoch, and ``target`` is the target of a
    symbolic link.
    """

    kind: FileType = FileType.FILE
    content: FileContent = FileContent()
    mode: int = 0o644
    owner: str = "root"
    group: str = "root"
    mtime: float = 0.0
    target: str = ""

    @property
    def is_executable(self) -> bool:
        """Whether any execute permission bit is set."""
        return self.mode & 0o111 != 0

    def permits(self, bits: int, user: str, group: str) -> bool:
        """Return whether a user other than root has all the permissions in `bits`, such as 0o5 to read and execute."""
        shift = 6 if self.owner == user else 3 if self.group == group else 0
        return self.mode >> shift & bits == bits

    @property
    def size(self) -> int:
        """The size in bytes, as ``ls -l`` shows it."""
        if self.kind is FileType.DIRECTORY:
            return 4096
        if isinstance(self.content, CompressedContent):
            return len(compress_data(self.content.render().encode(), ".bz2"))
        return len(self.target or str(self.content).encode())


def normalize_path(path: str, cwd: str = "/") -> str:
    """Make ``path`` absolute and remove ``.``, ``..`` and repeated slashes, without resolving links."""
    parts: list[str] = []
    for part in (path if path.startswith("/") else f"{cwd}/{path}").split("/"):
        if part == "..":
            del parts[-1:]
        elif part not in ("", "."):
            parts.append(part)
    return "/" + "/".join(parts)


def get_parent(path: str) -> str:
    """Return the parent directory of a normalized path. The root is its own parent."""
    return path.rpartition("/")[0] or "/"


_ROOT = LayeredMapping({"/": FileEntry(FileType.DIRECTORY, mode=0o755)})


@value_class
class FileSystem:
    """A mapping of normalized absolute paths to entries.

    Its methods take absolute paths and follow symbolic links.
    """

    entries: LayeredMapping[FileEntry] = field(default_factory=lambda: _ROOT)

    def resolve(self, path: str, *, follow: bool = True) -> str:
        """Return the path with symbolic links resolved; the last component need not exist.

        ``follow`` says whether a link in the last component is followed too.
        """
        # The keys of `entries` contain no links, so a path found there is already resolved.
        entry = self.entries.get(path)
        if entry is not None and (entry.kind is not FileType.LINK or not follow):
            return path
        return self._walk(path, follow, _LINK_LIMIT)

    def _walk(self, path: str, follow: bool, limit: int) -> str:
        if not limit:
            raise make_file_error(errno.ELOOP, path)
        names = [name for name in path.split("/") if name not in ("", ".")]
        here = "/"
        for index, name in enumerate(names):
            last = index == len(names) - 1
            if name == "..":
                here = get_parent(here)
                continue
            here = f"{here.rstrip('/')}/{name}"
            entry = self.entries.get(here)
            if entry is None and not last:
                raise make_file_error(errno.ENOENT, path)
            if entry is not None and entry.kind is FileType.LINK and (follow or not last):
                rest = "/".join(names[index + 1 :])
                base = entry.target if entry.target.startswith("/") else f"{get_parent(here)}/{entry.target}"
                return self._walk(f"{base}/{rest}" if rest else base, follow, limit - 1)
            if entry is not None and not last and entry.kind is not FileType.DIRECTORY:
                raise make_file_error(errno.ENOTDIR, path)
        return here

    def get_entry(self, path: str, *, follow: bool = True) -> FileEntry:
        """Return the entry at ``path``; raise FileNotFoundError if there is none."""
        entry = self.entries.get(self.resolve(path, follow=follow))
        if entry is None:
            raise make_file_error(errno.ENOENT, path)
        if path.endswith("/") and entry.kind not in (FileType.DIRECTORY, FileType.LINK):
            raise make_file_error(errno.ENOTDIR, path)
        return entry

    def find(self, path: str, *, follow: bool = True) -> FileEntry | None:
        """Return the entry at ``path``, or None if there is none."""
        # Agents look for missing files all the time, so avoid a walk and an exception if the directory is known.
        entry = self.entries.get(path)
        if entry is None:
            folder, _, name = path.rpartition("/")
            above = self.entries.get(folder)
            if above is not None and above.kind is FileType.DIRECTORY and name not in ("", ".", "..") and folder != "/":
                return None
        elif entry.kind is not FileType.LINK:
            return entry
        try:
            return self.get_entry(path, follow=follow)
        except OSError:
            return None

    def exists(self, path: str) -> bool:
        """Return whether the path exists. A dangling symbolic link counts as missing."""
        return self.find(path) is not None

    def is_dir(self, path: str) -> bool:
        """Return whether ``path`` is a directory or a link to one."""
        entry = self.find(path)
        return entry is not None and entry.kind is FileType.DIRECTORY

    def is_file(self, path: str) -> bool:
        """Return whether ``path`` is a regular file or a link to one."""
        entry = self.find(path)
        return entry is not None and entry.kind is FileType.FILE

    def read(self, path: str, *, decompress: bool = False) -> str:
        """Return the text of a file. A device reads as empty, and a compressed file requires ``decompress``."""
        entry = self.get_entry(path)
        if entry.kind is FileType.DIRECTORY:
            raise make_file_error(errno.EISDIR, path)
        if not isinstance(entry.content, CompressedContent):
            return str(entry.content)
        if not decompress:
            raise Unsupported(f"the compressed bytes of {path} (use bzcat, or crm_simulate -Sx FILE.bz2)")
        return entry.content.render()

    def listdir(self, path: str) -> list[str]:
        """Return the names in a directory, sorted by code point."""
        if self.get_entry(path).kind is not FileType.DIRECTORY:
            raise make_file_error(errno.ENOTDIR, path)
        return sorted(name for name in self._names(self.resolve(path)))

    def _names(self, directory: str) -> Iterator[str]:
        start = "/" if directory == "/" else directory + "/"
        for path in self.entries:
            if path.startswith(start) and path != start and "/" not in path[len(start) :]:
                yield path[len(start) :]

    def list_tree(self, path: str) -> list[str]:
        """Return a resolved path followed by all paths below it, sorted by code point."""
        start = path.rstrip("/") + "/"
        return [path, *sorted(other for other in self.entries if other.startswith(start) and other != path)]

    def has_same_entries(self, other: FileSystem, *but: str) -> bool:
        """Return whether both file systems have identical entries outside the directories listed in `but`."""
        return self is other or all(path.startswith(but) for path in self.entries.list_changed_keys(other.entries))

    def put(self, path: str, entry: FileEntry, *, follow: bool = True) -> FileSystem:
        """Return a copy with an entry set at ``path``, whose directory must exist."""
        place = self.resolve(path, follow=follow)
        above = self.entries.get(get_parent(place))
        if above is None:
            raise make_file_error(errno.ENOENT, path)
        if above.kind is not FileType.DIRECTORY:
            raise make_file_error(errno.ENOTDIR, path)
        return FileSystem(self.entries.with_items({place: entry}))

    def write(
        self, path: str, text: str | FileContent, *, now: float = 0.0, append: bool = False, mode: int = 0o644
    ) -> FileSystem:
        """Return a copy with a file's text replaced or appended to.

        A new file gets ``mode``; an existing one keeps its mode and owner. Writing to a device changes nothing.
        """
        old = self.find(path)
        if old is not None and old.kind is FileType.DIRECTORY:
            raise make_file_error(errno.EISDIR, path)
        if old is not None and old.kind is FileType.DEVICE:
            return self
        if path.endswith("/"):
            raise make_file_error(errno.EISDIR if old is None else errno.ENOTDIR, path)
        old = old or FileEntry(mode=mode)
        if append:
            content = old.content.append(str(text)) if text else old.content
        else:
            content = text if isinstance(text, FileContent) else FileContent((text,) if text else ())
        return self.put(path, replace(old, content=content, mtime=now))

    def append(self, path: str, text: str, *, now: float = 0.0) -> FileSystem:
        """Return a copy with ``text`` appended to a file, which is created if it is missing."""
        old = self.entries.get(path)
        if old is None or old.kind is not FileType.FILE or not text:
            return self.write(path, text, now=now, append=True)
        # This is the case of every log line, and the path needs no resolving.
        new = FileEntry(old.kind, old.content.append(text), old.mode, old.owner, old.group, now, old.target)
        return FileSystem(self.entries.with_items({path: new}))

    def mkdir(self, path: str, *, now: float = 0.0, mode: int = 0o755, parents: bool = False) -> FileSystem:
        """Return a copy with a new directory.

        With ``parents``, missing parent directories are created too, and an existing directory is not an error.
        """
        if parents:
            return self._make_parents(path, now, mode)
        if self.find(path.rstrip("/") or "/", follow=False) is not None:
            raise make_file_error(errno.EEXIST, path)
        return self.put(path, FileEntry(FileType.DIRECTORY, mode=mode, mtime=now))

    def _make_parents(self, path: str, now: float, mode: int) -> FileSystem:
        files, here = self, ""
        for name in path.strip("/").split("/"):
            here = f"{here}/{name}"
            if not files.is_dir(here):
                files = files.mkdir(here, now=now, mode=mode)
        return files

    def link(self, path: str, target: str, *, now: float = 0.0) -> FileSystem:
        """Return a copy with a new symbolic link to ``target``; raise FileExistsError if the path exists."""
        if self.find(path, follow=False) is not None:
            raise make_file_error(errno.EEXIST, path)
        return self.put(path, FileEntry(FileType.LINK, mode=0o777, mtime=now, target=target), follow=False)

    def remove(self, path: str) -> FileSystem:
        """Return a copy without a file, symbolic link or empty directory."""
        if self.get_entry(path, follow=False).kind is FileType.DIRECTORY and self.listdir(path):
            raise make_file_error(errno.ENOTEMPTY, path)
        return self._without([self.resolve(path, follow=False)])

    def remove_tree(self, path: str) -> FileSystem:
        """Return a copy with a file or an entire directory tree removed."""
        self.get_entry(path, follow=False)
        return self._without(self.list_tree(self.resolve(path, follow=False)))

    def _without(self, paths: list[str]) -> FileSystem:
        if "/" in paths:
            raise make_file_error(errno.EBUSY, "/")
        return FileSystem(self.entries.without(paths))

    def rename(self, old: str, new: str) -> FileSystem:
        """Return a copy with the file or directory tree ``old`` renamed to ``new``.

        A file or empty directory at ``new`` is replaced. Unlike ``mv``, this never moves ``old`` into ``new``.
        """
        self.get_entry(old, follow=False)
        source, goal = self.resolve(old, follow=False), self.resolve(new, follow=False)
        if source == goal:
            return self
        if goal.startswith(source + "/"):
            raise make_file_error(errno.EINVAL, new)
        moved = {goal + path[len(source) :]: self.entries[path] for path in self.list_tree(source)}
        kept = self._without(self.list_tree(source))
        if kept.find(goal, follow=False) is not None:
            kept = kept.remove(goal)
        if not kept.is_dir(get_parent(goal)):
            raise make_file_error(errno.ENOENT, new)
        return FileSystem(kept.entries.with_items(moved))

    def chmod(self, path: str, mode: int) -> FileSystem:
        """Return a copy with the permission bits of an entry changed."""
        return self.put(path, replace(self.get_entry(path), mode=mode))

    def chown(self, paths: Iterable[str], user: str) -> FileSystem:
        """Return a copy in which entries belong to a user and to the group of the same name."""
        real_paths = (self.resolve(path, follow=False) for path in paths)
        changed = {path: replace(self.entries[path], owner=user, group=user) for path in real_paths}
        return FileSystem(self.entries.with_items(changed))

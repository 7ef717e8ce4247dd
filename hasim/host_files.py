"""Access to the real file system of the computer that runs hasim."""

from __future__ import annotations

import codecs
import errno
import os
from functools import reduce
from operator import and_
from pathlib import Path

from hasim.cib.compression import DecompressionLimitError, decompress

MAX_BYTES = 64 * 1024 * 1024


def read_text(path: str, *, cut: bool = False) -> str:
    """Read a text file of at most 64 MiB, or raise OSError.

    With `cut`, drop an incomplete final character, which an interrupted write can leave.
    """
    try:
        text, _ = codecs.utf_8_decode(read_bytes(path), "strict", not cut)
    except UnicodeDecodeError:
        raise OSError(errno.EILSEQ, "not a text in UTF-8", path) from None
    return text.replace("\r\n", "\n").replace("\r", "\n")


def read_bytes(path: str) -> bytes:
    """Read a file of at most 64 MiB, decompressing it if necessary, or raise OSError."""
    file = Path(path)
    too_large = OSError(errno.EFBIG, f"larger than {MAX_BYTES // 2**20} MiB", path)
    if file.is_file() and file.stat().st_size > MAX_BYTES:
        raise too_large
    try:
        return decompress(file.read_bytes(), MAX_BYTES)
    except DecompressionLimitError:
        raise too_large from None
    except ValueError as error:
        raise OSError(errno.EILSEQ, f"a packed file that cannot be read: {error}", path) from None


def write_text(path: str, text: str, *, like: str = "") -> None:
    """See :func:`write_bytes`."""
    write_bytes(path, text.encode(), like=like)


def write_bytes(path: str, data: bytes, *, like: str = "") -> None:
    """Write a file atomically.

    An existing file keeps its mode. With `like`, the permissions are limited to those of that file.
    """
    target = Path(path)
    unfinished = target.with_name(f".{target.name}.{os.getpid()}.new")
    modes = [file.stat().st_mode & 0o777 for file in (target, Path(like)) if file.is_file()]
    try:
        with open(os.open(unfinished, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600 if modes else 0o666), "wb") as file:
            if modes:
                unfinished.chmod(reduce(and_, modes))
            file.write(data)
            file.flush()
            os.fsync(file.fileno())
        unfinished.replace(target)
    finally:
        unfinished.unlink(missing_ok=True)


def append_text(path: str, text: str) -> None:
    """Append to a file in a single write, so that an interruption leaves a prefix of the text.

    The file is not synced: the data survives the process, but not necessarily a power failure.
    """
    with Path(path).open("ab", buffering=0) as file:
        data = text.encode()
        if file.write(data) != len(data):
            raise OSError(errno.EIO, "only a part could be written", path)


class HostStorage:
    """Session storage backed by the real file system."""

    def read(self, path: str) -> str:
        """See :func:`read_text`; an incomplete character at the end is dropped, as the writer may have been killed."""
        return read_text(path, cut=True)

    def write(self, path: str, text: str) -> None:
        """See :func:`write_text`."""
        write_text(path, text)

    def append(self, path: str, text: str) -> None:
        """See :func:`append_text`."""
        append_text(path, text)


class HostFiles:
    """Real file access for tools that run on a CIB file. Paths are relative to `folder`."""

    def __init__(self, folder: str | None = None) -> None:
        self._folder = Path(folder or os.getcwd())

    def _path(self, path: str) -> Path:
        return self._folder / path

    def read(self, path: str) -> str:
        """Return the text of a file."""
        return read_text(str(self._path(path)))

    def write(self, path: str, text: str) -> None:
        """Create or overwrite a file."""
        write_text(str(self._path(path)), text)

    def append(self, path: str, text: str) -> None:
        """Add text to the end of a file."""
        with self._path(path).open("a", encoding="utf-8") as file:
            file.write(text)

    def exists(self, path: str) -> bool:
        """Return whether there is a file or a directory with that name."""
        return self._path(path).exists()

    def is_dir(self, path: str) -> bool:
        """Return whether the path names a directory."""
        return self._path(path).is_dir()

    def listdir(self, path: str) -> list[str]:
        """Return the names in a directory, sorted."""
        return sorted(entry.name for entry in self._path(path).iterdir())

    def remove(self, path: str) -> None:
        """Delete a file."""
        self._path(path).unlink()

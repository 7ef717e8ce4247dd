"""Where sessions are saved.

Sessions, and all packages below them, touch no real files. `hasim.host_files` installs the storage for real files when the
package is loaded; a program can install another one.
"""

from __future__ import annotations

from typing import Protocol


class Storage(Protocol):
    """Stores texts by path."""

    def read(self, path: str) -> str:
        """Return the text at `path`. Raises OSError if that fails."""

    def write(self, path: str, text: str) -> None:
        """Store `text` at `path`, all of it or nothing. Raises OSError if that fails."""

    def append(self, path: str, text: str) -> None:
        """Append `text` to the text at `path`. Raises OSError if that fails; a crash may leave a part of it."""


_current: list[Storage] = []


def set_storage(storage: Storage) -> None:
    """Use this storage from now on."""
    _current[:] = [storage]


def get_storage() -> Storage:
    """The storage in use. Raises OSError if none is installed."""
    if not _current:
        raise OSError("no storage is installed here: sessions cannot be saved or loaded")
    return _current[0]

"""The storage backend for session files.

The simulation never accesses real files. Importing `hasim` installs the backend from `hasim.host`.
"""

from __future__ import annotations

from typing import Protocol


class Storage(Protocol):
    """A text store keyed by path. All methods raise OSError on failure."""

    def read(self, path: str) -> str:
        """Return the text at `path`."""

    def write(self, path: str, text: str) -> None:
        """Replace the text at `path` atomically."""

    def append(self, path: str, text: str) -> None:
        """Append to the text at `path`. A crash may leave a partial write."""


_current: list[Storage] = []


def set_storage(storage: Storage) -> None:
    """Install a storage backend."""
    _current[:] = [storage]


def get_storage() -> Storage:
    """Return the installed backend. Raises OSError if there is none."""
    if not _current:
        raise OSError("sessions cannot be saved or loaded because no storage is available")
    return _current[0]

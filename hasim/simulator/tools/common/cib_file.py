"""Cluster access backed by a CIB file (`CIB_file`) and an in-memory file store.

This module never accesses the real file system. The caller loads the files beforehand and saves them afterward.
"""

from collections.abc import Mapping
from typing import Final

from hasim.core.cib import Cib, Element
from hasim.core.cib.cluster_connection import ClusterMember, MissingCibFileError, NotConnectedError, PacemakerdStatus

EMPTY_CIB: Final = (
    '<cib admin_epoch="0" epoch="1" num_updates="1" validate-with="pacemaker-3.1">'
    "<configuration><crm_config/><nodes/><resources/><constraints/></configuration><status/></cib>\n"
)
"""What pcs writes to a CIB file that does not exist yet."""


class MemoryFiles:
    """An in-memory mapping from absolute paths to file contents.

    `changed` holds the paths that have been written or removed since the object was created.
    """

    def __init__(self, files: Mapping[str, str] | None = None) -> None:
        self._files = dict(files or {})
        self.changed: set[str] = set()

    def read(self, path: str) -> str:
        """Return the file's text."""
        if path not in self._files:
            raise FileNotFoundError(path)
        return self._files[path]

    def write(self, path: str, text: str) -> None:
        """Create or overwrite a file."""
        self._files[path] = text
        self.changed.add(path)

    def append(self, path: str, text: str) -> None:
        """Add text to the end of a file."""
        self.write(path, self._files.get(path, "") + text)

    def exists(self, path: str) -> bool:
        """Return whether a file or directory exists at the path."""
        return path in self._files or self.is_dir(path)

    def is_dir(self, path: str) -> bool:
        """Return whether any file exists below this path."""
        prefix = path.rstrip("/") + "/"
        return any(name.startswith(prefix) for name in self._files)

    def listdir(self, path: str) -> list[str]:
        """Return the names in a directory, sorted."""
        prefix = path.rstrip("/") + "/"
        names = {name[len(prefix) :].split("/")[0] for name in self._files if name.startswith(prefix)}
        if not names:
            raise FileNotFoundError(path)
        return sorted(names)

    def remove(self, path: str) -> None:
        """Delete a file."""
        if path not in self._files:
            raise FileNotFoundError(path)
        del self._files[path]
        self.changed.add(path)


def bump_version(old: Cib, new: Cib) -> Cib:
    """Return `new` with the version that the CIB manager would assign when replacing `old`.

    A configuration change increments epoch and resets num_updates to 0. A status change only increments num_updates.
    If `new` already has a higher version, that version is retained. If the CIBs are equal, `old` is returned.
    """
    if _get_content(old.root) == _get_content(new.root):
        return old
    admin_epoch, epoch, num_updates = old.version
    configured = old.root.first("configuration") != new.root.first("configuration")
    raised = (admin_epoch, epoch + 1, 0) if configured else (admin_epoch, epoch, num_updates + 1)
    if new.version > raised:
        return new
    names = ("admin_epoch", "epoch", "num_updates")
    return new.with_root_attributes({name: str(value) for name, value in zip(names, raised, strict=True)})


def _get_content(root: Element) -> tuple[tuple[tuple[str, str], ...], tuple[Element, ...]]:
    return tuple(root.attributes.items()), root.children


class CibFile:
    """A `ClusterConnection` to a CIB file. Methods other than `query` and `replace` raise NotConnected.

    `text` holds the current file contents. As with the real tools, the version is incremented, but attributes such as
    `update-origin` are not written.
    """

    live = False

    def __init__(self, text: str) -> None:
        self._cib = Cib.parse(text)
        self._read = text
        self.changed = False

    @property
    def text(self) -> str:
        """The file contents, which are preserved verbatim until the CIB changes."""
        return self._cib.text() if self.changed else self._read

    def query(self) -> Cib:
        """Return the CIB."""
        return self._cib

    def replace(self, cib: Cib, client: str = "cibadmin", user: str = "root") -> None:
        """Store a changed CIB; see ClusterConnection."""
        stored = bump_version(self._cib, cib)
        self.changed = self.changed or stored is not self._cib
        self._cib = stored

    def update_attribute(
        self, node: str, name: str, value: str | None, *, delay_ms: int | None = None, update_delay: bool = False
    ) -> None:
        """Raise NotConnected, because a CIB file has no attribute daemon."""
        raise NotConnectedError("attrd")

    def update_attribute_delay(self, name: str, delay_ms: int) -> None:
        """Raise NotConnected, because a CIB file has no attribute daemon."""
        raise NotConnectedError("attrd")

    def attribute_values(self, name: str) -> dict[str, str]:
        """Raise NotConnected, because a CIB file has no attribute daemon."""
        raise NotConnectedError("attrd")

    def refresh_attributes(self) -> None:
        """Raise NotConnected, because a CIB file has no attribute daemon."""
        raise NotConnectedError("attrd")

    def clear_failures(
        self, resource: str | None, node: str | None, operation: str | None = None, interval_ms: int | None = None
    ) -> None:
        """Raise NotConnected, because a CIB file has no attribute daemon."""
        raise NotConnectedError("attrd")

    def delete_history(self, resource: str, node: str) -> None:
        """Raise NotConnected, because a CIB file has no controller."""
        raise NotConnectedError("controld")

    def fail_resource(self, resource: str, node: str) -> None:
        """Raise NotConnected, because a CIB file has no controller."""
        raise NotConnectedError("controld")

    def refresh_all(self, node: str | None) -> None:
        """Raise NotConnected, because a CIB file has no controller."""
        raise NotConnectedError("controld")

    def replies(self) -> int:
        """Raise NotConnected, because a CIB file has no controller."""
        raise NotConnectedError("controld")

    def remove_node(self, name: str) -> None:
        """Raise NotConnected, because a CIB file has no controller."""
        raise NotConnectedError("controld")

    def launcher(self) -> PacemakerdStatus:
        """Raise NotConnected, because a CIB file has no pacemakerd."""
        raise NotConnectedError("pacemakerd")

    def designated_controller(self) -> str:
        """Raise NotConnected, because a CIB file has no controller."""
        raise NotConnectedError("controld")

    def controller_state(self, node: str) -> str:
        """Raise NotConnected, because a CIB file has no controller."""
        raise NotConnectedError("controld")

    def members(self) -> list[ClusterMember]:
        """Raise NotConnected, because a CIB file has no membership layer."""
        raise NotConnectedError("corosync")

    def quorate(self) -> bool:
        """Raise NotConnected, because a CIB file has no membership layer."""
        raise NotConnectedError("corosync")


class NoClusterConnection(CibFile):
    """The connection on a host without a cluster or CIB file: every method raises `NotConnected`."""

    live = True

    def __init__(self) -> None:
        super().__init__("<cib/>")

    def query(self) -> Cib:
        """Raise NotConnected: the connection is refused."""
        raise NotConnectedError("pacemakerd", "Connection refused")

    def replace(self, cib: Cib, client: str = "cibadmin", user: str = "root") -> None:
        """Raise NotConnected: the connection is refused."""
        raise NotConnectedError("pacemakerd", "Connection refused")

    def launcher(self) -> PacemakerdStatus:
        """Raise NotConnected: the connection is refused."""
        raise NotConnectedError("pacemakerd", "Connection refused")


class MissingCibFile(CibFile):
    """A connection to a CIB file that does not exist. The tools fail instead of using the running cluster."""

    def __init__(self) -> None:
        super().__init__(EMPTY_CIB)

    def query(self) -> Cib:
        """Raise MissingCibFileError."""
        raise MissingCibFileError

    def replace(self, cib: Cib, client: str = "cibadmin", user: str = "root") -> None:
        """Raise MissingCibFileError."""
        raise MissingCibFileError

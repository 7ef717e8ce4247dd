"""Shadow configurations: copies of the CIB in files, on which changes are tried out before they are committed.

Each is the file `shadow.NAME` in Pacemaker's CIB directory, or in the one that `CIB_shadow_dir` names.
"""

from __future__ import annotations

import posixpath
from collections.abc import Callable
from dataclasses import replace

from hasim.cib import Cib
from hasim.linux.programs.context import FileAccess, ProgramContext
from hasim.tools.common.cib_file import CibFile

_PREFIX = "shadow."


def get_shadow_dir(context: ProgramContext) -> str:
    """Return where this host keeps shadow configurations."""
    return context.environment.get("CIB_shadow_dir") or "/var/lib/pacemaker/cib"


def get_shadow_path(context: ProgramContext, name: str) -> str:
    """Return the file of a shadow configuration."""
    return posixpath.join(get_shadow_dir(context), _PREFIX + name)


def list_shadow_names(context: ProgramContext) -> list[str]:
    """List the names of the shadow configurations, sorted."""
    try:
        names = context.files.listdir(get_shadow_dir(context))
    except OSError:
        return []
    return sorted(name.removeprefix(_PREFIX) for name in names if name.startswith(_PREFIX))


class ShadowCib(CibFile):
    """`ClusterConnection` to a shadow configuration; every change is written to its file immediately."""

    def __init__(self, files: FileAccess, path: str) -> None:
        super().__init__(files.read(path))
        self._files = files
        self._path = path

    def replace(self, cib: Cib, client: str = "cibadmin", user: str = "root") -> None:
        """Store a changed CIB; see ClusterConnection."""
        super().replace(cib, client, user)
        self._files.write(self._path, self.text)


def open_shadow(context: ProgramContext, name: str) -> ShadowCib:
    """Open a shadow configuration. Raises OSError if it does not exist."""
    return ShadowCib(context.files, get_shadow_path(context, name))


def get_active_shadow(context: ProgramContext) -> str:
    """Return the shadow configuration that the variable CIB_shadow names; empty for none."""
    return context.environment.get("CIB_shadow", "")


def run_in_shadow(context: ProgramContext, run: Callable[[ProgramContext], int]) -> int:
    """Call `run` with access to the shadow configuration that `CIB_shadow` names, if it exists; else to the cluster."""
    name = get_active_shadow(context)
    if not name or not context.files.exists(get_shadow_path(context, name)):
        return run(context)
    return run(replace(context, cluster=open_shadow(context, name)))

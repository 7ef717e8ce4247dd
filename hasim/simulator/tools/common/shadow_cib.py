"""Shadow CIBs, which are file copies of the CIB for trying out changes before committing them.

Each is stored as `shadow.NAME` in `CIB_shadow_dir`, which defaults to Pacemaker's CIB directory.
"""

import posixpath
from collections.abc import Callable
from dataclasses import replace

from hasim.core.cib import Cib
from hasim.simulator.linux.programs.context import FileAccess, ProgramContext
from hasim.simulator.tools.common.cib_file import CibFile

_PREFIX = "shadow."


def get_shadow_dir(context: ProgramContext) -> str:
    """Return the directory that holds this host's shadow CIBs."""
    return context.environment.get("CIB_shadow_dir") or "/var/lib/pacemaker/cib"


def get_shadow_path(context: ProgramContext, name: str) -> str:
    """Return the path of a shadow CIB's file."""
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
    """Return the name of the shadow CIB in CIB_shadow, or an empty string."""
    return context.environment.get("CIB_shadow", "")


def run_in_shadow(context: ProgramContext, run: Callable[[ProgramContext], int]) -> int:
    """Call `run` against the shadow CIB in `CIB_shadow` if it exists, or else against the cluster."""
    name = get_active_shadow(context)
    if not name or not context.files.exists(get_shadow_path(context, name)):
        return run(context)
    return run(replace(context, cluster=open_shadow(context, name)))

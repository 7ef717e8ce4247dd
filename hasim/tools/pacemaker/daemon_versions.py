"""The version options of pacemakerd and corosync. The daemons themselves are started by systemd."""

from __future__ import annotations

from hasim.cib import Unsupported
from hasim.linux.programs.context import ProgramContext
from hasim.linux.programs.registry import program
from hasim.tools.common.version import format_features, format_version
from hasim.tools.runtime.live_access import require_node_context


@program("pacemakerd")
def pacemakerd(context: ProgramContext, arguments: list[str]) -> int:
    """Print the version (``--version``) or the feature set (``--features``)."""
    if arguments in (["--version"], ["-$"]):
        context.out(format_version(context.dialect))
    elif arguments in (["--features"], ["-F"]):
        context.out(format_features(context.dialect))
    else:
        raise Unsupported(f"{' '.join(['pacemakerd', *arguments])} (use systemctl)")
    return 0


@program("corosync")
def corosync(context: ProgramContext, arguments: list[str]) -> int:
    """Print the version of the installed package (``-v``)."""
    if arguments != ["-v"]:
        raise Unsupported(f"{' '.join(['corosync', *arguments])} (use systemctl)")
    version = require_node_context(context).machine.packages.get("corosync", "").partition("-")[0]
    context.out(f"Corosync Cluster Engine, version '{version}'\n")
    return 0

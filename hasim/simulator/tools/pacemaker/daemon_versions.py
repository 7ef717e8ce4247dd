"""The version options of pacemakerd. The daemon itself is started by systemd."""

from hasim.core.cib import Unsupported
from hasim.simulator.linux.programs.context import ProgramContext
from hasim.simulator.linux.programs.registry import program
from hasim.simulator.tools.common.version import format_features, format_version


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

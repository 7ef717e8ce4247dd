"""The options of corosync that do not start the daemon, which is started by systemd."""

from hasim.core.cib import Unsupported
from hasim.simulator.linux.programs.context import ProgramContext
from hasim.simulator.linux.programs.registry import program
from hasim.simulator.stack.corosync.conf import ConfError, ConfSection, parse
from hasim.simulator.stack.corosync.startup import (
    StartupError,
    check_files,
    get_exit_status,
    list_exit_messages,
    read_text,
)
from hasim.simulator.stack.daemons.daemon_log import format_timestamp, write_corosync_log
from hasim.simulator.tools.runtime.live_access import NodeContext, require_node_context


@program("corosync")
def corosync(context: ProgramContext, arguments: list[str]) -> int:
    """Print the version of the installed package (``-v``), or check the configuration (``-t``)."""
    if arguments == ["-t"]:
        return _check_configuration(require_node_context(context))
    if arguments != ["-v"]:
        raise Unsupported(f"{' '.join(['corosync', *arguments])} (use systemctl)")
    version = require_node_context(context).machine.packages.get("corosync", "").partition("-")[0]
    context.out(f"Corosync Cluster Engine, version '{version}'\n")
    return 0


def _check_configuration(context: NodeContext) -> int:
    """Print a syntax error. Any other result is logged, so the file's own logging section decides where it appears."""
    try:
        tree = parse(read_text(context.sim, context.node), words=not context.dialect.has_corosync_2)
    except (ConfError, StartupError) as error:
        return context.fail(str(error), get_exit_status(error))
    try:
        check_files(context.sim, context.node)
    except (ConfError, StartupError) as error:
        for message in list_exit_messages(error):
            _log(context, tree, message, "error")
        return get_exit_status(error)
    _log(context, tree, "Corosync Cluster Engine exiting normally", "notice")
    return 0


def _log(context: NodeContext, tree: ConfSection, text: str, severity: str) -> None:
    logging = tree.first("logging")
    write_corosync_log(context.sim, context.node, logging, context.machine.processes.next_pid, "MAIN", text, severity)
    if logging.keys.get("to_stderr", "yes") == "yes":
        timestamp = logging.keys.get("timestamp", "hires")
        time = "" if timestamp == "off" else f"{format_timestamp(context.sim, timestamp == 'hires')} "
        context.err(f"{time}{severity:<7} [MAIN  ] {text}\n")

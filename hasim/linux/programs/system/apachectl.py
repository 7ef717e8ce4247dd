"""The programs httpd and apachectl, which start, check and signal the web server."""

from __future__ import annotations

from hasim.linux.process import HUP, SIGNALS, TERM, WINCH, kill
from hasim.linux.programs.machine_context import MachineContext
from hasim.linux.programs.program_base import CommandUsageError, command
from hasim.linux.services import httpd, systemd
from hasim.linux.services.apache_config import ApacheConfigError

_SIGNALS = {"stop": TERM, "graceful-stop": WINCH, "restart": HUP, "graceful": SIGNALS["USR1"]}


@command("httpd")
def run_httpd(context: MachineContext, arguments: list[str]) -> int:
    """httpd [-t] [-v] [-M] [-f FILE] [-c DIRECTIVE] [-D NAME] [-k start|stop|restart|graceful|graceful-stop]"""
    if "-v" in arguments or "-V" in arguments:
        version = context.machine.packages.get("httpd", "2.4").partition("-")[0]
        system = "CentOS" if context.dialect.has_centos_7_programs else "Unix"
        context.out(f"Server version: Apache/{version} ({system})\n")
        return 0
    if "-t" in arguments or "-M" in arguments:
        return _check(context, arguments)
    if "-k" in arguments:
        position = arguments.index("-k")
        verb = arguments[position + 1] if position + 1 < len(arguments) else ""
        rest = arguments[:position] + arguments[position + 2 :]
        return _signal(context, verb, rest) if verb != "start" else _start(context, rest)
    return _start(context, arguments)


def _start(context: MachineContext, arguments: list[str]) -> int:
    started = httpd.start(context.stage, context.node, arguments)
    context.err(started.stderr)
    return started.status


def _check(context: MachineContext, arguments: list[str]) -> int:
    try:
        configuration = httpd.check(context.machine, httpd.read_options(arguments))
    except ApacheConfigError as error:
        raise CommandUsageError(str(error)) from None
    context.err(httpd.format_name_warning(context.machine, configuration))
    if "-M" in arguments:
        context.out(
            "Loaded Modules:\n" + "".join(f" {name}_module (shared)\n" for name in sorted(configuration.modules))
        )
    else:
        context.err("Syntax OK\n")
    return 0


def _signal(context: MachineContext, verb: str, arguments: list[str]) -> int:
    if verb not in _SIGNALS:
        raise CommandUsageError(f"httpd: invalid -k argument: {verb}")
    try:
        configuration = httpd.check(context.machine, httpd.read_options(arguments))
    except ApacheConfigError as error:
        raise CommandUsageError(str(error)) from None
    context.err(httpd.format_name_warning(context.machine, configuration))
    running = httpd.find_server(context.machine, configuration)
    if running is None:
        if verb in ("restart", "graceful"):
            context.err("httpd not running, trying to start\n")
            return _start(context, arguments)
        context.err("httpd (no pid file) not running\n")
        return 0
    kill(context.stage, context.node, running.pid, _SIGNALS[verb])
    return 0


@command("apachectl")
def apachectl(context: MachineContext, arguments: list[str]) -> int:
    """apachectl start|stop|restart|graceful|configtest|status"""
    verb = arguments[0] if arguments else "start"
    if verb == "configtest":
        return run_httpd(context, ["-t"])
    if verb in ("start", "stop", "restart") and systemd.get_unit_file(context.machine, "httpd.service") is not None:
        return context.execute(["systemctl", verb, "httpd.service"], "")
    if verb in ("graceful", "graceful-stop"):
        return run_httpd(context, ["-k", verb])
    return run_httpd(context, arguments)

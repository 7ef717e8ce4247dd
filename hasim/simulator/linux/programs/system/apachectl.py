"""The Apache control commands: ``httpd``, ``apachectl``, and Debian's ``a2enmod`` family."""

from hasim.simulator.linux.packages.apache_packages import ROOT
from hasim.simulator.linux.packages.distributions import get_package_name
from hasim.simulator.linux.process import HUP, SIGNALS, TERM, WINCH, kill
from hasim.simulator.linux.programs.machine_context import MachineContext
from hasim.simulator.linux.programs.program_base import CommandUsageError, command
from hasim.simulator.linux.services import httpd, systemd
from hasim.simulator.linux.services.apache_config import ApacheConfigError

_SIGNALS = {"stop": TERM, "graceful-stop": WINCH, "restart": HUP, "graceful": SIGNALS["USR1"]}


@command("httpd", "apache2")
def run_httpd(context: MachineContext, arguments: list[str]) -> int:
    """Start, signal or query Apache, or check its configuration."""
    if "-v" in arguments or "-V" in arguments:
        version = context.machine.packages.get(get_package_name(context.machine.os, "httpd"), "2.4").partition("-")[0]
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
    started = httpd.start(context.sim, context.node, arguments)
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
    kill(context.sim, context.node, running.pid, _SIGNALS[verb])
    return 0


@command("apachectl", "apache2ctl")
def apachectl(context: MachineContext, arguments: list[str]) -> int:
    """Control Apache (``apachectl start|stop|restart|graceful|configtest|status``)."""
    verb = arguments[0] if arguments else "start"
    if verb == "configtest":
        return run_httpd(context, ["-t"])
    unit = context.machine.os.apache.unit
    if verb in ("start", "stop", "restart") and systemd.get_unit_file(context.machine, unit) is not None:
        return context.execute(["systemctl", verb, unit], "")
    if verb in ("graceful", "graceful-stop"):
        return run_httpd(context, ["-k", verb])
    return run_httpd(context, arguments)


def _register_switch(program: str, kind: str, folder: str, suffixes: tuple[str, ...]) -> None:
    """Register a program that links files from ``FOLDER-available`` into ``FOLDER-enabled``, or unlinks them."""
    enable = program.startswith("a2en")

    @command(program)
    def switch(context: MachineContext, arguments: list[str]) -> int:
        for name in (word.removesuffix(".conf") for word in arguments if not word.startswith("-")):
            available = [
                name + end for end in suffixes if context.tree.exists(f"{ROOT}/{folder}-available/{name}{end}")
            ]
            if not available and kind != "module":
                return context.fail(f"ERROR: {kind.capitalize()} {name} does not exist!")
            if not available:
                context.report_no_effect(f"{program} {name}")
                continue
            for file in available:
                link = f"{ROOT}/{folder}-enabled/{file}"
                tree = context.machine.without_file(link).files
                context.disk.change(
                    tree.link(link, f"../{folder}-available/{file}", now=context.now) if enable else tree
                )
            context.out(f"Enabling {kind} {name}.\n" if enable else f"{kind.capitalize()} {name} disabled.\n")
        return 0


for _prefix in ("a2en", "a2dis"):
    _register_switch(f"{_prefix}mod", "module", "mods", (".load", ".conf"))
    _register_switch(f"{_prefix}site", "site", "sites", (".conf",))
    _register_switch(f"{_prefix}conf", "conf", "conf", (".conf",))

"""The ``nginx`` and ``haproxy`` commands, which check a configuration and start or signal their server."""

from hasim.simulator.linux.process import HUP, SIGNALS, TERM, kill
from hasim.simulator.linux.programs.machine_context import MachineContext
from hasim.simulator.linux.programs.program_base import CommandUsageError, command, getopt, resolve_operand
from hasim.simulator.linux.services.servers import haproxy, nginx
from hasim.simulator.linux.services.servers.config import ServerError
from hasim.simulator.linux.services.servers.lifecycle import find_server, start_server

_NGINX_SIGNALS = {"stop": TERM, "quit": SIGNALS["QUIT"], "reload": HUP, "reopen": SIGNALS["USR1"]}


def _get_version(context: MachineContext, package: str) -> str:
    return context.machine.packages.get(package, "").partition("-")[0]


@command("nginx")
def run_nginx(context: MachineContext, arguments: list[str]) -> int:
    """Start, signal or check nginx (``nginx [-tqvV] [-c FILE] [-g DIRECTIVES] [-s stop|quit|reload|reopen]``)."""
    parsed = getopt("nginx", arguments, "tqvVc:s:", ignored="g=", refused="T h p= e=")
    if parsed.has("v", "V"):
        return context.fail(f"nginx version: nginx/{_get_version(context, 'nginx')}", 0)
    path, signal = resolve_operand(context, parsed.get("c", nginx.CONFIG)), parsed.get("s")
    if parsed.operands or ("s" in parsed and signal not in _NGINX_SIGNALS):
        raise CommandUsageError(f'nginx: invalid option: "{parsed.operands[0] if parsed.operands else f"-s {signal}"}"')
    try:
        config = nginx.read_config(context.machine, ["-c", path])
        if not parsed.has("t", "s"):
            start_server(context.sim, context.node, ["/usr/sbin/nginx", "-c", path])
    except ServerError as error:
        verdict = f"\nnginx: configuration file {path} test failed" if "t" in parsed else ""
        raise CommandUsageError(f"{error}{verdict}") from None
    context.err(config.notice if signal in ("", "reload") else "")
    if "t" in parsed and "q" not in parsed:
        context.err(f"nginx: the configuration file {path} syntax is ok\n")
        context.err(f"nginx: configuration file {path} test is successful\n")
        context.report_notice("partial-check")
    elif signal:
        process = find_server(context.machine, config.pid_file)
        if process is None:
            return context.fail(f'nginx: [error] open() "{config.pid_file}" failed (2: No such file or directory)')
        kill(context.sim, context.node, process.pid, _NGINX_SIGNALS[signal])
    return 0


@command("haproxy")
def run_haproxy(context: MachineContext, arguments: list[str]) -> int:
    """Start HAProxy or check its configuration (``haproxy [-cqvVD] -f FILE [-p PIDFILE]``)."""
    parsed = getopt("haproxy", arguments, "cqvf:p:", ignored="V D W", refused="d s=")
    if "v" in parsed:
        context.out(f"HAProxy version {_get_version(context, 'haproxy')}\n")
        return 0
    if "f" not in parsed:
        raise CommandUsageError("Usage : haproxy [-f <cfgfile|cfgdir>]* [ -vdVD ] [ -p <pidfile> ] [ -c ]")
    words = [
        word for name in "fp" if name in parsed for word in (f"-{name}", resolve_operand(context, parsed.get(name)))
    ]
    try:
        config = haproxy.read_config(context.machine, words)
        if "c" not in parsed:
            start_server(context.sim, context.node, ["/usr/sbin/haproxy", *words])
    except ServerError as error:
        raise CommandUsageError(str(error)) from None
    context.err(config.notice)
    if "c" in parsed and "q" not in parsed:
        context.out("Configuration file is valid\n")
        context.report_notice("partial-check")
    return 0

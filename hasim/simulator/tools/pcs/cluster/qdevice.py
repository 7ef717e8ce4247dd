"""`pcs qdevice`: manages corosync-qnetd on the host of a quorum device."""

import re

from hasim.simulator.linux.machine import Machine
from hasim.simulator.stack.corosync.qdevice import QNETD, QNETD_DATABASE
from hasim.simulator.tools.pcs.cluster.pcsd_client import get_simulation
from hasim.simulator.tools.pcs.command_registry import command, register_unsupported
from hasim.simulator.tools.pcs.error_messages import format_invalid_value
from hasim.simulator.tools.pcs.errors import PcsError, PcsUsageError
from hasim.simulator.tools.pcs.invocation import Invocation, format_quoted_list

SERVICE_WORDS = {
    "start": ("Starting", "started"),
    "stop": ("Stopping", "stopped"),
    "enable": ("Enabling", "enabled"),
    "disable": ("Disabling", "disabled"),
}
"""The progress and completion messages that pcs prints for each systemctl command."""
_PROGRAM = f"/usr/bin/{QNETD}"


def is_initialized(machine: Machine) -> bool:
    """Return whether qnetd has a certificate database. Debian's package creates one when it is installed."""
    return machine.files.exists(QNETD_DATABASE) or (machine.os.family == "debian" and machine.files.exists(_PROGRAM))


def _check_model(run: Invocation, words: list[str]) -> None:
    if len(words) != 1:
        raise PcsUsageError
    run.require_node()
    if words[0] != "net":
        raise PcsError(format_invalid_value("model", words[0], "'net'"))


def _control_service(run: Invocation, verb: str) -> None:
    doing, done = SERVICE_WORDS[verb]
    if verb in ("start", "stop"):
        run.err(f"{doing} quorum device...")
    code, text = run.run_program("systemctl", verb, QNETD)
    if code:
        raise PcsError(f"Unable to {verb} {QNETD}: {text.strip()}")
    run.err(f"quorum device {done}")


def _check_unused(run: Invocation) -> None:
    _, text = run.run_program("corosync-qnetd-tool", "-l")
    if clusters := re.findall(r'^Cluster "(.*)":$', text, re.M):
        run.abort_unless_forced(f"Quorum device is currently being used by cluster(s): {format_quoted_list(clusters)}")


@command("qdevice setup", "model <model> [--enable] [--start]", options="--enable --start")
def setup(run: Invocation, words: list[str]) -> None:
    """Initialize this host as a quorum device. The only model is net."""
    if words[:1] != ["model"]:
        raise PcsUsageError
    _check_model(run, words[1:])
    if not run.context.files.exists(_PROGRAM):
        raise PcsError(f"unable to run command {_PROGRAM}-certutil -i: No such file or directory")
    if run.context.files.exists(QNETD_DATABASE):
        raise PcsError("Quorum device 'net' has been already initialized")
    run.run_program(f"{QNETD}-certutil", "-i")
    run.err("Quorum device 'net' initialized")
    for verb in ("enable", "start"):
        if f"--{verb}" in run.options:
            _control_service(run, verb)


@command("qdevice destroy", "<model>", options="--force")
def destroy(run: Invocation, words: list[str]) -> None:
    """Stop and disable the quorum device on this host, and delete its configuration."""
    stop(run, words)
    _control_service(run, "disable")
    run.run_program("rm", "-rf", QNETD_DATABASE.rpartition("/")[0])
    run.err("Quorum device 'net' configuration files removed")


@command("qdevice start", "<model>")
def start(run: Invocation, words: list[str]) -> None:
    """Start the quorum device on this host."""
    _check_model(run, words)
    if not is_initialized(get_simulation(run).machines[run.context.node]):
        raise PcsError("Quorum device 'net' has not been initialized yet")
    _control_service(run, "start")


@command("qdevice stop", "<model>", options="--force")
def stop(run: Invocation, words: list[str]) -> None:
    """Stop the quorum device on this host. If a cluster is using it, --force is required."""
    _check_model(run, words)
    _check_unused(run)
    _control_service(run, "stop")


@command("qdevice kill", "<model>")
def kill(run: Invocation, words: list[str]) -> None:
    """Kill the quorum device on this host."""
    _check_model(run, words)
    run.run_program("killall", "-9", QNETD)
    run.err("quorum device killed")


@command("qdevice enable", "<model>")
def enable(run: Invocation, words: list[str]) -> None:
    """Start the quorum device when this host boots."""
    _check_model(run, words)
    _control_service(run, "enable")


@command("qdevice disable", "<model>")
def disable(run: Invocation, words: list[str]) -> None:
    """Do not start the quorum device when this host boots."""
    _check_model(run, words)
    _control_service(run, "disable")


@command("qdevice status", "<model> [--full] [<cluster name>]", options="--full", max_args=2)
def show_status(run: Invocation, words: list[str]) -> None:
    """Show the quorum device on this host and the nodes that are connected to it."""
    _check_model(run, words[:1])
    verbose = ["-v"] if "--full" in run.options else []
    code, summary = run.run_program("corosync-qnetd-tool", "-s", *verbose)
    if code:
        raise PcsError("Quorum device 'net' is not running")
    _, clusters = run.run_program("corosync-qnetd-tool", "-l", *verbose, *(["-c", words[1]] if words[1:] else []))
    run.out(summary + clusters)


command("status qdevice", "<model> [--full] [<cluster name>]", options="--full")(show_status)


register_unsupported("qdevice sign-net-cert-request|net-client", "Manage certificates (used by pcsd).", "--name")

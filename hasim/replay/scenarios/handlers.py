"""Registration of the event handlers of all subsystems."""

from functools import cache

from hasim.simulator.engine import register_handlers

HANDLER_MODULES = (
    "hasim.simulator.linux.network.firewall",
    "hasim.simulator.linux.services.systemd",
    "hasim.simulator.linux.power",
    "hasim.simulator.linux.services.httpd",
    "hasim.simulator.stack.faults.injection",
    "hasim.simulator.stack.faults.crash_loops",
    "hasim.simulator.stack.daemons.backlog",
    "hasim.simulator.stack.corosync.totem",
    "hasim.simulator.stack.daemons.pacemakerd",
    "hasim.simulator.stack.daemons.attributes",
    "hasim.simulator.stack.corosync.daemon",
    "hasim.simulator.stack.corosync.qnetd_connection",
    "hasim.simulator.stack.daemons.executor",
    "hasim.simulator.stack.daemons.controller",
    "hasim.simulator.stack.daemons.blocked_requests",
    "hasim.simulator.stack.daemons.transition_engine",
    "hasim.simulator.stack.daemons.action_dispatch",
    "hasim.simulator.stack.daemons.alerts",
    "hasim.simulator.stack.daemons.election",
    "hasim.simulator.stack.daemons.cleanup",
    "hasim.simulator.stack.daemons.liveness",
    "hasim.simulator.stack.daemons.freezing",
    "hasim.simulator.stack.daemons.operation_results",
    "hasim.simulator.linux.storage.mounting",
    "hasim.simulator.stack.sbd.watchdog_checks",
    "hasim.simulator.stack.fencing.operation",
    "hasim.simulator.stack.fencing.daemon",
    "hasim.simulator.stack.remote.daemon",
    "hasim.simulator.stack.remote.connection",
    "hasim.simulator.stack.fencing.fence_action",
    "hasim.simulator.stack.sbd.daemon",
    "hasim.simulator.stack.sbd.inquisitor",
    "hasim.simulator.linux.services.postgres",
    "hasim.simulator.linux.services.servers.lifecycle",
    "hasim.simulator.linux.services.libvirt",
    "hasim.simulator.linux.kernel_parameters",
    "hasim.simulator.stack.remote.guest",
    "hasim.simulator.linux.storage.lvm",
    "hasim.simulator.stack.status.http_client",
    "hasim.simulator.linux.shell.background",
    "hasim.simulator.tools.runtime.shell_runner",
)
"""The modules that declare handlers, in dispatch order. Reordering them can change how a saved session replays."""


@cache
def register_subsystems() -> None:
    """Connect the machines, the cluster daemons, and the shell to the event loop. Later calls do nothing."""
    register_handlers(HANDLER_MODULES)

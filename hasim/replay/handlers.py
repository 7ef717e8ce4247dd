"""Registration of the event handlers of all subsystems."""

from functools import cache

from hasim.engine import register_handlers

HANDLER_MODULES = (
    "hasim.linux.network.firewall",
    "hasim.linux.services.systemd",
    "hasim.linux.power",
    "hasim.linux.services.httpd",
    "hasim.cluster.faults.injection",
    "hasim.cluster.daemons.backlog",
    "hasim.cluster.corosync.totem",
    "hasim.cluster.daemons.pacemakerd",
    "hasim.cluster.daemons.attributes",
    "hasim.cluster.corosync.daemon",
    "hasim.cluster.corosync.qnetd_connection",
    "hasim.cluster.daemons.executor",
    "hasim.cluster.daemons.controller",
    "hasim.cluster.daemons.blocked_requests",
    "hasim.cluster.daemons.transition_engine",
    "hasim.cluster.daemons.action_dispatch",
    "hasim.cluster.daemons.alerts",
    "hasim.cluster.daemons.election",
    "hasim.cluster.daemons.cleanup",
    "hasim.cluster.daemons.liveness",
    "hasim.cluster.daemons.freezing",
    "hasim.cluster.daemons.operation_results",
    "hasim.linux.storage.mounting",
    "hasim.cluster.sbd.watchdog_checks",
    "hasim.cluster.fencing.operation",
    "hasim.cluster.fencing.daemon",
    "hasim.cluster.remote.daemon",
    "hasim.cluster.remote.connection",
    "hasim.cluster.fencing.fence_action",
    "hasim.cluster.sbd.daemon",
    "hasim.cluster.sbd.inquisitor",
    "hasim.linux.services.postgres",
    "hasim.linux.services.servers.lifecycle",
    "hasim.linux.services.libvirt",
    "hasim.linux.kernel_parameters",
    "hasim.cluster.remote.guest",
    "hasim.linux.storage.lvm",
    "hasim.cluster.status.http_client",
    "hasim.linux.shell.background",
    "hasim.tools.runtime.shell_runner",
)
"""The modules that declare handlers, in dispatch order. Reordering them can change how a saved session replays."""


@cache
def register_subsystems() -> None:
    """Connect the machines, the cluster daemons, and the shell to the event loop. Later calls do nothing."""
    register_handlers(HANDLER_MODULES)

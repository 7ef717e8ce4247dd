"""The checks that Pacemaker makes before it relies on ``stonith-watchdog-timeout``.

A lost node counts as fenced after that time only because its own watchdog resets it earlier. Pacemaker therefore
exits without restarting on a node that lacks sbd or has a longer watchdog timeout (`pcmk__valid_sbd_timeout` in
`lib/common/watchdog.c`).
"""

from hasim.core.cib import Cib
from hasim.core.cib.duration import parse_duration
from hasim.core.properties import get_property, read_properties
from hasim.simulator.engine import ScheduledEvent, on
from hasim.simulator.stack.daemons import events
from hasim.simulator.stack.daemons.cibstore import get_cib, list_synced_nodes, update_configuration
from hasim.simulator.stack.daemons.controller import list_controllers, log
from hasim.simulator.stack.daemons.election import put_property
from hasim.simulator.stack.sbd.state import read_sysconfig
from hasim.simulator.stack.status.records import FatalErrorRecord
from hasim.simulator.stack.world import Simulation


def read_configured_timeout(cib: Cib) -> str:
    """Return the value of stonith-watchdog-timeout in a CIB, or an empty string if it is not set."""
    return get_property(read_properties(cib), "stonith-watchdog-timeout", "")


def get_watchdog_timeout(sim: Simulation, node: str) -> int:
    """Return the time in ms after which a lost node is assumed to have reset itself, or 0 if disabled.

    A negative setting means twice this node's SBD_WATCHDOG_TIMEOUT.
    """
    cib = sim.stacks[node].cib
    text = read_configured_timeout(cib).strip() if cib is not None else ""
    return 2 * _read_sbd_timeout(sim, node) if text.startswith("-") else parse_duration(text)


def _read_sbd_timeout(sim: Simulation, node: str) -> int:
    """Return a node's SBD_WATCHDOG_TIMEOUT in ms, or 0 if it is not set."""
    return parse_duration(read_sysconfig(sim.machines[node].files).get("SBD_WATCHDOG_TIMEOUT"))


def has_no_margin(sim: Simulation, node: str) -> bool:
    """Return whether the cluster waits exactly as long as a node's watchdog, which Pacemaker still accepts."""
    if node not in sim.stacks or sim.stacks[node].sbd is None:
        return False
    return 0 < get_watchdog_timeout(sim, node) == _read_sbd_timeout(sim, node)


def find_watchdog_problem(sim: Simulation, node: str) -> str:
    """Return Pacemaker's error message if stonith-watchdog-timeout is unsafe on this node, or an empty string."""
    timeout = get_watchdog_timeout(sim, node)
    cib = sim.stacks[node].cib
    if not timeout or cib is None:
        return ""
    value = read_configured_timeout(cib)
    if sim.stacks[node].sbd is None:
        return f"stonith-watchdog-timeout configured ({value}) but SBD not active"
    sbd_timeout = _read_sbd_timeout(sim, node)
    return f"stonith-watchdog-timeout ({value}) too short (must be >{sbd_timeout}ms)" if timeout < sbd_timeout else ""


@on(events.ConfigurationChanged)
def on_configuration_change(sim: Simulation, event: ScheduledEvent[events.ConfigurationChanged]) -> None:
    """Check every node that receives a changed cluster property."""
    if event.data.properties:
        for node in list_synced_nodes(sim, event.node):
            _stop_if_unsafe(sim, node)


@on(events.JoinRoundEndDue)
def on_join(sim: Simulation, event: ScheduledEvent[events.JoinRoundEndDue]) -> None:
    """Check every node in a partition after a join, which distributes the DC's configuration."""
    for node in list_controllers(sim, event.node):
        _stop_if_unsafe(sim, node)


def _stop_if_unsafe(sim: Simulation, node: str) -> None:
    """Stop Pacemaker on a node that fails the check; its resources keep running."""
    if sim.stacks[node].controller is None or not (reason := find_watchdog_problem(sim, node)):
        return
    log(sim, node, "pcmk__valid_sbd_timeout", f"Shutting down: {reason}", "emerg")
    sim.record(
        FatalErrorRecord(sim.time, node, f"Pacemaker on {node} exited and will not restart: {reason}", reason=reason)
    )
    sim.schedule(0, events.FatalExitDue(), node)


@on(events.StonithTimeoutTooLow)
def raise_timeout(sim: Simulation, event: ScheduledEvent[events.StonithTimeoutTooLow]) -> None:
    """Set the recommended stonith-timeout, as the external/sbd agent does before it fails."""
    if sim.stacks[event.node].cib is not None:
        cib = get_cib(sim, event.node)
        config = put_property(cib.crm_config, "stonith-timeout", str(event.data.seconds))
        update_configuration(sim, event.node, cib.with_section(config), "crm_attribute", "root")

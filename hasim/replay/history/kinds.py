"""The kinds of effects, triggers, and outcomes. Annotate a table with these types, so that mypy checks its entries."""

from typing import Literal

# fmt: off
type EffectKind = Literal[
    # Processes and resources
    "killed", "killed.daemon", "killed.resource", "killed.indirectly", "died", "crashed",
    "crash_loop", "crash_loop.end", "frozen", "frozen.corosync", "resumed", "resumed.corosync",
    # Power and disks
    "fault.power-off", "fault.power-on", "fault.broken", "fault.crash", "fault.disk-lost", "fault.disk-found",
    # The network
    "fault.unplug", "fault.unplug.link", "fault.plug", "fault.plug.link",
    "fault.cut", "fault.cut.link", "fault.cut.sides", "fault.cut.multiple",
    "fault.heal", "fault.heal.link", "fault.heal.masked", "fault.heal.all", "fault.heal.all.masked",
    "fault.unreachable", "fault.unreachable.gateway",
    "fault.reachable", "fault.reachable.gateway", "fault.reachable.masked",
    "fault.host-down", "fault.host-down.gateway", "fault.host-down.qdevice",
    "fault.host-up", "fault.host-up.gateway", "fault.host-up.qdevice",
    "interface.down", "interface.up",
    # Machines and their software
    "machine.off", "machine.restarted", "software.started", "software.stopped", "software.restarted",
    "service.started", "service.stopped", "packages", "shutdown",
    "reset", "reset.quorum", "reset.disks", "reset.software", "reset.message",
    # Requests
    "node.standby.on", "node.standby.off", "node.maintenance.on", "node.maintenance.off",
    "maintenance.on", "maintenance.off", "managed", "unmanaged.enabled", "role.started", "role.stopped",
    "move_requested", "restart_requested", "fence_requested", "fenced.confirmed",
    "ban", "ban_removed", "cleared", "cleanup", "cleanup.count", "fail_count_set", "command",
    # Other changes to the configuration
    "added", "removed", "nested", "changed", "constraint.added", "constraint.removed", "operation.set",
    "set", "unset", "set.unknown", "set.unknown_parameter", "resource.set", "resource.unset", "node.set", "node.unset",
    # What only the cluster's records reveal
    "monitor_failed", "expired", "constraint.ended", "attribute", "contact_lost", "joined", "quorum.gained",
]
"""The kind of an effect, or of the trigger of an episode. Its message is ``caption.<kind>``."""

type EffectCategory = EffectKind | Literal[
    "constraint", "fault", "fenced", "interface", "machine", "maintenance", "node", "operation", "quorum",
    "resource", "role", "service", "software", "unmanaged",
]
"""A kind of effect, or the part of one before its first dot."""
# fmt: on

type OutcomeKind = Literal["started", "restarted", "moved", "stopped", "promoted", "demoted"]
"""What the cluster did to a primitive. Its message is ``reaction.event.<kind>``."""

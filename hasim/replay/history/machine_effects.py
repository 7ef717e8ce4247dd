"""The effects of an input on the machines: their power, interfaces, packages, and services."""

from collections.abc import Iterator
from dataclasses import replace
from typing import Final

from hasim.replay.history.cib_effects import read_cib
from hasim.replay.history.effects import Effect, EffectFactory
from hasim.replay.history.kinds import EffectKind
from hasim.replay.log.steps import Step
from hasim.simulator.linux.events import ShutdownCheckDue
from hasim.simulator.linux.machine import Machine
from hasim.simulator.stack import World, primitive_lookup
from hasim.simulator.stack.status import records

SERVICES: Final = {"httpd.service": "httpd", "firewalld.service": "firewalld"}
"""The units outside the cluster software that effects mention, with their display names."""
WATCHDOG_RESETS: Final[dict[str, EffectKind]] = {
    **dict.fromkeys(("quorum", "alone"), "reset.quorum"),
    "disks": "reset.disks",
    **dict.fromkeys(("corosync", "pacemaker", "killed"), "reset.software"),
}
"""The kind of effect for each reason why sbd stops feeding the watchdog."""


def classify_reset(record: records.PanicRecord | records.WatchdogRecord) -> EffectKind:
    """Return the kind of effect for a node that has reset itself."""
    if isinstance(record, records.PanicRecord):
        return "reset" if record.message is None else "reset.message"
    return WATCHDOG_RESETS.get(str(record.why), "reset")


def _is_same_boot(old: Machine, new: Machine) -> bool:
    """Return whether a machine is on and has not booted since its `old` state."""
    return new.on and new.booted == old.booted


def find_node_changes(before: World, step: Step, make_effect: EffectFactory) -> Iterator[Effect]:
    """Yield the changes to each node's machine and cluster software, except those by a kill or by the cluster."""
    after = step.world
    kills = [record for record in step.records if isinstance(record, records.KillRecord)]
    nodes_with_dead_daemon = {kill.node for kill in kills if kill.is_cluster_daemon}
    killed_processes = {(kill.node, kill.process) for kill in kills}
    shutting_down = {event.node for event in after.agenda if isinstance(event.data, ShutdownCheckDue)}

    for name in after.nodes:
        old, new = before.machines[name], after.machines[name]
        if old is not new and name not in shutting_down:  # A shutdown is reported as a whole.
            for effect in _find_machine_changes(name, old, new, make_effect):
                service = effect.values.get("service")
                is_killed = effect.kind == "service.stopped" and (name, service) in killed_processes
                if not is_killed and not (service and _has_cluster_operated(before, step, name, service)):
                    yield effect
        # The exit of a daemon has its own record, and systemd may restart the service.
        if name not in nodes_with_dead_daemon:
            yield from _find_software_changes(before, after, name, make_effect)


def _has_cluster_operated(before: World, step: Step, node: str, service: str) -> bool:
    """Return whether the cluster started or stopped a service on a node while a command, such as a move, waited."""
    operated = {
        record.resource
        for record in step.records
        if isinstance(record, records.OperationStartRecord) and record.node == node
    }
    # The command may have created or deleted the resource.
    for cib in filter(None, [read_cib(before, node), read_cib(step.world, node)]):
        for primitive in primitive_lookup.list_primitives(cib):
            if primitive.id in operated and primitive.get("type") in (service, f"{service}.service"):
                return True
    return False


def _find_software_changes(before: World, after: World, node: str, make_effect: EffectFactory) -> Iterator[Effect]:
    """Yield an effect if Pacemaker was started, stopped, or restarted on a node."""
    # The launcher is pacemakerd, which starts the other daemons. It is None while Pacemaker is stopped.
    old, new = before.stacks[node].launcher, after.stacks[node].launcher
    is_on = after.machines[node].on
    if not old and new and is_on:
        yield make_effect("software.started", nodes=(node,))
    elif old and not new and is_on:
        yield make_effect("software.stopped", nodes=(node,))
    elif old and new and old.pid != new.pid:
        yield make_effect("software.restarted", nodes=(node,))


def has_gained_quorum_in_place(before: World, after: World, node: str) -> bool:
    """Return whether a partition gained quorum without a new member, as it does when ``wait_for_all`` is canceled."""
    old, new = before.stacks[node].corosync, after.stacks[node].corosync
    return old is not None and new is not None and old.members == new.members and new.quorate and not old.quorate


def find_power_cuts(step: Step, make_effect: EffectFactory) -> Iterator[Effect]:
    """Yield an effect for each machine that a command has switched off with a fence agent."""
    for count, record in enumerate(step.records):
        if isinstance(record, records.FaultRecord) and record.fault == "power-off":
            effect = make_effect("fault.power-off", nodes=(record.node,))
            yield replace(effect, time=record.time, event_count=count)


def find_restarts(before: World, step: Step, make_effect: EffectFactory) -> Iterator[Effect]:
    """Yield an effect for each machine that the user rebooted or shut down."""
    crashed_or_fenced = _list_forced_nodes(step)
    for name, new in step.world.machines.items():
        old = before.machines.get(name)  # A bundle adds a machine for each container.
        if name in crashed_or_fenced or old is None or not old.on or _is_same_boot(old, new):
            continue
        kind: EffectKind = "machine.off" if new.power == "off" else "machine.restarted"
        effect = make_effect(kind, nodes=(name,))
        for count, record in enumerate(step.records, 1):
            # Date it at the moment when the node left the cluster.
            if isinstance(record, records.MembershipRecord) and name in record.left:
                effect = replace(effect, time=record.time, event_count=count)
                break
        yield effect


def _list_forced_nodes(step: Step) -> set[str]:
    """Return the nodes for which a step records a fault, a fencing, or a reset."""
    forcing = (records.FaultRecord, records.FenceSuccessRecord, records.PanicRecord, records.WatchdogRecord)
    nodes = set()
    for record in step.records:
        if isinstance(record, forcing):
            nodes.add(record.node)
        elif isinstance(record, records.FenceRequestRecord) and record.asker == record.target:
            nodes.add(record.target)  # A command that fences its own node ends before the result is recorded.
    return nodes


def _find_machine_changes(name: str, old: Machine, new: Machine, make_effect: EffectFactory) -> Iterator[Effect]:
    """Yield the effects for installed packages, switched interfaces, and started or stopped services."""
    if old.on and _is_same_boot(old, new):
        was_up = {interface.name: interface.up for interface in old.interfaces}
        for interface in new.interfaces:
            if was_up.get(interface.name, interface.up) != interface.up:
                kind: EffectKind = "interface.up" if interface.up else "interface.down"
                yield make_effect(kind, nodes=(name,), values={"device": interface.name})
    if new.packages.keys() - old.packages.keys():
        yield make_effect("packages", nodes=(name,))
    if _is_same_boot(old, new):
        for unit, service in SERVICES.items():
            is_active = new.is_active(unit)
            if is_active != old.is_active(unit):
                kind = "service.started" if is_active else "service.stopped"
                yield make_effect(kind, nodes=(name,), values={"service": service})

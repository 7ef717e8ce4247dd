"""What an input changed: faults, kills, and changes to the configuration, the software, or the power.

Kills and freezes come from the simulator's records. For the rest, the worlds before and after the input are compared.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import partial
from typing import Final

from hasim.replay.history.cib_effects import find_cib_changes
from hasim.replay.history.effects import Effect, EffectFactory
from hasim.replay.history.fault_effects import (
    describe_crash_loop,
    describe_fault,
    describe_partition,
    has_fault_changed_state,
)
from hasim.replay.history.kinds import EffectKind
from hasim.replay.history.machine_effects import (
    find_node_changes,
    find_power_cuts,
    find_restarts,
    has_gained_quorum_in_place,
)
from hasim.replay.log.inputs import RESOURCE_FAULTS, FaultAction, RunAction
from hasim.replay.log.partitions import find_partition_changes
from hasim.replay.log.steps import Step
from hasim.simulator.linux.process import CONT, STOP
from hasim.simulator.linux.services.httpd import PROCESS_NAMES
from hasim.simulator.stack import World
from hasim.simulator.stack.status import records
from hasim.simulator.stack.status.cluster_status import read_statuses
from hasim.util.caching import CACHES_ARE_ON

FREEZES: Final[dict[tuple[str, int], EffectKind]] = {
    ("corosync", STOP): "frozen.corosync",
    ("corosync", CONT): "resumed.corosync",
    **{(name, STOP): "frozen" for name in PROCESS_NAMES},
    **{(name, CONT): "resumed" for name in PROCESS_NAMES},
}
"""The kind of effect of a signal that freezes or resumes a process, for the programs that effects mention."""


def list_effects(before: World, steps: Sequence[Step]) -> list[Sequence[Effect]]:
    """Return the effects of each step. The link faults of a partition share one effect, listed for the last step."""
    worlds = [before, *(step.world for step in steps)]
    effects = [_get_step_effects(world, step) for world, step in zip(worlds, steps, strict=False)]
    for positions, sides in find_partition_changes(steps):
        partition = describe_partition(worlds[positions.start], worlds[positions.stop], sides)
        if partition:
            for index in positions:
                effects[index] = ()
            effects[positions[-1]] = (partition,)
    return effects


def _get_step_effects(before: World, step: Step) -> Sequence[Effect]:
    """Return the effects of a step, which are cached in it."""
    if not CACHES_ARE_ON or "effects" not in step._derived:
        # By default, an effect dates from the start of the step, and is visible after its first event record.
        make_effect = partial(Effect, time=before.time, event_count=1 if step.records else None)
        found = tuple(_find_changes(before, step, make_effect))
        # Other changes, such as a new parameter or a stopped service, are better explanations of a dead resource.
        if not found:
            found = tuple(_find_kills(before, step))
        step._derived["effects"] = found
    effects: Sequence[Effect] = step._derived["effects"]
    return effects


def _find_kills(before: World, step: Step) -> Iterator[Effect]:
    """Yield the resources that a command took down, except for copies that the cluster did not know about."""
    for count, record in enumerate(step.records, 1):
        if isinstance(record, records.TakedownRecord) and _is_reported_running(record, before, step.world):
            effect = Effect("killed.resource", (record.resource,), (record.node,), time=record.time, event_count=count)
            is_kill = record.signal or step.input.call.get("verb") == "kill"
            yield effect if is_kill else replace(effect, kind="killed.indirectly", values={"command": record.command})


def _is_reported_running(record: records.TakedownRecord, *worlds: World) -> bool:
    statuses = (status for world in worlds for status in read_statuses(world).values())
    return any(record.node in status.settled.get(record.resource, ()) for status in statuses)


def _find_changes(before: World, step: Step, make_effect: EffectFactory) -> Iterator[Effect]:
    """Yield the effects of a step: its fault, or its changes to the machines and the configuration."""
    action = step.input.action
    after = step.world
    if isinstance(action, FaultAction):
        if action.kind in RESOURCE_FAULTS:
            yield from describe_crash_loop(before, action, step, make_effect)
        elif has_fault_changed_state(before, action, after):
            yield from describe_fault(before, action, after, make_effect)
    yield from find_restarts(before, step, make_effect)
    if not isinstance(action, RunAction):
        return
    yield from find_power_cuts(step, make_effect)
    yield from _find_freezes(step)
    yield from find_node_changes(before, step, make_effect)
    quorate = tuple(name for name in after.nodes if has_gained_quorum_in_place(before, after, name))
    if quorate:
        yield make_effect("quorum.gained", nodes=quorate)
    yield from find_cib_changes(before, step, action.node, make_effect)


def _find_freezes(step: Step) -> Iterator[Effect]:
    """Yield an effect for each program in `FREEZES` that a command froze or resumed."""
    for program in step.programs:
        for process, signal in dict.fromkeys((signal.process, signal.number) for signal in program.signals):
            if program.has_intervened and (process, signal) in FREEZES:
                time = round(1000 * program.start)
                later = (count for count, record in enumerate(step.records, 1) if record.time >= time)
                kind, values = FREEZES[process, signal], {"process": process}
                yield Effect(kind, nodes=(program.node,), values=values, time=time, event_count=next(later, None))

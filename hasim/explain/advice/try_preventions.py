"""Try preventions: make the change on a copy of the cluster, and repeat the fault.

For a fence race or a present split brain, the copy is the present cluster, made whole. Otherwise, it is the cluster
before the user's fault. The exception is a unit that starts at boot: its trial only shows that it is disabled.
"""

from dataclasses import replace

from hasim.core.cib import Cib
from hasim.explain.advice.fault_history import FaultHistory
from hasim.explain.advice.propose_preventions import Edit
from hasim.explain.advice.propose_safeguards import Prevention, prevent_split_brain
from hasim.explain.advice.try_same_fault import Damage
from hasim.explain.causes.unnoticed_failure import read_enabled_units
from hasim.explain.cluster_copy import TrialStep, isolate_node, restore_cluster, run_trial
from hasim.explain.live.fence_race import find_fence_race
from hasim.explain.remedies import Remedy, RemedyChange
from hasim.explain.remedies.changes import adapt_changes
from hasim.explain.runtime_facts import create_scheduler
from hasim.explain.scheduling.transition_prediction import (
    TransitionPrediction,
)
from hasim.replay.history.episodes import list_fencings
from hasim.replay.log.board_actions import choose_installed_tools
from hasim.simulator.stack.status.cluster_status import find_running
from hasim.simulator.stack.world import World
from hasim.simulator.tools.equivalents.verbs import CRM, PCS


def try_disabled_units(history: FaultHistory, fixes: tuple[RemedyChange, ...]) -> Remedy | None:
    """Offer the changes if no unit of the explained service starts at boot afterward."""
    trial = run_trial(history.world, [TrialStep(fix.node, fix.low) for fix in fixes], quick=True)
    if fixes and history.leaf and trial.has_succeeded and not read_enabled_units(trial.world, history.leaf):
        return Remedy(fixes)
    return None


def try_fencing(history: FaultHistory, prevention: Prevention) -> Remedy | None:
    """Offer the fencing if the fault that made a resource run twice no longer does so, nor takes it down."""
    name = history.explanation.primitive
    fault = history.duplicating_fault
    assert fault is not None
    before = fault.episode.before
    protected = prevention.apply(before)
    harm = fault.repeat_in(protected) if protected else None
    # A clone loses its instance on the fenced node, so it is only down if the others are interrupted too.
    loss = {Damage("down", name), *(Damage("interrupted", name, node) for node in find_running(before)[name])}
    if harm is None or Damage("duplicated", name) in harm or loss <= harm:
        return None
    return Remedy((prevention.change,))


def try_setting(history: FaultHistory, edit: Edit) -> Remedy | None:
    """Offer a change with which the fault does less harm, unless making it now would stop something."""
    if _does_less_harm(history, edit) and not _stops_anything(history.world, history.viewpoint.cib, edit.change):
        return Remedy((_adapt_to_tools(edit.change, history),))
    return None


def try_warning_fix(history: FaultHistory, fix: Remedy) -> Remedy | None:
    """Offer the fix of a warning, which has been tried as a repair already, if the fault does less harm with it."""
    return fix if _does_less_harm(history, Edit(fix.changes[0])) else None


def try_fencing_delay(history: FaultHistory, prevention: Prevention) -> Remedy | None:
    """Offer a delay if it rules out a race, and a partition leads to exactly one fencing."""
    delayed = prevention.apply(history.restored_world)
    if delayed is None or find_fence_race(delayed):
        return None
    fencings = list(list_fencings(isolate_node(delayed, history.race_loser).records))
    if len(fencings) != 1:
        return None
    node = history.viewpoint.node if history.viewpoint.is_partitioned else ""
    return Remedy((_adapt_to_tools(replace(prevention.change, node=node), history),))


def find_split_brain_prevention(world: World, resource: str, node: str) -> RemedyChange | None:
    """Return the change with which a primitive runs only once when a node is cut off."""
    restored = restore_cluster(world)
    for change, apply in prevent_split_brain(restored):
        protected = apply(restored)
        if protected is None:
            continue
        running = find_running(isolate_node(protected, node))
        if len(running.get(resource, ())) == 1:
            return change
    return None


def _does_less_harm(history: FaultHistory, edit: Edit) -> bool:
    """Return whether an edit avoids some of the harm of the fault, and adds none."""
    fault = history.fault
    if fault is None:
        return False
    harm = fault.repeat(TrialStep(edit.change.node, edit.change.low), edit.delay_seconds)
    return harm is not None and harm < fault.harm


def _stops_anything(world: World, cib: Cib, change: RemedyChange) -> bool:
    """Return whether making a change now would have the cluster stop or move a resource that it leaves alone."""
    scheduler = create_scheduler(cib, world)
    decision = scheduler.try_schedule(change.edit)
    if decision is None:
        return True
    prediction = TransitionPrediction(decision)
    return any("stop" in prediction.get_state(leaf.configured_id).tasks for leaf in decision.cluster.leaves())


def _adapt_to_tools(change: RemedyChange, history: FaultHistory) -> RemedyChange:
    """Replace the command of a shell that is not installed with that of the other shell, or the low-level one."""
    (change,) = adapt_changes([change], history.viewpoint.cib)
    node = change.node or history.viewpoint.node
    crm = change.crm if choose_installed_tools(history.world, node, CRM) == CRM else ""
    pcs = change.pcs if choose_installed_tools(history.world, node, PCS) == PCS else ""
    return replace(change, crm=crm or pcs or change.low, pcs=pcs or crm or change.low)

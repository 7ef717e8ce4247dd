"""The changes that keep a fault from doing the same harm again.

Each is offered only after the fault has been repeated on a copy of the world, with the change in place. For a fencing
or a split brain, the copy is the present cluster, made whole. Otherwise, it is the cluster before the user's fault.
The exception is a unit that starts at boot: its trial only shows that it is disabled afterward.
"""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import replace
from functools import partial

from hasim.core.cib import Cib
from hasim.explain.cause import list_cause_nodes
from hasim.explain.causes.unnoticed_failure import read_enabled_units
from hasim.explain.explanation import Explanation, select_statements
from hasim.explain.live.fence_race import find_fence_race, has_fencing
from hasim.explain.live.prevention_table import EDITS, Edit, Evidence
from hasim.explain.live.preventions import prevent_fence_race, prevent_split_brain
from hasim.explain.live.repetition import Damage, Incident, find_incident
from hasim.explain.live.retest import retest_failure
from hasim.explain.live.trial import TrialStep, list_leaves, list_start_steps, run_scheduler, run_trial
from hasim.explain.mistakes.checks import find_config_errors
from hasim.explain.remedies import Remedy, RemedyChange
from hasim.explain.remedies.changes import adapt_changes, disable_unit
from hasim.explain.runtime_facts import unpack_now
from hasim.explain.scheduling.reason_text import TIMED_OUT
from hasim.explain.scheduling.transition_prediction import TransitionPrediction, strip_instance
from hasim.explain.scheduling.what_if import WhatIfScheduler
from hasim.explain.statement import MISTAKE
from hasim.replay.history.episodes import Episode, list_fencings
from hasim.replay.log.board_actions import choose_installed_tools
from hasim.replay.log.steps import Step
from hasim.simulator.engine import EventRecord
from hasim.simulator.linux.time_formats import get_timezone
from hasim.simulator.stack import Simulation, World, apply_fault
from hasim.simulator.stack.status.cluster_nodes import list_cluster_nodes
from hasim.simulator.stack.status.cluster_status import find_running
from hasim.simulator.stack.status.records import OperationRecord
from hasim.simulator.stack.status.viewpoint import find_viewpoint
from hasim.simulator.tools.equivalents.verbs import CRM, PCS


def add_prevention(
    explanation: Explanation, world: World, episodes: Sequence[Episode], steps: Sequence[Step]
) -> Explanation:
    """Append to the remedies a change with which the fault behind the explained state does less harm, if there is one.

    `episodes` and `steps` are the history that has led to `world`.
    """
    extended = _add_other_prevention(explanation, world, episodes, steps)
    return replace(extended, find_remedies=partial(_list_with_fencing_delay, extended, world, episodes))


def _add_other_prevention(
    explanation: Explanation, world: World, episodes: Sequence[Episode], steps: Sequence[Step]
) -> Explanation:
    keys = {statement.key for statement in explanation.statements}
    if "hazard.enabled" in keys:
        return replace(explanation, find_remedies=partial(_list_with_disabled_unit, explanation, world))
    if "hidden_cause.stray" in keys:
        return replace(explanation, find_remedies=partial(_list_with_fencing, explanation, episodes, steps))
    partition = _find_healed_partition(explanation, world, episodes, steps)
    if partition and Damage("duplicated", explanation.primitive) in partition.harm and not has_fencing(world):
        return replace(
            explanation, find_remedies=lambda: [*explanation.remedies, *_suggest_fencing(explanation, partition)]
        )
    episode = _find_cause_episode(explanation, episodes)
    if episode is None:
        return explanation
    incident = find_incident(episode, episodes, steps, is_lasting=explanation.is_problem)
    return replace(explanation, find_remedies=partial(_list_with_prevention, explanation, world, incident))


def _list_with_disabled_unit(explanation: Explanation, world: World) -> list[Remedy]:
    """Return the remedies, and the commands that keep systemd from starting the explained service at boot."""
    remedies = list(explanation.remedies)
    for leaf in list_leaves(world, explanation.primitive)[:1]:
        fixes = tuple(disable_unit(node, unit) for node, unit in read_enabled_units(world, leaf).items())
        trial = run_trial(world, [TrialStep(fix.node, fix.low) for fix in fixes], quick=True)
        if fixes and trial.has_succeeded and not read_enabled_units(trial.world, leaf):
            remedies.append(Remedy(fixes, lang=explanation.lang, is_prevention=True))
    return remedies


def _list_with_fencing(explanation: Explanation, episodes: Sequence[Episode], steps: Sequence[Step]) -> list[Remedy]:
    """Return the remedies, and the fencing with which the fault that left a second copy behind leaves only one."""
    name = explanation.primitive
    placements = [each for each in episodes if any(outcome.resource == name for outcome in each.outcomes)]
    incident = find_incident(placements[-1], episodes, steps, is_lasting=True) if placements else None
    return [*explanation.remedies, *_suggest_fencing(explanation, incident)]


def _find_healed_partition(
    explanation: Explanation, world: World, episodes: Sequence[Episode], steps: Sequence[Step]
) -> Incident | None:
    """Return the last partition if the network is whole again, and only its repair has affected the resource since."""
    if world.network.unplugged or world.network.cuts:
        return None
    for episode in reversed(episodes):
        kinds = {trigger.kind for trigger in episode.triggers}
        if any(kind.startswith(("fault.unplug", "fault.cut")) for kind in kinds):
            return find_incident(episode, episodes, steps, is_lasting=False)
        is_repair = any(kind.startswith(("fault.plug", "fault.heal")) for kind in kinds)
        if not is_repair and any(outcome.resource == explanation.primitive for outcome in episode.outcomes):
            break
    return None


def _suggest_fencing(explanation: Explanation, incident: Incident | None) -> list[Remedy]:
    """Return the fencing with which a fault that made a resource run, or be promoted, twice no longer does so."""
    name = explanation.primitive
    duplicate = Damage("duplicated", name)
    if incident is None or duplicate not in incident.harm:
        return []
    before = incident.episode.before
    # A clone loses its instance on the fenced node, so it is only down if the others are interrupted too.
    loss = {Damage("down", name), *(Damage("interrupted", name, node) for node in find_running(before)[name])}
    for change, apply in prevent_split_brain(before):
        protected = apply(before)
        harm = incident.repeat_in(protected) if protected else None
        if harm is not None and duplicate not in harm and not loss <= harm:
            return [Remedy((change,), lang=explanation.lang, is_prevention=True)]
    return []


def _find_cause_episode(explanation: Explanation, episodes: Sequence[Episode]) -> Episode | None:
    """Return the episode that an explanation tells or, for a node that is missing, the last one that it began in."""
    triggers = explanation.reaction.triggers if explanation.reaction else ()
    for episode in reversed(episodes):
        if triggers:
            if triggers[0] in episode.triggers:
                return episode
        elif explanation.is_problem and explanation.subject in episode.before.nodes:
            if episode.before.stacks[explanation.subject].launcher:
                return episode
    return None


def _list_with_prevention(explanation: Explanation, world: World, incident: Incident | None) -> list[Remedy]:
    """Return the remedies and the first prevention that passes its trial. The fix of a mere warning is a candidate."""
    warning_fixes = _select_warning_fixes(explanation, world)
    remedies = [remedy for remedy in explanation.remedies if remedy not in warning_fixes]
    viewpoint = find_viewpoint(world)
    if incident is None or viewpoint is None:
        return remedies
    evidence = Evidence(explanation, unpack_now(viewpoint.cib, world), incident.episode)
    for suggest in EDITS:
        for edit in suggest(evidence):
            if _does_less_harm(incident, edit) and not _stops_anything(world, viewpoint.cib, edit.change):
                change = _adapt_to_tools(edit.change, world, viewpoint.cib, viewpoint.node)
                return [*remedies, Remedy((change,), lang=explanation.lang, is_prevention=True)]
    for fix in warning_fixes:
        if not fix.risk and not fix.is_manual and _does_less_harm(incident, Edit(fix.changes[0])):
            return [*remedies, replace(fix, is_prevention=True)]
    return remedies


def _select_warning_fixes(explanation: Explanation, world: World) -> list[Remedy]:
    """Return the remedies for a healthy resource that only correct a mistake which has not decided its state."""
    if explanation.is_problem or not explanation.remedies or not explanation.warnings:
        return []
    decision = run_scheduler(world)
    errors = find_config_errors(decision) if decision else ()
    deciding = select_statements(explanation, MISTAKE)
    targets = {error.fix.target for error in errors if error.fix and error.to_statement() not in deciding}
    fixes = [remedy for remedy in explanation.remedies if {change.target for change in remedy.changes} <= targets]
    return [fix for fix in fixes if not any(cause.is_addressed_by(fix.changes) for cause in explanation.causes)]


def _does_less_harm(incident: Incident, edit: Edit) -> bool:
    """Return whether an edit avoids some of the harm of a fault, and adds none."""
    harm = incident.repeat(TrialStep(edit.change.node, edit.change.low), edit.delay_seconds)
    return harm is not None and harm < incident.harm


def _stops_anything(world: World, cib: Cib, change: RemedyChange) -> bool:
    """Return whether making a change now would have the cluster stop or move a resource that it leaves alone."""
    scheduler = WhatIfScheduler(cib, int(world.now), get_timezone(world.timezone))
    decision = scheduler.try_schedule(change.edit)
    if decision is None:
        return True
    prediction = TransitionPrediction(decision)
    return any("stop" in prediction.get_state(leaf.configured_id).tasks for leaf in decision.cluster.leaves())


def _adapt_to_tools(change: RemedyChange, world: World, cib: Cib, admin_node: str) -> RemedyChange:
    """Replace the command of a shell that is not installed with that of the other shell, or the low-level one."""
    (change,) = adapt_changes([change], cib)
    node = change.node or admin_node
    crm = change.crm if choose_installed_tools(world, node, CRM) == CRM else ""
    pcs = change.pcs if choose_installed_tools(world, node, PCS) == PCS else ""
    return replace(change, crm=crm or pcs or change.low, pcs=pcs or crm or change.low)


def find_stop_timeout(world: World, records: Sequence[EventRecord], names: Collection[str]) -> RemedyChange | None:
    """Return a longer timeout for a stop that got its node fenced, if `names` has that node or the resource."""
    stops = (item for item in records if isinstance(item, OperationRecord) and item.operation == "stop")
    last_stops = {(strip_instance(item.resource), item.node): item for item in stops}
    fencings = {fencing.node: fencing for fencing in list_fencings(records)}

    for (resource, node), stop in last_stops.items():
        has_caused_fencing = stop.status == TIMED_OUT and node in fencings and fencings[node].time > stop.time
        if has_caused_fencing and (resource in names or node in names):
            return _find_longer_timeout(_restore_cluster(world), resource, node)
    return None


def _suggest_fencing_delay(explanation: Explanation, world: World, episodes: Sequence[Episode]) -> RemedyChange | None:
    """Return the delay that decides a fence race, if the explained node, or one that is missed, has lost one."""
    viewpoint = find_viewpoint(world)
    members = viewpoint.members if viewpoint else ()
    missing = {node for node in list_cause_nodes(explanation.causes) if node not in members}
    last_fencings = {fencing.node: fencing for episode in episodes for fencing in episode.fencings}
    for node, fencing in last_fencings.items():
        if fencing.rival is not None and node in {explanation.subject, *missing}:
            return _find_fencing_delay(_restore_cluster(world), node)
    return None


def _list_with_fencing_delay(explanation: Explanation, world: World, episodes: Sequence[Episode]) -> list[Remedy]:
    """Return the remedies, and the delay that decides a fence race unless there is another prevention."""
    remedies = list(explanation.remedies)
    viewpoint = find_viewpoint(world)
    if viewpoint is None or any(remedy.is_prevention for remedy in remedies):
        return remedies
    delay = _suggest_fencing_delay(explanation, world, episodes)
    if delay is None:
        return remedies
    change = _adapt_to_tools(delay, world, viewpoint.cib, viewpoint.node)
    if viewpoint.is_partitioned:
        change = replace(change, node=viewpoint.node)
    return [*remedies, Remedy((change,), lang=explanation.lang, is_prevention=True)]


def _find_fencing_delay(world: World, node: str) -> RemedyChange | None:
    """Return the delay with which only one side is fenced when a node is cut off, if there is one."""
    for change, apply in prevent_fence_race(world):
        delayed = apply(world)
        if delayed and _is_race_decided(delayed, node):
            return change
    return None


def _find_longer_timeout(world: World, resource: str, node: str) -> RemedyChange | None:
    """Return the longer timeout with which a primitive stops on a node, or None if that is not the repair."""
    viewpoint = find_viewpoint(world)
    if viewpoint is None:
        return None
    retest = retest_failure(world, viewpoint, resource, node, must_stop=True)
    if retest and retest.repairs and retest.repairs[0].category == "timeout":
        return retest.repairs[0]
    return None


def _is_race_decided(world: World, node: str) -> bool:
    """Return whether the delays rule out a race, and a partition leads to exactly one fencing."""
    return find_fence_race(world) is None and len(list(list_fencings(_isolate(world, node).records))) == 1


def find_split_brain_prevention(world: World, resource: str, node: str) -> RemedyChange | None:
    """Return the change with which a primitive runs only once when a node is cut off."""
    restored = _restore_cluster(world)
    for change, apply in prevent_split_brain(restored):
        protected = apply(restored)
        if protected is None:
            continue
        running = find_running(_isolate(protected, node))
        if len(running.get(resource, ())) == 1:
            return change
    return None


def repair_network(world: World) -> World:
    """Return the world at the moment when all cables and links have been repaired."""
    sim = Simulation(world)
    for node in sorted(world.network.unplugged):
        apply_fault(sim, "plug", {"node": node})
    for pair in sorted(map(sorted, world.network.cuts)):
        apply_fault(sim, "heal", {"between": pair})
    return sim.freeze()


def _restore_cluster(world: World) -> World:
    """Return the world after the network has been repaired, and the missing nodes have been started."""
    without_pacemaker = (node for node in list_cluster_nodes(world) if world.stacks[node].launcher is None)
    steps = [step for node in without_pacemaker for step in list_start_steps(node)]
    return run_trial(repair_network(world), steps).world


def _isolate(world: World, node: str) -> World:
    """Return the world after a node has been cut off from the others."""
    sim = Simulation(world)
    for other in world.nodes:
        if other != node:
            apply_fault(sim, "cut", {"between": [node, other]})
    return run_trial(sim.freeze(), steps=[]).world

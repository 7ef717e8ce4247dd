"""Try repairs on copies of a simulated cluster.

A repair passes if its commands succeed, also when they are pasted at once, the problem is gone once the cluster has
settled, no healthy node has been fenced, and the result passes `hasim.explain.remedies.gate`. A repair with a manual
step is tried only up to that step, and the scheduler judges the rest.
"""

from collections.abc import Callable, Iterable, Sequence
from dataclasses import replace
from functools import cached_property
from itertools import takewhile
from typing import Final

from hasim.core.resource import Primitive
from hasim.core.roles import Role
from hasim.explain import categories
from hasim.explain.advice.try_side_effects import assess_trial, list_restarts
from hasim.explain.cluster_copy import (
    Trial,
    TrialStep,
    continue_trial,
    find_promoted,
    list_leaves,
    list_mistakes,
    list_start_steps,
    repair_network,
    run_scheduler,
    run_trial,
)
from hasim.explain.context import Context
from hasim.explain.explanation import NODE_SITUATIONS, Explanation
from hasim.explain.live.outage import explain_outage, is_website_up
from hasim.explain.live.subject import explain_stopped_cluster, explain_subject
from hasim.explain.remedies import Remedy, RemedyChange, changes
from hasim.explain.remedies.gate import Protection, add_warning
from hasim.explain.remedies.remedy import find_side_effects
from hasim.explain.runtime_facts import create_scheduler, unpack_now
from hasim.explain.scheduling.transition_prediction import (
    Placement,
    is_active_on,
    select_instances,
)
from hasim.explain.situations import Situation
from hasim.simulator.engine import EventRecord
from hasim.simulator.stack.status.cluster_status import find_running
from hasim.simulator.stack.status.viewpoint import Viewpoint, find_viewpoint
from hasim.simulator.stack.world import World

MIN_GAIN_MS = 1000
"""The time that a cleanup must save to be better than waiting for the cluster."""
_PAUSES: Final = ("", " && crm_resource --wait", " && sleep 30 && crm_resource --wait")
"""What may have to follow a command. ``--wait`` waits neither for a node to join nor for a dampened attribute."""
_MEMBERSHIP_SITUATIONS: Final[set[Situation]] = {
    *NODE_SITUATIONS,
    "no-cluster",
    "no-cluster.starting",
    "electing",
    "electing.blocked",
}

Goal = Callable[[Remedy, Trial], bool]
"""A test of whether a remedy has done its job in a trial."""


class RepairTester:
    """Tries repairs on copies of one world, and runs each sequence of commands only once."""

    def __init__(self, world: World, records: Sequence[EventRecord], viewpoint: Viewpoint | None, lang: str) -> None:
        self._world = world
        self._records = records
        self._viewpoint = viewpoint
        self._lang = lang
        self._trials: dict[tuple[TrialStep, ...], Trial] = {}

    def select_working(self, remedies: Iterable[Remedy], goal: Goal, resource: str) -> list[Remedy]:
        """Return the manual remedies, and those that reach the goal, with their side effects."""

        def is_safe_success(remedy: Remedy, trial: Trial) -> bool:
            return goal(remedy, trial) and not self.does_harm(remedy, trial)

        kept: list[Remedy] = []
        for remedy in map(self._add_warning, remedies):
            has_timeout_remedy = any(item.changes[0].key == "timeout" for item in kept)
            if remedy.changes[0].key == "timeout" and has_timeout_remedy:
                continue  # A shorter timeout was enough.
            if remedy.is_manual:
                kept += self._try_until_manual(remedy) if self._is_predicted_safe(remedy) else []
                continue
            attempt = self.try_tools(remedy, is_safe_success)
            if attempt:
                kept.append(self.add_effects(*attempt, resource))
        return kept

    def select_placing(self, remedies: Iterable[Remedy], resource: str, node: str) -> list[Remedy]:
        """Return the remedies that leave a resource running on a node."""

        def is_placed(_: Remedy, trial: Trial) -> bool:
            leaves = list_leaves(trial.world, resource)
            instances = [each for leaf in leaves for each in select_instances(leaf.cluster, leaf.configured_id)]
            is_reported = is_active_on(instances, node)
            # For bundles and fence devices, the cluster's report is enough. Others must really run there.
            if any(leaf.bundle is not None or leaf.is_fence_device for leaf in leaves):
                return is_reported
            running = find_running(trial.world)
            return is_reported and all(node in running.get(leaf.configured_id, ()) for leaf in leaves)

        own_primitives = {leaf.configured_id for leaf in list_leaves(self._world, resource)}
        placing = []
        for remedy in self.select_working(remedies, is_placed, resource):
            # The move of the resource itself is the purpose.
            effects = [each for each in remedy.effects if each.is_role_change or each.resource not in own_primitives]
            placing.append(replace(remedy, effects=tuple(effects)))
        return placing

    def try_reconnecting(self, explanation: Explanation, remedy: Remedy) -> list[Remedy]:
        """Return a remedy that only repairs the network, with its assessment, if that solves an explained problem."""
        trial = self._reconnected
        if not self.is_solved(explanation, remedy, trial) or not self.can_reconnect(remedy):
            return []
        return [self.add_effects(remedy, trial, explanation.primitive)]

    def can_reconnect(self, remedy: Remedy) -> bool:
        """Return whether the repair of the network, with which a remedy starts, does no harm."""
        return not self.does_harm(remedy, self._reconnected)

    @cached_property
    def _reconnected(self) -> Trial:
        return run_trial(repair_network(self._world), steps=[])

    def is_needless_cleanup(self, remedy: Remedy, name: str) -> bool:
        """Return whether a remedy only cleans up a primitive that starts in the same place, and as soon, without it."""
        if any(change.category != "cleanup" for change in remedy.changes):
            return False
        unaided_ms = _find_last_start(self._run(()), name)
        attempt = self.try_tools(remedy, goal=accept_any) if unaided_ms else None
        if attempt is None:
            return False
        _, trial = attempt
        is_sooner = _find_last_start(trial, name) < unaided_ms - MIN_GAIN_MS
        return not is_sooner and find_running(trial.world) == find_running(self._baseline)

    def add_effects(self, remedy: Remedy, trial: Trial, resource: str) -> Remedy:
        """Return a remedy with how its trial differs from doing nothing.

        Of `resource` itself, only an interruption or a change of role counts.
        """
        baseline, trial = self._align_with_baseline(trial)
        assessment = assess_trial(baseline, trial, resource, self._lang)
        own_primitives = {leaf.configured_id for leaf in list_leaves(self._world, resource)}
        ignored = own_primitives.difference(assessment.interrupted)
        effects = find_side_effects(_read_placement(baseline.world), _read_placement(trial.world), ignored)
        return replace(remedy, effects=(*effects, *list_restarts(baseline, trial)), assessment=assessment)

    def _align_with_baseline(self, trial: Trial) -> tuple[Trial, Trial]:
        """Return the trial that changes nothing and the given one, at the same time, so that both meet a timer."""
        baseline = self._run(())
        end_ms = max(baseline.world.time, trial.world.time)
        return continue_trial(baseline, end_ms), continue_trial(trial, end_ms)

    def _try_until_manual(self, remedy: Remedy) -> list[Remedy]:
        """Try the steps before a remedy's first manual step.

        Return the remedy with only the commands that worked, or nothing if they fence a healthy node.
        """
        automatic = tuple(takewhile(lambda change: not change.is_manual, remedy.changes))
        verified: tuple[RemedyChange, ...] = ()
        if automatic:
            attempt = self.try_tools(replace(remedy, changes=automatic), goal=accept_any)
            if attempt:
                tried, trial = attempt
                if self._fences_healthy_node(trial):
                    return []
                verified = tried.changes
        unverified = [change.without_commands() for change in remedy.changes[len(verified) :]]
        afterward = []
        for change in remedy.changes[len(automatic) :]:
            if change.crm:
                afterward.append(change)
            elif change.category in changes.CLEANUPS:  # The description of a manual repair ends with a cleanup.
                afterward.append(changes.clean_up_everywhere(change.fields["resource"]))
        return [replace(remedy, changes=(*verified, *unverified), effects=(), afterward=tuple(afterward))]

    def try_tools(self, remedy: Remedy, goal: Goal) -> tuple[Remedy, Trial] | None:
        """Try a remedy with each tool, and return it with the command lines that reached the goal, and their trial.

        If the lines of crmsh or pcs fail, those of the other tool replace them. The low-level tools, such as
        crm_resource, are only tried if both fail. Return None if all fail.
        """
        if remedy.is_manual:
            return None
        with_crm = self._try_tool(remedy, "crm", goal)
        with_pcs = self._try_tool(remedy, "pcs", goal)
        best = with_crm or with_pcs or self._try_tool(remedy, "low", goal)
        if best is None:
            return None
        crm_lines, trial = best
        pcs_lines, _ = with_pcs or best
        steps = (
            replace(change, node=self._choose_node(change), crm=crm, pcs=pcs)
            for change, crm, pcs in zip(remedy.changes, crm_lines, pcs_lines, strict=True)
        )
        return replace(remedy, changes=tuple(steps)), trial

    def _try_tool(self, remedy: Remedy, tool: str, goal: Goal) -> tuple[list[str], Trial] | None:
        """Return one tool's command lines for a remedy and their trial, if they reach the goal.

        `tool` is an attribute of `RemedyChange`: "crm", "pcs", or "low" for the low-level tools.
        """
        lines = [getattr(change, tool) or change.low for change in remedy.changes]
        trial = self._run(self._list_steps(remedy, lines))
        if not trial.has_succeeded or not goal(remedy, trial):
            return None
        if len(lines) == 1:
            return lines, trial
        # In that trial, the cluster has settled after each line. If the lines are pasted at once, it does not.
        for pause in _PAUSES:
            paused = [line + pause if line and "--wait" not in line else line for line in lines[:-1]] + lines[-1:]
            pasted = run_trial(self._world, self._list_steps(remedy, paused), is_pasted=True)
            if pasted.has_succeeded and _read_placement(pasted.world) == _read_placement(trial.world):
                return paused, trial
        return None

    def _choose_node(self, change: RemedyChange) -> str:
        """Return the node for a change's command, or "" if every node would do."""
        view = self._viewpoint
        world = self._world
        has_command = bool(change.crm)
        if change.node or not has_command or view is None:
            return change.node
        # The node matters if the cluster is split, or if a running machine has no Pacemaker.
        has_idle_node = any(world.machines[node].on and world.stacks[node].launcher is None for node in world.nodes)
        return view.node if view.is_partitioned or has_idle_node else ""

    def _list_steps(self, remedy: Remedy, lines: Sequence[str]) -> tuple[TrialStep, ...]:
        steps = []
        for change, line in zip(remedy.changes, lines, strict=True):
            if change.key == "power-on":
                steps += list_start_steps(change.fields["node"])
            else:
                steps.append(TrialStep(self._choose_node(change), line))
        return tuple(steps)

    def _run(self, steps: tuple[TrialStep, ...]) -> Trial:
        if steps not in self._trials:
            self._trials[steps] = run_trial(self._world, steps)
        return self._trials[steps]

    @cached_property
    def _baseline(self) -> World:
        """The world that results from changing nothing."""
        return self._run(()).world

    # -- harm --

    def does_harm(self, remedy: Remedy, trial: Trial) -> bool:
        """Return whether a trial fences a healthy node, loses a protection, or stops or duplicates a resource."""
        if self._fences_healthy_node(trial) or self._loses_protection(remedy, trial):
            return True
        before = find_running(self._baseline)
        after = find_running(trial.world)
        for name, nodes in before.items():
            if nodes and not after.get(name) and self._is_meant_to_run(name):
                return True
        for name, nodes in after.items():
            has_more_copies = len(nodes) > max(1, len(before.get(name, ())))
            if has_more_copies and must_run_once(trial.world, name):
                return True
        return is_website_up(self._baseline) and not is_website_up(trial.world)

    def _add_warning(self, remedy: Remedy) -> Remedy:
        return add_warning(remedy, self._viewpoint.cib) if self._viewpoint else remedy

    def _is_predicted_safe(self, remedy: Remedy) -> bool:
        """Judge a remedy that cannot be tried by the scheduler alone."""
        view = self._viewpoint
        return view is None or Protection(create_scheduler(view.cib, self._world)).allows(remedy)

    @cached_property
    def _protection(self) -> Protection | None:
        return _read_protection(self._baseline)

    def _loses_protection(self, remedy: Remedy, trial: Trial) -> bool:
        after = _read_protection(trial.world)
        if self._protection is None or after is None:
            return False
        return not self._protection.is_kept_in(after, remedy)

    def _fences_healthy_node(self, trial: Trial) -> bool:
        """Return whether a trial fences or resets a node that is online, and would otherwise be left alone."""
        victims = trial.find_reset_nodes() - self._run(()).find_reset_nodes()
        if not victims or self._viewpoint is None:
            return False
        nodes = unpack_now(self._viewpoint.cib, self._world).nodes
        return any(node.name in victims and node.online and not node.unclean for node in nodes)

    def _is_meant_to_run(self, name: str) -> bool:
        """Return whether a resource is enabled, and the scheduler does not want to stop it anyway."""
        leaves = list_leaves(self._baseline, name)
        return any(leaf.target_role is not Role.STOPPED and not self._is_leaving(leaf) for leaf in leaves)

    def _is_leaving(self, leaf: Primitive) -> bool:
        """Return whether the scheduler already wants to stop a resource, which something prevents."""
        if any(node.shutting_down for node in leaf.active_on):
            return True
        decision = run_scheduler(self._baseline)
        if decision is None:
            return False
        return any(row.resource == leaf.id and row.verb == "Stop" for row in decision.summary.resources)

    # -- goals --

    def explain_again(self, explanation: Explanation, trial: Trial, *, is_outage: bool = False) -> Explanation | None:
        """Explain the same subject, or the outage, after a trial. Return None if it no longer exists."""
        world = trial.world
        lang = self._lang
        name = explanation.primitive or explanation.subject
        records = [*self._records, *world.records]
        viewpoint = find_viewpoint(world)
        if viewpoint is None:
            return explain_stopped_cluster(world, name, lang)
        if is_outage:
            return explain_outage(Context(world, records, viewpoint, lang))
        is_known = name in world.nodes or list_leaves(world, name)
        return explain_subject(world, records, name, lang) if is_known else None

    def is_solved(self, explanation: Explanation, remedy: Remedy, trial: Trial) -> bool:
        """Return whether a resource works again or, for other findings, whether what the remedy addresses is gone."""
        # Causes are compared as (key, node) pairs.
        addressed = _list_addressed_causes(explanation, remedy)
        after = self.explain_again(explanation, trial)
        remaining = _collect_cause_pairs(after) if after else set()
        # A node must have joined.
        if explanation.situation in _MEMBERSHIP_SITUATIONS:
            return _have_nodes_joined(remedy, trial.world) and remaining.isdisjoint(addressed)
        # A resource with a problem must have recovered.
        if explanation.situation == "stopping.impossible" and explanation.cause_keys <= categories.UNMANAGED:
            return after is None or after.situation != explanation.situation  # It only has to stop.
        if explanation.primitive and explanation.is_problem:
            # A cycle may also block a stop, so the resource does not have to run once the cycle is gone.
            if any(key == "ordering-cycle" for key, _ in addressed):
                return all(key != "ordering-cycle" for key, _ in remaining)
            return after is not None and _has_recovered(explanation, after, trial)
        # For other findings, such as mistakes, the remedy's correction must no longer be needed.
        needed_fixes = [(error.fix.key, error.fix.fields) for error in list_mistakes(trial.world) if error.fix]
        if any((change.key, change.fields) in needed_fixes for change in remedy.changes):
            return False
        has_new_problem = after is not None and explanation.primitive and after.is_problem
        return remaining.isdisjoint(addressed) and not has_new_problem


def accept_any(_remedy: Remedy, _trial: Trial) -> bool:
    return True


def ends_outage(_: Remedy, trial: Trial) -> bool:
    return is_website_up(trial.world)


def collect_obstacles(explanation: Explanation) -> set[tuple[str, object, str]]:
    """Return the key, the failure if any, and each node or "" of the causes. No cause at all counts as one."""
    obstacles: set[tuple[str, object, str]] = set()
    for cause in explanation.causes:
        failure = cause.fields.get("resource"), cause.fields.get("result")
        obstacles |= {(cause.key, failure, node) for node in (*cause.nodes, "")}
    return obstacles or {("", "", "")}


def must_run_once(world: World, name: str) -> bool:
    return any(not (leaf.in_clone or leaf.bundle or leaf.is_fence_device) for leaf in list_leaves(world, name))


def _read_protection(world: World) -> Protection | None:
    view = find_viewpoint(world)
    return Protection(create_scheduler(view.cib, world)) if view else None


def _find_last_start(trial: Trial, name: str) -> int:
    """Return the simulated milliseconds at which a primitive last started in a trial, or 0 if it did not."""
    starts = (result for result in trial.list_results(name) if result.operation == "start" and not result.failed)
    return max((start.time for start in starts), default=0)


def _list_addressed_causes(explanation: Explanation, remedy: Remedy) -> set[tuple[str, str]]:
    """Return the key and the node, or "", of each cause that one of a remedy's changes is meant to remove."""
    applied = {(change.key, change.fields.get("node")) for change in remedy.changes}
    addressed = set()
    for cause in explanation.causes:
        for change in cause.remedies:
            if (change.key, change.fields.get("node")) in applied:
                node = change.fields.get("node", "")
                addressed.add((cause.key, node if cause.applies_to(node) else ""))
    return addressed


def _have_nodes_joined(remedy: Remedy, world: World) -> bool:
    """Return whether every node that a remedy starts is a member and runs Pacemaker."""
    view = find_viewpoint(world)
    members = view.members if view else ()
    return all(node in members and world.stacks[node].launcher for node in changes.list_started_nodes(remedy.changes))


def _has_recovered(before: Explanation, after: Explanation, trial: Trial) -> bool:
    """Return whether a resource that had a problem has reached its intended state and does not keep failing."""
    if before.situation == "blocked" and after.cause_keys == {"target-role"}:
        return after.situation == "stopped"  # The stop that was requested has succeeded.
    failed_monitors = [item for item in trial.list_failures(after.primitive) if item.interval]
    return after.situation == "running" and len(failed_monitors) < 2


def _collect_cause_pairs(explanation: Explanation) -> set[tuple[str, str]]:
    """Return the key of each cause, paired with each of its nodes and with ""."""
    return {(key, node) for key, _, node in collect_obstacles(explanation)}


def _read_placement(world: World) -> Placement:
    placement: Placement = {(name, False): nodes for name, nodes in find_running(world).items()}
    return placement | {(name, True): nodes for name, nodes in find_promoted(world).items()}

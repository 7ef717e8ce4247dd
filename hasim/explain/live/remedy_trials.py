"""Verification of explanations and remedies on copies of a simulated cluster.

The scheduler only proposes remedies. One is offered if its commands succeed, the problem is gone once the cluster has
settled, and nothing that worked has stopped. A remedy with a manual step has commands only up to that step.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import replace
from functools import cached_property, partial
from itertools import chain, groupby, takewhile

from hasim.core.resource import Primitive
from hasim.core.roles import Role
from hasim.core.scheduler import schedule
from hasim.explain import categories
from hasim.explain.cause import format_names
from hasim.explain.causes.resource import list_single_remedies
from hasim.explain.context import Context
from hasim.explain.explanation import Explanation, add_statements, select_statements
from hasim.explain.live.forecast import PLANS, verify_plan
from hasim.explain.live.outage import explain_outage
from hasim.explain.live.retest import Retest, convert_cleanup, retest_failure
from hasim.explain.live.subject import explain_stopped_cluster, explain_subject
from hasim.explain.live.trial import Trial, TrialStep, is_failure, run_trial
from hasim.explain.mistakes.checks import find_config_errors
from hasim.explain.remedies import Remedy, RemedyChange, changes
from hasim.explain.remedies.search import find_side_effects
from hasim.explain.scheduling.transition_prediction import resolve_primitives
from hasim.explain.statement import ACTUAL_STATE, AGENT_ERROR, Statement
from hasim.simulator.engine import EventRecord
from hasim.simulator.linux.network.reachability import can_ping, resolve
from hasim.simulator.linux.time_formats import get_timezone
from hasim.simulator.stack.status import http_client
from hasim.simulator.stack.status.cluster_status import find_running, unpack_cached
from hasim.simulator.stack.status.records import OperationResultRecord
from hasim.simulator.stack.status.viewpoint import find_viewpoint
from hasim.simulator.stack.world import Simulation, World

MAX_RETESTS = 4
"""The number of failures of one explanation that are tested before it is worded."""
MAX_FOLLOW_UPS = 2
"""The number of further problems that a remedy is extended to solve if it uncovers them."""
_CLEANUPS = ("cleanup", "repair", "install")
_NODE_SITUATIONS = ("node", "missing", "no-cluster", "electing")
_PLACEHOLDER = re.compile(r"[=:](ADDRESS|PLUG)\b")

Goal = Callable[[Remedy, Trial], bool]
"""A test of whether a remedy has done its job in a trial."""


class Verifier:
    """A verifier for the explanations of one world, which shares the trials between them."""

    def __init__(
        self,
        world: World,
        records: Sequence[EventRecord],
        lang: str,
        seen_from: str | None = None,
        follow_ups: int = MAX_FOLLOW_UPS,
    ) -> None:
        self._world, self._records, self._lang, self._follow_ups = world, records, lang, follow_ups
        self._viewpoint = find_viewpoint(world, seen_from)
        self._trials: dict[tuple[TrialStep, ...], Trial] = {}
        self._retests: dict[tuple[str, str], Retest | None] = {}

    def verify(self, explanation: Explanation, others: Sequence[Explanation] = ()) -> Explanation:
        """Say which of an explanation's faults still exist and whether its plan works, and keep the remedies that do.

        If it explains an outage that its own remedies do not end, those of `others` are tried too.
        """
        if explanation.situation == "refused":  # Its commands have been tried, and they may be meant to stop something.
            return explanation
        updated = self._add_masked_fault(self._update_faults(explanation))
        if self._viewpoint is not None and updated.situation in PLANS:
            updated = verify_plan(updated, Context(self._world, self._records, self._viewpoint, self._lang))
        return replace(updated, find_remedies=partial(self._select, explanation, others))

    def verify_placement(self, remedies: Iterable[Remedy], resource: str, node: str) -> list[Remedy]:
        """Return the remedies that leave a resource running on a node."""

        def is_placed(_: Remedy, trial: Trial) -> bool:
            leaves, running = _list_leaves(trial.world, resource), find_running(trial.world)
            hosts = {leaf.configured_id: running.get(leaf.configured_id, ()) for leaf in leaves}
            is_listed = any(node in (host.name for host in leaf.active_on) for leaf in leaves)
            is_simple = all(leaf.bundle is None and not leaf.is_fence_device for leaf in leaves)
            return is_listed and (not is_simple or all(node in nodes for nodes in hosts.values()))

        return self._filter(self._prepare(remedies), is_placed, resource)

    # -- recorded failures --

    @cached_property
    def _witnessed(self) -> set[tuple[str, str]]:
        """The failures that happened in the simulation. An imported one says nothing about the simulated machines."""
        records = (*self._world.setup_transitions, *self._records)
        failed = (item for item in records if isinstance(item, OperationResultRecord) and is_failure(item))
        return {(item.resource.partition(":")[0], item.node) for item in failed}

    def _retest(self, change: RemedyChange) -> Retest | None:
        """Test the failure that a change cleans up. Return None for other changes, and if the test tells nothing."""
        key = change.fields.get("resource", ""), change.fields.get("node", "")
        if change.key not in _CLEANUPS or key not in self._witnessed or self._viewpoint is None:
            return None
        if key not in self._retests:
            self._retests[key] = retest_failure(self._world, self._viewpoint, *key)
        return self._retests[key]

    def _update_faults(self, explanation: Explanation) -> Explanation:
        """Replace the error of a past failure with the one that occurs now, and name the nodes that work again."""
        causes = [cause for cause in explanation.causes if cause.key != "missing-constraint"]
        is_telling = explanation.is_problem or bool(explanation.agent_error)
        is_telling = is_telling or any(cause.key in categories.CANNOT_START for cause in causes)
        cleanups = [change for cause in causes for change in cause.remedies if change.key in _CLEANUPS]
        if explanation.mistake or not is_telling:
            return explanation
        tested = [(change.fields, retest) for change in cleanups[:MAX_RETESTS] if (retest := self._retest(change))]
        is_all_tested = len(tested) == len(cleanups) > 0
        statements = [] if is_all_tested else select_statements(explanation, AGENT_ERROR)
        for fields, retest in reversed(tested):
            if retest.error:
                names = {"resource": fields["resource"], "node": fields["node"], "text": retest.error.text}
                statements = [Statement(AGENT_ERROR, f"hidden_cause.{retest.error.kind}", names)]
        working = sorted({(fields["resource"], fields["node"]) for fields, retest in tested if not retest.repair})
        for resource, pairs in groupby(working, lambda pair: pair[0]):
            names = {"resource": resource, "nodes": format_names([node for _, node in pairs], self._lang)}
            statements.append(Statement(ACTUAL_STATE, "actual_state.only-cleanup", names))
        others = (cause for cause in causes if not any(change.key in _CLEANUPS for change in cause.remedies))
        lasting = next(others, None) if working and explanation.is_problem and not explanation.actual_state else None
        return add_statements(replace(explanation, lasting_cause=lasting), *statements, replacing=AGENT_ERROR)

    def _add_masked_fault(self, explanation: Explanation) -> Explanation:
        """Start with the error of a resource whose failure was cleared while the cluster may not start it."""
        name = explanation.primitive
        if explanation.situation != "stopped" or not explanation.is_requested or self._viewpoint is None:
            return explanation
        for node in sorted(node for resource, node in self._witnessed if resource == name)[:MAX_RETESTS]:
            retest = self._retest(changes.clean_up(name, node, {}, ()))
            if retest and retest.error and retest.error.kind == "error":
                fields = {"resource": name, "node": node, "text": retest.error.text}
                return add_statements(explanation, Statement(AGENT_ERROR, "hidden_cause.masked", fields))
        return explanation

    # -- candidates --

    def _prepare(self, remedies: Iterable[Remedy]) -> list[Remedy]:
        """Decide between a cleanup and a repair, and join the steps that several nodes need alike."""
        prepared: dict[object, Remedy] = {}
        for remedy in remedies:
            if not (steps := list(dict.fromkeys(chain.from_iterable(map(self._convert, remedy.changes))))):
                continue
            if repairs := [step for step in steps if not step.crm and step.key.startswith(_CLEANUPS)]:
                steps = [repairs[0], *(step for step in steps if not step.key.startswith(_CLEANUPS))]
            first, key = steps[0], tuple(steps)
            is_shared = first.key.startswith("join.") and bool(first.crm) and first.key != "join.packaged"
            is_shared |= self._viewpoint is None and first.key in ("start-node", "power-on")
            if repairs:
                known = prepared.get(group := _identify_repair(first))
                alike = (step.fields["node"] for step in repairs if _identify_repair(step) == group)
                nodes = sorted({*alike, *(known.changes[0].fields["all"].split() if known else ())})
                fields = {**first.fields, "all": " ".join(nodes), "nodes": format_names(nodes, self._lang)}
                prepared[group] = replace(remedy, changes=(replace(first, fields=fields), *steps[1:]))
            elif is_shared and len(steps) == 1:
                known = prepared.get(name := first.key if first.key.startswith("join.") else "start")
                earlier = [item for item in known.changes if item.fields != first.fields] if known else []
                is_repeated = first.crm and any((item.node, item.crm) == (first.node, first.crm) for item in earlier)
                prepared[name] = replace(remedy, changes=tuple(earlier if is_repeated else (*earlier, first)))
            else:
                prepared.setdefault(key, replace(remedy, changes=key))
        return sorted(prepared.values(), key=lambda remedy: any(item.key != "cleanup" for item in remedy.changes))

    def _convert(self, change: RemedyChange) -> tuple[RemedyChange, ...]:
        if retest := self._retest(change):
            return convert_cleanup(change, retest)
        if change.key == "start-node" and change.node in self._world.nodes:
            if not self._world.machines[change.node].on:
                return (changes.power_on(change.node),)
            if (launcher := self._world.stacks[change.node].launcher) is not None and not launcher.stopping:
                return ()
        if change.key == "reconnect" and (unknown := self._list_unknown_hosts(change.fields["hosts"])):
            return (replace(change, key="reconnect.unknown", fields={"hosts": " ".join(unknown)}),)
        if change.key == "reconnect" and self._is_firewalled(change.fields["node"], change.fields["hosts"]):
            return (replace(change, key="reconnect.firewall"),)
        return (_remove_commands(change),) if _PLACEHOLDER.search(change.crm) else (change,)

    def _list_unknown_hosts(self, names: str) -> list[str]:
        """Return those of the hosts that do not exist, as opposed to being unreachable."""
        sim, network = Simulation(self._world), self._world.network
        known = {*network.hosts, *network.addresses.values()}
        return [name for name in names.split() if resolve(sim, self._world.nodes[0], name) not in known]

    def _is_firewalled(self, node: str, names: str) -> bool:
        """Return whether a node could ping more of these hosts without its firewall."""
        sim, opened = Simulation(self._world), Simulation(self._world)
        opened.machines[node] = replace(sim.machines[node], chains={})
        addresses = filter(None, (resolve(sim, node, name) for name in names.split()))
        return any(can_ping(opened, node, address) and not can_ping(sim, node, address) for address in addresses)

    def _select(self, explanation: Explanation, others: Sequence[Explanation] = ()) -> list[Remedy]:
        """Return the remedies that end an outage or, failing that, those that solve the explained problem."""
        candidates, name = self._prepare(explanation.remedies), explanation.primitive
        is_solved = partial(self._is_solved, explanation)
        if explanation.symptom and self._viewpoint:
            found = self._filter(candidates, _is_served, name)
            if all(item.is_manual or item.changes[0].key == "confirm-off" for item in found):
                sources = (*explanation.causes, *(cause for item in others for cause in item.causes))
                borrowed = list_single_remedies(sources, self._viewpoint.cib, self._lang)
                borrowed = [item for item in self._prepare(borrowed) if _is_promising(item, explanation)]
                found = [*self._filter(borrowed, _is_served, name), *found]
            if found := found or self._extend(explanation, candidates, _is_served):
                return found
            if not explanation.is_problem:
                return []
        return self._filter(candidates, is_solved, name) or self._extend(explanation, candidates, is_solved)

    def _extend(self, explanation: Explanation, candidates: Sequence[Remedy], goal: Goal) -> list[Remedy]:
        """Continue the first remedy that only uncovers another problem with the remedy for that problem."""
        for remedy in candidates[:2] if self._follow_ups else ():
            for tried, trial in self._try_tools(remedy, lambda *_: True):
                records = [*self._records, *trial.world.records]
                after = self._explain_again(explanation, trial, is_outage=goal is _is_served)
                if after is None or _list_causes(explanation) <= _list_causes(after) or self._does_harm(trial):
                    break
                verifier = Verifier(trial.world, records, self._lang, follow_ups=self._follow_ups - 1)
                for rest in verifier.verify(after).remedies[:1]:
                    whole = replace(tried, changes=(*tried.changes, *rest.changes), risk=tried.risk or rest.risk)
                    if found := self._filter([whole], goal, explanation.primitive):
                        return found
                break
        return []

    # -- trials --

    def _filter(self, remedies: Iterable[Remedy], goal: Goal, resource: str) -> list[Remedy]:
        """Return the manual remedies, and those that reach the goal, with their side effects."""
        kept: list[Remedy] = []
        for remedy in remedies:
            if remedy.changes[0].key == "timeout" and any(item.changes[0].key == "timeout" for item in kept):
                continue  # A shorter timeout was enough.
            if remedy.is_manual:
                kept.append(self._try_until_manual(remedy))
            for tried, trial in self._try_tools(remedy, lambda *both: goal(*both) and not self._does_harm(both[1])):
                before, after = (_read_placement(world) for world in (self._baseline, trial.world))
                own = {leaf.configured_id for leaf in _list_leaves(self._world, resource)}
                kept.append(replace(tried, effects=tuple(find_side_effects(before, after, own))))
        return kept

    def _try_until_manual(self, remedy: Remedy) -> Remedy:
        """Return a remedy without the commands from its first manual step on, or without any if earlier ones fail."""
        head = tuple(takewhile(lambda change: not change.is_manual, remedy.changes))
        trials = self._try_tools(replace(remedy, changes=head), lambda *_: True) if head else ()
        tried = next((item.changes for item, _ in trials), ())
        return replace(remedy, changes=(*tried, *map(_remove_commands, remedy.changes[len(tried) :])), effects=())

    def _try_tools(self, remedy: Remedy, goal: Goal) -> Iterator[tuple[Remedy, Trial]]:
        """Yield a remedy with the lines that worked, and its trial. A tool that fails gets the lines of another."""
        working: dict[str, tuple[list[str], Trial]] = {}
        for tool in () if remedy.is_manual else ("crm", "pcs", "low"):
            if tool != "low" or not working:
                lines = [getattr(change, tool) or change.low for change in remedy.changes]
                trial = self._run(tuple(chain.from_iterable(map(self._list_steps, remedy.changes, lines))))
                if trial.has_succeeded and self._is_as_described(remedy, trial) and goal(remedy, trial):
                    working[tool] = lines, trial
        for best in list(working.values())[:1]:
            (crm_lines, trial), (pcs_lines, _) = working.get("crm", best), working.get("pcs", best)
            steps = (
                replace(change, node=self._place(change), crm=crm, pcs=pcs)
                for change, crm, pcs in zip(remedy.changes, crm_lines, pcs_lines, strict=True)
            )
            yield replace(remedy, changes=tuple(steps)), trial

    def _is_as_described(self, remedy: Remedy, trial: Trial) -> bool:
        before, after = self._viewpoint, find_viewpoint(trial.world)
        if before is None or after is None or after.is_partitioned:  # Another partition has not seen the commands.
            return True
        return changes.has_described_locations(remedy.changes, before.cib, after.cib)

    def _place(self, change: RemedyChange) -> str:
        """Return the node for a change's command, or "" if every node would do."""
        view, world = self._viewpoint, self._world
        if change.node or not change.crm or view is None:
            return change.node
        is_idle = any(world.machines[node].on and world.stacks[node].launcher is None for node in world.nodes)
        return view.node if view.is_partitioned or is_idle else ""

    def _list_steps(self, change: RemedyChange, line: str) -> list[TrialStep]:
        if change.key == "power-on":
            return [TrialStep(node := change.fields["node"], ""), TrialStep(node, "systemctl start pacemaker")]
        return [TrialStep(self._place(change), line)]

    def _run(self, steps: tuple[TrialStep, ...]) -> Trial:
        if steps not in self._trials:
            self._trials[steps] = run_trial(self._world, steps)
        return self._trials[steps]

    @cached_property
    def _baseline(self) -> World:
        """The world that results from changing nothing."""
        return self._run(()).world

    def _does_harm(self, trial: Trial) -> bool:
        """Return whether a trial stops the website or an enabled resource, or makes a resource run twice."""
        running = find_running(trial.world)
        stopped = (name for name, nodes in find_running(self._baseline).items() if nodes and not running.get(name))
        leaves = (leaf for name in stopped for leaf in _list_leaves(self._baseline, name))
        if any(leaf.target_role is not Role.STOPPED and not self._is_leaving(leaf) for leaf in leaves):
            return True
        before = find_running(self._baseline)
        spread = (name for name, nodes in running.items() if len(nodes) > max(1, len(before.get(name, ()))))
        if any(
            not (leaf.in_clone or leaf.bundle or leaf.is_fence_device)
            for name in spread
            for leaf in _list_leaves(trial.world, name)
        ):
            return True
        return _has_website(self._baseline) and not _has_website(trial.world)

    def _is_leaving(self, leaf: Primitive) -> bool:
        """Return whether the scheduler already wants to stop a resource, which something prevents."""
        view, world = find_viewpoint(self._baseline), self._baseline
        rows = schedule(view.cib, int(world.now), zone=get_timezone(world.timezone)).summary.resources if view else ()
        return any(row.resource == leaf.id and row.verb == "Stop" for row in rows)

    # -- goals --

    def _explain_again(self, explanation: Explanation, trial: Trial, *, is_outage: bool = False) -> Explanation | None:
        """Explain the same subject, or the outage, after a trial. Return None if it no longer exists."""
        world, lang, name = trial.world, self._lang, explanation.primitive or explanation.subject
        records, viewpoint = [*self._records, *world.records], find_viewpoint(world)
        if viewpoint is None:
            return explain_stopped_cluster(world, name, lang)
        if is_outage:
            return explain_outage(Context(world, records, viewpoint, lang))
        is_known = name in world.nodes or _list_leaves(world, name)
        return explain_subject(world, records, name, lang) if is_known else None

    def _is_solved(self, explanation: Explanation, remedy: Remedy, trial: Trial) -> bool:
        """Return whether a resource works again or, for other findings, whether what the remedy addresses is gone."""
        names = {(change.key, change.fields.get("node")) for change in remedy.changes}
        addressed = {
            (cause.key, change.fields.get("node", ""))
            for cause in explanation.causes
            for change in cause.remedies
            if (change.key, change.fields.get("node")) in names
        }
        after = self._explain_again(explanation, trial)
        remaining = _list_causes(after) if after else set()
        if explanation.situation.startswith(_NODE_SITUATIONS):
            started = [change.fields["node"] for change in remedy.changes if change.key in ("start-node", "power-on")]
            view = find_viewpoint(trial.world)
            has_joined = all(view and node in view.members and trial.world.stacks[node].launcher for node in started)
            return has_joined and remaining.isdisjoint(addressed)
        if explanation.primitive and explanation.is_problem:
            if any(key == "ordering-cycle" for key, _ in addressed):  # The goal may be a stop.
                return all(key != "ordering-cycle" for key, _ in remaining)
            if explanation.situation == "blocked" and after and after.cause_keys == {"target-role"}:
                return after.situation == "stopped"  # The stop that was requested has succeeded.
            return after is not None and _is_working(after, trial)
        fixes = [(change.key, change.fields) for change in remedy.changes]
        if any(fix in _list_fixes(trial.world) for fix in fixes):
            return False
        return remaining.isdisjoint(addressed) and not (after and explanation.primitive and after.is_problem)


def _remove_commands(change: RemedyChange) -> RemedyChange:
    return replace(change, crm="", pcs="", low="")


def _identify_repair(change: RemedyChange) -> tuple[str, str, str]:
    """Return a key that is equal for the same manual repair on different nodes."""
    return change.key, change.fields["resource"], change.fields["text"]


def _is_promising(remedy: Remedy, explanation: Explanation) -> bool:
    """Return whether a further change is worth trying: it undoes a request or a failure, or moves what runs."""
    is_new = all(remedy.changes != known.changes for known in explanation.remedies)
    is_own = any(remedy.changes[0] in cause.remedies for cause in explanation.causes)
    is_undoing = remedy.changes[0].key in ("cleanup", "start", "online", "manage")
    return is_new and not remedy.is_manual and (is_undoing or (is_own and not explanation.is_problem))


def _is_working(explanation: Explanation, trial: Trial) -> bool:
    failures = [item for item in trial.list_failures(explanation.primitive) if item.interval]
    return explanation.situation == "running" and len(failures) < 2


def _is_served(_: Remedy, trial: Trial) -> bool:
    return _has_website(trial.world)


def _has_website(world: World) -> bool:
    response = http_client.probe_website(Simulation(world))
    return response is not None and response.seen == http_client.OK


def _list_causes(explanation: Explanation) -> set[tuple[str, str]]:
    return {(cause.key, node) for cause in explanation.causes for node in (*cause.nodes, "")} or {("", "")}


def _list_leaves(world: World, resource: str) -> list[Primitive]:
    view = find_viewpoint(world)
    return resolve_primitives(unpack_cached(view.cib, int(world.now), world.timezone), resource) if view else []


def _list_fixes(world: World) -> list[tuple[str, object]]:
    """Return the corrections that the configuration still needs."""
    view = find_viewpoint(world)
    errors = find_config_errors(schedule(view.cib, int(world.now), zone=get_timezone(world.timezone))) if view else ()
    return [(error.fix.key, error.fix.fields) for error in errors if error.fix]


def _read_placement(world: World) -> dict[str, tuple[str, ...]]:
    return {name: tuple(nodes) for name, nodes in find_running(world).items()}

"""The conditions with which data files define goals and misconceptions.

A condition is a table such as ``{"runs": {"resource": "web", "on": "node1"}}``. Each key selects the ``check_`` method
of `ConditionChecker` with that name, and its value holds the arguments. See ``docs/reference/activities.md``.
"""

import re
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace
from functools import cached_property, reduce
from itertools import combinations, pairwise, product
from typing import Any, Final, NamedTuple

from hasim.core import properties
from hasim.core.cib import INFINITY
from hasim.core.cib.nvset import unpack_nvpairs
from hasim.core.cib.score import add, format_score
from hasim.core.cib.value_parsing import parse_boolean
from hasim.core.moves import BAN_PREFIX, PREFERENCE_PREFIX, has_expired, is_from_move
from hasim.core.resource import Group, Primitive, Resource
from hasim.core.roles import Role
from hasim.core.scheduler.configured_operations import read_op_options
from hasim.core.scheduler.ordering.configured import read_order_kind
from hasim.core.scheduler.resource_attributes import get_parameters
from hasim.core.scheduler.working_set import WorkingSet
from hasim.course.exercise import Inputs, NoClusterError
from hasim.course.goals import log_answers, queries
from hasim.course.goals.changes import list_changed_extras, list_changed_ids
from hasim.course.goals.commands import iter_commands, iter_unfiltered_outputs, read_echoed_text
from hasim.course.goals.constraints import (
    iter_ordered_pairs,
    list_leaf_ids,
    list_member_ids,
    list_resources,
    unpack_with_constraints,
)
from hasim.course.goals.named_conditions import CHECKS, OBSERVATIONS
from hasim.course.goals.queries import run_trial
from hasim.course.goals.values import format_value, is_duration, matches_value
from hasim.course.solutions import list_items, parse_solution
from hasim.course.variants import Table
from hasim.data import load_toml
from hasim.explain.mistakes.cib_hazards import find_long_fence_delay
from hasim.i18n import format_list, translate
from hasim.i18n.display import format_seconds
from hasim.replay.log.inputs import RunAction
from hasim.replay.log.steps import Step
from hasim.replay.sandbox import Sandbox, hide_history, simulate
from hasim.replay.scenarios.site_network import VIRTUAL_ADDRESS
from hasim.session import Session
from hasim.simulator.linux.machine import LoginShell
from hasim.simulator.stack.status import http_client
from hasim.simulator.stack.status.cluster_status import get_current_cib
from hasim.simulator.stack.status.records import FaultRecord, FenceSuccessRecord, OperationStartRecord
from hasim.simulator.tools.runtime.shell_runner import CommandResult

Nodes = str | list[str]
"""A node name, a list of names, or "all"."""
_EMPTY: Final[Table] = {}
_MAX_RERUN_STEPS: Final = 3


class FaultTrial(NamedTuple):
    """A fault that a condition has injected on a copy of the cluster, after the inputs in `preparation`."""

    name: str
    inputs: Inputs
    is_survived: bool
    preparation: Inputs = ()


class ConditionResult(NamedTuple):
    """Whether a condition is met, a sentence that says what was observed, and the inputs of a trial on a copy."""

    met: bool
    text: str = ""
    trial: Inputs = ()
    is_from_copy: bool = False
    """Whether the sentence already says that it was observed on a copy."""
    is_about_form: bool = False
    """Whether only the form of the answer is wrong, so that a hint about its content would mislead."""


class _MissingError(Exception):
    """A condition needs a resource that does not exist. Neither the condition nor its negation is met."""


def _format_agent(leaf: Primitive) -> str:
    return ":".join(filter(None, leaf.agent))


def _require_all(results: Iterable[ConditionResult]) -> ConditionResult:
    """Return the first unmet result without computing the later ones, or else the last one."""
    result = ConditionResult(True)
    for result in results:
        if not result.met:
            break
    return result


def _require_any(results: Iterable[ConditionResult], default: ConditionResult) -> ConditionResult:
    """Return the first result that is met, or else the first one, or `default` if there are none."""
    return max(results, key=lambda result: result.met, default=default)


class ConditionChecker:
    """Evaluates conditions on a session. Each ``check_`` method yields results, all of which must be met."""

    def __init__(self, session: Session, lang: str) -> None:
        self._session = session
        self._lang = lang
        self.trials: list[FaultTrial] = []
        """The trials that the evaluated conditions have run. Those of ``after`` have no name."""

    def evaluate(self, condition: Table) -> ConditionResult:
        """Return whether a condition is met, and what was observed."""
        try:
            return self._evaluate(condition)
        except NoClusterError:
            return self._report(False, "no_cluster")
        except _MissingError as error:
            return self._report(False, "missing", resource=error.args[0])

    def _evaluate(self, condition: Table) -> ConditionResult:
        return _require_all(self._iter_results(condition))

    def _iter_results(self, condition: Table) -> Iterator[ConditionResult]:
        """Call the method for each key. Its value is a table of keyword arguments, or else the only argument."""
        for name, value in condition.items():
            check = getattr(self, f"check_{name}")
            if isinstance(value, Mapping):
                yield from check(**value)
            else:
                yield from check(value)

    def _report(self, met: object, key: str, **fields: object) -> ConditionResult:
        """Return a result whose text is the message ``condition.<key>``."""
        return ConditionResult(bool(met), translate(f"condition.{key}", self._lang, **fields))

    def _compare_values(
        self, values: Table, expected: Table, owner: str = "", kind: str = "", misplaced: Table = _EMPTY
    ) -> Iterator[ConditionResult]:
        """Compare values by name, skipping those expected to be None. `kind` selects Pacemaker's default values.

        `kind` is "cluster" for cluster properties, "meta" for meta-attributes, or "operation". `owner` is the resource,
        node, constraint, or section that the messages name.

        `misplaced` holds a resource's parameters if `values` are its meta-attributes, and vice versa.
        """
        defaults = properties.DEFAULTS if kind == "cluster" else load_toml("defaults").get(kind, {})
        for name, wanted in expected.items():
            if wanted is None:
                continue
            actual = format_value(values.get(name, ""))
            default = defaults.get(name, "")
            met = matches_value(actual, wanted) or (not actual and matches_value(default, wanted))
            subject = translate("condition.of", self._lang, name=name, owner=owner) if owner else name
            # Choose the message: the value is set, is set in the wrong place, or is not set.
            if actual:
                can_quote_wanted = wanted != "" and isinstance(wanted, str | int)
                key = "wrong_value" if not met and can_quote_wanted else "value"
                if not met and actual.isdecimal() and is_duration(wanted):
                    actual = translate("condition.seconds", self._lang, number=actual)
            elif not met and name in misplaced:
                key = "set_as_parameter" if kind == "meta" else "set_as_meta"
            else:
                key = "unset"
            yield self._report(met, key, subject=subject, actual=actual, expected=format_value(wanted))

    @cached_property
    def _cluster(self) -> WorkingSet:
        return unpack_with_constraints(queries.get_cib(self._session), self._session.world)

    def _list_resources(self, name: str = "") -> list[Resource]:
        """List the resources with an id, which are several for a clone, or by default all resources."""
        return [resource for resource in list_resources(self._cluster) if name in ("", resource.configured_id)]

    def _list_primitives(self, name: str) -> list[str]:
        """List the ids of the primitives in a resource. Raise _MissingError if it does not exist."""
        resources = self._list_resources(name)
        if not resources:
            raise _MissingError(name)
        return list(dict.fromkeys(list_leaf_ids(resources[0])))

    def _is_related(self, resource: Resource, name: str) -> bool:
        """Return whether a resource is the named one, contains it, or is part of it."""
        return not set(list_leaf_ids(resource)).isdisjoint(self._list_primitives(name))

    def _list_nodes(self, nodes: Nodes) -> list[str]:
        if nodes == "all":
            return list(self._session.nodes)
        return [nodes] if isinstance(nodes, str) else nodes

    def _run_probe(self, node: str, line: str) -> CommandResult:
        """Run a command on a copy, without the variables, aliases, and directory of the learner's shell."""
        world = self._session.world
        machines = {**world.machines, node: replace(world.machines[node], shell=LoginShell())}
        return Sandbox(replace(world, machines=machines)).run(node, line)

    def _find_running_nodes(self, name: str, role: str = "") -> set[str]:
        nodes = set(self._session.running().get(name, ()))
        roles = queries.get_view(self._session).resources.get(name, {})
        return {node for node in nodes if not role or matches_value(roles.get(node, ""), role)}

    # Logic

    def check_all(self, conditions: list[Table], /) -> Iterator[ConditionResult]:
        """Check that every condition is met."""
        yield from map(self._evaluate, conditions)

    def check_any(self, conditions: list[Table], /) -> Iterator[ConditionResult]:
        """Check that at least one condition is met."""
        yield _require_any(map(self.evaluate, conditions), ConditionResult(False))

    def check_not(self, /, **condition: Any) -> Iterator[ConditionResult]:
        """Check that a condition is not met."""
        result = self._evaluate(condition)
        yield result._replace(met=not result.met)

    def check_after(self, inputs: Any, settle: bool = True, **condition: Any) -> Iterator[ConditionResult]:
        """Check a condition on a copy of the cluster after some inputs. By default, it settles after each one."""
        start = hide_history(self._session, len(self._session.history))
        trial = simulate(start, *parse_solution(inputs, start.nodes), settle=settle)
        result = ConditionChecker(trial, self._lang).evaluate(condition)
        all_inputs = (*queries.list_inputs(trial.history), *result.trial)
        self.trials.append(FaultTrial("", all_inputs, result.met))
        # Tell the learner that this was observed on a copy, unless a nested condition already says so.
        mentions_copy = result.trial or result.is_from_copy
        if result.text and not mentions_copy:
            result = self._report(result.met, "trial", finding=result.text)
        yield result._replace(trial=all_inputs, is_from_copy=True)

    # Resources

    def check_runs(
        self, resource: str, on: Nodes = "anywhere", role: str = "", same_node_as: str = "", apart_from: str = ""
    ) -> Iterator[ConditionResult]:
        """Check where each primitive of a resource actually runs, optionally in a role."""
        # Each primitive is checked against `on`, and then against the nodes of the other resource, if one is named.
        other = same_node_as or apart_from
        other_nodes: set[str] = set()
        for name in self._list_primitives(other or resource):
            other_nodes |= self._find_running_nodes(name)
        for name in self._list_primitives(resource):
            nodes = self._find_running_nodes(name, role)
            if on == "anywhere":
                met = bool(nodes)
            elif on == "nowhere":
                met = not nodes
            else:
                met = nodes == set(self._list_nodes(on))
            label = f"{name} ({role})" if role else name
            fields = {"resource": label, "nodes": format_list(sorted(nodes), self._lang)}
            yield self._report(met, "runs" if nodes else "stopped", **fields)
            if not other:
                continue
            if same_node_as:  # Every node must be shared.
                is_together = nodes <= other_nodes
                met = is_together
            else:  # No node may be shared.
                is_together = bool(nodes & other_nodes)
                met = not is_together
            key = "together"
            if not is_together:  # If it shares one of its nodes, the fault is that it runs twice.
                key = "runs" if nodes & other_nodes else "apart"
            yield self._report(met, key, other=other, **fields)

    def check_started(self, resource: str, on: Nodes = "") -> Iterator[ConditionResult]:
        """Check that the cluster reports each primitive of a resource as active, which a start by hand does not do."""
        for name in self._list_primitives(resource):
            roles = queries.get_view(self._session).resources.get(name, {})
            met = bool(roles) and (not on or roles.keys() >= set(self._list_nodes(on)))
            yield self._report(met, "started" if met else "not_started", resource=name)

    def check_resource(
        self,
        id: str = "",
        agent: str | list[str] | None = None,
        parameters: Table = _EMPTY,
        meta: Table = _EMPTY,
        operations: Table = _EMPTY,
        utilization: Table = _EMPTY,
        clone: bool | None = None,
        promotable: bool | None = None,
    ) -> Iterator[ConditionResult]:
        """Check the configuration of each primitive of a resource. Without `id`, any resource with the agent counts."""

        def compare(leaf: Primitive) -> Iterator[ConditionResult]:
            name = leaf.configured_id
            yield self._report(True, "exists", resource=name)
            yield from self._compare_values({"agent": _format_agent(leaf)}, {"agent": agent}, name)
            if clone is not None:
                is_cloned = bool(leaf.in_clone)
                yield self._report(is_cloned == clone, "cloned" if is_cloned else "single", resource=name)
            yield from self._compare_values({"promotable": leaf.top.promotable}, {"promotable": promotable}, name)
            actual_parameters = get_parameters(leaf)
            yield from self._compare_values(actual_parameters, parameters, name, misplaced=leaf.meta)
            yield from self._compare_values(leaf.meta, meta, name, kind="meta", misplaced=actual_parameters)
            yield from self._compare_values(leaf.utilization, utilization, name)
            for task, options in operations.items():
                yield self._compare_operation(leaf, task, options)

        def compare_leaves(resource: Resource) -> ConditionResult:
            return _require_all(result for leaf in resource.leaves() for result in compare(leaf))

        resources = self._list_resources(id)
        if not id:  # The candidates are the primitives with the agent.
            leaves = (leaf for leaf in resources if isinstance(leaf, Primitive))
            # Without `agent`, the expected value is {}, which matches any agent.
            resources = [leaf for leaf in leaves if matches_value(_format_agent(leaf), agent or {})]
        if id or not agent:
            missing = self._report(False, "missing", resource=id)
        else:
            first_agent = agent if isinstance(agent, str) else agent[0]
            missing = self._report(False, "missing_agent", resource=first_agent)
        yield _require_any(map(compare_leaves, resources), missing)

    def _compare_operation(self, leaf: Primitive, task: str, expected: Table) -> ConditionResult:
        """Return whether one of a primitive's enabled operations named `task` has the expected options."""
        if task == "monitor":
            # A monitor with the interval 0 is a one-time probe, which does not count.
            intervals = [interval for name, interval in leaf.operation_by_key if name == task and interval]
        else:
            intervals = [0]  # Only monitors require explicit configuration. Other operations have defaults.
        owner = f"{leaf.configured_id} ({task})"
        exists = self._report(True, "monitor", resource=leaf.configured_id)
        results = []
        for interval in intervals:
            options = read_op_options(leaf, task, interval)
            if parse_boolean(options.get("enabled")) is not False:
                results.append(_require_all([exists, *self._compare_values(options, expected, owner, "operation")]))
        return _require_any(results, self._report(False, "no_monitor", resource=leaf.configured_id))

    def check_group(self, members: list[str], id: str = "") -> Iterator[ConditionResult]:
        """Check that a group has exactly these members, in this order."""
        groups = [group for group in self._list_resources(id) if isinstance(group, Group)]
        members_by_group = {group.configured_id: list_member_ids(group) for group in groups}
        results = []
        for group_id, actual in members_by_group.items():
            # Without `id`, any group that has one of the members is a candidate.
            if id or set(actual) & set(members):
                results.append(self._report(actual == members, "members", group=group_id, members=", ".join(actual)))
        missing = self._report(False, "no_group" if id else "ungrouped", name=id or members[0])
        yield _require_any(results, missing)

    def check_fail_count(self, count: Any, resource: str = "", on: Nodes = "all") -> Iterator[ConditionResult]:
        """Check the fail count of each primitive of a resource, or of the whole cluster, on each node."""
        names = self._list_primitives(resource) if resource else list(self._session.running())
        for name in names:
            for node in self._list_nodes(on):
                actual = format_score(queries.get_fail_count(self._session, name, node))
                yield self._report(matches_value(actual, count), "fail_count", resource=name, node=node, actual=actual)

    # Constraints and options

    def check_location(self, resource: str, on: Nodes = "all", score: Any = _EMPTY) -> Iterator[ConditionResult]:
        """Check the total score of a resource's location constraints on one of the nodes, except those of moves."""
        scores_by_node: dict[str, list[int]] = {node: [] for node in self._list_nodes(on)}
        for location in self._cluster.locations:
            if is_from_move(location.id) or not self._is_related(location.resource, resource):
                continue
            for entry in location.entries:
                if entry.node.name in scores_by_node:
                    scores_by_node[entry.node.name].append(entry.score)

        results = []
        for node, scores in scores_by_node.items():
            if scores:
                total = format_score(reduce(add, scores))  # Unlike sum(), this follows the rules for INFINITY.
                met = matches_value(total, score)
                results.append(self._report(met, "location", resource=resource, node=node, score=total))
        missing = self._report(False, "no_location", resource=resource, nodes=", ".join(scores_by_node))
        yield _require_any(results, missing)

    def _compare_constraint(self, name: str, actual: Table, expected: Table, found: ConditionResult) -> ConditionResult:
        """Return the first difference in the attributes of a constraint or a group, or `found` if there is none."""
        return _require_all([*self._compare_values(actual, expected, name), found])

    def check_colocation(
        self, resource: str, primary: str, score: Any = "INFINITY", primary_role: str | None = None
    ) -> Iterator[ConditionResult]:
        """Check that a colocation constraint or a group places a resource relative to a primary resource."""
        expected = {"score": score, "with-rsc-role": primary_role}
        # There are three ways to meet the condition. The first is a direct constraint.
        results = list(self._compare_direct_colocations(resource, primary, expected))

        # The second is a group that has both resources.
        for group in self._list_groups(primary, resource):
            if not group.colocated:
                continue
            actual = {"score": "INFINITY", "with-rsc-role": "Started"}
            found = self._report(True, "group_colocation", name=group.id, resource=resource, primary=primary)
            results.append(self._compare_constraint(group.id, actual, expected, found))
        # The third is a chain of mandatory colocations through other resources.
        if primary_role is None and matches_value("INFINITY", score):
            links = (
                (item.primary, item.dependent)
                for item in self._cluster.colocations
                if item.score >= INFINITY and item.dependent_role is not Role.PROMOTED
            )
            if self._is_chained(primary, resource, links, option="colocated"):
                results.append(self._report(True, "chained_colocation", resource=resource, primary=primary))
        yield _require_any(results, self._report(False, "no_colocation", resource=resource, primary=primary))

    def _compare_direct_colocations(self, resource: str, primary: str, expected: Table) -> Iterator[ConditionResult]:
        """Yield for each colocation constraint between two resources whether it has the expected attributes."""
        for colocation in self._cluster.colocations:
            if not (self._is_related(colocation.dependent, resource) and self._is_related(colocation.primary, primary)):
                continue
            # The role is UNKNOWN if the constraint names none, which means "Started".
            role = "Started" if colocation.primary_role is Role.UNKNOWN else colocation.primary_role.text
            score = format_score(colocation.score)
            key = "colocation" if colocation.score >= 0 else "anti_colocation"
            found = self._report(True, key, name=colocation.id, resource=resource, primary=primary, score=score)
            yield self._compare_constraint(colocation.id, {"score": score, "with-rsc-role": role}, expected, found)

    def check_order(
        self, first: str, then: str, kind: Any = "Mandatory", first_action: Any = "start", then_action: Any = "start"
    ) -> Iterator[ConditionResult]:
        """Check that an ordering constraint, a resource set, or a group orders two resources."""
        expected = {"first-action": first_action, "then-action": then_action, "kind": kind}
        # There are three ways to meet the condition. The first is a direct constraint or a resource set.
        results = list(self._compare_direct_orders(first, then, expected))

        # The second is a group that has both resources.
        for group in self._list_groups(first, then):
            if not group.ordered:
                continue
            actual = {"first-action": "start", "then-action": "start", "kind": "Mandatory"}
            found = self._report(True, "group_order", name=group.id, first=first, then=then)
            results.append(self._compare_constraint(group.id, actual, expected, found))
        # The third is a chain of mandatory start orders through other resources.
        accepts_chain = (
            matches_value("Mandatory", kind) and matches_value("start", first_action) and then_action == "start"
        )
        if accepts_chain and self._is_chained(first, then, self._iter_mandatory_starts(), option="ordered"):
            results.append(self._report(True, "chained_order", first=first, then=then))
        yield _require_any(results, self._report(False, "no_order", first=first, then=then))

    def _compare_direct_orders(self, first: str, then: str, expected: Table) -> Iterator[ConditionResult]:
        """Yield for each ordering constraint between two resources whether it has the expected attributes."""
        for order in self._cluster.cib.constraints.all("rsc_order"):
            for (before, before_action), (after, after_action) in iter_ordered_pairs(order):
                earlier = self._list_resources(before)
                later = self._list_resources(after)
                # The constraint may also name a group or a clone that contains the resource, or a member of it.
                if earlier and later and self._is_related(earlier[0], first) and self._is_related(later[0], then):
                    actual = {
                        "first-action": before_action,
                        "then-action": after_action,
                        "kind": read_order_kind(order),
                    }
                    found = self._report(True, "order", name=order.id, first=first, then=then)
                    yield self._compare_constraint(order.id, actual, expected, found)

    def _iter_mandatory_starts(self) -> Iterator[tuple[Resource, Resource]]:
        """Yield each pair of resources of which a constraint requires the first to start before the second."""
        for element in self._cluster.cib.constraints.all("rsc_order"):
            for (before, before_action), (after, after_action) in iter_ordered_pairs(element):
                if read_order_kind(element) == "Mandatory" and before_action == after_action == "start":
                    yield from product(self._list_resources(before), self._list_resources(after))

    def _is_chained(self, first: str, then: str, links: Iterable[tuple[Resource, Resource]], option: str) -> bool:
        """Return whether a chain of constraints and groups leads from the resource `first` to `then`.

        `links` has the pair of resources of each constraint. A group links each member to the next if its `option`,
        which is "ordered" or "colocated", is true.
        """
        pairs = list(links)
        for group in self._list_resources():
            if isinstance(group, Group) and getattr(group, option):
                pairs += pairwise(group.children)
        edges: set[tuple[str, str]] = set()  # The same pairs, between primitives.
        for earlier, later in pairs:
            edges.update(product(list_leaf_ids(earlier), list_leaf_ids(later)))

        # A breadth-first search.
        frontier = self._find_leaf_ids(first)
        reached: set[str] = set()
        while frontier:
            frontier = {after for before, after in edges if before in frontier} - reached
            reached |= frontier
        return not reached.isdisjoint(self._find_leaf_ids(then))

    def _find_leaf_ids(self, name: str) -> set[str]:
        return {leaf.configured_id for resource in self._list_resources(name) for leaf in resource.leaves()}

    def _list_groups(self, first: str, then: str) -> list[Group]:
        """List the groups in which one member comes before another."""
        groups = (resource for resource in self._list_resources() if isinstance(resource, Group))
        return [group for group in groups if (first, then) in combinations(list_member_ids(group), 2)]

    def check_constraints(
        self, type: str, ids: Iterable[str] = (), attributes: Table = _EMPTY, count: Any = None
    ) -> Iterator[ConditionResult]:
        """Count the constraints of a type that mention all `ids` and have the attributes, possibly in a rule."""
        names = []
        for constraint in queries.list_constraints(self._session, f"rsc_{type}", *ids):
            for element in constraint.walk():
                if _require_all(self._compare_values(element.attributes, attributes)).met:
                    names.append(constraint.id)
                    break
        met = bool(names) if count is None else matches_value(str(len(names)), count)
        key = "constraints" if names else "no_constraints"
        yield self._report(met, key, type=type, names=", ".join(names))

    def check_cli_constraint(self, kind: str, /) -> Iterator[ConditionResult]:
        """Check that a move has left a constraint of the kind "ban", "prefer", or "any" that has not expired."""
        prefix = {"any": "cli-", "ban": BAN_PREFIX, "prefer": PREFERENCE_PREFIX}[kind]
        locations = queries.list_constraints(self._session, "rsc_location")
        current = [each for each in locations if not has_expired(each, self._session.world.now)]
        names = [each.id for each in current if is_from_move(each.id) and each.id.startswith(prefix)]
        if names:
            yield self._report(True, "constraint", name=names[0])
        else:
            yield self._report(False, "no_constraint", name=prefix)

    def check_property(self, /, **values: Any) -> Iterator[ConditionResult]:
        """Check cluster properties."""
        actual = self._cluster.options.values
        expected = {properties.find_effective_name(actual, name): wanted for name, wanted in values.items()}
        yield from self._compare_values(actual, expected, kind="cluster")

    def check_resource_defaults(self, /, **values: Any) -> Iterator[ConditionResult]:
        """Check resource defaults."""
        actual = unpack_nvpairs(self._cluster.cib.rsc_defaults, "meta_attributes", self._cluster.rules)
        yield from self._compare_values(actual, values, "rsc_defaults", "meta")

    def check_operation_defaults(self, /, **values: Any) -> Iterator[ConditionResult]:
        """Check operation defaults."""
        actual = unpack_nvpairs(self._cluster.cib.op_defaults, "meta_attributes", self._cluster.rules)
        yield from self._compare_values(actual, values, "op_defaults")

    def check_unchanged(self, names: str | list[str], /) -> Iterator[ConditionResult]:
        """Check that parts of the configuration are as they were at the start. Each name is an ID, or "all".

        "configuration" is "all" with the node attributes, the alerts, and the fencing levels.
        """
        initial = get_current_cib(self._session.replay.initial_world)
        current = get_current_cib(self._session.world)  # Stopping every node does not change the configuration.
        if initial is None or current is None:
            raise NoClusterError
        changes = list_changed_ids(initial, current)
        if names == "configuration":
            changes += list_changed_extras(initial, current)
        changed = [name for name in changes if names in ("all", "configuration") or name in list_items(names)]
        yield self._report(not changed, "changed" if changed else "unchanged", names=format_list(changed, self._lang))

    # Nodes

    def check_node(
        self, name: Nodes = "all", state: Any = None, attributes: Table = _EMPTY, utilization: Table = _EMPTY
    ) -> Iterator[ConditionResult]:
        """Check the state, the permanent or transient attributes, and the capacity of nodes."""
        for node in self._list_nodes(name):
            if state is not None:
                actual = queries.get_node_state(self._session, node)
                key = "node_state"
                if actual in ("offline", "unclean"):
                    own_view = self._session.view(node)
                    if own_view and own_view.nodes.get(node) == "online":  # It runs in another partition.
                        key = "node_apart"
                yield self._report(matches_value(actual, state), key, node=node, state=actual)
            known = self._cluster.node(node)
            actual_attributes = known.attributes if known else _EMPTY
            actual_capacity = known.capacity if known else _EMPTY
            yield from self._compare_values(actual_attributes, attributes, node)
            yield from self._compare_values(actual_capacity, utilization, node)

    def check_quorum(
        self, on: Nodes = "all", quorate: bool = True, expected_votes: Any = None, total_votes: Any = None
    ) -> Iterator[ConditionResult]:
        """Check the quorum and the votes that Corosync reports on nodes."""
        for node in self._list_nodes(on):
            world = self._session.world
            stack = world.stacks.get(node) if world.machines[node].on else None
            state = None if stack is None else stack.corosync
            if state is None:
                yield self._report(False, "inactive", name="corosync", node=node)
                continue
            actual = {"Expected votes": state.expected, "Total votes": state.total}
            expected = {"Expected votes": expected_votes, "Total votes": total_votes}
            yield from self._compare_values(actual, expected, node)
            yield self._report(state.quorate == quorate, "quorate" if state.quorate else "inquorate", node=node)

    def check_powered(self, on: Nodes, /) -> Iterator[ConditionResult]:
        """Check that machines are powered on."""
        for node in self._list_nodes(on):
            is_on = self._session.world.machines[node].on
            yield self._report(is_on, "on" if is_on else "off", node=node)

    def check_unit(
        self, name: str, on: Nodes = "all", active: bool | None = None, enabled: bool | None = None
    ) -> Iterator[ConditionResult]:
        """Check whether a systemd unit is active or starts at boot. By default, it must be active."""
        if active is None and enabled is None:
            active = True
        for node in self._list_nodes(on):
            for state, negation, wanted in (("active", "inactive", active), ("enabled", "disabled", enabled)):
                if wanted is None:
                    continue
                result = self._run_probe(node, f"systemctl is-{state} {name}")
                has_state = not result.exit
                key = state if has_state else negation
                yield self._report(has_state == wanted, key, name=name, node=node)

    def check_package(self, name: str, on: Nodes = "all") -> Iterator[ConditionResult]:
        """Check that a package is installed."""
        for node in self._list_nodes(on):
            met = name in self._session.world.machines[node].packages
            yield self._report(met, "installed" if met else "not_installed", name=name, node=node)

    def check_blocked(self, ports: list[str], on: Nodes = "all", peer: str = "") -> Iterator[ConditionResult]:
        """Check that the firewall rejects ports, such as ``80/tcp``, from the node `peer` or from a local client."""
        source = self._session.world.network.links[0].addresses[peer] if peer else http_client.ADDRESS
        for node, port in product(self._list_nodes(on), ports):
            met = self._session.world.machines[node].is_blocking(port, source)
            yield self._report(met, "blocked" if met else "not_blocked", port=port, node=node)

    def check_probe(self, run: str, on: Nodes = "all", status: Any = 0, output: str = "") -> Iterator[ConditionResult]:
        """Check the exit status and the output of a command, which runs in a new shell on a copy of each node."""
        for node in self._list_nodes(on):
            result = self._run_probe(node, run)
            met = matches_value(str(result.exit), status)
            yield self._report(met, "probe", command=run, node=node, status=result.exit)
            if output:
                match = re.search(output, result.stdout + result.stderr, re.MULTILINE)
                yield self._report(match, "output", command=run, node=node)

    # Behavior

    def check_served(
        self, address: str = VIRTUAL_ADDRESS, by: Nodes = "all", client: str = ""
    ) -> Iterator[ConditionResult]:
        """Check that a client gets the web page at an address from one of the nodes."""
        node = queries.get_serving_node(self._session, address, client)
        key = "served" if node else "not_served.client" if client else "not_served"
        yield self._report(node in self._list_nodes(by), key, address=address, node=node, client=client)

    def check_can_be_fenced(self, on: Nodes, /) -> Iterator[ConditionResult]:
        """Check on a copy that isolating each node gets it fenced."""
        for node in self._list_nodes(on):
            met = queries.can_be_fenced(self._session.world, node)
            # This is 0 unless a fencing delay can outlast the trial, which gets a message of its own.
            seconds = 0 if met else find_long_fence_delay(self._session.world, node)
            if met:
                key = "fenceable"
            elif seconds:
                key = "fenced_late"
            else:
                key = "not_fenceable"
            yield self._report(met, key, node=node, seconds=seconds)._replace(is_from_copy=True)

    def check_failover(self, /, **options: Any) -> Iterator[ConditionResult]:
        """Check on a copy that a service survives faults. See `FailoverTrial` for the options."""
        injections, error = run_trial(self._session, **options)
        # Record each fault for the acceptance test. `before` and `after` are the steps of the trial around it, and each
        # has all inputs since the trial began.
        for event, before, after in injections:
            inputs = tuple(entry.to_json() for entry in after.inputs)
            fault_index = len(before.inputs)
            preparation = inputs[:fault_index]
            fault_inputs = inputs[fault_index:]
            is_survived = error is None or error.step is not after
            self.trials.append(FaultTrial(event.describe(self._lang), fault_inputs, is_survived, preparation))
        if error:
            yield ConditionResult(False, error.describe(self._lang), error.list_inputs())
        else:
            yield ConditionResult(True)

    def check_check(self, name: str, **arguments: Any) -> Iterator[ConditionResult]:
        """Run one of the named checks, which are written in Python."""
        if name in OBSERVATIONS:
            observation = OBSERVATIONS[name](self._session, self._lang, **arguments)
            yield ConditionResult(not observation, observation)
        else:
            yield ConditionResult(CHECKS[name](self._session, **arguments))

    # History since the step or task began

    def check_ran(
        self,
        pattern: str = "",
        on: Nodes = "",
        status: Any = 0,
        output: str = "",
        before: str = "",
        command: str = "",
        changes: bool = False,
        off: str = "",
        echo: bool = True,
    ) -> Iterator[ConditionResult]:
        """Check that the learner ran a matching command, optionally before the primitive `before` first started.

        `command` matches a program that ran, whose own node and status then count. `pattern` matches the typed text.
        Without `echo`, output that the learner has only typed into ``echo`` does not count.
        """

        def is_outcome(node: str, exit_status: int) -> bool:
            return (not on or node in self._list_nodes(on)) and matches_value(str(exit_status), status)

        def is_match(step: Step, printed: str) -> bool:
            action = step.input.action
            if not isinstance(action, RunAction) or (off and step.world.machines[off].on):
                return False
            # `typed` has the lines that were entered at the command's prompts, such as that of crm.
            if not re.search(pattern, " ".join([action.line, *map(str, action.typed or ())])):
                return False
            if not re.search(output, printed, re.MULTILINE):
                return False
            if not echo and re.search(output, read_echoed_text(step), re.MULTILINE):
                return False
            if not (command or changes):
                return is_outcome(action.node, step.result.exit)
            matches = (each for each in iter_commands(step) if re.match(command, each.line))
            return any(is_outcome(run.node, code) and (run.has_intervened or not changes) for _, code, run in matches)

        steps = self._list_steps_until_start(before)
        if any(is_match(step, step.result.stdout + step.result.stderr) for step in steps):
            yield self._report(True, "ran")
            return
        # Running a command again is slow, so only the last ones are examined for output that a filter has hidden.
        recent = [step for step in steps if step.programs][-_MAX_RERUN_STEPS:] if output else []
        hidden = (line for step in recent for line, printed in iter_unfiltered_outputs(step) if is_match(step, printed))
        if line := next(hidden, ""):
            yield self._report(False, "output_hidden", command=line)._replace(is_about_form=True)
        else:
            yield self._report(False, "not_run")

    def _list_steps_until_start(self, primitive: str) -> list[Step]:
        """List the steps up to and including the one in which a primitive starts, or else all of them."""
        steps = []
        for step in self._session.history:
            steps.append(step)
            operations = (record for record in step.records if isinstance(record, OperationStartRecord))
            if any((record.resource, record.operation) == (primitive, "start") for record in operations):
                break
        return steps

    def check_answer(self, match: str | list[str], last: bool = False) -> Iterator[ConditionResult]:
        """Check that the answer has the time and the groups of a match in the journals of the initial cluster."""
        expected = log_answers.find_answer(self._session.replay.initial_world, match, last)
        given = log_answers.read_answer(self._session.history)
        if not given:
            yield self._report(False, "no_answer")
        elif expected.matches(given):
            yield self._report(True, "answer")
        elif expected.lacks_only_seconds(given):
            yield self._report(False, "no_seconds")._replace(is_about_form=True)
        elif expected.is_incomplete(given):
            yield self._report(False, "incomplete_answer")._replace(is_about_form=True)
        else:
            yield self._report(False, "wrong_answer")

    def check_event(self, kind: str, **details: Any) -> Iterator[ConditionResult]:
        """Check that an event of a kind, such as "monitor-failed", has occurred with these attributes.

        A kernel crash or a hardware failure also counts as a power loss, because the cluster cannot tell them apart.
        """
        records = [record for record in queries.iter_records(self._session.history) if record.kind == kind]
        crashes = [
            record for record in records if isinstance(record, FaultRecord) and record.fault in ("crash", "broken")
        ]
        records += [replace(crash, fault="power-off") for crash in crashes]
        if any(queries.has_fields(record, details) for record in records):
            yield ConditionResult(True)
        elif details.get("node"):
            yield self._report(False, "no_event_on", node=details["node"])
        else:
            yield self._report(False, "no_event")

    def check_fenced(self, on: Nodes, /) -> Iterator[ConditionResult]:
        """Check that the cluster has fenced nodes."""
        for node in self._list_nodes(on):
            met = queries.has_event(self._session, FenceSuccessRecord, target=node)
            yield self._report(met, "fenced" if met else "not_fenced", node=node)

    def check_rebooted(self, on: Nodes, /) -> Iterator[ConditionResult]:
        """Check that machines have booted again."""
        for node in self._list_nodes(on):
            met = queries.has_rebooted(self._session, node)
            yield self._report(met, "rebooted" if met else "not_rebooted", node=node)

    def check_rejoined(self, on: Nodes, /) -> Iterator[ConditionResult]:
        """Check that machines have booted again while the cluster was running on another node."""
        for node in self._list_nodes(on):
            met = queries.has_rebooted_into_cluster(self._session, node)
            key = (
                "rebooted" if met else "rebooted_alone" if queries.has_rebooted(self._session, node) else "not_rebooted"
            )
            yield self._report(met, key, node=node)

    def check_duplicated(self, resource: str) -> Iterator[ConditionResult]:
        """Check that a primitive was active on several nodes at once after any input."""
        met = queries.was_multiple_active(self._session, resource)
        yield self._report(met, "duplicated" if met else "not_duplicated", resource=resource)

    def check_interrupted(self, resources: list[str], /) -> Iterator[ConditionResult]:
        """Check that the cluster has stopped one of the primitives."""
        for record in queries.iter_records(self._session.history):
            if isinstance(record, OperationStartRecord) and record.operation == "stop" and record.resource in resources:
                yield self._report(True, "interrupted", resource=record.resource, node=record.node)
                return
        yield self._report(False, "not_interrupted")

    def check_downtime(self, max: float) -> Iterator[ConditionResult]:
        """Check that the website was down for at most `max` seconds."""
        seconds = format_seconds(queries.measure_downtime(self._session))  # The rounded figure counts.
        met = float(seconds) <= max
        standby = "" if met else queries.find_standby_in_outage(self._session)
        yield self._report(met, "downtime_in_standby" if standby else "downtime", seconds=seconds, node=standby)

"""The conditions with which data files define goals and misconceptions.

A condition is a table such as ``{"runs": {"resource": "web", "on": "node1"}}``. Each key selects the ``check_`` method
of `ConditionChecker` with that name, and its value holds the arguments. See ``docs/reference/activities.md``.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace
from functools import cached_property, reduce
from itertools import combinations, pairwise, product
from typing import Any, Final, NamedTuple

from hasim.core import properties
from hasim.core.cib import INFINITY, Cib, Element
from hasim.core.cib.duration import read_duration
from hasim.core.cib.nvset import unpack_nvpairs
from hasim.core.cib.score import add, format_score, parse_score
from hasim.core.cib.value_parsing import parse_boolean
from hasim.core.moves import BAN_PREFIX, PREFERENCE_PREFIX, is_from_move
from hasim.core.resource import Group, Primitive, Resource
from hasim.core.roles import Role
from hasim.core.scheduler.configured_operations import read_op_options
from hasim.core.scheduler.ordering.configured import read_order_kind
from hasim.core.scheduler.resource_attributes import get_parameters
from hasim.core.scheduler.unpack.cib import unpack_cluster
from hasim.core.scheduler.unpack.colocation import unpack_colocation
from hasim.core.scheduler.unpack.location import unpack_location
from hasim.core.scheduler.working_set import WorkingSet
from hasim.course.errors import ExerciseError
from hasim.course.exercise import Inputs, NoClusterError
from hasim.course.goals import log_answers, queries
from hasim.course.goals.named_conditions import CHECKS
from hasim.course.goals.queries import run_trial
from hasim.course.solutions import parse_solution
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
from hasim.simulator.linux.time_formats import get_timezone
from hasim.simulator.stack.status import http_client
from hasim.simulator.stack.status.records import FaultRecord, FenceSuccessRecord, OperationStartRecord
from hasim.simulator.stack.world import World

Nodes = str | list[str]
"""A node name, a list of names, or "all"."""
_EMPTY: Final[Table] = {}
_INTEGER: Final = re.compile(r"[+-]?([0-9]+|INFINITY)")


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


class _MissingError(Exception):
    """A condition needs a resource that does not exist. Neither the condition nor its negation is met."""


def matches_value(actual: str, expected: Any) -> bool:
    """Return whether Pacemaker reads a text as an expected value, one of a list, or a value in a range.

    >>> matches_value("yes", True), matches_value("3600", "1h"), matches_value("35min", {"min": "1h"})
    (True, True, False)
    """
    if isinstance(expected, list):
        return any(matches_value(actual, item) for item in expected)
    if isinstance(expected, bool):
        return parse_boolean(actual) is expected
    if isinstance(expected, Mapping):
        return _is_in_range(actual, expected)
    number = _parse_number(actual)
    text = _format_value(expected)
    role = Role.parse(actual)
    is_same_role = role is not Role.UNKNOWN and role is Role.parse(text)
    return actual == text or is_same_role or (number is not None and number == _parse_number(text))


def _is_in_range(actual: str, bounds: Table) -> bool:
    """Return whether a text is a number between ``min`` and ``max``. Without either, any nonempty text matches."""
    number = _parse_number(actual)
    limits = {key: _parse_number(_format_value(limit)) for key, limit in bounds.items()}
    if limits.keys() - {"min", "max"} or None in limits.values():
        raise ExerciseError(f"a range has only a numeric min and max: {bounds}")
    if not limits:
        return bool(actual)
    if number is None:
        return False
    return bool(limits.get("min", number) <= number <= limits.get("max", number))


def _parse_number(text: str) -> Any:
    """Return a score, or a duration in seconds, or None."""
    if _INTEGER.fullmatch(text):
        return parse_score(text)
    milliseconds = read_duration(text)
    return None if milliseconds is None else milliseconds / 1000


def _format_value(value: Any) -> str:
    """Return a value of a table as Pacemaker spells it, such as "true" or "-INFINITY"."""
    if isinstance(value, bool):
        return str(value).lower()
    return re.sub(r"^([+-]?)inf$", r"\1INFINITY", str(value))


def _format_agent(leaf: Primitive) -> str:
    return ":".join(filter(None, leaf.agent))


def iter_ordered_pairs(order: Element) -> Iterator[tuple[tuple[str, str], tuple[str, str]]]:
    """Yield every two (resource, action) pairs that an ``rsc_order`` element orders, the earlier one first."""
    if (first := order.get("first")) and (then := order.get("then")):
        action = order.get("first-action") or "start"
        yield (first, action), (then, order.get("then-action") or action)
    earlier: list[tuple[str, str]] = []
    for element in order.all("resource_set"):
        members = [(member.id, element.get("action") or "start") for member in element.all("resource_ref")]
        yield from product(earlier, members)
        if parse_boolean(element.get("sequential")) is not False:
            yield from combinations(members, 2)
        earlier += members


def unpack_with_constraints(cib: Cib, world: World) -> WorkingSet:
    """Unpack a CIB, including its location and colocation constraints, at the time of a world."""
    cluster = unpack_cluster(cib, int(world.now), zone=get_timezone(world.timezone))
    for element in cluster.cib.constraints.all("rsc_location"):
        unpack_location(cluster, element)
    for element in cluster.cib.constraints.all("rsc_colocation"):
        unpack_colocation(cluster, element)
    return cluster


def _combine(findings: Iterable[ConditionResult]) -> ConditionResult:
    """Return the first unmet finding without computing the later ones, or else the last one."""
    finding = ConditionResult(True)
    for finding in findings:
        if not finding.met:
            break
    return finding


def _choose(findings: Iterable[ConditionResult], default: ConditionResult) -> ConditionResult:
    """Return the first finding that is met, or else the first one, or `default` if there are none."""
    return max(findings, key=lambda finding: finding.met, default=default)


class ConditionChecker:
    """Evaluates conditions on a session. Each ``check_`` method yields findings, all of which must be met."""

    def __init__(self, session: Session, lang: str) -> None:
        self._session, self._lang = session, lang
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
        return _combine(self._iter_findings(condition))

    def _iter_findings(self, condition: Table) -> Iterator[ConditionResult]:
        """Call the method for each key. Its value is a table of keyword arguments, or else the only argument."""
        for name, value in condition.items():
            check = getattr(self, f"check_{name}")
            if isinstance(value, Mapping):
                yield from check(**value)
            else:
                yield from check(value)

    def _report(self, met: object, key: str, **fields: object) -> ConditionResult:
        return ConditionResult(bool(met), translate(f"condition.{key}", self._lang, **fields))

    def _compare(
        self, values: Table, expected: Table, owner: str = "", kind: str = "", misplaced: Table = _EMPTY
    ) -> Iterator[ConditionResult]:
        """Compare values by name, skipping those expected to be None. `kind` selects Pacemaker's default values.

        `misplaced` holds a resource's parameters if `values` are its meta-attributes, and vice versa.
        """
        defaults = properties.DEFAULTS if kind == "cluster" else load_toml("defaults").get(kind, {})
        for name, wanted in expected.items():
            if wanted is None:
                continue
            actual = _format_value(values.get(name, ""))
            default = defaults.get(name, "")
            met = matches_value(actual, wanted) or (not actual and matches_value(default, wanted))
            subject = translate("condition.of", self._lang, name=name, owner=owner) if owner else name
            # Choose the message: the value is set, is set in the wrong place, or is not set.
            if actual:
                can_quote_wanted = wanted != "" and isinstance(wanted, str | int)
                key = "wrong_value" if not met and can_quote_wanted else "value"
            elif not met and name in misplaced:
                key = "set_as_parameter" if kind == "meta" else "set_as_meta"
            else:
                key = "unset"
            yield self._report(met, key, subject=subject, actual=actual, expected=_format_value(wanted))

    @cached_property
    def _cluster(self) -> WorkingSet:
        return unpack_with_constraints(queries.get_cib(self._session), self._session.world)

    def _list_resources(self, name: str = "") -> list[Resource]:
        found = (resource for top in self._cluster.resources for resource in top.walk() if not resource.removed)
        return [resource for resource in found if name in ("", resource.configured_id)]

    def _list_primitives(self, name: str) -> list[str]:
        if not (resources := self._list_resources(name)):
            raise _MissingError(name)
        return list(dict.fromkeys(leaf.configured_id for leaf in resources[0].leaves()))

    def _is_related(self, resource: Resource, name: str) -> bool:
        """Return whether a resource is the named one, contains it, or is part of it."""
        return not {leaf.configured_id for leaf in resource.leaves()}.isdisjoint(self._list_primitives(name))

    def _list_nodes(self, nodes: Nodes) -> list[str]:
        if nodes == "all":
            return list(self._session.nodes)
        return [nodes] if isinstance(nodes, str) else nodes

    def _locate(self, name: str, role: str = "") -> set[str]:
        nodes = set(self._session.running().get(name, ()))
        roles = queries.get_view(self._session).resources.get(name, {})
        return {node for node in nodes if not role or matches_value(roles.get(node, ""), role)}

    # Logic

    def check_all(self, conditions: list[Table], /) -> Iterator[ConditionResult]:
        """Check that every condition is met."""
        yield from map(self._evaluate, conditions)

    def check_any(self, conditions: list[Table], /) -> Iterator[ConditionResult]:
        """Check that at least one condition is met."""
        yield _choose(map(self.evaluate, conditions), ConditionResult(False))

    def check_not(self, /, **condition: Any) -> Iterator[ConditionResult]:
        """Check that a condition is not met."""
        finding = self._evaluate(condition)
        yield finding._replace(met=not finding.met)

    def check_after(self, inputs: Any, settle: bool = True, **condition: Any) -> Iterator[ConditionResult]:
        """Check a condition on a copy of the cluster after some inputs. By default, it settles after each one."""
        start = hide_history(self._session, len(self._session.history))
        trial = simulate(start, *parse_solution(inputs, start.nodes), settle=settle)
        finding = ConditionChecker(trial, self._lang).evaluate(condition)
        applied = tuple(step.input.to_json() for step in trial.history)
        all_inputs = (*applied, *finding.trial)
        self.trials.append(FaultTrial("", all_inputs, finding.met))
        mentions_copy = finding.trial or finding.is_from_copy
        if finding.text and not mentions_copy:
            finding = self._report(finding.met, "trial", finding=finding.text)
        yield finding._replace(trial=all_inputs, is_from_copy=True)

    # Resources

    def check_runs(
        self, resource: str, on: Nodes = "anywhere", role: str = "", same_node_as: str = "", apart_from: str = ""
    ) -> Iterator[ConditionResult]:
        """Check where each primitive of a resource actually runs, optionally in a role."""
        other = same_node_as or apart_from
        other_nodes = {node for name in self._list_primitives(other or resource) for node in self._locate(name)}
        for name in self._list_primitives(resource):
            nodes = self._locate(name, role)
            if on == "anywhere":
                met = bool(nodes)
            elif on == "nowhere":
                met = not nodes
            else:
                met = nodes == set(self._list_nodes(on))
            label = f"{name} ({role})" if role else name
            fields = {"resource": label, "nodes": format_list(sorted(nodes), self._lang)}
            yield self._report(met, "runs" if nodes else "stopped", **fields)
            if other:
                # `same_node_as` needs every node to be shared, whereas one shared node violates `apart_from`.
                is_together = nodes <= other_nodes if same_node_as else bool(nodes & other_nodes)
                key = "together" if is_together else "apart"
                if not is_together:  # A resource that runs twice may be apart on only one of its nodes.
                    fields["nodes"] = format_list(sorted(nodes - other_nodes), self._lang)
                should_be_together = bool(same_node_as)
                yield self._report(is_together == should_be_together, key, other=other, **fields)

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
            yield from self._compare({"agent": _format_agent(leaf)}, {"agent": agent}, name)
            if clone is not None:
                yield self._report(bool(leaf.in_clone) == clone, "cloned" if leaf.in_clone else "single", resource=name)
            yield from self._compare({"promotable": leaf.top.promotable}, {"promotable": promotable}, name)
            yield from self._compare(get_parameters(leaf), parameters, name, misplaced=leaf.meta)
            yield from self._compare(leaf.meta, meta, name, "meta", misplaced=get_parameters(leaf))
            yield from self._compare(leaf.utilization, utilization, name)
            for task, options in operations.items():
                yield self._compare_operation(leaf, task, options)

        def compare_leaves(resource: Resource) -> ConditionResult:
            return _combine(finding for leaf in resource.leaves() for finding in compare(leaf))

        resources = self._list_resources(id)
        if not id:  # The candidates are the primitives with the agent.
            leaves = (leaf for leaf in resources if isinstance(leaf, Primitive))
            resources = [leaf for leaf in leaves if matches_value(_format_agent(leaf), agent or {})]
        if id or not agent:
            missing = self._report(False, "missing", resource=id)
        else:
            first_agent = agent if isinstance(agent, str) else agent[0]
            missing = self._report(False, "missing_agent", resource=first_agent)
        yield _choose(map(compare_leaves, resources), missing)

    def _compare_operation(self, leaf: Primitive, task: str, expected: Table) -> ConditionResult:
        """Return whether one of a primitive's enabled operations named `task` has the expected options."""
        if task == "monitor":
            intervals = [interval for name, interval in leaf.operation_by_key if name == task and interval]
        else:
            intervals = [0]  # Only monitors require explicit configuration. Other operations have defaults.
        owner = f"{leaf.configured_id} ({task})"
        exists = self._report(True, "monitor", resource=leaf.configured_id)
        findings = []
        for interval in intervals:
            options = read_op_options(leaf, task, interval)
            if parse_boolean(options.get("enabled")) is not False:
                findings.append(_combine([exists, *self._compare(options, expected, owner)]))
        return _choose(findings, self._report(False, "no_monitor", resource=leaf.configured_id))

    def check_group(self, members: list[str], id: str = "") -> Iterator[ConditionResult]:
        """Check that a group has exactly these members, in this order."""
        groups = [group for group in self._list_resources(id) if isinstance(group, Group)]
        actual = {group.configured_id: [member.configured_id for member in group.children] for group in groups}
        findings = (
            self._report(names == members, "members", group=group, members=", ".join(names))
            for group, names in actual.items()
            if id or set(names) & set(members)
        )
        yield _choose(findings, self._report(False, "no_group" if id else "ungrouped", name=id or members[0]))

    def check_fail_count(self, resource: str, count: Any, on: Nodes = "all") -> Iterator[ConditionResult]:
        """Check the fail count of each primitive of a resource on each node."""
        for name in self._list_primitives(resource):
            for node in self._list_nodes(on):
                actual = format_score(queries.get_fail_count(self._session, name, node))
                yield self._report(matches_value(actual, count), "fail_count", resource=name, node=node, actual=actual)

    # Constraints and options

    def check_location(self, resource: str, on: Nodes = "all", score: Any = _EMPTY) -> Iterator[ConditionResult]:
        """Check the total score of a resource's location constraints on one of the nodes, except those of moves."""
        permanent = [item for item in self._cluster.locations if not is_from_move(item.id)]
        related = [item for item in permanent if self._is_related(item.resource, resource)]
        entries = [entry for item in related for entry in item.entries]
        scores = {node: [entry.score for entry in entries if entry.node.name == node] for node in self._list_nodes(on)}
        totals = {node: format_score(reduce(add, values)) for node, values in scores.items() if values}
        findings = (
            self._report(matches_value(total, score), "location", resource=resource, node=node, score=total)
            for node, total in totals.items()
        )
        yield _choose(findings, self._report(False, "no_location", resource=resource, nodes=", ".join(scores)))

    def check_colocation(
        self, resource: str, primary: str, score: Any = "INFINITY", primary_role: str | None = None
    ) -> Iterator[ConditionResult]:
        """Check that a colocation constraint or a group places a resource relative to a primary resource."""
        findings = []
        expected = {"score": score, "with-rsc-role": primary_role}
        # There are three ways to meet the condition. The first is a direct constraint.
        for item in self._cluster.colocations:
            if self._is_related(item.dependent, resource) and self._is_related(item.primary, primary):
                role = "Started" if item.primary_role is Role.UNKNOWN else item.primary_role.text
                actual = {"score": format_score(item.score), "with-rsc-role": role}
                key = "colocation" if item.score >= 0 else "anti_colocation"
                found = self._report(True, key, name=item.id, resource=resource, primary=primary, score=actual["score"])
                findings.append(_combine([*self._compare(actual, expected, item.id), found]))
        # The second is a group that has both resources.
        for group in self._list_groups(primary, resource):
            if not group.colocated:
                continue
            actual = {"score": "INFINITY", "with-rsc-role": "Started"}
            found = self._report(True, "group_colocation", name=group.id, resource=resource, primary=primary)
            findings.append(_combine([*self._compare(actual, expected, group.id), found]))
        # The third is a chain of mandatory colocations through other resources.
        if primary_role is None and matches_value("INFINITY", score):
            links = (
                (item.primary, item.dependent)
                for item in self._cluster.colocations
                if item.score >= INFINITY and item.dependent_role is not Role.PROMOTED
            )
            if self._is_chained(primary, resource, links, "colocated"):
                findings.append(self._report(True, "chained_colocation", resource=resource, primary=primary))
        yield _choose(findings, self._report(False, "no_colocation", resource=resource, primary=primary))

    def check_order(
        self, first: str, then: str, kind: Any = "Mandatory", first_action: Any = "start", then_action: Any = "start"
    ) -> Iterator[ConditionResult]:
        """Check that an ordering constraint, a resource set, or a group orders two resources."""
        findings = []
        expected = {"first-action": first_action, "then-action": then_action, "kind": kind}
        # There are three ways to meet the condition. The first is a direct constraint or a resource set.
        for element in self._cluster.cib.constraints.all("rsc_order"):
            for (before, before_action), (after, after_action) in iter_ordered_pairs(element):
                earlier, later = self._list_resources(before), self._list_resources(after)
                if earlier and later and self._is_related(earlier[0], first) and self._is_related(later[0], then):
                    actual = {"first-action": before_action, "then-action": after_action}
                    actual["kind"] = read_order_kind(element)
                    found = self._report(True, "order", name=element.id, first=first, then=then)
                    findings.append(_combine([*self._compare(actual, expected, element.id), found]))
        # The second is a group that has both resources.
        for group in self._list_groups(first, then):
            if not group.ordered:
                continue
            actual = {"first-action": "start", "then-action": "start", "kind": "Mandatory"}
            found = self._report(True, "group_order", name=group.id, first=first, then=then)
            findings.append(_combine([*self._compare(actual, expected, group.id), found]))
        # The third is a chain of mandatory start orders through other resources.
        if matches_value("Mandatory", kind) and matches_value("start", first_action) and then_action == "start":
            if self._is_chained(first, then, self._iter_mandatory_starts(), "ordered"):
                findings.append(self._report(True, "chained_order", first=first, then=then))
        yield _choose(findings, self._report(False, "no_order", first=first, then=then))

    def _iter_mandatory_starts(self) -> Iterator[tuple[Resource, Resource]]:
        """Yield each pair of resources of which a constraint requires the first to start before the second."""
        for element in self._cluster.cib.constraints.all("rsc_order"):
            for (before, before_action), (after, after_action) in iter_ordered_pairs(element):
                if read_order_kind(element) == "Mandatory" and before_action == after_action == "start":
                    yield from product(self._list_resources(before), self._list_resources(after))

    def _is_chained(self, first: str, then: str, links: Iterable[tuple[Resource, Resource]], option: str) -> bool:
        """Return whether `links`, and the groups that have the attribute `option`, lead from `first` to `then`."""
        pairs = list(links)
        for group in self._list_resources():
            if isinstance(group, Group) and getattr(group, option):
                pairs += pairwise(group.children)
        edges = set()
        for earlier, later in pairs:
            for before, after in product(earlier.leaves(), later.leaves()):
                edges.add((before.configured_id, after.configured_id))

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
        groups = (each for each in self._list_resources("") if isinstance(each, Group))
        return [
            group
            for group in groups
            if (first, then) in combinations([member.configured_id for member in group.children], 2)
        ]

    def check_constraints(
        self, type: str, ids: Iterable[str] = (), attributes: Table = _EMPTY, count: Any = None
    ) -> Iterator[ConditionResult]:
        """Count the constraints of a type that mention all `ids` and have the attributes, possibly in a rule."""
        names = [
            constraint.id
            for constraint in queries.list_constraints(self._session, f"rsc_{type}", *ids)
            if any(_combine(self._compare(part.attributes, attributes)).met for part in constraint.walk())
        ]
        met = names if count is None else matches_value(str(len(names)), count)
        yield self._report(met, "constraints" if names else "no_constraints", type=type, names=", ".join(names))

    def check_cli_constraint(self, kind: str, /) -> Iterator[ConditionResult]:
        """Check that a move has left a constraint of the kind "ban", "prefer", or "any"."""
        prefix = {"any": "cli-", "ban": BAN_PREFIX, "prefer": PREFERENCE_PREFIX}[kind]
        locations = queries.list_constraints(self._session, "rsc_location")
        names = [each.id for each in locations if is_from_move(each.id) and each.id.startswith(prefix)]
        yield self._report(names, "constraint" if names else "no_constraint", name=names[0] if names else prefix)

    def check_property(self, /, **values: Any) -> Iterator[ConditionResult]:
        """Check cluster properties."""
        actual = self._cluster.options.values
        expected = {properties.find_effective_name(actual, name): wanted for name, wanted in values.items()}
        yield from self._compare(actual, expected, kind="cluster")

    def check_resource_defaults(self, /, **values: Any) -> Iterator[ConditionResult]:
        """Check resource defaults."""
        actual = unpack_nvpairs(self._cluster.cib.rsc_defaults, "meta_attributes", self._cluster.rules)
        yield from self._compare(actual, values, "rsc_defaults", "meta")

    def check_operation_defaults(self, /, **values: Any) -> Iterator[ConditionResult]:
        """Check operation defaults."""
        actual = unpack_nvpairs(self._cluster.cib.op_defaults, "meta_attributes", self._cluster.rules)
        yield from self._compare(actual, values, "op_defaults")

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
            yield from self._compare(known.attributes if known else {}, attributes, node)
            yield from self._compare(known.capacity if known else {}, utilization, node)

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
            yield from self._compare(actual, {"Expected votes": expected_votes, "Total votes": total_votes}, node)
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
                if wanted is not None:
                    # The exit status 0 means yes.
                    actual = not Sandbox(self._session.world).run(node, f"systemctl is-{state} {name}").exit
                    yield self._report(actual == wanted, state if actual else negation, name=name, node=node)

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
        """Check the exit status and the output of a command, which runs on a copy of each node."""
        for node in self._list_nodes(on):
            result = Sandbox(self._session.world).run(node, run)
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
        yield self._report(node in self._list_nodes(by), "served" if node else "not_served", address=address, node=node)

    def check_can_be_fenced(self, on: Nodes, /) -> Iterator[ConditionResult]:
        """Check on a copy that isolating each node gets it fenced."""
        for node in self._list_nodes(on):
            met = queries.can_be_fenced(self._session.world, node)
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
        for event, before, after in injections:
            inputs = tuple(entry.to_json() for entry in after.inputs)
            # The inputs before this index lead up to the fault, and the others inject it.
            start = len(before.inputs)
            is_survived = error is None or error.step is not after
            self.trials.append(FaultTrial(event.describe(self._lang), inputs[start:], is_survived, inputs[:start]))
        if error:
            yield ConditionResult(False, error.describe(self._lang), error.list_inputs())
        else:
            yield ConditionResult(True)

    def check_check(self, name: str, **arguments: Any) -> Iterator[ConditionResult]:
        """Run one of the named checks, which are written in Python."""
        yield ConditionResult(CHECKS[name](self._session, **arguments))

    # History since the step or task began

    def check_ran(
        self, pattern: str = "", on: Nodes = "", status: Any = 0, output: str = "", before: str = ""
    ) -> Iterator[ConditionResult]:
        """Check that the learner ran a matching command, optionally before the primitive `before` first started."""

        def is_match(step: Step) -> bool:
            action = step.input.action
            if not isinstance(action, RunAction):
                return False
            if on and action.node not in self._list_nodes(on):
                return False
            command = " ".join([action.line, *map(str, action.typed or ())])
            if not re.search(pattern, command) or not matches_value(str(step.result.exit), status):
                return False
            return bool(re.search(output, step.result.stdout + step.result.stderr, re.MULTILINE))

        # Only the steps up to and including the one in which `before` starts count.
        steps = []
        for step in self._session.history:
            steps.append(step)
            operations = (record for record in step.records if isinstance(record, OperationStartRecord))
            if any((record.resource, record.operation) == (before, "start") for record in operations):
                break
        met = any(map(is_match, steps))
        yield self._report(met, "ran" if met else "not_run")

    def check_answer(self, match: str | list[str], last: bool = False) -> Iterator[ConditionResult]:
        """Check that the answer has the time and the groups of a match in the journals of the initial cluster."""
        expected = log_answers.find_answer(self._session.replay.initial_world, match, last)
        given = log_answers.read_answer(self._session.history)
        if not given:
            yield self._report(False, "no_answer")
        elif expected.matches(given):
            yield self._report(True, "answer")
        else:
            yield self._report(False, "wrong_answer")

    def check_event(self, kind: str, **details: Any) -> Iterator[ConditionResult]:
        """Check that an event of a kind, such as "monitor-failed", has occurred with these attributes.

        A kernel crash or a hardware failure also counts as a power loss, because the cluster cannot tell them apart.
        """
        records = [record for step in self._session.history for record in step.records if record.kind == kind]
        faults = [record for record in records if isinstance(record, FaultRecord)]
        records += [replace(record, fault="power-off") for record in faults if record.fault in ("crash", "broken")]
        met = any(all(getattr(record, name) == value for name, value in details.items()) for record in records)
        if met:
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

    def check_duplicated(self, resource: str) -> Iterator[ConditionResult]:
        """Check that a primitive was active on several nodes at once after any input."""
        met = queries.was_multiple_active(self._session, resource)
        yield self._report(met, "duplicated" if met else "not_duplicated", resource=resource)

    def check_interrupted(self, resources: list[str], /) -> Iterator[ConditionResult]:
        """Check that the cluster has stopped one of the primitives."""
        records = (record for step in self._session.history for record in step.records)
        for record in records:
            if isinstance(record, OperationStartRecord) and record.operation == "stop" and record.resource in resources:
                yield self._report(True, "interrupted", resource=record.resource, node=record.node)
                return
        yield self._report(False, "not_interrupted")

    def check_downtime(self, max: float) -> Iterator[ConditionResult]:
        """Check that the website was down for at most `max` seconds."""
        seconds = queries.measure_downtime(self._session)
        yield self._report(float(format_seconds(seconds)) <= max, "downtime", seconds=format_seconds(seconds))

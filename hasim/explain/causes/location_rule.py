"""Identification of the node attribute that makes a location rule match."""

import re
from collections.abc import Iterator
from dataclasses import replace
from functools import partial

from hasim.core.cib import Element
from hasim.core.cib.rule import evaluate_rule
from hasim.core.cib.score import parse_score
from hasim.core.node import Node
from hasim.core.resource import Primitive
from hasim.core.scheduler.resource_attributes import get_parameters
from hasim.core.scheduler.working_set import WorkingSet
from hasim.explain.cause import Cause
from hasim.explain.mistakes.resources import get_ping_attribute
from hasim.explain.remedies import changes, cib_edits
from hasim.explain.remedies.candidates import list_lineage_ids
from hasim.explain.runtime_facts import NO_FACTS, RuntimeFacts
from hasim.explain.scheduling.what_if import CibEdit
from hasim.simulator.stack.agents.node_attributes import (
    BUILT_IN_ATTRIBUTES,
    PING_AGENTS,
    iter_published_attributes,
    iter_tested_attributes,
)

_MEASURED_ATTRIBUTE = re.compile(r"(?<![a-z])ping|^#health")


def blame_attribute(
    cluster: WorkingSet, constraint: Element, rule: Element | None, node: Node, facts: RuntimeFacts
) -> Cause | None:
    """Return a cause that names the node attribute that makes a constraint's rule match, or None.

    The cases, in order: the attribute is unset, it is wrongly compared as a string, it is an ordinary attribute, or a
    ping resource has set it.
    """
    deciding = find_deciding_attribute(cluster, rule, node)
    if deciding is None:
        return None
    name, value, alternative = deciding  # With the alternative value, the rule would no longer match.
    edit = partial(cib_edits.override_node_attribute, node=node.name, name=name, value=alternative)
    fixes = _suggest_value(cluster, node, name, alternative)
    if value is None:
        cause = _blame_unset_attribute(cluster, constraint, name, node, edit, facts)
        return replace(cause, remedies=fixes) if cause.key == "attribute-unset" else cause

    fields = {"name": name, "id": constraint.id, "value": value}
    limit = _find_misordered_limit(rule, name, value)
    if limit:
        fields["limit"] = limit
        return Cause("attribute-string", fields, edit, (node.name,), elements=(constraint.id,))

    cause = Cause("attribute", fields, edit, (node.name,), fixes, elements=(constraint.id,))
    ping_resource = None if facts.is_status_assumed else _find_ping_resource(cluster, name, node)
    if ping_resource is None:
        return cause
    return _blame_ping(cause, ping_resource, constraint, node, facts)


def _blame_ping(cause: Cause, writer: Primitive, constraint: Element, node: Node, facts: RuntimeFacts) -> Cause:
    """Refine the cause for an attribute with the result of the ping resource `writer`, which has set it."""
    host_list = get_parameters(writer).get("host_list", "")
    fields = {**cause.fields, "writer": writer.configured_id, "hosts": host_list}
    key, lost_hosts = _diagnose_ping(writer.cluster, fields["name"], fields["value"], node, host_list.split(), facts)
    fixes = cause.remedies
    if key in ("no-hosts", "reachable"):  # The host_list is empty, or the rule bans a node that is connected.
        fixes = ()
    elif key in ("unreachable", "unreachable.some"):
        reconnect = changes.advise("reconnect", {"node": node.name, "hosts": " ".join(lost_hosts)}, cause.edit)
        fixes = (reconnect, *fixes)
    return replace(cause, key=key, fields=fields, remedies=fixes, elements=(constraint.id, writer.configured_id))


def _suggest_value(cluster: WorkingSet, node: Node, name: str, value: str | None) -> tuple[changes.RemedyChange, ...]:
    """Suggest setting a node attribute, unless that would fake what an agent measures."""
    if value is None:
        return ()
    is_permanent = name in node.permanent and name not in node.transient
    is_published = any(item.name == name for item in iter_published_attributes(cluster.cib))
    # A rule about connectivity or health needs its agent, even if none is configured yet.
    is_measured = is_published or _MEASURED_ATTRIBUTE.search(name)
    if not is_permanent and is_measured:
        return ()
    # Keep the attribute transient if it already is on some node.
    if not is_permanent and any(name in other.transient for other in cluster.nodes):
        return (changes.set_transient_attribute(node.name, name, value),)
    return (changes.set_node_attribute(node.name, name, value),)


def _blame_unset_attribute(
    cluster: WorkingSet, constraint: Element, name: str, node: Node, edit: CibEdit, facts: RuntimeFacts
) -> Cause:
    """Return the cause for a rule that matches because a node lacks an attribute.

    The "writer" is the ping resource that should set it. "attribute-unwritten" means that the cluster does not report
    the writer as running on the node.
    """
    if name in facts.unknown_attributes:
        return blame_unknown_attribute(name, constraint.id, node, edit, facts)
    key, details = _diagnose_unset_attribute(cluster, name, node, facts)
    # The attribute may be set on the node without having reached this CIB.
    is_apart = facts.missing_nodes.get(node.name) in ("network", "joining")
    is_writer_running = key == "attribute-unwritten" and node.name in facts.running.get(details["writer"], ())
    if is_apart or is_writer_running:
        key = "attribute-unreported"
        details = {}
    fields = {"name": name, "id": constraint.id, **details}
    return Cause(key, fields, edit, (node.name,), elements=(constraint.id, details.get("writer", "")))


def _diagnose_ping(
    cluster: WorkingSet, name: str, value: str, node: Node, hosts: list[str], facts: RuntimeFacts
) -> tuple[str, list[str]]:
    """Return the message key for an attribute that a ping resource has set, and the hosts that may be unreachable.

    `value` is the number of hosts that answered the last ping, times a multiplier. It is healthy if all of them did. In
    a simulation, it is compared with the hosts that answer now.
    """
    if not hosts and value == "0":
        return "no-hosts", []
    published = iter_published_attributes(cluster.cib)
    is_healthy = any(item.name == name and value == item.healthy and value != item.disconnected for item in published)
    if facts.can_reach is None:  # Only the value tells what the last ping found.
        if is_healthy:
            return "reachable", []
        key = "unreachable.some" if parse_score(value) else "unreachable"
        return key, hosts
    lost = [host for host in hosts if not facts.can_reach(node.name, host)]
    if hosts and not lost:  # All hosts answer now.
        key = "reachable" if is_healthy else "attribute-stale"
    elif is_healthy or not hosts:  # Lost hosts do not explain the value.
        key = "attribute"
    elif len(lost) < len(hosts):
        key = "unreachable.some"
    else:
        key = "unreachable"
    return key, lost


def _find_misordered_limit(rule: Element | None, name: str, value: str) -> str:
    """Return the number with which a rule compares an attribute as a string, if that reverses their order, or ""."""
    if rule is None or not value.isdecimal():
        return ""
    for expression in rule.walk():
        is_string_test = expression.get("attribute") == name and expression.get("type") == "string"
        if not is_string_test or expression.get("operation") not in ("lt", "lte", "gt", "gte"):
            continue
        limit = expression.get("value") or ""
        if limit.isdecimal() and (value < limit) != (int(value) < int(limit)):  # For example, "1000" < "500".
            return limit
    return ""


def _diagnose_unset_attribute(
    cluster: WorkingSet, name: str, node: Node, facts: RuntimeFacts
) -> tuple[str, dict[str, str]]:
    """Return the message key and fields for a missing attribute, naming the ping resource that should set it."""
    writers = {get_ping_attribute(leaf): leaf for leaf in cluster.leaves() if leaf.type in PING_AGENTS}
    # A ping resource would set the attribute, but does not run on this node.
    if name in writers and _find_ping_resource(cluster, name, node) is None:
        # A past decision has only its CIB, which cannot tell whether the resource runs until it has been probed.
        if facts is NO_FACTS and node not in writers[name].top.known_on:
            return "attribute-unreported", {}
        return "attribute-unwritten", {"writer": writers[name].configured_id}
    # A ping resource sets an attribute that no rule tests, so the names may have been meant to match.
    tested: set[str] = set()
    for constraint in cluster.cib.constraints.children:
        tested.update(iter_tested_attributes(constraint))
    untested = [attribute for attribute in writers if attribute not in tested]
    if untested and not any(name in other.attributes for other in cluster.nodes):
        written = untested[0]
        return "attribute-misnamed", {"writer": writers[written].configured_id, "written": written}
    return "attribute-unset", {}


def blame_unknown_attribute(name: str, constraint: str, node: Node, edit: CibEdit, facts: RuntimeFacts) -> Cause:
    """Return the cause for a rule that reads an attribute whose real value is unknown."""
    key = "unknown-attribute.no-status" if facts.is_status_assumed else "unknown-attribute.stub"
    return Cause(key, {"name": name}, edit, (node.name,), elements=(constraint,))


def find_unknown_attribute(
    cluster: WorkingSet, leaf: Primitive, node: Node, facts: RuntimeFacts
) -> tuple[str, str] | None:
    """Return (attribute, constraint id) if a location rule of the resource reads an attribute of unknown value."""
    ids = list_lineage_ids(leaf)
    for constraint in cluster.cib.constraints.all("rsc_location"):
        # A constraint names a resource in its rsc attribute, or by the id of a resource_ref in a set.
        names_resource = any((element.get("rsc") or element.id) in ids for element in constraint.walk())
        if not names_resource:
            continue
        for name in iter_tested_attributes(constraint):
            if name in facts.unknown_attributes and name not in node.attributes:
                return name, constraint.id
    return None


def _find_ping_resource(cluster: WorkingSet, name: str, node: Node) -> Primitive | None:
    """Return the ping resource that sets an attribute on a node, if any."""
    for leaf in cluster.leaves():
        if leaf.type in PING_AGENTS and node in leaf.active_on and get_ping_attribute(leaf) == name:
            return leaf
    return None


def find_deciding_attribute(
    cluster: WorkingSet, rule: Element | None, node: Node
) -> tuple[str, str | None, str | None] | None:
    """Find the node attribute that determines whether a rule matches.

    Return its name, its value, and a value for which the rule would not match, or None if there is no such attribute. A
    value of None means unset. A rule's ``score-attribute`` always qualifies.

    For example, the rule ``pingd lt 1`` on a node with pingd=0 gives ("pingd", "0", "2").
    """
    resolved = cluster.rules.references.resolve(rule) if rule is not None else None
    if resolved is None:
        return None
    score_attribute = resolved.get("score-attribute")
    if score_attribute and resolved.get("score") is None:
        return score_attribute, node.attributes.get(score_attribute), "0"
    # Change one attribute at a time until the rule no longer matches.
    context = replace(cluster.rules, groups=())  # No capture groups of an rsc-pattern apply.
    for name, value in _iter_alternative_values(resolved):
        attributes = {key: text for key, text in node.attributes.items() if key != name}
        if value is not None:
            attributes[name] = value
        current = node.attributes.get(name)
        if current != value and not evaluate_rule(resolved, context.for_node(attributes)):
            return name, current, value
    return None


def _iter_alternative_values(rule: Element) -> Iterator[tuple[str, str | None]]:
    """Yield (attribute, value) pairs that may change the result of a rule. A value of None means unset."""
    # Comparisons such as "pingd lt 1" come before tests without a value, such as "not_defined pingd".
    for expression in sorted(rule.walk(), key=lambda each: each.get("value") is None):
        name = expression.get("attribute")
        value = expression.get("value") or ""
        if expression.tag != "expression" or not name or name in BUILT_IN_ATTRIBUTES:
            continue
        # A number and its two neighbors cover both sides of any comparison.
        if value.removeprefix("-").isdecimal():
            for step in (1, 0, -1):
                yield name, str(int(value) + step)
        # An equal value, zero, no value, and a different value.
        for text in (value or "1", "0", None, f"not-{value}"):
            yield name, text

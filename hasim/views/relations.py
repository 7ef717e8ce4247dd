"""The edges of the placement plot: what runs where, and the constraints that hold it there."""

from __future__ import annotations

from collections import deque
from collections.abc import Iterator
from typing import Any, Final, NamedTuple

from hasim.cib import INFINITY, CibError, Unsupported
from hasim.cluster.status.cluster_status import read_cib_status
from hasim.i18n import translate
from hasim.views.cluster import ClusterView
from hasim.views.constraints import iter_constraints
from hasim.views.session_protocol import SchedulerInput

RESOURCE_RELATIONS: Final = ("order", "colocation", "apart")
"""The kinds of relations whose target is a resource. All others point to a node."""
_Constraints = list[tuple[str, str | None, dict[str, Any]]]
_RECENT: Final[deque[tuple[object, _Constraints]]] = deque(maxlen=8)


class Relation(NamedTuple):
    """An edge from a primitive.

    `kind` is an instance state, "promoted", "ban", "threshold", "prefers", "avoids" or one of `RESOURCE_RELATIONS`.
    `labels` are ordered from long to short.
    """

    source: str
    target: str
    kind: str
    labels: tuple[str, ...]


def list_relations(view: ClusterView, lang: str) -> tuple[Relation, ...]:
    """Return the instances, the reached migration thresholds and the constraints of a view."""
    relations = []
    for instance in view.instances:
        resource, node = instance.resource, instance.node.name
        kind: str = (
            "promoted" if instance.state == "running" and instance.role in ("Promoted", "Master") else instance.state
        )
        key = f"caption.pending.{resource.pending[node]}" if kind == "pending" else f"placement.edge.{kind}"
        relations.append(Relation(resource.id, node, kind, (translate(key, lang),)))
    for resource in view.resources:
        for kind, nodes in (
            ("ban", list(resource.banned)),
            ("threshold", [node for node in resource.fail_counts if resource.has_reached_threshold(node)]),
        ):
            relations += [Relation(resource.id, at, kind, (translate(f"placement.edge.{kind}", lang),)) for at in nodes]
    relations += _convert_constraints(view, lang)
    return tuple(dict.fromkeys(relations))


def _convert_constraints(view: ClusterView, lang: str) -> Iterator[Relation]:
    """Attach the constraints of groups and clones to their members."""
    if (current := view.scheduler_input) is None:
        return
    members: dict[str | None, list[str]] = {}
    for resource in view.resources:
        for name in (resource.id, *resource.parents):
            members.setdefault(name, []).append(resource.id)
    # A rule such as "not_defined pingd" matches a node that cannot run resources anyway, but is not the cause.
    states = read_cib_status(current.cib, current.now, current.timezone).nodes
    usable = {
        node.name
        for node in view.nodes
        if node.state == states.get(node.name) == "online" and node.quorate is not False
    }
    for source, target, data in _read_constraints(current):
        sources, score = members.get(source), data.get("score") or 0
        if not sources or target is None or (data.get("rule") and target not in usable):
            continue
        value = ("+" if score > 0 else "−") + ("∞" if abs(score) >= INFINITY else str(abs(score)))
        if data["kind"] == "location" and score:
            if score <= -INFINITY and data["role"] in (None, "Started"):
                keys = ("rule", "ban") if data["rule"] else ("ban",)
                words = tuple(translate(f"placement.edge.{key}", lang) for key in keys)
                yield from (Relation(name, target, "ban", words) for name in sources)
                continue
            kind = "prefers" if score > 0 else "avoids"
            word = translate(f"placement.edge.{kind}", lang) if data["role"] in (None, "Started") else data["role"]
            yield Relation(sources[0], target, kind, (f"{word} {value}", value))
        elif data["kind"] == "order" and target in members:
            yield Relation(sources[-1], members[target][0], "order", (translate("placement.edge.order", lang),))
        elif data["kind"] == "colocation" and target in members and score and not data["implicit"]:
            kind = "colocation" if score > 0 else "apart"
            word = translate(f"placement.edge.{kind}", lang)
            labels = (word,) if abs(score) >= INFINITY else (f"{word} {value}", value)
            yield Relation(sources[0], members[target][0], kind, labels)


def _read_constraints(source: SchedulerInput) -> _Constraints:
    """Evaluate the constraints. Between the events of a step, usually nothing changes that they depend on."""
    configuration, tags = source.cib.configuration, {element.tag for element in source.cib.constraints.walk()}
    inputs = (
        [section for section in configuration.children if section.tag != "nodes"],
        [node.get("uname") for node in source.cib.nodes.children],
        "rule" in tags and read_cib_status(source.cib, source.now, source.timezone).attributes,
        "date_expression" in tags and source.now,
    )
    for cached, constraints in tuple(_RECENT):
        if cached == inputs:
            return constraints
    try:
        constraints = list(iter_constraints(source.cib, source.decision.cluster))
    except (CibError, Unsupported):  # The placement is still known.
        constraints = []
    _RECENT.append((inputs, constraints))
    return constraints

"""Property-based tests for scheduler invariants."""

import os
import subprocess
import sys
import tempfile
from pathlib import Path

import pytest
from hypothesis import assume, given
from hypothesis import strategies as st

from hasim.core.cib import Cib, Element
from hasim.core.resource import Clone, Primitive
from hasim.core.roles import Role
from hasim.core.scheduler import Decision, GraphAction, schedule
from hasim.simulator.tools.pacemaker.crm_simulate.graph_output import render_transition_xml
from tests.support import ROOT
from tests.support.cib_strategies import NOW, ClusterFeatures, clusters, make_settings
from tests.support.scheduler_oracle import run_simulated

pytestmark = pytest.mark.slow

HEALTHY = ClusterFeatures(failures=False, node_states=False, meta=False, options=False, fencing=False)
"""The generator features for a cluster without failures or manual intervention."""


def format_decision(decision: Decision) -> str:
    """Return the scores, graph, and summary of a decision as text."""
    scores = "\n".join(record.text() for record in decision.scores)
    return f"{scores}\n{render_transition_xml(decision.graph)}\n{decision.summary}"


def get_placement(decision: Decision) -> dict[str, tuple[str, Role]]:
    """Return the assigned node and next role of each instance."""
    return {
        leaf.id: (leaf.assigned.name if leaf.assigned else "", leaf.next_role) for leaf in decision.cluster.leaves()
    }


@make_settings(120)
@given(clusters())
def test_decision_is_repeatable_and_survives_serialization(cib: Cib) -> None:
    expected = format_decision(schedule(cib, NOW))
    assert format_decision(schedule(cib, NOW)) == expected
    assert format_decision(schedule(Cib.parse(cib.text()), NOW)) == expected


def test_decision_is_independent_of_hash_seed(tmp_path: Path) -> None:
    @make_settings(12)
    @given(clusters())
    def write(cib: Cib) -> None:
        (tmp_path / f"{len(list(tmp_path.iterdir()))}.xml").write_text(cib.text(), encoding="utf-8")

    write()
    code = (
        "import sys; from hasim.cli import main\n"
        "for path in sys.argv[1:]: main(['crm_simulate', '-S', '-s', '-x', path, '-G', path + '.graph'])\n"
        "for path in sys.argv[1:]: print(open(path + '.graph').read())"
    )
    paths = sorted(str(path) for path in tmp_path.glob("*.xml"))
    output = {
        subprocess.run(
            [sys.executable, "-c", code, *paths],
            capture_output=True,
            check=True,
            cwd=ROOT,
            env={**os.environ, "PYTHONHASHSEED": seed, "TZ": "UTC"},
        ).stdout
        for seed in ("0", "1", "4711")
    }
    assert len(output) == 1
    assert b"transition_graph" in output.pop()


@make_settings(120)
@given(clusters())
def test_renaming_nodes_preserves_placement(cib: Cib) -> None:
    """The new names sort in the same order, because that order breaks ties."""
    names = {node.get("uname", "") or "": f"host-{node.id}" for node in cib.nodes.children}
    renamed = Cib(_rename_nodes(cib.root, names))
    expected = {id: (names.get(node, ""), role) for id, (node, role) in get_placement(schedule(cib, NOW)).items()}
    assert expected == get_placement(schedule(renamed, NOW))


def _rename_nodes(element: Element, names: dict[str, str]) -> Element:
    changes: dict[str, str | None] = {
        name: names[value]
        for name, value in element.attributes.items()
        if name in ("uname", "node", "on_node", "value") and value in names
    }
    return element.with_attributes(changes).with_children(_rename_nodes(child, names) for child in element.children)


@make_settings(120)
@given(clusters(ClusterFeatures(options=False, meta=False)))
def test_unrelated_resource_changes_no_scores(cib: Cib) -> None:
    """Without priorities, a resource that is appended last is placed after all others."""
    last = Element("primitive", {"id": "zzz", "class": "ocf", "provider": "pacemaker", "type": "Dummy"})
    more = cib.with_section(cib.resources.with_child(last))
    before, after = schedule(cib, NOW), schedule(more, NOW)
    assert [record.text() for record in before.scores] == [
        record.text() for record in after.scores if record.resource != "zzz"
    ]
    found = get_placement(after)
    found.pop("zzz")
    assert found == get_placement(before)


@make_settings(120)
@given(clusters(HEALTHY))
def test_mandatory_order_constraints_are_respected(cib: Cib) -> None:
    decision = schedule(cib, NOW)
    graph = {action.id: synapse for synapse in decision.graph.synapses for action in synapse.actions}
    for constraint in cib.constraints.all("rsc_order"):
        if constraint.get("kind", "Mandatory") == "Mandatory" and constraint.get("then-action", "start") == "start":
            firsts = _list_starts(decision, constraint.get("first", "") or "")
            thens = _list_starts(decision, constraint.get("then", "") or "")
            if firsts and not _has_interleave(cib):
                for then in thens:
                    reached = _find_predecessors(then.id, graph)
                    assert all(first.id in reached for first in firsts), (constraint, cib.text())


def _list_starts(decision: Decision, resource: str) -> list[GraphAction]:
    """Return the start actions of all primitives in `resource`."""
    parts = {leaf.id for leaf in decision.cluster.leaves() if resource in _find_ancestor_ids(leaf)}
    keys = {f"{part}_start_0" for part in parts}
    return [
        action
        for action in decision.graph.actions.values()
        if action.internal_operation_key in keys or (action.operation_key in keys and not action.internal_operation_key)
    ]


def _find_ancestor_ids(leaf: Primitive) -> set[str]:
    found, resource = {leaf.id}, leaf.parent
    while resource is not None:
        found.add(resource.id)
        resource = resource.parent
    return found


def _has_interleave(cib: Cib) -> bool:
    return any(pair.get("name") == "interleave" for pair in cib.resources.walk())


def _find_predecessors(action: int, graph: dict[int, object]) -> set[int]:
    """Return the IDs of all transitive predecessors of an action."""
    found: set[int] = set()
    waiting = [action]
    while waiting:
        for number in getattr(graph.get(waiting.pop()), "inputs", ()):
            if number not in found:
                found.add(number)
                waiting.append(number)
    return found


@make_settings(120)
@given(clusters(ClusterFeatures(meta=False, options=False)))
def test_resources_are_not_placed_on_banned_nodes(cib: Cib) -> None:
    decision = schedule(cib, NOW)
    for leaf in decision.cluster.leaves():
        if leaf.assigned is not None and leaf.managed and not leaf.blocked:
            assert leaf.assigned.available, (leaf.id, cib.text())
            for constraint in cib.constraints.all("rsc_location"):
                if constraint.get("score") == "-INFINITY" and constraint.get("rsc") in _find_ancestor_ids(leaf):
                    assert constraint.get("node") != leaf.assigned.name, (leaf.id, cib.text())


@make_settings(120)
@given(clusters(ClusterFeatures(meta=False)))
def test_clones_respect_instance_limits(cib: Cib) -> None:
    decision = schedule(cib, NOW)
    for clone in decision.cluster.resources:
        if isinstance(clone, Clone):
            leaves = [leaf for leaf in clone.leaves() if leaf.assigned and leaf.managed and not leaf.blocked]
            for primitive in {leaf.element.id for leaf in leaves}:
                placed = [leaf for leaf in leaves if leaf.element.id == primitive]
                assert len(placed) <= clone.clone_max, cib.text()
                for node in {leaf.assigned for leaf in placed}:
                    here = sum(leaf.assigned is node for leaf in placed)
                    assert here <= clone.clone_node_max, cib.text()


@make_settings(120)
@given(st.data())
def test_executed_transition_leaves_no_actions(data: st.DataObject) -> None:
    """After a transition completes without failures, the next transition is empty."""
    cib = data.draw(
        clusters(ClusterFeatures(failures=False, node_states=False, meta=False, options=False, fencing=False))
    )
    settled = _execute_transition(_execute_transition(cib))
    assume(settled is not None)
    assert settled is not None
    assert schedule(settled, NOW).graph.synapses == (), cib.text()


def _execute_transition(cib: Cib | None) -> Cib | None:
    """Return the CIB after executing its transition, or None if the transition cannot complete."""
    if cib is None:
        return None
    folder = Path(tempfile.gettempdir())
    before, after = folder / f"hasim-{os.getpid()}.xml", folder / f"hasim-{os.getpid()}-after.xml"
    before.write_text(cib.text(), encoding="utf-8")
    run = run_simulated(["crm_simulate", "-x", str(before), "-S", "-O", str(after)])
    found = Cib.parse(after.read_text(encoding="utf-8")) if run.exit == 0 else None
    before.unlink()
    after.unlink(missing_ok=True)
    return found

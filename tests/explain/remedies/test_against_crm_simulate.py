"""Tests that the real ``crm_simulate`` places a resource on the requested node after a remedy is applied."""

import random
from pathlib import Path

import pytest
from hypothesis import given
from hypothesis import strategies as st

from hasim.core.cib import Cib, Unsupported
from hasim.core.roles import Role
from hasim.core.scheduler import schedule, unpack_cluster
from hasim.explain.advice.propose_route import RouteProposer
from hasim.explain.remedies import RemedyChange
from hasim.explain.remedies.changes import combine_edits
from hasim.explain.runtime_facts import NO_FACTS
from hasim.explain.scheduling.what_if import WhatIfScheduler
from tests.explain.remedies.oracle import simulate_placement
from tests.support import require_program
from tests.support.cib_strategies import NOW, ClusterFeatures, clusters, make_settings
from tests.support.conformance import SUITE, list_cases
from tests.support.known_differences import find_unexplained_differences
from tests.support.scheduler_oracle import query_real, query_simulated

SAMPLE = 5
"""The sampling interval: one in this many regression cases is tested."""


@pytest.fixture(scope="module")
def simulator() -> str:
    return require_program("crm_simulate")


def list_targets(cib: Cib, now: int) -> tuple[list[str], list[str]]:
    """Return the configured primitives outside bundles, and the cluster nodes."""
    cluster = unpack_cluster(cib, now)
    primitives = {leaf.configured_id for leaf in cluster.leaves() if not leaf.removed and leaf.bundle is None}
    configured = [name for name in primitives if cib.by_id(name) is not None]  # A guest's connection is implicit.
    return sorted(configured), [node.name for node in cluster.nodes if not node.is_remote]


def predict_placement(cib: Cib, now: int) -> dict[str, set[str]]:
    """Return the nodes that hasim assigns to each primitive."""
    placement: dict[str, set[str]] = {}
    for leaf in schedule(cib, now).cluster.leaves():
        if leaf.assigned is not None and leaf.next_role is not Role.STOPPED:
            placement.setdefault(leaf.configured_id, set()).add(leaf.assigned.name)
    return placement


def list_routes(cib: Cib, now: int, resource: str, node: str) -> list[list[RemedyChange]]:
    """Return the steps before any clearing of each route with which hasim plans to start a resource on a node."""
    scheduler = WhatIfScheduler(cib, now)
    proposer = RouteProposer(scheduler, resource, node, NO_FACTS, "en")
    routes = [] if proposer.is_satisfied else proposer.propose_routes()
    steps = ([change for change in route.changes if change.key != "clear"] for route in routes)
    edited = ((each, WhatIfScheduler(combine_edits(each)(cib), now)) for each in steps)
    return [each for each, after in edited if RouteProposer(after, resource, node, NO_FACTS, "en").is_satisfied]


def has_only_known_differences(simulator: str, path: Path) -> bool:
    """Return whether the real program, which may be older, differs only in known ways."""
    theirs, mine = query_real(simulator, path), query_simulated(path)
    return theirs is None or (
        theirs != mine and find_unexplained_differences(Cib.parse(path.read_text(encoding="utf-8")), theirs, mine) == {}
    )


@pytest.mark.differential
def test_remedies_work_on_generated_clusters(simulator: str, tmp_path: Path) -> None:
    asked = offered = 0
    path = tmp_path / "cib.xml"

    @make_settings(120)
    @given(clusters(ClusterFeatures(max_nodes=4, max_resources=4)), st.randoms(use_true_random=False))
    def check(cib: Cib, rng: random.Random) -> None:
        nonlocal asked, offered
        resources, nodes = list_targets(cib, NOW)
        resource, node = rng.choice(resources), rng.choice(nodes)
        asked += 1
        for steps in list_routes(cib, NOW, resource, node):
            offered += 1
            there = node in simulate_placement(combine_edits(steps)(cib), path)[resource]
            assert there or has_only_known_differences(simulator, path), (
                resource,
                node,
                [change.crm for change in steps],
                cib.text(),
            )

    check()
    assert offered > asked / 2


@pytest.mark.differential
@pytest.mark.exhaustive
@pytest.mark.usefixtures("simulator")
def test_remedies_work_on_regression_cases(tmp_path: Path) -> None:
    """Skip cases in which the real program already disagrees without the remedy."""
    names = list_cases()[::SAMPLE]
    if not names:
        pytest.skip("the recorded cases are absent")
    rng = random.Random(1)
    offered = 0
    for name in names:
        cib = Cib.parse((SUITE / "xml" / f"{name}.xml").read_text(encoding="utf-8"))
        now = int(cib.root.get("execution-date") or NOW)
        cib = cib.with_root_attributes({"execution-date": str(now)})
        try:
            resources, nodes = list_targets(cib, now)
        except Unsupported:
            continue
        if not resources or not nodes:
            continue
        resource, node = rng.choice(resources), rng.choice(nodes)
        for steps in list_routes(cib, now, resource, node):
            placement = simulate_placement(combine_edits(steps)(cib), tmp_path / "cib.xml")
            if placement != predict_placement(combine_edits(steps)(cib), now) and not _agrees(cib, now, tmp_path):
                break
            offered += 1
            assert node in placement[resource], (name, resource, node, [change.crm for change in steps])
    assert offered > len(names) / 2


def _agrees(cib: Cib, now: int, folder: Path) -> bool:
    return simulate_placement(cib, folder / "before.xml") == predict_placement(cib, now)

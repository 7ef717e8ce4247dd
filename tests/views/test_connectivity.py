"""Tests that partitions and broken links agree with the network."""

from __future__ import annotations

from itertools import combinations, pairwise

from hypothesis import given
from hypothesis import strategies as st

from hasim.session import Session
from hasim.views.cluster_builder import build_cluster_view
from hasim.views.connectivity import find_broken_links, find_partitions, format_connectivity

NAMES = [f"node{number}" for number in range(1, 8)]
PAIRS = [frozenset(pair) for pair in combinations(NAMES, 2)]


@given(st.sets(st.sampled_from(PAIRS)))
def test_cut_links_are_between_partitions_or_broken(
    cut: set[frozenset[str]],
) -> None:
    groups = find_partitions(NAMES, cut)
    assert sorted(name for partition in groups for name in partition) == NAMES
    broken = {frozenset(pair) for pair in find_broken_links(groups, cut)}
    for a, b in combinations(NAMES, 2):
        together = any(a in partition and b in partition for partition in groups)
        pair = frozenset((a, b))
        assert (pair in cut) is (not together or pair in broken)


def format_three_nodes(*cuts: tuple[str, str]) -> str:
    """Format the connectivity of three nodes after cutting some links."""
    session = Session("two-servers", nodes=NAMES[:3])
    for pair in cuts:
        session.fault("cut", between=list(pair))
    return format_connectivity(build_cluster_view(session.world))


def test_three_node_partitions_are_formatted() -> None:
    assert format_three_nodes() == "[node1 – node2 – node3]"
    assert format_three_nodes(("node1", "node3"), ("node2", "node3")) == "[node1 – node2] ✂ [node3]"
    assert format_three_nodes(("node1", "node2"), ("node2", "node3")) == "[node1 – node3] ✂ [node2]"
    assert (
        format_three_nodes(("node1", "node2"), ("node1", "node3"), ("node2", "node3")) == "[node1] ✂ [node2] ✂ [node3]"
    )


def test_single_cut_link_does_not_split() -> None:
    assert format_three_nodes(("node1", "node2")) == "[node1 – node3 – node2], node1 ✂ node2"


def test_adjacent_nodes_in_partition_are_linked() -> None:
    cut = {frozenset(("node3", "node4"))}
    (partition,) = find_partitions(NAMES, cut)
    assert not [pair for pair in pairwise(partition) if frozenset(pair) in cut]


def test_powered_off_node_is_omitted() -> None:
    session = Session("two-servers", nodes=NAMES[:3])
    session.fault("power-off", node="node2")
    assert format_connectivity(build_cluster_view(session.world)) == "[node1 – node3]"

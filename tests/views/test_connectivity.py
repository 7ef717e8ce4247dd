"""Tests that partitions and broken links agree with the network."""

from itertools import combinations

import pytest
from hypothesis import given
from hypothesis import strategies as st

from hasim.views.connectivity import find_broken_links, find_partitions

NAMES = [f"node{number}" for number in range(1, 8)]
PAIRS = [frozenset(pair) for pair in combinations(NAMES, 2)]


@pytest.mark.slow
@given(st.sets(st.sampled_from(PAIRS)))
def test_every_cut_link_separates_partitions_or_is_marked_broken(
    cut: set[frozenset[str]],
) -> None:
    groups = find_partitions(NAMES, cut)
    assert sorted(name for partition in groups for name in partition) == NAMES
    broken = {frozenset(pair) for pair in find_broken_links(groups, cut)}
    for a, b in combinations(NAMES, 2):
        together = any(a in partition and b in partition for partition in groups)
        pair = frozenset((a, b))
        assert (pair in cut) is (not together or pair in broken)


def test_isolated_node_forms_partition() -> None:
    cut = {frozenset(("node1", "node2")), frozenset(("node2", "node3"))}
    assert find_partitions(NAMES[:3], cut) == [["node1", "node3"], ["node2"]]


def test_single_cut_link_does_not_create_partition() -> None:
    cut = {frozenset(("node1", "node2"))}
    partitions = find_partitions(NAMES[:3], cut)
    assert partitions == [["node1", "node2", "node3"]]
    assert find_broken_links(partitions, cut) == [["node1", "node2"]]


def test_cut_link_between_partly_connected_partitions_is_listed() -> None:
    cut = {frozenset(("node2", "node3"))}
    assert find_broken_links([["node1", "node2"], ["node3"]], cut) == [["node2", "node3"]]

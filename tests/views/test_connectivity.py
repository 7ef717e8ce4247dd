"""The sides of a network that has fallen apart: what each is said to hear is what packets can reach."""

from __future__ import annotations

from itertools import combinations, pairwise

from hypothesis import given
from hypothesis import strategies as st

from hasim.session import Session
from hasim.views.collect import build_cluster_view
from hasim.views.connectivity import find_broken_links, find_partitions, format_connectivity

NAMES = [f"node{number}" for number in range(1, 8)]
PAIRS = [frozenset(pair) for pair in combinations(NAMES, 2)]


@given(st.sets(st.sampled_from(PAIRS)))
def test_machines_on_different_sides_never_hear_each_other_and_all_others_do_unless_named(
    cut: set[frozenset[str]],
) -> None:
    groups = find_partitions(NAMES, cut)
    assert sorted(name for side in groups for name in side) == NAMES
    apart = {frozenset(pair) for pair in find_broken_links(groups, cut)}
    for one, other in combinations(NAMES, 2):
        together = any(one in side and other in side for side in groups)
        pair = frozenset((one, other))
        assert (pair in cut) is (not together or pair in apart)


def three(*cuts: tuple[str, str]) -> str:
    """What is said of three machines between some of which the path is cut."""
    session = Session("two-servers", nodes=NAMES[:3])
    for pair in cuts:
        session.fault("cut", between=list(pair))
    return format_connectivity(build_cluster_view(session.world))


def test_the_ways_in_which_three_machines_can_be_apart() -> None:
    assert three() == "[node1 – node2 – node3]"
    assert three(("node1", "node3"), ("node2", "node3")) == "[node1 – node2] ✂ [node3]"
    assert three(("node1", "node2"), ("node2", "node3")) == "[node1 – node3] ✂ [node2]"
    assert three(("node1", "node2"), ("node1", "node3"), ("node2", "node3")) == "[node1] ✂ [node2] ✂ [node3]"


def test_a_single_path_that_is_cut_leaves_one_side_and_is_named() -> None:
    assert three(("node1", "node2")) == "[node1 – node3 – node2], node1 ✂ node2"


def test_neighbours_in_a_side_hear_each_other() -> None:
    cut = {frozenset(("node3", "node4"))}
    (side,) = find_partitions(NAMES, cut)
    assert not [pair for pair in pairwise(side) if frozenset(pair) in cut]


def test_a_machine_that_is_off_hears_nobody() -> None:
    session = Session("two-servers", nodes=NAMES[:3])
    session.fault("power-off", node="node2")
    assert format_connectivity(build_cluster_view(session.world)) == "[node1 – node3]"

"""Tests for votequorum options, based on observations of three real nodes."""

from dataclasses import replace

import pytest

from hasim.simulator.stack.corosync.votequorum import can_lower_expected_votes, list_flags, lower_expected_votes
from tests.simulator.stack.corosync.daemons import create_daemon, with_members


def test_quorum_requires_majority() -> None:
    full = with_members(create_daemon(""), 1, 2, 3)
    assert (full.expected, full.quorum, full.quorate) == (3, 2, True)
    assert with_members(full, 1, 2).quorate
    assert not with_members(full, 1).quorate


def test_two_node_survivor_stays_quorate() -> None:
    both = with_members(create_daemon("two_node: 1", 2), 1, 2)
    alone = with_members(both, 2)
    assert (alone.quorum, alone.quorate) == (1, True)
    assert list_flags(alone) == ["2Node", "Quorate", "WaitForAll"]


def test_wait_for_all_blocks_quorum_until_all_nodes_have_joined() -> None:
    alone = with_members(create_daemon("two_node: 1", 2), 1)
    assert (alone.quorum, alone.quorate, alone.waiting) == (1, False, True)
    assert list_flags(alone) == ["2Node", "WaitForAll"]
    assert with_members(with_members(alone, 1, 2), 1).quorate


def test_wait_for_all_blocks_quorum_despite_majority() -> None:
    two = with_members(create_daemon("wait_for_all: 1"), 1, 2)
    assert (two.total, two.quorum, two.quorate) == (2, 2, False)


def test_last_man_standing_loses_quorum_below_two_nodes() -> None:
    two = with_members(with_members(create_daemon("wait_for_all: 1\nlast_man_standing: 1"), 1, 2, 3), 1, 2)
    assert can_lower_expected_votes(two)
    two = lower_expected_votes(two)
    assert (two.expected, two.highest_expected, two.quorum) == (2, 2, 2)
    one = with_members(two, 1)
    assert (one.expected, one.quorum, one.quorate) == (2, 2, False)


def test_last_man_standing_with_tie_breaker_allows_one_node() -> None:
    options = "wait_for_all: 1\nlast_man_standing: 1\nauto_tie_breaker: 1"
    two = lower_expected_votes(with_members(with_members(create_daemon(options), 1, 2, 3), 1, 2))
    one = with_members(two, 1)
    assert one.quorate
    assert not with_members(two, 2).quorate
    one = lower_expected_votes(one)
    assert (one.expected, one.quorum) == (1, 1)


@pytest.mark.parametrize(("half", "wins"), [((1, 2), True), ((3, 4), False)])
def test_tie_breaker_favors_partition_with_lowest_node_id(half: tuple[int, int], wins: bool) -> None:
    assert with_members(with_members(create_daemon("auto_tie_breaker: 1", 4), 1, 2, 3, 4), *half).quorate is wins


def test_expected_votes_increase_when_more_nodes_join() -> None:
    corosync = create_daemon("expected_votes: 2")
    assert with_members(corosync, 1, 2, 3).expected == 3


def test_cluster_has_no_quorum_without_provider() -> None:
    corosync = create_daemon("")
    corosync = replace(corosync, conf=replace(corosync.conf, provider=""))
    assert not with_members(corosync, 1, 2, 3).quorate

"""Tests that vote counts match recordings of three and four real nodes (Corosync 3.1.7)."""

from dataclasses import replace

import pytest

from hasim.core.quorum import can_set_expected_votes
from hasim.simulator.stack.corosync.conf import ConfError
from hasim.simulator.stack.corosync.votequorum import (
    adopt_expected_votes,
    can_lower_expected_votes,
    list_flags,
    lower_expected_votes,
    recalculate_quorum,
)
from hasim.simulator.stack.daemons.daemon_state import CorosyncState
from tests.simulator.stack.corosync.daemons import create_daemon, with_members

Counts = tuple[int, int, int, bool]
"""The expected votes, total votes, quorum threshold, and quorate flag."""


def get_vote_counts(corosync: CorosyncState) -> Counts:
    return corosync.expected, corosync.total, corosync.quorum, corosync.quorate


def replay_memberships(corosync: CorosyncState, *steps: tuple[int, ...]) -> list[Counts]:
    """Return the vote counts after each membership change, once last_man_standing_window has expired."""
    seen = []
    for step in steps:
        corosync = with_members(corosync, *step)
        corosync = lower_expected_votes(corosync) if can_lower_expected_votes(corosync) else corosync
        seen.append(get_vote_counts(corosync))
    return seen


ALL4 = (1, 2, 3, 4)


@pytest.mark.parametrize(
    ("options", "count", "steps", "recorded"),
    [
        ("", 3, [(1, 2, 3), (1, 2), (1,)], [(3, 3, 2, True), (3, 2, 2, True), (3, 1, 2, False)]),
        (
            "wait_for_all: 1",
            3,
            [(1, 2), (1, 2, 3), (1, 2), (1,), (1, 2)],
            [(3, 2, 2, False), (3, 3, 2, True), (3, 2, 2, True), (3, 1, 2, False), (3, 2, 2, False)],
        ),
        (
            "last_man_standing: 1",
            3,
            [(1, 2, 3), (1, 2), (1,), (1, 3), (1, 2, 3)],
            [(3, 3, 2, True), (2, 2, 2, True), (2, 1, 2, False), (2, 2, 2, True), (3, 3, 2, True)],
        ),
        (
            "last_man_standing: 1\nwait_for_all: 1",
            4,
            [ALL4, (1, 2, 3), (1, 2), (1,), (1, 2)],
            [(4, 4, 3, True), (3, 3, 2, True), (2, 2, 2, True), (2, 1, 2, False), (2, 2, 2, True)],
        ),
        ("last_man_standing: 1\nwait_for_all: 1", 4, [ALL4, (1, 2)], [(4, 4, 3, True), (4, 2, 3, False)]),
        (
            "last_man_standing: 1\nwait_for_all: 1\nauto_tie_breaker: 1",
            4,
            [ALL4, (1, 2), (2,)],
            [(4, 4, 3, True), (2, 2, 2, True), (2, 1, 2, False)],
        ),
        (
            "auto_tie_breaker: 1",
            4,
            [ALL4, (1, 2), (1,)],
            [(4, 4, 3, True), (4, 2, 3, True), (4, 1, 3, False)],
        ),
        ("auto_tie_breaker: 1", 3, [(1, 2, 3), (1,)], [(3, 3, 2, True), (3, 1, 2, False)]),
        ("auto_tie_breaker: 1", 4, [(3, 4), (1, 3, 4), (3, 4)], [(4, 2, 3, False), (4, 3, 3, True), (4, 2, 3, False)]),
        ("auto_tie_breaker: 1\nauto_tie_breaker_node: highest", 4, [ALL4, (3, 4)], [(4, 4, 3, True), (4, 2, 3, True)]),
        ("auto_tie_breaker: 1\nauto_tie_breaker_node: 3 4", 4, [ALL4, (3, 4)], [(4, 4, 3, True), (4, 2, 3, True)]),
        ("auto_tie_breaker: 1\nauto_tie_breaker_node: 3 4", 4, [ALL4, (1, 4)], [(4, 4, 3, True), (4, 2, 3, False)]),
        ("two_node: 1", 3, [(1, 2), (1, 2, 3), (1,)], [(3, 2, 1, False), (3, 3, 2, True), (3, 1, 1, True)]),
        ("two_node: 1\nwait_for_all: 0", 2, [(1,), (1, 2), (1,)], [(2, 1, 1, True), (2, 2, 1, True), (2, 1, 1, True)]),
        ("expected_votes: 5", 3, [(1, 2, 3), (1, 2)], [(5, 3, 3, True), (5, 2, 3, False)]),
    ],
)
def test_vote_counts_match_recording(
    options: str, count: int, steps: list[tuple[int, ...]], recorded: list[Counts]
) -> None:
    assert recorded == replay_memberships(create_daemon(options, count), *steps)


def test_allow_downscale_lowers_expected_votes_on_clean_leave() -> None:
    three = with_members(create_daemon("allow_downscale: 1"), 1, 2, 3)
    two = recalculate_quorum(three, ("n1", "n2"), [1, 2], orderly=True)
    assert get_vote_counts(two) == (2, 2, 2, True)
    assert list_flags(two) == ["Quorate", "AllowDownscale"]
    assert get_vote_counts(with_members(two, 1)) == (2, 1, 2, False)
    assert get_vote_counts(with_members(two, 1, 2, 3)) == (3, 3, 2, True)


def test_auto_tie_breaker_requires_even_node_count_or_wait_for_all() -> None:
    assert list_flags(with_members(create_daemon("auto_tie_breaker: 1"), 1, 2, 3)) == ["Quorate"]
    assert "AutoTieBreaker" in list_flags(with_members(create_daemon("auto_tie_breaker: 1\nwait_for_all: 1"), 1, 2, 3))


def test_joining_node_adopts_expected_votes_of_quorate_partition() -> None:
    quorate = replace(with_members(create_daemon("wait_for_all: 1", 5), 1, 2, 3, 4, 5), expected=4)
    newcomer = adopt_expected_votes(create_daemon("wait_for_all: 1", 5), quorate)
    assert (newcomer.expected, newcomer.waiting) == (4, False)


@pytest.mark.parametrize(("votes", "accepted"), [(1, False), (2, True), (3, True), (4, False), (9, False)])
def test_new_expected_votes_are_validated_against_membership(votes: int, accepted: bool) -> None:
    assert can_set_expected_votes(with_members(create_daemon("", 4), 1, 2).total, votes) is accepted


@pytest.mark.parametrize(
    ("option", "words"),
    [
        ("two_node: 1", "two_node and quorum device cannot be configured at the same time!"),
        ("last_man_standing: 1", "quorum.device is not compatible with last_man_standing"),
        ("auto_tie_breaker: 1", "quorum.device is not compatible with auto_tie_breaker"),
        ("expected_votes: 3", "quorum.device.votes is too high or expected_votes is too low"),
    ],
)
def test_options_incompatible_with_quorum_device_raise(option: str, words: str) -> None:
    with pytest.raises(ConfError) as caught:
        create_daemon(f"{option}\ndevice {{\nmodel: net\nvotes: 1\nnet {{\nhost: 10.0.0.9\n}}\n}}")
    assert words in str(caught.value)
    assert caught.value.status == 20

"""The rules by which votes decide quorum, as in votequorum(5). ``quorum.yaml`` covers what the scheduler does next."""

import pytest

from hasim.core.quorum import Quorum, calculate_quorum, can_set_expected_votes, has_tie_breaker_node


@pytest.mark.parametrize(("expected_votes", "majority"), [(1, 1), (2, 2), (3, 2), (4, 3), (5, 3)])
def test_quorum_needs_more_than_half_of_the_votes(expected_votes: int, majority: int) -> None:
    assert calculate_quorum(majority, expected_votes) == Quorum(majority, is_quorate=True, is_tie=False)
    assert calculate_quorum(majority - 1, expected_votes) == Quorum(majority, is_quorate=False, is_tie=False)


def test_votes_beyond_the_expected_ones_raise_the_threshold() -> None:
    assert calculate_quorum(5, 3) == Quorum(3, is_quorate=True)


def test_one_vote_is_enough_with_two_node() -> None:
    assert calculate_quorum(1, 2, two_node=True) == Quorum(1, is_quorate=True)


def test_wait_for_all_withholds_quorum_until_all_votes_are_present() -> None:
    assert not calculate_quorum(2, 3, waiting=True).is_quorate
    assert calculate_quorum(3, 3, waiting=True).is_quorate


def test_tie_breaker_decides_only_an_even_split() -> None:
    assert calculate_quorum(3, 6, tie_breaker=True) == Quorum(4, is_quorate=True, is_tie=True)
    assert not calculate_quorum(2, 6, tie_breaker=True).is_quorate


@pytest.mark.parametrize(("choice", "winners"), [("lowest", [1]), ("highest", [4]), ("9 3 2", [3]), ("9", [])])
def test_tie_breaker_node_is_chosen_from_the_last_majority(choice: str, winners: list[int]) -> None:
    nodes = [1, 2, 3, 4]
    assert [node for node in nodes if has_tie_breaker_node([node], nodes, choice)] == winners


def test_no_node_breaks_a_tie_before_the_first_majority() -> None:
    assert not has_tie_breaker_node([1], [], "lowest")


def test_expected_votes_must_cover_the_present_votes_and_keep_quorum() -> None:
    assert [votes for votes in range(1, 8) if can_set_expected_votes(3, votes)] == [3, 4, 5]

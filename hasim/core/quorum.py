"""Quorum: whether a partition of the cluster has enough votes to run resources.

Each node has a number of votes, normally one. A partition is quorate if it holds a majority of the expected votes, so
at most one side of a network partition is quorate. The ``two_node`` option gives up this guarantee and relies on
fencing instead. The rules and option names are those of votequorum(5).

Corosync computes quorum, and Pacemaker stores the result in the CIB as ``have-quorum``. Without quorum, the scheduler
follows ``no-quorum-policy``, which stops all resources by default.
"""

from collections.abc import Collection
from typing import NamedTuple

from hasim.core.cib import is_number


class Quorum(NamedTuple):
    """The result of a vote count.

    Attributes
    ----------
    threshold : int
        The number of votes that a partition needs.
    is_quorate : bool
        Whether the partition has quorum.
    is_tie : bool
        Whether it has quorum only because of the tie-breaker.
    """

    threshold: int
    is_quorate: bool
    is_tie: bool = False


def calculate_quorum(
    total_votes: int, expected_votes: int, *, two_node: bool = False, waiting: bool = False, tie_breaker: bool = False
) -> Quorum:
    """Decide whether a partition has quorum.

    Parameters
    ----------
    total_votes : int
        The votes of the partition, including those of a quorum device.
    expected_votes : int
        The votes of the whole cluster.
    two_node : bool, default False
        Whether one vote is enough.
    waiting : bool, default False
        Whether ``wait_for_all`` withholds quorum until all expected votes are present.
    tie_breaker : bool, default False
        Whether the partition wins an even split; see `has_tie_breaker_node`.

    Returns
    -------
    Quorum
        The threshold and the decision.

    Examples
    --------
    >>> calculate_quorum(2, 3)
    Quorum(threshold=2, is_quorate=True, is_tie=False)
    >>> calculate_quorum(1, 2).is_quorate, calculate_quorum(1, 2, two_node=True).is_quorate
    (False, True)
    """
    threshold = 1 if two_node else max(expected_votes, total_votes) // 2 + 1
    if waiting and total_votes != expected_votes:
        return Quorum(threshold, False)
    if total_votes >= threshold:
        return Quorum(threshold, True)
    wins_tie = tie_breaker and 2 * total_votes == expected_votes
    return Quorum(threshold, wins_tie, wins_tie)


def has_tie_breaker_node(members: Collection[int], last_majority: Collection[int], choice: str) -> bool:
    """Return whether a partition contains the node that wins an even split under ``auto_tie_breaker``.

    The node is chosen from the IDs in `last_majority`, the last membership that was quorate by votes. `choice` is the
    value of ``auto_tie_breaker_node``: "lowest", "highest", or node IDs in order of preference.

    >>> has_tie_breaker_node([1, 2], [1, 2, 3, 4], "lowest"), has_tie_breaker_node([3, 4], [1, 2, 3, 4], "lowest")
    (True, False)
    """
    if not last_majority:
        return False
    if choice == "lowest":
        return min(last_majority) in members
    if choice == "highest":
        return max(last_majority) in members
    preferred = (int(node_id) for node_id in choice.split() if is_number(node_id))
    deciding_node = next((node_id for node_id in preferred if node_id in last_majority), 0)
    return deciding_node in members


def can_set_expected_votes(total_votes: int, expected_votes: int) -> bool:
    """Return whether an administrator may set the expected votes: they must cover the present votes and keep quorum."""
    return expected_votes >= total_votes and calculate_quorum(total_votes, expected_votes).is_quorate

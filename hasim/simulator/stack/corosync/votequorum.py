"""Corosync's quorum service, which applies the rules of `hasim.core.quorum` to the state of a daemon."""

from collections.abc import Sequence
from dataclasses import replace

from hasim.core.quorum import calculate_quorum, has_tie_breaker_node
from hasim.simulator.stack.corosync.conf import CorosyncConf
from hasim.simulator.stack.daemons.daemon_state import CorosyncState


def count_votes(corosync: CorosyncState, members: Sequence[str], ids: Sequence[int]) -> int:
    """Return the total votes of the members according to the local nodelist. An unlisted node has one vote."""
    # An entry is found by its node ID or, if the nodelist has no IDs, by its name.
    votes: dict[str | int, int] = {}
    for entry in corosync.conf.nodes:
        votes[entry.name or entry.address] = entry.votes
        votes[entry.node_id] = entry.votes
    return sum(votes.get(node_id, votes.get(name, 1)) for name, node_id in zip(members, ids, strict=True))


def recalculate_quorum(
    corosync: CorosyncState, members: tuple[str, ...], ids: Sequence[int], *, orderly: bool = False
) -> CorosyncState:
    """Return the Corosync state with new members and recalculated votes and quorum.

    ``orderly`` means that the missing members announced their leave; with allow_downscale, this lowers the expected
    votes.
    """
    conf = corosync.conf
    total = count_votes(corosync, members, ids) + (count_device_votes(corosync) if corosync.has_device_vote else 0)
    if not conf.provider or not conf.votes:
        return replace(corosync, members=members, total=total, quorate=False)
    # Joining nodes can raise the expected votes, but by default, lost nodes do not lower them.
    expected = max(corosync.expected or conf.votes, total)
    if conf.allow_downscale and orderly and corosync.quorate and len(members) < len(corosync.members):
        lost_votes = corosync.total - total
        expected = max(total, expected - lost_votes)
    quorum = calculate_quorum(
        total,
        expected,
        two_node=conf.two_node and len(members) <= 2,
        waiting=corosync.waiting,
        tie_breaker=has_tie_breaker(conf) and has_tie_breaker_node(ids, corosync.majority, conf.auto_tie_breaker_node),
    )
    return replace(
        corosync,
        members=members,
        total=total,
        expected=expected,
        highest_expected=expected,
        quorum=quorum.threshold,
        two_node=conf.two_node,
        waiting=conf.wait_for_all and not quorum.is_quorate,
        quorate=quorum.is_quorate,
        majority=tuple(ids) if quorum.is_quorate and not quorum.is_tie else corosync.majority,
    )


def adopt_expected_votes(corosync: CorosyncState, quorate: CorosyncState) -> CorosyncState:
    """Copy the expected votes from a member of a quorate partition to a joining node, and clear wait_for_all."""
    if corosync.quorate or not corosync.conf.votes:
        return corosync
    return replace(corosync, expected=quorate.expected, waiting=False)


def count_device_votes(corosync: CorosyncState) -> int:
    """Return the number of votes that the quorum device can give; 0 without one."""
    return corosync.conf.device.votes if corosync.conf.device else 0


def has_tie_breaker(conf: CorosyncConf) -> bool:
    """Return whether auto_tie_breaker has an effect. With an odd number of votes, it also requires wait_for_all."""
    return conf.auto_tie_breaker and (conf.wait_for_all or conf.votes % 2 == 0)


def can_lower_expected_votes(corosync: CorosyncState) -> bool:
    """Return whether last_man_standing may lower the expected votes to the current total.

    Every node must have exactly one vote. Lowering from 2 votes to 1 also requires auto_tie_breaker.
    """
    conf = corosync.conf
    has_lost_votes = corosync.total < corosync.expected
    has_one_vote_each = all(node.votes == 1 for node in conf.nodes)
    has_enough_votes = corosync.total > 1 or conf.auto_tie_breaker
    return conf.last_man_standing and has_one_vote_each and corosync.quorate and has_lost_votes and has_enough_votes


def lower_expected_votes(corosync: CorosyncState) -> CorosyncState:
    """Lower the expected votes to the current members' total, after the last_man_standing window."""
    ids = corosync.member_ids
    lowered = replace(corosync, expected=corosync.total, highest_expected=corosync.total, majority=tuple(ids))
    return recalculate_quorum(lowered, corosync.members, ids)


def list_flags(corosync: CorosyncState) -> list[str]:
    """Return the flags that corosync-quorumtool prints, in display order."""
    conf = corosync.conf
    flags = {
        "2Node": corosync.two_node,
        "Quorate": corosync.quorate,
        "WaitForAll": conf.wait_for_all,
        "LastManStanding": conf.last_man_standing,
        "AutoTieBreaker": has_tie_breaker(conf),
        "AllowDownscale": conf.allow_downscale,
        "Qdevice": conf.device is not None,
    }
    return [word for word, is_set in flags.items() if is_set]

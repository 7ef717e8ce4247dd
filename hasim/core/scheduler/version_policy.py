"""How a CIB is read: the rules by which releases of Pacemaker differ."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Final

from hasim.cib.score import INFINITY


@dataclass(frozen=True, slots=True)
class VersionPolicy:
    """The rules by which a CIB is read, one for each difference between releases. The defaults are those of 3.0."""

    # the configuration

    rules_need_node: bool = False
    """A rule's expression about a node attribute never holds where there is no node."""
    keeps_removed_kinds: bool = False
    """Resources of kinds that 3.0 has removed (agents of nagios and upstart, bundles of rkt) are read."""
    keeps_inner_values: bool = False
    """A ``#default`` in the meta-attributes of a parent does not remove what its members set."""
    finds_connections_in_groups: bool = True
    """The connection of a remote node may be a member of a group."""
    several_on_a_node_are_unique: bool = True
    """A clone whose clone-node-max is above 1 is globally unique, unless it says otherwise."""
    invalid_threshold: int = INFINITY
    """The migration-threshold that a text which is no score stands for."""
    invalid_is_managed: bool = True
    """Whether a resource is managed if its is-managed is no boolean."""
    scores_without_value: bool = False
    """A score-attribute gives a score even if the node lacks it (-INFINITY) or if it holds none (0)."""
    or_rules_add_to_node: bool = False
    """The score of a rule with ``or`` is added to what the node itself has, such as -INFINITY if it is offline."""

    # the status

    default_join: str = "down"
    """The default for a node state without ``join``."""
    failures_name_operation: bool = True
    """The names of fail counts end in the operation and its interval (``fail-count-web#start_0``)."""
    takes_any_exit_status: bool = False
    """Operations with an exit status outside 0 to 255 are read."""
    only_monitors_find_degraded: bool = False
    """The exit statuses for "degraded" are failures of operations other than monitors."""
    expired_stops_block: bool = False
    """A stop that failed for good on a node that cannot be fenced blocks its resource even after failure-timeout."""
    pending_outranks_failure: bool = False
    """A pending operation counts although the same one is recorded as failed at a later time."""


PACEMAKER_3_0: Final = VersionPolicy()
PACEMAKER_2_1: Final = VersionPolicy(
    rules_need_node=True,
    keeps_removed_kinds=True,
    keeps_inner_values=True,
    finds_connections_in_groups=False,
    several_on_a_node_are_unique=False,
    invalid_threshold=0,
    invalid_is_managed=False,
    scores_without_value=True,
    or_rules_add_to_node=True,
    default_join="",
    takes_any_exit_status=True,
    only_monitors_find_degraded=True,
    expired_stops_block=True,
    pending_outranks_failure=True,
)
"""Pacemaker 2.1.5, with the names of fail counts that it has since feature set 3.0.13."""

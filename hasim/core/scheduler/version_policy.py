"""Differences in how Pacemaker releases interpret a CIB."""

from dataclasses import dataclass
from typing import Final

from hasim.core.cib.score import INFINITY


@dataclass(frozen=True, slots=True)
class VersionPolicy:
    """Options for interpreting a CIB, one for each difference between releases. The defaults match Pacemaker 3.0."""

    # Configuration section

    rules_need_node: bool = False
    """Whether a node attribute expression is always false when it is evaluated without a node."""
    keeps_removed_kinds: bool = False
    """Whether the resource types removed in 3.0 (nagios and upstart agents, and rkt bundles) are supported."""
    keeps_inner_values: bool = False
    """Whether a child's meta-attributes are retained when its parent sets them to ``#default``."""
    finds_connections_in_groups: bool = True
    """Whether a remote node's connection can be a group member."""
    several_on_a_node_are_unique: bool = True
    """Whether a clone with clone-node-max above 1 is globally unique by default."""
    invalid_threshold: int = INFINITY
    """The migration-threshold to use if the configured value is not a valid score."""
    invalid_is_managed: bool = True
    """Whether a resource is managed if is-managed is not a valid boolean."""
    scores_without_value: bool = False
    """Whether a score-attribute yields a score if it is missing (-INFINITY) or invalid (0)."""
    or_rules_add_to_node: bool = False
    """Whether an ``or`` rule adds its score to the node's base score (for example, -INFINITY for an offline node)."""

    # Status section

    default_join: str = "down"
    """The ``join`` value to assume if a node state has none."""
    failures_name_operation: bool = True
    """Whether fail count names include the operation and interval (``fail-count-web#start_0``)."""
    takes_any_exit_status: bool = False
    """Whether operations with an exit status outside the range 0 to 255 are accepted."""
    only_monitors_find_degraded: bool = False
    """Whether the "degraded" exit statuses count as failures for operations other than monitors."""
    expired_stops_block: bool = False
    """Whether a fatal stop failure on a node that cannot be fenced still blocks the resource after failure-timeout."""
    pending_outranks_failure: bool = False
    """Whether a pending operation takes precedence over a later recorded failure of the same operation."""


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
"""The policy for Pacemaker 2.1.5, with the fail count names used since feature set 3.0.13."""

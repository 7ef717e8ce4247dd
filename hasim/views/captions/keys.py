"""The keys of claims. Annotate a table with these types, so that mypy checks its entries."""

from typing import Literal

from hasim.replay.history.kinds import EffectCategory, EffectKind

# fmt: off
type ClaimKey = EffectKind | Literal[
    "",  # A claim without text, which only marks a moment.
    # Several effects in one clause, and shorter wordings
    "fault.cut.links", "fault.heal.links", "fault.unplug.links", "fault.plug.links", "fault.unplug.brief",
    "constraint.added.several", "constraint.removed.several", "move_requested.promoted",
    # Failures
    "detected", "detected.no_threshold", "detected.threshold", "undetected", "undetected.workers",
    "failure", "failure.no_count", "failure.threshold", "failure.restart",
    "failed.start", "failed.stop", "failed.other", "fatal", "double_mount", "data_diverged",
    # Membership and fencing
    "token_lost", "split", "split.multiple", "split.brief", "node_left", "rebooted", "cluster_formed", "dc_elected",
    "quorum.lost", "fencing", "fencing.delayed", "fencing.failed", "fenced", "fenced.alive", "fenced.stop_failed",
    # Operations
    "stops", "started", "also_started", "ran_briefly", "restarted", "moved", "failed_over", "migrated", "promoted",
    # Final states
    "result.running", "result.running.spread", "result.single", "result.single.spread", "result.returned",
    "result.inactive", "result.inactive.still", "result.stopped", "result.undetected", "result.apart",
    "result.blocked", "result.awaiting_fencing", "result.unrecovered", "result.split_brain", "result.multiple_active",
    "result.one_of_two", "result.quorum", "result.unclean", "result.unchanged", "result.redundant",
    # The website's client
    "availability.ok", "availability.timeout", "availability.connection refused", "availability.error page",
    "availability.double address", "impact.down", "impact.downtime", "impact.workers", "impact.restored",
]
"""The type of a claim. Its message is ``caption.<key>``."""
# fmt: on

type ClaimFamily = ClaimKey | EffectCategory | Literal["availability", "failed", "impact", "result"]
"""The key of a claim, or the part of one before its first dot."""

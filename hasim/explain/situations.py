"""The situations that an explanation can describe. Annotate a table with this type, so that mypy checks its entries."""

from typing import Literal

# fmt: off
type Situation = Literal[
    # A resource that runs, or is about to change
    "running", "running.assumed", "running.brief", "running.reported", "removed",
    "starts", "starts.unconfirmed", "moves", "moves.instance", "promotes", "demotes", "reloads",
    "restarts", "restarts.multiple-active", "restarts.stop-unexpected", "instance.leaves", "instance.leaves.unclean",
    # A resource with a problem. With "unknown", no cause was found.
    "stopped", "stopped.reported", "stopped.unknown", "stopping", "stopping.impossible", "stopping.unknown",
    "blocked", "blocked.unknown", "stop-blocked", "stop-blocked.reported", "stop-blocked.unknown",
    "unmanaged", "unmanaged.down", "unmanaged.reported", "unmanaged.unknown",
    "unpromoted", "unpromoted.reported", "unpromoted.unknown", "waiting", "waiting.promotion", "waiting.unknown",
    "instance", "instance.stops", "instance.unknown", "stalled", "stalled.unknown",
    "failed", "undetected", "crash-loop", "failure-ignored", "undetermined", "undetermined.promotion",
    # Nodes and the cluster
    "node", "node-busy", "node-idle", "node-fencing", "node-unknown", "missing",
    "no-cluster", "no-cluster.starting", "electing", "electing.blocked",
    # An outage for which no resource is to blame
    "outage.page", "outage.no-index", "outage.no-root", "outage.denied", "outage.silent", "outage.unplugged",
    "outage.port", "outage.no-server", "outage.firewall", "outage.unknown",
    # Other findings of a diagnosis
    "refused", "ignored-option", "config-error", "hazard",
]
"""The state of a resource or node. Its message is ``situation.<situation>``, unless a mistake describes it."""
# fmt: on

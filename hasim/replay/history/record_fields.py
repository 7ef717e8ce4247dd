"""Interpretation of the fields of event records."""

from hasim.simulator.stack.status.records import FenceRequestRecord, FenceResultRecord


def strip_instance_number(resource: str) -> str:
    """Return the ID of the primitive behind a clone instance, such as "app" for "app:1". Other IDs are unchanged."""
    primitive, _, _ = resource.partition(":")
    return primitive


def is_requested_by_cluster(fencing: FenceRequestRecord) -> bool:
    """Return whether Pacemaker's controller requested a fencing."""
    return fencing.client.startswith(("pacemaker-controld", "crmd"))


def is_requested_by_admin(fencing: FenceRequestRecord | FenceResultRecord) -> bool:
    """Return whether a fencing was requested with ``stonith_admin``."""
    return fencing.client.startswith("stonith_admin")

"""The reasons for scheduled actions, with the wording that Pacemaker displays.

Corresponds to `pe_action_set_reason` in Pacemaker.
"""

from dataclasses import dataclass
from enum import Enum


class ReasonKind(Enum):
    """The kinds of reasons, in Pacemaker's wording. ``{what}`` is a placeholder for a resource or operation."""

    # Reasons for resource actions
    NODE_AVAILABILITY = "node availability"
    NO_QUORUM = "no quorum"
    QUORUM_FREEZE = "quorum freeze"
    MULTIPLY_ACTIVE = "being multiply active"
    DEFINITION = "resource definition change"
    REQUIRED = "required {what}"
    UNRUNNABLE = "unrunnable {what}"
    UNMIGRATEABLE = "unmigrateable {what}"
    COLOCATION = "colocation with {what}"

    # Reasons for clearing fail counts
    EXPIRED = "it expired"
    RECONNECT = "reconnect interval is set"
    PARAMETERS = "resource parameters have changed"

    # Reasons for fencing
    NO_MEMBERSHIP_QUORUM = "cluster does not have quorum"
    NOT_SEEN = "peer has not been seen by the cluster"
    CRITERIA = "peer failed Pacemaker membership criteria"
    REQUESTED = "fencing was requested"
    LEFT = "peer is no longer part of the cluster"
    NO_PROCESS = "peer process is no longer available"
    UNEXPECTEDLY_DOWN = "peer is unexpectedly down"
    UNKNOWN_STATE = "peer was in an unknown state"
    PENDING = "peer pending timed out on joining the process group"
    UNCLEAN = "node is unclean"
    GUEST_UNCLEAN = "guest is unclean"
    CONNECTION = "remote connection is unrecoverable"
    TICKET = "deadman ticket was lost"
    THOUGHT_ACTIVE = "{what} is thought to be active there"
    REMOTE_ACTIVE = (
        "{what} is active there (fencing will be revoked if remote connection can be re-established elsewhere)"
    )
    FAILED_THERE = "{what} failed there"
    STOP_UNRUNNABLE = "stop is unrunnable"
    LAUNCHER_FAILED = "container failed"
    CONNECTION_BEFORE_PROBES = "the connection is unrecoverable"
    CONNECTION_OF_ACTIVE = "resources are active but connection is unrecoverable"
    CONNECTION_OF_UNKNOWN = "resources are in unknown state and connection is unrecoverable"

    # Reasons for unfencing
    REQUIRED_BY = "required by {what}"
    DEVICE_DEFINITION = "Device definition changed"
    DEVICE_PARAMETERS = "Device parameters changed"
    DEVICE_RESCHEDULED = "Device parameters changed (reschedule)"
    DEVICE_RELOADED = "Device parameters changed (reload)"


@dataclass(frozen=True, slots=True)
class ActionReason:
    """The reason for an action, which may refer to another resource and operation."""

    kind: ReasonKind
    resource: str = ""
    task: str = ""

    @property
    def what(self) -> str:
        """The resource and operation that the reason refers to."""
        return f"{self.resource} {self.task}".strip()

    def __str__(self) -> str:
        return self.kind.value.replace("{what}", self.what)

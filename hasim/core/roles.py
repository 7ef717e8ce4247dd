"""Enumerations for resource roles and for the ``on-fail``, ``requires``, and ``multiple-active`` options.

Corresponds to `rsc_role_e` in Pacemaker.
"""

from enum import IntEnum, StrEnum


class Role(IntEnum):
    """A resource role. Members are ordered so that roles can be compared."""

    UNKNOWN = 0
    STOPPED = 1
    STARTED = 2
    UNPROMOTED = 3
    PROMOTED = 4

    @property
    def text(self) -> str:
        """The name that tools print."""
        return self.name.capitalize()

    @classmethod
    def parse(cls, text: str | None) -> Role:
        """Parse a role name, ignoring case and accepting Master and Slave. Return UNKNOWN for an invalid name."""
        return _ROLES_BY_NAME.get(text.lower(), cls.UNKNOWN) if text else cls.UNKNOWN


_ROLES_BY_NAME = {
    "stopped": Role.STOPPED,
    "started": Role.STARTED,
    "unpromoted": Role.UNPROMOTED,
    "slave": Role.UNPROMOTED,
    "promoted": Role.PROMOTED,
    "master": Role.PROMOTED,
}


class OnFail(IntEnum):
    """Failure policies (``on-fail``), from least to most severe."""

    IGNORE = 0
    DEMOTE = 1
    RESTART = 2
    RESET_REMOTE = 3
    RESTART_CONTAINER = 4
    BAN = 5
    BLOCK = 6
    STOP = 7
    STANDBY = 8
    FENCE = 9


class Requires(StrEnum):
    """Values of the ``requires`` meta-attribute, which sets the conditions for starting a resource."""

    NOTHING = "nothing"
    QUORUM = "quorum"
    FENCING = "fencing"
    UNFENCING = "unfencing"


class MultipleActive(StrEnum):
    """Values of the ``multiple-active`` meta-attribute, which controls recovery of a multiply active resource."""

    STOP_START = "stop_start"
    STOP_ONLY = "stop_only"
    BLOCK = "block"
    STOP_UNEXPECTED = "stop_unexpected"

"""The exceptions that end a run of pcs."""

from __future__ import annotations

CANNOT_CONTINUE = "Errors have occurred, therefore pcs is unable to continue"


class PcsError(Exception):
    """The command fails with this message, which is printed after `Error: `; the exit status is 1."""


class PcsExit(Exception):
    """The command ends here, after all its messages were written. `status` is its exit status."""

    def __init__(self, status: int = 1) -> None:
        super().__init__(status)
        self.status = status


class PcsUsageError(Exception):
    """The words of a command are wrong.

    Without a message, the usage of the command is printed; with one, the message (and a hint) instead, or `both`.
    """

    def __init__(self, message: str = "", hint: str = "", *, both: bool = False) -> None:
        super().__init__(message)
        self.message = message
        self.hint = hint
        self.both = both

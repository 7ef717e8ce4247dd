"""The exceptions that terminate a pcs command."""

from hasim.simulator.linux.program_notes import Refusal

CANNOT_CONTINUE = "Errors have occurred, therefore pcs is unable to continue"


class PcsError(Exception):
    """Raised when a command fails. The message is printed after `Error: `, and the exit status is 1.

    On a simulated node, `hint` follows as a line of advice from hasim.
    """

    reason = Refusal.OTHER

    def __init__(self, message: str, hint: str = "") -> None:
        super().__init__(message)
        self.hint = hint


class PcsExistsError(PcsError):
    """Raised when what a command would add is already there."""

    reason = Refusal.ALREADY_EXISTS


class PcsExit(Exception):
    """Raised to exit with `status` after all messages have been printed."""

    def __init__(self, status: int = 1) -> None:
        super().__init__(status)
        self.status = status


class PcsUsageError(Exception):
    """Raised when a command's arguments are invalid.

    Without a message, the command's usage is printed. Otherwise, the message and any hint are printed, and the usage
    is included only if `both` is true.
    """

    def __init__(self, message: str = "", hint: str = "", *, both: bool = False) -> None:
        super().__init__(message)
        self.message = message
        self.hint = hint
        self.both = both

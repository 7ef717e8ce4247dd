"""Sessions: a simulated cluster and the list of inputs from which its state is derived.

`session` has the `Session` class, `inputs` the input types and the file format, `steps` applies one input to a
world, and `scenarios` builds the initial worlds.
"""

from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from hasim.session.session import ReplayError, ReplayMismatch, Session, SessionError, UnknownNameError, VerbError
    from hasim.session.steps import Step
    from hasim.tools.shell_runner import CommandResult

__all__ = [
    "CommandResult",
    "ReplayError",
    "ReplayMismatch",
    "Session",
    "SessionError",
    "Step",
    "UnknownNameError",
    "VerbError",
]


def __dir__() -> list[str]:
    """Include the lazily imported names, for tab completion."""
    return sorted({*globals(), *__all__})


def __getattr__(name: str) -> Any:
    """Load the session classes on first use, as links and the autosave need no simulated world."""
    if name in __all__:
        from hasim.session import session

        return getattr(session, name)
    raise AttributeError(f"module {__name__!r} has no attribute {name!r}")

"""A Pacemaker and Corosync cluster simulator with an interactive Jupyter course.

The public API is :class:`hasim.session.Session`, also available as ``hasim.Session``. Everything that needs
matplotlib, pandas or ipywidgets lives in ``hasim.plotting`` and ``hasim.lab`` and is imported on first use.
"""

from __future__ import annotations

import logging
from typing import TYPE_CHECKING, Any

from hasim._version import __version__

if TYPE_CHECKING:
    from hasim.session import Session

__all__ = ["Session", "__version__"]

logging.getLogger(__name__).addHandler(logging.NullHandler())


def __dir__() -> list[str]:
    """Return the module's names, including the lazily imported ones, for tab completion."""
    return sorted({*globals(), *__all__})


def __getattr__(name: str) -> Any:
    """Load the session machinery on first use, so that ``import hasim`` stays cheap."""
    if name == "Session":
        from hasim.session import Session

        return Session
    raise AttributeError(f"module 'hasim' has no attribute {name!r}")

"""A Pacemaker and Corosync cluster simulator with an interactive Jupyter course.

Build your own `Cluster`, or start a `Session` from a prepared scenario. Both have the same methods. Everything that
needs matplotlib, pandas or ipywidgets lives in ``hasim.plotting`` and ``hasim.lab`` and is imported on first use.
"""

from __future__ import annotations

import logging
from importlib import import_module
from typing import TYPE_CHECKING, Any

from hasim._version import __version__

if TYPE_CHECKING:
    from hasim.cluster import Cluster
    from hasim.core.cib import INFINITY
    from hasim.plotting.placement import plot_placement
    from hasim.session import Session

__all__ = ["INFINITY", "Cluster", "Session", "__version__", "plot_placement"]
_MODULES = {"INFINITY": "core.cib", "Cluster": "cluster", "Session": "session", "plot_placement": "plotting.placement"}

logging.getLogger(__name__).addHandler(logging.NullHandler())


def __dir__() -> list[str]:
    """Return the module's names, including the lazily imported ones, for tab completion."""
    return sorted({*globals(), *__all__})


def __getattr__(name: str) -> Any:
    """Load a public name on first use, so that ``import hasim`` stays cheap."""
    if name in _MODULES:
        return getattr(import_module(f"hasim.{_MODULES[name]}"), name)
    raise AttributeError(f"module 'hasim' has no attribute {name!r}")

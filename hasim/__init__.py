"""A Pacemaker and Corosync cluster simulator with an interactive Jupyter course.

Build your own `Cluster`, or start a `Session` from a prepared scenario. Both have the same methods. Everything that
needs matplotlib, pandas or ipywidgets lives in ``hasim.plotting`` and ``hasim.lab`` and is imported on first use.
"""

import logging
from typing import TYPE_CHECKING

from hasim._version import __version__
from hasim.util.lazy_imports import defer_imports

if TYPE_CHECKING:
    from hasim.cluster import Cluster
    from hasim.core.cib import INFINITY
    from hasim.plotting.placement import plot_placement
    from hasim.session import Session

__all__ = ["INFINITY", "Cluster", "Session", "__version__", "plot_placement"]

_MODULES = {
    "Cluster": "hasim.cluster",
    "INFINITY": "hasim.core.cib",
    "plot_placement": "hasim.plotting.placement",
    "Session": "hasim.session",
}
# Load each name on first use, so that ``import hasim`` stays cheap.
__getattr__, __dir__ = defer_imports(__name__, _MODULES)

logging.getLogger(__name__).addHandler(logging.NullHandler())

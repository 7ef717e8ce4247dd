"""The changes that advice consists of, and a search for those that place a resource on a node of a CIB.

This package needs only a CIB and the scheduler. ``hasim.explain.advice`` tries its results on a running cluster.
"""

from hasim.explain.remedies.changes import RemedyChange
from hasim.explain.remedies.remedy import Assessment, Remedy, SideEffect
from hasim.explain.remedies.search import RemedySearchResult, find_remedies

__all__ = ["Assessment", "Remedy", "RemedyChange", "RemedySearchResult", "SideEffect", "find_remedies"]

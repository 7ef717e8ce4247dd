"""Search for the smallest sets of changes that place a resource on a node, each verified with the scheduler."""

from hasim.explain.remedies.changes import RemedyChange
from hasim.explain.remedies.remedy import Assessment, Remedy, SideEffect
from hasim.explain.remedies.search import RemedySearchResult, find_remedies

__all__ = ["Assessment", "Remedy", "RemedyChange", "RemedySearchResult", "SideEffect", "find_remedies"]

"""Search for the smallest sets of changes that place a resource on a node, each verified with the scheduler."""

from hasim.explain.remedies.changes import RemedyChange
from hasim.explain.remedies.remedy import Remedy, SideEffect
from hasim.explain.remedies.search import RemedySearchResult, find_remedies

__all__ = ["Remedy", "RemedyChange", "RemedySearchResult", "SideEffect", "find_remedies"]

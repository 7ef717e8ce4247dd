"""Finds out what must be changed to have a resource on a node.

`find_remedies(cib, now, resource, node)` returns the smallest sets of changes that bring it there, with their command lines and
their effects on other resources. Each set has been tried with the scheduler.

============ ==============================================================
edits        functions that change a CIB
change       a change: its description, its command lines, its edit
risk         the protection that a change gives up
candidates   the changes that the causes of a placement suggest
search       tries the changes, alone and together
============ ==============================================================
"""

from hasim.explain.remedies.changes import RemedyChange
from hasim.explain.remedies.remedy import Remedy, SideEffect
from hasim.explain.remedies.search import RemedySearchResult, find_remedies

__all__ = ["Remedy", "RemedyChange", "RemedySearchResult", "SideEffect", "find_remedies"]

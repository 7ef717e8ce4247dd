"""The changes that advice consists of, and the gate that all advice must pass.

This package needs only a CIB and the scheduler. ``hasim.explain.advice`` tries the changes on a running cluster.
"""

from hasim.explain.remedies.changes import RemedyChange
from hasim.explain.remedies.remedy import Assessment, Remedy, SideEffect

__all__ = ["Assessment", "Remedy", "RemedyChange", "SideEffect"]

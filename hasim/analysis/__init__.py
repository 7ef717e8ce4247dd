"""Simulate faults to find those that cause an outage.

`OutageSearch` is the engine of ``hasim check``.
"""

from hasim.analysis.failover_table import FailoverRow
from hasim.analysis.fault_injection import ServiceOutcome, ServiceVerdict
from hasim.analysis.faults import Disturbance
from hasim.analysis.outage_search import OutageFinding, OutageSearch
from hasim.analysis.trace_search import FaultTrace
from hasim.analysis.verdict import CheckResult, Verdict

__all__ = [
    "CheckResult",
    "Disturbance",
    "FailoverRow",
    "FaultTrace",
    "OutageFinding",
    "OutageSearch",
    "ServiceOutcome",
    "ServiceVerdict",
    "Verdict",
]

"""What takes this cluster down? Tried, not guessed.

========= ======================================================================================================
services  what users have of a cluster, and who truly serves them
events    what can happen: single faults, and what people ordinarily do
trial     one event tried on a world: what becomes of each service, how long its users wait
circle    a cluster that never comes to rest, seen early
table     the failover table, and which of its rows are told as one
search    the shortest series of events that end in an outage
worlds    the worlds that series of events lead to, played here or in other processes
same      which worlds need be met only once; `twins`: which machines need be tried only once
causes    why it came to that, and what would have prevented it
checking  all of this for one cluster: `OutageSearch`
ranking   the findings, the most frightening first
decided   the same question for a configuration that only the scheduler can answer
words     a check as text for a terminal, as JSON, and for a CI's list of tests
========= ======================================================================================================
"""

from hasim.analysis.failover_table import FailoverRow
from hasim.analysis.outage_search import OutageFinding, OutageSearch

__all__ = ["FailoverRow", "OutageFinding", "OutageSearch"]

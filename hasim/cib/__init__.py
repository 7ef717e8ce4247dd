"""The cluster information base (CIB): configuration and status of a cluster.

========== =============================================================
element    `Element`: an XML element as an immutable value
xml        reading and writing XML text
document   `Cib`: the whole document, its sections and versions
history    node states and operation histories as typed values
dialect    `Dialect`: the release of the cluster software that is simulated
errors     `CibError` and `Unsupported`
values     booleans, integers and the sort order of node names
score      scores and their arithmetic
duration   intervals and timeouts
dates      dates, periods and date specifications of rules
rule       evaluating rules
nvset      sets of name/value pairs
references elements that refer to others by ``id-ref``
names      which texts are valid ids
moment     the time at which a CIB was taken
secrets    finding and masking passwords
access     `ClusterAccess`: what a program can ask of the cluster's daemons
edits      editing elements, patches, XPath
schema     checking a configuration against the schema
========== =============================================================
"""

from hasim.cib.dialect import Dialect
from hasim.cib.document import Cib
from hasim.cib.element import Element
from hasim.cib.errors import CibError, Unsupported
from hasim.cib.status import HistoryEntry, NodeState
from hasim.cib.xml import CDATA, parse_xml, write_xml, write_xml_line

INFINITY = 1_000_000
"""A score of this much or more is infinite."""

__all__ = [
    "CDATA",
    "INFINITY",
    "Cib",
    "CibError",
    "Dialect",
    "Element",
    "HistoryEntry",
    "NodeState",
    "Unsupported",
    "parse_xml",
    "write_xml",
    "write_xml_line",
]

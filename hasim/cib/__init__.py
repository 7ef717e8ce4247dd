"""The Cluster Information Base (CIB): an immutable XML document with a cluster's configuration and status."""

from hasim.cib.dialect import Dialect
from hasim.cib.document import Cib
from hasim.cib.element import Element
from hasim.cib.errors import CibError, Unsupported
from hasim.cib.status import HistoryEntry
from hasim.cib.value_parsing import is_number
from hasim.cib.xml import CDATA, parse_xml, write_xml, write_xml_line

INFINITY = 1_000_000
"""The score at or above which a value is treated as infinite."""

__all__ = [
    "CDATA",
    "INFINITY",
    "Cib",
    "CibError",
    "Dialect",
    "Element",
    "HistoryEntry",
    "Unsupported",
    "is_number",
    "parse_xml",
    "write_xml",
    "write_xml_line",
]

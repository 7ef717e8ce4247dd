"""The Cluster Information Base (CIB): an immutable XML document with a cluster's configuration and status."""

from hasim.core.cib.dialect import Dialect
from hasim.core.cib.document import Cib
from hasim.core.cib.element import Element
from hasim.core.cib.errors import CibError, Unsupported
from hasim.core.cib.status import HistoryEntry
from hasim.core.cib.value_parsing import is_number
from hasim.core.cib.xml import parse_xml, write_xml, write_xml_line

INFINITY = 1_000_000
"""The score at or above which a value is treated as infinite."""

__all__ = [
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

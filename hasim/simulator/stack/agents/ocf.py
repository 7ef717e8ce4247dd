"""Exit statuses of the OCF resource agent API."""

from hasim.data import load_table
from hasim.util.caching import cache_by_value

OK = 0
ERROR = 1
INVALID_ARGUMENTS = 2
UNIMPLEMENTED = 3
INSUFFICIENT_PRIVILEGES = 4
NOT_INSTALLED = 5
NOT_CONFIGURED = 6
NOT_RUNNING = 7
PROMOTED = 8
FAILED_PROMOTED = 9
DEGRADED = 190
DEGRADED_PROMOTED = 191

EXIT_REASON_PREFIX = "ocf-exit-reason:"
"""Marks the exit reason in the standard error of an agent."""


@cache_by_value(256)
def find_result_text(number: int, *tables: str) -> str | None:
    """Return the text for an exit or execution status from the first table of ``data/results.toml`` that has one."""
    texts = (load_table("results", table).get(str(number)) for table in tables)
    return next(filter(None, texts), None)

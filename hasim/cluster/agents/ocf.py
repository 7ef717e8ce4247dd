"""Exit statuses of the OCF resource agent API."""

OK = 0
ERROR = 1
INVALID_ARGUMENTS = 2
UNIMPLEMENTED = 3
NOT_INSTALLED = 5
NOT_CONFIGURED = 6
NOT_RUNNING = 7
PROMOTED = 8

EXIT_REASON_PREFIX = "ocf-exit-reason:"
"""Marks the exit reason in the standard error of an agent."""

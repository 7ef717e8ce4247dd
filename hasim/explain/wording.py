"""The results of operations, in the words of the status tools."""

from __future__ import annotations

NOT_INSTALLED = 5
TIMED_OUT = 2
"""The exit status for a missing agent, and the execution status of an operation that timed out."""

RESULTS = {
    0: "ok",
    1: "error",
    2: "invalid parameter",
    3: "unimplemented feature",
    4: "insufficient privileges",
    5: "not installed",
    6: "not configured",
    7: "not running",
    8: "promoted",
    9: "promoted (failed)",
    124: "timed out",
}
"""The texts that crm_mon has for the exit statuses of agents."""


def result_of(rc: int, status: int, reason: str = "") -> str:
    """The result as text, with the exit reason of the agent.

    >>> result_of(5, 0, "apache is missing")
    'not installed: apache is missing'
    """
    words = RESULTS.get(rc, f"exit status {rc}") if status != TIMED_OUT else "timed out"
    return f"{words}: {reason}" if reason else words

"""The results of operations, in the words of the status tools."""

from __future__ import annotations

from hasim.i18n import has_message, translate
from hasim.pacemaker.scheduler.reason import Reason, ReasonKind

NOT_INSTALLED = 5
TIMED_OUT = 2
"""The exit status for a missing agent, and the execution status of an operation that timed out."""

EXIT_STATUS_TEXTS = {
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


def describe_result(rc: int, status: int, reason: str = "") -> str:
    """The result as text, with the exit reason of the agent.

    >>> result_of(5, 0, "apache is missing")
    'not installed: apache is missing'
    """
    words = EXIT_STATUS_TEXTS.get(rc, f"exit status {rc}") if status != TIMED_OUT else "timed out"
    return f"{words}: {reason}" if reason else words


def get_reason_key(reason: Reason) -> str:
    """The key of the message that explains a reason; "" if there is none."""
    if reason == Reason(ReasonKind.REQUIRED, task="stonith"):
        return "reason.unfencing"
    key = f"reason.{reason.kind.name.lower().replace('_', '-')}"
    return key if has_message(key) else ""


def describe_reason(reason: Reason, lang: str) -> str:
    """The explanation of a reason, followed by the reason itself; without an explanation, the reason alone."""
    key = get_reason_key(reason)
    if not key:
        return str(reason)
    words = translate(key, lang, resource=reason.resource, what=reason.what)
    return words if words == str(reason) else translate("reason.both", lang, words=words, reason=reason)

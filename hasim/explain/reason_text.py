"""Descriptions of operation results and of the scheduler's reasons for actions."""

from __future__ import annotations

from hasim.core.scheduler.reason import Reason, ReasonKind
from hasim.i18n import has_message, translate

NOT_INSTALLED = 5
TIMED_OUT = 2
"""The execution status of an operation that timed out."""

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
"""crm_mon's descriptions of agent exit statuses."""


def describe_result(rc: int, status: int, reason: str = "") -> str:
    """Return crm_mon's wording of a result, followed by the agent's exit reason.

    >>> describe_result(5, 0, "apache is missing")
    'not installed: apache is missing'
    """
    text = EXIT_STATUS_TEXTS.get(rc, f"exit status {rc}") if status != TIMED_OUT else "timed out"
    return f"{text}: {reason}" if reason else text


def get_reason_key(reason: Reason) -> str:
    """Return the message key that explains a reason, or "" if there is none."""
    if reason == Reason(ReasonKind.REQUIRED, task="stonith"):
        return "reason.unfencing"
    key = f"reason.{reason.kind.name.lower().replace('_', '-')}"
    return key if has_message(key) else ""


def describe_reason(reason: Reason, lang: str) -> str:
    """Explain a reason and quote Pacemaker's phrase, so that learners can find it in the logs."""
    key = get_reason_key(reason)
    if not key:
        return str(reason)
    text = translate(key, lang, resource=reason.resource, what=reason.what)
    return text if text == str(reason) else translate("reason.with_original", lang, words=text, reason=reason)

"""Descriptions of operation results and of the scheduler's reasons for actions."""

from hasim.core.scheduler.reason import ActionReason, ReasonKind
from hasim.i18n import has_message, translate
from hasim.simulator.stack.agents.ocf import find_result_text

NOT_INSTALLED = 5
TIMED_OUT = 2
"""The execution status of an operation that timed out."""
AGENT_MISSING = 7
"""The execution status of an operation whose agent does not exist."""
_TIMEOUT_EXIT_STATUS = 124


def describe_result(rc: int, status: int, reason: str = "") -> str:
    """Return crm_mon's wording of a result, followed by the agent's exit reason.

    >>> describe_result(5, 0, "apache is missing")
    'not installed: apache is missing'
    """
    if status == TIMED_OUT or rc == _TIMEOUT_EXIT_STATUS:
        text = "timed out"
    else:
        text = find_result_text(rc, "exit") or f"exit status {rc}"
    return f"{text}: {reason}" if reason else text


def get_reason_key(reason: ActionReason) -> str:
    """Return the message key that explains a reason, or "" if there is none."""
    if reason == ActionReason(ReasonKind.REQUIRED, task="stonith"):
        return "reason.unfencing"
    key = f"reason.{reason.kind.name.lower().replace('_', '-')}"
    return key if has_message(key) else ""


def describe_reason(reason: ActionReason, lang: str) -> str:
    """Explain a reason and quote Pacemaker's phrase, so that learners can find it in the logs."""
    key = get_reason_key(reason)
    if not key:
        return str(reason)
    text = translate(key, lang, resource=reason.resource, what=reason.what)
    return text if text == str(reason) else translate("reason.with_original", lang, words=text, reason=reason)

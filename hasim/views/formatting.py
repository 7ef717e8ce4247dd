"""Format values for labels and alternative text."""

from hasim.cib import INFINITY
from hasim.i18n import format_list, translate


def abbreviate_list(items: list[str], limit: int, lang: str) -> str:
    """Join the first `limit` items and state how many are omitted."""
    if len(items) <= limit:
        return format_list(items, lang)
    comma = translate("list.separator", lang)
    return translate("picture.items", lang, items=comma.join(items[:limit]), count=len(items) - limit)


def format_fail_count(count: int) -> str:
    """Format a fail count as the Pacemaker tools do."""
    return "INFINITY" if count >= INFINITY else str(count)

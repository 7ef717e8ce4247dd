"""The texts of the playground's availability panel. This module imports NumPy, so it is loaded on first use."""

from collections.abc import Sequence
from html import escape
from typing import Final

from hasim.analysis.markov_chain import CauseTotal
from hasim.analysis.outage_causes import OutageCause
from hasim.i18n import translate
from hasim.replay.replay import Replay
from hasim.views import expected_downtime as wording
from hasim.views.expected_downtime import YEAR_SECONDS, DowntimeRow
from hasim.views.outage_story import tell_story

_COLUMNS: Final = ("cause", "frequency", "duration", "downtime")
_PANEL_WARNINGS: Final = {
    "downtime.incomplete": "playground.downtime.incomplete",
    "downtime.incomplete.final": "playground.downtime.incomplete",
    "downtime.needs_partitions": "playground.downtime.needs_partitions",
}
"""The warnings that give advice for Python, and their replacements."""


def list_warnings(rows: Sequence[DowntimeRow], warnings: Sequence[str], lang: str) -> list[str]:
    """Reword the warnings of a result for the panel, and add one if fencing does not reduce the downtime."""
    # Some warnings give advice for the Python API, which does not apply to the panel.
    replacements = {translate(old, lang): translate(new, lang) for old, new in _PANEL_WARNINGS.items()}
    sentences = [replacements.get(warning, warning) for warning in warnings]
    downtime_by_fencing = {row.values["fencing"]: row.solution.downtime for row in rows if "fencing" in row.values}
    if downtime_by_fencing and downtime_by_fencing[False] <= downtime_by_fencing[True]:
        sentences.append(translate("playground.downtime.needs_fencing", lang))
    return sentences


def format_key(row: DowntimeRow, cause: CauseTotal) -> str:
    """Return a name for a cause that, unlike its position, does not depend on the rates."""
    return " ".join([row.label, cause.cause, *cause.services, *cause.members])


def describe_example(row: DowntimeRow, cause: CauseTotal, example: Replay, lang: str) -> str:
    """Name a cause, and tell the events of its example."""
    name = wording.name_cause(cause, row.chain.services, lang)
    story = tell_story(example, cause, lang) or translate("playground.downtime.event.none", lang)
    return translate("playground.downtime.example", lang, cause=name, label=row.label, events=story)


def render_causes(rows: Sequence[DowntimeRow], opened_key: str, lang: str) -> str:
    """Render a table of the causes of each row, or "" if there are none."""
    if not any(row.solution.causes for row in rows):
        return ""
    columns = [translate(f"playground.downtime.column.{name}", lang) for name in _COLUMNS]
    head = "".join(f'<th scope="col">{escape(column)}</th>' for column in columns)
    groups = []
    for row in rows:
        lines = [_render_cause(row, cause, opened_key, lang) for cause in row.solution.causes]
        if len(rows) > 1:
            lines.insert(0, f'<tr><th scope="rowgroup" colspan="{len(_COLUMNS)}">{escape(row.label)}</th></tr>')
        groups.append(f"<tbody>{''.join(lines)}</tbody>")
    return f'<table lang="{lang}"><thead><tr>{head}</tr></thead>{"".join(groups)}</table>'


def _render_cause(row: DowntimeRow, cause: CauseTotal, opened_key: str, lang: str) -> str:
    key = format_key(row, cause)
    name = escape(wording.name_cause(cause, row.chain.services, lang))
    button = f'<button data-value="{escape(key)}" aria-current="{str(key == opened_key).lower()}">{name}</button>'
    figures = _format_figures(cause, lang) if row.solution.is_reliable else ["?"] * 3
    cells = "".join(f"<td>{cell}</td>" for cell in (button, *map(escape, figures)))
    return f"<tr>{cells}</tr>"


def _format_figures(cause: CauseTotal, lang: str) -> list[str]:
    """Return how often an outage happens, its mean duration, and its share of a year's downtime."""
    if cause.cause is OutageCause.NEVER_RECOVERS:
        duration = translate("playground.downtime.endless", lang)
    else:
        duration = wording.format_rounded(cause.downtime / cause.frequency, lang)
    frequency = wording.describe_frequency(cause.frequency, YEAR_SECONDS, lang)
    return [frequency, duration, wording.format_rounded(cause.downtime, lang)]

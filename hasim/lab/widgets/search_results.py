"""The box that shows the progress, the findings and the failover table of an outage search."""

from __future__ import annotations

import time
from collections.abc import Callable, Sequence
from dataclasses import replace
from html import escape
from typing import Final, Protocol

import ipywidgets as widgets

from hasim.analysis import OutageFinding
from hasim.analysis.failover_table import FailoverRow, group_rows
from hasim.analysis.formatters.fault_matrix import describe_cell, describe_faults, describe_harmless
from hasim.analysis.formatters.outages_text import describe_finding, format_names
from hasim.analysis.outage_report import ExplainedFinding
from hasim.export.templating import render_table
from hasim.i18n import translate
from hasim.lab.model.background_search import BackgroundSearch
from hasim.lab.model.controller import BoardController
from hasim.lab.widgets.base import create_button, dispose, set_disabled
from hasim.simulator.linux.time_formats import to_local_time


def render_search_status(search: BackgroundSearch, lang: str, *more: str) -> str:
    """Render the verdict and the progress. Screen readers announce it only when the search is not running."""
    parts = (*_describe_verdict(search, lang), _describe_progress(search, lang), *more)
    role = "" if search.is_running else ' role="status"'
    return f'<div lang="{lang}"{role}>{"".join(f"<p>{escape(part)}</p>" for part in parts if part)}</div>'


def _describe_progress(background: BackgroundSearch, lang: str) -> str:
    analysis = background.analysis
    if analysis is None:
        return translate("outage_search.settling", lang)
    if not analysis.services:
        return ""
    search = analysis.trace_search
    if background.is_finished:
        return translate("outage_search.finished", lang, count=analysis.max_depth)
    if not search.injection_count:
        key = "outage_search.faults" if background.is_running else "outage_search.stopped.faults"
        return translate(key, lang, done=len(analysis.failover_table), count=analysis.fault_count)
    return translate(
        "outage_search.sequences" if background.is_running else "outage_search.stopped.sequences",
        lang,
        length=search.depth,
        count=search.injection_count,
    )


def _describe_verdict(search: BackgroundSearch, lang: str) -> tuple[str, ...]:
    """Return the verdict and its reasons, unless single faults are still being tried."""
    analysis = search.analysis
    if analysis is None or (search.is_running and not analysis.trace_search.injection_count):
        return ()
    result = analysis.assess(lang)
    if search.error:
        result = replace(result, gaps=(*result.gaps, translate("check.gap.error", lang)))
    inactive = [*analysis.inactive, *analysis.inactive_members]
    silent = translate("check.not_checked", lang, names=format_names(inactive, lang)) if inactive else ""
    return result.describe(lang), *result.gaps, *(error.describe(lang) for error in analysis.config_errors), silent


def render_finding(explained: ExplainedFinding, lang: str) -> str:
    """Render a finding with its cause and prevention."""
    parts = [f'<p class="hasim-outages-summary">{escape(describe_finding(explained.finding, lang))}</p>']
    if explained.cause:
        parts.append(f"<p>{escape(explained.cause)}</p>")
    if explained.prevention:
        parts.append(f"<p>{escape(translate('check.label.prevention', lang, words=explained.prevention))}</p>")
    if explained.finding.similar:
        parts.append(f"<p>{escape(translate('check.similar', lang, count=len(explained.finding.similar)))}</p>")
    return f'<div lang="{lang}">{"".join(parts)}</div>'


def render_failover_table(rows: Sequence[FailoverRow], lang: str) -> str:
    """Render the failover table with one column per service, and the number of harmless faults below it."""
    services = [outcome.service for outcome in rows[0].outcomes]
    groups = group_rows(row for row in rows if not row.is_harmless)
    table = render_table(
        [translate("check.table.fault", lang), *services],
        [(describe_faults(group, lang), *(describe_cell(group, name, lang) for name in services)) for group in groups],
        caption=translate("outage_search.table.caption", lang),
        row_attributes=[{"class": "hasim-outages-lost"} if group.has_outage else {} for group in groups],
        lang=lang,
    )
    return f"{table}<p>{escape(describe_harmless(rows, lang))}</p>"


REFRESH_INTERVAL_SECONDS: Final = 0.3
"""The minimum number of seconds between progress updates."""


class SearchButtonCallbacks(Protocol):
    """The callbacks for the buttons in the results box."""

    replay_branch: str

    def replay(self, finding: OutageFinding, note: str) -> None: ...
    def leave_replay(self) -> None: ...
    def close(self) -> None: ...


class _FindingRow:
    """A row that shows a finding and its replay button."""

    def __init__(self, box: SearchResultsBox, explained: ExplainedFinding) -> None:
        self._box, self._explained = box, explained
        self._text = widgets.HTML()
        play = box.create_button("replay", lambda: box.play(self._explained), "play")
        self.widget = widgets.HBox([self._text, play])
        self.widget.add_class("hasim-outages-finding")

    def show(self, explained: ExplainedFinding) -> None:
        """Update the text of the finding."""
        self._explained = explained
        self._text.value = render_finding(explained, self._box.lang)


class SearchResultsBox:
    """A box with the search results. During a replay, it shows only the replayed finding and the Back button."""

    def __init__(self, controller: BoardController, control: SearchButtonCallbacks, search: BackgroundSearch) -> None:
        self._controller, self.lang = controller, controller.lang
        self._control, self._search = control, search
        self._rows: dict[object, _FindingRow] = {}
        self._last = time.monotonic()
        self._in_view = False
        self._state, self._effects, self._seen = widgets.HTML(), widgets.HTML(), widgets.HTML()
        self._effects.add_class("hasim-outages-effects")
        self._stop = self.create_button("stop", self._toggle, "stop")
        self._table = widgets.ToggleButton(description=translate("outage_search.table", self.lang), icon="table")
        self._table.layout = widgets.Layout(width="auto", margin="2px")
        self._table.add_class("hasim-outages-table")
        self._table.observe(lambda _: self.refresh(), "value")
        close = create_button(translate("outage_search.discard", self.lang), control.close, icon="times")
        self._found = widgets.VBox()
        self._found.add_class("hasim-outages-results")
        buttons = widgets.HBox([self._stop, self._table, close])
        self._all = widgets.VBox([self._state, buttons, self._effects, self._found])
        self._back = self.create_button("back", self._return, "undo")
        self._visit = widgets.VBox([self._seen, self._back])
        self.widget = widgets.VBox([self._visit, self._all])

    def create_button(self, key: str, on_click: Callable[[], None], icon: str) -> widgets.Button:
        """Create a button with a translated label."""
        button = create_button(translate(f"outage_search.{key}", self.lang), on_click, icon=icon)
        button.add_class(f"hasim-outages-{key}")
        return button

    def _toggle(self) -> None:
        (self._search.stop if self._search.is_running else self._search.resume)()

    def play(self, explained: ExplainedFinding) -> None:
        """Replay a finding on the Board."""
        self._seen.value = render_finding(explained, self.lang)
        self._control.replay(explained.finding, describe_finding(explained.finding, self.lang))
        self._back.focus()

    def _return(self) -> None:
        self._control.leave_replay()
        self._stop.focus()

    def show_progress(self) -> None:
        """Refresh, at most every `REFRESH_INTERVAL_SECONDS` seconds while the search runs."""
        if self._search.is_running and time.monotonic() - self._last < REFRESH_INTERVAL_SECONDS:
            return
        if not self._in_view:  # The page has rendered the box by now, so focusing scrolls to it.
            self._in_view = True
            self._stop.focus()
        self.refresh()

    def refresh(self) -> None:
        """Update the status, the findings and the failover table."""
        self._last = time.monotonic()
        replaying = bool(self._control.replay_branch)
        self._visit.layout.display = None if replaying else "none"
        self._all.layout.display = "none" if replaying else None
        self._show_state()
        self._show_findings()
        analysis = self._search.analysis
        rows = analysis.failover_table if self._table.value and analysis is not None else ()
        self._effects.value = render_failover_table(rows, self.lang) if rows else ""
        self._found.layout.display = "none" if rows else None

    def _show_state(self) -> None:
        search, controller = self._search, self._controller
        error = translate("board.error", self.lang, error=search.error) if search.error else ""
        earlier = ""
        if not self._control.replay_branch and controller.session.world is not search.initial_world:
            clock = f"{to_local_time(search.initial_world.now, search.initial_world.timezone):%H:%M:%S}"
            earlier = translate("outage_search.outdated", self.lang, clock=clock)
        self._state.value = render_search_status(search, self.lang, error, earlier)
        key, icon = ("stop", "stop") if search.is_running else ("continue", "search")
        self._stop.description = translate(f"outage_search.{key}", self.lang)
        self._stop.icon = icon
        set_disabled(self._stop, translate("disabled.finished", self.lang) if search.is_finished else "")

    def _show_findings(self) -> None:
        """Update the rows in place, so that the focused button keeps its focus."""
        findings = {item.finding.trace.events: item for item in self._search.findings}
        for key in set(self._rows) - set(findings):
            dispose(self._rows.pop(key).widget)
        for key, explained in findings.items():
            if key not in self._rows:
                self._rows[key] = _FindingRow(self, explained)
            self._rows[key].show(explained)
        self._found.children = tuple(self._rows[key].widget for key in findings)

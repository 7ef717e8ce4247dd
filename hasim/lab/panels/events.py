"""The panel with the filterable event log. Clicking an event seeks to it in the history."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from html import escape

import ipywidgets as widgets

from hasim.export.templating import SafeHtml, render_table
from hasim.i18n import translate
from hasim.lab.model.controller import BoardController
from hasim.lab.widgets.base import PANEL_STYLE, ClickableHtml, add_description, set_options
from hasim.session import Session
from hasim.simulator.engine import EventRecord
from hasim.simulator.stack.status.event_text import describe_kind, describe_record
from hasim.views.palette import THEME

MAX_EVENTS = 200
"""The maximum number of events to show. The oldest are omitted."""
EVERY = ""
WIDTHS = {"kind": "11em", "node": "8em", "resource": "9em", "text": "8em", "start": "4.5em", "end": "4.5em"}
CELL = "text-align:left;padding-right:1em;vertical-align:top"
LINK = f"border:0;background:none;padding:0;font:inherit;color:{THEME.accent};text-decoration:underline;cursor:pointer"


@dataclass(frozen=True, slots=True)
class EventRow:
    """A row of the event log. `moment` is its input's position in the history; `future` is True if that was undone."""

    record: EventRecord
    moment: int
    future: bool = False

    @property
    def resources(self) -> tuple[str, ...]:
        """The resource that the event concerns, if any."""
        found = self.record.details.get("resource")
        return (str(found).partition(":")[0],) if found else ()


class EventsPanel:
    """A table of events with filters for kind, node, resource, text, and time."""

    def __init__(self, controller: BoardController, lang: str) -> None:
        self._controller = controller
        self._lang = lang
        self._filters = {name: self._create_filter(name) for name in WIDTHS}
        self._is_refreshing = False
        self._table = ClickableHtml(lambda moment: controller.seek(int(moment)))
        parts = [
            add_description(translate(f"panel.events.{name}", lang), control) for name, control in self._filters.items()
        ]
        wrap = widgets.Layout(flex_flow="row wrap", align_items="center")
        self.widget = widgets.VBox([widgets.HBox(parts, layout=wrap), self._table])

    def _create_filter(self, name: str) -> widgets.Widget:
        layout = widgets.Layout(width=WIDTHS[name], margin="2px")
        every = (translate("panel.events.all", self._lang), EVERY)
        if name in ("kind", "node", "resource"):
            control = widgets.Dropdown(options=[every], layout=layout)
        else:
            control = widgets.Text(layout=layout)
        control.add_class(f"hasim-events-{name}")
        control.observe(lambda _: self._show(), "value")
        return control

    def refresh(self) -> None:
        """Update the choices of the filters, and show the events that match."""
        rows = list(iter_event_rows(self._controller.session))
        kinds = {each.record.kind for each in rows}
        self._is_refreshing = True
        try:
            self._update_options("kind", {kind: describe_kind(kind, self._lang) for kind in kinds})
            self._update_options("node", {name: name for name in self._controller.session.nodes})
            self._update_options("resource", {name: name for each in rows for name in each.resources})
        finally:
            self._is_refreshing = False
        self._show(rows)

    def _update_options(self, name: str, words: dict[str, str]) -> None:
        every = (translate("panel.events.all", self._lang), EVERY)
        offered = sorted((text, value) for value, text in words.items())
        set_options(self._filters[name], (every, *offered))

    def _show(self, rows: list[EventRow] | None = None) -> None:
        """Show the rows that match the filters. By default, the rows are read from the session."""
        if self._is_refreshing:
            return
        if rows is None:
            rows = list(iter_event_rows(self._controller.session))
        values = {name: control.value for name, control in self._filters.items()}
        event_filter = EventFilter(**values, lang=self._lang)
        matching = [row for row in rows if event_filter.matches(row)]
        self._table.html = _render_table(matching[-MAX_EVENTS:], len(matching), len(rows), self._lang)


@dataclass(frozen=True, slots=True)
class EventFilter:
    """The event filter settings. An empty value matches everything. `start` and `end` are seconds, as entered."""

    kind: str
    node: str
    resource: str
    text: str
    start: str
    end: str
    lang: str

    def matches(self, event: EventRow) -> bool:
        """Return whether the event matches all filters."""
        record = event.record
        return (
            self.kind in (EVERY, record.kind)
            and self.node in (EVERY, record.node)
            and self.resource in (EVERY, *event.resources)
            and _parse_number(self.start, 0) <= record.time / 1000 <= _parse_number(self.end, float("inf"))
            and self._matches_text(record)
        )

    def _matches_text(self, record: EventRecord) -> bool:
        text = self.text.casefold()
        return not text or text in record.text.casefold() or text in describe_record(record, self.lang).casefold()


def _parse_number(text: str, default: float) -> float:
    """Parse a number, returning `default` if the text is invalid."""
    try:
        return float(text)
    except ValueError:
        return default


def iter_event_rows(session: Session) -> Iterator[EventRow]:
    """Yield all events, oldest first, including those of undone inputs."""
    past = len(session.history)
    for moment, step in enumerate((*session.history, *session.replay.redo_stack), 1):
        for record in step.records:
            yield EventRow(record, moment, moment > past)


def _render_table(events: Sequence[EventRow], match_count: int, total: int, lang: str) -> str:
    """Render the events as an HTML table, newest first, with the number of matching and total events."""
    rows = [_format_row(each, lang) for each in reversed(events)]
    styles = [{"style": f"color:{THEME.muted};font-style:italic"} if each.future else {} for each in reversed(events)]
    headers = [translate(f"panel.events.{name}", lang) for name in ("time", "node", "kind", "description")]
    count = translate("panel.events.count", lang, shown=match_count, count=total)
    if match_count > len(rows):
        count += translate("panel.events.last", lang, count=len(rows))
    hint = translate("panel.events.hint", lang) if rows else ""
    body = render_table(headers, rows, cell_style=CELL, row_attributes=styles)
    note = f"{escape(count)} <span style='color:{THEME.muted}'>{escape(hint)}</span>"
    return f'<div class="hasim-events" lang="{lang}" style="{PANEL_STYLE}">{note}{body}</div>'


def _format_row(event: EventRow, lang: str) -> list[str]:
    """Return the cells of an event. Its time is a button that goes to that point in the history."""
    seconds = f"{event.record.time / 1000:.1f}"
    tip = escape(translate("panel.events.go", lang, seconds=seconds))
    link = f'<button type="button" data-value="{event.moment}" title="{tip}" style="{LINK}">{seconds}</button>'
    kind = describe_kind(event.record.kind, lang)
    if event.future:
        kind += " " + translate("panel.events.undone", lang)
    return [SafeHtml(link), event.record.node, kind, describe_record(event.record, lang)]

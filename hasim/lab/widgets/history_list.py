"""Render the inputs around the current position, with their events, as HTML."""

from html import escape

from hasim.i18n import translate
from hasim.lab.model.history import NotableEventIndex, describe_input
from hasim.lab.widgets.base import PANEL_STYLE
from hasim.pacemaker import World
from hasim.pacemaker.event_text import describe_record
from hasim.session import Session, Step
from hasim.views.palette import LIGHT

CONTEXT_INPUTS = 8
"""The number of inputs listed before and after the current position."""
MAX_EVENTS = 100

MONO = "font-family:'DejaVu Sans Mono','Noto Sans Mono CJK JP',monospace;font-size:12.5px;overflow-wrap:anywhere"
ROW = "padding:1px 6px;border-left:5px solid {edge};color:{ink};{mono}"


def render_history(session: Session, lang: str, index: NotableEventIndex) -> str:
    """Render the nearby inputs and the events of the last applied one."""
    steps = (*session.history, *session.redo_stack)
    now = len(session.history)
    first, last = max(0, now - CONTEXT_INPUTS), min(len(steps), now + CONTEXT_INPUTS)
    begin = [_render_row(0, translate("panel.travel.start", lang), now, lang)] if first == 0 else ["<div>…</div>"]
    worlds = [session.initial_world, *(step.world for step in steps)]
    index.prune(steps)
    rows = []
    for i in range(first, last):
        notable = index.get_events(worlds[i], steps[i])
        text = _describe_with_time(steps[i], worlds[i], lang) + "".join(
            f"  ● {translate(f'moment.{kind}', lang)}" for kind in notable
        )
        rows.append(_render_row(i + 1, text, now, lang))
    end = ["<div>…</div>"] if last < len(steps) else []
    events = _render_events(session.history[-1], lang) if now else ""
    note = f'<div style="margin-top:4px;color:{LIGHT.muted}">{escape(translate("panel.travel.note", lang))}</div>'
    body = "".join([*begin, *rows, *end, events, note])
    return f'<div class="hasim-inputs" lang="{lang}" style="{PANEL_STYLE}">{body}</div>'


def _render_row(position: int, text: str, now: int, lang: str) -> str:
    """Render one input. The current and the undone ones are also marked in text."""
    edge, color, mark = LIGHT.background, LIGHT.text, ""
    if position == now:
        edge, mark = LIGHT.accent, f" ◀ {translate('panel.travel.now', lang)}"
    elif position > now:
        color, mark = LIGHT.muted, f" ({translate('panel.travel.future', lang)})"
    style = ROW.format(edge=edge, ink=color, mono=MONO)
    current = ' aria-current="step"' if position == now else ""
    return f'<div{current} style="{style}">{position}. {escape(text)}<b>{escape(mark)}</b></div>'


def _render_events(step: Step, lang: str) -> str:
    records = step.records[:MAX_EVENTS]
    rows = "".join(
        f"<li>{record.time / 1000:.1f} s: {escape(describe_record(record, lang))}</li>" for record in records
    )
    return f'<ul tabindex="0" style="margin:4px 0;max-height:180px;overflow:auto">{rows}</ul>' if rows else ""


def _describe_with_time(step: Step, before: World, lang: str) -> str:
    """An input in words, with the simulated time at which it began."""
    return f"{before.time / 1000:.1f} s  {describe_input(step, before, lang)}"

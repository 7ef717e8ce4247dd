"""The still picture that a cell which changed the cluster leaves in its output: before and after, and a sentence.

It is an ordinary output: later steps do not change it, and it is saved with the notebook.
"""

from __future__ import annotations

import asyncio
import sys
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import replace
from html import escape
from importlib import import_module
from typing import Final

from hasim.draw.history.failcounts import Timeline, read_timeline
from hasim.lab import current
from hasim.lab.live import Reel, Told
from hasim.lab.output import show
from hasim.session import Session
from hasim.views.animation.serialize import serialize_view
from hasim.views.collect import build_cluster_view

AHEAD: Final = ("hasim.views.animation.deeds", "hasim.draw.history.before_after", "hasim.tools.completion")
"""Modules that the first steps need, but not the first picture of a cluster.

The last one loads matplotlib, which takes half a second.
"""
IDLE: Final = 1.0
"""Seconds after a cell until these modules are loaded, so that the learner does not have to wait for them."""
STYLE: Final = "margin:4px 0;max-width:520px;font-size:13px;line-height:1.4"
_alone: dict[str, Reel] = {}
"""What follows the sessions that are used without a Board, by language."""


def keep() -> None:
    """Show a still of each session that the last cell changed; then load modules that the next steps need."""
    for session, reel in _shown():
        told = reel.end()
        text = html(told, session, reel.lang) if told is not None else ""
        if told is not None and text:
            show({"text/html": text, "text/plain": told.film.sentence})
    for module in AHEAD:
        if module not in sys.modules:
            with suppress(RuntimeError):  # there is no event loop
                asyncio.get_running_loop().call_later(IDLE, import_module, module)


def _shown() -> Iterator[tuple[Session, Reel]]:
    """The sessions of the newest Boards, refreshed, or the one that is used without a Board."""
    for board in dict.fromkeys(current.CURRENT.boards.values()):
        if board.behind:
            board.refresh()
        yield board.session, board.reel
    session = current.CURRENT.session
    if session is not None and current.CURRENT.board is None:
        reel = _alone.setdefault(session.lang, Reel(None, session.lang))
        reel.show(session, "")
        yield session, reel


def html(told: Told, session: Session, lang: str) -> str:
    """A still as HTML, for light and dark pages; "" if there is nothing to show."""
    from hasim.draw import svg
    from hasim.draw.drawing import style
    from hasim.draw.history.before_after import before_and_after, differ, in_words

    before, after = serialize_view(build_cluster_view(told.before), lang), told.film.frames[-1].to_json(lang)
    sentence = told.film.sentence
    counts = _changed(read_timeline(session), told.before.time / 1000)
    if not (sentence or counts or differ(before, after)):
        return ""
    drawn = svg(before_and_after(before, after, counts, lang), in_words(before, after, lang), told.name)
    drawn = drawn.replace(style.BLACK, "currentColor").replace(style.WHITE, "none")
    said = f'<figcaption style="margin:0 0 4px"><small>{after["clock"]}</small> {escape(sentence)}</figcaption>'
    name = f'class="hasim-still" data-hasim-film="{told.name}" lang="{lang}"'
    return f'<figure {name} style="{STYLE}">{said}{drawn}</figure>'


def _changed(counts: Timeline, since: float) -> Timeline | None:
    """The fail counts that have changed since a moment (in seconds); None if there are none."""
    lines = tuple(line for line in counts.lines if line.changes[-1][0] > since)
    return replace(counts, lines=lines) if lines else None

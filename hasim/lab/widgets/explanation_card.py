"""The answer to "why?", shown above the cluster picture: the cause, the evidence and the remedies."""

from __future__ import annotations

from html import escape
from typing import TYPE_CHECKING

import ipywidgets as widgets

from hasim.explain.explanation import Explanation
from hasim.i18n import translate
from hasim.lab.widgets.base import create_button, update_traits
from hasim.tools.equivalents.verbs import CRM, PCS

if TYPE_CHECKING:
    from hasim.lab.board import Board
    from hasim.pacemaker import World


class ExplanationCard:
    """A box that holds an answer. It closes when the session changes, because the answer may then be wrong."""

    def __init__(self, board: Board) -> None:
        self._board = board
        self._asked: World | None = None
        self._about = ""
        self._text = widgets.HTML()
        close = create_button(translate("why.close", board.lang), self.close, icon="times")
        self._scores = create_button(translate("why.scores", board.lang), self.more, icon="calculator")
        self.widget = widgets.VBox([self._text, widgets.HBox([close, self._scores])])
        self.widget.layout.display = "none"
        self.widget.add_class("hasim-explanation")

    @property
    def text(self) -> str:
        """The answer that is shown, as HTML."""
        return str(self._text.value)

    def ask(self, about: str) -> None:
        """Show why a resource or a node is in its present state."""
        board = self._board
        self._asked, self._about = board.session.world, about
        found = board.session.why(about, lang=board.lang)
        update_traits(self._text, value=render_explanation(found, board.lang, board.tools))
        update_traits(self._scores.layout, display="none" if about in board.session.nodes else None)
        update_traits(self.widget.layout, display=None)

    def close(self) -> None:
        """Hide the box."""
        self._asked = None
        update_traits(self.widget.layout, display="none")

    def refresh(self) -> None:
        """Close the box if the session has changed since the question was asked."""
        if self._asked is not None and self._asked is not self._board.session.world:
            self.close()

    def more(self) -> None:
        """Open the panel with the scores of each node and the changes that would move the resource."""
        self._board.drawer.open("why")
        self._board.drawer.panel("why").ask(self._about)


def render_explanation(found: Explanation, lang: str, tools: str = CRM) -> str:
    """The answer as HTML, the cause first; commands are those of crm or pcs."""
    parts = [f'<p class="hasim-cause">{escape(found.cause)}</p>', *(f"<p>{escape(each)}</p>" for each in found.notes)]
    if found.evidence:
        lines = "".join(f"<li><code>{escape(each)}</code></li>" for each in found.evidence)
        parts.append(f"<b>{escape(translate('answer.evidence', lang))}</b><ul>{lines}</ul>")
    if found.remedies:
        lines = "".join(
            f"<li>{escape(each.describe(lang))}{''.join(f'<code>{escape(line)}</code>' for line in typed)}</li>"
            for each in found.remedies
            for typed in [each.pcs if tools == PCS else each.commands]
        )
        parts.append(f"<b>{escape(translate('answer.remedies', lang))}</b><ul>{lines}</ul>")
    return f'<div role="status" lang="{lang}">{"".join(parts)}</div>'

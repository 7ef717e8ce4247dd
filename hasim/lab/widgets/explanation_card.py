"""The card above the diagram that explains the state of a resource or node."""

from __future__ import annotations

from collections.abc import Callable
from html import escape

import ipywidgets as widgets

from hasim.explain.explanation import Explanation
from hasim.i18n import translate
from hasim.lab.model.controller import BoardController
from hasim.lab.widgets.base import ObservingView, create_button, update_traits
from hasim.tools.equivalents.verbs import CRM, PCS


class ExplanationCard(ObservingView):
    """Explains the controller's `explained` resource or node, and closes when the session changes."""

    def __init__(self, controller: BoardController, show_scores: Callable[[str], None]) -> None:
        super().__init__(controller)
        self._world = controller.session.world
        self._text = widgets.HTML()
        close = create_button(translate("why.close", controller.lang), self.close, icon="times")
        self._scores = create_button(
            translate("why.scores", controller.lang), lambda: show_scores(controller.explained), icon="calculator"
        )
        self.widget = widgets.VBox([self._text, widgets.HBox([close, self._scores])])
        self.widget.layout.display = "none"
        self.widget.add_class("hasim-explanation")
        self._observe(controller, "explained", self._show)

    @property
    def text(self) -> str:
        """The explanation as HTML."""
        return str(self._text.value)

    def close(self) -> None:
        """Hide the card."""
        self._controller.explained = ""

    def refresh(self) -> None:
        """Close the card if the explanation is out of date."""
        if self._world is not self._controller.session.world:
            self.close()

    def _show(self) -> None:
        controller = self._controller
        session, name = controller.session, controller.explained
        if name:
            self._world = session.world
            explanation = session.why(name, lang=controller.lang)
            update_traits(self._text, value=render_explanation(explanation, controller.lang, controller.tools))
            update_traits(self._scores.layout, display="none" if name in session.nodes else None)
        update_traits(self.widget.layout, display=None if name else "none")


def render_explanation(explanation: Explanation, lang: str, tools: str = CRM) -> str:
    """Render the cause, evidence and remedies as HTML, with commands in the syntax of `tools`."""
    parts = [
        f'<p class="hasim-cause">{escape(explanation.cause)}</p>',
        *(f"<p>{escape(item)}</p>" for item in explanation.notes),
    ]
    if explanation.evidence:
        lines = "".join(f"<li><code>{escape(item)}</code></li>" for item in explanation.evidence)
        parts.append(f"<b>{escape(translate('answer.evidence', lang))}</b><ul>{lines}</ul>")
    if explanation.remedies:
        lines = "".join(
            f"<li>{escape(item.describe(lang))}{''.join(f'<code>{escape(line)}</code>' for line in commands)}</li>"
            for item in explanation.remedies
            for commands in [item.pcs if tools == PCS else item.commands]
        )
        parts.append(f"<b>{escape(translate('answer.remedies', lang))}</b><ul>{lines}</ul>")
    return f'<div role="status" lang="{lang}">{"".join(parts)}</div>'

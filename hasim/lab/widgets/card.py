"""The card that presents every task and question."""

from collections.abc import Callable, Iterable, Sequence
from html import escape
from itertools import zip_longest
from typing import Any, Final, Literal, NamedTuple, TypedDict

import ipywidgets as widgets
import traitlets

from hasim.export.markdown import render_code_spans, render_markdown
from hasim.i18n import translate
from hasim.i18n.notices import translate_notices
from hasim.lab.widgets.frontend_widget import FrontendWidget, create_json_trait
from hasim.lab.widgets.static_copy import StaticCopy
from hasim.replay.log.steps import Step
from hasim.views.palette import THEME

CardStatus = Literal["open", "done", "skipped"]
_MARKS: Final = {True: ("✔", THEME.ok), False: ("✘", THEME.error), None: ("○", THEME.muted)}
_MARK_LABEL_KEYS: Final = {True: "exercise.met", False: "exercise.open", None: "exercise.unchecked"}
_PROGRESS_STYLE: Final = f"float:right;margin-left:8px;color:{THEME.muted}"
_WARNING_STYLE: Final = f"border-left:3px solid {THEME.warning};margin:4px 0;padding-left:8px"
_COPY_STYLE: Final = f"border:1px solid {THEME.divider};border-radius:8px;padding:8px 12px"


class CardAction(NamedTuple):
    """A button of a card. It is disabled without a callback. The keys of answers have the form ``choice:ANSWER``."""

    key: str
    label: str
    callback: Callable[[], object] | None
    is_selected: bool = False
    tip: str = ""


class CardButton(TypedDict):
    """A `CardAction` as the browser gets it."""

    key: str
    label: str
    tip: str
    enabled: bool
    selected: bool


class CardField(TypedDict):
    """A text field of a card, with the value that was last submitted."""

    label: str
    placeholder: str
    value: str


class CardForm(TypedDict):
    """Text fields, the label of the button that submits them, and a note on the submitted values."""

    fields: list[CardField]
    submit: str
    note: str


class CardContent(TypedDict):
    """What a card shows. `instruction`, `feedback`, `details`, and `verdict` are HTML."""

    kind: str
    lang: str
    status: CardStatus
    instruction: str
    feedback: str
    details: str
    verdict: str
    has_terminal: bool
    buttons: list[CardButton]
    form: CardForm | None


class Card(FrontendWidget):
    """An instruction, feedback, and buttons in one widget, with a copy that is saved with the notebook."""

    view = "card"
    content: CardContent | None = create_json_trait()
    board = traitlets.Unicode().tag(sync=True)
    """The name of the Board whose `TerminalSlot` can take the terminal of this card, or ""."""

    def __init__(self, kind: str, card_lang: str, **traits: Any) -> None:
        super().__init__(**traits)
        self._kind = kind
        self._lang = card_lang
        self.copy = StaticCopy()
        self.actions: dict[str, CardAction] = {}
        self.html = ""
        self.on_msg(lambda _, message, __: self.click(message.get("action", "")))

    def click(self, key: str) -> None:
        """Run the action of a button, unless it has been disabled or removed since the click."""
        if key in self.actions and (callback := self.actions[key].callback):
            callback()

    def display(self, container: widgets.Widget | None = None) -> None:
        """Display the card, or a container that holds it, followed by the copy."""
        self.copy.display(container or self)

    def show(
        self,
        status: CardStatus,
        instruction: str,
        *,
        feedback: str = "",
        details: str = "",
        verdict: str = "",
        actions: Iterable[CardAction] = (),
        has_terminal: bool = False,
        form: CardForm | None = None,
        saved: str = "",
        unsaved: str = "",
    ) -> None:
        """Replace the content. The HTML in `saved` appears only in the copy, which has no buttons and no terminal.

        The HTML in `unsaved` follows the verdict, but not in the copy.
        """
        self.actions = {action.key: action for action in actions}
        self.html = f"{instruction}{feedback}{details}<div>{verdict}</div>"
        self.content = {
            "kind": self._kind,
            "lang": self._lang,
            "status": status,
            "instruction": instruction,
            "feedback": feedback,
            "details": details,
            "verdict": verdict + unsaved,
            "has_terminal": has_terminal,
            "form": form,
            "buttons": [
                {"key": key, "label": label, "tip": tip, "enabled": callback is not None, "selected": is_selected}
                for key, label, callback, is_selected, tip in self.actions.values()
            ],
        }
        attributes = f'data-hasim-card="{status}" lang="{escape(self._lang)}" style="{_COPY_STYLE}"'
        self.copy.update(f'<div class="hasim-card mathjax_ignore tex2jax_ignore" {attributes}>{self.html}{saved}</div>')


def render_instruction(title: str, text: str = "", progress: str = "") -> str:
    """Render a plain title and the Markdown that follows it, with the lesson's progress beside them."""
    corner = f'<small class="hasim-card-progress" style="{_PROGRESS_STYLE}">{progress}</small>' if progress else ""
    return f'<div>{corner}<b class="hasim-card-title">{escape(title)}</b> {render_markdown(text) if text else ""}</div>'


def render_exam_number(number: int, lang: str) -> str:
    """Render the line above an exam task. The page compares its attribute with the number in the set-up cell."""
    text = translate("exercise.exam_number", lang, number=number)
    return f'<div data-hasim-exam="{number}"><b>{escape(text)}</b></div>'


def render_credit(steps: Iterable[Step], lang: str) -> str:
    """Render the note for a cell that the learner has anticipated, and what its commands would have printed."""
    printed = translate_notices("".join(step.result.stdout + step.result.stderr for step in steps), lang)
    output = render_note(translate("lesson.credited.output", lang)) + f"<pre>{escape(printed)}</pre>"
    note = render_verdict(translate("lesson.credited", lang), True)
    return f'<div class="hasim-credit" role="status" lang="{escape(lang)}">{note}{output if printed else ""}</div>'


def render_note(text: str) -> str:
    """Render a secondary line of text, unless it is empty."""
    return f'<div class="hasim-card-note">{render_code_spans(text)}</div>' if text else ""


def render_hint(text: str, lang: str) -> str:
    """Render a hint."""
    return f'<div class="hasim-card-hint">{render_code_spans(translate("exercise.hint", lang, hint=text))}</div>'


def render_warnings(warnings: Iterable[str], lang: str) -> str:
    """Render the warnings of a solved task."""
    label = f"<b>⚠ {escape(translate('warning.label', lang))}</b>"
    attributes = f'class="hasim-card-warning" role="status" style="{_WARNING_STYLE}"'
    return "".join(f"<div {attributes}>{label} {render_code_spans(text)}</div>" for text in warnings)


def render_verdict(text: str, is_success: bool) -> str:
    """Render the outcome of an attempt."""
    mark, color = _MARKS[is_success]
    return f'<b style="color:{color}">{mark} {escape(text)}</b>'


def render_checklist(goals: Sequence[tuple[str, bool | None]], observations: Sequence[str], lang: str) -> str:
    """Render goals that are met, unmet, or not attempted (None), each above its observation."""
    rows = []
    for (text, is_met), observation in zip_longest(goals, observations[: len(goals)]):
        mark, color = _MARKS[is_met]
        label = translate(_MARK_LABEL_KEYS[is_met], lang)
        icon = f'<span role="img" aria-label="{label}" style="color:{color}">{mark}</span>'
        rows.append(f'<div role="listitem">{icon} {render_code_spans(text)}{render_note(observation or "")}</div>')
    return f'<div class="hasim-card-goals" role="list">{"".join(rows)}</div>' if rows else ""

"""Small HTML fragments: the step log, lecture notes, alerts and download links."""

from base64 import b64encode
from collections.abc import Mapping
from html import escape

from hasim.i18n import translate
from hasim.lab.model.user_actions import StepOutcome
from hasim.lab.widgets.base import ALERT_STYLE
from hasim.views.palette import THEME


def render_lecture_note(note: Mapping[str, str]) -> str:
    """Render a note with one paragraph per language."""
    texts = "".join(f'<p lang="{escape(lang)}">{escape(text)}</p>' for lang, text in note.items())
    return f'<div class="hasim-note" role="status">{texts}</div>' if note else ""


def render_alert(text: str) -> str:
    """Render an error message that screen readers announce."""
    return f'<div role="alert" style="{ALERT_STYLE};white-space:pre-wrap">{escape(text)}</div>'


def render_log(lang: str, outcome: StepOutcome, *, hidden: bool = False) -> str:
    """Render the commands of a step, each followed by its output unless that is hidden, and any error."""
    error = render_alert(outcome.error) if outcome.error else ""
    parts = []
    # A warning shares the log's line so that it does not cover the plots. It comes first so that it is never truncated.
    if outcome.warning and not hidden:
        parts.append(f'<strong role="alert">{escape(outcome.warning)}</strong>')
    for index, line in enumerate(outcome.lines):
        parts.append(f"<span>{escape(line)}</span>")
        if not hidden:
            parts.append(_render_output(outcome.earlier_output.get(index, "")))
    printed = "" if hidden else _render_output(outcome.printed)
    text = "\n".join(filter(None, [*parts, printed]))
    if not text:
        return error
    classes = "hasim-log hasim-failed" if outcome.failed and printed else "hasim-log"
    if outcome.is_remark:
        classes += " hasim-remark"
    link = f'tabindex="0" data-hasim-link="commands" title="{escape(translate("panel.commands", lang))}"'
    return f'<pre class="{classes}" lang="{lang}" {link}>{text}</pre>{error}'


def _render_output(text: str) -> str:
    text = text.rstrip("\n")
    return f"<samp>{escape(text)}</samp>" if text else ""


LINK_STYLE = (
    f"display:inline-block;margin:2px;padding:3px 10px;border:1px solid {THEME.border};border-radius:2px;"
    f"background:{THEME.surface};"
    f"color:{THEME.text};font-size:13px;text-decoration:none"
)


def render_download_link(text: str, name: str, mime_type: str, label: str, css_suffix: str) -> str:
    """Render a button-like link that contains the file as a data URI."""
    data = b64encode(text.encode()).decode()
    target = f'href="data:{mime_type};charset=utf-8;base64,{data}" download="{escape(name)}"'
    return f'<a class="hasim-{css_suffix}" {target} style="{LINK_STYLE}">{escape(label)}</a>'

"""Small HTML fragments: the step log, lecture notes, alerts, crm_mon output and download links."""

from base64 import b64encode
from collections.abc import Mapping
from html import escape

from hasim.i18n import translate
from hasim.lab.model.user_actions import StepOutcome
from hasim.session import Session
from hasim.session.sandbox import Sandbox
from hasim.views.palette import LIGHT

PRE_ATTRIBUTES = (
    'tabindex="0" style="'  # A scrollable element must be reachable by keyboard.
    f"background:var(--jp-layout-color2,{LIGHT.surface});color:var(--jp-ui-font-color1,{LIGHT.text});"
    f"border-radius:4px;"
    f"border:1px solid var(--jp-border-color2,{LIGHT.divider});margin:4px 0;padding:6px 10px;"
    "font-family:DejaVu Sans Mono,Noto Sans Mono CJK JP,monospace;font-size:0.9em;line-height:1.35;"
    'white-space:pre;max-height:12em;overflow:auto"'
)
LOG_ALERT_STYLE = (
    f"background:{LIGHT.error_surface};color:{LIGHT.text};border-left:4px solid {LIGHT.error};"
    f"margin:4px 0;padding:4px 10px;white-space:pre-wrap"
)


def render_lecture_note(note: Mapping[str, str]) -> str:
    """Render a note with one paragraph per language."""
    texts = "".join(f'<p lang="{lang}">{escape(text)}</p>' for lang, text in note.items())
    return f'<div class="hasim-note" role="status">{texts}</div>' if note else ""


def render_alert(text: str) -> str:
    """Render an error message that screen readers announce."""
    return f'<div role="alert" style="{LOG_ALERT_STYLE}">{escape(text)}</div>'


def render_log(lang: str, outcome: StepOutcome, *, hidden: bool = False) -> str:
    """Render the commands of a step, their output unless it is hidden, and any error."""
    error = render_alert(outcome.error) if outcome.error else ""
    printed = "" if hidden else outcome.printed.rstrip("\n")
    text = escape("\n".join(part for part in (*outcome.lines, printed) if part))
    return (f'<pre class="hasim-log" lang="{lang}" {PRE_ATTRIBUTES}>{text}</pre>' if text else "") + error


def render_crm_mon(session: Session, lang: str) -> str:
    """Render crm_mon's output on the first cluster member, without changing the session."""
    node = next((name for name in session.nodes if session.view(name) is not None), None)
    if node is None:
        return f"<div>{escape(translate('board.no_screen', lang))}</div>"
    step = Sandbox(session.world).run(node, "crm_mon -Afr1")
    title = escape(translate("board.screen", lang, node=node))
    return f'<div>{title}</div><pre class="hasim-screen" {PRE_ATTRIBUTES}>{escape(step.stdout)}</pre>'


LINK_STYLE = (
    f"display:inline-block;margin:2px;padding:3px 10px;border:1px solid {LIGHT.border};border-radius:2px;"
    f"background:{LIGHT.surface};"
    f"color:{LIGHT.text};font-size:13px;text-decoration:none"
)


def render_download_link(text: str, name: str, mime_type: str, label: str, css_suffix: str) -> str:
    """Render a button-like link that contains the file as a data URI."""
    data = b64encode(text.encode()).decode()
    target = f'href="data:{mime_type};charset=utf-8;base64,{data}" download="{escape(name)}"'
    return f'<a class="hasim-{css_suffix}" {target} style="{LINK_STYLE}">{escape(label)}</a>'

"""The texts of a Board as HTML: the log of the last step, a lecture's note, and the output of crm_mon."""

from base64 import b64encode
from collections.abc import Mapping
from html import escape

from hasim.i18n import translate
from hasim.lab.model.user_actions import StepOutcome
from hasim.session import Session
from hasim.session.sandbox import Sandbox
from hasim.views.palette import LIGHT

PRE_ATTRIBUTES = (
    'tabindex="0" style="'  # it may scroll: then it has to be reached by keyboard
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
    """The note of a lecture's scene, with a paragraph for each language."""
    texts = "".join(f'<p lang="{lang}">{escape(text)}</p>' for lang, text in note.items())
    return f'<div class="hasim-note" role="status">{texts}</div>' if note else ""


def render_alert(text: str) -> str:
    """An error message, which screen readers read out."""
    return f'<div role="alert" style="{LOG_ALERT_STYLE}">{escape(text)}</div>'


def render_log(lang: str, outcome: StepOutcome, *, hidden: bool = False) -> str:
    """The commands of the last step, their output (unless it is hidden) and an error; "" before the first step."""
    error = render_alert(outcome.error) if outcome.error else ""
    printed = "" if hidden else outcome.printed.rstrip("\n")
    text = escape("\n".join(part for part in (*outcome.lines, printed) if part))
    return (f'<pre class="hasim-log" lang="{lang}" {PRE_ATTRIBUTES}>{text}</pre>' if text else "") + error


def render_crm_mon(session: Session, lang: str) -> str:
    """The output of crm_mon on the first node that has a view of the cluster; the session is not changed."""
    node = next((name for name in session.nodes if session.view(name) is not None), None)
    if node is None:
        return f"<div>{escape(translate('board.no_screen', lang))}</div>"
    looked = Sandbox(session.world).run(node, "crm_mon -Afr1")
    title = escape(translate("board.screen", lang, node=node))
    return f'<div>{title}</div><pre class="hasim-screen" {PRE_ATTRIBUTES}>{escape(looked.stdout)}</pre>'


LINK_STYLE = (
    f"display:inline-block;margin:2px;padding:3px 10px;border:1px solid {LIGHT.border};border-radius:2px;"
    f"background:{LIGHT.surface};"
    f"color:{LIGHT.text};font-size:13px;text-decoration:none"
)


def render_download_link(text: str, name: str, kind: str, label: str, mark: str) -> str:
    """A link that looks like a button; `kind` is the media type, `mark` the last part of its CSS class."""
    data = b64encode(text.encode()).decode()
    target = f'href="data:{kind};charset=utf-8;base64,{data}" download="{escape(name)}"'
    return f'<a class="hasim-{mark}" {target} style="{LINK_STYLE}">{escape(label)}</a>'

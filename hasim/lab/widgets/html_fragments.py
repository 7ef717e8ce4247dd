"""The texts of a Board as HTML: the log of the last step, a lecture's note, and the output of crm_mon."""

from collections.abc import Mapping
from html import escape

from hasim.i18n import say
from hasim.lab.model.user_actions import Outcome
from hasim.session import Session
from hasim.session.inputs import Input, Run
from hasim.session.steps import play
from hasim.views.palette import LIGHT

TERMINAL = (
    'tabindex="0" style="'  # it may scroll: then it has to be reached by keyboard
    f"background:var(--jp-layout-color2,{LIGHT.surface});color:var(--jp-ui-font-color1,{LIGHT.text});"
    f"border-radius:4px;"
    f"border:1px solid var(--jp-border-color2,{LIGHT.divider});margin:4px 0;padding:6px 10px;"
    "font-family:DejaVu Sans Mono,Noto Sans Mono CJK JP,monospace;font-size:0.9em;line-height:1.35;"
    'white-space:pre;max-height:12em;overflow:auto"'
)
ALERT = (
    f"background:{LIGHT.error_surface};color:{LIGHT.text};border-left:4px solid {LIGHT.error};"
    f"margin:4px 0;padding:4px 10px;white-space:pre-wrap"
)


def said(note: Mapping[str, str]) -> str:
    """The note of a lecture's scene, with a paragraph for each language."""
    texts = "".join(f'<p lang="{lang}">{escape(text)}</p>' for lang, text in note.items())
    return f'<div class="hasim-note" role="status">{texts}</div>' if note else ""


def alert(text: str) -> str:
    """An error message, which screen readers read out."""
    return f'<div role="alert" style="{ALERT}">{escape(text)}</div>'


def log(lang: str, outcome: Outcome, *, hidden: bool = False) -> str:
    """The commands of the last step, their output (unless it is hidden) and an error; "" before the first step."""
    error = alert(outcome.error) if outcome.error else ""
    printed = "" if hidden else outcome.printed.rstrip("\n")
    text = escape("\n".join(part for part in (*outcome.lines, printed) if part))
    return (f'<pre class="hasim-log" lang="{lang}" {TERMINAL}>{text}</pre>' if text else "") + error


def monitor(session: Session, lang: str) -> str:
    """The output of crm_mon on the first node that has a view of the cluster; the session is not changed."""
    node = next((name for name in session.nodes if session.view(name) is not None), None)
    if node is None:
        return f"<div>{escape(say('board.no_screen', lang))}</div>"
    looked = play(session.world, Input(Run(node, "crm_mon -Afr1")))
    title = escape(say("board.screen", lang, node=node))
    return f'<div>{title}</div><pre class="hasim-screen" {TERMINAL}>{escape(looked.result.stdout)}</pre>'

"""Links that let the browser save a text as a file; they contain the text, so no server is needed."""

from base64 import b64encode
from html import escape

from hasim.views.palette import LIGHT

LINK = (
    f"display:inline-block;margin:2px;padding:3px 10px;border:1px solid {LIGHT.border};border-radius:2px;"
    f"background:{LIGHT.surface};"
    f"color:{LIGHT.text};font-size:13px;text-decoration:none"
)


def download(text: str, name: str, kind: str, label: str, mark: str) -> str:
    """A link that looks like a button; `kind` is the media type, `mark` the last part of its CSS class."""
    data = b64encode(text.encode()).decode()
    target = f'href="data:{kind};charset=utf-8;base64,{data}" download="{escape(name)}"'
    return f'<a class="hasim-{mark}" {target} style="{LINK}">{escape(label)}</a>'

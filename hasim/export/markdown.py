"""Convert untrusted Markdown to HTML. markdown-it-py is imported on first use."""

from __future__ import annotations

import re
from functools import cache
from typing import TYPE_CHECKING, Final

if TYPE_CHECKING:
    from markdown_it import MarkdownIt

_ALLOWED_URL: Final = re.compile(r"https?:|mailto:|[^:]*(?:[/?#]|$)", re.IGNORECASE)
"""Matches web and email addresses, and URLs without a scheme."""


def render_markdown(text: str) -> str:
    """Render Markdown. Raw HTML and unsafe links are shown as text, and an image becomes a link."""
    # TeX has its own commands for links and styles, so MathJax must skip the text.
    return f'<div class="hasim-markdown mathjax_ignore tex2jax_ignore">{_create_parser().render(text)}</div>'


@cache
def _create_parser() -> MarkdownIt:
    from markdown_it import MarkdownIt

    class Parser(MarkdownIt):
        def validateLink(self, url: str) -> bool:
            return bool(_ALLOWED_URL.match(url))

    return Parser("js-default", {"html": False}).disable("image")

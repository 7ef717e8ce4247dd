"""Convert untrusted Markdown to HTML. markdown-it-py is imported on first use."""

from __future__ import annotations

import re
from functools import cache
from html import escape
from typing import TYPE_CHECKING, Final

if TYPE_CHECKING:
    from markdown_it import MarkdownIt

_ALLOWED_URL: Final = re.compile(r"https?:|mailto:|[^:]*(?:[/?#]|$)", re.IGNORECASE)
"""Matches web and email addresses, and URLs without a scheme."""


def render_markdown(text: str) -> str:
    """Render Markdown. Raw HTML and unsafe links are shown as text, and an image becomes a link."""
    # TeX has its own commands for links and styles, so MathJax must skip the text.
    return f'<div class="hasim-markdown mathjax_ignore tex2jax_ignore">{_create_parser().render(text)}</div>'


def render_code_spans(text: str) -> str:
    """Render text whose only markup is backticks, so that the asterisks and backslashes of a command are kept."""
    return str(_create_code_span_parser().renderInline(text)) if "`" in text else escape(text)


@cache
def _create_code_span_parser() -> MarkdownIt:
    from markdown_it import MarkdownIt

    return MarkdownIt("zero").enable("backticks")


@cache
def _create_parser() -> MarkdownIt:
    from markdown_it import MarkdownIt

    class Parser(MarkdownIt):
        def validateLink(self, url: str) -> bool:
            return bool(_ALLOWED_URL.match(url))

    return Parser("js-default", {"html": False}).disable("image")

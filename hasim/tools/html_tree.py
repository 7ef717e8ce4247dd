"""A small tree of HTML elements, and its text with the line breaks that libxml2 gives the real tools' pages."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from urllib.parse import quote

from hasim.cib.xml import escape_non_ascii

_EMPTY = ("link", "meta")
"""Elements that never have content or an end tag."""
_WITHOUT_END = ("li",)
"""Elements whose end tag is omitted if they are empty."""
_IN_ADDRESSES = "@/:=?;#%&,+-_.!~*'()"


@dataclass(frozen=True, slots=True)
class HtmlElement:
    """An HTML element: its tag, its attributes, and its content of elements and texts."""

    tag: str
    attributes: Mapping[str, str] = field(default_factory=dict)
    content: tuple[HtmlElement | str, ...] = ()


def make_element(tag: str, *content: HtmlElement | str, **attributes: str) -> HtmlElement:
    """Return an element; empty strings are left out."""
    return HtmlElement(tag, attributes, tuple(child for child in content if child != ""))


def make_span(text: str, css: str = "") -> HtmlElement:
    """Create a ``<span>`` element with a string and an optional CSS class."""
    return HtmlElement("span", {"class": css} if css else {}, (text,) if text else ())


def serialize_html(page: HtmlElement) -> str:
    """Return the text of a page."""
    return "<!DOCTYPE html>\n" + escape_non_ascii("".join(_iter_markup(page, False))) + "\n"


def _iter_markup(element: HtmlElement | str, followed: bool) -> Iterable[str]:
    """Yield the pieces of an element's text; `followed` tells that its next sibling is an element, not text."""
    if isinstance(element, str):
        yield element.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;")
        return
    tag, content = element.tag, element.content
    block = tag != "span"
    yield (
        f"<{tag}"
        + "".join(f' {name}="{_quote_value(name, value)}"' for name, value in element.attributes.items())
        + ">"
    )
    if content or tag not in (*_EMPTY, *_WITHOUT_END):
        several = block and len(content) > 1
        yield "\n" if several and not isinstance(content[0], str) else ""
        for index, child in enumerate(content):
            behind = content[index + 1 : index + 2]
            yield from _iter_markup(child, bool(behind) and not isinstance(behind[0], str))
        yield "\n" if several and not isinstance(content[-1], str) else ""
        yield f"</{tag}>"
    if block and followed:
        yield "\n"


def _quote_value(name: str, value: str) -> str:
    if name == "href":
        return quote(value, safe=_IN_ADDRESSES)
    return value.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;").replace('"', "&quot;")

"""Parse and serialize XML.

Input may be untrusted, so the parser rejects document type declarations and limits size and depth.
"""

from collections.abc import Callable
from xml.parsers import expat

from hasim.core.cib.element import Element
from hasim.core.cib.errors import CibError
from hasim.util.caching import cache_by_identity

MAX_BYTES = 64 * 1024 * 1024
MAX_DEPTH = 200
COMMENT = "#comment"
"""The pseudo-tag of a comment."""


class _TreeBuilder:
    """A builder that creates elements from parser events."""

    def __init__(self) -> None:
        # The tag, attributes, children, and text parts of each element that has not ended yet.
        self.open: list[tuple[str, dict[str, str], list[Element], list[str]]] = []
        self.root: Element | None = None

    def start(self, tag: str, attributes: dict[str, str]) -> None:
        if len(self.open) >= MAX_DEPTH:
            raise CibError(f"XML is nested deeper than {MAX_DEPTH} elements")
        self.open.append((tag, attributes, [], []))

    def end(self, _tag: str) -> None:
        tag, attributes, children, text = self.open.pop()
        content = "".join(text)
        element = Element(tag, attributes, tuple(children), "" if content.isspace() else content)
        if self.open:
            _, _, siblings, _ = self.open[-1]
            siblings.append(element)
        else:
            self.root = element

    def data(self, text: str) -> None:
        _, _, _, text_parts = self.open[-1]
        text_parts.append(text)

    def comment(self, text: str) -> None:
        if self.open:  # Comments outside the root element are dropped.
            _, _, children, _ = self.open[-1]
            children.append(Element(COMMENT, text=text))

    def doctype(self, *_: object) -> None:
        raise CibError("XML with a document type declaration is not accepted")


def parse_xml(text: str | bytes) -> Element:
    """Parse an XML document and return its root element.

    Comments become children with the tag ``#comment``, and whitespace between elements is dropped. Raise CibError if
    the text is malformed, has a document type, exceeds 64 MiB or is nested more than 200 deep.
    """
    data = text.encode() if isinstance(text, str) else text
    if len(data) > MAX_BYTES:
        raise CibError(f"XML is larger than {MAX_BYTES // 2**20} MiB")
    builder = _TreeBuilder()
    parser = expat.ParserCreate("utf-8" if isinstance(text, str) else None)
    parser.buffer_text = True
    parser.StartElementHandler = builder.start
    parser.EndElementHandler = builder.end
    parser.CharacterDataHandler = builder.data
    parser.CommentHandler = builder.comment
    parser.StartDoctypeDeclHandler = builder.doctype
    try:
        parser.Parse(data, True)
    except expat.ExpatError as error:
        raise CibError(f"XML is not well-formed: {error}") from None
    except (LookupError, ValueError) as error:  # The encoding is unknown, or a byte is invalid.
        raise CibError(f"XML cannot be read: {error}") from None
    assert builder.root is not None  # A well-formed document has a root.
    return builder.root


def _escape(text: str) -> str:
    return text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;")


def _quote_attribute(value: str) -> str:
    quoted = _escape(value).replace('"', "&quot;")
    return '"' + quoted.replace("\t", "&#9;").replace("\n", "&#10;").replace("\r", "&#13;") + '"'


def write_xml(element: Element, indent: int = 2, *, builtin_writer: bool = False) -> str:
    """Serialize an element with one tag per line and a final newline, preserving the order of attributes.

    An `indent` of 0 still breaks lines. With `builtin_writer`, attributes are escaped by `escape_like_pacemaker`.
    """
    lines: list[str] = []
    _write(element, 0, indent, lines, _quote_like_pacemaker if builtin_writer else _quote_attribute)
    return "\n".join(lines) + "\n"


def write_xml_line(element: Element) -> str:
    """Serialize an element on one line, for use as a command argument."""
    return "".join(line.strip() for line in write_xml(element, 0).split("\n"))


def escape_non_ascii(text: str) -> str:
    """Replace non-ASCII characters with character references, as libxml2 does without an encoding."""
    return "".join(character if character.isascii() else f"&#x{ord(character):X};" for character in text)


_MARKUP = {"&": "&amp;", "<": "&lt;", ">": "&gt;", '"': "&quot;", "'": "&apos;"}
_CONTROL = {"\t": "    ", "\n": "\\n", "\r": "\\r"}


def escape_like_pacemaker(value: str) -> str:
    """Escape an attribute value like the XML writer of Pacemaker 2.1.5.

    Tabs become four spaces, and other control characters become backslash escapes. Escaping stops at the first
    non-ASCII character, so the result may be invalid XML.
    """
    ascii_prefix, rest = _split_at_non_ascii(value)
    return "".join(_MARKUP.get(character) or _escape_control(character) for character in ascii_prefix) + rest


def round_trip_value(value: str) -> str:
    """Return what a parser reads back from the output of `escape_like_pacemaker`, assuming that it is valid."""
    ascii_prefix, rest = _split_at_non_ascii(value)
    return "".join(map(_escape_control, ascii_prefix)) + "".join(
        " " if character in _CONTROL else character for character in rest
    )


def _split_at_non_ascii(value: str) -> tuple[str, str]:
    plain = next((index for index, letter in enumerate(value) if not letter.isascii()), len(value))
    return value[:plain], value[plain:]


def _escape_control(letter: str) -> str:
    return _CONTROL.get(letter) or (letter if " " <= letter <= "~" else f"\\{ord(letter):03o}")


def _quote_like_pacemaker(value: str) -> str:
    return f'"{escape_like_pacemaker(value)}"'


def _write(element: Element, depth: int, indent: int, lines: list[str], quote: Callable[[str], str]) -> None:
    """Append the lines of an element and its descendants to `lines`. `quote` formats an attribute value."""
    lead = " " * (depth * indent)
    if element.tag == COMMENT:
        lines.append(f"{lead}<!--{element.text}-->")
        return
    head = element.tag + "".join(f" {name}={quote(value)}" for name, value in element.attributes.items())
    if not element.children:
        text = _escape(element.text)
        lines.append(f"{lead}<{head}>{text}</{element.tag}>" if text else f"{lead}<{head}/>")
        return
    lines.append(f"{lead}<{head}>{_escape(element.text)}")
    for child in element.children:
        if child.tag == "primitive":
            lines.append(_format_primitive(child, depth + 1, indent, quote))
        else:
            _write(child, depth + 1, indent, lines, quote)
    lines.append(f"{lead}</{element.tag}>")


def _format_primitive(primitive: Element, depth: int, indent: int, quote: Callable[[str], str]) -> str:
    """Serialize a primitive only once, because the whole configuration is saved after each change."""
    texts, style = _get_texts(primitive), (depth, indent, quote)
    if style not in texts:
        lines: list[str] = []
        _write(primitive, depth, indent, lines, quote)
        texts[style] = "\n".join(lines)
    return texts[style]


_get_texts: Callable[[Element], dict[object, str]] = cache_by_identity(1000)(lambda _: {})

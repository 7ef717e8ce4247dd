"""Reading and writing XML text.

Configurations may come from untrusted sources, so the reader accepts no document type declaration (and therefore no
entities of its own) and limits the size and depth of a document.
"""

from __future__ import annotations

from collections.abc import Callable
from xml.parsers import expat

from hasim.cib.element import Element
from hasim.cib.errors import CibError

MAX_BYTES = 64 * 1024 * 1024
MAX_DEPTH = 200
COMMENT = "#comment"
"""The tag under which a comment is kept; no element can have it."""
CDATA = "#cdata"
"""The tag of a child whose text is written as a CDATA section; it is the only child of its element."""


class _TreeBuilder:
    """Builds elements from the events of the parser; each `Element` is made when its end tag is read."""

    def __init__(self) -> None:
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
            self.open[-1][2].append(element)
        else:
            self.root = element

    def data(self, text: str) -> None:
        self.open[-1][3].append(text)

    def comment(self, text: str) -> None:
        if self.open:  # comments before and after the root element are dropped
            self.open[-1][2].append(Element(COMMENT, text=text))

    def doctype(self, *_: object) -> None:
        raise CibError("XML with a document type declaration is not accepted")


def parse_xml(text: str | bytes) -> Element:
    """The root element of an XML document.

    Raises CibError for text that is not well-formed, carries a document type, is larger than 64 MiB or nested
    deeper than 200 elements. A comment becomes a child with the tag ``#comment``; white space between elements is
    not kept.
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
    except (LookupError, ValueError) as error:  # an encoding that Python does not know, or a stray byte
        raise CibError(f"XML cannot be read: {error}") from None
    assert builder.root is not None  # a document without a root is not well-formed
    return builder.root


def _escape(text: str) -> str:
    return text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;")


def _attribute(value: str) -> str:
    quoted = _escape(value).replace('"', "&quot;")
    return '"' + quoted.replace("\t", "&#9;").replace("\n", "&#10;").replace("\r", "&#13;") + '"'


def write_xml(element: Element, indent: int = 2, *, own_writer: bool = False) -> str:
    """The XML text of an element and its descendants, one element per line, with a final newline.

    Attributes keep their order. An `indent` of 0 still breaks lines, without leading blanks. `own_writer` escapes
    attributes as Pacemaker 2.1.5 does where it does not use the XML library (see `escape_like_pacemaker`).
    """
    lines: list[str] = []
    _write(element, 0, indent, lines, _pacemaker_attribute if own_writer else _attribute)
    return "\n".join(lines) + "\n"


def write_xml_line(element: Element) -> str:
    """The XML text of an element and its descendants on one line, as it is typed as an argument."""
    return "".join(line.strip() for line in write_xml(element, 0).split("\n"))


def escape_non_ascii(text: str) -> str:
    """XML text with non-ASCII characters as references, as the XML library writes a document without an encoding."""
    return "".join(letter if letter.isascii() else f"&#x{ord(letter):X};" for letter in text)


_MARKUP = {"&": "&amp;", "<": "&lt;", ">": "&gt;", '"': "&quot;", "'": "&apos;"}
_CONTROL = {"\t": "    ", "\n": "\\n", "\r": "\\r"}


def escape_like_pacemaker(value: str) -> str:
    """An attribute's value as the XML writer of Pacemaker 2.1.5 escapes it.

    A tab becomes four blanks, a line end a backslash and a letter, another control character its octal number. Nothing
    is escaped from the first non-ASCII character on, so the result may be invalid XML.
    """
    start, rest = _ascii_start(value)
    return "".join(_MARKUP.get(letter) or _visible(letter) for letter in start) + rest


def round_trip_value(value: str) -> str:
    """The value that an XML parser reads from the output of `escape_like_pacemaker`, provided that this is valid XML."""
    start, rest = _ascii_start(value)
    return "".join(map(_visible, start)) + "".join(" " if letter in _CONTROL else letter for letter in rest)


def _ascii_start(value: str) -> tuple[str, str]:
    plain = next((index for index, letter in enumerate(value) if not letter.isascii()), len(value))
    return value[:plain], value[plain:]


def _visible(letter: str) -> str:
    return _CONTROL.get(letter) or (letter if " " <= letter <= "~" else f"\\{ord(letter):03o}")


def _pacemaker_attribute(value: str) -> str:
    return f'"{escape_like_pacemaker(value)}"'


def _write(element: Element, depth: int, indent: int, lines: list[str], attribute: Callable[[str], str]) -> None:
    lead = " " * (depth * indent)
    if element.tag == COMMENT:
        lines.append(f"{lead}<!--{element.text}-->")
        return
    head = element.tag + "".join(f" {name}={attribute(value)}" for name, value in element.attributes.items())
    if not element.children:
        text = _escape(element.text)
        lines.append(f"{lead}<{head}>{text}</{element.tag}>" if text else f"{lead}<{head}/>")
        return
    if element.children[0].tag == CDATA:
        lines.append(f"{lead}<{head}><![CDATA[{element.children[0].text}]]></{element.tag}>")
        return
    lines.append(f"{lead}<{head}>{_escape(element.text)}")
    for child in element.children:
        _write(child, depth + 1, indent, lines, attribute)
    lines.append(f"{lead}</{element.tag}>")

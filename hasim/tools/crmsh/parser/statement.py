"""Parsing a statement into the XML element that it describes.

There is no separate lexer, because the language has no reserved words: a resource may be called ``op``, and the meaning
of a word depends on the words before it. So a small function for each clause reads the words from left to right.

The resulting element has only what was typed: other ids are missing, and the members of containers are references.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence

from hasim.cib import Element
from hasim.tools.crmsh.parser import acl, alerts, cluster_settings, constraints, resources
from hasim.tools.crmsh.parser.cursor import Cursor, Surroundings, SyntaxFault
from hasim.tools.crmsh.parser.tokenizer import Word, split_words

_STATEMENTS: dict[str, tuple[int, Callable[[Cursor], Element]]] = {
    "node": (1, cluster_settings.node),
    "primitive": (2, resources.primitive),
    "rsc_template": (2, resources.template),
    "group": (2, resources.group),
    "clone": (2, resources.clone),
    "ms": (2, resources.master),
    "master": (2, resources.master),
    "bundle": (2, resources.bundle),
    "location": (2, constraints.location),
    "colocation": (2, constraints.colocation),
    "collocation": (2, constraints.colocation),
    "order": (2, constraints.order),
    "rsc_ticket": (2, constraints.ticket),
    "monitor": (2, resources.monitor),
    "property": (1, cluster_settings.properties),
    "rsc_defaults": (1, cluster_settings.rsc_defaults),
    "op_defaults": (1, cluster_settings.op_defaults),
    "fencing_topology": (0, cluster_settings.fencing_topology),
    "fencing-topology": (0, cluster_settings.fencing_topology),
    "tag": (2, cluster_settings.tag),
    "user": (2, acl.user),
    "role": (2, acl.role),
    "acl_target": (2, acl.target),
    "acl_group": (2, acl.group),
    "alert": (2, alerts.alert),
    "xml": (1, cluster_settings.xml),
}
KEYWORDS = tuple(_STATEMENTS)
"""The first words of statements."""


def parse_line(line: str, around: Surroundings) -> Element:
    """Parse a line. Raises SyntaxFault, or QuoteError for an unclosed quote."""
    if line.startswith("xml"):
        return parse_words([Word(text) for text in line.split()], around)
    return parse_words(split_words(line), around)


def parse_words(words: Sequence[Word], around: Surroundings) -> Element:
    """Parse the words of a statement, the first of which is its keyword. Raises SyntaxFault."""
    keyword = words[0].text.lower() if words else ""
    typed = [Word(keyword, words[0].start, words[0].end), *words[1:]] if words else []
    if keyword not in _STATEMENTS:
        raise SyntaxFault("Unknown command", typed, typed[0] if typed else None, "")
    least, read = _STATEMENTS[keyword]
    cursor = Cursor(typed, around)
    cursor.expect_words(least)
    cursor.take()
    element = read(cursor)
    if cursor.remaining:
        raise cursor.fault("Unknown arguments: " + " ".join(word.text for word in cursor.words[cursor.position :]))
    return element

"""Parse a statement into the XML element that it describes.

There is no separate lexer, because the language has no reserved words: a resource may be called ``op``, and the meaning
of a word depends on the words before it. So a small function for each clause reads the words from left to right.

The resulting element contains only what was typed. IDs are not generated, and container members are references.
"""

from collections.abc import Callable, Sequence

from hasim.core.cib import Element
from hasim.simulator.tools.crm.language.parser import acl, cluster_settings, constraints, resources
from hasim.simulator.tools.crm.language.parser.cursor import ParseContext, StatementSyntaxError, TokenCursor
from hasim.simulator.tools.crm.language.parser.tokenizer import Token, tokenize

_STATEMENTS: dict[str, tuple[int, Callable[[TokenCursor], Element]]] = {
    "node": (1, cluster_settings.parse_node),
    "primitive": (2, resources.parse_primitive),
    "rsc_template": (2, resources.parse_template),
    "group": (2, resources.parse_group),
    "clone": (2, resources.parse_clone),
    "ms": (2, resources.parse_master),
    "master": (2, resources.parse_master),
    "bundle": (2, resources.parse_bundle),
    "location": (2, constraints.parse_location),
    "colocation": (2, constraints.parse_colocation),
    "collocation": (2, constraints.parse_colocation),
    "order": (2, constraints.parse_order),
    "rsc_ticket": (2, constraints.parse_ticket),
    "monitor": (2, resources.parse_monitor),
    "property": (1, cluster_settings.parse_properties),
    "rsc_defaults": (1, cluster_settings.parse_rsc_defaults),
    "op_defaults": (1, cluster_settings.parse_op_defaults),
    "fencing_topology": (0, cluster_settings.parse_fencing_topology),
    "fencing-topology": (0, cluster_settings.parse_fencing_topology),
    "tag": (2, cluster_settings.parse_tag),
    "user": (2, acl.parse_user),
    "role": (2, acl.parse_role),
    "acl_target": (2, acl.parse_acl_target),
    "acl_group": (2, acl.parse_acl_group),
    "alert": (2, cluster_settings.parse_alert),
    "xml": (1, cluster_settings.parse_raw_xml),
}
KEYWORDS = tuple(_STATEMENTS)
"""The keywords that can start a statement."""


def parse_line(line: str, context: ParseContext) -> Element:
    """Parse a line. Raises StatementSyntaxError, or QuoteError for an unclosed quote."""
    if line.startswith("xml"):
        return parse_words([Token(text) for text in line.split()], context)
    return parse_words(tokenize(line), context)


def parse_words(words: Sequence[Token], context: ParseContext) -> Element:
    """Parse the words of a statement, the first of which is its keyword. Raises StatementSyntaxError."""
    keyword = words[0].text.lower() if words else ""
    typed = [Token(keyword, words[0].start, words[0].end), *words[1:]] if words else []
    if keyword not in _STATEMENTS:
        raise StatementSyntaxError("Unknown command", typed, typed[0] if typed else None, "")
    least, read = _STATEMENTS[keyword]
    cursor = TokenCursor(typed, context)
    cursor.expect_words(least)
    cursor.take()
    element = read(cursor)
    if cursor.remaining:
        raise cursor.make_error("Unknown arguments: " + " ".join(word.text for word in cursor.words[cursor.position :]))
    return element

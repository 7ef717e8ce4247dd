"""Parse lists of name=value pairs and the attribute sets that contain them."""

import re
from collections.abc import Collection, Mapping

from hasim.core.cib import Element
from hasim.simulator.tools.crm.language.object_kinds import TERMINATORS
from hasim.simulator.tools.crm.language.parser.cursor import TokenCursor
from hasim.simulator.tools.crm.language.parser.rules import parse_rules
from hasim.simulator.tools.crm.language.parser.scores import SCORE

_REFERENCE = re.compile(r"@([^:]+)(?::(.+))?")
_WITH_ID = re.compile(r"\$([^:=]+)(?::(.+))?=(.*)", re.S)
_PAIR = re.compile(r"([^=@$][^=]*)=(.*)", re.S)
_NAME = re.compile(r"([^:=]+)")


def make_nvpair(cursor: TokenCursor, name: str, value: str) -> Element:
    """Create an nvpair, converting a role name to the spelling that the schema uses."""
    if name in ("role", "target-role"):
        value = cursor.context.normalize_role(value)
    return Element("nvpair", {"name": name, "value": value})


def parse_pairs(
    cursor: TokenCursor, ends: Collection[str] = TERMINATORS, *, names: bool = True, empty: bool = True
) -> list[Element]:
    """Parse name=value pairs up to a word in `ends` or a word that is not a pair.

    `names` allows a bare name, which produces a pair without a value. `empty` allows an empty value after the equals
    sign.
    """
    nvpairs: list[Element] = []
    while cursor.next is not None and cursor.keyword not in ends:
        if match := cursor.accept(_REFERENCE):
            name = {"name": match[2]} if match[2] is not None else {}
            nvpairs.append(Element("nvpair", {"id-ref": match[1], **name}))
        elif match := cursor.accept(_WITH_ID):
            nvpairs.append(Element("nvpair", {"id": match[1], "name": match[2] or match[1], "value": match[3]}))
        elif match := cursor.accept(_PAIR):
            if not empty and not match[2]:
                raise cursor.make_error(f"Empty value for {match[1]} is not allowed")
            nvpairs.append(make_nvpair(cursor, match[1], match[2]))
        elif names and (match := cursor.accept(_NAME)):
            nvpairs.append(Element("nvpair", {"name": match[1]}))
        else:
            break
    return nvpairs


def parse_attribute_set(cursor: TokenCursor, word: str, tag: str, ends: Collection[str] = TERMINATORS) -> Element:
    """Parse the attribute set after a keyword such as ``params``: ``[$id=X] [score:] [rule...] pairs | $id-ref=X``."""
    attributes: dict[str, str] = {}
    spec = cursor.take_id_spec()
    if spec is not None and spec[0] == "id-ref":
        return Element(tag, {"id-ref": cursor.context.resolve(word, tag, spec[1])})
    if spec is not None:
        attributes["id"] = spec[1]
    score = cursor.accept(SCORE)
    if score is not None:
        attributes["score"] = score[1]
    return Element(tag, attributes, (*parse_rules(cursor), *parse_pairs(cursor, ends)))


def parse_implicit_set(cursor: TokenCursor, word: str, tag: str, ends: Collection[str] = TERMINATORS) -> list[Element]:
    """Parse an attribute set whose keyword is omitted. Return an empty list if there is none."""
    nvset = parse_attribute_set(cursor, word, tag, ends)
    return [nvset] if nvset.attributes or nvset.children else []


def parse_attribute_sets(
    cursor: TokenCursor, tags: Mapping[str, str], implicit: str | None = None, ends: Collection[str] = TERMINATORS
) -> list[Element]:
    """Parse consecutive attribute sets. `tags` maps keywords to XML tags, and the `implicit` keyword is optional."""
    nvsets: list[Element] = []
    if implicit is not None and cursor.keyword not in tags:
        nvsets += parse_implicit_set(cursor, implicit, tags[implicit], ends)
    while (word := cursor.accept_word(*tags)) is not None:
        nvsets.append(parse_attribute_set(cursor, word, tags[word], ends))
    return nvsets

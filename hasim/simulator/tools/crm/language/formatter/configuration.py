"""Format a configuration as statements.

An object is shown as XML if its statement would not parse back to the same element.
"""

from collections.abc import Iterable

from hasim.core.cib import Element
from hasim.simulator.tools.crm.language.agents import find_providers
from hasim.simulator.tools.crm.language.constraint_references import resolve_members, resolve_set_ids
from hasim.simulator.tools.crm.language.diagnostics import DiagnosticList
from hasim.simulator.tools.crm.language.formatter.clauses import FormatContext, format_agent
from hasim.simulator.tools.crm.language.formatter.statements import format_statement
from hasim.simulator.tools.crm.language.ids import assign_ids
from hasim.simulator.tools.crm.language.normalize import (
    format_xml_lines,
    is_equivalent,
    mark_comments,
    normalize_element,
)
from hasim.simulator.tools.crm.language.object_index import CibObject, ObjectIndex
from hasim.simulator.tools.crm.language.object_kinds import COMMENT_TAG, DEFAULTS_TAGS
from hasim.simulator.tools.crm.language.parser.cursor import ParseContext, StatementSyntaxError
from hasim.simulator.tools.crm.language.parser.statement import parse_line
from hasim.simulator.tools.crm.language.parser.tokenizer import QuoteError, split_logical_lines
from hasim.simulator.tools.crm.language.schema import CibSchema
from hasim.util.caching import cache_by_identity


def sort_for_display(objects: Iterable[CibObject]) -> list[CibObject]:
    """Sort objects by kind, then by id."""
    return sorted(objects, key=lambda item: (item.kind.rank, item.id))


class ConfigFormatter:
    """A formatter that converts the objects of a configuration to statements.

    `messages` collects the errors and warnings from parsing the statements again.
    """

    def __init__(self, configuration: Element, schema: CibSchema) -> None:
        self.hidden: tuple[str, ...] = ()
        self.inventory = ObjectIndex(normalize_element(configuration))
        self.schema = schema
        self.messages = DiagnosticList()
        self.parse_context = ParseContext(
            schema=schema,
            messages=self.messages,
            node_names=self.inventory.node_names,
            find=self._get_element,
            exists=self.inventory.has_id,
        )
        self.fault = ""
        """The error message for an unclosed quote, or an empty string. If it is set, crm prints no statements."""
        self._has_looked_up = False
        """Whether parsing has read another object, on which its result then depends."""
        self._providers: dict[str, tuple[str, ...]] = {}
        self.in_words: dict[int, bool] = {}
        try:
            for item in self.inventory.items:
                self.in_words[id(item)] = self._is_expressible(item)
        except QuoteError as error:
            self.fault = str(error)

    def format_objects(self, chosen: Iterable[CibObject]) -> str:
        """Format objects as statements in the given order, without a trailing newline."""
        return "\n".join(self.format_object(item) for item in sort_for_display(chosen))

    def format_object(self, item: CibObject, *, broken: bool = True) -> str:
        """Return the statement of an object, or its XML if no statement can express it."""
        if self.in_words.get(id(item)):
            text = format_statement(
                item.kind, item.id, mark_comments(item.element), self._make_context(), broken=broken
            )
            if text is not None:
                return text
        lines = format_xml_lines(item.element, len(item.path) + 1)
        return "xml " + (" \\\n" if broken else " ").join(lines)

    def _make_context(self) -> FormatContext:
        return FormatContext(self.parse_context.referenced, len(self.inventory.node_names), self.hidden)

    def _get_element(self, id_: str) -> Element | None:
        self._has_looked_up = True
        item = self.inventory.find_resource(id_)
        return item.element if item is not None else None

    def _is_expressible(self, item: CibObject) -> bool:
        """Return whether a statement can express an object, reusing the answer for an unchanged primitive."""
        context = self.parse_context
        if item.element.tag != "primitive" or context.referenced:
            return _can_round_trip(item, context)
        type_, answers = _get_answers(item.element)
        key = self.schema, self._find_providers(type_)
        if key in answers:
            return answers[key]
        self._has_looked_up, message_count = False, len(self.messages)
        answer = _can_round_trip(item, context)
        if not self._has_looked_up and len(self.messages) == message_count:
            answers[key] = answer
        return answer

    def _find_providers(self, bare_type: str | None) -> tuple[str, ...]:
        if bare_type is None:
            return ()
        if bare_type not in self._providers:
            self._providers[bare_type] = tuple(find_providers(bare_type))
        return self._providers[bare_type]


@cache_by_identity(2000)
def _get_answers(primitive: Element) -> tuple[str | None, dict[object, bool]]:
    """Return the type of a primitive if its statement leaves the provider to the node, and the known answers."""
    type_ = primitive.get("type") or ""
    return type_ if format_agent(primitive) == type_ else None, {}


def _can_round_trip(item: CibObject, context: ParseContext) -> bool:
    """Return whether the statement of an object parses back to the same element. Raises QuoteError."""
    element = mark_comments(item.element)
    format_context = FormatContext(context.referenced, len(context.node_names))
    text = format_statement(item.kind, item.id, element, format_context, broken=False)
    if not text:
        return False
    in_ascii = text.encode("ascii", errors="xmlcharrefreplace").decode()  # crm does the same before parsing.
    read = _reparse(in_ascii, item, context)
    return read is not None and is_equivalent(element, read)


def _reparse(text: str, item: CibObject, context: ParseContext) -> Element | None:
    lines = split_logical_lines(text)
    comments = tuple(Element(COMMENT_TAG, {}, (), line) for line in lines if line.startswith("#"))
    try:
        read = parse_line(lines[-1], context)
    except StatementSyntaxError as fault:
        context.messages.error(str(fault))
        return None
    if read.tag in DEFAULTS_TAGS:
        read = read.children[0]
    if not read.id and item.kind.default_id:
        read = read.with_attributes({"id": item.kind.default_id})
    named = resolve_set_ids(assign_ids(read, _find_id_source(item), set()), context)
    read, _ = resolve_members(named, context.find)
    return read.with_children((*comments, *read.children))


def _find_id_source(item: CibObject) -> Element:
    """Return the element to search for IDs: the object itself, or its parent for properties and defaults."""
    return item.path[-1] if item.kind.default_id else item.element


def format_configuration(configuration: Element, schema: CibSchema, hidden: tuple[str, ...] = ()) -> str:
    """Format the configuration as crm statements, masking values whose names match a pattern in `hidden`."""
    presenter = ConfigFormatter(configuration, schema)
    presenter.hidden = hidden
    return presenter.format_objects(presenter.inventory.items)

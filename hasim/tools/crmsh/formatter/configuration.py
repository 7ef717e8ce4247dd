"""Shows a configuration as statements.

An object is shown as XML if its statement, parsed again, would not give the same element.
"""

from __future__ import annotations

from collections.abc import Iterable

from hasim.cib import Element
from hasim.tools.crmsh.formatter.clauses import Setting
from hasim.tools.crmsh.formatter.statements import statement
from hasim.tools.crmsh.ids import assign_ids
from hasim.tools.crmsh.message import Messages
from hasim.tools.crmsh.normalize import alike, tidy, with_marked_comments, xml_lines
from hasim.tools.crmsh.object_index import Inventory, Item
from hasim.tools.crmsh.object_kinds import COMMENT_TAG, DEFAULTS_TAGS
from hasim.tools.crmsh.parser.cursor import Surroundings, SyntaxFault
from hasim.tools.crmsh.parser.statement import parse_line
from hasim.tools.crmsh.parser.tokenizer import QuoteError, logical_lines
from hasim.tools.crmsh.references import with_members, with_set_ids
from hasim.tools.crmsh.schema import Schema


def shown_order(found: Iterable[Item]) -> list[Item]:
    """Objects in the order in which they are shown: by kind, then by id."""
    return sorted(found, key=lambda item: (item.kind.rank, item.id))


class Presenter:
    """Shows the objects of one configuration as statements.

    `messages` has the errors and warnings that arise when the statements are parsed again.
    """

    def __init__(self, configuration: Element, schema: Schema) -> None:
        self.hidden: tuple[str, ...] = ()
        self.inventory = Inventory(tidy(configuration))
        self.schema = schema
        self.messages = Messages()
        self.around = Surroundings(
            schema=schema,
            messages=self.messages,
            node_names=self.inventory.node_names,
            find=self._element,
            exists=self.inventory.has_id,
        )
        self.fault = ""
        """The error if a statement has an unclosed quote, where crm stops and shows nothing; else empty."""
        self.in_words: dict[int, bool] = {}
        try:
            for item in self.inventory.items:
                self.in_words[id(item)] = self._is_in_words(item)
        except QuoteError as error:
            self.fault = str(error)

    def text(self, chosen: Iterable[Item]) -> str:
        """The statements of these objects in their order, without a final newline."""
        return "\n".join(self.statement(item) for item in shown_order(chosen))

    def statement(self, item: Item, *, broken: bool = True) -> str:
        """The statement of an object, or its XML if no statement can express it."""
        if self.in_words.get(id(item)):
            text = statement(item.kind, item.id, with_marked_comments(item.element), self._setting(), broken=broken)
            if text is not None:
                return text
        lines = xml_lines(item.element, len(item.path) + 1)
        return "xml " + (" \\\n" if broken else " ").join(lines)

    def _setting(self) -> Setting:
        return Setting(self.around.referenced, len(self.inventory.node_names), self.hidden)

    def _element(self, id_: str) -> Element | None:
        item = self.inventory.resource(id_)
        return item.element if item is not None else None

    def _is_in_words(self, item: Item) -> bool:
        element = with_marked_comments(item.element)
        text = statement(item.kind, item.id, element, self._setting(), broken=False)
        if not text:
            return False
        in_ascii = text.encode("ascii", errors="xmlcharrefreplace").decode()  # as crm does before parsing
        read = self._read_back(in_ascii, item)
        return read is not None and alike(element, read)

    def _read_back(self, text: str, item: Item) -> Element | None:
        lines = logical_lines(text)
        comments = tuple(Element(COMMENT_TAG, {}, (), line) for line in lines if line.startswith("#"))
        try:
            read = parse_line(lines[-1], self.around)
        except SyntaxFault as fault:
            self.messages.error(str(fault))
            return None
        if read.tag in DEFAULTS_TAGS:
            read = read.children[0]
        if not read.id and item.kind.default_id:
            read = read.with_attributes({"id": item.kind.default_id})
        named = with_set_ids(assign_ids(read, self._earlier(item), set()), self.around)
        read, _ = with_members(named, self._element)
        return read.with_children((*comments, *read.children))

    def _earlier(self, item: Item) -> Element:
        """The element in which the ids of an object's parts are looked up: for properties and defaults its parent."""
        return item.path[-1] if item.kind.default_id else item.element


def show(configuration: Element, schema: Schema, hidden: tuple[str, ...] = ()) -> str:
    """The whole configuration as statements; values whose names match a pattern in `hidden` are asterisks."""
    presenter = Presenter(configuration, schema)
    presenter.hidden = hidden
    return presenter.text(presenter.inventory.items)

"""Finds the line of the configuration from which a cause comes."""

from collections.abc import Iterator
from functools import cached_property
from typing import Final

from hasim.cib import Cib, Element
from hasim.pacemaker.scheduler.scores import CauseKind, ScoreCause
from hasim.tools.crmsh.formatter.configuration import Presenter, shown_order
from hasim.tools.crmsh.object_index import Item
from hasim.tools.crmsh.schema import Schema

OPTIONS: Final = {
    CauseKind.STICKINESS: "resource-stickiness",
    CauseKind.THRESHOLD: "migration-threshold",
    CauseKind.TARGET_ROLE: "target-role",
    CauseKind.UNMANAGED: "is-managed",
    CauseKind.LIMIT: "clone-max",
    CauseKind.HEALTH: "node-health-strategy",
    CauseKind.CAPACITY: "placement-strategy",
}
"""The options that are the source of causes without a constraint."""


AROUND: Final = 2
"""How many statements to show before and after the one in question."""


class Origins:
    """The statements of a configuration, as ``crm configure show`` prints them, found by what they cause."""

    def __init__(self, cib: Cib) -> None:
        self._presenter = Presenter(cib.configuration, Schema(cib.root.get("validate-with") or ""))

    def of_cause(self, cause: ScoreCause, resource: str) -> str:
        """The statement behind a cause in the receipt of `resource`, on one line; "" if there is none."""
        about = cause.resource or resource
        if cause.kind in OPTIONS:
            return self.of_option(OPTIONS[cause.kind], about)
        if cause.id:
            found = self._holding(cause.id)
            if found is not None:
                return self._text(found)
        outer = self._parent(about)
        return self._text(outer) if outer is not None and cause.id.startswith("#group") else ""

    def of_id(self, id_: str) -> str:
        """The statement with this id, or with a part that has it; "" if there is none."""
        found = self._holding(id_)
        return self._text(found) if found is not None else ""

    def of_option(self, name: str, about: str = "") -> str:
        """The statement that sets an option for a resource or node, or for all; "" if there is none."""
        return next((self._text(item) for item in self._candidates(about) if _sets(item.element, name)), "")

    def word_of(self, cause: ScoreCause) -> str:
        """The word to highlight in the statement behind a cause: the option's name, or the constraint's id."""
        return OPTIONS.get(cause.kind, cause.id)

    @cached_property
    def statements(self) -> list[str]:
        """All statements of the configuration, in the order of ``crm configure show``."""
        return [self._text(item) for item in shown_order(self._presenter.inventory.items)]

    def context(self, statement: str) -> list[tuple[str, bool]]:
        """The statement and its neighbours; the flag marks the statement itself."""
        if statement not in self.statements:
            return [(statement, True)]
        place = self.statements.index(statement)
        first = max(0, place - AROUND)
        return [
            (each, first + index == place) for index, each in enumerate(self.statements[first : place + AROUND + 1])
        ]

    def _candidates(self, about: str) -> Iterator[Item]:
        """The objects that may set an option for a resource or node: itself, its parents, defaults, properties."""
        item = self._item(about)
        while item is not None:
            yield item
            item = item.parent
        yield from self._presenter.inventory.of("rsc_defaults", "property")

    def _item(self, about: str) -> Item | None:
        """The resource or node of that name; for an instance such as ``ping:0``, its resource."""
        inventory = self._presenter.inventory
        return inventory.find(about) or inventory.find(about.partition(":")[0])

    def _parent(self, about: str) -> Item | None:
        item = self._item(about)
        return item.parent if item is not None else None

    def _holding(self, id_: str) -> Item | None:
        """The object with this id, or the innermost one with a part that has it."""
        inventory = self._presenter.inventory
        found = inventory.resource(id_)
        holders = [item for item in inventory.items if any(each.id == id_ for each in item.element.walk())]
        return found or (holders[-1] if holders else None)

    def _text(self, item: Item) -> str:
        return self._presenter.statement(item, broken=False)


def _sets(element: Element, name: str) -> bool:
    """Whether an object itself, not one inside it, sets this option."""
    sets = [element, *element.all("meta_attributes", "instance_attributes")]
    return any(pair.get("name") == name for each in sets for pair in each.all("nvpair"))

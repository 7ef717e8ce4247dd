"""Finds the evidence for causes: lines of the configuration, results of operations."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from datetime import datetime, tzinfo
from functools import cached_property
from typing import Final

from hasim.cib import Cib, Element
from hasim.explain.cause import Cause
from hasim.explain.wording import describe_result
from hasim.i18n import translate
from hasim.pacemaker.scheduler.cluster import WorkingSet
from hasim.pacemaker.scheduler.scores import CauseKind, ScoreCause
from hasim.tools.crmsh.formatter.configuration import ConfigFormatter, sort_for_display
from hasim.tools.crmsh.object_index import CibObject
from hasim.tools.crmsh.schema import CibSchema

OPTION_BY_CAUSE: Final = {
    CauseKind.STICKINESS: "resource-stickiness",
    CauseKind.THRESHOLD: "migration-threshold",
    CauseKind.TARGET_ROLE: "target-role",
    CauseKind.UNMANAGED: "is-managed",
    CauseKind.LIMIT: "clone-max",
    CauseKind.HEALTH: "node-health-strategy",
    CauseKind.CAPACITY: "placement-strategy",
}
"""The options that are the source of causes without a constraint."""


CONTEXT_STATEMENTS: Final = 2
"""How many statements to show before and after the one in question."""


class StatementIndex:
    """The statements of a configuration, as ``crm configure show`` prints them, found by what they cause."""

    def __init__(self, cib: Cib) -> None:
        self._presenter = ConfigFormatter(cib.configuration, CibSchema(cib.root.get("validate-with") or ""))

    def find_by_cause(self, cause: ScoreCause, resource: str) -> str:
        """The statement behind a cause in the receipt of `resource`, on one line; "" if there is none."""
        about = cause.resource or resource
        if cause.kind in OPTION_BY_CAUSE:
            return self.find_by_option(OPTION_BY_CAUSE[cause.kind], about)
        if cause.id:
            found = self._find_container(cause.id)
            if found is not None:
                return self._format(found)
        outer = self._find_parent(about)
        return self._format(outer) if outer is not None and cause.id.startswith("#group") else ""

    def find_by_id(self, id_: str) -> str:
        """The statement with this id, or with a part that has it; "" if there is none."""
        found = self._find_container(id_)
        return self._format(found) if found is not None else ""

    def find_by_option(self, name: str, about: str = "") -> str:
        """The statement that sets an option for a resource or node, or for all; "" if there is none."""
        return next(
            (self._format(item) for item in self._iter_option_holders(about) if _has_option(item.element, name)), ""
        )

    def get_keyword(self, cause: ScoreCause) -> str:
        """The word to highlight in the statement behind a cause: the option's name, or the constraint's id."""
        return OPTION_BY_CAUSE.get(cause.kind, cause.id)

    @cached_property
    def statements(self) -> list[str]:
        """All statements of the configuration, in the order of ``crm configure show``."""
        return [self._format(item) for item in sort_for_display(self._presenter.inventory.items)]

    def get_context(self, statement: str) -> list[tuple[str, bool]]:
        """The statement and its neighbours; the flag marks the statement itself."""
        if statement not in self.statements:
            return [(statement, True)]
        place = self.statements.index(statement)
        first = max(0, place - CONTEXT_STATEMENTS)
        return [
            (each, first + index == place)
            for index, each in enumerate(self.statements[first : place + CONTEXT_STATEMENTS + 1])
        ]

    def _iter_option_holders(self, about: str) -> Iterator[CibObject]:
        """The objects that may set an option for a resource or node: itself, its parents, defaults, properties."""
        item = self._find_item(about)
        while item is not None:
            yield item
            item = item.parent
        yield from self._presenter.inventory.select("rsc_defaults", "property")

    def _find_item(self, about: str) -> CibObject | None:
        """The resource or node of that name; for an instance such as ``ping:0``, its resource."""
        inventory = self._presenter.inventory
        return inventory.find(about) or inventory.find(about.partition(":")[0])

    def _find_parent(self, about: str) -> CibObject | None:
        item = self._find_item(about)
        return item.parent if item is not None else None

    def _find_container(self, id_: str) -> CibObject | None:
        """The object with this id, or the innermost one with a part that has it."""
        inventory = self._presenter.inventory
        found = inventory.find_resource(id_)
        holders = [item for item in inventory.items if any(each.id == id_ for each in item.element.walk())]
        return found or (holders[-1] if holders else None)

    def _format(self, item: CibObject) -> str:
        return self._presenter.format_object(item, broken=False)


def _has_option(element: Element, name: str) -> bool:
    """Whether an object itself, not one inside it, sets this option."""
    sets = [element, *element.all("meta_attributes", "instance_attributes")]
    return any(pair.get("name") == name for each in sets for pair in each.all("nvpair"))


class EvidenceFinder:
    """Finds the evidence for causes in one cluster, with times in the time zone `zone`.

    The configuration is only converted to text if that is needed.
    """

    def __init__(self, cluster: WorkingSet, zone: tzinfo) -> None:
        self._cluster, self._zone = cluster, zone
        self._statements: StatementIndex | None = None

    def find_lines(self, causes: Iterable[Cause], lang: str) -> tuple[str, ...]:
        """One line for each piece of evidence, without repetitions."""
        found: dict[str, None] = {}
        for cause in causes:
            about = cause.fields.get("resource", "")
            for id_ in (*cause.elements, *(link.id for link in cause.links)):
                for line in self._find_by_id(id_, about, lang):
                    found.setdefault(line)
        return tuple(found)

    def _find_by_id(self, id_: str, about: str, lang: str) -> Iterator[str]:
        if not id_:
            return
        for each in self._cluster.failures:
            if each.operation.id == id_:
                operation = each.operation
                when = datetime.fromtimestamp(max(operation.last_rc_change, 0), self._zone)
                yield translate(
                    "evidence.operation",
                    lang,
                    resource=each.resource.name,
                    operation=operation.operation,
                    node=each.node.name,
                    result=describe_result(operation.rc, operation.status, operation.exit_reason),
                    when=f"{when:%Y-%m-%d %H:%M:%S %Z}",
                )
                return
        if self._statements is None:
            self._statements = StatementIndex(self._cluster.cib)
        line = self._statements.find_by_id(id_) or self._statements.find_by_option(id_, about)
        if line:
            yield line

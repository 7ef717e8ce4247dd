"""Evidence for causes: configuration statements and operation results."""

import re
from collections.abc import Iterable, Iterator, Sequence
from datetime import datetime, tzinfo
from functools import cached_property
from typing import Final

from hasim.core.cib import Cib, Element
from hasim.core.scheduler.working_set import FailedOperation, WorkingSet
from hasim.core.scores import CauseKind, ScoreCause
from hasim.explain.cause import Cause
from hasim.explain.runtime_facts import NO_FACTS, RuntimeFacts
from hasim.explain.scheduling.reason_text import describe_result
from hasim.explain.scheduling.transition_prediction import strip_instance
from hasim.i18n import translate
from hasim.simulator.tools.crm.language.formatter.configuration import ConfigFormatter, sort_for_display
from hasim.simulator.tools.crm.language.object_index import CibObject
from hasim.simulator.tools.crm.language.schema import CibSchema

OPTION_BY_CAUSE: Final = {
    CauseKind.STICKINESS: "resource-stickiness",
    CauseKind.THRESHOLD: "migration-threshold",
    CauseKind.TARGET_ROLE: "target-role",
    CauseKind.UNMANAGED: "is-managed",
    CauseKind.LIMIT: "clone-max",
    CauseKind.HEALTH: "node-health-strategy",
    CauseKind.CAPACITY: "placement-strategy",
}
"""The option behind each kind of score cause that does not come from a constraint."""


CONTEXT_STATEMENTS: Final = 2
"""The number of statements to show before and after the highlighted statement."""


class StatementIndex:
    """An index of the statements of ``crm configure show``. Lookups return one line, or "" if nothing matches."""

    def __init__(self, cib: Cib) -> None:
        self._presenter = ConfigFormatter(cib.configuration, CibSchema(cib.root.get("validate-with") or ""))

    def find_by_cause(self, cause: ScoreCause, resource: str) -> str:
        """Return the configuration statement that produces a term in a resource's score, or ""."""
        subject = cause.resource or resource
        if cause.kind in OPTION_BY_CAUSE:
            return self.find_by_option(OPTION_BY_CAUSE[cause.kind], subject)
        if cause.id:
            item = self._find_container(cause.id)
            if item is not None:
                return self._format(item)
        parent = self._find_parent(subject)
        # The scheduler colocates the members of a group itself, under ids that start with "#group".
        is_from_group = cause.id.startswith("#group")
        if parent is not None and is_from_group:
            return self._format(parent)
        return ""

    def find_by_id(self, id_: str) -> str:
        """Return the statement that defines the given id, directly or in a nested element."""
        item = self._find_container(id_)
        return self._format(item) if item is not None else ""

    def find_by_option(self, name: str, subject: str = "") -> str:
        """Return the statement that sets an option for a resource or node."""
        for item in self._iter_option_holders(subject):
            if _has_option(item.element, name):
                return self._format(item)
        return ""

    def get_keyword(self, cause: ScoreCause) -> str:
        """Return the option name or constraint id to highlight for a cause."""
        return OPTION_BY_CAUSE.get(cause.kind, cause.id)

    @cached_property
    def statements(self) -> list[str]:
        """All statements, in the order of ``crm configure show``."""
        return [self._format(item) for item in sort_for_display(self._presenter.inventory.items)]

    def get_context(self, statement: str) -> list[tuple[str, bool]]:
        """Return a statement and its neighbors as (text, flag) pairs. The flag is True for the statement itself."""
        if statement not in self.statements:
            return [(statement, True)]
        position = self.statements.index(statement)
        first = max(0, position - CONTEXT_STATEMENTS)
        shown = self.statements[first : position + CONTEXT_STATEMENTS + 1]
        return [(line, index == position) for index, line in enumerate(shown, start=first)]

    def _iter_option_holders(self, subject: str) -> Iterator[CibObject]:
        """Yield the resource or node, its ancestors, the resource defaults and the cluster properties."""
        item = self._find_item(subject)
        while item is not None:
            yield item
            item = item.parent
        yield from self._presenter.inventory.select("rsc_defaults", "property")

    def _find_item(self, name: str) -> CibObject | None:
        """Return a resource or node by name; an instance such as ``ping:0`` resolves to its resource."""
        inventory = self._presenter.inventory
        return inventory.find(name) or inventory.find(strip_instance(name))

    def _find_parent(self, name: str) -> CibObject | None:
        item = self._find_item(name)
        return item.parent if item is not None else None

    def _find_container(self, id_: str) -> CibObject | None:
        """Return the object with this id, or the innermost object that contains it."""
        inventory = self._presenter.inventory
        resource = inventory.find_resource(id_)
        if resource:
            return resource
        holders = [item for item in inventory.items if any(element.id == id_ for element in item.element.walk())]
        return holders[-1] if holders else None

    def _format(self, item: CibObject) -> str:
        return self._presenter.format_object(item, broken=False)


def _has_option(element: Element, name: str) -> bool:
    """Return whether an element sets an option directly, not through a nested resource."""
    blocks = [element, *element.all("meta_attributes", "instance_attributes")]
    return any(pair.get("name") == name for block in blocks for pair in block.all("nvpair"))


def find_agent_error(journal: str, resource: str, exit_reason: str) -> list[str]:
    """Return the error that an agent logged just before its exit reason, which is often too vague by itself.

    The result has at most one journal line, such as ``... IPaddr2(vip): ERROR: Invalid interface name [eth9]``.
    """
    error_start = rf".*\({re.escape(resource)}\)(?:\[\d+\])?: ERROR: "  # The process ID in brackets is optional.
    any_error = f"{error_start}.*"
    exit_error = error_start + re.escape(exit_reason)
    # Match each line with the exit reason, and capture the line before it if that is an error of the same agent.
    preceding = re.findall(rf"^(?:({any_error})\n)?{exit_error}$", journal, re.MULTILINE)
    line = preceding[-1] if preceding else ""
    if not line or line.endswith(exit_reason):
        return []
    return [line]


class EvidenceFinder:
    """A finder of evidence for the causes in one cluster. It renders the configuration only on demand."""

    def __init__(self, cluster: WorkingSet, zone: tzinfo, facts: RuntimeFacts = NO_FACTS) -> None:
        self._cluster = cluster
        self._zone = zone
        self._facts = facts
        self._statements: StatementIndex | None = None

    def find_lines(self, causes: Iterable[Cause], lang: str) -> tuple[str, ...]:
        """Return the distinct lines of evidence."""
        lines: list[str] = []
        for cause in causes:
            resource = cause.fields.get("resource", "")
            constraint_ids = [link.id for link in cause.links]
            for id_ in (*cause.settings, *cause.elements, *constraint_ids):
                lines += self._find_by_id(id_, resource, cause.nodes, lang)
        return tuple(dict.fromkeys(lines))

    def _find_by_id(self, id_: str, resource: str, nodes: Sequence[str], lang: str) -> Iterator[str]:
        """Yield the evidence for the id of a failed operation or of an element, or for the name of an option."""
        if not id_:
            return
        failures = [failure for failure in self._cluster.failures if failure.operation.id == id_]
        if failures:
            # An operation has the same id on every node.
            local = next((failure for failure in failures if failure.node.name in nodes), failures[0])
            yield from self._describe_failure(local, lang)
            return
        if self._statements is None:
            self._statements = StatementIndex(self._cluster.cib)
        line = self._statements.find_by_id(id_) or self._statements.find_by_option(id_, resource)
        if line:
            yield line

    def _describe_failure(self, failure: FailedOperation, lang: str) -> Iterator[str]:
        """Yield the result of a failed operation, then what its agent logged or observed."""
        operation = failure.operation
        timestamp = datetime.fromtimestamp(max(operation.last_rc_change, 0), self._zone)
        yield translate(
            "evidence.operation",
            lang,
            resource=failure.resource.name,
            operation=operation.operation,
            node=failure.node.name,
            result=describe_result(operation.rc, operation.status, operation.exit_reason),
            when=f"{timestamp:%Y-%m-%d %H:%M:%S %Z}",
        )
        name = failure.resource.configured_id
        journal = self._facts.journals.get(failure.node.name, "")
        yield from find_agent_error(str(journal), name, operation.exit_reason)
        seen = self._facts.find_observation(failure)
        if seen and failure.resource.is_fence_device:
            yield translate("evidence.fence-device", lang, resource=name, error=seen.text)

"""What crm and pcs have in common: verbs for states of nodes and resources, and the fallback to low-level tools."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from typing import ClassVar

from hasim.cib.values import is_true, parse_boolean
from hasim.tools.equivalents.changes import Change, ConstraintClearing, ObjectDeletion, ValueChange
from hasim.tools.equivalents.command_generator import CommandGenerator
from hasim.tools.equivalents.language import ShellCommand
from hasim.tools.equivalents.low_level import LowLevelGenerator

__all__ = ["META_DEFAULTS", "HighLevelGenerator"]

META_DEFAULTS = {"target-role": "Started", "is-managed": "true"}
"""The meta-attributes that have verbs (as `stop` and `unmanage`), with their default values."""


class HighLevelGenerator(CommandGenerator):
    """Base class for crm and pcs, the tools that work on top of Pacemaker's own."""

    NODE_VERBS: ClassVar[Mapping[tuple[str, bool], str]]
    """(Node attribute, on or off) -> the verb that sets it so."""
    WRITTEN: ClassVar[Mapping[str, str]]
    """Node attribute -> the value that its verb writes to switch it on."""

    def find_redundant(self, changes: Sequence[Change]) -> Collection[Change]:
        """Constraints that are deleted along with a resource: crm and pcs remove them by themselves."""
        deleted = [each.element for each in changes if isinstance(each, ObjectDeletion)]
        gone = {each.id for element in deleted for each in element.walk() if each.id}
        names = ("rsc", "with-rsc", "first", "then")

        def is_implied(change: Change) -> bool:
            if isinstance(change, ConstraintClearing):
                return change.resource in gone
            return isinstance(change, ObjectDeletion) and any(change.element.get(name) in gone for name in names)

        return [change for change in changes if is_implied(change)]

    def _fall_back(self, change: Change) -> list[ShellCommand]:
        """The low-level commands for a change that the language has no command for, marked as not native."""
        return [ShellCommand(each.line, native=False) for each in LowLevelGenerator(self.cib).generate(change)]

    def _find_node_verb(self, change: ValueChange) -> str | None:
        """The verb (such as `standby`) that gives a node attribute a value of this meaning; None if there is none."""
        off = change.new is None or parse_boolean(change.new) is False
        verb = self.NODE_VERBS.get((change.name, is_true(change.new)))
        return verb if verb is not None and (off or change.new == self.WRITTEN[change.name]) else None

    def _affects_only_itself(self, change: ValueChange) -> bool:
        """Whether the verb for a meta-attribute changes this resource itself, and not its container or its members."""
        resource = self.get_resource(change.owner)
        around = next(each for each in self.cib.resources.walk() if resource in each.children)
        return around.tag in ("resources", "group") and not LowLevelGenerator(self.cib).targets_other_resource(change)

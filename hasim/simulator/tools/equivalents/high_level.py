"""The base class of the crm and pcs generators, with their fallback to the low-level tools."""

from collections.abc import Collection, Mapping, Sequence
from typing import ClassVar

from hasim.core.cib.value_parsing import is_true, parse_boolean
from hasim.simulator.tools.equivalents.changes import AttributeChange, Change, ConstraintClearing, ObjectDeletion
from hasim.simulator.tools.equivalents.command_generator import CommandGenerator
from hasim.simulator.tools.equivalents.language import ShellCommand
from hasim.simulator.tools.equivalents.low_level import LowLevelGenerator

META_DEFAULTS = {"target-role": "Started", "is-managed": "true"}
"""The default values of the meta-attributes that have dedicated subcommands, such as `stop` and `unmanage`."""


class HighLevelGenerator(CommandGenerator):
    """The base class of the generators for crm and pcs, which wrap Pacemaker's low-level tools."""

    NODE_VERBS: ClassVar[Mapping[tuple[str, bool], str]]
    """Maps (node attribute, on or off) to the verb that sets it."""
    WRITTEN: ClassVar[Mapping[str, str]]
    """Maps each node attribute to the value that the tool writes to enable it."""

    def find_redundant(self, changes: Sequence[Change]) -> Collection[Change]:
        """Return the constraint deletions that crm and pcs perform implicitly when a resource is deleted."""
        deleted = [change.element for change in changes if isinstance(change, ObjectDeletion)]
        deleted_ids = {descendant.id for element in deleted for descendant in element.walk() if descendant.id}
        names = ("rsc", "with-rsc", "first", "then")

        def is_implied(change: Change) -> bool:
            if isinstance(change, ConstraintClearing):
                return change.resource in deleted_ids
            return isinstance(change, ObjectDeletion) and any(change.element.get(name) in deleted_ids for name in names)

        return [change for change in changes if is_implied(change)]

    def _fall_back(self, change: Change) -> list[ShellCommand]:
        """Return low-level commands, marked as not native, for a change that this language cannot express."""
        return [ShellCommand(command.line, native=False) for command in LowLevelGenerator(self.cib).generate(change)]

    def _find_node_verb(self, change: AttributeChange) -> str | None:
        """Find the verb (such as `standby`) that sets a node attribute to this value, or return None."""
        off = change.new is None or parse_boolean(change.new) is False
        verb = self.NODE_VERBS.get((change.name, is_true(change.new)))
        return verb if verb is not None and (off or change.new == self.WRITTEN[change.name]) else None

    def _affects_only_itself(self, change: AttributeChange) -> bool:
        """Return whether the verb for a meta-attribute changes only this resource, not its container or members."""
        resource = self.get_resource(change.owner)
        container = next(descendant for descendant in self.cib.resources.walk() if resource in descendant.children)
        return container.tag in ("resources", "group") and not LowLevelGenerator(self.cib).targets_other_resource(
            change
        )

"""The base class that translates configuration changes into commands."""

from abc import ABC, abstractmethod
from collections.abc import Collection, Sequence

from hasim.core.cib import Cib, Element
from hasim.simulator.tools.equivalents.changes import (
    AttributeChange,
    Change,
    ConstraintClearing,
    ContainerCreation,
    ContainerRemoval,
    ObjectCreation,
    ObjectDeletion,
    ObjectReplacement,
    OperationChange,
    SectionReplacement,
)
from hasim.simulator.tools.equivalents.language import ShellCommand


class CommandGenerator(ABC):
    """Translates changes into commands of one language. Subclasses implement one method per type of change."""

    def __init__(self, before: Cib) -> None:
        self.cib = before
        """The current configuration, which is `before` with all translated changes applied."""

    def generate_all(self, changes: Sequence[Change]) -> list[ShellCommand]:
        """Return the commands for a sequence of changes."""
        commands: list[ShellCommand] = []
        superfluous = self.find_redundant(changes)
        for change in changes:
            if change not in superfluous:
                commands += self.generate(change)
            self.cib = change.apply(self.cib)
        return commands

    def find_redundant(self, changes: Sequence[Change]) -> Collection[Change]:
        """Return the changes that need no command because they are side effects of other commands."""
        return ()

    def generate(self, change: Change) -> list[ShellCommand]:
        """Return the commands that make one change to the current configuration."""
        match change:
            case AttributeChange():
                return self._change_value(change)
            case OperationChange():
                return self._change_operation(change)
            case ObjectCreation():
                return self._create(change)
            case ObjectDeletion():
                return self._delete(change)
            case ConstraintClearing():
                return self._clear(change)
            case ObjectReplacement():
                return self._replace(change)
            case ContainerCreation():
                return self._wrap(change)
            case ContainerRemoval():
                return self._unwrap(change)
            case SectionReplacement():
                return self._replace_section(change)

    def get_resource(self, id: str) -> Element:
        """Return the resource with this id in the current configuration."""
        return next(descendant for descendant in self.cib.resources.walk() if descendant.id == id)

    @abstractmethod
    def _change_value(self, change: AttributeChange) -> list[ShellCommand]:
        """Generate the commands that set or delete an attribute."""

    @abstractmethod
    def _change_operation(self, change: OperationChange) -> list[ShellCommand]:
        """Generate the commands that add, change or delete an operation."""

    @abstractmethod
    def _create(self, change: ObjectCreation) -> list[ShellCommand]:
        """Generate the commands that create an object."""

    @abstractmethod
    def _delete(self, change: ObjectDeletion) -> list[ShellCommand]:
        """Generate the commands that delete an object."""

    @abstractmethod
    def _clear(self, change: ConstraintClearing) -> list[ShellCommand]:
        """Generate the commands that clear the move and ban constraints of a resource."""

    @abstractmethod
    def _replace(self, change: ObjectReplacement) -> list[ShellCommand]:
        """Generate the commands that replace an object, keeping its id."""

    @abstractmethod
    def _wrap(self, change: ContainerCreation) -> list[ShellCommand]:
        """Generate the commands that put existing resources into a new group or clone."""

    @abstractmethod
    def _unwrap(self, change: ContainerRemoval) -> list[ShellCommand]:
        """Generate the commands that remove a group or clone but keep its members."""

    @abstractmethod
    def _replace_section(self, change: SectionReplacement) -> list[ShellCommand]:
        """Generate the commands that replace a whole section."""

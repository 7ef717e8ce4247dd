"""The base class of all languages: it turns a list of changes into commands, one change after the other."""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Collection, Sequence

from hasim.cib import Cib, Element
from hasim.tools.equivalents.changes import (
    Change,
    ConstraintClearing,
    ContainerCreation,
    ContainerRemoval,
    ObjectCreation,
    ObjectDeletion,
    ObjectReplacement,
    OperationChange,
    SectionReplacement,
    ValueChange,
)
from hasim.tools.equivalents.language import ShellCommand

__all__ = ["CommandGenerator"]


class CommandGenerator(ABC):
    """Turns changes into commands of one language; a subclass has one method for each kind of change."""

    def __init__(self, before: Cib) -> None:
        self.cib = before
        """The present configuration: `before` with all changes applied for which commands were made."""

    def generate_all(self, changes: Sequence[Change]) -> list[ShellCommand]:
        """The commands for a list of changes that are made one after the other."""
        said: list[ShellCommand] = []
        superfluous = self.find_redundant(changes)
        for change in changes:
            if change not in superfluous:
                said += self.generate(change)
            self.cib = change.apply(self.cib)
        return said

    def find_redundant(self, changes: Sequence[Change]) -> Collection[Change]:
        """Those of the changes that need no command, because the commands for the others make them too."""
        return ()

    def generate(self, change: Change) -> list[ShellCommand]:
        """The commands that make one change to the present configuration."""
        match change:
            case ValueChange():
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
        """The resource with this id in the present configuration."""
        return next(each for each in self.cib.resources.walk() if each.id == id)

    @abstractmethod
    def _change_value(self, change: ValueChange) -> list[ShellCommand]:
        """Commands that set or delete a named value."""

    @abstractmethod
    def _change_operation(self, change: OperationChange) -> list[ShellCommand]:
        """Commands that add, change or delete an operation of a resource."""

    @abstractmethod
    def _create(self, change: ObjectCreation) -> list[ShellCommand]:
        """Commands that create an object."""

    @abstractmethod
    def _delete(self, change: ObjectDeletion) -> list[ShellCommand]:
        """Commands that delete an object."""

    @abstractmethod
    def _clear(self, change: ConstraintClearing) -> list[ShellCommand]:
        """Commands that delete the constraints which moving and banning a resource created."""

    @abstractmethod
    def _replace(self, change: ObjectReplacement) -> list[ShellCommand]:
        """Commands that replace an object by another one with the same id."""

    @abstractmethod
    def _wrap(self, change: ContainerCreation) -> list[ShellCommand]:
        """Commands that put existing resources into a new group or clone."""

    @abstractmethod
    def _unwrap(self, change: ContainerRemoval) -> list[ShellCommand]:
        """Commands that dissolve a group or clone and keep its members."""

    @abstractmethod
    def _replace_section(self, change: SectionReplacement) -> list[ShellCommand]:
        """Commands that replace a whole section."""

"""The base class of all languages: it turns a list of changes into commands, one change after the other."""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Collection, Sequence

from hasim.cib import Cib, Element
from hasim.tools.equivalents.changes import (
    Change,
    Cleared,
    Created,
    Deleted,
    OperationChange,
    Replaced,
    SectionReplaced,
    Unwrapped,
    ValueChange,
    Wrapped,
)
from hasim.tools.equivalents.language import Command

__all__ = ["Speaker"]


class Speaker(ABC):
    """Turns changes into commands of one language; a subclass has one method for each kind of change."""

    def __init__(self, before: Cib) -> None:
        self.cib = before
        """The present configuration: `before` with all changes applied for which commands were made."""

    def say_all(self, changes: Sequence[Change]) -> list[Command]:
        """The commands for a list of changes that are made one after the other."""
        said: list[Command] = []
        superfluous = self.superfluous(changes)
        for change in changes:
            if change not in superfluous:
                said += self.say(change)
            self.cib = change.applied(self.cib)
        return said

    def superfluous(self, changes: Sequence[Change]) -> Collection[Change]:
        """Those of the changes that need no command, because the commands for the others make them too."""
        return ()

    def say(self, change: Change) -> list[Command]:
        """The commands that make one change to the present configuration."""
        match change:
            case ValueChange():
                return self._value(change)
            case OperationChange():
                return self._operation(change)
            case Created():
                return self._created(change)
            case Deleted():
                return self._deleted(change)
            case Cleared():
                return self._cleared(change)
            case Replaced():
                return self._replaced(change)
            case Wrapped():
                return self._wrapped(change)
            case Unwrapped():
                return self._unwrapped(change)
            case SectionReplaced():
                return self._section(change)

    def resource(self, id: str) -> Element:
        """The resource with this id in the present configuration."""
        return next(each for each in self.cib.resources.walk() if each.id == id)

    @abstractmethod
    def _value(self, change: ValueChange) -> list[Command]:
        """Commands that set or delete a named value."""

    @abstractmethod
    def _operation(self, change: OperationChange) -> list[Command]:
        """Commands that add, change or delete an operation of a resource."""

    @abstractmethod
    def _created(self, change: Created) -> list[Command]:
        """Commands that create an object."""

    @abstractmethod
    def _deleted(self, change: Deleted) -> list[Command]:
        """Commands that delete an object."""

    @abstractmethod
    def _cleared(self, change: Cleared) -> list[Command]:
        """Commands that delete the constraints which moving and banning a resource created."""

    @abstractmethod
    def _replaced(self, change: Replaced) -> list[Command]:
        """Commands that replace an object by another one with the same id."""

    @abstractmethod
    def _wrapped(self, change: Wrapped) -> list[Command]:
        """Commands that put existing resources into a new group or clone."""

    @abstractmethod
    def _unwrapped(self, change: Unwrapped) -> list[Command]:
        """Commands that dissolve a group or clone and keep its members."""

    @abstractmethod
    def _section(self, change: SectionReplaced) -> list[Command]:
        """Commands that replace a whole section."""

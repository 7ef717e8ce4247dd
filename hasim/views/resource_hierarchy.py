"""Read the resource hierarchy from a CIB."""

from collections.abc import Iterator
from dataclasses import dataclass
from functools import cached_property
from typing import Final

from hasim.core.cib import Cib, Element
from hasim.core.scheduler.remote import is_connection
from hasim.simulator.stack.status.service_availability import FLOATING_IPV4_AGENTS
from hasim.util.caching import cache_by_identity
from hasim.views.cluster import ADDRESS, CLONE, CONNECTION, FENCE

CONTAINERS: Final = ("group", "clone", "master", "bundle")


@dataclass(frozen=True)
class ConfiguredPrimitive:
    """A ``primitive`` element and the elements that enclose it, outermost first."""

    element: Element
    parents: tuple[Element, ...] = ()

    @property
    def id(self) -> str:
        """The resource id."""
        return self.element.id

    @property
    def lineage(self) -> tuple[Element, ...]:
        """The primitive and its parents, innermost first."""
        return (self.element, *reversed(self.parents))

    @cached_property
    def cloned(self) -> bool:
        """Whether the primitive belongs to a clone or a bundle."""
        return any(parent.tag != "group" for parent in self.parents)

    @cached_property
    def group(self) -> str:
        """The id of the enclosing group, or ""."""
        return next((parent.id for parent in self.parents if parent.tag == "group"), "")

    @cached_property
    def is_helper(self) -> bool:
        """The value of `ResourceView.is_helper`."""
        return self.kind == FENCE or self.element.get("type") in ("ping", "pingd")

    @cached_property
    def kind(self) -> str:
        """The value of `ResourceView.kind`."""
        if self.element.get("type") in FLOATING_IPV4_AGENTS:
            return ADDRESS
        if self.element.get("class") == "stonith":
            return FENCE
        if is_connection(self.element):
            return CONNECTION
        return CLONE if self.cloned else ""


def list_primitives(cib: Cib) -> list[ConfiguredPrimitive]:
    """Return all primitives in configuration order."""
    return list(_read_section(cib.resources))


@cache_by_identity(4)
def _read_section(resources: Element) -> tuple[ConfiguredPrimitive, ...]:
    return tuple(_walk(resources, ()))


def _walk(container: Element, parents: tuple[Element, ...]) -> Iterator[ConfiguredPrimitive]:
    for child in container.children:
        if child.tag == "primitive":
            yield ConfiguredPrimitive(child, parents)
        elif child.tag in CONTAINERS:
            yield from _walk(child, (*parents, child))

"""A cause: a fact, the nodes on which it matters, and its remedies."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from enum import IntEnum

from hasim.explain.remedies.changes import RemedyChange
from hasim.explain.what_if import CibEdit, compose_edits
from hasim.i18n import format_list, translate


class CauseDepth(IntEnum):
    """How near a fact is to the root of a problem; the lowest depth is named first."""

    STATE = 0
    """An event, or a request by somebody: a failure, a missing node, target-role."""
    RULE = 1
    """A setting that keeps a resource away from nodes: a ban, a policy."""
    RELATION = 2
    """A deliberate relation between two resources, which does no harm unless the other one has a problem."""


@dataclass(frozen=True, slots=True)
class CauseLink:
    """How one resource's problem affects another; `key` selects the message (``link.<key>``)."""

    key: str
    resource: str
    other: str
    id: str = ""
    """The id of the constraint; "" for the members of a group."""

    def describe(self, lang: str) -> str:
        """The link as part of a sentence."""
        return translate(f"link.{self.key}", lang, resource=self.resource, other=self.other)


@dataclass(frozen=True, slots=True)
class Cause:
    """One cause; `key` selects its message (``because.<key>``), `fields` has the values.

    `nodes` are the nodes on which it matters, none means everywhere. `edit` removes the cause from a copy of the CIB;
    `remedies` are changes that a user can make. `through` has the links from the resource in question to the one that
    the fact is about, `elements` the ids of the elements and options that are evidence.
    """

    key: str
    fields: Mapping[str, str]
    edit: CibEdit = field(repr=False, compare=False)
    nodes: tuple[str, ...] = ()
    remedies: tuple[RemedyChange, ...] = field(default=(), compare=False)
    links: tuple[CauseLink, ...] = ()
    elements: tuple[str, ...] = field(default=(), compare=False)
    depth: CauseDepth = CauseDepth.STATE

    @property
    def identity(self) -> tuple[object, ...]:
        """A key that is equal for causes that differ only in their nodes or links."""
        return self.key, tuple(sorted(self.fields.items()))

    def describe(self, lang: str) -> str:
        """The fact as part of a sentence."""
        fields = {"count": len(self.nodes), **self.fields}
        return translate(f"because.{self.key}", lang, **fields, nodes=format_names(self.nodes, lang))

    def with_link(self, link: CauseLink) -> Cause:
        """Return the cause for another resource, to which `link` leads from the present one."""
        return replace(self, links=(link, *self.links))


def format_names(names: Sequence[str], lang: str) -> str:
    """Names as text; of more than `MAX_NAMES`, only the first ones and the number of the others."""
    shown = list(names) if len(names) <= MAX_NAMES else list(names[: MAX_NAMES - 1])
    more = [translate("answer.more", lang, count=len(names) - len(shown))] if len(names) > len(shown) else []
    return format_list([*shown, *more], lang)


MAX_NAMES = 4


def merge_causes(causes: Iterable[Cause]) -> list[Cause]:
    """Join causes of the same kind on several nodes into one, in the order in which they were found."""
    found: dict[tuple[object, ...], Cause] = {}
    for each in causes:
        known = found.get(each.identity)
        if known is None:
            found[each.identity] = each
            continue
        through = min(known.links, each.links, key=len)
        found[each.identity] = known = replace(known, links=through)
        if known.nodes and not set(each.nodes) <= set(known.nodes):
            found[each.identity] = replace(
                known,
                nodes=(*known.nodes, *each.nodes),
                edit=compose_edits(known.edit, each.edit),
                remedies=tuple(dict.fromkeys((*known.remedies, *each.remedies))),
                elements=tuple(dict.fromkeys((*known.elements, *each.elements))),
            )
    return list(found.values())

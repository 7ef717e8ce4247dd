"""The data model of causes."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from enum import IntEnum
from itertools import product

from hasim.explain import categories
from hasim.explain.remedies.changes import RemedyChange
from hasim.explain.scheduling.what_if import CibEdit, compose_edits
from hasim.i18n import format_list, has_message, translate

_SHARED_BRIEF_KEYS = {
    **dict.fromkeys(categories.AWAITS_FENCING - {"unclean", "unfenced"}, "cannot-fence"),
    **dict.fromkeys(categories.LACKS_QUORUM, "no-quorum"),
    **dict.fromkeys(categories.ATTRIBUTE | {"unreachable.some", "reachable", "no-hosts"}, "attribute"),
    "attribute-unwritten": "no-writer",
    "unclean-maintenance": "maintenance-mode",
    "unclean-no-device": "no-fence-device",
    "unclean-no-fencing": "split_brain",
    "location-negative": "location",
    "opt-in.rule": "opt-in",
}
"""The causes that differ only in details, and the key of their brief wording."""
_BANS = categories.CANNOT_START | {"location", "cli-ban", "failures", "failed"}
"""The causes whose brief wording names nothing but a resource and the nodes that it is kept off."""
_MERGEABLE_LINKS = frozenset({"with", "with-promoted", "after"})
"""The dependencies in which a resource needs the other one, so that a chain of them can be told as one."""


class CauseDepth(IntEnum):
    """The distance of a fact from the root of a problem. Causes with a lower depth are reported first."""

    STATE = 0
    """An event or a requested state, such as a failure, a missing node or a target-role."""
    RULE = 1
    """A setting that keeps a resource off nodes, such as a ban or a policy."""
    RELATION = 2
    """A dependency, which matters only if the other resource has a problem."""
    DETAIL = 3
    """A circumstance that needs no repair, such as stickiness or a tie."""


@dataclass(frozen=True, slots=True)
class ResourceDependency:
    """A dependency through which one resource's problem affects another. Its message is ``dependency.<key>``."""

    key: str
    resource: str
    other: str
    id: str = ""
    """The id of the constraint; "" for the members of a group."""

    @property
    def is_implicit(self) -> bool:
        """Whether the scheduler has created the dependency itself, as it does between the members of a group."""
        return self.id.startswith("#")

    def describe(self, lang: str) -> str:
        """Describe the dependency as a clause."""
        return translate(f"dependency.{self.key}", lang, resource=self.resource, other=self.other, id=self.id)


@dataclass(frozen=True, slots=True)
class Cause:
    """A fact that affects a resource. Its message is ``explain.<key>``, formatted with `fields`.

    `nodes` is empty if the cause applies to all nodes. `edit` removes the cause from a CIB, whereas `remedies` are
    changes that a user can make. `links` is the dependency chain from the explained resource to the affected resource.
    `elements` holds the ids and attribute names to show as evidence, and `settings` the options that decided.
    With `is_merged`, it stands for several causes of one kind, and so has only its brief wording.
    """

    key: str
    fields: Mapping[str, str]
    edit: CibEdit = field(repr=False, compare=False)
    nodes: tuple[str, ...] = ()
    remedies: tuple[RemedyChange, ...] = field(default=(), compare=False)
    links: tuple[ResourceDependency, ...] = ()
    elements: tuple[str, ...] = field(default=(), compare=False)
    depth: CauseDepth = CauseDepth.STATE
    settings: tuple[str, ...] = field(default=(), compare=False)
    is_merged: bool = False

    @property
    def identity(self) -> tuple[object, ...]:
        """A key for detecting duplicate causes, which ignores `nodes` and `links`."""
        return self.key, tuple(sorted(self.fields.items()))

    @property
    def is_uncertain(self) -> bool:
        """Whether the cause depends on a value that hasim does not know."""
        return self.key in categories.UNCERTAIN

    def applies_to(self, node: str) -> bool:
        """Return whether the cause concerns a node, either by name or because it concerns all nodes."""
        return not self.nodes or node in self.nodes

    def is_addressed_by(self, changes: Iterable[RemedyChange]) -> bool:
        """Return whether one of the changes is meant to remove the cause."""
        return not {change.target for change in self.remedies}.isdisjoint(change.target for change in changes)

    def describe(self, lang: str, *, brief: bool = False) -> str:
        """Describe the cause as a clause. With `brief`, use the message ``brief.<key>`` if there is one."""
        key = f"brief.{_SHARED_BRIEF_KEYS.get(self.key, self.key)}"
        if not ((brief or self.is_merged) and has_message(key)):
            key = f"explain.{self.key}"
        fields = {"count": len(self.nodes), **self.fields}
        return translate(key, lang, **fields, nodes=format_names(self.nodes, lang))

    @property
    def dependency(self) -> ResourceDependency | None:
        """The chain of `links` as one dependency on the resource that has the problem, or else the first link."""
        keys = {link.key for link in self.links}
        if len(self.links) < 2 or not keys <= _MERGEABLE_LINKS:
            return next(iter(self.links), None)
        first, *_, last = self.links
        is_transitive = keys == {"after"} or (keys <= {"with", "with-promoted"} and first.key == "with")
        return replace(last, key=last.key if is_transitive else "depends", resource=first.resource)

    def with_link(self, link: ResourceDependency) -> Cause:
        """Return a copy with `link` prepended to the dependency chain. Consecutive links within a group are merged."""
        if self.links and link.is_implicit:
            first, *rest = self.links
            if (link.key, link.id) == (first.key, first.id):
                return replace(self, links=(replace(link, other=first.other), *rest))
        return replace(self, links=(link, *self.links))


def select_causes(causes: Iterable[Cause], *keys: str) -> list[Cause]:
    """Return the causes that have one of the keys."""
    return [cause for cause in causes if cause.key in keys]


def list_cause_nodes(causes: Iterable[Cause]) -> list[str]:
    """Return the nodes that the causes name, in order and with repetitions."""
    return [node for cause in causes for node in cause.nodes]


def list_cause_changes(causes: Iterable[Cause]) -> list[RemedyChange]:
    """Return the changes that the causes suggest, in order and with repetitions."""
    return [change for cause in causes for change in cause.remedies]


def find_cited_elements(causes: Iterable[Cause]) -> set[tuple[str, str]]:
    """Return each (element id, node) that the causes give as evidence. Such a pair identifies an operation."""
    cited: set[tuple[str, str]] = set()
    for cause in causes:
        cited.update(product(cause.elements, cause.nodes))
    return cited


def join_clauses(clauses: Iterable[str], lang: str) -> str:
    """Join the clauses of a sentence with the separator of a language."""
    return translate("why.separator", lang).join(clauses)


def format_names(names: Sequence[str], lang: str) -> str:
    """Join names, abbreviating lists that are longer than `MAX_NAMES`."""
    if len(names) <= MAX_NAMES:
        return format_list(list(names), lang)
    shown = names[: MAX_NAMES - 1]
    more = translate("explanation.more", lang, count=len(names) - len(shown))
    return format_list([*shown, more], lang)


MAX_NAMES = 4


def merge_causes(causes: Iterable[Cause]) -> list[Cause]:
    """Merge causes that differ only in their nodes, preserving the order."""
    merged: dict[tuple[object, ...], Cause] = {}
    for cause in causes:
        known = merged.get(cause.identity)
        if known is None:
            merged[cause.identity] = cause
            continue
        shortest_links = min(known.links, cause.links, key=len)
        # A cause without nodes already applies to all of them.
        adds_nodes = bool(known.nodes) and not set(cause.nodes) <= set(known.nodes)
        if not adds_nodes:
            merged[cause.identity] = replace(known, links=shortest_links)
        else:
            merged[cause.identity] = replace(_combine(known, cause), links=shortest_links)
    return list(merged.values())


def merge_by_kind(causes: Iterable[Cause]) -> list[Cause]:
    """Merge the causes that keep a resource off nodes in the same way, such as two bans, preserving the order."""
    merged: dict[tuple[object, ...], Cause] = {}
    for cause in causes:
        kind = (cause.key, cause.fields["resource"]) if cause.key in _BANS else (*cause.identity, cause.nodes)
        known = merged.get(kind)
        merged[kind] = cause if known is None else replace(_combine(known, cause), is_merged=True)
    return list(merged.values())


def _combine(first: Cause, second: Cause) -> Cause:
    """Return the first cause, extended by the nodes, the remedies, and the evidence of the second."""
    return replace(
        first,
        nodes=tuple(dict.fromkeys((*first.nodes, *second.nodes))),
        edit=compose_edits(first.edit, second.edit),
        remedies=tuple(dict.fromkeys((*first.remedies, *second.remedies))),
        elements=tuple(dict.fromkeys((*first.elements, *second.elements))),
    )

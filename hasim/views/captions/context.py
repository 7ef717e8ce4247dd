"""Look up and format the resources, nodes and hosts that captions mention."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from typing import Final

from hasim.core.cib import Cib
from hasim.i18n import format_list, translate
from hasim.simulator.stack import World
from hasim.simulator.stack.status.cluster_status import get_current_cib
from hasim.views.cluster import CLONE, FENCE
from hasim.views.resource_hierarchy import list_primitives

MAX_NAMES: Final = 4
"""The maximum number of names to list. Longer lists are replaced by a count."""
MAX_NAME_LENGTH: Final = 32
"""The maximum length of a name or value before it is abbreviated."""


@dataclass(frozen=True, slots=True)
class CaptionContext:
    """The configuration details that captions need.

    `kinds` and `groups` map primitives to their `ResourceView.kind` and their enclosing element. `attributes` are the
    node attributes that rules refer to. A count of resources still names the one that is among the `subjects`.
    """

    kinds: Mapping[str, str] = field(default_factory=dict)
    groups: Mapping[str, str] = field(default_factory=dict)
    attributes: frozenset[str] = frozenset()
    max_names: int = MAX_NAMES
    subjects: frozenset[str] = frozenset()

    def list_members(self, resource: str) -> tuple[str, ...]:
        """Return the primitives in a group or clone, or else the resource itself."""
        return tuple(name for name, group in self.groups.items() if group == resource) or (resource,)

    def is_background(self, resource: str) -> bool:
        """Return whether a resource is a clone or a fence device, which captions mostly omit."""
        return self.kinds.get(resource) in (FENCE, CLONE)

    def format_resources(self, resources: Iterable[str], lang: str) -> str:
        """Format resources, as in "vip and httpd", "httpd and 11 others", or "12 resources"."""
        resources = list(dict.fromkeys(resources))
        named = [name for name in resources if name in self.subjects]
        if len(resources) > self.max_names and len(named) == 1:
            return translate("caption.names.others", lang, name=abbreviate(named[0]), count=len(resources) - 1)
        return _format_names(resources, "resources", lang, self.max_names)


def format_nodes(names: Iterable[str], lang: str, max_names: int = MAX_NAMES) -> str:
    """Format nodes, as in "node1 and node2" or "14 nodes"."""
    return _format_names(names, "nodes", lang, max_names)


def abbreviate(text: str) -> str:
    """Put a name or value on one line and limit its length."""
    text = " ".join(text.split()).replace("|", "¦")  # "|" is reserved as the separator between a clause and its remark.
    return text if len(text) <= MAX_NAME_LENGTH else f"{text[: MAX_NAME_LENGTH - 1]}…"


def _format_names(names: Iterable[str], noun: str, lang: str, max_names: int) -> str:
    """Return a list of the distinct names or, if there are more than `max_names`, their number."""
    unique = [abbreviate(name) for name in dict.fromkeys(names)]
    if len(unique) > max_names:
        return translate(f"caption.names.{noun}", lang, count=len(unique))
    if len(unique) == 2:
        return translate("caption.names.pair", lang, one=unique[0], other=unique[1])
    return format_list(unique, lang)


def build_caption_context(*sources: World | Cib) -> CaptionContext:
    """Build the context from worlds or CIBs. Later sources take precedence."""
    kinds: dict[str, str] = {}
    groups: dict[str, str] = {}
    attributes: set[str] = set()
    for source in sources:
        cib = get_current_cib(source) if isinstance(source, World) else source
        if cib is None:
            continue
        for primitive in list_primitives(cib):
            kinds[primitive.id] = primitive.kind
            if primitive.parents:
                groups[primitive.id] = primitive.parents[-1].id
        # Collect the node attributes that the rules of constraints test.
        for element in cib.constraints.walk():
            if element.tag == "expression":
                attributes.add(element.get("attribute") or "")
    return CaptionContext(kinds, groups, frozenset(attributes))

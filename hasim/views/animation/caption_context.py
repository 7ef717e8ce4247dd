"""What a film needs to know about resources and hosts: their kinds, which decide how they are named or left out."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from typing import Final

from hasim.cib import Cib
from hasim.i18n import format_list, translate
from hasim.pacemaker import World
from hasim.pacemaker.cluster_status import get_current_cib
from hasim.views.cluster import ADDRESS, CLONE, FENCE
from hasim.views.collect import build_cluster_view
from hasim.views.configuration import list_primitives

MAX_NAMES: Final = 4
"""The greatest number of things that are named one by one; of more, only the number is given."""


@dataclass(frozen=True, slots=True)
class CaptionContext:
    """What is known of each primitive and host.

    `kinds` are the kinds of the primitives ("" for an ordinary one), `limits` their migration-thresholds, `gateways`
    the addresses of gateways, `attributes` the node attributes that rules of the configuration refer to.
    """

    kinds: Mapping[str, str] = field(default_factory=dict)
    thresholds: Mapping[str, int | None] = field(default_factory=dict)
    gateways: frozenset[str] = frozenset()
    attributes: frozenset[str] = frozenset()

    def is_background(self, resource: str) -> bool:
        """Whether it runs on every node or is a fencing device, so that films do not follow it."""
        return self.kinds.get(resource) in (FENCE, CLONE)

    def format_resources(self, resources: Iterable[str], lang: str) -> str:
        """Resources as running text: "the address vip and httpd", "12 resources"."""
        found = list(dict.fromkeys(resources))
        if len(found) > MAX_NAMES:
            return translate("film.names.resources", lang, count=len(found))
        addresses = [each for each in found if self.kinds.get(each) == ADDRESS]
        return _join_names([translate("film.names.address", lang, id=e) if e in addresses else e for e in found], lang)

    def format_host(self, host: str, lang: str) -> str:
        """A host outside the cluster, in words."""
        return translate("film.names.gateway", lang, host=host) if host in self.gateways else host


def format_nodes(names: Iterable[str], lang: str) -> str:
    """Nodes as running text: "node1 and node2", "14 nodes"."""
    found = list(dict.fromkeys(names))
    return (
        _join_names(found, lang) if len(found) <= MAX_NAMES else translate("film.names.nodes", lang, count=len(found))
    )


def format_distinct_nodes(names: Iterable[str], lang: str) -> str:
    """Nodes over which several resources are spread: "different nodes: node1 and node2"."""
    found = list(dict.fromkeys(names))
    told = format_nodes(found, lang)
    return translate("film.names.apart", lang, node=told) if 1 < len(found) <= MAX_NAMES else told


def _join_names(found: list[str], lang: str) -> str:
    """A few things as running text."""
    return (
        translate("film.names.pair", lang, one=found[0], other=found[1])
        if len(found) == 2
        else format_list(found, lang)
    )


def build_caption_context(*sources: World | Cib) -> CaptionContext:
    """The cast of a film that shows these worlds or CIBs; later ones take precedence."""
    worlds = [source for source in sources if isinstance(source, World)]
    cibs = [get_current_cib(source) if isinstance(source, World) else source for source in sources]
    constraints = (element for cib in cibs if cib is not None for element in cib.constraints.walk())
    views = [view for view in map(build_cluster_view, sources) if view.has_status]
    return CaptionContext(
        {each.id: each.kind for cib in cibs if cib is not None for each in list_primitives(cib)},
        {each.id: each.threshold for view in views for each in view.resources},
        frozenset(machine.gateway for world in worlds for machine in world.machines.values()),
        frozenset(element.get("attribute") or "" for element in constraints if element.tag == "expression"),
    )

"""Look up and format the resources, nodes and hosts that captions mention."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from typing import Final

from hasim.cib import Cib
from hasim.i18n import format_list, translate
from hasim.pacemaker import World
from hasim.pacemaker.cluster_status import get_current_cib
from hasim.views.cluster import ADDRESS, CLONE, FENCE
from hasim.views.cluster_builder import build_cluster_view
from hasim.views.resource_hierarchy import list_primitives

MAX_NAMES: Final = 4
"""Longer lists of names are replaced by their count."""


@dataclass(frozen=True, slots=True)
class CaptionContext:
    """The configuration details that captions need.

    `kinds` and `thresholds` map primitives to their `ResourceView.kind` and migration-threshold. `attributes` are
    the node attributes that rules refer to.
    """

    kinds: Mapping[str, str] = field(default_factory=dict)
    thresholds: Mapping[str, int | None] = field(default_factory=dict)
    gateways: frozenset[str] = frozenset()
    attributes: frozenset[str] = frozenset()

    def is_background(self, resource: str) -> bool:
        """Return whether a resource is a clone or a fence device, which captions mostly omit."""
        return self.kinds.get(resource) in (FENCE, CLONE)

    def format_resources(self, resources: Iterable[str], lang: str) -> str:
        """Format resources, as in "the address vip and httpd" or "12 resources"."""
        unique = list(dict.fromkeys(resources))
        if len(unique) > MAX_NAMES:
            return translate("film.names.resources", lang, count=len(unique))
        addresses = [name for name in unique if self.kinds.get(name) == ADDRESS]
        return _join_names(
            [translate("film.names.address", lang, id=name) if name in addresses else name for name in unique], lang
        )

    def format_host(self, host: str, lang: str) -> str:
        """Format a host outside the cluster."""
        return translate("film.names.gateway", lang, host=host) if host in self.gateways else host


def format_nodes(names: Iterable[str], lang: str) -> str:
    """Format nodes, as in "node1 and node2" or "14 nodes"."""
    unique = list(dict.fromkeys(names))
    return (
        _join_names(unique, lang)
        if len(unique) <= MAX_NAMES
        else translate("film.names.nodes", lang, count=len(unique))
    )


def format_distinct_nodes(names: Iterable[str], lang: str) -> str:
    """Format the nodes of several resources, as in "different nodes: node1 and node2"."""
    unique = list(dict.fromkeys(names))
    text = format_nodes(unique, lang)
    return translate("film.names.apart", lang, node=text) if 1 < len(unique) <= MAX_NAMES else text


def _join_names(names: list[str], lang: str) -> str:
    """Join a short list of names."""
    return (
        translate("film.names.pair", lang, one=names[0], other=names[1])
        if len(names) == 2
        else format_list(names, lang)
    )


def build_caption_context(*sources: World | Cib) -> CaptionContext:
    """Build the context from worlds or CIBs. Later sources take precedence."""
    worlds = [source for source in sources if isinstance(source, World)]
    cibs = [get_current_cib(source) if isinstance(source, World) else source for source in sources]
    constraints = (element for cib in cibs if cib is not None for element in cib.constraints.walk())
    views = [view for view in map(build_cluster_view, sources) if view.has_status]
    return CaptionContext(
        {resource.id: resource.kind for cib in cibs if cib is not None for resource in list_primitives(cib)},
        {resource.id: resource.threshold for view in views for resource in view.resources},
        frozenset(machine.gateway for world in worlds for machine in world.machines.values()),
        frozenset(element.get("attribute") or "" for element in constraints if element.tag == "expression"),
    )

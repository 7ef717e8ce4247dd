"""What a film needs to know about resources and hosts: their kinds, which decide how they are named or left out."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from typing import Final

from hasim.cib import Cib
from hasim.pacemaker import World
from hasim.pacemaker.clients import AGENTS
from hasim.pacemaker.scheduler.remote import is_connection
from hasim.pacemaker.view import configuration
from hasim.text import join, say
from hasim.views.configuration import Configured, layout, threshold

ADDRESS, FENCE, EACH, CONNECTION = "address", "fence", "each", "connection"
"""The kinds of resources that are shown in a special way; those of kind `EACH` run on every node."""
NAMED: Final = 4
"""The greatest number of things that are named one by one; of more, only the number is given."""


@dataclass(frozen=True, slots=True)
class Cast:
    """What is known of each primitive and host.

    `kinds` are the kinds of the primitives ("" for an ordinary one), `limits` their migration-thresholds, `gateways`
    the addresses of gateways, `attributes` the node attributes that rules of the configuration refer to.
    """

    kinds: Mapping[str, str] = field(default_factory=dict)
    limits: Mapping[str, int | None] = field(default_factory=dict)
    gateways: frozenset[str] = frozenset()
    attributes: frozenset[str] = frozenset()

    def quiet(self, resource: str) -> bool:
        """Whether it runs on every node or is a fencing device, so that films do not follow it."""
        return self.kinds.get(resource) in (FENCE, EACH)

    def names(self, resources: Iterable[str], lang: str) -> str:
        """Resources as running text: "the address vip and httpd", "12 resources"."""
        found = list(dict.fromkeys(resources))
        if len(found) > NAMED:
            return say("film.names.resources", lang, count=len(found))
        addresses = [each for each in found if self.kinds.get(each) == ADDRESS]
        return listed([say("film.names.address", lang, id=e) if e in addresses else e for e in found], lang)

    def host(self, host: str, lang: str) -> str:
        """A host outside the cluster, in words."""
        return say("film.names.gateway", lang, host=host) if host in self.gateways else host


def nodes(names: Iterable[str], lang: str) -> str:
    """Nodes as running text: "node1 and node2", "14 nodes"."""
    found = list(dict.fromkeys(names))
    return listed(found, lang) if len(found) <= NAMED else say("film.names.nodes", lang, count=len(found))


def apart(names: Iterable[str], lang: str) -> str:
    """Nodes over which several resources are spread: "different nodes: node1 and node2"."""
    found = list(dict.fromkeys(names))
    told = nodes(found, lang)
    return say("film.names.apart", lang, node=told) if 1 < len(found) <= NAMED else told


def listed(found: list[str], lang: str) -> str:
    """A few things as running text."""
    return say("film.names.pair", lang, one=found[0], other=found[1]) if len(found) == 2 else join(found, lang)


def cast(*worlds: World) -> Cast:
    """The cast of a film that shows these worlds; the configuration of later worlds takes precedence."""
    documents = [found for world in worlds if (found := configuration(world)) is not None]
    gateways = frozenset(machine.gateway for world in worlds for machine in world.machines.values())
    return cast_of(*documents, gateways=gateways)


def cast_of(*documents: Cib, gateways: frozenset[str] = frozenset()) -> Cast:
    """The same of configurations alone."""
    kinds: dict[str, str] = {}
    limits: dict[str, int | None] = {}
    asked: set[str] = set()
    for document in documents:
        for each in layout(document).primitives:
            kinds[each.id] = _kind(each)
            limits[each.id] = threshold(each, document)
        asked |= {each.get("attribute") or "" for each in document.constraints.walk() if each.tag == "expression"}
    return Cast(kinds, limits, gateways, frozenset(asked))


def _kind(primitive: Configured) -> str:
    if primitive.element.get("type") in AGENTS:
        return ADDRESS
    if primitive.element.get("class") == "stonith":
        return FENCE
    if is_connection(primitive.element):
        return CONNECTION
    return EACH if any(parent.tag in ("clone", "master", "bundle") for parent in primitive.parents) else ""

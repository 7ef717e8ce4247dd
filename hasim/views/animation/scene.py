"""One moment of a world as plain values for JSON: machines, what runs on them, the network, the client."""

from __future__ import annotations

from collections import deque
from collections.abc import Collection, Iterable, Mapping
from typing import Any

from hasim.cib import INFINITY, Cib
from hasim.linux.clock import local
from hasim.pacemaker import Stage, World
from hasim.pacemaker.clients import OK, asked, floating_address
from hasim.pacemaker.view import running
from hasim.text import join, say
from hasim.views.animation.cast import Cast, cast, cast_of, nodes
from hasim.views.animation.hearing import broken, sides
from hasim.views.cluster import CLONE, CONNECTION, FENCE, ROLE_OPERATIONS, ClusterView, NodeView, ResourceView
from hasim.views.collect import build_cluster_view
from hasim.views.selection import Pick

Scene = dict[str, Any]
"""A moment in plain values; see `scene`."""


_LAST: deque[tuple[World, str, Scene]] = deque(maxlen=4)
"""The last scenes that were made, cached because a film begins with the end of the one before."""


def scene(world: World, lang: str) -> Scene:
    """What there is to see in a world. All texts are in the language `lang`.

    `time` is in ms since the start. `nodes` are the machines: `words` say in which state each is, `brief` is the most
    telling of them, and `items` are what runs there, or has just died there. `look` says how an item is drawn: "" as
    usual, "busy", "dead", "failed" or "twice". A `pick` identifies what a click selects; `stray` is True for what runs
    without the cluster knowing it; `barred` is what may not run on a machine, or has failed there. `nowhere` is what
    runs on no machine, and `why`, if that is visible. `sides` are the machines in groups that hear each other, `broken`
    the pairs within a side that do not. `client` is None until one has been served.
    """
    for known, spoken, made in tuple(_LAST):
        if known is world and spoken == lang:
            return made
    made = _made(world, lang)
    _LAST.append((world, lang, made))
    return made


def _made(world: World, lang: str) -> Scene:
    seen, known = build_cluster_view(world), cast(world)
    machines = _machines(seen, known, running(world), lang)
    up = [each.name for each in seen.nodes if not each.host and each.state not in ("off", "booting")]
    groups = sides(up, seen.cut)
    return {
        "time": world.time,
        "clock": f"{local(world.now, world.timezone):%H:%M:%S}",
        "nodes": machines,
        "hosts": [_host(host.name, seen, world) for host in seen.hosts],
        "cut": [sorted(pair) for pair in seen.cut],
        "sides": groups,
        "broken": broken(groups, seen.cut),
        "client": _client(world, seen, lang),
        "nowhere": [_nowhere(each, seen, known, lang) for each in seen.inactive],
    }


def recorded_scene(cib: Cib, time: int, clock: str, lang: str) -> Scene:
    """The scene of a recorded CIB: what its status tells, which is nothing of the network.

    `time` is in ms since the beginning of the film, `clock` the same as a learner reads it.
    """
    seen, known = build_cluster_view(cib), cast_of(cib)
    return {
        "time": time,
        "clock": clock,
        "nodes": _machines(seen, known, {}, lang),
        "hosts": [],
        "cut": [],
        "sides": None,
        "broken": [],
        "client": None,
        "nowhere": [_nowhere(each, seen, known, lang) for each in seen.inactive],
    }


def _machines(seen: ClusterView, known: Cast, truth: Mapping[str, Collection[str]], lang: str) -> list[Scene]:
    """The machines with what is on them; `truth` is where each resource runs, whatever the cluster believes."""
    items: dict[str, list[Scene]] = {node.name: [] for node in seen.nodes}
    lost = {node.name for node in seen.nodes if node.state in ("off", "booting", "stopped", "offline", "unclean")}
    # without any cluster software, nobody tells of resources, but what it left running goes on
    unheard = () if seen.resources else tuple(ResourceView(name) for name, where in truth.items() if where)
    for resource in (*seen.resources, *unheard):
        believed = dict.fromkeys([*resource.roles, *resource.failed, *resource.pending, *resource.blocked])
        for node in dict.fromkeys([*believed, *truth.get(resource.id, ())]):
            if node in items:
                found = _item(resource, node, known.kinds, lost, lang)
                stray = {} if node in believed else {"look": "failed", "note": say("film.stray", lang), "stray": True}
                items[node].append(found | stray)
    _mark_twice([item for each in items.values() for item in each], lang)
    return [_node(node, items[node.name], lang) | {"barred": _barred(node.name, seen, lang)} for node in seen.nodes]


def _mark_twice(items: Iterable[Scene], lang: str) -> None:
    """Mark what runs on several machines at the same time, although it may run only once."""
    places: dict[str, list[Scene]] = {}
    for item in items:
        if item["kind"] not in (CLONE, FENCE) and (item["stray"] or not item["look"]):
            places.setdefault(item["id"], []).append(item)
    for same in places.values():
        for item in same if len(same) > 1 else ():
            if not item["stray"]:  # which has a mark of its own
                item.update(look="twice", note=say("film.twice", lang))


def _node(node: NodeView, items: list[Scene], lang: str) -> Scene:
    state = "fencing" if node.fencing else node.state
    said = say(f"film.node.{node.state}", lang)
    words = [
        say("film.node.of_kind", lang, kind=say(f"placement.{node.kind}", lang), state=said) if node.kind else said
    ]
    if node.fencing:
        words.append(say("film.node.fencing", lang))
    if node.quorate is False:
        words.append(say("film.node.no_quorum", lang))
    return {
        "name": node.name,
        "state": state,
        "kind": node.kind,
        "inside": node.host,
        "words": ("、" if lang == "ja" else ", ").join(words),
        "brief": words[-1].partition(":")[0].partition("（")[0],
        "dc": node.dc,
        "quorate": node.quorate,
        "side": node.partition,
        "pick": str(Pick("node", (node.name,))),
        "items": items,
    }


def _item(resource: ResourceView, node: str, configured: Mapping[str, str], lost: Iterable[str], lang: str) -> Scene:
    kind = configured.get(resource.id, "")
    doing, fails = resource.pending.get(node), resource.fail_counts.get(node, 0)
    doing = doing if doing in ROLE_OPERATIONS else None  # a monitor that has no result yet changes nothing
    look, note = "", ""
    if doing:
        look, note = "busy", say(f"film.doing.{doing}", lang)
    elif node in resource.dead:
        look, note = "dead", say("film.dead" if node in lost else "film.dead.unnoticed", lang)
    elif node in resource.blocked:
        look, note = "failed", say("film.blocked", lang)
    elif node in resource.failed:
        look, note = "failed", say("film.failed", lang)
    elif fails >= INFINITY:
        note = say("film.fails.once", lang)
    elif fails:
        of = f"/{resource.threshold}" if resource.threshold else ""
        note = say("film.fails", lang, count=f"{fails}{of}")
    elif not resource.managed:
        note = say("film.unmanaged", lang)
    elif kind == CONNECTION:
        note = say("film.connection", lang)
    role = resource.roles.get(node, "")
    return {
        "id": resource.id,
        "key": f"{resource.id}@{node}" if kind == CLONE else resource.id,
        "kind": kind,
        "role": role if role in ("Promoted", "Unpromoted", "Master", "Slave") else "",
        "look": look,
        "stray": False,
        "note": note,
        "pick": str(Pick("resource", (resource.id, node))),
    }


def _barred(node: str, seen: ClusterView, lang: str) -> list[Scene]:
    """What may not run on a node, or failed there. A ban is listed once, for the group or clone that it is about."""
    found: dict[str, Scene] = {}
    for resource in seen.resources:
        if node in resource.roles:
            continue
        count = resource.fail_counts.get(node, 0)
        if count >= INFINITY:
            found[resource.id] = {"id": resource.id, "note": say("film.given_up.once", lang)}
        elif resource.has_reached_threshold(node):
            found[resource.id] = {"id": resource.id, "note": say("film.given_up", lang, count=count)}
        elif count:
            of = f"/{resource.threshold}" if resource.threshold else ""
            note = say("film.fails", lang, count=f"{count}{of}")
            found[resource.id] = {"id": resource.id, "note": note}
        elif constraint := resource.banned.get(node):
            name = resource.parents[0] if resource.parents else resource.id
            found[constraint] = {"id": name, "note": say("film.forbidden", lang, constraint=constraint)}
    return [each | {"pick": str(Pick("resource", (each["id"], node)))} for each in found.values()]


def _nowhere(resource: ResourceView, seen: ClusterView, known: Cast, lang: str) -> Scene:
    return {
        "id": resource.id,
        "kind": known.kinds.get(resource.id, ""),
        "why": _kept_down(resource, seen, lang),
        "pick": str(Pick("resource", (resource.id,))),
    }


def _kept_down(resource: ResourceView, seen: ClusterView, lang: str) -> str:
    """What keeps a resource from every machine, in a few words; "" if the picture does not show it for each of them."""
    found: dict[str, list[str]] = {}
    for node in seen.nodes:
        if node.state in ("off", "booting", "stopped", "offline"):
            key = "absent"
        elif node.state == "standby":
            key = "standby"
        elif resource.has_reached_threshold(node.name) or resource.fail_counts.get(node.name, 0) >= INFINITY:
            key = "failed"
        elif resource.banned.get(node.name):
            key = "forbidden"
        else:
            return ""
        found.setdefault(key, []).append(node.name)
    return join([say(f"film.kept.{key}", lang, node=nodes(names, lang)) for key, names in found.items()], lang)


def _host(host: str, seen: ClusterView, world: World) -> Scene:
    return {
        "name": host,
        "gateway": any(each.gateway for each in seen.hosts if each.name == host),
        "down": host in world.network.down,
        "lost": sorted(node for node, other in seen.unreachable if other == host),
        "pick": str(Pick("host", (host,))),
    }


def _client(world: World, seen: ClusterView, lang: str) -> Scene | None:
    """What a client would get if it asked at this moment, so that it agrees with the rest of the scene."""
    stage = Stage(world)
    address = floating_address(stage)
    if seen.client is None or not address:
        return None
    answer = asked(stage, address)
    return {
        "address": address,
        "served": answer.seen == OK,
        "seen": answer.seen,
        "words": say(f"film.client.{answer.seen}", lang, servers=join(list(answer.servers), lang)),
        "servers": list(answer.servers),
    }

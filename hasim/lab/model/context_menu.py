"""The menu that opens beside a selected machine, resource or network path, with what can be done with it."""

from collections.abc import Callable, Iterator
from dataclasses import dataclass
from functools import partial
from typing import TYPE_CHECKING

from hasim.cib import Cib
from hasim.i18n import say
from hasim.lab.model.resource_choices import killable, movable
from hasim.linux.storage.disks import SHARED, disk_of
from hasim.views.configuration import list_primitives
from hasim.views.selection import Selection

if TYPE_CHECKING:
    from hasim.lab.board import Board


@dataclass(frozen=True, slots=True)
class Offer:
    """A menu entry: `key` identifies it within the menu, `label` is what the learner reads."""

    key: str
    label: str
    act: Callable[[], None]


def offers(board: "Board", pick: Selection) -> list[Offer]:
    """The actions that are possible for a selection; none if it does not exist any more."""
    made: dict[str, Callable[..., Iterator[Offer]]]
    made = {"node": _node, "resource": _resource, "host": _host, "link": _link}
    return list(made[pick.kind](board, *pick.names))


def title(board: "Board", pick: Selection) -> str:
    """The selection in words, as the title of its menu."""
    if pick.kind == "link":
        return say("pick.link", board.lang, one=pick.names[0], other=pick.names[1])
    if pick.kind == "resource" and len(pick.names) == 2:
        return say("pick.resource", board.lang, resource=pick.names[0], node=pick.names[1])
    return pick.names[0]


def _node(board: "Board", node: str) -> Iterator[Offer]:
    session, lang = board.session, board.lang
    if node not in session.machines:
        return
    yield from _machine(board, node)
    if session.view() is not None:
        yield Offer("why", say("panel.why", lang), lambda: board.why(node))


def _machine(board: "Board", node: str) -> Iterator[Offer]:
    """The actions on a machine."""
    session, lang = board.session, board.lang
    if session.world.machines[node].power == "off":
        yield Offer("power-on", say("board.power_on", lang), lambda: board.power(node, True))
        return
    for resource in killable(session, node):
        yield _kill(board, resource, node)
    if session.world.stacks[node].sbd is not None:
        yield Offer("freeze-sbd", say("offer.freeze-sbd", lang), lambda: board.freeze_sbd(node))
    view = session.view()
    if view is not None and view.nodes.get(node) == "standby":
        yield Offer("online", say("board.online", lang), lambda: board.online(node))
    elif view is not None:
        yield Offer("standby", say("board.standby", lang), lambda: board.standby(node))
    yield Offer("power-off", say("board.power_off", lang), lambda: board.power(node, False))
    yield _fault(board, "broken", node=node)
    for link, network in enumerate(session.world.network.links):
        yield _fault(board, "plug" if node in network.unplugged else "unplug", link, node=node)
    storage = session.world.storage
    for disk in sorted({disk_of(place) for place in storage.volumes} & set(SHARED)):
        yield _fault(board, "disk-found" if (node, disk) in storage.lost else "disk-lost", node=node, disk=disk)


def _resource(board: "Board", resource: str, node: str = "") -> Iterator[Offer]:
    session, lang = board.session, board.lang
    cib = session.cib()
    if cib is None or resource not in movable(session):
        return
    yield Offer("why", say("panel.why", lang), lambda: board.why(resource))
    if node and resource in killable(session, node):
        yield _kill(board, resource, node)
    yield Offer("cleanup", say("board.cleanup", lang), lambda: board.cleanup(resource))
    whole = outermost(cib, resource)
    for target in session.nodes:
        if target != node:
            yield from _moves(board, whole, target)
    if any(each.id.startswith("cli-") and each.get("rsc") == whole for each in cib.constraints.children):
        yield Offer("unmove", say("board.unmove", lang), lambda: board.unmove(whole))


def _moves(board: "Board", resource: str, node: str) -> Iterator[Offer]:
    for key, force in (("move", False), ("force", True)):
        label = say(f"offer.{key}", board.lang, resource=resource, node=node)
        yield Offer(f"{key}:{node}", label, partial(board.move, resource, node, force))


def _host(board: "Board", host: str) -> Iterator[Offer]:
    network = board.session.world.network
    if host in network.hosts:
        yield _fault(board, "host-up" if host in network.down else "host-down", host=host)
        for node in board.session.nodes:
            yield _reach(board, node, host)


def _link(board: "Board", one: str, other: str) -> Iterator[Offer]:
    session = board.session
    if other in session.world.network.hosts:
        yield _reach(board, one, other)
        return
    for link, network in enumerate(session.world.network.links):
        cut = frozenset((one, other)) in network.cuts
        yield _fault(board, "heal" if cut else "cut", link, between=[one, other])


def _kill(board: "Board", resource: str, node: str) -> Offer:
    label = say("board.kill", board.lang, resource=resource)
    return Offer(f"kill:{resource}", label, lambda: board.kill(resource, node))


def _reach(board: "Board", node: str, host: str) -> Offer:
    lost = (node, host) in board.session.world.network.unreachable
    kind = "reachable" if lost else "unreachable"
    label = say(f"offer.{kind}", board.lang, node=node)
    return Offer(f"{kind}:{node}", label, lambda: board.fault(kind, node=node, host=host))


def _fault(board: "Board", kind: str, link: int = 0, **where: object) -> Offer:
    """The offer of a fault; with the number 1 for ``link`` it is one in the second network."""
    label = say(f"panel.faults.{kind}", board.lang)
    if not link:
        return Offer(kind, label, lambda: board.fault(kind, **where))
    label = say("offer.second", board.lang, what=label)
    return Offer(f"{kind}:{link}", label, lambda: board.fault(kind, link=link, **where))


def outermost(cib: Cib, resource: str) -> str:
    """The id of the group or clone that contains a resource and moves with it, or of the resource itself."""
    for each in list_primitives(cib):
        if resource in (element.id for element in each.lineage):
            return each.lineage[-1].id
    return resource

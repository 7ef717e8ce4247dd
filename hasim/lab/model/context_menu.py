"""The items of the context menu for a node, resource, host, link or the network in the diagram."""

from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass
from functools import partial
from itertools import groupby
from typing import Final

from hasim.i18n import join_sentences, translate
from hasim.lab.model.controller import BoardController
from hasim.lab.model.kill_and_move_targets import (
    find_forcible_target,
    find_top_level_id,
    find_web_server,
    list_failed_nodes,
    list_killable,
    list_movable,
)
from hasim.lab.model.partition_choices import MAX_ENUMERATED_NODES, list_partitions
from hasim.lab.model.target_states import read_node_states, read_resource_states
from hasim.replay.log.admin_node import read_resources
from hasim.replay.log.board_actions import get_movable, is_placed
from hasim.replay.log.partitions import Sides, read_sides
from hasim.replay.log.verbs import VerbSpec, get_verb_specs
from hasim.simulator.linux.storage.disks import SHARED_DISKS, get_parent_disk
from hasim.simulator.stack.daemons.freezing import can_freeze_corosync
from hasim.views.cluster import Selection
from hasim.views.labels import format_sides

_MIN_NODES_FOR_SUBMENUS: Final = 4


@dataclass(frozen=True, slots=True)
class MenuItem:
    """A menu entry. `key` is unique within the menu, and `checked` is None unless the entry is a toggle.

    `warning` is shown above the submenu, in place of the label.
    """

    key: str
    label: str
    action: Callable[[], None] = lambda: None
    checked: bool | None = None
    submenu: tuple[MenuItem, ...] = ()
    warning: str = ""


def list_menu_items(controller: BoardController, selection: Selection) -> list[MenuItem]:
    """Return the menu items for a selection, or an empty list if the selected object no longer exists."""
    generators: dict[str, Callable[..., Iterator[MenuItem]]]
    generators = {
        "node": _iter_node_items,
        "resource": _iter_resource_items,
        "host": _iter_host_items,
        "link": _iter_link_items,
        "network": _iter_network_items,
    }
    return list(generators[selection.kind](controller, *selection.names))


def format_menu_title(controller: BoardController, selection: Selection) -> str:
    """Return the title of the menu for a selection."""
    if selection.kind == "network":
        return translate("selection.network", controller.lang)
    if selection.kind == "link":
        return translate("selection.link", controller.lang, one=selection.names[0], other=selection.names[1])
    if selection.kind == "resource" and len(selection.names) == 2:
        return translate("selection.resource", controller.lang, resource=selection.names[0], node=selection.names[1])
    return selection.names[0]


def _iter_node_items(controller: BoardController, node: str) -> Iterator[MenuItem]:
    """Yield the items for a node: its machine, its pending fencing, its links, and Why."""
    session, lang = controller.session, controller.lang
    if node not in session.world.machines:
        return
    yield from _iter_verb_items(controller, node)
    yield from _iter_hardware_items(controller, node)
    yield from _iter_confirmation_items(controller, node)
    # With more than two nodes, the diagram does not draw a link for each pair.
    if len(session.nodes) > 2 and node in session.nodes:
        links = tuple(_create_peer_item(controller, node, peer) for peer in session.nodes if peer != node)
        if len(session.nodes) >= _MIN_NODES_FOR_SUBMENUS:
            yield MenuItem("links", translate("menu.links", lang), submenu=links)
        else:
            yield from links
    if session.view() is not None:  # A cluster is running.
        yield MenuItem("why", translate("panel.why", lang), lambda: controller.explain(node))


def _iter_verb_items(controller: BoardController, node: str, resource: str = "") -> Iterator[MenuItem]:
    """Yield the verbs for a node or, if there is one, for a resource that was clicked on it."""
    # These verbs have several items, or look at more than the states of their target.
    builders: dict[str, Callable[[BoardController, str, str], Iterable[MenuItem]]] = {
        "kill": _iter_kill_items,
        "freeze": _iter_stop_failure_items if resource else _iter_freeze_items,
    }
    if resource:
        builders |= {"cleanup": list_cleanup_items, "move": _iter_move_items}
    else:
        builders |= {"power": _iter_power_items}
    for name, verb in get_verb_specs().items():
        if name in builders:
            yield from builders[name](controller, resource, node)
        elif verb.target == "resource" and resource:
            yield from _iter_resource_verb_items(controller, verb, resource, node)
        elif verb.target == "node" and not resource and verb.applies_to(read_node_states(controller.session, node)):
            yield _create_verb_item(controller, verb, node)


def _iter_resource_verb_items(
    controller: BoardController, verb: VerbSpec, resource: str, node: str
) -> Iterator[MenuItem]:
    """Yield a verb for a resource or else for what contains it. One that needs a node gets the clicked one."""
    session = controller.session
    top_level_id = find_top_level_id(session, resource)
    names = [top_level_id] if verb.scope == "group" else [resource, top_level_id]
    for name in names:
        if not verb.applies_to(read_resource_states(session, name)):
            continue
        # The label must name the clone if that is what the command changes.
        target = get_movable(session.world, name, controller.lang).id if verb.scope == "clone" else name
        if "node" not in verb.required:
            yield _create_verb_item(controller, verb, target)
        elif node:
            yield _create_verb_item(controller, verb, target, node=node)
        return


def _create_verb_item(controller: BoardController, verb: VerbSpec, target: str, **arguments: str) -> MenuItem:
    key = verb.name.replace("_", "-")
    label = translate(f"menu.{key}", controller.lang, **{verb.target: target, **arguments})
    return MenuItem(key, label, partial(controller.perform, verb.name, target, **arguments))


def _iter_kill_items(controller: BoardController, resource: str, node: str) -> Iterator[MenuItem]:
    """Yield Kill for each primitive on a node, or only for `resource`."""
    if not node:
        return
    for name in list_killable(controller.session, node):
        if resource in ("", name):
            label = translate("board.kill", controller.lang, resource=name)
            yield MenuItem(f"kill:{name}", label, partial(controller.kill, name, node))


def _iter_power_items(controller: BoardController, _: str, node: str) -> Iterator[MenuItem]:
    is_off = controller.session.world.machines[node].power == "off"
    state = "on" if is_off else "off"
    label = translate(f"board.power_{state}", controller.lang)
    yield MenuItem(f"power-{state}", label, partial(controller.power, node, on=is_off))


def _iter_hardware_items(controller: BoardController, node: str) -> Iterator[MenuItem]:
    """Yield the faults of a node's machine, cables and disks."""
    session = controller.session
    if session.world.machines[node].power == "off":
        for link, network in enumerate(session.world.network.links):
            if node in network.unplugged:
                yield _create_fault_item(controller, "plug", link, node=node)
        return
    yield _create_fault_item(controller, "broken", node=node)
    for link, network in enumerate(session.world.network.links):
        kind = "plug" if node in network.unplugged else "unplug"
        yield _create_fault_item(controller, kind, link, node=node)
    storage = session.world.storage
    used_disks = {get_parent_disk(volume) for volume in storage.volumes}
    for disk in sorted(used_disks.intersection(SHARED_DISKS)):
        kind = "disk-found" if (node, disk) in storage.lost else "disk-lost"
        yield _create_fault_item(controller, kind, node=node, disk=disk)


def _iter_freeze_items(controller: BoardController, _: str, node: str) -> Iterator[MenuItem]:
    """Yield the item that makes Corosync hang on a node, or lets it continue."""
    world, lang = controller.session.world, controller.lang
    if "corosync" in world.stacks[node].frozen:
        label = translate("menu.resume", lang, name="Corosync")
        yield MenuItem("resume", label, partial(controller.resume, node, "corosync"))
    elif can_freeze_corosync(world, node):
        yield MenuItem("freeze", translate("menu.freeze", lang), partial(controller.freeze, node, "corosync"))


def _iter_confirmation_items(controller: BoardController, node: str) -> Iterator[MenuItem]:
    """Yield Confirm fenced if another node waits for a node to be fenced. Its submenu gives the warning."""
    session, lang = controller.session, controller.lang
    views = {peer: session.view(peer) for peer in session.nodes if peer != node}
    waiting = [peer for peer, view in views.items() if view is not None and view.nodes.get(node) == "unclean"]
    if not waiting:
        return
    # Only the partition that gets the confirmation acts on it, so prefer one that may recover resources.
    peer = max(waiting, key=session.has_quorum)
    label = translate("menu.confirm.accept", lang, node=node)
    accept = MenuItem("confirm-fenced:accept", label, partial(controller.confirm_fenced, node, peer))
    cancel = MenuItem("confirm-fenced:cancel", translate("what_if.panel.cancel", lang))
    warning = translate("menu.confirm.warning", lang, node=node)
    if session.world.machines[node].on:
        warning = join_sentences([warning, translate("menu.confirm.still_on", lang, node=node)], lang)
    # The first item gets the focus, so a second Enter must not confirm.
    yield MenuItem("confirm-fenced", translate("menu.confirm", lang), submenu=(cancel, accept), warning=warning)


def _iter_resource_items(controller: BoardController, resource: str, node: str = "") -> Iterator[MenuItem]:
    """Yield the items for a resource. `node` is the node on which it was clicked, if any."""
    session, lang = controller.session, controller.lang
    if resource not in list_movable(session):
        return
    yield MenuItem("why", translate("panel.why", lang), lambda: controller.explain(resource))
    yield from _iter_verb_items(controller, node, resource)
    toggle = partial(controller.toggle_scores, resource)
    yield MenuItem("scores", translate("menu.scores", lang), toggle, checked=controller.scored == resource)


def _iter_move_items(controller: BoardController, resource: str, _: str) -> Iterator[MenuItem]:
    """Yield a move to each other node. A group or clone moves as a whole."""
    session, lang = controller.session, controller.lang
    top_level_id = find_top_level_id(session, resource)
    definition = read_resources(session.world).get(top_level_id)
    # If a move to a node has had no effect, offer to force it.
    forcible = find_forcible_target(session, top_level_id)
    for target in session.nodes:
        if definition and not is_placed(definition, target):
            is_forced = target == forcible
            key = "force" if is_forced else "move"
            label = translate(f"menu.{key}", lang, resource=top_level_id, node=target)
            yield MenuItem(f"{key}:{target}", label, partial(controller.move, top_level_id, target, is_forced))


def _iter_stop_failure_items(controller: BoardController, resource: str, node: str) -> Iterator[MenuItem]:
    """Yield the item that freezes or resumes a web server. Its agent cannot stop it while it is frozen."""
    if not node or resource not in list_killable(controller.session, node):
        return
    server = find_web_server(controller.session, resource, node)
    lang = controller.lang
    if server is None:
        return
    if server.stopped:
        label = translate("menu.resume", lang, name=resource)
        yield MenuItem("resume", label, partial(controller.resume, node, server.name, resource))
    else:
        label = translate("menu.fail_stop", lang)
        yield MenuItem("fail-stop", label, partial(controller.freeze, node, server.name, resource))


def list_cleanup_items(controller: BoardController, resource: str, clicked: str = "") -> list[MenuItem]:
    """Return a cleanup item for the node `clicked`, if any, and for each node on which the resource has failed.

    An item for all nodes follows, unless that list has exactly one node.
    """
    nodes = [clicked] if clicked else []
    nodes += [node for node in list_failed_nodes(controller.session, resource) if node != clicked]
    items = []
    for node in nodes:
        label = translate("menu.cleanup", controller.lang, node=node)
        items.append(MenuItem(f"cleanup:{node}", label, partial(controller.cleanup, resource, node)))
    if len(nodes) != 1:
        label = translate("menu.cleanup.all", controller.lang)
        items.append(MenuItem("cleanup", label, partial(controller.cleanup, resource)))
    return items


def _iter_host_items(controller: BoardController, host: str) -> Iterator[MenuItem]:
    network = controller.session.world.network
    if host in network.hosts:
        yield _create_fault_item(controller, "host-up" if host in network.down else "host-down", host=host)
        for node in controller.session.nodes:
            yield _create_reachability_item(controller, node, host)


def _iter_link_items(controller: BoardController, node: str, other: str) -> Iterator[MenuItem]:
    """Yield the items that cut or restore the connection between a node and another node or a host."""
    session = controller.session
    if other in session.world.network.hosts:
        yield _create_reachability_item(controller, node, other)
        return
    for link, network in enumerate(session.world.network.links):
        cut = frozenset((node, other)) in network.cuts
        yield _create_fault_item(controller, "heal" if cut else "cut", link, between=[node, other])
    # The diagram of a pair has no network overview, and each item above changes only one of its links.
    if len(session.nodes) == 2 and session.world.network.second is not None:
        yield from _iter_network_items(controller)


def _iter_network_items(controller: BoardController) -> Iterator[MenuItem]:
    """Yield the items that heal or partition the network. Partitions with sides of the same sizes share a submenu."""
    nodes, lang = controller.session.nodes, controller.lang
    current = set(read_sides(controller.session.world))
    if len(current) != 1:  # An intact network has a single side.
        yield MenuItem("heal-all", translate("menu.heal_all", lang), controller.heal)
    choices = [sides for sides in list_partitions(nodes) if set(sides) != current]
    has_submenus = _MIN_NODES_FOR_SUBMENUS <= len(nodes) <= MAX_ENUMERATED_NODES
    if not has_submenus:
        for sides in choices:
            label = translate("menu.partition", lang, sides=format_sides(sides, lang))
            yield _create_partition_item(controller, sides, label)
        return
    for sizes, partitions in groupby(choices, _format_sizes):
        items = tuple(_create_partition_item(controller, sides, format_sides(sides, lang)) for sides in partitions)
        label = translate("menu.partition.sizes", lang, sizes=" + ".join(sizes))
        yield MenuItem(f"sizes:{'+'.join(sizes)}", label, submenu=items)


def _format_sizes(sides: Sides) -> list[str]:
    return [str(len(side)) for side in sides]


def _create_partition_item(controller: BoardController, sides: Sides, label: str) -> MenuItem:
    key = "|".join(",".join(side) for side in sides)
    return MenuItem(f"partition:{key}", label, partial(controller.partition, *sides))


def _create_peer_item(controller: BoardController, node: str, peer: str) -> MenuItem:
    kind = "heal" if frozenset((node, peer)) in controller.session.world.network.cuts else "cut"
    label = translate(f"menu.{kind}", controller.lang, node=peer)
    return MenuItem(f"{kind}:{peer}", label, lambda: controller.fault(kind, between=[node, peer]))


def _create_reachability_item(controller: BoardController, node: str, host: str) -> MenuItem:
    lost = (node, host) in controller.session.world.network.unreachable
    kind = "reachable" if lost else "unreachable"
    label = translate(f"menu.{kind}", controller.lang, node=node)
    return MenuItem(f"{kind}:{node}", label, lambda: controller.fault(kind, node=node, host=host))


def _create_fault_item(controller: BoardController, kind: str, link: int = 0, **where: object) -> MenuItem:
    """Return the item that injects a fault. `link` is 1 for the second network."""
    label = translate(f"panel.faults.{kind}", controller.lang)
    if not link:
        return MenuItem(kind, label, lambda: controller.fault(kind, **where))
    label = translate("menu.second_link", controller.lang, what=label)
    return MenuItem(f"{kind}:{link}", label, lambda: controller.fault(kind, link=link, **where))

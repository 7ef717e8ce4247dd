"""The CIB managers, which keep the copies of the CIB within a partition synchronized.

Synchronized copies are the same object, so a change is made once and stored on every node that shares it. A partitioned
node keeps a separate copy until it rejoins and receives the copy that the DC selects.
"""

import re
from collections.abc import Callable
from contextlib import suppress
from sys import intern

from hasim.core.cib import Cib, Dialect, Element
from hasim.core.cib.document import put_child
from hasim.core.properties import mark_newer_features, respell_properties
from hasim.simulator.linux.filesystem import FileContent
from hasim.simulator.linux.time_formats import to_local_time
from hasim.simulator.stack.daemons import events
from hasim.simulator.stack.daemons.daemon_state import list_peers, set_cib, update_stack
from hasim.simulator.stack.world import Simulation

FEATURE_SETS = {Dialect.V1_1: "3.0.14", Dialect.V2_1: "3.16.1", Dialect.V3_0: "3.20.1"}
PATH = "/var/lib/pacemaker/cib/cib.xml"
SCHEMAS = {Dialect.V1_1: "pacemaker-2.10", Dialect.V2_1: "pacemaker-3.9", Dialect.V3_0: "pacemaker-4.0"}
_SECTION_START = re.compile(r"(\n    <\w)")


def create_empty_cib(dialect: Dialect, stickiness: int = 0) -> Cib:
    """Return the initial CIB of a new node, with the default stickiness of its Pacemaker build."""
    cib = Cib.empty(FEATURE_SETS[dialect], SCHEMAS[dialect])
    if not stickiness:
        return cib
    pair = Element(
        "nvpair", {"id": "build-resource-stickiness", "name": "resource-stickiness", "value": str(stickiness)}
    )
    defaults = Element("rsc_defaults", {}, (Element("meta_attributes", {"id": "build-resource-defaults"}, (pair,)),))
    return cib.with_section(cib.configuration.with_children((*cib.configuration.children, defaults)))


def get_cib(sim: Simulation, node: str) -> Cib:
    """Return the node's copy of the CIB. A CIB manager must be running there."""
    cib = sim.stacks[node].cib
    assert cib is not None, f"no CIB manager on {node}"
    return cib


def start_manager(sim: Simulation, node: str) -> None:
    """Start the CIB manager by loading the saved configuration, without its status and DC.

    The saved configuration is ignored if its file is missing or was edited by hand, which invalidates the digest.
    """
    saved = sim.stacks[node].disk
    file = sim.machines[node].find_file(PATH)
    if saved is None or file is None or str(file.content) != _format_for_disk(saved):
        saved = create_empty_cib(sim.dialect, sim.machines[node].os.default_stickiness)
    root = saved.root.with_attributes({"dc-uuid": None, "have-quorum": None})
    update_stack(sim, node, cib=Cib(root).with_section(Element("status")))


def _format_for_disk(cib: Cib) -> str:
    return cib.with_section(Element("status")).text()


def _save(sim: Simulation, nodes: list[str], cib: Cib) -> None:
    """Write the CIB to disk on the given nodes, as the CIB manager does after every configuration change."""
    # The steps of a session share the text of each section that has not changed.
    content = FileContent(tuple(map(intern, _SECTION_START.split(_format_for_disk(cib)))))
    for name in nodes:
        update_stack(sim, name, disk=cib)
        with suppress(OSError):
            sim.machines[name] = sim.machines[name].with_file(PATH, content, now=sim.now, mode=0o600)


def list_synced_nodes(sim: Simulation, node: str) -> list[str]:
    """Return the nodes of the partition that have the same copy of the CIB as this node, itself included."""
    cib = sim.stacks[node].cib
    return [name for name in list_peers(sim, node) or [node] if sim.stacks[name].cib is cib]


def store(sim: Simulation, node: str, cib: Cib) -> None:
    """Store a changed CIB on every node that shares this node's copy."""
    has_new_configuration = cib.configuration is not get_cib(sim, node).configuration
    nodes = list_synced_nodes(sim, node)
    set_cib(sim, nodes, cib)
    if has_new_configuration:
        _save(sim, nodes, cib)


def update_status(sim: Simulation, node: str, edit: Callable[[Element], Element]) -> None:
    """Replace the status section with the result of ``edit``, and increment `num_updates` if it changed."""
    cib = get_cib(sim, node)
    status = edit(cib.status)
    if status is cib.status:
        return
    _, _, updates = cib.version
    root = put_child(cib.root, status).with_attributes({"num_updates": str(updates + 1)})
    set_cib(sim, list_synced_nodes(sim, node), Cib(root))


def update_root(sim: Simulation, node: str, **values: str) -> None:
    """Set attributes of the CIB's root element. Underscores in the keyword names become hyphens."""
    cib = get_cib(sim, node)
    changes: dict[str, str | None] = {name.replace("_", "-"): value for name, value in values.items()}
    if any(cib.root.get(name) != value for name, value in changes.items()):
        _, _, updates = cib.version
        store(sim, node, cib.with_root_attributes({**changes, "num_updates": str(updates + 1)}))


def update_configuration(sim: Simulation, node: str, cib: Cib, client: str, user: str, *, rejoin: bool = True) -> bool:
    """Store a changed CIB with a new version and its author; return whether anything changed.

    Emits `ConfigurationChanged` if the configuration has changed, and `StatusChanged` otherwise. If the status
    was replaced along with the configuration, the nodes join again unless `rejoin` is false.
    """
    old = get_cib(sim, node)
    if sim.machines[node].respells_properties:
        cib = respell_properties(cib)
    if cib.configuration == old.configuration:
        if cib.status == old.status and _get_unversioned_attributes(cib) == _get_unversioned_attributes(old):
            return False
        update_status(sim, node, lambda _: cib.status)
        sim.emit(events.StatusChanged(), node)
        return True
    old_admin_epoch, old_epoch, _ = old.version
    admin_epoch, epoch, _ = cib.version
    if admin_epoch <= old_admin_epoch and epoch <= old_epoch:  # The client has not raised the version itself.
        epoch = old_epoch + 1
    versions = {"admin_epoch": str(max(old_admin_epoch, admin_epoch)), "epoch": str(epoch), "num_updates": "0"}
    authorship = {
        "cib-last-written": _format_last_written(sim),
        "update-origin": node,
        "update-client": client,
        "update-user": user,
    }
    has_new_properties = cib.crm_config != old.crm_config
    if sim.machines[node].is_first_edition:
        cib = mark_newer_features(cib)
    store(sim, node, cib.with_root_attributes({**versions, **authorship}))
    had_status = bool(old.status.children)
    if rejoin and had_status and cib.status is not old.status and cib.status != old.status:
        sim.emit(events.StatusReplaced(), node)
    sim.emit(events.ConfigurationChanged(has_new_properties), node)
    return True


def _get_unversioned_attributes(cib: Cib) -> dict[str, str]:
    return {
        name: value
        for name, value in cib.root.attributes.items()
        if name not in ("epoch", "num_updates", "admin_epoch")
    }


def _format_last_written(sim: Simulation) -> str:
    moment = to_local_time(sim.now, sim.timezone)
    return f"{moment:%a %b} {moment.day:2d} {moment:%H:%M:%S %Y}"


def find_newest(sim: Simulation, nodes: list[str], own: str) -> str:
    """Return the node with the newest CIB. Ties favor ``own``, then the first node."""
    return max(nodes, key=lambda name: (get_cib(sim, name).version, name == own))


def synchronize(sim: Simulation, nodes: list[str], source: str) -> None:
    """Copy the CIB of `source` to the given nodes."""
    cib = get_cib(sim, source)
    set_cib(sim, nodes, cib)
    _save(sim, nodes, cib)

"""The ``crm node`` level, which manages standby, maintenance, fencing, removal, and attributes of nodes."""

from collections.abc import Callable

from hasim.core.cib import Cib, Element
from hasim.core.cib.cluster_connection import NotConnectedError
from hasim.core.cib.ids import list_ids
from hasim.simulator.linux.programs.registry import lookup
from hasim.simulator.tools.crm.arguments import get_node_id, is_known_node, manage_attribute, validate_names
from hasim.simulator.tools.crm.command_tree import CommandError, CommandLevel
from hasim.simulator.tools.crm.configure.commit import store
from hasim.simulator.tools.crm.language.formatter.clauses import FormatContext, format_nvpair
from hasim.simulator.tools.crm.language.ids import make_id
from hasim.simulator.tools.crm.shell import CrmShell

LEVEL = CommandLevel("node", "nodes: standby, online, maintenance, attributes")


@LEVEL.command("show", "[node]", aliases=("list",))
def show(shell: CrmShell, arguments: list[str]) -> bool:
    """Show nodes and their attributes."""
    cib = shell.query_cib()
    if cib is None:
        return False
    nodes = {node.get("uname") or "": node for node in reversed(cib.nodes.all("node"))}
    states = {state.get("uname") or "": state for state in cib.status.all("node_state")}
    for name in arguments or sorted({*nodes, *states}):
        element = nodes.get(name) or states.get(name)
        if element is not None:
            offline = name in states and states[name].get("crmd") == "offline"
            _print_node(shell, element, offline)
    return True


def _print_node(shell: CrmShell, element: Element, offline: bool) -> None:
    name, id_ = element.get("uname") or "", element.id
    label = name if name == id_ else f"{name}({id_})"
    shell.console.out(f"{label}: {element.get('type') or 'member'}{'(offline)' if offline else ''}")
    for other, value in element.attributes.items():
        if other not in ("type", "uname", "id"):
            shell.console.out(f"\t{other}: {value}")
    for attributes in element.all("instance_attributes"):
        shell.console.out("\t" + " ".join(format_nvpair(pair, FormatContext()) for pair in attributes.all("nvpair")))


def _select_nodes(shell: CrmShell, arguments: list[str]) -> list[str]:
    """Return the named nodes that are reachable (default: the local node). Raises CommandError for an unknown name."""
    all_nodes = "--all" in arguments
    names = [argument for argument in arguments if argument != "--all"]
    if all_nodes and names:
        raise CommandError("Should either use --all or specific node(s)")
    if not all_nodes and not names:
        return [shell.context.node or "localhost"]
    known = _list_members(shell)
    if not known:
        raise CommandError("Cannot get the node list from cluster")
    for name in names:
        if name not in known:
            raise CommandError(f'Node "{name}" is not a cluster node')
    chosen = known if all_nodes else names
    for name in chosen:  # Like crm, remove items from the list while iterating over it.
        problem = _check_reachable(shell, name)
        if problem:
            shell.console.warning(problem)
            chosen.remove(name)
    return chosen


def _list_members(shell: CrmShell) -> list[str]:
    try:
        cib = shell.context.cluster.query()
    except NotConnectedError:
        return []
    served = {
        primitive.id
        for primitive in cib.resources.walk()
        if primitive.tag == "primitive"
        for nvset in primitive.all("instance_attributes")
        if any(value.get("name") == "server" for value in nvset.all("nvpair"))
    }
    nodes = cib.nodes.all("node")
    return [
        node.get("uname") or node.id
        for node in nodes
        if node.get("type") != "remote" or node.get("uname") not in served
    ]


def _check_reachable(shell: CrmShell, name: str) -> str:
    """Ping a node and return a warning, or an empty string if it responds. With a CIB file, no node responds."""
    if not shell.context.cluster.live or lookup("ping") is None:
        error = "" if shell.context.cluster.live else f"ping: {name}: Name or service not known"
        return f'host "{name}" is unreachable: {error}' if error else ""
    status, _, error = shell.capture("ping", "-c", "1", name)
    return f'host "{name}" is unreachable: {error.strip()}' if status else ""


@LEVEL.command("standby", "[args ...]", waits=True)
def set_standby(shell: CrmShell, arguments: list[str]) -> bool | None:
    """Put a node in standby: ``standby [--all|NODE...] [reboot|forever]``."""
    words = list(arguments)
    lifetime = words.pop() if words and words[-1] in ("reboot", "forever") else "forever"
    if shell.context.dialect.has_crmsh_2:
        return _set_standby_legacy(shell, words, lifetime)
    nodes = _select_nodes(shell, words)
    if not nodes:
        return None
    if not _store(shell, lambda cib: _apply_standby(cib, nodes, lifetime == "reboot")):
        return False
    for name in nodes:
        shell.console.info(f"standby node {name}")
    return None


@LEVEL.command("online", "[args ...]", waits=True)
def set_online(shell: CrmShell, arguments: list[str]) -> bool | None:
    """Take a node out of standby: ``online [--all|NODE...]``."""
    if shell.context.dialect.has_crmsh_2:
        node = arguments[0] if arguments else shell.context.node
        if not _is_known(shell, node):
            return False
        return shell.run_program("crm_attribute", "-t", "nodes", "-N", node, "-n", "standby", "-v", "off") == 0
    nodes = _select_nodes(shell, list(arguments))
    if not nodes:
        return None
    ids = [get_node_id(shell, name) or "None" for name in nodes]
    if not _store(shell, lambda cib: _apply_online(cib, ids)):
        return False
    for name in nodes:
        shell.console.info(f"online node {name}")
    return None


def _is_known(shell: CrmShell, node: str) -> bool:
    if not is_known_node(shell, node):
        shell.console.error(f"{shell.qualified_name}: Not our node: {node}")
        return False
    return True


def _set_standby_legacy(shell: CrmShell, words: list[str], lifetime: str) -> bool:
    node = words[0] if words else shell.context.node
    if not _is_known(shell, node):
        return False
    section = "status" if lifetime == "reboot" else "nodes"
    return shell.run_program("crm_attribute", "-t", section, "-N", node, "-n", "standby", "-v", "on") == 0


def _store(shell: CrmShell, change: Callable[[Cib], Cib]) -> bool:
    cib = shell.query_cib()
    if cib is None:
        return False
    shell.context.cluster.replace(change(cib), client="cibadmin")
    return True


def _apply_standby(cib: Cib, nodes: list[str], reboot: bool) -> Cib:
    ids = [node.id for node in cib.nodes.all("node") if node.get("uname") in nodes]
    used = set(list_ids(cib.configuration))
    used.update(element.attributes.get("id", "") for element in cib.status.walk())
    primary, other = ("status", "nodes") if reboot else ("nodes", "status")
    for id_ in ids:
        cib = _edit_sets(cib, other, id_, _remove_standby)
        cib = _edit_entry(cib, primary, id_, lambda entry: _set_entry_standby(entry, reboot, used))
    return cib


def _set_entry_standby(entry: Element, reboot: bool, used: set[str]) -> Element:
    """Set the standby attribute to on in a ``node`` element, or in a ``node_state`` element if `reboot` is true."""
    if reboot:
        existing = entry.first("transient_attributes")
        holder = existing or Element(
            "transient_attributes", {"id": make_id(Element("transient_attributes"), entry.id, used)}
        )
        changed = _set_entry_standby(holder, False, used)
        return _put_child(entry, existing, changed)
    existing = entry.first("instance_attributes")
    nvset = existing or Element("instance_attributes", {"id": make_id(Element("instance_attributes"), entry.id, used)})
    return _put_child(entry, existing, _turn_standby_on(nvset, used))


def _put_child(parent: Element, old: Element | None, new: Element) -> Element:
    if old is None:
        return parent.with_child(new)
    return parent.with_children([new if child is old else child for child in parent.children])


def _turn_standby_on(attributes: Element, used: set[str]) -> Element:
    for pair in attributes.all("nvpair"):
        if pair.get("name") == "standby":
            return _put_child(attributes, pair, pair.with_attributes({"value": "on"}))
    id_ = make_id(Element("nvpair", {"name": "standby"}), attributes.id, used)
    return attributes.with_child(Element("nvpair", {"id": id_, "name": "standby", "value": "on"}))


def _apply_online(cib: Cib, ids: list[str]) -> Cib:
    for id_ in ids:
        for section in ("nodes", "status"):
            cib = _edit_sets(cib, section, id_, _turn_standby_off)
    return cib


def _turn_standby_off(attributes: Element) -> Element:
    return attributes.with_children(
        [
            child.with_attributes({"value": "off"}) if child.get("name") == "standby" else child
            for child in attributes.children
        ]
    )


def _remove_standby(attributes: Element) -> Element:
    return attributes.with_children([child for child in attributes.children if child.get("name") != "standby"])


def _edit_entry(cib: Cib, section: str, id_: str, change: Callable[[Element], Element]) -> Cib:
    """Return the CIB with `change` applied to a node's `node` or `node_state` element, depending on `section`."""
    tag = "node" if section == "nodes" else "node_state"
    holder = cib.section(section)
    children = [change(child) if child.tag == tag and child.id == id_ else child for child in holder.children]
    return cib.with_section(holder.with_children(children))


def _edit_sets(cib: Cib, section: str, id_: str, change: Callable[[Element], Element]) -> Cib:
    """Return the CIB with `change` applied to each `instance_attributes` of a node in a section."""

    def edit(element: Element) -> Element:
        if element.tag == "instance_attributes":
            return change(element)
        if element.tag in ("node", "node_state", "transient_attributes"):
            return element.with_children([edit(child) for child in element.children])
        return element

    return _edit_entry(cib, section, id_, edit)


@LEVEL.command("maintenance", "[node]", waits=True)
def set_maintenance(shell: CrmShell, arguments: list[str]) -> bool:
    """Put a node in maintenance mode."""
    name = arguments[0] if arguments else shell.context.node
    if not validate_names(shell, name):
        return False
    draft = shell.get_draft()
    if draft is None:
        return False
    item = draft.inventory.find_node(name)
    if item is None:
        shell.console.error("CIB is not valid!")
        shell.console.error(f"Failed to update node attributes for {name}")
        return False
    used = draft.inventory.copy_ids()
    existing = item.element.first("instance_attributes")
    nvset = existing or Element("instance_attributes", {"id": f"nodes-{item.element.id}"})
    present = next((pair for pair in nvset.all("nvpair") if pair.get("name") == "maintenance"), None)
    if present is not None:
        changed = _put_child(nvset, present, present.with_attributes({"value": "true"}))
    else:
        id_ = make_id(Element("nvpair", {"name": "maintenance"}), nvset.id, used)
        changed = nvset.with_child(Element("nvpair", {"id": id_, "name": "maintenance", "value": "true"}))
    draft.replace(item, _put_child(item.element, existing, changed))
    stored = store(shell, draft)
    shell.discard_draft()
    return stored


@LEVEL.command("ready", "[node]", waits=True)
def set_ready(shell: CrmShell, arguments: list[str]) -> bool:
    """Take a node out of maintenance mode."""
    name = arguments[0] if arguments else shell.context.node
    if not validate_names(shell, name):
        return False
    return shell.run_program("crm_attribute", "-t", "nodes", "-N", name, "-n", "maintenance", "-v", "off") == 0


@LEVEL.command("fence", "node", waits=True)
def fence(shell: CrmShell, arguments: list[str]) -> bool:
    """Fence a node."""
    name = arguments[0]
    if not validate_names(shell, name):
        return False
    question = (
        f"Fencing {name} will shut down the node and migrate any resources that are running on it! "
        f"Do you want to fence {name}?"
    )
    if not shell.preferences.force and not shell.confirm(question):
        return False
    return shell.run_program("crm_attribute", "-t", "status", "-N", name, "-n", "terminate", "-v", "true") == 0


@LEVEL.command("clearstate", "[node]", waits=True)
def clear_state(shell: CrmShell, arguments: list[str]) -> bool:
    """Clear the state of a node that is down."""
    name = arguments[0] if arguments else shell.context.node
    question = f"Do you really want to drop state for node {name}?"
    if not validate_names(shell, name) or not (shell.preferences.force or shell.confirm(question)):
        return False
    cib = shell.query_cib()
    if cib is None:
        return False
    state = next((node_state for node_state in cib.status.all("node_state") if node_state.get("uname") == name), None)
    if state is not None and state.get("crmd") == "online":
        return shell.run_program("crm_resource", "--cleanup", "--node", name) == 0
    if state is not None and state.get("in_ccm") == "true":
        shell.console.warning(
            f"Node is offline according to Pacemaker, but online according to corosync. First shut down node '{name}'"
        )
        return False
    return shell.run_program("stonith_admin", "--confirm", name) == 0


@LEVEL.command("delete", "node")
def delete(shell: CrmShell, arguments: list[str]) -> bool:
    """Remove a node from the cluster permanently."""
    name = arguments[0]
    if not validate_names(shell, name):
        return False
    if not is_known_node(shell, name):
        shell.console.error(f"node {name} not found in the CIB")
        return False
    status, text, _ = shell.capture("crm_node", "-p")
    problem = ""
    if not text:
        problem = f"crm_node -p could not list any nodes (rc={status})"
    elif name in text.split():
        problem = f"according to crm_node, node {name} is still active"
    if problem:
        shell.console.error(problem)
        if not shell.preferences.force:
            return False
        shell.console.info(f"proceeding with node {name} removal")
    shell.run_program("crm_node", "--force", "-R", name)
    for section, tag in (("nodes", "node"), ("status", "node_state")):
        shell.run_program("cibadmin", "-D", "-o", section, "-X", f'<{tag} uname="{name}"/>')
    shell.console.info(f"node {name} deleted")
    return True


def _register_attribute_command(command: str, noun: str, *flags: str) -> None:
    base = [*flags, "-N", "{0}", "-n", "{1}"]
    options = {"set": [*base, "-v", "{2}"], "delete": ["-D", *base], "show": ["-G", *base]}

    def run(shell: CrmShell, arguments: list[str]) -> bool:
        return manage_attribute(shell, command, arguments, options, program="crm_attribute")

    text = f"set, delete, or show {noun}: {command} NODE {{set|delete|show}} NAME [VALUE]"
    LEVEL.command(command, "node cmd attr [value]", waits=True, help=text)(run)


_register_attribute_command("attribute", "a node attribute", "-t", "nodes")
_register_attribute_command("utilization", "the capacity of a node", "-z", "-t", "nodes")
_register_attribute_command("status-attr", "a transient node attribute", "-t", "status")


@LEVEL.command("server", "[nodes ...]")
def show_server(shell: CrmShell, arguments: list[str]) -> bool:
    """Show node names, or addresses for remote nodes."""
    cib = shell.query_cib()
    if cib is None:
        return False
    if arguments:  # crm 4.4.1 finds no nodes if any are given by name.
        return True
    for node in cib.nodes.all("node"):
        name = node.get("uname") or node.id
        shell.console.out((_get_address(cib, name) if node.get("type") == "remote" else "") or name)
    return True


def _get_address(cib: Cib, remote: str) -> str:
    for element in cib.resources.walk():
        if element.tag == "primitive" and element.id == remote:
            pairs = [pair for attributes in element.all("instance_attributes") for pair in attributes.all("nvpair")]
            return next((pair.get("value") or "" for pair in pairs if pair.get("name") == "server"), "")
    return ""

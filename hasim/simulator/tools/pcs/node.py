"""`pcs node`: standby, maintenance, attributes and utilization of nodes."""

from hasim.core.cib import Cib, Element
from hasim.simulator.tools.pcs.arguments import parse_assignments
from hasim.simulator.tools.pcs.cib_edits import set_values, set_values_in_first_set
from hasim.simulator.tools.pcs.command_registry import command, register_unsupported
from hasim.simulator.tools.pcs.errors import PcsError, PcsExit, PcsUsageError
from hasim.simulator.tools.pcs.invocation import Invocation
from hasim.simulator.tools.pcs.lookup import find_node
from hasim.simulator.tools.pcs.resource.update import format_utilization
from hasim.simulator.tools.pcs.resource.wait import wait_until_idle


@command("node standby", "[--all | <node>...]", options="-f --wait --all")
def set_standby(run: Invocation, words: list[str]) -> None:
    """Put nodes in standby."""
    _switch(run, words, "standby", "on")


@command("node unstandby", "[--all | <node>...]", options="-f --wait --all")
def clear_standby(run: Invocation, words: list[str]) -> None:
    """Take nodes out of standby."""
    _switch(run, words, "standby", "")


@command("node maintenance", "[--all | <node>...]", options="-f --wait --all")
def set_maintenance(run: Invocation, words: list[str]) -> None:
    """Put nodes in maintenance mode, in which the cluster neither starts nor stops their resources."""
    _switch(run, words, "maintenance", "on")


@command("node unmaintenance", "[--all | <node>...]", options="-f --wait --all")
def clear_maintenance(run: Invocation, words: list[str]) -> None:
    """Take nodes out of maintenance mode."""
    _switch(run, words, "maintenance", "")


def _switch(run: Invocation, words: list[str], name: str, value: str) -> None:
    """Set or delete a node attribute on the nodes selected by the arguments and options."""
    all_nodes = "--all" in run.options
    if words and all_nodes:
        raise PcsUsageError("Cannot specify both --all and a list of nodes.")
    cib = run.cib
    if all_nodes:
        chosen = [entry.get("uname") or "" for entry in cib.nodes.all("node")]
    elif words:
        chosen = list(dict.fromkeys(words))
    elif run.on_file:
        raise PcsError("Node(s) must be specified if -f is used")
    else:
        chosen = [run.context.node]
    for node_name in chosen:
        if find_node(cib, node_name) is None:
            run.error(f"Node '{node_name}' does not appear to exist in configuration")
    run.exit_if_failed()
    for node_name in chosen:
        cib = _set_attribute(cib, node_name, name, value)
    run.store(cib)
    wait_until_idle(run)


def _set_attribute(cib: Cib, node: str, name: str, value: str) -> Cib:
    element = find_node(cib, node)
    assert element is not None
    if not value and element.first("instance_attributes") is None:
        return cib
    if element not in cib.nodes.children:
        cib = cib.with_section(cib.nodes.with_child(element))
    return set_values_in_first_set(cib, element, "instance_attributes", [(name, value)], f"nodes-{element.id}")


@command("node attribute", "[[<node>] [--name <name>] | <node> <name>=<value>...]", options="-f --force --name")
def manage_attributes(run: Invocation, words: list[str]) -> None:
    """Show or set node attributes. An empty value removes an attribute."""
    name = run.options.get("--name", "")
    if name and len(words) > 1:
        raise PcsUsageError
    if len(words) < 2:
        return _show(run, words[0] if words else "", name)
    for key, value in parse_assignments(words[1:]).items():
        _set(run, words[0], key, value)
    return None


def _show(run: Invocation, node: str, name: str) -> None:
    lines = ["Node Attributes:"]
    for entry in sorted(run.cib.nodes.all("node"), key=lambda entry: entry.get("uname") or ""):
        pairs = [pair for part in entry.all("instance_attributes")[:1] for pair in part.all("nvpair")]
        shown = {pair.get("name") or "": pair.get("value") or "" for pair in pairs if name in ("", pair.get("name"))}
        if shown and node in ("", entry.get("uname")):
            lines.append(" ".join([f" {entry.get('uname')}:", *(f"{key}={shown[key]}" for key in sorted(shown))]))
    run.out("\n".join(lines))


def _set(run: Invocation, node: str, name: str, value: str) -> None:
    options = ["-t", "nodes", "--node", node, "--name", name]
    if not value:
        status, _ = run.run_program("crm_attribute", *options, "--query")
        if status and not run.force:
            run.err(f"Error: attribute: '{name}' doesn't exist for node: '{node}'")
            raise PcsExit(2)
        status, text = run.run_program("crm_attribute", *options, "--delete")
    else:
        status, text = run.run_program("crm_attribute", *options, "--update", value)
    if status:
        raise PcsError(f"unable to set attribute {name}\n{text}")


@command("node utilization", "[[<node>] [--name <name>] | <node> <name>=<value>...]", options="-f --name")
def manage_utilization(run: Invocation, words: list[str]) -> None:
    """Show or set the capacity of nodes."""
    name = run.options.get("--name", "")
    if name and len(words) > 1:
        raise PcsUsageError
    if len(words) < 2:
        return _show_utilization(run, words[0] if words else "", name)
    pairs = sorted(parse_assignments(words[1:]).items())
    cib = run.cib
    element = find_node(cib, words[0])
    if element is None:
        raise PcsError(f"Unable to find a node: {words[0]}")
    for key, value in pairs:
        if value and not value.lstrip("+-").isdecimal():
            raise PcsError(f"Value of utilization attribute must be integer: '{key}={value}'")
    return run.store(set_values(cib, element, "utilization", pairs, set_id=f"nodes-{element.id}-utilization"))


def _show_utilization(run: Invocation, node: str, name: str) -> None:
    if node and find_node(run.cib, node) is None:
        raise PcsError(f"Unable to find a node: {node}")
    lines = ["Node Utilization:"]
    for entry in sorted(run.cib.nodes.all("node"), key=lambda entry: entry.get("uname") or ""):
        text = format_utilization(_filter_utilization(entry, name))
        if text and node in ("", entry.get("uname")):
            lines.append(f" {entry.get('uname')}: {text}")
    run.out("\n".join(lines))


def _filter_utilization(element: Element, name: str) -> Element:
    """Return the node with only the named utilization attribute, or unchanged if `name` is empty."""
    if not name:
        return element
    return element.with_children(
        nvset.with_children(pair for pair in nvset.children if pair.get("name") == name)
        for nvset in element.all("utilization")
    )


register_unsupported("node pacemaker-status", "Show the status of the local node as JSON (used by pcsd).")

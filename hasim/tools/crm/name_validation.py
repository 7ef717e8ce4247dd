"""Validation of node and resource names."""

from __future__ import annotations

from hasim.tools.crm.shell import CrmShell


def validate_names(shell: CrmShell, *names: str | None) -> bool:
    """Return whether no name contains a single quote; prints an error otherwise."""
    for name in names:
        if name and "'" in name:
            shell.console.error(f"{name}: bad name")
            return False
    return True


def list_node_names(shell: CrmShell) -> list[str]:
    """Return the names of all nodes, including remote nodes."""
    cib = shell.query_cib()
    if cib is None:
        return []
    nodes = [node.get("uname") or "" for node in cib.nodes.all("node")]
    states = cib.status.all("node_state")
    return nodes + [state.get("uname") or "" for state in states if state.get("remote_node") == "true"]


def is_known_node(shell: CrmShell, name: str) -> bool:
    """Return whether there is a node of that name; case is ignored."""
    return name.lower() in (known_name.lower() for known_name in list_node_names(shell))


def get_node_id(shell: CrmShell, name: str) -> str | None:
    """Return the id of a node according to ``crm_node -l``; None for an unknown node."""
    _, text, error = shell.capture("crm_node", "-l")
    shell.context.err(error)
    rows = (line.split() for line in text.splitlines())
    return next((row[0] for row in rows if len(row) > 1 and row[1] == name), None)

"""Arguments that several crm commands share: node and resource names, attribute actions and simulation options."""

import re
from collections.abc import Collection

from hasim.simulator.tools.crm.shell import CrmShell


def find_usage_error(words: list[str], known: Collection[str]) -> str:
    """Validate ``TARGET ACTION NAME [VALUE]`` against the `known` actions; return the error or an empty string."""
    _, action, _, *values = words
    if action not in known:
        return f"'{action}'"
    if action == "set" and not values:
        return "Missing value argument to set"
    return f"Too many arguments to {action}" if action != "set" and values else ""


def report_usage_error(shell: CrmShell, name: str, words: list[str], problem: str) -> bool:
    """Print an error about the arguments of a command, and return False."""
    shell.console.error(f"Bad usage: {problem}, command: '{name} {' '.join(words)}'")
    return False


def manage_attribute(
    shell: CrmShell, name: str, words: list[str], options: dict[str, list[str]], *, program: str = "crm_resource"
) -> bool:
    """Set, delete or show an attribute by running `program`.

    `words` is ``TARGET ACTION NAME [VALUE]``, where the target is a resource or node. `options` maps each action to
    the program's options, with ``{0}``, ``{1}`` and ``{2}`` for target, name and value.
    """
    target, action, attribute, *values = words
    problem = find_usage_error(words, options)
    bad = next((word for word in (target, attribute, *values) if "'" in word), None)
    if not problem and bad is not None:
        shell.console.error(f"{bad}: bad name")
        problem = f"Expected valid name, got '{bad}'"
    if problem:
        return report_usage_error(shell, name, words, problem)
    filled = [option.format(target, attribute, *values) for option in options[action]]
    return shell.run_program(program, *filled) == 0


def validate_names(shell: CrmShell, *names: str | None) -> bool:
    """Return whether the names are valid, and print an error if one contains a single quote."""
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
    """Return whether a node exists, ignoring case."""
    return name.lower() in (known_name.lower() for known_name in list_node_names(shell))


def get_node_id(shell: CrmShell, name: str) -> str | None:
    """Return the id of a node according to ``crm_node -l``, or None for an unknown node."""
    _, text, error = shell.capture("crm_node", "-l")
    shell.context.err(error)
    rows = (line.split() for line in text.splitlines())
    return next((row[0] for row in rows if len(row) > 1 and row[1] == name), None)


_VERBOSE = re.compile("v+")


def parse_simulation_options(shell: CrmShell, words: list[str]) -> list[str] | None:
    """Convert words to ``crm_simulate`` options. Print an error and return None if a word is unknown."""
    known = {"nograph": [], "actions": [], "scores": ["-s"], "utilization": ["-U"]}
    options: list[str] = []
    for word in words:
        if word not in known and not _VERBOSE.fullmatch(word):
            shell.console.error(f"Bad usage: '{shell.command_name} {' '.join(words)}'")
            return None
    for word in ("scores", "utilization"):
        options += known[word] if word in words else []
    return options

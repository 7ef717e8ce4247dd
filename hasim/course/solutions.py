"""The notation for the commands and faults in solutions and setups."""

import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from hasim.core.cib import Element
from hasim.course.variants import select_variant
from hasim.replay.log.board_actions import find_board_action
from hasim.replay.terminal.shell_input import split_commands
from hasim.simulator.stack import World
from hasim.simulator.stack.status.cluster_status import get_current_cib

Solution = str | Mapping[str, Any] | Sequence[str | Mapping[str, Any]]
"""Shell commands, one per line, a session input, or a list of both. Any part can be a table of tools."""


def list_items(value: Any, lang: str = "en", tools: str = "crm") -> list[Any]:
    """Return one variant of a value as a flat list, so that a single item needs no brackets."""
    value = select_variant(value, lang, tools)
    if isinstance(value, list | tuple):
        return [item for part in value for item in list_items(part, lang, tools)]
    return [value]


def parse_solution(
    solution: Solution, nodes: Sequence[str], node: str = "", tools: str = "crm"
) -> Iterator[dict[str, Any]]:
    """Yield the session inputs of a solution.

    Commands and files go to `node` or the first node. An input's ``at`` may also be a list of nodes or ``"all"``.

    >>> list(parse_solution(["uptime", {"at": "all", "run": "date"}, {"wait": 5}], ["a", "b"]))
    [{'at': 'a', 'run': 'uptime'}, {'at': 'a', 'run': 'date'}, {'at': 'b', 'run': 'date'}, {'wait': 5}]
    """
    for item in list_items(solution, tools=tools):
        data = {"run": item} if isinstance(item, str) else item
        if "run" in data:
            commands = split_commands(select_variant(data["run"], tools=tools))
            parts = [data | {"run": line} for line in commands]
        elif find_board_action(data):
            # An action such as {"standby": "node1"} is later turned into a command of this tool.
            parts = [data | {"tools": tools}]
        else:
            parts = [data]
        yield from _assign_to_nodes(parts, nodes, node)


def parse_script(script: Solution, nodes: Sequence[str], node: str = "") -> Iterator[dict[str, Any]]:
    """Yield the inputs of a setup or a question. The cluster settles after each one, except for a table in a list.

    >>> list(parse_script([{"run": "date"}, "uptime"], ["a", "b"]))
    [{'at': 'a', 'run': 'date'}, {'at': 'a', 'run': 'uptime'}, {'settle': True}]
    """
    for item in list_items(script):
        is_whole_script = item is script  # The script is a single item, not a list.
        if is_whole_script and isinstance(item, dict) and find_board_action(item):
            # An action such as {"standby": "node1"} bypasses `parse_solution`, which would bind it to crm.
            yield from _assign_to_nodes([item], nodes, node)
            yield {"settle": True}
        elif is_whole_script or isinstance(item, str):
            for entry in parse_solution(item, nodes, node):
                yield entry
                yield {"settle": True}
        else:  # A table in a list, after which the cluster does not settle.
            yield from _assign_to_nodes([item], nodes, node)


def adapt_constraint_ids(inputs: Sequence[Mapping[str, Any]], recorded: World, world: World) -> list[dict[str, Any]]:
    """Rewrite the commands among the inputs for the cluster `recorded`, so that they use the constraint IDs of `world`.

    For example, ``crm configure delete prefer-node1`` must name the ID that the learner chose for that constraint.

    A constraint corresponds to the learner's own constraints of the same type for the same resources and node.
    """
    replacements = _match_constraints(recorded, world)
    adapted = [dict(data) for data in inputs]
    for data in adapted:
        if "run" in data:
            data["run"] = re.sub(r"\S+", lambda word: replacements.get(word[0], word[0]), data["run"])
    return adapted


def _match_constraints(recorded: World, world: World) -> dict[str, str]:
    """Map the ID of each recorded constraint to the IDs of its counterparts, separated by spaces."""
    sample_cib = get_current_cib(recorded)
    cib = get_current_cib(world)
    if sample_cib is None or cib is None:
        return {}
    own_constraints = [constraint for constraint in cib.constraints.children if sample_cib.by_id(constraint.id) is None]
    replacements = {}
    for sample in sample_cib.constraints.children:
        nodes = sample.get("node"), None  # A constraint with a rule has no node attribute.
        ids = [
            own.id for own in own_constraints if _get_subject(own) == _get_subject(sample) and own.get("node") in nodes
        ]
        if not ids:
            continue
        if cib.by_id(sample.id):  # The learner has the lesson's constraint as well.
            ids = [sample.id, *ids]
        replacements[sample.id] = " ".join(ids)
    return replacements


def _get_subject(constraint: Element) -> list[str | None]:
    """Return the type of a constraint, and the resources that it is about."""
    return [constraint.tag, *(constraint.get(name) for name in ("rsc", "with-rsc", "first", "then"))]


def is_wait(entry: Mapping[str, Any]) -> bool:
    """Return whether an input only lets time pass."""
    return "wait" in entry or "settle" in entry


def _assign_to_nodes(parts: list[dict[str, Any]], nodes: Sequence[str], node: str) -> list[dict[str, Any]]:
    """Return a copy of the inputs for each node that their ``at`` names. It defaults to `node` or the first node."""
    needs_node = parts and parts[0].keys() & {"run", "write"}
    if not needs_node:
        return [dict(part) for part in parts]
    at = parts[0].get("at", node or nodes[0])
    targets = nodes if at == "all" else list_items(at)
    # "at" appears twice, so that it is the first key and also overrides that of the part.
    return [{"at": target} | part | {"at": target} for target in targets for part in parts]

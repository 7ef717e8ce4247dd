"""The list of node attributes, with a note if one shows that connectivity is lost."""

from __future__ import annotations

from collections.abc import Iterator

from hasim.pacemaker.scheduler.model import Node, Primitive, WorkingSet
from hasim.pacemaker.scheduler.parameters import parameters
from hasim.tools.status_format.display_options import DisplayOptions

_HIDDEN = ("shutdown", "terminate", "standby", "fail-count", "last-failure", "probe_complete", "#")
_HIDDEN_SINCE_2 = ("shutdown", "terminate", "standby", "fail-count", "last-failure", "#")


def list_attribute_nodes(cluster: WorkingSet, style: DisplayOptions) -> list[Node]:
    """Return the nodes whose attributes are listed: the online ones; since 2.0 only those with attributes to show."""
    online = [node for node in cluster.nodes if node.online and style.is_node_visible(node.name)]
    return [node for node in online if style.dialect.has_plain_lists or list_visible_attributes(node, style)]


def list_visible_attributes(node: Node, style: DisplayOptions) -> list[tuple[str, str]]:
    """Return the attributes of a node, sorted by name, without internal ones such as fail counts."""
    hidden = _HIDDEN if style.dialect.has_plain_lists else _HIDDEN_SINCE_2
    return sorted((name, value) for name, value in node.attributes.items() if not name.startswith(hidden))


def format_attributes(node: Node, style: DisplayOptions) -> list[str]:
    """Return one line per attribute, with name and value in columns."""
    pairs = list_visible_attributes(node, style)
    return [f"{_pad(name, 32)}\t: {_pad(value, 10)}{_format_connectivity(name, value, node)}" for name, value in pairs]


def _pad(text: str, width: int) -> str:
    """Return the text padded with spaces to a width in bytes, as the real tools do it."""
    return text + " " * (width - len(text.encode()))


def _format_connectivity(name: str, value: str, node: Node) -> str:
    expected = compute_expected_score(name, node)
    if expected is None:
        return ""
    score = parse_leading_int(value)
    if score <= 0:
        return "\t: Connectivity is lost"
    return f"\t: Connectivity is degraded (Expected={expected})" if score < expected else ""


def compute_expected_score(name: str, node: Node) -> int | None:
    """Return a ping attribute's value when all hosts respond, or None if no ping resource on the node sets it."""
    for resource in _iter_primitives(node):
        if resource.type.lower() in ("ping", "pingd"):
            values = parameters(resource, node)
            if values.get("name", "pingd") == name:
                hosts = values.get("host_list", "").split()
                return len(hosts) * parse_leading_int(values.get("multiplier", "1"))
    return None


def _iter_primitives(node: Node) -> Iterator[Primitive]:
    for resource in node.running:
        yield from resource.leaves()


def parse_leading_int(text: str) -> int:
    """Return the integer at the beginning of a string; 0 if there is none."""
    digits = text.strip()
    end = 1 if digits[:1] in ("-", "+") else 0
    while end < len(digits) and digits[end].isdigit():
        end += 1
    return int(digits[:end]) if any(character.isdigit() for character in digits[:end]) else 0

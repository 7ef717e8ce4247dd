"""Read the cluster state with the same commands on real and simulated nodes."""

import xml.etree.ElementTree as ET
from collections.abc import Callable, Iterable
from contextlib import suppress
from typing import Any

CommandRunner = Callable[[str, str], str]
"""A function that runs a command on a node and returns its standard output."""
VIP = "192.168.0.203"
ROLES = ("Started", "Promoted", "Unpromoted")
RESOURCE_TAGS = ("primitive", "group", "clone", "bundle")
INFINITY = 1_000_000
CHECK_WEB_SERVER = 'kill -0 "$(cat /run/httpd/httpd.pid)" && echo runs'


def read_cluster_state(run_command: CommandRunner, nodes: Iterable[str]) -> dict[str, Any]:
    """Return the cluster state as reported by the first node that responds.

    The `running` key lists where the services actually run, and `others` holds the reports of nodes that disagree. The
    DC is omitted because its election is nondeterministic on real nodes.
    """
    state: dict[str, Any] = {}
    running: dict[str, list[str]] = {"vip": [], "httpd": []}
    for node in nodes:
        if f" {VIP}/" in run_command(node, "ip -o -4 addr show"):
            running["vip"].append(node)
        if "runs" in run_command(node, CHECK_WEB_SERVER):
            running["httpd"].append(node)
        view = _parse_view(run_command(node, "crm_mon -r --output-as=xml"), run_command(node, "cibadmin -Q -l"))
        if not view:
            continue
        if not state:
            state = view | {"failed": _parse_failed_actions(run_command(node, "crm_mon -1rAf"))}
        elif any(state[name] != value for name, value in view.items()):
            state.setdefault("others", {})[node] = view
    return state | {"running": running}


def read_configuration(run_command: CommandRunner, nodes: Iterable[str]) -> list[str]:
    """Return the resources and their defaults, one per line, as reported by the first node that responds."""
    for node in nodes:
        with suppress(ET.ParseError):
            configuration = ET.fromstring(run_command(node, "cibadmin -Q -l -o configuration"))
            defaults = (*configuration.iterfind("rsc_defaults"), *configuration.iterfind("op_defaults"))
            return sorted(filter(None, map(_format_settings, (*configuration.iterfind("resources/*"), *defaults))))
    return []


def _format_settings(element: ET.Element) -> str:
    """Format an element as one line, without generated IDs and empty sets. Only the order of group members counts."""
    if element.get("id") == "emulation":  # The longer default timeout of virtual machines.
        return ""
    if element.tag == "nvpair":
        return f"{element.get('name')}={element.get('value')}"
    attributes = [
        f"{name}={value}" for name, value in sorted(element.items()) if name != "id" or element.tag in RESOURCE_TAGS
    ]
    members = [_format_settings(child) for child in element if child.tag in RESOURCE_TAGS]
    settings = sorted(_format_settings(child) for child in element if child.tag not in RESOURCE_TAGS)
    content = " ".join(filter(None, (*attributes, *settings, *members)))
    return content and f"{element.tag}({content})"


def _parse_view(status_text: str, cib_text: str) -> dict[str, Any]:
    """Parse the output of a node's status tools into a state. The state is empty if the tools failed."""
    try:
        status, cib = ET.fromstring(status_text), ET.fromstring(cib_text)
    except ET.ParseError:
        return {}
    dc = status.find("summary/current_dc")
    if dc is None or cib.find("configuration") is None:
        return {}
    resources: dict[str, dict[str, str]] = {}
    for resource in status.iterfind("resources//resource"):
        role = resource.get("role", "")
        if (
            resource.get("active") == "true"
            and resource.get("failed") != "true"
            and role in ROLES
            and not resource.get("pending")
        ):
            by_node = resources.setdefault(resource.get("id", "").partition(":")[0], {})
            by_node.update({node.get("name", ""): role for node in resource.iterfind("node")})
    return {
        "nodes": {node.get("name", ""): _parse_node_state(node) for node in status.iterfind("nodes/node")},
        "resources": {name: dict(sorted(resources[name].items())) for name in sorted(resources)},
        "failcounts": _parse_fail_counts(cib),
        "quorate": dc.get("with_quorum") == "true",
        "constraints": sorted(
            _format_constraint(constraint) for constraint in cib.iterfind("configuration/constraints/*")
        ),
    }


def _parse_node_state(status: ET.Element) -> str:
    """Return the most severe state of a node as one word."""
    for word in ("unclean", "pending"):
        if status.get(word) == "true":
            return word
    if status.get("online") != "true":
        return "offline"
    return next((word for word in ("standby", "maintenance") if status.get(word) == "true"), "online")


def _parse_fail_counts(cib: ET.Element) -> dict[str, dict[str, int]]:
    counts: dict[str, dict[str, int]] = {}
    for state in cib.iterfind("status/node_state"):
        for pair in state.iterfind("transient_attributes//nvpair"):
            name, value = pair.get("name", ""), pair.get("value", "")
            if name.startswith("fail-count-") and value != "0":
                by_node = counts.setdefault(name.removeprefix("fail-count-").partition("#")[0].partition(":")[0], {})
                node = state.get("uname", "")
                by_node[node] = min(INFINITY, by_node.get(node, 0) + (INFINITY if value == "INFINITY" else int(value)))
    return {name: dict(sorted(counts[name].items())) for name in sorted(counts)}


def _format_constraint(constraint: ET.Element) -> str:
    """Format a constraint as one line, independent of attribute order."""
    attributes = " ".join(f"{name}={value}" for name, value in sorted(constraint.attrib.items()))
    parts = "".join(f" ({_format_constraint(part)})" for part in constraint)
    return f"{constraint.tag} {attributes}{parts}"


def _parse_failed_actions(status_text: str) -> list[str]:
    """Return the failed actions, without their times."""
    listed = status_text.partition("Failed Resource Actions:\n")[2].partition("\n\n")[0]
    return sorted(line[4:].partition(" at ")[0] for line in listed.splitlines() if line)

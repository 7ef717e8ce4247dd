"""Read the cluster state with the same commands on real and simulated nodes."""

from __future__ import annotations

import xml.etree.ElementTree as ET
from collections.abc import Callable, Iterable
from typing import Any

Ask = Callable[[str, str], str]
"""A function that runs a command on a node and returns its standard output."""
VIP = "192.168.0.203"
ROLES = ("Started", "Promoted", "Unpromoted")
LIMIT = 1_000_000
WEB = 'kill -0 "$(cat /run/httpd/httpd.pid)" && echo runs'


def read_cluster_state(ask: Ask, nodes: Iterable[str]) -> dict[str, Any]:
    """Return the state seen by the first responding node, plus `running` and the `others` that disagree.

    The DC is omitted because its election is nondeterministic on real nodes.
    """
    state: dict[str, Any] = {}
    truth: dict[str, list[str]] = {"vip": [], "httpd": []}
    for node in nodes:
        if f" {VIP}/" in ask(node, "ip -o -4 addr show dev ens33"):
            truth["vip"].append(node)
        if "runs" in ask(node, WEB):
            truth["httpd"].append(node)
        seen = _view(ask(node, "crm_mon -r --output-as=xml"), ask(node, "cibadmin -Q -l"))
        if not seen:
            continue
        if not state:
            state = seen | {"failed": _failed(ask(node, "crm_mon -1rAf"))}
        elif any(state[name] != value for name, value in seen.items()):
            state.setdefault("others", {})[node] = seen
    return state | {"running": truth}


def _view(screen: str, copy: str) -> dict[str, Any]:
    """Return the state that a node's tools report, which is empty if they fail."""
    try:
        shown, cib = ET.fromstring(screen), ET.fromstring(copy)
    except ET.ParseError:
        return {}
    dc = shown.find("summary/current_dc")
    if dc is None or cib.find("configuration") is None:
        return {}
    resources: dict[str, dict[str, str]] = {}
    for resource in shown.iterfind("resources//resource"):
        role = resource.get("role", "")
        if (
            resource.get("active") == "true"
            and resource.get("failed") != "true"
            and role in ROLES
            and not resource.get("pending")
        ):
            places = resources.setdefault(resource.get("id", "").partition(":")[0], {})
            places.update({node.get("name", ""): role for node in resource.iterfind("node")})
    return {
        "nodes": {node.get("name", ""): _node(node) for node in shown.iterfind("nodes/node")},
        "resources": {name: dict(sorted(resources[name].items())) for name in sorted(resources)},
        "failcounts": _fail_counts(cib),
        "quorate": dc.get("with_quorum") == "true",
        "constraints": sorted(_constraint(constraint) for constraint in cib.iterfind("configuration/constraints/*")),
    }


def _node(shown: ET.Element) -> str:
    """Return the most severe state of a node as one word."""
    for word in ("unclean", "pending"):
        if shown.get(word) == "true":
            return word
    if shown.get("online") != "true":
        return "offline"
    return next((word for word in ("standby", "maintenance") if shown.get(word) == "true"), "online")


def _fail_counts(cib: ET.Element) -> dict[str, dict[str, int]]:
    counts: dict[str, dict[str, int]] = {}
    for state in cib.iterfind("status/node_state"):
        for pair in state.iterfind("transient_attributes//nvpair"):
            name, value = pair.get("name", ""), pair.get("value", "")
            if name.startswith("fail-count-") and value != "0":
                places = counts.setdefault(name.removeprefix("fail-count-").partition("#")[0].partition(":")[0], {})
                node = state.get("uname", "")
                places[node] = min(LIMIT, places.get(node, 0) + (LIMIT if value == "INFINITY" else int(value)))
    return {name: dict(sorted(counts[name].items())) for name in sorted(counts)}


def _constraint(constraint: ET.Element) -> str:
    """Format a constraint as one line, independent of attribute order."""
    attributes = " ".join(f"{name}={value}" for name, value in sorted(constraint.attrib.items()))
    parts = "".join(f" ({_constraint(part)})" for part in constraint)
    return f"{constraint.tag} {attributes}{parts}"


def _failed(screen: str) -> list[str]:
    """Return the failed actions, without their times."""
    listed = screen.partition("Failed Resource Actions:\n")[2].partition("\n\n")[0]
    return sorted(line[4:].partition(" at ")[0] for line in listed.splitlines() if line)

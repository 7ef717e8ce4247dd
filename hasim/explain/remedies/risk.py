"""Finds out whether a change gives up a protection that somebody has configured."""

from __future__ import annotations

from collections.abc import Iterable

from hasim.cib import Cib, Element
from hasim.cib.score import INFINITY, parse_score
from hasim.explain.remedies.changes import Change

BUILT_IN = frozenset({"#uname", "#id", "#kind", "#is_dc", "#cluster-name", "#site-name", "#ra-version"})
"""Node attributes that Pacemaker itself defines."""
PROTECTIONS = {
    "stonith-enabled": "false",
    "no-quorum-policy": "ignore",
    "node-health-strategy": "none",
    "symmetric-cluster": "true",
    "placement-strategy": "default",
    "shutdown-lock": "false",
}
"""Cluster properties, and the values that disable a protection."""


def risk_of(cib: Cib, changes: Iterable[Change]) -> str:
    """The last part of the message's name for what the changes give up (``risk.<key>``); "" for nothing."""
    for each in changes:
        if each.key == "property" and PROTECTIONS.get(each.fields["name"]) == each.fields["value"]:
            return "protection"
        if each.key == "drop":
            found = next((one for one in cib.constraints.children if one.id == each.fields["id"]), None)
            if found is not None and _protects(found):
                return "protection"
    return ""


def _protects(constraint: Element) -> bool:
    """Whether a constraint protects data or a service: a mandatory one, or a ban that depends on a rule."""
    if constraint.tag == "rsc_location":
        looked_at = {each.get("attribute") for each in constraint.walk() if each.tag == "expression"}
        promoted = {"promoted", "master"} & {(each.get("role") or "").lower() for each in constraint.walk()}
        return bool(promoted or looked_at - BUILT_IN)
    if constraint.tag == "rsc_colocation":
        return abs(parse_score(constraint.get("score"))) >= INFINITY
    return constraint.tag in ("rsc_order", "rsc_ticket")

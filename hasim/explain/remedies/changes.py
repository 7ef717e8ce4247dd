"""A single change: its description, its command lines, and its effect on a CIB."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Mapping
from dataclasses import dataclass, field, replace

from hasim.cib import Cib, Element, write_xml_line
from hasim.cib.score import INFINITY, parse_score
from hasim.explain.remedies import cib_edits
from hasim.i18n import translate
from hasim.linux.shell_quoting import quote_command
from hasim.tools.equivalents.diff import is_cli_constraint

CibEdit = Callable[[Cib], Cib]
"""What a change makes of a configuration with its status."""

RANKS = (
    "cleanup",
    "follow",
    "repair",
    "install",
    "timeout",
    "drop-cli",
    "online",
    "ready",
    "start",
    "manage",
    "unmaintain",
    "stop-by-hand",
    "power-on",
    "start-node",
    "device-knows",
    "confirm-off",
    "ban",
    "move",
    "prefer",
    "allow",
    "move-force",
    "threshold",
    "drop",
    "stickiness",
    "attribute",
    "fence-device",
    "ticket",
    "health",
    "capacity",
    "clone-max",
    "clone-node-max",
    "property",
)
"""The order of changes that move equally many resources: clean-ups come first, cluster properties last."""

PREFERENCES = frozenset({"ban", "move", "prefer", "allow", "move-force"})
"""The changes that only say where a resource should run, if it can run at all."""


@dataclass(frozen=True, slots=True)
class RemedyChange:
    """One change; `key` selects its message (``change.<key>``), `fields` has the values.

    `crm`, `pcs` and `low` are command lines that make it, for crm, pcs and the low-level tools. They must be run on the
    node `at`, or on any node if that is "".
    """

    key: str
    crm: str
    low: str
    edit: CibEdit = field(repr=False, compare=False)
    fields: Mapping[str, str] = field(default_factory=dict, compare=False)
    node: str = ""
    pcs: str = ""

    def describe(self, lang: str = "en") -> str:
        """The change as a sentence without its full stop."""
        return translate(f"change.{self.key}", lang, **self.fields)

    @property
    def rank(self) -> int:
        """The position among changes that move equally many resources."""
        return RANKS.index(self.key)


def combine_edits(changes: Iterable[RemedyChange]) -> CibEdit:
    """An edit that makes all these changes in order."""
    several = tuple(changes)

    def edit(cib: Cib) -> Cib:
        for each in several:
            cib = each.edit(cib)
        return cib

    return edit


def _format_cibadmin(verb: str, element: Element, scope: str = "constraints") -> str:
    """The cibadmin command that sends an element to the CIB manager."""
    return quote_command("cibadmin", *verb.split(), "--scope", scope, "--xml-text", write_xml_line(element))


def remove_constraint(constraint: Element) -> RemedyChange:
    """Remove a constraint."""
    id_ = constraint.id
    target = Element(constraint.tag, {"id": id_})
    key = "drop-cli" if id_.startswith(("cli-ban-", "cli-prefer-")) else "drop"
    return RemedyChange(
        key,
        quote_command("crm", "configure", "delete", id_),
        _format_cibadmin("--delete", target),
        lambda cib: cib_edits.remove_element(cib, id_),
        {"id": id_},
        pcs=quote_command("pcs", "constraint", "delete", id_),
    )


def unmove(constraint: Element, cib: Cib) -> RemedyChange:
    """Remove a constraint; one that a move or ban made goes with all others of that kind, as the tools do it."""
    resource = constraint.get("rsc") or ""
    ids = [each.id for each in cib.constraints.children if each.get("rsc") == resource and is_cli_constraint(each)]
    if constraint.id not in ids:
        return remove_constraint(constraint)

    def edit(cib: Cib) -> Cib:
        for each in ids:
            cib = cib_edits.remove_element(cib, each)
        return cib

    return RemedyChange(
        "drop-cli",
        quote_command("crm", "resource", "unmove", resource),
        quote_command("crm_resource", "--clear", "--resource", resource),
        edit,
        {"id": ", ".join(ids)},
        pcs=quote_command("pcs", "resource", "clear", resource),
    )


def prefer_node(resource: str, node: str, score: str, taken: Callable[[str], bool]) -> RemedyChange:
    """Add a location constraint with this score; `taken` says whether an id is in use."""
    id_ = wanted = f"{resource}-on-{node}"
    number = 1
    while taken(id_):
        number += 1
        id_ = f"{wanted}-{number}"
    element = cib_edits.build_location(id_, resource, node, score)
    return RemedyChange(
        "allow" if score == "0" else "prefer",
        quote_command("crm", "configure", "location", id_, resource, f"{score.lower()}:", node),
        _format_cibadmin("--create", element),
        lambda cib: cib_edits.put_constraint(cib, element),
        {"resource": resource, "node": node, "score": score},
        pcs=quote_command("pcs", "constraint", "location", resource, "prefers", f"{node}={score}"),
    )


def move(resource: str, node: str, away_from: str = "") -> RemedyChange:
    """Add the preference that a move creates; with `away_from`, also ban that node, as `--force` does."""

    def edit(cib: Cib) -> Cib:
        cib = cib_edits.remove_element(cib, f"cli-ban-{resource}-on-{node}")
        cib = cib_edits.put_constraint(
            cib, cib_edits.build_location(f"cli-prefer-{resource}", resource, node, "INFINITY")
        )
        if not away_from:
            return cib
        ban_id = f"cli-ban-{resource}-on-{away_from}"
        return cib_edits.put_constraint(cib, cib_edits.build_location(ban_id, resource, away_from, "-INFINITY"))

    crm = quote_command("crm", "resource", "move", resource, node)
    low = quote_command("crm_resource", "--move", "--resource", resource, "--node", node)
    fields = {"resource": resource, "node": node, "other": away_from}
    if away_from:
        return RemedyChange("move-force", f"{crm} force", f"{low} --force", edit, fields, pcs=low)
    return RemedyChange(
        "move", crm, low, edit, fields, pcs=quote_command("pcs", "constraint", "location", resource, "prefers", node)
    )


def ban(resource: str, node: str) -> RemedyChange:
    """Ban a resource from a node."""
    element = cib_edits.build_location(f"cli-ban-{resource}-on-{node}", resource, node, "-INFINITY")
    return RemedyChange(
        "ban",
        quote_command("crm", "resource", "ban", resource, node),
        quote_command("crm_resource", "--ban", "--resource", resource, "--node", node),
        lambda cib: cib_edits.put_constraint(cib, element),
        {"resource": resource, "node": node},
        pcs=quote_command("pcs", "resource", "ban", resource, node),
    )


_META_KEYS = {
    "target-role": "start",
    "is-managed": "manage",
    "maintenance": "unmaintain",
    "migration-threshold": "threshold",
    "resource-stickiness": "stickiness",
    "clone-max": "clone-max",
    "clone-node-max": "clone-node-max",
}


def set_meta_attribute(resource: str, name: str, value: str) -> RemedyChange:
    """Set a resource's meta-attribute."""
    return RemedyChange(
        _META_KEYS[name],
        quote_command("crm", "resource", "meta", resource, "set", name, value),
        quote_command(
            "crm_resource", "--resource", resource, "--meta", "--set-parameter", name, "--parameter-value", value
        ),
        lambda cib: cib_edits.set_meta_attribute(cib, resource, name, value),
        {"resource": resource, "value": value},
        pcs=quote_command("pcs", "resource", "meta", resource, f"{name}={value}"),
    )


def set_property(name: str, value: str) -> RemedyChange:
    """Set a cluster property."""
    return RemedyChange(
        "property",
        quote_command("crm", "configure", "property", f"{name}={value}"),
        quote_command("crm_attribute", "--type", "crm_config", "--name", name, "--update", value),
        lambda cib: cib_edits.set_property(cib, name, value),
        {"name": name, "value": value},
        pcs=quote_command("pcs", "property", "set", f"{name}={value}"),
    )


def end_standby(node: str) -> RemedyChange:
    """End a node's standby."""
    standby = quote_command("crm_standby", "--node", node)
    return RemedyChange(
        "online",
        quote_command("crm", "node", "online", node),
        f"{standby} --delete; {standby} --lifetime reboot --delete",
        lambda cib: cib_edits.add_expected_attributes(cib_edits.remove_node_attribute(cib, node, "standby"), node),
        {"node": node},
        pcs=quote_command("pcs", "node", "unstandby", node),
    )


def end_maintenance(node: str) -> RemedyChange:
    """End a node's maintenance mode."""
    return RemedyChange(
        "ready",
        quote_command("crm", "node", "ready", node),
        quote_command("crm_attribute", "--node", node, "--name", "maintenance", "--delete"),
        lambda cib: cib_edits.add_expected_attributes(cib_edits.remove_node_attribute(cib, node, "maintenance"), node),
        {"node": node},
        pcs=quote_command("pcs", "node", "unmaintenance", node),
    )


def start_node(node: str) -> RemedyChange:
    """Start the cluster software on a node, and the machine if it is off."""
    return RemedyChange(
        "start-node",
        "crm cluster start",
        "systemctl start pacemaker",
        lambda cib: cib_edits.mark_online(cib, node),
        {"node": node},
        node=node,
        pcs="pcs cluster start",
    )


def power_on(node: str) -> RemedyChange:
    """Switch a machine on that has no power: no command reaches it."""
    return RemedyChange("power-on", "", "", lambda cib: cib_edits.mark_online(cib, node), {"node": node})


def clean_up(resource: str, node: str, active: Mapping[str, bool], failed: tuple[Element, ...]) -> RemedyChange:
    """Delete the failures of a resource, and of everything in the same group or clone, on a node."""
    return RemedyChange(
        "cleanup",
        quote_command("crm", "resource", "cleanup", resource, node),
        quote_command("crm_resource", "--cleanup", "--resource", resource, "--node", node),
        lambda cib: cib_edits.clear_failures(cib, node, active, failed),
        {"resource": resource, "node": node},
        pcs=quote_command("pcs", "resource", "cleanup", resource, f"node={node}"),
    )


def stop_manually(resource: str, node: str, histories: frozenset[str]) -> RemedyChange:
    """Stop a resource that runs on several nodes on one of them, behind the cluster's back, and have it look again.

    `histories` are the names under which the status of the node knows the resource and its parts.
    """
    return RemedyChange(
        "stop-by-hand",
        quote_command("crm", "resource", "refresh", resource, node),
        quote_command("crm_resource", "--refresh", "--resource", resource, "--node", node),
        lambda cib: cib_edits.remove_history(cib, node, histories),
        {"resource": resource, "node": node},
        pcs=quote_command("pcs", "resource", "refresh", resource, f"node={node}"),
    )


def set_node_attribute(node: str, name: str, value: str, key: str = "attribute") -> RemedyChange:
    """Set a node's permanent attribute."""
    return RemedyChange(
        key,
        quote_command("crm", "node", "attribute", node, "set", name, value),
        quote_command("crm_attribute", "--node", node, "--name", name, "--update", value),
        lambda cib: cib_edits.set_node_attribute(cib, node, name, value),
        {"node": node, "name": name, "value": value},
        pcs=quote_command("pcs", "node", "attribute", node, f"{name}={value}"),
    )


def set_capacity(node: str, name: str, value: str) -> RemedyChange:
    """Set a node's capacity for a utilization attribute."""
    return RemedyChange(
        "capacity",
        quote_command("crm", "node", "utilization", node, "set", name, value),
        quote_command("crm_attribute", "--node", node, "--name", name, "--update", value, "--utilization"),
        lambda cib: cib_edits.set_node_attribute(cib, node, name, value, "utilization"),
        {"node": node, "name": name, "value": value},
        pcs=quote_command("pcs", "node", "utilization", node, f"{name}={value}"),
    )


def grant_ticket(name: str) -> RemedyChange:
    """Grant a ticket to this site."""
    state = Element("ticket_state", {"id": name, "granted": "true", "standby": "false"})
    line = _format_cibadmin("--modify --allow-create", Element("tickets", {}, (state,)), "status")
    return RemedyChange("ticket", line, line, lambda cib: cib_edits.grant_ticket(cib, name), {"ticket": name}, pcs=line)


def add_fence_device(cib: Cib) -> RemedyChange:
    """Add a fence device for all nodes; the agent, address and login are placeholders, as only the user knows them."""
    names = " ".join(each.get("uname") or each.id for each in cib.nodes.all("node"))
    agent, login = "fence_ipmilan", ("ip=ADDRESS", "username=USER", "password=PASSWORD", f"pcmk_host_list={names}")
    line = quote_command("crm", "configure", "primitive", "fence-nodes", f"stonith:{agent}", "params", *login)
    return RemedyChange(
        "fence-device",
        line,
        line,
        lambda cib: cib_edits.add_fence_device(cib, "fence-nodes", agent),
        {"nodes": names},
        pcs=quote_command("pcs", "stonith", "create", "fence-nodes", agent, *login),
    )


def confirm_fencing(node: str) -> RemedyChange:
    """Confirm that a node is off, which somebody has to check first."""
    line = quote_command("stonith_admin", "--confirm", node)
    return RemedyChange(
        "confirm-off",
        line,
        line,
        lambda cib: cib_edits.mark_fenced(cib, node),
        {"node": node},
        pcs=quote_command("pcs", "stonith", "confirm", node),
    )


def add_fence_target(cib: Cib, device: str, node: str) -> RemedyChange | None:
    """Add a node to the host list or host map of a fence device; None if the device has neither.

    If a host map has the node's short name, its port is used; otherwise the port is a placeholder.
    """
    found = cib.by_id(device)
    pairs = {pair.get("name"): pair.get("value") or "" for pair in found.walk()} if found is not None else {}
    name = next((each for each in ("pcmk_host_map", "pcmk_host_list") if pairs.get(each)), None)
    if found is None or name is None:
        return None
    value = f"{pairs[name]} {node}"
    if name == "pcmk_host_map":
        short = node.partition(".")[0]
        plugs = dict(each.split(":", 1) for each in pairs[name].replace(";", " ").split() if ":" in each)
        value = f"{pairs[name].rstrip(';')};{node}:{plugs.get(short, 'PLUG')}"

    def edit(cib: Cib) -> Cib:
        cib = cib_edits.set_nvpair(cib, found, "instance_attributes", name, value, f"{device}-instance_attributes")
        return cib_edits.mark_fenced(cib, node)

    return RemedyChange(
        "device-knows",
        quote_command("crm", "resource", "param", device, "set", name, value),
        quote_command("crm_resource", "--resource", device, "--set-parameter", name, "--parameter-value", value),
        edit,
        {"resource": device, "node": node, "name": name},
        pcs=quote_command("pcs", "stonith", "update", device, f"{name}={value}"),
    )


def repair(cleanup: RemedyChange, result: str, *, missing: bool = False) -> RemedyChange:
    """A clean-up that helps only after somebody has repaired what failed, or installed what is missing."""
    return replace(cleanup, key="install" if missing else "repair", fields={**cleanup.fields, "result": result})


def add_dependency(
    cib: Cib, resource: str, other: str, missing: Collection[str], failed: str, cleaned: CibEdit
) -> RemedyChange:
    """Let a resource run only where another one is and start after it, then clean up what has `failed`.

    `missing` are the tags of the constraints for it that are not there yet, `cleaned` is the effect of the clean-up.
    """
    together, later = (
        cib_edits.find_free_id(cib, f"{resource}-with-{other}"),
        cib_edits.find_free_id(cib, f"{other}-then-{resource}"),
    )
    lines = {
        "rsc_colocation": (
            Element("rsc_colocation", {"id": together, "rsc": resource, "with-rsc": other, "score": "INFINITY"}),
            quote_command("crm", "configure", "colocation", together, "inf:", resource, other),
            quote_command("pcs", "constraint", "colocation", "add", resource, "with", other),
        ),
        "rsc_order": (
            Element("rsc_order", {"id": later, "first": other, "then": resource, "kind": "Mandatory"}),
            quote_command("crm", "configure", "order", later, "Mandatory:", other, resource),
            quote_command("pcs", "constraint", "order", other, "then", resource),
        ),
    }
    added = [lines[tag] for tag in lines if tag in missing]

    def edit(cib: Cib) -> Cib:
        for element, _, _ in added:
            cib = cib_edits.put_constraint(cib, element)
        return cleaned(cib)

    low = quote_command("crm_resource", "--cleanup", "--resource", failed)
    return RemedyChange(
        "follow",
        " && ".join([*(crm for _, crm, _ in added), quote_command("crm", "resource", "cleanup", failed)]),
        " && ".join([*(_format_cibadmin("--create", element) for element, _, _ in added), low]),
        edit,
        {"resource": resource, "other": other, "failed": failed},
        pcs=" && ".join([*(pcs for _, _, pcs in added), quote_command("pcs", "resource", "cleanup", failed)]),
    )


def extend_timeout(resource: str, operation: Element, seconds: int) -> RemedyChange:
    """Give an operation of a resource a longer timeout."""
    id_, task, value = operation.id, operation.get("name") or "", f"{seconds}s"
    line = quote_command(
        "cibadmin", "--modify", "--xml-text", write_xml_line(Element("op", {"id": id_, "timeout": value}))
    )

    def edit(cib: Cib) -> Cib:
        found = cib.by_id(id_)
        return cib if found is None else cib.edit(found, found.with_attributes({"timeout": value}))

    interval = operation.get("interval") or "0"
    return RemedyChange(
        "timeout",
        line,
        line,
        edit,
        {"resource": resource, "operation": task, "value": value},
        pcs=quote_command(
            "pcs", "resource", "update", resource, "op", task, f"interval={interval}", f"timeout={value}"
        ),
    )


BUILT_IN_ATTRIBUTES = frozenset({"#uname", "#id", "#kind", "#is_dc", "#cluster-name", "#site-name", "#ra-version"})
"""Node attributes that Pacemaker itself defines."""
UNSAFE_PROPERTIES = {
    "stonith-enabled": "false",
    "no-quorum-policy": "ignore",
    "node-health-strategy": "none",
    "symmetric-cluster": "true",
    "placement-strategy": "default",
    "shutdown-lock": "false",
}
"""Cluster properties, and the values that disable a protection."""


def assess_risk(cib: Cib, changes: Iterable[RemedyChange]) -> str:
    """The last part of the message's name for what the changes give up (``risk.<key>``); "" for nothing."""
    for each in changes:
        if each.key == "property" and UNSAFE_PROPERTIES.get(each.fields["name"]) == each.fields["value"]:
            return "protection"
        if each.key == "drop":
            found = next((one for one in cib.constraints.children if one.id == each.fields["id"]), None)
            if found is not None and _is_protective(found):
                return "protection"
    return ""


def _is_protective(constraint: Element) -> bool:
    """Whether a constraint protects data or a service: a mandatory one, or a ban that depends on a rule."""
    if constraint.tag == "rsc_location":
        looked_at = {each.get("attribute") for each in constraint.walk() if each.tag == "expression"}
        promoted = {"promoted", "master"} & {(each.get("role") or "").lower() for each in constraint.walk()}
        return bool(promoted or looked_at - BUILT_IN_ATTRIBUTES)
    if constraint.tag == "rsc_colocation":
        return abs(parse_score(constraint.get("score"))) >= INFINITY
    return constraint.tag in ("rsc_order", "rsc_ticket")

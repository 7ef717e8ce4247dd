"""A single change: its description, its command lines, and its effect on a CIB."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Mapping
from dataclasses import dataclass, field, replace

from hasim.cib import Cib, Element, one_line
from hasim.explain.remedies import cib_edits
from hasim.i18n import say
from hasim.tools.equivalents.diff import is_made_by_hand
from hasim.tools.quoting import typed

Edit = Callable[[Cib], Cib]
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
class Change:
    """One change; `key` selects its message (``change.<key>``), `fields` has the values.

    `crm`, `pcs` and `low` are command lines that make it, for crm, pcs and the low-level tools. They must be run on the
    node `at`, or on any node if that is "".
    """

    key: str
    crm: str
    low: str
    edit: Edit = field(repr=False, compare=False)
    fields: Mapping[str, str] = field(default_factory=dict, compare=False)
    at: str = ""
    pcs: str = ""

    def text(self, lang: str = "en") -> str:
        """The change as a sentence without its full stop."""
        return say(f"change.{self.key}", lang, **self.fields)

    @property
    def rank(self) -> int:
        """The position among changes that move equally many resources."""
        return RANKS.index(self.key)


def together(changes: Iterable[Change]) -> Edit:
    """An edit that makes all these changes in order."""
    several = tuple(changes)

    def edit(cib: Cib) -> Cib:
        for each in several:
            cib = each.edit(cib)
        return cib

    return edit


def _low(verb: str, element: Element, scope: str = "constraints") -> str:
    """The cibadmin command that sends an element to the CIB manager."""
    return typed("cibadmin", *verb.split(), "--scope", scope, "--xml-text", one_line(element))


def drop(constraint: Element) -> Change:
    """Remove a constraint."""
    id_ = constraint.id
    target = Element(constraint.tag, {"id": id_})
    key = "drop-cli" if id_.startswith(("cli-ban-", "cli-prefer-")) else "drop"
    return Change(
        key,
        typed("crm", "configure", "delete", id_),
        _low("--delete", target),
        lambda cib: cib_edits.without(cib, id_),
        {"id": id_},
        pcs=typed("pcs", "constraint", "delete", id_),
    )


def unmove(constraint: Element, cib: Cib) -> Change:
    """Remove a constraint; one that a move or ban made goes with all others of that kind, as the tools do it."""
    resource = constraint.get("rsc") or ""
    ids = [each.id for each in cib.constraints.children if each.get("rsc") == resource and is_made_by_hand(each)]
    if constraint.id not in ids:
        return drop(constraint)

    def edit(cib: Cib) -> Cib:
        for each in ids:
            cib = cib_edits.without(cib, each)
        return cib

    return Change(
        "drop-cli",
        typed("crm", "resource", "unmove", resource),
        typed("crm_resource", "--clear", "--resource", resource),
        edit,
        {"id": ", ".join(ids)},
        pcs=typed("pcs", "resource", "clear", resource),
    )


def prefer(resource: str, node: str, score: str, taken: Callable[[str], bool]) -> Change:
    """Add a location constraint with this score; `taken` says whether an id is in use."""
    id_ = wanted = f"{resource}-on-{node}"
    number = 1
    while taken(id_):
        number += 1
        id_ = f"{wanted}-{number}"
    element = cib_edits.location(id_, resource, node, score)
    return Change(
        "allow" if score == "0" else "prefer",
        typed("crm", "configure", "location", id_, resource, f"{score.lower()}:", node),
        _low("--create", element),
        lambda cib: cib_edits.with_constraint(cib, element),
        {"resource": resource, "node": node, "score": score},
        pcs=typed("pcs", "constraint", "location", resource, "prefers", f"{node}={score}"),
    )


def move(resource: str, node: str, away_from: str = "") -> Change:
    """Add the preference that a move creates; with `away_from`, also ban that node, as `--force` does."""

    def edit(cib: Cib) -> Cib:
        cib = cib_edits.without(cib, f"cli-ban-{resource}-on-{node}")
        cib = cib_edits.with_constraint(cib, cib_edits.location(f"cli-prefer-{resource}", resource, node, "INFINITY"))
        if not away_from:
            return cib
        ban_id = f"cli-ban-{resource}-on-{away_from}"
        return cib_edits.with_constraint(cib, cib_edits.location(ban_id, resource, away_from, "-INFINITY"))

    crm = typed("crm", "resource", "move", resource, node)
    low = typed("crm_resource", "--move", "--resource", resource, "--node", node)
    fields = {"resource": resource, "node": node, "other": away_from}
    if away_from:
        return Change("move-force", f"{crm} force", f"{low} --force", edit, fields, pcs=low)
    return Change("move", crm, low, edit, fields, pcs=typed("pcs", "constraint", "location", resource, "prefers", node))


def ban(resource: str, node: str) -> Change:
    """Ban a resource from a node."""
    element = cib_edits.location(f"cli-ban-{resource}-on-{node}", resource, node, "-INFINITY")
    return Change(
        "ban",
        typed("crm", "resource", "ban", resource, node),
        typed("crm_resource", "--ban", "--resource", resource, "--node", node),
        lambda cib: cib_edits.with_constraint(cib, element),
        {"resource": resource, "node": node},
        pcs=typed("pcs", "resource", "ban", resource, node),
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


def meta(resource: str, name: str, value: str) -> Change:
    """Set a resource's meta-attribute."""
    return Change(
        _META_KEYS[name],
        typed("crm", "resource", "meta", resource, "set", name, value),
        typed("crm_resource", "--resource", resource, "--meta", "--set-parameter", name, "--parameter-value", value),
        lambda cib: cib_edits.with_meta(cib, resource, name, value),
        {"resource": resource, "value": value},
        pcs=typed("pcs", "resource", "meta", resource, f"{name}={value}"),
    )


def option(name: str, value: str) -> Change:
    """Set a cluster property."""
    return Change(
        "property",
        typed("crm", "configure", "property", f"{name}={value}"),
        typed("crm_attribute", "--type", "crm_config", "--name", name, "--update", value),
        lambda cib: cib_edits.with_property(cib, name, value),
        {"name": name, "value": value},
        pcs=typed("pcs", "property", "set", f"{name}={value}"),
    )


def online(node: str) -> Change:
    """End a node's standby."""
    standby = typed("crm_standby", "--node", node)
    return Change(
        "online",
        typed("crm", "node", "online", node),
        f"{standby} --delete; {standby} --lifetime reboot --delete",
        lambda cib: cib_edits.available(cib_edits.without_node_attribute(cib, node, "standby"), node),
        {"node": node},
        pcs=typed("pcs", "node", "unstandby", node),
    )


def ready(node: str) -> Change:
    """End a node's maintenance mode."""
    return Change(
        "ready",
        typed("crm", "node", "ready", node),
        typed("crm_attribute", "--node", node, "--name", "maintenance", "--delete"),
        lambda cib: cib_edits.available(cib_edits.without_node_attribute(cib, node, "maintenance"), node),
        {"node": node},
        pcs=typed("pcs", "node", "unmaintenance", node),
    )


def start_node(node: str) -> Change:
    """Start the cluster software on a node, and the machine if it is off."""
    return Change(
        "start-node",
        "crm cluster start",
        "systemctl start pacemaker",
        lambda cib: cib_edits.node_up(cib, node),
        {"node": node},
        at=node,
        pcs="pcs cluster start",
    )


def power_on(node: str) -> Change:
    """Switch a machine on that has no power: no command reaches it."""
    return Change("power-on", "", "", lambda cib: cib_edits.node_up(cib, node), {"node": node})


def cleanup(resource: str, node: str, active: Mapping[str, bool], failed: tuple[Element, ...]) -> Change:
    """Delete the failures of a resource, and of everything in the same group or clone, on a node."""
    return Change(
        "cleanup",
        typed("crm", "resource", "cleanup", resource, node),
        typed("crm_resource", "--cleanup", "--resource", resource, "--node", node),
        lambda cib: cib_edits.cleaned(cib, node, active, failed),
        {"resource": resource, "node": node},
        pcs=typed("pcs", "resource", "cleanup", resource, f"node={node}"),
    )


def stop_by_hand(resource: str, node: str, histories: frozenset[str]) -> Change:
    """Stop a resource that runs on several nodes on one of them, behind the cluster's back, and have it look again.

    `histories` are the names under which the status of the node knows the resource and its parts.
    """
    return Change(
        "stop-by-hand",
        typed("crm", "resource", "refresh", resource, node),
        typed("crm_resource", "--refresh", "--resource", resource, "--node", node),
        lambda cib: cib_edits.without_history(cib, node, histories),
        {"resource": resource, "node": node},
        pcs=typed("pcs", "resource", "refresh", resource, f"node={node}"),
    )


def attribute(node: str, name: str, value: str, key: str = "attribute") -> Change:
    """Set a node's permanent attribute."""
    return Change(
        key,
        typed("crm", "node", "attribute", node, "set", name, value),
        typed("crm_attribute", "--node", node, "--name", name, "--update", value),
        lambda cib: cib_edits.with_node_attribute(cib, node, name, value),
        {"node": node, "name": name, "value": value},
        pcs=typed("pcs", "node", "attribute", node, f"{name}={value}"),
    )


def capacity(node: str, name: str, value: str) -> Change:
    """Set a node's capacity for a utilization attribute."""
    return Change(
        "capacity",
        typed("crm", "node", "utilization", node, "set", name, value),
        typed("crm_attribute", "--node", node, "--name", name, "--update", value, "--utilization"),
        lambda cib: cib_edits.with_node_attribute(cib, node, name, value, "utilization"),
        {"node": node, "name": name, "value": value},
        pcs=typed("pcs", "node", "utilization", node, f"{name}={value}"),
    )


def ticket(name: str) -> Change:
    """Grant a ticket to this site."""
    state = Element("ticket_state", {"id": name, "granted": "true", "standby": "false"})
    line = _low("--modify --allow-create", Element("tickets", {}, (state,)), "status")
    return Change("ticket", line, line, lambda cib: cib_edits.with_ticket(cib, name), {"ticket": name}, pcs=line)


def fence_device(cib: Cib) -> Change:
    """Add a fence device for all nodes; the agent, address and login are placeholders, as only the user knows them."""
    names = " ".join(each.get("uname") or each.id for each in cib.nodes.all("node"))
    agent, login = "fence_ipmilan", ("ip=ADDRESS", "username=USER", "password=PASSWORD", f"pcmk_host_list={names}")
    line = typed("crm", "configure", "primitive", "fence-nodes", f"stonith:{agent}", "params", *login)
    return Change(
        "fence-device",
        line,
        line,
        lambda cib: cib_edits.with_fence_device(cib, "fence-nodes", agent),
        {"nodes": names},
        pcs=typed("pcs", "stonith", "create", "fence-nodes", agent, *login),
    )


def confirm_off(node: str) -> Change:
    """Confirm that a node is off, which somebody has to check first."""
    line = typed("stonith_admin", "--confirm", node)
    return Change(
        "confirm-off",
        line,
        line,
        lambda cib: cib_edits.node_off(cib, node),
        {"node": node},
        pcs=typed("pcs", "stonith", "confirm", node),
    )


def device_knows(cib: Cib, device: str, node: str) -> Change | None:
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
        cib = cib_edits.with_value(cib, found, "instance_attributes", name, value, f"{device}-instance_attributes")
        return cib_edits.node_off(cib, node)

    return Change(
        "device-knows",
        typed("crm", "resource", "param", device, "set", name, value),
        typed("crm_resource", "--resource", device, "--set-parameter", name, "--parameter-value", value),
        edit,
        {"resource": device, "node": node, "name": name},
        pcs=typed("pcs", "stonith", "update", device, f"{name}={value}"),
    )


def repair(cleanup: Change, result: str, *, missing: bool = False) -> Change:
    """A clean-up that helps only after somebody has repaired what failed, or installed what is missing."""
    return replace(cleanup, key="install" if missing else "repair", fields={**cleanup.fields, "result": result})


def follow(cib: Cib, resource: str, other: str, missing: Collection[str], failed: str, cleaned: Edit) -> Change:
    """Let a resource run only where another one is and start after it, then clean up what has `failed`.

    `missing` are the tags of the constraints for it that are not there yet, `cleaned` is the effect of the clean-up.
    """
    together, later = cib_edits.free(cib, f"{resource}-with-{other}"), cib_edits.free(cib, f"{other}-then-{resource}")
    lines = {
        "rsc_colocation": (
            Element("rsc_colocation", {"id": together, "rsc": resource, "with-rsc": other, "score": "INFINITY"}),
            typed("crm", "configure", "colocation", together, "inf:", resource, other),
            typed("pcs", "constraint", "colocation", "add", resource, "with", other),
        ),
        "rsc_order": (
            Element("rsc_order", {"id": later, "first": other, "then": resource, "kind": "Mandatory"}),
            typed("crm", "configure", "order", later, "Mandatory:", other, resource),
            typed("pcs", "constraint", "order", other, "then", resource),
        ),
    }
    added = [lines[tag] for tag in lines if tag in missing]

    def edit(cib: Cib) -> Cib:
        for element, _, _ in added:
            cib = cib_edits.with_constraint(cib, element)
        return cleaned(cib)

    low = typed("crm_resource", "--cleanup", "--resource", failed)
    return Change(
        "follow",
        " && ".join([*(crm for _, crm, _ in added), typed("crm", "resource", "cleanup", failed)]),
        " && ".join([*(_low("--create", element) for element, _, _ in added), low]),
        edit,
        {"resource": resource, "other": other, "failed": failed},
        pcs=" && ".join([*(pcs for _, _, pcs in added), typed("pcs", "resource", "cleanup", failed)]),
    )


def timeout(resource: str, operation: Element, seconds: int) -> Change:
    """Give an operation of a resource a longer timeout."""
    id_, task, value = operation.id, operation.get("name") or "", f"{seconds}s"
    line = typed("cibadmin", "--modify", "--xml-text", one_line(Element("op", {"id": id_, "timeout": value})))

    def edit(cib: Cib) -> Cib:
        found = cib.by_id(id_)
        return cib if found is None else cib.edit(found, found.with_attributes({"timeout": value}))

    interval = operation.get("interval") or "0"
    return Change(
        "timeout",
        line,
        line,
        edit,
        {"resource": resource, "operation": task, "value": value},
        pcs=typed("pcs", "resource", "update", resource, "op", task, f"interval={interval}", f"timeout={value}"),
    )

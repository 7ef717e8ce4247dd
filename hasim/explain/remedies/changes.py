"""The individual changes of a remedy, each with a description, command lines and a CIB edit."""

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import partial
from shlex import quote

from hasim.core import moves
from hasim.core.cib import Cib, Element, write_xml_line
from hasim.core.cib.dialect import infer_dialect
from hasim.core.cib.duration import parse_duration
from hasim.core.cib.edits.nvpairs import find_pairs
from hasim.core.cib.score import INFINITY, parse_score
from hasim.core.configuration import remove_constraints
from hasim.explain.remedies import cib_edits
from hasim.explain.scheduling.what_if import CibEdit, compose_edits, keep_cib
from hasim.i18n import has_message, translate
from hasim.simulator.tools.equivalents.pcs_limits import adapt_pcs_line
from hasim.simulator.tools.equivalents.verbs import CRM, LOW, PCS, get_verb

CLEANUPS = ("cleanup", "repair", "install")
"""The categories of the changes that deal with a recorded failure."""
OVERRIDES = frozenset({"remove-constraint", "health", "capacity", "clone-max", "property"})
"""The categories of the changes that give up something that an administrator has configured."""
DESTRUCTIVE = frozenset({"confirm-off", "power-off", "join.packaged", "join.sbd-header", "ticket"})
"""The changes that cut the power, erase something, or can corrupt data."""
PHYSICAL = frozenset({"power-on", "power-off", "reconnect"})
"""The changes to hardware, which have no command.

Their fields may name a session's "call", a menu's "label", and what is "clicked" to open that menu if not the node.
"""


@dataclass(frozen=True, slots=True)
class RemedyChange:
    """One step of a remedy.

    Attributes
    ----------
    key : str
        The kind of change, such as "cleanup" or "move". Its message is ``fix.<key>``.
    crm, pcs, low : str
        Equivalent command lines for crmsh, pcs, and the low-level tools; empty for a manual repair.
    edit : callable
        Applies the change to a `Cib` and returns the result.
    fields : mapping of str to str
        Values for the message.
    node : str
        The node on which the command must run; empty for any.
    """

    key: str
    crm: str
    low: str
    edit: CibEdit = field(repr=False, compare=False)
    fields: Mapping[str, str] = field(default_factory=dict, hash=False)
    node: str = ""
    pcs: str = ""

    def describe(self, lang: str = "en", tools: str = "") -> str:
        """Describe the change.

        Parameters
        ----------
        lang : str, default "en"
            Language of the text.
        tools : {"crm", "pcs"}, optional
            The tool whose commands the text may name.

        Returns
        -------
        str
            A sentence without a final period.
        """
        key = f"fix.{self.key}.{tools}"
        if not has_message(key):
            key = f"fix.{self.key}"
        ids = self.fields.get("id", "").split()  # Their number selects the plural form.
        return translate(key, lang, count=len(ids) or 1, **self.fields)

    def get_command(self, tools: str) -> str:
        """Return the command line for one of the tools.

        Parameters
        ----------
        tools : {"crm", "pcs"}
            The tool.

        Returns
        -------
        str
        """
        return self.pcs if tools == PCS else self.crm

    def without_commands(self) -> RemedyChange:
        """Return a copy that is only described.

        Returns
        -------
        RemedyChange
        """
        return replace(self, crm="", pcs="", low="")

    @property
    def is_manual(self) -> bool:
        """Whether the change needs more than a command or the power switch."""
        if self.key == "stop-manually":  # Its command only refreshes the status afterward.
            return True
        return not self.crm and self.key != "power-on"

    @property
    def category(self) -> str:
        """The key without its variant, such as "timeout" for "timeout.default"."""
        return self.key.partition(".")[0]

    @property
    def adds_requirement(self) -> bool:
        """Whether the change tells the cluster what a resource needs on its node: another one, or connectivity."""
        return self.category == "colocate" or self.key == "prevent.ping"

    @property
    def target(self) -> tuple[str, ...]:
        """What the change acts on. It is equal for a cleanup and the repairs that may replace it."""
        if self.category in CLEANUPS and "resource" in self.fields:
            return "failure", self.fields["resource"]
        return self.key, *self.fields.values()


def list_started_nodes(changes: Iterable[RemedyChange]) -> list[str]:
    """Return the nodes that the changes power on, or on which they start the cluster services."""
    return [change.fields["node"] for change in changes if change.key in ("start-node", "power-on")]


def combine_edits(changes: Iterable[RemedyChange]) -> CibEdit:
    """Return an edit that applies these changes in order."""
    return compose_edits(*(change.edit for change in changes))


def adapt_changes(changes: Iterable[RemedyChange], cib: Cib) -> tuple[RemedyChange, ...]:
    """Adapt the pcs commands of the changes to this CIB. What its pcs cannot express gets the low-level command."""
    return tuple(replace(change, pcs=adapt_pcs_line(change.pcs, cib) or change.low) for change in changes)


def _build(key: str, verb: str, edit: CibEdit, fields: Mapping[str, str], **arguments: str) -> RemedyChange:
    """Build a change from the verb table. The message fields also serve as arguments of the command."""
    crm, pcs, low = (get_verb(verb).format(tools, {**fields, **arguments}) for tools in (CRM, PCS, LOW))
    return RemedyChange(key, crm, low, edit, fields, pcs=pcs)


def remove_constraint(constraint: Element) -> RemedyChange:
    """Remove a constraint."""
    key = "remove-cli-constraint" if moves.is_from_move(constraint.id) else "remove-constraint"
    fields = {"id": constraint.id}
    edit = partial(cib_edits.remove_element, id=constraint.id)
    return _build(key, "remedy.delete-constraint", edit, fields, xml=write_xml_line(Element(constraint.tag, fields)))


def is_written_rule(constraint: Element) -> bool:
    """Return whether a constraint has a rule, other than the one that gives a move or ban its lifetime."""
    return constraint.first("rule") is not None and not moves.is_from_move(constraint.id)


def unmove(constraint: Element, cib: Cib) -> RemedyChange:
    """Remove a constraint. If a move or ban created it, remove all such constraints of the resource."""
    resource = constraint.get("rsc") or ""
    ids = moves.list_clearable(cib, resource)
    if constraint.id not in ids:
        return remove_constraint(constraint)
    return replace(clear_moves(resource, cib), key="remove-cli-constraint", fields={"id": ", ".join(ids)})


def clear_moves(resource: str, cib: Cib) -> RemedyChange:
    """Remove the constraints that moves and bans of a resource will have created by then."""

    def edit(cib: Cib) -> Cib:
        return remove_constraints(cib, moves.list_clearable(cib, resource))

    change = _build("clear", "resource.clear", edit, {"resource": resource}, target=resource)
    # Older releases of crmsh have only unmove, which newer ones call deprecated.
    return replace(change, crm=get_verb("resource.clear").format(CRM, {"target": resource}, infer_dialect(cib)))


def allow_node(cib: Cib, resource: str, node: str) -> RemedyChange:
    """Add a location constraint with a score of 0, which allows a resource on a node of an opt-in cluster."""
    element = cib_edits.build_location(cib_edits.find_free_id(cib, f"{resource}-on-{node}"), resource, node, "0")
    edit = partial(cib_edits.put_constraint, constraint=element)
    fields = {"resource": resource, "node": node, "score": "0"}
    # The command templates of crm, pcs and the low-level tools each take the constraint in a different form.
    arguments = {"id": element.id, "pair": f"{node}=0", "xml": write_xml_line(element)}
    return _build("allow", "remedy.location", edit, fields, target=resource, **arguments)


def move(resource: str, node: str, away_from: str = "") -> RemedyChange:
    """Move a resource, and wait for it. With `away_from`, also ban it from that node, as ``--force`` does."""
    edit = partial(moves.add_move, resource=resource, node=node, away_from=[away_from] if away_from else [])
    key, verb = ("move-force", "remedy.force") if away_from else ("move", "remedy.move")
    return _build(key, verb, edit, {"resource": resource, "node": node, "other": away_from}, target=resource)


def wait_for_move(resource: str, node: str) -> RemedyChange:
    """Wait until the cluster has carried out a move that was requested earlier."""
    return _build("wait", "remedy.wait", keep_cib, {"resource": resource, "node": node})


_META_KEYS = {
    "target-role": "start.role",
    "is-managed": "manage",
    "notify": "option.notify",
    "maintenance": "end-maintenance",
    "migration-threshold": "prevent.on-fail",
    "resource-stickiness": "prevent.stickiness",
    "clone-max": "clone-max",
    "promoted-max": "promoted-max",
    "promoted-node-max": "promoted-max",
    "clone-node-max": "clone-node-max",
    "failure-timeout": "prevent.failure-timeout",
    "interleave": "prevent.interleave",
}


def set_meta_attribute(resource: str, name: str, value: str) -> RemedyChange:
    """Set a resource's meta-attribute."""
    edit = partial(cib_edits.set_meta_attribute, resource=resource, name=name, value=value)
    fields = {"resource": resource, "name": name, "value": value}
    return _build(_META_KEYS[name], "remedy.meta", edit, fields, target=resource)


_RESET_KEYS = {("target-role", "Started"): "start", ("is-managed", "true"): "manage"}
"""The default values that the tools have a command to restore."""


def restore_meta_attribute(cib: Cib, resource: str, name: str, value: str) -> RemedyChange:
    """Give a meta-attribute a value. If deleting the resource's own has that effect, use the tools' command for it."""
    key = _RESET_KEYS.get((name, value))
    own = cib_edits.find_meta_pairs(cib, resource, name)
    if not key or not own or find_pairs(cib.rsc_defaults, "meta_attributes", name):
        return set_meta_attribute(resource, name, value)
    verb = f"remedy.{key}" if cib.by_id(resource) in cib.resources.children else f"remedy.{key}-member"
    edit = partial(cib_edits.remove_element, id=own[0].pair.id)
    return _build(key, verb, edit, {"resource": resource}, target=resource)


def set_default(name: str, value: str) -> RemedyChange:
    """Set a meta-attribute in the resource defaults."""

    def edit(cib: Cib) -> Cib:
        cib = cib.with_section(cib.rsc_defaults)  # The section is optional.
        return cib_edits.set_nvpair(cib, cib.rsc_defaults, "meta_attributes", name, value, "rsc-options")

    return _build("default", "remedy.rsc_defaults", edit, {"name": name, "value": value}, pair=f"{name}={value}")


def set_property(name: str, value: str) -> RemedyChange:
    """Set a cluster property."""
    edit = partial(cib_edits.set_property, name=name, value=value)
    return _build("property", "remedy.property", edit, {"name": name, "value": value})


def end_standby(node: str) -> RemedyChange:
    """Take a node out of standby."""
    return _build("online", "remedy.online", partial(_enable_node, node, "standby"), {"node": node}, target=node)


def end_maintenance(node: str) -> RemedyChange:
    """Take a node out of maintenance mode."""
    return _build("ready", "remedy.ready", partial(_enable_node, node, "maintenance"), {"node": node}, target=node)


def _enable_node(node: str, attribute: str, cib: Cib) -> Cib:
    return cib_edits.add_expected_attributes(cib_edits.remove_node_attribute(cib, node, attribute), node)


def start_node(node: str) -> RemedyChange:
    """Start the cluster software on a node."""
    edit = partial(cib_edits.mark_online, node=node)
    return replace(_build("start-node", "node.cluster-start", edit, {"node": node}), node=node)


def disable_at_boot(node: str) -> RemedyChange:
    """Keep the cluster software on a node from starting at boot."""
    return replace(_build("disable-at-boot", "remedy.disable-at-boot", keep_cib, {"node": node}), node=node)


def enable_at_boot(node: str) -> RemedyChange:
    """Start the cluster software on a node at boot."""
    return replace(_build("prevent.boot", "remedy.enable-at-boot", keep_cib, {"node": node}), node=node)


def disable_unit(node: str, unit: str) -> RemedyChange:
    """Keep systemd on a node from starting a unit at boot."""
    return advise("prevent.unit", {"node": node, "name": unit}, keep_cib, f"systemctl disable {quote(unit)}")


def power_on(node: str) -> RemedyChange:
    """Power on a node. This change has no command line."""
    fields = {"node": node, "label": "board.power_on", "call": f'power("{node}", on=True)'}
    return advise("power-on", fields, partial(cib_edits.mark_online, node=node))


def advise(key: str, fields: Mapping[str, str], edit: CibEdit, command: str = "") -> RemedyChange:
    """Return a repair outside the cluster configuration. The command, if any, runs on the node that `fields` names."""
    node = fields["node"] if command else ""
    return RemedyChange(key, crm=command, low=command, edit=edit, fields=fields, node=node, pcs=command)


def clean_up(resource: str, node: str, active: Mapping[str, bool], failed: tuple[Element, ...]) -> RemedyChange:
    """Clear the failures of a resource, and of the rest of its group or clone, on a node."""
    edit = partial(cib_edits.clear_failures, node=node, active=active, failed=failed)
    return _build("cleanup", "resource.cleanup", edit, {"resource": resource, "node": node}, target=resource)


def clean_up_everywhere(resource: str) -> RemedyChange:
    """Clear the failures of a resource on all nodes. Only a trial can test this change, so it has no edit."""
    return _build("cleanup.all", "resource.cleanup", keep_cib, {"resource": resource}, target=resource, node="")


def stop_manually(resource: str, node: str, histories: frozenset[str]) -> RemedyChange:
    """Stop a multiple-active resource on one node outside the cluster, then refresh its `histories` there."""
    edit = partial(cib_edits.remove_history, node=node, names=histories)
    return _build("stop-manually", "resource.refresh", edit, {"resource": resource, "node": node}, target=resource)


def set_node_attribute(node: str, name: str, value: str, key: str = "attribute") -> RemedyChange:
    """Set a node's permanent attribute."""
    fields = {"node": node, "name": name, "value": value}
    edit = partial(cib_edits.set_node_attribute, node=node, name=name, value=value)
    return _build(key, "remedy.attribute", edit, fields, target=node, pair=f"{name}={value}")


def set_transient_attribute(node: str, name: str, value: str) -> RemedyChange:
    """Set a node attribute that lasts until the node leaves the cluster, and overrides a permanent one."""
    command = f"crm_attribute --node {quote(node)} --name {quote(name)} --update {quote(value)} --lifetime reboot"
    edit = partial(cib_edits.override_node_attribute, node=node, name=name, value=value)
    return RemedyChange("attribute", command, command, edit, {"node": node, "name": name, "value": value}, pcs=command)


def set_capacity(node: str, name: str, value: str) -> RemedyChange:
    """Set a node's utilization attribute."""
    fields = {"node": node, "name": name, "value": value}
    edit = partial(cib_edits.set_node_attribute, tag="utilization", node=node, name=name, value=value)
    return _build("capacity", "remedy.utilization", edit, fields, target=node, pair=f"{name}={value}")


def grant_ticket(name: str) -> RemedyChange:
    """Grant a ticket to this site."""
    state = Element("ticket_state", {"id": name, "granted": "true", "standby": "false"})
    edit = partial(cib_edits.grant_ticket, ticket=name)
    xml = write_xml_line(Element("tickets", {}, (state,)))
    return _build("ticket", "remedy.grant-ticket", edit, {"ticket": name}, xml=xml)


def add_fence_device(cib: Cib) -> RemedyChange:
    """Add a fence device for all nodes, with placeholders for its address and login."""
    names = " ".join(node.get("uname") or node.id for node in cib.nodes.all("node"))
    edit = partial(cib_edits.add_fence_device, id="fence-nodes", agent="fence_ipmilan")
    hosts = f"pcmk_host_list={names}"
    return _build("fence-device", "remedy.add-device", edit, {}, target="fence-nodes", pair=hosts)


def confirm_fencing(node: str) -> RemedyChange:
    """Confirm that a node is off, after checking it manually."""
    edit = partial(cib_edits.mark_fenced, node=node)
    return _build("confirm-off", "remedy.clearstate", edit, {"node": node}, target=node)


def fence_again(node: str) -> RemedyChange:
    """Request the fencing of a node, which the cluster stops doing after ``stonith-max-attempts`` failures."""
    command = f"stonith_admin --reboot {quote(node)}"
    edit = partial(cib_edits.mark_fenced, node=node)
    return RemedyChange("fence-again", command, command, edit, {"node": node}, pcs=f"pcs stonith fence {quote(node)}")


def power_off(node: str) -> RemedyChange:
    """Power off a node that cannot be fenced. There is no command, so that nobody confirms the fencing too early."""
    fields = {"node": node, "label": "board.power_off", "call": f'power("{node}", on=False)'}
    return advise("power-off", fields, partial(cib_edits.mark_fenced, node=node))


def add_fence_target(cib: Cib, device: str, node: str) -> RemedyChange | None:
    """Add a node to a fence device's host list or host map, or return None if the device has neither.

    A new map entry reuses the plug of the node's short name: for node1.example.com, the map "node1:1;node2:2" gains
    "node1.example.com:1". Without such an entry, the user has to replace the placeholder PLUG.
    """
    element = cib.by_id(device)
    if element is None:
        return None
    pairs = {pair.get("name"): pair.get("value") for pair in element.walk()}
    host_map = pairs.get("pcmk_host_map")
    host_list = pairs.get("pcmk_host_list")
    if host_map:
        entries = host_map.replace(";", " ").split()
        plugs = dict(entry.split(":", 1) for entry in entries if ":" in entry)
        short_name, _, _ = node.partition(".")
        plug = plugs.get(short_name, "PLUG")
        name = "pcmk_host_map"
        value = f"{host_map.rstrip(';')};{node}:{plug}"
    elif host_list:
        name = "pcmk_host_list"
        value = f"{host_list} {node}"
    else:
        return None

    def edit(cib: Cib) -> Cib:
        cib = cib_edits.set_nvpair(cib, element, "instance_attributes", name, value, f"{device}-instance_attributes")
        # Assume that the fencing then succeeds.
        return cib_edits.mark_fenced(cib, node)

    fields = {"resource": device, "node": node, "name": name}
    return _build(
        "add-fence-target", "remedy.device-parameter", edit, fields, target=device, value=value, pair=f"{name}={value}"
    )


def repair(cleanup: RemedyChange, result: str) -> RemedyChange:
    """Return a change that asks for a manual repair before the cleanup."""
    return replace(cleanup, key="repair", fields={**cleanup.fields, "result": result})


def add_colocation(cib: Cib, resource: str, other: str, *, promoted: bool = False) -> RemedyChange:
    """Add a mandatory colocation of `resource` with `other`, or with its promoted instance."""
    id_ = cib_edits.find_free_id(cib, f"{resource}-with-{other}")
    role = _name_promoted_role(cib)
    attributes = {"id": id_, "rsc": resource, "with-rsc": other, "score": "INFINITY"}
    if promoted:
        attributes["with-rsc-role"] = role
    element = Element("rsc_colocation", attributes)
    edit = partial(cib_edits.put_constraint, constraint=element)
    fields = {"resource": resource, "other": other}
    if promoted:
        key = "colocate.promoted"
        verb = "colocation-promoted"
    else:
        key = "colocate.only"
        verb = "colocation"
    return _build(key, f"remedy.{verb}", edit, fields, target=resource, id=id_, role=role, xml=write_xml_line(element))


def _name_promoted_role(cib: Cib) -> str:
    return "Master" if infer_dialect(cib).has_master_role_names else "Promoted"


def replace_colocation(cib: Cib, constraint: Element, resource: str, other: str) -> RemedyChange:
    """Replace a constraint with a mandatory colocation of `resource` with `other`."""
    steps = [remove_constraint(constraint), add_colocation(cib, resource, other)]
    return _join_steps("colocate.instead", steps, {"id": constraint.id, "resource": resource, "other": other})


def _join_steps(key: str, steps: list[RemedyChange], fields: Mapping[str, str]) -> RemedyChange:
    """Return one change that runs the commands and applies the edits of several steps in order."""
    crm = " && ".join(step.crm for step in steps)
    pcs = " && ".join(step.pcs for step in steps)
    low = " && ".join(step.low for step in steps)
    return RemedyChange(key, crm, low, combine_edits(steps), fields, pcs=pcs)


def add_to_group(resource: str, group: str) -> RemedyChange:
    """Append a primitive that is in no group to an existing group."""
    crm = f"crm configure modgroup {group} add {resource}"
    pcs = f"pcs resource group add {group} {resource}"
    edit = partial(cib_edits.move_element, id=resource, parent=group)
    return RemedyChange("colocate.group", crm, crm, edit, {"resource": resource, "group": group}, pcs=pcs)


def move_before(group: str, resource: str, other: str) -> RemedyChange:
    """Move a member of a group in front of another. Only a trial can test this change, so it has no edit."""
    fields = {"group": group, "resource": resource, "other": other}
    return _build("colocate.reorder", "remedy.reorder", keep_cib, fields, target=group)


def make_promotable(cib: Cib, resource: str, clone: str) -> RemedyChange:
    """Run a primitive as a promotable clone with notifications. `clone` is its present clone, or ""."""
    fields = {"resource": resource}
    if clone:
        names = ("promotable", "notify")
        steps = [_build("option", "remedy.meta", keep_cib, {}, target=clone, name=name, value="true") for name in names]
        return _join_steps("option.promotable", steps, fields)
    # Older releases call a promotable clone a master resource.
    verb = "remedy.master" if infer_dialect(cib).has_master_role_names else "remedy.promotable"
    id_ = cib_edits.find_free_id(cib, f"{resource}-clone")
    return _build("option.promotable", verb, keep_cib, fields, target=resource, id=id_)


def add_dependency(
    cib: Cib, resource: str, other: str, missing: Collection[str], failed: str, cleanup: CibEdit
) -> RemedyChange:
    """Add the `missing` constraints that make `resource` depend on `other`, then clean up the resource `failed`.

    `missing` holds "rsc_colocation", "rsc_order" or both. `cleanup` is the edit that clears the failures in a CIB.
    """
    constraints = {
        "colocation": (f"{resource}-with-{other}", {"rsc": resource, "with-rsc": other, "score": "INFINITY"}),
        "order": (f"{other}-then-{resource}", {"first": other, "then": resource, "kind": "Mandatory"}),
    }
    fields = {"resource": resource, "other": other, "failed": failed}
    steps = []
    for kind, (name, attributes) in constraints.items():
        if f"rsc_{kind}" in missing:
            element = Element(f"rsc_{kind}", {"id": cib_edits.find_free_id(cib, name), **attributes})
            edit = partial(cib_edits.put_constraint, constraint=element)
            xml = write_xml_line(element)
            steps.append(_build("colocate", f"remedy.{kind}", edit, fields, target=resource, id=element.id, xml=xml))
    steps.append(_build("colocate", "resource.cleanup", cleanup, fields, target=failed))
    return _join_steps("colocate", steps, fields)


def extend_timeout(resource: str, operation: Element, seconds: int) -> RemedyChange:
    """Set the timeout of an operation."""
    value = f"{seconds}s"
    interval = operation.get("interval") or "0"

    def edit(cib: Cib) -> Cib:
        element = cib.by_id(operation.id)
        return cib if element is None else cib.edit(element, element.with_attributes({"timeout": value}))

    fields = {"resource": resource, "operation": operation.get("name") or "", "value": value}
    xml = write_xml_line(Element("op", {"id": operation.id, "timeout": value}))
    return _build("timeout", "remedy.timeout", edit, fields, target=resource, interval=interval, xml=xml)


def add_timeout(cib: Cib, resource: str, operation: str, seconds: int) -> RemedyChange:
    """Add an operation that only sets a timeout. Only a trial can test this change, so it has no edit."""
    value = f"{seconds}s"
    id_ = cib_edits.find_free_id(cib, f"{resource}-{operation}-0")
    element = Element("op", {"id": id_, "name": operation, "interval": "0", "timeout": value})
    operations = Element("operations", {}, (element,))
    xml = write_xml_line(Element("primitive", {"id": resource}, (operations,)))
    fields = {"resource": resource, "operation": operation, "value": value}
    return _build("timeout", "remedy.add-timeout", keep_cib, fields, target=resource, xml=xml)


def extend_default_timeout(seconds: int) -> RemedyChange:
    """Set the timeout in the operation defaults. Only a trial can test this change, so it has no edit."""
    value = f"{seconds}s"
    crm = f"crm configure op_defaults timeout={value}"
    pcs = f"pcs resource op defaults update timeout={value}"
    low = f"crm_attribute --type op_defaults --name timeout --update {value}"
    return RemedyChange("timeout.default", crm, low, keep_cib, {"value": value}, pcs=pcs)


def add_monitor(cib: Cib, resource: str, *, promoted: bool) -> RemedyChange:
    """Add a frequent monitor. Pacemaker needs a distinct interval for each role."""
    primitive = cib.by_id(resource)
    elements = primitive.walk() if primitive is not None else ()
    used_intervals_ms = {parse_duration(element.get("interval")) for element in elements if element.tag == "op"}
    seconds = 10
    while seconds * 1000 in used_intervals_ms:
        seconds += 1
    role = _name_promoted_role(cib) if promoted else ""
    arguments = {"target": resource, "interval": f"{seconds}s", "role": role}
    return _build("prevent.monitor", "remedy.monitor", keep_cib, {"resource": resource}, **arguments)


def add_ping(gateway: str, services: Sequence[str]) -> RemedyChange:
    """Keep top-level resources off the nodes that cannot ping the gateway."""
    steps = [_build("prevent.ping", "remedy.ping", keep_cib, {}, host=gateway)]
    steps += [_build("prevent.ping", "remedy.ping-rule", keep_cib, {}, target=name) for name in services]
    return _join_steps("prevent.ping", steps, {})


def delay_fencing(device: str, name: str, value: str) -> RemedyChange:
    """Set a parameter that delays a fence device."""
    fields = {"resource": device, "name": name, "value": value}
    return _build("prevent.race", "remedy.device-parameter", keep_cib, fields, target=device, pair=f"{name}={value}")


def restart_on_failure(resource: str, monitor: Element, threshold: int) -> RemedyChange:
    """Set ``on-fail`` of a monitor operation to its default, and the resource's ``migration-threshold``."""

    def edit(cib: Cib) -> Cib:
        element = cib.by_id(monitor.id)
        return cib if element is None else cib.edit(element, element.with_attributes({"on-fail": "restart"}))

    fields = {"resource": resource, "value": monitor.get("on-fail") or "", "limit": str(threshold)}
    xml = write_xml_line(Element("op", {"id": monitor.id, "on-fail": "restart"}))
    limit = set_meta_attribute(resource, "migration-threshold", str(threshold))
    restart = _build("prevent.on-fail", "remedy.modify", edit, fields, xml=xml)
    return _join_steps("prevent.on-fail", [limit, restart], fields)


UNSAFE_PROPERTIES = {
    ("stonith-enabled", "false"): "data",
    ("fencing-enabled", "false"): "data",
    ("no-quorum-policy", "ignore"): "data",
    ("node-health-strategy", "none"): "protection",
    ("symmetric-cluster", "true"): "protection",
    ("placement-strategy", "default"): "protection",
    ("shutdown-lock", "false"): "protection",
}
"""The risk of each value of a cluster property that disables a safeguard."""


def assess_risk(cib: Cib, changes: Iterable[RemedyChange]) -> str:
    """Return "data" or "protection" if the changes disable a safeguard, otherwise "". The message is ``risk.<key>``."""
    risks = {_assess_change_risk(cib, change) for change in changes}
    if "data" in risks:  # The more serious risk wins.
        return "data"
    return "protection" if "protection" in risks else ""


def _assess_change_risk(cib: Cib, change: RemedyChange) -> str:
    """Return the risk of setting an unsafe property or of removing a protective constraint, or ""."""
    if change.key == "property":
        return UNSAFE_PROPERTIES.get((change.fields["name"], change.fields["value"]), "")
    if change.key != "remove-constraint":
        return ""
    constraint = next((child for child in cib.constraints.children if child.id == change.fields["id"]), None)
    if constraint is None or not _is_protective(constraint):
        return ""
    return "data" if constraint.tag == "rsc_ticket" else "protection"


def assess_command_risk(command: str) -> str:
    """Return the risk of a command line that sets an unsafe cluster property, or ""."""
    words = command.lower().split()
    for (name, value), risk in UNSAFE_PROPERTIES.items():
        if f"{name}={value}" in words:
            return risk
    return ""


def _is_protective(constraint: Element) -> bool:
    """Return whether a constraint is a location constraint, or is mandatory."""
    if constraint.tag == "rsc_colocation":
        return abs(parse_score(constraint.get("score"))) >= INFINITY
    return constraint.tag in ("rsc_location", "rsc_order", "rsc_ticket")

"""The crm or pcs commands that recreate a CIB, with variables for addresses and credentials."""

import re
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from typing import Final

from hasim.core.cib import Cib, Dialect, Element
from hasim.core.cib.edits.nvpairs import build_set
from hasim.core.cib.secrets import find_secrets, is_secret
from hasim.core.moves import is_from_move
from hasim.core.scheduler import schedule
from hasim.core.settings import write_settings
from hasim.explain.remedies.cib_edits import mark_online
from hasim.export.script.writer import ScriptWriter, refer_to
from hasim.simulator.linux.network.hosts_file import is_address
from hasim.simulator.tools.equivalents import CommandLanguage, translate_change

_SITE_PARAMETERS: Final = ("cidr_netmask", "ip", "ipaddr", "login", "nic", "username")
"""The parameters that depend on the learner's network or hardware, whatever their values."""
_AUTOMATIC_PROPERTIES: Final = (
    "cluster-infrastructure",
    "cluster-name",
    "dc-version",
    "have-watchdog",
    "last-lrm-refresh",
)
_TEMPORARY_SETTINGS: Final = ("maintenance", "maintenance-mode", "standby")
_VIRSH_DELAY: Final = "10s"


@dataclass(slots=True)
class ConfigurationPart:
    """Commands, the variables that they use, the names of those that hold secrets, and the new primitives' IDs."""

    commands: list[str] = field(default_factory=list)
    variables: dict[str, str] = field(default_factory=dict)
    secrets: list[str] = field(default_factory=list)
    primitives: list[str] = field(default_factory=list)


class ConfigurationChanges:
    """The commands that turn a new cluster's CIB into a given one.

    They edit the file that the variables ``DRAFT`` and ``CIB_file`` name.

    Attributes
    ----------
    exported : Cib
        The given CIB without temporary constraints and settings.
    services : ConfigurationPart
        Everything except the fence devices.
    devices : ConfigurationPart
        The fence devices, with their constraints and fencing levels.
    virsh : ConfigurationPart
        A fence_virsh device, which can replace `devices`.
    properties : ConfigurationPart
        The cluster properties.
    """

    def __init__(self, cib: Cib, nodes: tuple[str, ...], tools: str, dialect: Dialect, writer: ScriptWriter) -> None:
        self._tools, self._dialect, self._writer = CommandLanguage(tools), dialect, writer
        self.services, self.devices = ConfigurationPart(), ConfigurationPart()
        self._names = set(writer.values)
        cib = _edit(cib, self._drop_leftover)
        self.exported = cib
        for primitive in [each for each in cib.resources.walk() if each.tag == "primitive"]:
            part = self.devices if primitive.get("class") == "stonith" else self.services
            part.primitives.append(primitive.id)
            cib = cib.edit(primitive, self._insert_variables(primitive, part))
        nodes_section = cib.nodes.with_children(node.with_children(()) for node in cib.nodes.children)
        empty = Cib.empty().with_section(nodes_section)
        without_properties = cib.with_section(empty.crm_config)
        services, devices = self._split_fencing(without_properties, empty)
        self.services.commands = self._translate(empty, services)
        self.devices.commands = self._translate(empty, devices)
        self.properties = ConfigurationPart(self._translate(without_properties, cib))
        device = _build_virsh_device(nodes, cib)
        self.virsh = ConfigurationPart(self._translate(empty, empty.with_section(empty.resources.with_child(device))))
        self.virsh.primitives.append(device.id)

    def _split_fencing(self, cib: Cib, empty: Cib) -> tuple[Cib, Cib]:
        """Return a CIB without the fence devices, and one with only the devices and what refers to them."""
        resources = _list_fence_resources(cib)
        ids = {each.id for resource in resources for each in resource.walk()} - {""}
        related = [
            each for each in (*cib.constraints.children, *cib.section("tags").children) if _list_references(each) & ids
        ]
        constraints = [each for each in related if each.tag != "tag" and _list_references(each) <= ids]
        for element in related:
            if element not in constraints:
                self._writer.omit("mixed", element.id)
        topology = cib.configuration.all("fencing-topology")
        devices = empty
        for section in (
            empty.resources.with_children(resources),
            empty.constraints.with_children(constraints),
            *topology,
        ):
            devices = devices.with_section(section)
        return _edit(cib, lambda element, _: element in (*resources, *related, *topology)), devices

    def _drop_leftover(self, element: Element, parent: Element) -> bool:
        """Return whether an element belongs to the old cluster's history rather than to its design."""
        name = element.get("name") or ""
        if element.tag == "rsc_location" and is_from_move(element.id):
            self._writer.omit("temporary", element.id)
            return True
        if element.tag != "nvpair" or (parent.tag != "cluster_property_set" and not parent.id.startswith("nodes-")):
            return False
        if name in _TEMPORARY_SETTINGS and element.get("value") not in ("off", "false"):
            self._writer.omit("temporary", f"{name}={element.get('value')}")
        return name in (*_AUTOMATIC_PROPERTIES, *_TEMPORARY_SETTINGS)

    def _insert_variables(self, primitive: Element, part: ConfigurationPart) -> Element:
        """Replace the site-specific and secret parameters of a primitive by variables."""

        def replace_value(pair: Element) -> Element:
            name, value = pair.get("name") or "", pair.get("value") or ""
            has_secret = is_secret(name) or bool(find_secrets(value))
            if pair.tag != "nvpair" or not (has_secret or name in _SITE_PARAMETERS or is_address(value)):
                return pair
            variable = re.sub(r"[^A-Z0-9]|^(?=\d)", "_", f"{primitive.id}_{name}".upper())
            while variable in self._names:
                variable += "_"
            self._names.add(variable)
            if has_secret:
                part.secrets.append(variable)
            else:
                part.variables[variable] = value
            return pair.with_attributes({"value": refer_to(variable)})

        return primitive.with_children(
            child.with_children(map(replace_value, child.children)) if child.tag == "instance_attributes" else child
            for child in primitive.children
        )

    def _translate(self, before: Cib, after: Cib) -> list[str]:
        lines = [command.line for command in translate_change(before, after, self._dialect)[self._tools]]
        if self._tools is CommandLanguage.PCS:  # pcs names an operation by itself, unless something else refers to it.
            referenced = {element.get("id-ref") for element in after.configuration.walk()}
            for operation in (
                each for each in after.resources.walk() if each.tag == "op" and each.id not in referenced
            ):
                lines = [re.sub(rf" id={re.escape(operation.id)}(?!\S)", "", line) for line in lines]
            lines = [re.sub(r"^pcs ", f"pcs -f {refer_to('DRAFT')} ", line) for line in lines]  # It ignores CIB_file.
        return [self._writer.format_command(line) for line in lines]


def find_idle_primitives(cib: Cib, now: int) -> set[str]:
    """Return the primitives that a new, healthy cluster would not start, such as disabled ones and their dependents."""
    cib = cib.with_section(Element("status"))
    for node in cib.nodes.all("node"):
        cib = mark_online(cib, node.get("uname") or node.id)
    # The script can add a fence device that the project lacks.
    decision = schedule(write_settings(cib, {"fencing": False}, None), now)
    actions = decision.graph.list_executable_actions()
    started = {each.primitive.id.partition(":")[0] for each in actions if each.primitive and each.operation == "start"}
    return {each.id for each in cib.resources.walk() if each.tag == "primitive"} - started


def _edit(cib: Cib, is_dropped: Callable[[Element, Element], bool]) -> Cib:
    """Remove the elements of the configuration for which ``is_dropped(element, parent)`` is true, and emptied sets."""

    def visit(parent: Element) -> Element:
        children = (visit(child) for child in parent.children if not is_dropped(child, parent))
        return parent.with_children(
            child for child in children if child.children or not child.tag.endswith(("_attributes", "_property_set"))
        )

    return cib.edit(cib.configuration, visit(cib.configuration))


def _list_fence_resources(cib: Cib) -> list[Element]:
    """Return the fence devices, or the groups and clones that hold nothing but fence devices."""

    def visit(parent: Element) -> Iterator[Element]:
        for child in parent.children:
            if {each.get("class") for each in child.walk() if each.tag == "primitive"} == {"stonith"}:
                yield child
            else:
                yield from visit(child)

    return list(visit(cib.resources))


def _list_references(element: Element) -> set[str]:
    """Return the IDs of the resources that a constraint or a tag refers to."""
    members = {each.id for each in element.walk() if each.tag in ("resource_ref", "obj_ref")}
    return members | {value for name in ("rsc", "with-rsc", "first", "then") if (value := element.get(name))}


def _build_virsh_device(nodes: tuple[str, ...], cib: Cib) -> Element:
    """Return a fence_virsh device with which the first node wins a fence race, unless priorities decide it."""
    name = "hypervisor" if cib.by_id("hypervisor") is None else "virsh-hypervisor"
    parameters = {
        "ip": refer_to("HYPERVISOR"),
        "username": "root",
        "identity_file": refer_to("FENCE_KEY"),
        "pcmk_host_map": ";".join(f"{node}:{refer_to(f'NODE{n}_DOMAIN')}" for n, node in enumerate(nodes, 1)),
        "pcmk_delay_base": ";".join(f"{node}:{_VIRSH_DELAY if node == nodes[0] else '0s'}" for node in nodes),
    }
    options = {element.get("name") for element in cib.configuration.walk() if element.get("value") != "0"}
    if options >= {"priority", "priority-fencing-delay"}:  # A fixed delay would be added to it, and could cancel it.
        del parameters["pcmk_delay_base"]
    attributes = build_set("instance_attributes", f"{name}-instance_attributes", parameters)
    monitor = Element("op", {"id": f"{name}-monitor-60s", "name": "monitor", "interval": "60s"})
    children = attributes, Element("operations", {}, (monitor,))
    return Element("primitive", {"id": name, "class": "stonith", "type": "fence_virsh"}, children)

"""What an administrator can change on a cluster and its machines, in a form that two states can be compared in."""

from collections.abc import Iterator, Sequence
from posixpath import basename, dirname
from typing import Final, Literal, NamedTuple

from hasim.core.cib import Cib, Element
from hasim.core.cib.value_parsing import parse_boolean
from hasim.core.moves import is_from_move
from hasim.course.goals.changes import normalize_element
from hasim.i18n import translate
from hasim.replay.history.config_effects import AUTOMATIC_PROPERTIES
from hasim.simulator.linux.filesystem import FileType
from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.network.firewall import read_permanent_settings
from hasim.simulator.linux.storage import drbd
from hasim.simulator.stack.agents.pgsql import DEFAULT_PGDATA
from hasim.simulator.stack.sbd.disk import CLEAR
from hasim.simulator.stack.status.cluster_status import get_current_cib
from hasim.simulator.stack.world import World

type SettingKind = Literal[
    "file", "data", "lock", "package", "boot", "mask", "firewall",
    "parameter", "meta", "operation", "option", "constraint", "resource",
    "switch", "resumed", "active", "module", "open", "slot", "replica", "power",
]  # fmt: skip
_TEMPORARY_KINDS: Final = {"switch", "resumed", "active", "module", "open", "slot", "replica", "power"}
_CLUSTER_KINDS: Final = {"parameter", "meta", "operation", "option", "constraint", "resource", "switch", "resumed"}
_SWITCHES: Final = {"standby": True, "maintenance": True, "maintenance-mode": True, "is-managed": False}
"""The Boolean options that take something out of service, each with the value that does."""
_UNIT_FOLDER: Final = "/etc/systemd/system/"
_MODULE_FOLDER: Final = "/etc/modules-load.d"
_FILE_FOLDERS: Final = ("/etc/", "/var/www/", "/var/lib/pgsql/")


class SiteSetting(NamedTuple):
    """One thing that can be changed. `place` is its node, or in the CIB its owner, if it has one."""

    kind: SettingKind
    name: str
    place: str = ""

    @property
    def is_lasting(self) -> bool:
        """Whether it is configuration or data, as opposed to a state such as standby or a running unit."""
        return self.kind not in _TEMPORARY_KINDS

    @property
    def is_local(self) -> bool:
        """Whether it belongs to one machine."""
        return self.kind not in _CLUSTER_KINDS

    @property
    def topic(self) -> str:
        """What it is about. The topic is the same on every node, and for a saved setting and its running form."""
        if self.kind in ("boot", "mask", "active"):
            return "pacemaker" if self.name == "corosync" else self.name
        if self.kind == "module" or dirname(self.name) == _MODULE_FOLDER:
            return _MODULE_FOLDER
        if self.kind in ("data", "lock"):
            return "database"
        if self.kind in ("switch", "resumed"):
            return f"{self.name} {self.place}" if self.name in ("standby", "target-role") else "maintenance"
        return self.name


class FileVersion(NamedTuple):
    """The value of a file."""

    text: str
    mode: int


type Settings = dict[SiteSetting, object]
"""The value of each setting. One that is absent, off, or at its default is left out."""


def name_setting(setting: SiteSetting, lang: str) -> str:
    """Return a phrase for a lasting setting in the CIB, such as "the parameter ip of vip"."""
    key = "property" if setting.kind == "option" and not setting.place else setting.kind
    return translate(f"repair.name.{key}", lang, name=setting.name, owner=setting.place)


def read_site_settings(world: World) -> Settings:
    """Return the settings of a cluster and its machines."""
    settings: Settings = {}
    cib = get_current_cib(world)
    if cib:
        settings.update(_read_cib(cib))
    shared = [f"{value}/" for (kind, name, _), value in settings.items() if (kind, name) == ("parameter", "directory")]
    for node in world.nodes:
        settings.update(_read_files(world.machines[node], shared))
        settings.update(_read_machine(world.machines[node]))
    for path, disk in world.disks.items():
        settings |= {SiteSetting("slot", path, slot.node): slot.message for slot in disk.slots if slot.message != CLEAR}
    return settings


def list_changed_settings(before: Settings, after: Settings) -> list[SiteSetting]:
    """List the settings whose values differ, without those that follow a package, a database, or a resource."""
    changed = [setting for setting in after | before if before.get(setting) != after.get(setting)]
    installing = {setting.place for setting in changed if setting.kind == "package"}
    replaced = [setting for setting in changed if setting.kind == "data"]
    power_changed = {setting.place for setting in changed if setting.kind == "power"}

    deleted = {setting.name for setting in changed if setting.kind == "resource" and setting not in after}

    def is_consequence(setting: SiteSetting) -> bool:
        if not setting.is_local:
            return setting.place in deleted
        if setting.kind in ("active", "module", "open", "replica"):
            return setting.place in power_changed
        if setting.kind != "file":
            return False
        if setting.place in installing and not (setting in before and setting in after):
            return True
        return any(setting.place == data.place and setting.name.startswith(data.name) for data in replaced)

    return [setting for setting in changed if not is_consequence(setting)]


def _read_files(machine: Machine, shared: Sequence[str]) -> Iterator[tuple[SiteSetting, object]]:
    """Yield the configuration files, the pages, and the state of PostgreSQL, except in the `shared` folders."""
    ignored = (*shared, "/etc/firewalld/", "/etc/lvm/backup/", "/etc/lvm/archive/")
    for path, entry in machine.files.entries.items():
        if not path.startswith(_FILE_FOLDERS) or path.startswith(ignored) or entry.kind is FileType.DIRECTORY:
            continue
        name = basename(path)
        if path.startswith(_UNIT_FOLDER) and entry.kind is FileType.LINK:
            if entry.target == "/dev/null":
                yield SiteSetting("mask", name.removesuffix(".service"), machine.name), True
            elif dirname(path).endswith((".wants", ".requires")):
                yield SiteSetting("boot", name.removesuffix(".service"), machine.name), True
        elif path == f"{DEFAULT_PGDATA}/PG_VERSION":  # Each copy of the data has its own.
            yield SiteSetting("data", dirname(path), machine.name), entry.mtime
        elif name == "PGSQL.lock":
            yield SiteSetting("lock", path, machine.name), True
        elif not path.startswith("/var/lib/") or (name.endswith(".conf") and dirname(path) == DEFAULT_PGDATA):
            yield SiteSetting("file", path, machine.name), FileVersion(entry.target or str(entry.content), entry.mode)


def _read_machine(machine: Machine) -> Iterator[tuple[SiteSetting, object]]:
    """Yield a machine's packages and firewall, and what runs on it."""
    node = machine.name
    yield from ((SiteSetting("package", name, node), True) for name in machine.packages)
    yield SiteSetting("firewall", "firewall", node), read_permanent_settings(machine.files)
    if not machine.on:
        return
    yield SiteSetting("power", "power", node), True
    yield from ((SiteSetting("module", name, node), True) for name in machine.modules)
    for unit in filter(machine.is_active, machine.units):
        yield SiteSetting("active", unit.removesuffix(".service"), node), True
    if machine.is_active("firewalld.service"):
        yield SiteSetting("open", "firewall", node), machine.zones
    for resource in drbd.list_resources(machine):
        if drbd.load(machine, resource).alone:
            yield SiteSetting("replica", resource, node), True


def _read_cib(cib: Cib) -> Iterator[tuple[SiteSetting, object]]:
    """Yield the options, resources, operations, and constraints of a configuration."""
    for section in (cib.crm_config, cib.rsc_defaults, cib.op_defaults):
        owner = "" if section.tag == "crm_config" else section.tag
        for pairs in section.children:
            yield from _read_pairs(pairs, "option", owner)
    for node in cib.nodes.children:
        for pairs in node.children:
            yield from _read_pairs(pairs, "option", node.get("uname") or node.id)
    for resource in cib.resources.walk():
        if resource.tag in ("primitive", "group", "clone", "master"):
            yield from _read_resource(resource)
    for constraint in cib.constraints.children:
        yield SiteSetting("constraint", constraint.id), normalize_element(constraint)


def _read_resource(resource: Element) -> Iterator[tuple[SiteSetting, object]]:
    members = [child.id for child in resource.children if child.tag in ("primitive", "group")]
    yield SiteSetting("resource", resource.id), (resource.get("type"), *members)
    for child in resource.children:
        if child.tag in ("instance_attributes", "meta_attributes"):
            yield from _read_pairs(child, "meta" if child.tag == "meta_attributes" else "parameter", resource.id)
        elif child.tag == "operations":
            for operation in child.children:
                task = " ".join(filter(None, (operation.get("name"), operation.get("role"))))
                for name, value in operation.attributes.items():
                    if name not in ("id", "name", "role"):
                        yield SiteSetting("operation", f"{task} {name}", resource.id), value


def _read_pairs(pairs: Element, kind: SettingKind, owner: str) -> Iterator[tuple[SiteSetting, object]]:
    for pair in pairs.all("nvpair"):
        name, value = pair.get("name") or "", pair.get("value") or ""
        if name == "target-role" and kind != "parameter":
            if value.lower() == "stopped":
                yield SiteSetting("switch", name, owner), "Stopped"
        elif name in _SWITCHES and kind != "parameter":
            if parse_boolean(value) is _SWITCHES[name]:
                yield SiteSetting("switch", name, owner), str(_SWITCHES[name]).lower()
            elif name != "standby":  # It shows that someone has tried to end a maintenance mode.
                yield SiteSetting("resumed", name, owner), True
        elif name not in AUTOMATIC_PROPERTIES and not name.endswith("-data-status"):  # The pgsql agent writes that.
            yield SiteSetting(kind, name, owner), value


def is_on_other_primitive(first: SiteSetting, second: SiteSetting, settings: Settings) -> bool:
    """Return whether two settings belong to different primitives, both of which exist in `settings`."""
    owners = (settings.get(SiteSetting("resource", setting.place)) for setting in (first, second))
    are_primitives = all(isinstance(owner, tuple) and owner[0] for owner in owners)  # Only a primitive has a type.
    return are_primitives and first.place != second.place


def is_same_kind_of_constraint(first: tuple[SiteSetting, object], second: tuple[SiteSetting, object]) -> bool:
    """Return whether two settings with their values are constraints of one type, and neither is from a move."""
    tags = set()
    for setting, value in (first, second):
        if setting.kind != "constraint" or is_from_move(setting.name) or not isinstance(value, tuple):
            return False
        tags.add(value[0])
    return len(tags) == 1

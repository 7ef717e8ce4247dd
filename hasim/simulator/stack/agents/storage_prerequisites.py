"""Storage prerequisites of stub agents: files require a mount, and a mount requires a device.

Only dependencies that are visible in the configuration count: a path below the directory of a Filesystem
resource, and a DRBD device or volume group that is a resource. Anything the cluster does not manage is assumed to
exist. The exit statuses match the real agents.
"""

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Final

from hasim.core.cib import Element
from hasim.core.cib.ids import ElementIdIndex
from hasim.core.cib.nvset import unpack_nvpairs
from hasim.core.cib.rule import RuleContext
from hasim.core.cib.value_parsing import is_true, parse_boolean
from hasim.simulator.linux.process import Process
from hasim.simulator.linux.storage.device_paths import get_mapper_path
from hasim.simulator.stack.agents import ActionResult, AgentCall, find_agent, is_running
from hasim.simulator.stack.agents.filesystem import fail_missing_device, fail_mount
from hasim.simulator.stack.agents.ocf import ERROR, NOT_CONFIGURED, NOT_INSTALLED
from hasim.simulator.stack.primitive_lookup import (
    index_ancestors,
    list_primitives_in,
    read_agent_names,
    read_parameters,
)
from hasim.simulator.stack.status.cluster_status import find_node_rules, read_node_parameters
from hasim.util.caching import cache_by_identity

PATH_PARAMETERS: Final = frozenset(
    {
        *("pgdata", "datadir", "config", "configfile", "conffile", "config_file", "config_dir", "confdir", "xmfile"),
        *("directory", "binfile", "workdir", "catalina_home", "catalina_base", "java_home", "jboss_home"),
    }
)
"""Path parameters that the agents check before starting. They create other paths themselves."""
_MYSQL: Final = ("datadir", "/var/lib/mysql")
DEFAULT_PATHS: Final = {
    "pgsql": ("pgdata", "/var/lib/pgsql/data"),
    "mysql": _MYSQL,
    "mariadb": _MYSQL,
    "galera": _MYSQL,
}
"""Default data directories of databases."""
EMPTY_DIRECTORY_STATUS: Final = {"pgdata": NOT_INSTALLED, "datadir": ERROR}
"""The exit status of a start when the data directory exists but is empty, by parameter name."""
AGENTS_REQUIRING_PATHS: Final = frozenset({"exportfs", "redis", "dhcpd", "proftpd", "minio"})
"""Agent types that treat a missing path as a configuration error, which prevents a start on any node."""
_ParametersById = Mapping[str, Mapping[str, str]]


@dataclass(frozen=True, slots=True)
class Prerequisite:
    """A storage dependency. A start returns ``missing`` unless a primitive in ``on`` runs on the machine."""

    on: tuple[Element, ...]
    missing: ActionResult
    promoted: bool = False


def check_prerequisites(call: AgentCall) -> ActionResult | None:
    """Return the result of a start with an unmet prerequisite, or None if all are met."""
    for prerequisite in _read_local_prerequisites(call).get(call.request.primitive_id, ()):
        if not any(_is_ready(call, provider, prerequisite.promoted) for provider in prerequisite.on):
            return prerequisite.missing
    return None


def find_dependent_processes(call: AgentCall) -> list[Process]:
    """Return the machine's processes that depend on the resource and have no alternative provider."""
    name, prerequisites = call.request.primitive_id, _read_local_prerequisites(call)
    dependents = []
    for process in call.machine.processes.by_pid.values():
        owner_id = str(process.data.get("resource", "")).partition(":")[0]
        needed = prerequisites.get(owner_id, ())
        if any([provider.id for provider in prerequisite.on] == [name] for prerequisite in needed):
            dependents.append(process)
    return dependents


def _is_ready(call: AgentCall, primitive: Element, must_be_promoted: bool) -> bool:
    """Return whether a resource runs on the machine and has finished starting or being promoted."""
    names = read_agent_names(primitive)
    agent = find_agent(*names, call.sim.stub_agents)
    parameters = read_node_parameters(call.sim, call.node, primitive, call.sim.stacks[call.node].cib)
    if agent is None or not is_running(call.machine, agent, parameters):
        return False
    executor = call.sim.stacks[call.node].executor
    in_flight = executor.in_flight.values() if executor is not None else ()
    in_progress = {
        operation.request.operation for operation in in_flight if operation.request.primitive_id == primitive.id
    }
    is_settled = not in_progress & {"start", "promote"}
    return is_settled and (not must_be_promoted or agent.is_promoted(call.machine, parameters))


def _read_local_prerequisites(call: AgentCall) -> Mapping[str, tuple[Prerequisite, ...]]:
    """Read the prerequisites of all resources from the node's CIB."""
    cib = call.sim.stacks[call.node].cib
    if cib is None:
        return {}
    if rules := find_node_rules(call.sim, call.node, cib):
        return _find_prerequisites(cib.configuration, rules)
    return read_prerequisites(cib.configuration)


@cache_by_identity(16)
def read_prerequisites(configuration: Element) -> Mapping[str, tuple[Prerequisite, ...]]:
    """Map primitive ids to the prerequisites that the configuration implies."""
    return _find_prerequisites(configuration, None)


def _find_prerequisites(configuration: Element, rules: RuleContext | None) -> Mapping[str, tuple[Prerequisite, ...]]:
    resources = configuration.first("resources") or Element("resources")
    primitives = [primitive for primitive in list_primitives_in(resources) if primitive.get("class") == "ocf"]
    unmanaged = _find_unmanaged(configuration, primitives)
    parameters = {primitive.id: read_parameters(primitive, configuration, rules) for primitive in primitives}
    by_resource = {}
    for primitive in primitives:
        prerequisites = (
            *_find_device_providers(primitive, primitives, parameters),
            *_find_mount_providers(primitive, primitives, parameters),
        )
        by_resource[primitive.id] = tuple(
            prerequisite
            for prerequisite in prerequisites
            if not any(provider.id in unmanaged for provider in prerequisite.on)
        )
    return {name: prerequisites for name, prerequisites in by_resource.items() if prerequisites}


def _find_unmanaged(configuration: Element, primitives: list[Element]) -> set[str]:
    """Return the unmanaged primitives. A primitive's own meta-attributes take precedence over the defaults."""
    context = RuleContext(0, ElementIdIndex(configuration))
    ancestors = index_ancestors(configuration)
    defaults = configuration.first("rsc_defaults") or Element("rsc_defaults")
    unmanaged = set()
    for primitive in primitives:
        meta: dict[str, str] = {}
        for holder in (primitive, *ancestors.get(primitive.id, ())):
            unpack_nvpairs(holder, "meta_attributes", context, into=meta)
        unpack_nvpairs(defaults, "meta_attributes", context, into=meta)
        if parse_boolean(meta.get("is-managed")) is False or is_true(meta.get("maintenance")):
            unmanaged.add(primitive.id)
    return unmanaged


def _find_device_providers(
    primitive: Element, primitives: list[Element], parameters: _ParametersById
) -> Iterator[Prerequisite]:
    """Find the resources that provide the device of a mount."""
    device = parameters[primitive.id].get("device", "")
    if primitive.get("type") != "Filesystem":
        return
    if volumes := tuple(candidate for candidate in primitives if _has_volume(parameters[candidate.id], device)):
        yield Prerequisite(volumes, fail_missing_device(device))
    drbd_resources = [candidate for candidate in primitives if candidate.get("type") == "drbd"]
    if replicas := _find_drbd_providers(device, drbd_resources, parameters):
        # The device exists once DRBD is started, but can be mounted only once it is promoted.
        yield Prerequisite(replicas, fail_missing_device(device))
        yield Prerequisite(replicas, fail_mount(device, parameters[primitive.id].get("directory", "")), promoted=True)


def _find_drbd_providers(device: str, primitives: list[Element], parameters: _ParametersById) -> tuple[Element, ...]:
    """Find the DRBD resource of a device. The CIB has no minor numbers, so a match by number must be unambiguous."""
    if named := re.match(r"/dev/drbd/by-res/([^/]+)", device):
        return tuple(candidate for candidate in primitives if parameters[candidate.id].get("drbd_resource") == named[1])
    return tuple(primitives) if len(primitives) == 1 and device.startswith("/dev/drbd") else ()


def _has_volume(parameters: Mapping[str, str], device: str) -> bool:
    """Return whether a resource activates the logical volume of a device, either alone or with its volume group."""
    group = parameters.get("vgname") or parameters.get("volgrpname")
    volume = parameters.get("lvname")
    if not group or parameters["#type"] not in ("LVM", "LVM-activate"):
        return False
    if volume:
        return device in (f"/dev/{group}/{volume}", get_mapper_path(group, volume))
    mapper_prefix = get_mapper_path(group, "")
    # Device mapper doubles the hyphens within a name, so a second hyphen means another group.
    return device.startswith((f"/dev/{group}/", mapper_prefix)) and not device.startswith(f"{mapper_prefix}-")


def _find_mount_providers(
    primitive: Element, primitives: list[Element], parameters: _ParametersById
) -> Iterator[Prerequisite]:
    """Find the Filesystem resources that hold the files of a resource."""
    type_ = primitive.get("type") or ""
    if type_ == "Filesystem":
        return
    mounts = {
        candidate.id: parameters[candidate.id].get("directory", "").rstrip("/")
        for candidate in primitives
        if candidate.get("type") == "Filesystem"
    }
    for name, path in _iter_paths(parameters[primitive.id], type_):
        # A mount point exists even while it is not mounted, so it is a problem only if it must contain data.
        containing = [
            mount
            for mount in mounts.values()
            if path.startswith(f"{mount}/") or (path == mount and name in EMPTY_DIRECTORY_STATUS)
        ]
        nearest = max(containing, key=len, default="")
        if not nearest:
            continue
        if path == nearest:
            failure = ActionResult(EMPTY_DIRECTORY_STATUS[name], f"{path} is empty")
        else:
            rc = NOT_CONFIGURED if type_ in AGENTS_REQUIRING_PATHS else NOT_INSTALLED
            failure = ActionResult(rc, f"{path} does not exist")
        providers = tuple(candidate for candidate in primitives if mounts.get(candidate.id) == nearest)
        yield Prerequisite(providers, failure)


def _iter_paths(parameters: Mapping[str, str], type_: str) -> Iterator[tuple[str, str]]:
    """Yield the parameter name and the path of everything that must exist before a resource starts."""
    defaults = dict([DEFAULT_PATHS[type_]]) if type_ in DEFAULT_PATHS else {}
    for name, text in {**defaults, **parameters}.items():
        if name in PATH_PARAMETERS:
            for path in text.split():
                yield name, path.rstrip("/")

"""What a stand-in needs on its machine: its files a mount, a mount its device.

Only what the configuration says counts: a path below the directory of a Filesystem resource, and a device of DRBD or of
a volume group that is a resource. What the cluster does not manage is there already. The exit statuses are those of the
real agents.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Final

from hasim.cib import Element
from hasim.cib.cache import cache_by_identity
from hasim.cib.nvset import unpack_nvpairs
from hasim.cib.references import References
from hasim.cib.rule import RuleContext
from hasim.cib.values import is_true, parse_boolean
from hasim.linux.process import Process
from hasim.linux.storage.device_paths import get_mapper_path
from hasim.pacemaker.agents.base import (
    ERROR,
    NOT_CONFIGURED,
    NOT_INSTALLED,
    ActionResult,
    AgentCall,
    find_agent,
    is_running,
)
from hasim.pacemaker.agents.filesystem import fail_missing_device, fail_mount
from hasim.pacemaker.primitives import list_primitives_in, read_parameters

FILES: Final = frozenset(
    {
        *("pgdata", "datadir", "config", "configfile", "conffile", "config_file", "config_dir", "confdir", "xmfile"),
        *("directory", "binfile", "workdir", "catalina_home", "catalina_base", "java_home", "jboss_home"),
    }
)
"""Parameters with a path that the agents look for before they start anything. They make other paths themselves."""
_MYSQL: Final = ("datadir", "/var/lib/mysql")
DEFAULT_PATHS: Final = {
    "pgsql": ("pgdata", "/var/lib/pgsql/data"),
    "mysql": _MYSQL,
    "mariadb": _MYSQL,
    "galera": _MYSQL,
}
"""Where the data of a database is if no parameter says so."""
EMPTY: Final = {"pgdata": NOT_INSTALLED, "datadir": ERROR}
"""How a start ends where the directory of the data is there, but empty."""
STRICT: Final = frozenset({"exportfs", "redis", "dhcpd", "proftpd", "minio"})
"""Types of agents that take a missing file for a wrong configuration, after which they are started nowhere."""


@dataclass(frozen=True, slots=True)
class Prerequisite:
    """What has to be there before a resource starts: one of these primitives on its machine, or else it ends so."""

    on: tuple[Element, ...]
    missing: ActionResult
    promoted: bool = False


def check_prerequisites(call: AgentCall) -> ActionResult | None:
    """How the start of a resource ends on a machine that lacks something; None if all is there."""
    needed = _read_local_prerequisites(call).get(call.request.resource.partition(":")[0], ())
    return next(
        (one.missing for one in needed if not any(_is_ready(call, each, one.promoted) for each in one.on)), None
    )


def find_dependent_processes(call: AgentCall) -> list[Process]:
    """The processes on the machine that need the resource, as far as no other resource gives them the same."""
    name, known = call.request.resource.partition(":")[0], _read_local_prerequisites(call)
    found = []
    for process in call.machine.processes.by_pid.values():
        needed = known.get(str(process.data.get("resource", "")).partition(":")[0], ())
        if any([each.id for each in one.on] == [name] for one in needed):
            found.append(process)
    return found


def _is_ready(call: AgentCall, primitive: Element, promoted: bool) -> bool:
    """Whether a resource runs on the machine, and no action that is to bring it there is still going on."""
    names = primitive.get("class") or "", primitive.get("provider") or "", primitive.get("type") or ""
    agent, parameters = find_agent(*names, call.stage.stand_ins), read_parameters(primitive)
    if agent is None or not is_running(call.machine, agent, parameters):
        return False
    runs = call.stage.stacks[call.node].executor
    flights = runs.flights.values() if runs is not None else ()
    under_way = {one.request.operation for one in flights if one.request.resource.partition(":")[0] == primitive.id}
    return not under_way & {"start", "promote"} and (not promoted or agent.is_promoted(call.machine, parameters))


def _read_local_prerequisites(call: AgentCall) -> Mapping[str, tuple[Prerequisite, ...]]:
    """What each resource needs, from the node's copy of the CIB."""
    cib = call.stage.stacks[call.node].cib
    return read_prerequisites(cib.configuration) if cib is not None else {}


@cache_by_identity(16)
def read_prerequisites(configuration: Element) -> Mapping[str, tuple[Prerequisite, ...]]:
    """What each primitive needs, by its id, as far as the configuration says it."""
    resources = configuration.first("resources") or Element("resources")
    known = [one for one in list_primitives_in(resources) if one.get("class") == "ocf"]
    others = _find_unmanaged(configuration, resources, known)
    found = {}
    for one in known:
        footings = (*_find_device_providers(one, known), *_find_mount_providers(one, known))
        found[one.id] = tuple(each for each in footings if not any(giver.id in others for giver in each.on))
    return {name: footings for name, footings in found.items() if footings}


def _find_unmanaged(configuration: Element, resources: Element, known: list[Element]) -> set[str]:
    """The primitives that somebody else starts: their own meta-attributes count first, the defaults last."""
    context = RuleContext(0, References(configuration))
    holders = {inner.id: one for one in resources.walk() if one is not resources for inner in one.children if inner.id}
    defaults = configuration.first("rsc_defaults") or Element("rsc_defaults")
    found = set()
    for primitive in known:
        meta: dict[str, str] = {}
        holder: Element | None = primitive
        while holder is not None:
            unpack_nvpairs(holder, "meta_attributes", context, into=meta)
            holder = holders.get(holder.id)
        unpack_nvpairs(defaults, "meta_attributes", context, into=meta)
        if parse_boolean(meta.get("is-managed")) is False or is_true(meta.get("maintenance")):
            found.add(primitive.id)
    return found


def _find_device_providers(primitive: Element, known: list[Element]) -> Iterator[Prerequisite]:
    """What gives a mount its device."""
    parameters = read_parameters(primitive)
    device = parameters.get("device", "")
    if primitive.get("type") != "Filesystem":
        return
    if volumes := tuple(one for one in known if _has_volume(one, device)):
        yield Prerequisite(volumes, fail_missing_device(device))
    if copies := _find_drbd_providers(device, [one for one in known if one.get("type") == "drbd"]):
        yield Prerequisite(copies, fail_missing_device(device))
        yield Prerequisite(copies, fail_mount(device, parameters.get("directory", "")), promoted=True)


def _find_drbd_providers(device: str, known: list[Element]) -> tuple[Element, ...]:
    """The DRBD resource that a device is. Its number stands in DRBD's own files: it tells only if there is no other."""
    if named := re.match(r"/dev/drbd/by-res/([^/]+)", device):
        return tuple(one for one in known if read_parameters(one).get("drbd_resource") == named[1])
    return tuple(known) if len(known) == 1 and device.startswith("/dev/drbd") else ()


def _has_volume(primitive: Element, device: str) -> bool:
    """Whether a resource activates the volume group, or the one volume of it, that a device is."""
    parameters = read_parameters(primitive)
    group, volume = parameters.get("vgname") or parameters.get("volgrpname") or "", parameters.get("lvname") or ""
    if not group or primitive.get("type") not in ("LVM", "LVM-activate"):
        return False
    if volume:
        return device in (f"/dev/{group}/{volume}", get_mapper_path(group, volume))
    mapped = get_mapper_path(group, "")
    return device.startswith((f"/dev/{group}/", mapped)) and not device.startswith(f"{mapped}-")


def _find_mount_providers(primitive: Element, known: list[Element]) -> Iterator[Prerequisite]:
    """What mounts the file systems on which a resource has its files."""
    type_ = primitive.get("type") or ""
    given = {**dict([DEFAULT_PATHS.get(type_, ("", ""))]), **read_parameters(primitive)}
    mounts = {one.id: read_parameters(one).get("directory", "").rstrip("/") for one in known if _mounts(one)}
    for name, text in given.items():
        for path in text.split() if name in FILES and type_ != "Filesystem" else ():
            own = path.rstrip("/")
            around = [each for each in mounts.values() if own.startswith(f"{each}/") or (own == each and name in EMPTY)]
            nearest = max(around, key=len, default="")
            if nearest:
                rc = EMPTY[name] if own == nearest else NOT_CONFIGURED if type_ in STRICT else NOT_INSTALLED
                on = tuple(one for one in known if mounts.get(one.id) == nearest)
                yield Prerequisite(
                    on, ActionResult(rc, f"{own} does not exist" if own != nearest else f"{own} is empty")
                )


def _mounts(primitive: Element) -> bool:
    return primitive.get("type") == "Filesystem"

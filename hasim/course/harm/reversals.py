"""Commands that each reverse one difference between two states of a cluster."""

from collections.abc import Iterator
from shlex import quote
from typing import NamedTuple

from hasim.core.cib import Cib
from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.services.unitfile import list_boot_units
from hasim.simulator.stack.status.cluster_status import get_current_cib
from hasim.simulator.stack.status.viewpoint import find_viewpoint
from hasim.simulator.stack.world import World


class _Setting(NamedTuple):
    """A name-value pair of the CIB, identified by the start of the command that changes it and by its name."""

    command: str
    name: str
    is_of_resource: bool = False


def iter_reversals(before: World, after: World, tools: str) -> Iterator[tuple[str, str]]:
    """Yield (node, command) pairs that may each undo one change from `before` to `after`. The caller must test them."""
    old = get_current_cib(before)
    viewpoint = find_viewpoint(after)
    if old and viewpoint:
        for command in _reverse_cib(old, viewpoint.cib, tools):
            yield viewpoint.node, command  # A node in another partition has a different CIB.
    for node in before.nodes:
        for command in _reverse_machine(before.machines[node], after.machines[node]):
            yield node, command


def _reverse_cib(before: Cib, after: Cib, tools: str) -> Iterator[str]:
    """Yield commands that delete a new constraint, end a standby, restore a setting, or delete a new setting."""
    delete = "pcs constraint delete" if tools == "pcs" else "crm configure delete"
    for constraint in after.constraints.children:
        if before.by_id(constraint.id) is None:
            yield f"{delete} {constraint.id}"
    old = _read_settings(before)
    new = _read_settings(after)
    for element in after.nodes.children:
        node = element.get("uname")
        standby = _Setting(f"crm_attribute -N {node}", "standby")
        if old.get(standby) != new.get(standby):
            yield f"pcs node unstandby {node}" if tools == "pcs" else f"crm node online {node}"
    changed_or_deleted = old.items() - new.items()
    for setting, value in sorted(changed_or_deleted):
        option = "-p" if setting.is_of_resource else "-n"
        yield f"{setting.command} {option} {quote(setting.name)} -v {quote(value)}"
    added = new.keys() - old.keys()
    for setting in sorted(added):
        option = "-d" if setting.is_of_resource else "--delete -n"
        yield f"{setting.command} {option} {quote(setting.name)}"


def _read_settings(cib: Cib) -> dict[_Setting, str]:
    """Return the value of each cluster property, default, node attribute, and resource option.

    Each key has the start of the command that changes the setting, such as ``crm_resource -r web --meta``.
    """
    settings = {}
    for owner in cib.configuration.walk():
        for block in owner.children:
            is_of_resource = False
            if owner.tag == "crm_config":
                command = "crm_attribute"
            elif owner.tag in ("rsc_defaults", "op_defaults"):
                command = f"crm_attribute -t {owner.tag}"
            elif owner.tag == "node":
                command = f"crm_attribute -N {owner.get('uname')}"
            else:
                is_of_resource = True
                command = f"crm_resource -r {owner.id}"
                if block.tag == "meta_attributes":
                    command += " --meta"
            for pair in block.all("nvpair"):
                setting = _Setting(command, pair.get("name") or "", is_of_resource)
                settings[setting] = pair.get("value") or ""
    return settings


def _reverse_machine(before: Machine, after: Machine) -> Iterator[str]:
    """Yield commands that restore the enabled units, the active units, SELinux, or the mode of a file."""
    enabled_before = set(list_boot_units(before.files))
    enabled_after = set(list_boot_units(after.files))
    newly_enabled = sorted(enabled_after - enabled_before)
    if newly_enabled:
        yield f"systemctl disable {' '.join(newly_enabled)}"
    newly_disabled = sorted(enabled_before - enabled_after)
    if newly_disabled:
        yield f"systemctl enable --now {' '.join(newly_disabled)}"
    stopped = [unit for unit in before.units if before.is_active(unit) and not after.is_active(unit)]
    if stopped:
        yield f"systemctl start {' '.join(stopped)}"
    if before.selinux is not after.selinux:
        yield "setenforce 1"
    for path, entry in before.files.entries.items():
        if after.files.entries.get(path, entry).mode != entry.mode:
            yield f"chmod {entry.mode:o} {quote(path)}"

"""Commands that each reverse one difference between two states of a cluster."""

from __future__ import annotations

from collections.abc import Iterator
from shlex import quote

from hasim.core.cib import Cib
from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.services.unitfile import list_boot_units
from hasim.simulator.stack.status.cluster_status import get_current_cib, read_statuses
from hasim.simulator.stack.world import World


def iter_reversals(before: World, after: World, tools: str) -> Iterator[tuple[str, str]]:
    """Yield pairs of a node and a command. They are candidates, which the caller must test."""
    old, new = get_current_cib(before), get_current_cib(after)
    node = next(iter(read_statuses(after)), None)
    if old and new and node:
        yield from ((node, command) for command in _reverse_cib(old, new, tools))
    for node in before.nodes:
        yield from ((node, command) for command in _reverse_machine(before.machines[node], after.machines[node]))


def _reverse_cib(before: Cib, after: Cib, tools: str) -> Iterator[str]:
    """Yield commands that delete a new constraint, end a standby, restore a setting, or delete a new setting."""
    delete = "pcs constraint delete" if tools == "pcs" else "crm configure delete"
    for constraint in after.constraints.children:
        if before.by_id(constraint.id) is None:
            yield f"{delete} {constraint.id}"
    old, new = _read_settings(before), _read_settings(after)
    for node in (each.get("uname") for each in after.nodes.children):
        standby = f"crm_attribute -N {node}", "standby"
        if old.get(standby) != new.get(standby):
            yield f"pcs node unstandby {node}" if tools == "pcs" else f"crm node online {node}"
    for (command, name), value in sorted(old.items() - new.items()):  # Changed or deleted.
        option = "-p" if command.startswith("crm_resource") else "-n"
        yield f"{command} {option} {quote(name)} -v {quote(value)}"
    for command, name in sorted(new.keys() - old.keys()):  # Added.
        option = "-d" if command.startswith("crm_resource") else "--delete -n"
        yield f"{command} {option} {quote(name)}"


def _read_settings(cib: Cib) -> dict[tuple[str, str], str]:
    """Return the value of each setting, by the command that changes it and its name."""
    settings = {}
    for owner in cib.configuration.walk():
        for block in owner.children:
            if owner.tag == "crm_config":
                command = "crm_attribute"
            elif owner.tag in ("rsc_defaults", "op_defaults"):
                command = f"crm_attribute -t {owner.tag}"
            elif owner.tag == "node":
                command = f"crm_attribute -N {owner.get('uname')}"
            elif block.tag == "meta_attributes":
                command = f"crm_resource -r {owner.id} --meta"
            else:
                command = f"crm_resource -r {owner.id}"
            for pair in block.all("nvpair"):
                settings[command, pair.get("name") or ""] = pair.get("value") or ""
    return settings


def _reverse_machine(before: Machine, after: Machine) -> Iterator[str]:
    """Yield commands that restore the enabled units, the active units, SELinux, or the mode of a file."""
    enabled_before, enabled_after = set(list_boot_units(before.files)), set(list_boot_units(after.files))
    if enabled_after - enabled_before:
        yield f"systemctl disable {' '.join(sorted(enabled_after - enabled_before))}"
    if enabled_before - enabled_after:
        yield f"systemctl enable --now {' '.join(sorted(enabled_before - enabled_after))}"
    if stopped := [unit for unit in before.units if before.is_active(unit) and not after.is_active(unit)]:
        yield f"systemctl start {' '.join(stopped)}"
    if before.selinux is not after.selinux:
        yield "setenforce 1"
    for path, entry in before.files.entries.items():
        if after.files.entries.get(path, entry).mode != entry.mode:
            yield f"chmod {entry.mode:o} {quote(path)}"

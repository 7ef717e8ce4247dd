"""Propose the changes that add what the simulated machines lack: a package or a fence device."""

import re
import shlex

from hasim.core.cib import Cib
from hasim.explain.remedies import RemedyChange, changes, cib_edits
from hasim.explain.scheduling.what_if import keep_cib
from hasim.replay.editing.settings import SWITCH_AGENT, build_switch_parameters
from hasim.simulator.linux.packages.catalog import get_catalog
from hasim.simulator.linux.packages.distributions import get_package_name
from hasim.simulator.linux.packages.fence_programs import lacks_fence_agent
from hasim.simulator.linux.packages.manager import Package
from hasim.simulator.stack.world import World


def suggest_installation(world: World, node: str, text: str) -> tuple[RemedyChange, ...]:
    """Return the changes that install a package that `node` lacks, if `text` names one of its units or programs."""
    machine = world.machines[node]
    words = set(re.findall(r"[\w-]+", text))
    # Also try the distribution's own names, such as apache2 for httpd.
    words |= {get_package_name(machine.os, word) for word in words}
    missing = [each for each in get_catalog(world.dialect, machine.os) if each.name not in machine.packages]
    # Look for units first, because a client program can have the name of its server's unit.
    for pattern in ("/{}.service", "bin/{}"):
        endings = tuple(pattern.format(word) for word in words)
        for package in missing:
            if any(path.endswith(endings) for path in package.paths):
                return _install_everywhere(world, package)
    return ()


def _install_everywhere(world: World, package: Package) -> tuple[RemedyChange, ...]:
    """Return a change for each running node that lacks a package."""
    steps = []
    for node in world.nodes:
        machine = world.machines[node]
        if not machine.on or package.name in machine.packages:
            continue
        command = f"{machine.os.installer} install -y {package.name}"
        if package.started:  # The installation starts these units, but only the cluster may start them.
            command += f" && systemctl disable --now {shlex.join(package.started)}"
        fields = {"node": node, "package": package.name}
        steps.append(changes.advise("install.package", fields, keep_cib, command))
    return tuple(steps)


def suggest_power_switch(world: World, cib: Cib, node: str) -> tuple[RemedyChange, ...]:
    """Add a fence device for the simulated power switch, after installing its agent if `node` lacks that."""
    id_ = cib_edits.find_free_id(cib, "power-switch")
    parameters = " ".join(f"{name}={shlex.quote(value)}" for name, value in build_switch_parameters(world).items())
    crm = f"crm configure primitive {id_} stonith:{SWITCH_AGENT} params {parameters}"
    pcs = f"pcs stonith create {id_} {SWITCH_AGENT} {parameters}"
    device = RemedyChange("fence-device.simulated", crm, crm, keep_cib, pcs=pcs)
    if lacks_fence_agent(world.machines[node], SWITCH_AGENT):
        return *suggest_installation(world, node, SWITCH_AGENT), device
    return (device,)

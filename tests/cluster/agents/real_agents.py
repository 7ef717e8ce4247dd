"""Resource agent actions that are safe to run on any host because a parameter or program is missing.

The real agents come from Debian's resource-agents package. Programs that the host lacks are also removed from the
simulated machine.
"""

from __future__ import annotations

import os
import shutil
import subprocess
from dataclasses import dataclass, replace
from functools import cache
from pathlib import Path

from hasim.cluster import Simulation, World
from hasim.cluster.agents import ActionResult, AgentCall, find_agent
from hasim.cluster.daemons.daemon_state import OperationRequest
from tests.support.clusters import servers

ROOT = Path("/usr/lib/ocf")
TIMEOUT_MS = 20_000
PROGRAMS = (
    "exportfs",
    "virsh",
    "targetcli",
    "lvmlockd",
    "dlm_tool",
    "dlm_controld",
    "lvm",
    "sm-notify",
    "fuser",
    "modprobe",
)
"""The programs that the agents require. If the host lacks a program, it is removed from the simulated machine."""
UNITS = ("nfs-server.service", "rpc-statd.service")


@dataclass(frozen=True, slots=True)
class Case:
    """A test case: an agent action and its parameters. ``every`` is the interval in seconds, or 0 for a probe."""

    agent: str
    operation: str
    parameters: str = ""
    every: int = 0

    def __str__(self) -> str:
        return " ".join(filter(None, (self.agent, self.operation, str(self.every or ""), self.parameters)))


_EXPORT = "clientspec=* directory=/nosuch fsid=1"
_UNIT = "target_iqn=iqn.2026-01.x:y lun=0 path=/dev/nosuch"
CASES = [
    *(Case("Filesystem", each) for each in ("start", "stop", "monitor")),
    Case("Filesystem", "start", "device=/dev/nosuch"),
    *(Case("Filesystem", each, "device=/dev/nosuch directory=/nosuch fstype=ext4") for each in ("stop", "monitor")),
    Case("Filesystem", "start", "device=/dev/nosuch directory=/nosuch fstype=ext4"),
    *(Case("LVM-activate", each) for each in ("start", "stop")),
    Case("LVM-activate", "start", "vgname=x vg_access_mode=system_id activation_mode=some"),
    *(Case("exportfs", each) for each in ("start", "stop", "monitor")),
    *(Case("exportfs", each, _EXPORT) for each in ("start", "stop", "monitor")),
    Case("exportfs", "monitor", _EXPORT, 10),
    *(Case("nfsserver", each) for each in ("start", "monitor")),
    *(Case("nfsnotify", each) for each in ("start", "stop", "monitor")),
    *(Case("iSCSITarget", each, "iqn=iqn.2026-01.x:y") for each in ("start", "stop", "monitor")),
    Case("iSCSITarget", "start", "iqn=iqn.2026-01.x:y implementation=some"),
    *(Case("iSCSILogicalUnit", each) for each in ("start", "stop", "monitor")),
    *(Case("iSCSILogicalUnit", each, _UNIT) for each in ("start", "monitor")),
    *(Case("VirtualDomain", each) for each in ("start", "stop", "monitor")),
    *(Case("VirtualDomain", each, "config=/nosuch.xml") for each in ("start", "stop", "monitor")),
    Case("VirtualDomain", "monitor", "config=/nosuch.xml", 10),
    *(Case("lvmlockd", each) for each in ("start", "stop", "monitor")),
]


def run_real_agent(case: Case) -> int:
    """Run the real agent and return its exit status."""
    environment = {f"OCF_RESKEY_{name}": value for name, _, value in map(_split_pair, case.parameters.split())}
    meta = {"OCF_RESKEY_CRM_meta_interval": str(case.every * 1000), "OCF_RESKEY_CRM_meta_timeout": str(TIMEOUT_MS)}
    own = {"OCF_ROOT": str(ROOT), "OCF_RESOURCE_INSTANCE": "x", "OCF_RESOURCE_TYPE": case.agent, "HA_LOGTAG": "x"}
    path = ROOT / "resource.d" / "heartbeat" / case.agent
    done = subprocess.run(
        [path, case.operation],
        env={**os.environ, **environment, **meta, **own},
        capture_output=True,
        timeout=60,
        check=False,
    )
    return done.returncode


def _split_pair(text: str) -> tuple[str, str, str]:
    return text.partition("=")


@cache
def _build_world_like_host() -> World:
    """Return a cluster in which node1 lacks the same programs and units as the host."""
    sim = Simulation(servers())
    machine = sim.machines["node1"]
    for program in PROGRAMS:
        for folder in ("/usr/sbin", "/usr/bin"):
            if shutil.which(program) is None:
                machine = machine.without_file(f"{folder}/{program}")
    for unit in UNITS:
        if not Path(f"/lib/systemd/system/{unit}").exists():
            machine = machine.without_file(f"/usr/lib/systemd/system/{unit}")
            machine = replace(machine, loaded={name: one for name, one in machine.loaded.items() if name != unit})
    sim.machines["node1"] = machine
    return sim.freeze()


def run_simulated_agent(case: Case) -> int:
    """Run the simulated agent and return its exit status."""
    parameters = {name: value for name, _, value in map(_split_pair, case.parameters.split())}
    request = OperationRequest(
        "x", "ocf", "heartbeat", case.agent, case.operation, case.every * 1000, TIMEOUT_MS, "", 0, parameters
    )
    agent = find_agent("ocf", "heartbeat", case.agent)
    assert agent is not None
    sim = Simulation(_build_world_like_host())
    outcome = agent.execute(AgentCall(sim, "node1", request))
    assert isinstance(outcome, ActionResult), outcome
    return outcome.rc

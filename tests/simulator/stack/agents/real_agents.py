"""Run real and simulated resource agents with the same wrong or missing parameters.

A real agent runs in its own network, mount, process, and host name namespaces, on a host that resembles node1. The
real agents come from Debian's resource-agents and pacemaker-resource-agents packages.
"""

import os
import shlex
import shutil
import subprocess
from dataclasses import dataclass, replace
from functools import cache
from pathlib import Path

from hasim import Session
from hasim.simulator.stack import Simulation, World
from hasim.simulator.stack.agents import ActionPending, AgentCall, find_agent
from hasim.simulator.stack.agents.ocf import EXIT_REASON_PREFIX
from hasim.simulator.stack.daemons.daemon_state import OperationRequest
from tests.support import DATA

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
FILES = """
mkdir -p /mnt/db /mnt/export /mnt/other
echo 15 > /mnt/db/PG_VERSION
touch /mnt/db/postgresql.conf /mnt/file
echo 'PidFile /run/httpd.pid' > /mnt/httpd.conf
echo "<domain><name>guest</name></domain>" > /mnt/guest.xml
"""
"""Commands that create the same files on the real and the simulated host."""
REAL_HOST = """
set -e
for directory in /run /mnt /var/log; do mount -t tmpfs tmpfs $directory; done
mkdir /run/resource-agents /run/bin
hostname node1
ip link add ens33 type veth peer name switch
ip address add 192.168.0.201/24 broadcast + dev ens33
for interface in lo switch ens33; do ip link set $interface up; done
"""
SIMULATED_HOST = """
sed -i 's/.*system_id_source.*/system_id_source = "uname"/' /etc/lvm/lvm.conf
vgcreate data /dev/sdb1
lvcreate -n web -L 100M -an data
touch /usr/sbin/nginx /usr/sbin/mysqld
"""
STAND_INS = DATA / "agent-programs.sh"


@dataclass(frozen=True, slots=True)
class Case:
    """An agent action and its parameters.

    ``every`` is the interval in seconds, or 0 for a probe. ``setup`` is a command that runs first. If ``installed`` is
    true, the real agent finds stand-ins for the programs that it needs. Otherwise, it finds only the host's programs.
    """

    agent: str
    operation: str
    parameters: str = ""
    every: int = 0
    setup: str = ""
    installed: bool = False

    def __str__(self) -> str:
        return " ".join(filter(None, (self.agent, self.operation, str(self.every or ""), self.parameters, self.setup)))

    @property
    def names(self) -> tuple[str, str]:
        """The agent's provider and type."""
        provider, _, type_ = self.agent.rpartition(":")
        return provider or "heartbeat", type_

    @property
    def values(self) -> dict[str, str]:
        """The parameters and meta-attributes by name."""
        return dict(word.split("=", 1) for word in shlex.split(self.parameters))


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


def _list_cases(agent: str, base: str, mistakes: list[str], actions: str, setup: str = "") -> list[Case]:
    """Combine each mistake with each action. A mistake overrides parameters of `base`; an empty value unsets one."""
    calls = [
        ("monitor", 10 * (name == "monitor")) if name in ("probe", "monitor") else (name, 0) for name in actions.split()
    ]
    return [
        Case(agent, operation, f"{base} {mistake}".strip(), every, setup, installed=True)
        for mistake in mistakes
        for operation, every in calls
    ]


_ALL = "validate-all start probe monitor stop"
_CLONE = "CRM_meta_clone_max=2"
_PGSQL = "pgctl=/usr/bin/true psql=/usr/bin/true pgdba=root pgdata=/mnt/db config=/mnt/db/postgresql.conf"
_REPLICATED = "rep_mode=sync master_ip=192.168.0.203 node_list=node1 tmpdir=/mnt/tmp CRM_meta_master_max=1"
MISTAKES = [
    *_list_cases(
        "IPaddr2",
        "ip=192.168.0.203",
        [
            *("ip=", "ip=192.168.0.300", "ip=web", "ip=10.9.9.9", "ip=2001:db8::9", "nic=eth9"),
            *("ip=10.9.9.9 nic=ens33", "ip=192.168.0.300 nic=ens33 cidr_netmask=24", "nic=eth9 cidr_netmask=24"),
            *("cidr_netmask=33", "cidr_netmask=16", "cidr_netmask=/24", "cidr_netmask=255.0.255.0", "netmask=40"),
            *("broadcast=192.168.0", "iflabel=muchtoolong", "nic=ens33:muchtoolong", "arp_count=0", "arp_interval=1s"),
            *("arp_sender=arp", "unique_clone_address=true", "lvs_ipv6_addrlabel=true", f"lvs_support=true {_CLONE}"),
        ],
        _ALL,
    ),
    *_list_cases("IPaddr2", "", ["ip=192.168.0.203/24", "ip=192.168.0"], "validate-all start probe stop"),
    *_list_cases(
        "IPaddr2",
        "ip=192.168.0.203 arp_count=1",
        ["cidr_netmask=24", "nic=ens33", "nic=ens33 cidr_netmask=24"],
        _ALL,
        "ip link set ens33 down",
    ),
    *_list_cases(
        "IPaddr2",
        "ip=192.168.0.203",
        ["cidr_netmask=24", "nic=ens33 cidr_netmask=24"],
        "probe monitor stop",
        "ip address add 192.168.0.203/24 dev ens33; ip link set ens33 down",
    ),
    *_list_cases(
        "apache",
        "httpd=/usr/bin/true configfile=/mnt/httpd.conf",
        ["configfile=/mnt/nosuch", "configfile=/mnt", "testconffile=/mnt/nosuch", "testconffile=/mnt", "testurl=' '"],
        _ALL,
    ),
    *_list_cases(
        "Filesystem",
        "device=/dev/nosuch directory=/mnt/other fstype=tmpfs",
        [
            *("device=", "directory=", "directory= fstype=xfs", "fstype=xfss", "fstype=", "directory=/mnt/file/x"),
            *(f"fstype=xfs {_CLONE}", f"fstype=ext4 options=ro {_CLONE}", f"fstype=btrfs {_CLONE}"),
        ],
        _ALL,
    ),
    *_list_cases(
        "LVM-activate",
        "vgname=data vg_access_mode=system_id",
        [
            *("vgname=", "vgname=nosuch", "lvname=nosuch", "activation_mode=local"),
            *("vg_access_mode=", "vg_access_mode=systemid", "vg_access_mode=lvmlockd"),
        ],
        "validate-all start probe monitor",
    ),
    *_list_cases(
        "pgsql",
        _PGSQL,
        [
            *("pgctl=/mnt/pg_ctl", "psql=/mnt/file", "config=/mnt/nosuch", "pgdba=nosuch", "pgdata=/mnt/nosuch"),
            *("monitor_user=watch", "monitor_password=secret", "replication_slot_name=Slot-1", "rep_mode=slave"),
        ],
        "validate-all start monitor stop",
    ),
    *_list_cases(
        "pgsql",
        f"{_PGSQL} {_REPLICATED}",
        ["master_ip=", "node_list=", "rep_mode=synch", "rep_mode=slave", "CRM_meta_master_max="],
        "validate-all start probe",
    ),
    *_list_cases("pgsql", _PGSQL, [""], "promote demote"),
    *_list_cases(
        "pacemaker:Dummy",
        "",
        [
            *("op_sleep=long", "state=/mnt/nosuch/x", "fail_start_on=node1"),
            *("state=/mnt/nosuch/x OCF_CHECK_LEVEL=10", "envfile=/mnt/nosuch/x OCF_CHECK_LEVEL=10"),
        ],
        _ALL,
    ),
    *_list_cases(
        "pacemaker:ping",
        "host_list=127.0.0.1 attempts=1 use_fping=0",
        [
            *("host_list=", "failure_score=2", "host_list=127.0.0.1,localhost failure_score=1"),
            *("pidfile=/mnt/nosuch/x", "pidfile=/mnt/nosuch/x OCF_CHECK_LEVEL=10"),
        ],
        _ALL,
    ),
    *_list_cases("pacemaker:remote", "", [""], "validate-all"),
    *_list_cases("pacemaker:controld", "", ["CRM_meta_globally_unique=true"], "validate-all start probe"),
    *_list_cases("Dummy", "", ["state=/mnt/nosuch/x"], _ALL),
    *_list_cases("Delay", "", ["startdelay=soon"], "validate-all start stop"),
    *_list_cases("MailTo", "", [""], _ALL),
    *_list_cases("anything", "", ["binfile=/mnt/nosuch", "binfile=/mnt/file"], "validate-all probe"),
    *_list_cases("LVM", "", [""], _ALL),
    *_list_cases("docker", "", [""], "validate-all start"),
    *_list_cases("nginx", "httpd=/usr/bin/true", ["configfile=/mnt/nosuch"], _ALL),
    *_list_cases(
        "mysql",
        "binary=/usr/bin/true client_binary=/usr/bin/true config=/mnt/file datadir=/mnt/db",
        ["binary=/mnt/nosuch", "client_binary=nosuch", "config=/mnt/nosuch", "datadir=/mnt/nosuch", "user=nosuch"],
        "validate-all start",
    ),
    *_list_cases(
        "exportfs",
        "directory=/mnt/export fsid=1 clientspec=*",
        [
            *("fsid=", "clientspec=", "fsid=1,2", "directory=/mnt/nosuch", "directory=/mnt/file"),
            "directory='/mnt/export /mnt/other' fsid=root",
        ],
        _ALL,
    ),
    *_list_cases(
        "VirtualDomain",
        "config=/mnt/guest.xml hypervisor=qemu:///system",
        ["config=", "config=/mnt/nosuch", "config=/mnt/file", "force_stop=true snapshot=/mnt"],
        _ALL,
    ),
    *_list_cases("iSCSITarget", "", ["implementation=some", "implementation=tgt iqn=x"], _ALL),
    *_list_cases("iSCSILogicalUnit", f"{_UNIT} implementation=tgt", ["path=", "lun=0", "lun=one"], _ALL),
]


def run_real_agent(case: Case) -> tuple[int, str]:
    """Run the real agent and return its exit status and exit reason."""
    provider, type_ = case.names
    values = {**case.values, "CRM_meta_interval": str(case.every * 1000), "CRM_meta_timeout": str(TIMEOUT_MS)}
    environment = {
        name if name.startswith("OCF_") else f"OCF_RESKEY_{name}": value for name, value in values.items() if value
    }
    environment |= {"OCF_ROOT": str(ROOT), "OCF_RESOURCE_INSTANCE": "x", "OCF_RESOURCE_TYPE": type_}
    environment["PATH"] = f"/run/bin:{os.environ['PATH']}:/usr/sbin"
    agent = f"{ROOT}/resource.d/{provider}/{type_} {case.operation} </dev/null"
    stand_ins = STAND_INS.read_text() if case.installed else ""
    script = "\n".join((REAL_HOST, FILES, stand_ins, case.setup, "cd /mnt", "echo ready", agent))
    unshare = ["unshare", "--net", "--mount", "--uts", "--pid", "--fork", "--kill-child"]
    done = subprocess.run(
        [*unshare, "sh"], input=script, env=environment, capture_output=True, text=True, timeout=60, check=False
    )
    assert done.stdout.startswith("ready"), done.stderr
    reasons = done.stderr.split(EXIT_REASON_PREFIX)[1:]
    return done.returncode, reasons[-1].partition("\n")[0] if reasons else ""


@cache
def _build_world(setup: str, installed: bool) -> World:
    """Return a cluster in which node1 has the same files and, unless `installed`, the same programs as the host."""
    session = Session("two-servers")
    for line in filter(None, (FILES + SIMULATED_HOST + setup).splitlines()):
        assert session.run("node1", line).exit == 0, line
    if installed:
        assert session.run("node1", "touch /usr/bin/virsh && chmod +x /usr/bin/virsh").exit == 0
        return session.world
    sim = Simulation(session.world)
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


def run_simulated_agent(case: Case) -> tuple[int, str]:
    """Run the simulated agent and return its exit status and exit reason."""
    meta = {name: value for name, value in case.values.items() if value and name.startswith("CRM_meta_")}
    parameters = {name: value for name, value in case.values.items() if value and name not in meta}
    request = OperationRequest(
        "x", "ocf", *case.names, case.operation, case.every * 1000, TIMEOUT_MS, "", 0, parameters, meta
    )
    agent = find_agent("ocf", *case.names)
    assert agent is not None
    call = AgentCall(Simulation(_build_world(case.setup, case.installed)), "node1", request)
    while isinstance(outcome := agent.execute(call), ActionPending):
        call = call.resume(outcome)
    return outcome.rc, outcome.reason

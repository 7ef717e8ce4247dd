"""Real cluster nodes on this machine, each a set of Linux namespaces with an overlay file system.

This requires root and the packages pacemaker, corosync, crmsh, pcs, resource-agents, apache2, iproute2, and
iputils-ping. The hosts use the same names, addresses, and corosync.conf as the simulated nodes.
"""

from __future__ import annotations

import os
import re
import shutil
import signal
import subprocess
import threading
import time
from collections.abc import Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

from hasim.cib import Dialect
from hasim.cluster.fencing.hardware import get_bmc_address
from hasim.linux.network.state import POWER_SWITCH
from hasim.linux.power import BOOT_MS
from hasim.replay.scenarios.config_files import SERVER_STATUS, format_corosync_conf
from scripts.real_nodes.switch import PowerOutlets, PowerSwitchServer, listen_in_namespace

HERE = Path(__file__).parent
GATEWAY = "192.168.0.1"
ADDRESSES = {"node1": "192.168.0.201", "node2": "192.168.0.202", "node3": "192.168.0.204", "node4": "192.168.0.205"}
ADDRESS_POOL = [*ADDRESSES.values(), "192.168.0.206", "192.168.0.207"]
"""The host addresses in order of assignment; Pacemaker Remote nodes follow the cluster members."""
REMOTED = os.environ.get("PACEMAKER_REMOTED", "/usr/sbin/pacemaker-remoted")
"""The daemon from the pacemaker-remote package, which cannot be installed together with Pacemaker."""
FAULTS = ("power-off", "power-on", "unplug", "plug", "cut", "heal", "unreachable", "reachable", "host-down", "host-up")
TIMEOUT_MESSAGE = "timed out\n"
"""The standard error reported for a command that timed out."""
BLACKHOLE_MAC = "02:00:00:00:de:ad"
"""An unused MAC address; packets sent to it are silently dropped."""
APACHE_MODULES = ["mpm_event", "authz_core", "authz_host", "access_compat", "status", "mime", "dir"]
HTTPD_CONF = """\
ServerRoot "/etc/httpd"
{modules}
ServerName {name}
Listen 80
User www-data
Group www-data
StartServers 1
MinSpareThreads 5
MaxSpareThreads 20
ThreadsPerChild 5
MaxRequestWorkers 20
TypesConfig /etc/mime.types
DocumentRoot "/var/www/html"
<Directory "/var/www/html">
    Require all granted
</Directory>
ErrorLog "/var/log/httpd_error_log"
IncludeOptional conf.d/*.conf
PidFile /var/run/httpd/httpd.pid
"""
INITIAL_CIB = """\
<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0"><configuration>
<crm_config><cluster_property_set id="cib-bootstrap-options">
<nvpair id="cib-bootstrap-options-dc-deadtime" name="dc-deadtime" value="4s"/>
</cluster_property_set></crm_config><nodes/><resources/><constraints/></configuration><status/></cib>
"""
"""The initial CIB, which skips the 20-second wait before the DC election."""
PREPARE_SCRIPT = """\
rm -rf /var/lib/pacemaker/cib/* /var/lib/pacemaker/pengine/* /var/lib/corosync/* /var/log/pacemaker/*
mkdir -p /var/log/cluster /var/log/pacemaker /etc/httpd/conf /etc/httpd/conf.d /etc/httpd/logs /var/www/html
ln -sfn /run/httpd /etc/httpd/run
[ -e /usr/sbin/httpd ] || mv /usr/sbin/apache2 /usr/sbin/httpd
chmod 755 /usr/bin/systemctl /usr/sbin/fence_apc
ln -sf fence_apc /usr/sbin/fence_ipmilan
chown -R hacluster:haclient /var/lib/pacemaker/cib
chmod 600 /var/lib/pacemaker/cib/* 2>/dev/null || true
"""
ANSI_COLORS = re.compile(r"\x1b\[[0-9;]*m")
SWITCH_DELAY_SECONDS = 1
"""The delay of the power switch, in seconds."""
NICENESS = -10
"""The absolute niceness of the host processes. They need priority because slow responses count as failures."""
ENVIRONMENT = {
    "PATH": "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
    "HOME": "/root",
    "USER": "root",
    "LOGNAME": "root",
    "LC_ALL": "C.UTF-8",
    "TERM": "dumb",
}


@dataclass(frozen=True)
class HostOutput:
    """The output and exit status of a command."""

    stdout: str
    stderr: str
    exit: int


def _call(*command: str, timeout: float = 240, stdin: str = "") -> HostOutput:
    niced = ["nice", "-n", str(NICENESS - os.nice(0)), *command]
    try:
        result = subprocess.run(niced, env=ENVIRONMENT, input=stdin.encode(), capture_output=True, timeout=timeout)
    except subprocess.TimeoutExpired:
        return HostOutput("", TIMEOUT_MESSAGE, 124)
    stdout, stderr = (ANSI_COLORS.sub("", text.decode(errors="replace")) for text in (result.stdout, result.stderr))
    return HostOutput(stdout, stderr, result.returncode)


class NamespaceHosts:
    """A context manager that runs a gateway and nodes on one network and stores their files in `folder`."""

    def __init__(self, folder: Path, count: int, remotes: Sequence[str] = ()) -> None:
        self.folder = folder
        self.members = tuple(ADDRESSES)[:count]
        self.remotes = tuple(remotes)
        self.names = (*self.members, *self.remotes)
        self.addresses = dict(zip(self.names, ADDRESS_POOL, strict=False))
        self._init_pids: dict[str, int] = {}  # The PID of each running host's init process, in this PID namespace.
        self._holders: dict[str, subprocess.Popen[bytes]] = {}
        self._blackholes: set[tuple[str, str]] = set()  # The (node, address) pairs whose traffic is dropped.
        self._unplugged: set[str] = set()
        # Maps each booting host to an event that is set if its power is cut during the boot.
        self._booting: dict[str, threading.Event] = {}
        self._boot_pool = ThreadPoolExecutor(
            len(self.names)
        )  # A host exits with the thread that started it, so these threads must persist.

    def __enter__(self) -> NamespaceHosts:
        self.folder.mkdir(parents=True, exist_ok=True)
        subprocess.run(["mount", "-t", "tmpfs", "hosts", str(self.folder)], check=True)
        self._holders["gateway"] = self._start_holder("unshare", "--net", "--fork", "sleep", "infinity")
        self._init_pids["gateway"] = self._find_child_pid(self._holders["gateway"])
        bmc_addresses = {name: get_bmc_address(self.addresses[name]) for name in self.names}
        self._run_on_gateway(
            "ip link set lo up; ip link add br0 address 02:00:00:a8:00:01 type bridge forward_delay 0 mcast_snooping 0;"
            + "".join(
                f"ip addr add {address}/24 dev br0;" for address in (GATEWAY, POWER_SWITCH, *bmc_addresses.values())
            )
            + "ip link set br0 up"
        )
        self._switch = PowerSwitchServer(
            listen_in_namespace(self._init_pids["gateway"]),
            PowerOutlets(bmc_addresses, self.is_powered, self._set_power),
        )
        for name in self.names:
            self.power_on(name)
            self._prepare(name)
        return self

    def __exit__(self, *_: object) -> None:
        self._switch.close()
        for name in [*self.names, "gateway"]:
            self.power_off(name)
        self._boot_pool.shutdown()
        subprocess.run(["umount", "-l", str(self.folder)], check=False)
        shutil.rmtree(self.folder, ignore_errors=True)

    def is_on(self, name: str) -> bool:
        """Return whether a machine is on."""
        return name in self._init_pids

    def is_powered(self, name: str) -> bool:
        """Return whether a machine is on or booting."""
        return self.is_on(name) or name in self._booting

    @property
    def is_booting(self) -> bool:
        """Whether any machine is booting."""
        return bool(self._booting)

    def run(self, name: str, line: str, timeout: float = 240, stdin: str = "") -> HostOutput:
        """Run a shell command on a node."""
        pid = self._init_pids.get(name)
        if pid is None:
            return HostOutput("", f"ssh: connect to host {name} port 22: No route to host\n", 255)
        enter = ["nsenter", "-t", str(pid), "-m", "-n", "-u", "-i", "-p", "-r", "--wdns=/root"]
        return _call(*enter, "bash", "-c", line, timeout=timeout, stdin=stdin)

    def write(self, name: str, path: str, text: str) -> HostOutput:
        """Write a file on a node."""
        return self.run(name, f"mkdir -p $(dirname '{path}'); cat >'{path}'", stdin=text)

    def power_on(self, name: str) -> None:
        """Boot a machine without starting its daemons."""
        if name in self._init_pids:
            return
        node_folder = self.folder / name
        isolated = ["--mount", "--net", "--uts", "--ipc", "--pid", "--fork", "--kill-child"]
        holder = self._start_holder("unshare", *isolated, "bash", str(HERE / "host.sh"), name, str(node_folder))
        pid = self._find_child_pid(holder)
        self._holders[name] = holder
        while Path(f"/proc/{pid}/comm").read_text().strip() != "python3":
            time.sleep(0.05)
        self._init_pids[name] = pid
        cable = "down" if name in self._unplugged else "up"
        self._run_on_gateway(
            f"ip link add {name} type veth peer name ens33 netns {pid}; ip link set {name} master br0 {cable}"
        )
        self.run(
            name,
            f"ip link set ens33 up; ip addr add {self.addresses[name]}/24 brd + dev ens33;"
            f"ip route add default via {GATEWAY}",
        )
        for node, address in self._blackholes:
            if node == name:
                self._add_blackhole(node, address)

    def power_off(self, name: str) -> None:
        """Cut a machine's power: its processes end at once and its files remain."""
        if name in self._booting:
            self._booting.pop(name).set()
        if name in self._init_pids:
            if name != "gateway":  # Remove the link first, or the kernel would notify peers of closed connections.
                self._run_on_gateway(f"ip link del {name}")
            os.kill(self._init_pids.pop(name), signal.SIGKILL)
            self._holders.pop(name).wait()

    def _set_power(self, name: str, state: str) -> None:
        """Switch a machine on or off. Booting takes as long as in the simulation, and then the daemons start."""
        time.sleep(SWITCH_DELAY_SECONDS)
        if state == "off":
            self.power_off(name)
        elif not self.is_powered(name):
            self._booting[name] = threading.Event()
            self._boot_pool.submit(self._boot, name, self._booting[name])

    def _boot(self, name: str, power_cut: threading.Event) -> None:
        if not power_cut.wait(BOOT_MS / 1000):
            self.power_on(name)
            self.start(name)
            self._booting.pop(name, None)

    def start(self, *names: str) -> None:
        """Start the enabled daemons on the given nodes concurrently."""

        def start_daemons(name: str) -> None:
            self.run(name, f"systemctl start {'pacemaker_remote' if name in self.remotes else 'corosync pacemaker'}")

        with ThreadPoolExecutor(len(names)) as pool:
            list(pool.map(start_daemons, names))

    def apply_fault(self, kind: str, where: Mapping[str, object]) -> None:
        """Inject or repair a fault. `kind` is the fault's name in session files."""
        node, host = str(where.get("node")), str(where.get("host"))
        match kind:
            case "power-off":
                self.power_off(node)
            case "power-on":
                if not self.is_on(node):
                    self.power_on(node)
                    self.start(node)
            case "unplug" | "plug":
                (self._unplugged.add if kind == "unplug" else self._unplugged.discard)(node)
                self._run_on_gateway(f"ip link set {node} {'down' if kind == 'unplug' else 'up'}")
            case "cut" | "heal":
                first, other = map(str, where["between"])  # type: ignore[call-overload]
                for near, far in ((first, other), (other, first)):
                    self._set_reachable(near, self.addresses[far], kind == "heal")
            case "unreachable" | "reachable":
                self._set_reachable(node, host, kind == "reachable")
            case "host-down" | "host-up":
                self._run_on_gateway(f"ip addr {'del' if kind == 'host-down' else 'add'} {host}/24 dev br0")
            case _:
                raise ValueError(f"unknown fault {kind!r}")

    def _set_reachable(self, node: str, address: str, reachable: bool) -> None:
        if reachable:
            self._blackholes.discard((node, address))
            self.run(node, f"ip neigh del {address} dev ens33")
        else:
            self._blackholes.add((node, address))
            self._add_blackhole(node, address)

    def _add_blackhole(self, node: str, address: str) -> None:
        self.run(node, f"ip neigh replace {address} lladdr {BLACKHOLE_MAC} dev ens33 nud permanent")

    def _run_on_gateway(self, line: str) -> None:
        if "gateway" in self._init_pids:
            _call("nsenter", "-t", str(self._init_pids["gateway"]), "-n", "sh", "-c", line)

    def _start_holder(self, *command: str) -> subprocess.Popen[bytes]:
        """Start the process that keeps the namespaces alive. It exits when the current process does."""
        log = (self.folder / "hosts.log").open("ab")
        return subprocess.Popen(
            ["setpriv", "--pdeathsig", "KILL", *command], stdin=subprocess.DEVNULL, stdout=log, stderr=log
        )

    @staticmethod
    def _find_child_pid(holder: subprocess.Popen[bytes]) -> int:
        """Return the PID of the process that `unshare` has started."""
        for _ in range(200):
            children = Path(f"/proc/{holder.pid}/task/{holder.pid}/children").read_text().split()
            if children:
                return int(children[0])
            time.sleep(0.05)
        raise RuntimeError("cannot create namespaces; this requires root on Linux")

    def _prepare(self, name: str) -> None:
        """Create the files of a server with the cluster software installed and configured."""
        addresses = {node: self.addresses[node] for node in self.members}
        modules = "\n".join(
            f"LoadModule {module}_module /usr/lib/apache2/modules/mod_{module}.so" for module in APACHE_MODULES
        )
        # Use unicast, because the `power_cut` fault does not block multicast.
        conf = format_corosync_conf(Dialect.V2_1, addresses).replace("transport: udp\n", "transport: udpu\n")
        files = {
            "/etc/hostname": f"{name}\n",
            "/etc/hosts": "127.0.0.1 localhost\n" + "".join(f"{at} {node}\n" for node, at in self.addresses.items()),
            "/etc/corosync/corosync.conf": conf,
            "/etc/httpd/conf/httpd.conf": HTTPD_CONF.format(modules=modules, name=name),
            "/etc/httpd/conf.d/server-status.conf": SERVER_STATUS,
            "/var/lib/pacemaker/cib/cib.xml": INITIAL_CIB,
            "/usr/bin/systemctl": (HERE / "systemctl.sh").read_text(),
            "/usr/sbin/fence_apc": (HERE / "fence_agent.py").read_text(),
        }
        if self.remotes:
            files["/etc/pacemaker/authkey"] = "shared key for test nodes\n"
        self.run(name, PREPARE_SCRIPT)
        if name in self.remotes:
            self.run(
                name,
                f"cp -f {REMOTED} /tmp/remoted; mv /tmp/remoted /usr/sbin/pacemaker-remoted; rm /usr/sbin/pacemakerd",
            )
        for path, text in files.items():
            self.write(name, path, text)
        self.run(name, PREPARE_SCRIPT.partition("\n")[2])

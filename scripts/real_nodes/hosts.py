"""Real cluster nodes on this machine, each a set of Linux namespaces with an overlay file system.

Each host boots systemd in a network that has no route to other networks. The hosts use the same names, addresses, and
corosync.conf as the simulated nodes.

This requires root, cgroup v2, and the Debian 12 packages listed in `unpack.sh`. That script unpacks most of them into a
folder instead of installing them. Set `REAL_NODES_OVERLAY` to the path of the folder.
"""

import os
import re
import shutil
import signal
import subprocess
import threading
import time
from collections.abc import Mapping
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

from hasim.simulator.linux.power import BOOT_MS
from hasim.simulator.stack import World
from scripts.real_nodes.provisioning import (
    ARBITER_SCRIPT,
    format_common_script,
    format_hypervisor_script,
    format_node_script,
)
from scripts.real_nodes.switch import PowerOutlets, PowerSwitchServer, listen_in_namespace

HERE = Path(__file__).parent
ADDRESSES = {"node1": "192.168.0.201", "node2": "192.168.0.202", "node3": "192.168.0.204", "node4": "192.168.0.205"}
ADDRESS_POOL = [*ADDRESSES.values(), "192.168.0.206", "192.168.0.207"]
"""The host addresses in order of assignment; Pacemaker Remote nodes follow the cluster members."""
ARBITER, ARBITER_ADDRESS = "arbiter", "192.168.0.252"
"""The name and the address of the host that runs corosync-qnetd."""
HYPERVISOR = "hypervisor"
"""The name of the host to which fence_virsh logs in. It exists if the session has `domains`."""
DROPPED_CAPABILITIES = "-sys_module,-sys_rawio,-sys_time,-syslog,-mknod,-audit_control,-audit_read,-wake_alarm"
"""The capabilities whose effects are not confined to a namespace."""
FAULTS = ("power-off", "power-on", "unplug", "plug", "cut", "heal", "unreachable", "reachable", "host-down", "host-up")
TIMEOUT_MESSAGE = "timed out\n"
"""The standard error reported for a command that timed out."""
BLACKHOLE_MAC = "02:00:00:00:de:ad"
"""An unused MAC address; packets sent to it are silently dropped."""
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


def make_unreachable_output(name: str) -> HostOutput:
    """Return the result of a command for a machine that is off."""
    return HostOutput("", f"ssh: connect to host {name} port 22: No route to host\n", 255)


def _call(*command: str, timeout: float = 240, stdin: str = "") -> HostOutput:
    niced = ["nice", "-n", str(NICENESS - os.nice(0)), *command]
    try:
        result = subprocess.run(niced, env=ENVIRONMENT, input=stdin.encode(), capture_output=True, timeout=timeout)
    except subprocess.TimeoutExpired:
        return HostOutput("", TIMEOUT_MESSAGE, 124)
    stdout, stderr = (ANSI_COLORS.sub("", text.decode(errors="replace")) for text in (result.stdout, result.stderr))
    return HostOutput(stdout, stderr, result.returncode)


class NamespaceHosts:
    """A context manager that runs the machines of a simulated world and stores their files in `folder`.

    The hosts are set up but do not run systemd until `start` is called. `has_arbiter` adds a host for corosync-qnetd.
    """

    OVERLAY_FOLDERS: tuple[str, ...] = (".",)
    """The folders in `REAL_NODES_OVERLAY` whose visible files are added to the root file system."""
    BOOT_DELAY_SECONDS = BOOT_MS / 1000

    def __init__(self, folder: Path, world: World, remotes: tuple[str, ...] = (), has_arbiter: bool = False) -> None:
        self.folder = folder
        self.world = world
        self.remotes = remotes
        self.members = tuple(name for name in world.nodes if name not in remotes)
        self.names = (*self.members, *remotes)
        self.addresses = {name: world.network.addresses[name] for name in self.names}
        self.addresses |= {ARBITER: ARBITER_ADDRESS} if has_arbiter else {}
        self.addresses |= {HYPERVISOR: world.network.hypervisor} if world.network.domains else {}
        self._power_lock = threading.RLock()
        self._init_pids: dict[str, int] = {}  # The PID of each running host's init process, in this PID namespace.
        self._holders: dict[str, subprocess.Popen[bytes]] = {}
        self._blackholes: set[tuple[str, str]] = set()  # The (node, address) pairs whose traffic is dropped.
        self._unplugged: set[str] = set()  # The bridge ports, named NODE-LINK, whose cables are unplugged.
        # Maps each booting host to an event that is set if its power is cut during the boot.
        self._booting: dict[str, threading.Event] = {}
        # A host exits with the thread that started it, so these threads must persist.
        self._boot_pool = ThreadPoolExecutor(len(self.names))

    def __enter__(self) -> NamespaceHosts:
        self.folder.mkdir(parents=True, exist_ok=True)
        subprocess.run(["mount", "-t", "tmpfs", "hosts", str(self.folder)], check=True)
        self._switch: PowerSwitchServer | None = None
        try:
            self._set_up()
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_: object) -> None:
        if self._switch:
            self._switch.close()
        for name in [*self.addresses, "gateway"]:
            self.power_off(name)
        self._boot_pool.shutdown()
        subprocess.run(["umount", "-l", str(self.folder)], check=False)
        shutil.rmtree(self.folder, ignore_errors=True)

    def _set_up(self) -> None:
        extra, key, network = self.folder / "extra", self.folder / "key", self.world.network
        extra.mkdir()
        if overlay := os.environ.get("REAL_NODES_OVERLAY"):  # One layer of an overlay cannot contain another.
            for part in self.OVERLAY_FOLDERS:
                subprocess.run(["cp", "-a", "-t", extra, *Path(overlay, part).glob("[!.]*")], check=True)
        subprocess.run(["ssh-keygen", "-q", "-t", "rsa", "-b", "2048", "-N", "", "-f", str(key)], check=True)
        self._holders["gateway"] = self._start_holder("unshare", "--net", "--kill-child", "sleep", "infinity")
        self._init_pids["gateway"] = self._find_child_pid(self._holders["gateway"])
        self._run_on_gateway(
            "ip link set lo up; ip link add br0 address 02:00:00:a8:00:01 type bridge forward_delay 0 mcast_snooping 0;"
            + "".join(f"ip addr add {at}/32 dev br0;" for at in sorted(network.hosts - {*self.addresses.values()}))
            + "ip link set br0 up; ip route add 192.168.0.0/24 dev br0;"
            + "ip link add br1 up type bridge forward_delay 0 mcast_snooping 0"
        )
        self._switch = PowerSwitchServer(
            listen_in_namespace(self._init_pids["gateway"]),
            PowerOutlets({name: network.bmcs[name] for name in self.names}, self.is_powered, self._set_power),
            network.power_switch,
            self._is_connected,
        )
        common = format_common_script(key, self.world.machines[self.names[0]].os.name)
        for name in self.addresses:
            self.power_on(name)
            others = {ARBITER: ARBITER_SCRIPT, HYPERVISOR: format_hypervisor_script(self.world)}
            script = others.get(name) or format_node_script(self.world, name)
            result = self.run(name, "bash -s", stdin=common + script)
            if result.exit:
                raise RuntimeError(f"cannot set up {name}: {result.stderr}")

    def _is_connected(self, address: str) -> bool:
        """Return whether the client of the power switch at an address still has power."""
        return all(self.is_on(name) for name, own in self.addresses.items() if own == address)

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
            return make_unreachable_output(name)
        enter = ["nsenter", "-t", str(pid), "-m", "-n", "-u", "-i", "-p", "-r", "--wdns=/root"]
        enter += ["setpriv", "--bounding-set", DROPPED_CAPABILITIES]
        return _call(*enter, "bash", "-c", line, timeout=timeout, stdin=stdin)

    def write(self, name: str, path: str, text: str) -> HostOutput:
        """Write a file on a node."""
        return self.run(name, f"mkdir -p $(dirname '{path}'); cat >'{path}'", stdin=text)

    def power_on(self, name: str) -> None:
        """Create a machine's namespaces and connect it to the network, without starting systemd."""
        if name in self._init_pids:
            return
        cgroup = self._get_cgroup(name)
        cgroup.mkdir(exist_ok=True)
        join = ["sh", "-c", f'echo $$ >{cgroup}/cgroup.procs && exec "$@"', "sh"]
        isolate = ["unshare", "--mount", "--net", "--uts", "--ipc", "--pid", "--cgroup", "--kill-child"]
        arguments = [name, str(self.folder / name), str(self.folder / "extra"), DROPPED_CAPABILITIES]
        niced = ["nice", "-n", str(NICENESS - os.nice(0))]
        holder = self._start_holder(*niced, *join, *isolate, "bash", str(HERE / "host.sh"), *arguments)
        pid = self._find_child_pid(holder)
        while not Path(f"/proc/{pid}/root/run/boot").is_fifo():
            if holder.poll() is not None:
                raise RuntimeError(f"{name} does not boot: {(self.folder / 'hosts.log').read_text()}")
            time.sleep(0.05)
        self._holders[name], self._init_pids[name] = holder, pid
        threading.Thread(target=self._watch, args=(name, holder), daemon=True).start()
        interfaces = {}
        for link, network in enumerate(self.world.network.links):
            if address := self._get_address(name, link):
                port, interface = f"{name}-{link}", network.interface
                self._run_on_gateway(
                    f"ip link add {port} type veth peer name {interface} netns {pid};"
                    f"ip link set {port} master br{link} {'down' if port in self._unplugged else 'up'}"
                )
                interfaces[interface] = address
        self._connect(name, interfaces)

    def _connect(self, name: str, interfaces: Mapping[str, str]) -> None:
        """Configure a host's network, given the address of each interface."""
        for interface, address in interfaces.items():
            self.run(name, f"ip link set {interface} up; ip addr add {address}/24 brd + dev {interface}")
        self.run(name, f"ip route add default via {self.world.network.gateway}")
        for node, address in self._blackholes:
            if node == name:
                self._add_blackhole(node, address)

    def _get_address(self, name: str, link: int) -> str:
        """Return a host's address on a network, or "" if it is not connected to that network."""
        return (self.world.network.links[link].addresses if link else self.addresses).get(name, "")

    def power_off(self, name: str) -> None:
        """Cut a machine's power: its processes end at once and its files remain."""
        with self._power_lock:
            if name in self._booting:
                self._booting.pop(name).set()
            if name not in self._init_pids:
                return
            if name != "gateway":  # Remove the links first, or the kernel would notify peers of closed connections.
                self._run_on_gateway(f"ip link del {name}-0; ip link del {name}-1")
            holder, pid = self._holders.pop(name), self._init_pids.pop(name)
            if holder.poll() is None:
                os.kill(pid, signal.SIGKILL)
            holder.wait()
            for cgroup, _, _ in os.walk(self._get_cgroup(name), topdown=False):
                with suppress(OSError):
                    os.rmdir(cgroup)

    def _get_cgroup(self, name: str) -> Path:
        """Return the control group that the systemd of a host manages."""
        mounts = (line.split() for line in Path("/proc/mounts").read_text().splitlines())
        return Path(next(fields[1] for fields in mounts if fields[2] == "cgroup2"), f"{self.folder.name}-{name}")

    def _watch(self, name: str, holder: subprocess.Popen[bytes]) -> None:
        """Handle a shutdown that the host itself requests."""
        status = holder.wait()
        with self._power_lock:
            if self._holders.get(name) is holder:
                is_reboot = self._is_reboot(name, status)
                self.power_off(name)
                if is_reboot:
                    self._schedule_boot(name)

    def _is_reboot(self, name: str, status: int) -> bool:
        """Return whether a host that ended with this status is rebooting, which ends a PID namespace with SIGHUP."""
        return status == -signal.SIGHUP

    def _set_power(self, name: str, state: str) -> None:
        """Switch a machine on or off. Booting takes as long as in the simulation, and then the daemons start."""
        time.sleep(SWITCH_DELAY_SECONDS)
        if state == "off":
            self.power_off(name)
        elif not self.is_powered(name):
            self._schedule_boot(name)

    def _schedule_boot(self, name: str) -> None:
        self._booting[name] = threading.Event()
        self._boot_pool.submit(self._boot, name, self._booting[name])

    def _boot(self, name: str, power_cut: threading.Event) -> None:
        if not power_cut.wait(self.BOOT_DELAY_SECONDS):
            self.power_on(name)
            self.start(name)
            self._booting.pop(name, None)

    def start(self, *names: str) -> None:
        """Start systemd on the given hosts concurrently, and wait until it has started the enabled units."""
        for name in names:
            self.run(name, "echo >/run/boot")
        for name in names:
            self.run(name, "until [ -S /run/systemd/private ]; do sleep 0.1; done; systemctl is-system-running --wait")

    def apply_fault(self, kind: str, where: Mapping[str, object]) -> None:
        """Inject or repair a fault. `kind` is the fault's name in session files."""
        node, host = str(where.get("node")), str(where.get("host"))
        link = 1 if where.get("link") else 0
        match kind:
            case "power-off":
                self.power_off(node)
            case "power-on":
                if not self.is_on(node):
                    self.power_on(node)
                    self.start(node)
            case "unplug" | "plug":
                (self._unplugged.add if kind == "unplug" else self._unplugged.discard)(f"{node}-{link}")
                self._run_on_gateway(f"ip link set {node}-{link} {'down' if kind == 'unplug' else 'up'}")
            case "cut" | "heal":
                first, other = map(str, where["between"])  # type: ignore[call-overload]
                for near, far in ((first, other), (other, first)):
                    self._set_reachable(near, self._get_address(far, link), kind == "heal")
            case "unreachable" | "reachable":
                self._set_reachable(node, host, kind == "reachable")
            case "host-down" | "host-up" if host in self.addresses.values():
                name = next(name for name, address in self.addresses.items() if address == host)
                self.apply_fault("unplug" if kind == "host-down" else "plug", {"node": name})
            case "host-down" | "host-up":
                self._run_on_gateway(f"ip addr {'del' if kind == 'host-down' else 'add'} {host}/32 dev br0")
            case _:
                raise ValueError(f"unknown fault {kind!r}")

    def _set_reachable(self, node: str, address: str, reachable: bool) -> None:
        if reachable:
            self._blackholes.discard((node, address))
            self.run(node, f"ip neigh del {address} dev {self.world.network.get_link_for(address).interface}")
        else:
            self._blackholes.add((node, address))
            self._add_blackhole(node, address)

    def _add_blackhole(self, node: str, address: str) -> None:
        interface = self.world.network.get_link_for(address).interface
        self.run(node, f"ip neigh replace {address} lladdr {BLACKHOLE_MAC} dev {interface} nud permanent")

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

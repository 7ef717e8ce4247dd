"""Real cluster nodes with their own kernels, for the sessions that need disks or a watchdog.

Each node is set up as a namespace host, which then runs QEMU instead of systemd. The virtual machine thus uses the
same isolated network and power switch. It reads the files of its host, and can write only to its disk images.
QEMU emulates the processor, so this does not require hardware virtualization.
"""

import base64
import json
import os
import socket
import stat
import struct
import threading
import time
from collections.abc import Mapping
from contextlib import suppress
from pathlib import Path
from typing import Any

from hasim.replay.log.inputs import DISK_FAULTS
from hasim.simulator.linux.storage.disks import DEFAULT_SIZE_MIB, DISKS, INITIAL_TABLES, SHARED_DISKS, SYSTEM
from hasim.simulator.linux.storage.layout import BY_ID
from hasim.simulator.stack import World
from hasim.simulator.stack.sbd.disk import STORAGE_HOSTS
from scripts import ROOT
from scripts.real_nodes.hosts import (
    ANSI_COLORS,
    ENVIRONMENT,
    HERE,
    TIMEOUT_MESSAGE,
    HostOutput,
    NamespaceHosts,
    make_unreachable_output,
)
from scripts.real_nodes.provisioning import format_write

MACHINE = "/root/.machine"
"""The folder of a namespace host that has the kernel, the disk images, and the console of its virtual machine."""
ALL_DISKS = (*DISKS, *STORAGE_HOSTS)
NGINX_PAGE = "/usr/share/nginx/html/index.html"
SECTORS_PER_MIB = 2048
TUN_DEVICE = (10, 200)  # The major and minor numbers
KERNEL_OPTIONS = "console=ttyS0 loglevel=6 panic=-1 net.ifnames=0 mitigations=off norandmaps"
"""Without address randomization, QEMU translates each program only once, which makes it several times faster."""
AGENT_TIMEOUT_SECONDS = 120


class GuestAgent:
    """A connection to the QEMU guest agent, which works even if the machine's network does not."""

    def __init__(self, path: Path) -> None:
        self._socket = socket.socket(socket.AF_UNIX)
        self._socket.settimeout(AGENT_TIMEOUT_SECONDS)
        self._socket.connect(str(path))
        self._replies = self._socket.makefile()
        self._lock = threading.Lock()

    def run(self, line: str, timeout: float, stdin: str) -> HostOutput:
        """Run a shell command. Raise OSError if the machine stops."""
        arguments = ["-i", "-C", "/root", *map("=".join, ENVIRONMENT.items()), "bash", "-c", line]
        request = {"path": "/usr/bin/env", "arg": arguments, "capture-output": True}
        request |= {"input-data": base64.b64encode(stdin.encode()).decode()} if stdin else {}
        process, deadline = self._send("guest-exec", request), time.monotonic() + timeout
        time.sleep(delay := 0.25)
        while not (status := self._send("guest-exec-status", process))["exited"]:
            if time.monotonic() > deadline:
                return HostOutput("", TIMEOUT_MESSAGE, 124)
            time.sleep(delay := min(delay * 1.5, 1))  # The agent logs every request, which is expensive.
        stdout, stderr = (
            ANSI_COLORS.sub("", base64.b64decode(status.get(key, "")).decode(errors="replace"))
            for key in ("out-data", "err-data")
        )
        return HostOutput(stdout, stderr, status.get("exitcode", -status.get("signal", 0)))

    def _send(self, command: str, arguments: Mapping[str, Any]) -> Any:
        with self._lock:
            self._socket.sendall(json.dumps({"execute": command, "arguments": arguments}).encode() + b"\n")
            reply = self._replies.readline()
        if not reply.endswith("\n"):
            raise ConnectionResetError
        return json.loads(reply)["return"]


class VirtualHosts(NamespaceHosts):
    """Hosts that are virtual machines with the disks of the simulated ones."""

    OVERLAY_FOLDERS = (".", ".guest")
    BOOT_DELAY_SECONDS = 0  # An emulated boot takes long enough.

    def __init__(self, folder: Path, world: World, remotes: tuple[str, ...] = (), has_arbiter: bool = False) -> None:
        super().__init__(folder, world, remotes, has_arbiter)
        self._guests: set[str] = set()  # The hosts that have been set up to run a virtual machine.
        self._agents: dict[str, GuestAgent] = {}
        self._lost_disks: set[tuple[str, str]] = set()

    def _set_up(self) -> None:
        super()._set_up()
        for name in self.names:
            self._create_disks(name)
            if (result := self.run(name, "bash -s", stdin=self._format_script(name))).exit:
                raise RuntimeError(f"cannot set up the virtual machine {name}: {result.stderr}")
            self.power_off(name)
            self._guests.add(name)
        list(self._boot_pool.map(self.power_on, self.names))

    def _get_folder(self, name: str) -> Path:
        """Return the path of a host's `MACHINE` folder on this machine."""
        return self.folder / name / "home" / Path(MACHINE).name

    def _create_disks(self, name: str) -> None:
        """Create the sparse disk images of a machine. A shared disk is a hard link to the first machine's image."""
        self._get_folder(name).mkdir()
        for disk in ALL_DISKS:
            image = self._get_folder(name) / Path(disk).name
            if name != self.names[0] and disk in (*SHARED_DISKS, *STORAGE_HOSTS):
                image.hardlink_to(self._get_folder(self.names[0]) / image.name)
                continue
            if disk != SYSTEM and disk in INITIAL_TABLES:
                entries = b"".join(
                    struct.pack("<4xB3xII", 0x83, part.start * SECTORS_PER_MIB, part.size * SECTORS_PER_MIB)
                    for part in INITIAL_TABLES[disk].partitions
                )
                image.write_bytes(bytes(446) + entries.ljust(64, b"\0") + b"\x55\xaa")  # A master boot record.
            image.touch()
            os.truncate(image, DISKS.get(disk, DEFAULT_SIZE_MIB) << 20)

    def _format_script(self, name: str) -> str:
        """Return the script that prepares a host. QEMU's disks cannot have the simulated IDs, so udev adds them."""
        machine = self.world.machines[name]
        links = [f"{BY_ID}/{link}" for link in machine.files.listdir(BY_ID)]
        rules = "".join(
            f'KERNEL=="{Path(machine.files.resolve(link)).name}", SYMLINK+="{link.removeprefix("/dev/")}"\n'
            for link in links
        )
        return (
            format_write("/etc/udev/rules.d/61-stable-names.rules", rules)
            + format_write(NGINX_PAGE, (ROOT / f"hasim/data/rootfs{NGINX_PAGE}").read_text())
            + format_write("/initrd/init", (HERE / "guest_init.sh").read_text())
            + f"OS_PROFILE={machine.os.name}\n{(HERE / 'provision_guest.sh').read_text()}"
        )

    def _connect(self, name: str, interfaces: Mapping[str, str]) -> None:
        if name in self._guests:
            self._start_guest(name, list(interfaces))
        super()._connect(name, interfaces)

    def _start_guest(self, name: str, interfaces: list[str]) -> None:
        """Boot a virtual machine until it waits for `start`, and bridge it to the interfaces of its host."""
        lost = ",".join(disk for node, disk in self._lost_disks if node == name)
        command = [
            "qemu-system-x86_64 -accel tcg,tb-size=512 -m 1024 -nodefaults -display none -no-reboot",
            f"-kernel {MACHINE}/kernel -initrd {MACHINE}/initrd -append '{KERNEL_OPTIONS} name={name} lost={lost}'",
            f"-chardev file,id=console,path={MACHINE}/console,append=on -serial chardev:console",
            f"-chardev socket,id=agent,path={MACHINE}/agent,server=on -device virtio-serial",
            "-device virtserialport,chardev=agent,name=agent -device virtio-rng-pci -device virtio-scsi-pci",
            "-virtfs local,path=/,mount_tag=root,security_model=passthrough,readonly=on,multidevs=remap",
        ]
        for target, disk in enumerate(Path(disk).name for disk in ALL_DISKS):
            command.append(f"-drive if=none,id={disk},file={MACHINE}/{disk},format=raw,file.locking=off")
            command.append(f"-device scsi-hd,drive={disk},scsi-id={target}")
        device = Path(f"/proc/{self._init_pids[name]}/root/dev/net/tun")
        device.parent.mkdir()
        os.mknod(device, stat.S_IFCHR | 0o600, os.makedev(*TUN_DEVICE))
        for link, interface in enumerate(interfaces):
            super().run(
                name,
                f"ip link add br{link} up type bridge forward_delay 0 mcast_snooping 0;"
                f"ip tuntap add tap{link} mode tap;"
                f"ip link set tap{link} up master br{link}; ip link set {interface} up master br{link}",
            )
            mac = f"02:00:00:00:{link:02x}:{self.names.index(name) + 1:02x}"
            command.append(f"-netdev tap,id=net{link},ifname=tap{link},script=no,downscript=no")
            command.append(f"-device virtio-net-pci,netdev=net{link},mac={mac},romfile=")
        path = self._get_folder(name) / "agent"
        path.unlink(missing_ok=True)
        super().run(name, "cat >/run/init; echo >/run/boot", stdin=f"exec {' '.join(command)}")
        while not path.exists():
            if not self.is_on(name):
                raise RuntimeError(f"{name} does not boot: {(self.folder / 'hosts.log').read_text()}")
            time.sleep(0.1)
        time.sleep(0.1)  # QEMU creates the socket just before it listens.
        agent = GuestAgent(path)
        renames = (f"ip link set eth{link} name {interface}" for link, interface in enumerate(interfaces))
        try:
            agent.run(";".join(renames), AGENT_TIMEOUT_SECONDS, "")
        except OSError as error:
            raise RuntimeError(f"{name} does not boot: {self.read_console(name)}") from error
        self._agents[name] = agent

    def read_console(self, name: str) -> str:
        """Return what a virtual machine has printed on its console during all boots."""
        return (self._get_folder(name) / "console").read_text(errors="replace")

    def _is_reboot(self, name: str, status: int) -> bool:
        if name not in self._guests:
            return super()._is_reboot(name, status)
        return name in self._agents and not self.read_console(name).rstrip().endswith("Power down")

    def power_off(self, name: str) -> None:
        """Cut a machine's power. It loses the data that its kernel has not yet written."""
        self._agents.pop(name, None)
        super().power_off(name)

    def run(self, name: str, line: str, timeout: float = 240, stdin: str = "") -> HostOutput:
        """Run a shell command on a node."""
        if name not in self._guests:
            return super().run(name, line, timeout, stdin)
        with suppress(KeyError, OSError):
            return self._agents[name].run(line, timeout, stdin)
        return make_unreachable_output(name)

    def apply_fault(self, kind: str, where: Mapping[str, object]) -> None:
        """Inject or repair a fault. A lost disk is set offline, as the kernel does when its path has failed."""
        if kind not in DISK_FAULTS:
            super().apply_fault(kind, where)
            return
        node, disk = str(where["node"]), Path(str(where.get("disk", SHARED_DISKS[0]))).name
        if kind == "disk-lost":
            self._lost_disks.add((node, disk))
            self.run(node, f"echo offline >/sys/block/{disk}/device/state")
        else:
            self._lost_disks.discard((node, disk))
            self.run(node, f"echo running >/sys/block/{disk}/device/state; blockdev --rereadpt /dev/{disk}")

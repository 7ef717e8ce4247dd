"""nfsserver, exportfs, nfsnotify: an NFS server that moves with the file system that it exports."""

from __future__ import annotations

from collections.abc import Mapping
from typing import ClassVar

from hasim.cib.values import is_true
from hasim.linux.log import syslog
from hasim.linux.machine import Machine
from hasim.linux.mount_table import Mount, mounted, mounted_at, unmounted
from hasim.linux.services import systemd
from hasim.linux.storage.nfs import SERVER, Export, export, exports, serving, set_exports, withdraw
from hasim.pacemaker.agents.base import (
    ERROR,
    NOT_CONFIGURED,
    NOT_INSTALLED,
    NOT_RUNNING,
    OK,
    Again,
    Agent,
    Call,
    Done,
    Outcome,
    agent,
)
from hasim.pacemaker.agents.simple import StateFile

QUICK, LOOK = 80, 400
INFO = "/var/lib/nfs"
"""Where the server keeps its state; the agent puts a directory of the shared file system there."""
HELPERS = ("rpc-statd.service", "nfs-idmapd.service", "nfs-mountd.service")


@agent("ocf:heartbeat:nfsserver")
class NfsServer(Agent):
    """ocf:heartbeat:nfsserver: the server's units, with its state on the shared file system (nfs_shared_infodir)."""

    fits_any_server = False
    parameters = (
        "nfs_init_script", "nfsv4_only", "nfs_no_notify", "nfs_notify_foreground", "nfs_smnotify_retry_time", "nfs_ip",
        "nfs_shared_infodir", "nfs_server_scope", "rpcpipefs_dir", "nfsd_args",
    )  # fmt: skip
    timeouts: ClassVar[Mapping[str, int]] = {"start": 40, "stop": 20, "monitor": 20}

    def running(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """Whether the server's unit is active."""
        return serving(machine)

    def _lacking(self, call: Call) -> Done | None:
        if systemd.definition(call.machine, SERVER) is None:
            return Done(NOT_INSTALLED, "No init script or systemd unit file detected for nfs server", QUICK)
        if call.parameters.get("nfs_shared_infodir") and "CRM_meta_clone" in call.request.meta:
            text = "This RA does not support clone mode when a shared info directory is in use."
            return Done(NOT_CONFIGURED, text, QUICK)
        return None

    def monitor(self, call: Call) -> Outcome:
        """Look at the server, then at the daemon for locks, without which it fails."""
        lacking = self._lacking(call)
        if lacking or not serving(call.machine):
            return lacking or Done(NOT_RUNNING, after=QUICK)
        if not is_true(call.parameters.get("nfsv4_only")) and not call.machine.active(HELPERS[0]):
            return Done(ERROR, "rpc-statd is not running", QUICK)
        return Done(OK, after=QUICK)

    def start(self, call: Call) -> Outcome:
        """Put the shared directory in place and start the units; fails if that directory cannot be made."""
        lacking = self._lacking(call)
        if lacking or (serving(call.machine) and not call.phase):
            return lacking or Done(OK, after=QUICK)
        if not call.phase:
            self._bind(call)
            set_exports(call.stage, call.node, [])
            for unit in ("rpcbind.service", *HELPERS, SERVER):
                systemd.start(call.stage, call.node, unit)
            return Again("look", LOOK)
        if systemd.state_of(call.machine, SERVER).active == "failed":
            return Done(ERROR, "Failed to start NFS server", QUICK)
        return Done(OK, after=QUICK) if serving(call.machine) else Again("look", LOOK)

    def _bind(self, call: Call) -> None:
        folder = call.parameters.get("nfs_shared_infodir", "").rstrip("/")
        if folder and mounted_at(call.machine, INFO) is None:
            machine = call.machine.with_file(f"{folder}/rmtab", "", now=call.stage.now)
            machine = machine.with_file(f"{folder}/v4recovery/.keep", "", now=call.stage.now)
            call.put(mounted(machine, Mount(folder, INFO, "none", "rw,bind"), call.stage.now))

    def stop(self, call: Call) -> Outcome:
        """Stop the units, and take the shared directory away."""
        lacking = self._lacking(call)
        if lacking:
            return lacking
        if not call.phase:
            for unit in (SERVER, *HELPERS):
                if call.machine.active(unit):
                    systemd.stop(call.stage, call.node, unit)
            return Again("look", LOOK)
        if serving(call.machine):
            return Again("look", LOOK)
        bound = mounted_at(call.machine, INFO)
        if bound is not None:
            call.put(unmounted(call.machine, bound, call.stage.now))
        return Done(OK, after=QUICK)


@agent("ocf:heartbeat:exportfs")
class Exportfs(StateFile):
    """ocf:heartbeat:exportfs: directories that the NFS server exports to some clients."""

    fits_any_server = False
    parameters = (
        "clientspec", "options", "directory", "fsid", "unlock_on_stop", "wait_for_leasetime_on_stop", "rmtab_backup",
    )  # fmt: skip
    required = ("clientspec", "directory", "fsid")
    timeouts: ClassVar[Mapping[str, int]] = {"start": 40, "stop": 120, "monitor": 20}

    def _directories(self, parameters: Mapping[str, str]) -> list[str]:
        return [one.rstrip("/") or "/" for one in parameters.get("directory", "").split()]

    def running(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """Whether all directories are exported to the client."""
        known = {(one.directory, one.client) for one in exports(machine)}
        client = parameters.get("clientspec", "")
        return bool(known) and all((one, client) in known for one in self._directories(parameters))

    def _lacking(self, call: Call) -> Done | None:
        """What the agent checks before any action; a directory may be missing where it is not exported."""
        if missing := [name for name in ("directory", "fsid", "clientspec") if name not in call.parameters]:
            return Done(NOT_CONFIGURED, f"{missing[0]}: required parameter not set", QUICK)
        missing = [one for one in self._directories(call.parameters) if not call.machine.files.is_dir(one)]
        if missing and call.request.operation not in ("stop", "monitor"):
            return Done(NOT_CONFIGURED, f"{missing[0]} does not exist", QUICK)
        if call.machine.file("/usr/sbin/exportfs") is None:
            return self._invalid(call, NOT_INSTALLED, "exportfs: required binary not installed")
        if missing:
            return self._invalid(call, NOT_INSTALLED, "environment is invalid, resource considered stopped")
        return None

    def _invalid(self, call: Call, rc: int, reason: str) -> Done:
        if call.request.operation == "stop":
            return Done(OK, after=QUICK)
        if call.request.operation == "monitor":
            return Done(NOT_RUNNING, after=QUICK) if call.probe else Done(ERROR, reason, QUICK)
        return Done(rc, reason, QUICK)

    def monitor(self, call: Call) -> Outcome:
        """Look for the directories in the list of exports."""
        up = self._is_up(call) and self.running(call.machine, call.parameters)
        return self._lacking(call) or Done(OK if up else NOT_RUNNING, after=QUICK)

    def start(self, call: Call) -> Outcome:
        """Export the directories, each with an fsid of its own."""
        lacking = self._lacking(call)
        if lacking:
            return lacking
        first = call.parameters["fsid"]
        for number, directory in enumerate(self._directories(call.parameters)):
            fsid = str(int(first) + number) if first.isdecimal() else first
            words = [
                one for one in call.parameters.get("options", "").split(",") if one and not one.startswith("fsid=")
            ]
            options = ",".join((*words, f"fsid={fsid}"))
            export(call.stage, call.node, Export(directory, call.parameters["clientspec"], options))
        self._set(call, True)
        return Done(OK, after=QUICK)

    def stop(self, call: Call) -> Outcome:
        """End the exports; waits for the clients' leases if it is told to."""
        lacking = self._lacking(call)
        if lacking:
            return lacking
        if not call.phase and self._is_up(call) and is_true(call.parameters.get("wait_for_leasetime_on_stop")):
            return Again("lease", 92_000)
        for directory in self._directories(call.parameters):
            withdraw(call.stage, call.node, directory, call.parameters["clientspec"])
        self._set(call, False)
        return Done(OK, after=QUICK)


@agent("ocf:heartbeat:nfsnotify")
class Nfsnotify(StateFile):
    """ocf:heartbeat:nfsnotify: tells NFSv3 clients to claim their locks again, here by a line in the log."""

    fits_any_server = False
    parameters = ("source_host", "notify_args")
    timeouts: ClassVar[Mapping[str, int]] = {"start": 90, "stop": 90, "monitor": 90}

    def running(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """Whether it has notified, and the daemon for locks still runs."""
        return super().running(machine, parameters) and machine.active(HELPERS[0])

    def monitor(self, call: Call) -> Outcome:
        """Fail if the daemon for locks is no longer the one that clients were told of."""
        if not self._is_up(call):
            return Done(NOT_RUNNING, after=QUICK)
        text = "rpc.statd is no longer running, sm-notify needs to re-notify clients"
        return Done(OK, after=QUICK) if call.machine.active(HELPERS[0]) else Done(ERROR, text, QUICK)

    def start(self, call: Call) -> Outcome:
        """Send the notices; the daemon for locks has to run."""
        if not call.machine.active(HELPERS[0]):
            return Done(NOT_RUNNING, after=QUICK)
        if not self._is_up(call):
            source = call.parameters.get("source_host") or "the default address"
            syslog(call.stage, call.node, "sm-notify", f"clients are notified with the source {source}")
            self._set(call, True)
        return Done(OK, after=QUICK)

    def stop(self, call: Call) -> Outcome:
        """Forget that clients were notified."""
        self._set(call, False)
        return Done(OK, after=QUICK)

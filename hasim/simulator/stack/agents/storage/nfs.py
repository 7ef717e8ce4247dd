"""The nfsserver, exportfs, and nfsnotify agents, which fail over an NFS server with its exported file system."""

from collections.abc import Mapping

from hasim.core.cib import is_number
from hasim.core.cib.value_parsing import is_true
from hasim.simulator.linux.log import syslog
from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.services import systemd
from hasim.simulator.linux.storage.mount_table import MountEntry, add_mount, find_mount, remove_mount
from hasim.simulator.linux.storage.nfs import SERVER, NfsExport, export, is_serving, list_exports, set_exports, unexport
from hasim.simulator.stack.agents import (
    ActionOutcome,
    ActionPending,
    ActionResult,
    AgentCall,
    ResourceAgent,
    register_agent,
)
from hasim.simulator.stack.agents.ocf import ERROR, NOT_CONFIGURED, NOT_INSTALLED, NOT_RUNNING, OK
from hasim.simulator.stack.agents.simple import StateFileAgent

CHECK_MS, POLL_INTERVAL_MS = 80, 400
STATE_DIRECTORY = "/var/lib/nfs"
"""The NFS server's state directory, on which the agent mounts a directory from the shared file system."""
LOCK_DAEMON = "rpc-statd.service"
HELPER_UNITS = (LOCK_DAEMON, "nfs-idmapd.service", "nfs-mountd.service")
LEASE_WAIT_MS = 92_000
"""Time in ms that exportfs waits for NFSv4 leases to expire: the lease time plus two seconds."""


@register_agent("ocf:heartbeat:nfsserver")
class NfsServer(ResourceAgent):
    """ocf:heartbeat:nfsserver: the NFS server, which keeps its state on shared storage (nfs_shared_infodir)."""

    checks = "nfsserver"
    fits_any_server = False

    def is_running(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """Return whether the server's unit is active."""
        return is_serving(machine)

    def check_unit(self, call: AgentCall) -> ActionResult | None:
        """Check that the server is installed."""
        reason = "No init script or systemd unit file detected for nfs server"
        return None if systemd.get_unit_file(call.machine, SERVER) else ActionResult(NOT_INSTALLED, reason, CHECK_MS)

    def monitor(self, call: AgentCall) -> ActionOutcome:
        """Check the server and the lock daemon."""
        if not is_serving(call.machine):
            return ActionResult(NOT_RUNNING, after=CHECK_MS)
        if not is_true(call.parameters.get("nfsv4_only")) and not call.machine.is_active(LOCK_DAEMON):
            return ActionResult(ERROR, "rpc-statd is not running", CHECK_MS)
        return ActionResult(OK, after=CHECK_MS)

    def start(self, call: AgentCall) -> ActionOutcome:
        """Mount the shared state directory and start the units. Fails if the directory cannot be created."""
        if is_serving(call.machine) and not call.phase:
            return ActionResult(OK, after=CHECK_MS)
        if not call.phase:
            self._mount_state_directory(call)
            set_exports(call.sim, call.node, [])
            systemd.start_all(call.sim, call.node, ("rpcbind.service", *HELPER_UNITS, SERVER))
            return ActionPending("look", POLL_INTERVAL_MS)
        if systemd.get_state(call.machine, SERVER).active in ("failed", "inactive"):
            return ActionResult(ERROR, "Failed to start NFS server", CHECK_MS)
        return ActionResult(OK, after=CHECK_MS) if is_serving(call.machine) else ActionPending("look", POLL_INTERVAL_MS)

    def _mount_state_directory(self, call: AgentCall) -> None:
        """Create the state files in ``nfs_shared_infodir``, if it is set, and bind it to the state directory."""
        folder = call.parameters.get("nfs_shared_infodir", "").rstrip("/")
        if folder and find_mount(call.machine, STATE_DIRECTORY) is None:
            machine = call.machine.with_file(f"{folder}/rmtab", "", now=call.sim.now)
            machine = machine.with_file(f"{folder}/v4recovery/.keep", "", now=call.sim.now)
            call.set_machine(add_mount(machine, MountEntry(folder, STATE_DIRECTORY, "none", "rw,bind"), call.sim.now))

    def stop(self, call: AgentCall) -> ActionOutcome:
        """Stop the units and unmount the shared state directory."""
        if not call.phase:
            for unit in (SERVER, *HELPER_UNITS):
                if call.machine.is_active(unit):
                    systemd.stop(call.sim, call.node, unit)
            return ActionPending("look", POLL_INTERVAL_MS)
        if is_serving(call.machine):
            return ActionPending("look", POLL_INTERVAL_MS)
        bound = find_mount(call.machine, STATE_DIRECTORY)
        if bound is not None:
            call.set_machine(remove_mount(call.machine, bound, call.sim.now))
        return ActionResult(OK, after=CHECK_MS)


@register_agent("ocf:heartbeat:exportfs")
class Exportfs(StateFileAgent):
    """ocf:heartbeat:exportfs: directories that the NFS server exports to the specified clients."""

    checks = "exportfs"
    fits_any_server = False

    def _list_directories(self, parameters: Mapping[str, str]) -> list[str]:
        return [directory.rstrip("/") or "/" for directory in parameters.get("directory", "").split()]

    def is_running(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """Return whether the directories have been exported since the last boot, which the export table outlasts."""
        return super().is_running(machine, parameters) and self._is_exported(machine, parameters)

    def _is_exported(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        known = {(entry.directory, entry.client) for entry in list_exports(machine)}
        client = parameters.get("clientspec", "")
        return bool(known) and all((directory, client) in known for directory in self._list_directories(parameters))

    def check_paths(self, call: AgentCall) -> ActionResult | None:
        """Check that all paths exist."""
        missing = [path for path in self._list_directories(call.parameters) if not call.machine.files.exists(path)]
        return ActionResult(NOT_CONFIGURED, f"{missing[0]} does not exist", CHECK_MS) if missing else None

    def check_directories(self, call: AgentCall) -> ActionResult | None:
        """Check that all paths are directories."""
        is_valid = all(map(call.machine.files.is_dir, self._list_directories(call.parameters)))
        return None if is_valid else ActionResult(NOT_INSTALLED, after=CHECK_MS)

    def monitor(self, call: AgentCall) -> ActionOutcome:
        """Check that the directories are exported."""
        up = self._is_up(call) and self._is_exported(call.machine, call.parameters)
        return ActionResult(OK if up else NOT_RUNNING, after=CHECK_MS)

    def start(self, call: AgentCall) -> ActionOutcome:
        """Export the directories, each with a distinct fsid."""
        first_fsid = call.parameters["fsid"]
        for offset, directory in enumerate(self._list_directories(call.parameters)):
            fsid = str(int(first_fsid) + offset) if is_number(first_fsid) else first_fsid
            other_options = [
                option
                for option in call.parameters.get("options", "").split(",")
                if option and not option.startswith("fsid=")
            ]
            options = ",".join((*other_options, f"fsid={fsid}"))
            export(call.sim, call.node, NfsExport(directory, call.parameters["clientspec"], options))
        self._set_started(call, True)
        return ActionResult(OK, after=CHECK_MS)

    def stop(self, call: AgentCall) -> ActionOutcome:
        """Remove the exports, optionally waiting for the clients' leases to expire."""
        if not call.phase and self._is_up(call) and is_true(call.parameters.get("wait_for_leasetime_on_stop")):
            return ActionPending("lease", LEASE_WAIT_MS)
        for directory in self._list_directories(call.parameters):
            unexport(call.sim, call.node, directory, call.parameters["clientspec"])
        self._set_started(call, False)
        return ActionResult(OK, after=CHECK_MS)


@register_agent("ocf:heartbeat:nfsnotify")
class Nfsnotify(StateFileAgent):
    """ocf:heartbeat:nfsnotify: a request to NFSv3 clients to reclaim their locks, simulated as a log message."""

    checks = "nfsnotify"
    fits_any_server = False

    def is_running(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """Return whether the clients were notified and the lock daemon is still running."""
        return super().is_running(machine, parameters) and machine.is_active(LOCK_DAEMON)

    def monitor(self, call: AgentCall) -> ActionOutcome:
        """Fail if the clients were notified but the lock daemon is no longer running."""
        if not self._is_up(call):
            return ActionResult(NOT_RUNNING, after=CHECK_MS)
        if call.machine.is_active(LOCK_DAEMON):
            return ActionResult(OK, after=CHECK_MS)
        return ActionResult(ERROR, "rpc.statd is no longer running, sm-notify needs to re-notify clients", CHECK_MS)

    def start(self, call: AgentCall) -> ActionOutcome:
        """Notify the clients. Requires a running lock daemon."""
        if not call.machine.is_active(LOCK_DAEMON):
            return ActionResult(NOT_RUNNING, after=CHECK_MS)
        if not self._is_up(call):
            source = call.parameters.get("source_host") or "the default address"
            syslog(call.sim, call.node, "sm-notify", f"clients are notified with the source {source}")
            self._set_started(call, True)
        return ActionResult(OK, after=CHECK_MS)

    def stop(self, call: AgentCall) -> ActionOutcome:
        """Remove the state file."""
        self._set_started(call, False)
        return ActionResult(OK, after=CHECK_MS)

"""The controld and lvmlockd agents, which run the distributed lock manager and the LVM lock daemon."""

from collections.abc import Mapping

from hasim.core.cib.value_parsing import is_true
from hasim.simulator.linux.log import syslog
from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.process import TERM, find_pids, kill, spawn
from hasim.simulator.linux.storage.lvm import get_locks
from hasim.simulator.linux.storage.lvm_conf import USE_LVMLOCKD, read_setting, write_setting
from hasim.simulator.stack.agents import (
    ActionOutcome,
    ActionPending,
    ActionResult,
    AgentCall,
    ResourceAgent,
    register_agent,
)
from hasim.simulator.stack.agents.ocf import ERROR, NOT_CONFIGURED, NOT_RUNNING, OK
from hasim.simulator.stack.daemons.controller import get_cluster_option
from hasim.simulator.stack.observation import Observation

CHECK_MS, START_MS, STOP_MS = 80, 1100, 1100
DLM, LOCKD = "dlm_controld", "lvmlockd"


@register_agent("ocf:pacemaker:controld")
class Controld(ResourceAgent):
    """ocf:pacemaker:controld: the distributed lock manager. It requires fencing but does not wait for it."""

    checks = "controld"
    fits_any_server = False

    def is_running(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """Return whether the daemon is running."""
        return bool(machine.processes.find_by_name(parameters.get("daemon") or DLM))

    def monitor(self, call: AgentCall) -> ActionOutcome:
        """Check that the daemon is running."""
        return ActionResult(OK if self.is_running(call.machine, call.parameters) else NOT_RUNNING, after=CHECK_MS)

    def start(self, call: AgentCall) -> ActionOutcome:
        """Start the daemon. Fails if fencing is disabled."""
        if self.is_running(call.machine, call.parameters):
            return ActionResult(OK, after=CHECK_MS)
        if not is_true(call.parameters.get("allow_stonith_disabled")) and not self._is_fencing_enabled(call):
            return self._refuse_start(call)
        daemon = call.parameters.get("daemon") or DLM
        if call.machine.find_file(f"/usr/sbin/{daemon}") is None:
            return ActionResult(NOT_RUNNING, after=START_MS)
        corosync = call.sim.stacks[call.node].corosync
        data = {"cluster": corosync.conf.cluster_name} if corosync else {}
        spawn(call.sim, call.node, daemon, f"{daemon} {call.parameters.get('args') or '-s 0'}", data=data)
        return ActionResult(OK, after=START_MS)

    def _refuse_start(self, call: AgentCall) -> ActionResult:
        error = "ERROR: The cluster property stonith-enabled may not be deactivated to use the DLM"
        if not call.by_hand:
            syslog(call.sim, call.node, f"controld({call.request.resource})", error)
        observation = Observation("needs-fencing", "stonith-enabled=false")
        return ActionResult(NOT_CONFIGURED, after=CHECK_MS, log=(error,), observation=observation)

    def _is_fencing_enabled(self, call: AgentCall) -> bool:
        return is_true(get_cluster_option(call.sim, call.node, "stonith-enabled"))

    def stop(self, call: AgentCall) -> ActionOutcome:
        """Stop the daemon, which waits while GFS2 or lvmlockd holds locks."""
        if not self.is_running(call.machine, call.parameters):
            return ActionResult(OK, after=CHECK_MS)
        has_gfs2_mount = any(
            name == call.node and attachment.fstype == "gfs2"
            for (name, _), attachment in call.sim.storage.attached.items()
        )
        if has_gfs2_mount or find_pids(call.sim, call.node, LOCKD):
            return ActionPending("locks", after=1000)
        for pid in find_pids(call.sim, call.node, call.parameters.get("daemon") or DLM):
            kill(call.sim, call.node, pid, TERM)
        return ActionResult(OK, after=STOP_MS)


@register_agent("ocf:heartbeat:lvmlockd")
class Lvmlockd(ResourceAgent):
    """ocf:heartbeat:lvmlockd: the lock daemon for shared volume groups. The agent enables it in lvm.conf."""

    checks = "lvmlockd"
    fits_any_server = False

    def is_running(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """Return whether the daemon is running."""
        return bool(machine.processes.find_by_name(LOCKD))

    def monitor(self, call: AgentCall) -> ActionOutcome:
        """Check that the daemon is running."""
        up = self.is_running(call.machine, call.parameters)
        return ActionResult(OK if up else NOT_RUNNING, after=CHECK_MS)

    def start(self, call: AgentCall) -> ActionOutcome:
        """Set use_lvmlockd and start the daemon, which requires a running lock manager."""
        self._enable(call)
        if not find_pids(call.sim, call.node, DLM):
            return ActionResult(NOT_CONFIGURED, "DLM is not running. Is it configured?", CHECK_MS)
        if not self.is_running(call.machine, call.parameters):
            spawn(call.sim, call.node, LOCKD, f"{LOCKD} -p /run/lvmlockd.pid -A 1 -g dlm")
        return ActionResult(OK, after=START_MS)

    def _enable(self, call: AgentCall) -> None:
        if read_setting(call.machine, USE_LVMLOCKD, "0") != "1":
            call.set_machine(write_setting(call.machine, USE_LVMLOCKD, "1", call.sim.now))

    def stop(self, call: AgentCall) -> ActionOutcome:
        """Stop the daemon. Fails while a volume in a shared volume group is active."""
        if not self.is_running(call.machine, call.parameters):
            return ActionResult(OK, after=CHECK_MS)
        has_volume_lock = any("=" in lock for lock in get_locks(call.machine))  # For example, "vg/lv=ex".
        if has_volume_lock:
            return ActionResult(ERROR, "Failed to close lockspace, exit code: 1", STOP_MS)
        for pid in find_pids(call.sim, call.node, LOCKD):
            kill(call.sim, call.node, pid, TERM)
        return ActionResult(OK, after=STOP_MS)

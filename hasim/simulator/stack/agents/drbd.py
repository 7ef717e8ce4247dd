"""The DRBD agent: a replicated block device whose promotion scores reflect which replicas are up to date."""

from collections.abc import Mapping
from dataclasses import replace
from typing import ClassVar

from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.storage import drbd as drbd_state
from hasim.simulator.linux.storage.device_paths import is_drbd_in_use
from hasim.simulator.linux.storage.drbd import DOWN, PRIMARY, SECONDARY
from hasim.simulator.stack.agents import ActionOutcome, ActionResult, AgentCall, ResourceAgent, register_agent
from hasim.simulator.stack.agents.ocf import ERROR, NOT_CONFIGURED, NOT_INSTALLED, NOT_RUNNING, OK, PROMOTED
from hasim.simulator.stack.daemons import attributes

CHECK_MS, START_MS, PROMOTE_MS = 60, 1100, 120
SCORES = "5 10 1000 10000"
"""The four promotion scores, from lowest to highest.

They apply if the data is merely consistent, up to date only on the peer, up to date without a peer, or up to date.
"""


@register_agent("ocf:linbit:drbd")
class Drbd(ResourceAgent):
    """ocf:linbit:drbd: a replicated block device. Promotion scores show which replicas are up to date."""

    checks = "drbd"
    fits_any_server = False
    has_metadata = False
    wide = True
    parameters = (
        "drbd_resource", "drbdconf", "adjust_master_score", "stop_outdates_secondary", "ignore_missing_notifications",
        "wfc_timeout",
    )  # fmt: skip
    required = ("drbd_resource",)
    timeouts: ClassVar[Mapping[str, int]] = {"start": 240, "stop": 100, "promote": 90, "demote": 90, "notify": 90}
    advised_actions = (
        *((action, {"timeout": str(seconds)}) for action, seconds in {**timeouts, "reload": 30}.items()),
        ("monitor", {"timeout": "20", "interval": "20", "role": "Slave"}),
        ("monitor", {"timeout": "20", "interval": "10", "role": "Master"}),
    )

    def is_running(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """Return whether the local replica is up, in any role."""
        return drbd_state.load(machine, parameters.get("drbd_resource", "")).role != DOWN

    def is_promoted(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """Return whether the local replica is Primary."""
        return drbd_state.load(machine, parameters.get("drbd_resource", "")).role == PRIMARY

    def _get_drbd_resource(self, call: AgentCall) -> str:
        return call.parameters.get("drbd_resource", "")

    def _get_replica(self, call: AgentCall) -> drbd_state.DrbdReplica:
        return drbd_state.load(call.machine, self._get_drbd_resource(call))

    def check_resource(self, call: AgentCall) -> ActionResult | None:
        """Check that the DRBD resource is configured and allows as many Primaries as the clone."""
        name = self._get_drbd_resource(call)
        config = drbd_state.list_resources(call.machine).get(name)
        if config is None:
            if call.probe:
                return ActionResult(NOT_RUNNING, after=30)
            reason = f"DRBD resource {name} not found in configuration file /etc/drbd.conf."
            return ActionResult(NOT_INSTALLED, reason, after=30)
        meta = call.request.meta
        wants_two_primaries = int(meta.get("CRM_meta_promoted_max") or meta.get("CRM_meta_master_max") or 1) > 1
        if wants_two_primaries and call.request.operation in ("start", "promote") and not config.allows_two_primaries:
            reason = f"master-max > 1, but DRBD resource {config.name} does not allow-two-primaries."
            return ActionResult(NOT_CONFIGURED, reason, after=30)
        return None

    def monitor(self, call: AgentCall) -> ActionOutcome:
        """Return PROMOTED, OK, or NOT_RUNNING according to the role, and update the promotion score."""
        drbd_state.synchronize(call.sim, call.node, self._get_drbd_resource(call))
        role = self._get_replica(call).role
        if role == DOWN:
            return ActionResult(NOT_RUNNING, after=CHECK_MS)
        self._mark_diverged(call)
        self._update_score(call)
        return ActionResult(PROMOTED if role == PRIMARY else OK, after=CHECK_MS)

    def _mark_diverged(self, call: AgentCall) -> None:
        """Mark the data as diverged if this Primary keeps writing without its peer."""
        name = self._get_drbd_resource(call)
        if self._get_replica(call).role == PRIMARY and not drbd_state.list_connected_peers(call.sim, call.node, name):
            drbd_state.diverge(call.sim, call.node, name)

    def _update_score(self, call: AgentCall) -> None:
        """Set the promotion score according to the local disk state and the connection to the peer."""
        replica = self._get_replica(call)
        scores = call.parameters.get("adjust_master_score", "").split()
        consistent_score, peer_only_score, isolated_score, best_score = scores if len(scores) == 4 else SCORES.split()
        peers = drbd_state.list_connected_peers(call.sim, call.node, self._get_drbd_resource(call))
        if replica.up_to_date:
            self._set_score(call, best_score if replica.role == PRIMARY or peers else isolated_score)
        # No replica has been chosen as the source of the initial synchronization.
        elif replica.disk_state == "Inconsistent":
            self._set_score(call, None)
        else:
            self._set_score(call, peer_only_score if peers else consistent_score)

    def _set_score(self, call: AgentCall, score: str | None) -> None:
        attributes.update(call.sim, call.node, call.node, f"master-{call.request.resource}", score)

    def start(self, call: AgentCall) -> ActionOutcome:
        """Bring the local replica up as Secondary and connect to the peer."""
        name = self._get_drbd_resource(call)
        state_path = drbd_state.get_state_path(name)
        # Without an OS profile, a replica that was never created is treated as initialized.
        if call.machine.os.name and not call.machine.files.is_file(state_path):
            return ActionResult(ERROR, "No valid meta-data signature found", START_MS)
        drbd_state.bring_up(call.sim, call.node, name)
        self._update_score(call)
        return ActionResult(OK, after=START_MS)

    def promote(self, call: AgentCall) -> ActionOutcome:
        """Become Primary; fails if the local data is outdated or a second Primary is not allowed."""
        replica, name = self._get_replica(call), self._get_drbd_resource(call)
        if replica.role == DOWN:
            return ActionResult(NOT_RUNNING, after=CHECK_MS)
        has_conflict = drbd_state.has_conflicting_primary(call.sim, call.node, name)
        can_promote = replica.up_to_date and not has_conflict
        if replica.role != PRIMARY and not can_promote:
            return ActionResult(ERROR, after=PROMOTE_MS)
        drbd_state.set_role(call.sim, call.node, name, PRIMARY)
        self._update_score(call)
        return ActionResult(OK, after=PROMOTE_MS)

    def demote(self, call: AgentCall) -> ActionOutcome:
        """Become Secondary; fails if the device is in use."""
        if self._get_replica(call).role == DOWN:
            return ActionResult(NOT_RUNNING, after=CHECK_MS)
        if self._is_in_use(call):
            return ActionResult(ERROR, after=PROMOTE_MS)
        drbd_state.set_role(call.sim, call.node, self._get_drbd_resource(call), SECONDARY)
        self._update_score(call)
        return ActionResult(OK, after=PROMOTE_MS)

    def _is_in_use(self, call: AgentCall) -> bool:
        return is_drbd_in_use(call.sim, call.node, self._get_drbd_resource(call))

    def stop(self, call: AgentCall) -> ActionOutcome:
        """Take the local replica down, marking it as outdated if a connected peer remains Primary."""
        self._set_score(call, None)
        replica, name = self._get_replica(call), self._get_drbd_resource(call)
        if replica.role == DOWN:
            return ActionResult(OK, after=CHECK_MS)
        if replica.role == PRIMARY and self._is_in_use(call):
            return ActionResult(ERROR, after=PROMOTE_MS)
        peers = drbd_state.list_connected_peers(call.sim, call.node, name)
        outdated = any(drbd_state.load(call.sim.machines[peer], name).role == PRIMARY for peer in peers)
        stopped = replace(replica, role=DOWN, up_to_date=replica.up_to_date and not outdated, alone=False)
        call.set_machine(drbd_state.save(call.machine, name, stopped, call.sim.now))
        return ActionResult(OK, after=START_MS)

    def notify(self, call: AgentCall) -> ActionOutcome:
        """Update the promotion score after an action on another instance."""
        if self._get_replica(call).role != DOWN:
            drbd_state.synchronize(call.sim, call.node, self._get_drbd_resource(call))
            self._update_score(call)
        return ActionResult(OK, after=40)

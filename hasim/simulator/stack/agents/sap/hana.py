"""The SAPHana and SAPHanaTopology agents: system replication between two sites, and takeover."""

from collections.abc import Mapping
from typing import ClassVar

from hasim.core.cib.value_parsing import is_true
from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.network.reachability import can_reach_peer
from hasim.simulator.linux.process import TERM, Process, kill, spawn
from hasim.simulator.stack.agents import ActionOutcome, ActionResult, AgentCall, ResourceAgent, register_agent
from hasim.simulator.stack.agents.ocf import ERROR, INVALID_ARGUMENTS, NOT_RUNNING, OK, PROMOTED
from hasim.simulator.stack.agents.simple import StateFileAgent
from hasim.simulator.stack.daemons import attributes

CHECK_MS, START_MS, STOP_MS, TAKEOVER_MS = 300, 20_000, 8000, 12_000
PROGRAM = "hdbnameserver"
LANDSCAPE_ERROR, LANDSCAPE_OK = 1, 4
"""The first field of the ``roles`` attribute for a stopped and for a running database."""
PRIMARY, SECONDARY, UNREGISTERED = "primary", "sync", "none"
"""Database replication modes. After a takeover, the former primary must be registered before it can replicate."""
SCORES = {PRIMARY: "150", SECONDARY: "100", UNREGISTERED: "-9000"}
DISCONNECTED_SCORE = "-INFINITY"
"""The promotion score of a secondary that is not receiving data from its primary."""


def get_mode_path(system: str) -> str:
    """Return the path of the file that stores the replication mode of a node's database."""
    return f"/usr/sap/{system}/SYS/global/hdb/mode"


class HanaAgent(ResourceAgent):
    """Base class of both SAP HANA agents."""

    fits_any_server = False
    has_metadata = False
    wide = True

    def _read_mode(self, call: AgentCall, node: str = "") -> str:
        """Return the replication mode of a node's database. Initially, the first node is the primary."""
        path, node = get_mode_path(call.parameters.get("SID", "")), node or call.node
        files = call.sim.machines[node].files
        if files.is_file(path):
            return files.read(path).strip()
        return PRIMARY if node == call.sim.nodes[0] else SECONDARY

    def _find_database(self, machine: Machine, parameters: Mapping[str, str]) -> Process | None:
        system = parameters.get("SID", "")
        return next(
            (process for process in machine.processes.find_by_name(PROGRAM) if process.data.get("system") == system),
            None,
        )

    def _validate(self, call: AgentCall) -> ActionResult | None:
        missing = next((name for name in ("SID", "InstanceNumber") if not call.parameters.get(name)), None)
        return ActionResult(INVALID_ARGUMENTS, f"Please set parameter {missing}", CHECK_MS) if missing else None

    def _publish(self, call: AgentCall, name: str, value: str | None) -> None:
        system = call.parameters["SID"].lower()
        attributes.update(call.sim, call.node, call.node, f"hana_{system}_{name}", value)


@register_agent("ocf:suse:SAPHanaTopology", "ocf:heartbeat:SAPHanaTopology")
class SapHanaTopology(HanaAgent, StateFileAgent):
    """ocf:suse:SAPHanaTopology: node attributes that report the role of each node's database."""

    parameters = ("SID", "InstanceNumber")
    required = ("SID", "InstanceNumber")
    timeouts: ClassVar[Mapping[str, int]] = {"start": 600, "stop": 300, "monitor": 600}

    def _publish_roles(self, call: AgentCall) -> None:
        is_up = self._find_database(call.machine, call.parameters) is not None
        status = LANDSCAPE_OK if is_up else LANDSCAPE_ERROR
        role = "P" if self._read_mode(call) == PRIMARY else "S"
        self._publish(call, "roles", f"{status}:{role}:master1:master:worker:master")

    def monitor(self, call: AgentCall) -> ActionOutcome:
        """Update the attributes."""
        error = self._validate(call)
        if error or not self._is_up(call):
            return error or ActionResult(NOT_RUNNING, after=CHECK_MS)
        self._publish_roles(call)
        return ActionResult(OK, after=CHECK_MS)

    def start(self, call: AgentCall) -> ActionOutcome:
        """Start publishing the attributes."""
        error = self._validate(call)
        if not error:
            self._set_started(call, True)
            self._publish_roles(call)
        return error or ActionResult(OK, after=CHECK_MS)

    def stop(self, call: AgentCall) -> ActionOutcome:
        """Stop publishing the attributes."""
        self._set_started(call, False)
        return ActionResult(OK, after=CHECK_MS)


@register_agent("ocf:suse:SAPHana", "ocf:heartbeat:SAPHana")
class SapHana(HanaAgent):
    """ocf:suse:SAPHana: a replicated database with takeover. Loading time is not simulated."""

    parameters = (
        "SID", "InstanceNumber", "PREFER_SITE_TAKEOVER", "DUPLICATE_PRIMARY_TIMEOUT", "AUTOMATED_REGISTER",
    )  # fmt: skip
    required = ("SID", "InstanceNumber")
    timeouts: ClassVar[Mapping[str, int]] = {
        "start": 3600, "stop": 3600, "promote": 3600, "demote": 320, "monitor": 700,
    }  # fmt: skip

    def is_running(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """Return whether the database is running."""
        return self._find_database(machine, parameters) is not None

    def is_promoted(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """Return whether the running database is the primary."""
        process = self._find_database(machine, parameters)
        return process is not None and bool(process.data.get("primary"))

    def _find_primary(self, call: AgentCall) -> str:
        """Return a reachable node with a running primary, or "" if there is none."""
        for node, machine in call.sim.machines.items():
            is_reachable = node != call.node and machine.on and can_reach_peer(call.sim, call.node, node)
            if is_reachable and self._read_mode(call, node) == PRIMARY and self.is_running(machine, call.parameters):
                return node
        return ""

    def _update_status(self, call: AgentCall) -> None:
        """Update the promotion score and the replication state."""
        mode = self._read_mode(call)
        synced = mode == PRIMARY or (mode == SECONDARY and self._is_in_sync(call))
        if mode == PRIMARY:
            state = "PRIM"
        elif synced:
            state = "SOK"
        else:
            state = "SFAIL"
        self._publish(call, "sync_state", state)
        is_disconnected = not synced and mode != UNREGISTERED
        score = DISCONNECTED_SCORE if is_disconnected else SCORES[mode]
        attributes.update(call.sim, call.node, call.node, f"master-{call.request.resource}", score)

    def _is_in_sync(self, call: AgentCall) -> bool:
        """Update the lag marker, and return whether the secondary is in sync or was when its primary was lost."""
        lag_marker = f"{get_mode_path(call.parameters['SID'])}.behind"
        reachable_primary = self._find_primary(call)
        machine = call.machine
        if reachable_primary and machine.find_file(lag_marker) is not None:
            call.set_machine(machine.without_file(lag_marker))
        has_primary_elsewhere = any(
            self._read_mode(call, node) == PRIMARY and self.is_running(other, call.parameters) and other.on
            for node, other in call.sim.machines.items()
            if node != call.node
        )
        # A primary that runs out of reach takes writes that this node misses. The marker outlasts that primary.
        if not reachable_primary and has_primary_elsewhere and machine.find_file(lag_marker) is None:
            call.set_machine(machine.with_file(lag_marker, "", now=call.sim.now))
        return call.machine.find_file(lag_marker) is None

    def monitor(self, call: AgentCall) -> ActionOutcome:
        """Report the state and role of the database, and update the promotion score."""
        error = self._validate(call)
        if error or not self.is_running(call.machine, call.parameters):
            return error or ActionResult(NOT_RUNNING, after=CHECK_MS)
        if not call.probe:
            self._update_status(call)
        return ActionResult(PROMOTED if self.is_promoted(call.machine, call.parameters) else OK, after=CHECK_MS)

    def _set_mode(self, call: AgentCall, mode: str) -> None:
        path = get_mode_path(call.parameters["SID"])
        call.set_machine(call.machine.with_file(path, f"{mode}\n", now=call.sim.now))

    def start(self, call: AgentCall) -> ActionOutcome:
        """Start the database, first registering a former primary if AUTOMATED_REGISTER allows it."""
        error = self._validate(call)
        if error or self.is_running(call.machine, call.parameters):
            return error or ActionResult(OK, after=CHECK_MS)
        was_taken_over = self._read_mode(call) in (PRIMARY, UNREGISTERED) and self._find_primary(call) != ""
        if was_taken_over:
            self._set_mode(call, SECONDARY if is_true(call.parameters.get("AUTOMATED_REGISTER")) else UNREGISTERED)
        self._launch(call, primary=False)
        self._update_status(call)
        return ActionResult(OK, after=START_MS)

    def _launch(self, call: AgentCall, *, primary: bool) -> None:
        system = call.parameters["SID"]
        command = f"{PROGRAM} -n {system} -i {call.parameters['InstanceNumber']}"
        spawn(
            call.sim,
            call.node,
            PROGRAM,
            command,
            user=f"{system.lower()}adm",
            data={"system": system, "primary": primary},
        )

    def _terminate(self, call: AgentCall) -> None:
        process = self._find_database(call.machine, call.parameters)
        if process is not None:
            kill(call.sim, call.node, process.pid, TERM)

    def promote(self, call: AgentCall) -> ActionOutcome:
        """Promote the database, performing a takeover if it is the secondary."""
        if not self.is_running(call.machine, call.parameters):
            return ActionResult(NOT_RUNNING, after=CHECK_MS)
        if self._read_mode(call) == UNREGISTERED:
            return ActionResult(ERROR, after=CHECK_MS)
        is_takeover = self._read_mode(call) != PRIMARY
        self._set_mode(call, PRIMARY)
        self._terminate(call)
        self._launch(call, primary=True)
        self._update_status(call)
        return ActionResult(OK, after=TAKEOVER_MS if is_takeover else CHECK_MS)

    def demote(self, call: AgentCall) -> ActionOutcome:
        """Demote the database."""
        if not self.is_running(call.machine, call.parameters):
            return ActionResult(NOT_RUNNING, after=CHECK_MS)
        self._terminate(call)
        self._launch(call, primary=False)
        return ActionResult(OK, after=CHECK_MS)

    def stop(self, call: AgentCall) -> ActionOutcome:
        """Stop the database."""
        running = self.is_running(call.machine, call.parameters)
        self._terminate(call)
        return ActionResult(OK, after=STOP_MS if running else CHECK_MS)

    def notify(self, call: AgentCall) -> ActionOutcome:
        """Ignore notifications."""
        return ActionResult(OK, after=CHECK_MS)

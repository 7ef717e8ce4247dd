"""The Dummy agent, a resource backed only by a state file. Deleting the file simulates a crash."""

from collections.abc import Mapping

from hasim.core.cib import is_number
from hasim.simulator.linux.machine import Machine
from hasim.simulator.stack.agents import (
    ActionOutcome,
    ActionPending,
    ActionResult,
    AgentCall,
    ResourceAgent,
    register_agent,
)
from hasim.simulator.stack.agents.ocf import ERROR, NOT_RUNNING, OK

DURATION_MS = 30
SLEEPING_ACTIONS = ("monitor", "start", "stop", "migrate_to", "migrate_from", "reload-agent")
STOP_ACTIONS = ("stop", "migrate_to")
COLLISION_REASON = "alternate universe collision"
"""The exit reason if another action of the agent seems to be in progress."""


@register_agent("ocf:pacemaker:Dummy")
class Dummy(ResourceAgent):
    """ocf:pacemaker:Dummy: a test resource that consists of a state file. It fails if the file is deleted."""

    checks = "pacemaker:Dummy"
    directory = "/run"
    drops_instance_number = True
    parameters: tuple[str, ...] = ("state", "passwd", "fake", "op_sleep", "fail_start_on", "envfile")
    reloadable = frozenset({"passwd", "fake", "op_sleep", "fail_start_on", "envfile"})
    legacy_reloadable = frozenset({"fake", "fail_start_on"})

    def state_file(self, machine: Machine, parameters: Mapping[str, str]) -> str:
        """Return the `state` parameter, or a default state file path derived from the resource ID."""
        directory = machine.dialect.state_directory if self.directory == "/run" else self.directory
        return parameters.get("state") or f"{directory}/{type(self).__name__}-{parameters.get('#id', '')}.state"

    def is_running(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """Return whether the state file exists."""
        return machine.find_file(self.state_file(machine, parameters)) is not None

    def _get_state_path(self, call: AgentCall) -> str:
        name = call.request.resource
        if self.drops_instance_number and call.request.meta.get("CRM_meta_globally_unique") != "true":
            name = call.request.primitive_id  # This also covers the leftover file of a removed unique clone instance.
        return self.state_file(call.machine, {**call.parameters, "#id": name})

    def _is_up(self, call: AgentCall) -> bool:
        return call.machine.find_file(self._get_state_path(call)) is not None

    def _read_parameter(self, call: AgentCall, name: str) -> str:
        """Return the value of a parameter, or "" if it is unset or this agent does not have it."""
        return call.parameters.get(name, "") if name in self.parameters else ""

    def execute(self, call: AgentCall) -> ActionOutcome:
        """Run an action; with `op_sleep`, most actions first sleep for that many seconds.

        A file next to the state file marks the sleep. If the action is killed meanwhile, the file is left behind, and
        monitors interpret it as a concurrent action and fail until a stop removes the file.
        """
        seconds = self._read_parameter(call, "op_sleep")
        if call.request.operation not in SLEEPING_ACTIONS or not is_number(seconds) or int(seconds) == 0:
            return super().execute(call)
        marker = f"{self._get_state_path(call)}.serialized"
        if call.phase:  # The sleep is over.
            call.set_machine(call.machine.without_file(marker))
            return super().execute(call)
        if call.machine.find_file(marker) is not None and call.request.operation not in STOP_ACTIONS:
            return self._handle_collision(call)
        call.set_machine(call.machine.with_file(marker, "", now=call.sim.now))
        return ActionPending("slept", int(seconds) * 1000)

    def _handle_collision(self, call: AgentCall) -> ActionOutcome:
        """Handle an apparently concurrent action. A monitor fails, whereas a start proceeds as if stopped."""
        if call.request.operation == "monitor":
            return ActionResult(ERROR, COLLISION_REASON, DURATION_MS)
        return super().execute(call)

    def monitor(self, call: AgentCall) -> ActionOutcome:
        """Return OK if the state file exists, unless OCF_CHECK_LEVEL selects one of the agent's test modes.

        Level 10 takes 30 seconds, level 30 fails, and level 40 exits with the number in the state file. The random
        failures of level 20 are not simulated.
        """
        file = call.machine.find_file(self._get_state_path(call))
        if file is None:
            return ActionResult(NOT_RUNNING, after=DURATION_MS)
        level, code = call.parameters.get("OCF_CHECK_LEVEL"), str(file.content).strip()
        if level == "30":
            return ActionResult(ERROR, "hyperdrive quota reached", DURATION_MS)
        if level == "40" and is_number(code):
            reason = f"CPU ejected. Observed leaving the Kronosnet galaxy at {code} times the speed of light."
            return ActionResult(int(code[:9]) % 256, reason, DURATION_MS)
        return ActionResult(OK, after=DURATION_MS + (30_000 if level == "10" else 0))

    def start(self, call: AgentCall) -> ActionOutcome:
        """Create the state file. On the `fail_start_on` node, create the file but report a failure."""
        if not self._is_up(call):
            call.set_machine(call.machine.with_file(self._get_state_path(call), "", now=call.sim.now))
        should_fail = self._read_parameter(call, "fail_start_on") == call.node
        return ActionResult(ERROR if should_fail else OK, after=DURATION_MS)

    def stop(self, call: AgentCall) -> ActionOutcome:
        """Remove the state file and any marker file left by an action that was killed while sleeping."""
        path = self._get_state_path(call)
        call.set_machine(call.machine.without_file(path).without_file(f"{path}.serialized"))
        return ActionResult(OK, after=DURATION_MS)

    def migrate_to(self, call: AgentCall) -> ActionOutcome:
        """Stop the resource on the source node. There is no data to migrate."""
        return self.stop(call)

    def migrate_from(self, call: AgentCall) -> ActionOutcome:
        """Start the resource on the target node. There is no data to migrate."""
        return self.start(call)

    def reload(self, call: AgentCall) -> ActionOutcome:
        """Accept new values of parameters that need no restart."""
        return ActionResult(OK, after=DURATION_MS)

    def reload_agent(self, call: AgentCall) -> ActionOutcome:
        """Accept new parameter values, starting the resource if it is stopped."""
        return self.start(call)


@register_agent("ocf:heartbeat:Dummy")
class HeartbeatDummy(Dummy):
    """ocf:heartbeat:Dummy: a state file like `ocf:pacemaker:Dummy`, but without `op_sleep` and `fail_start_on`."""

    checks = "heartbeat:Dummy"
    directory = "/run/resource-agents"
    drops_instance_number = False
    parameters = ("state", "fake")
    reloadable = frozenset({"fake"})
    legacy_reloadable = reloadable

    def state_file(self, machine: Machine, parameters: Mapping[str, str]) -> str:
        """Return the `state` parameter, or a default state file path derived from the resource ID."""
        return parameters.get("state") or f"{self.directory}/Dummy-{parameters.get('#id', '')}.state"

    def monitor(self, call: AgentCall) -> ActionOutcome:
        """Return OK if the state file exists. If it is missing, only a recurring monitor sets an exit reason."""
        if self._is_up(call):
            return ActionResult(OK, after=DURATION_MS)
        return ActionResult(NOT_RUNNING, "" if call.probe else "No process state file found", DURATION_MS)

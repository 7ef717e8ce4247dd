"""The Stateful agent, a promotable resource backed only by a state file."""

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
from hasim.simulator.stack.agents.ocf import ERROR, NOT_RUNNING, OK, PROMOTED
from hasim.simulator.stack.agents.promotion_score import has_imported_score, set_promotion_score

DURATION_MS = 60
PROMOTED_WORDS = ("master", "promoted")
UNPROMOTED_SCORE, PROMOTED_SCORE = "5", "10"


@register_agent("ocf:pacemaker:Stateful")
class Stateful(ResourceAgent):
    """ocf:pacemaker:Stateful: a promotable test resource. Its promotion score is 10 when promoted and 5 otherwise."""

    parameters = ("state", "envfile", "notify_delay")
    reloadable = frozenset({"envfile", "notify_delay"})

    def _get_state_path(self, machine: Machine, parameters: Mapping[str, str]) -> str:
        directory = machine.dialect.state_directory
        return parameters.get("state") or f"{directory}/Stateful-{parameters.get('#id', '')}.state"

    def _read_role(self, call: AgentCall) -> str:
        file = call.machine.find_file(self._get_state_path(call.machine, call.identified_parameters))
        return str(file.content).strip() if file else ""

    def is_running(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """Return whether the state file exists."""
        return machine.find_file(self._get_state_path(machine, parameters)) is not None

    def is_promoted(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """Return whether the state file contains the promoted role."""
        file = machine.find_file(self._get_state_path(machine, parameters))
        return file is not None and str(file.content).strip().lower() in PROMOTED_WORDS

    def _set_role(self, call: AgentCall, promoted: bool) -> ActionOutcome:
        is_legacy = call.machine.dialect.has_master_role_names
        promoted_word, unpromoted_word = ("master", "slave") if is_legacy else ("Promoted", "Unpromoted")
        role = promoted_word if promoted else unpromoted_word
        path = self._get_state_path(call.machine, call.identified_parameters)
        call.set_machine(call.machine.with_file(path, role + "\n", now=call.sim.now))
        self._set_score(call, PROMOTED_SCORE if promoted else UNPROMOTED_SCORE)
        return ActionResult(OK, after=DURATION_MS)

    def _set_score(self, call: AgentCall, score: str | None) -> None:
        if not has_imported_score(call):
            set_promotion_score(call, score)

    def monitor(self, call: AgentCall) -> ActionOutcome:
        """Report the role in the state file. Return NOT_RUNNING if the file is missing, or ERROR if it is invalid."""
        role = self._read_role(call).lower()
        if role in PROMOTED_WORDS:
            self._set_score(call, PROMOTED_SCORE)
            return ActionResult(PROMOTED, after=DURATION_MS)
        if role in ("slave", "unpromoted"):
            self._set_score(call, UNPROMOTED_SCORE)
            return ActionResult(OK, after=DURATION_MS)
        return ActionResult(ERROR if role else NOT_RUNNING, after=DURATION_MS)

    def start(self, call: AgentCall) -> ActionOutcome:
        """Start the resource, unpromoted."""
        return self._set_role(call, promoted=False)

    def promote(self, call: AgentCall) -> ActionOutcome:
        """Promote the resource; NOT_RUNNING if it is stopped."""
        if not self._read_role(call):
            return ActionResult(NOT_RUNNING, after=DURATION_MS)
        return self._set_role(call, promoted=True)

    def demote(self, call: AgentCall) -> ActionOutcome:
        """Demote the resource; NOT_RUNNING if it is stopped."""
        if not self._read_role(call):
            return ActionResult(NOT_RUNNING, after=DURATION_MS)
        return self._set_role(call, promoted=False)

    def stop(self, call: AgentCall) -> ActionOutcome:
        """Delete the promotion score and stop the resource, unless it is promoted."""
        self._set_score(call, None)
        if self._read_role(call).lower() in PROMOTED_WORDS:
            return ActionResult(PROMOTED, after=DURATION_MS)
        path = self._get_state_path(call.machine, call.identified_parameters)
        call.set_machine(call.machine.without_file(path))
        return ActionResult(OK, after=DURATION_MS)

    def reload_agent(self, call: AgentCall) -> ActionOutcome:
        """Accept new parameters without taking any action."""
        return ActionResult(OK, after=20)

    def notify(self, call: AgentCall) -> ActionOutcome:
        """Ignore notifications, after sleeping for `notify_delay` seconds."""
        delay = call.parameters.get("notify_delay", "")
        if is_number(delay) and int(delay) and not call.phase:
            return ActionPending("slept", int(delay) * 1000)
        return ActionResult(OK, after=20)

    def validate_all(self, call: AgentCall) -> ActionOutcome:
        """Accept all parameters."""
        return ActionResult(OK, after=DURATION_MS)

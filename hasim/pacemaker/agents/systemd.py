"""The class systemd: a unit as a resource. Starting and stopping are jobs of systemd; its state is the truth."""

from __future__ import annotations

from collections.abc import Mapping

from hasim.linux.machine import Machine
from hasim.linux.services import systemd
from hasim.pacemaker.agents.base import ERROR, NOT_INSTALLED, NOT_RUNNING, OK, Again, Agent, Call, Done, Outcome, agent

ASK, NEXT_LOOK = 30, 500
"""Durations in ms: a query of a unit's state; between two checks whether a job has ended."""


@agent("systemd:*", "service:*")
class SystemdUnit(Agent):
    """A unit; it has no parameters."""

    def _unit(self, name: str) -> str:
        return name if "." in name else f"{name}.service"

    def running(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """Whether the unit is active."""
        return machine.active(self._unit(parameters.get("#type", "")))

    def _state(self, call: Call) -> str:
        return systemd.state_of(call.machine, self._unit(call.request.type)).active

    def _unknown(self, call: Call) -> bool:
        return systemd.definition(call.machine, self._unit(call.request.type)) is None

    def monitor(self, call: Call) -> Outcome:
        """Return OK if the unit is active; waits while it is activating or reloading."""
        if self._unknown(call):
            return Done(NOT_RUNNING if call.probe else NOT_INSTALLED, after=ASK)
        state = self._state(call)
        if state in ("activating", "reloading") and not self._restarting(call):
            return Again("look", NEXT_LOOK)
        return Done(OK if state == "active" else NOT_RUNNING, after=ASK)

    def _restarting(self, call: Call) -> bool:
        """Whether the unit only waits for its RestartSec, before systemd starts it again."""
        return systemd.state_of(call.machine, self._unit(call.request.type)).sub == "auto-restart"

    def start(self, call: Call) -> Outcome:
        """Have systemd start the unit, and wait until the job ends."""
        if self._unknown(call):
            return Done(NOT_INSTALLED, f"Unit {self._unit(call.request.type)} not found.", ASK)
        if self._state(call) == "active":
            return Done(OK, after=ASK)
        if call.phase:
            return self._waited(call, failed=("failed", "inactive"))
        systemd.start(call.stage, call.node, self._unit(call.request.type))
        return Again("look", ASK)

    def stop(self, call: Call) -> Outcome:
        """Have systemd stop the unit, and wait until the job ends; OK if the unit does not exist."""
        if self._unknown(call) or self._state(call) in ("inactive", "failed"):
            return Done(OK, after=ASK)
        if call.phase:
            return self._waited(call, failed=())
        systemd.stop(call.stage, call.node, self._unit(call.request.type))
        return Again("look", ASK)

    def _waited(self, call: Call, failed: tuple[str, ...]) -> Outcome:
        return Done(ERROR, after=ASK) if self._state(call) in failed else Again("look", NEXT_LOOK)

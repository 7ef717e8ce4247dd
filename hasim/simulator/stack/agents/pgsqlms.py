"""The pgsqlms agent (PAF). PostgreSQL servers start as standbys, and the primary sets their promotion scores."""

from collections.abc import Mapping
from dataclasses import replace
from typing import ClassVar

from hasim.core.cib import Element
from hasim.core.cib.edits.nvpairs import find_pairs, set_pair
from hasim.core.cib.score import parse_score
from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.process import TERM, kill, spawn
from hasim.simulator.linux.services import postgres
from hasim.simulator.linux.services.postgres import (
    IN_PRODUCTION,
    IN_RECOVERY,
    LABEL,
    PRIMARY,
    RECOVERY_CONF,
    SHUT_DOWN,
    SIGNAL,
)
from hasim.simulator.stack.agents import ActionOutcome, ActionResult, AgentCall, ResourceAgent, register_agent
from hasim.simulator.stack.agents.ocf import (
    ERROR,
    FAILED_PROMOTED,
    INVALID_ARGUMENTS,
    NOT_INSTALLED,
    NOT_RUNNING,
    OK,
    PROMOTED,
)
from hasim.simulator.stack.daemons.cibstore import update_configuration

RECOVERIES = {FAILED_PROMOTED: ("demote", "promote"), ERROR: ("stop", "start")}
"""The first and last action of a recovery in place, by the monitor result of the crashed server."""
CHECK_MS, START_MS, STOP_MS, PROMOTE_MS = 200, 1300, 1200, 1200
INITIAL_SCORE, BEST_SCORE, SCORE_STEP, DISCONNECTED_SCORE = "1", 1000, 10, "-1000"
"""Promotion scores: the initial primary, the best standby, the decrement for each lower rank, a disconnected standby.
"""


@register_agent("ocf:heartbeat:pgsqlms")
class Pgsqlms(ResourceAgent):
    """ocf:heartbeat:pgsqlms: PostgreSQL Automatic Failover (PAF). Replication lag is not simulated."""

    fits_any_server = False
    has_metadata = False
    wide = True
    parameters = (
        "system_user", "bindir", "pgdata", "datadir", "pghost", "pgport", "maxlag", "recovery_template", "start_opts",
    )  # fmt: skip
    timeouts: ClassVar[Mapping[str, int]] = {
        "start": 60, "stop": 60, "promote": 30, "demote": 120, "monitor": 10, "notify": 60,
    }  # fmt: skip

    def _get_pgdata(self, parameters: Mapping[str, str]) -> str:
        return (parameters.get("pgdata") or "/var/lib/pgsql/data").rstrip("/")

    def _get_template(self, parameters: Mapping[str, str]) -> str:
        return parameters.get("recovery_template") or f"{self._get_pgdata(parameters)}/{RECOVERY_CONF}.pcmk"

    def is_running(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """Return whether the server's process is alive."""
        return postgres.find_server(machine, self._get_pgdata(parameters)) is not None

    def is_promoted(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """Return whether the server is a primary."""
        return postgres.get_role(machine, self._get_pgdata(parameters)) == PRIMARY

    def _validate(self, call: AgentCall) -> ActionResult | None:
        """Return an error if programs are missing or the data directory is not configured as this node's standby."""
        pgdata, bindir = self._get_pgdata(call.parameters), call.parameters.get("bindir") or "/usr/bin"
        if call.machine.find_file(f"{bindir}/pg_ctl") is None:
            return ActionResult(NOT_INSTALLED, f"{bindir}/pg_ctl does not exist", CHECK_MS)
        if call.machine.find_file(f"{pgdata}/PG_VERSION") is None:
            return ActionResult(INVALID_ARGUMENTS, f'PG_VERSION does not exist in "{pgdata}"', CHECK_MS)
        template = self._get_template(call.parameters)
        if postgres.uses_recovery_conf(call.machine, pgdata):
            if not call.machine.files.is_file(template):
                return ActionResult(INVALID_ARGUMENTS, f'Recovery template file "{template}" does not exist', CHECK_MS)
            if not postgres.has_standby_mode(call.machine.files.read(template)):
                return ActionResult(
                    INVALID_ARGUMENTS, 'Recovery template file must contain "standby_mode = on"', CHECK_MS
                )
        conninfo = postgres.get_primary_conninfo(call.machine, pgdata, template).split()
        if f"application_name={call.node}" not in conninfo:
            text = f'parameter "primary_conninfo" MUST contain "application_name={call.node}"'
            return ActionResult(INVALID_ARGUMENTS, text, CHECK_MS)
        return None

    def validate_all(self, call: AgentCall) -> ActionResult:
        """Run the checks that precede the other actions."""
        return self._validate(call) or ActionResult(OK, after=CHECK_MS)

    def _read_status(self, call: AgentCall) -> int:
        """Return the exit status of a monitor; after a crash, the role is read from the data directory."""
        pgdata = self._get_pgdata(call.parameters)
        role = postgres.get_role(call.machine, pgdata)
        if role:
            return PROMOTED if role == PRIMARY else OK
        # A base backup that was never started has not crashed.
        if call.machine.find_file(f"{pgdata}/{LABEL}") is not None:
            return NOT_RUNNING
        last_state = postgres.read_control(call.machine, pgdata)[0]
        return {IN_PRODUCTION: FAILED_PROMOTED, IN_RECOVERY: ERROR}.get(last_state, NOT_RUNNING)

    def monitor(self, call: AgentCall) -> ActionResult:
        """Report the role. The primary also sets the promotion scores of all other nodes."""
        error = self._validate(call)
        if error:
            return error
        state = self._read_status(call)
        if state == PROMOTED:
            self._score_standbys(call)
        elif state == OK:
            postgres.follow(call.sim, call.node, self._get_pgdata(call.parameters))
        elif state != NOT_RUNNING:
            role = "primary" if state == FAILED_PROMOTED else "secondary"
            found = f"controldata indicates a running {role} instance, the instance has probably crashed"
            return ActionResult(state, f'Instance "{call.request.resource}" {found}', CHECK_MS)
        return ActionResult(state, after=CHECK_MS)

    def _score_standbys(self, call: AgentCall) -> None:
        """Rank the standbys by name, since all have the same data. Disconnected standbys cannot be promoted."""
        others = [node for node in _list_members(call) if node != call.node]
        streaming = [
            standby
            for standby in others
            if self.is_running(call.sim.machines[standby], call.parameters)
            and postgres.follow(call.sim, standby, self._get_pgdata(call.parameters)) == call.node
        ]
        for rank, node in enumerate(sorted(streaming)):
            self._set_score(call, str(BEST_SCORE - SCORE_STEP * rank), node)
        for node in others:
            if node not in streaming:
                self._set_score(call, DISCONNECTED_SCORE, node)
        self._set_score(call, str(BEST_SCORE + 1))  # The primary outranks every standby.

    def _set_score(self, call: AgentCall, score: str, node: str = "") -> None:
        """Set a promotion score as a permanent node attribute, which survives a restart of the cluster."""
        cib, name = call.sim.stacks[call.node].cib, f"master-{call.request.resource}"
        if cib is not None and (entry := _list_members(call).get(node or call.node)) is not None:
            cib, _ = set_pair(cib, entry, "instance_attributes", name, score, set_id=f"nodes-{entry.id}")
            update_configuration(call.sim, call.node, cib, "crm_attribute", "root")

    def _has_scores(self, call: AgentCall) -> bool:
        """Return whether a node of the partition has a score that is not negative."""
        name, entries = f"master-{call.request.resource}", _list_members(call).values()
        pairs = (pair for entry in entries for pair in find_pairs(entry, "instance_attributes", name))
        return any(parse_score(pair.value) >= 0 for pair in pairs)

    def start(self, call: AgentCall) -> ActionOutcome:
        """Start the server as a standby. On the first start, a former primary becomes eligible for promotion."""
        error = self._validate(call)
        state = self._read_status(call)
        if error or state == OK:  # OK means that it already runs as a standby.
            return error or ActionResult(OK, after=CHECK_MS)
        if state != NOT_RUNNING:
            return _reject_state(call, state)
        pgdata = self._get_pgdata(call.parameters)
        last_state = postgres.read_control(call.machine, pgdata)[0]
        # The file that makes the server start as a standby depends on the PostgreSQL version.
        name, text = SIGNAL, ""
        if postgres.uses_recovery_conf(call.machine, pgdata):
            name, text = RECOVERY_CONF, call.machine.files.read(self._get_template(call.parameters))
        call.set_machine(call.machine.with_file(f"{pgdata}/{name}", text, now=call.sim.now))
        self._launch(call)
        if not postgres.get_role(call.machine, pgdata):
            return ActionResult(ERROR, f'Instance "{call.request.resource}" failed to start', START_MS)
        was_primary = last_state == SHUT_DOWN
        if was_primary and not self._has_scores(call):
            self._set_score(call, INITIAL_SCORE)
        return ActionResult(OK, after=START_MS)

    def _launch(self, call: AgentCall) -> None:
        bindir = call.parameters.get("bindir") or "/usr/bin"
        user = call.parameters.get("system_user") or "postgres"
        spawn(call.sim, call.node, "postgres", f"{bindir}/postgres -D {self._get_pgdata(call.parameters)}", user=user)

    def _terminate(self, call: AgentCall) -> None:
        """Shut down the server cleanly."""
        process = postgres.find_server(call.machine, self._get_pgdata(call.parameters))
        if process is not None:
            kill(call.sim, call.node, process.pid, TERM)

    def stop(self, call: AgentCall) -> ActionOutcome:
        """Stop the server. Fails if it has crashed or does not exit."""
        error, state = self._validate(call), self._read_status(call)
        if error or state == NOT_RUNNING:
            return error or ActionResult(OK, after=CHECK_MS)
        if state not in (OK, PROMOTED):
            return _reject_state(call, state)
        self._terminate(call)
        if self.is_running(call.machine, call.parameters):
            return ActionResult(ERROR, f'Instance "{call.request.resource}" failed to stop', STOP_MS)
        return ActionResult(OK, after=STOP_MS)

    def demote(self, call: AgentCall) -> ActionOutcome:
        """Stop the primary and start it again as a standby. Fails if it has crashed."""
        if self._validate(call) or self._read_status(call) not in (PROMOTED, NOT_RUNNING):
            # The server is misconfigured, has crashed, or is already a standby. The monitor reports which.
            result = self.monitor(call)
            return replace(result, rc=ERROR) if result.rc == FAILED_PROMOTED else result
        self._terminate(call)
        started = self.start(call)
        if isinstance(started, ActionResult) and started.rc == OK:
            return ActionResult(OK, after=START_MS + STOP_MS)
        return started

    def promote(self, call: AgentCall) -> ActionOutcome:
        """Promote the standby to primary."""
        state = self._read_status(call)
        if state == OK:
            postgres.promote(call.sim, call.node, self._get_pgdata(call.parameters))
        return ActionResult(OK if state in (OK, PROMOTED) else ERROR, after=PROMOTE_MS)

    def notify(self, call: AgentCall) -> ActionOutcome:
        """Reconnect a standby to the new primary, and start a crashed server that is recovered in the same role."""
        state, meta = self._read_status(call), call.request.meta
        if state == OK:
            postgres.follow(call.sim, call.node, self._get_pgdata(call.parameters))
        elif state in RECOVERIES and meta.get("CRM_meta_notify_type") == "pre":
            tasks = RECOVERIES[state]
            is_recovering_here = all(
                call.node in meta.get(f"CRM_meta_notify_{task}_uname", "").split() for task in tasks
            )
            if is_recovering_here and meta.get("CRM_meta_notify_operation") == tasks[0]:
                self._launch(call)
                return ActionResult(OK, after=START_MS)
        return ActionResult(OK, after=CHECK_MS)


def _list_members(call: AgentCall) -> dict[str, Element]:
    """Return the CIB entries of the nodes in the caller's partition, by name."""
    stack = call.sim.stacks[call.node]
    if stack.cib is None or stack.corosync is None:
        return {}
    return {
        name: entry
        for entry in stack.cib.nodes.all("node")
        if (name := entry.get("uname") or "") in stack.corosync.members
    }


def _reject_state(call: AgentCall, state: int) -> ActionResult:
    return ActionResult(ERROR, f'Unexpected state for instance "{call.request.resource}" (returned {state})', CHECK_MS)

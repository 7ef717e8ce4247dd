"""The pgsql agent, which runs PostgreSQL standalone or as a primary with standbys.

The model covers the server process, the data position (the number of primaries in its timeline), streaming over the
network, and the lock file that prevents a crashed primary from restarting with diverged data.
"""

from collections.abc import Mapping

from hasim.core.cib import is_number
from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.network.reachability import can_reach_peer
from hasim.simulator.linux.process import TERM, kill, spawn
from hasim.simulator.linux.services import postgres
from hasim.simulator.stack.agents import ActionOutcome, ActionResult, AgentCall, ResourceAgent, register_agent
from hasim.simulator.stack.agents.ocf import ERROR, INSUFFICIENT_PRIVILEGES, NOT_RUNNING, OK, PROMOTED
from hasim.simulator.stack.daemons import attributes

CHECK_MS, START_MS, STOP_MS, PROMOTE_MS = 120, 1300, 1200, 1500
DEFAULT_PGDATA, DEFAULT_TMPDIR = "/var/lib/pgsql/data", "/var/lib/pgsql/tmp"
PORT = 5432
POSITION_FILE = "hasim_position"
"""The name of the file in the data directory that stores the data position."""
BEST_SCORE, STREAMING_SCORE, DISCONNECTED_SCORE = "1000", "100", "-INFINITY"


@register_agent("ocf:heartbeat:pgsql")
class Pgsql(ResourceAgent):
    """ocf:heartbeat:pgsql: PostgreSQL, either standalone or with synchronous or asynchronous replication."""

    checks = "pgsql"
    fits_any_server = False
    wide = True

    def is_running(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """Return whether the server's process is alive."""
        return self._find_server_pid(machine, parameters) is not None

    def is_promoted(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """Return whether the server is a primary."""
        pid = self._find_server_pid(machine, parameters)
        process = machine.find_process(pid) if pid else None
        return process is not None and process.data["role"] == "primary"

    def _get_pgdata(self, parameters: Mapping[str, str]) -> str:
        return parameters.get("pgdata") or DEFAULT_PGDATA

    def _find_server_pid(self, machine: Machine, parameters: Mapping[str, str]) -> int | None:
        pids = (
            process.pid
            for process in machine.processes.find_by_name("postgres")
            if process.data.get("pgdata") == self._get_pgdata(parameters)
        )
        return next(pids, None)

    def _replicates(self, call: AgentCall) -> bool:
        return call.parameters.get("rep_mode", "none") in ("async", "sync", "slave")

    def _get_lock_file(self, call: AgentCall) -> str:
        return f"{call.parameters.get('tmpdir') or DEFAULT_TMPDIR}/PGSQL.lock"

    def _get_role(self, call: AgentCall, node: str = "") -> str:
        """Return the server's role on a node ("primary", "standby", or "single" without replication), or "" if down."""
        machine = call.sim.machines[node or call.node]
        pid = self._find_server_pid(machine, call.parameters) if machine.on else None
        process = machine.find_process(pid) if pid else None
        return str(process.data["role"]) if process else ""

    def _read_position(self, call: AgentCall, node: str = "") -> int:
        """Return how far a node's data has advanced. Each promotion adds one."""
        path = f"{self._get_pgdata(call.parameters)}/{POSITION_FILE}"
        files = call.sim.machines[node or call.node].files
        text = files.read(path).strip() if files.is_file(path) else ""
        return int(text) if is_number(text) else 1

    def _write_position(self, call: AgentCall, position: int) -> None:
        if self._read_position(call) != position:
            path = f"{self._get_pgdata(call.parameters)}/{POSITION_FILE}"
            call.set_machine(call.machine.with_file(path, f"{position}\n", now=call.sim.now))

    def _find_primary(self, call: AgentCall) -> str:
        """Return the first node with a primary that is connected to this node, or ""."""
        reachable = (
            node for node in call.sim.nodes if node != call.node and call.sim.network.is_connected(call.node, node)
        )
        return next((name for name in reachable if self._get_role(call, name) == "primary"), "")

    def get_defaults(self, call: AgentCall) -> Mapping[str, str]:
        """Return the default programs, files, and user.

        A data directory with a hand-written ``PG_VERSION`` stands in for a complete installation, so none are checked.
        """
        data, files = self._get_pgdata(call.parameters), call.machine.files
        if files.is_file(f"{data}/PG_VERSION") and not files.is_file(f"{data}/{postgres.CONTROL}"):
            return {}
        programs = {"pgctl": "/usr/bin/pg_ctl", "psql": "/usr/bin/psql"}
        return {**programs, "pgdba": "postgres", "pgdata": data, "config": f"{data}/postgresql.conf"}

    def monitor(self, call: AgentCall) -> ActionOutcome:
        """Check the server's process and role; with replication, also update its attributes and promotion score."""
        role = self._get_role(call)
        if not role:
            return ActionResult(NOT_RUNNING, after=CHECK_MS)
        if not self._replicates(call):
            return ActionResult(OK, after=CHECK_MS)
        if not call.probe:
            self._update_status(call, role)
        return ActionResult(PROMOTED if role == "primary" else OK, after=CHECK_MS)

    def _update_status(self, call: AgentCall, role: str) -> None:
        """Update the status attributes and the promotion score according to the replication state."""
        if role == "primary":
            self._publish(call, "PRI", "LATEST", BEST_SCORE)
        elif primary := self._find_primary(call):
            if not postgres.can_stream(call.sim, call.node, primary, self._get_pgdata(call.parameters)):
                self._publish(call, "HS:alone", "DISCONNECT", DISCONNECTED_SCORE)
                return
            self._write_position(call, self._read_position(call, primary))
            state = self._update_sync_state(call, primary)
            # The agent promotes only a standby that is known to have all data, or the only standby.
            is_sync = call.parameters.get("rep_mode") == "sync"
            can_promote = state == "sync" if is_sync else len(call.parameters.get("node_list", "").split()) <= 2
            score = STREAMING_SCORE if can_promote else DISCONNECTED_SCORE
            self._publish(call, f"HS:{state}", f"STREAMING|{state.upper()}", score)
        elif not self._is_outdated(call, call.node) and self._has_newest_data(call):
            # Without a primary, the standby with the newest data asks to be promoted.
            self._publish(call, "HS:alone", None, BEST_SCORE)
        else:
            self._publish(call, "HS:alone", None, DISCONNECTED_SCORE)

    def _update_sync_state(self, call: AgentCall, primary: str) -> str:
        """Update the primary's ``synchronous_standby_names``, and return this standby's ``sync_state``.

        The synchronous standby keeps its place while it is connected. The agent of CentOS 7 also lists the other
        standbys, which makes them potential; later agents leave them asynchronous.
        """
        if call.parameters.get("rep_mode") != "sync":
            return "async"
        rows = postgres.list_standbys(call.sim, primary, self._get_pgdata(call.parameters))
        # A priority of 0 means asynchronous, which sorts last.
        standbys = [
            row.application_name for row in sorted(rows, key=lambda row: row.sync_priority or len(call.sim.nodes))
        ]
        listed = standbys if call.sim.dialect.has_centos_7_programs else standbys[:1]
        machine, text = call.sim.machines[primary], f"synchronous_standby_names = '{','.join(listed)}'\n"
        if postgres.read_data_file(machine, self._get_mode_file(call)) != text:
            call.sim.machines[primary] = machine.with_file(self._get_mode_file(call), text, now=call.sim.now)
        if call.node in standbys[:1]:
            return "sync"
        return "potential" if call.node in listed else "async"

    def _get_mode_file(self, call: AgentCall) -> str:
        return f"{call.parameters.get('tmpdir') or DEFAULT_TMPDIR}/rep_mode.conf"

    def _is_outdated(self, call: AgentCall, node: str) -> bool:
        """Return whether a standby may lack committed data because it was disconnected or not synchronous."""
        status = attributes.get_value(call.sim, call.node, node, f"{call.request.resource}-data-status")
        is_lagging = call.parameters.get("rep_mode") == "sync" and status in ("STREAMING|ASYNC", "STREAMING|POTENTIAL")
        return is_lagging or status == "DISCONNECT"

    def _has_newest_data(self, call: AgentCall) -> bool:
        """Return whether this standby has the newest data among all reachable standbys, with ties broken by name."""
        reachable = [
            node
            for node in call.sim.nodes
            if node != call.node and can_reach_peer(call.sim, call.node, node, "tcp", PORT)
        ]
        rivals = [
            node for node in reachable if self._get_role(call, node) == "standby" and not self._is_outdated(call, node)
        ]
        own_rank = -self._read_position(call), call.node
        return all(own_rank < (-self._read_position(call, rival), rival) for rival in rivals)

    def _publish(self, call: AgentCall, status: str, data_status: str | None, score: str | None) -> None:
        """Set the node's status attributes and promotion score. A `data_status` of None keeps the old value."""
        resource = call.request.resource
        attributes.update(call.sim, call.node, call.node, f"{resource}-status", status)
        if data_status is not None:
            attributes.update(call.sim, call.node, call.node, f"{resource}-data-status", data_status)
        attributes.update(call.sim, call.node, call.node, f"master-{resource}", score)

    def start(self, call: AgentCall) -> ActionOutcome:
        """Start the server, as a standby if replication is enabled. Fails if a crashed primary left its lock file."""
        if self._get_role(call):
            return ActionResult(OK, after=CHECK_MS)
        pgdata, user = self._get_pgdata(call.parameters), call.parameters.get("pgdba") or "postgres"
        if postgres.belongs_to_root(call.machine, pgdata):
            return ActionResult(INSUFFICIENT_PRIVILEGES, f"Directory {pgdata} is not writable by {user}", CHECK_MS)
        if self._replicates(call) and call.machine.find_file(self._get_lock_file(call)):
            reason = f"My data may be inconsistent. You have to remove {self._get_lock_file(call)} file to force start."
            return ActionResult(ERROR, reason, CHECK_MS)
        if postgres.belongs_to_root(call.machine, pgdata, postgres.CONTROL):
            return ActionResult(ERROR, "Can't start PostgreSQL.", START_MS)
        self._launch(call, "standby" if self._replicates(call) else "single")
        if self._replicates(call):
            self._update_status(call, "standby")
        return ActionResult(OK, after=START_MS)

    def _launch(self, call: AgentCall, role: str) -> None:
        """Start the server process, storing its role and replication settings in the process data."""
        pgdata = self._get_pgdata(call.parameters)
        command = f"/usr/bin/postgres -D {pgdata}"
        host, user = call.parameters.get("master_ip", ""), call.parameters.get("repuser") or "postgres"
        data = {
            "pgdata": pgdata,
            "role": role,
            "include": self._get_mode_file(call),
            "addresses": tuple(postgres.list_addresses(call.machine, pgdata)),
            "port": call.parameters.get("pgport", ""),
            "conninfo": f"host={host} user={user} application_name={call.node}",
        }
        spawn(call.sim, call.node, "postgres", command, user=call.parameters.get("pgdba") or "postgres", data=data)

    def _terminate(self, call: AgentCall) -> None:
        pid = self._find_server_pid(call.machine, call.parameters)
        if pid is not None:
            kill(call.sim, call.node, pid, TERM)

    def promote(self, call: AgentCall) -> ActionOutcome:
        """Become primary: restart the server in that role, create the lock file, and begin a new timeline."""
        if not self._get_role(call):
            return ActionResult(NOT_RUNNING, after=CHECK_MS)
        if self._get_role(call) != "primary":
            self._terminate(call)
            self._launch(call, "primary")
            call.set_machine(call.machine.with_file(self._get_lock_file(call), "", now=call.sim.now))
            self._write_position(call, self._read_position(call) + 1)
        self._update_status(call, "primary")
        return ActionResult(OK, after=PROMOTE_MS)

    def demote(self, call: AgentCall) -> ActionOutcome:
        """Stop the server, because a running primary cannot become a standby."""
        return self.stop(call)

    def stop(self, call: AgentCall) -> ActionOutcome:
        """Stop the server; a primary removes its lock file only if no other node has a standby."""
        former_role = self._get_role(call)
        self._terminate(call)
        if self._get_role(call):  # The server did not exit.
            return ActionResult(ERROR, "Can't stop PostgreSQL.", STOP_MS)
        if self._replicates(call):
            if former_role == "primary" and not self._has_standby(call):
                call.set_machine(call.machine.without_file(self._get_lock_file(call)))
            data_status = None
            if former_role == "primary":
                data_status = "LATEST"
            elif self._find_primary(call):  # Only a running primary marks a standby as disconnected.
                data_status = "DISCONNECT"
            self._publish(call, "STOP", data_status, DISCONNECTED_SCORE)
        return ActionResult(OK, after=STOP_MS if former_role else CHECK_MS)

    def _has_standby(self, call: AgentCall) -> bool:
        return any(node != call.node and self._get_role(call, node) == "standby" for node in call.sim.nodes)

    def notify(self, call: AgentCall) -> ActionOutcome:
        """Update the promotion score after an action on another instance."""
        if role := self._get_role(call):
            self._update_status(call, role)
        return ActionResult(OK, after=CHECK_MS)

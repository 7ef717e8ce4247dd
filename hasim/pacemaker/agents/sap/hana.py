"""SAPHana and SAPHanaTopology: a database that replicates from one site to the other, and who may take over.

The database counts as installed on the first two nodes, with replication from the first to the second. Simulated are
the processes, the direction of the replication, and the attributes from which the promotion follows.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import ClassVar

from hasim.cib.values import is_true
from hasim.linux.machine import Machine
from hasim.linux.process import TERM, Process, kill, spawn
from hasim.pacemaker.agents.base import ERROR, NOT_RUNNING, OK, PROMOTED, Agent, Call, Done, Outcome, agent
from hasim.pacemaker.agents.simple import StateFile
from hasim.pacemaker.daemons import attributes

QUICK, START, STOP, TAKEOVER = 300, 20_000, 8000, 12_000
ARGUMENTS = 2
PROGRAM = "hdbnameserver"
PRIMARY, SECONDARY, UNREGISTERED = "primary", "sync", "none"
"""Modes of a node's database; one that was replaced by a takeover has to be registered before it replicates again."""
SCORES = {PRIMARY: "150", SECONDARY: "100", UNREGISTERED: "-9000"}
CUT_OFF = "-INFINITY"
"""The promotion score of a secondary that does not get its primary's data."""


def mode_path(system: str) -> str:
    """The file with the mode of a node's database."""
    return f"/usr/sap/{system}/SYS/global/hdb/mode"


class Hana(Agent):
    """What both agents know of the database."""

    fits_any_server = False
    has_metadata = False
    wide = True

    def _mode(self, call: Call, node: str = "") -> str:
        """The mode of a node's database; before anything has happened, the first node is the primary."""
        path, node = mode_path(call.parameters.get("SID", "")), node or call.node
        files = call.stage.machines[node].files
        if files.is_file(path):
            return files.read(path).strip()
        return PRIMARY if node == call.stage.nodes[0] else SECONDARY

    def _database(self, machine: Machine, parameters: Mapping[str, str]) -> Process | None:
        system = parameters.get("SID", "")
        return next((one for one in machine.processes.named(PROGRAM) if one.data.get("system") == system), None)

    def _lacking(self, call: Call) -> Done | None:
        missing = next((name for name in ("SID", "InstanceNumber") if not call.parameters.get(name)), None)
        return Done(ARGUMENTS, f"Please set parameter {missing}", QUICK) if missing else None

    def _publish(self, call: Call, name: str, value: str | None) -> None:
        system = call.parameters["SID"].lower()
        attributes.update(call.stage, call.node, call.node, f"hana_{system}_{name}", value)


@agent("ocf:suse:SAPHanaTopology", "ocf:heartbeat:SAPHanaTopology")
class SapHanaTopology(Hana, StateFile):
    """ocf:suse:SAPHanaTopology: tells in node attributes which role each node's database has."""

    parameters = ("SID", "InstanceNumber")
    required = ("SID", "InstanceNumber")
    timeouts: ClassVar[Mapping[str, int]] = {"start": 600, "stop": 300, "monitor": 600}

    def _tell(self, call: Call) -> None:
        up = self._database(call.machine, call.parameters) is not None
        letter = "P" if self._mode(call) == PRIMARY else "S"
        self._publish(call, "roles", f"{4 if up else 1}:{letter}:master1:master:worker:master")

    def monitor(self, call: Call) -> Outcome:
        """Update the attributes."""
        lacking = self._lacking(call)
        if lacking or not self._is_up(call):
            return lacking or Done(NOT_RUNNING, after=QUICK)
        self._tell(call)
        return Done(OK, after=QUICK)

    def start(self, call: Call) -> Outcome:
        """Begin to tell."""
        lacking = self._lacking(call)
        if not lacking:
            self._set(call, True)
            self._tell(call)
        return lacking or Done(OK, after=QUICK)

    def stop(self, call: Call) -> Outcome:
        """No longer tell."""
        self._set(call, False)
        return Done(OK, after=QUICK)


@agent("ocf:suse:SAPHana", "ocf:heartbeat:SAPHana")
class SapHana(Hana):
    """ocf:suse:SAPHana: a database, its replica, and the takeover; how long it loads is not seen."""

    parameters = (
        "SID", "InstanceNumber", "PREFER_SITE_TAKEOVER", "DUPLICATE_PRIMARY_TIMEOUT", "AUTOMATED_REGISTER",
    )  # fmt: skip
    required = ("SID", "InstanceNumber")
    timeouts: ClassVar[Mapping[str, int]] = {
        "start": 3600, "stop": 3600, "promote": 3600, "demote": 320, "monitor": 700,
    }  # fmt: skip

    def running(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """Whether the database runs."""
        return self._database(machine, parameters) is not None

    def promoted(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """While the running database is the one that is written to."""
        process = self._database(machine, parameters)
        return process is not None and bool(process.data.get("primary"))

    def _primary(self, call: Call) -> str:
        """A node that this one reaches, with a running primary; "" if there is none."""
        for node, machine in call.stage.machines.items():
            linked = node != call.node and machine.on and call.stage.network.joined(call.node, node)
            if linked and self._mode(call, node) == PRIMARY and self.running(machine, call.parameters):
                return node
        return ""

    def _judge(self, call: Call) -> None:
        """Set the promotion score and the state of the replication."""
        mode = self._mode(call)
        synced = mode == PRIMARY or (mode == SECONDARY and self._in_sync(call))
        state = "PRIM" if mode == PRIMARY else "SOK" if synced else "SFAIL"
        self._publish(call, "sync_state", state)
        score = SCORES[mode] if synced or mode == UNREGISTERED else CUT_OFF
        attributes.update(call.stage, call.node, call.node, f"master-{call.request.resource}", score)

    def _in_sync(self, call: Call) -> bool:
        """Whether the secondary has all data: it replicates now, or did until its primary was lost."""
        cut = f"{mode_path(call.parameters['SID'])}.behind"
        primary = self._primary(call)
        machine = call.machine
        if primary and machine.file(cut) is not None:
            call.put(machine.without_file(cut))
        written = any(
            self._mode(call, node) == PRIMARY and self.running(other, call.parameters) and other.on
            for node, other in call.stage.machines.items()
            if node != call.node
        )
        if not primary and written and machine.file(cut) is None:
            call.put(machine.with_file(cut, "", now=call.stage.now))
        return call.machine.file(cut) is None

    def monitor(self, call: Call) -> Outcome:
        """Tell whether the database runs, and as what; update the score."""
        lacking = self._lacking(call)
        if lacking or not self.running(call.machine, call.parameters):
            return lacking or Done(NOT_RUNNING, after=QUICK)
        if not call.probe:
            self._judge(call)
        return Done(PROMOTED if self.promoted(call.machine, call.parameters) else OK, after=QUICK)

    def _set_mode(self, call: Call, mode: str) -> None:
        path = mode_path(call.parameters["SID"])
        call.put(call.machine.with_file(path, f"{mode}\n", now=call.stage.now))

    def start(self, call: Call) -> Outcome:
        """Start the database. One that another has replaced is registered first, if AUTOMATED_REGISTER allows it."""
        lacking = self._lacking(call)
        if lacking or self.running(call.machine, call.parameters):
            return lacking or Done(OK, after=QUICK)
        replaced = self._mode(call) in (PRIMARY, UNREGISTERED) and self._primary(call) != ""
        if replaced:
            self._set_mode(call, SECONDARY if is_true(call.parameters.get("AUTOMATED_REGISTER")) else UNREGISTERED)
        self._launch(call, primary=False)
        self._judge(call)
        return Done(OK, after=START)

    def _launch(self, call: Call, *, primary: bool) -> None:
        system = call.parameters["SID"]
        command = f"{PROGRAM} -n {system} -i {call.parameters['InstanceNumber']}"
        spawn(
            call.stage,
            call.node,
            PROGRAM,
            command,
            user=f"{system.lower()}adm",
            data={"system": system, "primary": primary},
        )

    def _end(self, call: Call) -> None:
        process = self._database(call.machine, call.parameters)
        if process is not None:
            kill(call.stage, call.node, process.pid, TERM)

    def promote(self, call: Call) -> Outcome:
        """Open the primary for work, or take over: the secondary becomes the primary, and the old one is replaced."""
        if not self.running(call.machine, call.parameters):
            return Done(NOT_RUNNING, after=QUICK)
        if self._mode(call) == UNREGISTERED:
            return Done(ERROR, after=QUICK)
        taken = self._mode(call) != PRIMARY
        self._set_mode(call, PRIMARY)
        self._end(call)
        self._launch(call, primary=True)
        self._judge(call)
        return Done(OK, after=TAKEOVER if taken else QUICK)

    def demote(self, call: Call) -> Outcome:
        """No longer count as the primary."""
        if not self.running(call.machine, call.parameters):
            return Done(NOT_RUNNING, after=QUICK)
        self._end(call)
        self._launch(call, primary=False)
        return Done(OK, after=QUICK)

    def stop(self, call: Call) -> Outcome:
        """Stop the database."""
        running = self.running(call.machine, call.parameters)
        self._end(call)
        return Done(OK, after=STOP if running else QUICK)

    def notify(self, call: Call) -> Outcome:
        """Ignore notifications."""
        return Done(OK, after=QUICK)

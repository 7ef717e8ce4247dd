"""controld and lvmlockd: the distributed lock manager, and the locks of shared volume groups that need it."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import ClassVar

from hasim.cib.values import is_true
from hasim.linux.machine import Machine
from hasim.linux.process import TERM, kill, running, spawn
from hasim.linux.storage.lvm import CONFIGURATION, locks, setting
from hasim.pacemaker.agents.base import (
    ERROR,
    NOT_CONFIGURED,
    NOT_INSTALLED,
    NOT_RUNNING,
    OK,
    Again,
    Agent,
    Call,
    Done,
    Outcome,
    agent,
)
from hasim.pacemaker.daemons.controller import option

QUICK, START, STOP = 80, 1100, 1100
DLM, LOCKD = "dlm_controld", "lvmlockd"


@agent("ocf:pacemaker:controld")
class Controld(Agent):
    """ocf:pacemaker:controld: the distributed lock manager. It needs fencing; that it waits for it is not seen here."""

    fits_any_server = False
    parameters = ("args", "daemon", "allow_stonith_disabled")
    timeouts: ClassVar[Mapping[str, int]] = {"start": 90, "stop": 100}

    def running(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """Whether the daemon runs."""
        return bool(machine.processes.named(parameters.get("daemon") or DLM))

    def monitor(self, call: Call) -> Outcome:
        """Look for the daemon's process."""
        return Done(OK if self.running(call.machine, call.parameters) else NOT_RUNNING, after=QUICK)

    def start(self, call: Call) -> Outcome:
        """Start the daemon; refused if the cluster has no fencing."""
        if self.running(call.machine, call.parameters):
            return Done(OK, after=QUICK)
        if not is_true(call.parameters.get("allow_stonith_disabled")) and not self._fences(call):
            return Done(NOT_CONFIGURED, after=QUICK)
        daemon = call.parameters.get("daemon") or DLM
        if call.machine.file(f"/usr/sbin/{daemon}") is None:
            return Done(NOT_RUNNING, after=START)
        spawn(call.stage, call.node, daemon, f"{daemon} {call.parameters.get('args') or '-s 0'}")
        return Done(OK, after=START)

    def _fences(self, call: Call) -> bool:
        old = option(call.stage, call.node, "stonith-enabled", "true")
        return is_true(option(call.stage, call.node, "fencing-enabled", old))

    def stop(self, call: Call) -> Outcome:
        """End the daemon, which waits as long as somebody holds locks: GFS2 or lvmlockd."""
        if not self.running(call.machine, call.parameters):
            return Done(OK, after=QUICK)
        shared = any(
            name == call.node and one.fstype == "gfs2" for (name, _), one in call.stage.storage.attached.items()
        )
        if shared or running(call.stage, call.node, LOCKD):
            return Again("locks", 1000)
        for pid in running(call.stage, call.node, call.parameters.get("daemon") or DLM):
            kill(call.stage, call.node, pid, TERM)
        return Done(OK, after=STOP)


@agent("ocf:heartbeat:lvmlockd")
class Lvmlockd(Agent):
    """ocf:heartbeat:lvmlockd: locks for volume groups that all nodes use. It turns itself on in lvm.conf."""

    fits_any_server = False
    parameters = ("pidfile", "socket_path", "syslog_priority", "adopt")
    timeouts: ClassVar[Mapping[str, int]] = {"start": 90, "stop": 90, "monitor": 90}

    def running(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """Whether the daemon runs."""
        return bool(machine.processes.named(LOCKD))

    def _lacking(self, call: Call) -> Done | None:
        missing = next((name for name in (LOCKD, "dlm_tool") if call.machine.file(f"/usr/sbin/{name}") is None), None)
        return Done(NOT_INSTALLED, f"Setup problem: couldn't find command: {missing}", QUICK) if missing else None

    def monitor(self, call: Call) -> Outcome:
        """Look for the daemon's process."""
        up = self.running(call.machine, call.parameters)
        return self._lacking(call) or Done(OK if up else NOT_RUNNING, after=QUICK)

    def start(self, call: Call) -> Outcome:
        """Set use_lvmlockd, and start the daemon; the lock manager has to run."""
        lacking = self._lacking(call)
        if lacking:
            return lacking
        self._turn_on(call)
        if not running(call.stage, call.node, DLM):
            return Done(NOT_CONFIGURED, "DLM is not running. Is it configured?", QUICK)
        if not self.running(call.machine, call.parameters):
            spawn(call.stage, call.node, LOCKD, f"{LOCKD} -p /run/lvmlockd.pid -A 1 -g dlm")
        return Done(OK, after=START)

    def _turn_on(self, call: Call) -> None:
        if setting(call.machine, "use_lvmlockd", "0") == "1":
            return
        files = call.machine.files
        text = files.read(CONFIGURATION) if files.is_file(CONFIGURATION) else ""
        text, count = re.subn(r"(?m)^[ \t]*use_lvmlockd\s*=.*", "    use_lvmlockd = 1", text)
        text = text if count else f"{text}\nglobal {{\n    use_lvmlockd = 1\n}}\n"
        call.put(call.machine.with_file(CONFIGURATION, text, now=call.stage.now))

    def stop(self, call: Call) -> Outcome:
        """End the daemon; fails while a volume of a shared group is active."""
        lacking = self._lacking(call)
        if lacking or not self.running(call.machine, call.parameters):
            return lacking or Done(OK, after=QUICK)
        if any("=" in one for one in locks(call.machine)):
            return Done(ERROR, "Failed to close lockspace, exit code: 1", STOP)
        for pid in running(call.stage, call.node, LOCKD):
            kill(call.stage, call.node, pid, TERM)
        return Done(OK, after=STOP)

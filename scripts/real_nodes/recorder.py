"""Run a session on real nodes, recording each input's output and every settled state."""

from __future__ import annotations

import json
import time
import xml.etree.ElementTree as ET
from collections.abc import Callable
from pathlib import Path
from typing import Any

from hasim.replay.scenarios.config_files import TUTORIAL_CONFIG
from scripts.real_nodes.cluster_state import CHECK_WEB_SERVER, read_cluster_state
from scripts.real_nodes.hosts import TIMEOUT_MESSAGE, HostOutput, NamespaceHosts
from scripts.real_nodes.validation import UnplayableSessionError, check_playable

Line = dict[str, Any]
IDLE_STATES = ("S_IDLE", "S_NOT_DC")
IDLE_SECONDS = 7
"""The time for which all controllers must be idle, in seconds. This allows for dampened attribute updates."""
MONITOR_DELAY_SECONDS = 14
"""The time to wait after the last input so that every 10-second monitor has run, in seconds."""
PING_DELAY_SECONDS = 32
"""The time to wait after a fault that makes a ping time out or recover, in seconds."""
SETTLE_TIMEOUT_SECONDS = 150
LOAD_CONTROLLER = """\
until timeout 1 crmadmin -q -S $(hostname); do sleep 0.1; done
for _ in {1..100}; do timeout 1 crmadmin -q -S $(hostname); done"""
PRINT_CONTROLLER_STATE = """\
pidof corosync >/dev/null && pidof pacemakerd >/dev/null || { echo none; exit; }
pidof pacemaker-controld >/dev/null || { echo starting; exit; }
timeout 5 crmadmin -q -S $(hostname) 2>&1 | tail -1"""
LIST_MISSING_DAEMONS = """\
pidof corosync >/dev/null && pidof pacemakerd >/dev/null || exit
for daemon in based fenced execd attrd schedulerd controld; do
    pidof pacemaker-$daemon >/dev/null || echo pacemaker-$daemon
done"""
"""A shell script that lists the Pacemaker daemons that should be running but are not."""
UNSUPPORTED_ERRORS = (": command not found", "is not supported on this host")
"""Error messages indicating that a program is not installed or that `systemctl.sh` does not support a request."""


class NondeterministicRunError(Exception):
    """Raised when a run shows nondeterministic behavior that the simulation does not model."""


def record(session: Path, recording: Path, folder: Path) -> None:
    """Run a session file on new nodes stored in `folder`, and write the recording."""
    header, *lines = (json.loads(line) for line in session.read_text().splitlines() if line)
    check_playable(header, lines)
    with NamespaceHosts(folder, len(header.get("nodes", ("node1", "node2"))), header.get("remotes", ())) as hosts:
        _set_up_scenario(hosts, header)
        recorder = SessionRecorder(hosts)
        recorded = [header, *(recorder.play(line) for line in lines)]
        _copy_logs(hosts, recording)
    recording.write_text("".join(json.dumps(line) + "\n" for line in recorded))


def _set_up_scenario(hosts: NamespaceHosts, header: Line) -> None:
    """Set up the header's scenario. As in the simulation, all nodes start together and the first is DC."""
    first, *others = hosts.members
    hosts.start(*hosts.names)
    # The controller with the most CPU time wins the election, so put load on the first node.
    hosts.run(first, LOAD_CONTROLLER)
    online = dict.fromkeys(hosts.members, "online")
    _wait_until(
        lambda: read_cluster_state(lambda at, line: hosts.run(at, line).stdout, hosts.members).get("nodes") == online
    )
    if hosts.run(first, "crmadmin -q -D").stdout.strip() != first:
        raise NondeterministicRunError(f"{first} is not DC")
    _order_states(hosts)
    _configure(hosts, header.get("configure") or (TUTORIAL_CONFIG if header["scenario"] == "tutorial" else ""))
    hosts.run(first, "crm_attribute -n dc-deadtime -D")
    SessionRecorder(hosts).settle()
    if header["scenario"] == "tutorial" and _find_web_server(hosts) != [first]:
        for verb in ("-v on", "-D"):
            for name in others:
                hosts.run(first, f"crm_attribute -N {name} -n standby -l reboot {verb}")
            SessionRecorder(hosts).settle()
        if _find_web_server(hosts) != [first]:
            raise NondeterministicRunError(f"the web server is not running on {first}")


def _order_states(hosts: NamespaceHosts) -> None:
    """Reorder the node states in the CIB to match the simulation, which lists the DC last.

    The order is nondeterministic on real nodes, and it breaks ties between equally good nodes.
    """
    first, *others = hosts.members
    status = ET.fromstring(hosts.run(first, "cibadmin -Q -l -o status").stdout)
    status[:] = sorted(status, key=lambda state: [*others, first].index(state.get("uname", "")))
    hosts.write(first, "/root/status.xml", ET.tostring(status, encoding="unicode"))
    hosts.run(first, "cibadmin -R -o status -x /root/status.xml")
    SessionRecorder(hosts).settle()


def _find_web_server(hosts: NamespaceHosts) -> list[str]:
    """Return the nodes that run the web server."""
    return [name for name in hosts.names if hosts.run(name, CHECK_WEB_SERVER).stdout]


def _configure(hosts: NamespaceHosts, text: str) -> None:
    if text:
        hosts.write(hosts.members[0], "/root/load.crm", text)
        loaded = hosts.run(hosts.members[0], "crm configure load update /root/load.crm")
        if loaded.exit:
            raise UnplayableSessionError(f"crm rejects the configuration: {loaded.stdout}{loaded.stderr}")


def _check_played(line: Line, output: HostOutput) -> None:
    """Raise UnplayableSessionError if a command failed because of a limitation of the test hosts."""
    if output.stderr == TIMEOUT_MESSAGE or any(text in output.stderr for text in UNSUPPORTED_ERRORS):
        raise UnplayableSessionError(f"{line['run']}: {output.stderr.strip()}")


def _wait_until(predicate: Callable[[], bool], timeout: float = 90) -> None:
    deadline = time.monotonic() + timeout
    while not predicate():
        if time.monotonic() > deadline:
            raise RuntimeError("the cluster did not start")
        time.sleep(0.5)


def _copy_logs(hosts: NamespaceHosts, recording: Path) -> None:
    """Copy the nodes' logs next to the recording, for diagnosis."""
    for name in hosts.names:
        hosts.power_on(name)
        text = hosts.run(name, "cat /var/log/pacemaker/pacemaker.log").stdout
        recording.with_suffix(f".{name}.log").write_text(text)


class SessionRecorder:
    """A recorder that applies a session's inputs to real nodes in order."""

    def __init__(self, hosts: NamespaceHosts) -> None:
        self.hosts = hosts
        self._start_time = time.monotonic()
        self._monitors_done_at = self._start_time  # The time by which every monitor will have run since the last input.

    def play(self, line: Line) -> Line:
        """Apply one input and return it with its output added. For a settle input, add the cluster state instead."""
        if "settle" in line:
            self.settle()
            self._check_daemons()
            state = read_cluster_state(self._query, self.hosts.names)
            return line | {"time": round(time.monotonic() - self._start_time, 1), "state": state}
        if "wait" in line:
            time.sleep(line["wait"])
            return line
        output = None
        if "run" in line:
            output = self.hosts.run(line["at"], line["run"])
            _check_played(line, output)
        elif "write" in line:
            if (written := self.hosts.write(line["at"], line["write"], line["text"])).exit:
                raise UnplayableSessionError(f"cannot write {line['write']}: {written.stderr.strip()}")
        else:
            self.hosts.apply_fault(line["fault"], line)
        affects_ping = line.get("fault") in ("host-down", "host-up", "unreachable", "reachable", "unplug", "plug")
        self._monitors_done_at = max(
            self._monitors_done_at, time.monotonic() + (PING_DELAY_SECONDS if affects_ping else MONITOR_DELAY_SECONDS)
        )
        result = {"stdout": output.stdout, "stderr": output.stderr, "exit": output.exit} if output else {}
        return line | ({"answer": result} if result else {})

    def _check_daemons(self) -> None:
        """Detect a daemon that pacemakerd has failed to restart.

        pacemakerd gives up on a dead daemon if it cannot reach Corosync at that moment. After pacemaker-based dies,
        the fencer is therefore sometimes not restarted, and the 2.1.5 controller retries its connection
        indefinitely.
        """
        for name in self.hosts.names:
            missing = self.hosts.run(name, LIST_MISSING_DAEMONS).stdout.split() if self.hosts.is_on(name) else []
            if missing:
                raise NondeterministicRunError(f"{', '.join(missing)} was not restarted on {name}")

    def _query(self, at: str, line: str) -> str:
        """Return a command's output, skipping cluster queries on Pacemaker Remote nodes, where they can block."""
        is_cluster_query = line.startswith(("crm_mon", "cibadmin"))
        return "" if is_cluster_query and at in self.hosts.remotes else self.hosts.run(at, line).stdout

    def settle(self) -> None:
        """Wait until the controllers have been idle for a while and all monitors have run."""
        start = idle_since = time.monotonic()
        while True:
            states = [
                self.hosts.run(name, PRINT_CONTROLLER_STATE).stdout.strip()
                for name in self.hosts.members
                if self.hosts.is_on(name)
            ]
            now = time.monotonic()
            alive = [state for state in states if state != "none"]
            idle = all(state in IDLE_STATES for state in alive) and (not alive or "S_IDLE" in alive)
            if not idle or self.hosts.is_booting:
                idle_since = now
            if now - start > SETTLE_TIMEOUT_SECONDS or (
                now - idle_since > IDLE_SECONDS and now > self._monitors_done_at
            ):
                return
            time.sleep(1.5)

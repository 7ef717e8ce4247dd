"""Run a session on real nodes, recording each input's output and every settled state."""

import json
import re
import time
import xml.etree.ElementTree as ET
from collections.abc import Callable
from pathlib import Path
from typing import Any

from hasim.core.cib.duration import parse_duration
from hasim.replay.scenarios.config_files import TUTORIAL_CONFIG
from hasim.session import Session
from scripts.real_nodes.cluster_state import CHECK_WEB_SERVER, read_cluster_state, read_configuration
from scripts.real_nodes.guests import VirtualHosts
from scripts.real_nodes.hosts import ARBITER, ARBITER_ADDRESS, TIMEOUT_MESSAGE, HostOutput, NamespaceHosts
from scripts.real_nodes.provisioning import PCSD_PASSWORD
from scripts.real_nodes.validation import UnplayableSessionError, check_playable, needs_kernel

Line = dict[str, Any]
IDLE_STATES = ("S_IDLE", "S_NOT_DC")
IDLE_SECONDS = 7
"""The time for which all controllers must be idle, in seconds. This allows for dampened attribute updates."""
MONITOR_DELAY_SECONDS = 14
"""The time to wait after the last input so that every 10-second monitor has run, in seconds."""
MONITOR_MARGIN_SECONDS = 4
FENCE_MONITOR_TIMEOUT_SECONDS = 20
"""The time that the monitor operation of an unreachable fence device takes to fail, in seconds."""
PING_DELAY_SECONDS = 32
"""The time to wait after a fault that makes a ping time out or recover, in seconds."""
VOTE_DELAY_SECONDS = 22
"""The time to wait for qnetd to drop a node, and for Pacemaker to act on the quorum that it has gained, in seconds."""
PROMOTION_DELAY_SECONDS = 90
"""The time to wait for the pgsql agent, which chooses a primary only after several monitor operations, in seconds."""
REMOTE_DELAY_SECONDS = 60
"""The time to wait for the monitor operation of an unreachable Pacemaker Remote node to time out, in seconds."""
SETTLE_TIMEOUT_SECONDS = 150
POLL_SECONDS = 3.5
COMMAND_TIMEOUT_SECONDS = 900
LOAD_CONTROLLER = """\
until timeout 5 crmadmin -q -S $(hostname); do sleep 0.1; done
for _ in {1..100}; do ((SECONDS > 20)) || timeout 5 crmadmin -q -S $(hostname); done"""
PRINT_CONTROLLER_STATE = """\
if ! pidof -q corosync || ! pidof -q pacemakerd; then
    case $(systemctl is-system-running) in running | degraded) echo none ;; *) echo rebooting ;; esac
    exit
fi
pidof pacemaker-controld >/dev/null || { echo starting; exit; }
timeout 5 crmadmin -q -S $(hostname) 2>&1 | tail -1"""
LIST_MISSING_DAEMONS = """\
pidof corosync >/dev/null && pidof pacemakerd >/dev/null || exit
for daemon in based fenced execd attrd schedulerd controld; do
    pidof pacemaker-$daemon >/dev/null || echo pacemaker-$daemon
done"""
"""A shell script that lists the Pacemaker daemons that should be running but are not."""
NOT_INSTALLED = ": command not found"
NEEDS_PCSD = re.compile(r"\bpcs (cluster (?!cib)|host|quorum|status pcsd)")
"""The commands that contact pcsd, which is otherwise left stopped because it starts slowly."""
KEEP_SHELL = """\
[ ! -e /run/shell ] || . /run/shell; trap '{ export -p; printf "cd %q" "$PWD"; } >/run/shell' EXIT; set -a; """
"""A prefix that preserves the variables and the working directory from one command to the next."""
VIEWERS = re.compile(
    r"(crm_mon|crm_verify|crm (status|configure show|ra)|pcs (status|(resource|constraint|property) config)|cat|curl"
    r"|dnf|grep|ls|tail|ping|journalctl|systemctl (status|is-)|corosync-(cfgtool|quorumtool) -s)[^>;&\n]*"
)
"""The commands that change nothing. On the hosts, dnf is an empty script."""
CIB_EDITORS = re.compile(
    r"(crm (configure|resource)|pcs (resource|constraint|property)|crm_resource|crm_standby) [^;&\n]*"
)
"""The commands to which the cluster reacts immediately instead of after a monitor operation."""
LONG_SLEEP = re.compile(r"sleep (\d+)")
TIMERS = re.compile(r"failure-timeout|date_expression|reconnect_interval|shutdown-lock-limit")
"""The settings whose effect depends on how much time passes."""


class NondeterministicRunError(Exception):
    """Raised when a run shows nondeterministic behavior that the simulation does not model."""


def record(session: Path, recording: Path, folder: Path) -> None:
    """Run a session file on new nodes stored in `folder`, and write the recording."""
    header, *lines = (json.loads(line) for line in session.read_text().splitlines() if line)
    check_playable(header, lines)
    text = json.dumps([header, lines])
    world, remotes = Session._from_header(header).world, tuple(header.get("remotes", ()))
    hosts_class = VirtualHosts if needs_kernel(lines) else NamespaceHosts
    with hosts_class(folder, world, remotes, has_arbiter=ARBITER_ADDRESS in text) as hosts:
        try:
            _set_up_scenario(hosts, header, has_pcsd=bool(NEEDS_PCSD.search(text)))
            recorder = CourseRecorder(hosts) if "course" in header else SessionRecorder(hosts)
            recorded = [header]
            with recording.with_suffix(".partial").open("w") as progress:
                for line in lines:
                    recorded.append(recorder.play(line))
                    print(json.dumps(recorded[-1]), file=progress, flush=True)
        finally:
            _copy_logs(hosts, recording)
    recording.with_suffix(".partial").unlink()
    recording.write_text("".join(json.dumps(line) + "\n" for line in recorded))


def _set_up_scenario(hosts: NamespaceHosts, header: Line, has_pcsd: bool) -> None:
    """Set up the header's scenario. As in the simulation, all nodes start together and the first is DC."""
    is_bare = header["scenario"] == "bare"
    with_pcsd = [
        name for name in hosts.addresses if has_pcsd and (name == ARBITER or (name in hosts.names and not is_bare))
    ]
    hosts.start(*hosts.addresses)
    if not is_bare:
        _start_cluster(hosts, header)
    for name in with_pcsd:
        hosts.run(name, "systemctl enable --now pcsd")
    if with_pcsd and not is_bare:
        names = " ".join(hosts.addresses[name] if name == ARBITER else name for name in with_pcsd)
        hosts.run(hosts.members[0], f"pcs host auth {names} -u hacluster -p {PCSD_PASSWORD}")


def _start_cluster(hosts: NamespaceHosts, header: Line) -> None:
    first, *others = hosts.members
    # The controller with the most CPU time wins the election, so put load on the first node.
    hosts.run(first, LOAD_CONTROLLER)
    for _ in others:
        if (dc := _wait_for_dc(hosts)) != first:
            hosts.run(dc, "systemctl restart pacemaker")
    if _wait_for_dc(hosts) != first:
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


def _wait_for_dc(hosts: NamespaceHosts) -> str:
    """Wait until all nodes are online, and return the name of the DC."""
    online = dict.fromkeys(hosts.members, "online")
    _wait_until(
        lambda: read_cluster_state(lambda at, line: hosts.run(at, line).stdout, hosts.members).get("nodes") == online
    )
    return hosts.run(hosts.members[0], "crmadmin -q -D").stdout.strip()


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
        # crm rejects resources while fencing is enabled without a device, which is where some lessons begin.
        force = "--force " if "stonith-enabled=true" in text and "stonith:" not in text else ""
        loaded = hosts.run(hosts.members[0], f"crm {force}configure load update /root/load.crm")
        if loaded.exit:
            raise UnplayableSessionError(f"crm rejects the configuration: {loaded.stdout}{loaded.stderr}")


def _check_played(line: Line, output: HostOutput) -> None:
    """Raise UnplayableSessionError if a command failed because of a limitation of the test hosts."""
    if output.stderr == TIMEOUT_MESSAGE or NOT_INSTALLED in output.stderr:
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
        for suffix, path in (("log", "/var/log/pacemaker/pacemaker.log"), ("messages", "/var/log/messages")):
            recording.with_suffix(f".{name}.{suffix}").write_text(hosts.run(name, f"cat {path}").stdout)
        if isinstance(hosts, VirtualHosts):
            recording.with_suffix(f".{name}.console").write_text(hosts.read_console(name))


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
            state["configuration"] = read_configuration(self._query, self.hosts.names)
            return line | {"time": round(time.monotonic() - self._start_time, 1), "state": state}
        if "wait" in line:
            time.sleep(line["wait"])
            return line
        output = None
        if "run" in line:
            output = self.hosts.run(line["at"], KEEP_SHELL + line["run"], COMMAND_TIMEOUT_SECONDS)
            _check_played(line, output)
        elif "write" in line:
            if (written := self.hosts.write(line["at"], line["write"], line["text"])).exit:
                raise UnplayableSessionError(f"cannot write {line['write']}: {written.stderr.strip()}")
        else:
            self.hosts.apply_fault(line["fault"], line)
        self._monitors_done_at = max(self._monitors_done_at, time.monotonic() + self._get_monitor_delay(line))
        result = {"stdout": output.stdout, "stderr": output.stderr, "exit": output.exit} if output else {}
        return line | ({"answer": result} if result else {})

    def _get_monitor_delay(self, line: Line) -> float:
        """Return the seconds until every monitor operation has seen the effect of an input."""
        affects_ping = line.get("fault") in ("host-down", "host-up", "unreachable", "reachable", "unplug", "plug")
        if affects_ping:
            return PING_DELAY_SECONDS
        affects_vote = "fault" in line and ARBITER in self.hosts.addresses
        return VOTE_DELAY_SECONDS if affects_vote else MONITOR_DELAY_SECONDS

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
        # Polling is expensive, and the cluster needs to be idle only at the end of the wait.
        time.sleep(max(0, self._monitors_done_at - IDLE_SECONDS - time.monotonic()))
        start = idle_since = time.monotonic()
        reboot_deadline = start + 2 * SETTLE_TIMEOUT_SECONDS  # A boot restarts the timeout, except in a fence loop.
        while True:
            is_idle, now = self._is_idle(), time.monotonic()
            if not is_idle:
                idle_since = now
            if self.hosts.is_booting and now < reboot_deadline:
                start = now
            if now - idle_since > IDLE_SECONDS and now > self._monitors_done_at:
                return
            if now - start > SETTLE_TIMEOUT_SECONDS:
                print(f"{self.hosts.folder.name}: continuing although the cluster is still busy", flush=True)
                return
            time.sleep(POLL_SECONDS)

    def _is_idle(self) -> bool:
        """Return whether every controller is idle and no host is shutting down or booting."""
        running = filter(self.hosts.is_on, self.hosts.members)
        states = {self.hosts.run(name, PRINT_CONTROLLER_STATE).stdout.strip() for name in running} - {"none"}
        return states <= {*IDLE_STATES} and (not states or "S_IDLE" in states) and not self.hosts.is_booting


class CourseRecorder(SessionRecorder):
    """A recorder for lessons and tasks, which skips the waits that cannot change the state."""

    def __init__(self, hosts: NamespaceHosts) -> None:
        super().__init__(hosts)
        self._is_settled = True

    def play(self, line: Line) -> Line:
        """Apply one input. Unless a timer is configured, a long wait lasts only until the cluster has settled."""
        sleep = LONG_SLEEP.fullmatch(line.get("run", ""))
        seconds = int(sleep[1]) if sleep else line.get("wait", 0)
        if (seconds > PING_DELAY_SECONDS or line.get("pause")) and not TIMERS.search(self._read_configuration()):
            self.settle()
            return line | ({"answer": {"stdout": "", "stderr": "", "exit": 0}} if sleep else {})
        if "settle" not in line and not VIEWERS.fullmatch(line.get("run", "")):
            self._is_settled = False
        return super().play(line)

    def settle(self) -> None:
        """Wait until the cluster is idle, unless nothing has changed since it last was."""
        if not self._is_settled:
            super().settle()
        self._is_settled = True

    def _get_monitor_delay(self, line: Line) -> float:
        command = line.get("run", "")
        if VIEWERS.fullmatch(command):
            return 0
        configuration = ET.fromstring(self._read_configuration())
        if configuration.find(".//primitive[@type='pgsql']") is not None:
            return PROMOTION_DELAY_SECONDS
        if line.get("node") in self.hosts.remotes:
            return REMOTE_DELAY_SECONDS
        if CIB_EDITORS.fullmatch(command):
            return 0
        intervals = [
            parse_duration(operation.get("interval", "0")) / 1000
            + (FENCE_MONITOR_TIMEOUT_SECONDS if primitive.get("class") == "stonith" else 0)
            for primitive in configuration.iter("primitive")
            if primitive.get("class") != "stonith" or "host" in line
            for operation in primitive.iter("op")
        ]
        if not intervals and "fault" not in line:
            return 0
        return max(super()._get_monitor_delay(line), max(intervals, default=0) + MONITOR_MARGIN_SECONDS)

    def _read_configuration(self) -> str:
        outputs = (self.hosts.run(name, "cibadmin -Q -l -o configuration").stdout for name in self.hosts.members)
        return next(filter(None, outputs), "<configuration/>")

"""The checks that conditions cannot express. A goal names one as ``check = "NAME"`` or ``check.name = "NAME"``.

Archived tasks refer to these names and arguments, so add a new check instead of changing or removing one.
"""

from collections.abc import Callable, Collection, Mapping
from itertools import product
from math import inf
from typing import Final, NamedTuple

from hasim.core.cib.duration import parse_duration
from hasim.core.cib.value_parsing import is_true
from hasim.course.goals import dry_runs
from hasim.course.goals.changes import normalize_element
from hasim.course.goals.commands import has_moved_without_ban, has_started_at_boot
from hasim.course.goals.fence_loop import find_fence_loop
from hasim.course.goals.queries import (
    find_element,
    fork_at_start,
    get_cib,
    get_serving_node,
    get_site_node,
    has_event,
    iter_records,
)
from hasim.course.goals.saved_files import describe_saved_file
from hasim.explain.mistakes.cib_hazards import find_long_fence_delay, read_fence_delays
from hasim.explain.runtime_facts import unpack_now
from hasim.i18n import join_sentences, translate
from hasim.replay.sandbox import simulate
from hasim.replay.scenarios.site_network import VIRTUAL_ADDRESS
from hasim.session import Session
from hasim.simulator.stack.fencing.devices import build_call, read_devices
from hasim.simulator.stack.primitive_lookup import list_primitives
from hasim.simulator.stack.status.cluster_status import get_current_cib
from hasim.simulator.stack.status.http_client import OK
from hasim.simulator.stack.status.records import (
    BanRecord,
    ClientRecord,
    FaultRecord,
    JoinRecord,
    MonitorFailureRecord,
    OperationRecord,
    OperationStartRecord,
)
from hasim.simulator.stack.world import Simulation

AGENT: Final = "/usr/lib/ocf/resource.d/local/Worker"
PID_FILE: Final = "/run/worker.pid"
MANUAL_TEST: Final = (
    ("monitor", 7, 0),
    ("start", 0, 1),
    ("start", 0, 1),
    ("monitor", 0, 1),
    ("stop", 0, 0),
    ("stop", 0, 0),
    ("monitor", 7, 0),
)
"""The steps of the manual test: an action, its expected exit status, and the expected process count."""
RECOVERY_MARGIN_SECONDS: Final = 1
"""Seconds allowed for stopping and starting the web server."""

# Corosync


def is_one_cluster(session: Session) -> bool:
    """Return whether both nodes see each other online, have quorum and agree on the DC."""
    views = [session.view(node) for node in session.nodes]
    dcs = set()
    for view in views:
        if view is None or not view.quorate:
            return False
        if any(view.nodes.get(node) != "online" for node in session.nodes):
            return False
        dcs.add(view.dc)
    return len(dcs) == 1


def has_two_node_quorum(session: Session) -> bool:
    """Return whether either of two nodes keeps quorum without the other, but cannot gain it alone after a reboot."""
    states = [stack.corosync for stack in session.world.stacks.values() if stack.corosync is not None]
    # Without wait_for_all, a fenced node would return and fence the survivor.
    if any(state.two_node and not state.conf.wait_for_all for state in states):
        return False
    return all(state.quorum < state.expected for state in states)


def is_port_closed(session: Session, node: str, port: str) -> bool:
    """Return whether a firewall blocks a port for hosts that it has no rule for."""
    return session.world.machines[node].is_blocking(port)


def get_interval(session: Session) -> float:
    """Return the shortest interval, in seconds, of httpd's enabled monitors, or infinity if it has none."""
    httpd = find_element(session, "httpd")
    if httpd is None:
        return inf
    shortest_ms = inf
    for element in httpd.walk():
        is_monitor = element.tag == "op" and element.get("name") == "monitor"
        if is_monitor and is_true(element.get("enabled", "true")):
            interval_ms = parse_duration(element.get("interval", "0"))
            if interval_ms:
                shortest_ms = min(shortest_ms, interval_ms)
    return shortest_ms / 1000


def crash(session: Session) -> Session:
    """Return a fork in which the web server has crashed once and the cluster has reacted."""
    node = get_site_node(session)
    return simulate(session, {"at": node, "run": "pkill -9 httpd"}) if node else session


def count_crashes_until_failover(session: Session) -> float:
    """Count the crashes needed for another node to take over the site. Return infinity if five are not enough."""
    node = get_site_node(session)
    if not node:
        return inf
    for count in range(1, 6):
        session = crash(session)
        if get_site_node(session) not in (node, ""):
            return count
    return inf


def has_interval(session: Session, min: float = 0, max: float = inf) -> bool:
    """Return whether httpd's shortest monitor interval is within a range of seconds."""
    return min <= get_interval(session) <= max


def survives_crash(session: Session, in_place: bool = False) -> bool:
    """Return whether the site is served after one crash, optionally by the same node."""
    node = get_site_node(crash(session))
    return bool(node) and (not in_place or node == get_site_node(session))


def fails_over_after(session: Session, min: float = 0, max: float = inf) -> bool:
    """Return whether the number of crashes that cause a failover is within a range."""
    return min <= count_crashes_until_failover(session) <= max


def limits_downtime(session: Session, max: float) -> bool:
    """Return whether the crashes up to a failover cost at most `max` seconds in the worst case."""
    return count_crashes_until_failover(session) * (get_interval(session) + RECOVERY_MARGIN_SECONDS) <= max


def has_failed_over(session: Session) -> bool:
    """Return whether the node that served the site has lost power, and another took over before it rejoined."""
    start = fork_at_start(session)
    addresses = _find_primitives(session, ("IPaddr", "IPaddr2"))
    server = get_serving_node(start)  # The node that has the address, as of the current record.
    lost_server = None  # The server that has lost power, until it rejoins.
    for record in iter_records(session.history):
        match record:
            case FaultRecord(fault="power-off" | "crash" | "broken") if record.node == server:
                lost_server = record.node
            case JoinRecord() if record.node == lost_server:
                lost_server = None
            # The client asks only once a second, so it can miss a move just before the fault.
            case OperationRecord(operation="start", failed=False) if record.resource in addresses:
                server = record.node or ""
            case ClientRecord() if (record.address, record.seen) == (VIRTUAL_ADDRESS, OK):
                responder = record.servers[0]
                if lost_server is not None and responder != lost_server:
                    return True
    return False


def _find_primitives(session: Session, types: Collection[str]) -> set[str]:
    return {primitive.id for primitive in list_primitives(get_cib(session)) if primitive.get("type") in types}


def has_moved_after_crashes(session: Session, types: list[str]) -> bool:
    """Return whether a resource of one of the agent types was banned after repeated crashes, and started elsewhere."""
    names = _find_primitives(session, types)
    crashed_on = []
    banned_on = set()
    for record in iter_records(session.history):
        match record:
            case MonitorFailureRecord() if record.resource in names:
                crashed_on.append(record.node)
            case BanRecord() if record.resource in names and crashed_on.count(record.node) > 1:
                banned_on.add(record.node)
            case OperationRecord(operation="start", failed=False) if record.resource in names:
                is_banned_elsewhere = bool(banned_on - {record.node})
                if is_banned_elsewhere:
                    return True
    return False


# The Worker agent


def list_process_nodes(session: Session) -> list[str]:
    """List the nodes on which the worker process exists, without relying on what the agent reports."""
    probe = session.fork()
    return [node for node in session.nodes if probe.run(node, "pgrep -x sleep").exit == 0]


def recovers_on(session: Session, node: str) -> bool:
    """Return whether the process runs when only `node` is available, and is restarted there after a crash."""
    peers = (peer for peer in session.nodes if peer != node)
    moved = simulate(session, *({"at": node, "run": f"crm_standby -N {peer} -v on"} for peer in peers))
    crashed = simulate(moved, {"at": node, "run": "pkill -9 -x sleep"}, {"wait": 15})
    is_detected = has_event(crashed, MonitorFailureRecord, since=len(moved.history))
    return is_detected and list_process_nodes(moved) == list_process_nodes(crashed) == [node]


def _prepare_manual_test(session: Session, node: str) -> Session:
    """Return a fork in maintenance mode, in which the worker is stopped on `node` and its agent can be run by hand."""
    probe = simulate(session, {"at": node, "run": "crm_attribute -n maintenance-mode -v true"})
    probe.run(node, f"pkill -9 -x sleep; rm -f {PID_FILE}; export OCF_ROOT=/usr/lib/ocf")
    return probe


class ManualTest(NamedTuple):
    """The message key and the fields that describe the first wrong step of a manual test, and its error output."""

    failure: tuple[str, dict[str, object]] | None
    errors: str

    @property
    def is_unsupported(self) -> bool:
        """Whether the agent uses something that is not simulated."""
        return "not simulated by hasim" in self.errors


def run_manual_test(session: Session, node: str) -> ManualTest:
    """Run the lesson's manual agent test outside the cluster."""
    probe = _prepare_manual_test(session, node)
    failure = None
    errors = ""
    for number, (action, status, processes) in enumerate(MANUAL_TEST, 1):
        result = probe.run(node, f"{AGENT} {action}")
        count = len(probe.run(node, "pgrep -x sleep").stdout.split())  # The worker is a sleep process.
        errors += result.stderr
        if failure or (result.exit, count) == (status, processes):
            continue
        fields: dict[str, object] = {"node": node, "number": number, "action": action}
        if count != processes:
            failure = "processes", fields | {"actual": count, "expected": processes}
        else:
            is_stale = not count and probe.world.machines[node].find_file(PID_FILE) is not None
            failure = "stale_file" if is_stale else "status", fields | {"actual": result.exit, "expected": status}
    return ManualTest(failure, errors)


def describe_manual_test(session: Session, lang: str) -> str:
    """Say where the agent first fails the manual test, or return "" if it passes on every node."""
    for node in session.nodes:
        test = run_manual_test(session, node)
        if test.failure and test.is_unsupported:
            return translate("condition.agent.unsupported", lang, node=node)
        if test.failure:
            key, fields = test.failure
            return translate(f"condition.agent.{key}", lang, **fields)
    return ""


def run_after_crash(session: Session, node: str, action: str) -> int | None:
    """Return an action's exit status after a crash outside the cluster, or None if the agent starts no process."""
    probe = _prepare_manual_test(session, node)
    if probe.run(node, f"{AGENT} start; pkill -9 -x sleep").exit:
        return None
    return probe.run(node, f"{AGENT} {action}").exit


def _is_agent_correct(session: Session, node: str) -> bool:
    """Return whether the agent reports a crash, stops successfully after one, and passes the manual test.

    After a crash, monitor must not exit with 0 ("running"). A status of None means that no process was started.
    """
    monitor_status = run_after_crash(session, node, "monitor")
    stop_status = run_after_crash(session, node, "stop")
    if not monitor_status or stop_status != 0:
        return False
    return not run_manual_test(session, node).failure


def _leaves_process(session: Session, node: str) -> bool:
    """Return whether the worker process still exists after the agent has reported a successful stop."""
    return not _prepare_manual_test(session, node).run(node, f"{AGENT} start; {AGENT} stop && pgrep -x sleep").exit


# The configuration


def has_fencing_delay(session: Session, delay: str) -> bool:
    """Return whether there are fence devices and each waits for exactly this time before it fences a node."""
    delays = set()
    for device in read_devices(get_cib(session), int(session.world.now)):
        # The targets come from pcmk_host_list, or else from pcmk_host_map. Without either, all nodes count.
        targets = device.hosts or device.aliases or session.nodes
        for node in session.nodes:
            if node in targets:
                agent_delay = parse_duration(device.parameters.get("delay"))
                # Pacemaker's own delay is a (shortest, longest) pair. Both count, so a random delay does not match.
                delays |= {limit + agent_delay for limit in device.get_delay_range(node)}
    return delays == {parse_duration(delay)}


def _read_delay_ranges(session: Session) -> dict[str, tuple[int, int]]:
    """Return the shortest and the longest delay, in milliseconds, before each node is fenced."""
    return read_fence_delays(unpack_now(get_cib(session), session.world))


def has_unequal_fencing_delays(session: Session) -> bool:
    """Return whether the devices' delays are random or differ between the nodes, so that they can decide a race."""
    ranges = _read_delay_ranges(session)
    limits_ms = {limit for shortest_and_longest in ranges.values() for limit in shortest_and_longest}
    return len(limits_ms) > 1


def is_favored_by_delay(session: Session, node: str, delay: str = "") -> bool:
    """Return whether the fencing of `node` always waits longer than that of any other node.

    If `delay` is given, it must be either that wait or the difference.
    """
    ranges = _read_delay_ranges(session)
    shortest_ms, _ = ranges.pop(node, (0, 0))
    lead_ms = shortest_ms - max((longest_ms for _, longest_ms in ranges.values()), default=0)
    return lead_ms > 0 and (not delay or parse_duration(delay) in (shortest_ms, lead_ms))


def can_log_in(session: Session) -> bool:
    """Return whether the hardware of a fence device answers one of the nodes, and accepts the device's login."""
    world = session.world
    for device, node in product(read_devices(get_cib(session), int(world.now)), session.nodes):
        if device.agent is not None and world.machines[node].on:
            if not device.agent.find_problem(build_call(Simulation(world), node, device)):
                return True
    return False


def describe_fence_loop(session: Session, lang: str) -> str:
    """Say which node comes back from being fenced and fences another while a link is cut, or return ""."""
    loop = find_fence_loop(session.world)
    if loop is None:
        return ""
    test = translate("harm.link_cut", lang, node=loop.isolated)
    return join_sentences([test, translate("harm.fence_loop", lang, node=loop.returned, other=loop.victim)], lang)


def recovers_in_order(session: Session, first: str, then: str) -> bool:
    """Return whether a failure of `first` stops `then` before it and restarts `then` after it."""
    # An optional order also applies when both resources move, so `first` must recover in place.
    line = f"crm_resource -r {first} --meta -p migration-threshold -v INFINITY; crm_resource -r {first} --force-stop"
    inputs = [{"at": node, "run": line} for node in session.running().get(first, ())]
    new_steps = simulate(session, *inputs).history[len(session.history) :]
    events = []
    for record in iter_records(new_steps):
        if not isinstance(record, OperationStartRecord | OperationRecord):
            continue
        if record.resource in (first, then) and record.operation in ("stop", "start"):
            events.append((record.resource, record.operation))
    # Each operation has one record for its start and one for its result, so overlapping operations do not match.
    expected = [(then, "stop"), (first, "stop"), (first, "start"), (then, "start")]
    beginnings = events[::2]
    ends = events[1::2]
    return beginnings == ends == expected


def has_same_resources(session: Session) -> bool:
    """Return whether no primitive has been added or removed."""
    initial = get_current_cib(session.replay.initial_world)
    current = get_cib(session)
    if initial is None:
        return False
    initial_ids = {primitive.id for primitive in list_primitives(initial)}
    return initial_ids == {primitive.id for primitive in list_primitives(current)}


def is_unchanged(session: Session, resource: str) -> bool:
    """Return whether a resource's configuration is unchanged, ignoring target-role."""
    initial = get_current_cib(session.replay.initial_world)
    current = find_element(session, resource)
    if initial is None or current is None:
        return False
    content = normalize_element(current)
    return any(each.id == resource and normalize_element(each) == content for each in initial.resources.walk())


CHECKS: Final[Mapping[str, Callable[..., bool]]] = {
    "one-cluster": is_one_cluster,
    "two-node-quorum": has_two_node_quorum,
    "fence-login": can_log_in,
    "port-closed": is_port_closed,
    "httpd-interval": has_interval,
    "survives-crash": survives_crash,
    "crashes-until-failover": fails_over_after,
    "downtime-until-failover": limits_downtime,
    "failed-over": has_failed_over,
    "moved-after-crashes": has_moved_after_crashes,
    "worker-runs-once": lambda session: len(list_process_nodes(session)) == 1,
    "worker-recovers": recovers_on,
    "agent-not-simulated": lambda session: any(run_manual_test(session, node).is_unsupported for node in session.nodes),
    "agent-leaves-process": lambda session: any(_leaves_process(session, node) for node in session.nodes),
    "agent-correct-once": lambda session: sum(_is_agent_correct(session, node) for node in session.nodes) == 1,
    "agent-misses-crash": lambda session: any(run_after_crash(session, node, "monitor") == 0 for node in session.nodes),
    "agent-fails-to-stop": lambda session: any(run_after_crash(session, node, "stop") for node in session.nodes),
    "fencing-delay": has_fencing_delay,
    "unequal-fencing-delays": has_unequal_fencing_delays,
    "delay-favors": is_favored_by_delay,
    "long-fencing-delay": lambda session: any(find_long_fence_delay(session.world, node) for node in session.nodes),
    "recovers-in-order": recovers_in_order,
    "simulated-after": dry_runs.has_simulated_after,
    "simulated-location": dry_runs.has_simulated_location,
    "simulated-first": dry_runs.has_simulated_first,
    "moved-without-ban": has_moved_without_ban,
    "started-at-boot": has_started_at_boot,
    "same-resources": has_same_resources,
    "unchanged": is_unchanged,
}
"""The checks by name. Each takes the session and the other keys of its table."""
OBSERVATIONS: Final[Mapping[str, Callable[..., str]]] = {
    "agent-passes-test": describe_manual_test,
    "no-fence-loop": describe_fence_loop,
    "saved-file": describe_saved_file,
    "simulated-only-location": dry_runs.describe_location_run,
    "simulated-only-resource": dry_runs.describe_resource_run,
}
"""Further checks, which also take a language. Each says why it fails, or returns "" if it passes."""

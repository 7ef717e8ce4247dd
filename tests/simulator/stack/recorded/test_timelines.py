"""Tests that simulated operations match recorded timelines in order and approximate duration."""

import re
from collections.abc import Callable
from datetime import datetime

import pytest

from docs.generators import timelines
from docs.generators.timelines import TIMELINES, IncidentTimeline
from hasim.simulator.stack import World
from tests.support import DATA
from tests.support.clusters import CONF, Intervention, after, commit, fault, kill_daemon, kill_httpd, tutorial, write

LINE = re.compile(
    r"^(\d\d:\d\d:\d\d\.\d+) .*Initiating (start|stop) operation (\w+?)(?::\d+)?_\w+_0 (?:locally )?on (\w+)"
)
Operation = tuple[str, str, str]


def read_recorded_operations(step: str) -> tuple[list[Operation], float]:
    """Return a step's recorded start and stop operations in order, and the time that they span in seconds."""
    times, operations = [], []
    for line in (DATA / "timelines" / f"{step}.txt").read_text(encoding="utf-8").splitlines():
        if match := LINE.match(line):
            times.append(datetime.strptime(match[1], "%H:%M:%S.%f"))
            operations.append((match[2], match[3], match[4]))
    return operations, (times[-1] - times[0]).total_seconds()


def list_simulated_operations(world: World) -> tuple[list[Operation], float]:
    """Return the operations started during the last input, and the time that they span in seconds."""
    started_at = [record for record in world.records if record.kind == "operation-begin"]
    operations = [(r.details["operation"], r.details["resource"], r.node) for r in started_at]
    return operations, (started_at[-1].time - started_at[0].time) / 1000


def fail_httpd_twice() -> World:
    return after(tutorial(), kill_httpd("node1"), kill_httpd("node1"))


def break_httpd_config() -> World:
    return after(tutorial(), write("node1", "/etc/httpd/conf/httpd.conf", lambda text: text + "BrokenDirective on\n"))


def hidden_failure() -> World:
    return after(tutorial(), commit("property maintenance-mode=true"), kill_httpd("node1"))


CASES: dict[str, tuple[Callable[[], World], Intervention]] = {
    "13-kill-httpd-node1-3-failover": (fail_httpd_twice, kill_httpd("node1")),
    "c1-ping-lost-on-node1": (tutorial, fault("unreachable", node="node1", host="192.168.0.1")),
    "f1-start-failure-bad-config-node1": (break_httpd_config, kill_httpd("node1")),
    "k1-split-brain": (tutorial, fault("cut", between=["node1", "node2"])),
}


@pytest.mark.parametrize("step", CASES)
def test_operation_order_and_duration_match_recording(step: str) -> None:
    begin, intervention = CASES[step]
    real, real_seconds = read_recorded_operations(step)
    ours, our_seconds = list_simulated_operations(after(begin(), intervention))
    assert ours == real
    assert our_seconds == pytest.approx(real_seconds, abs=1.6)


def test_takeover_order_after_power_loss_matches_recording() -> None:
    """As in the recording, the active node is the one that loses power."""
    real, _ = read_recorded_operations("a3-power-off-node1")
    ours, seconds = list_simulated_operations(after(tutorial(), fault("power-off", node="node1")))
    assert ours == real
    assert seconds <= 2


def test_move_after_dc_controller_kill_matches_recording() -> None:
    real, real_seconds = read_recorded_operations("j1-kill9-pacemaker-controld-node1")
    ours, our_seconds = list_simulated_operations(after(tutorial(), kill_daemon("node1", "pacemaker-controld")))
    assert ours == real
    assert our_seconds == pytest.approx(real_seconds, abs=1.6)


@pytest.mark.slow
def test_stops_after_quorum_loss_match_recording() -> None:
    """The partitions act independently, so the operations are compared per resource."""
    real, _ = read_recorded_operations("l1-split-with-stop-policy")
    edits = [write(node, CONF, lambda text: text.replace("two_node: 1", "two_node: 0")) for node in ("node1", "node2")]
    world = after(tutorial(), commit("property no-quorum-policy=stop"), *edits)
    cycle = [fault(kind, node=node) for kind in ("power-off", "power-on") for node in ("node1", "node2")]
    world = after(world, lambda sim: [intervention(sim) for intervention in cycle])
    ours, _ = list_simulated_operations(after(world, fault("cut", between=["node1", "node2"])))
    for resource in ("vip", "httpd"):
        assert [o for o in ours if o[1] == resource] == [o for o in real if o[1] == resource]


@pytest.mark.slow
@pytest.mark.parametrize("timeline", TIMELINES, ids=lambda timeline: timeline.step)
def test_visible_events_occur_in_order_and_within_time_ranges(timeline: IncidentTimeline) -> None:
    found = timelines.simulate(timeline)
    assert [] == [event.what for event in timeline.sights if event.what not in found]
    times = [found[event.what] for event in timeline.sights]
    assert not timeline.strict or sorted(times) == times
    for event, time in zip(timeline.sights, times, strict=True):
        started_at = found[event.since] if event.since else 0
        assert event.least <= time - started_at <= event.most, event.what


@pytest.mark.parametrize("timeline", TIMELINES, ids=lambda timeline: timeline.step)
def test_recorded_times_are_within_time_ranges(timeline: IncidentTimeline) -> None:
    """A range that excludes the recorded time would not describe the real cluster."""
    recorded = {event.what: event.recorded for event in timeline.sights}
    assert sorted(recorded.values()) == list(recorded.values())
    for event in timeline.sights:
        started_at = recorded[event.since] if event.since else 0
        assert event.least - 0.01 <= event.recorded - started_at <= event.most + 0.01, event.what

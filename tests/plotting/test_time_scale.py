"""All rows of the timeline share one time scale, so that a vertical line is one moment."""

import re
from contextlib import suppress
from itertools import combinations, pairwise
from math import inf
from random import Random

import pytest
from matplotlib.axes import Axes

from hasim import Cluster, Session
from hasim.core.errors import SessionError
from hasim.course import get_exercise
from hasim.plotting._marks import Box, Mark
from hasim.plotting._time_chart import TimeChart
from hasim.plotting.overview import plot_recent
from hasim.plotting.rendering import open_figure, render_moments
from hasim.replay.history.timeline import Timeline
from hasim.views.cluster_builder import build_cluster_view
from hasim.views.palette import LIGHT
from hasim.views.timeline_series import Moment, build_states
from tests.plotting.test_time_plots import plot_board, read_extents, read_labels

pytestmark = pytest.mark.slow
NODES = ["ash", "elm", "fir"]


def play_story(seed: int) -> tuple[Cluster, str]:
    """Return a cluster after random faults, some of them in quick succession, and the service that `web` is part of."""
    rng = Random(seed)
    nodes = NODES[: rng.randint(2, 3)]
    cluster = Cluster(nodes, fencing=rng.random() < 0.4, migration_threshold=rng.choice([1, 2, 9]))
    cluster.add_resource("vip")
    service = ["web", "site", "replicas"][seed % 3]
    start_time = 0 if service == "replicas" else rng.choice([0, 15])
    cluster.add_resource("web", start_time=start_time, failure_timeout=rng.choice([0, 40]))
    if service == "site":
        cluster.add_group(service, ["vip", "web"])
    elif service == "replicas":
        cluster.add_clone(service, "web", promotable=True)
    cluster.add_location(service, rng.choice(nodes), 100)
    actions = [
        lambda node: cluster.kill(rng.choice(["vip", "web", "web"]), settle=False),
        lambda node: cluster.cleanup("web"),
        lambda node: cluster.ban(service, node),
        lambda node: cluster.run(node, "reboot"),
        lambda node: cluster.run(node, f"crm node standby {node}; sleep 20; crm node online {node}"),
        lambda node: cluster.power(node, on=rng.random() < 0.4),
        lambda node: cluster.partition([node], [other for other in nodes if other != node]),
        lambda node: cluster.heal(),
        lambda node: cluster.fault("crash-loop", resource="web", node=node),
        lambda node: cluster.wait(100),
    ]
    for action in rng.choices(actions, [4, 1, 1, 2, 1, 2, 3, 1, 0.5, 1], k=rng.randint(3, 7)):
        with suppress(SessionError):
            action(rng.choice(nodes))
        if rng.random() < 0.8:
            cluster.settle()
    return cluster, service


def list_recorded_moments(timeline: Timeline, service: str) -> list[set[str]]:
    """Return the facts at the start and after each change, from the tables of the history."""
    facts = [("down", row.start, row.end) for row in timeline.select_outages([service])]
    facts += [(f"ban {row.node}", row.start, row.end) for row in timeline.bans if row.resource == "web"]
    for row in timeline.placement:
        if row.resource == "web":
            start = row.start if row.start > timeline.start else -inf
            facts.append((f"{'promoted' if row.role == 'Promoted' else 'runs'} {row.node}", start, row.end))
    for node in timeline.nodes:
        periods = build_states(timeline, node).list_periods()
        facts += [(f"{state} {node}", start, end) for start, end, state in periods if state != "online"]
        counts = [row for row in timeline.fail_counts if (row.resource, row.node) == ("web", node)]
        for row, following in pairwise([*counts, None]):
            if row.fail_count:
                facts.append((f"failed {node}", row.time, following and following.time))
    spans = [(fact, start, inf if end is None else end) for fact, start, end in facts]
    times = sorted({time for _, *period in spans for time in period} - {inf})
    return [{fact for fact, start, end in spans if start <= time < end} for time in times]


def list_drawn_moments(ax: Axes) -> list[set[str]]:
    """Return the facts between each pair of neighboring edges of the bars, from left to right."""
    templates = {
        r"outage:\w+": "down",
        r"role:web@(\w+)=(over)?promoted": r"promoted \1",
        r"role:web@(\w+)=(running|unpromoted|duplicate)": r"runs \1",
        r"ban:web@(\w+)": r"ban \1",
        r"failcount:(\w+)": r"failed \1",
        r"state:(\w+)=(\w+)": r"\2 \1",
    }
    bars = []
    for patch in ax.patches:
        for pattern, template in templates.items():
            if match := re.fullmatch(pattern, patch.get_gid().removeprefix("current-")):
                bars.append((match.expand(template), *patch.get_window_extent().intervalx.round(4)))
    edges = sorted({x for _, *ends in bars for x in ends})
    middles = [(left + right) / 2 for left, right in pairwise(edges) if right - left > 0.001]
    return [{fact for fact, left, right in bars if left < x < right} for x in middles]


@pytest.mark.exhaustive(sample=5)
@pytest.mark.parametrize("seed", range(150))
def test_vertical_lines_are_moments_of_the_history_in_order(seed: int) -> None:
    cluster, service = play_story(seed)
    remaining = list_recorded_moments(cluster.replay.timeline(), service)
    drawn = list_drawn_moments(cluster.plot.failcounts(resource="web", x="step"))
    assert drawn[-1] == remaining[-1]
    for moment in drawn:
        assert moment in remaining
        del remaining[: remaining.index(moment)]


def test_kill_is_followed_by_the_gap_the_count_and_the_restart() -> None:
    cluster = Cluster(NODES)
    cluster.add_resource("web", start_time=3)
    cluster.kill("web")
    ax = cluster.plot.failcounts()
    (_, killed), (restarted, _) = read_extents(ax, "role:web@ash=running")
    ((counted, _),) = read_extents(ax, "failcount:ash")
    assert read_extents(ax, "outage:down") == [pytest.approx([killed, restarted])]
    assert [killed, counted, restarted] == pytest.approx([0.5, 0.8, 1], abs=0.05)


def test_brief_split_brain_is_a_visible_sliver() -> None:
    cluster = Cluster(NODES)
    cluster.add_resource("web", preferred_node="fir")
    cluster.fault("unplug", node="fir")
    cluster.settle()
    ax = plot_board(cluster)
    ((start, end),) = read_extents(ax, "outage:conflict")
    assert 0.02 < end - start < 0.06
    assert read_extents(ax, "=duplicate") == [pytest.approx([start, end])] * 2


def test_longer_outage_is_wider_whatever_else_happens_in_its_column() -> None:
    cluster = Cluster(NODES)
    cluster.add_resource("web", start_time=3, preferred_node="ash")
    cluster.kill("web")
    cluster.run("ash", "reboot")
    cluster.settle()
    cluster.power("ash", on=False)
    comparison = cluster.what_if(fencing=True, monitor_interval=14)
    (ax,) = comparison.plot().axes
    boxes = [patch.get_window_extent() for patch in ax.patches if patch.get_gid() == "outage:down"]
    widths = [box.width for box in sorted(boxes, key=lambda box: (-box.y0, box.x0))]
    seconds = [*comparison.original.downtime()["seconds"], *comparison.alternative.downtime()["seconds"]]
    for (shorter, narrower), (longer, wider) in combinations(sorted(zip(seconds, widths, strict=True)), 2):
        assert narrower < wider or longer - shorter < 0.2


def test_bars_only_grow_while_a_step_plays(monkeypatch: pytest.MonkeyPatch) -> None:
    cluster = Cluster(NODES, fencing=True)
    cluster.add_resource("web", start_time=3)
    cluster.kill("web")
    cluster.power("ash", on=False, settle=False)
    moments = []
    for _ in range(20):
        cluster.apply({"wait": 1, "pause": True})
        moments.append(Moment(cluster.world.time, build_cluster_view(cluster)))
    frames: list[list[Mark]] = []
    monkeypatch.setattr(TimeChart, "draw", lambda _, marks: frames.extend(marks))
    render_moments(cluster, moments, (640, 245), LIGHT, lang="en", only="failcounts")

    def read_right_edges(marks: list[Mark]) -> dict[tuple[str, float], float]:
        bars = [mark for mark in marks if isinstance(mark, Box) and ":" in mark.gid]
        return {(bar.gid.removeprefix("current-"), round(bar.rect.left, 3)): round(bar.rect.right, 3) for bar in bars}

    assert frames[0] != frames[-1]
    for earlier, later in pairwise(map(read_right_edges, frames)):
        assert all(later[bar] >= right for bar, right in earlier.items())


def test_symbols_leave_the_bars_free() -> None:
    session = Session("tutorial")
    session.kill("httpd")
    session.stop("httpd")
    ax = plot_board(session)
    assert read_labels(ax, "symbol:1") == []  # The fail count marks the lane.
    (disc,) = [patch.get_window_extent() for patch in ax.patches if patch.get_gid() == "shapes"]
    assert not any(patch.get_window_extent().overlaps(disc) for patch in ax.patches if "role:" in patch.get_gid())
    session.start("httpd")
    for _ in range(6):
        session.cleanup("httpd")
        session.kill("httpd")
    ax = plot_board(session)
    assert (read_labels(ax, "symbol:4"), read_labels(ax, "column:4")) == ([], ["cleanup"])


def test_failures_that_prepared_an_exercise_keep_their_restarts_and_claim_no_phases() -> None:
    session = get_exercise("failover/one-more").setup.create_session()
    ax = plot_board(session)
    assert len(read_extents(ax, "outage:down")) == 5
    assert len(read_extents(ax, "role:httpd@node2=running")) == 3
    session.kill("httpd")
    with open_figure() as figure:
        (page,) = plot_recent(session, figure, (6.4, 2.45), "en")
    assert [bool(outage["phases"]) for outage in page["outages"]] == [False] * 5 + [True]

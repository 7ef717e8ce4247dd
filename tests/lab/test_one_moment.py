"""Tests that the diagram, the caption and the plots agree at every frame and event, as the page receives them."""

import re
from collections import defaultdict
from collections.abc import Iterator
from itertools import combinations, cycle
from typing import Any
from xml.etree.ElementTree import Element, fromstring

import pytest

from hasim import Session
from hasim.core.cib.score import format_score
from hasim.course.lessons.checkpoints import get_builtin_path, parse_cells
from hasim.course.lessons.compiled import LESSONS
from hasim.i18n import LANGUAGES, translate
from hasim.i18n.display import format_duration
from hasim.lab import Board
from hasim.plotting._axes import measure_text
from hasim.replay.history.timeline import WEBSITE, Timeline
from hasim.views.cluster import ClusterView
from hasim.views.timeline_series import build_client_series
from tests.lab.board_inspection import iter_visible, request_plot
from tests.support.plot_oracle import expand_lanes

pytestmark = pytest.mark.slow

MIN_TEXT_POINTS = 8.25  # 11 px
INSTANCE = re.compile(r"(?:running|reported|promoted|duplicate|untracked|pending|dead|failed|blocked):(.*)")
ABSENT = ["offline", "stopped", "booting", "pending", "unclean"]
LANE_STATES = {
    "online": ["online", "unclean"],
    "split": ["online", "standby"],
    "maintenance": ["online", "maintenance"],
    "offline": ABSENT,
    "fenced": ["off", *ABSENT],
    "unfenced": ["off", "inquorate", *ABSENT],
}
"""The states of the diagram that a lane may show under another name."""
DURATION = r"\d+(?:\.\d+)? \w+"


def find_label_defects(svg: Element, index: int) -> Iterator[str]:
    _, _, width, height = map(float, svg.attrib["viewBox"].split())
    boxes = []
    for text in (each for each in iter_visible(svg, index) if each.tag.endswith("}text")):
        style, label = text.attrib["style"], text.text or ""
        size = float(re.findall(r"([\d.]+)px", style)[0])
        length, y = measure_text(label, size, bold=" 700" in style), float(text.attrib["y"])
        x = float(text.attrib["x"]) - length * (0.5 if "anchor: middle" in style else "anchor: end" in style)
        boxes.append((label, x, y - 0.8 * size, x + length, y + 0.2 * size))
        if size < MIN_TEXT_POINTS or "…" in label or not (0 <= x <= width - length and 0.8 * size <= y <= height - 1):
            yield f"{label!r} is too small or clipped"
    for a, b in combinations(boxes, 2):
        if min(a[3], b[3]) > max(a[1], b[1]) and min(a[4], b[4]) > max(a[2], b[2]):
            yield f"{a[0]!r} overlaps {b[0]!r}"


def read_labels(svg: Element, index: int, prefix: str) -> dict[str, list[str]]:
    """Return the texts of the visible elements whose gid starts with `prefix`, by the rest of the gid."""
    labels = defaultdict(list)
    for each in iter_visible(svg, index):
        if (gid := each.get("data-gid", "")).startswith(prefix):
            labels[gid.removeprefix(prefix)].append("".join(each.itertext()).strip())
    return labels


def read_title(svg: Element, index: int) -> str:
    (title,) = read_labels(svg, index, "title")[""]
    return title


def read_strips(svg: Element, index: int, timeline: Timeline) -> dict[str, str]:
    """Return the current status of each service that has a strip."""
    names, statuses = [], []
    for each in iter_visible(svg, index):
        kind, _, value = each.get("data-gid", "").partition(":")
        if kind == "select":
            names.append((float(each.find(".//{*}text").get("y")), value))
        elif kind == "current-client":
            _, _, y, *_ = each.find(".//{*}path").get("d").split()
            statuses.append((float(y), value))
    # A single service is named in the title. Of several blocks, those without a strip come last.
    resources = [name for _, name in sorted(names)] or [read_title(svg, index).partition(": ")[2]]
    pairs = zip(resources, sorted(statuses), strict=False)
    return {build_client_series(timeline, resource).service: status for resource, (_, status) in pairs}


def compare_strips(
    svg: Element, index: int, scene: dict[str, Any], view: ClusterView, timeline: Timeline, lang: str
) -> Iterator[str]:
    if not scene["client"]:
        return
    strips = read_strips(svg, index, timeline)
    if not strips:
        yield "the plot has no strip"
    members = timeline.list_members(timeline.configuration.website)
    runs_twice = any(len(each.running) > 1 for each in view.resources if each.id in members and not each.cloned)
    expected = "served" if scene["client"]["served"] and not runs_twice else "down"
    if strips.get(WEBSITE, "served") != expected:  # Only a website that is up may be left out.
        yield f"the strips show {strips}, but the website is {expected}"

    # A bar stands for consecutive outages of one kind that have ended.
    known = set()
    for service in strips:
        client = build_client_series(timeline, service or timeline.configuration.website)
        finished = [
            outage.seconds for outage in client.split_outages(timeline.start) if 1000 * outage.end < view.time + 1
        ]
        ranges = combinations(range(len(finished) + 1), 2)
        known |= {format_duration(round(sum(finished[first:stop]), 3), lang) for first, stop in ranges}
    plotted = {re.search(DURATION, text)[0] for text in read_labels(svg, index, "duration")[""]}
    if not plotted <= known:
        yield f"the plot shows outages of {plotted}, not {known}"


def compare_lanes(
    svg: Element, index: int, view: ClusterView, last_view: ClusterView, *, is_resting: bool
) -> Iterator[str]:
    """Compare the lanes with `view`. `last_view` is that of the last event of the same millisecond."""
    title = read_title(svg, index)
    states = expand_lanes(read_labels(svg, index, "current-state:"))
    names = read_labels(svg, index, "name")[""]
    for node in view.nodes if is_resting else ():
        if ": " not in title and node.name not in names:  # Several services have no lanes for idle nodes.
            continue
        expected = "inquorate" if node.quorate is False else node.state
        if expected not in LANE_STATES.get(states.get(node.name, "online"), [states.get(node.name)]):
            yield f"the lane of {node.name} is {states.get(node.name)}, not {expected}"
    for resource in view.resources:
        fail_counts = resource.fail_counts
        if not resource.running and any(node.name == resource.id for node in view.nodes):
            # A remote connection is lost one event before its failure is counted. A lane cannot divide a millisecond.
            fail_counts = next(each.fail_counts for each in last_view.resources if each.id == resource.id)
        for node, (text,) in read_labels(svg, index, f"current-count:{resource.id}@").items():
            count = re.split("[ /]", text.split(": ")[-1])[0].replace("∞", "INFINITY")
            if count != format_score(fail_counts.get(node, 0)):
                yield f"the lane of {resource.id} on {node} shows {text}, the diagram {fail_counts}"
    for resource in (each for each in view.resources if title.endswith(f": {each.id}")):
        roles = dict(name.split("=") for name in read_labels(svg, index, f"current-role:{resource.id}@"))
        if {node for node, role in roles.items() if role != "workers"} != set(resource.running):
            yield f"the lanes show {roles}, the diagram {resource.running}"
        counts = {
            node: re.split("[ /]", text)[0]
            for node, (text,) in read_labels(svg, index, f"current-count:{resource.id}@").items()
        }
        if not counts and not resource.fail_counts:  # Rows of zeros may be left out.
            continue
        if counts != {node.name: format_score(resource.fail_counts.get(node.name, 0)) for node in view.nodes}:
            yield f"the lanes show the fail counts {counts}, the diagram {resource.fail_counts}"


def compare_scene(svg: Element, index: int, scene: dict[str, Any], view: ClusterView) -> Iterator[str]:
    gids, nodes = [each.get("data-gid", "") for each in iter_visible(svg, index)], scene["nodes"]
    noted = {node["name"] for node in nodes if node["state"] != "online"}
    if "inquorate" not in gids:  # The footer speaks for all the nodes of a partition.
        noted |= {node["name"] for node in nodes if node["quorate"] is False}
    partitions = scene["partitions"] or []
    if len(partitions) > 1 and not any(gid.startswith("partition:") for gid in gids):  # A pair has notes, not badges.
        noted |= {name for partition in partitions for name in partition["nodes"]}
    # The diagram draws a fence device as a host instead of as a resource.
    devices = {f"{device}@{node['name']}" for host in view.hosts for device in host.devices for node in nodes}
    pairs = [
        (
            {each for match in map(INSTANCE.fullmatch, gids) if match for each in match[1].split(",")} - devices,
            {
                f"{item['id']}@{node['name']}"
                for node in nodes
                for item in node["resources"]
                if item["state"] != "stopped"
            }
            - devices,
        ),
        ({gid for gid in gids if gid.startswith("node:")}, {f"node:{node['name']}={node['state']}" for node in nodes}),
        (
            {gid for gid in gids if gid.startswith("note:")},
            {f"note:{name}" for name in noted},
        ),
    ]
    yield from (f"the plots show {plotted}, the diagram {drawn}" for plotted, drawn in pairs if plotted != drawn)


def find_disagreements(board: Board) -> Iterator[str]:
    data, reply = board.view.cluster_widget.view_data, request_plot(board)
    assert (reply["status"], reply["revision"]) == ("", data["revision"])
    svg, frames, timeline = fromstring(reply["svg"]), data["frames"], board.session.replay.timeline()
    last_views = {moment.time: moment.view for moment in board.view.animator.moments}
    for index, scene in enumerate([*frames, *(frame | event for frame in frames for event in frame["events"])]):
        time, view = board.view.animator.moments[index]
        problems = [*compare_scene(svg, index, scene, view), *find_label_defects(svg, index)]
        problems += compare_lanes(svg, index, view, last_views[time], is_resting=index == len(frames) - 1)
        problems += compare_strips(svg, index, scene, view, timeline, data["lang"])
        yield from (f"{scene['time']} ms, {scene['text']}: {problem}" for problem in problems)
    remark = re.escape(translate("caption.impact.downtime", data["lang"], duration="@")).replace("@", f"({DURATION})")
    outages = [span for span in timeline.service_spans if not span.nodes and span.end > frames[0]["time"]]
    if (stated := re.search(remark, data["summary"])) and len(outages) == 1 and outages[0].start >= frames[0]["time"]:
        labels = [outage["title"] for outage in reply["pages"][-1]["outages"]]
        if not any(stated[1] in label for label in labels):
            yield f"{data['summary']}: the plot shows {labels}"


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize(("lesson", "lang"), list(zip((lesson.name for lesson in LESSONS), cycle(LANGUAGES))))
def test_every_event_of_lesson_is_one_moment(lesson: str, lang: str) -> None:
    problems = []
    for cell in parse_cells(get_builtin_path(lesson, "crm").read_text(encoding="utf-8")):
        if cell.header:
            board = Board(Session._from_header(cell.header), lang=lang, autosave=False)
        for data in cell.inputs:
            board.session.apply(data)
        if cell.header or cell.inputs:
            board.controller.refresh()
            problems += [f"{cell.id}, {problem}" for problem in find_disagreements(board)]
    assert not problems, "\n".join(problems)


@pytest.mark.exhaustive
@pytest.mark.parametrize("lang", LANGUAGES)
def test_five_nodes_and_twelve_resources_are_shown_in_full(lang: str) -> None:
    lines = [f"primitive service{index} ocf:pacemaker:Dummy op monitor interval=10s" for index in range(12)]
    lines += ["group stack service0 service1 service2", "location home stack 100: node1"]
    lines += ["colocation near inf: service5 stack", "order late Mandatory: stack service7"]
    configuration = "\n".join([*lines, "property stonith-enabled=false"])
    board = Board(
        Session.from_config(configuration, nodes=[f"node{n}" for n in range(1, 6)]), lang=lang, autosave=False
    )
    for step in (lambda: board.kill("service1"), lambda: board.standby("node2"), lambda: board.power("node1", False)):
        step()
        assert list(find_disagreements(board)) == []


@pytest.mark.parametrize("lang", LANGUAGES)
def test_title_names_the_service_of_the_page_that_is_shown(lang: str) -> None:
    board = Board(Session("tutorial"), lang=lang, autosave=False)
    board.kill("httpd")
    board.cleanup("httpd")
    for node in ("node1", "node2"):
        board.session.run("node1", f"crm node utilization {node} set memory 8192")
    board.session.run("node1", "crm configure primitive db ocf:pacemaker:Dummy op monitor interval=10s")
    board.session.settle()  # Otherwise the next command shares this column, and all columns fit on one page.
    board.session.run("node1", "crm resource utilization db set memory 6144")
    board.session.run("node1", "crm configure property placement-strategy=utilization")
    board.controller.refresh()
    svg = fromstring(request_plot(board, width=560)["svg"])
    subjects = []
    for index in range(len(board.view.animator.moments)):
        _, _, subject = read_title(svg, index).partition(": ")
        drawn = {name.partition("@")[0] for name in read_labels(svg, index, "current-count:")}
        assert not subject or drawn <= {subject}
        subjects.append(subject)
    assert {"httpd", "db"} <= set(subjects)


def test_earlier_steps_can_be_shown_without_undoing_them(board: Board) -> None:
    board.kill("httpd")
    recovered = board.session.world.time
    board.controller.wait(30)
    board.standby("node1")
    widget, world = board.view.cluster_widget, board.session.world
    latest = widget.view_data["frames"]
    board.view.animator.seek(board.session, offset=-1)
    events = [event for frame in widget.view_data["frames"] for event in frame["events"]]
    assert events[widget.view_data["position"]] is events[-1]
    assert events[-1]["time"] <= recovered < widget.view_data["frames"][-1]["time"] == world.time
    assert list(find_disagreements(board)) == []
    board.view.animator.seek(board.session, time=1)
    assert events[widget.view_data["position"]]["time"] <= 1 or widget.view_data["position"] == 0
    board.view.animator.seek(board.session, offset=1)
    assert (widget.view_data["frames"], widget.view_data["position"]) == (latest, 0)
    assert board.session.world is world

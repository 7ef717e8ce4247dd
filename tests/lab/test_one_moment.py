"""Tests that the diagram, the caption and the plots agree at every frame and event, as the page receives them."""

import re
from collections.abc import Iterator
from itertools import combinations
from typing import Any
from xml.etree.ElementTree import Element, fromstring

import pytest

from hasim import Session
from hasim.course.checkpoints import get_builtin_path, parse_cells
from hasim.course.lessons import LESSONS, Lesson
from hasim.i18n import LANGUAGES, translate
from hasim.lab import Board
from hasim.plotting._axes import measure_text
from hasim.views.service import format_seconds, list_service_spans, measure_downtime
from tests.lab.board_inspection import request_plot

MIN_TEXT_POINTS = 8.25  # 11 px
INSTANCE = re.compile(r"(?:running|reported|promoted|duplicate|untracked|pending|dead|failed|blocked):(.*)")
NUMBER = r"\d+(?:\.\d+)?"


def iter_visible(element: Element, index: int) -> Iterator[Element]:
    if (mask := element.get("data-moments")) is None or mask[index] == "1":
        yield element
        for child in element:
            yield from iter_visible(child, index)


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


def read_numbers(svg: Element, index: int) -> list[str]:
    """Return the latest and the total downtime on the timeline."""
    labels = (each for each in iter_visible(svg, index) if each.get("data-gid", "").startswith("downtime"))
    return re.findall(NUMBER, "".join(text for label in labels for text in label.itertext()))


def compare_scene(svg: Element, index: int, scene: dict[str, Any]) -> Iterator[str]:
    gids, nodes = [each.get("data-gid", "") for each in iter_visible(svg, index)], scene["nodes"]
    pairs = [
        (
            {match[1] for match in map(INSTANCE.fullmatch, gids) if match},
            {
                f"{item['id']}@{node['name']}"
                for node in nodes
                for item in node["resources"]
                if item["css_class"] != "stopped"
            },
        ),
        ({gid for gid in gids if gid.startswith("node:")}, {f"node:{node['name']}={node['state']}" for node in nodes}),
        (
            {gid for gid in gids if gid.startswith("note:")},
            {f"note:{node['name']}" for node in nodes if node["state"] != "online" or node["quorate"] is False},
        ),
    ]
    if client := scene["client"]:
        servers = ",".join(client["servers"]) if client["served"] else ""
        pairs.append(({gid for gid in gids if gid.startswith("current-service:")}, {f"current-service:{servers}"}))
    yield from (f"the plots show {plotted}, the diagram {drawn}" for plotted, drawn in pairs if plotted != drawn)


def find_disagreements(board: Board) -> Iterator[str]:
    data, reply = board.view.cluster_widget.view_data, request_plot(board)
    assert (reply["status"], reply["revision"]) == ("", data["revision"])
    svg, frames, spans = fromstring(reply["svg"]), data["frames"], list_service_spans(board.session)
    for index, scene in enumerate([*frames, *(frame | event for frame in frames for event in frame["events"])]):
        problems = [*compare_scene(svg, index, scene), *find_label_defects(svg, index)]
        # The diagram may draw an event with its immediate effects, such as the result of an election.
        times = sorted([scene["time"], board.view.animator.moments[index].view.time])
        low, high = (float(format_seconds(measure_downtime(spans, 0, time))) for time in times)
        if not low <= (total := float(["0", *read_numbers(svg, index)][-1])) <= high:
            problems.append(f"the plot shows a downtime of {total}, not {low}")
        yield from (f"{scene['time']} ms, {scene['text']}: {problem}" for problem in problems)
    remark = re.escape(translate("caption.impact.downtime", data["lang"], seconds="@")).replace("@", f"({NUMBER})")
    if (stated := re.search(remark, data["summary"])) and stated[1] not in (
        plotted := read_numbers(svg, len(frames) - 1)
    ):
        yield f"{data['summary']}: the plot shows {plotted}"


@pytest.mark.slow
@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("lang", LANGUAGES)
@pytest.mark.parametrize("lesson", [lesson for lesson in LESSONS if lesson.is_core], ids=lambda lesson: lesson.name)
def test_every_event_of_core_path_is_one_moment(lesson: Lesson, lang: str) -> None:
    problems = []
    for cell in parse_cells(get_builtin_path(lesson.name, "crm").read_text(encoding="utf-8")):
        if cell.header:
            board = Board(Session.from_header(cell.header), lang=lang, autosave=False)
            board.controller.plots_votes = lesson.plots_votes
        for data in cell.inputs:
            board.session.apply(data)
        if cell.header or cell.inputs:
            board.controller.refresh()
            problems += [f"{cell.id}, {problem}" for problem in find_disagreements(board)]
    assert not problems, "\n".join(problems)


@pytest.mark.slow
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

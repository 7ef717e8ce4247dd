"""Tests that the plots show each state with the word, color and shape of `hasim.views.states`."""

from functools import cache
from itertools import combinations

import pytest
from matplotlib.axes import Axes
from matplotlib.colors import to_hex

from hasim import Session, plot_placement
from hasim.i18n.display import format_duration
from hasim.lab import demo
from hasim.plotting._time_chart import KeyEntry, split_key
from hasim.plotting.comparison import plot_comparison
from hasim.plotting.overview import plot_recent
from hasim.plotting.rendering import CSS_DPI, open_figure
from hasim.views.cluster_builder import build_cluster_view
from hasim.views.palette import DARK, LIGHT, Palette
from hasim.views.states import NODE_STATES, RESOURCE_STATES, SERVICE_STATES
from hasim.views.timeline_series import Moment
from tests.plotting.inspection import find_defects, read_texts, read_words
from tests.support.plot_oracle import read_current

pytestmark = pytest.mark.slow

NODES = ["node1", "node2", "node3", "node4"]
KINDS = ("down", "conflict")


def create_session() -> Session:
    return _build_origin().fork()


@cache
def _build_origin() -> Session:
    session = Session("tutorial", nodes=NODES)
    session.run("node1", "crm configure property no-quorum-policy=stop")
    session.configure(fencing=True)
    session.settle()
    return session


def create_split_brain() -> Session:
    session = Session.from_config("property stonith-enabled=false\nprimitive web ocf:pacemaker:Dummy")
    session.fault("cut", between=["node1", "node2"])
    session.settle()
    session.wait(20)
    return session


def plot_board(session: Session, palette: Palette = LIGHT) -> list[Axes]:
    with open_figure(palette=palette) as figure:
        plot_recent(session, figure, (610 / CSS_DPI, 245 / CSS_DPI), "en")
        assert find_defects(figure) == []
    return figure.axes


def read_labels(ax: Axes, gid: str) -> list[str]:
    return [text.get_text() for text in ax.texts if text.get_gid() == gid]


def test_states_of_different_colors_have_different_shapes() -> None:
    for styles in (NODE_STATES, RESOURCE_STATES):
        for one, other in combinations(styles.values(), 2):
            assert one.tone == other.tone or (one.line, one.is_hatched) != (other.line, other.is_hatched)
    for styles in (NODE_STATES, RESOURCE_STATES, SERVICE_STATES):
        for lang in ("en", "ja"):
            assert len({style.format_word(lang) for style in styles.values()}) == len(styles)


@pytest.mark.parametrize("palette", [LIGHT, DARK], ids=["light", "dark"])
def test_fenced_node_looks_alike_in_both_plots(palette: Palette) -> None:
    session = create_session()
    session.power("node1", on=False)
    placement, timeline = plot_board(session, palette)
    boxes = {patch.get_gid(): patch for patch in (*placement.patches, *timeline.patches)}
    box, block = boxes["node:node1=off"], boxes["current-state:node1=fenced"]
    assert to_hex(box.get_edgecolor()) == to_hex(block.get_edgecolor()) == palette.error
    assert box.get_linestyle() == block.get_linestyle()
    assert read_labels(placement, "note:node1") == ["fenced"]
    assert "fenced" in read_words(timeline)
    healthy = [boxes[f"node:{name}=online"] for name in NODES[1:]]
    colors = {(to_hex(each.get_edgecolor()), to_hex(each.get_facecolor())) for each in healthy}
    assert colors == {(palette.ok, palette.background)}


def test_even_split_says_no_quorum_in_each_plot() -> None:
    session = create_session()
    session.partition(NODES[:2])
    placement, timeline = plot_board(session)
    assert read_labels(placement, "inquorate") == ["A, B: no quorum"]
    assert read_current(timeline, "state") == dict.fromkeys(NODES, "inquorate")
    assert "no quorum" in read_words(timeline)


def test_nodes_that_enter_standby_in_turn_keep_their_own_periods() -> None:
    session = create_session()
    session.standby("node4")
    session.standby("node3")
    _, timeline = plot_board(session)
    third, fourth = (patch.get_x() for patch in timeline.patches if patch.get_gid().endswith("=standby"))
    assert fourth < third


def test_lane_says_that_its_node_is_back() -> None:
    session = Session("tutorial")
    session.standby("node2")
    assert read_labels(session.plot.failcounts(), "state") == ["standby"]
    session.online("node2")
    assert read_labels(session.plot.failcounts(), "state") == ["standby", "online"]


def test_boxes_and_names_keep_their_places() -> None:
    def locate() -> dict[str, object]:
        ax, _ = plot_board(session)
        boxes = (patch for patch in ax.patches if patch.get_gid().startswith(("node:", "resource:")))
        names = (text for text in ax.texts if text.get_text() in (*NODES, *session.running()))
        places: dict[str, object] = {box.get_gid().partition("=")[0]: box.get_bbox().bounds for box in boxes}
        return places | {text.get_text(): text.get_position() for text in names}

    session = create_session()
    expected = locate()
    assert len(expected) == 16
    for step in (
        lambda: session.partition(NODES[:2]),
        session.heal,
        lambda: session.standby("node1"),
        lambda: session.run("node1", "crm -w resource ban web node2"),
        lambda: session.power("node3", on=False),
    ):
        step()
        assert locate() == expected


def test_helpers_have_edges_only_if_selected_or_in_trouble() -> None:
    def list_sources(ax: Axes) -> set[str]:
        return {each.get_gid().partition(":")[2].partition("@")[0] for each in ax.collections}

    session = create_session()
    ax, _ = plot_board(session)
    assert list_sources(ax) == {"vip", "httpd"}
    assert "on 4 nodes" in read_texts(ax.figure)
    assert list_sources(plot_placement(session, selected="clone_ping")) == {"vip", "httpd", "ping"}
    session.kill("ping", "node2", settle=False)
    assert "dead:ping@node2" in {each.get_gid() for each in plot_placement(session).collections}


def play_fenced_split() -> Session:
    """Return a session with a split brain, followed by a split in which a node is fenced and has no quorum."""
    session = Session("tutorial")
    session.partition(["node1"])
    session.heal()
    parameters = "ip=192.168.0.250 username=apc password=apc pcmk_host_map='node1:1;node2:2'"
    session.run("node1", f"crm configure primitive switch stonith:fence_apc params {parameters}")
    session.run("node1", "crm configure property stonith-enabled=true")
    session.settle()
    session.partition(["node1"])
    session.heal()
    return session


@pytest.mark.parametrize("palette", [LIGHT, DARK], ids=["light", "dark"])
def test_each_state_in_a_comparison_has_its_own_look(palette: Palette) -> None:
    with open_figure(palette=palette) as figure:
        plot_comparison(play_fenced_split().what_if(node_count=3), (7.9, 3), figure=figure, with_notes=False)
    (ax,) = figure.axes
    boxes = [patch for patch in ax.patches if "state:" in patch.get_gid()]
    looks = {
        (box.get_gid().partition("=")[2], to_hex(box.get_facecolor()), to_hex(box.get_edgecolor())) for box in boxes
    }
    states = [state for state, _, _ in looks]
    assert {"split", "inquorate"} <= set(states)
    assert len(states) == len(set(states)) == len({(fill, outline) for _, fill, outline in looks})
    key = read_labels(ax, "key")
    assert len(key) == len(set(key))
    assert not any("/" in text for text in key)


@pytest.mark.parametrize("lang", ["en", "ja"])
def test_key_on_a_projector_takes_one_row_from_the_lanes(lang: str) -> None:
    with open_figure() as figure:
        plot_recent(play_fenced_split(), figure, (690 / CSS_DPI, 145 / CSS_DPI), lang)
        assert find_defects(figure) == []
    rows = {text.get_position()[1] for text in figure.axes[1].texts if text.get_gid() == "key"}
    assert len([y for y in rows if y > 0]) == 1


@pytest.mark.parametrize("lang", ["en", "ja"])
def test_key_of_the_fencing_demo_takes_one_row_beside_the_buttons_and_a_link(lang: str) -> None:
    board = demo("08-fencing", lang=lang)
    lecture = board.controller.lecture
    while board.hidden or lecture.position < len(lecture.scenes):
        lecture.advance()
    moments = [Moment(board.session.world.time, build_cluster_view(board.session))]
    with open_figure() as figure:
        plot_recent(board.session, figure, (675 / CSS_DPI, 136 / CSS_DPI), lang, moments=moments)
        assert find_defects(figure) == []
    rows = {text.get_position()[1] for text in figure.axes[1].texts if text.get_gid().partition("|")[0] == "key"}
    assert len([y for y in rows if y > 0]) == 1


def test_long_entry_of_a_key_leaves_its_place_beside_the_title_to_a_shorter_one() -> None:
    first, long, short, last = map(KeyEntry, ("down", "on two nodes (12.5 s)", "split", "fenced"))
    assert split_key([first, long, short, last], width=first.width + short.width + 2) == ([first, short], [long, last])


def test_split_brain_is_downtime() -> None:
    session = create_split_brain()
    assert session.downtime()["reason"].tolist() == ["multiple active"]
    assert session.availability() < 1
    _, timeline = plot_board(session)
    for ax in (timeline, session.plot.history()):
        assert [text.endswith("on two nodes") for text in read_labels(ax, "status")] == [True]
    assert "web: conflict, active on several nodes" in timeline.get_label()


@pytest.mark.parametrize("later_kills", [0, 40])
def test_key_names_a_split_brain_only_on_its_page(later_kills: int) -> None:
    session = Session.from_config(
        "property stonith-enabled=false\nprimitive web ocf:pacemaker:Dummy op monitor interval=10s"
    )
    session.partition(["node1"])
    session.wait(20)
    session.heal()
    for _ in range(later_kills):
        session.kill("web")
        session.cleanup("web")
    downtime = session.replay.timeline().measure_downtime(["web"])
    _, timeline = plot_board(session)
    entries = [text for text in read_labels(timeline, "key") if "two nodes" in text or "multiple active" in text]
    assert entries == ([] if later_kills else [f"on two nodes ({format_duration(downtime.split_brain, 'en')})"])


def test_split_brain_is_told_apart_from_an_outage() -> None:
    session = Session.from_config(
        "property stonith-enabled=false\nprimitive web ocf:pacemaker:Dummy op monitor interval=10s"
    )
    session.kill("web")
    session.partition(["node1"])
    session.wait(20)
    session.heal()
    summary = session.what_if("web", stickiness=100).summary().iloc[0]
    _, timeline = plot_board(session)
    down, conflict = (next(bar for bar in timeline.patches if bar.get_gid() == f"outage:{kind}") for kind in KINDS)
    assert down.get_facecolor() != conflict.get_facecolor()
    assert format_duration(summary["duplicated"], "en") in read_labels(timeline, "duration")
    total = session.downtime()["seconds"].sum()
    assert read_labels(timeline, "total") == [f"total {format_duration(total, 'en')}"]
    assert f"on two nodes ({format_duration(summary['duplicated'], 'en')})" in read_labels(timeline, "key")


@pytest.mark.parametrize("line", ["crm -F node fence node2", "pcs stonith fence node2", "stonith_admin -B node2"])
def test_manual_fencing_is_labeled_as_such(line: str) -> None:
    session = create_session()
    assert session.run("node1", line).exit == 0
    action = session.replay.timeline().actions[-1]
    assert (action.verb, action.targets) == ("fence", ("node2",))

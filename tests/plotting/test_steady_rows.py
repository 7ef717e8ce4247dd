"""The Board's timeline keeps its rows, and agrees with the diagram and with `Session.downtime`."""

from collections.abc import Iterator
from contextlib import suppress
from random import Random

import pytest
from matplotlib.axes import Axes

from hasim import Cluster, Session
from hasim.course.lessons.checkpoints import get_builtin_path, parse_cells
from hasim.i18n import LANGUAGES, translate
from hasim.i18n.display import format_duration
from hasim.plotting.failcounts import MAX_PAGE_STEPS, build_recent_blocks
from hasim.plotting.overview import plot_recent
from hasim.plotting.rendering import CSS_DPI, open_figure
from hasim.replay.log.verbs import format_verb
from hasim.session import SessionError
from hasim.views.cluster_builder import build_cluster_view
from hasim.views.states import RESOURCE_STATES, classify_node
from hasim.views.timeline_series import LANE_STATES, build_states
from tests.plotting.inspection import read_columns
from tests.plotting.test_lesson_steps import BOARD_SIZE_PIXELS, RECORDED_LESSONS
from tests.plotting.test_time_plots import read_labels

DIAGRAM_STATES = {
    "online": {"online", "pending"},
    "offline": {"offline", "booting", "stopped", "pending"},
    "maintenance": {"maintenance", "online", "standby"},  # The diagram shows maintenance-mode above the nodes.
    "split": {"online", "pending", "standby", "maintenance"},  # The diagram shows the partitions around the nodes.
}
"""The states of the diagram that a lane's state stands for, if they are not the same."""
SWITCH = "192.168.0.250"


def plot_timeline(session: Session, selected: str = "", page: int | None = None) -> Axes:
    with open_figure() as figure:
        width, height = BOARD_SIZE_PIXELS
        plot_recent(session, figure, (width / CSS_DPI, height / CSS_DPI), "en", selected=selected, page=page)
    return figure.axes[-1]


def list_shapes(ax: Axes) -> list[str]:
    return [str(patch.get_gid()).removeprefix("current-") for patch in ax.patches]


def find_state_conflicts(session: Session) -> Iterator[str]:
    """Yield the nodes whose lane ends in a state that the diagram contradicts."""
    view = build_cluster_view(session)
    timeline = session.replay.timeline(actions=1)
    unfenced = {each.target for each in view.mechanisms.fencing if each.phase == "failed" or each.is_retry}
    for node in view.nodes:
        if node.name not in timeline.nodes:
            continue
        state = build_states(timeline, node.name).current
        # A lane shows the result of a fencing, and the node's own state until then.
        shown = classify_node(view, node)
        if shown == "fencing":
            shown = "inquorate" if node.quorate is False and node.state != "unclean" else node.state
        if node.name in unfenced:
            shown = "unfenced"
        if state == "inquorate" and node.quorate is False:  # The diagram adds this to the state of a joining node.
            continue
        if shown not in DIAGRAM_STATES.get(state, {state}):
            yield f"{node.name} is {state} in its lane, and {shown} in the diagram"


def find_wrong_totals(session: Session, ax: Axes) -> Iterator[str]:
    seconds = [session.downtime(name)["seconds"].sum() for name in session.replay.timeline().services]
    totals = {f"total {format_duration(round(each, 3), 'en')}" for each in seconds}
    yield from (f"{text} is none of {totals}" for text in read_labels(ax, "total") if text not in totals)


def find_unused_entries(ax: Axes) -> Iterator[str]:
    """Yield the entries of the key for which nothing is drawn, and a second one for a split brain."""
    shapes = list_shapes(ax)
    words = set()
    for gid in shapes:
        kind, _, subject = gid.partition(":")
        if kind in ("state", "role"):
            styles = LANE_STATES if kind == "state" else RESOURCE_STATES
            words.add(styles[subject.partition("=")[2]].format_word("en"))
        elif kind == "outage":
            words.add(translate(f"plot.{subject}", "en"))
        elif kind == "ban":
            words.add("banned")
        elif kind == "failcount":
            words |= {"fail count", "at threshold"}
    if any(str(line.get_gid()).startswith("threshold:") for line in ax.lines):
        words.add("threshold")
    entries = {word for text in read_labels(ax, "key") for word in text.partition(" (")[0].split(" / ")}
    yield from (f"the key lists {word}" for word in entries - words)
    if len(entries & {"on two nodes", "multiple active", "also promoted"}) > 1:
        yield "the key lists a split brain twice"


def find_missing_rows(session: Session, ax: Axes) -> Iterator[str]:
    """Yield what the only service of a small cluster lacks: a lane for a node, or a bar while it is served."""
    timeline = session.replay.timeline()
    names = [text.get_text() for text in ax.texts if text.get_gid().startswith(("name", "select:"))]
    yield from (f"{name} has rows" for name in timeline.fence_devices.intersection(names))
    if len(timeline.services) != 1 or len(timeline.nodes) > 3:
        return
    lane_nodes = {name.split()[-1] for name in names}
    yield from (f"{node} has no lane" for node in timeline.nodes if node not in lane_nodes)

    members = tuple(f"role:{name}@" for name in timeline.list_members(timeline.services[0]))
    spans = [
        (gid, *patch.get_bbox().intervalx)
        for gid, patch in zip(list_shapes(ax), ax.patches, strict=True)
        if gid.startswith(("client:", "outage:", "role:"))
    ]
    gap = 0
    for tenth in range(400):  # The lengths are multiples of the font size.
        gids = [gid for gid, left, right in spans if left <= tenth / 10 + 0.05 < right]
        is_bare = "client:served" in gids and not any(gid.startswith(("outage:", *members)) for gid in gids)
        gap = gap + 1 if is_bare else 0
        if gap == 4:  # Apache still answers for a second after it has been told to stop.
            yield "the service is served without a bar"


@pytest.mark.slow
@pytest.mark.exhaustive
@pytest.mark.parametrize("tools", ["crm", "pcs"])
@pytest.mark.parametrize("lesson", RECORDED_LESSONS)
def test_timeline_after_each_cell_is_true(lesson: str, tools: str) -> None:
    defects = []
    members: dict[object, str] = {}
    for cell in parse_cells(get_builtin_path(lesson, tools).read_text(encoding="utf-8")):
        if cell.header:
            session = Session._from_header(cell.header)
            members = {}
        for data in cell.inputs:
            session.apply(data)
            defects += [(cell.id, each) for each in find_state_conflicts(session)]
        if not cell.inputs:
            continue
        ax = plot_timeline(session)
        found = [*find_wrong_totals(session, ax), *find_unused_entries(ax), *find_missing_rows(session, ax)]
        failure_count = (session.failcounts()["cause"] == "failure").sum()
        for block in build_recent_blocks(session, ""):
            if members.setdefault((block.members, failure_count), block.primitive) != block.primitive:
                found.append(f"the lanes have changed to {block.primitive}")
        defects += [(cell.id, each) for each in found]
    assert defects == []


@pytest.mark.slow
@pytest.mark.exhaustive(sample=4)
@pytest.mark.parametrize("seed", range(80))
def test_lanes_agree_with_diagram_in_a_random_story(seed: int) -> None:
    rng = Random(seed)
    cluster = Cluster(rng.choice([2, 3]), fencing=True)
    cluster.add_resource("web")
    lines = ["reboot", "pkill -STOP corosync", "systemctl stop pacemaker", "systemctl start pacemaker"]
    lines += ["crm node standby", "stonith_admin -C node1"]
    for kind in rng.choices(["node", "switch", "command"], [5, 2, 6], k=6):
        node = rng.choice(cluster.nodes)
        with suppress(SessionError):
            if kind == "node":
                cluster.fault(rng.choice(["power-off", "power-on", "broken", "unplug", "plug"]), node=node)
            elif kind == "switch":
                cluster.fault(rng.choice(["host-down", "host-up"]), host=cluster.world.network.power_switch)
            else:
                cluster.run(node, rng.choice(lines))
        for seconds in (1, 3, 10, 70):
            cluster.wait(seconds)
            assert list(find_state_conflicts(cluster)) == []
    ax = plot_timeline(cluster)
    assert [*find_wrong_totals(cluster, ax), *find_unused_entries(ax), *find_missing_rows(cluster, ax)] == []


@pytest.fixture
def fenced_session() -> Session:
    session = Session("tutorial")
    parameters = f'ip={SWITCH} username=apc password=apc pcmk_host_map="node1:1;node2:2"'
    session.run("node1", f"crm configure primitive switch stonith:fence_apc params {parameters} op monitor interval=60")
    session.run("node1", "crm configure property stonith-enabled=true no-quorum-policy=stop")
    session.settle()
    return session


@pytest.mark.slow
def test_fenced_node_is_no_longer_fenced_once_the_cluster_has_forgotten(fenced_session: Session) -> None:
    session = fenced_session
    session.fault("broken", node="node1")
    session.wait(60)
    session.fault("host-down", host=SWITCH)
    session.run("node2", "reboot")
    session.wait(120)
    session.run("node2", "corosync-cmapctl -s quorum.cancel_wait_for_all u8 1")
    session.wait(300)
    assert build_states(session.replay.timeline(), "node1").values == ["online", "off", "fenced", "off", "unfenced"]


@pytest.mark.slow
def test_fence_device_has_rows_and_columns_only_while_selected(fenced_session: Session) -> None:
    session = fenced_session
    session.fault("host-down", host=SWITCH)
    session.wait(600)
    session.run("node1", "touch /root/first")
    session.run("node1", "attrd_updater -n 'fail-count-switch#start_0' -U 0")
    session.settle()
    assert session.fail_count("switch", "node1")

    ax = plot_timeline(session)
    assert read_labels(ax, "name") == ["Client", "node1", "node2"]
    assert " ".join(read_columns(ax)[-1]) == "cleanup switch"
    assert "failure" not in ax.get_label()
    selected = plot_timeline(session, "switch")
    assert read_labels(selected, "select:switch") == ["switch"]
    assert read_columns(selected)[-1][0] == "cleanup"
    assert read_labels(session.plot.failcounts(), "select:switch") == ["switch"]


@pytest.mark.slow
def test_lanes_show_the_selected_member_or_the_one_that_failed_last_on_every_page() -> None:
    session = Session("tutorial")
    for name in ("httpd", "httpd", "vip"):
        session.kill(name)
    session.cleanup("web")
    for _ in range(MAX_PAGE_STEPS):
        session.stop("httpd")
        session.start("httpd")
    for page in (0, 1):
        assert plot_timeline(session, page=page).get_title("left").endswith(": vip")
        assert plot_timeline(session, "httpd", page).get_title("left").endswith(": httpd")


@pytest.mark.slow
def test_lanes_do_not_change_to_a_member_that_joins_later() -> None:
    cluster = Cluster(2)
    for name in ("disk", "db"):
        cluster.add_resource(name)
    cluster.add_group("store", ["disk", "db"])
    cluster.add_resource("mailer")
    assert cluster.run("node1", "crm -w configure modgroup store add mailer").exit == 0
    (block,) = build_recent_blocks(cluster, "store")
    assert (block.members, block.primitive) == (("disk", "db", "mailer"), "db")


@pytest.mark.slow
def test_total_keeps_an_outage_from_before_the_group_was_created() -> None:
    session = Session("tutorial")
    assert session.run("node1", "crm -w configure delete web").exit == 0
    session.run("node1", "crm -w configure colocation together inf: httpd vip")
    session.kill("httpd")
    before = session.downtime("httpd")["seconds"].sum()
    assert session.run("node1", "crm -w configure group site vip httpd").exit == 0
    assert session.downtime("site")["seconds"].sum() >= before > 0
    for _ in range(MAX_PAGE_STEPS):
        session.kill("httpd")
        session.cleanup("httpd")
    (block,) = build_recent_blocks(session, "")
    assert block.downtime.current == pytest.approx(session.downtime("site")["seconds"].sum())


def test_key_has_only_what_is_not_named_in_place() -> None:
    cluster = Cluster(2, migration_threshold=1)
    cluster.add_resource("web")
    cluster.kill("web")
    ax = cluster.plot.failcounts()
    assert read_labels(ax, "key") == ["down"]
    assert sorted(read_labels(ax, "word")) == ["at threshold", "running", "threshold"]


@pytest.mark.parametrize("lang", LANGUAGES)
@pytest.mark.parametrize(
    ("verb", "button"),
    [
        *((verb, f"toolbar.{verb}") for verb in ("kill", "cleanup", "move")),
        *((verb, f"menu.{verb}") for verb in ("unmove", "ban", "stop", "start", "standby", "online", "reboot")),
        ("force-move", "toolbar.force"),
        ("power-off", "board.power_off"),
        ("power-on", "board.power_on"),
        ("heal-all", "menu.heal_all"),
        ("unreachable", "menu.unreachable"),
    ],
)
def test_step_has_the_words_of_its_button(verb: str, button: str, lang: str) -> None:
    label = translate(button, lang, node="", resource="")
    assert format_verb(verb, lang).replace(" ", "") in label.lower().replace(" ", "")

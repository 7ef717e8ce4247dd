"""The timeline has a column for each step, which shows the state in which that step ended."""

import re
from random import Random
from typing import NamedTuple

import pytest
from matplotlib.axes import Axes

from hasim import Cluster, Session
from hasim.course import load_task
from hasim.i18n import translate
from hasim.plotting.overview import plot_recent
from hasim.plotting.rendering import CSS_DPI, open_figure
from hasim.replay.log.verbs import format_verb
from tests.plotting.inspection import find_defects, find_omissions, read_columns
from tests.plotting.test_time_plots import plot_board, read_extents, read_labels
from tests.support.input_strategies import start_session

pytestmark = [pytest.mark.slow, pytest.mark.filterwarnings("ignore:.* did not move")]


class Outcome(NamedTuple):
    """An action, and what the cluster's own methods reported after it."""

    words: list[str]
    running: dict[str, list[str]]
    counts: dict[tuple[str, str], int]


def play_story(seed: int) -> tuple[Cluster, list[Outcome]]:
    rng = Random(seed)
    nodes = ["ash", "elm", "fir"][: rng.randint(2, 3)]
    services = ["web", "db"][: rng.randint(1, 2)]
    cluster = Cluster(nodes, migration_threshold=3, stickiness=rng.choice([0, 100]), fencing=rng.random() < 0.3)
    for name in services:
        cluster.add_resource(name)
    outcomes = []
    for _ in range(rng.randint(6, 14)):
        name, node = rng.choice(services), rng.choice(nodes)
        verb = rng.choice(["kill", "kill", "kill", "cleanup", "move", "ban", "unmove", "standby", "online"])
        hosts = cluster.running()[name]
        if not hosts:
            verb = rng.choice(["cleanup", "unmove", "online"])
        elif verb == "move" and node in hosts:
            verb = "kill"
        arguments = {"kill": [name, *hosts], "unmove": [name], "standby": [node], "online": [node]}.get(
            verb, [name, node]
        )
        getattr(cluster, verb)(*arguments)
        counts = {(each, host): cluster.fail_count(each, host) for each in services for host in nodes}
        outcomes.append(Outcome([verb, *arguments], cluster.running(), counts))
    return cluster, outcomes


def read_ticks(ax: Axes) -> list[str]:
    ax.figure.canvas.draw()
    return [" ".join(label.get_text().split()) for label in ax.get_xticklabels()]


def read_marked_nodes(ax: Axes, x: int) -> set[str]:
    """Return the names of the lanes that have a symbol or a new fail count in a column."""
    lanes = {text.get_position()[1]: text.get_text() for text in ax.texts if text.get_gid() == "name"}
    heights = [text.get_position()[1] for text in ax.texts if text.get_gid() == f"symbol:{x}"]
    nodes = {lanes[min(lanes, key=lambda y: abs(y - height))] for height in heights}
    to_column = ax.transData.inverted().transform
    for text in ax.texts:
        if text.get_gid().startswith("count:") and round(to_column(text.get_window_extent())[:, 0].mean()) == x:
            nodes.add(text.get_gid().removeprefix("count:"))
    return nodes


def covers(ax: Axes, gid: str, x: float) -> bool:
    return any(start < x < end for start, end in read_extents(ax, gid))


@pytest.mark.exhaustive(sample=3)
@pytest.mark.parametrize("seed", range(60))
def test_each_column_has_the_words_and_the_result_of_its_action(seed: int) -> None:
    cluster, outcomes = play_story(seed)
    for name in {name for name, _ in outcomes[0].counts}:
        ax = cluster.plot.failcounts(resource=name)
        ticks = read_ticks(ax)
        assert find_defects(ax.figure) == []
        if any("×" in tick for tick in ticks):
            return  # A long run shares a column.
        for x, (tick, outcome) in enumerate(zip(ticks, outcomes, strict=True), 1):
            verb, *names = re.sub(" (on|to) ", " ", tick).split()
            assert verb == outcome.words[0]
            assert name not in names  # The title has it.
            assert set(outcome.words[1:]) - {name} <= {*names, *read_marked_nodes(ax, x)}
        numbers = [text for text in ax.texts if text.get_gid().startswith("count:")]
        for node in cluster.nodes:
            written = [text for text in numbers if text.get_gid() == f"count:{node}"]
            to_column = ax.transData.inverted().transform
            shown = {round(to_column(text.get_window_extent())[:, 0].mean()): text.get_text() for text in written}
            counts = [0, *(outcome.counts[name, node] for outcome in outcomes)]
            assert shown == {x: str(count) for x, count in enumerate(counts) if x and count != counts[x - 1]}
        for x, outcome in enumerate(outcomes, 1):
            hosts = [node for node in cluster.nodes if covers(ax, f"role:{name}@{node}=running", x + 0.48)]
            assert hosts == outcome.running[name]
            assert covers(ax, "outage:down", x + 0.48) == (not hosts)


@pytest.mark.exhaustive(sample=2)
@pytest.mark.parametrize("seed", range(40))
def test_wide_board_names_or_marks_the_node_of_each_action(seed: int) -> None:
    cluster, outcomes = play_story(seed)
    plot_board(cluster)  # The narrow columns of a laptop have no symbols in the lanes, but must be legible.
    with open_figure() as figure:
        plot_recent(cluster, figure, (1280 / CSS_DPI, 245 / CSS_DPI), "en")
    ax = figure.axes[-1]
    lanes = {text.get_position()[1]: text.get_text() for text in ax.texts if text.get_gid() == "name"}
    steps = cluster.replay.timeline().steps
    if any("×" in "".join(lines) for lines in read_columns(ax)):
        return  # A long run shares a column.
    first = len(outcomes) - len(read_columns(ax))
    assert bool(first) == bool(read_labels(ax, "earlier"))
    for x, (outcome, step) in enumerate(zip(outcomes[first:], steps[first:], strict=True), 1):
        heights = [text.get_position()[1] for text in ax.texts if text.get_gid() == f"symbol:{x}"]
        nearest = {lanes[min(lanes, key=lambda y: abs(y - height))] for height in heights if step.nodes}
        written = " ".join(read_columns(ax)[x - 1]).split()
        before = outcomes[first + x - 2].counts if first + x > 1 else dict.fromkeys(outcome.counts, 0)
        counted = {node for (name, node), count in outcome.counts.items() if count != before[name, node]}
        named = set(cluster.nodes).intersection(outcome.words)
        assert nearest <= named <= nearest.union(written, counted)


@pytest.mark.parametrize("lang", ["en", "ja"])
def test_pages_have_every_step_once_and_count_the_others(lang: str) -> None:
    cluster = Cluster(["a", "b"], lang=lang)
    cluster.add_resource("web")
    for _ in range(21):
        cluster.kill("web")
        cluster.cleanup("web")
    texts: list[str] = []
    for number in range(10):
        with open_figure() as figure:
            (page,) = plot_recent(cluster, figure, (640 / CSS_DPI, 245 / CSS_DPI), lang, page=number)
            assert [*find_defects(figure), *find_omissions(figure.axes[-1], lang)] == []
        notes = [read_labels(figure.axes[-1], gid) for gid in ("earlier", "later")]
        earlier, later = (sum(map(int, re.findall(r"\d+", "".join(note)))) for note in notes)
        assert (later, earlier + len(page["columns"]) + later) == (len(texts), 42)
        texts[:0] = [column["text"] for column in page["columns"]]
        if not earlier:
            break
    assert [text.split()[1] for text in texts] == [format_verb("kill", lang), format_verb("cleanup", lang)] * 21


@pytest.mark.parametrize(
    ("line", "ticks"),
    [
        ("crm_mon -1; cat /etc/hosts", []),
        ("for i in 1 2 3; do pkill -9 httpd; sleep 15; done", ["kill"] * 3),
        ("crm node standby node2; sleep 20; crm node online node2", ["standby", "online"]),
        ("crm node standby node2; pkill -9 httpd", ["standby", "kill"]),
        ("pkill -9 httpd && sleep 15 && crm resource cleanup httpd", ["kill", "cleanup"]),
        ("pcs node standby --all", ["standby"]),
        ("crm resource move web node1", ["move (not possible) web to node1"]),
        ("cp /etc/hosts /root/hosts", ["copy file on node1"]),
        ("cp /etc/hosts /root/hosts; mkdir /root/old; crm node standby node2", ["2 commands", "standby"]),
        ("mkdir /root/old; systemctl stop pacemaker", ["create folder on node1", "stop cluster"]),
        ("sleep 20; sleep 70", ["wait 90 s"]),
    ],
)
def test_typed_line_has_a_column_for_each_change(line: str, ticks: list[str]) -> None:
    session = Session("tutorial")
    session.run("node1", line)
    session.settle()
    assert read_ticks(session.plot.failcounts()) == ticks


def test_wait_is_divided_at_an_expiry() -> None:
    cluster = Cluster(["a"])
    cluster.add_resource("web", migration_threshold=1, failure_timeout=60)
    cluster.kill("web")
    cluster.wait(3600)
    _, before, expiry, after = cluster.replay.timeline().steps
    assert (before.time + before.seconds, before.seconds + after.seconds) == pytest.approx((expiry.time, 3600))
    ax = cluster.plot.failcounts()
    assert [covers(ax, "outage:down", x + 0.48) for x in range(1, 5)] == [True, True, False, False]


def test_long_run_shares_a_column_with_the_sum_of_its_outages() -> None:
    cluster = Cluster(["a", "b"], migration_threshold=8)
    cluster.add_resource("web")
    cluster.fault("crash-loop", resource="web", node="a")
    cluster.wait(300)
    ax = cluster.plot.failcounts()
    assert read_ticks(ax) == ["crash loop on a", "crash ×8", "wait 228.2 s"]
    numbers = read_labels(ax, "count:a")
    assert (numbers, numbers[-1]) == (sorted(numbers), "8")
    assert read_labels(ax, "duration") == [f"total {cluster.downtime()['seconds'].sum():.1f} s"]


def test_effect_at_the_end_of_a_command_is_not_that_of_the_next_step() -> None:
    session = Session("tutorial")
    session.run("node2", "systemctl start httpd")
    session.wait(20)
    assert covers(session.plot.failcounts(), "outage:conflict", 1.48)


def test_node_that_has_rejoined_within_a_step_is_shown_as_fenced() -> None:
    session = start_session("fenced 2.1")
    session.run("node1", "stonith_admin --reboot node2; sleep 120")
    ax = session.plot.failcounts()
    x = read_ticks(ax).index("fence node2") + 1
    assert [covers(ax, "state:node2=fenced", x + offset) for offset in (-0.2, 0.2)] == [True, False]


def test_small_axes_has_fewer_steps_and_a_long_history_has_a_time_axis() -> None:
    cluster = Cluster(["a", "b"])
    cluster.add_resource("web")
    for _ in range(21):
        cluster.standby("b")
        cluster.online("b")
    assert cluster.plot.failcounts().get_xlabel() == "Simulated time"
    assert read_ticks(cluster.plot.failcounts(x="step")) == ["standby", "online"] * 21
    small = cluster.plot.failcounts(x="step", figsize=(5, 3))
    assert find_defects(small.figure) == []
    (note,) = read_labels(small, "earlier")
    assert note == f"{int(small.get_xlim()[0])} earlier steps"
    assert set(read_ticks(small)) == {"", "standby", "online"}
    with pytest.raises(ValueError, match="time"):
        cluster.plot(x="seconds")


@pytest.mark.parametrize("lang", ["en", "ja"])
def test_typing_shares_a_column_that_lists_its_commands(lang: str) -> None:
    session = Session("tutorial")
    session.kill("httpd")
    for line in ("cp /etc/hosts /root/a", "cp /etc/hosts /root/b", "crm_mon -1", "mkdir /root/old"):
        session.run("node1", line)
    session.kill("httpd")
    with open_figure() as figure:
        (page,) = plot_recent(session, figure, (640 / CSS_DPI, 245 / CSS_DPI), lang)
    _, typing, _ = (column["text"] for column in page["columns"])
    assert translate("plot.commands", lang, count=3) in typing
    assert re.search("(copy file|ファイルコピー) .*×2.*(create folder|フォルダー作成)", typing)


def test_step_without_a_symbol_keeps_its_word_or_is_counted() -> None:
    session = Session("tutorial")
    session.configure(stickiness=100)
    for _ in range(4):
        session.kill("httpd")
        session.cleanup("httpd")
    ax = plot_board(session)
    assert (read_labels(ax, "earlier"), len(read_columns(ax))) == (["1 earlier step"], 8)
    assert read_columns(ax) == [["kill"], ["cleanup"]] * 4
    last_length = [*read_labels(ax, "duration"), *read_labels(ax, "last")][-1]
    assert last_length.removeprefix("last ") == f"{session.downtime()['seconds'].iloc[-1]:.1f} s"
    session.configure(stickiness=200)
    assert read_columns(plot_board(session))[-1][0] == "configure"


@pytest.mark.parametrize("height", [1.3, 1.6, 1.8])
def test_low_timeline_has_every_fail_count(height: float) -> None:
    session = Session("tutorial")
    for _ in range(5):
        session.kill("httpd")
    ax = session.plot.failcounts(figsize=(8.5, height))
    assert find_defects(ax.figure) == []
    assert [read_labels(ax, f"count:{node}") for node in session.nodes] == [["1", "2", "3"], ["1", "2"]]


def test_ban_is_drawn_until_it_is_cleared() -> None:
    session = Session("tutorial")
    session.move("web", "node2", force=True)
    session.kill("httpd")
    assert "httpd is banned from node1" in session.plot.failcounts().get_label()
    session.unmove("web")
    assert read_extents(session.plot.failcounts(), "ban:httpd@node1") == [pytest.approx([0.5, 2.5], abs=0.05)]


def test_ban_ends_with_its_lifetime() -> None:
    session = Session("tutorial")
    start = session.time
    session.run("node1", "crm_resource --ban --resource web --node node1 --lifetime PT2M")
    session.wait(300)
    assert read_extents(session.plot.failcounts(x="time"), "ban:httpd@node1") == [
        pytest.approx([start, start + 120], abs=1.5)
    ]


def test_failed_fencing_is_not_shown_as_fenced_once_it_is_confirmed() -> None:
    session = start_session("fenced 2.1")
    session.fault("host-down", host="192.168.0.250")
    session.fault("power-off", node="node1")
    session.wait(600)
    session.run("node2", "stonith_admin --confirm node1")
    session.settle()
    ax = session.plot.failcounts(resource="one")
    x = read_ticks(ax).index("confirm fenced") + 1
    assert covers(ax, "state:node1=unfenced", x - 0.6)
    assert [covers(ax, "state:node1=fenced", x + offset) for offset in (-0.6, -0.4)] == [False, True]
    fills = {patch.get_gid(): patch.get_facecolor() for patch in ax.patches}
    assert fills["state:node1=unfenced"] != fills["current-state:node1=fenced"]


def test_reset_after_a_killed_daemon_is_in_the_column_of_the_kill() -> None:
    session = Session("tutorial", dialect="1.1")
    session.run("node2", "echo PCMK_fail_fast=yes >> /etc/sysconfig/pacemaker; systemctl restart pacemaker")
    session.settle()
    session.standby("node1")
    session.run("node2", "pkill -9 crmd")
    session.settle()
    ax = session.plot.failcounts()
    x = len(read_ticks(ax))
    assert [covers(ax, "state:node2=offline", x + offset) for offset in (-0.6, -0.4)] == [False, True]


def test_only_the_website_is_named_client() -> None:
    session = Session("tutorial")
    session.run("node1", "crm -w configure primitive job ocf:pacemaker:Dummy")
    for resource, name in (("httpd", "Client"), ("job", "job")):
        assert name in read_labels(session.plot.failcounts(resource=resource), "name")
    assert "Client" not in read_labels(session.plot.failcounts(resource="job"), "name")


def test_short_outage_before_the_first_step_is_no_wider_than_that_of_a_step() -> None:
    session = load_task("failover/bring-back").session
    session.kill("httpd")
    *earlier, own = (end - start for start, end in read_extents(plot_board(session), "outage:down"))
    assert max(earlier) <= own


def test_different_changes_with_the_same_label_keep_their_columns() -> None:
    session = Session("tutorial")
    for threshold in range(4, 9):
        session.run("node1", f"crm -w resource meta httpd set migration-threshold {threshold}")
    for _ in range(5):
        session.run("node1", f"kill -9 {session.run('node1', 'pidof httpd').stdout.strip()}")
        session.settle()
    assert read_ticks(session.plot.failcounts()) == [*["configure"] * 5, "kill ×5"]


def test_ban_with_a_numeric_score_is_drawn() -> None:
    session = Session("tutorial")
    session.run("node1", "crm -w configure location away web -1000000: node2")
    assert covers(session.plot.failcounts(), "ban:httpd@node2", 1.4)


def test_instant_change_of_quorum_is_in_the_column_of_its_command() -> None:
    session = Session("tutorial")
    session.run("node1", "for n in node1 node2; do ssh $n dnf -y install corosync-qdevice; done")
    session.run("node1", "crm cluster init qdevice -y --qnetd-hostname 192.168.0.252")
    session.settle()
    session.partition(["node1"], ["node2"])
    session.run("node1", "systemctl stop corosync-qdevice")
    session.settle()
    ax = session.plot.failcounts()
    x = len(read_ticks(ax))
    assert [covers(ax, "state:node2=inquorate", x + offset) for offset in (-0.6, 0.4)] == [True, False]


def test_power_loss_stays_in_its_column_if_a_command_follows_at_once() -> None:
    session = Session("tutorial")
    session.fault("power-off", node="node2")
    session.run("node1", "true")
    session.run("node1", "crm node standby node1")
    assert covers(session.plot.failcounts(), "state:node2=off", 1)

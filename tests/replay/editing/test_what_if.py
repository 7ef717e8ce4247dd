"""Tests of `Session.what_if`, which compare it with sessions that were configured by hand."""

import json
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from random import Random
from typing import Any

import pytest

from hasim import INFINITY, Cluster, Session
from hasim.core.settings import get_settings
from hasim.course.lessons import checkpoints
from hasim.i18n import translate
from hasim.lab import Board
from hasim.replay.editing.setting_changes import get_alternative_settings, list_actual_values, list_possible_values
from hasim.session import SessionError
from tests.support import generate_seeds

pytestmark = pytest.mark.filterwarnings("ignore:.*did not move")
RECORDINGS = sorted(checkpoints.FOLDER.glob(f"*{checkpoints.SUFFIX}"))


def kill_three_times() -> Session:
    session = Session("tutorial")
    for _ in range(3):
        session.kill("httpd")
    return session


def read_state(session: Session) -> object:
    return session.to_dataframe().to_dict("records"), [session.has_quorum(node) for node in session.nodes]


def assert_unchanged_values_reproduce(session: Session) -> None:
    actual = {name: list_actual_values(session, name) for name in get_alternative_settings()}
    uniform = {name: values[0] for name, values in actual.items() if len(values) == 1}
    comparison = session.what_if(**{name: value for name, value in uniform.items() if value is not None})
    assert comparison.alternative.dumps() == comparison.original.dumps()
    assert comparison.alternative.records() == comparison.original.records()
    assert comparison.alternative.dumps().startswith(session.dumps())  # A reaction that was under way is finished.


def test_threshold_of_one_turns_three_kills_into_stopped_website() -> None:
    session = kill_three_times()
    saved = session.dumps()
    comparison = session.what_if(migration_threshold=1)
    assert comparison.summary()[["state", "outages"]].to_numpy().tolist() == [["running", 3], ["stopped", 2]]
    assert comparison.outcomes[1].startswith("web is stopped")
    assert "migration threshold on node1" in comparison.explanation
    assert comparison.commands == ("crm configure rsc_defaults migration-threshold=1",)
    assert comparison.notes == ("“kill httpd” no. 3 was not possible: httpd is not running.",)
    assert comparison.summary()["skipped"].tolist() == [0, 1]
    assert session.dumps() == saved
    # The alternative is an ordinary session, which remembers the kill that had no target.
    restored = Session.loads(comparison.alternative.dumps())
    assert restored.replay.mismatch is None
    assert restored.what_if(migration_threshold=3).alternative.downtime().equals(session.downtime())


def load_recording(path: Path) -> Iterator[Session]:
    cells = checkpoints.parse_cells(path.read_text(encoding="utf-8"))
    session = None
    for cell in cells:
        if cell.header:
            if session:
                yield session
            session = Session._from_header(cell.header)
        for data in cell.inputs:
            session.apply(data)
    yield session


@pytest.mark.slow
@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("path", RECORDINGS, ids=lambda path: path.name.removesuffix(checkpoints.SUFFIX))
def test_lesson_is_reproduced_and_matches_configuration_by_hand(path: Path) -> None:
    for session in load_recording(path):
        assert_unchanged_values_reproduce(session)
        by_hand = session.fork()
        by_hand.reset()
        if not by_hand.running():
            continue  # There is nothing to configure before the lesson has built it.
        by_hand.configure(migration_threshold=1)
        for step in session.history:
            data = step.input.to_json()
            if "kill -9" in data.get("run", "") and "httpd" in data["run"] and by_hand.running()["httpd"]:
                if data["at"] not in by_hand.running()["httpd"] or data["run"].startswith("ssh"):
                    data |= {"at": by_hand.running()["httpd"][0], "run": data["run"].removeprefix("ssh node2 ")}
            if data.get("run", "").startswith("ip address del"):
                data["at"] = by_hand.running()["vip"][0]
            by_hand.apply(data)
        assert read_state(session.what_if(migration_threshold=1).alternative) == read_state(by_hand)


@pytest.mark.slow
@pytest.mark.exhaustive(sample=2)
@pytest.mark.parametrize("seed", generate_seeds(60))
def test_random_session_is_reproduced_and_matches_configuration_by_hand(seed: int) -> None:
    random = Random(seed)
    if seed % 2:
        session = Session("tutorial")
    else:
        session = Cluster(["node1", "node2", "node3"], stickiness=10)
        session.add_resource("vip")
        session.add_resource("httpd", migration_threshold=2)
        session.add_colocation("httpd", "vip")
    session.replay.tools = random.choice(["crm", "pcs"])
    # A short failure timeout would make the result depend on the phase of the monitors, which `configure` shifts.
    choices = {name: setting.typical or session.nodes for name, setting in get_settings().items()}
    choices["failure_timeout"] = [3000]
    settings = {name: random.choice(choices[name]) for name in random.sample(sorted(choices), 2)}
    by_hand = session.fork()
    by_hand.configure(**settings)
    for _ in range(5):
        node = random.choice(session.nodes)
        episodes: list[list[tuple[Any, ...]]] = [
            *[[("kill", "httpd")]] * 3,
            [("cleanup", "httpd")],
            [("wait", 4000)],
            [("standby", node), ("online", node)],
            [("power", node, False), ("power", node, True)],
            [("partition", [node]), ("heal",)],
        ]
        for verb, *arguments in random.choice(episodes):
            with suppress(ValueError):
                getattr(session, verb)(*arguments)
                getattr(by_hand, verb)(*arguments)
    assert_unchanged_values_reproduce(session)
    assert read_state(session.what_if(**settings).alternative) == read_state(by_hand), settings


@pytest.mark.exhaustive(sample=1)
@pytest.mark.slow
@pytest.mark.parametrize(
    "command",
    ["kill -9 {pids}", "killall -9 httpd; sleep 15", "ssh node1 pkill -9 httpd", "crm_resource --force-stop -r httpd"],
)
def test_typed_kill_follows_resource(command: str) -> None:
    session = Session("tutorial")
    for _ in range(2):
        session.run("node1", command.format(pids=session.run("node1", "pidof httpd").stdout.strip()))
        session.settle()
    assert session.what_if(migration_threshold=1).alternative.fail_count("httpd", "node2") == 1


@pytest.mark.slow
def test_cut_between_two_nodes_is_partition_of_three() -> None:
    session = Session("tutorial")
    session.partition(["node1"])
    assert "Each of the two nodes keeps quorum" in session.what_if(no_quorum_policy="stop").explanation
    assert "The added node does not help," in session.what_if(node_count=3).explanation
    with_quorum = session.what_if(node_count=3, no_quorum_policy="stop")
    assert with_quorum.alternative.running()["httpd"] == ["node2"]
    assert "on two nodes" in with_quorum.outcomes[1]
    fenced = session.what_if(fencing=True)
    assert fenced.summary()["fenced"].tolist() == [(), ("node2",)]
    assert "node2 is fenced: only fencing makes sure" in fenced.explanation
    fenced.alternative.heal()
    larger = fenced.alternative.what_if(node_count=3, no_quorum_policy="stop").alternative
    larger.power("node1", on=True)
    larger.power("node3", on=False)
    assert larger.replay.timeline().fencings[-1].node == "node3"


@pytest.mark.slow
def test_action_on_removed_node_is_marked() -> None:
    cluster = Cluster(["a", "b", "c"])
    cluster.add_resource("web")
    cluster.partition(["a"])
    cluster.power("c", on=False)
    comparison = cluster.what_if(node_count=2)
    assert comparison.alternative.running() == {"web": ["a", "b"]}
    (note,) = comparison.notes
    assert "power off c" in note
    assert translate("what_if.no_node", "en", node="c") in note


@pytest.mark.slow
def test_failback_needs_preference() -> None:
    session = Session("tutorial")
    session.power("node1", on=False)
    session.power("node1", on=True)
    assert "this tie gives it no reason to move" in str(session.what_if(stickiness=0))
    assert "two_node" in session.what_if(no_quorum_policy="stop").explanation
    assert "INFINITY, compared with 200 on node1" in str(session.what_if(preferred_node="node1"))
    assert session.what_if(stickiness=0, preferred_node="node1").alternative.running()["httpd"] == ["node1"]


@pytest.mark.slow
def test_setting_applies_from_creation_despite_later_command() -> None:
    session = Session("tutorial")
    session.add_resource("db", migration_threshold=5)
    session.kill("db")
    session.configure("db", migration_threshold=INFINITY)
    session.kill("db")
    comparison = session.what_if("db", migration_threshold=1)
    assert comparison.alternative.failcounts()["node"].tolist() == ["node2", "node1"]
    assert "set migration-threshold INFINITY" in comparison.notes[0]
    assert comparison.alternative.running()["db"] == []


@pytest.mark.slow
@pytest.mark.parametrize("is_typed", [False, True])
def test_later_interval_leaves_one_monitor(is_typed: bool) -> None:
    cluster = Cluster(["a", "b"])
    cluster.add_resource("web")
    cluster.wait(10)
    if is_typed:
        cluster.run("a", "pcs resource update web op monitor interval=20s")
    else:
        cluster.configure(monitor_interval=20)
    alternative = cluster.what_if(monitor_interval=5).alternative
    alternative.add_resource("db")
    assert [op.get("interval") for op in alternative.cib().resources.walk() if op.tag == "op"] == ["5s", "5s"]


@pytest.mark.slow
def test_clicked_kill_strikes_mid_interval_in_both_sessions() -> None:
    cluster = Cluster(["a", "b"], fencing=True)
    cluster.add_resource("web")
    board, start = Board(cluster, autosave=False), cluster.time
    for _ in range(2):
        board.kill("web", cluster.running()["web"][0])
    assert cluster.time - start < 25  # The fence device's monitor runs every 60 seconds.
    assert cluster.downtime("web")["seconds"].tolist() == pytest.approx([5, 5], abs=0.3)
    alternative = cluster.what_if(monitor_interval=60, migration_threshold=1).alternative
    assert alternative.downtime("web")["seconds"].tolist()[0] == pytest.approx(30, abs=0.3)
    assert alternative.running()["web"] == []


@pytest.mark.slow
def test_file_without_calls_is_repeated_as_typed() -> None:
    session = kill_three_times()
    rows = [session.replay.header, *(step.input.to_json() for step in session.history)]
    old = [{key: value for key, value in row.items() if key not in ("call", "quick")} for row in rows]
    loaded = Session.loads("\n".join(map(json.dumps, old)))
    assert loaded.what_if(migration_threshold=1).alternative.fail_count("httpd", "node2") == 1


@pytest.mark.parametrize(
    "call",
    [5, True, {"verb": "kill"}, {"verb": "configure", "target": None}, {"verb": "move", "target": "web", "node": []}],
)
def test_malformed_call_is_no_internal_error(call: object) -> None:
    session = Session("tutorial")
    session.apply({"at": "node1", "run": "pkill -9 httpd", "call": call})
    assert session.what_if(stickiness=1).alternative.history


@pytest.mark.slow
def test_command_changes_what_has_no_setting() -> None:
    cluster = Cluster(["a", "b", "c"], fencing=True)
    cluster.add_resource("job")
    (host,) = cluster.running()["job"]
    cluster.kill("job")
    alternative = cluster.what_if(command="crm configure op_defaults on-fail=fence").alternative
    assert [event.node for event in alternative.replay.timeline().fencings] == [host]


@pytest.mark.slow
@pytest.mark.parametrize(
    "command",
    [
        "sed -i '/token:/d; /^totem/a token: 20000' /etc/corosync/corosync.conf && corosync-cfgtool -R",
        "pcs cluster config update totem token=20000",
    ],
)
def test_command_changes_token_timeout_of_every_node(command: str) -> None:
    cluster = Cluster(["a", "b", "c"])
    cluster.add_resource("web")
    cluster.power("a", on=False)
    alternative = cluster.what_if(command=command).alternative
    assert cluster.downtime("web")["seconds"].sum() < 15 < 20 < alternative.downtime("web")["seconds"].sum()
    assert Session.loads(alternative.dumps()).replay.timeline() == alternative.replay.timeline()


@pytest.mark.slow
@pytest.mark.exhaustive(sample=3)
@pytest.mark.parametrize("path", [path for path in RECORDINGS if ".crm." in path.name], ids=lambda path: path.name[:2])
def test_node_count_is_offered_only_if_it_applies(path: Path) -> None:
    for cell in checkpoints.parse_cells(path.read_text(encoding="utf-8")):
        if cell.header:
            session = Session._from_header(cell.header)
            for total in (2, 4):
                if total in list_possible_values(session, "node_count"):
                    assert len(session.what_if(node_count=total).alternative.nodes) == total
                else:
                    with pytest.raises(SessionError, match=r"installed by hand|specific machines"):
                        session.what_if(node_count=total)


@pytest.mark.parametrize(
    ("scenario", "settings", "message"),
    [
        ("bare", {"node_count": 3}, "installed by hand"),
        ("bare", {"fencing": True}, "^“Fencing” cannot be tried until the cluster is running.$"),
        ("two-servers", {"stickiness": 1}, "no resource"),
        ("two-servers", {"node_count": 0}, "1 to 16 nodes"),
        ("two-servers", {"nodes_count": 3}, "Did you mean 'node_count'"),
        ("two-servers", {"token_timeout": 3}, r"'token_timeout'\. Choose from.*command="),
        ("two-servers", {"command": "crm resource stop web"}, "exit status 1:\n.*web"),
        ("two-servers", {"command": ""}, "must be a shell line"),
        ("tutorial", {"no_quorum_policy": "suicide"}, "needs fencing=True"),
    ],
)
def test_impossible_setting_gives_reason(scenario: str, settings: dict[str, Any], message: str) -> None:
    with pytest.raises(ValueError, match=message):
        Session(scenario).what_if(**settings)


@pytest.mark.slow
def test_adoption_is_saved_and_can_be_undone(tmp_path: Path) -> None:
    session = kill_three_times()
    board, states = Board(session, autosave=str(tmp_path)), [session.dumps()]
    for settings in ({"node_count": 4}, {"migration_threshold": 1}):
        board.controller.adopt(session.what_if(**settings).alternative)
        assert not board.controller.outcome.error
        states.append(session.dumps())
    assert Session.load(board.controller.autosave.journal.path).running()["httpd"] == ["node4"]
    board.kill("httpd")
    states.append(session.dumps())
    for state in reversed(states[:-1]):
        board.undo()
        assert session.dumps() == state
    for state in states[1:]:
        board.redo()
        assert session.dumps() == state
    assert not session.replay.can_redo


@pytest.mark.slow
def test_sampling_while_repeating_gives_the_same_result_as_a_replay() -> None:
    session = Session("tutorial")
    session.kill("httpd")
    session.standby("node2")
    session.power("node1", on=False)
    alternative = session.what_if(migration_threshold=1).alternative
    replayed = Session.loads(alternative.dumps())
    assert alternative.world == replayed.world
    assert alternative.replay.timeline() == replayed.replay.timeline()


@pytest.mark.slow
def test_adopted_preview_has_same_history_and_complete_logs() -> None:
    session = kill_three_times()
    expected = session.what_if(migration_threshold=1).alternative
    panel = Board(session, autosave=False).view.panels.open("what_if")
    panel.slider.value = "1"
    panel.model.advance()
    assert panel.model.comparison.alternative.replay.timeline() == expected.replay.timeline()
    panel.adopt.click()
    assert session.run("node2", "journalctl") == expected.run("node2", "journalctl")


@pytest.mark.slow
def test_week_between_kills_lets_failures_expire() -> None:
    board = Board(Session("tutorial"), autosave=False)
    board.kill("httpd")
    board.kill("httpd")
    board.view.run_menu_item("overflow", "wait:604800")
    board.kill("httpd")
    assert "with the change, httpd restarts on node1" in board.session.what_if(failure_timeout=600).explanation
    assert board.session.time > 604_800
    assert board.session.what_if(failure_timeout=600).summary()["nodes"].tolist() == [("node2",), ("node1",)]


@pytest.mark.slow
def test_node_that_boots_alone_is_not_said_to_keep_quorum() -> None:
    session = Session("tutorial")
    for node, is_on in (("node1", False), ("node2", False), ("node1", True)):
        session.power(node, is_on)
    comparison = session.what_if(no_quorum_policy="stop")
    assert not comparison.alternative.has_quorum("node1")
    assert "no quorum" in comparison.explanation

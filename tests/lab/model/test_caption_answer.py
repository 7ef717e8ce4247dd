"""Tests for the answer to the caption's "Why?" link."""

from html import unescape

import pytest

from hasim import Session
from hasim.lab import Board

pytestmark = pytest.mark.slow

KILL = "pkill -9 httpd"
ON_FAIL_STANDBY = "crm configure set httpd.monitor.on-fail standby"
FENCING = (
    "crm configure primitive switch stonith:fence_apc params ip=192.168.0.250 username=apc password=apc "
    'pcmk_host_map="node1:1;node2:2"; crm configure property stonith-enabled=true'
)


def create_board(*lines: str, lang: str = "en") -> Board:
    board = Board(Session("tutorial"), lang=lang, autosave=False)
    for line in lines:
        board.session.run("node1", line)
        board.session.settle()
        board.controller.refresh()
    return board


def click_why(board: Board) -> str:
    """Return the HTML that is visible without unfolding the details."""
    board.view._handle_input({"link": "why"})
    return unescape(board.view.panels.open("why")._answer.value.partition("<details")[0])


@pytest.mark.exhaustive(sample=5)
@pytest.mark.parametrize(
    ("lines", "expected"),
    [
        ([KILL], "fail count (1) was below migration-threshold (3)"),
        ([KILL, "crm_mon -1"], "runs every 10 s"),
        ([KILL] * 3, "because httpd was killed on node1. httpd reached its migration threshold on node1"),
        (["crm resource move web node2"], "only ties with it"),
        (["crm resource stop vip"], "because vip was disabled"),
        (["crm node standby node2"], "stopped ping on node2"),
        (["crm -w node standby node1; crm node online node1"], "because node1 was put in standby mode"),
        (["crm resource stop httpd", "crm node standby node2"], "httpd is disabled (target-role=Stopped)"),
        ([ON_FAIL_STANDBY], "on-fail decides"),
        ([ON_FAIL_STANDBY, KILL], "which has on-fail=standby"),
        (["crm cluster stop --all", "crm cluster start"], "no-quorum-policy=ignore let it run resources"),
        ([f"{FENCING} no-quorum-policy=stop", "crm cluster stop --all", "crm cluster start"], "wait_for_all"),
        ([FENCING, "stonith_admin --reboot node2"], "because a command requested the fencing of node2"),
        ([FENCING, "crm -F node fence node2"], "because a command requested the fencing of node2"),
        ([FENCING, "pkill -STOP corosync"], "had to fence node1, because the node left the cluster unexpectedly"),
    ],
)
def test_answer_explains_the_captioned_event(lines: list[str], expected: str) -> None:
    assert expected in click_why(create_board(*lines))


def test_return_after_an_expiry_names_the_failure_timeout() -> None:
    board = create_board(
        "crm configure rsc_defaults resource-stickiness=0 migration-threshold=1 failure-timeout=600s",
        "crm configure location home web 100: node1",
        KILL,
        "sleep 1000",
    )
    answer = click_why(board)
    assert "because the failures of httpd on node1 expired" in answer
    assert "what_if:failure_timeout" in answer


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize(
    ("policy", "expected"), [("stop", "pcmk_delay_base made node2 wait"), ("ignore", "fencing each other")]
)
def test_fence_race_names_its_outcome(policy: str, expected: str) -> None:
    board = create_board(
        f"{FENCING} no-quorum-policy={policy}", 'crm resource param switch set pcmk_delay_base "node1:15s;node2:0s"'
    )
    board.controller.fault("cut", between=["node1", "node2"])
    assert expected in click_why(board)


def test_earlier_fencing_in_the_other_direction_is_not_a_race() -> None:
    board = create_board(f"{FENCING} no-quorum-policy=stop")
    for node in ("node2", "node1"):
        board.session.power(node, on=False)
    board.controller.refresh()
    assert "had to fence node1, because the node left the cluster" in click_why(board)


def test_join_after_a_repaired_link_is_not_attributed_to_the_earlier_fencing() -> None:
    board = create_board(f"{FENCING} no-quorum-policy=stop")
    board.session.partition(["node1"], ["node2"])
    board.session.heal()
    board.controller.refresh()
    assert "because the link between node1 and node2 was restored" in click_why(board)


def test_earlier_placement_is_followed_by_the_present_reason() -> None:
    board = create_board()
    board.session.standby("node1")
    board.session.online("node1")
    board.controller.refresh()
    assert "node1 was put in standby mode. It stays on node2: stickiness" in click_why(board)


def test_event_of_an_earlier_day_has_a_date() -> None:
    session = Session("tutorial", start="2024-03-01T09:00:00")
    session.standby("node1")
    assert "at 09:00:" in str(session.why("httpd"))
    session.wait(86_400)
    assert "at 2024-03-01 09:00:" in str(session.why("httpd"))


def test_missing_agent_matters_more_than_the_tie_before_the_probes() -> None:
    session = Session.from_config("property stonith-enabled=false", nodes=["ash", "elm"])
    session.run("ash", "cd /usr/lib/ocf/resource.d/pacemaker; cp Dummy own")
    session.run("ash", "crm configure primitive job ocf:pacemaker:own")
    session.settle()
    assert "not installed" in str(session.why("job")).splitlines()[0]


def test_failure_without_a_ban_is_not_the_reason_for_the_chosen_node() -> None:
    board = create_board(
        "crm configure primitive slow ocf:pacemaker:Dummy params op_sleep=15 op start timeout=30s op stop timeout=10s "
        "op monitor interval=30s timeout=30s; crm configure location home slow 100: node1",
        "crm node standby node1",
        "crm configure set slow.stop.timeout 30s",
        "crm resource cleanup slow",
    )
    assert "node1. node2 was the only node left" in click_why(board)


def test_japanese_answer_gives_the_reason_that_it_announces() -> None:
    board = create_board("crm -w configure property maintenance-mode=true", KILL, lang="ja")
    assert "maintenance-mode=true" in click_why(board)


def test_outage_is_explained_without_a_caption() -> None:
    board = create_board("crm resource stop httpd", "crm node standby node2")
    board.controller.undo()
    assert "target-role=Stopped" in click_why(board)


@pytest.mark.parametrize("lang", ["en", "ja"])
def test_link_selects_the_deciding_setting(lang: str) -> None:
    board = create_board(KILL, "crm resource cleanup httpd", lang=lang)
    assert 'data-hasim-link="what_if:stickiness"' in click_why(board)
    board.view._handle_input({"link": "what_if:stickiness"})
    assert board.controller.what_if_open
    assert board.view.panels.open("what_if").model.setting == "stickiness"


@pytest.mark.parametrize("mode", ["predicting", "graded"])
def test_open_question_withholds_rules_and_the_link(mode: str) -> None:
    board = create_board("crm resource meta httpd set migration-threshold 1")
    assert "must leave that node" in click_why(board)
    setattr(board.controller, mode, True)
    answer = click_why(board)
    assert "must leave that node" not in answer
    assert "data-hasim-link" not in answer
    board.view._handle_input({"link": "what_if:migration_threshold"})
    assert board.controller.panel == "why"

"""Tests for the frames and summaries of animations."""

import re
from collections.abc import Sequence

import pytest
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st

from hasim.i18n import LANGUAGES
from hasim.session import Session
from hasim.views.animation.frames import build_first_frame
from tests.support.caption_oracle import check_narration
from tests.support.input_strategies import Data, inputs, resolve_nodes, start_session, worlds
from tests.support.untranslated_text import find_english
from tests.views.animation.helpers import animate, check_invariants, run_and_settle

pytestmark = pytest.mark.slow

KILL = "pkill -9 httpd"


@settings(max_examples=60, suppress_health_check=[HealthCheck.too_slow])
@given(worlds(), st.lists(inputs(), min_size=1, max_size=7), st.sampled_from(LANGUAGES))
def test_invariants_hold_for_random_inputs(name: str, given_inputs: Sequence[Data], lang: str) -> None:
    session = start_session(name)
    animation = animate(session, *(resolve_nodes(data, session.nodes) for data in given_inputs), lang=lang)
    check_invariants(animation, session, lang)


def test_kill_summary_reports_failure_and_restart() -> None:
    session = Session("tutorial")
    animation = animate(session, *run_and_settle(KILL))
    check_invariants(animation, session, "en")
    assert re.fullmatch(
        r"httpd failed on node1 \(fail count 1 of 3\)\. httpd restarted on node1 \(website down \d+\.\d s\)\.",
        animation.summary,
    )
    assert [frame.to_json("en")["client"]["served"] for frame in animation.frames] == [False, False, True]


@pytest.mark.parametrize(
    "agent",
    [
        "ocf:pacemaker:Dummy",
        "IPaddr2 params ip=192.168.0.150 cidr_netmask=24",
        "Filesystem params device=/dev/sdb1 directory=/srv/data fstype=xfs",
        "mysql",
        "nfsserver",
    ],
)
def test_kill_of_any_resource_is_shown_before_its_detection(agent: str) -> None:
    session = Session.from_config(f"property stonith-enabled=false\nprimitive job {agent} op monitor interval=20s")
    session.kill("job")
    before, steps = session.replay.initial_world, session.history
    animation = check_narration(before, steps, "en")
    for frame in (animation.frames[0], build_first_frame(before, steps[:1], "en")):
        assert frame.text.startswith("job was killed on node1.")
    assert animation.summary.startswith("job failed on node1")


@pytest.mark.parametrize(
    "line",
    [
        "crm -w resource stop vip",
        "crm resource param vip set ip 192.168.0.77",
        "systemctl stop pacemaker",
        "rm /var/run/httpd/httpd.pid /var/run/httpd.pid",
        "rm /etc/httpd/conf/httpd.conf",
    ],
)
def test_other_commands_are_not_called_kills(line: str) -> None:
    animation = animate(Session("tutorial"), *run_and_settle(line))
    assert not any("killed" in frame.text for frame in animation.frames)


def test_third_kill_explains_failover() -> None:
    session = Session("tutorial")
    for _ in range(2):
        animate(session, *run_and_settle(KILL))
    animation = animate(session, *run_and_settle(KILL))
    assert animation.summary.startswith(
        "httpd failed on node1, reaching the migration threshold of 3. vip and httpd failed over to node2 ("
    )
    assert [frame.text.partition(":")[0] for frame in animation.frames][-2:] == [
        "vip failed over to node2.",
        "httpd failed over to node2. The website is available.",
    ]


def test_kill_summary_is_translated_to_japanese() -> None:
    session = Session("tutorial")
    animation = animate(session, *run_and_settle(KILL), lang="ja")
    assert re.fullmatch(
        r"httpd が node1 で故障しました（フェイルカウント 1/3）。"
        r"httpd が node1 で再起動しました（サイト停止 \d+\.\d 秒）。",
        animation.summary,
    )
    assert not [words for frame in animation.frames for words in find_english(frame.text)]


@pytest.mark.parametrize(
    ("lang", "mark", "word"), [("en", "multiple active", "plit brain"), ("ja", "二重起動", "スプリットブレイン")]
)
def test_split_brain_marks_duplicate_instances(lang: str, mark: str, word: str) -> None:
    session = Session("tutorial")
    cut = {"fault": "cut", "between": ["node1", "node2"]}
    animation = animate(session, cut, {"settle": True}, lang=lang)
    styles = [
        {i["id"]: (i["state"], i["note"]) for i in node["resources"]}
        for node in animation.frames[-1].to_json(lang)["nodes"]
    ]
    assert styles == [{"vip": ("duplicate", mark), "httpd": ("duplicate", mark), "ping": ("running", "")}] * 2
    assert animation.summary.count(word) == 1
    animation = animate(session, cut | {"fault": "heal"}, {"settle": True}, lang=lang)
    nodes = animation.frames[-1].to_json(lang)["nodes"]
    assert {item["state"] for node in nodes for item in node["resources"]} == {"running"}


def test_split_summary_names_partitions() -> None:
    session = start_session("four 2.1")
    animation = animate(session, {"fault": "unplug", "node": "node4"}, {"settle": True})
    text = " ".join(frame.text for frame in animation.frames)
    assert "A network partition separated node1, node2, and node3 from node4." in text


def test_read_only_command_gives_single_frame() -> None:
    session = Session("tutorial")
    animation = animate(session, *run_and_settle("crm_mon -1r"))
    assert (len(animation.frames), animation.summary) == (1, "")


@pytest.mark.parametrize(
    ("given_inputs", "expected"),
    [
        (
            run_and_settle("crm node standby node1"),
            "node1 was put in standby mode. vip and httpd moved to node2",
        ),
        (run_and_settle("crm resource move web node2"), "A move of web to node2 was requested"),
        (run_and_settle("crm configure property maintenance-mode=true"), "Maintenance mode was enabled"),
        (run_and_settle("crm configure primitive extra Dummy"), "extra was created. extra started on"),
        (run_and_settle("crm resource stop httpd"), "httpd was disabled. httpd is stopped"),
        (run_and_settle("systemctl stop pacemaker"), "Pacemaker was stopped on node1"),
        (run_and_settle("reboot"), "node1 was rebooted"),
        (
            run_and_settle("kill -9 $(pidof pacemaker-controld)"),
            "pacemaker-controld was killed on node1",
        ),
        (
            ({"fault": "cut", "between": ["node1", "node2"]}, {"settle": True}),
            "The network split. vip and httpd are running on node1 and node2 at once (split brain).",
        ),
        (
            ({"fault": "power-off", "node": "node1"}, {"settle": True}),
            "node1 lost power. vip and httpd failed over to node2",
        ),
        (({"fault": "host-down", "host": "192.168.0.1"},), "The gateway 192.168.0.1 went down"),
    ],
)
def test_summary_describes_input(given_inputs: tuple[Data, ...], expected: str) -> None:
    session = Session("tutorial")
    animation = animate(session, *given_inputs)
    check_invariants(animation, session, "en")
    assert expected in animation.summary


def test_services_that_stop_for_a_reboot_are_not_reported() -> None:
    session = Session("tutorial")
    animate(session, *run_and_settle("systemctl enable --now firewalld", "node2"))
    assert "firewalld" not in animate(session, *run_and_settle("reboot", "node2")).summary


def test_removed_target_role_of_group_member_is_not_reported() -> None:
    session = Session("tutorial")
    animate(session, *run_and_settle("crm resource stop httpd"), *run_and_settle("crm resource start httpd"))
    animation = animate(session, *run_and_settle("crm -F resource stop web"))
    assert animation.summary.startswith("web was disabled")
    assert "enabled" not in animation.summary


def test_reported_downtime_is_visible_in_frames() -> None:
    """If the summary reports downtime, at least one frame shows it."""
    session = Session("tutorial")
    for number in range(6):
        session.wait(number * 1.7)
        animation = animate(
            session, *run_and_settle("kill -9 $(cat /etc/httpd/run/httpd.pid)", "node1" if number < 3 else "node2")
        )
        if "downtime" in animation.summary:
            assert not all(frame.to_json("en")["client"]["served"] for frame in animation.frames)


def test_starting_node_is_shown_as_joining() -> None:
    session = Session("two-servers")
    for node in session.nodes:
        animate(session, *run_and_settle("systemctl stop pacemaker corosync; rm /var/lib/pacemaker/cib/*", node))
    start = session.time
    animation = animate(session, *run_and_settle("systemctl start pacemaker; ssh node2 systemctl start pacemaker"))
    states = [frame.view.nodes[0].state for frame in animation.frames]
    assert "pending" in states
    assert "unclean" not in states
    rows = session.replay.timeline().fencing_states
    assert not [row for row in rows if row.start >= start and row.node == "node1"]


@pytest.mark.parametrize(
    ("command", "state"), [("pkill -9 corosync", "offline"), ("systemctl stop corosync", "stopped")]
)
def test_node_that_cannot_join_is_not_shown_as_joining(command: str, state: str) -> None:
    animation = animate(Session("tutorial"), *run_and_settle(command))
    states = [frame.view.nodes[0].state for frame in animation.frames]
    assert "pending" not in states
    assert states[-1] == state

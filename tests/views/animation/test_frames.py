"""What a film shows and says, whatever was done to the cluster."""

import re
from collections.abc import Sequence

import pytest
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st

from hasim.i18n import LANGUAGES
from hasim.session import Session
from tests.support.input_strategies import Data, inputs, resolve_nodes, start_session, worlds
from tests.support.untranslated_text import find_english
from tests.views.animation.helpers import animate, check_invariants, run_and_settle

KILL = "pkill -9 httpd"


@settings(max_examples=60, suppress_health_check=[HealthCheck.too_slow])
@given(worlds(), st.lists(inputs(), min_size=1, max_size=7), st.sampled_from(LANGUAGES))
def test_whatever_is_done_makes_a_film(name: str, done: Sequence[Data], lang: str) -> None:
    session = start_session(name)
    found = animate(session, *(resolve_nodes(each, session.nodes) for each in done), lang=lang)
    check_invariants(found, session, lang)


def test_a_kill_in_one_sentence() -> None:
    session = Session("tutorial")
    found = animate(session, *run_and_settle(KILL))
    check_invariants(found, session, "en")
    assert re.fullmatch(
        r"httpd on node1 died; its monitor noticed after \d+ s; "
        r"httpd started again on node1, failure 1 of 3; visitors were refused for \d+ s\.",
        found.summary,
    )
    assert [frame.to_json("en")["client"]["served"] for frame in found.frames] == [False, False, True]


def test_the_third_kill_tells_why_it_moves() -> None:
    session = Session("tutorial")
    for _ in range(2):
        animate(session, *run_and_settle(KILL))
    found = animate(session, *run_and_settle(KILL))
    assert "the limit of 3 failures was reached, so the address vip and httpd crossed over to node2" in found.summary
    assert [frame.text.partition(":")[0] for frame in found.frames][-2:] == [
        "The address vip crossed over to node2.",
        "httpd crossed over to node2. Visitors are served again.",
    ]


def test_the_same_in_japanese() -> None:
    session = Session("tutorial")
    found = animate(session, *run_and_settle(KILL), lang="ja")
    assert re.fullmatch(
        r"node1 の httpd が落ち、\d+ 秒後に監視が検知し、httpd が node1 で再び起動しました"
        r"（故障は上限 3 回のうち 1 回目）。利用者は \d+ 秒間、接続を拒否されました。",
        found.summary,
    )
    assert not [words for frame in found.frames for words in find_english(frame.text)]


@pytest.mark.parametrize(
    ("lang", "mark", "word"), [("en", "runs twice", "plit brain"), ("ja", "二重に稼働", "スプリットブレイン")]
)
def test_what_runs_on_both_sides_of_a_cut_is_marked_with_a_word(lang: str, mark: str, word: str) -> None:
    session = Session("tutorial")
    cut = {"fault": "cut", "between": ["node1", "node2"]}
    found = animate(session, cut, {"settle": True}, lang=lang)
    looks = [
        {i["id"]: (i["css_class"], i["note"]) for i in node["resources"]}
        for node in found.frames[-1].to_json(lang)["nodes"]
    ]
    assert looks == [{"vip": ("duplicate", mark), "httpd": ("duplicate", mark), "ping": ("", "")}] * 2
    assert found.summary.count(word) == 1
    found = animate(session, cut | {"fault": "heal"}, {"settle": True}, lang=lang)
    assert not [i for node in found.frames[-1].to_json(lang)["nodes"] for i in node["resources"] if i["css_class"]]


def test_a_cluster_that_splits_says_who_is_on_which_side() -> None:
    session = start_session("four 2.1")
    found = animate(session, {"fault": "unplug", "node": "node4"}, {"settle": True})
    told = " ".join(frame.text for frame in found.frames)
    assert "The cluster split: node1, node2 and node3 on one side, node4 on the other." in told


def test_looking_makes_no_film() -> None:
    session = Session("tutorial")
    found = animate(session, *run_and_settle("crm_mon -1r"))
    assert (len(found.frames), found.summary) == (1, "")


@pytest.mark.parametrize(
    ("done", "said"),
    [
        (
            run_and_settle("crm node standby node1"),
            "node1 went on standby; the address vip and httpd crossed over to node2",
        ),
        (run_and_settle("crm resource move web node2"), "web got the order to move to node2"),
        (run_and_settle("crm configure property maintenance-mode=true"), "Maintenance mode began"),
        (run_and_settle("crm configure primitive extra Dummy"), "The configuration gained extra; extra started on"),
        (run_and_settle("crm resource stop httpd"), "httpd got the order to stop; httpd came to a stop"),
        (run_and_settle("systemctl stop pacemaker"), "The cluster software stopped on node1"),
        (run_and_settle("reboot"), "node1 went into a restart"),
        (
            run_and_settle("kill -9 $(pidof pacemaker-controld)"),
            "pacemaker-controld, part of the cluster software, died",
        ),
        (
            ({"fault": "cut", "between": ["node1", "node2"]}, {"settle": True}),
            "broke. Split brain: node1 and node2 each run the address vip and httpd. Visitors reach one or the other",
        ),
        (({"fault": "power-off", "node": "node1"}, {"settle": True}), "node1 lost power; node2 noticed after 2 s"),
        (({"fault": "host-down", "host": "192.168.0.1"},), "The gateway 192.168.0.1 went down"),
    ],
)
def test_what_changed_is_told(done: tuple[Data, ...], said: str) -> None:
    session = Session("tutorial")
    found = animate(session, *done)
    check_invariants(found, session, "en")
    assert said in found.summary


def test_a_member_that_loses_a_word_of_its_own_got_no_order() -> None:
    session = Session("tutorial")
    animate(session, *run_and_settle("crm resource stop httpd"), *run_and_settle("crm resource start httpd"))
    found = animate(session, *run_and_settle("crm -F resource stop web"))
    assert found.summary.startswith("web got the order to stop")
    assert "order to run" not in found.summary


def test_visitors_are_asked_anew_for_each_picture() -> None:
    """No picture is all green beside a sentence that says that visitors were refused."""
    session = Session("tutorial")
    for number in range(6):
        session.wait(number * 1.7)
        found = animate(
            session, *run_and_settle("kill -9 $(cat /etc/httpd/run/httpd.pid)", "node1" if number < 3 else "node2")
        )
        if "refused" in found.summary:
            assert not all(frame.to_json("en")["client"]["served"] for frame in found.frames)

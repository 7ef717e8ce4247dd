"""hasim tells the same story about a command, however it is typed."""

import re
from functools import cache

import pytest

from hasim import Cluster, Session
from hasim.lab import Board

pytestmark = [pytest.mark.slow, pytest.mark.filterwarnings("ignore")]

SYNONYMS = {
    "pkill -9 httpd": ["pkill -KILL httpd", "killall -s KILL httpd", "kill -9 $(pgrep httpd)"],
    "pkill -STOP httpd": ["pkill -19 httpd", "pkill -stop httpd"],
    "pkill -STOP httpd; pkill -CONT httpd": ["pkill -19 httpd; pkill -18 httpd"],
    "ip addr del 192.168.0.203/24 dev ens33": ["ip -4 a d 192.168.0.203/24 dev ens33"],
    "crm resource move web node2 force": ["crm res migrate web node2 force"],
    "crm resource stop web": ["crm res stop web"],
    "crm resource restart httpd": ["crm res restart httpd"],
    "crm resource cleanup httpd": ["crm res cleanup httpd"],
    "crm node standby node1": ["crm node stand node1"],
    "systemctl stop pacemaker": ["systemctl stop pacemaker.service", "service pacemaker stop"],
    "crm configure property maintenance-mode=true": ["crm conf property maintenance-mode=true"],
    "crm configure primitive x ocf:heartbeat:Nosuch": ["crm conf primitive x ocf:heartbeat:Nosuch"],
    "crm configure colocation c inf: httpd nosuch": ["crm conf colocation c inf: httpd nosuch"],
    "crm configure group g vip httpd": ["crm conf group g vip httpd"],
    "crm resource stop nosuch": ["crm res stop nosuch"],
    "crm resource move web node9": ["crm res move web node9"],
    "crm configure delete httpd": ["crm conf delete httpd", "crm configure rm httpd"],
}
WRAPPERS = ["{} 2>&1", "sudo {}", "LANG=C {}", "sh -c '{}'", "ssh node1 '{}'", "cd /tmp && {}", "{} # a comment"]
PAIRS = [
    (plain, line)
    for plain, synonyms in SYNONYMS.items()
    for line in (*synonyms, *(wrapper.format(plain) for wrapper in WRAPPERS))
]


@cache
def tell_story(line: str) -> dict[str, object]:
    session = Session("tutorial")
    board = Board(session)
    session.run("node1", line)
    board.settle()
    story = {
        "caption": re.sub(r"\d+(\.\d+)? s", "N s", board.caption),
        "labels": [step.verb for step in session.replay.timeline().steps],
        "findings": len(session.diagnose()),
        "events": set(session.events()["kind"]),
    }
    board.close()
    return story


@pytest.mark.exhaustive(sample=15)
@pytest.mark.parametrize(("plain", "line"), PAIRS)
def test_spelling_has_the_same_story(plain: str, line: str) -> None:
    assert tell_story(line) == tell_story(plain)


def test_signals_are_labeled_by_their_meaning() -> None:
    assert tell_story("pkill -19 httpd; pkill -18 httpd")["labels"] == ["freeze", "resume"]


COUNT = "fail-count-httpd#monitor_10000"
TOOLS = {
    "kill": [
        "pkill -9 httpd",
        "killall -9 httpd",
        "kill -9 $(pgrep httpd)",
    ],
    "manual-stop": [
        "crm_resource --force-stop -r httpd",
        "pcs resource debug-stop httpd",
        "httpd -k stop",
    ],
    "cleanup": [
        "crm resource cleanup httpd",
        "crm resource cleanup httpd node1",
        "pcs resource cleanup httpd",
        "crm_resource --cleanup -r httpd",
        "crm_resource -C",
        "crm resource failcount httpd delete node1",
        "crm_failcount -D -r httpd -N node1",
        "crm resource failcount httpd set node1 0",
        f"attrd_updater -n '{COUNT}' -U 0",
        f"attrd_updater -n '{COUNT}' -D",
        f"crm_attribute -t status -N node1 -n '{COUNT}' -v 0",
        f"crm_attribute -l reboot -N node1 -n '{COUNT}' -D",
    ],
    "refresh": ["crm resource refresh httpd", "pcs resource refresh httpd", "crm_resource --refresh -r httpd"],
    "set-failcount": [
        "crm resource failcount httpd set node1 2",
        f"attrd_updater -n '{COUNT}' -U 2",
        f"crm_attribute -t status -N node1 -n '{COUNT}' -v 2",
    ],
    "report-failure": ["crm_resource --fail -r httpd -N node1", "crm_resource -F -r httpd -N node1"],
    "move": [
        "crm resource move web node2",
        "crm resource migrate web node2",
        "pcs resource move-with-constraint web node2",
        "crm_resource --move -r web -N node2",
        "echo 'resource move web node2' | crm",
    ],
    "ban": [
        "crm resource ban web node1",
        "pcs resource ban web node1",
        "crm_resource --ban -r web -N node1",
        "crm_resource -B -r web",
        "crm_resource -M -r web",
    ],
    "stop": [
        "crm resource stop web",
        "crm resource meta web set target-role Stopped",
        "pcs resource disable web",
        "pcs resource meta web target-role=Stopped",
        "crm_resource -r web --meta -p target-role -v Stopped",
    ],
}
"""The ways to do each verb, on a cluster on which httpd has failed once."""
CAUSES = {
    "cleanup": "cleanup",
    "refresh": "cleanup",
    "set-failcount": "set",
    "kill": "failure",
    "manual-stop": "failure",
    "report-failure": "failure",
}
WAYS = [(verb, line) for verb, lines in TOOLS.items() for line in lines]


@cache
def fail_once() -> Session:
    session = Session("tutorial")
    session.kill("httpd")
    return session


@pytest.mark.parametrize(("verb", "line"), WAYS)
def test_every_tool_gives_the_same_meaning(verb: str, line: str) -> None:
    session = fail_once().fork()
    assert session.run("node1", line).exit == 0
    session.settle()
    assert [step.verb for step in session.replay.timeline().steps] == ["kill", verb]
    assert session.failcounts()["cause"].tolist()[1:] == ([CAUSES[verb]] if verb in CAUSES else [])


@pytest.mark.parametrize(("verb", "line"), WAYS)
def test_meaning_is_kept_among_other_commands(verb: str, line: str) -> None:
    session = fail_once().fork()
    session.run("node1", f"mkdir /root/notes; {line}")
    assert [step.verb for step in session.replay.timeline().steps][:3] == ["kill", "create-folder", verb]


@pytest.mark.parametrize(
    ("line", "words"),
    [
        ("crm resource failcount app set node1 0", "fail count of app was reset on node1"),
        ("attrd_updater -N node2 -n 'fail-count-app#monitor_10000' -U 5", "fail count of app was set to 5 on node2"),
    ],
)
def test_caption_and_why_name_a_fail_count_that_was_set(line: str, words: str) -> None:
    cluster = Cluster(["node1", "node2", "node3"])
    cluster.add_resource("app", migration_threshold=1, preferred_node="node1", stickiness=0)
    cluster.kill("app")
    board = Board(cluster)
    cluster.run("node1", line)
    board.settle()
    assert words in board.caption
    assert words in str(cluster.why("app"))
    board.close()

"""hasim tells the same story about a command, however it is typed."""

import re
from functools import cache

import pytest

from hasim import Session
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

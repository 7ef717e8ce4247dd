"""A film shows a machine that was switched off as off, even if it is running again at the end."""

from __future__ import annotations

import pytest

from hasim.session import Session
from hasim.views.animation import ClusterAnimation
from tests.views.animation.helpers import animate, check_invariants, run_and_settle

SWITCH = 'crm configure primitive switch stonith:fence_apc params ip=192.168.0.250 pcmk_host_map="node1:1;node2:2"'
PERMITTED = "crm configure property stonith-enabled=true no-quorum-policy=stop"
CUT = ({"fault": "cut", "between": ["node1", "node2"]}, {"settle": True})


def fencing() -> Session:
    """The tutorial with a power switch that may fence."""
    session = Session("tutorial")
    for line in (SWITCH, PERMITTED):
        animate(session, *run_and_settle(line))
    return session


def states(found: ClusterAnimation, node: str) -> list[str]:
    """The state of a node in each frame."""
    return [each.display_state for frame in found.frames for each in frame.view.nodes if each.name == node]


@pytest.mark.parametrize(
    ("lang", "off", "up"),
    [("en", "encing switched node2 off", "node2 started again"), ("ja", "node2 の電源が切られ", "node2 が再び起動し")],
)
def test_a_fenced_node_is_off_before_it_is_up_again_and_alone(lang: str, off: str, up: str) -> None:
    session = fencing()
    found = animate(session, *CUT, lang=lang)
    check_invariants(found, session, lang)
    assert states(found, "node2")[-2:] == ["booting", "online"]
    assert off in found.frames[-2].text
    assert up in found.frames[-1].text
    assert found.summary.index(off) < found.summary.index(up)


def test_a_fenced_node_that_meets_the_others_joins_them_and_has_no_other_line() -> None:
    session = fencing()
    found = animate(session, *run_and_settle("crm -F node fence node2"))
    assert states(found, "node2")[-2:] == ["booting", "online"]
    assert [frame.text.partition("later: ")[2] for frame in found.frames[-2:]] == [
        "Fencing switched node2 off.",
        "node2 joined the cluster.",
    ]


def test_a_fenced_node_whose_cluster_software_stays_off_is_up_again() -> None:
    session = fencing()
    animate(session, *run_and_settle("systemctl disable corosync pacemaker", "node2"))
    found = animate(session, *CUT)
    check_invariants(found, session, "en")
    assert states(found, "node2")[-2:] == ["booting", "stopped"]
    assert "node2 started again." in found.frames[-1].text


def test_a_film_that_ends_while_the_machine_is_off_says_no_more() -> None:
    session = fencing()
    found = animate(session, CUT[0], {"wait": 6})
    assert states(found, "node2")[-1] == "booting"
    assert "started again" not in found.summary

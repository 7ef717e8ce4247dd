"""Tests that an animation shows a fenced node as off, even if it has rebooted by the end."""

from functools import cache

import pytest

from hasim.session import Session
from hasim.views.animation import ClusterAnimation
from tests.views.animation.helpers import animate, check_invariants, run_and_settle

pytestmark = pytest.mark.slow

SWITCH = 'crm configure primitive switch stonith:fence_apc params ip=192.168.0.250 pcmk_host_map="node1:1;node2:2"'
ENABLE_FENCING = "crm configure property stonith-enabled=true no-quorum-policy=stop"
CUT = ({"fault": "cut", "between": ["node1", "node2"]}, {"settle": True})


def create_session() -> Session:
    """Return the tutorial with a power switch and fencing enabled."""
    return _build_origin().fork()


@cache
def _build_origin() -> Session:
    session = Session("tutorial")
    for line in (SWITCH, ENABLE_FENCING):
        animate(session, *run_and_settle(line))
    return session


def list_states(animation: ClusterAnimation, node: str) -> list[str]:
    """Return the state of a node in each frame."""
    return [item.display_state for frame in animation.frames for item in frame.view.nodes if item.name == node]


@pytest.mark.parametrize(
    ("lang", "off", "up"),
    [("en", "node2 was fenced", "node2 rebooted"), ("ja", "node2 がフェンシングされ", "node2 が再起動し")],
)
def test_captions_report_power_off_then_rejoin_of_fenced_node(lang: str, off: str, up: str) -> None:
    session = create_session()
    animation = animate(session, *CUT, lang=lang)
    check_invariants(animation, session, lang)
    assert list_states(animation, "node2")[-2:] == ["booting", "online"]
    assert off in animation.frames[-2].text
    assert up in animation.frames[-1].text
    assert up not in animation.summary[: animation.summary.index(off)]  # The reason may displace the reboot.


def test_captions_report_manual_fencing_then_rejoin() -> None:
    session = create_session()
    animation = animate(session, *run_and_settle("crm -F node fence node2"))
    assert list_states(animation, "node2")[-2:] == ["booting", "online"]
    assert [frame.text.partition("later: ")[2] for frame in animation.frames[-2:]] == [
        "node2 was fenced.",
        "node2 joined the cluster.",
    ]


def test_caption_reports_reboot_if_cluster_services_are_disabled() -> None:
    session = create_session()
    animate(session, *run_and_settle("systemctl disable corosync pacemaker", "node2"))
    animation = animate(session, *CUT)
    check_invariants(animation, session, "en")
    assert list_states(animation, "node2")[-2:] == ["booting", "stopped"]
    assert "node2 rebooted." in animation.frames[-1].text


def test_no_restart_is_reported_while_node_is_off() -> None:
    session = create_session()
    animation = animate(session, CUT[0], {"wait": 6})
    assert list_states(animation, "node2")[-1] == "booting"
    assert "rebooted" not in animation.summary


def test_node_that_fences_itself_is_not_described_as_shut_down() -> None:
    summary = animate(create_session(), *run_and_settle("stonith_admin --reboot node1")).summary
    assert summary.startswith("node1 was fenced")

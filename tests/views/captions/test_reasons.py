"""Tests that a headline names the deciding reason, in every language and within two lines."""

from collections.abc import Sequence

import pytest

from hasim.i18n import LANGUAGES, format_list, translate
from hasim.i18n.display import measure_width
from hasim.session import Session
from hasim.views.animation import build_headline
from hasim.views.animation.frames import build_first_frame
from hasim.views.captions import headline
from hasim.views.captions.sentences import MAX_WIDTH
from tests.support.input_strategies import Data
from tests.support.lesson_cards import list_cards
from tests.views.animation.helpers import animate, run_and_settle
from tests.views.animation.test_fencing import CUT, create_session

pytestmark = pytest.mark.slow

UNPLUG = ({"fault": "unplug", "node": "node3"}, {"settle": True})
PLUG = ({"fault": "plug", "node": "node3"}, {"settle": True})


def check_reason(
    session: Session, inputs: tuple[Data, ...], key: str, nodes: Sequence[str] = (), **fields: object
) -> str:
    """Assert that the headline of some inputs gives a reason in every language, and return the English one."""
    before, start = session.world, len(session.history)
    summary = animate(session, *inputs).summary
    for lang in LANGUAGES:
        text = build_headline(before, session.history[start:], lang)
        names = {"nodes": format_list(nodes, lang), "count": len(nodes)} if nodes else {}
        assert translate(f"brief.{key}", lang, **fields, **names).lower() in text.lower()
        assert measure_width(text) <= MAX_WIDTH
    return summary


def create_three_nodes(policy: str = "stop") -> Session:
    """Return a cluster without fencing in which db prefers node3."""
    configure = f"property stonith-enabled=false no-quorum-policy={policy}\n"
    configure += "primitive db ocf:pacemaker:Dummy\nlocation home db 100: node3"
    return Session("two-servers", nodes=["node1", "node2", "node3"], configure=configure)


@pytest.mark.parametrize("host", ["node1", "node2"])
@pytest.mark.parametrize(("delay", "key"), [("0", "fenced.race.no_delay"), ("node1:5;node2:0", "fenced.delayed")])
def test_fence_race_names_what_decided_it(host: str, delay: str, key: str) -> None:
    session = create_session()
    animate(session, *run_and_settle(f"crm resource param switch set pcmk_delay_base '{delay}'"))
    animate(session, *run_and_settle(f"crm resource move web {host}"))
    assert "was fenced" in check_reason(session, CUT, key)


def test_fencing_without_a_rival_is_no_race() -> None:
    summary = animate(create_session(), {"fault": "power-off", "node": "node1"}, {"settle": True}).summary
    assert "failed over" in summary
    assert "race" not in summary


def test_takeover_after_a_partition_gives_the_votes() -> None:
    check_reason(create_three_nodes(), UNPLUG, "votes.majority", nodes=["node1", "node2"], total=2, expected=3)


def test_split_brain_names_the_policy() -> None:
    check_reason(create_three_nodes("ignore"), UNPLUG, "votes.ignore")


def test_failback_names_the_preference() -> None:
    session = create_three_nodes()
    animate(session, *UNPLUG)
    check_reason(session, PLUG, "preferred", resource="db", host="node3")


def test_requested_fencing_leads_to_a_failover() -> None:
    summary = animate(create_session(), *run_and_settle("crm -F node fence node1", "node2")).summary
    assert "vip and httpd failed over to node2" in summary


def test_lost_quorum_device_is_named() -> None:
    (card,) = (each for each in list_cards("07-quorum") if each.name.endswith("/device-cut"))
    host = card.session.world.stacks["node1"].corosync.conf.device.host  # type: ignore[union-attr]
    summary = animate(card.session, {"fault": "host-down", "host": host}, {"settle": True}).summary
    assert summary.startswith(f"The quorum device {host} went down")


def test_first_frame_does_not_wait_for_the_reason(monkeypatch: pytest.MonkeyPatch) -> None:
    session = create_session()
    before, start = session.world, len(session.history)
    animate(session, *CUT)
    monkeypatch.delattr(headline, "find_reason")
    monkeypatch.delattr(headline, "find_obstacle")
    assert build_first_frame(before, session.history[start:], "en").text


@pytest.mark.parametrize(
    ("away", "back"),
    [
        (run_and_settle("pkill -9 httpd") * 3, run_and_settle("crm resource cleanup httpd node1")),
        (run_and_settle("crm resource move web node2 force"), run_and_settle("crm resource clear web")),
        (run_and_settle("crm node standby node1"), run_and_settle("crm node online node1")),
        (run_and_settle("crm cluster stop"), run_and_settle("crm cluster start")),
    ],
)
def test_missing_failback_names_the_stickiness_of_the_group(away: tuple[Data, ...], back: tuple[Data, ...]) -> None:
    session = Session("tutorial")
    animate(session, *away)
    check_reason(session, back, "sticky", resource="web", host="node2")


@pytest.mark.parametrize("fault", [{"fault": "power-off", "node": "node1"}, {"at": "node1", "run": "pkill -9 httpd"}])
def test_no_recovery_is_promised_in_maintenance_mode(fault: Data) -> None:
    session = create_session()
    animate(session, *run_and_settle("crm configure property maintenance-mode=true"))
    assert "stay" in check_reason(session, (fault, {"settle": True}), "maintenance-mode")

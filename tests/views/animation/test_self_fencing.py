"""Tests that an animation explains why a node reset itself."""

import pytest

from tests.support.sbd import create_sbd_cluster
from tests.views.animation.helpers import animate, check_invariants, run_and_settle

pytestmark = pytest.mark.slow


@pytest.mark.parametrize(
    ("lang", "words"),
    [("en", "reset by the watchdog after losing quorum"), ("ja", "クォーラムを失ってセルフフェンシングし")],
)
def test_summary_explains_reset_after_quorum_loss(lang: str, words: str) -> None:
    session = create_sbd_cluster(3, properties="stonith-watchdog-timeout=10")
    animation = animate(session, {"fault": "unplug", "node": "node3"}, {"settle": True}, lang=lang)
    assert words in animation.summary
    check_invariants(animation, session, lang)


def test_summary_explains_reset_after_sbd_message() -> None:
    session = create_sbd_cluster(2, "/dev/sde", properties="stonith-enabled=false")
    animation = animate(session, *run_and_settle("sbd -d /dev/sde message node2 reset"))
    assert "node2 self-fenced after an SBD message" in animation.summary

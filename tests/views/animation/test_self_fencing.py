"""A film says why a machine has reset itself."""

from __future__ import annotations

import pytest

from tests.support.sbd import cluster
from tests.views.animation.helpers import animate, check_invariants, run_and_settle


@pytest.mark.parametrize(("lang", "words"), [("en", "node3 lost quorum"), ("ja", "node3 がクォーラムを失い")])
def test_lost_quorum_is_told_as_the_reason_of_a_reset(lang: str, words: str) -> None:
    session = cluster(3, properties="stonith-watchdog-timeout=10")
    found = animate(session, {"fault": "unplug", "node": "node3"}, {"settle": True}, lang=lang)
    assert words in found.summary
    check_invariants(found, session, lang)


def test_a_message_on_a_disk_is_told() -> None:
    session = cluster(2, "/dev/sde", properties="stonith-enabled=false")
    found = animate(session, *run_and_settle("sbd -d /dev/sde message node2 reset"))
    assert "obeyed the message on the SBD disk" in found.summary

"""A film says why a machine has reset itself."""

from __future__ import annotations

import pytest

from tests.support.sbd import cluster
from tests.views.animation.helpers import check, made, typed


@pytest.mark.parametrize(("lang", "words"), [("en", "node3 lost quorum"), ("ja", "node3 がクォーラムを失い")])
def test_lost_quorum_is_told_as_the_reason_of_a_reset(lang: str, words: str) -> None:
    session = cluster(3, properties="stonith-watchdog-timeout=10")
    found = made(session, {"fault": "unplug", "node": "node3"}, {"settle": True}, lang=lang)
    assert words in found.sentence
    check(found, session, lang)


def test_a_message_on_a_disk_is_told() -> None:
    session = cluster(2, "/dev/sde", properties="stonith-enabled=false")
    found = made(session, *typed("sbd -d /dev/sde message node2 reset"))
    assert "obeyed the message on the SBD disk" in found.sentence

"""Tests for the detection of fence races."""

from __future__ import annotations

import pytest

from hasim import Session
from hasim.analysis.fence_race import find_fence_race

CLUSTER = "node 1: a\nnode 2: b\nprimitive app Dummy op monitor interval=10\n"
SWITCH = "primitive f stonith:fence_apc params ip=10.0.0.9"
BOARDS = (
    "primitive fa stonith:fence_ipmilan params pcmk_host_list=a {}\n"
    "primitive fb stonith:fence_ipmilan params pcmk_host_list=b {}\n"
)
PRIORITY_DELAY = f"{SWITCH}\nproperty priority-fencing-delay=15s\n"


@pytest.mark.parametrize(
    "text",
    [
        SWITCH,
        f"{SWITCH} pcmk_delay_base=10s",
        f"{SWITCH} pcmk_delay_base=10s pcmk_delay_max=10s",
        BOARDS.format("delay=15", "pcmk_delay_base=15"),
        PRIORITY_DELAY,
        "primitive f stonith:external/sbd",
        f"{SWITCH}\nprimitive k stonith:fence_kdump params pcmk_delay_max=20\nfencing_topology k f",
        f"node 3: c\n{SWITCH}\nproperty no-quorum-policy=ignore",
    ],
)
def test_equal_delays_race(text: str) -> None:
    assert find_fence_race(Session.from_config(CLUSTER + text).world) == ("a", "b")


@pytest.mark.parametrize(
    "text",
    [
        f"{SWITCH} pcmk_delay_max=15",
        f'{SWITCH} pcmk_delay_base="a:5s"',
        BOARDS.format("delay=15", ""),
        f"{PRIORITY_DELAY}primitive db Dummy meta priority=1",
        f"{SWITCH} pcmk_host_list=a",
        f"{SWITCH}\nproperty stonith-enabled=false",
        f"node 3: c\n{SWITCH}",
        "primitive f stonith:fence_scsi meta provides=unfencing",
        "primitive f stonith:meatware",
    ],
)
def test_no_race(text: str) -> None:
    assert find_fence_race(Session.from_config(CLUSTER + text).world) is None


def test_quorum_device_prevents_the_race() -> None:
    script = "pcs quorum device add model net host=q algorithm=ffsplit\npcs stonith create f fence_gce\n"
    assert find_fence_race(Session.from_config(script).world) is None
    assert find_fence_race(Session.from_config(script.partition("\n")[2]).world) is not None

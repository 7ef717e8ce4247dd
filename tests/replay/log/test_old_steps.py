"""Packing the old steps of a long session must not change what they contain."""

import pytest

from hasim import Session
from hasim.replay.log import old_steps
from hasim.simulator.linux.packed_mapping import PackedMapping

LINES = ("echo 1 > /root/a", "echo 2 > /root/b", "rm /root/a", "echo 3 > /root/a", "hostname", "rm /etc/hosts")


def play() -> Session:
    session = Session("bare")
    for line in LINES * 2:
        session.run("node1", line)
    return session


def list_files(session: Session) -> list[list[tuple[str, object]]]:
    return [list(step.world.machines["node1"].files.entries.items()) for step in session.history]


def test_packed_steps_keep_their_files_and_can_be_continued(monkeypatch: pytest.MonkeyPatch) -> None:
    plain = play()
    monkeypatch.setattr(old_steps, "RECENT_STEPS", 2)
    packed = play()
    assert list_files(packed) == list_files(plain)

    packed.replay.seek(2)
    assert isinstance(packed.world.machines["node1"].files.entries, PackedMapping)
    assert packed.run("node1", "echo 4 >> /root/b; cat /root/a /root/b").stdout == "1\n2\n4\n"


def test_packed_mapping_shares_unchanged_chunks() -> None:
    items = {str(number): object() for number in range(320)}
    first = PackedMapping(items, None)
    changed = {**items, "5": object()}
    second = PackedMapping(changed, first)
    assert list(second.items()) == list(changed.items())
    assert [new is old for new, old in zip(second._values, first._values, strict=True)] == [False] + [True] * 9

"""Whatever program fills a disk, it cannot exceed the limit."""

from functools import cache

import pytest

from hasim import Session

pytestmark = pytest.mark.slow


@cache
def fill_disks() -> Session:
    session = Session("two-servers")
    session.write("node1", "/root/d/big", "x" * 7_000_000)
    session.run("node1", "for i in 1 2 3 4 5 6; do cp d/big f$i; done; for f in d/big f?; do scp $f node2:; done")
    return session


def measure(session: Session) -> int:
    return max(
        sum(len(entry.content) for entry in each.files.entries.values()) for each in session.world.machines.values()
    )


@pytest.mark.parametrize(
    "line",
    [
        "cp f1 new",
        "cp -r d new",
        "install f1 new",
        "ln f1 new",
        "scp f1 node2:new",
        "scp node2:f1 new",
        "dd if=f1 of=new",
        "cat f1 >> f2",
        "sed -i.bak s/y/z/ f1",
        "tar cf new d",
    ],
)
def test_program_fails_on_a_full_disk(line):
    session = fill_disks().fork()
    result = session.run("node1", line)
    assert result.exit != 0
    assert "No space left on device" in result.stderr
    assert measure(session) <= 50_000_000


def test_editor_fails_on_a_full_disk():
    assert "No space left on device" in fill_disks().fork().write("node1", "/root/new", "x" * 2_000_000).stderr


@pytest.mark.parametrize("line", ["cp f1 f2", "cat f1 > f2", "mv f1 new", "rm f2; cp f1 new"])
def test_change_that_needs_no_more_space_succeeds(line):
    assert fill_disks().fork().run("node1", line).exit == 0

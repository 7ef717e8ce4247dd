"""The journal of earlier boots, and `last`."""

import re
import subprocess
from datetime import UTC, datetime
from functools import cache
from pathlib import Path

import pytest

from hasim import Session
from hasim.replay.sandbox import Sandbox


@cache
def create_session() -> Session:
    """Return a server that has crashed, rebooted in an orderly way, and crashed again."""
    session = Session("bare", dialect="2.1", timezone="UTC")
    for number, line in enumerate(("reboot -f", "reboot", "echo b > /proc/sysrq-trigger"), 1):
        session.run("node1", f"logger -t app boot {number}; logger -t other noise; {line}")
        session.wait(100_000 if number == 1 else 100)
    session.run("node1", "logger -t app boot 4")
    return session


def run(line: str) -> str:
    result = Sandbox(create_session().world).run("node1", line)
    return result.stdout + result.stderr


@pytest.mark.parametrize(
    ("options", "boots"),
    [
        *(("-b", "4"), ("-b 0", "4"), ("-b -1", "3"), ("-b-2", "2"), ("--boot=-3", "1"), ("--boot -1", "3")),
        *(("-xeb -1", "3"), ("-b 1", "1"), ("-b 4", "4"), ("-b all", "1234"), ("-b -1 -n 1", "3"), ("-r", "4321")),
        *(("-b -1 --since -10s", ""), ("-b $(journalctl -q --list-boots | awk '$1 == -2 {print $2}')", "2")),
    ],
)
def test_boot_is_selected_and_filtered(options: str, boots: str) -> None:
    output = run(f"journalctl {options} -t app")
    assert "".join(re.findall(r"app: boot (\d)", output)) == boots
    assert output.count("-- Boot ") == max(len(boots) - 1, 0)
    assert "noise" not in output


@pytest.mark.parametrize(("value", "shown"), [("-4", "-4"), ("5", "+5")])
def test_missing_boot_is_an_error(value: str, shown: str) -> None:
    expected = f"Data from the specified boot ({shown}) is not available: No such boot ID in journal\n1\n"
    assert run(f"journalctl -b {value} 2>&1; echo $?") == expected


def test_boots_are_listed_with_their_offsets() -> None:
    header, *rows = run("journalctl --list-boots").splitlines()
    assert header == "IDX BOOT ID                          FIRST ENTRY                 LAST ENTRY"
    assert [row[:3] for row in rows] == [" -3", " -2", " -1", "  0"]


def test_only_an_orderly_shutdown_leaves_a_record() -> None:
    users = [line.split()[0] for line in run("last -x reboot shutdown").splitlines()[:-2]]
    assert users == ["reboot", "reboot", "shutdown", "reboot", "reboot"]
    assert ["Shutting down." in run(f"journalctl -b {number} -n 1") for number in (1, 2, 3)] == [False, True, False]


@pytest.mark.differential
@pytest.mark.parametrize("options", ["", "reboot", "shutdown", "-x", "-xF", "-x -3", "-x -n 3 shutdown reboot"])
def test_last_matches_the_real_program(options: str, tmp_path: Path) -> None:
    world, kernel, text = create_session().world, run("uname -r").strip(), ""
    for boot in world.machines["node1"].boots:
        records = (2, 0, "reboot", boot.time), (1, 51, "runlevel", boot.time), (1, 0, "shutdown", boot.shutdown)
        for kind, pid, user, time in records:
            if time is not None:
                date = f"{datetime.fromtimestamp(world.start + time // 1000, UTC):%FT%T},000000+00:00"
                text += f"[{kind}] [{pid:05}] [~~  ] [{user}] [~] [{kernel}] [0.0.0.0] [{date}]\n"
    script = f"utmpdump -r > wtmp; TZ=UTC LC_ALL=C last -f wtmp {options}"
    real = subprocess.run(script, shell=True, input=text, text=True, capture_output=True, cwd=tmp_path, check=True)
    assert run(f"last {options}") == real.stdout

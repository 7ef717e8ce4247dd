"""Tests that public tutorials can be followed from bare servers. See `tests.support.guides` for the format."""

from itertools import groupby
from pathlib import Path

import pytest

from hasim import Session
from hasim.replay.log.admin_node import read_resources
from tests.support.guides import GUIDES, GuideError, parse_guide, play_guide, read_guide
from tests.support.snapshots import Snapshots

PATHS = sorted(GUIDES.glob("*.txt"))


@pytest.mark.parametrize("path", PATHS, ids=lambda path: path.stem)
def test_guide_names_source_and_starts_from_bare_servers(path: Path) -> None:
    guide = read_guide(path)
    assert guide.title
    assert guide.source
    assert guide.arguments["scenario"] == "bare"
    assert guide.arguments["os"]


@pytest.mark.slow
@pytest.mark.parametrize("path", PATHS, ids=lambda path: path.stem)
def test_guide_runs_and_matches_snapshot(path: Path, snapshots: Snapshots) -> None:
    session = play_guide(read_guide(path))
    snapshots.check(f"guides/{path.stem}", format_transcript(session))
    if path.stem.startswith("nfs"):
        check_kill_stops_every_resource(session)


def format_transcript(session: Session) -> str:
    """Return a transcript of the commands that printed output or failed. Nodes with the same result share an entry."""
    steps = [(step.input.to_json(), step.result) for step in session.history]
    runs = [(entry, result) for entry, result in steps if result.stdout or result.stderr or result.exit]
    text = ""
    for (command, result), group in groupby(runs, key=lambda run: (run[0]["run"], run[1])):
        nodes = ",".join(entry["at"] for entry, _ in group)
        text += f"{nodes}$ {command}\n{result.stdout}{result.stderr}".removesuffix("\n") + "\n"
        text += f"[exit status {result.exit}]\n" if result.exit else ""
    return text


def check_kill_stops_every_resource(session: Session) -> None:
    resources = read_resources(session.world)
    running = [name for name, nodes in session.running().items() if nodes]
    names = [name for name in running if not next(resources[name].leaves()).is_fence_device]
    assert len(names) >= 5
    for name in names:
        trial = session.fork()
        trial.kill(name, settle=False)
        assert trial.running()[name] == [], name


@pytest.mark.parametrize(
    "steps",
    [
        "node1$ false",
        "node1?$ true",
        "node1?$ no-such-program",
        "node1?$ lsblk -J",
        "node1?$ (exit 3)",
        "node1$ lsblk -J; true",
        "all$ hostname\n= node1",
        "all$ hostname\n! node2",
        "= no command",
        "runs nothing",
        "node1# true",
    ],
)
def test_player_reports_unexpected_result(steps: str) -> None:
    with pytest.raises(GuideError, match=f"line {steps.count(chr(10)) + 2}:"):
        play_guide(parse_guide(f"head: scenario=bare\n{steps}"))


def test_player_accepts_expected_results() -> None:
    play_guide(parse_guide("head: scenario=bare\nall$ cat <<END\n> a   b\n> END\n= a b\n! c\nnode2?$ false"))

"""The user's pauses are the same in both runs of a comparison."""

import warnings
from contextlib import suppress
from random import Random

import pytest

from hasim import Session
from hasim.lab.model.controller import BoardController
from hasim.session import VerbError
from tests.support import generate_seeds

MONITOR_SECONDS = 10
IRRELEVANT_CHANGES = [
    {"fencing": True},
    {"resource": "ping", "monitor_interval": 120},
    {"resource": "ping", "monitor_interval": 3},
    {"command": "crm configure primitive backup Dummy op monitor interval=300s"},
]
"""Changes that decide nothing about the website, as long as no node is lost."""
COMMANDS = {
    "kill": "pkill -9 httpd",
    "cleanup": "crm resource cleanup httpd",
    "stop": "crm resource stop web",
    "start": "crm resource start web",
    "look": "crm_mon -1",
}


def type_command(session: Session, node: str, line: str) -> None:
    session.run(node, line)
    session.settle()


def play_story(seed: int) -> Session:
    """Play calls, clicks, and typed commands, many of them while the website waits for the user."""
    random = Random(seed)
    session = Session("tutorial")
    session.configure(migration_threshold=random.choice([1, 1, 2]))
    controller = BoardController(session, "en")
    controller.has_quick_clicks = random.random() < 0.5
    verbs = random.choices([*COMMANDS, "wait"], weights=[6, 2, 2, 2, 3, 1], k=random.randint(4, 9))
    for verb in verbs:
        way = random.choice(["call", "click", "type"])
        target = "web" if verb in ("stop", "start") else "httpd"
        with suppress(VerbError), warnings.catch_warnings(action="ignore", category=UserWarning):
            if verb == "wait":
                session.wait(random.randint(1, 90))
            elif way == "type" or verb == "look":
                type_command(session, (session.running()["httpd"] or session.nodes)[0], COMMANDS[verb])
            elif way == "click" and verb == "kill":
                controller.kill(target)
            elif way == "click":
                controller.perform(verb, target)
            else:
                getattr(session, verb)(target)
    return session


@pytest.mark.slow
@pytest.mark.exhaustive(sample=4)
@pytest.mark.parametrize("seed", generate_seeds(200))
def test_change_that_decides_nothing_only_shifts_the_monitor(seed: int, caplog: pytest.LogCaptureFixture) -> None:
    session = play_story(seed)
    assert not caplog.records  # The Board logs the errors of clicks.
    alternative = session.what_if(**IRRELEVANT_CHANGES[seed % len(IRRELEVANT_CHANGES)]).alternative
    before, after = session.downtime("web"), alternative.downtime("web")
    assert len(before) == len(after)
    assert after["seconds"].tolist() == pytest.approx(before["seconds"].tolist(), abs=MONITOR_SECONDS)


@pytest.mark.parametrize("change", IRRELEVANT_CHANGES[:2])
def test_reading_the_status_takes_as_long_in_both_runs(change: dict[str, object]) -> None:
    session = Session("tutorial")
    for line in (COMMANDS["stop"], COMMANDS["look"], COMMANDS["look"], COMMANDS["start"]):
        type_command(session, "node1", line)
    alternative = session.what_if(**change).alternative
    expected = session.downtime("web")["seconds"].tolist()
    assert alternative.downtime("web")["seconds"].tolist() == pytest.approx(expected, abs=3)


def test_slower_monitor_still_finds_the_failure_before_the_next_command() -> None:
    session = Session("tutorial")
    for _ in range(2):
        type_command(session, "node1", COMMANDS["kill"])
    comparison = session.what_if("httpd", monitor_interval=120)
    assert not comparison.notes
    assert comparison.alternative.fail_count("httpd", "node1") == 2

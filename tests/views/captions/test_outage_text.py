"""Tests for the description of an ongoing outage and its cause."""

import pytest

from hasim.i18n import translate
from hasim.session import Session
from hasim.views.cluster_builder import build_cluster_view
from hasim.views.diagram.serialize import describe_outage
from tests.support.untranslated_text import find_english

KILLS = [("node1", "pkill -9 httpd")] * 3 + [("node2", "pkill -9 httpd")] * 3


def run_commands(*lines: tuple[str, str], settle: bool = True) -> Session:
    """Return a tutorial session after running the given commands."""
    session = Session("tutorial")
    for node, line in lines:
        session.run(node, line)
        if settle:
            session.settle()
    return session


@pytest.mark.slow
@pytest.mark.parametrize(
    ("lines", "expected"),
    [
        ([], ""),
        (KILLS[:3], ""),
        (KILLS, "Client connections are refused. No node is running httpd."),
        (
            [("node1", "crm resource stop web")],
            "Clients get no response. No node is running vip and httpd.",
        ),
    ],
)
def test_outage_description_states_symptom_and_cause(lines: list[tuple[str, str]], expected: str) -> None:
    session = run_commands(*lines)
    assert describe_outage(build_cluster_view(session.world), "en") == expected
    japanese = describe_outage(build_cluster_view(session.world), "ja")
    assert bool(japanese) == bool(expected)
    assert find_english(japanese) == []


def test_undetected_failure_is_described() -> None:
    session = run_commands(KILLS[0], settle=False)
    assert describe_outage(build_cluster_view(session.world), "en") == translate(
        "caption.availability.connection refused", "en"
    )


@pytest.mark.slow
def test_outage_description_names_obstacle() -> None:
    session = run_commands(*KILLS)
    assert "threshold" in describe_outage(build_cluster_view(session), "en", session.world)

"""Conditions on the order and the method of an answer, which read the simulator's record."""

import pytest

from hasim import Session
from hasim.course.goals.conditions import ConditionChecker

LOCATION = "location p web 150: node2"
LIVE = f"crm configure {LOCATION}"
COPY = f"cibadmin -Q > t.xml; CIB_file=t.xml {LIVE}"
SIMULATE = "crm_simulate -R -x t.xml"


def is_met(condition, *inputs):
    """Apply command lines, lists of lines for the crm prompt, and session inputs. Then evaluate the condition."""
    session = Session("tutorial")
    for data in inputs:
        if isinstance(data, list):
            data = {"run": "crm", "typed": [*data, "quit"]}
        session.apply({"at": "node1", **({"run": data} if isinstance(data, str) else data)})
        session.settle()
    return ConditionChecker(session, "en").evaluate(condition).met


@pytest.mark.parametrize(
    ("lines", "expected"),
    [
        (["resource", "move web node2"], True),
        (["resource", "move web node2", "stop nosuch"], True),
        (["resource", "move nosuch node2"], False),
        (["node", "resource move web node2"], False),
    ],
)
def test_command_at_the_prompt_counts_by_its_own_level_and_status(lines, expected):
    assert is_met({"ran": {"command": "crm resource move"}}, lines) is expected


@pytest.mark.parametrize(
    "check",
    [
        {"name": "simulated-location", "resource": "web", "on": "node2", "score": 150},
        {"name": "simulated-after", "pattern": r"^(?=.*node2).*\b150\b"},
    ],
    ids=lambda check: check["name"],
)
@pytest.mark.parametrize(
    ("inputs", "expected"),
    [
        ([COPY, SIMULATE, LIVE], True),
        ([f"{COPY}; {SIMULATE} > /dev/null; {LIVE}"], True),
        ([["configure", LOCATION, "simulate", "commit"]], True),
        ([["cib new t", f"configure {LOCATION}", "configure simulate"]], True),
        ([["configure", LOCATION, "commit", "simulate"]], False),
        ([LIVE, "cibadmin -Q > t.xml", SIMULATE], False),
        ([COPY, LIVE, SIMULATE], False),
        ([COPY, "crm_simulate -R -L"], False),
        (["cibadmin -Q > t.xml; echo node2 150", SIMULATE], False),
    ],
)
def test_dry_run_has_the_change_before_the_live_cluster_does(check, inputs, expected):
    assert is_met({"check": check}, *inputs) is expected


@pytest.mark.parametrize(
    ("line", "expected"),
    [
        ("systemctl enable pacemaker; reboot", True),
        ("systemctl disable pacemaker; reboot", False),
    ],
)
def test_node_started_by_hand_did_not_start_at_boot(line, expected):
    inputs = [{"at": "node2", "run": run} for run in (line, "systemctl enable --now pacemaker")]
    assert is_met({"check": {"name": "started-at-boot", "node": "node2"}}, *inputs) is expected

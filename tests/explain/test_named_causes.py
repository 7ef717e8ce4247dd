"""Explanations name the setting that the configuration has, and offer what works."""

import pytest

from hasim import Cluster, Session
from hasim.core.scheduler import schedule
from hasim.core.scheduler.actions.fencing import get_priority_fencing_delay
from hasim.explain.mistakes.checks import find_config_errors
from hasim.importers import ConfigImportError, parse_config

pytestmark = pytest.mark.slow

APP = "property stonith-enabled=false\nprimitive app ocf:pacemaker:Dummy op monitor interval=10\n"
OTHER = "primitive db ocf:pacemaker:Stateful op monitor interval=10\n"


def describe_mistakes(session: Session) -> str:
    return " ".join(error.describe("en") for error in find_config_errors(schedule(session.cib(), 0)))


@pytest.mark.parametrize(
    ("order", "advice"),
    [
        ("dbs:promote app", "app:start"),
        ("dbs:demote app", "app:stop"),
        ("dbs:promote app:promote", "then-action=promote"),
    ],
)
def test_advice_for_an_action_that_a_resource_lacks(order, advice):
    text = f"{APP}{OTHER}clone dbs db meta promotable=true\norder o Mandatory: {order}"
    assert advice in describe_mistakes(Session("two-servers", configure=text))


@pytest.mark.parametrize(("dialect", "seconds"), [("1.1", 0), ("2.1", 15)])
def test_1_1_has_no_priority_fencing_delay(dialect, seconds):
    session = Session("two-servers", dialect=dialect, configure=APP)
    session.run("node1", "crm_attribute --name priority-fencing-delay --update 15s")
    assert get_priority_fencing_delay(schedule(session.cib(), 0).cluster) == seconds
    assert ("has no such property" in describe_mistakes(session)) == (not seconds)


def test_lock_manager_needs_fencing():
    session = Session("two-servers", configure=APP + "primitive dlm ocf:pacemaker:controld")
    assert "because fencing was disabled" in str(session.why("dlm"))
    assert "stonith-enabled" in session.run("node2", "journalctl | grep 'controld(dlm)'").stdout


@pytest.mark.parametrize(
    "preference",
    [
        "location home app inf: node1",
        "location home app rule inf: #uname eq node1",
        f"{OTHER}location home db inf: node1\ncolocation with inf: app db",
    ],
)
def test_move_that_ties_with_a_preference_has_a_way_out(preference):
    cluster = Cluster.from_config(f"node node1\nnode node2\n{APP}{preference}")
    with pytest.warns(UserWarning, match="did not move"):
        cluster.move("app", "node2")
    assert "only ties with it" in str(cluster.why("app"))
    for change in cluster.remedies("app", "node2")[0].changes:
        cluster.run("node1", change.crm)
    cluster.settle()
    assert cluster.running()["app"] == ["node2"]
    cluster.standby("node2")
    assert cluster.running()["app"] == ["node1"]


@pytest.mark.parametrize(
    "statement", ["property stonith-enabled=false", "op_defaults timeout=20", "primitive b Dummy meta priority=1"]
)
def test_import_names_a_line_that_a_backslash_has_joined(statement):
    with pytest.raises(ConfigImportError, match=r"^commit .* backslash"):
        parse_config(f"primitive a Dummy\n{statement} \\\ncommit\n")

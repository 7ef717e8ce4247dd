"""Tests for the pgsqlms agent's promotion scores and its handling of crashed servers."""

from dataclasses import replace

import pytest

from hasim import Session
from tests.support.guides import GUIDES, play_guide, read_guide

pytestmark = pytest.mark.exhaustive


@pytest.fixture(scope="module")
def replicating() -> Session:
    """Play the guide up to its first fault. The primary is on srv1, and the cluster does not start at boot."""
    guide = read_guide(GUIDES / "postgresql-paf.txt")
    end = next(index for index, (_, step) in enumerate(guide.steps) if step.startswith("fault"))
    return play_guide(replace(guide, steps=guide.steps[:end]))


@pytest.fixture
def session(replicating: Session) -> Session:
    return replicating.fork()


def read_score(session: Session, node: str) -> str:
    return session.run("srv2", f"crm_attribute -N {node} -l forever -n master-pgsqld -G -q").stdout.strip()


def test_stopped_standby_keeps_negative_score_after_cluster_restart(session: Session) -> None:
    session.standby("srv3")
    session.wait(20)
    assert read_score(session, "srv3") == "-1000"
    session.run("srv1", "pcs cluster stop --all")
    session.run("srv2", "pcs cluster start srv2")
    session.wait(30)
    assert read_score(session, "srv3") == "-1000"


@pytest.mark.parametrize("node", ["srv1", "srv2"], ids=["primary", "standby"])
def test_crashed_server_is_recovered_in_place(session: Session, node: str) -> None:
    session.run(node, "pkill -9 postgres")
    session.wait(60)
    status = session.run("srv3", "crm_mon -1").stdout
    assert "the instance has probably crashed" in status
    assert "Promoted: [ srv1 ]" in status
    assert "Unpromoted: [ srv2 srv3 ]" in status
    assert not [record for record in session.records() if record.kind == "fenced"]


def test_crashed_primary_is_fenced_when_it_rejoins(session: Session) -> None:
    session.fault("power-off", node="srv1")
    session.wait(180)
    assert session.run("srv1", "pcs cluster start").exit == 0
    session.wait(120)
    assert session.running()["pgsqld"] == ["srv2", "srv3"]
    assert "because the stop operation of pgsqld failed on srv1 (error: Unexpected state" in session.why("pgsqld").cause

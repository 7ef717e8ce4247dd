"""Tests for the explanations and remedies of a start that failed because a constraint is missing."""

import pytest

from hasim import Session
from hasim.importers import parse_config

pytestmark = pytest.mark.slow

DATABASE = """\
node 1: db1
node 2: db2
primitive volumes LVM-activate params vgname=vg vg_access_mode=system_id op monitor interval=30s
primitive files Filesystem params device="/dev/vg/data" directory="/var/lib/pgsql" fstype=xfs op monitor interval=20s
primitive db pgsql params pgdata="/var/lib/pgsql/data" op monitor interval=30s timeout=30s
property stonith-enabled=false
"""
TOGETHER = "colocation files-with-volumes inf: files volumes\ncolocation db-with-files inf: db files\n"
ORDERED = "order volumes-first Mandatory: volumes files\norder files-first Mandatory: files db\n"


def start_cluster(text: str) -> Session:
    session = Session._from_header(parse_config(text).build_header())
    session.settle()
    return session


def is_running(session: Session, resource: str) -> bool:
    return "is running on" in session.run("db1", f"crm_resource -W -r {resource}").stdout


@pytest.mark.parametrize("tools", ["commands", "pcs"])
def test_suggested_constraints_start_database(tools: str) -> None:
    session = start_cluster(DATABASE + TOGETHER)
    for resource, other in (("files", "volumes"), ("db", "files")):
        assert not is_running(session, resource)
        explanation = session.why(resource)
        assert "missing-constraint" in {cause.key for cause in explanation.causes}
        assert other in {cause.fields.get("other") for cause in explanation.causes}
        for command in getattr(explanation.remedies[0], tools):
            assert session.run("db1", command).exit == 0, command
        session.settle()
        assert is_running(session, resource)


def test_missing_device_is_not_blamed_on_constraints() -> None:
    session = start_cluster(DATABASE + TOGETHER + ORDERED)
    assert is_running(session, "db")
    session = start_cluster(DATABASE.replace("vgname=vg ", "vgname=other ") + TOGETHER + ORDERED)
    assert "missing-constraint" not in {cause.key for cause in session.why("db").causes}


@pytest.mark.parametrize("order", ["Mandatory: db files", "Mandatory: volumes ( files db )", "Optional: files db"])
def test_conflicting_ordering_is_not_reported_as_missing(order: str) -> None:
    session = start_cluster(f"{DATABASE}{TOGETHER}order other {order}\n")
    assert "missing-constraint" not in {
        cause.key for cause in session.why("db").causes if cause.fields.get("resource") == "db"
    }

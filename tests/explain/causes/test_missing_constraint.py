"""A resource that was started without what it needs: the missing constraints are named, and they help."""

from __future__ import annotations

import pytest

from hasim import Session
from hasim.importers import parse_config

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


def up(text: str) -> Session:
    session = parse_config(text).create_session()
    session.settle()
    return session


def runs(session: Session, resource: str) -> bool:
    return "is running on" in session.run("db1", f"crm_resource -W -r {resource}").stdout


@pytest.mark.parametrize("tools", ["commands", "pcs"])
def test_what_is_offered_brings_the_database_up(tools: str) -> None:
    session = up(DATABASE + TOGETHER)
    for resource, other in (("files", "volumes"), ("db", "files")):
        assert not runs(session, resource)
        answer = session.why(resource)
        assert "alone" in {each.key for each in answer.causes}
        assert other in {each.fields.get("other") for each in answer.causes}
        for command in getattr(answer.remedies[0], tools):
            assert session.run("db1", command).exit == 0, command
        session.settle()
        assert runs(session, resource)


def test_a_device_that_is_truly_missing_is_not_blamed_on_constraints() -> None:
    session = up(DATABASE + TOGETHER + ORDERED)
    assert runs(session, "db")
    session = up(DATABASE.replace("vgname=vg ", "vgname=other ") + TOGETHER + ORDERED)
    assert "alone" not in {each.key for each in session.why("db").causes}


@pytest.mark.parametrize("order", ["Mandatory: db files", "Mandatory: volumes ( files db )", "Optional: files db"])
def test_an_order_that_says_something_else_is_not_called_missing(order: str) -> None:
    session = up(f"{DATABASE}{TOGETHER}order other {order}\n")
    assert "alone" not in {each.key for each in session.why("db").causes if each.fields.get("resource") == "db"}

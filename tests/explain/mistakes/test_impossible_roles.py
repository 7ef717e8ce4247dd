"""Tests for constraints that refer to a role that their resource cannot have."""

import pytest

from hasim.core.scheduler.unpack.cib import unpack_cluster
from hasim.explain.mistakes.roles import check_roles
from hasim.importers import parse_config

RESOURCES = """\
property stonith-enabled=false
primitive ip Dummy
primitive web Dummy
clone webs web
primitive db ocf:pacemaker:Stateful
clone dbs db meta promotable=true
tag plain ip webs
"""


@pytest.mark.parametrize(
    ("constraint", "expected"),
    [
        ("colocation c inf: ip:Promoted dbs:Promoted", [("ip", "rsc-role=Promoted")]),
        ("colocation c inf: ip webs:Promoted", [("webs", "with-rsc-role=Promoted")]),
        ("colocation c inf: ip:Unpromoted dbs", [("ip", "rsc-role=Unpromoted")]),
        ("colocation c inf: ( ip:Promoted dbs:Promoted ) webs", [("ip", "role=Promoted")]),
        ("order c Mandatory: webs:promote ip:start", [("webs", "first-action=promote")]),
        ("order c Mandatory: dbs:promote ip:demote", [("ip", "then-action=demote")]),
        ("order c Mandatory: ( dbs:promote webs:promote ) ip:start", [("webs", "action=promote")]),
        ("location c ip role=Promoted 5: node1", [("ip", "role=Promoted")]),
        ("location c webs rule role=Promoted 5: #uname eq node1", [("webs", "role=Promoted")]),
        ("location c plain role=Promoted 5: node1", [("ip", "role=Promoted"), ("webs", "role=Promoted")]),
        ("location c /^ip/ role=Promoted 5: node1", [("ip", "role=Promoted")]),
        ("rsc_ticket c site: ip:Promoted", [("ip", "rsc-role=Promoted")]),
        ("colocation c inf: ip:Started dbs:Promoted", []),
        ("order c Mandatory: dbs:promote ip:start", []),
        ("location c /./ role=Promoted 5: node1", []),
        ("rsc_ticket c site: dbs:Promoted", []),
    ],
)
def test_impossible_roles_are_detected(constraint: str, expected: list[tuple[str, str]]) -> None:
    roles = [error.fields for error in check_roles(unpack_cluster(parse_config(RESOURCES + constraint).cib, 0))]
    assert [
        (role["resource"], role["setting"].replace("Master", "Promoted").replace("Slave", "Unpromoted"))
        for role in roles
    ] == expected


def test_then_action_defaults_to_first_action() -> None:
    order = 'xml <rsc_order id="c" first="dbs" first-action="promote" then="ip"/>'
    lines = parse_config(RESOURCES + order).create_explainer().format_lines()
    assert lines[0].startswith("ip is never promoted")
    assert "then-action=promote" in lines[0]


@pytest.mark.parametrize(("option", "count"), [("", 1), ('promoted-max="1"', 0)])
def test_bundle_is_promotable_with_promoted_max(option: str, count: int) -> None:
    cib = f"""<configuration><resources><bundle id="b"><podman image="i" {option}/><network control-port="3121"/>
    <primitive id="db" class="ocf" provider="pacemaker" type="Stateful"/></bundle></resources><constraints>
    <rsc_location id="c" rsc="b" role="Promoted" node="node1" score="5"/></constraints></configuration>"""
    assert len(list(check_roles(unpack_cluster(parse_config(cib).cib, 0)))) == count


def test_root_cause_precedes_impossible_role_warning() -> None:
    text = RESOURCES + "colocation c inf: ip:Promoted dbs:Promoted\nrsc_defaults target-role=Stopped"
    first, _, second, *_ = parse_config(text).create_explainer().format_lines("ip")
    assert "target-role=Stopped" in first
    assert second.startswith("ip is never promoted")

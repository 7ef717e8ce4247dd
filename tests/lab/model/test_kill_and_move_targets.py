"""Tests for the choice of the resource and the node that the toolbar acts on."""

from random import Random

import pytest

from hasim.lab.model.kill_and_move_targets import choose_move_target, choose_resource, find_forcible_target
from hasim.replay.log.board_actions import get_resource, is_placed
from hasim.session import Session

pytestmark = pytest.mark.slow

SERVICES = [
    "primitive app Dummy",
    "primitive ip Dummy\nprimitive db Dummy\ngroup app ip db",
    "primitive db ocf:pacemaker:Stateful\nclone app db meta promotable=true",
]
OBSTACLES = [
    "true",
    "crm configure location pin app inf: {source}",
    "crm configure location never app -inf: {target}",
    "crm node standby {target}",
]


def is_on(session: Session, node: str) -> bool:
    return is_placed(get_resource(session.world, "app", "en"), node)


@pytest.mark.parametrize("seed", range(12))
def test_force_is_offered_exactly_if_only_force_works(seed: int) -> None:
    random = Random(seed)
    stickiness = random.choice(["1", "INFINITY", "INFINITY"])
    text = f"{random.choice(SERVICES)}\nproperty stonith-enabled=false\nrsc_defaults resource-stickiness={stickiness}"
    session = Session.from_config(text, nodes=["a", "b", "c"])
    source = next(node for node in session.nodes if is_on(session, node))
    target = random.choice([node for node in session.nodes if node != source])
    session.run(source, random.choice(OBSTACLES).format(source=source, target=target))
    session.settle()
    session.move("app", target, settle=False)
    session.settle()
    offered, expected = find_forcible_target(session, "app"), None
    if not is_on(session, target):
        session.move("app", target, force=True, settle=False)
        session.settle()
        expected = target if is_on(session, target) else None
    assert offered == expected


def test_failed_resource_is_chosen_before_a_running_one() -> None:
    session = Session("tutorial")
    for _ in range(6):
        session.kill("httpd")
    assert choose_resource(session, "deleted") == "httpd"


@pytest.mark.parametrize(
    "obstacle",
    [
        "primitive db Dummy\nlocation pin db rule -inf: #uname ne b\ncolocation apart -inf: web db",
        "location not-b web rule -inf: #uname eq b",
        "primitive db Dummy\nlocation not-b db -inf: b\ncolocation together inf: web db",
    ],
)
def test_move_proposes_a_node_that_the_scheduler_accepts(obstacle: str) -> None:
    configuration = f"property stonith-enabled=false\nprimitive web Dummy\nlocation home web 100: a\n{obstacle}"
    session = Session("two-servers", nodes=["a", "b", "c"], configure=configuration)
    session.settle()
    assert session.running()["web"] == ["a"]
    assert choose_move_target(session, "web") == "c"


def test_move_of_a_promotable_clone_proposes_a_node_that_can_be_promoted() -> None:
    session = Session("two-servers", nodes=["a", "b", "c"], configure="property stonith-enabled=false")
    session.add_resource("db")
    session.add_clone("dbs", "db", promotable=True)
    promoted = next(node for node, role in session.view().resources["db"].items() if role == "Promoted")
    excluded, allowed = (node for node in session.nodes if node != promoted)
    session.run("a", f"crm configure location no dbs rule role=Promoted -inf: '#uname' eq {excluded}")
    session.settle()
    assert choose_move_target(session, "dbs") == allowed

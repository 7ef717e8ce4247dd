"""Tests for session headers and the initial worlds of scenarios."""

import pytest

from hasim.core.cib import CibError, Dialect, Unsupported
from hasim.replay.scenarios import build_initial_world
from hasim.simulator.stack import find_running, read_statuses
from tests.support.clusters import servers, tutorial

OWN = """<cib validate-with="pacemaker-3.9" epoch="7" num_updates="0" admin_epoch="0"><configuration><crm_config>
<cluster_property_set id="p"><nvpair id="p-s" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
<nodes><node id="1" uname="anna"/><node id="2" uname="bert"/></nodes>
<resources><primitive id="d" class="ocf" provider="pacemaker" type="Dummy"/></resources>
<constraints><rsc_location id="l" rsc="d" node="bert" score="100"/></constraints></configuration><status/></cib>"""


@pytest.mark.slow
@pytest.mark.parametrize("dialect", list(Dialect))
def test_tutorial_starts_settled_at_given_time(dialect: Dialect) -> None:
    world = tutorial(dialect, start="2020-05-03T09:00:00+09:00", timezone="Asia/Tokyo")
    assert (world.time, world.now) == (0, 1588464000)
    assert find_running(world) == {"vip": ["node1"], "httpd": ["node1"], "ping": ["node1", "node2"]}
    assert read_statuses(world)["node1"].failcounts == {}
    assert world.records == ()


@pytest.mark.parametrize("dialect", list(Dialect))
def test_two_servers_scenario_has_no_resources_and_node1_as_dc(dialect: Dialect) -> None:
    world = servers(dialect)
    assert {name: (view.dc, view.quorate, view.resources) for name, view in read_statuses(world).items()} == {
        "node1": ("node1", True, {}),
        "node2": ("node1", True, {}),
    }
    assert all(not machine.processes.find_by_name("httpd") for machine in world.machines.values())


def test_bare_scenario_has_no_cluster() -> None:
    world = build_initial_world({"scenario": "bare", "dialect": "1.1"})
    assert (read_statuses(world), find_running(world)) == ({}, {})


@pytest.mark.slow
@pytest.mark.parametrize("count", [1, 3, 16])
def test_tutorial_supports_up_to_sixteen_nodes(count: int) -> None:
    names = [f"n{number}" for number in range(1, count + 1)]
    world = tutorial(nodes=names)
    assert list(read_statuses(world)["n1"].nodes) == sorted(names, key=lambda name: int(name[1:]))
    assert set(read_statuses(world)["n1"].nodes.values()) == {"online"}
    assert find_running(world)["vip"] == ["n1"]


def test_cib_provides_nodes_and_configuration() -> None:
    world = servers(cib=OWN)
    assert world.nodes == ("anna", "bert")
    assert read_statuses(world)["anna"].nodes == {"anna": "online", "bert": "online"}
    assert find_running(world) == {"d": ["bert"]}


def test_configure_accepts_crm_text() -> None:
    world = servers(configure="property stonith-enabled=false\nprimitive d ocf:pacemaker:Dummy\n")
    assert find_running(world) == {"d": ["node1"]}


@pytest.mark.parametrize(
    "header",
    [
        {"scenario": "nowhere"},
        {"scenario": "two-servers", "dialect": "9.9"},
        {"scenario": "two-servers", "start": "yesterday"},
        {"scenario": "two-servers", "timezone": "Mars/Olympus"},
        {"scenario": "two-servers", "nodes": []},
        {"scenario": "two-servers", "nodes": ["a", "a"]},
        {"scenario": "two-servers", "nodes": ["no way"]},
        {"scenario": "two-servers", "nodes": "node1"},
        {"scenario": "two-servers", "nodes": [f"n{number}" for number in range(17)]},
        {"scenario": "two-servers", "cib": "<cib"},
        {"scenario": "two-servers", "configure": "primitive"},
        {"scenario": "two-servers", "configure": 5},
    ],
)
def test_invalid_header_raises_one_line_error(header: dict[str, object]) -> None:
    with pytest.raises((ValueError, CibError)) as caught:
        build_initial_world(header)
    assert "\n" not in str(caught.value)


def test_unsupported_error_names_the_feature() -> None:
    many = '<meta_attributes id="m"><nvpair id="n" name="clone-max" value="101"/></meta_attributes>'
    each = '<primitive id="e" class="ocf" provider="pacemaker" type="Dummy"/>'
    with pytest.raises(Unsupported, match="instances of a clone"):
        servers(cib=OWN.replace("</resources>", f'<clone id="c">{many}{each}</clone></resources>'))

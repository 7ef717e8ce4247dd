"""Captions and comparisons lead with what the user acted on, and with a primary before its address."""

import pytest

from hasim import INFINITY, Cluster
from hasim.views.captions.claims import RESULT, Claim
from hasim.views.captions.headline import build_headline, compose_headline
from hasim.views.captions.narrative import build_narrative
from hasim.views.captions.subjects import order_results
from tests.support.input_strategies import start_session

pytestmark = pytest.mark.slow

DUMMY = "ocf:pacemaker:Dummy op monitor interval=10"
NODES = ["osaka-prod-db-01", "osaka-prod-db-02", "osaka-prod-db-03"]
START = "".join(f"node {node}\n" for node in NODES) + "property stonith-enabled=false\n"
LEDGER = ["volume_for_ledger", "files_for_ledger", "address_of_ledger", "server_of_the_ledger"]
GROUPS = f"""{START}rsc_defaults resource-stickiness=100 migration-threshold=2
{"".join(f"primitive {name} {DUMMY}\n" for name in (*LEDGER, "address_of_the_shop", "server_of_the_shop"))}
group ledger {" ".join(LEDGER)}
group shop address_of_the_shop server_of_the_shop
order ledger-first Mandatory: ledger shop
"""
PRIMARY = f"""{START}rsc_defaults resource-stickiness=100
primitive address_of_the_database IPaddr2 params ip=192.168.0.203 cidr_netmask=24 op monitor interval=10
primitive database_of_orders ocf:pacemaker:Stateful op monitor interval=10 role=Promoted op monitor interval=11
clone orders database_of_orders meta promotable=true
colocation together inf: address_of_the_database orders:Promoted
"""


def caption(cluster: Cluster, verb: str, *arguments: str, lang: str = "en") -> str:
    before, count = cluster.world, len(cluster.history)
    getattr(cluster, verb)(*arguments)
    return build_headline(before, cluster.history[count:], lang)


def find_primary(cluster: Cluster) -> str:
    return cluster.running()["address_of_the_database"][0]


@pytest.mark.parametrize(("lang", "end"), [("en", ". "), ("ja", "。")])
@pytest.mark.parametrize("name", LEDGER[1:])
def test_result_is_about_the_resource_that_was_killed(name, lang, end):
    cluster = Cluster.from_config(GROUPS)
    (node,) = cluster.running()[name]
    cause, result, *_ = caption(cluster, "kill", name, lang=lang).split(end)
    assert cause.startswith(name)
    assert node in result
    assert result.startswith(name) or lang == "ja"  # In Japanese, a count may have to do.


@pytest.mark.parametrize("lang", ["en", "ja"])
def test_result_of_the_subject_precedes_the_promotion_that_it_causes(lang):
    cluster = Cluster.from_config(PRIMARY)
    name = "address_of_the_database"
    cluster.configure(name, migration_threshold=1)
    old = find_primary(cluster)
    result = caption(cluster, "kill", name, lang=lang).split(". " if lang == "en" else "。")[1]
    assert find_primary(cluster) != old
    assert result.startswith(name)
    assert find_primary(cluster) in result


@pytest.mark.filterwarnings("ignore:.* did not move")
def test_resource_that_was_moved_precedes_one_that_then_failed_to_stop():
    session = start_session("fenced 2.1")
    slow = "slow ocf:pacemaker:Dummy params op_sleep=15 op start timeout=30s op stop timeout=10s"
    for line in (f"primitive app {DUMMY}", f"primitive {slow}", "colocation together inf: slow app"):
        session.run("node1", f"crm configure {line}")
        session.settle()
    before, count = session.world, len(session.history)
    session.move("app", next(node for node in session.nodes if node not in session.running()["app"]))
    headline = compose_headline(build_narrative(before, session.history[count:]), "en")
    assert "slow failed to stop" in headline.text
    assert headline.subjects == {"app"}
    assert "app" in headline.results[0].resources


def test_result_is_not_told_before_the_join_that_preceded_it():
    moved = Claim("moved", RESULT, ("other",), ("node1",), time=1)
    joined = Claim("joined", RESULT, nodes=("node2",), time=2)
    started = Claim("started", RESULT, ("app",), ("node2",), time=3)
    assert order_results([moved, joined, started], {"app"}) == [moved, joined, started]
    assert order_results([moved, started], {"app"}) == [started, moved]


def test_move_of_a_primary_is_told_as_a_promotion():
    cluster = Cluster.from_config(PRIMARY)
    node = next(node for node in NODES if node != find_primary(cluster))
    assert caption(cluster, "move", "orders", node).startswith(
        f"The promotion of database_of_orders on {node} was requested. database_of_orders was promoted on {node}"
    )


def test_new_primary_precedes_its_address():
    cluster = Cluster.from_config(PRIMARY)
    result = caption(cluster, "standby", find_primary(cluster)).split(". ")[1]
    assert result.startswith(f"database_of_orders was promoted on {find_primary(cluster)}")


@pytest.mark.parametrize("target", [0, 1])
def test_comparison_is_about_the_service_that_was_killed_and_moved(target):
    cluster = Cluster.from_config(GROUPS)
    name = LEDGER[-1]
    cluster.kill(name)
    cluster.kill(name)
    cluster.cleanup(name)
    cluster.move(name, [node for node in NODES if node not in cluster.running()[name]][target])
    comparison = cluster.what_if(migration_threshold=1)
    assert comparison.resource == "ledger"
    assert f"{name} moves to" in comparison.explanation


@pytest.mark.parametrize("stickiness", [100, 200])
def test_comparison_without_a_difference_is_about_the_service_that_was_moved(stickiness):
    # The move restarts the shop, which has an address and so would otherwise come first.
    address = "address_of_the_shop IPaddr2 params ip=192.168.0.204 cidr_netmask=24"
    cluster = Cluster.from_config(GROUPS.replace(f"address_of_the_shop {DUMMY}", address))
    cluster.move("ledger", next(node for node in NODES if node not in cluster.running()[LEDGER[0]]))
    assert cluster.what_if(stickiness=stickiness).resource == "ledger"


def test_comparison_is_about_the_primary_and_names_where_it_is_blocked():
    cluster = Cluster.from_config(PRIMARY)
    node = find_primary(cluster)
    cluster.kill("database_of_orders", node)
    comparison = cluster.what_if(on_fail="block")
    assert comparison.outcomes[1].startswith(f"database_of_orders is blocked on {node},")
    assert comparison.explanation.startswith("With the change, database_of_orders ")


def test_comparison_tells_the_difference_of_another_service_second():
    first, second, third = NODES
    cluster = Cluster.from_config(
        f"{START}primitive app {DUMMY}\nprimitive rival {DUMMY} meta resource-stickiness=10\n"
        f"location home app 50: {first}\nlocation spare app 20: {second}\nlocation own rival 5: {second}\n"
        "colocation apart -inf: rival app"
    )
    cluster.kill("app")
    cluster.move("app", third)
    comparison = cluster.what_if(migration_threshold=1)
    assert comparison.resource == "app"
    assert comparison.explanation.startswith(f"app ends up the same. With the change, rival ends up on {first} instead")


@pytest.mark.filterwarnings("ignore:app did not move")
@pytest.mark.parametrize(("lang", "word"), [("en", "tie"), ("ja", "同点")])
def test_move_that_ties_with_a_preference_is_called_a_tie(lang, word):
    cluster = Cluster(2)
    cluster.add_resource("app")
    cluster.add_location("app", "node1", INFINITY)
    assert word in caption(cluster, "move", "app", "node2", lang=lang)


@pytest.mark.filterwarnings("ignore:app did not move")
@pytest.mark.parametrize(("lang", "word"), [("en", "tie: vip prefers node2"), ("ja", "同点です（vip は node2")])
@pytest.mark.parametrize("is_group", [True, False], ids=["group", "colocation"])
def test_move_that_ties_with_the_move_of_a_companion_is_called_a_tie(is_group, lang, word):
    cluster = Cluster(2)
    cluster.add_resource("vip")
    cluster.add_resource("app")
    if is_group:
        cluster.add_group("web", ["vip", "app"])
    else:
        cluster.add_colocation("app", "vip")
    cluster.move("vip", "node2")
    assert word in caption(cluster, "move", "app", "node1", lang=lang)

"""Tests that an answer names what decides, and not a fact that would hold anyway."""

import random
import re

import pytest

from hasim import Cluster, Session
from hasim.lab import Board

pytestmark = pytest.mark.slow


def create_cluster(node_count: int = 2, **settings: object) -> Cluster:
    cluster = Cluster(["ash", "elm", "fir"][:node_count])
    cluster.add_resource("web")
    cluster.configure(**settings)
    return cluster


@pytest.mark.parametrize("seed", range(8))
def test_stickiness_is_called_redundant_only_if_it_is(seed: int) -> None:
    rng = random.Random(seed)
    cluster = create_cluster(rng.randint(2, 3), stickiness=200, preferred_node=rng.choice([None, "ash"]))
    if rng.random() < 0.5:
        cluster.add_resource("db")
    (first,) = cluster.running()["web"]
    cluster.standby(first)
    cluster.online(first)
    nodes = cluster.running()["web"]
    is_called_redundant = "Even without stickiness" in str(cluster.why("web"))
    cluster.configure(stickiness=0)
    assert is_called_redundant == (cluster.running()["web"] == nodes)


def test_cleared_failures_are_not_quoted() -> None:
    cluster = create_cluster(migration_threshold=1)
    cluster.kill("web")
    cluster.cleanup("web")
    summary = cluster.why("web").summary
    assert "those failures are gone" in summary
    assert "fail count 1" not in summary


@pytest.mark.exhaustive(sample=8)
@pytest.mark.parametrize("seed", range(60))
def test_failures_behind_a_move_are_said_to_be_gone_exactly_where_they_are(seed: int) -> None:
    rng = random.Random(seed)
    cluster = create_cluster(rng.randint(2, 3), stickiness=1000, migration_threshold=1)
    cluster.add_resource("db", migration_threshold=5, preferred_node=rng.choice(cluster.nodes))
    cluster.kill("db")
    failed = []
    for _ in cluster.nodes[1:]:
        failed += cluster.running()["web"]
        cluster.kill("web")
    cleaned = rng.sample(failed, rng.randint(0, len(failed)))
    for node in cleaned:
        cluster.cleanup("web", node)

    summary = cluster.why("web").summary
    claim = re.search(r"(?:threshold|failures) on ([\w ]+)(?:, but those failures)? are gone", summary)
    said_to_be_gone = claim[1].split(" and ") if claim else []
    assert sorted(said_to_be_gone) == sorted(cleaned), summary
    assert ("fail count 1" in summary) == (not cleaned), summary


def test_cleared_failures_are_attributed_to_the_group_member_that_failed() -> None:
    session = Session("tutorial")
    for _ in range(3):
        session.kill("httpd")
    session.cleanup("httpd")
    assert "httpd had reached its migration threshold on node1, but" in session.why("vip").summary


def test_failed_start_still_explains_a_move_after_a_cleanup() -> None:
    session = Session("tutorial")
    session.run("node1", "echo Nonsense >> /etc/httpd/conf/httpd.conf")
    session.kill("httpd")
    session.cleanup("httpd")
    assert "had failed to start on node1 (start-failure-is-fatal=true), but" in session.why("httpd").summary


def test_standby_on_failure_is_said_to_have_ended_where_it_has() -> None:
    cluster = create_cluster(3, on_fail="standby", stickiness=100)
    cluster.kill("web")
    cluster.kill("web")
    cluster.cleanup("web", "ash")
    assert "(on-fail=standby), but its failures on ash are gone" in cluster.why("web").summary


def test_cleanup_is_not_said_to_have_removed_a_colocation() -> None:
    cluster = create_cluster(migration_threshold=1, stickiness=0, preferred_node="ash")
    cluster.add_resource("vip")
    cluster.add_group("site", ["vip", "web"])
    cluster.kill("web")
    cluster.cleanup("web")
    assert "That removed this obstacle: web reached" in cluster.why("vip").summary


def test_failures_below_a_raised_threshold_are_not_said_to_be_gone() -> None:
    cluster = create_cluster(migration_threshold=1, stickiness=100)
    cluster.kill("web")
    cluster.configure(migration_threshold=5)
    cluster.add_location("web", "ash", 50)
    assert cluster.fail_count("web", "ash") == 1
    assert "gone" not in cluster.why("web").summary


def test_resource_without_quorum_names_the_policy() -> None:
    cluster = create_cluster(3, no_quorum_policy="freeze")
    cluster.partition(["ash"], ["elm"], ["fir"])
    assert "no-quorum-policy=freeze" in str(cluster.why("web"))


def test_winner_of_a_fence_race_names_the_fencing() -> None:
    cluster = create_cluster(fencing=True)
    cluster.partition(["ash"], ["elm"])
    assert "elm was fenced at" in str(cluster.why("web"))


def test_clone_accounts_for_every_node() -> None:
    cluster = create_cluster(3)
    cluster.add_clone("all", "web", migration_threshold=1)
    cluster.kill("web", "elm")
    cluster.standby("fir")
    text = str(cluster.why("all"))
    assert "migration threshold on elm" in text
    assert "fir was put in standby" in text


def test_promotable_clone_names_the_promoted_node() -> None:
    cluster = create_cluster()
    cluster.add_clone("all", "web", promotable=True)
    cluster.standby("ash")
    cluster.online("ash")
    assert "promoted on elm" in str(cluster.why("all"))


@pytest.mark.parametrize("obstacle", ["", "crm node standby node2"])
def test_first_remedy_completes_a_move_that_had_no_effect(obstacle: str) -> None:
    session = Session("tutorial")
    if obstacle:
        session.run("node1", obstacle)
        session.run("node1", "crm configure rsc_defaults resource-stickiness=0")
    session.run("node1", "crm resource move web node2")
    session.settle()
    assert session.running()["httpd"] == ["node1"]
    remedy = session.why("web").remedies[0]
    session.run("node1", "\n".join(remedy.commands))  # As if they were pasted.
    session.settle()
    assert session.running()["httpd"] == ["node2"]


@pytest.mark.parametrize("release", ["cleanup", "unmove"])
def test_what_if_does_not_credit_an_action_of_both_runs(release: str) -> None:
    cluster = create_cluster(preferred_node="ash", stickiness=200, migration_threshold=1)
    if release == "cleanup":
        cluster.kill("web")
    else:
        cluster.ban("web", "ash")
    getattr(cluster, release)("web")
    explanation = cluster.what_if(stickiness=0).explanation
    assert f"After “{release} web” in the original, web runs on elm: stickiness keeps web" in explanation


@pytest.mark.parametrize(
    ("before", "after", "run"), [(0, 60, "with the change"), (60, 0, "original"), (60, 600, "original")]
)
def test_what_if_names_the_run_in_which_failures_expire(before: int, after: int, run: str) -> None:
    cluster = create_cluster(migration_threshold=1, failure_timeout=before)
    cluster.kill("web")
    cluster.wait(120)
    cluster.kill("web")
    explanation = cluster.what_if(failure_timeout=after).explanation
    assert re.search(rf"{run}, web [a-z ]+ ash: the failures of web on ash.* had expired", explanation)


def test_what_if_does_not_advise_waiting_for_a_failure_that_cannot_expire() -> None:
    cluster = create_cluster(on_fail="block")
    cluster.kill("web")
    cluster.wait(200)
    explanation = cluster.what_if(failure_timeout=60).explanation
    assert "on-fail=block" in explanation
    assert "wait(" not in explanation


def test_what_if_warns_of_an_unfenced_node_only_if_one_was_lost() -> None:
    cluster = create_cluster()
    cluster.kill("web")
    assert "unfenced" not in cluster.what_if(on_fail="fence", fencing=True).explanation


@pytest.mark.parametrize("line", ["crm resource move web elm PT5M", "pcs resource ban web ash lifetime=PT5M"])
def test_end_of_a_lifetime_is_named_when_it_comes(line: str) -> None:
    cluster = create_cluster(preferred_node="ash")
    cluster.run("ash", line)
    cluster.wait(200)
    assert "ran out" not in cluster.why("web").summary
    board = Board(cluster, autosave=False)
    cluster.wait(200)
    assert cluster.running()["web"] == ["ash"]
    assert "because the time limit of the constraint cli-" in cluster.why("web").summary
    board.settle()
    assert "time limit of the constraint cli-" in board.caption


def test_ban_that_has_ended_is_not_said_to_apply() -> None:
    cluster = create_cluster(stickiness=100)
    cluster.run("ash", "pcs resource ban web ash lifetime=PT5M")
    cluster.wait(200)
    assert "bans web from ash" in cluster.why("web").summary
    cluster.wait(200)
    assert "has since run out" in cluster.why("web").summary


@pytest.mark.parametrize("link", ["add_colocation", "add_order"])
def test_chain_of_dependencies_leads_to_the_resource_with_the_problem(link: str) -> None:
    cluster = create_cluster()
    for name in ("vip", "db"):
        cluster.add_resource(name)
    cluster.add_colocation("web", "vip")
    getattr(cluster, link)(*(("vip", "db") if link == "add_colocation" else ("db", "vip")))
    cluster.stop("db")
    relation = "must run with" if link == "add_colocation" else "depends on"
    assert f"web {relation} db; db is disabled" in cluster.why("web").summary

"""Both runs of a comparison are told with the same facts, those of the whole service."""

import re
from random import Random
from typing import Any

import pytest

from hasim import Cluster, Session
from hasim.i18n.display import format_duration
from hasim.replay.editing.alternative import AlternativeBuilder
from hasim.replay.editing.observation import observe_runs
from hasim.replay.editing.setting_changes import SettingChange
from hasim.views.comparison import ComparisonWriter
from hasim.views.timeline_blocks import build_blocks
from tests.support import generate_seeds
from tests.support.stories import make_story, play

pytestmark = pytest.mark.slow

CHANGES: list[tuple[str, Any]] = [
    ("fencing", True),
    ("no_quorum_policy", "ignore"),
    ("no_quorum_policy", "stop"),
    ("migration_threshold", 1),
    ("stickiness", 0),
    ("monitor_interval", 30),
    ("node_count", 2),
]
TIME = r"(?:at least )?[\d.]+ (?:s|min|h)"
ENDING = r"running normally|down|on two nodes|blocked|not configured"
NODES = r"(?:ash|elm|fir|oak|yew)(?:(?:, and|,| and) (?:ash|elm|fir|oak|yew))*"
PATTERNS = {
    "ending": rf"ends? up ({ENDING}) instead of ({ENDING})",
    "duplicated": rf"on two nodes for ({TIME}) instead of ({TIME})",
    "unfenced_takeovers": r"(\d+) takeovers? without fencing instead of (\d+)",
    "fencings": r"(\d+) fencings? instead of (\d+)",
    "skipped": r"(\d+) actions? (?:is|are) not possible instead of (\d+)",
    "down": rf"is down for ({TIME}) instead of ({TIME})",
    "nodes": rf"ends up on ({NODES}) instead of ({NODES})",
}
MISSED_ACTION = re.compile(r"(?:With the change|Originally), “.*?(?:not possible|did not run on \w+)\. ")
RISK = " (risking data corruption)"


def read_facts(text: str) -> list[tuple[str, str, str]]:
    """Return each contrast in a text as its fact, its value with the change, and its original value."""
    text = text.replace(RISK, "")
    matches = [(fact, match) for fact, pattern in PATTERNS.items() for match in re.finditer(pattern, text)]
    assert len(matches) == text.count("instead of"), text
    return [(fact, match[1], match[2]) for fact, match in sorted(matches, key=lambda each: each[1].start())]


def play_with_partition(seed: int) -> Cluster:
    """Play a random story. Two in three go on with a partition, which may be healed."""
    random = Random(seed)
    cluster, _ = play(make_story(seed), no_quorum_policy=random.choice(["stop", "ignore", "freeze"]))
    if seed % 3:
        cluster.partition((cluster.running()["web"] or cluster.nodes)[:1])
        cluster.wait(random.randint(1, 40))
        if random.random() < 0.6:
            cluster.heal()
    return cluster


@pytest.mark.exhaustive(sample=3)
@pytest.mark.parametrize("seed", generate_seeds(70))
def test_exchanging_the_runs_exchanges_only_the_values(seed: int) -> None:
    builder = AlternativeBuilder(play_with_partition(seed), [SettingChange(*CHANGES[seed % len(CHANGES)])])
    list(builder.build())
    original, alternative = observe_runs(builder)
    forward = ComparisonWriter(builder, (original, alternative), "en")
    backward = ComparisonWriter(builder, (alternative, original), "en")
    assert forward.describe_outcomes() == backward.describe_outcomes()[::-1]

    texts = forward.describe_facts()
    # An action that hit nothing is named only in the run that it makes look better.
    text, exchanged = (MISSED_ACTION.sub("", each[0]) for each in (texts, backward.describe_facts()))
    assert read_facts(text) == [(fact, before, after) for fact, after, before in read_facts(exchanged)]
    for pattern in (r"\b(?:vip|web|db|site|cache)\b", "risking data corruption", r"In both runs[^.]*", "No difference"):
        assert re.findall(pattern, text) == re.findall(pattern, exchanged)
    assert forward.explain().startswith(tuple(texts)) or not builder.commands

    # The text keeps the order of the facts, and the headings have the figures of the plot.
    facts = [fact for fact, _, _ in read_facts(re.sub(r" Also, .*", "", text))]
    assert facts == [fact for fact in PATTERNS if fact in facts]
    for run, heading in zip((original, alternative), forward.describe_outcomes(), strict=True):
        (block,) = build_blocks(run.replay.timeline(), [forward.resource])
        if block.downtime.current:
            assert re.search(rf"(total|down for) {format_duration(block.downtime.current, 'en')}\b", heading)
        if block.duplicated.current:
            assert f"on two nodes {format_duration(block.duplicated.current, 'en')}" in heading


def test_split_brain_of_both_runs_is_in_both_headings_and_not_blamed_on_the_change() -> None:
    cluster = Cluster(["n1", "n2", "n3"], no_quorum_policy="ignore", stickiness=0)
    cluster.add_resource("db")
    cluster.add_location("db", "n3", 100)
    for _ in range(2):
        cluster.partition(["n3"])
        cluster.wait(10)
        cluster.heal()
    comparison = cluster.what_if(stickiness="INFINITY")
    assert all("on two nodes 2" in outcome for outcome in comparison.outcomes)
    assert not re.search("two nodes|corrupt", comparison.explanation)


def test_headings_have_the_same_fields_if_only_one_run_has_a_split_brain_or_a_fencing() -> None:
    session = Session("tutorial")
    session.partition(["node1"], ["node2"])
    session.wait(10)
    session.heal()
    comparison = session.what_if(fencing=True)
    seconds = format_duration(session.downtime("web")["duplicated"].sum(), "en")
    assert comparison.outcomes[0].endswith(f"on two nodes {seconds}), 0 fencings")
    assert comparison.outcomes[1].endswith("total 0 s (down 0 s, on two nodes 0 s), 1 fencing")
    assert comparison.explanation.startswith(
        f"With the change, web runs on two nodes for 0 s instead of {seconds}{RISK}, "
        "and there are 0 takeovers without fencing instead of 1. "
    )
    counts = comparison.summary()[["unfenced_takeovers", "fencings"]]
    assert counts.to_numpy().tolist() == [[1, 0], [0, 1]]


@pytest.mark.parametrize(
    ("lines", "count"),
    [([], 1), (["crm node standby n1"], 0), (["crm resource stop vip"], 0), (["crm cluster stop"], 0)],
)
def test_takeover_counts_once_for_a_group_and_only_if_its_stop_is_unknown(lines: list[str], count: int) -> None:
    cluster = Cluster(["n1", "n2", "n3"], preferred_node="n1")
    cluster.add_resource("vip")
    cluster.add_resource("web")
    cluster.add_group("site", ["vip", "web"])
    for line in lines:
        cluster.run("n1", line)
        cluster.settle()
    cluster.power("n1", on=False)
    cluster.run("n2", "crm resource start vip")
    cluster.settle()
    assert cluster.what_if(fencing=True).summary()["unfenced_takeovers"].tolist() == [count, 0]


def test_promoted_role_is_what_a_promotable_clone_has_twice() -> None:
    cluster = Cluster(["n1", "n2", "n3"], no_quorum_policy="ignore")
    cluster.add_resource("db")
    cluster.add_clone("dbs", "db", promotable=True)
    (primary,) = cluster.what_if(stickiness=1).summary()["promoted"].iloc[0]
    cluster.partition([primary])
    cluster.heal()
    comparison = cluster.what_if(fencing=True, no_quorum_policy="stop")
    assert comparison.explanation.startswith("With the change, db is promoted on two nodes for 0 s instead of")
    assert comparison.summary()["unfenced_takeovers"].tolist() == [1, 0]


def test_services_that_end_alike_share_the_first_clause() -> None:
    cluster = Cluster(["n1", "n2", "n3"])
    for name in ("web", "db"):
        cluster.add_resource(name, preferred_node="n1")
    cluster.partition(["n1"])
    text = cluster.what_if(no_quorum_policy="ignore").explanation
    assert text.startswith(f"With the change, web and db end up on two nodes{RISK} instead of running normally")
    assert "no-quorum-policy" in text


@pytest.mark.parametrize("is_typed", [False, True])
def test_action_that_is_not_possible_takes_as_long_as_it_and_its_reaction_did(is_typed: bool) -> None:
    session = Session("tutorial")
    for _ in range(6):
        if is_typed:
            session.run(session.running()["httpd"][0], "pkill -9 httpd")
            session.settle()
        else:
            session.kill("httpd")
    session.cleanup("httpd")
    comparison = session.what_if(migration_threshold=1)
    (old_start, new_start), *_, (old_end, new_end) = comparison.action_times[2:]
    assert new_end - new_start == pytest.approx(old_end - old_start, abs=0.5)
    old, new = comparison.summary()["downtime"]
    assert new > old
    assert comparison.notes == ("4 actions (“kill httpd”) were not possible: httpd is not running.",)
    # The time belongs to the skipped actions, so it does not delay them once they are possible again.
    restored = comparison.alternative.what_if(migration_threshold=3)
    assert restored.action_times[-1][1] == pytest.approx(old_end, abs=10)


def test_builder_starts_again_if_the_reaction_to_a_skipped_action_may_follow() -> None:
    session = Session("tutorial")
    for _ in range(3):
        builder = AlternativeBuilder(session, [SettingChange("migration_threshold", 1)])
        list(builder.build())
        assert builder.can_continue
        session.kill("httpd")
    list(builder.build())
    assert not builder.can_continue


@pytest.mark.parametrize(
    "settings", [{"migration_threshold": [1, 2]}, {"node_count": range(2, 4)}, {"fencing": (True,)}]
)
def test_several_values_are_refused(settings: dict[str, Any]) -> None:
    with pytest.raises(ValueError, match=f"takes one value for {next(iter(settings))}"):
        Session("tutorial").what_if(**settings)


def test_group_has_the_nodes_of_the_member_that_runs_twice() -> None:
    cluster = Cluster(["n1", "n2"])
    cluster.add_resource("disk")
    cluster.add_resource("app")
    cluster.add_group("store", ["disk", "app"])
    cluster.stop("app")
    cluster.partition(["n1"], ["n2"])
    assert cluster.what_if(stickiness=1).outcomes[0].startswith("store runs on n1 and n2 (split brain)")

"""The label of a step has its verb in words, and the setup of a cluster shares one column."""

from random import Random

import pytest

from hasim import Cluster, Session
from hasim.plotting._column_labels import count_fitting, format_columns
from hasim.replay.log.verbs import format_verb
from hasim.views.timeline_columns import merge_repeats
from hasim.views.timeline_labels import ColumnLabel, Wording
from tests.plotting.test_columns import read_ticks


@pytest.mark.parametrize("seed", range(10))
def test_every_step_that_fits_has_its_verb_and_no_captions_overlap(seed: int) -> None:
    rng = Random(seed)
    verbs = rng.choices(["kill", "kill", "cleanup", "force move", "クリーンアップ"], k=20)
    labels = [ColumnLabel((Wording(verb, ("postgresql-primary",)), Wording(verb)), False) for verb in verbs]
    width = rng.uniform(10, 60)
    count = count_fitting([labels], width)
    column = width / (count + 1)
    captions = format_columns(labels[-count:], column)
    written = ["".join(each.lines) for each in captions for _ in range(each.first, each.last + 1)]
    for text, verb in zip(written, verbs[-count:], strict=True):
        assert text.replace(" ", "").startswith(verb.replace(" ", ""))
    for row in (0, 1):
        ends = [x for each in captions if any(each.lines[row : row + 1]) for x in each.locate(row, column)]
        assert ends == pytest.approx(sorted(ends))


@pytest.mark.parametrize("lang", ["en", "ja"])
def test_story_of_the_first_lesson_fits_on_a_laptop(lang: str) -> None:
    verbs = [*["kill"] * 6, "cleanup", "cleanup", "move", "force-move", *["kill"] * 3, "unmove"]
    labels = [ColumnLabel((Wording(format_verb(verb, lang)),), False) for verb in verbs]
    assert count_fitting([labels], 22, start=0.5) == len(verbs)


@pytest.mark.slow
def test_label_names_only_what_the_title_and_the_lanes_do_not() -> None:
    cluster = Cluster(["a", "b"], stickiness=100)
    cluster.add_resource("ipaddr-replication")
    cluster.add_resource("web")
    cluster.kill("web")
    cluster.stop("ipaddr-replication")
    cluster.online("a")  # It changes nothing in the lane.
    ax = cluster.plot.failcounts(resource="web")
    assert read_ticks(ax) == ["kill", "stop ipaddr-replication", "online a"]
    assert ax.get_xticklabels()[1].get_text() == "stop\nipaddr-replication"


@pytest.mark.slow
def test_setup_shares_a_column_once_something_later_has_happened() -> None:
    session = Session("two-servers")
    for line in ("property stonith-enabled=false", "primitive web ocf:pacemaker:Dummy op monitor interval=5"):
        session.run("node1", f"crm configure {line}")
        session.settle()

    def list_verbs() -> list[str]:
        return [step.verb for step in merge_repeats(session.replay.timeline().steps)[0]]

    assert list_verbs() == ["configure", "create"]
    session.kill("web")
    assert list_verbs() == ["setup", "kill"]
    assert read_ticks(session.plot.failcounts()) == ["setup", "kill"]


@pytest.mark.slow
@pytest.mark.parametrize("agent", ["ocf:pacemaker:Dummy", "systemd:httpd"])
def test_service_keeps_its_outages_when_it_joins_a_group(agent: str) -> None:
    session = Session(
        "two-servers", configure=f"property stonith-enabled=false\nprimitive app {agent} op monitor interval=5"
    )
    session.kill("app")
    (before,) = session.downtime().itertuples()
    session.run("node1", "crm configure primitive vip IPaddr2 params ip=192.168.0.100")
    session.run("node1", "crm configure group site vip app")
    session.settle()
    first, *_ = session.downtime().itertuples()
    assert (first.resource, first.start, first.seconds) == ("site", before.start, before.seconds)

"""Both runs of a comparison are observed alike, and a kill on a `Cluster` strikes at the average moment."""

from random import Random

import pytest

from hasim import Cluster
from tests.support import generate_seeds

pytestmark = pytest.mark.slow


def create_cluster(**settings: int) -> Cluster:
    cluster = Cluster(["n1", "n2"])
    cluster.add_resource("web", **settings)  # type: ignore[arg-type]
    return cluster


@pytest.mark.exhaustive(sample=4)
@pytest.mark.parametrize("seed", generate_seeds(40))
def test_outage_without_an_end_has_the_larger_total(seed: int) -> None:
    random = Random(seed)
    cluster = create_cluster(start_time=random.choice([0, 15, 120]), monitor_interval=random.choice([10, 60]))
    for _ in range(random.randint(2, 4)):
        cluster.kill("web")
        cluster.wait(random.choice([0, 30]))
    saved = cluster.dumps()
    comparison = cluster.what_if(migration_threshold=1)
    for each, down in ((comparison, 1), (comparison.alternative.what_if(migration_threshold=9), 0)):
        totals = each.summary()["downtime"].tolist()
        assert totals[down] >= totals[1 - down] + 59
        old_start, new_start = each.action_times[-1]
        assert each.original.time - old_start == pytest.approx(each.alternative.time - new_start, abs=0.002)
    assert cluster.dumps() == saved


def test_failure_that_is_not_yet_detected_is_observed_until_the_recovery() -> None:
    cluster = create_cluster()
    cluster.kill("web", settle=False)
    summary = cluster.what_if(monitor_interval=30).summary()
    assert summary["state"].tolist() == ["running", "running"]
    assert summary["downtime"].tolist() == pytest.approx([10, 30], abs=0.5)


def test_run_is_not_at_rest_while_a_failure_timeout_is_about_to_end_its_outage() -> None:
    cluster = create_cluster(migration_threshold=1)
    cluster.kill("web")
    cluster.kill("web")
    summary = cluster.what_if(failure_timeout=120).summary()
    assert summary["state"].tolist() == ["stopped", "running"]
    assert summary["downtime"].tolist() == pytest.approx([181, 121], abs=1)


@pytest.mark.parametrize("seconds", [7, 60, 300])
def test_kill_after_a_wait_strikes_halfway_between_two_monitors(seconds: int) -> None:
    cluster = create_cluster()
    cluster.wait(seconds)
    cluster.kill("web")
    assert cluster.what_if(monitor_interval=60).summary()["downtime"].tolist() == pytest.approx([5, 30], abs=0.3)


def test_kill_without_settling_strikes_at_once() -> None:
    cluster = create_cluster()
    cluster.wait(7)
    start = cluster.time
    cluster.kill("web", settle=False)
    assert cluster.downtime("web")["start"].tolist() == pytest.approx([start], abs=0.1)


@pytest.mark.exhaustive(sample=6)
@pytest.mark.parametrize("seed", generate_seeds(40))
def test_title_says_if_the_original_has_more_downtime_than_the_session(seed: int) -> None:
    random = Random(seed)
    cluster = create_cluster(migration_threshold=random.choice([1, 3]))
    for _ in range(random.randint(1, 2)):
        cluster.kill("web")
    if random.random() < 0.5:
        cluster.partition(["n1"], ["n2"])
    comparison = cluster.what_if(**random.choice([{"fencing": True}, {"migration_threshold": 2}]))
    added = comparison.original.downtime("web")["seconds"].sum() - cluster.downtime("web")["seconds"].sum()
    assert comparison.titles[0].startswith("What happened, continued for" if added else "What happened:")


def test_title_gives_the_time_by_which_the_original_was_continued() -> None:
    cluster = create_cluster(migration_threshold=1)
    cluster.kill("web")
    cluster.kill("web")
    assert cluster.what_if(migration_threshold=3).titles[0].startswith("What happened, continued for 60")

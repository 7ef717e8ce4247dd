"""Every duration in the public API takes the same forms."""

from collections.abc import Callable
from datetime import timedelta
from typing import Any

import numpy as np
import pytest

from hasim import Cluster
from hasim.core.durations import read_seconds
from hasim.i18n import LANGUAGES
from hasim.i18n.display import format_duration
from hasim.views.expected_downtime import YEAR_SECONDS, format_period, format_rounded


def build_cluster(**options: Any) -> Cluster:
    cluster = Cluster(["a", "b"])
    cluster.add_resource("web", **options)
    return cluster


def apply_to_cluster(action: Callable[[Cluster], object]) -> str:
    cluster = build_cluster()
    action(cluster)
    return cluster.dumps()


CALLS: dict[str, Callable[[Any], object]] = {
    "wait": lambda value: apply_to_cluster(lambda cluster: cluster.wait(value)),
    "step": lambda value: apply_to_cluster(lambda cluster: cluster.step(value)),
    "tick": lambda value: apply_to_cluster(lambda cluster: cluster.replay.tick(value)),
    "configure": lambda value: apply_to_cluster(lambda cluster: cluster.configure(failure_timeout=value)),
    "start_time": lambda value: build_cluster(start_time=value).dumps(),
    "what_if": lambda value: build_cluster().what_if(monitor_interval=value).alternative.dumps(),
    "simulate_failures": lambda value: (
        build_cluster().simulate_failures(value, node_mttf="P9D", node_mttr=value).dumps()
    ),
}


@pytest.mark.slow
@pytest.mark.parametrize("name", CALLS)
def test_all_forms_of_a_duration_have_the_same_effect(name: str) -> None:
    expected = CALLS[name](120)
    for value in (timedelta(minutes=2), np.timedelta64(2, "m"), "2min", "2.0 min", "PT2M", "120"):
        assert CALLS[name](value) == expected, value
    for value in ("soon", "PT1.5M", "-1s", True):
        with pytest.raises(ValueError, match=repr(value)):
            CALLS[name](value)


@pytest.mark.slow
def test_mean_time_is_not_limited_to_the_longest_interval_of_pacemaker() -> None:
    cluster = build_cluster()
    from_text = cluster.expected_downtime(node_mttf="P1Y", node_mttr="4h", duration="P2Y")
    from_seconds = cluster.expected_downtime(node_mttf=365 * 86400, node_mttr=4 * 3600, duration=730 * 86400)
    assert from_text.summary().equals(from_seconds.summary())


@pytest.mark.parametrize("lang", LANGUAGES)
@pytest.mark.parametrize("format_text", [format_duration, format_period, format_rounded])
def test_every_printed_duration_is_accepted(format_text: Callable[[float, str], str], lang: str) -> None:
    for seconds in (0.5, 90, 450, 9000, 30 * 86400, YEAR_SECONDS, 2 * YEAR_SECONDS):
        assert read_seconds(format_text(seconds, lang)) == seconds

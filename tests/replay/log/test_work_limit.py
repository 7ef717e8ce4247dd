"""The work of loading, masking, and reporting a session is limited, whatever the size of the cluster."""

import json

import pytest

from hasim import Session
from hasim.export.report import render_report
from hasim.replay.scenarios.running_cluster import _start_cluster_cached
from hasim.session import ReplayError, SessionError

pytestmark = pytest.mark.slow

SETTLE = {"settle": True}
POWER_CYCLE = [{"fault": "power-off", "node": "n0"}, SETTLE, {"fault": "power-on", "node": "n0"}, SETTLE]


def format_file(inputs: list[dict], nodes: int = 2, resources: int = 1) -> str:
    lines = [f"primitive r{number} ocf:pacemaker:Dummy op monitor interval=10s" for number in range(resources)]
    configure = "\n".join([*lines, "property stonith-enabled=false"])
    header = {"hasim": 1, "scenario": "two-servers", "nodes": [f"n{n}" for n in range(nodes)], "configure": configure}
    return "".join(json.dumps(row) + "\n" for row in (header, *inputs))


def count_loaded(text: str) -> int:
    with pytest.raises(ReplayError, match="too large to simulate beyond this line") as caught:
        Session.loads(text)
    return len(caught.value.partial_session.history)


@pytest.fixture
def small_limit(monkeypatch):
    monkeypatch.setattr("hasim.replay.serialization._MAX_WORK_STEPS", 300_000)


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("inputs", [POWER_CYCLE, [{"wait": 1e6}], [SETTLE], [{"at": "n0", "run": "crm_mon -1"}]])
def test_larger_cluster_stops_earlier(small_limit, inputs):
    assert 0 < count_loaded(format_file(inputs * 1000, 4, 10)) < count_loaded(format_file(inputs * 1000))


def test_limit_does_not_depend_on_caches(small_limit, monkeypatch):
    monkeypatch.setattr("hasim.simulator.stack.daemons.transition_engine._cache", {})
    _start_cluster_cached.cache_clear()
    text = format_file([*POWER_CYCLE, *[{"wait": 1}] * 1000])
    assert count_loaded(text) == count_loaded(text)


def test_large_configuration_is_rejected(small_limit):
    with pytest.raises(SessionError, match="configuration is too large"):
        Session.loads(format_file([], 4, 100))


def test_masking_is_limited(monkeypatch):
    session = Session("tutorial")
    session.run("node1", "mysql -phunter2")
    monkeypatch.setattr("hasim.replay.serialization._MAX_WORK_STEPS", 1000)
    with pytest.raises(SessionError, match="too large to mask"):
        session.to_link()


@pytest.mark.exhaustive
@pytest.mark.parametrize("limit", [0, 500_000])
def test_report_over_limit_lists_every_step(monkeypatch, limit):
    monkeypatch.setattr("hasim.export.report.MAX_WORK_STEPS", limit)
    page = render_report(Session.loads(format_file(POWER_CYCLE * 3)))
    assert page.count("<article") == 12
    assert page.count("have no figures") == 1
    assert ('class="changed"' in page) == bool(limit)

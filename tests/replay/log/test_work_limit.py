"""The work of loading, masking, and reporting a session is limited, whatever the size of the cluster."""

import json
from random import Random

import pytest

from hasim import Cluster, Session, host_files
from hasim.export.report import render_report
from hasim.replay.log import size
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
    for name, steps in {"FREE_STEPS": 100_000, "MAX_SESSION_STEPS": 200_000, "MAX_RUNAWAY_STEPS": 300_000}.items():
        monkeypatch.setattr(f"hasim.replay.log.size.{name}", steps)


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("inputs", [POWER_CYCLE, [{"wait": 1e6}], [SETTLE], [{"at": "n0", "run": "crm_mon -1"}]])
def test_larger_cluster_stops_earlier(small_limit, inputs):
    assert 0 < count_loaded(format_file(inputs * 1000, 4, 10)) < count_loaded(format_file(inputs * 1000))


def test_limit_does_not_depend_on_caches(small_limit, monkeypatch):
    monkeypatch.setattr("hasim.simulator.stack.daemons.decisions._cache", {})
    _start_cluster_cached.cache_clear()
    text = format_file([*POWER_CYCLE, *[{"wait": 1}] * 1000])
    assert count_loaded(text) == count_loaded(text)


def repeat_until_refused(action):
    with pytest.raises(SessionError, match="reached its size limit"):
        _ = [action() for _ in range(1000)]


def click(cluster, random):
    """Do one of the things that the Board does, each of which runs its inputs in another way."""
    match random.randrange(5):
        case 0:
            cluster.add_resource(f"r{len(cluster.history)}")
        case 1:
            with cluster._sample_inputs():
                cluster.power("node2", on=random.random() < 0.5)
        case 2:
            for _ in range(20):
                cluster.replay.tick(0.5)
        case 3:
            cluster.cleanup()
            cluster.undo()
        case 4:
            cluster.run("node1", "crm_mon -1; journalctl")


@pytest.mark.exhaustive(sample=2)
@pytest.mark.parametrize("seed", range(10))
def test_whatever_was_accepted_loads(small_limit, seed):
    cluster, random = Cluster(3), Random(seed)
    repeat_until_refused(lambda: click(cluster, random))
    loaded = Cluster.loads(cluster.dumps())
    assert (loaded.running(), loaded.time) == (cluster.running(), cluster.time)
    assert loaded._size.steps == pytest.approx(cluster._size.steps, rel=0.01)
    assert loaded._size.file_bytes == cluster._size.file_bytes == len(cluster.dumps().encode())


@pytest.mark.parametrize("character", ["a", "あ", "\x01", "\ud800"], ids=ascii)
def test_whatever_was_accepted_fits_into_a_file_that_hasim_reads(monkeypatch, tmp_path, character):
    assert size.MAX_FILE_BYTES == host_files.MAX_BYTES
    monkeypatch.setattr(size, "MAX_FILE_BYTES", 20_000)
    monkeypatch.setattr(host_files, "MAX_BYTES", 20_000)
    session, path = Session.loads(format_file([], resources=10)), tmp_path / "session.jsonl"
    repeat_until_refused(lambda: session.run("n0", f"true {character * 50}"))
    session.save(path)
    assert path.stat().st_size > 19_500
    assert Session.load(path).dumps() == session.dumps()


def test_refused_input_changes_nothing(monkeypatch):
    monkeypatch.setattr("hasim.replay.log.size.MAX_RUNAWAY_STEPS", 100_000)
    session = Session("tutorial", lang="ja")
    with pytest.raises(SessionError, match="サイズの上限"):
        session.run("node1", "while :; do crm_mon -1; done")
    assert session.history == ()
    assert session.run("node1", "hostname").stdout == "node1\n"


def test_file_far_past_the_limit_is_refused_near_its_start(small_limit):
    accepted = Session.loads(format_file([]))
    repeat_until_refused(lambda: [accepted.apply(data) for data in POWER_CYCLE])
    assert count_loaded(format_file(POWER_CYCLE * 1000)) < len(accepted.history) / 2


def test_file_with_too_many_inputs_is_not_replayed():
    with pytest.raises(SessionError, match="more than 100,000 inputs"):
        Session.loads(format_file([{"wait": 1}] * 100_001))


def test_large_configuration_is_rejected(small_limit):
    configure = json.loads(format_file([], 4, 100))["configure"]
    with pytest.raises(SessionError, match="configuration is too large"):
        Session("two-servers", nodes=["n0", "n1", "n2", "n3"], configure=configure)
    with pytest.raises(SessionError, match="configuration is too large"):
        Session.loads(format_file([], 4, 100))


def test_masking_is_limited(monkeypatch):
    session = Session("tutorial")
    session.run("node1", "mysql -phunter2")
    monkeypatch.setattr("hasim.replay.serialization.FREE_STEPS", 0)
    monkeypatch.setattr("hasim.replay.serialization._MASKING_REPLAYS", 0.5)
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

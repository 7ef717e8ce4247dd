"""Tests for the worker processes of ``hasim check``."""

import select
import signal
import subprocess
import sys
from pathlib import Path

import pytest

from hasim.cli import main

pytestmark = pytest.mark.slow

CLUSTER = "node a\nnode b\nprimitive app Dummy op monitor interval=10s\nproperty stonith-enabled=false\n"
BUSY_PARENT = """\
import time
from hasim.cli.process_pool import open_executor

with open_executor(3) as executor:
    list(executor.map(abs, range(3)))
    executor.submit(time.sleep, 120)
    print("ready", flush=True)
    time.sleep(120)
"""


@pytest.fixture
def command(tmp_path: Path) -> list[str]:
    path = tmp_path / "cluster.crm"
    path.write_text(CLUSTER, encoding="utf-8")
    return ["check", str(path), "--seconds", "0", "--format", "json"]


def test_report_is_independent_of_worker_count(command: list[str], capsys: pytest.CaptureFixture[str]) -> None:
    serial = main([*command, "--workers", "1"]), capsys.readouterr().out
    assert (main([*command, "--workers", "3"]), capsys.readouterr().out) == serial


@pytest.mark.skipif(sys.platform == "win32", reason="not applicable: POSIX signals")
@pytest.mark.parametrize("name", ["SIGTERM", "SIGKILL"])
def test_workers_exit_with_parent(name: str) -> None:
    """The workers inherit standard output, so it reaches EOF only after all of them have exited."""
    with subprocess.Popen([sys.executable, "-c", BUSY_PARENT], stdout=subprocess.PIPE, bufsize=0) as parent:
        assert parent.stdout is not None
        assert parent.stdout.readline() == b"ready\n"
        parent.send_signal(getattr(signal, name))
        assert select.select([parent.stdout], [], [], 60)[0]
        assert parent.stdout.read() == b""


def test_missing_dask_error_names_required_extra(
    command: list[str], monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setitem(sys.modules, "distributed", None)
    assert main([*command, "--dask-scheduler", "tcp://127.0.0.1:1"]) == 69
    assert "'dask' extra" in capsys.readouterr().err


@pytest.mark.exhaustive
@pytest.mark.packaging
def test_dask_scheduler_produces_same_report(
    command: list[str], monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    distributed = pytest.importorskip("distributed")
    serial = main([*command, "--workers", "1"]), capsys.readouterr().out
    options = {"n_workers": 1, "threads_per_worker": 2, "host": "127.0.0.1", "dashboard_address": None}
    with distributed.LocalCluster(**options) as cluster:
        address = cluster.scheduler_address
        assert (main([*command, "--dask-scheduler", address]), capsys.readouterr().out) == serial
        assert cluster.scheduler.n_tasks > 0
    monkeypatch.setattr("hasim.cli.process_pool.DASK_TIMEOUT_SECONDS", 1)
    assert main([*command, "--dask-scheduler", address]) == 69

"""Load test in which a class logs in to one JupyterHub and runs lesson 1 concurrently.

python benchmarks/hub.py [--learners 20] [--clicks 10] [--pace 5] [--first-part] [--proxy COMMAND] [--keep FOLDER]

A single learner is measured first, and then the whole class. The results are printed as Markdown tables.

The benchmark requires Linux, the `hub` extra (`pip install -e ".[hub]"`), and the default JupyterHub proxy (`npm
install configurable-http-proxy`). Use --proxy if the proxy is not on the PATH. A real hub is started on the loopback
interface with `binder/hub/jupyterhub_config.py`. The hub and its child processes are terminated when this program
exits, or after 30 minutes at the latest.
"""

import argparse
import asyncio
import os
import random
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import AsyncIterator, Iterator, Sequence
from contextlib import asynccontextmanager, contextmanager
from pathlib import Path

import httpx
import psutil

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))

from benchmarks import hub_resource_usage
from benchmarks.hub_learner import SimulatedLearner
from benchmarks.hub_measurements import LoadMeasurements, LoadOptions, LoadReport, find_first_part_end
from benchmarks.hub_report import format_report
from scripts.browser import find_free_port

ROOT = Path(__file__).resolve().parents[1]
TIMEOUT_SECONDS = 1800
"""The time after which the hub and all servers are terminated."""
SMAPS_PATH = Path("/proc/self/smaps_rollup")


def main(argv: Sequence[str] | None = None) -> int:
    """Run the benchmark and print the tables. Return 1 if a learner had an error, or 2 if a requirement is missing."""
    options = _parse_options(argv)
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))  # Run the cleanup handlers on SIGTERM too.
    if reason := find_missing_requirement(options.proxy):
        print(f"hub: {reason}", file=sys.stderr)
        return 2
    report = measure(options)
    print("\n".join(format_report(report, options)))
    for failure in report.failures:
        print(f"FAILED {failure}", file=sys.stderr)
    return 1 if report.failures else 0


def _parse_options(argv: Sequence[str] | None) -> LoadOptions:
    summary = (__doc__ or "").splitlines()[0]
    parser = argparse.ArgumentParser(description=summary, formatter_class=argparse.ArgumentDefaultsHelpFormatter)
    parser.add_argument("--learners", type=int, default=20, help="number of learners")
    parser.add_argument("--clicks", type=int, default=10, help="kill and undo pairs per learner and phase")
    parser.add_argument("--pace", type=float, default=5.0, help="mean seconds between a learner's clicks")
    parser.add_argument(
        "--first-part", dest="full_lesson", action="store_false", help="run only the first part of the lesson"
    )
    parser.add_argument("--proxy", default="configurable-http-proxy", help="command that starts the hub's proxy")
    parser.add_argument("--keep", default="", help="keep the hub's files and log in this folder")
    return LoadOptions(**vars(parser.parse_args(argv)))


def find_missing_requirement(proxy: str = "configurable-http-proxy") -> str:
    """Return the reason why the benchmark cannot run on this machine, or "" if it can."""
    if not SMAPS_PATH.exists():
        return "this benchmark requires Linux"
    try:
        import jupyterhub  # noqa: F401
    except ImportError:
        return "jupyterhub is not installed"
    return "" if _find_program(proxy) else f"the proxy {proxy} is not installed"


def _find_program(program: str) -> str | None:
    """Return the path of a program, searching the PATH and then the directory of this Python interpreter."""
    return shutil.which(program) or shutil.which(program, path=str(Path(sys.executable).parent))


def measure(options: LoadOptions) -> LoadReport:
    """Start a hub, run the learners, and return the measurements."""
    with (
        tempfile.TemporaryDirectory() as name,
        run_hub(Path(options.keep or name), options.proxy) as (address, process),
    ):
        return asyncio.run(_measure(address, process, options))


@contextmanager
def run_hub(folder: Path, proxy: str) -> Iterator[tuple[str, int]]:
    """Run a JupyterHub and its proxy on the loopback interface, and yield the hub's URL and process ID.

    All child processes are terminated on exit.
    """
    folder.mkdir(parents=True, exist_ok=True)
    ports = [str(find_free_port()) for _ in range(3)]
    names = {
        "DIR": str(folder),
        "PORTS": ",".join(ports),
        "PROXY": _find_program(proxy) or proxy,
        "SECONDS": str(TIMEOUT_SECONDS),
    }
    environment = {key: value for key, value in os.environ.items() if not key.startswith(("JUPYTER", "HASIM_"))}
    environment |= {f"HASIM_HUB_{name}": value for name, value in names.items()}
    path = [str(ROOT), *filter(None, [environment.get("PYTHONPATH")])]
    environment["PYTHONPATH"] = os.pathsep.join(path)
    command = [sys.executable, "-m", "jupyterhub", "-f", str(ROOT / "binder" / "hub" / "jupyterhub_config.py")]
    with (folder / "hub.log").open("w") as log:
        process = subprocess.Popen(command, cwd=folder, env=environment, stdout=log, stderr=log)
        address = f"http://127.0.0.1:{ports[0]}"
        try:
            _wait_for(f"{address}/hub/health", process, folder / "hub.log")
            yield address, process.pid
        finally:
            children = psutil.Process(process.pid).children(recursive=True) if process.poll() is None else []
            process.terminate()
            try:
                process.wait(60)
            except subprocess.TimeoutExpired:
                process.kill()
            hub_resource_usage.terminate(children)


def _wait_for(url: str, process: subprocess.Popen[bytes], log: Path) -> None:
    deadline = time.monotonic() + 120
    while time.monotonic() < deadline:
        try:
            if process.poll() is None and httpx.get(url).status_code == 200:
                return
        except httpx.HTTPError:
            pass
        if process.poll() is not None:
            break
        time.sleep(0.2)
    raise RuntimeError(f"the hub does not respond:\n{log.read_text()[-3000:]}")


async def _measure(address: str, process: int, options: LoadOptions) -> LoadReport:
    start, own_seconds = time.monotonic(), _get_total_cpu_seconds(process)
    system_seconds = hub_resource_usage.get_system_cpu_seconds()
    async with asyncio.timeout(TIMEOUT_SECONDS - 60):
        async with _open_class(address, process, ["alone"]) as single:
            await _run_lesson(single, LoadOptions(1, options.clicks, min(1.0, options.pace), options.full_lesson))
            stopped_seconds = hub_resource_usage.get_hub_usage(process).learner("alone").seconds
            await single.run_concurrently("stop", SimulatedLearner.stop_server)
        names = [f"learner{number:02}" for number in range(1, options.learners + 1)]
        async with _open_class(address, process, names) as whole_class:
            await _run_lesson(whole_class, options)
    system_seconds = hub_resource_usage.get_system_cpu_seconds() - system_seconds
    own_seconds = _get_total_cpu_seconds(process) + stopped_seconds - own_seconds
    other_cpus = (system_seconds - own_seconds) / (time.monotonic() - start)
    return LoadReport(single, whole_class, max(other_cpus, 0.0), os.process_cpu_count() or 1)


def _get_total_cpu_seconds(process: int) -> float:
    """Return the total CPU time of the hub, all servers and kernels, and this program, in seconds."""
    usage = hub_resource_usage.get_hub_usage(process)
    learners = sum((each.seconds for each in (*usage.servers.values(), *usage.kernels.values())), 0.0)
    return usage.hub.seconds + learners + time.process_time()


@asynccontextmanager
async def _open_class(address: str, process: int, names: list[str]) -> AsyncIterator[LoadMeasurements]:
    learners = [SimulatedLearner(address, name) for name in names]
    try:
        yield LoadMeasurements(list(learners), process)
    finally:
        for learner in learners:
            await learner.disconnect()


async def _run_lesson(measurements: LoadMeasurements, options: LoadOptions) -> None:
    """Run the lesson for all learners, one phase at a time."""
    await measurements.run_concurrently("login", _open_lesson)
    await measurements.run_concurrently("kernel", SimulatedLearner.start_kernel)
    await measurements.run_concurrently("board", lambda learner: learner.run_cells(learner.cells[:1]))
    await measurements.run_concurrently(
        "first", lambda learner: learner.run_cells(learner.cells[1 : find_first_part_end(learner)])
    )
    await measurements.run_concurrently("paced", lambda learner: _click_paced(measurements, learner, options))
    await _click_in_bursts(measurements, options.clicks)
    if options.full_lesson:
        await measurements.run_concurrently(
            "rest", lambda learner: learner.run_cells(learner.cells[find_first_part_end(learner) :])
        )


async def _open_lesson(learner: SimulatedLearner) -> None:
    await learner.log_in()
    await learner.start_server()
    await learner.open_lab()


async def _click_paced(measurements: LoadMeasurements, learner: SimulatedLearner, options: LoadOptions) -> None:
    """Click repeatedly, with seeded random pauses between zero and twice the configured pace."""
    rng = random.Random(learner.name)
    for _ in range(options.clicks):
        for metric, css_class in (("paced kill", "hasim-action-kill"), ("paced undo", "hasim-action-undo")):
            await asyncio.sleep(rng.uniform(0, 2 * options.pace))
            await measurements.click(learner, metric, css_class)


async def _click_in_bursts(measurements: LoadMeasurements, clicks: int) -> None:
    """Make all learners click simultaneously."""
    for _ in range(clicks):
        await measurements.run_concurrently(
            "burst", lambda learner: measurements.click(learner, "burst kill", "hasim-action-kill")
        )
        await measurements.run_concurrently(
            "burst", lambda learner: measurements.click(learner, "burst undo", "hasim-action-undo")
        )


if __name__ == "__main__":
    sys.exit(main())

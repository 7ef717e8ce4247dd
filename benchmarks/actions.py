"""Measure the CPU time of actions, building and loading on large clusters, in turns with another installation.

python benchmarks/actions.py OTHER_PYTHON [CIB ...]

Each CIB file is imported and timed too. Both installations stay running and take turns, so that a change in the
computer's load affects both alike. It takes about a minute.
"""

import gc
import os
import subprocess
import sys
import tempfile
import time
import warnings
from collections import Counter
from collections.abc import Callable, Iterator
from contextlib import ExitStack, suppress
from math import nan
from pathlib import Path

from hasim import Cluster, Session

NODES = [f"node{number}" for number in range(1, 9)]
PRIMITIVES = [f"primitive app{number} Dummy op monitor interval=10s" for number in range(100)]
BUILDS = {15: 5, 150: 1}
"""The number of resources, and how often such a cluster is built and loaded."""
WORKER_FLAG = "--worker"
UNTIMED = "-"


def act_on_large_cluster() -> Iterator[str]:
    """Act on 8 nodes with 100 resources. Like the other cases, yield a label after each piece of work."""
    session = Session("two-servers", nodes=NODES, configure="\n".join(["property stonith-enabled=false", *PRIMITIVES]))
    for index, node in enumerate(NODES):
        is_warm = index > 0  # The first round imports modules.
        for number in range(3):
            session.kill(f"app{3 * index + number}")
            yield "kill, 8 nodes, 100 resources" if is_warm else UNTIMED
        session.standby(node)
        yield "standby, 8 nodes, 100 resources" if is_warm else UNTIMED
        session.online(node)
        yield UNTIMED


def build_and_load(count: int, label: str) -> Iterator[str]:
    """Add resources one by one to three nodes, and load the result."""
    cluster = Cluster(3)
    for number in range(count):
        cluster.add_resource(f"app{number}")
        yield f"build {label}" if label else UNTIMED
    Session.loads(cluster.dumps())
    yield f"load {label}" if label else UNTIMED


def find_subject(session: Session) -> tuple[str, str, str]:
    """Return the first resource that can be killed and then moved, its node, and another node."""
    for name, nodes in session.running().items():
        for target in session.nodes if len(nodes) == 1 else ():
            with suppress(ValueError):
                trial = session.fork()
                trial.move(name, target, settle=False)
                trial.kill(name, settle=False)
                return name, nodes[0], target
    raise SystemExit("no resource can be killed and moved")


def act_on_import(path: Path) -> Iterator[str]:
    """Import a CIB, and act on one of its resources."""
    session = Session.from_config(path)
    yield f"import, {path.stem}"
    name, node, target = find_subject(session)
    gc.collect()  # Each action runs only once, so a full collection would distort its time.
    yield UNTIMED
    actions: dict[str, Callable[[], object]] = {
        "kill": lambda: session.kill(name),
        "what_if": lambda: session.what_if(migration_threshold=1),
        "cleanup": lambda: session.cleanup(name),
        "move": lambda: session.move(name, node if target in session.running()[name] else target),
        "standby": lambda: session.standby(node),
        "load": lambda: Session.loads(session.dumps()),
        "undo": session.undo,
    }
    for verb, act in actions.items():
        try:
            act()
        except ValueError:
            verb += " (refused)"
        yield f"{verb}, {path.stem}"


def run_cases(paths: list[str]) -> Iterator[str]:
    """Run all cases."""
    yield from act_on_large_cluster()
    yield from build_and_load(3, label="")
    for count, repeats in BUILDS.items():
        for _ in range(repeats):
            yield from build_and_load(count, label=f"{count} resources")
    for path in paths:
        yield from act_on_import(Path(path))


def serve(paths: list[str]) -> None:
    """Do one piece of work for each line of the standard input, and print its CPU time and its label."""
    warnings.simplefilter("ignore")
    start = time.process_time()
    for label in run_cases(paths):
        print(time.process_time() - start, label, flush=True)
        input()
        start = time.process_time()


def main() -> None:
    """Print the total time of each case in both installations, and their ratio."""
    other, *paths = sys.argv[1:]
    arguments = [str(Path(__file__).resolve()), WORKER_FLAG, *(str(Path(path).resolve()) for path in paths)]
    own_seconds: Counter[str] = Counter()
    other_seconds: Counter[str] = Counter()
    with ExitStack() as stack:
        folder = stack.enter_context(tempfile.TemporaryDirectory())
        options = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "text": True, "bufsize": 1, "cwd": folder}
        workers = [
            stack.enter_context(subprocess.Popen([python, *arguments], env=os.environ | {"PYTHONPATH": ""}, **options))
            for python in (sys.executable, os.path.abspath(other))
        ]
        lines = [worker.stdout.readline() for worker in workers]
        while all(lines):
            for index, totals in enumerate((own_seconds, other_seconds)):
                seconds, label = lines[index].strip().split(" ", 1)
                totals[label] += float(seconds)
                print(file=workers[index].stdin)
                lines[index] = workers[index].stdout.readline()
    if any(worker.returncode for worker in workers):
        sys.exit("an installation has failed")
    del own_seconds[UNTIMED]
    print(f"{'Total CPU time in ms':48}    This   Other  Speedup")
    for label, own in own_seconds.items():
        theirs = other_seconds.get(label, nan)  # Only one of them may have refused an action.
        print(f"{label:48}{1000 * own:8.1f}{1000 * theirs:8.1f}{theirs / own:9.2f}")
    for verb in ("build", "load"):
        growth = []
        for totals in (own_seconds, other_seconds):
            small, large = (totals[f"{verb} {count} resources"] / repeats for count, repeats in BUILDS.items())
            growth.append(large / small)
        print(f"{f'{verb}: ratio of 150 to 15 resources':48}{growth[0]:8.1f}{growth[1]:8.1f}")


if __name__ == "__main__":
    if sys.argv[1] == WORKER_FLAG:
        serve(sys.argv[2:])
    else:
        main()

"""Record sessions on real nodes and compare them with the simulation.

    python -m scripts.real_nodes play --seeds 1-60 --at-once 4 FOLDER    record random sessions (as root, 2 min each)
    python -m scripts.real_nodes play FOLDER --again FILE...             record existing session files
    python -m scripts.real_nodes compare FOLDER                          compare every state, output and exit status
    python -m scripts.real_nodes keep FILE... FOLDER                     copy recordings for use as test data

The exit status is 1 if the simulation differs from a recording, and 2 if a session cannot be played or compared.
"""

from __future__ import annotations

import argparse
import json
import os
import sys
import traceback
from concurrent.futures import ProcessPoolExecutor
from pathlib import Path

from scripts.real_nodes.compare import REMARKS, find_differences
from scripts.real_nodes.recorder import NondeterministicRunError, record
from scripts.real_nodes.session_generator import generate_session
from scripts.real_nodes.validation import UnplayableSessionError

DIFFERENT, UNPLAYABLE = 1, 2
ATTEMPTS = 4


def main(argv: list[str] | None = None) -> int:
    parser = argparse.ArgumentParser(prog="python -m scripts.real_nodes", description=__doc__.splitlines()[0])
    verbs = parser.add_subparsers(dest="verb", required=True)
    playing = verbs.add_parser("play", help="play sessions on real nodes and keep what came of them")
    playing.add_argument("folder", type=Path)
    playing.add_argument("--seeds", default="", help="FIRST-LAST of the sessions to make")
    playing.add_argument("--again", type=Path, nargs="*", default=[], help="session files to play instead")
    playing.add_argument("--at-once", type=int, default=1, help="clusters at the same time")
    comparing = verbs.add_parser("compare", help="play recordings in the simulation")
    comparing.add_argument("recordings", type=Path, nargs="+", help="files, or folders of them")
    keeping = verbs.add_parser("keep", help="copy recordings to where a test plays them")
    keeping.add_argument("recordings", type=Path, nargs="+")
    keeping.add_argument("folder", type=Path)
    options = parser.parse_args(argv)
    return {"play": _play, "compare": _compare, "keep": _keep}[options.verb](options)


def _play(options: argparse.Namespace) -> int:
    options.folder.mkdir(parents=True, exist_ok=True)
    sessions = {path.name.partition(".")[0]: path.read_text().splitlines() for path in options.again}
    if options.seeds:
        first, last = map(int, options.seeds.split("-"))
        sessions |= {
            f"{seed:05}": [json.dumps(line) for line in generate_session(seed)] for seed in range(first, last + 1)
        }
    with ProcessPoolExecutor(options.at_once) as pool:
        results = [pool.submit(_record_session, name, lines, options.folder) for name, lines in sessions.items()]
    recorded = sum(result.result() for result in results)
    print(f"{recorded} of {len(sessions)} sessions recorded")
    return 0 if sessions and recorded == len(sessions) else UNPLAYABLE


def _record_session(name: str, lines: list[str], folder: Path) -> bool:
    """Record one session unless the recording exists, and return whether it exists afterwards."""
    recording = folder / f"{name}.session.jsonl"
    if recording.exists():
        return True
    inputs = [{key: value for key, value in json.loads(line).items() if key not in REMARKS} for line in lines if line]
    session = folder / f"{name}.asked"
    session.write_text("".join(json.dumps(line) + "\n" for line in inputs))
    for _ in range(ATTEMPTS):
        try:
            record(session, recording, Path(f"/tmp/real-nodes-{os.getpid()}"))
            print(name, "played", flush=True)
            break
        except UnplayableSessionError as reason:
            print(name, f"cannot be played: {reason}", flush=True)
            break
        except NondeterministicRunError as reason:
            print(name, f"starts again: {reason}", flush=True)
        except Exception:
            print(name, traceback.format_exc(), flush=True)
    session.unlink()
    return recording.exists()


def _compare(options: argparse.Namespace) -> int:
    found = [sorted(path.glob("*.session.jsonl")) if path.is_dir() else [path] for path in options.recordings]
    statuses = [_compare_recording(path) for paths in found for path in paths]
    print(f"{statuses.count(0)} of {len(statuses)} sessions match")
    return max(statuses) if all(found) else UNPLAYABLE


def _compare_recording(path: Path) -> int:
    """Print the differences from one recording and return the exit status for it."""
    try:
        differences = list(find_differences(path))
    except (UnplayableSessionError, OSError, ValueError) as reason:
        print(f"{path.name} cannot be compared: {reason}")
        return UNPLAYABLE
    for line, field, real, ours in differences:
        print(f"{path.name} line {line}: {field}\n  real {real!r}\n  ours {ours!r}")
    return DIFFERENT if differences else 0


def _keep(options: argparse.Namespace) -> int:
    """Copy recordings without standard error, which depends on the machine and is never compared."""
    for path in options.recordings:
        lines = [json.loads(line) for line in path.read_text().splitlines()]
        for line in lines:
            line.get("answer", {}).pop("stderr", None)
        (options.folder / path.name).write_text("".join(json.dumps(line) + "\n" for line in lines))
    return 0


if __name__ == "__main__":
    sys.exit(main())

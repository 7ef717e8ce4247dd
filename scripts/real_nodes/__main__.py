"""Record sessions on real nodes and compare them with the simulation.

    python -m scripts.real_nodes play --seeds 1-60 --jobs 4 FOLDER       record random sessions (as root, 2 min each)
    python -m scripts.real_nodes play FOLDER --files FILE...             record existing session files
    python -m scripts.real_nodes compare FOLDER                          compare every state, output and exit status
    python -m scripts.real_nodes copy FILE... FOLDER                     copy recordings for use as test data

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

from scripts.real_nodes.compare import RESULT_KEYS, find_differences
from scripts.real_nodes.recorder import NondeterministicRunError, record
from scripts.real_nodes.session_generator import generate_session
from scripts.real_nodes.validation import UnplayableSessionError

DIFFERENT, UNPLAYABLE = 1, 2
MAX_ATTEMPTS = 4


def main(argv: list[str] | None = None) -> int:
    parser = argparse.ArgumentParser(prog="python -m scripts.real_nodes", description=__doc__.splitlines()[0])
    subparsers = parser.add_subparsers(dest="command", required=True)
    play_parser = subparsers.add_parser("play", help="run sessions on real nodes and record the results")
    play_parser.add_argument("folder", type=Path)
    play_parser.add_argument("--seeds", default="", help="range of seeds for random sessions, as FIRST-LAST")
    play_parser.add_argument("--files", type=Path, nargs="*", default=[], help="existing session files to run")
    play_parser.add_argument("--jobs", type=int, default=1, help="number of clusters to run in parallel")
    compare_parser = subparsers.add_parser("compare", help="replay recordings in the simulation and report differences")
    compare_parser.add_argument("recordings", type=Path, nargs="+", help="recordings, or folders that contain them")
    copy_parser = subparsers.add_parser("copy", help="copy recordings to a test data folder")
    copy_parser.add_argument("recordings", type=Path, nargs="+")
    copy_parser.add_argument("folder", type=Path)
    options = parser.parse_args(argv)
    return {"play": _play, "compare": _compare, "copy": _copy}[options.command](options)


def _play(options: argparse.Namespace) -> int:
    options.folder.mkdir(parents=True, exist_ok=True)
    sessions = {path.name.partition(".")[0]: path.read_text().splitlines() for path in options.files}
    if options.seeds:
        first, last = map(int, options.seeds.split("-"))
        sessions |= {
            f"{seed:05}": [json.dumps(line) for line in generate_session(seed)] for seed in range(first, last + 1)
        }
    with ProcessPoolExecutor(options.jobs) as pool:
        results = [pool.submit(_record_session, name, lines, options.folder) for name, lines in sessions.items()]
    recorded = sum(result.result() for result in results)
    print(f"{recorded} of {len(sessions)} sessions recorded")
    return 0 if sessions and recorded == len(sessions) else UNPLAYABLE


def _record_session(name: str, lines: list[str], folder: Path) -> bool:
    """Record one session unless the recording exists, and return whether it exists afterwards."""
    recording = folder / f"{name}.session.jsonl"
    if recording.exists():
        return True
    inputs = [
        {key: value for key, value in json.loads(line).items() if key not in RESULT_KEYS} for line in lines if line
    ]
    session = folder / f"{name}.input"
    session.write_text("".join(json.dumps(line) + "\n" for line in inputs))
    for _ in range(MAX_ATTEMPTS):
        try:
            record(session, recording, Path(f"/tmp/real-nodes-{os.getpid()}"))
            print(name, "recorded", flush=True)
            break
        except UnplayableSessionError as reason:
            print(name, f"cannot be played: {reason}", flush=True)
            break
        except NondeterministicRunError as reason:
            print(name, f"retrying: {reason}", flush=True)
        except Exception:
            print(name, traceback.format_exc(), flush=True)
    session.unlink()
    return recording.exists()


def _compare(options: argparse.Namespace) -> int:
    groups = [sorted(path.glob("*.session.jsonl")) if path.is_dir() else [path] for path in options.recordings]
    statuses = [_compare_recording(path) for paths in groups for path in paths]
    print(f"{statuses.count(0)} of {len(statuses)} sessions match")
    return max(statuses) if all(groups) else UNPLAYABLE


def _compare_recording(path: Path) -> int:
    """Print the differences between the simulation and one recording, and return the resulting exit status."""
    try:
        differences = list(find_differences(path))
    except (UnplayableSessionError, OSError, ValueError) as reason:
        print(f"{path.name} cannot be compared: {reason}")
        return UNPLAYABLE
    for line, field, real, simulated in differences:
        print(f"{path.name} line {line}: {field}\n  real      {real!r}\n  simulated {simulated!r}")
    return DIFFERENT if differences else 0


def _copy(options: argparse.Namespace) -> int:
    """Copy recordings, omitting standard error because it depends on the machine and is never compared."""
    for path in options.recordings:
        lines = [json.loads(line) for line in path.read_text().splitlines()]
        for line in lines:
            line.get("answer", {}).pop("stderr", None)
        (options.folder / path.name).write_text("".join(json.dumps(line) + "\n" for line in lines))
    return 0


if __name__ == "__main__":
    sys.exit(main())

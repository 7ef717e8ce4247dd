"""Play random sessions on real nodes, and compare with the simulation.

    nice -n -10 python -m scripts.real_nodes play --seeds 1-60 --at-once 4 FOLDER    as root; about two minutes a
session
    python -m scripts.real_nodes compare FOLDER                                      where the simulation ends otherwise
    python -m scripts.real_nodes keep FILE... FOLDER                                 without what no test needs

`play --again FILE... FOLDER` plays written or recorded sessions: what two runs do not have in common was chance.
"""

from __future__ import annotations

import argparse
import json
import os
import traceback
from concurrent.futures import ProcessPoolExecutor
from pathlib import Path

from scripts.real_nodes.compare import REMARKS, find_differences, find_last_line
from scripts.real_nodes.recorder import NondeterministicRunError, record
from scripts.real_nodes.session_generator import generate_session


def main() -> None:
    parser = argparse.ArgumentParser(prog="python -m scripts.real_nodes", description=__doc__.splitlines()[0])
    verbs = parser.add_subparsers(dest="verb", required=True)
    playing = verbs.add_parser("play", help="play sessions on real nodes and keep what came of them")
    playing.add_argument("folder", type=Path)
    playing.add_argument("--seeds", default="", help="FIRST-LAST of the sessions to make")
    playing.add_argument("--again", type=Path, nargs="*", default=[], help="session files to play instead")
    playing.add_argument("--at-once", type=int, default=1, help="clusters at the same time")
    comparing = verbs.add_parser("compare", help="play recordings in the simulation")
    comparing.add_argument("recordings", type=Path, nargs="+", help="files, or folders of them")
    comparing.add_argument("--all", action="store_true", help="also what was on the way, and the texts of commands")
    keeping = verbs.add_parser("keep", help="copy recordings to where a test plays them")
    keeping.add_argument("recordings", type=Path, nargs="+")
    keeping.add_argument("folder", type=Path)
    options = parser.parse_args()
    {"play": _play, "compare": _compare, "keep": _keep}[options.verb](options)


def _play(options: argparse.Namespace) -> None:
    options.folder.mkdir(parents=True, exist_ok=True)
    sessions = {path.name.partition(".")[0]: path.read_text().splitlines() for path in options.again}
    if options.seeds:
        first, last = map(int, options.seeds.split("-"))
        sessions |= {
            f"{seed:05}": [json.dumps(line) for line in generate_session(seed)] for seed in range(first, last + 1)
        }
    with ProcessPoolExecutor(options.at_once) as pool:
        for name, lines in sessions.items():
            pool.submit(_one, name, lines, options.folder)


def _one(name: str, lines: list[str], folder: Path) -> None:
    """Record one session unless the recording exists."""
    recording = folder / f"{name}.session.jsonl"
    if recording.exists():
        return
    inputs = [{key: value for key, value in json.loads(line).items() if key not in REMARKS} for line in lines]
    session = folder / f"{name}.asked"
    session.write_text("".join(json.dumps(line) + "\n" for line in inputs))
    for _ in range(4):
        try:
            record(session, recording, Path(f"/tmp/real-nodes-{os.getpid()}"))
            print(name, "played", flush=True)
            break
        except NondeterministicRunError as reason:
            print(name, f"begins anew: {reason}", flush=True)
        except Exception:
            print(name, traceback.format_exc(), flush=True)
    session.unlink()


def _compare(options: argparse.Namespace) -> None:
    found = [sorted(path.glob("*.session.jsonl")) if path.is_dir() else [path] for path in options.recordings]
    recordings = [path for paths in found for path in paths]
    alike = 0
    for path in recordings:
        end, good = find_last_line(path), True
        for line, field, real, ours in find_differences(path):
            ends = line == end and field not in ("stdout", "exit")
            good = good and not ends
            if ends or options.all:
                print(f"{path.name} line {line}: {field}\n  real {real!r}\n  ours {ours!r}")
        alike += good
    print(f"{alike} of {len(recordings)} sessions end alike")


def _keep(options: argparse.Namespace) -> None:
    """Copy recordings without standard error, which depends on the machine and is never compared."""
    for path in options.recordings:
        lines = [json.loads(line) for line in path.read_text().splitlines()]
        for line in lines:
            line.get("answer", {}).pop("stderr", None)
        (options.folder / path.name).write_text("".join(json.dumps(line) + "\n" for line in lines))


if __name__ == "__main__":
    main()

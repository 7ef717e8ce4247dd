"""Record sessions on real nodes and compare them with the simulation.

    python -m scripts.real_nodes play --seeds 1-60 --jobs 4 FOLDER       record random sessions (as root, 2 min each)
    python -m scripts.real_nodes play FOLDER --files FILE...             record existing session files
    python -m scripts.real_nodes play FOLDER --lessons 1 quorum          record lessons, or "core" or "all" of them
    python -m scripts.real_nodes play FOLDER --tasks moving/preview      record the solutions of tasks, or "core"
    python -m scripts.real_nodes play FOLDER --incidents no-failover     record incidents and their repairs
    python -m scripts.real_nodes play FOLDER --script virsh project      record the exported script, and a drill
    python -m scripts.real_nodes play FOLDER --slips 1-40                record mistakes in the core lessons
    python -m scripts.real_nodes compare FOLDER                          compare every state, output and exit status
    python -m scripts.real_nodes copy FILE... FOLDER                     copy recordings for use as test data
    python -m scripts.real_nodes prune                                   delete the recordings of changed lessons

The exit status is 1 if the simulation differs from a recording, and 2 if a session cannot be played or compared.
"""

import argparse
import json
import os
import signal
import sys
import traceback
from collections import Counter
from concurrent.futures import ProcessPoolExecutor
from pathlib import Path

from scripts.real_nodes import course
from scripts.real_nodes.compare import (
    RESULT_KEYS,
    RESULT_KINDS,
    UNCHANGED,
    count_matches,
    find_differences,
    read_evidence,
    read_recording,
)
from scripts.real_nodes.recorder import NondeterministicRunError, record
from scripts.real_nodes.session_generator import generate_session
from scripts.real_nodes.validation import UnplayableSessionError, check_playable, check_slip
from scripts.slips import generate_slip, parse_seeds

DIFFERENT, UNPLAYABLE = 1, 2
MAX_ATTEMPTS = 4


def main(argv: list[str] | None = None) -> int:
    parser = argparse.ArgumentParser(prog="python -m scripts.real_nodes", description=__doc__.splitlines()[0])
    subparsers = parser.add_subparsers(dest="command", required=True)
    play_parser = subparsers.add_parser("play", help="run sessions on real nodes and record the results")
    play_parser.add_argument("folder", type=Path)
    play_parser.add_argument("--seeds", default="", help="range of seeds for random sessions, as FIRST-LAST")
    play_parser.add_argument("--slips", default="", help="range of seeds for slips in the core lessons, as FIRST-LAST")
    play_parser.add_argument("--files", type=Path, nargs="*", default=[], help="existing session files to run")
    play_parser.add_argument("--lessons", nargs="*", default=[], help='lesson numbers or names, "core", or "all"')
    play_parser.add_argument("--tools", choices=course.EDITIONS, help="the cluster shell to use (default: both)")
    play_parser.add_argument("--tasks", nargs="*", default=[], help='task ids, ID:NAME for another solution, or "core"')
    play_parser.add_argument("--incidents", nargs="*", default=[], help="incident ids")
    play_parser.add_argument(
        "--script",
        nargs="*",
        default=[],
        choices=course.FENCING_METHODS,
        help="run the exported script of the sample project with these kinds of fencing",
    )
    play_parser.add_argument("--drill", action="store_true", help="end each lesson and task with a series of faults")
    play_parser.add_argument("--jobs", type=int, default=1, help="number of clusters to run in parallel")
    compare_parser = subparsers.add_parser("compare", help="replay recordings in the simulation and report differences")
    compare_parser.add_argument("recordings", type=Path, nargs="+", help="recordings, or folders that contain them")
    compare_parser.add_argument("--output", action="store_true", help="also compare the output of lessons and tasks")
    copy_parser = subparsers.add_parser("copy", help="copy recordings to a test data folder")
    copy_parser.add_argument("recordings", type=Path, nargs="+")
    copy_parser.add_argument("folder", type=Path)
    subparsers.add_parser("prune", help="delete the test recordings that no longer match a lesson")
    options = parser.parse_args(argv)
    return {"play": _play, "compare": _compare, "copy": _copy, "prune": _prune}[options.command](options)


def _play(options: argparse.Namespace) -> int:
    options.folder.mkdir(parents=True, exist_ok=True)
    sessions = {path.name.partition(".")[0]: path.read_text().splitlines() for path in options.files}
    if options.seeds:
        sessions |= {f"{seed:05}": list(map(json.dumps, generate_session(seed))) for seed in parse_seeds(options.seeds)}
    if options.slips:
        sessions |= _generate_slip_sessions(parse_seeds(options.slips))
    try:
        sessions |= _read_course_sessions(options)
    except UnplayableSessionError as reason:
        print(reason)
        return UNPLAYABLE
    with ProcessPoolExecutor(options.jobs, initializer=_exit_on_sigterm) as pool:
        results = [pool.submit(_record_session, name, lines, options.folder) for name, lines in sessions.items()]
    recorded = sum(result.result() for result in results)
    print(f"{recorded} of {len(sessions)} sessions recorded")
    return 0 if sessions and recorded == len(sessions) else UNPLAYABLE


def _exit_on_sigterm() -> None:
    """Make a worker remove its hosts' mounts and control groups when it is terminated."""
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(UNPLAYABLE))


def _generate_slip_sessions(seeds: range) -> dict[str, list[str]]:
    """Return the playable slips by file name, and print why the others are discarded."""
    sessions = {}
    for slip in map(generate_slip, seeds):
        name, (header, *inputs) = f"slip-{slip.seed:05}", slip.lines
        try:
            check_slip(f"{slip.original}\n{slip.changed}")
            check_playable(header, inputs)
        except UnplayableSessionError as reason:
            print(name, f"is discarded: {reason}", flush=True)
            continue
        details = {"kind": slip.kind, "line": slip.index + 1, "original": slip.original, "changed": slip.changed}
        sessions[name] = list(map(json.dumps, (header | {"slip": details}, *inputs)))
    return sessions


def _read_course_sessions(options: argparse.Namespace) -> dict[str, list[str]]:
    """Return the selected sections and solutions by file name. Those with the same inputs are recorded only once."""
    editions = [options.tools] if options.tools else course.EDITIONS
    lessons = [lesson for name in options.lessons for lesson in course.find_lessons(name)]
    groups = [course.read_sections(lesson, tools) for lesson in lessons for tools in editions]
    tasks = [name for name in options.tasks if name != "core"]
    if "core" in options.tasks:
        tasks += [name for tools in editions for name in course.list_solutions(tools).values()]
    groups += [[course.read_task(name)] for name in tasks]
    groups += [[course.read_incident(name, tools)] for name in options.incidents for tools in editions]
    if options.drill:
        groups = [[course.add_drill(group[-1])] for group in groups if group]
    groups += [[course.read_script(tools, fencing)] for fencing in options.script for tools in editions]
    sessions: dict[str, course.Lines] = {}
    for lines in (lines for group in groups for lines in group):
        sessions.setdefault(course.compute_digest(lines), lines)
    return {f"{lines[0]['course']}-{digest}": list(map(json.dumps, lines)) for digest, lines in sessions.items()}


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
    totals: Counter[tuple[str, bool]] = Counter()
    statuses = [_compare_recording(path, options.output, totals) for paths in groups for path in paths]
    for kind in RESULT_KINDS:
        if total := totals[kind, True] + totals[kind, False]:
            print(f"{totals[kind, True]} of {total} {kind} match ({totals[kind, True] / total:.1%})")
    print(f"{statuses.count(0)} of {len(statuses)} sessions match")
    return max(statuses) if all(groups) else UNPLAYABLE


def _compare_recording(path: Path, with_output: bool, totals: Counter[tuple[str, bool]]) -> int:
    """Print the differences from one recording, add its results to `totals`, and return the resulting exit status."""
    try:
        differences = list(find_differences(path))
    except (UnplayableSessionError, OSError, ValueError) as reason:
        print(f"{path.name} cannot be compared: {reason}")
        return UNPLAYABLE
    lines = read_recording(path)
    if "course" in lines[0]:
        differences = [item for item in differences if with_output or item[1] != "stdout"]
        states = {number for number, line in enumerate(lines, 1) if "state" in line}
        print(f"{path.name}: {len(states - {item[0] for item in differences})} of {len(states)} states match")
    totals.update(count_matches(lines, (item[:2] for item in differences)))
    for number, field, real, simulated in differences:
        context = "".join(f" ({lines[number - 1][key]})" for key in ("cell", "run") if key in lines[number - 1])
        print(f"{path.name} line {number}{context}: {field}\n  real      {real!r}\n  simulated {simulated!r}")
    return DIFFERENT if differences else 0


def _copy(options: argparse.Namespace) -> int:
    for path in options.recordings:
        lines = read_recording(path)
        if "course" in lines[0]:
            lines = _compact(path)
        (options.folder / path.name).write_text("".join(json.dumps(line) + "\n" for line in lines))
    return 0


def _prune(_: argparse.Namespace) -> int:
    editions = (
        course.read_sections(lesson, tools) for lesson in course.find_lessons("all") for tools in course.EDITIONS
    )
    current = {course.compute_digest(section) for sections in editions for section in sections}
    for path in sorted(course.FOLDER.glob("[0-9]*.session.jsonl")):
        if not path.match("*-drill-*") and course.compute_digest(read_recording(path)) not in current:
            path.unlink()
            print(f"Deleted {path.name}")
    return 0


def _compact(path: Path) -> course.Lines:
    """Return a course recording without times, repeated states, and standard output other than evidence.

    Each line on which the simulation differs lists the fields under `differs`, for the tests and the accuracy page.
    """
    lines, previous = read_recording(path), None
    for line in lines:
        for key in ("time", "differs"):
            line.pop(key, None)
        if "answer" in line:
            evidence = {"evidence": read_evidence(line)} if "match" in line else {}
            line["answer"] = {key: value for key, value in line["answer"].items() if key != "stdout"} | evidence
        if "state" in line:
            line["state"], previous = UNCHANGED if line["state"] == previous else line["state"], line["state"]
    for number, field, _, _ in find_differences(path):
        if field != "stdout":
            lines[number - 1].setdefault("differs", []).append(field)
    return lines


if __name__ == "__main__":
    sys.exit(main())

"""Replay recordings from real nodes in the simulation and report the differences."""

import json
import re
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import partial
from itertools import pairwise
from pathlib import Path
from typing import Any

from hasim.replay.log.inputs import parse_input
from hasim.replay.log.steps import run_step
from hasim.session import Session
from hasim.simulator.stack import World
from scripts.real_nodes.cluster_state import read_cluster_state, read_configuration
from scripts.real_nodes.validation import UnplayableSessionError, check_playable

PENDING_REPLIES = re.compile(r"^(\.\.\. got reply.*|Waiting for \d+ repl.*)\n", re.MULTILINE)
"""A pattern that matches the cleanup messages about pending replies, whose number is nondeterministic."""
DATES = re.compile(
    r"\d{4}-\d\d-\d\d[ T]\d\d:\d\d:\d\d(Z| ?[+-]\d\d:?\d\d)?|(\w{3} )?\w{3} +\d+ \d\d:\d\d:\d\d(\.\d+| \d{4})?"
)
RUN_DETAILS = re.compile(r" *\[\d+\]|(?<=call=)\d+|(?<=CIB update )\d+|(?<=DATE),\d+|(?<= after )[\d.]+m?s$")
"""A pattern that matches process IDs, call and update numbers, the milliseconds of dates, and durations."""
CURL_FAILURE = re.compile(r" after (\d+) ms: Couldn't connect to server")
"""A pattern that matches the end of Debian's curl message. On Enterprise Linux 9, curl gives the reason instead."""
CURL_REASONS = (": Connection refused", ": No route to host")
ARP_TIMEOUT_MS = 2000
"""A connection that takes longer than this to fail has waited in vain for an ARP reply."""
NOTICES = re.compile(r"^hasim: .*\n", re.MULTILINE)
"""A pattern that matches hasim's own notices and hints. It does not match the refusal of what is not simulated."""
HOST_DETAILS = re.compile(
    r"^-?bash: (line \d+: )?|/usr(?=/lib/systemd/)|^ +% Total .*\n.*\n(\r[ \d].*\n?)*", re.MULTILINE
)
"""A pattern that matches what differs because the hosts run Debian and have no terminal.

These are the prefix of the shell's messages, the folder of the unit files, and the progress meter of curl.
"""
FENCE_DELAYS = re.compile(r'name="(delay|pcmk_delay_base|priority-fencing-delay)"')
"""A pattern that matches the settings that decide a fence race in advance."""
RESULT_KINDS = ("states", "configurations", "exit statuses", "error messages")
RESULT_KEYS = ("state", "answer", "time", "differs")
UNCHANGED = "unchanged"
"""The value that a compact recording has in place of a state that equals the previous one."""
OTHER_CHECKS = ("contains", "expect", "lines")
"""The check keys that only `tests/data/recorded-sessions` uses. This script does not evaluate them."""


def read_state(world: World, with_configuration: bool = False) -> dict[str, Any]:
    """Read the state of a simulated world without advancing its time."""
    run_command = partial(_query, world)
    configuration = {"configuration": read_configuration(run_command, world.nodes)} if with_configuration else {}
    return read_cluster_state(run_command, world.nodes) | configuration


def _query(world: World, at: str, line: str) -> str:
    return run_step(world, parse_input({"at": at, "run": line}, world.nodes)).result.stdout


def read_recording(path: Path) -> list[dict[str, Any]]:
    """Return the header and the lines of a recording, with every state in full."""
    lines = [json.loads(line) for line in path.read_text(encoding="utf-8").splitlines() if line]
    for previous, line in pairwise(line for line in lines if "state" in line):
        if line["state"] == UNCHANGED:
            line["state"] = previous["state"]
    return lines


def select_evidence(pattern: str, output: str) -> list[str]:
    """Return the lines of an output that match a pattern, with the parts that vary from run to run masked."""
    return [RUN_DETAILS.sub("#", _mask_dates(line)) for line in output.splitlines() if re.search(pattern, line)]


def read_evidence(line: dict[str, Any]) -> list[str]:
    """Return the recorded lines that the `match` of an input selects. A compact recording has only these."""
    answer = line["answer"]
    if "evidence" in answer:
        return list(answer["evidence"])
    return select_evidence(line["match"], answer["stdout"] + answer["stderr"])


def normalize_error(text: str) -> str:
    """Return standard error without hasim's notices and the parts that depend on the host or the run."""
    text = CURL_FAILURE.sub(lambda found: CURL_REASONS[int(found[1]) >= ARP_TIMEOUT_MS], text)
    return RUN_DETAILS.sub("#", _mask_dates(HOST_DETAILS.sub("", NOTICES.sub("", _normalize_output(text))))).strip()


def count_matches(
    lines: Sequence[Mapping[str, Any]], differences: Iterable[tuple[int, str]]
) -> Counter[tuple[str, bool]]:
    """Count the results of a recording by their kind and by whether they match, given the differing (line, field).

    A command has an error message if it writes to standard error on either side. In a slip, the inputs before the
    mistake are not counted, because they only repeat the lesson.
    """
    different = set(differences)
    different_states = {number for number, field in different if field != "configuration"}
    first = lines[0].get("slip", {}).get("line", 1)
    counts: Counter[tuple[str, bool]] = Counter()
    for number, line in enumerate(lines[first - 1 :], first):
        if "state" in line:
            counts["states", number not in different_states] += 1
        if "configuration" in line.get("state", ()):
            counts["configurations", (number, "configuration") not in different] += 1
        if "answer" in line:
            counts["exit statuses", (number, "exit") not in different] += 1
        if (number, "stderr") in different or normalize_error(line.get("answer", {}).get("stderr", "")):
            counts["error messages", (number, "stderr") not in different] += 1
    return counts


def find_differences(recording: Path) -> Iterator[tuple[int, str, Any, Any]]:
    """Yield every difference in a state, an output or an exit status as (line, field, real value, simulated value).

    A lesson or task is simulated with its own timing rather than that of the recording, and dates are masked. A fence
    race without a delay is given the winner that it had on the real nodes. Standard error and the resource
    configuration are compared if the recording has them.
    Raises UnplayableSessionError if the file is not a complete recording.
    """
    header, *lines = read_recording(recording)
    is_course = "course" in header
    mask = _mask_dates if is_course else lambda value: value
    check_playable(header, lines)
    _check_recorded(lines)
    world = Session._from_header(header).world
    loser = ""
    for number, line in enumerate(lines, 2):
        if is_course and line.get("fault") == "cut":
            loser = _find_race_loser(world, next(later["state"] for later in lines[number - 1 :] if "state" in later))
            world = _set_switch_access(world, loser, "unreachable")
        data = {name: value for name, value in line.items() if name not in RESULT_KEYS}
        step = run_step(world, parse_input(data, world.nodes))
        world = step.world
        if "answer" in line:
            actual = {"stdout": step.result.stdout, "exit": step.result.exit}
            for name, value in actual.items():
                real = line["answer"].get(name, value) if is_course else line["answer"][name]
                if mask(_normalize_output(real)) != mask(_normalize_output(value)):
                    yield number, name, real, value
        if "stderr" in line.get("answer", ()):
            real, message = normalize_error(line["answer"]["stderr"]), normalize_error(step.result.stderr)
            if sorted(real.splitlines()) != sorted(message.splitlines()):  # pcs contacts the nodes in parallel.
                yield number, "stderr", real, message
        if "match" in line:
            real, selected = (
                read_evidence(line),
                select_evidence(line["match"], step.result.stdout + step.result.stderr),
            )
            if real != selected:
                yield number, "evidence", real, selected
        if "state" in line:
            world, loser = _set_switch_access(world, loser, "reachable"), ""
            lag_seconds = line.get("time", 0) - world.time / 1000
            if lag_seconds > 0 and not is_course:  # Catch up with the recording so that the same timers have expired.
                world = run_step(world, parse_input({"wait": lag_seconds}, world.nodes)).world
            simulated = read_state(world, "configuration" in line["state"])
            for name in sorted({*simulated, *line["state"]}):
                if mask(simulated.get(name)) != mask(line["state"].get(name)):
                    yield number, name, line["state"].get(name), simulated.get(name)


def _find_race_loser(world: World, state: dict[str, Any]) -> str:
    """Return the node that lost a fence race by chance, given the real state after a partition, or ""."""
    first, *others = world.nodes
    if len(others) != 1 or FENCE_DELAYS.search(_query(world, first, "cibadmin -Q -l -o configuration")):
        return ""
    views = {first: state, **state.get("others", {})}
    losers = [node for node, view in views.items() if not view.get("quorate")]
    return losers[0] if len(losers) == 1 else ""


def _set_switch_access(world: World, node: str, fault: str) -> World:
    data = {"fault": fault, "node": node, "host": world.network.power_switch}
    return run_step(world, parse_input(data, world.nodes)).world if node else world


def _mask_dates(value: Any) -> Any:
    if isinstance(value, dict):
        return {key: _mask_dates(item) for key, item in value.items()}
    if isinstance(value, list):
        return [_mask_dates(item) for item in value]
    return DATES.sub("DATE", value) if isinstance(value, str) else value


def _normalize_output(value: Any) -> Any:
    return PENDING_REPLIES.sub("", value) if isinstance(value, str) else value


def _check_recorded(lines: list[dict[str, Any]]) -> None:
    """Raise UnplayableSessionError if an input has no recorded result or has a check that would be ignored."""
    for number, line in enumerate(lines, 2):
        if ("settle" in line and "state" not in line) or ("run" in line and "answer" not in line):
            raise UnplayableSessionError(f"line {number} has no recorded result; record the session with `play`")
        if ignored := [key for key in OTHER_CHECKS if key in line]:
            raise UnplayableSessionError(f"line {number}: {ignored[0]!r} is not compared; remove it")

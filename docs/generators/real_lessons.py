"""Generate the tables of the lessons, tasks, incidents, and slips that have been replayed on real nodes."""

import re
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from itertools import pairwise
from pathlib import Path

from hasim.course.lessons.compiled import GUIDED_NOTEBOOKS
from hasim.course.lessons.selections import list_incident_ids
from scripts.real_nodes.compare import RESULT_KINDS, count_matches, read_recording
from scripts.real_nodes.course import (
    EDITIONS,
    FOLDER,
    SLIP_FOLDER,
    Lines,
    compute_digest,
    list_solutions,
    read_incident,
    read_sections,
    read_task,
)
from scripts.real_nodes.validation import UnplayableSessionError, check_playable


def index_recordings(folder: Path = FOLDER) -> dict[str, Lines]:
    """Return the recordings in a folder by the digest of their inputs."""
    return {compute_digest(lines): lines for lines in map(read_recording, sorted(folder.glob("*.session.jsonl")))}


def describe_edition(sections: Sequence[Lines], recordings: Mapping[str, Lines], noun: str = "lesson") -> str:
    """Describe how far an edition of a lesson is verified. A recording counts only if it has the current inputs."""
    problems: dict[int, str] = {}
    matched = total = 0
    for number, section in enumerate(sections, 1):
        recording = recordings.get(compute_digest(section))
        if recording is None:
            problem = _explain_missing(section)
        else:
            states = [line for line in recording if "state" in line]
            matched, total = matched + sum("differs" not in line for line in states), total + len(states)
            problem = _explain_differences(section, recording)
        if problem:
            problems[number] = problem
    sentences = [f"Section {number} {problem}." for number, problem in problems.items()]
    if len(problems) == len(sections) and len({*problems.values()}) == 1:
        sentences = [f"The {noun} {problems[1]}."]
    if not total:
        return " ".join(["Unverified.", *sentences])
    return " ".join([f"{'Partly verified' if problems else 'Verified'}: {matched} of {total} states.", *sentences])


def _explain_missing(section: Lines) -> str:
    try:
        check_playable(section[0], section[1:])
    except UnplayableSessionError as error:
        return "cannot be run: " + re.sub(r"^line \d+: ", "", str(error))
    return "has no recording of its current commands"


def _explain_differences(section: Lines, recording: Lines) -> str:
    cells = [f"`{line['cell']}`" for line, real in zip(section, recording, strict=True) if "differs" in real]
    reason = f": {recording[0]['about']}" if "about" in recording[0] else ""
    return f"differs at {', '.join(dict.fromkeys(cells))}{reason}" if cells else ""


def render_lessons() -> Iterator[str]:
    """Yield the lines of the table, which omits the lessons that have no fixed commands."""
    recordings = index_recordings()
    yield from ("", "| Lesson | crmsh edition | pcs edition |", "|---|---|---|")
    for lesson in GUIDED_NOTEBOOKS:
        editions = [read_sections(lesson, tools) for tools in EDITIONS]
        if any(editions):
            yield f"| `{lesson.name}` | {' | '.join(describe_edition(one, recordings) for one in editions)} |"


def render_tasks() -> Iterator[str]:
    """Yield the lines of the table of the tasks in the core lessons."""
    recordings = index_recordings()
    editions = [list_solutions(tools) for tools in EDITIONS]
    yield from ("", "| Task | crmsh solution | pcs solution |", "|---|---|---|")
    for task in editions[0]:
        cells = (describe_edition([read_task(names[task])], recordings, "solution") for names in editions)
        yield f"| `{task}` | {' | '.join(cells)} |"


def render_incidents() -> Iterator[str]:
    """Yield the number of incidents that have been recorded, and the lines of their table."""
    recordings = index_recordings()
    recorded = {lines[0]["course"] for lines in recordings.values()}
    names = list_incident_ids()
    replays = [(name, tools) for name in names for tools in EDITIONS if f"incident-{name}-{tools}" in recorded]
    yield f"Of the {len(names)} incidents, {len(dict(replays))} have been replayed. The others are unverified."
    yield from ("", "| Incident | Tools | Result |", "|---|---|---|")
    for name, tools in replays:
        yield f"| `{name}` | `{tools}` | {describe_edition([read_incident(name, tools)], recordings, 'incident')} |"


def render_slips(folder: Path = SLIP_FOLDER) -> Iterator[str]:
    """Yield the totals of the recorded slips, followed by a table of those that differ."""
    totals: Counter[tuple[str, bool]] = Counter()
    rows = []
    paths = sorted(folder.glob("*.session.jsonl"))
    for path in paths:
        header, *_ = lines = read_recording(path)
        differences = [(number, field) for number, line in enumerate(lines, 1) for field in line.get("differs", ())]
        totals.update(count_matches(lines, differences))
        if differences:
            fields = ", ".join(f"`{field}`" for field in sorted({field for _, field in differences}))
            rows.append(f"| `{path.name.partition('.')[0]}` | {fields} | {header.get('about', 'Not explained')} |")
    counts = (f"{totals[kind, True]} of {totals[kind, True] + totals[kind, False]}" for kind in RESULT_KINDS)
    yield from ("", f"| Slips without a difference | {' | '.join(map(str.capitalize, RESULT_KINDS))} |")
    yield "|---" * (len(RESULT_KINDS) + 1) + "|"
    yield f"| {len(paths) - len(rows)} of {len(paths)} | {' | '.join(counts)} |"
    if rows:
        yield from ("", "| Recording | Differs in | Reason |", "|---|---|---|", *rows)


def count_repeats(lines: Lines) -> tuple[int, int]:
    """Return how many of the compared states of a recording equal the previous one, and how many there are."""
    first = lines[0].get("slip", {}).get("line", 1)
    states = [(number, line["state"]) for number, line in enumerate(lines, 1) if "state" in line]
    repeats = sum(number >= first and state == previous for (_, previous), (number, state) in pairwise(states))
    return repeats, sum(number >= first for number, _ in states)


def render_repeats() -> Iterator[str]:
    """Yield the lines of the table of the states that repeat the previous one."""
    groups = {
        "Lessons": FOLDER.glob("[0-9]*"),
        "Tasks": FOLDER.glob("task-*"),
        "Incidents": FOLDER.glob("incident-*"),
        "Slips": SLIP_FOLDER.glob("slip-*"),
    }
    yield from ("", "| Recordings | States | States that repeat the previous one |", "|---|---:|---:|")
    for name, paths in groups.items():
        counts = [count_repeats(read_recording(path)) for path in paths]
        yield f"| {name} | {sum(total for _, total in counts)} | {sum(repeats for repeats, _ in counts)} |"

"""Generate the tables of the lessons, tasks, and incidents that have been replayed on real nodes."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path

from hasim.course.lessons import LESSONS
from hasim.course.selections import list_incident_ids
from scripts.real_nodes.compare import read_recording
from scripts.real_nodes.course import (
    EDITIONS,
    FOLDER,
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
    for lesson in LESSONS:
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
    """Yield the lines of the table of the incidents that have been recorded."""
    recordings = index_recordings()
    recorded = {lines[0]["course"] for lines in recordings.values()}
    yield from ("", "| Incident | Tools | Result |", "|---|---|---|")
    for name in list_incident_ids():
        for tools in EDITIONS:
            if f"incident-{name}-{tools}" in recorded:
                result = describe_edition([read_incident(name, tools)], recordings, "incident")
                yield f"| `{name}` | `{tools}` | {result} |"

"""The state of the cluster at the end of each card of a lesson, and of each scene of its demos."""

import re
from collections.abc import Iterator
from itertools import pairwise
from typing import NamedTuple

from hasim import Session
from hasim.course import load_task
from hasim.course.lessons.checkpoints import FOLDER, SUFFIX, get_builtin_path, parse_cells
from hasim.course.lessons.compiled import LESSONS
from hasim.course.lessons.demos import build_demo
from hasim.course.lessons.registry import expand_id, list_ids

LESSON_NAMES = sorted(path.name.removesuffix(f".crm{SUFFIX}") for path in FOLDER.glob(f"*.crm{SUFFIX}"))
DEMOS = {name: table for lesson in LESSONS for name, table in lesson.demos.items()}
_INPUT_KEYS = {"run", "write", "wait", "settle", "fault"}


class Card(NamedTuple):
    """A session at the end of a card, and the steps that the card added."""

    name: str
    session: Session
    steps: range


def list_cards(lesson: str, tools: str = "crm") -> Iterator[Card]:
    """Yield the cards that have inputs. An exercise or incident ends with its sample solution."""
    for cell in parse_cells(get_builtin_path(lesson, tools).read_text(encoding="utf-8")):
        if cell.header:
            session = Session._from_header(cell.header)
        start = len(session.history)
        for data in cell.inputs:
            session.apply(data)
        if cell.inputs:
            yield Card(f"{lesson}/{cell.id}", session.fork(), range(start, len(session.history)))
        match = re.match(r'(?:exercise|incident)\("([\w/-]+)"', cell.source)
        if match and expand_id(match[1]) in list_ids("exercise", "incident"):  # Otherwise, it is a question.
            task = load_task(match[1])
            task.solve()
            yield Card(f"{lesson}/{cell.id}", task.session, range(len(task.session.history)))


def list_scenes(demo: str) -> Iterator[Card]:
    """Yield the scenes of a demo that have inputs."""
    session, rows = build_demo(DEMOS[demo], "en", "crm")
    starts = [0]
    for row in rows:
        if "note" in row:
            starts.append(len(session.history))
        if _INPUT_KEYS & row.keys():
            session.apply(row)
    for number, (start, end) in enumerate(pairwise(sorted({*starts, len(session.history)})), 1):
        scene = session.fork()
        scene.replay.seek(end)
        yield Card(f"demo {demo}/{number}", scene.fork(), range(start, end))

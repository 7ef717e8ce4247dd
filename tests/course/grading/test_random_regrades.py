"""Property test: in any order of hand-ins, edits, marks, and runs, grading never undoes a decision."""

from contextlib import chdir
from dataclasses import dataclass, field
from pathlib import Path
from tempfile import TemporaryDirectory

import pytest
from hypothesis import settings
from hypothesis import strategies as st
from hypothesis.stateful import (
    RuleBasedStateMachine,
    initialize,
    invariant,
    precondition,
    rule,
    run_state_machine_as_test,
)

from hasim.course.grading.workers import WorkerPool
from tests.support.cib_strategies import make_settings
from tests.support.class_folders import hand_in, read_csv, read_grade, read_outputs, run_grade, write_canvas, write_csv

NAMES = st.sampled_from(["Lee, Ann", "Kim, Bo", "Kim, Robert", "山田, 花子", "=Diaz, Cy"])
POINTS = st.sampled_from([0, 50, 100])
CHOICE = st.integers(0, 11)
GRADEBOOK, UPLOAD = "grades.csv", "grades-upload.csv"
OPTIONS = ("--roster", "roster.csv", "--lessons", "1", "--assignment", "HW", "-o", GRADEBOOK)


@dataclass
class Learner:
    """A user of Canvas, with their best points in each folder."""

    name: str
    mark: str = ""
    points: dict[str, int] = field(default_factory=dict)


class Term(RuleBasedStateMachine):
    """An instructor's folder and Canvas. `totals` has the last totals that were written, by user number."""

    def __init__(self) -> None:
        super().__init__()
        self.folder = TemporaryDirectory()
        self.directory = chdir(self.folder.name)
        self.directory.__enter__()
        self.learners: dict[int, Learner] = {}
        self.totals: dict[int, int] = {}
        self.notes: list[str] = []
        self.edited: set[str] = set()
        self.count = 100

    def teardown(self) -> None:
        self.directory.__exit__(None, None, None)
        self.folder.cleanup()

    def choose(self, choice: int) -> tuple[int, Learner]:
        return list(self.learners.items())[choice % len(self.learners)]

    def make_note(self, path: str) -> str:
        self.notes.append(f"note {len(self.notes)}!")
        self.edited.add(path)
        return self.notes[-1]

    @initialize(names=st.lists(NAMES, min_size=2, max_size=3), points=POINTS)
    def start(self, names: list[str], points: int) -> None:
        for folder in ("class", "late"):
            Path(folder).mkdir()
        for choice, name in enumerate(names):
            self.enroll(name)
            self.submit(choice, points, "class")
        self.grade(has_late=True, option="")

    @rule(name=NAMES)
    def enroll(self, name: str) -> None:
        self.count += 1
        self.learners[self.count] = Learner(name)

    @precondition(lambda self: len(self.learners) > 1)
    @rule(choice=CHOICE)
    def drop(self, choice: int) -> None:
        del self.learners[self.choose(choice)[0]]

    @rule(choice=CHOICE, name=NAMES)
    def rename(self, choice: int, name: str) -> None:
        """Download the work again, as Canvas now names it."""
        number, learner = self.choose(choice)
        learner.name = name
        for path in list(Path().glob(f"*/*_{number}_*.jsonl")):
            path.rename(path.with_name(f"{name}_{path.name.partition('_')[2]}"))

    @rule(choice=CHOICE, points=POINTS, folder=st.sampled_from(["class", "late"]))
    def submit(self, choice: int, points: int, folder: str) -> None:
        """Hand in work, or replace it with better or worse work."""
        number, learner = self.choose(choice)
        learner.points[folder] = points
        hand_in(f"{folder}/{learner.name}_{number}_1_work.jsonl", points)

    @rule(choice=CHOICE, mark=st.sampled_from(["0.00", "11.50", "EX", "N/A"]))
    def mark_in_canvas(self, choice: int, mark: str) -> None:
        self.choose(choice)[1].mark = mark

    @rule(path=st.sampled_from([GRADEBOOK, UPLOAD]), row=CHOICE, column=CHOICE)
    def type_into_table(self, path: str, row: int, column: int) -> None:
        """Fill or change a cell, also in the heading, in a new row, or in a new column."""
        rows = read_csv(path) or [[]]
        table = [[*cells, ""] for cells in (*rows, [""] * len(rows[0]))]
        cells = table[row % len(table)]
        column %= len(cells)
        kept = cells[column] if "note" in cells[column] else ""
        cells[column] = kept + self.make_note(path)
        write_csv(path, table)

    @rule(choice=CHOICE)
    def type_into_page(self, choice: int) -> None:
        pages = [Path("grades.html"), *sorted(Path("grades-feedback").iterdir())]
        page = pages[choice % len(pages)]
        note = self.make_note(page.as_posix())
        page.write_text(page.read_text("utf-8").replace("</body>", f"{note}</body>"), encoding="utf-8")

    @rule(path=st.sampled_from([GRADEBOOK, UPLOAD]), encoding=st.sampled_from(["utf-8", "utf-8-sig"]))
    def save_in_spreadsheet(self, path: str, encoding: str) -> None:
        if rows := read_csv(path):
            write_csv(path, [[cell.removesuffix(".00") for cell in row] for row in rows], encoding)

    @rule(has_late=st.booleans(), option=st.sampled_from(["", "--replace", "--upload-all"]), imports=st.booleans())
    def grade(self, has_late: bool, option: str, imports: bool = False) -> None:
        """Download the export, grade, and perhaps import the upload."""
        folders = ["class", "late"] if has_late else ["class"]
        write_canvas(*((learner.name, number, learner.mark) for number, learner in self.learners.items()))
        work = {
            number: [each.points[key] for key in folders if key in each.points]
            for number, each in self.learners.items()
        }
        totals = {number: max(points) for number, points in work.items() if points}
        has_fall = any(totals.get(number, -1) < total for number, total in self.totals.items())
        before = read_outputs()
        status, errors = run_grade(*folders, *OPTIONS, *filter(None, [option]))
        if status not in (0, 2):  # The file of a learner who has left gives 2.
            assert (status, read_outputs()) == (73, before), errors
            assert option != "--replace", errors
            assert has_fall or self.edited, errors
            return
        assert option == "--replace" or not (has_fall or GRADEBOOK in self.edited)
        after = read_outputs()
        assert all(after[path] == content for path, content in before.items() if "backup" in path)
        assert [row[3] for row in read_csv(GRADEBOOK)[1:]] == [str(totals.get(number, "")) for number in self.learners]
        changed = {number for number, _ in totals.items() ^ self.totals.items()}
        if before and GRADEBOOK not in self.edited:
            assert f"\n{len(changed)} total" in errors
        self.totals = totals
        self.edited = {path for path in self.edited if b"note " in after.get(path, b"")}
        if UPLOAD not in self.edited:
            self.check_upload(sends_all=option == "--upload-all", imports=imports)

    def check_upload(self, *, sends_all: bool, imports: bool) -> None:
        sent = {int(row[1]): row[-1] for row in read_csv(UPLOAD)[2:]}
        grades = {number: f"{total / 10:.2f}" for number, total in self.totals.items()}
        for number, learner in self.learners.items():
            is_open = not learner.mark or (sends_all and learner.mark != grades.get(number))
            assert sent.get(number) == (grades.get(number) if is_open else None)
            if imports:
                learner.mark = sent.get(number, learner.mark)

    @rule()
    def grade_everything(self) -> None:
        self.grade(has_late=True, option="")

    @invariant()
    def check_notes(self) -> None:
        contents = b"".join(read_outputs().values())
        assert [note for note in self.notes if note.encode() not in contents] == []


@pytest.mark.slow
def test_grading_again_loses_nothing(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(WorkerPool, "grade", read_grade)
    run_state_machine_as_test(Term, settings=settings(make_settings(60), stateful_step_count=20))  # type: ignore[no-untyped-call]

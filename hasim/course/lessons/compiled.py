"""Lessons as ``hasim build`` compiles them: their settings, initial clusters, activities, and demos."""

import json
from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from functools import cache
from pathlib import Path
from typing import Any, Final, NamedTuple

from hasim.course.errors import ExerciseError, describe_unknown
from hasim.course.exercise import ExerciseSetup
from hasim.course.lessons.checkpoints import SUFFIX as CHECKPOINTS_SUFFIX
from hasim.course.lessons.checkpoints import get_builtin_path
from hasim.course.variants import Text
from hasim.host_files import check_in_folder, read_saved
from hasim.session import Session
from hasim.simulator.tools.equivalents.verbs import CRM

COMPILED_FOLDER: Final = Path(__file__).parents[1] / "compiled"
COMPILED_SUFFIX: Final = ".lesson.json"
COMPILED_FORMAT: Final = 1
STUDENT_COPY_KEY: Final = "is_student_copy"
"""The key that marks a compiled file from which the solutions have been removed."""
CELL_FUNCTIONS: Final = ("exercise", "export_project", "import_cluster", "incident", "on_call", "your_turn")
"""The functions of `hasim.lab` that the cells of a lesson can call without importing them."""


class Edition(NamedTuple):
    """The language and the tool of one of a lesson's notebooks."""

    lang: str
    tools: str

    def __str__(self) -> str:
        return self.lang if self.tools == CRM else f"{self.lang}-{self.tools}"


@dataclass(frozen=True, slots=True)
class Lesson:
    """A lesson of the course, another notebook of the course, or an instructor's own lesson.

    Attributes
    ----------
    name : str
        The source's name without its extension, such as ``"05-scores-and-constraints"``.
    folder : pathlib.Path or None
        The folder of an instructor's lesson, or None for a built-in one.
    title : Text
        The title, without the lesson number.
    languages, tools : sequence of str
        The languages and the tools for which there are notebooks.
    topics : sequence of str
        The prefixes of the lesson's activity ids, such as ``"scores"`` for ``"scores/home"``.
    setups : mapping of str to ExerciseSetup
        The initial cluster for each tool. It is empty if the lesson creates its clusters later.
    activities, demos : mapping of str to dict
        The tables that the lesson defines, by id.
    revisions : mapping
        The archive of the activities' earlier definitions.
    notebooks : mapping of str to dict
        The content of an instructor's notebooks by name, from which the learners' copies are updated.
    incidents : sequence of str
        The ids of the library's incidents in the lesson.
    clusters : mapping of str to dict
        The setup tables of the clusters that `~hasim.lab.switch_cluster` can open by name.
    minutes : int
        The expected duration, including the exercises. The course index lists the notebooks that have one.
    prerequisite : int or None
        The number of the lesson to take first.
    is_core : bool
        Whether the lesson is on the core path. The other lessons are optional.
    pause_seconds : float
        The simulated time that passes before each cell or click while the cluster is healthy. It can change when a
        monitor operation detects a failure, so check the lesson's text after changing it.
    mentions_dc : bool
        Whether the text mentions the DC. If not, it does not matter which node is the DC of a learner's cluster.
    """

    name: str
    folder: Path | None
    title: Text
    languages: Sequence[str]
    tools: Sequence[str]
    topics: Sequence[str]
    setups: Mapping[str, ExerciseSetup]
    activities: Mapping[str, Any] = field(repr=False)
    demos: Mapping[str, Any] = field(repr=False)
    revisions: Mapping[str, Any] = field(repr=False)
    notebooks: Mapping[str, Any] = field(default_factory=dict, repr=False)
    incidents: Sequence[str] = ()
    clusters: Mapping[str, Any] = field(default_factory=dict, repr=False)
    minutes: int = 0
    prerequisite: int | None = None
    is_core: bool = False
    pause_seconds: float = 60
    mentions_dc: bool = False

    @classmethod
    def from_compiled(cls, name: str, compiled: Mapping[str, Any], folder: Path | None = None) -> Lesson:
        """Return the lesson for the content of a compiled file."""
        settings = compiled["lesson"]
        setups = {tools: ExerciseSetup.from_table(table) for tools, table in settings["setups"].items()}
        fields = settings | {
            "title": Text(settings["title"]),
            "setups": setups,
            "revisions": compiled.get("revisions", {}),
            "notebooks": compiled.get("notebooks", {}),
        }
        return cls(name, folder, activities=compiled["activities"], demos=compiled["demos"], **fields)

    @property
    def number(self) -> int:
        """The number of a built-in lesson, starting at 1."""
        return int(self.name.partition("-")[0])

    @property
    def editions(self) -> list[Edition]:
        """Every combination of a language and a tool, starting with the original."""
        return [Edition(lang, tools) for tools in self.tools for lang in self.languages]

    def create_cluster(self, name: str, lang: str) -> Session:
        """Create one of `clusters`. The inputs of its setup are part of its history, as those of a cell are."""
        if name not in self.clusters:
            raise ExerciseError(describe_unknown("cluster", name, self.clusters))
        setup = ExerciseSetup.from_table(self.clusters[name])
        session = replace(setup, inputs=()).create_session(lang)
        for entry in setup.inputs:
            session.apply(entry)
        return session

    def get_notebook_name(self, edition: Edition) -> str:
        """Return a notebook's name without its extension. The built-in editions differ by their folders instead."""
        if self.folder is None:
            return self.name
        tags = [tag for tag in edition if tag not in self.editions[0]]  # The original edition needs none.
        return "-".join([self.name, *tags])

    def get_checkpoints_path(self, tools: str) -> Path:
        """Return the checkpoint file for "crm" or "pcs"."""
        if self.folder is None:
            return get_builtin_path(self.name, tools)
        return self.folder / f"{self.name}.{tools}{CHECKPOINTS_SUFFIX}"

    def read_checkpoints(self, tools: str = "") -> str:
        """Return the text of a tool's checkpoint file, by default the original edition's. Raise OSError."""
        path = self.get_checkpoints_path(tools or self.tools[0])
        if self.folder:
            check_in_folder(path, self.folder)
        return read_saved(str(path))

    def format_setup_cell(self, edition: Edition, functions: Iterable[str]) -> str:
        """Return the cell that imports `functions` and starts the lesson."""
        if not self.setups:
            return f"from hasim.lab import {', '.join(sorted(functions))}"
        # An instructor's lesson, which has a folder, is started by name. A built-in one is started by number.
        if self.folder:
            arguments = [json.dumps(self.name), f"lang={json.dumps(edition.lang)}"]
        else:
            arguments = [str(self.number)]
        if self.folder or edition.tools != CRM:
            arguments.append(f"tools={json.dumps(edition.tools)}")
        names = ", ".join(sorted({*functions, "start_lesson"}))
        return f"from hasim.lab import {names}; session, board = start_lesson({', '.join(arguments)})"


def read_compiled(path: Path) -> dict[str, Any]:
    """Return the content of a compiled file. Raise OSError, or ExerciseError if it is not such a file."""
    with suppress(ValueError, RecursionError):
        compiled = json.loads(read_saved(str(path)))
        match compiled:
            case {"format": version, "lesson": dict(), "activities": dict(), "demos": dict()}:
                if version == COMPILED_FORMAT:
                    return dict(compiled)
    raise ExerciseError(f"{path.name} is damaged, or was built with an incompatible version of hasim")


@cache
def load_builtin() -> dict[str, dict[str, Any]]:
    """Return the content of the course's compiled files by name, in order. The result must not be modified."""
    paths = sorted(COMPILED_FOLDER.glob(f"*{COMPILED_SUFFIX}"))
    return {path.name.removesuffix(COMPILED_SUFFIX): json.loads(path.read_bytes()) for path in paths}


def read_lesson(folder: Path, name: str) -> Lesson:
    """Return an instructor's lesson. Raise OSError or ExerciseError."""
    path = folder / f"{name}{COMPILED_SUFFIX}"
    check_in_folder(path, folder)  # A link could lead to the instructor's copy, which has the solutions.
    try:
        return Lesson.from_compiled(name, read_compiled(path), folder)
    except (AttributeError, KeyError, TypeError) as error:
        raise ExerciseError(f"{path.name} is damaged") from error


def list_own_lessons(folder: Path) -> list[Lesson]:
    """List the instructor's lessons in a folder, except for unreadable ones."""
    lessons = []
    for path in sorted(folder.glob(f"*{COMPILED_SUFFIX}")):
        with suppress(OSError, ExerciseError):
            lessons.append(read_lesson(folder, path.name.removesuffix(COMPILED_SUFFIX)))
    return lessons


_NOTEBOOKS: Final = tuple(
    Lesson.from_compiled(name, compiled) for name, compiled in load_builtin().items() if "title" in compiled["lesson"]
)
LESSONS: Final = tuple(lesson for lesson in _NOTEBOOKS if lesson.minutes)
"""The lessons of the course, in order."""
GUIDED_NOTEBOOKS: Final = tuple(lesson for lesson in _NOTEBOOKS if lesson.minutes or lesson.setups)
"""The lessons and the workshop, which runs like a lesson but is not part of the course's sequence."""
EXAM: Final = next(lesson for lesson in _NOTEBOOKS if lesson.name == "23-exam")


def get_lesson(number: int) -> Lesson:
    """Return the lesson or the workshop with the given number, or raise ValueError."""
    for lesson in GUIDED_NOTEBOOKS:
        if lesson.number == number:
            return lesson
    raise ValueError(f"There is no lesson {number!r}. Give a number from 1 to {len(LESSONS)}.")

"""Compute the files that are generated from lesson sources, and verify the parts that have changed."""

import json
from collections.abc import Callable, Generator, Iterable, Iterator, Mapping, Sequence
from contextlib import closing, suppress
from pathlib import Path
from typing import Any

from hasim.course.activities.factory import classify_table
from hasim.course.activities.incidents import INCIDENT_PREFIX
from hasim.course.activities.revisions import update_archive
from hasim.course.authoring.compiler import COURSE_DEFAULTS, NAME_PATTERN, NAME_RULE, EditionCell, LessonSource
from hasim.course.authoring.notebook import format_notebook
from hasim.course.authoring.schema import compile_activity
from hasim.course.authoring.self_test import verify_activity
from hasim.course.authoring.source import Block, SourceError
from hasim.course.authoring.stamps import check_stamps, write_stamps
from hasim.course.authoring.student_copy import list_revealing_values, remove_solutions
from hasim.course.errors import ExerciseError, KeyPath, TableError
from hasim.course.exercise import ExerciseSetup
from hasim.course.lessons.checkpoints import RecordedCell, format_cells, parse_cells
from hasim.course.lessons.compiled import (
    COMPILED_FOLDER,
    COMPILED_FORMAT,
    COMPILED_SUFFIX,
    LESSONS,
    Edition,
    Lesson,
    read_compiled,
)
from hasim.course.lessons.demos import verify_demo
from hasim.course.lessons.graded_work import (
    RENAMED_KEY,
    REUSED_KEY,
    SOURCE_KEY,
    WITHDRAWN_KEY,
    hash_source,
    list_former_ids,
    list_present_ids,
)
from hasim.course.lessons.notebooks import LANGUAGE_KEY, find_lessons_folder, find_sources_folder
from hasim.course.lessons.registry import list_gradable_ids, register_activities
from hasim.course.lessons.setup_errors import create_session, find_broken_line, list_causes
from hasim.host_files import read_saved, read_text
from hasim.replay.log.inputs import RunAction
from hasim.replay.log.steps import Step
from hasim.session import Session, SessionError

Recorder = Callable[[Lesson, Edition, Sequence[tuple[str, str]]], Generator[tuple[RecordedCell, Session]]]
"""A function that runs (id, source) pairs, and yields the recording and the lesson's cluster after each."""
Reporter = Callable[[str], None]
"""A function that shows a line of progress, or a warning."""


class Build:
    """The build of one compiled file, `target`. It writes nothing, and raises SourceError for a mistake in `path`.

    `blocks` has the source of each activity. With `force`, the unchanged parts are verified and recorded too.
    """

    def __init__(
        self, path: Path, target: Path, compiled: dict[str, Any], blocks: Mapping[str, Block], *, force: bool
    ) -> None:
        self.path = path
        self._target = target
        self._compiled = compiled
        self._blocks = blocks
        try:
            self._previous = read_compiled(target) if target.exists() else {}
        except ExerciseError as error:
            raise SourceError(1, f"{error}; restore it, or delete it if no learner has used the lesson") from None
        # A part that is the same as in the previous build is not verified again.
        self._verified = {} if force else self._previous

    def render(self, course: Sequence[Lesson]) -> dict[Path, str]:
        """Return the files that need no simulation. The compiled file is the last."""
        is_builtin = self._target.parent == COMPILED_FOLDER
        archive = update_archive(self._previous, self._compiled["activities"], is_draft=is_builtin)
        compiled = self._compiled | {"revisions": archive}
        return {self._target: _format_compiled(compiled)}

    def simulate(self, recorder: Recorder, report: Reporter) -> dict[Path, str]:
        """Verify the parts that have changed, and return the new checkpoint files."""
        for name, table in self._compiled["activities"].items():
            if classify_table(table) != "step" and self._has_changed(("activities", name), ("lesson", "tools")):
                report(f"{self.path}: verifying {name}")
                block = self._blocks[name]
                with block.locate_errors():
                    verify_activity(name, table, self._compiled["lesson"]["tools"], warn=self._warn_at(block, report))
        return {}

    def _warn_at(self, block: Block, report: Reporter) -> Callable[[TableError], None] | None:
        """Return a function that reports an unchecked requirement, or None if it must fail a built-in lesson."""
        if self._target.parent == COMPILED_FOLDER:
            return None
        return lambda gap: report(f"{self.path}:{block.find_line(gap.path)}: warning: {gap.reason}")

    def _has_changed(self, *keys: tuple[str, str]) -> bool:
        """Return whether any (section, key) entry of the compiled file differs from the last verified build."""
        return any(self._compiled[part].get(key) != self._verified.get(part, {}).get(key) for part, key in keys)


class LibraryBuild(Build):
    """The build of the built-in incidents. Each file in `folder` is the body of a task."""

    def __init__(self, folder: Path, *, force: bool = False) -> None:
        blocks = {}
        tables = {}
        for path in sorted(folder.glob("*.toml"), key=lambda path: path.stem):
            name = INCIDENT_PREFIX + path.stem
            block = Block("task", read_text(str(path)), file=path.name)
            blocks[name] = block
            with block.locate_errors():
                tables[name] = compile_activity(name, block.parse_table(), block.kind)
        register_activities(tables)  # The exam copies incidents.
        compiled = {"format": COMPILED_FORMAT, "lesson": COURSE_DEFAULTS, "activities": tables, "demos": {}}
        super().__init__(folder, COMPILED_FOLDER / f"{folder.name}{COMPILED_SUFFIX}", compiled, blocks, force=force)


class LessonBuild(Build):
    """The build of a lesson source. With `stamp`, its translations are marked as up to date."""

    def __init__(self, path: Path, *, stamp: bool = False, force: bool = False) -> None:
        if path.suffix != ".md" or not NAME_PATTERN.fullmatch(path.stem):
            raise SourceError(1, NAME_RULE)
        is_builtin = path.resolve().parent == find_sources_folder()
        folder = None if is_builtin else path.parent  # Only an instructor's lesson has a folder of its own.
        source = LessonSource(path.stem, read_text(str(path)), folder)
        self._source = source
        self.lesson = source.lesson
        self._stamp = stamp
        if not stamp:
            check_stamps(source.cells, self.lesson.languages[0])
        target = (folder or COMPILED_FOLDER) / f"{path.stem}{COMPILED_SUFFIX}"
        super().__init__(path, target, source.compiled, source.activity_blocks, force=force)

    def render(self, course: Sequence[Lesson]) -> dict[Path, str]:
        """Return the notebooks, the stamped source, and the compiled file."""
        source = self._source
        lesson = self.lesson
        is_builtin = lesson.folder is None
        files = {}
        for edition in lesson.editions:
            path = self._get_notebook_path(edition)
            # A built-in notebook keeps the previews that its present file has.
            previous = read_saved(str(path)) if path.exists() and is_builtin else ""
            files[path] = format_notebook(source, edition, course, _read_reference_page, previous)
        if not is_builtin:  # The learners' copies are updated from the compiled file.
            self._compiled["notebooks"] = {path.stem: json.loads(text) for path, text in files.items()}
        if self._stamp:
            stamped = write_stamps(source.text, source.cells, lesson.languages[0])
            if stamped != source.text:
                files[self.path] = stamped
        if not is_builtin:
            self._compiled[SOURCE_KEY] = hash_source(files.get(self.path, source.text))
            if reused := self._list_reused_earlier():
                self._compiled[REUSED_KEY] = reused
        return files | super().render(course)

    def _list_reused_earlier(self) -> list[str]:
        """List the built-in activities that an earlier build had, and that this one lacks."""
        earlier = {*list_present_ids(self._previous), *list_former_ids(self._previous)}
        removed = earlier.difference(list_present_ids(self._compiled))
        return sorted(removed.intersection(list_gradable_ids()))

    def _report_removed_tasks(self, report: Reporter) -> None:
        """Warn of each graded activity that this build removes without saying what becomes of the work on it."""
        compiled = self._compiled
        accounted = {*list_present_ids(compiled), *compiled.get(RENAMED_KEY, ()), *compiled.get(WITHDRAWN_KEY, ())}
        for name in list_present_ids(self._previous):
            if name not in accounted:
                short = json.dumps(name.removeprefix(f"{self.lesson.topics[0]}/"))
                advice = f'add renamed.{short} = "NEW" or withdrawn = [{short}] to the {{lesson}} block'
                place = f"{self.path}:{self._source.settings_block.line}"
                report(f"{place}: warning: {name} is gone; if learners have had it, {advice}")

    def _get_notebook_path(self, edition: Edition) -> Path:
        """Return where an edition's notebook is written. Raise SourceError if an unrelated notebook is in the way."""
        folder = self.lesson.folder or find_lessons_folder() / str(edition)
        path = folder / f"{self.lesson.get_notebook_name(edition)}.ipynb"
        if self.lesson.folder and path.exists() and f'"{LANGUAGE_KEY}"' not in read_saved(str(path)):
            raise SourceError(1, f"{path} was not built from a lesson source; rename it, so that it is not replaced")
        return path

    def simulate(self, recorder: Recorder, report: Reporter) -> dict[Path, str]:
        """Verify the activities, demos, and cells that have changed, and return the new checkpoint files."""
        lesson = self.lesson
        if lesson.folder:
            self._report_removed_tasks(report)
        files = super().simulate(recorder, report)
        for name, table in lesson.demos.items():
            if self._has_changed(("demos", name), ("lesson", "tools")):
                report(f"{self.path}: playing the demo {name}")
                with self._source.demo_blocks[name].locate_errors():
                    verify_demo(table, lesson.tools)
        # These are (section, key) entries of the compiled file. A change to any of them outdates the checkpoints.
        steps = [("activities", name) for name, table in lesson.activities.items() if classify_table(table) == "step"]
        settings = [("lesson", "setups"), ("lesson", "clusters"), ("lesson", "pause_seconds")]
        has_changed = self._has_changed(*settings, *steps)
        for tools in lesson.setups:
            if has_changed or not self._has_recorded_cells(tools):
                report(f"{self.path}: running the cells and steps with {tools}")
                files[lesson.get_checkpoints_path(tools)] = self._record(tools, recorder, report)
        return files

    def _list_code_cells(self, tools: str) -> list[EditionCell]:
        return [cell for cell in self._source.list_cells(Edition(self.lesson.languages[0], tools)) if cell.is_code]

    def _has_recorded_cells(self, tools: str) -> bool:
        """Return whether the checkpoint file for a tool exists and has the present code cells."""
        with suppress(OSError, SessionError):
            recorded = parse_cells(read_saved(str(self.lesson.get_checkpoints_path(tools))))
            return _list_sources(recorded) == _list_sources(self._list_code_cells(tools))
        return False

    def _record(self, tools: str, recorder: Recorder, report: Reporter) -> str:
        """Run the lesson, verify each step on the cluster that the learner gets, and return the checkpoint file."""
        source = self._source
        cells = self._list_code_cells(tools)
        recorded = []
        session = None
        self._verify_setups(tools, report)
        edition = Edition(self.lesson.languages[0], tools)
        with closing(recorder(self.lesson, edition, _list_sources(cells))) as results:
            for cell in cells:
                block = cell.block
                with block.locate_errors():
                    # `session` is still the cluster before this cell, which runs only when `next` is called.
                    if source.is_step(block):
                        name, table = source.get_activity_id(block), source.get_table(block)
                        verify_activity(name, table, [tools], session, warn=self._warn_at(block, report))
                    result, session = next(results)
                recorded.append(result)
                is_builtin = self.lesson.folder is None
                if block.kind in ("lesson", "run") and not is_builtin:  # Tests check the built-in lessons' output.
                    self._report_failures(block, result, session, report)
        return format_cells(recorded)

    def _report_failures(self, block: Block, cell: RecordedCell, session: Session, report: Reporter) -> None:
        """Warn of each command that has failed in the cell that has just run, or in the setup that it has opened."""
        steps: Sequence[Step]
        path: KeyPath
        if cell.header:  # The cell has started a new cluster.
            steps = session.replay.setup_steps
            path = ("setup", "inputs")
        else:
            steps = session.history[len(session.history) - len(cell.inputs) :]
            path = ()
        for line, failure in _describe_failures(steps):
            report(f"{self.path}:{block.find_line(path, line)}: warning: {failure}")

    def _verify_setups(self, tools: str, report: Reporter) -> None:
        """Locate the errors in the lesson's clusters, and warn if the first one cannot start its resources."""
        block = self._source.settings_block
        setup = self.lesson.setups[tools]
        with block.locate_errors():
            session = create_session(setup, ("setup",))
            for name, table in self.lesson.clusters.items():
                create_session(ExerciseSetup.from_table(table), ("clusters", name))
        if not self.lesson.folder:  # The lesson is built in, and the warning is for instructors.
            return
        broken_line = find_broken_line(setup, session)
        if broken_line is not None:
            line_number = block.find_line(("setup", "configure"), broken_line)
            report(f"{self.path}:{line_number}: warning: a resource never starts")
            for cause in list_causes(session):
                report(cause)

    def render_student_copy(self, files: Mapping[Path, str], folder: Path, report: Reporter) -> dict[Path, str]:
        """Return the files to hand out in `folder`. `files` has the results of `render` and `simulate`."""
        lesson = self.lesson
        for name, table in lesson.activities.items():
            for placeholder in list_revealing_values(name, table):
                place = f"{self.path}:{self._blocks[name].find_line(('values',))}"
                problem = f"the student copy keeps the values of {placeholder}, which may give the answer"
                report(f"{place}: warning: {problem}")
        paths = [*map(self._get_notebook_path, lesson.editions), *map(lesson.get_checkpoints_path, lesson.setups)]
        copies = {folder / path.name: files.get(path) or read_saved(str(path)) for path in paths}
        return copies | {folder / self._target.name: _format_compiled(remove_solutions(self._compiled))}


def _format_compiled(compiled: Mapping[str, Any]) -> str:
    return json.dumps(compiled, ensure_ascii=False, indent=1) + "\n"


def _read_reference_page(name: str) -> str:
    """Return a page for a built-in notebook to include, because a learner's copy of the course has no docs folder."""
    return (Path(__file__).parents[3] / "docs" / "reference" / f"{name}.md").read_text(encoding="utf-8")


def _describe_failures(steps: Iterable[Step]) -> Iterator[tuple[str, str]]:
    """Yield the failed commands with descriptions. They are not errors, because a lesson may intend them."""
    for step in steps:
        action = step.input.action
        if isinstance(action, RunAction) and step.result.exit:
            first_line, _, _ = step.result.stderr.strip().partition("\n")
            reason = first_line or f"exit status {step.result.exit}"
            yield action.line, f"{action.line!r} fails on {action.node}: {reason}"


def list_course(builds: Iterable[Build]) -> list[Lesson]:
    """Return the lessons that the course will have after the builds."""
    built = [build.lesson for build in builds if isinstance(build, LessonBuild) and build.lesson.folder is None]
    lessons = {lesson.name: lesson for lesson in (*LESSONS, *built)}
    return [lesson for _, lesson in sorted(lessons.items()) if lesson.minutes]


def _list_sources(cells: Iterable[RecordedCell | EditionCell]) -> list[tuple[str, str]]:
    return [(cell.id, cell.source) for cell in cells]

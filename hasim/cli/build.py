"""``hasim build``: verify lesson sources, and write their notebooks, checkpoints, and compiled files."""

import sys
from argparse import Namespace
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path

from hasim.cli.arguments import CommandParser
from hasim.cli.console import CommandError, ExitStatus, escape_control_characters, print_error, report_write_errors
from hasim.course.authoring.build import Build, LessonBuild, LibraryBuild, list_course
from hasim.course.authoring.source import SourceError
from hasim.course.lessons.notebooks import find_sources_folder
from hasim.course.lessons.registry import isolate_registry
from hasim.host_files import read_allowed_mode, write_text

EXAMPLES = ("hasim build week3.md", "hasim build week3.md --student handout", "hasim build --check lessons")


def add_arguments(parser: CommandParser) -> None:
    """Define the arguments of the command."""
    parser.add_argument(
        "sources",
        metavar="FILE",
        nargs="+",
        type=Path,
        help="lesson source, or a folder of them; its Python cells run with your permissions",
    )
    mode = parser.add_mutually_exclusive_group()
    mode.add_argument("--check", action="store_true", help="write nothing; fail if a generated file is out of date")
    mode.add_argument("--stamp", action="store_true", help="mark all translations as up to date")
    parser.add_argument("--force", action="store_true", help="also verify and record the unchanged parts")
    parser.add_argument(
        "--student", metavar="FOLDER", type=Path, help="also write a copy without graded solutions or answers to FOLDER"
    )


@isolate_registry()
def run(args: Namespace) -> ExitStatus:
    """Build the lessons, and write the files that have changed once all lessons have passed."""
    from hasim.lab.lesson.recorder import record_cells  # Loads IPython and the widgets.

    builds: list[Build] = []
    for path in _list_sources(args.sources):
        with _report_source_errors(path):
            if path.is_dir():
                builds.append(LibraryBuild(path, force=args.force))
            else:
                builds.append(LessonBuild(path, stamp=args.stamp, force=args.force))
    lessons = _list_student_lessons(builds, args.student) if args.student else []
    course, files = list_course(builds), dict[Path, str]()
    source_of: dict[Path, Path] = {}
    for build in builds:
        with _report_source_errors(build.path):
            rendered = build.render(course)
        files |= rendered
        source_of |= dict.fromkeys(rendered, build.path)
    for build in builds:
        with _report_source_errors(build.path):
            simulated = build.simulate(record_cells, _report)
        # A compiled file marks the checkpoints as current, so it is written after them.
        files = simulated | files
        source_of |= dict.fromkeys(simulated, build.path)
    for lesson in lessons:
        copies = lesson.render_student_copy(files, args.student, _report)
        files |= copies
        source_of |= dict.fromkeys(copies, lesson.path)
    changed = {path: text for path, text in files.items() if not path.exists() or path.read_bytes() != text.encode()}
    for path, text in changed.items():
        if args.check:
            print_error(f"{path} is out of date")
            continue
        with report_write_errors(str(path)):
            path.parent.mkdir(parents=True, exist_ok=True)
            write_text(str(path), text, allowed_mode=read_allowed_mode([str(source_of[path])]))
        print(f"Wrote {path}")
    if not changed:
        print("Everything is up to date.")
    return ExitStatus.CHECK_FAILED if args.check and changed else ExitStatus.OK


def _list_student_lessons(builds: Sequence[Build], folder: Path) -> list[LessonBuild]:
    lessons = [build for build in builds if isinstance(build, LessonBuild) and build.lesson.folder]
    if len(lessons) < len(builds):
        raise CommandError("--student is only for your own lessons", ExitStatus.USAGE)
    if any((folder / build.path.name).exists() for build in lessons):
        raise CommandError(f"{folder} has the lesson's source; choose another folder for --student", ExitStatus.USAGE)
    return lessons


def _list_sources(paths: Sequence[Path]) -> Iterator[Path]:
    """Yield the lesson sources and, if it is selected, the folder of the built-in incidents."""
    library = find_sources_folder() / "incidents"
    for path in paths:
        if path.resolve() == library.parent:
            yield path / library.name
        if path.resolve() == library or not path.is_dir():
            yield path
        elif sources := sorted(file for file in path.glob("*.md") if not file.name.startswith("README")):
            yield from sources
        else:
            raise CommandError(f"{path}: no lesson sources (*.md) in this folder", ExitStatus.NO_INPUT)


def _report(line: str) -> None:
    print(escape_control_characters(line), file=sys.stderr, flush=True)


@contextmanager
def _report_source_errors(path: Path) -> Iterator[None]:
    try:
        yield
    except SourceError as error:
        raise CommandError(f"{path / error.file}:{error.line}: {error}", ExitStatus.INVALID_DATA) from error

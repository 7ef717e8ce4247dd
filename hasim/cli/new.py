"""``hasim new``: create a lesson source from the template or from a built-in lesson."""

import os
from argparse import Namespace
from importlib.resources import files
from pathlib import Path
from shlex import quote

from hasim.cli.arguments import CommandParser
from hasim.cli.console import CommandError, ExitStatus, report_write_errors
from hasim.course.authoring.compiler import NAME_PATTERN, NAME_RULE, LessonSource
from hasim.course.authoring.starter import copy_source
from hasim.course.errors import describe_unknown
from hasim.course.lessons.compiled import GUIDED_NOTEBOOKS, LESSONS, Edition
from hasim.course.lessons.notebooks import find_lesson, find_sources_folder
from hasim.course.variants import TOOLS
from hasim.host_files import read_text, write_text
from hasim.simulator.tools.equivalents.verbs import CRM

EXAMPLES = ("hasim new week3.md", "hasim new week4.md --from fencing --lang ja --tools pcs")


def add_arguments(parser: CommandParser) -> None:
    """Define the arguments of the command."""
    parser.add_argument("file", metavar="FILE", help="lesson source to create")
    parser.add_argument("--from", dest="lesson", metavar="LESSON", help="name or number of a built-in lesson to copy")
    languages = LESSONS[0].languages
    parser.add_argument("--lang", choices=languages, default="en", help="language of the lesson (default: %(default)s)")
    parser.add_argument("--tools", choices=TOOLS, default=CRM, help="cluster shell (default: %(default)s)")
    parser.add_argument("--all-editions", action="store_true", help="include every language and both tools")


def run(args: Namespace) -> ExitStatus:
    """Write the source, unless the file exists."""
    path = Path(args.file.removesuffix(".md") + ".md")
    if not NAME_PATTERN.fullmatch(path.stem):
        raise CommandError(f"{args.file}: {NAME_RULE}", ExitStatus.USAGE)
    if os.path.lexists(path):
        raise CommandError(f"{path} already exists", ExitStatus.CANNOT_WRITE)
    edition = None if args.all_editions else Edition(args.lang, args.tools)
    text = copy_source(_read_original(args.lesson), path.stem, edition)
    with report_write_errors(str(path)):
        write_text(str(path), text)
    print(f"Wrote {path}. Edit it, and then run: hasim build {quote(str(path))}")
    return ExitStatus.OK


def _read_original(query: str | None) -> LessonSource:
    if query is None:
        return LessonSource("template", (files("hasim.course.authoring") / "template.md").read_text("utf-8"), None)
    name, names = find_lesson(query, "en") or "", [lesson.name for lesson in GUIDED_NOTEBOOKS]
    if name not in names:
        raise CommandError(describe_unknown("lesson", query, names), ExitStatus.USAGE)
    return LessonSource(name, read_text(str(find_sources_folder() / f"{name}.md")), None)

"""`hasim link`: prints the addresses at which a lesson opens without an installation."""

import argparse
import sys
from importlib.metadata import metadata
from typing import Any

from hasim.cli.launch_urls import PLACEHOLDER, LaunchLinkError, build_launch_links, find_repository
from hasim.course import notebooks
from hasim.course.notebooks import detect_system_language
from hasim.host_files import read_text
from hasim.i18n import LANGUAGES, translate

OK, USAGE = 0, 64


def main(argv: list[str]) -> int:
    """Print a link for each way to open the lesson; returns the exit status."""
    options = _options(argv)
    if isinstance(options, int):
        return options
    lang = options.lang or detect_system_language()
    lesson = notebooks.find_lesson(options.lesson, lang)
    if lesson is None:
        known = ", ".join(notebooks.list_lessons(lang))
        return _say(translate("launch.unknown", lang, lesson=options.lesson, lessons=known))
    owner, name = (options.owner or _find_repository()[0]), (options.name or _find_repository()[1])
    notebook = f"{notebooks.resolve_lesson_language(lang)}/{lesson}.ipynb"
    try:
        found = build_launch_links(owner, name, options.branch, notebook, hub=options.hub, site=options.site)
    except LaunchLinkError as error:
        return _say(str(error))
    for way, link in found._asdict().items():
        if link:
            print(f"{translate(f'ways.{way}', lang)}: {link}")
    if PLACEHOLDER == (owner, name):
        _say(translate("ways.placeholder", lang))
    return OK


def _find_repository() -> tuple[str, str]:
    """The owner and name of the repository, as this checkout, or else the installed package, gives them."""
    try:
        return find_repository(read_text(str(notebooks.find_lessons_folder().parent / "pyproject.toml")))
    except OSError:
        return find_repository(" ".join(metadata("hasim").get_all("Project-URL", [])))


def _say(line: str) -> int:
    print(f"hasim: {line}", file=sys.stderr)
    return USAGE


def _options(argv: list[str]) -> Any:
    parser = argparse.ArgumentParser(prog="hasim link", description="Links that open a lesson with nothing installed.")
    parser.add_argument("--owner", default="", help="who publishes the project; by default, as pyproject.toml says")
    parser.add_argument("--name", default="", help="the project's name there")
    parser.add_argument("--branch", default="main")
    parser.add_argument("--lesson", default="", help="its name or number; the first one by default")
    parser.add_argument("--lang", choices=LANGUAGES, help="the language of the lesson; the system's by default")
    parser.add_argument("--hub", default="", metavar="URL", help="a JupyterHub that has nbgitpuller")
    parser.add_argument("--site", default="", metavar="URL", help="where the JupyterLite site is, if not on its pages")
    try:
        return parser.parse_args(argv)
    except SystemExit as error:
        return USAGE if error.code else OK

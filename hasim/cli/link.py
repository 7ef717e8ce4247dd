"""``hasim link``: print the URLs that open a lesson without an installation."""

from __future__ import annotations

from argparse import Namespace
from importlib.metadata import metadata

from hasim.cli.arguments import CommandParser
from hasim.cli.console import (
    CommandError,
    ExitStatus,
    print_error,
)
from hasim.cli.hosted_lesson_links import PLACEHOLDER, LaunchLinkError, build_launch_links, find_repository
from hasim.cli.lab import LESSON_HELP, resolve_lesson
from hasim.course.notebooks import detect_system_language, find_lessons_folder, resolve_lesson_language
from hasim.host_files import read_text
from hasim.i18n import translate

EXAMPLES = (
    "hasim link --lesson 5",
    "hasim link --lang ja --hub https://hub.example.org",
)


def add_arguments(parser: CommandParser) -> None:
    """Define the arguments of the command."""
    parser.add_argument("--owner", default="", help="owner of the GitHub repository (default: from pyproject.toml)")
    parser.add_argument("--name", default="", help="name of the repository (default: from pyproject.toml)")
    parser.add_argument("--branch", default="main", help="branch to open (default: %(default)s)")
    parser.add_argument("--lesson", default="", help=LESSON_HELP)
    parser.add_argument("--hub", default="", metavar="URL", help="URL of a JupyterHub that has nbgitpuller")
    parser.add_argument("--site", default="", metavar="URL", help="URL of the JupyterLite site (default: GitHub Pages)")
    parser.add_language_option(None, "the system language")


def run(args: Namespace) -> ExitStatus:
    """Print one link per service."""
    lang = args.lang or detect_system_language()
    notebook = f"{resolve_lesson_language(lang)}/{resolve_lesson(args.lesson, lang)}.ipynb"
    owner, name = args.owner or _find_repository()[0], args.name or _find_repository()[1]
    try:
        links = build_launch_links(owner, name, args.branch, notebook, hub=args.hub, site=args.site)
    except LaunchLinkError as error:
        raise CommandError(str(error), ExitStatus.USAGE) from error
    for service, url in links._asdict().items():
        if url:
            print(f"{translate(f'link.{service}', lang)}: {url}")
    if PLACEHOLDER == (owner, name):
        print_error(translate("link.placeholder", lang))
    return ExitStatus.OK


def _find_repository() -> tuple[str, str]:
    """Return the repository's owner and name, from the checkout or else from the package metadata."""
    try:
        return find_repository(read_text(str(find_lessons_folder().parent / "pyproject.toml")))
    except OSError:
        return find_repository(" ".join(metadata("hasim").get_all("Project-URL", [])))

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
from hasim.cli.hosted_lesson_links import (
    PLACEHOLDER,
    LaunchLinkError,
    build_content_links,
    build_launch_links,
    find_repository,
)
from hasim.cli.lab import LESSON_HELP, resolve_lesson
from hasim.course.lessons.notebooks import (
    detect_system_language,
    find_lesson,
    find_lessons_folder,
    resolve_lesson_language,
)
from hasim.host_files import read_text
from hasim.i18n import translate

EXAMPLES = (
    "hasim link --lesson 5",
    "hasim link --lang ja --hub https://hub.example.org",
    "hasim link --content-repo https://github.com/you/lessons --lesson week3.ipynb",
)


def add_arguments(parser: CommandParser) -> None:
    """Define the arguments of the command."""
    parser.add_argument("--owner", default="", help="owner of the GitHub repository (default: from pyproject.toml)")
    parser.add_argument("--name", default="", help="name of the repository (default: from pyproject.toml)")
    parser.add_argument("--branch", default="main", help="branch to open (default: %(default)s)")
    parser.add_argument("--lesson", default="", help=f"{LESSON_HELP}; with --content-repo, a notebook's path in it")
    parser.add_argument("--content-repo", default="", metavar="URL", help="public Git repository with your own lessons")
    parser.add_argument("--content-branch", default="", metavar="BRANCH", help="branch of --content-repo to open")
    parser.add_argument("--hub", default="", metavar="URL", help="URL of a JupyterHub that has nbgitpuller")
    parser.add_argument("--site", default="", metavar="URL", help="URL of the JupyterLite site (default: GitHub Pages)")
    parser.add_language_option(None, "the system language")


def run(args: Namespace) -> ExitStatus:
    """Print one link per service."""
    lang = args.lang or detect_system_language()
    if args.lesson.endswith((".md", ".ipynb")) and not (args.content_repo or find_lesson(args.lesson, lang)):
        raise CommandError(f"{args.lesson}: for your own lesson, add --content-repo URL", ExitStatus.USAGE)
    owner, name = args.owner or _find_repository()[0], args.name or _find_repository()[1]
    try:
        if args.content_repo:
            links = build_content_links(
                owner,
                name,
                args.branch,
                args.content_repo,
                args.lesson,
                content_branch=args.content_branch,
                hub=args.hub,
            )
        else:
            notebook = f"{resolve_lesson_language(lang)}/{resolve_lesson(args.lesson, lang)}.ipynb"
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

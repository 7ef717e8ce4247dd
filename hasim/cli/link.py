"""``hasim link``: print the URLs that open a lesson or a session without an installation."""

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
    list_service_urls,
)
from hasim.cli.input_files import load_session
from hasim.cli.lab import resolve_lesson
from hasim.course.lessons.compiled import Edition
from hasim.course.lessons.notebooks import (
    detect_system_language,
    find_lesson,
    find_lessons_folder,
    resolve_lesson_language,
)
from hasim.course.lessons.shared_session import build_session_url
from hasim.host_files import read_text
from hasim.i18n import translate
from hasim.replay.files.share_link import LinkError, encode_link
from hasim.simulator.tools.equivalents.verbs import CRM, PCS

EXAMPLES = (
    "hasim link --lesson 5 --tools pcs",
    "hasim link --session session.jsonl",
    "hasim link --lang ja --hub https://hub.example.org",
    "hasim link --content-repo https://github.com/you/lessons --lesson week3.ipynb",
)


def add_arguments(parser: CommandParser) -> None:
    """Define the arguments of the command."""
    parser.add_argument("--owner", default="", help="owner of the GitHub repository (default: from pyproject.toml)")
    parser.add_argument("--name", default="", help="name of the repository (default: from pyproject.toml)")
    parser.add_argument("--branch", default="main", help="branch to open (default: %(default)s)")
    parser.add_argument(
        "--lesson",
        default="",
        help="name or number of the lesson (default: the first); with --content-repo, a notebook's path in it",
    )
    parser.add_argument("--session", default="", metavar="FILE", help="session file or link to open in the playground")
    parser.add_argument("--content-repo", default="", metavar="URL", help="public Git repository with your own lessons")
    parser.add_argument("--content-branch", default="", metavar="BRANCH", help="branch of --content-repo to open")
    parser.add_argument("--hub", default="", metavar="URL", help="URL of a JupyterHub (lessons need nbgitpuller)")
    parser.add_argument("--site", default="", metavar="URL", help="URL of the JupyterLite site (default: GitHub Pages)")
    parser.add_argument("--tools", choices=(CRM, PCS), default=CRM, help="cluster shell (default: %(default)s)")
    parser.add_language_option(None, "the system language")


def run(args: Namespace) -> ExitStatus:
    """Print one link per service."""
    lang = args.lang or detect_system_language()
    if args.session and (args.lesson or args.content_repo):
        raise CommandError("--session cannot be combined with --lesson or --content-repo", ExitStatus.USAGE)
    if args.content_repo and args.tools != CRM:
        raise CommandError("with --content-repo, name the edition's notebook instead of --tools", ExitStatus.USAGE)
    if args.lesson.endswith((".md", ".ipynb")) and not (args.content_repo or find_lesson(args.lesson, lang)):
        raise CommandError(f"{args.lesson}: for your own lesson, add --content-repo URL", ExitStatus.USAGE)
    owner, name = args.owner or _find_repository()[0], args.name or _find_repository()[1]
    try:
        if args.session:
            services = list_service_urls(owner, name, args.branch, hub=args.hub, site=args.site)
            links = _build_session_links(args.session, services, Edition(lang, args.tools))
        elif args.content_repo:
            links = build_content_links(
                owner,
                name,
                args.branch,
                args.content_repo,
                args.lesson,
                content_branch=args.content_branch,
                hub=args.hub,
            )._asdict()
        else:
            notebook = f"{Edition(resolve_lesson_language(lang), args.tools)}/{resolve_lesson(args.lesson, lang)}.ipynb"
            links = build_launch_links(owner, name, args.branch, notebook, hub=args.hub, site=args.site)._asdict()
    except LaunchLinkError as error:
        raise CommandError(str(error), ExitStatus.USAGE) from error
    for service, url in links.items():
        if url:
            print(f"{translate(f'link.{service}', lang)}: {url}")
    if PLACEHOLDER == (owner, name):
        print_error(translate("link.placeholder", lang))
    return ExitStatus.OK


def _build_session_links(source: str, services: dict[str, str], edition: Edition) -> dict[str, str]:
    """Return the URL for each service that can carry the session, and report the others."""
    lang = edition.lang
    text = load_session(source).dumps()
    links = {}
    for service, base_url in services.items():
        try:
            links[service] = build_session_url(service, base_url, encode_link(text), edition)
        except LinkError:
            print_error(f"{translate(f'link.{service}', lang)}: {translate('save.link.too_large', lang)}")
    if not links:
        raise CommandError(translate("link.use_file", lang), ExitStatus.INVALID_DATA)
    if len(links) < len(services):
        print_error(translate("link.use_file", lang))
    return links


def _find_repository() -> tuple[str, str]:
    """Return the repository's owner and name, from the checkout or else from the package metadata."""
    try:
        return find_repository(read_text(str(find_lessons_folder().parent / "pyproject.toml")))
    except OSError:
        return find_repository(" ".join(metadata("hasim").get_all("Project-URL", [])))

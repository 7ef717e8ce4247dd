"""``hasim report``: export a saved session as an HTML report."""

from argparse import Namespace

from hasim.cli.arguments import CommandParser
from hasim.cli.console import (
    ExitStatus,
    show_progress,
)
from hasim.cli.input_files import (
    add_session_argument,
    derive_output_path,
    load_session,
)
from hasim.cli.output_files import check_output, write_output
from hasim.export.report import render_report

EXAMPLES = (
    "hasim report session.jsonl",
    "hasim report session.jsonl -o report.html --lang ja",
)


def add_arguments(parser: CommandParser) -> None:
    """Define the arguments of the command."""
    add_session_argument(parser)
    parser.add_argument(
        "-o", "--output", metavar="FILE", help="output file (default: the session file name with the extension .html)"
    )
    parser.add_language_option(None, "the session's language")


def run(args: Namespace) -> ExitStatus:
    """Write the report and print its path."""
    path = args.output or derive_output_path(args.session, ".html")
    check_output(path, [args.session])
    session = load_session(args.session)
    with show_progress("Writing") as progress:
        page = render_report(session, args.lang or session.lang, progress=progress)
    write_output(path, page, [args.session])
    return ExitStatus.OK

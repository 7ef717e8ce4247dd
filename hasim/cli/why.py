"""``hasim why``: explain the state of a resource or node in a CIB file."""

from argparse import Namespace

from hasim.cli.arguments import CommandParser
from hasim.cli.console import (
    CommandError,
    ExitStatus,
    get_local_timezone,
    report_read_errors,
)
from hasim.cli.input_files import (
    load_config,
)
from hasim.importers import ConfigImportError

EXAMPLES = (
    "hasim why cib.xml",
    "hasim why cib.xml httpd --lang ja",
)


def add_arguments(parser: CommandParser) -> None:
    """Define the arguments of the command."""
    parser.add_argument(
        "file", metavar="FILE", help="a CIB with its status section, such as the output of cibadmin --query"
    )
    parser.add_argument(
        "name", metavar="NAME", nargs="?", default="", help="a resource or node (default: explain all problems)"
    )
    parser.add_language_option()


def run(args: Namespace) -> ExitStatus:
    """Print the explanation, or one line per problem if no name is given."""
    with report_read_errors(args.file, ConfigImportError):
        explainer = load_config(args.file, args.lang, runs=False).create_explainer(args.lang, get_local_timezone())
    try:
        print("\n".join(explainer.format_lines(args.name)))
    except KeyError as error:
        raise CommandError(f"{args.file}: {error.args[0]}", ExitStatus.USAGE) from error
    return ExitStatus.OK

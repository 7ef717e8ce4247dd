"""``hasim incident``: replay the scheduler inputs of a real cluster as one HTML page."""

from __future__ import annotations

from argparse import Namespace
from functools import partial
from pathlib import Path

from hasim.cli import console
from hasim.cli.arguments import CommandParser
from hasim.export.incident_page import render_incident_page
from hasim.host_files import read_bytes, write_text
from hasim.i18n import translate
from hasim.importers.pe_inputs import is_pe_input, read_incident

EXAMPLES = (
    "hasim incident /var/lib/pacemaker/pengine",
    "hasim incident node1/pengine node2/pengine -o outage.html",
)


def add_arguments(parser: CommandParser) -> None:
    """Define the arguments of the command."""
    parser.add_argument(
        "paths", metavar="PATH", nargs="+", type=Path, help="pe-input files, or folders that contain them"
    )
    parser.add_argument(
        "-o", "--output", metavar="FILE", default="incident.html", help="output file (default: %(default)s)"
    )
    parser.add_language_option()


def run(args: Namespace) -> console.ExitStatus:
    """Write the page and print its path."""
    for path in args.paths:
        path.stat()  # Raises for a missing path, which rglob would treat as an empty folder.
    files = [file for path in args.paths for file in sorted(path.rglob("*")) if is_pe_input(file.name)]
    files += [path for path in args.paths if path.is_file()]
    with console.show_progress("Reading") as progress:
        incident = read_incident([(str(file), partial(read_bytes, str(file))) for file in files], args.lang, progress)
    for name, reason in incident.skipped:
        console.print_error(f"{name}: {reason}; it was left out")
    if not incident.transitions:
        raise console.CommandError(
            f"{args.paths[0]}: {translate('incident.none', args.lang)}", console.ExitStatus.NO_INPUT
        )
    page = render_incident_page(incident, args.lang, console.get_local_timezone())
    with console.report_write_errors(args.output):
        write_text(args.output, page, like=str(files[0]))
    print(args.output)
    return console.ExitStatus.OK

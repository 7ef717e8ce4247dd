"""``hasim incident``: replay the scheduler inputs of a real cluster as one HTML page."""

from __future__ import annotations

from argparse import Namespace
from functools import partial
from pathlib import Path

from hasim.cli import console
from hasim.cli.arguments import CommandParser
from hasim.cli.output_files import check_output, write_output
from hasim.export.incident_page import render_incident_page
from hasim.host_files import read_bytes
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
    found = [str(file) for path in args.paths for file in sorted(path.rglob("*")) if is_pe_input(file.name)]
    named = [str(path) for path in args.paths if not path.is_dir()]
    check_output(args.output, found + named)
    readers = [(name, partial(read_bytes, name, regular_only=name not in named)) for name in found + named]
    with console.show_progress("Reading") as progress:
        incident = read_incident(readers, args.lang, progress)
    for name, reason in incident.skipped:
        console.print_error(f"{name}: {reason}; skipping this file")
    if not incident.transitions:
        raise console.CommandError(
            f"{args.paths[0]}: {translate('incident.none', args.lang)}", console.ExitStatus.NO_INPUT
        )
    page = render_incident_page(incident, args.lang, console.get_local_timezone())
    write_output(args.output, page, found + named)
    return console.ExitStatus.OK

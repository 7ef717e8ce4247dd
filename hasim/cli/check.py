"""``hasim check``: search one configuration for outages, or compare two configurations."""

from __future__ import annotations

import os
from argparse import Namespace

from hasim.analysis.check_command import DEFAULT_SEARCH_SECONDS, FORMATS, CheckOptions, run_check
from hasim.analysis.config_diff.report import run_comparison
from hasim.analysis.formatters.outages_json_junit import parse_baseline
from hasim.analysis.verdict import Verdict
from hasim.cli import console
from hasim.cli.arguments import CommandParser, make_number_type
from hasim.cli.input_files import (
    CONFIG_HELP,
    load_config,
)
from hasim.cli.process_pool import open_executor
from hasim.host_files import read_text, write_text
from hasim.importers import ConfigImportError

EXAMPLES = (
    "hasim check cib.xml",
    "hasim check cib.xml --corosync-conf corosync.conf",
    "hasim check cib.xml --format json > accepted.json",
    "hasim check cib.xml --baseline accepted.json",
    "hasim check cib.xml --seconds 600 --dask-scheduler tcp://scheduler:8786",
    "hasim check old.xml new.xml",
)
EXIT_STATUSES = {
    Verdict.PASS: console.ExitStatus.OK,
    Verdict.FAIL: console.ExitStatus.CHECK_FAILED,
    Verdict.INCONCLUSIVE: console.ExitStatus.INCONCLUSIVE,
}


def add_arguments(parser: CommandParser) -> None:
    """Define the arguments of the command."""
    parser.usage = "%(prog)s FILE [options]\n       %(prog)s OLD NEW [options]"
    parser.add_argument("file", metavar="FILE", help=CONFIG_HELP)
    parser.add_argument("new", metavar="NEW", nargs="?", help="a changed configuration to compare with the first file")
    parser.add_argument(
        "--corosync-conf", metavar="FILE", default="", help="the cluster's corosync.conf (timeouts, links, and quorum)"
    )
    parser.add_argument(
        "--seconds",
        type=make_number_type(float, allow_zero=True),
        help=f"time limit for event sequences; single faults are always tested (default: {DEFAULT_SEARCH_SECONDS})",
    )
    parser.add_argument("--format", choices=FORMATS, default="text", help="output format (default: %(default)s)")
    parser.add_argument(
        "--baseline", metavar="FILE", default="", help="accept the findings in this earlier JSON report"
    )
    parser.add_argument("--save", metavar="FOLDER", default="", help="write a session file for each finding")
    parser.add_argument("-v", "--verbose", action="store_true", help="print every finding, fault, and service")
    workers = parser.add_mutually_exclusive_group()
    workers.add_argument(
        "--workers", metavar="N", type=make_number_type(int), help="number of processes (default: one per CPU)"
    )
    workers.add_argument(
        "--dask-scheduler", metavar="ADDRESS", default="", help="run the simulations on this Dask cluster"
    )
    parser.add_language_option()
    parser.epilog = f"exit status: 0 pass, 1 fail, 2 inconclusive\n\n{parser.epilog}"


def run(args: Namespace) -> console.ExitStatus:
    """Print the report and return the exit status of its verdict."""
    if args.new and (args.seconds is not None or args.baseline or args.workers or args.dask_scheduler):
        raise console.CommandError(
            "--seconds, --baseline, --workers, and --dask-scheduler do not apply to hasim check OLD NEW",
            console.ExitStatus.USAGE,
        )
    seconds = DEFAULT_SEARCH_SECONDS if args.seconds is None else args.seconds
    options = CheckOptions(seconds, args.lang, args.format, args.baseline, args.save, args.verbose)
    with console.report_read_errors(args.baseline, ValueError):
        accepted = parse_baseline(read_text(args.baseline)) if args.baseline else None
    with console.report_read_errors(args.corosync_conf, ValueError):
        corosync_conf = read_text(args.corosync_conf) if args.corosync_conf else None
    configs = []
    for path in [args.file] if args.new is None else [args.file, args.new]:
        with console.report_read_errors(path, ConfigImportError, ValueError):
            configs.append(load_config(path, args.lang, runs=False, corosync_conf=corosync_conf))
    executors = open_executor(1 if args.new else args.workers, args.dask_scheduler)
    with console.report_read_errors(path, ConfigImportError, ValueError), executors as executor:
        if args.new:
            with console.show_progress("Comparing") as progress:
                output = run_comparison(configs[0], configs[1], options, progress)
        else:
            with console.show_status() as status:
                output = run_check(configs[0], options, accepted, console.Deadline, status, executor)
    for name, text in output.files.items():
        with console.report_write_errors(name):
            os.makedirs(args.save, exist_ok=True)
            write_text(name, text, sources=[args.file, path, args.baseline, args.corosync_conf])
    print(console.escape_control_characters(output.text), end="")
    return EXIT_STATUSES[output.result.verdict]

"""``hasim check``: search a configuration for outages."""

import os
from argparse import Namespace

from hasim.analysis.check_command import DEFAULT_SEARCH_SECONDS, FORMATS, CheckOptions, run_check
from hasim.analysis.formatters.outages_json_junit import parse_baseline
from hasim.analysis.verdict import DEFAULT_MAX_DOWNTIME_SECONDS, Verdict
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
)
EXIT_STATUSES = {
    Verdict.PASS: console.ExitStatus.OK,
    Verdict.FAIL: console.ExitStatus.CHECK_FAILED,
    Verdict.INCONCLUSIVE: console.ExitStatus.INCONCLUSIVE,
}


def add_arguments(parser: CommandParser) -> None:
    """Define the arguments of the command."""
    parser.usage = "%(prog)s FILE [options]"
    parser.add_argument("file", metavar="FILE", help=CONFIG_HELP)
    parser.add_argument(
        "--corosync-conf", metavar="FILE", default="", help="the cluster's corosync.conf (timeouts, links, and quorum)"
    )
    parser.add_argument(
        "--seconds",
        type=make_number_type(float, allow_zero=True),
        default=DEFAULT_SEARCH_SECONDS,
        help=f"time limit for event sequences; single faults are always tested (default: {DEFAULT_SEARCH_SECONDS})",
    )
    parser.add_argument(
        "--max-downtime",
        metavar="SECONDS",
        type=make_number_type(float),
        default=DEFAULT_MAX_DOWNTIME_SECONDS,
        help="longest acceptable recovery from a single fault (default: %(default)s)",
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
    options = CheckOptions(
        args.seconds, args.lang, args.format, args.baseline, args.save, args.verbose, args.max_downtime
    )
    with console.report_read_errors(args.baseline, ValueError):
        accepted = parse_baseline(read_text(args.baseline)) if args.baseline else None
    with console.report_read_errors(args.corosync_conf, ValueError):
        corosync_conf = read_text(args.corosync_conf) if args.corosync_conf else None
    with console.report_read_errors(args.file, ConfigImportError, ValueError):
        config = load_config(args.file, args.lang, runs=False, corosync_conf=corosync_conf)
        with open_executor(args.workers, args.dask_scheduler) as executor, console.show_status() as status:
            output = run_check(config, options, accepted, console.Deadline, status, executor)
    for name, text in output.files.items():
        with console.report_write_errors(name):
            os.makedirs(args.save, exist_ok=True)
            write_text(name, text, sources=[args.file, args.baseline, args.corosync_conf])
    print(console.escape_control_characters(output.text), end="")
    return EXIT_STATUSES[output.result.verdict]

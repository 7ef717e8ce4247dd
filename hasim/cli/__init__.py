"""The ``hasim`` command: lessons, saved sessions, configuration analysis, and the cluster tools on a CIB file.

Each subcommand is a module that defines ``EXAMPLES``, ``add_arguments(parser)`` and ``run(args)``. Only the module of
the selected subcommand is imported.
"""

import errno
import logging
import os
import sys
import warnings
from collections.abc import Iterator
from contextlib import contextmanager
from importlib import import_module
from textwrap import fill

import hasim
from hasim.cli.arguments import CommandParser
from hasim.cli.console import CommandError, ExitStatus, configure_output, print_error, report_write_errors
from hasim.core.cib import CibError, Unsupported
from hasim.lab.import_path import ignore_local_matplotlibrc

logger = logging.getLogger(__name__)

COMMANDS = {
    "lab": ("lab", "Open a lesson, a session, or your own configuration in JupyterLab."),
    "why": ("why", "Explain the state of a resource or node in a CIB file."),
    "check": ("check", "Find the faults that cause an outage."),
    "play": ("play", "Replay a saved session and print its output."),
    "report": ("report", "Write an HTML report of a saved session."),
    "grade": ("grade", "Grade the notebooks of a class and write a CSV gradebook."),
    "class": ("class_progress", "Show each learner's progress based on their autosaved sessions."),
    "new": ("new", "Create the source file of your own lesson."),
    "build": ("build", "Verify a lesson source and build its notebook."),
    "link": ("link", "Print links that open a lesson or a session without installing hasim."),
}
"""The module and the summary of each subcommand."""

EPILOG = """\
cluster tools:
  hasim PROGRAM [ARGUMENTS] runs a tool on the CIB file named by CIB_file:
    CIB_file=cib.xml hasim crm_mon -1rAf
{programs}

environment variables:
  HASIM_DIALECT  version of the cluster tools: 1.1, 2.1 (default), or 3.0
  HASIM_DEBUG    if set, print log messages and tracebacks to standard error

Run 'hasim COMMAND --help' for the options and examples of a command.
"""


def main(argv: list[str] | None = None) -> int:
    """Run the ``hasim`` command. It can be called repeatedly in one process.

    Parameters
    ----------
    argv : list of str, optional
        The arguments without the program name. Defaults to ``sys.argv[1:]``.

    Returns
    -------
    int
        The exit status: 0 on success, 1 for a failed check, 2 for an inconclusive one, 3 if the input uses a feature
        that hasim does not simulate, 64 for invalid arguments, 65 for invalid data, 66 for an unreadable file, 69 for
        an unavailable Dask cluster, 70 for a bug in hasim, 73 for an unwritable file, 78 for an invalid CIB and 141
        for a closed pipe. The cluster tools return the same statuses as the real programs.

    Examples
    --------
    >>> main(["--version"])  # doctest: +ELLIPSIS
    hasim ...
    0
    """
    with _log_to_stderr(), configure_output(), _print_warnings():
        try:
            return int(_dispatch_and_report((sys.argv[1:] if argv is None else list(argv)) or ["help"]))
        except OSError:  # Standard error is unusable too.
            return ExitStatus.CANNOT_WRITE


def _dispatch_and_report(arguments: list[str]) -> int:
    try:
        if sys.stdout is None:
            raise CommandError("standard output is closed", ExitStatus.CANNOT_WRITE)
        try:
            status = _dispatch(arguments)
        except SystemExit as error:  # argparse has printed the help or the usage
            status = ExitStatus.USAGE if error.code else ExitStatus.OK
        with report_write_errors("standard output"):
            sys.stdout.flush()
        return status
    except BrokenPipeError:
        return ExitStatus.BROKEN_PIPE
    except KeyboardInterrupt:
        return ExitStatus.INTERRUPTED
    except Exception as error:
        message, status = _describe_error(error, arguments[0])
        level = logging.ERROR if status is ExitStatus.INTERNAL_ERROR else logging.DEBUG
        logger.log(level, "hasim %s failed", arguments[0], exc_info=error)
        print_error(message)
        return status


def _describe_error(error: Exception, command: str) -> tuple[str, ExitStatus]:
    match error:
        case CommandError():
            return str(error), error.status
        case Unsupported():
            return str(error), ExitStatus.UNSUPPORTED
        case CibError():
            return str(error), ExitStatus.INVALID_CIB
        case OSError(errno=errno.ENOSPC, filename=None):
            return f"standard output: {error.strerror}", ExitStatus.CANNOT_WRITE
        case OSError():
            return f"{error.filename or command}: {error.strerror or error}", ExitStatus.NO_INPUT
        case UnicodeEncodeError() if error.encoding == sys.getfilesystemencoding() != "utf-8":
            return f"{error.object}: not a valid file name in this locale; set PYTHONUTF8=1", ExitStatus.USAGE
    advice = "this is a bug in hasim; set HASIM_DEBUG=1 for the traceback"
    return f"internal error: {type(error).__name__}: {error} ({advice})", ExitStatus.INTERNAL_ERROR


def _dispatch(arguments: list[str]) -> int:
    name, *rest = arguments
    if name in COMMANDS:
        ignore_local_matplotlibrc()  # The current folder may be a learner's submission.
        module_name, summary = COMMANDS[name]
        command = import_module(f"{__name__}.{module_name}")
        examples = "".join(f"\n  {line}" for line in command.EXAMPLES)
        parser = CommandParser(f"hasim {name}", summary, f"examples:{examples}")
        command.add_arguments(parser)
        return int(command.run(parser.parse_intermixed_args(rest)))
    if name == "help" or name.startswith("-"):
        parser = _build_main_parser()
        parser.parse_args(["--help"] if name == "help" else [name])
        parser.error("a command is required")
    from hasim.cli.cluster_tools import run_tool

    return run_tool(name, rest, COMMANDS)


def _build_main_parser() -> CommandParser:
    from hasim.simulator.tools import PROGRAMS

    programs = " ".join(name for name in PROGRAMS if name.startswith(("crm", "cib", "attrd", "pcs")))
    listing = fill(f"Programs: {programs}", 78, initial_indent="  ", subsequent_indent="    ")
    summary = "Learn and analyze Pacemaker and Corosync clusters with a simulator."
    parser = CommandParser("hasim", summary, EPILOG.format(programs=listing))
    parser.add_argument("--version", action="version", version=f"hasim {hasim.__version__}")
    subparsers = parser.add_subparsers(title="commands", metavar="COMMAND")
    for name, (_, description) in COMMANDS.items():
        subparsers.add_parser(name, help=description)
    return parser


@contextmanager
def _print_warnings() -> Iterator[None]:
    """Print each warning during the block as a message of hasim, without its place in the source."""
    with warnings.catch_warnings(action="default", category=UnicodeWarning):
        warnings.showwarning = lambda message, *_, **__: print_error(str(message))
        yield


@contextmanager
def _log_to_stderr() -> Iterator[None]:
    """Print the package's log records during the block if HASIM_DEBUG is set."""
    package_logger, handler = logging.getLogger("hasim"), logging.StreamHandler()
    previous_level = package_logger.level
    if os.environ.get("HASIM_DEBUG"):
        package_logger.addHandler(handler)
        package_logger.setLevel(logging.DEBUG)
    try:
        yield
    finally:
        package_logger.removeHandler(handler)
        package_logger.setLevel(previous_level)

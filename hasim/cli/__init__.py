"""The command `hasim`: lessons, sessions, and the cluster's tools on a CIB file.

With `hasim.host_files` and the lab's launcher, this is the only code that touches the learner's real machine.
"""

from __future__ import annotations

import os
import sys
import traceback
from collections.abc import Callable
from importlib import import_module

import hasim
from hasim.cib import CibError, Unsupported
from hasim.cli.console import CONFIG, INTERNAL_ERROR, INTERRUPTED, NO_INPUT, OK, UNIMPLEMENTED, fail

COMMANDS = {
    "lab": ("hasim.cli.lab", "main"),
    "link": ("hasim.cli.links", "main"),
    "why": ("hasim.cli.cluster_analysis", "why"),
    "check": ("hasim.cli.cluster_analysis", "check"),
    "availability": ("hasim.cli.availability", "availability"),
    "incident": ("hasim.cli.cluster_analysis", "incident"),
    "play": ("hasim.cli.session_files", "play"),
    "report": ("hasim.cli.session_files", "report"),
    "film": ("hasim.cli.session_files", "film"),
    "grade": ("hasim.cli.classroom", "grade"),
    "class": ("hasim.cli.classroom", "class_"),
}
"""The module and the function of each command, which is called with its arguments and returns the exit status."""

HELP = """\
hasim lab [LESSON] [--lang en|ja] [--tools crm|pcs] [--cib FILE]    open the lessons in JupyterLab, or your own cluster
hasim why FILE [RESOURCE|NODE] [--lang en|ja]                       why it is as it is in a CIB file with its status
hasim check FILE [--seconds N] [--format text|json|junit] ...       what takes this cluster down: every fault tried
hasim check OLD NEW [--format text|json|junit] ...                  what a change makes better and worse
hasim availability FILE [--years N] [--vary SETTING=A,B] ...        hours down in a year, and what they depend on
hasim incident FOLDER... [-o FILE] [--lang en|ja]                   what a real cluster decided, as a film: from the
                                                                    scheduler's inputs that its DC or a crm_report has
hasim report FILE|LINK [-o FILE] [--lang en|ja]                     write an HTML report of a session file
hasim film FILE|LINK [-o FILE] [--from N] [--to N] [--lang en|ja]   write what happened as one animated picture (SVG)
hasim play [--json] FILE|LINK                                       replay a session file, or what a link carries
hasim grade FOLDER... [--exam NUMBER] [-o FILE]                     grade the sessions of a class, as CSV
hasim class FOLDER [--watch] [--lang en|ja]                         who is where, from the autosaves of a class
hasim link [--owner O --name N] [--lesson L] [--hub URL]            links that open a lesson with nothing installed
hasim PROGRAM ARGUMENTS                                             run one of the cluster's tools on a CIB file:
                                                                    CIB_file=cib.xml hasim crm_mon -1rAf
hasim --version | --help

Programs: {programs}

HASIM_DIALECT (1.1, 2.1 or 3.0; default 2.1) says which generation's tools to be.
"""


def main(argv: list[str] | None = None) -> int:
    """Run one command and return its exit status.

    3: the input uses something that hasim does not model. 70: a fault of hasim's own; set HASIM_DEBUG to see where.
    """
    arguments = sys.argv[1:] if argv is None else list(argv)
    try:
        return _run(arguments)
    except Unsupported as error:
        return fail(str(error), UNIMPLEMENTED)
    except CibError as error:
        return fail(str(error), CONFIG)
    except BrokenPipeError:  # the reader has closed the pipe
        sys.stdout = open(os.devnull, "w")  # noqa: SIM115 - the interpreter flushes it at exit
        return OK
    except KeyboardInterrupt:  # before there was anything to tell
        return INTERRUPTED
    except OSError as error:  # a file that a program was told to use
        return fail(f"{error.filename or arguments[0]}: {error.strerror or error}", NO_INPUT)
    except Exception as error:
        if os.environ.get("HASIM_DEBUG"):
            traceback.print_exc()
        return fail(f"internal fault: {type(error).__name__}: {error} (this is a bug in hasim)", INTERNAL_ERROR)


def _run(arguments: list[str]) -> int:
    name, rest = (arguments[0], arguments[1:]) if arguments else ("--help", [])
    if name in ("--help", "-h", "help"):
        return _help()
    if name == "--version":
        print(f"hasim {hasim.__version__}")
        return OK
    if name in COMMANDS:
        module, function = COMMANDS[name]
        if rest[:1] in (["--help"], ["-h"]) and module.startswith(
            __name__
        ):  # the lab's commands have help of their own
            return _help()
        command: Callable[[list[str]], int] = getattr(import_module(module), function)
        return command(rest)
    from hasim.cli.cluster_tools import program

    return program(name, rest)


def _help() -> int:
    from hasim.tools import PROGRAMS

    programs = [name for name in PROGRAMS if name.startswith(("crm", "cib", "attrd", "pcs"))]
    print(HELP.format(programs=" ".join(programs)), end="")
    return OK

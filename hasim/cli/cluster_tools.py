"""``hasim PROGRAM``: run a cluster tool on a CIB file."""

from __future__ import annotations

import os
import sys
import time
from collections.abc import Iterable
from difflib import get_close_matches

from hasim.cib import Dialect
from hasim.cli.console import CommandError, ExitStatus, get_local_timezone
from hasim.host_files import HostFiles, read_text, write_text


def run_tool(name: str, arguments: list[str], commands: Iterable[str]) -> int:
    """Run a cluster tool on the file named by ``CIB_file``, and save the file if the tool changed the CIB."""
    from hasim.linux.programs import registry
    from hasim.linux.programs.context import ProgramContext
    from hasim.tools.cib_file import CibFile, NoClusterConnection

    program = registry.lookup(name)
    if program is None:
        matches = get_close_matches(name, list(commands), n=1)
        hint = f"did you mean {matches[0]}?" if matches else "hasim --help lists them"
        raise CommandError(f"no such command or program: {name} ({hint})", ExitStatus.USAGE)
    path = os.environ.get("CIB_file", "")
    try:
        dialect = Dialect.parse(os.environ.get("HASIM_DIALECT", "2.1"))
        cluster = CibFile(read_text(path)) if path else NoClusterConnection()
    except OSError as error:
        raise CommandError(f"{path}: {error.strerror or error}", ExitStatus.NO_INPUT) from error
    except ValueError as error:
        raise CommandError(f"HASIM_DIALECT: {error}", ExitStatus.USAGE) from error
    context = ProgramContext(
        out=lambda text: print(text, end=""),
        err=lambda text: print(text, end="", file=sys.stderr),
        files=HostFiles(),
        cluster=cluster,
        clock=time.time,
        dialect=dialect,
        stdin=_read_stdin(name, arguments),
        environment=dict(os.environ),
        cwd=os.getcwd(),
        timezone=get_local_timezone(),
    )
    status = program(context, arguments)
    if cluster.changed:
        write_text(path, cluster.text)
    return status


def _read_stdin(name: str, arguments: list[str]) -> str:
    """Read standard input, but only if the program needs it: reading an open pipe without a writer would block."""
    needs_stdin = {"-", "-p", "--xml-pipe"} & set(arguments) or (name == "crm" and len(arguments) < 2)
    return "" if not needs_stdin or sys.stdin is None or sys.stdin.isatty() else sys.stdin.read()

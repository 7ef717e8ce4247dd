"""`hasim PROGRAM`: the cluster's tools on a CIB file."""

from __future__ import annotations

import os
import sys
import time

from hasim.cib import Dialect
from hasim.cli.console import NO_INPUT, USAGE, fail, get_local_timezone
from hasim.host_files import HostFiles, read_text, write_text


def program(name: str, arguments: list[str]) -> int:
    from hasim.linux.programs import registry
    from hasim.linux.programs.context import ProgramContext
    from hasim.tools.cib_file import CibFile, DisconnectedAccess

    program = registry.lookup(name)
    if program is None:
        return fail(f"no such command or program: {name} (hasim --help lists them)", USAGE)
    path = os.environ.get("CIB_file", "")
    try:
        dialect = Dialect.parse(os.environ.get("HASIM_DIALECT", "2.1"))
        cluster = CibFile(read_text(path)) if path else DisconnectedAccess()
    except OSError as error:
        return fail(f"{path}: {error.strerror or error}", NO_INPUT)
    except ValueError as error:
        return fail(f"HASIM_DIALECT: {error}", USAGE)
    context = ProgramContext(
        out=lambda text: print(text, end=""),
        err=lambda text: print(text, end="", file=sys.stderr),
        files=HostFiles(),
        cluster=cluster,
        clock=time.time,
        dialect=dialect,
        stdin=_standard_input(name, arguments),
        environment=dict(os.environ),
        cwd=os.getcwd(),
        timezone=get_local_timezone(),
    )
    status = program(context, arguments)
    if cluster.changed:
        write_text(path, cluster.text)
    return status


def _standard_input(name: str, arguments: list[str]) -> str:
    """Read standard input, but only if the program needs it: reading an open pipe without a writer would block."""
    wanted = {"-", "-p", "--xml-pipe"} & set(arguments) or (name == "crm" and len(arguments) < 2)
    return "" if not wanted or sys.stdin is None or sys.stdin.isatty() else sys.stdin.read()

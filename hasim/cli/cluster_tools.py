"""``hasim PROGRAM``: run a cluster tool on a CIB file."""

import os
import re
import sys
import time
from collections.abc import Iterable
from difflib import get_close_matches
from io import TextIOWrapper

from hasim.cli.console import CommandError, ExitStatus, get_local_timezone, use_utf8_output
from hasim.core.cib import Dialect
from hasim.host_files import HostFiles, read_stream
from hasim.util.decoding import UnknownEncodingError, decode_bytes


def run_tool(name: str, arguments: list[str], commands: Iterable[str]) -> int:
    """Run a cluster tool on the file named by ``CIB_file``, and save the file if the tool changed the CIB."""
    from hasim.simulator.linux.programs import registry
    from hasim.simulator.linux.programs.context import ProgramContext
    from hasim.simulator.tools import PROGRAMS
    from hasim.simulator.tools.common.cib_file import CibFile, NoClusterConnection

    # Allow only cluster tools, so that programs such as rm or sed never run on real files.
    program = registry.lookup(name) if name in PROGRAMS else None
    if program is None:
        matches = get_close_matches(name, list(commands), n=1)
        hint = f"did you mean {matches[0]}?" if matches else "run hasim --help for a list"
        raise CommandError(f"no such command or program: {name} ({hint})", ExitStatus.USAGE)
    path = os.environ.get("CIB_file", "")
    arguments = list(map(_decode_argument, arguments))
    stdin = _read_stdin(name, [*arguments, path] if path == "-" else arguments)
    files = HostFiles(" ".join([path, *arguments, stdin]))
    try:
        dialect = Dialect.parse(os.environ.get("HASIM_DIALECT", "2.1"))
        cluster = CibFile(stdin if path == "-" else files.read(path)) if path else NoClusterConnection()
    except OSError as error:
        raise CommandError(f"{path}: {error.strerror or error}", ExitStatus.NO_INPUT) from error
    except ValueError as error:
        raise CommandError(f"HASIM_DIALECT: {error}", ExitStatus.USAGE) from error
    context = ProgramContext(
        out=lambda text: print(text, end=""),
        err=lambda text: print(text, end="", file=sys.stderr),
        files=files,
        cluster=cluster,
        clock=time.time,
        dialect=dialect,
        stdin=stdin,
        environment=dict(os.environ),
        cwd=os.getcwd(),
        timezone=get_local_timezone(),
    )
    use_utf8_output()  # As with the real tools, redirected XML must be valid in any locale.
    status = program(context, arguments)
    try:
        if cluster.changed:
            files.write(path, cluster.text)
        files.commit()
    except BrokenPipeError:
        raise
    except OSError as error:
        raise CommandError(f"{error.filename}: {error.strerror}", ExitStatus.CANNOT_WRITE) from error
    return status


def _decode_argument(argument: str) -> str:
    """Decode an argument that contains bytes invalid in the current locale, unless it names an existing file."""
    if not re.search(r"[\udc80-\udcff]", argument) or os.path.exists(argument):
        return argument
    try:
        decoded = decode_bytes(os.fsencode(argument))
    except UnknownEncodingError as error:
        raise CommandError(f"{argument}: an argument is not valid UTF-8", ExitStatus.USAGE) from error
    decoded.warn_about_encoding(decoded.text)
    return decoded.text


def _read_stdin(name: str, arguments: list[str]) -> str:
    """Read standard input, but only if the program needs it: reading an open pipe without a writer would block."""
    needs_stdin = {"-", "-p", "--xml-pipe", "--xml-file=-"} & set(arguments) or (name == "crm" and len(arguments) < 2)
    if not needs_stdin or sys.stdin is None or sys.stdin.isatty():
        return ""
    return read_stream(sys.stdin.buffer, "standard input") if isinstance(sys.stdin, TextIOWrapper) else sys.stdin.read()

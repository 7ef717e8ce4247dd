"""Write the files that subcommands export."""

import os
import sys
from collections.abc import Sequence

from hasim.cli.console import report_write_errors
from hasim.host_files import check_output_path, write_text


def check_output(path: str, sources: Sequence[str]) -> None:
    """Raise a `CommandError` if the output would overwrite an input. Call this before any lengthy work."""
    with report_write_errors(path):
        check_output_path(path, sources)


def write_output(path: str, text: str, sources: Sequence[str]) -> None:
    """Write a file that is derived from `sources`, and print its path unless it is standard output."""
    is_stdout = _is_stdout(path)
    with report_write_errors(path):
        write_text(path, text, sources=sources)
    if not is_stdout:
        print(path)


def _is_stdout(path: str) -> bool:
    try:
        return os.path.samestat(os.stat(path), os.fstat(sys.stdout.fileno()))
    except OSError, ValueError:
        return False

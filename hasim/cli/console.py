"""Exit statuses, error messages and progress output of the subcommands."""

import os
import re
import struct
import sys
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from datetime import UTC, datetime, tzinfo
from enum import IntEnum
from io import BytesIO, TextIOWrapper
from zoneinfo import ZoneInfo

from hasim.host_files import read_bytes

LOG_INTERVAL_SECONDS = 10
"""Seconds between progress lines when standard error is not a terminal."""
REFRESH_INTERVAL_SECONDS = 0.1
"""Seconds between updates of a progress bar."""


class ExitStatus(IntEnum):
    """Exit statuses of the subcommands. The values 64 to 78 follow ``sysexits.h``."""

    OK = 0
    CHECK_FAILED = 1
    INCONCLUSIVE = 2
    UNSUPPORTED = 3
    USAGE = 64
    INVALID_DATA = 65
    NO_INPUT = 66
    UNAVAILABLE = 69
    INTERNAL_ERROR = 70
    CANNOT_WRITE = 73
    INVALID_CIB = 78
    INTERRUPTED = 130
    BROKEN_PIPE = 141


class CommandError(Exception):
    """Raised to end a subcommand with a one-line message and an exit status."""

    def __init__(self, message: str, status: ExitStatus) -> None:
        super().__init__(message)
        self.status = status


@contextmanager
def report_read_errors(path: str, *invalid_data: type[Exception]) -> Iterator[None]:
    """Convert an `OSError`, or one of the `invalid_data` exceptions, to a `CommandError` that names the file."""
    try:
        yield
    except BrokenPipeError:
        raise
    except OSError as error:
        raise CommandError(f"{error.filename or path}: {error.strerror or error}", ExitStatus.NO_INPUT) from error
    except invalid_data as error:
        raise CommandError(f"{path}: {error}", ExitStatus.INVALID_DATA) from error


@contextmanager
def report_write_errors(path: str) -> Iterator[None]:
    """Convert an `OSError` to a `CommandError` that names the file."""
    try:
        yield
    except BrokenPipeError:
        raise
    except OSError as error:
        raise CommandError(f"{path}: {error.strerror or error}", ExitStatus.CANNOT_WRITE) from error


@contextmanager
def configure_output() -> Iterator[None]:
    """Make the standard streams escape characters that they cannot encode, and restore the streams on exit."""
    streams = [stream for stream in (sys.stdout, sys.stderr) if isinstance(stream, TextIOWrapper)]
    settings = [(stream, stream.encoding, stream.errors) for stream in streams]
    for stream in streams:
        stream.reconfigure(errors="backslashreplace")
    try:
        yield
    finally:
        for stream, encoding, errors in settings:
            try:
                stream.reconfigure(encoding=encoding, errors=errors)
            except OSError:  # Discard what cannot be flushed, or the interpreter would report it again at exit.
                with suppress(OSError), open(os.devnull, "wb") as null:
                    os.dup2(null.fileno(), stream.fileno())


def use_utf8_output() -> None:
    """Switch redirected standard output to UTF-8 for the rest of the command. Call this before printing data."""
    if isinstance(sys.stdout, TextIOWrapper) and not sys.stdout.isatty():
        sys.stdout.reconfigure(encoding="utf-8", errors="backslashreplace")


def print_error(message: str) -> None:
    """Print an error or a warning on standard error."""
    print(escape_control_characters(f"hasim: {message}"), file=sys.stderr)


def escape_control_characters(text: str) -> str:
    r"""Replace control characters with escapes such as ``\x1b``, so that untrusted text cannot drive the terminal."""
    return re.sub(r"[\x00-\x08\x0b-\x1f\x7f-\x9f]", lambda match: f"\\x{ord(match[0]):02x}", text)


@contextmanager
def show_progress(description: str) -> Iterator[Callable[[int, int], None]]:
    """Yield a ``(completed, total)`` callback that draws a progress bar, or logs every 50th step if redirected."""
    with _open_progress_bar() as update:

        def report(completed: int, total: int) -> None:
            line = f"{description}: {completed} of {total}"
            if update:
                update(line, completed, total)
            elif completed == total or completed % 50 == 0:
                print(line, file=sys.stderr, flush=True)

        yield report


@contextmanager
def show_status() -> Iterator[Callable[[str], None]]:
    """Yield a callback that shows the current activity of a task of unknown length."""
    started = last_logged = time.monotonic()
    with _open_progress_bar() as update:

        def report(activity: str) -> None:
            nonlocal last_logged
            if update:
                update(activity, 0, None)
            elif (now := time.monotonic()) > last_logged + LOG_INTERVAL_SECONDS:
                last_logged = now
                minutes, seconds = divmod(int(now - started), 60)
                print(f"{minutes}:{seconds:02} {activity}", file=sys.stderr, flush=True)

        yield report


@contextmanager
def _open_progress_bar() -> Iterator[Callable[[str, int, int | None], None] | None]:
    """Yield a function that updates a Rich progress bar, or None if standard error is not a terminal."""
    if not sys.stderr.isatty():
        yield None
        return
    from rich.console import Console
    from rich.progress import BarColumn, Progress, TextColumn, TimeElapsedColumn

    columns = TimeElapsedColumn(), BarColumn(20), TextColumn("{task.description}", markup=False)
    # No refresh thread: some commands fork worker processes while the bar is shown.
    progress = Progress(*columns, console=Console(stderr=True), auto_refresh=False, transient=True)
    task, last_drawn = progress.add_task("", total=None), 0.0

    def update(description: str, completed: int, total: int | None) -> None:
        nonlocal last_drawn
        progress.update(task, description=escape_control_characters(description), completed=completed, total=total)
        if time.monotonic() > last_drawn + REFRESH_INTERVAL_SECONDS:
            last_drawn = time.monotonic()
            progress.refresh()

    with progress:
        yield update


class Deadline:
    """A callable that returns True until `seconds` have passed since its first call."""

    def __init__(self, seconds: float) -> None:
        self._seconds = seconds
        self._end: float | None = None

    def __call__(self) -> bool:
        if self._end is None:
            self._end = time.monotonic() + self._seconds
        return time.monotonic() < self._end


def get_local_timezone() -> tzinfo:
    """Return the host's time zone, from TZ or else /etc/localtime, as the real tools do."""
    from hasim.simulator.linux.time_formats import get_timezone, resolve_tz_variable

    name = os.environ.get("TZ", "/etc/localtime").removeprefix(":")
    if not name.startswith("/"):
        return get_timezone(resolve_tz_variable(name))
    try:
        return ZoneInfo.from_file(BytesIO(read_bytes(name, regular_only=True)))
    except OSError, ValueError, struct.error:
        return datetime.now().astimezone().tzinfo or UTC

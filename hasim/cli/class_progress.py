"""``hasim class``: show each learner's progress, from the autosaved sessions."""

from __future__ import annotations

import time
from argparse import Namespace
from contextlib import suppress
from functools import lru_cache, partial
from pathlib import Path

from rich.console import Console

from hasim.cli.arguments import CommandParser
from hasim.cli.console import (
    ExitStatus,
)
from hasim.course.grading.autograde import grade_session
from hasim.course.grading.class_progress import SavedSessionFile, format_progress_table, summarize_progress
from hasim.course.grading.submissions import find_submissions
from hasim.host_files import read_text

WATCH_INTERVAL = 15
"""Seconds between updates with ``--watch``."""

EXAMPLES = (
    "hasim class autosaves",
    "hasim class autosaves --watch",
)


def add_arguments(parser: CommandParser) -> None:
    """Define the arguments of the command."""
    parser.add_argument("folder", metavar="FOLDER", help="contains one folder of autosaved sessions per learner")
    parser.add_argument("--watch", action="store_true", help=f"update every {WATCH_INTERVAL} seconds until Ctrl-C")
    parser.add_language_option()


def run(args: Namespace) -> ExitStatus:
    """Print the progress table once, or repeatedly with ``--watch``."""
    grade = lru_cache(maxsize=1000)(partial(grade_session, ""))  # Replay a file only if it has changed.
    with suppress(KeyboardInterrupt):
        while True:
            rows = [
                summarize_progress(
                    submission.learner, list(map(_read_autosave, submission.files)), lambda file: grade(file.text)
                )
                for submission in find_submissions([args.folder], args.lang)
            ]
            if args.watch:
                Console().clear()
            print(format_progress_table(rows, args.lang), end="", flush=True)
            if not args.watch:
                break
            time.sleep(WATCH_INTERVAL)
    return ExitStatus.OK


def _read_autosave(path: Path) -> SavedSessionFile:
    return SavedSessionFile(path.name, time.time() - path.stat().st_mtime, read_text(str(path), cut=True))

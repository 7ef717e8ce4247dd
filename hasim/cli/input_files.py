"""Read the configuration files and saved sessions that subcommands take as arguments."""

from __future__ import annotations

import re
import sys
from typing import TYPE_CHECKING

from hasim.cli.arguments import CommandParser
from hasim.cli.console import escape_control_characters, print_error, report_read_errors, show_progress
from hasim.host_files import read_saved, read_text
from hasim.replay.files.autosave_journal import drop_partial_line
from hasim.replay.files.share_link import decode_link, is_link
from hasim.session import Session, SessionError

if TYPE_CHECKING:
    from hasim.importers import ImportedConfig

CONFIG_HELP = "a file with CIB XML, a crm configuration, or pcs commands"


def load_config(path: str, lang: str, *, runs: bool = True, corosync_conf: str | None = None) -> ImportedConfig:
    """Import a configuration file and print its warnings, including those about stub agents if `runs` is true."""
    from hasim.importers import parse_config

    config = parse_config(read_text(path), corosync_conf=corosync_conf)
    for line in config.list_warnings(lang, runs=runs):
        print(escape_control_characters(line if line.startswith(" ") else f"{path}: {line}"), file=sys.stderr)
    return config


def add_session_argument(parser: CommandParser) -> None:
    """Add the positional argument for a saved session."""
    parser.add_argument("session", metavar="SESSION", help="a session file (*.jsonl) or a share link")


def load_session(source: str) -> Session:
    """Replay a session file or share link for an export, showing progress and masking typed passwords."""
    with report_read_errors(source, SessionError, ValueError):
        text = read_session_text(source)
        with show_progress("Replaying") as progress:
            session = Session.loads(text, progress)
        warn_about_mismatch(source, session)
        return session.mask_secrets()


def read_session_text(source: str) -> str:
    """Return the text of a session file or share link, without the partial last line of an interrupted autosave."""
    if is_link(source):
        return decode_link(source)
    text = read_saved(source)
    complete = drop_partial_line(text)
    if complete != text:
        print_error(f"{source}: the last line is truncated and was skipped")
    return complete


def warn_about_mismatch(source: str, session: Session) -> None:
    """Print a warning if the replay differs from the run that was saved."""
    if mismatch := session.replay.mismatch:
        difference = f"the replay differs from the saved run (saved by hasim {mismatch.version})"
        print_error(f"{source}: starting at input {mismatch.input_count}, {difference}")


def derive_output_path(source: str, suffix: str) -> str:
    """Return the default name of a file that is exported from a session."""
    return ("session" if is_link(source) else re.sub(r"\.jsonl(\.gz|\.bz2)?$", "", source)) + suffix

"""`hasim why`, `check` and `read_incident`: questions about a cluster of one's own."""

from __future__ import annotations

import os
import sys
from functools import partial
from getopt import GetoptError, gnu_getopt
from pathlib import Path

from hasim.cli.console import (
    CANNOT_WRITE,
    DATA,
    ERROR,
    NO_INPUT,
    OK,
    USAGE,
    Deadline,
    ProgressBar,
    StatusLine,
    escape_control_characters,
    fail,
    get_local_timezone,
    load_config,
)
from hasim.cli.process_pool import open_process_pool
from hasim.host_files import read_bytes, read_text, write_text


def why(arguments: list[str]) -> int:
    """Print why a resource or node in a CIB file is in its state; without a name, one line for each problem."""
    from hasim.i18n import LANGUAGES, translate
    from hasim.importers import ConfigImportError
    from hasim.linux.shell_quoting import quote_command

    lang = "en"
    if arguments[-2:-1] == ["--lang"]:
        *arguments, _, lang = arguments
    if len(arguments) not in (1, 2) or lang not in LANGUAGES:
        return fail("usage: hasim why FILE [RESOURCE|NODE] [--lang en|ja]", USAGE)
    path, name = arguments[0], arguments[1] if len(arguments) == 2 else ""
    if os.path.isdir(path):
        return fail(f"{path}: {translate('incident.folder', lang, folder=quote_command(path))}", USAGE)
    try:
        print(
            "\n".join(
                load_config(path, lang, runs=False).create_explainer(lang, get_local_timezone()).format_lines(name)
            )
        )
    except OSError as error:
        return fail(f"{path}: {error.strerror or error}", NO_INPUT)
    except ConfigImportError as error:
        return fail(f"{path}: {error}", DATA)
    except KeyError as error:
        return fail(f"{path}: {error.args[0]}", USAGE)
    return OK


def check(arguments: list[str]) -> int:
    """What takes a cluster down; exit status 1 where a single fault is enough, or a baseline does not accept it.

    With two files: what the second does worse and better than the first; exit status 1 for anything worse.
    """
    from hasim.analysis.check_command import FOR_ONE, LONG, USAGE_TEXT, parse_options, run_check
    from hasim.analysis.config_diff.report import run_comparison
    from hasim.analysis.formatters.outages_json_junit import parse_baseline
    from hasim.importers import ConfigImportError

    try:
        given, files = gnu_getopt(arguments, "", LONG)
        chosen = parse_options(dict(given))
    except (GetoptError, ValueError):
        return fail(USAGE_TEXT, USAGE)
    if len(files) not in (1, 2) or (len(files) == 2 and FOR_ONE & dict(given).keys()):
        return fail(USAGE_TEXT, USAGE)
    taken, path = [], chosen.baseline or files[0]
    try:
        known = parse_baseline(read_text(chosen.baseline)) if chosen.baseline else None
        for path in files:
            taken.append(load_config(path, chosen.lang))
        with open_process_pool() as executor:
            if len(taken) == 2:
                done = run_comparison(taken[0], taken[1], chosen, ProgressBar("compares"))
            else:
                status = StatusLine()
                try:
                    done = run_check(taken[0], chosen, known, Deadline, status, executor)
                finally:
                    status.end()
    except OSError as error:
        return fail(f"{error.filename or path}: {error.strerror or error}", NO_INPUT)
    except (ConfigImportError, ValueError) as error:
        return fail(f"{path}: {error}", DATA)
    try:
        if done.files:
            os.makedirs(chosen.save, exist_ok=True)
        for name, text in done.files.items():
            write_text(name, text, like=path)
    except OSError as error:
        return fail(f"{error.filename or chosen.save}: {error.strerror or error}", CANNOT_WRITE)
    print(escape_control_characters(done.text), end="")
    return ERROR if done.failures else OK


def incident(arguments: list[str]) -> int:
    """The film of what a real cluster decided, as one HTML page."""
    from hasim.export.incident_page import render_incident_page
    from hasim.i18n import LANGUAGES, translate
    from hasim.importers.pe_inputs import is_pe_input, read_incident

    try:
        given, folders = gnu_getopt(arguments, "o:", ["lang="])
    except GetoptError:
        folders = []
    options = dict(given) if folders else {}
    lang = options.get("--lang", "en")
    if not folders or lang not in LANGUAGES:
        return fail("usage: hasim incident FOLDER... [-o FILE] [--lang en|ja]", USAGE)
    for folder in map(Path, folders):
        os.stat(folder)  # the reason, if it cannot be read
    paths = [path for folder in folders for path in sorted(Path(folder).rglob("*")) if is_pe_input(path.name)]
    paths += [path for path in map(Path, folders) if path.is_file()]
    found = read_incident([(str(path), partial(read_bytes, str(path))) for path in paths], lang, ProgressBar("reads"))
    for name, reason in found.skipped:
        print(escape_control_characters(f"hasim: {name}: {reason}; it was left out"), file=sys.stderr)
    if not found.transitions:
        return fail(f"{folders[0]}: {translate('incident.none', lang)}", NO_INPUT)
    target = options.get("-o", "incident.html")
    try:
        write_text(target, render_incident_page(found, lang, get_local_timezone()), like=str(paths[0]))
    except OSError as error:
        return fail(f"{target}: {error.strerror or error}", CANNOT_WRITE)
    print(target)
    return OK

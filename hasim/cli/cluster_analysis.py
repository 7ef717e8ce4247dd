"""`hasim why`, `check` and `incident`: questions about a cluster of one's own."""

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
    Progress,
    Seconds,
    Status,
    fail,
    taken_in,
    visible,
    zone,
)
from hasim.cli.process_pool import processes
from hasim.host_files import read_bytes, read_text, write_text


def why(arguments: list[str]) -> int:
    """Print why a resource or node in a CIB file is in its state; without a name, one line for each problem."""
    from hasim.i18n import LANGUAGES, say
    from hasim.importers import IntakeError
    from hasim.tools.quoting import typed

    lang = "en"
    if arguments[-2:-1] == ["--lang"]:
        *arguments, _, lang = arguments
    if len(arguments) not in (1, 2) or lang not in LANGUAGES:
        return fail("usage: hasim why FILE [RESOURCE|NODE] [--lang en|ja]", USAGE)
    path, name = arguments[0], arguments[1] if len(arguments) == 2 else ""
    if os.path.isdir(path):
        return fail(f"{path}: {say('incident.folder', lang, folder=typed(path))}", USAGE)
    try:
        print("\n".join(taken_in(path, lang, runs=False).asked(lang, zone()).lines(name)))
    except OSError as error:
        return fail(f"{path}: {error.strerror or error}", NO_INPUT)
    except IntakeError as error:
        return fail(f"{path}: {error}", DATA)
    except KeyError as error:
        return fail(f"{path}: {error.args[0]}", USAGE)
    return OK


def check(arguments: list[str]) -> int:
    """What takes a cluster down; exit status 1 where a single fault is enough, or a baseline does not accept it.

    With two files: what the second does worse and better than the first; exit status 1 for anything worse.
    """
    from hasim.analysis.check_command import FOR_ONE, LONG, USAGE_TEXT, checked, options
    from hasim.analysis.config_diff.report import answered
    from hasim.analysis.formatters.outages_json_junit import accepted
    from hasim.importers import IntakeError

    try:
        given, files = gnu_getopt(arguments, "", LONG)
        chosen = options(dict(given))
    except (GetoptError, ValueError):
        return fail(USAGE_TEXT, USAGE)
    if len(files) not in (1, 2) or (len(files) == 2 and FOR_ONE & dict(given).keys()):
        return fail(USAGE_TEXT, USAGE)
    taken, path = [], chosen.baseline or files[0]
    try:
        known = accepted(read_text(chosen.baseline)) if chosen.baseline else None
        for path in files:
            taken.append(taken_in(path, chosen.lang))
        with processes() as executor:
            if len(taken) == 2:
                done = answered(taken[0], taken[1], chosen, Progress("compares"))
            else:
                status = Status()
                try:
                    done = checked(taken[0], chosen, known, Seconds, status, executor)
                finally:
                    status.end()
    except OSError as error:
        return fail(f"{error.filename or path}: {error.strerror or error}", NO_INPUT)
    except (IntakeError, ValueError) as error:
        return fail(f"{path}: {error}", DATA)
    try:
        if done.files:
            os.makedirs(chosen.save, exist_ok=True)
        for name, text in done.files.items():
            write_text(name, text, like=path)
    except OSError as error:
        return fail(f"{error.filename or chosen.save}: {error.strerror or error}", CANNOT_WRITE)
    print(visible(done.text), end="")
    return ERROR if done.refused else OK


def incident(arguments: list[str]) -> int:
    """The film of what a real cluster decided, as one HTML page."""
    from hasim.export.incident_page import page
    from hasim.i18n import LANGUAGES, say
    from hasim.importers.pe_inputs import incident, is_input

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
    paths = [path for folder in folders for path in sorted(Path(folder).rglob("*")) if is_input(path.name)]
    paths += [path for path in map(Path, folders) if path.is_file()]
    found = incident([(str(path), partial(read_bytes, str(path))) for path in paths], lang, Progress("reads"))
    for name, reason in found.left_out:
        print(visible(f"hasim: {name}: {reason}; it was left out"), file=sys.stderr)
    if not found.decisions:
        return fail(f"{folders[0]}: {say('incident.none', lang)}", NO_INPUT)
    target = options.get("-o", "incident.html")
    try:
        write_text(target, page(found, lang, zone()), like=str(paths[0]))
    except OSError as error:
        return fail(f"{target}: {error.strerror or error}", CANNOT_WRITE)
    print(target)
    return OK

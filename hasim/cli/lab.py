"""``hasim lab``: open a lesson, a session, or the user's own configuration in JupyterLab."""

from __future__ import annotations

import errno
import json
import os
import re
import signal
from argparse import Namespace
from collections.abc import Iterator
from contextlib import contextmanager, nullcontext
from itertools import count
from pathlib import Path
from tempfile import TemporaryFile
from typing import TYPE_CHECKING, Any
from urllib.parse import quote

from hasim.cli.arguments import CommandParser
from hasim.cli.console import (
    CommandError,
    ExitStatus,
    print_error,
    report_read_errors,
    report_write_errors,
)
from hasim.course.lessons import notebooks
from hasim.course.lessons.cell_kinds import METADATA_KEY, CellMetadata, classify_cell
from hasim.course.lessons.compiled import LESSONS, Edition
from hasim.course.lessons.navigation import INDEX_NOTEBOOK, recommend_lesson
from hasim.course.lessons.notebooks import detect_system_language, get_learner_folder
from hasim.course.lessons.saved_lessons import NOTEBOOK_PATTERN, find_latest_coursework, read_saved_lessons
from hasim.course.lessons.shared_session import SHARED_FOLDER, format_session_cell
from hasim.host_files import read_allowed_mode, read_bytes, restrict_mode, write_bytes, write_text
from hasim.i18n import translate
from hasim.importers import ConfigImportError, parse_config
from hasim.replay.files.share_link import is_link
from hasim.replay.log.inputs import parse_session_file
from hasim.simulator.tools.equivalents.verbs import CRM, PCS

if TYPE_CHECKING:
    from jupyter_server.serverapp import ServerApp

SETTINGS = Path(__file__).with_name("settings")
"""JupyterLab settings that leave the window to the lesson, and a kernel that imports nothing from its folder."""
LABEXTENSIONS = Path(__file__).parents[1] / "lab" / "labextensions"
LABEXTENSIONS_OPTION = f"--LabServerApp.extra_labextensions_path={LABEXTENSIONS}"
"""The option that loads the extension from the package. In a checkout, an installed copy may be outdated."""
CRITICAL_LOG_ENTRY = re.compile(r"^\[C [^]]*\] (?:ERROR: )?(.+)", re.MULTILINE)
STDERR_FILENO = 2
NO_LANGUAGE_SERVERS_OPTION = "--LanguageServerManager.autodetect=False"
"""The search for language servers runs npm in a thread that can outlive the server."""
SINGLE_KERNEL_OPTION = "--KernelSpecManager.allowed_kernelspecs=python3"
"""A notebook could otherwise name a kernel that imports modules from its folder."""
SESSION_SUFFIXES = (".jsonl", ".jsonl.gz", ".jsonl.bz2")

EXAMPLES = (
    "hasim lab",
    "hasim lab fencing --lang ja --tools pcs",
    "hasim lab playground",
    "hasim lab demo",
    "hasim lab week3.ipynb",
    "hasim lab session.jsonl",
    "hasim lab --cib cib.xml",
)


def add_arguments(parser: CommandParser) -> None:
    """Define the arguments of the command."""
    parser.add_argument(
        "lesson",
        metavar="LESSON",
        nargs="?",
        default="",
        help="lesson name or number, notebook, session file, or share link (default: the lesson in progress)",
    )
    parser.add_argument(
        "--tools", choices=(CRM, PCS), help=f"cluster shell (default: that of the lesson in progress, or {CRM})"
    )
    source = parser.add_mutually_exclusive_group()
    source.add_argument("--cib", metavar="FILE", help="open this CIB instead of a lesson")
    source.add_argument("--configure", metavar="FILE", help="open this crm configuration instead of a lesson")
    parser.add_argument("--verbose", action="store_true", help="show Jupyter's log")
    parser.add_language_option(None, "that of the lesson in progress, or the system language")


def run(args: Namespace) -> ExitStatus:
    """Copy or refresh the lessons in the learner's folder and run JupyterLab there, or open a notebook in place."""
    lang = args.lang or detect_system_language()
    if args.lesson.endswith(".ipynb") and os.path.isfile(args.lesson) and not (args.cib or args.configure):
        path = Path(args.lesson).resolve()
        open_lab(path.parent, Path(path.name), lang, verbose=args.verbose)
        return ExitStatus.OK
    if args.lesson.endswith(".ipynb") and not (os.path.exists(args.lesson) or notebooks.find_lesson(args.lesson, lang)):
        message = translate("launch.no_file", lang, file=args.lesson, reason=os.strerror(errno.ENOENT))
        raise CommandError(message, ExitStatus.NO_INPUT)
    is_session = args.lesson.endswith(SESSION_SUFFIXES) or is_link(args.lesson)
    lesson = resolve_lesson("" if is_session else args.lesson, lang)
    folder = get_learner_folder()
    report = notebooks.copy_lessons(folder)
    edition = Edition(lang, args.tools or CRM)
    source = args.cib or args.configure
    notebook = Path(str(edition), f"{lesson}.ipynb")
    if not (is_session or source):
        wanted = lesson if args.lesson else ""
        edition, notebook = _find_work(folder, wanted, args.lang, args.tools) or (edition, notebook)
        lang = edition.lang
    if report.failed:
        _report_copy_failure(report, folder, notebook, lang)
    if source:
        notebook = _import_configuration(folder, source, lang, args.tools)
    elif is_session:
        notebook = _create_session_notebook(folder / SHARED_FOLDER / notebook.parent, args.lesson).relative_to(folder)
    _print_copy_report(report, folder, lang)
    open_lab(folder, notebook, lang, verbose=args.verbose)
    return ExitStatus.OK


def _find_work(folder: Path, lesson: str, lang: str | None, tools: str | None) -> tuple[Edition, Path] | None:
    """Return the edition and the notebook in which to continue a lesson, or None if the learner has no work yet.

    `lang` and `tools` restrict the editions. Without `lesson`, it is the lesson or exam that was worked on last.
    After a finished lesson, it is the next one or the course index. A new lesson opens in the edition used last.
    """
    paths = [*folder.glob(NOTEBOOK_PATTERN), *folder.glob(f"[!.]*/{NOTEBOOK_PATTERN}")]
    started = [
        saved
        for saved in read_saved_lessons(paths)
        if saved.has_work and lang in (None, saved.edition.lang) and tools in (None, saved.edition.tools)
    ]
    if not started:
        return None
    latest = find_latest_coursework(started)
    edition = (latest or started[-1]).edition
    if not lesson and latest and not latest.is_finished:
        lesson = latest.name
    elif not lesson:
        started = [saved for saved in started if saved.edition == edition]
        following = recommend_lesson(LESSONS, [key for saved in started for key in saved.done_keys])
        lesson = following.name if following else Path(INDEX_NOTEBOOK).stem
    for saved in reversed(started):
        if saved.name == lesson:
            return saved.edition, saved.path.relative_to(folder)
    return edition, Path(str(edition), f"{lesson}.ipynb")


def _report_copy_failure(report: notebooks.LessonCopyReport, folder: Path, notebook: Path, lang: str) -> None:
    """Say which file could not be copied. Raise CommandError if the notebook to open does not exist."""
    name = notebook if notebook in report.failed else next(iter(report.failed))
    message = translate("launch.cannot_copy", lang, file=folder / name, reason=report.failed[name].strerror)
    if not os.path.exists(folder / notebook):
        raise CommandError(message, ExitStatus.CANNOT_WRITE)
    print_error(message)  # The learner can still open and download their work.


def _import_configuration(folder: Path, source: str, lang: str, tools: str | None) -> Path:
    """Return a notebook that imports the user's configuration. Raise CommandError if that cannot be read."""
    if tools:  # This notebook belongs to no edition.
        os.environ["HASIM_TOOLS"] = tools
    try:
        return create_import_notebook(folder, Path(source), lang)
    except OSError as error:
        reason = error.strerror or str(error)
        message = translate("launch.no_file", lang, file=source, reason=reason)
        raise CommandError(message, ExitStatus.NO_INPUT) from error
    except ConfigImportError as error:
        raise CommandError(f"{source}: {error.describe(lang)}", ExitStatus.INVALID_DATA) from error


def _create_session_notebook(folder: Path, source: str) -> Path:
    """Return a notebook that opens a copy of a session file or link in the playground. Raise CommandError."""
    from hasim.cli.input_files import derive_output_path, read_session_text

    with report_read_errors(source, ValueError):
        text = read_session_text(source)
        parse_session_file(text)
    stem = re.sub(r"[^\w-]", "_", Path(derive_output_path(source, "")).name)
    with report_write_errors(str(folder)):
        copy = _write_copy(folder / f"{stem}.jsonl", text.encode(), [] if is_link(source) else [source])
        return _write_notebook(copy, format_session_cell(copy.name))


def _print_copy_report(report: notebooks.LessonCopyReport, folder: Path, lang: str) -> None:
    print(translate("launch.copied" if report.is_new else "launch.existing", lang, folder=folder))
    if report.refreshed:
        print(translate("launch.refreshed", lang, count=len(report.refreshed)))
    for name, backup in report.damaged.items():
        print(translate("launch.damaged", lang, file=name, backup=backup))


def resolve_lesson(query: str, lang: str) -> str:
    """Return the full name of a lesson, or raise a `CommandError` that lists the lessons."""
    lesson = notebooks.find_lesson(query, lang)
    if lesson is None:
        lessons = ", ".join(notebooks.list_lessons(lang))
        raise CommandError(translate("launch.unknown", lang, lesson=query, lessons=lessons), ExitStatus.USAGE)
    return lesson


def create_import_notebook(folder: Path, source: Path, lang: str) -> Path:
    """Create a notebook that imports a copy of `source`, and return its path relative to `folder`.

    The copy has its secrets masked and keeps the original's permissions. An existing file is never overwritten.
    Raises OSError, ConfigImportError or Unsupported if the configuration cannot be imported.
    """
    original = str(source)
    data = read_bytes(original)
    sanitized = parse_config(data).dump_sanitized()
    content = data if sanitized is None else sanitized.encode()
    if source.suffix in (".bz2", ".gz"):  # The copy is decompressed.
        source = source.with_suffix("" if source.stem.endswith((".xml", ".txt")) else ".xml")
    copy = _write_copy(folder / lang / "own" / source.name, content, [original])
    imports = "from pathlib import Path\n\nfrom hasim.lab import import_cluster"
    code = f"{imports}\n\nimport_cluster(Path({copy.name!r}), lang={lang!r})"
    return _write_notebook(copy, code).relative_to(folder)


def _write_copy(target: Path, content: bytes, sources: list[str]) -> Path:
    """Write a file with the permissions of its sources. Number its name if a different file already has it."""
    target.parent.mkdir(parents=True, exist_ok=True)
    paths = (target if number == 1 else target.with_stem(f"{target.stem}-{number}") for number in count(1))
    copy = next(path for path in paths if not path.exists() or path.read_bytes() == content)
    if not (copy.exists() and any(map(copy.samefile, sources))):
        write_bytes(str(copy), content, sources=sources)
    return copy


def _write_notebook(file: Path, code: str) -> Path:
    """Create a notebook with one cell beside a file, unless it exists, and make it as private as that file."""
    notebook = file.with_suffix(".ipynb")
    allowed_mode = read_allowed_mode([str(file)])
    if notebook.exists():
        restrict_mode(str(notebook), allowed_mode)
    else:
        text = json.dumps(_build_notebook(code), ensure_ascii=False, indent=1) + "\n"
        write_text(str(notebook), text, allowed_mode=allowed_mode)
    return notebook


def _build_notebook(code: str) -> dict[str, Any]:
    cell: dict[str, Any] = {
        "cell_type": "code",
        "id": "board",
        "metadata": {METADATA_KEY: CellMetadata(kind=classify_cell(code))},
        "source": code,
        "outputs": [],
        "execution_count": None,
    }
    kernel = {"display_name": "Python 3", "language": "python", "name": "python3"}
    return {"cells": [cell], "metadata": {"kernelspec": kernel}, "nbformat": 4, "nbformat_minor": 5}


def open_lab(folder: Path, notebook: Path, lang: str, *, verbose: bool = False) -> None:
    """Run JupyterLab on `folder` with the notebook open until it is stopped. Raise `CommandError` if it fails."""
    for name in ("JUPYTER_CONFIG_PATH", "JUPYTER_PATH"):
        os.environ[name] = os.pathsep.join(filter(None, [str(SETTINGS), os.environ.get(name)]))
    with nullcontext() if verbose else _hide_log(lang):
        server = _create_server(folder, notebook)
        message = translate("launch.running", lang, url=_build_url(server))
        server.io_loop.add_callback(print, message, flush=True)
        # Jupyter's own handler asks for confirmation, and only in English.
        signal.signal(signal.SIGINT, lambda *_: server.stop(from_signal=True))
        server.start()
    print("\n" + translate("launch.stopped", lang))


def _create_server(folder: Path, notebook: Path) -> ServerApp:
    from jupyterlab.labapp import LabApp

    from hasim.cli import _nodelay, _safe_contents

    options = [
        _nodelay.OPTION,
        *_safe_contents.OPTIONS,
        SINGLE_KERNEL_OPTION,
        LABEXTENSIONS_OPTION,
        f"--ServerApp.root_dir={folder}",
        f"--LabApp.default_url=/lab/tree/{quote(notebook.as_posix())}",
        "--allow-root",  # root is often the only user in a container
        NO_LANGUAGE_SERVERS_OPTION,
    ]
    server: ServerApp = LabApp.initialize_server(options)
    server.web_app.settings["page_config_data"]["hasimAutorun"] = True
    return server


def _build_url(server: ServerApp) -> str:
    """Return the address of the notebook. As in Jupyter's log, a token that the user has chosen is not revealed."""
    url = server.local_url if server.ip in ("", "0.0.0.0", "::") else server.public_url
    return url if server.identity_provider.token_generated else url.partition("?")[0]


@contextmanager
def _hide_log(lang: str) -> Iterator[None]:
    """Capture the standard error of this process and its children, and convert a failure to a `CommandError`."""
    with TemporaryFile() as log:
        original = os.dup(STDERR_FILENO)
        os.dup2(log.fileno(), STDERR_FILENO)
        try:
            yield
        except (Exception, SystemExit) as error:
            reason = str(error)
            if isinstance(error, SystemExit):  # Jupyter logs the reason before it exits.
                log.seek(0)
                reason = " ".join(CRITICAL_LOG_ENTRY.findall(log.read().decode(errors="replace"))[-1:])
            raise CommandError(translate("launch.failed", lang, reason=reason), ExitStatus.UNAVAILABLE) from error
        finally:
            os.dup2(original, STDERR_FILENO)
            os.close(original)

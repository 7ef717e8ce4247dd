"""`hasim lab`: open a lesson, or one's own configuration, in JupyterLab."""

import argparse
import json
import os
import sys
from itertools import count
from pathlib import Path
from typing import Any

from hasim.course import notebooks
from hasim.course.notebooks import detect_system_language, find_lessons_folder, get_learner_folder
from hasim.host_files import read_bytes, write_bytes
from hasim.i18n import LANGUAGES, translate
from hasim.importers import ConfigImportError, parse_config
from hasim.linux.shell_quoting import quote_command
from hasim.tools.equivalents.verbs import CRM, PCS

__all__ = ["create_import_notebook", "find_lessons_folder", "get_learner_folder", "main", "open_lab"]

OK, USAGE, DATA, NO_INPUT = 0, 64, 65, 66
SETTINGS = Path(__file__).with_name("settings")
"""JupyterLab's settings for `hasim lab`: without the plugin that offers news of Jupyter and looks for updates."""
LABEXTENSIONS = Path(__file__).parents[1] / "lab" / "labextensions"
"""What hasim adds to JupyterLab's page. An installation copies it to where Jupyter looks by itself."""
LABEXTENSIONS_OPTION = f"--LabServerApp.extra_labextensions_path={LABEXTENSIONS}"
"""What has a Jupyter server take it from here: the copy is old in a clone that was updated after the installation."""


def main(argv: list[str] | None = None) -> int:
    """Copy the lessons to the learner's folder, if they are not there, and open JupyterLab; returns the exit status."""
    options = _options(sys.argv[1:] if argv is None else argv)
    if isinstance(options, int):
        return options
    lang = options.lang or detect_system_language()
    name = notebooks.find_lesson(options.lesson, lang)
    if name is None:
        known = ", ".join(notebooks.list_lessons(lang))
        print(f"hasim: {translate('launch.unknown', lang, lesson=options.lesson, lessons=known)}", file=sys.stderr)
        return USAGE
    folder = get_learner_folder()
    new = notebooks.copy_lessons(folder)
    notebook = Path(lang if options.tools == CRM else f"{lang}-{options.tools}") / f"{name}.ipynb"
    given = options.cib or options.configure
    if given:
        try:
            notebook = create_import_notebook(folder, Path(given), lang)
        except OSError as error:
            reason = getattr(error, "strerror", None) or str(error)
            if Path(given).is_dir():
                reason = translate("incident.folder", lang, folder=quote_command(given))
            print(f"hasim: {translate('launch.no_file', lang, file=given, reason=reason)}", file=sys.stderr)
            return NO_INPUT
        except ConfigImportError as error:
            print(f"hasim: {given}: {error.describe(lang)}", file=sys.stderr)
            return DATA
    print(translate("launch.made" if new else "launch.kept", lang, folder=folder))
    return open_lab(folder, notebook)


def _options(argv: list[str]) -> Any:
    parser = argparse.ArgumentParser(prog="hasim lab", description="Open a lesson in JupyterLab.")
    parser.add_argument("lesson", nargs="?", default="", help="its name or number; the first one by default")
    parser.add_argument("--lang", choices=LANGUAGES, help="the language of the lesson; the system's by default")
    parser.add_argument(
        "--tools", choices=(CRM, PCS), default=CRM, help="the commands that the lesson types; crm by default"
    )
    own = parser.add_mutually_exclusive_group()
    own.add_argument("--cib", metavar="FILE", help="open this CIB, or output of cibadmin -Q, instead")
    own.add_argument("--configure", metavar="FILE", help="open these crm configure commands instead")
    try:
        return parser.parse_args(argv)
    except SystemExit as error:
        return USAGE if error.code else OK


def create_import_notebook(folder: Path, source: Path, lang: str) -> Path:
    """Create a notebook for one's own configuration, beside a copy of it; returns its path within `folder`.

    The copy has no passwords, and only those who can read the original can read it. An existing copy of that name with
    other content is kept, and the new one gets a number. Raises OSError if the file cannot be read, IntakeError if it
    is not a configuration, and Unsupported if not even the scheduler can work with it.
    """
    data = read_bytes(str(source))
    kept = parse_config(data).dump_sanitized()
    own = folder / lang / "own"
    own.mkdir(parents=True, exist_ok=True)
    cleaned = data if kept is None else kept.encode()
    if source.suffix in (".bz2", ".gz"):  # what was read is unpacked
        source = source.with_suffix("" if source.stem.endswith((".xml", ".txt")) else ".xml")
    names = (source.name if number == 1 else f"{source.stem}-{number}{source.suffix}" for number in count(1))
    copy = next(own / name for name in names if not (own / name).exists() or (own / name).read_bytes() == cleaned)
    write_bytes(str(copy), cleaned, like=str(source))
    notebook = own / f"{copy.stem}.ipynb"
    if not notebook.exists():
        notebook.write_text(json.dumps(_build_notebook(copy.name, lang), ensure_ascii=False, indent=1) + "\n", "utf-8")
    return notebook.relative_to(folder)


def _build_notebook(file: str, lang: str) -> dict[str, Any]:
    code = f"from pathlib import Path\n\nfrom hasim.lab import import_cluster\n\nimport_cluster(Path({file!r}), lang={lang!r})"
    cell: dict[str, Any] = {
        "cell_type": "code",
        "id": "board",
        "metadata": {},
        "source": code,
        "outputs": [],
        "execution_count": None,
    }
    kernel = {"display_name": "Python 3", "language": "python", "name": "python3"}
    return {"cells": [cell], "metadata": {"kernelspec": kernel}, "nbformat": 4, "nbformat_minor": 5}


def open_lab(folder: Path, notebook: Path) -> int:
    """Run JupyterLab on `folder` with the notebook open, until it is stopped."""
    from jupyterlab.labapp import LabApp

    from hasim.cli import _nodelay

    ours = [str(SETTINGS), *filter(None, [os.environ.get("JUPYTER_CONFIG_PATH")])]
    os.environ["JUPYTER_CONFIG_PATH"] = os.pathsep.join(ours)
    options = [
        _nodelay.OPTION,
        LABEXTENSIONS_OPTION,
        f"--ServerApp.root_dir={folder}",
        f"--LabApp.default_url=/lab/tree/{notebook.as_posix()}",
    ]
    if getattr(os, "geteuid", lambda: 1)() == 0:
        options.append("--allow-root")  # root is often the only user in a container
    LabApp.launch_instance(options)
    return OK

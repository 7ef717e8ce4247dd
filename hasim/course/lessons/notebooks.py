"""Locate, copy, and update the lesson notebooks, and detect the language of the open notebook."""

from __future__ import annotations

import json
import locale
import os
import re
from dataclasses import dataclass, field
from functools import cache
from hashlib import blake2b
from pathlib import Path, PurePosixPath
from typing import TYPE_CHECKING

import hasim
from hasim.course.learner.record import METADATA_KEY
from hasim.course.lessons.compiled import LESSONS, Edition, list_own_lessons
from hasim.course.lessons.previews import remove_previews
from hasim.host_files import HIDDEN_FOLDER, create_autosave_folder, read_bytes, refuse_links, write_bytes, write_text
from hasim.i18n import LANGUAGES
from hasim.simulator.tools.equivalents.verbs import CRM, PCS

if TYPE_CHECKING:
    from hasim.course.lessons.updates import LessonMerge, Notebook

INDEX_CALL = "; show_progress()"
"""The end of the cell that shows the course index. Its output is built with the notebook."""
LANGUAGE_KEY = "hasim_language"
"""The metadata key for the language of an instructor's notebook, which has no folder that names it."""
BACKUP_FOLDER = Path(HIDDEN_FOLDER, "replaced")


@dataclass(slots=True)
class OpenNotebook:
    """The edition with which the set-up cell has started a lesson in this kernel, if any."""

    edition: Edition | None = None


OPEN_NOTEBOOK = OpenNotebook()


def find_lessons_folder() -> Path:
    """Return the lessons folder of the installation or checkout, or raise FileNotFoundError."""
    package = Path(hasim.__file__).resolve().parent
    for folder in (package / "_notebooks", package.parent / "notebooks"):
        if folder.is_dir():
            return folder
    raise FileNotFoundError(f"the lessons are missing beside {package}")


def find_sources_folder() -> Path:
    """Return the folder with the sources of the built-in lessons."""
    return find_lessons_folder() / "source"


def resolve_lesson_language(lang: str) -> str:
    """Return `lang` if the lessons are translated into it, otherwise "en"."""
    return lang if (find_lessons_folder() / lang).is_dir() else "en"


def list_lessons(lang: str) -> list[str]:
    """List the lesson names for a language, in order."""
    return sorted(path.stem for path in (find_lessons_folder() / resolve_lesson_language(lang)).glob("*.ipynb"))


def find_lesson(name: str, lang: str) -> str | None:
    """Return the lesson that matches a name or number, such as "1", "01" or "failover", or None.

    An empty string selects the first lesson.
    """
    lessons = list_lessons(lang)
    if not name:
        return LESSONS[0].name
    wanted = Path(name).stem
    for lesson in lessons:
        number, _, title = lesson.partition("-")
        has_number = wanted.isdecimal() and number.isdecimal() and int(wanted) == int(number)
        if has_number or wanted in (lesson, number, title):
            return lesson
    return None


def list_installed_cells(path: str) -> list[str]:
    """List the code cells of the installed lesson that has a notebook's folder name and file name, if there is one.

    The folder names the language and the tool, as in "ja/01-failover.ipynb" or "ja-pcs/01-failover.ipynb".
    """
    edition, name = Path(path).parent.name, Path(path).name
    lang, separator, tools = edition.partition("-")
    lesson = find_lessons_folder() / f"{resolve_lesson_language(lang)}{separator}{tools}" / name
    if lang not in LANGUAGES or not lesson.is_file():
        return []
    cells = json.loads(lesson.read_bytes())["cells"]
    return ["".join(cell["source"]) for cell in cells if cell["cell_type"] == "code"]


def get_learner_folder() -> Path:
    """Return the folder for the learner's copy: HASIM_LESSONS, or ~/hasim-lessons."""
    return Path(os.environ.get("HASIM_LESSONS") or Path.home() / "hasim-lessons").expanduser().resolve()


@dataclass(slots=True)
class LessonCopyReport:
    """What `copy_lessons` did. The paths are relative to the learner's folder."""

    is_new: bool
    refreshed: list[Path] = field(default_factory=list)
    damaged: dict[Path, Path] = field(default_factory=dict)
    """The backup of each damaged lesson that was replaced."""
    failed: dict[Path, OSError] = field(default_factory=dict)
    """Why each lesson that needed copying could not be copied."""


def copy_lessons(folder: Path) -> LessonCopyReport:
    """Copy missing lessons to `folder`, and update the copies that the page will not update when it opens them.

    Each file is replaced atomically. One that cannot be read or written is reported, and left as it was.
    """
    report = LessonCopyReport(is_new=not folder.exists())
    root = find_lessons_folder()
    sources = {path.relative_to(root): path for path in root.rglob("*.ipynb") if ".ipynb_checkpoints" not in path.parts}
    # A language without lessons gets a copy of the English ones.
    for lang in LANGUAGES:
        if resolve_lesson_language(lang) != lang:
            for path in root.glob("en*/*.ipynb"):
                edition = lang + path.parent.name.removeprefix("en")
                sources[Path(edition, path.name)] = path
    for name, source in sorted(sources.items()):
        try:
            _copy_lesson(folder, name, source, report)
        except OSError as error:
            report.failed[name] = error
            report.damaged.pop(name, None)
    return report


def _copy_lesson(folder: Path, name: Path, source: Path, report: LessonCopyReport) -> None:
    """Create, update, or repair one copy, and note that in `report`. Any other file of that name is left alone."""
    from hasim.course.lessons.updates import merge_lesson  # Slow to import, and a Board does not need it.

    target = folder / name
    # Jupyter keeps the previous content in ".~NAME" while it saves, and uses that to recover from a failed save.
    if target.is_symlink() or target.is_dir() or target.with_name(f".~{target.name}").exists():
        return
    installed = remove_previews(json.loads(source.read_bytes()))
    data = target.read_bytes() if target.exists() else b""
    try:
        saved = json.loads(data)
    except ValueError, RecursionError:
        # An interrupted save leaves nothing, null bytes, or the beginning of a JSON object.
        is_missing_or_truncated = data.lstrip(b"\0 \n")[:1] in (b"", b"{")
        if is_missing_or_truncated:
            if data:
                report.damaged[name] = back_up_notebook(folder, name, data)
            # Merging the lesson with itself adds the merge base that later updates need.
            _write_notebook(target, merge_lesson(installed, installed, own_tables={}).notebook)
        return
    try:
        # The page updates a notebook with saved work. If the file changed here, Jupyter would distrust its outputs.
        if METADATA_KEY in saved["metadata"]:
            return
        merge = merge_lesson(saved, installed, own_tables={})
    except AttributeError, KeyError, TypeError:  # It is JSON, but not a lesson.
        return
    if merge.notebook != saved:
        back_up_sources(folder, name, merge)
        _write_notebook(target, merge.notebook)
    if merge.notebook["cells"] != saved["cells"]:
        report.refreshed.append(name)


def _write_notebook(path: Path, notebook: Notebook) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    write_text(str(path), json.dumps(notebook, ensure_ascii=False, indent=1) + "\n")


def merge_installed_lesson(folder: Path, saved: Notebook) -> LessonMerge | None:
    """Merge a notebook in `folder` with the installed version of its lesson. Return None if there is none.

    The text of an instructor's lesson is that of the compiled file in the same folder.
    """
    from hasim.course.lessons.updates import merge_lesson  # Slow to import, and a Board does not need it.

    # The name is "EDITION/LESSON", such as "en-pcs/01-failover".
    name = Path(saved["metadata"]["hasim"].get("name") or "")
    if LANGUAGE_KEY in saved["metadata"]:  # Only an instructor's notebook has this key.
        for lesson in list_own_lessons(folder):
            if name.stem in lesson.notebooks:
                return merge_lesson(saved, lesson.notebooks[name.stem], lesson.activities)
        return None
    path = find_lessons_folder() / name.parent.name / f"{name.stem}.ipynb"
    if name.parent.name.partition("-")[0] not in LANGUAGES or not path.is_file():
        return None
    return merge_lesson(saved, json.loads(path.read_bytes()), own_tables={})


def back_up_sources(folder: Path, name: Path, merge: LessonMerge) -> str:
    """Save the sources that a merge has replaced, if any. Return the file's path relative to `folder`, or ""."""
    if not merge.replaced_sources:
        return ""
    text = "\n\n---\n\n".join(merge.replaced_sources) + "\n"
    return _back_up(folder, name, text.encode(), ".txt").as_posix()


def back_up_notebook(folder: Path, name: Path, data: bytes) -> Path:
    """Save a notebook that is about to be replaced. Return the file's path relative to `folder`.

    The suffix keeps the copy from being graded or opened as a second lesson.
    """
    return _back_up(folder, name, data, ".ipynb.bak")


def _back_up(folder: Path, name: Path, data: bytes, suffix: str) -> Path:
    backup = BACKUP_FOLDER / name.with_suffix(f".{blake2b(data, digest_size=4).hexdigest()}{suffix}")
    refuse_links(str(folder / backup))
    create_autosave_folder(folder / HIDDEN_FOLDER)
    (folder / backup).parent.mkdir(parents=True, exist_ok=True)
    write_bytes(str(folder / backup), data, sources=[str(folder / name)])
    return backup


def language() -> str:
    """Return the language of the current notebook.

    Lessons call this so that their code cells are identical in every language.

    Returns
    -------
    str
        The language of the lesson, as given to `start_lesson` or in the notebook's metadata. In any other notebook,
        the first supported language found in the name of its folder (such as ``ja`` or ``ja-pcs``), the name of the
        working directory, the ``HASIM_LANG`` environment variable, or the system locale. Defaults to ``"en"``.

    Examples
    --------
    >>> from unittest.mock import patch
    >>> with patch.dict(os.environ, JPY_SESSION_NAME="ja/01-failover.ipynb"):
    ...     language()
    'ja'
    """
    edition = _find_edition() or parse_edition(os.environ.get("HASIM_LANG", ""))
    return edition.lang if edition else detect_system_language()


def detect_command_language() -> str:
    """Return "crm" or "pcs", from the notebook's edition or else from HASIM_TOOLS."""
    if edition := _find_edition():
        return edition.tools
    return PCS if os.environ.get("HASIM_TOOLS", "") == PCS else CRM


def _find_edition() -> Edition | None:
    """Return the edition that the open notebook states, or else the one that its folder names."""
    path = os.environ.get("JPY_SESSION_NAME", "")
    stated = OPEN_NOTEBOOK.edition or _read_edition(path)
    return stated or parse_edition(Path(path).parent.name) or parse_edition(Path.cwd().name)


@cache
def _read_edition(path: str) -> Edition | None:
    try:
        name = read_lesson_name(json.loads(read_bytes(path, regular_only=True)))
    except OSError, ValueError, RecursionError:
        return None
    return parse_edition(name.parent.name) if name else None


def read_lesson_name(notebook: object) -> PurePosixPath | None:
    """Return the edition and the name in a lesson's metadata, such as "en-pcs/01-failover". Any JSON data will do."""
    match notebook:
        case {"metadata": {"hasim": {"name": str(name)}}} if name:
            return PurePosixPath(name)
    return None


def parse_edition(name: str) -> Edition | None:
    """Return the edition that a name such as "ja" or "en-pcs" stands for, or None."""
    lang = name.partition("-")[0]
    return Edition(lang, PCS if name.endswith(f"-{PCS}") else CRM) if lang in LANGUAGES else None


def detect_system_language() -> str:
    """Return the system language, or "en" if it is unsupported."""
    setting = next((os.environ[name] for name in ("LC_ALL", "LC_MESSAGES", "LANG") if os.environ.get(name)), "")
    code = re.split("[.@]", setting or locale.getlocale()[0] or "")[0]  # "ja_JP.UTF-8" becomes "ja_JP".
    short_code = code[:2].lower().replace("jp", "ja")
    return next((lang for lang in (code, short_code) if lang in LANGUAGES), "en")

"""Locate and copy the lesson notebooks, and detect the language of the open notebook."""

import json
import locale
import os
import re
from dataclasses import dataclass, field
from functools import cache
from hashlib import blake2b
from pathlib import Path
from typing import Any

import hasim
from hasim.course.learner.record import METADATA_KEY
from hasim.course.lessons.compiled import LESSONS, Edition
from hasim.course.lessons.previews import remove_previews
from hasim.host_files import HIDDEN_FOLDER, create_autosave_folder, write_bytes, write_text
from hasim.i18n import LANGUAGES
from hasim.simulator.tools.equivalents.verbs import CRM, PCS

INDEX_CALL = "; show_progress()"
"""The end of the cell that shows the course index. Its output is built with the notebook, and holds no work."""
COPY_KEY = "hasim_lesson"
"""The metadata key for the hash that a lesson's cells had when it was copied."""
BACKUP_FOLDER = Path(HIDDEN_FOLDER, "replaced")


@dataclass(slots=True)
class OpenNotebook:
    """The edition of the instructor's lesson that this kernel runs, if any. It overrides the name of the folder."""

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
    """List the code cells of the installed lesson that has a notebook's folder name and file name, if there is one."""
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
    outdated: list[Path] = field(default_factory=list)
    """Lessons that have a newer version but were kept, because the learner has worked on them."""
    damaged: dict[Path, Path] = field(default_factory=dict)
    """The backup of each damaged lesson that was replaced."""
    failed: dict[Path, OSError] = field(default_factory=dict)
    """Why each lesson that needed copying could not be copied."""


def copy_lessons(folder: Path) -> LessonCopyReport:
    """Copy missing lessons to `folder`, and refresh those that the learner has neither run nor edited.

    Each file is replaced atomically. One that cannot be read or written is reported, and left as it was.
    """
    report = LessonCopyReport(is_new=not folder.exists())
    root = find_lessons_folder()
    sources = {path.relative_to(root): path for path in root.rglob("*.ipynb") if ".ipynb_checkpoints" not in path.parts}
    # The folder name selects the interface language, so a language without lessons gets a copy of the English ones.
    for lang in LANGUAGES:
        if resolve_lesson_language(lang) != lang:
            for path in root.glob("en*/*.ipynb"):
                edition = lang + path.parent.name.removeprefix("en")
                sources[Path(edition, path.name)] = path
    for name, source in sorted(sources.items()):
        lesson = remove_previews(json.loads(source.read_bytes()))
        target = folder / name
        try:
            exists = os.path.lexists(target)
            if exists and not _prepare_refresh(folder, name, lesson, report):
                continue
            lesson["metadata"][COPY_KEY] = _hash_cells(lesson)
            target.parent.mkdir(parents=True, exist_ok=True)
            write_text(str(target), json.dumps(lesson, ensure_ascii=False, indent=1) + "\n")
        except OSError as error:
            report.failed[name] = error
            report.damaged.pop(name, None)
        else:
            if exists:
                report.refreshed.append(name)
    return report


def _prepare_refresh(folder: Path, name: Path, lesson: Any, report: LessonCopyReport) -> bool:
    """Return whether the learner's copy should be replaced, after backing it up if it might contain any work.

    A truncated copy is replaced, and so is an untouched copy of another version. One that has been run or edited is
    kept. `report` gains the damaged and the outdated copies.
    """
    target = folder / name
    # Jupyter keeps the previous content in ".~NAME" while it saves, and uses that to recover from a failed save.
    if target.is_symlink() or not target.is_file() or target.with_name(f".~{target.name}").exists():
        return False
    data = target.read_bytes()
    try:
        copy = json.loads(data)
        current_hash = _hash_cells(copy)
        original_hash = copy["metadata"].get(COPY_KEY)
        was_run = _was_run(remove_previews(copy))
    except (ValueError, RecursionError):  # It is not valid JSON.
        is_truncated = data.lstrip(b"\0 \n")[:1] in (b"", b"{")
        if is_truncated and data:
            report.damaged[name] = _back_up(folder, name, data)
        return is_truncated
    except (AttributeError, KeyError, TypeError):  # It is JSON, but not a notebook.
        return False
    if _hash_cells(lesson) in (current_hash, original_hash):  # The copy is of the installed version.
        return False
    if original_hash:
        has_changed = current_hash != original_hash
    else:
        # A copy without a hash is from an earlier release. Jupyter changes its metadata as soon as it has a kernel.
        has_changed = copy["metadata"] != lesson["metadata"]
    if was_run or has_changed:
        report.outdated.append(name)
        return False
    if not original_hash:  # It may have been edited with another program.
        _back_up(folder, name, data)
    return True


def _was_run(notebook: Any) -> bool:
    """Return whether a notebook has a record of work, or a cell with an output, an execution count or an attachment."""
    if METADATA_KEY in notebook["metadata"]:
        return True
    cells = (cell for cell in notebook["cells"] if not "".join(cell["source"]).endswith(INDEX_CALL))
    return any(cell.get("outputs") or cell.get("execution_count") or cell.get("attachments") for cell in cells)


def _hash_cells(notebook: Any) -> str:
    cells = [(cell["cell_type"], "".join(cell["source"])) for cell in notebook["cells"]]
    return blake2b(json.dumps(cells).encode(), digest_size=8).hexdigest()


def _back_up(folder: Path, name: Path, data: bytes) -> Path:
    backup = BACKUP_FOLDER / name.with_suffix(f".{blake2b(data, digest_size=4).hexdigest()}.ipynb.bak")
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
        The first supported language found in the name of the notebook's folder (such as ``ja`` or ``ja-pcs``),
        the name of the working directory, the ``HASIM_LANG`` environment variable, the lesson's metadata, or the
        system locale. Defaults to ``"en"``. In your own lesson, it is the language with which `start_lesson` was
        called.

    Examples
    --------
    >>> from unittest.mock import patch
    >>> with patch.dict(os.environ, JPY_SESSION_NAME="ja/01-failover.ipynb"):
    ...     language()
    'ja'
    """
    for name in (*_list_edition_names(), os.environ.get("HASIM_LANG", "")):
        lang = name.partition("-")[0]
        if lang in LANGUAGES:
            return lang
    return _read_lesson_language(os.environ.get("JPY_SESSION_NAME", "")) or detect_system_language()


@cache
def _read_lesson_language(path: str) -> str | None:
    """Return the language in a lesson's metadata. A lesson that was downloaded alone has no folder to name it."""
    try:
        lang = json.loads(Path(path).read_bytes())["metadata"]["hasim"]["language"]
        return lang if lang in LANGUAGES else None
    except (OSError, ValueError, KeyError, TypeError):
        return None


def detect_command_language() -> str:
    """Return "crm" or "pcs", from the notebook's folder name (``en-pcs``) or HASIM_TOOLS."""
    for name in _list_edition_names():
        if name.partition("-")[0] in LANGUAGES:
            return PCS if name.endswith(f"-{PCS}") else CRM
    return PCS if os.environ.get("HASIM_TOOLS", "") == PCS else CRM


def _list_edition_names() -> tuple[str, ...]:
    """Return the edition of an instructor's lesson, or the names of the notebook's folder and the working directory."""
    if OPEN_NOTEBOOK.edition:
        return (str(OPEN_NOTEBOOK.edition),)
    return Path(os.environ.get("JPY_SESSION_NAME", "") or ".").parent.name, Path.cwd().name


def detect_system_language() -> str:
    """Return the system language, or "en" if it is unsupported."""
    setting = next((os.environ[name] for name in ("LC_ALL", "LC_MESSAGES", "LANG") if os.environ.get(name)), "")
    code = re.split("[.@]", setting or locale.getlocale()[0] or "")[0]  # "ja_JP.UTF-8" becomes "ja_JP".
    short_code = code[:2].lower().replace("jp", "ja")
    return next((lang for lang in (code, short_code) if lang in LANGUAGES), "en")

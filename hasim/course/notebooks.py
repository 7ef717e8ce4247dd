"""Locate and copy the lesson notebooks, and detect the language of the open notebook."""

import locale
import os
import re
import shutil
from pathlib import Path

import hasim
from hasim.course.lessons import LESSONS
from hasim.i18n import LANGUAGES
from hasim.tools.equivalents.verbs import CRM, PCS


def find_lessons_folder() -> Path:
    """Return the lessons folder of the installation or checkout, or raise FileNotFoundError."""
    package = Path(hasim.__file__).resolve().parent
    for folder in (package / "_notebooks", package.parent / "notebooks"):
        if folder.is_dir():
            return folder
    raise FileNotFoundError(f"the lessons are missing beside {package}")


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
        if wanted in (lesson, number, title) or (
            wanted.isdecimal() and number.isdecimal() and int(wanted) == int(number)
        ):
            return lesson
    return None


def get_learner_folder() -> Path:
    """Return the folder for the learner's copy: HASIM_LESSONS, or ~/hasim-lessons."""
    return Path(os.environ.get("HASIM_LESSONS") or Path.home() / "hasim-lessons").expanduser().resolve()


def copy_lessons(folder: Path) -> bool:
    """Copy missing lessons to `folder` and return whether the folder was created."""
    is_new = not folder.exists()
    root = find_lessons_folder()
    sources = {path.relative_to(root): path for path in root.rglob("*.ipynb") if ".ipynb_checkpoints" not in path.parts}
    # The folder name selects the interface language, so a language without lessons gets a copy of the English ones.
    for lang in LANGUAGES:
        if resolve_lesson_language(lang) != lang:
            sources |= {Path(lang + path.parent.name[2:], path.name): path for path in root.glob("en*/*.ipynb")}
    for name, source in sources.items():
        if not (target := folder / name).exists():
            target.parent.mkdir(parents=True, exist_ok=True)
            shutil.copyfile(source, target)
    return is_new


def language() -> str:
    """Return the language of the current notebook.

    Lessons call this so that their code cells are identical in every language.

    Returns
    -------
    str
        The first supported language found in the name of the notebook's folder (such as ``ja`` or ``ja-pcs``),
        the name of the working directory, the ``HASIM_LANG`` environment variable, or the system locale. Defaults
        to ``"en"``.

    Examples
    --------
    >>> from unittest.mock import patch
    >>> with patch.dict(os.environ, JPY_SESSION_NAME="ja/01-failover.ipynb"):
    ...     language()
    'ja'
    """
    for name in (*_get_folder_names(), os.environ.get("HASIM_LANG", "")):
        if name.partition("-")[0] in LANGUAGES:
            return name.partition("-")[0]
    return detect_system_language()


def detect_command_language() -> str:
    """Return "crm" or "pcs", from the notebook's folder name (``en-pcs``) or HASIM_TOOLS."""
    for name in _get_folder_names():
        if name.partition("-")[0] in LANGUAGES:
            return PCS if name.endswith(f"-{PCS}") else CRM
    return PCS if os.environ.get("HASIM_TOOLS", "") == PCS else CRM


def _get_folder_names() -> tuple[str, str]:
    """Return the names of the notebook's folder and the working directory."""
    return Path(os.environ.get("JPY_SESSION_NAME", "") or ".").parent.name, Path.cwd().name


def detect_system_language() -> str:
    """Return the system language, or "en" if it is unsupported."""
    setting = next((os.environ[name] for name in ("LC_ALL", "LC_MESSAGES", "LANG") if os.environ.get(name)), "")
    code = re.split("[.@]", setting or locale.getlocale()[0] or "")[0]
    return next((lang for lang in (code, code[:2].lower().replace("jp", "ja")) if lang in LANGUAGES), "en")

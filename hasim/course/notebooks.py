"""The lessons: where their notebooks are, and the learner's copy of them."""

import locale
import os
import re
import shutil
from pathlib import Path

import hasim
from hasim.i18n import LANGUAGES
from hasim.tools.equivalents.verbs import CRM, PCS


def find_lessons_folder() -> Path:
    """The folder of the lessons, in an installed hasim or a checkout. Raises FileNotFoundError if it is missing."""
    package = Path(hasim.__file__).resolve().parent
    for folder in (package / "_notebooks", package.parent / "notebooks"):
        if folder.is_dir():
            return folder
    raise FileNotFoundError(f"the lessons are missing beside {package}")


def resolve_lesson_language(lang: str) -> str:
    """Return `lang` if the lessons are translated into it, otherwise "en"."""
    return lang if (find_lessons_folder() / lang).is_dir() else "en"


def list_lessons(lang: str) -> list[str]:
    """The names of the lessons in a language, in order."""
    return sorted(path.stem for path in (find_lessons_folder() / resolve_lesson_language(lang)).glob("*.ipynb"))


def find_lesson(name: str, lang: str) -> str | None:
    """The lesson with that name or number ("1", "01", "failover"), the first one for ""; None for an unknown one."""
    known = list_lessons(lang)
    if not name:
        return next(iter(known), None)
    wanted = Path(name).stem
    for lesson in known:
        number, _, title = lesson.partition("-")
        if wanted in (lesson, number, title) or (
            wanted.isdecimal() and number.isdecimal() and int(wanted) == int(number)
        ):
            return lesson
    return None


def get_learner_folder() -> Path:
    """The learner's copy of the lessons: the folder named by HASIM_LESSONS, or hasim-lessons in the home directory."""
    return Path(os.environ.get("HASIM_LESSONS") or Path.home() / "hasim-lessons").expanduser().resolve()


def copy_lessons(folder: Path) -> bool:
    """Copy the lessons to `folder` without replacing files; returns True if the folder is new."""
    new = not folder.exists()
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
    return new


def language() -> str:
    """The language of the notebook: that of the folder it lies in (`en`, `ja-pcs`), else HASIM_LANG, else the system's.

    This way, the code cells of a lesson are the same in every language.
    """
    for name in (*_get_folder_names(), os.environ.get("HASIM_LANG", "")):
        if name.partition("-")[0] in LANGUAGES:
            return name.partition("-")[0]
    return detect_system_language()


def detect_command_language() -> str:
    """What the class types, "crm" or "pcs": as the notebook's folder says (`en-pcs`), else HASIM_TOOLS, else crm."""
    for name in _get_folder_names():
        if name.partition("-")[0] in LANGUAGES:
            return PCS if name.endswith(f"-{PCS}") else CRM
    return PCS if os.environ.get("HASIM_TOOLS", "") == PCS else CRM


def _get_folder_names() -> tuple[str, str]:
    """The names of the folder in which the notebook lies, and of the one in which its kernel works."""
    return Path(os.environ.get("JPY_SESSION_NAME", "") or ".").parent.name, Path.cwd().name


def detect_system_language() -> str:
    """The language of the user's system, or "en" if hasim does not support it."""
    named = next((os.environ[name] for name in ("LC_ALL", "LC_MESSAGES", "LANG") if os.environ.get(name)), "")
    code = re.split("[.@]", named or locale.getlocale()[0] or "")[0]
    return next((lang for lang in (code, code[:2].lower().replace("jp", "ja")) if lang in LANGUAGES), "en")

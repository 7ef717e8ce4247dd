"""Tell the names that hasim and learning management systems give to files from those that people choose."""

import re
from functools import cache
from unicodedata import normalize

from hasim.course.grading.submitted_files import get_file_kind
from hasim.course.learner.spaced_repetition import LOG_FILE
from hasim.course.lessons.compiled import GUIDED_NOTEBOOKS, load_builtin
from hasim.host_files import HIDDEN_FOLDER

LESSONS_FOLDER = "hasim-lessons"
"""The lesson folder in a learner's home directory, and in the archive that "Download my work" makes."""
CANVAS, MOODLE = "canvas", "moodle"
CANVAS_NAME = re.compile(r"(?P<name>[^_/]*)_(?:LATE_|late_)?(?P<id>[1-9]\d*)_(?:\d+_|text\.html|link\.html)")
MOODLE_NAME = re.compile(r"(?P<name>.*?)_(?P<id>\d*)_?assignsubmission_")
BLACKBOARD_NAME = re.compile(r"(?P<name>.+?)_attempt_\d{4}(?:-\d\d){5}")
"""How learning management systems name the files and folders in a download of all submissions.

Moodle's default group has no ``id``. Blackboard's ``name`` is the assignment, followed by the username.
"""
_EDITION_FOLDERS = frozenset(str(edition) for lesson in GUIDED_NOTEBOOKS for edition in lesson.editions)
_LATIN_ACCENTS = re.compile("[\u0300-\u036f]")


def match_lms_name(name: str) -> re.Match[str] | None:
    """Return the learner's ``name`` and ``id``, if Canvas or Moodle may have named a file or folder."""
    return CANVAS_NAME.match(name) or MOODLE_NAME.match(name)


def get_system(match: re.Match[str]) -> str:
    """Return the system for a result of `match_lms_name`."""
    return MOODLE if match.re is MOODLE_NAME else CANVAS


def remove_suffixes(name: str) -> str:
    """Return "ann" for "ann", "ann.ipynb", "ann.ipynb.txt", and "ann.hasim.jsonl"."""
    if suffix := get_file_kind(name):
        name, *_ = re.split(re.escape(suffix), name, flags=re.IGNORECASE)
    return name.removesuffix(".hasim")


def is_own_name(name: str) -> bool:
    """Return whether hasim has named a file or folder, so that the name says nothing about its owner."""
    if name in (HIDDEN_FOLDER, LOG_FILE, "notebooks", *_EDITION_FOLDERS):
        return True
    stem, *rest = remove_suffixes(name).split(".")
    is_autosave = ".hasim." in name  # Its name continues with the id of a Board.
    return stem in (LESSONS_FOLDER, *load_builtin()) and (is_autosave or not rest)


def remove_own_names(name: str) -> str:
    """Return a file name without its suffixes, and with "/" in place of the names of hasim's lessons and folder."""
    return _compile_own_names().sub("/", remove_suffixes(name))


@cache
def _compile_own_names() -> re.Pattern[str]:
    names = (LESSONS_FOLDER, "assignsubmission_file", "assignsubmission_onlinetext", *load_builtin())
    return re.compile("|".join(map(re.escape, names)), re.IGNORECASE)


def split_words(text: str) -> list[str]:
    """Return the words of a text without case, width, and Latin accents, which systems drop from file names."""
    unaccented = _LATIN_ACCENTS.sub("", normalize("NFKD", text))
    return re.findall(r"[^\W_]+", normalize("NFC", unaccented).casefold())

"""The cell of the course index, which shows the learner's progress and links to their notebooks."""

from __future__ import annotations

from itertools import product
from pathlib import Path

from hasim.course.lessons.compiled import LESSONS, Edition, load_builtin
from hasim.course.lessons.navigation import format_index
from hasim.course.lessons.notebooks import language, parse_edition
from hasim.course.lessons.saved_lessons import list_renamed, read_saved_lessons
from hasim.host_files import HIDDEN_FOLDER
from hasim.i18n import LANGUAGES, translate
from hasim.lab.autosave_folder import get_autosave_folder, get_notebook_folder
from hasim.lab.notebook import PAGE, display_markdown
from hasim.lab.record import read_done_keys
from hasim.simulator.tools.equivalents.verbs import CRM, PCS


def show_progress(*, lang: str | None = None) -> None:
    """Display a Continue button, and a table of the lessons with the number of cards that are done in each.

    Progress covers the notebooks in the same folder as the current one, under any file name. It is read from their
    autosaves, and from the copies that the browser keeps of them. If no card is done there, it is that of the edition
    in a neighboring folder with the most finished cards.

    Parameters
    ----------
    lang : str, optional
        The interface language. Defaults to the notebook's language.

    Examples
    --------
    >>> show_progress(lang="en")
    {...Your progress is not recorded because autosave is turned off.'}
    """
    lang = lang or language()
    autosave_folder = get_autosave_folder()
    if autosave_folder is None:
        display_markdown(f"{format_index(LESSONS, lang)}\n\n{translate('course.progress.off', lang)}")
        return
    folder = get_notebook_folder()
    done_keys, files = _add_renamed(folder, read_done_keys(autosave_folder, PAGE.browser_records))
    if not done_keys:
        done_keys, elsewhere = _read_other_edition(folder)
        files = elsewhere | files
    display_markdown(format_index(LESSONS, lang, done_keys, files))


def _add_renamed(folder: Path, done_keys: list[str]) -> tuple[list[str], dict[str, str]]:
    """Return the finished cards including those of renamed notebooks, and the file to open for each such lesson."""
    renamed = read_saved_lessons(list_renamed(folder, load_builtin()))
    # A blank notebook may have taken the original name, or the learner may have gone on in that one.
    originals = {folder / f"{saved.name}.ipynb" for saved in renamed}
    copies = read_saved_lessons([*(saved.path for saved in renamed), *originals])
    files = {saved.name: saved.path.name for saved in copies if saved.has_work or saved.path in originals}
    blank_files = {saved.name: saved.path.name for saved in renamed}
    missing_keys = [key for saved in renamed for key in saved.done_keys if key not in done_keys]
    return missing_keys + done_keys, blank_files | files


def _read_other_edition(folder: Path) -> tuple[list[str], dict[str, str]]:
    """Return the finished cards of the neighboring edition that has the most, and the paths of its notebooks."""
    if parse_edition(folder.name) is None:
        return [], {}
    others = [folder.with_name(str(Edition(*parts))) for parts in product(LANGUAGES, (CRM, PCS))]
    found = {other: _add_renamed(other, read_done_keys(other / HIDDEN_FOLDER)) for other in others if other != folder}
    other = max(found, key=lambda other: len(found[other][0]))
    done_keys, files = found[other]
    if not done_keys:
        return [], {}
    return done_keys, {name: f"../{other.name}/{files.get(name, f'{name}.ipynb')}" for name in load_builtin()}

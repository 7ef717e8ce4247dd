"""The cell of the course index, which shows the learner's progress and links to their notebooks."""

from itertools import product
from pathlib import Path

from hasim.course.learner.record import RECORD_SUFFIX
from hasim.course.lessons.compiled import LESSONS, Edition, Lesson, load_builtin
from hasim.course.lessons.navigation import format_index
from hasim.course.lessons.notebooks import language, parse_edition
from hasim.course.lessons.saved_lessons import COURSEWORK, find_latest_coursework, list_renamed, read_saved_lessons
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
    display_markdown(format_index(LESSONS, lang, done_keys, files, _find_unfinished(folder, autosave_folder)))


def _find_unfinished(folder: Path, autosave_folder: Path) -> tuple[Lesson, str] | None:
    """Return the lesson or exam that was worked on last, and its relative path, unless it is finished."""
    latest = find_latest_coursework(read_saved_lessons(_list_used(folder, autosave_folder)))
    if latest is None:
        paths = [path for other in _list_other_editions(folder) for path in _list_used(other, other / HIDDEN_FOLDER)]
        latest = find_latest_coursework(read_saved_lessons(paths))
    if latest is None or latest.is_finished:
        return None
    prefix = "" if latest.path.parent == folder else f"../{latest.path.parent.name}/"
    return COURSEWORK[latest.name], prefix + latest.path.name


def _list_used(folder: Path, autosave_folder: Path) -> list[Path]:
    """List the notebooks that were renamed or have an autosave. A browser's file system is too slow to read all."""
    saved_names = {path.name.partition(".")[0] for path in autosave_folder.glob(f"*{RECORD_SUFFIX}")}
    return list_renamed(folder, load_builtin().keys() - saved_names)


def _list_other_editions(folder: Path) -> list[Path]:
    """List the folders of the other editions, or none if this is not the folder of an edition."""
    if parse_edition(folder.name) is None:
        return []
    folders = [folder.with_name(str(Edition(*parts))) for parts in product(LANGUAGES, (CRM, PCS))]
    return [other for other in folders if other != folder]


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
    others = _list_other_editions(folder)
    if not others:
        return [], {}
    found = {other: _add_renamed(other, read_done_keys(other / HIDDEN_FOLDER)) for other in others}
    other = max(found, key=lambda other: len(found[other][0]))
    done_keys, files = found[other]
    if not done_keys:
        return [], {}
    return done_keys, {name: f"../{other.name}/{files.get(name, f'{name}.ipynb')}" for name in load_builtin()}

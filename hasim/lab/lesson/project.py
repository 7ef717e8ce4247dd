"""The cell that exports the final project as a shell script."""

import json
from contextlib import suppress
from html import escape

from hasim.course.learner.record import NotebookRecord
from hasim.course.lessons.compiled import load_builtin
from hasim.course.lessons.notebooks import detect_command_language, language
from hasim.course.lessons.project import PROJECT, build_sample_project, export_own_project
from hasim.course.lessons.saved_lessons import list_renamed, read_saved_lessons
from hasim.export.markdown import render_markdown
from hasim.export.script import FILE_NAME, export_script
from hasim.host_files import read_saved
from hasim.i18n import translate
from hasim.lab.autosave_folder import get_notebook_folder
from hasim.lab.notebook import display_output
from hasim.lab.widgets.html_fragments import render_download_link

PROJECT_FILE = f"{PROJECT.name}.ipynb"
SCRIPT_STYLE = "max-height:28em;overflow:auto;white-space:pre;margin:0.5em 0"


def export_project(*, lang: str | None = None, tools: str | None = None) -> None:
    """Display a shell script that builds the final project on real machines, with a link to download it.

    The cluster is read from the saved notebook of lesson 10 in the current notebook's folder, so unsaved work is not
    included. If there is no such cluster, the script builds the sample solution. A notice says which one it builds.

    Parameters
    ----------
    lang : str, optional
        The language of the comments. Defaults to the notebook's language.
    tools : {"crm", "pcs"}, optional
        The edition of the project. Defaults to that of the notebook.

    Examples
    --------
    >>> export_project(lang="en", tools="pcs")
    {...the sample solution of lesson 10...pcs cluster setup...}
    """
    lang = lang or language()
    tools = tools or detect_command_language()
    record = _read_record()
    own = None if record is None else export_own_project(record, tools, lang)
    script = own or export_script(build_sample_project(tools).world, tools, lang)
    if own:
        key = "project.own"
    elif record is None:
        key = "project.unreadable"
    else:
        key = "project.sample"
    notice = translate(key, lang, file=PROJECT_FILE)
    label = translate("project.download", lang, file=FILE_NAME)
    html = (
        render_markdown(notice)
        + render_download_link(script.text, FILE_NAME, "text/x-shellscript", label, "save-file")
        + f'<pre style="{SCRIPT_STYLE}">{escape(script.text)}</pre>'
    )
    display_output({"text/html": html, "text/plain": f"{notice}\n\n{script.text}"})


def _read_record() -> NotebookRecord | None:
    """Return the record of the project's notebook that was worked on last, under any name."""
    folder = get_notebook_folder()
    copies = read_saved_lessons([folder / PROJECT_FILE, *list_renamed(folder, load_builtin())])
    paths = [saved.path for saved in copies if saved.name == PROJECT.name and saved.has_work]
    with suppress(OSError, ValueError, RecursionError):
        path = paths[-1] if paths else folder / PROJECT_FILE
        return NotebookRecord.from_notebook(json.loads(read_saved(str(path))))
    return None

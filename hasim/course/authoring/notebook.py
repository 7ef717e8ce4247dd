"""Write the notebook of one edition of a lesson."""

import re
from collections.abc import Callable, Sequence
from contextlib import suppress
from typing import Any, Final

import nbformat

from hasim.course.authoring.compiler import EditionCell, LessonSource
from hasim.course.lessons.cell_kinds import METADATA_KEY, CellMetadata, classify_cell
from hasim.course.lessons.compiled import Edition, Lesson
from hasim.course.lessons.navigation import format_header, format_index, format_next_steps
from hasim.course.lessons.notebooks import INDEX_CALL, LANGUAGE_KEY
from hasim.course.lessons.previews import is_preview
from hasim.course.lessons.updates import hash_cells
from hasim.course.variants import select_variant
from hasim.export.markdown import render_code_spans, render_markdown
from hasim.i18n import translate
from hasim.simulator.tools.equivalents.verbs import CRM

PREVIEW_NOTE: Final = re.compile(r'<blockquote class="hasim-preview-note">.*\n*')
"""The line that tells the reader of a preview how to run the notebook. hasim's style sheet hides it."""
_PAGE: Final = re.compile(r"\{page ([\w-]+)\}")
_HEADING: Final = re.compile(r"(?:##+ .*(?:\n\n|\Z))+")
_KANA: Final = re.compile("[\u3040-\u30ff]")
METADATA: Final = {
    "kernelspec": {"display_name": "Python 3 (ipykernel)", "language": "python", "name": "python3"},
    "language_info": {"name": "python"},
}


def format_notebook(
    source: LessonSource,
    edition: Edition,
    course: Sequence[Lesson],
    read_page: Callable[[str], str],
    previous: str = "",
) -> str:
    """Return the content of a notebook file.

    A built-in notebook links to the lessons of `course`, and can include a documentation page that `read_page` returns.
    Its unchanged cells keep the previews that they have in `previous`, the present content of the file.
    """
    cells = [nbformat.from_dict(_describe_cell(cell, source, edition)) for cell in source.list_cells(edition)]
    _fold_explanations(cells, edition.lang)
    if source.folder is None:  # A built-in notebook.
        _add_navigation(cells, source.lesson, course, edition.lang)
        for cell in cells:
            # Replace each "{page NAME}" with the text of that page.
            cell.source = _PAGE.sub(lambda match: _select_sections(read_page(match[1]), edition.lang), cell.source)
    _keep_previews(cells, previous)
    _add_preview_note(cells, source.lesson, edition)
    identity = {
        "kind": "lesson" if source.lesson.setups else "page",
        "language": edition.lang,
        "name": f"{edition}/{source.lesson.get_notebook_name(edition)}",
        "version": hash_cells(cells),
    }
    metadata: dict[str, Any] = {**METADATA, METADATA_KEY: identity}
    if source.folder:
        metadata[LANGUAGE_KEY] = edition.lang
    notebook = nbformat.v4.new_notebook(cells=cells, metadata=metadata)
    return str(nbformat.v4.nbjson.JSONWriter().writes(notebook)) + "\n"


def _describe_cell(cell: EditionCell, source: LessonSource, edition: Edition) -> dict[str, Any]:
    """Return the JSON of a cell. The constructors of nbformat are slow, because they validate every cell."""
    data: dict[str, Any] = {"id": cell.id, "source": cell.source, "metadata": {}}
    if not cell.is_code:
        return data | {"cell_type": "markdown"}
    data["metadata"][METADATA_KEY] = CellMetadata(kind=classify_cell(cell.source))
    # Such as exercise("scores/home") or incident("no-failover").
    call = re.fullmatch(r'(?:exercise|incident)\("(?P<name>[\w/-]+)".*\)', cell.source)
    if call:
        table = source.get_table(cell.block, call["name"])
        title = select_variant(table.get("title", ""), edition.lang, edition.tools)
        has_placeholder = "{" in title
        if not has_placeholder:  # The cell's button shows the title before any placeholder can be filled in.
            data["metadata"]["hasim_title"] = title
    elif cell.source == "on_call()":
        data["metadata"]["hasim_title"] = translate("on_call.title", edition.lang)
    return data | {"cell_type": "code", "execution_count": None, "outputs": []}


def _keep_previews(cells: Sequence[Any], previous: str) -> None:
    """Copy the previews from the notebook text `previous` to the cells whose ID and source are unchanged."""
    saved = {}
    with suppress(ValueError):  # The file is new, or has a merge conflict.
        saved = {(cell.id, cell.source): cell.get("outputs", []) for cell in nbformat.v4.reads(previous).cells}
    for cell in cells:
        for output in filter(is_preview, saved.get((cell.id, cell.source), [])):
            cell.outputs.append(output)


def _fold_explanations(cells: Sequence[Any], lang: str) -> None:
    """Fold the answer after each prediction, and the next text, which often reveals the result too."""
    kinds = ""  # One letter for each cell so far: "p" for a prediction, "c" for other code, and "m" for Markdown.
    for cell in cells:
        is_prediction = classify_cell(cell.source) == "question"
        kinds += "p" if is_prediction else cell.cell_type[0]
        is_answer = kinds.endswith(("pm", "pcm"))  # At most one code cell comes between a prediction and its answer.
        follows_answer = re.search("pc?mcc?m$", kinds)  # The next text, one or two code cells later.
        if is_answer:
            cell.source = _fold(cell.source, lang, "hasim-explanation")
        elif follows_answer and not cell.source.startswith("#"):
            cell.source = _fold(cell.source, lang, "hasim-follow-up")


def _fold(text: str, lang: str, css_class: str) -> str:
    """Wrap the answer in a text in an element that every notebook viewer shows collapsed.

    The answer ends at the next heading. If the text starts a section, the answer is only its first paragraph.
    """
    heading = ""
    boundary = "\n\n##"
    if match := _HEADING.match(text):
        heading = match[0]
        text = text[match.end() :]
        boundary = "\n\n"
    answer, separator, rest = text.partition(boundary)
    if not answer:
        return heading + text
    opening = f'<details class="{css_class}"><summary>{translate("predict.folded", lang)}</summary>'
    return f"{heading}{opening}\n\n{answer}\n\n</details>{separator}{rest}"


def _add_preview_note(cells: Sequence[Any], lesson: Lesson, edition: Edition) -> None:
    """Say how to run the notebook in its first text, below the title. A cell of its own would take up space."""
    texts = [cell for cell in cells if cell.cell_type == "markdown"]
    has_code = len(texts) < len(cells)
    if not texts or not has_code:
        return
    command = _format_lab_command(lesson, edition)
    note = render_code_spans(translate("course.preview", edition.lang, command=command))
    title = ""
    body = texts[0].source
    if body.startswith("#"):
        title, _, body = body.partition("\n")
    parts = [title, f'<blockquote class="hasim-preview-note">{note}</blockquote>', body.lstrip("\n")]
    texts[0].source = "\n\n".join(part for part in parts if part)


def _format_lab_command(lesson: Lesson, edition: Edition) -> str:
    """Return the command that opens an edition of a lesson."""
    if lesson.folder:  # An instructor's lesson is opened by its file name.
        return f"hasim lab {lesson.get_notebook_name(edition)}.ipynb"
    command = f"hasim lab {lesson.name}"
    if edition.lang != "en":
        command += f" --lang {edition.lang}"
    if edition.tools != CRM:
        command += f" --tools {edition.tools}"
    return command


def _select_sections(text: str, lang: str) -> str:
    """Return the sections of a documentation page, in one language if the page has both."""
    # Skip the page's title and introduction.
    sections = text[text.index("\n## ") :]
    without_comments = re.sub(r"<!--.*?-->", "", sections)
    paragraphs = without_comments.strip().split("\n\n")
    if lang == "en":  # A heading is "## ENGLISH / JAPANESE". Keep only its first part.
        paragraphs = [re.sub(r"^(## .*?) / .*", r"\1", paragraph) for paragraph in paragraphs]
    kept = []
    for paragraph in paragraphs:
        is_heading_or_table = paragraph[:1] in "#|"
        is_japanese = bool(_KANA.search(paragraph))
        wants_japanese = lang == "ja"
        if is_heading_or_table or is_japanese == wants_japanese:
            kept.append(paragraph)
    return "\n\n".join(kept)


def _add_navigation(cells: list[Any], lesson: Lesson, course: Sequence[Lesson], lang: str) -> None:
    """Add the table of lessons to the index as a saved output, or the header and the closing links to a lesson."""
    for cell in cells:
        if cell.source.endswith(INDEX_CALL):
            table = render_markdown(format_index(course, lang))
            cell.outputs = [nbformat.v4.new_output("display_data", {"text/html": table})]
    if lesson.minutes:  # Only the lessons in the course's sequence have a duration.
        title, _, introduction = cells[0].source.partition("\n\n")
        cells[0].source = "\n\n".join([title, format_header(course, lesson, lang), introduction])
        cells.append(nbformat.v4.new_markdown_cell(format_next_steps(course, lesson, lang), id="next-steps"))

"""Reduce the outputs of an executed lesson to previews, which need no kernel, scripts, or style sheets."""

import re
from base64 import b64decode, b64encode
from collections.abc import Iterator
from dataclasses import dataclass
from html import escape
from io import BytesIO
from itertools import pairwise
from typing import Any

import nbformat
from bs4 import BeautifulSoup
from PIL import Image

from hasim.course.lessons.previews import PREVIEW_KEY
from hasim.course.questions.question import format_question
from hasim.course.questions.quiz import parse_question
from hasim.i18n import translate
from hasim.lab.dock import PLACEHOLDER_MIME_TYPE
from hasim.lab.widgets.static_copy import WIDGET_MIME_TYPE

MAX_OVERVIEWS = 5
"""The number of cells in a lesson that keep their figure of the placement and the fail counts."""
RESULT_START = '<figure class="hasim-result"'
ANSI_ESCAPE = re.compile(r"\x1b\[[\d;]*m")
TEXTS = {
    "en": {
        "answer": "Show the answer",
        "commands": "Show one way to do it",
        "output": "Show the output",
        "result": "Result:",
        "live": "This part is shown only while the lesson is running.",
    },
    "ja": {
        "answer": "答えを表示",
        "commands": "操作の例を表示",
        "output": "出力を表示",
        "result": "結果:",
        "live": "この部分は、レッスンの実行中にのみ表示されます。",
    },
}


@dataclass
class Plot:
    """A PNG image in Base64, with its alternative text and its width in CSS pixels."""

    data: str
    alt: str
    width: int

    def __str__(self) -> str:
        return f'<p><img src="data:image/png;base64,{self.data}" alt="{escape(self.alt)}" width="{self.width}"></p>'


Part = str | Plot
"""An HTML fragment or a plot."""


def build_previews(executed: Any, lang: str, *, is_graded: bool = False) -> dict[str, list[Any]]:
    """Return the preview outputs of each code cell by ID. If the steps are graded, their solutions are left out."""
    cells = [cell for cell in executed.cells if "hasim" in cell.metadata]
    illustrated = _select_key_moments(cells)
    revealing = _find_revealing_cells(executed.cells)
    previews = {}
    for cell in cells:
        kind = cell.metadata["hasim"]["kind"]
        outputs = _join_streams(cell.outputs)
        has_overview = cell.id in illustrated
        if kind == "question":
            parts = _render_question(cell.source, outputs, lang, has_overview)
        elif kind == "step":
            parts = _render_step(outputs[:1] if is_graded else outputs, lang, has_overview)
        else:
            parts = list(_render_outputs(outputs, lang, has_overview))
        if parts and cell.id in revealing and kind in ("shell", "python"):
            parts = [_fold(TEXTS[lang]["output"], parts)]
        if outputs and not parts and kind != "setup" and "switch_cluster(" not in cell.source:
            parts = [f"<p><i>{TEXTS[lang]['live']}</i></p>"]
        previews[cell.id] = [_create_output(part) for part in parts]
    return previews


def _find_revealing_cells(cells: list[Any]) -> set[str]:
    """Return the IDs of the cells that a reader sees directly below a prediction, whose output gives the answer."""
    visible = [cell for cell in cells if not (cell.source.startswith("<details") and "\n## " not in cell.source)]
    return {cell.id for previous, cell in pairwise(visible) if previous.source.startswith("%%predict")}


def _select_key_moments(cells: list[Any]) -> set[str]:
    """Return the IDs of the first and the last cell with a visible result, and of evenly spaced predictions."""
    changes = [cell for cell in cells if any(map(_read_caption, cell.outputs))]
    questions = [cell.id for cell in changes if cell.metadata["hasim"]["kind"] == "question"]
    others = [cell.id for cell in changes if cell.id not in questions]
    selected = {*others[:1], *others[-1:]}
    for candidates in (questions, others[1:-1]):
        count = min(MAX_OVERVIEWS - len(selected), len(candidates))
        selected.update(candidates[index * len(candidates) // count] for index in range(count))
    return selected


def _join_streams(outputs: list[Any]) -> list[Any]:
    """Merge consecutive printed texts, which a kernel splits at arbitrary points."""
    joined: list[Any] = []
    for output in outputs:
        if "text" in output and joined and "text" in joined[-1]:
            joined[-1] = {"text": joined[-1]["text"] + output["text"]}
        else:
            joined.append(output)
    return joined


def _render_question(source: str, outputs: list[Any], lang: str, has_overview: bool) -> list[Part]:
    """Show the question, and fold everything else. An unattended run prints both it and the answer at the end."""
    question = format_question(parse_question(source.splitlines()[0].removeprefix("%%predict ")), lang)
    last = max(index for index, output in enumerate(outputs) if "text" in output)
    printed, _, answer = outputs[last]["text"].rpartition(question)
    results = _render_outputs([*outputs[:last], {"text": printed}], lang, has_overview)
    title = f"<p><b>{translate('predict.title', lang)}:</b> {escape(question)}</p>"
    return [title + _fold(TEXTS[lang]["answer"], [f"<p><b>{escape(answer.strip())}</b></p>", *results])]


def _render_step(outputs: list[Any], lang: str, has_overview: bool) -> list[Part]:
    """Show the task and its result, and fold the commands between them."""
    commands = _join_streams([output for output in outputs if "text" in output])
    task, *results = _render_outputs([output for output in outputs if "data" in output], lang, has_overview)
    solution = _fold(TEXTS[lang]["commands"], list(_render_outputs(commands, lang))) if commands else ""
    return [f"{task}{solution}", *results]


def _fold(summary: str, parts: list[Part]) -> str:
    return f"<details><summary>{summary}</summary>{''.join(map(str, parts))}</details>"


def _render_outputs(outputs: list[Any], lang: str, has_overview: bool = False) -> Iterator[Part]:
    for output in outputs:
        data = output.get("data", {})
        html = data.get("text/html", "")
        # The only download is the solution of the final project.
        if WIDGET_MIME_TYPE in data or PLACEHOLDER_MIME_TYPE in data or " download=" in html:
            continue
        if html.startswith(RESULT_START):
            if caption := _read_caption(output):
                yield f"<p><b>{TEXTS[lang]['result']}</b> {caption}</p>"
            if has_overview and "image/png" in data:
                yield _read_plot(output)
        elif "image/png" in data:
            yield _read_plot(output)
        elif html:
            if simplified := _simplify_html(html):
                yield simplified
        elif text := output.get("text", data.get("text/plain", "")).rstrip():
            yield f"<pre>{escape(ANSI_ESCAPE.sub('', text), quote=False)}</pre>"


def _read_caption(output: Any) -> str:
    """Return the caption of a cell's result, or "" for any other output, such as the picture of the Board."""
    html = output.get("data", {}).get("text/html", "")
    match = re.match(f"{RESULT_START}.*?<figcaption.*?>(.*?)</figcaption>", html)
    return match[1] if match else ""


def _read_plot(output: Any) -> Plot:
    """Return the image of an output, reduced to 256 colors."""
    metadata = output["metadata"].get("image/png", {})
    image = Image.open(BytesIO(b64decode(output["data"]["image/png"])))
    if image.mode != "P":
        image = image.convert("RGB").quantize(method=Image.Quantize.FASTOCTREE)
    file = BytesIO()
    image.save(file, format="png", optimize=True)
    alt = metadata.get("alt", output["data"]["text/plain"])
    return Plot(b64encode(file.getvalue()).decode(), alt, metadata.get("width", image.width))


def _simplify_html(html: str) -> str:
    """Remove styles, random IDs, and the state of a card. Return "" if no text remains."""
    soup = BeautifulSoup(html, "html.parser")
    for element in soup.select("style, .hasim-card-progress, [role=listitem] > :is([role=img], .hasim-card-note)"):
        element.decompose()
    for element in soup.find_all():
        element.name = {"list": "ul", "listitem": "li"}.get(element.get("role"), element.name)
        element.attrs = {name: element[name] for name in ("href", "colspan", "rowspan") if element.has_attr(name)}
    return str(soup) if soup.get_text().strip() else ""


def _create_output(part: Part) -> Any:
    metadata: dict[str, Any] = {PREVIEW_KEY: True}
    if isinstance(part, Plot):  # Unlike an image in HTML, this passes every viewer's sanitizer.
        data = {"image/png": part.data, "text/plain": part.alt}
        metadata["image/png"] = {"alt": part.alt, "width": part.width}
    else:
        data = {"text/html": part}
    return nbformat.v4.new_output("display_data", data, metadata=metadata)


def render_preview(output: Any) -> str:
    """Return a saved output as HTML."""
    data = output.data
    if "image/png" in data:
        return str(Plot(data["image/png"], data["text/plain"], output.metadata["image/png"]["width"]))
    return data["text/html"]

"""Execute the lesson notebooks and convert them to static pages.

Each cell that changes the cluster is followed by its caption and figure. Widgets require a kernel, so only the text of
each question is included, and a note at the top of the page explains how to run the lesson.
"""

from __future__ import annotations

import os
import re
import shutil
import tempfile
from collections.abc import Iterable, Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import nbformat
from nbclient import NotebookClient

from docs import front
from hasim.course.authoring.notebook import PREVIEW_NOTE
from hasim.lab.lesson.project import PROJECT_FILE

NOTEBOOKS = Path(__file__).resolve().parent.parent / "notebooks"
LANGUAGES = {"en": "Lessons", "ja": "レッスン"}
MAX_KERNELS = 2
"""The number of kernels that run at the same time."""
CELL_TIMEOUT_SECONDS = 300
"""The time limit of one cell, in seconds."""
LIVE = {
    "en": "This is a read-only copy of the lesson. To use the Board, make predictions, and solve the exercises, "
    "[install hasim](../../tutorials/getting-started.md) and run `.venv/bin/hasim lab {name}`.",
    "ja": "このページは閲覧専用です。ボードを操作したり、予想や演習に取り組んだりするには、"
    "[hasim をインストール](../../tutorials/getting-started-ja.md)して、"
    "`.venv/bin/hasim lab {name} --lang ja` を実行してください。",
}
TRANSCRIPT = {
    "en": "This page is a read-only transcript. The button opens the interactive lesson in your browser.",
    "ja": "このページは閲覧専用の実行記録です。ボタンを押すと、操作できるレッスンがブラウザで開きます。",
}
HIDDEN_KINDS = ("setup", "step", "exercise")
"""The kinds of cell whose code a running lesson hides."""
FOLD = re.compile(r'\A<details class="hasim-(?:explanation|follow-up)">.*\n\n|\n\n</details>(?=\Z|\n\n#)')
"""The markup that folds the explanation of a prediction. A page shows the answers, so it needs no folding."""
PLOT = {"en": "The plot that the preceding code draws", "ja": "直前のコードで描画したグラフ"}


def list_names(lang: str = "en") -> list[str]:
    """Return the names of the lessons in order."""
    return sorted(path.stem for path in (NOTEBOOKS / lang).glob("*.ipynb"))


def write(folder: Path, lessons: Iterable[str], live: bool = False) -> None:
    """Run the lessons in each language, and write their pages, images, and index to `folder`.

    If `live` is true, each page has a button that opens the lesson in JupyterLite.
    """
    chosen = list(lessons)
    for lang, title in LANGUAGES.items():
        directory = folder / lang
        directory.mkdir(parents=True)
        listed = "\n".join(["```{toctree}", ":maxdepth: 1", "", *chosen, "```"])
        (directory / "index.md").write_text(f"# {title}\n\n{listed}\n", encoding="utf-8")
    jobs = [(folder / lang, lang, name, chosen, live) for name in chosen for lang in LANGUAGES]
    with ThreadPoolExecutor(MAX_KERNELS) as pool:
        for _ in pool.map(lambda job: Lesson(*job).write(), jobs):
            pass


@dataclass
class Lesson:
    """A lesson in one language, whose page is written to `folder`. `chosen` lists all lessons in the build."""

    folder: Path
    lang: str
    name: str
    chosen: list[str]
    live: bool = False

    def write(self) -> None:
        """Run the lesson and write its page."""
        notebook = nbformat.read(NOTEBOOKS / self.lang / f"{self.name}.ipynb", as_version=4)
        self._run(notebook)
        text = "\n\n".join(part for part in self._render_cells(notebook) if part.strip())
        text = re.sub(r"\[([^\]]+)\]\(([\w-]+)\.ipynb\)", self._rewrite_link, text)
        (self.folder / f"{self.name}.md").write_text(text + "\n", encoding="utf-8")

    def _rewrite_link(self, link: re.Match[str]) -> str:
        """Rewrite a notebook link to point to its page, or return only the link text if that lesson is not built."""
        return f"[{link[1]}]({link[2]}.md)" if link[2] in self.chosen else link[1]

    def _run(self, notebook: Any) -> None:
        with tempfile.TemporaryDirectory() as folder:
            directory = Path(folder, self.lang)  # The folder name determines the lesson's language.
            directory.mkdir()
            shutil.copy(NOTEBOOKS / self.lang / PROJECT_FILE, directory)  # A later lesson reports it if it is missing.
            client = NotebookClient(
                notebook,
                timeout=CELL_TIMEOUT_SECONDS,
                kernel_name="python3",
                resources={"metadata": {"path": str(directory)}},
            )
            # Prediction questions cannot be answered in a batch run.
            client.execute(env=os.environ | {"HASIM_PREDICT": "off"})

    def _render_cells(self, notebook: Any) -> Iterator[str]:
        live = f"```{{note}}\n{LIVE[self.lang].format(name=self.name)}\n```"
        if self.live:
            live = _format_raw_html(front.render_button(self.lang, self.name, "../../", TRANSCRIPT[self.lang]))
        for index, cell in enumerate(notebook.cells):
            if cell.cell_type == "markdown":
                head, line, rest = PREVIEW_NOTE.sub("", cell.source).partition("\n")
                yield FOLD.sub("", cell.source) if index else f"{head}\n\n{live}{line}{rest}"
            elif cell.cell_type == "code":
                source = re.sub(r"\A%%predict .*\n", "", cell.source)  # The output has the question.
                # The output of a shell cell already shows each command after its prompt.
                if cell.metadata["hasim"]["kind"] not in HIDDEN_KINDS and not source.startswith("%%on "):
                    yield _format_code(source)
                yield from self._render_outputs(cell.outputs)

    def _render_outputs(self, outputs: Iterable[Any]) -> Iterator[str]:
        for output in outputs:
            data = output.get("data", {})
            if output.output_type == "stream":
                yield _format_fenced(output.text, "text")
            elif "application/vnd.jupyter.widget-view+json" in data:
                continue
            elif re.search(r"<a [^>]*\bdownload=", data.get("text/html", "")):  # The plain text is not Markdown.
                yield _format_raw_html(data["text/html"])
            elif data.get("text/plain") and "hasim-markdown" in data.get("text/html", ""):
                yield "\n".join(f"> {line}" for line in data["text/plain"].splitlines())
            elif re.search("<table|hasim-result|hasim-card", data.get("text/html", "")):
                yield _format_raw_html(data["text/html"])
            elif "image/png" in data:
                source = f"data:image/png;base64,{data['image/png'].strip()}"
                yield _format_raw_html(f'<p><img src="{source}" alt="{PLOT[self.lang]}"></p>')
            elif data.get("text/plain"):
                yield _format_fenced(data["text/plain"], "text")


def _format_code(source: str) -> str:
    """Format a cell as a fenced block. Cell magics contain shell commands, so they are not highlighted."""
    return _format_fenced(source, "text" if source.startswith("%%") else "python")


def _format_fenced(text: str, language: str) -> str:
    fence = "`" * max(3, 1 + max((len(run) for run in re.findall("`+", text)), default=0))
    return f"{fence}{language}\n{text.rstrip()}\n{fence}"


def _format_raw_html(text: str) -> str:
    return f"```{{raw}} html\n{text}\n```"

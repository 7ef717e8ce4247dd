"""Save a preview in each lesson notebook, and convert the notebooks to the pages of the site.

``python -m docs.lessons [NUMBER ...]`` runs the lessons and updates their previews. Building the site runs no lesson.
"""

import argparse
import os
import re
import tempfile
from collections.abc import Iterable, Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import nbformat
from nbclient import NotebookClient

from docs import front
from docs.previews import build_previews, render_preview
from hasim.course.authoring.notebook import PREVIEW_NOTE
from hasim.course.lessons.compiled import GUIDED_NOTEBOOKS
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
PREVIEWED = [lesson.name for lesson in GUIDED_NOTEBOOKS]
"""The notebooks that have a preview. The exam and the short test must not reveal their tasks."""


def list_names(lang: str = "en") -> list[str]:
    """Return the names of the lessons in order."""
    return sorted(path.stem for path in (NOTEBOOKS / lang).glob("*.ipynb"))


def write(folder: Path, lessons: Iterable[str], live: bool = False) -> None:
    """Write the pages of the lessons in each language, and their index, to `folder`.

    If `live` is true, each page has a button that opens the lesson in JupyterLite.
    """
    chosen = list(lessons)
    for lang, title in LANGUAGES.items():
        directory = folder / lang
        directory.mkdir(parents=True)
        listed = "\n".join(["```{toctree}", ":maxdepth: 1", "", *chosen, "```"])
        (directory / "index.md").write_text(f"# {title}\n\n{listed}\n", encoding="utf-8")
        for name in chosen:
            Lesson(directory, lang, name, chosen, live).write()


@dataclass
class Lesson:
    """A lesson in one language, whose page is written to `folder`. `chosen` lists all lessons in the build."""

    folder: Path
    lang: str
    name: str
    chosen: list[str]
    live: bool = False

    def write(self) -> None:
        """Write the page of the lesson."""
        notebook = nbformat.read(NOTEBOOKS / self.lang / f"{self.name}.ipynb", as_version=4)
        text = "\n\n".join(part for part in self._render_cells(notebook) if part.strip())
        text = re.sub(r'(href="[\w-]+)\.ipynb"', r'\1.html"', text)
        text = re.sub(r"\[([^\]]+)\]\(([\w-]+)\.ipynb\)", self._rewrite_link, text)
        (self.folder / f"{self.name}.md").write_text(text + "\n", encoding="utf-8")

    def _rewrite_link(self, link: re.Match[str]) -> str:
        """Rewrite a notebook link to point to its page, or return only the link text if that lesson is not built."""
        return f"[{link[1]}]({link[2]}.md)" if link[2] in self.chosen else link[1]

    def _render_cells(self, notebook: Any) -> Iterator[str]:
        live = f"```{{note}}\n{LIVE[self.lang].format(name=self.name)}\n```"
        if self.live:
            live = _format_raw_html(front.render_button(self.lang, self.name, "../../", TRANSCRIPT[self.lang]))
        for index, cell in enumerate(notebook.cells):
            if cell.cell_type == "markdown":
                head, line, rest = PREVIEW_NOTE.sub("", cell.source).partition("\n")
                yield cell.source if index else f"{head}\n\n{live}{line}{rest}"
            elif cell.cell_type == "code":
                source = re.sub(r"\A%%predict .*\n", "", cell.source)  # The output has the question.
                # The output of a shell cell already shows each command after its prompt.
                if cell.metadata["hasim"]["kind"] not in HIDDEN_KINDS and not cell.source.startswith("%%on "):
                    yield _format_code(source)
                yield from (_format_raw_html(render_preview(output)) for output in cell.outputs)


def _format_code(source: str) -> str:
    """Format a cell as a fenced block. Cell magics contain shell commands, so they are not highlighted."""
    return _format_fenced(source, "text" if source.startswith("%%") else "python")


def _format_fenced(text: str, language: str) -> str:
    fence = "`" * max(3, 1 + max((len(run) for run in re.findall("`+", text)), default=0))
    return f"{fence}{language}\n{text.rstrip()}\n{fence}"


def _format_raw_html(text: str) -> str:
    return f"```{{raw}} html\n{text}\n```"


def run_lesson(lang: str, name: str) -> Any:
    """Return a lesson with the outputs of an unattended run."""
    notebook = nbformat.read(NOTEBOOKS / lang / f"{name}.ipynb", as_version=4)
    with tempfile.TemporaryDirectory() as folder:
        directory = Path(folder, lang)  # The folder name determines the lesson's language.
        directory.mkdir()
        client = NotebookClient(notebook, timeout=CELL_TIMEOUT_SECONDS, kernel_name="python3")
        return client.execute(cwd=str(directory), env=os.environ | {"HASIM_PREDICT": "off"})


def update_preview(lang: str, name: str) -> None:
    """Run a lesson, and rewrite its notebook if the preview has changed."""
    path = NOTEBOOKS / lang / f"{name}.ipynb"
    previews = build_previews(run_lesson(lang, name), lang, is_graded=path.name == PROJECT_FILE)
    notebook = nbformat.read(path, as_version=4)
    for cell in notebook.cells:
        if cell.id in previews:
            cell.outputs = previews[cell.id]
    content = f"{nbformat.writes(notebook)}\n".encode()
    if content != path.read_bytes():
        path.write_bytes(content)
        print(f"Updated {path}")


def main() -> None:
    """Update the previews of the lessons named on the command line, or of all lessons."""
    parser = argparse.ArgumentParser(description="Run the lessons and save their previews.")
    parser.add_argument("numbers", nargs="*", type=int, metavar="NUMBER", help="lesson numbers (default: all)")
    numbers = parser.parse_args().numbers
    names = [name for name in PREVIEWED if not numbers or int(name[:2]) in numbers]
    with ThreadPoolExecutor(MAX_KERNELS) as pool:
        for job in [pool.submit(update_preview, lang, name) for name in names for lang in LANGUAGES]:
            job.result()


if __name__ == "__main__":
    main()

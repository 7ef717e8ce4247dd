"""Build the lesson notebooks from their sources, for each language and for both crmsh and pcs.

A lesson source is one Markdown file, ``notebooks/source/NN-name.md``. It contains every text cell in all
languages,
and every code cell once:

    <!-- text about-kill -->
    English text, as many paragraphs as it needs.
    <!-- ja 1f0c9a2e -->
    The same in Japanese.

    <!-- code kill -->
    ```python
    %%on node1
    kill -9 $(cat /etc/httpd/run/httpd.pid)
    ```

The word after ``text`` or ``code`` is the cell id. The stamp after a language code is a hash of the English text
that
was translated. When that text changes, the translation is stale until it has been reviewed and stamped again.

The duration and prerequisite below the title, and the links at the end, come from `hasim.course.lessons`.

The first text cell after a ``%%predict`` cell explains the result, so it is folded until the question is answered.
So is the follow-up: the next text cell up to its first heading, which often gives the result away too.

Sources use crmsh. The ``en-pcs`` and ``ja-pcs`` editions are derived with ``notebooks/source/NN-name.pcs.toml``. Its
``[commands]`` table maps crm commands to pcs commands, and takes precedence over the table in ``pcs.toml``, which all
lessons share. A table named after a cell, such as ``[about-ban]``, replaces substrings in that cell, or the whole cell
with the keys ``code``, ``en`` and ``ja``. A crm command without a replacement is an error, as is an unused replacement.

A lesson whose code cells have changed is also run, to record its checkpoints in ``hasim/course/recordings``.

    python notebooks/build.py            write the notebooks; fail on stale or missing translations
    python notebooks/build.py --check    write nothing; fail if the notebooks differ from their sources
    python notebooks/build.py --stamp    mark all translations as up to date
    python notebooks/build.py --record   record the checkpoints of all lessons, as after a change to the simulation
"""

import argparse
import json
import re
import sys
import tomllib
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from hashlib import blake2b
from pathlib import Path
from typing import Any

import nbformat

from hasim.course import load_exercises
from hasim.course.checkpoints import format_cells, get_builtin_path, parse_cells
from hasim.course.lessons import LESSONS
from hasim.course.navigation import format_header, format_lesson_table, format_next_steps
from hasim.course.task import Task
from hasim.i18n import translate

HERE = Path(__file__).resolve().parent
SOURCE_LANGUAGE = "en"
LANGUAGES = (SOURCE_LANGUAGE, "ja")
PCS_FILE = "pcs.toml"
CRM = re.compile(r"(?<![\w/-])crm (?:-F )?[a-z]+\b[^`\n|]*?(?=[`|\n]|\"\)|$)")
"""A pattern that matches a crm command in a code line or between backticks."""
MARK = re.compile(r"<!-- (\w+)(?: ([\w-]+))? -->")
FENCE = re.compile(r"```[a-z]*\n(.*?)\n?```\s*\Z", re.DOTALL)
METADATA = {
    "kernelspec": {"display_name": "Python 3 (ipykernel)", "language": "python", "name": "python3"},
    "language_info": {"name": "python"},
}


class SourceError(ValueError):
    """Raised for a malformed lesson source."""


@dataclass(slots=True)
class SourceCell:
    """A code cell, or a text cell with its translations and their stamps."""

    id: str
    code: str | None = None
    texts: dict[str, str] = field(default_factory=dict)
    stamps: dict[str, str] = field(default_factory=dict)

    def find_errors(self, languages: tuple[str, ...] = LANGUAGES) -> Iterator[str]:
        """Yield an error for each missing or stale translation."""
        if self.code is not None:
            return
        for lang in languages:
            if not self.texts.get(lang):
                yield f"{self.id}: the {lang!r} text is missing"
            elif lang != SOURCE_LANGUAGE and self.stamps.get(lang) != compute_stamp(self.texts[SOURCE_LANGUAGE]):
                yield f"{self.id}: the {lang!r} translation is out of date; update it, then run with --stamp"


class PcsTranslator:
    """A translator of lessons from crmsh to pcs. It uses the replacement files in `folder`."""

    def __init__(self, folder: Path) -> None:
        paths = sorted(folder.glob(f"*{PCS_FILE}"))
        self._files = {path.name: tomllib.loads(path.read_text(encoding="utf-8")) for path in paths}
        self._used: set[tuple[str, str, str]] = set()

    def translate_cell(self, lesson: str, cell: SourceCell) -> SourceCell:
        """Return the pcs edition of a cell."""
        code = None if cell.code is None else self._translate_text(lesson, cell.id, "code", cell.code)
        code = code and re.sub(r"start_lesson\((\d+)\)", r'start_lesson(\1, tools="pcs")', code)
        texts = {lang: self._translate_text(lesson, cell.id, lang, text) for lang, text in cell.texts.items()}
        return SourceCell(cell.id, code, texts, cell.stamps)

    def _translate_text(self, lesson: str, cell: str, kind: str, text: str) -> str:
        file = f"{lesson}.{PCS_FILE}"
        replacements = self._files.get(file, {}).get(cell, {})
        replaced = [kind] if kind in replacements else [key for key in replacements if key in text]
        for key in replaced:
            self._used.add((file, cell, key))
            text = replacements[key] if key == kind else text.replace(key, replacements[key])
        return CRM.sub(lambda match: self._translate_command(file, match[0]), text)

    def _translate_command(self, lesson_file: str, command: str) -> str:
        line = command.rstrip()
        for file in (lesson_file, PCS_FILE):
            commands: Mapping[str, str] = self._files.get(file, {}).get("commands", {})
            if line in commands:
                self._used.add((file, "commands", line))
                return commands[line] + command[len(line) :]
        return command

    def find_errors(self, lesson: str, cells: list[SourceCell]) -> Iterator[str]:
        """Yield an error for each crm command without a replacement."""
        for cell in cells:
            translated = self.translate_cell(lesson, cell)
            for text in (translated.code or "", *translated.texts.values()):
                for line in CRM.findall(text):
                    yield f"{lesson}.md: {cell.id}: {lesson}.{PCS_FILE} has no replacement for {line.strip()!r}"

    def find_unused(self) -> Iterator[str]:
        """Yield an error for each unused replacement. Call this after translating all lessons."""
        for file, tables in self._files.items():
            for table, replacements in tables.items():
                for key in replacements:
                    if (file, table, key) not in self._used:
                        yield f"{file}: [{table}] {key!r} is not used"


def compute_stamp(text: str) -> str:
    """Hash a text, ignoring differences in whitespace."""
    return blake2b(" ".join(text.split()).encode(), digest_size=4).hexdigest()


def parse_source(source: str) -> list[SourceCell]:
    """Parse a lesson source into cells. Raises SourceError with the position of the error."""
    cells: list[SourceCell] = []
    sections = list(_split_sections(source))
    for number, (kind, name, body) in enumerate(sections):
        if kind in ("text", "code"):
            if not name or any(cell.id == name for cell in cells):
                raise SourceError(f"part {number + 1}: a {kind} cell needs a unique id, not {name!r}")
            cells.append(
                SourceCell(name, _parse_code(name, body))
                if kind == "code"
                else SourceCell(name, texts={SOURCE_LANGUAGE: body})
            )
        elif kind in LANGUAGES and cells and cells[-1].code is None:
            cells[-1].texts[kind], cells[-1].stamps[kind] = body, name
        else:
            raise SourceError(f"part {number + 1}: <!-- {kind} {name} --> is not expected here")
    return cells


def _split_sections(source: str) -> Iterator[tuple[str, str, str]]:
    marks = [(match, match.end()) for match in re.finditer(rf"^{MARK.pattern}$", source, re.MULTILINE)]
    if source[: marks[0][0].start()].strip() if marks else source.strip():
        raise SourceError("the source must begin with <!-- text ID --> or <!-- code ID -->")
    for index, (match, end) in enumerate(marks):
        until = marks[index + 1][0].start() if index + 1 < len(marks) else len(source)
        yield match[1], match[2] or "", source[end:until].strip("\n")


def _parse_code(name: str, body: str) -> str:
    fenced = FENCE.match(body)
    if fenced is None:
        raise SourceError(f"{name}: code must be between ``` lines")
    return fenced[1]


def format_source(cells: list[SourceCell]) -> str:
    """Serialize cells as a lesson source with up-to-date stamps."""
    return "\n".join(_format_cell(cell) for cell in cells)


def _format_cell(cell: SourceCell) -> str:
    if cell.code is not None:
        return f"<!-- code {cell.id} -->\n```python\n{cell.code}\n```\n"
    origin = cell.texts[SOURCE_LANGUAGE]
    others = [
        f"<!-- {lang} {compute_stamp(origin)} -->\n{text}\n"
        for lang, text in cell.texts.items()
        if lang != SOURCE_LANGUAGE
    ]
    return "".join([f"<!-- text {cell.id} -->\n{origin}\n", *others])


def build_notebook(name: str, cells: list[SourceCell], lang: str) -> Any:
    """Build the notebook for one language, with its links to the rest of the course."""
    notebook_cells = [
        nbformat.v4.new_markdown_cell(expand_tables(cell.texts[lang], lang), id=cell.id)
        if cell.code is None
        else nbformat.v4.new_code_cell(cell.code, id=cell.id, metadata=build_cell_metadata(cell.code, lang))
        for cell in cells
    ]
    kinds = "".join("t" if cell.code is None else "p" if cell.code.startswith("%%predict") else "c" for cell in cells)
    for index, cell in enumerate(notebook_cells):
        if re.search("pc*t$", kinds[: index + 1]):
            cell.source = fold_explanation(cell.source, lang)
        elif re.search("pc?tcc?t$", kinds[: index + 1]) and not cell.source.startswith("#"):
            follow_up, heading, section = cell.source.partition("\n\n#")
            cell.source = fold_explanation(follow_up, lang, "hasim-follow-up") + heading + section
    if lesson := next((lesson for lesson in LESSONS if lesson.name == name), None):
        title, _, introduction = notebook_cells[0].source.partition("\n\n")
        notebook_cells[0].source = "\n\n".join([title, format_header(lesson, lang), introduction])
        notebook_cells.append(nbformat.v4.new_markdown_cell(format_next_steps(lesson, lang), id="next-steps"))
    return nbformat.v4.new_notebook(cells=notebook_cells, metadata=METADATA)


def build_cell_metadata(code: str, lang: str) -> dict[str, str]:
    """Return the title of the exercise or incident that a cell opens, which the page shows on the cell's button."""
    call = re.fullmatch(r'(exercise|incident)\("([\w/-]+)".*\)', code)
    if call is None:
        return {}
    task = load_exercises()[call[2]] if call[1] == "exercise" else Task(read_definition(call[2]), 0)
    return {"hasim_title": task.title.render(lang)}


def fold_explanation(text: str, lang: str, css_class: str = "hasim-explanation") -> str:
    """Wrap Markdown in an element that every notebook viewer shows collapsed, and that an answer unfolds."""
    summary = translate("predict.folded", lang)
    return f'<details class="{css_class}"><summary>{summary}</summary>\n\n{text}\n\n</details>'


def expand_tables(text: str, lang: str) -> str:
    """Replace ``{core lessons}`` and ``{optional lessons}`` with their tables."""
    return re.sub(r"\{(core|optional) lessons\}", lambda match: format_lesson_table(match[1] == "core", lang), text)


def serialize_notebook(notebook: Any) -> str:
    """Return the content of a notebook file."""
    return str(nbformat.writes(notebook, ensure_ascii=False)) + "\n"


def list_sources(folder: Path = HERE) -> list[Path]:
    """List the lesson sources in order."""
    return sorted((folder / "source").glob("*.md"))


def render_notebooks(folder: Path = HERE) -> tuple[dict[Path, str], list[str]]:
    """Return the notebook texts by relative path, and all source errors. Lessons with errors are omitted."""
    pcs = PcsTranslator(folder / "source")
    notebooks, errors = {}, []
    for source in list_sources(folder):
        lesson, cells = source.stem, parse_source(source.read_text(encoding="utf-8"))
        lesson_errors = [f"{source.name}: {error}" for cell in cells for error in cell.find_errors()] or [
            *pcs.find_errors(lesson, cells)
        ]
        errors += lesson_errors
        for lang in () if lesson_errors else LANGUAGES:
            for edition, edition_cells in (
                (lang, cells),
                (f"{lang}-pcs", [pcs.translate_cell(lesson, cell) for cell in cells]),
            ):
                notebooks[Path(edition, f"{lesson}.ipynb")] = serialize_notebook(
                    build_notebook(lesson, edition_cells, lang)
                )
    return notebooks, [*errors, *pcs.find_unused()]


def check_notebooks(folder: Path = HERE) -> list[str]:
    """Return the errors in the sources, and an error for each notebook that is outdated or has no source."""
    notebooks, errors = render_notebooks(folder)
    for path, text in notebooks.items():
        if not (folder / path).exists() or (folder / path).read_text(encoding="utf-8") != text:
            errors.append(f"{path.as_posix()}: out of date; run notebooks/build.py")
    names = {source.stem for source in list_sources(folder)}
    existing = sorted(folder.glob("[!.]*/*.ipynb"))
    return errors + [
        f"{notebook.relative_to(folder).as_posix()}: no source file"
        for notebook in existing
        if notebook.stem not in names
    ]


def build(folder: Path = HERE) -> list[str]:
    """Write a notebook for each valid source, and return the errors found in the invalid sources."""
    notebooks, errors = render_notebooks(folder)
    for path, text in notebooks.items():
        (folder / path).parent.mkdir(exist_ok=True)
        (folder / path).write_text(text, encoding="utf-8")
    return errors


def iter_recordings(*, outdated_only: bool) -> Iterator[tuple[Path, list[tuple[str, str]]]]:
    """Yield each checkpoint file with the id and source of the code cells of its built notebook."""
    for lesson in LESSONS:
        for edition, tools in (("en", "crm"), ("en-pcs", "pcs")) if lesson.setup else ():
            notebook = json.loads((HERE / edition / f"{lesson.name}.ipynb").read_text(encoding="utf-8"))
            cells = [(cell["id"], "".join(cell["source"])) for cell in notebook["cells"] if cell["cell_type"] == "code"]
            path = get_builtin_path(lesson.name, tools)
            recorded = parse_cells(path.read_text(encoding="utf-8")) if path.exists() else []
            if not outdated_only or [(cell.id, cell.source) for cell in recorded] != cells:
                yield path, cells


def record_checkpoints(*, outdated_only: bool) -> None:
    """Run the lessons and write their checkpoint files."""
    from hasim.lab.lesson.recorder import record_cells

    for path, cells in iter_recordings(outdated_only=outdated_only):
        path.write_text(format_cells(record_cells(cells)), encoding="utf-8")


def restamp(folder: Path = HERE) -> None:
    """Mark all translations as up to date."""
    for source in list_sources(folder):
        source.write_text(format_source(parse_source(source.read_text(encoding="utf-8"))), encoding="utf-8")


def main(argv: list[str] | None = None) -> int:
    """Build or check the notebooks. Returns 1 if there are errors."""
    parser = argparse.ArgumentParser(description="Build the lesson notebooks from their sources.")
    mode = parser.add_mutually_exclusive_group()
    mode.add_argument("--check", action="store_true", help="write nothing; fail if a notebook is out of date")
    mode.add_argument("--stamp", action="store_true", help="mark all translations as up to date")
    mode.add_argument("--record", action="store_true", help="record the checkpoints of all lessons")
    options = parser.parse_args(argv)
    try:
        if options.stamp:
            restamp()
        errors = check_notebooks() if options.check else build()
        if options.check:
            errors += [f"{path.name}: out of date" for path, _ in iter_recordings(outdated_only=True)]
        elif not errors:
            record_checkpoints(outdated_only=not options.record)
    except SourceError as error:
        errors = [str(error)]
    print("\n".join(errors), end="\n" if errors else "", file=sys.stderr)
    return 1 if errors else 0


if __name__ == "__main__":
    sys.exit(main())

"""Make the lessons from their source, for each language, with crm and with pcs: `python notebooks/build.py`.

A lesson's source is one Markdown file, `notebooks/source/NN-name.md`, in which every text stands in all languages and
every code cell stands once, so that the code cannot differ:

    <!-- text about-kill -->
    English text, as many paragraphs as it needs.
    <!-- ja 1f0c9a2e -->
    The same in Japanese.

    <!-- code kill -->
    ```python
    %%on node1
    kill -9 $(cat /etc/httpd/run/httpd.pid)
    ```

The words behind `text` and `code` are the ids of the cells. The number behind a language is the stamp of the English
text that it translates: when the English text is changed, the stamp no longer fits, and the translation counts as
stale until somebody has mended it and put a new stamp on it. A third language is one more such part in every text.

The source types crm. `notebooks/source/pcs.toml` says what a class that works with pcs types in its place, and the
folders `en-pcs` and `ja-pcs` are made with it. Its table `[commands]` holds lines of crm with their equivalents, for
all lessons. A table such as `["01-failover".about-ban]` replaces words in that cell alone; the keys `code`, `en` and
`ja` replace the whole cell. A command of crm that is left over is an error.

    python notebooks/build.py            write the notebooks; stale and missing translations are errors
    python notebooks/build.py --check    write nothing, and fail where the notebooks differ from their source
    python notebooks/build.py --stamp    after looking at the translations: stamp them all anew
"""

import argparse
import re
import sys
import tomllib
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from hashlib import blake2b
from pathlib import Path
from typing import Any

import nbformat

HERE = Path(__file__).resolve().parent
SOURCE_LANGUAGE = "en"
LANGUAGES = (SOURCE_LANGUAGE, "ja")
CRM = re.compile(r"(?<![\w/-])crm (?:-F )?[a-z]+\b[^`\n|]*?(?=[`|\n]|\"\)|$)")
"""A command of crm in a line of code, or between backquotes in a text."""
MARK = re.compile(r"<!-- (\w+)(?: ([\w-]+))? -->")
FENCE = re.compile(r"```[a-z]*\n(.*?)\n?```\s*\Z", re.DOTALL)
METADATA = {
    "kernelspec": {"display_name": "Python 3 (ipykernel)", "language": "python", "name": "python3"},
    "language_info": {"name": "python"},
}


class SourceError(ValueError):
    """A source that cannot be understood, or a translation that is missing or stale."""


@dataclass(slots=True)
class SourceCell:
    """A code cell (`code`), or a text in each language with the stamp of the English text that it was made from."""

    id: str
    code: str | None = None
    texts: dict[str, str] = field(default_factory=dict)
    stamps: dict[str, str] = field(default_factory=dict)

    def find_errors(self, languages: tuple[str, ...] = LANGUAGES) -> Iterator[str]:
        """What is wrong with its translations."""
        if self.code is not None:
            return
        for lang in languages:
            if not self.texts.get(lang):
                yield f"{self.id}: there is no text in {lang!r}"
            elif lang != SOURCE_LANGUAGE and self.stamps.get(lang) != compute_stamp(self.texts[SOURCE_LANGUAGE]):
                yield f"{self.id}: the text in {lang!r} translates an older English one; mend it, then --stamp"


class PcsTranslator:
    """Puts a lesson into the words of pcs. `path` is the table, which may be absent: then nothing is replaced."""

    def __init__(self, path: Path) -> None:
        self._cells = tomllib.loads(path.read_text(encoding="utf-8")) if path.exists() else {}
        self._commands: Mapping[str, str] = self._cells.pop("commands", {})
        self._used: set[tuple[str, str, str]] = set()

    def translate_cell(self, lesson: str, cell: SourceCell) -> SourceCell:
        """The cell for a class that types pcs."""
        code = None if cell.code is None else self._translate_text(lesson, cell.id, "code", cell.code)
        texts = {lang: self._translate_text(lesson, cell.id, lang, text) for lang, text in cell.texts.items()}
        return SourceCell(cell.id, code, texts, cell.stamps)

    def _translate_text(self, lesson: str, cell: str, kind: str, text: str) -> str:
        own = self._cells.get(lesson, {}).get(cell, {})
        replaced = [kind] if kind in own else [words for words in own if words in text]
        for words in replaced:
            self._used.add((lesson, cell, words))
            text = own[words] if words == kind else text.replace(words, own[words])
        return CRM.sub(self._translate_command, text)

    def _translate_command(self, match: re.Match[str]) -> str:
        line = match[0].rstrip()
        self._used.add(("commands", "", line))
        return self._commands.get(line, line) + match[0][len(line) :]

    def find_errors(self, lesson: str, cells: list[SourceCell]) -> Iterator[str]:
        """Name the commands of crm that have no equivalent."""
        for cell in cells:
            said = self.translate_cell(lesson, cell)
            for text in (said.code or "", *said.texts.values()):
                for line in CRM.findall(text):
                    yield f"{lesson}.md: {cell.id}: pcs.toml has nothing for {line.strip()!r}"

    def find_unused(self) -> Iterator[str]:
        """Name what the table replaces and no lesson holds; to be asked when all lessons have been made."""
        given = [("commands", "", line) for line in self._commands]
        given += [(lesson, cell, key) for lesson, of in self._cells.items() for cell, own in of.items() for key in own]
        return (f"pcs.toml: {' '.join(each)!r} stands in no lesson" for each in given if each not in self._used)


def compute_stamp(text: str) -> str:
    """What stands for an English text; it changes with the words, not with how their lines are broken."""
    return blake2b(" ".join(text.split()).encode(), digest_size=4).hexdigest()


def parse_source(source: str) -> list[SourceCell]:
    """The cells of a lesson's source. Raises SourceError with the place of the fault."""
    cells: list[SourceCell] = []
    pieces = list(_split_sections(source))
    for number, (kind, name, body) in enumerate(pieces):
        if kind in ("text", "code"):
            if not name or any(cell.id == name for cell in cells):
                raise SourceError(f"part {number + 1}: a {kind} needs an id of its own, not {name!r}")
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
        raise SourceError("the source begins with <!-- text ID --> or <!-- code ID -->")
    for place, (match, end) in enumerate(marks):
        until = marks[place + 1][0].start() if place + 1 < len(marks) else len(source)
        yield match[1], match[2] or "", source[end:until].strip("\n")


def _parse_code(name: str, body: str) -> str:
    fenced = FENCE.match(body)
    if fenced is None:
        raise SourceError(f"{name}: code stands between ``` lines")
    return fenced[1]


def format_source(cells: list[SourceCell]) -> str:
    """The source that says the same, with fresh stamps."""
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


def build_notebook(cells: list[SourceCell], lang: str) -> Any:
    """The lesson in one language."""
    made = [
        nbformat.v4.new_markdown_cell(cell.texts[lang], id=cell.id)
        if cell.code is None
        else nbformat.v4.new_code_cell(cell.code, id=cell.id)
        for cell in cells
    ]
    return nbformat.v4.new_notebook(cells=made, metadata=METADATA)


def serialize_notebook(made: Any) -> str:
    """A notebook as the text of its file."""
    return str(nbformat.writes(made, ensure_ascii=False)) + "\n"


def list_sources(folder: Path = HERE) -> list[Path]:
    """The sources of the lessons, in order."""
    return sorted((folder / "source").glob("*.md"))


def render_notebooks(folder: Path = HERE) -> tuple[dict[Path, str], list[str]]:
    """The text of each notebook by its path below `folder`, and all that is wrong with the sources.

    A lesson with a fault has no notebooks here.
    """
    pcs = PcsTranslator(folder / "source" / "pcs.toml")
    notebooks, wrong = {}, []
    for source in list_sources(folder):
        lesson, cells = source.stem, parse_source(source.read_text(encoding="utf-8"))
        found = [f"{source.name}: {fault}" for cell in cells for fault in cell.find_errors()] or [
            *pcs.find_errors(lesson, cells)
        ]
        wrong += found
        for lang in () if found else LANGUAGES:
            for place, said in ((lang, cells), (f"{lang}-pcs", [pcs.translate_cell(lesson, cell) for cell in cells])):
                notebooks[Path(place, f"{lesson}.ipynb")] = serialize_notebook(build_notebook(said, lang))
    return notebooks, [*wrong, *pcs.find_unused()]


def check_notebooks(folder: Path = HERE) -> list[str]:
    """All that is wrong with the lessons below `folder`: their sources, and notebooks that differ from these."""
    notebooks, found = render_notebooks(folder)
    for path, text in notebooks.items():
        if not (folder / path).exists() or (folder / path).read_text(encoding="utf-8") != text:
            found.append(f"{path.as_posix()}: not what its source says; run notebooks/build.py")
    names = {source.stem for source in list_sources(folder)}
    there = sorted(folder.glob("[!.]*/*.ipynb"))
    return found + [
        f"{each.relative_to(folder).as_posix()}: there is no source for it" for each in there if each.stem not in names
    ]


def build(folder: Path = HERE) -> list[str]:
    """Write every notebook whose source is whole; the faults of the others."""
    notebooks, found = render_notebooks(folder)
    for path, text in notebooks.items():
        (folder / path).parent.mkdir(exist_ok=True)
        (folder / path).write_text(text, encoding="utf-8")
    return found


def restamp(folder: Path = HERE) -> None:
    """Declare that every translation says what the English text says."""
    for source in list_sources(folder):
        source.write_text(format_source(parse_source(source.read_text(encoding="utf-8"))), encoding="utf-8")


def main(argv: list[str] | None = None) -> int:
    """Build or check; the exit status is 1 where something is wrong."""
    parser = argparse.ArgumentParser(description="Make the lessons from their source.")
    how = parser.add_mutually_exclusive_group()
    how.add_argument("--check", action="store_true", help="write nothing, fail where something is out of step")
    how.add_argument("--stamp", action="store_true", help="declare all translations to be up to date")
    options = parser.parse_args(argv)
    try:
        if options.stamp:
            restamp()
        found = check_notebooks() if options.check else build()
    except SourceError as error:
        found = [str(error)]
    print("\n".join(found), end="\n" if found else "", file=sys.stderr)
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())

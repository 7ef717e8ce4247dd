"""Find and run the code blocks of a Markdown page.

The blocks of a page run in order, in one Jupyter kernel. The working directory is a temporary folder that contains the
tutorial cluster's configuration as ``cib.xml``. ``python`` and ``ipython`` blocks run as notebook cells, and ``bash``
blocks run in the real shell and must succeed. A comment on the line above a block changes how it is tested. Blocks of
any other type require one.

``<!-- output -->``
    The block is the output of the previous example. ``python -m docs.update`` fills it in.
``<!-- excerpt -->``
    Each line of the block, except ``...``, occurs in the output of the previous example.
``<!-- file: NAME -->``
    The block is saved as a file.
``<!-- on: NODE -->``
    The ``bash`` block runs on a simulated node of the page's ``session``.
``<!-- exit: STATUS -->``
    The ``bash`` block must exit with this status.
``<!-- figure: ALT TEXT -->``
    The block displays one figure, which the site shows below it.
``<!-- tested by: PATH -->``
    Another test checks the block.
``<!-- not run: REASON -->``
    The block cannot be run, for the stated reason.

To run Python code without showing it, put it in a comment whose first line is ``<!-- setup``.
"""

import os
import re
import sys
import tempfile
from dataclasses import dataclass, field
from pathlib import Path
from textwrap import indent
from typing import Any

import nbformat
from markdown_it import MarkdownIt
from nbclient import NotebookClient

from hasim import Session
from scripts import ROOT

MARKER = re.compile(r"<!-- (exit|on|file|output|excerpt|figure|tested by|not run)(?:: (.+))? -->")
SETUP = re.compile(r"<!-- setup\n(.*)-->", re.DOTALL)
QUOTED = ("output", "excerpt")
BLOCK_TIMEOUT_SECONDS = 600
"""The time limit of one block, in seconds."""

BASH_CELL = """\
import subprocess as _subprocess
_result = _subprocess.run(["bash", "-e", "-c", {code!r}], input="", capture_output=True, text=True)
print(_result.stdout, end="")
assert _result.returncode == {status}, f"exit status {{_result.returncode}}: {{_result.stderr}}"
"""
NODE_CELL = """\
_result = session.run({node!r}, {code!r})
print(_result.stdout, end="")
assert _result.exit == {status}, f"exit status {{_result.exit}}: {{_result.stderr}}"
"""
FILE_CELL = """\
from pathlib import Path as _Path
_Path({name!r}).parent.mkdir(parents=True, exist_ok=True)
_Path({name!r}).write_text({code!r}, encoding="utf-8");
"""


@dataclass
class CodeBlock:
    """A fenced code block with its preceding markers. `start` is its first line, and `end` is exclusive."""

    language: str
    code: str
    start: int
    end: int
    markers: dict[str, str] = field(default_factory=dict)

    @property
    def is_quoted(self) -> bool:
        """Whether the block quotes the output of the preceding example."""
        return any(name in self.markers for name in QUOTED)

    @property
    def is_exempt(self) -> bool:
        """Whether the block has a marker that explains why it is not run or names the test that covers it."""
        test = self.markers.get("tested by", "").partition("::")[0]
        return bool(self.markers.get("not run")) or (ROOT / test).is_file()

    def to_cell(self) -> str | None:
        """Return the source of a notebook cell that runs the block, or None if the block is not a runnable example."""
        if self.is_exempt or self.is_quoted:
            return None
        if "file" in self.markers:
            return FILE_CELL.format(name=self.markers["file"], code=self.code)
        if self.language == "bash":
            template = NODE_CELL if "on" in self.markers else BASH_CELL
            return template.format(node=self.markers.get("on"), code=self.code, status=self.markers.get("exit", 0))
        return self.code if self.language in ("python", "ipython") else None


@dataclass
class BlockOutput:
    """The output of an example: its printed text and its figures as Base64-encoded PNG images."""

    text: str
    figures: list[str]


def find_blocks(text: str) -> list[CodeBlock]:
    """Return the code blocks and setup comments of a page in order. Sphinx directives are not code blocks."""
    blocks = []
    markers: dict[str, str] = {}
    for token in MarkdownIt().parse(text):
        start, end = token.map or (0, 0)
        if token.type == "html_block" and (marker := MARKER.match(token.content.strip())):
            markers[marker[1]] = marker[2] or ""
            continue
        if token.type == "html_block" and (setup := SETUP.match(token.content.strip())):
            blocks.append(CodeBlock("python", setup[1], start, end))
        elif token.type in ("fence", "code_block") and not token.info.startswith("{"):
            blocks.append(CodeBlock(token.info.strip(), token.content, start, end, markers))
        markers = {}
    return blocks


def run_blocks(blocks: list[CodeBlock]) -> list[tuple[CodeBlock, BlockOutput]]:
    """Run the examples in one kernel, and pair each example or quoted-output block with the actual output.

    The kernel runs in a temporary folder that contains the CIB of the tutorial scenario as `cib.xml`.
    """
    cells = {block.start: nbformat.v4.new_code_cell(code) for block in blocks if (code := block.to_cell())}
    if cells:
        _execute(list(cells.values()))
    pairs = []
    output = BlockOutput("", [])
    for block in blocks:
        if block.start in cells:
            output = _read_outputs(cells[block.start].outputs)
        if block.start in cells or block.is_quoted:
            pairs.append((block, output))
    return pairs


def _execute(cells: list[Any]) -> None:
    environment = os.environ | {
        "PATH": f"{Path(sys.executable).parent}{os.pathsep}{os.environ['PATH']}",
        "PYTHONPATH": str(ROOT),
        "HASIM_PREDICT": "off",
        "COLUMNS": "100",
    }
    environment.pop("MPLBACKEND", None)  # the kernel selects its inline backend
    with tempfile.TemporaryDirectory() as folder:
        cib = Session("tutorial").run("node1", "cibadmin -Q").stdout
        Path(folder, "cib.xml").write_text(cib, encoding="utf-8")
        notebook = nbformat.v4.new_notebook()
        notebook.cells = cells
        client = NotebookClient(
            notebook, timeout=BLOCK_TIMEOUT_SECONDS, kernel_name="python3", extra_arguments=["--log-level=ERROR"]
        )
        client.execute(cwd=folder, env=environment)


def _read_outputs(outputs: list[Any]) -> BlockOutput:
    text, figures = "", []
    for output in outputs:
        data = output.get("data", {})
        if output.get("name") == "stdout":
            text += output.text
        elif "image/png" in data:
            figures.append(data["image/png"])
        elif output.output_type == "execute_result":
            text += data.get("text/plain", "") + "\n"
    return BlockOutput("".join(f"{line.rstrip()}\n" for line in text.strip("\n").splitlines()), figures)


def find_mismatches(pairs: list[tuple[CodeBlock, BlockOutput]]) -> list[str]:
    """Return a message for each quoted output that differs from the actual output, and for each missing figure."""
    problems = []
    for block, output in pairs:
        quoted = [line.strip() for line in block.code.splitlines() if line.strip() != "..."]
        if "output" in block.markers and block.code != output.text:
            problems.append(f"line {block.start + 1}: the output is\n{output.text}")
        elif "excerpt" in block.markers and not all(line in output.text for line in quoted):
            problems.append(f"line {block.start + 1}: the excerpt does not occur in\n{output.text}")
        elif "figure" in block.markers and len(output.figures) != 1:
            problems.append(f"line {block.start + 1}: expected 1 figure, got {len(output.figures)}")
    return problems


def update_outputs(text: str) -> str:
    """Return the text of a page with its output blocks replaced by the actual output of the examples."""
    blocks = find_blocks(text)
    if not any("output" in block.markers for block in blocks):
        return text
    lines = text.splitlines(keepends=True)
    for block, output in reversed(run_blocks(blocks)):
        if "output" in block.markers:
            margin = lines[block.start].partition("`")[0]
            lines[block.start + 1 : block.end - 1] = [indent(output.text, margin)]
    return "".join(lines)

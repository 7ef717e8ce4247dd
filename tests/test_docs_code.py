"""Tests that every documentation code block is run or explicitly exempt. See docs/examples.py for the markers."""

import re
import shlex
from collections.abc import Iterator
from pathlib import Path

import pytest
from nbclient.exceptions import CellExecutionError

from docs.examples import CodeBlock, find_blocks, find_mismatches, run_blocks, update_outputs
from docs.update import PAGES
from hasim.cli import COMMANDS, main

USAGE_STATUS = 64
FIRST_PAGES = ("README", "getting-started", "python", "use-the-board")
"""The English pages that a learner reads first. The examples of the others run with ``--exhaustive``."""
BLOCKS = {page: find_blocks(page.read_text(encoding="utf-8")) for page in PAGES}


def find_untested(blocks: list[CodeBlock]) -> list[int]:
    """Return the line numbers of the code blocks that are not run, not compared with output, and not exempt."""
    return [block.start + 1 for block in blocks if not (block.to_cell() or block.is_quoted or block.is_exempt)]


@pytest.mark.parametrize("page", PAGES, ids=lambda page: page.stem)
def test_every_block_is_tested_or_exempt(page: Path) -> None:
    assert find_untested(BLOCKS[page]) == []


@pytest.mark.slow
@pytest.mark.parametrize(
    "page",
    [
        pytest.param(page, id=page.stem, marks=() if page.stem in FIRST_PAGES else pytest.mark.exhaustive)
        for page in PAGES
        if any(map(CodeBlock.to_cell, BLOCKS[page]))
    ],
)
def test_examples_run_and_print_quoted_output(page: Path) -> None:
    """Refresh the quoted output with ``python -m docs.update PAGE``."""
    assert find_mismatches(run_blocks(BLOCKS[page])) == []


@pytest.mark.parametrize(
    "text",
    [
        "    indented\n",
        "```\nno language\n```\n",
        "<!-- not run -->\n```text\nno reason\n```\n",
        "<!-- tested by: tests/missing.py -->\n```text\nno such test\n```\n",
        "<!-- not run: a reason -->\n\nA paragraph.\n\n```text\nmarker too far away\n```\n",
    ],
)
def test_untested_block_is_detected(text: str) -> None:
    assert find_untested(find_blocks(text))


@pytest.mark.slow
def test_failing_command_is_detected() -> None:
    with pytest.raises(CellExecutionError, match="exit status 1"):
        run_blocks(find_blocks("```bash\nfalse\ntrue\n```\n"))


@pytest.mark.slow
def test_stale_output_is_detected_and_updated() -> None:
    text = "<!-- file: a.txt -->\n```text\nnew\n```\n```bash\ncat a.txt\n```\n<!-- output -->\n```text\nold\n```\n"
    assert len(find_mismatches(run_blocks(find_blocks(text + "<!-- excerpt -->\n```text\nold\n```\n")))) == 2
    assert update_outputs(text) == text.replace("old", "new")


def iter_mentioned_commands(page: Path) -> Iterator[list[str]]:
    """Yield the arguments of the `hasim` subcommands that a page mentions without running them."""
    text = page.read_text(encoding="utf-8")
    lines = [
        line
        for block in BLOCKS[page]
        if block.is_exempt
        for line in block.code.splitlines()
        if line.startswith("hasim ")
    ]
    for line in [*lines, *re.findall(r"`(hasim [^`\[]+)`", text)]:
        _, *words = shlex.split(line.partition(" > ")[0].replace("URL", "https://hub.example.org"), comments=True)
        if len(words) > 1 and words[0] in COMMANDS and words[0] != "lab":
            yield words


@pytest.mark.parametrize(
    "page", [page for page in PAGES if any(iter_mentioned_commands(page))], ids=lambda page: page.stem
)
def test_mentioned_commands_have_valid_syntax(page: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """The commands may fail on missing files, but not with a usage error."""
    monkeypatch.chdir(tmp_path)
    assert [] == [words for words in iter_mentioned_commands(page) if main(words) == USAGE_STATUS]


def test_invalid_option_returns_usage_status() -> None:
    assert USAGE_STATUS == main(["link", "--lessons", "5"])

"""The Python examples in the documentation run, and `hasim` accepts the documented commands.

`tests/test_faq.py` and `tests/pacemaker/agents` run the code of the pages that are left out here.
"""

from __future__ import annotations

import re
import shlex
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from hasim import Session
from hasim.cli import COMMANDS, main
from tests.support.doc_pages import PAGES

ELSEWHERE = {"troubleshoot.md", "troubleshoot-ja.md", "extend.md"}
USAGE = 64
READ = [page for page in PAGES if page.name not in ELSEWHERE]


def blocks(page: Path) -> Iterator[str]:
    """Yield the code of a page, between fences or indented by four columns, in order."""
    text = page.read_text(encoding="utf-8")
    for fenced, indented in re.findall(r"(?ms)^```\w*\n(.*?)^```|^\n((?:^    [^\n]*\n|^\n(?=    ))+)", text):
        yield fenced or re.sub(r"(?m)^    ", "", indented)


def is_python(block: str) -> bool:
    """Return whether a block is a hasim Python example."""
    return bool(re.search(r"(?m)^(from hasim|import hasim|session\.)", block))


WITH_PYTHON = [page for page in READ if any(map(is_python, blocks(page)))]


@pytest.mark.parametrize("page", WITH_PYTHON, ids=lambda page: page.stem)
def test_the_python_of_a_page_runs(page: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """The blocks run in order, with a `cib.xml` and a session as in the lessons."""
    monkeypatch.chdir(tmp_path)
    names: dict[str, Any] = {"Session": Session, "session": Session("tutorial")}
    Path("cib.xml").write_text(names["session"].run("node1", "cibadmin -Q").stdout, encoding="utf-8")
    for block in filter(is_python, blocks(page)):
        exec(compile(block, str(page), "exec"), names)


def typed(page: Path) -> Iterator[list[str]]:
    """Return the arguments of each `hasim` subcommand on a page, except simulated programs and synopses."""
    text = page.read_text(encoding="utf-8")
    lines = [line for block in blocks(page) for line in block.splitlines() if line.startswith("hasim ")]
    for line in [*lines, *re.findall(r"`(hasim [^`\[]+)`", text)]:
        _, *words = shlex.split(line.partition(" > ")[0].replace("URL", "https://hub.example.org"), comments=True)
        if len(words) > 1 and words[0] in COMMANDS and words[0] != "lab":
            yield words


@pytest.mark.parametrize("page", [page for page in READ if any(typed(page))], ids=lambda page: page.stem)
def test_the_commands_of_a_page_are_understood(page: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """The commands may fail on missing files, but not with a usage error."""
    monkeypatch.chdir(tmp_path)
    assert [] == [words for words in typed(page) if main(words) == USAGE]


def test_a_wrong_command_would_be_found() -> None:
    assert USAGE == main(["link", "--lessons", "5"])

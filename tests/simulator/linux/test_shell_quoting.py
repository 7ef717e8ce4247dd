"""Tests that quoted commands are parsed back into the original words by the real bash."""

import subprocess

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from hasim.simulator.linux.shell.quoting import quote_command
from tests.support import require_program
from tests.support.malformed_cibs import MALICIOUS_NAMES


def split_with_bash(line: str) -> list[str]:
    """Return the words into which bash splits a line. PATH is disabled so that no program can run."""
    script = f"PATH=/nowhere; printf '%s\\0' {line}"
    done = subprocess.run(["/bin/bash", "-c", script], capture_output=True, check=True, env={"LC_ALL": "C.UTF-8"})
    return done.stdout.decode().split("\0")[:-1]


@pytest.mark.differential
@pytest.mark.parametrize("text", MALICIOUS_NAMES)
def test_control_characters_are_escaped(text: str) -> None:
    require_program("bash")
    line = quote_command("crm", text)
    assert line.isprintable()
    assert split_with_bash(line) == ["crm", text]


@pytest.mark.differential
@settings(max_examples=40, deadline=None)
@given(st.lists(st.text(st.characters(exclude_characters="\0", exclude_categories=["Cs"])), min_size=1, max_size=5))
def test_arbitrary_words_round_trip_through_bash(words: list[str]) -> None:
    require_program("bash")
    line = quote_command(*words)
    assert line.isprintable()
    assert split_with_bash(line) == words


def test_plain_words_are_not_quoted() -> None:
    assert quote_command("crm", "resource", "move", "web-1", "node2") == "crm resource move web-1 node2"

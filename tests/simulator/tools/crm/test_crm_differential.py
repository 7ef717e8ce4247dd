"""Tests that the real and the simulated crm produce the same CIB, output, and exit status."""

import shlex
from collections import Counter
from collections.abc import Iterable, Iterator

import pytest

from hasim.simulator.tools.crm.language.parser.tokenizer import split_logical_lines
from tests.simulator.tools.crm.command_fuzzer import classify, compare_on_recorded_cib
from tests.simulator.tools.crm.crm_lines import LINES
from tests.simulator.tools.crm.crm_sequences import CIB, SEQUENCES
from tests.simulator.tools.crm.statement_fuzzer import StatementFuzzer
from tests.support import generate_seeds, require_shared
from tests.support.crm_oracle import CrmCall, CrmComparison, compare_calls

BATCH_SIZE = 12
"""The number of lines per batch. Batching avoids querying the agent metadata for every line."""


def parse_calls(text: str) -> Iterator[CrmCall]:
    """Yield one call per line. For an interactive session, the parts of the line become the standard input."""
    for line in text.strip().split("\n"):
        if line.startswith("<"):
            yield CrmCall((), line[1:].replace("|", "\n") + "\n")
        else:
            yield CrmCall(tuple(shlex.split(line)))


def batch_calls(calls: Iterable[CrmCall]) -> Iterator[CrmCall]:
    """Combine consecutive simple calls into batches. Calls with options or standard input are yielded unchanged."""
    waiting: list[str] = []
    for call in calls:
        alone = bool(call.stdin) or len(call.arguments) < 2 or call.arguments[0].startswith("-")
        if waiting and (alone or len(waiting) == BATCH_SIZE):
            yield CrmCall(("-f", "-"), "\n".join(waiting) + "\n")
            waiting = []
        if alone:
            yield call
        else:
            waiting.append(shlex.join(call.arguments))
    if waiting:
        yield CrmCall(("-f", "-"), "\n".join(waiting) + "\n")


def format_differences(played: Iterator[CrmComparison]) -> str:
    return "\n".join(str(comparison) for comparison in played if not comparison.crashed and not comparison.is_identical)


@pytest.mark.differential
@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("name", LINES)
def test_lines_match_real_crm(name, tmp_path):
    assert format_differences(compare_calls(CIB, batch_calls(parse_calls(LINES[name])), tmp_path)) == ""


@pytest.mark.exhaustive(sample=2)
@pytest.mark.differential
@pytest.mark.parametrize("name", SEQUENCES)
def test_sequences_match_real_crm(name, tmp_path):
    calls = [CrmCall(call.arguments, call.stdin) for call in SEQUENCES[name]]
    assert format_differences(compare_calls(CIB, batch_calls(calls), tmp_path)) == ""


@pytest.mark.differential
@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("seed", generate_seeds(8, first=1))
def test_generated_statements_match_real_crm(seed, tmp_path):
    assert format_differences(compare_calls(CIB, [CrmCall(("-f", "-"), StatementFuzzer(seed).text())], tmp_path)) == ""


def get_command_name(words: list[str]) -> str:
    """Return the crm level and command name of a line."""
    words = [word for word in words if not word.startswith("-")] or ["(options)"]
    return " ".join(words[:2]) if words[0] in ("configure", "resource", "node", "cib") else words[0]


def test_differential_cases_include_at_least_800_commands():
    """This test also prints the number of commands by level and command name."""
    count: Counter[str] = Counter()
    for text in LINES.values():
        count.update(get_command_name(line.lstrip("<").replace("|", " ").split()) for line in text.strip().split("\n"))
    for calls in SEQUENCES.values():
        for call in calls:
            count.update([get_command_name(list(call.arguments))])
            count.update(get_command_name(["configure", *line.split()]) for line in split_logical_lines(call.stdin))
    for seed in generate_seeds(8, first=1):
        count.update(get_command_name(line.split()) for line in StatementFuzzer(seed).text().splitlines())
    print("\n".join(f"{number:5} {name}" for name, number in sorted(count.items())))
    print(f"{sum(count.values()):5} in all")
    assert sum(count.values()) >= 800


@pytest.mark.differential
@pytest.mark.exhaustive
@pytest.mark.unpublished
@pytest.mark.parametrize("seed", generate_seeds(4, first=1))
def test_generated_commands_on_recorded_cib_match_real_crm(seed, tmp_path):
    """Run a sample of the cases that ``python -m tests.simulator.tools.crm.command_fuzzer`` generates."""
    require_shared("peer")
    mismatches = [
        comparison
        for comparison in compare_on_recorded_cib(seed, tmp_path)
        if classify(comparison) in ("different", "refused")
    ]
    assert "\n".join(map(str, mismatches)) == ""

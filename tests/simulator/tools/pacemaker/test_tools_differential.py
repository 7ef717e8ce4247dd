"""Tests that the real and the simulated low-level tools behave identically on the same CIB file."""

import os
import shlex
from collections import Counter
from pathlib import Path

import pytest

from tests.simulator.tools.pacemaker.command_fuzzer import draw
from tests.simulator.tools.pacemaker.tool_differences import DIFFERENCES, ToolOutcome, find_excluded_parts
from tests.simulator.tools.pacemaker.tool_sequences import sequences
from tests.simulator.tools.runner import ENVIRONMENT, FILES, PATH, SimulatedTools, document, normalize_output
from tests.support import generate_seeds, oracle_cache, require_program

SEQUENCES = sequences()
GENERATED_COUNT = int(os.environ.get("HASIM_EXAMPLES", "40"))


def run_real_tool(folder: Path, line: str) -> ToolOutcome:
    name, *arguments = shlex.split(line)
    file = folder / "cib.xml"
    require_program(name)
    environment = {**ENVIRONMENT, "CIB_file": str(file), "CIB_shadow_dir": str(folder), "PATH": PATH}
    done = oracle_cache.run_cached_program([name, *arguments], [folder], environment, folder=folder)
    return ToolOutcome(
        done.returncode,
        normalize_output(done.stdout),
        normalize_output(done.stderr),
        document(file.read_text(encoding="utf-8")),
    )


def play(sequence: list[str], tmp_path: Path) -> None:
    """Run the same commands through both implementations on the same files."""
    for name, text in FILES.items():
        (tmp_path / name).write_text(text, encoding="utf-8")
    ours = SimulatedTools(tmp_path)
    for line in sequence:
        theirs, simulated = run_real_tool(tmp_path, line), ours.run(line)
        for part in sorted(theirs.differing(simulated) - find_excluded_parts(line, theirs)):
            assert (line, getattr(simulated, part)) == (line, getattr(theirs, part)), part
        if theirs.differing(simulated) & {"cib"}:
            break  # The CIBs have diverged, so later commands are not comparable.


@pytest.mark.differential
@pytest.mark.exhaustive(sample=50)
@pytest.mark.parametrize("sequence", SEQUENCES)
def test_sequence_matches_real_tools(sequence: str, tmp_path: Path) -> None:
    play(sequence.split("; "), tmp_path)


@pytest.mark.differential
@pytest.mark.exhaustive(sample=3)
@pytest.mark.parametrize("seed", generate_seeds(GENERATED_COUNT))
def test_generated_sequence_matches_real_tools(seed: int, tmp_path: Path) -> None:
    """`HASIM_EXAMPLES` sets the number of sequences."""
    play(draw(seed), tmp_path)


def test_at_least_200_unique_sequences_are_compared(capsys: pytest.CaptureFixture[str]) -> None:
    """This test also prints the number of commands per tool."""
    drawn = [draw(seed) for seed in generate_seeds(GENERATED_COUNT)]
    listed = [*(sequence.split("; ") for sequence in SEQUENCES), *drawn]
    counted = Counter(line.split()[0] for sequence in listed for line in sequence)
    with capsys.disabled():
        print(f"\n{len(SEQUENCES)} sequences and {GENERATED_COUNT} drawn ones, {counted.total()} commands")
        for name, number in sorted(counted.items()):
            print(f"  {name:<16}{number:>5}")
    assert len(SEQUENCES) >= 200
    assert len(set(SEQUENCES)) == len(SEQUENCES)
    assert min(counted.values()) >= 1


def test_known_differences_are_few_and_uniquely_named() -> None:
    names = [difference.name for difference in DIFFERENCES]
    assert len(names) == len(set(names)) <= 12

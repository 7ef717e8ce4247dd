"""Tests that the real and the simulated crm_mon print the same output for all option sets."""

from pathlib import Path

import pytest

from tests.simulator.tools.status_output.crm_mon_oracle import OPTION_SETS, diff_output, fill_in_names
from tests.simulator.tools.status_output.output_sweep import differences
from tests.support import ROOT, generate_seeds, list_recordings, require_program

CIBS = sorted((ROOT / "tests" / "corpus").glob("*.xml"))
PEERS = list_recordings("peer", "xml/*.xml")


def choose_cibs(option_set: str) -> list[Path]:
    return [*CIBS, *CIBS][OPTION_SETS.index(option_set) % len(CIBS) :: 7][:6]


def _compare(path: Path, option_set: str, turn: int) -> str:
    """Return a description of the differences, or an empty string if there are none."""
    line = fill_in_names(option_set, path.read_text(encoding="utf-8"), turn)
    mismatch = diff_output(path, line)
    return f"crm_mon {line} on {path.name}\n{mismatch}" if mismatch else ""


@pytest.mark.differential
@pytest.mark.exhaustive(sample=4)
@pytest.mark.parametrize("option_set", OPTION_SETS)
def test_corpus_output_matches_real_crm_mon(option_set: str) -> None:
    """Each option set is tested on a different sample of six clusters from the corpus."""
    chosen = choose_cibs(option_set)
    assert [mismatch for turn, path in enumerate(chosen) if (mismatch := _compare(path, option_set, turn))] == []


@pytest.mark.differential
@pytest.mark.exhaustive
@pytest.mark.unpublished
@pytest.mark.parametrize("first", generate_seeds(40)[::10])
def test_mutated_cib_output_matches_real_tools(first: int, tmp_path: Path) -> None:
    """`python -m tests.simulator.tools.status_output.output_sweep` runs more of these random clusters."""
    require_program("crm")
    require_program("crm_mon")
    mismatches = [mismatch for seed in range(first, first + 10) for mismatch in differences(seed, tmp_path)]
    assert "\n".join(map(str, mismatches)) == ""


@pytest.mark.differential
@pytest.mark.exhaustive(sample=2)
@pytest.mark.unpublished
@pytest.mark.skipif(not PEERS, reason="reference recordings are absent")
@pytest.mark.parametrize("option_set", OPTION_SETS)
def test_recorded_cib_output_matches_real_crm_mon(option_set: str) -> None:
    """Each option set is tested on a different 5% sample of the large and unusual clusters."""
    number = OPTION_SETS.index(option_set)
    chosen = PEERS[number % 20 :: 20]
    assert [
        mismatch for turn, path in enumerate(chosen, number) if (mismatch := _compare(path, option_set, turn))
    ] == []

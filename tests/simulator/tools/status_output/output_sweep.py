"""Compare crm_mon and `crm configure show` with the real programs on generated clusters.

``python -m tests.simulator.tools.status_output.output_sweep COUNT [SEED]`` uses random mutations of known CIBs. With
``--drawn COUNT`` it uses the clusters of `tests.support.cib_strategies` instead.
"""

import argparse
import random
import tempfile
from collections.abc import Iterator
from dataclasses import dataclass
from functools import cache
from pathlib import Path

import hypothesis
from hypothesis import Phase, given, settings

from hasim.core.cib import Cib
from tests.simulator.tools.pacemaker.cib_changes import mutate_cib
from tests.simulator.tools.status_output.crm_mon_oracle import OPTION_SETS, diff_output, fill_in_names
from tests.support import ROOT, list_recordings
from tests.support.cib_strategies import clusters, make_settings
from tests.support.crm_oracle import CrmCall, compare_calls, find_crash_site, has_crashed
from tests.support.schema_cibs import generate_cib, list_schemas

__all__ = ["OutputMismatch", "differences"]


@dataclass(frozen=True)
class OutputMismatch:
    """A difference between the simulated and the real output."""

    source: str
    seed: int
    line: str
    text: str

    def __str__(self) -> str:
        return f"### seed {self.seed}, from {self.source}: {self.line}\n{self.text}"


@cache
def _sources() -> list[Path]:
    corpus = sorted((ROOT / "tests" / "corpus").glob("*.xml"))
    return [*corpus, *list_recordings("peer", "xml/*.xml")]


@cache
def _drawn() -> list[str]:
    documents: list[str] = []

    @hypothesis.seed(0)
    @settings(make_settings(100), phases=(Phase.generate,))
    @given(clusters())
    def collect(cib: Cib) -> None:
        documents.append(cib.text())

    collect()
    return documents


def changed_cib(seed: int, *, drawn: bool = False) -> tuple[str, str]:
    """Return the CIB generated from a seed and a description of its origin."""
    chance = random.Random(seed)
    if drawn:
        source, text = "strategies", chance.choice(_drawn())
    elif chance.random() < 0.1:
        source = chance.choice(list_schemas())
        text = generate_cib(source, seed, chance.choice((0.1, 0.2)), plain=chance.random() < 0.5)
    else:
        path = chance.choice(_sources())
        source, text = path.stem, path.read_text(encoding="utf-8")
    return source, mutate_cib(text, seed)


def differences(seed: int, folder: Path, *, drawn: bool = False) -> Iterator[OutputMismatch]:
    """Yield the differences for a seed's CIB, unless the CIB violates its schema."""
    source, text = changed_cib(seed, drawn=drawn)
    for comparison in compare_calls(text, (CrmCall(("configure", "show")),), folder):
        if "does not conform" in comparison.theirs.stderr:
            return
        if has_crashed(comparison.theirs):
            assert find_crash_site(comparison.theirs), comparison.theirs.stderr
        elif not comparison.is_identical:
            yield OutputMismatch(source, seed, "crm configure show", str(comparison))
    path = folder / "cib.xml"
    path.write_text(text, encoding="utf-8")
    for option_set in ("-1rAf", *random.Random(seed).sample(OPTION_SETS, 2)):
        line = fill_in_names(option_set, text, seed)
        if difference := diff_output(path, line):
            yield OutputMismatch(source, seed, f"crm_mon {line}", difference)


def main() -> None:
    """Run the comparison from the command line."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("count", type=int)
    parser.add_argument("seed", type=int, nargs="?", default=0)
    parser.add_argument("--drawn", action="store_true")
    options = parser.parse_args()
    total = 0
    with tempfile.TemporaryDirectory() as folder:
        for seed in range(options.seed, options.seed + options.count):
            for mismatch in differences(seed, Path(folder), drawn=options.drawn):
                total += 1
                print(mismatch, flush=True)
    print(f"{options.count} CIBs, {total} differences")


if __name__ == "__main__":
    main()

"""Tests that the real and the simulated pcs have the same effect and output for each command.

Help text is excluded, because hasim words it differently. Both programs run with `-f cib.xml` in a directory that also
contains a corosync.conf.
"""

from collections.abc import Iterator

import pytest

from hasim.simulator.tools.common.cib_file import MemoryFiles
from tests.support import generate_seeds
from tests.support.pcs_extra_sequences import SECTIONS
from tests.support.pcs_fuzzer import INITIAL_CIB, generate_sequence
from tests.support.pcs_oracle import RealPcs, run_simulated
from tests.support.pcs_sequences import BASE, SEQUENCES


@pytest.fixture(scope="module")
def real(tmp_path_factory: pytest.TempPathFactory) -> Iterator[RealPcs]:
    """A runner for the real pcs."""
    program = RealPcs(tmp_path_factory.mktemp("pcs"))
    yield program
    program.close()


def assert_same_results(real: RealPcs, lines: list[str], cib: str = BASE) -> None:
    """Run commands through both implementations, starting from the same file."""
    real.begin(cib)
    files = MemoryFiles({"/cib.xml": cib})
    for line in lines:
        theirs, simulated = real.run(line), run_simulated(files, line)
        assert (simulated.status, simulated.out, simulated.err) == (theirs.status, theirs.out, theirs.err), line
        assert simulated.configuration == theirs.configuration, line
        assert simulated.corosync == theirs.corosync, line


@pytest.mark.exhaustive(sample=1)
@pytest.mark.differential
@pytest.mark.parametrize("name", SEQUENCES)
def test_commands_match_real_pcs(real: RealPcs, name: str) -> None:
    assert_same_results(real, [line for line in SEQUENCES[name].split("\n") if line])


@pytest.mark.exhaustive(sample=1)
@pytest.mark.differential
@pytest.mark.parametrize("name", SECTIONS)
def test_uncommon_commands_match_real_pcs(real: RealPcs, name: str) -> None:
    assert_same_results(real, [line for line in SECTIONS[name].split("\n") if line], INITIAL_CIB)


@pytest.mark.differential
def test_old_schema_uses_legacy_role_names(real: RealPcs) -> None:
    lines = [
        "resource create s ocf:pacemaker:Stateful op monitor interval=7 role=Promoted promotable",
        "resource op add a monitor interval=8 role=Unpromoted",
        "constraint colocation add a with Promoted s-clone",
        "constraint location s-clone rule role=Promoted score=5 defined x",
        "constraint order set a b role=Promoted",
        "constraint ticket add T Promoted s-clone",
        "constraint --full",
        "resource config",
        "config --corosync_conf corosync.conf",
    ]
    assert_same_results(real, lines, INITIAL_CIB.replace("pacemaker-3.9", "pacemaker-3.0"))


@pytest.mark.differential
@pytest.mark.exhaustive(sample=4)
@pytest.mark.parametrize("seed", generate_seeds(120))
def test_generated_commands_match_real_pcs(real: RealPcs, seed: int) -> None:
    assert_same_results(real, generate_sequence(seed), INITIAL_CIB)

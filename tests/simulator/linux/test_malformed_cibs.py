"""Tests that the tools handle malformed and hostile CIBs without hanging or crashing."""

from pathlib import Path

import pytest
from hypothesis import given
from hypothesis import strategies as st

from hasim.core.cib import Cib
from hasim.simulator.linux.programs import registry
from tests.support import RECORDINGS, require_program
from tests.support.cib_mutations import mutate
from tests.support.cib_strategies import make_settings
from tests.support.malformed_cibs import BARE, CYCLES, DANGLING, DOCUMENTS, DUPLICATES, HUGE, NOT_A_CIB
from tests.support.scheduler_oracle import ProcessResult, parse, run_real, run_simulated

INTERNAL_ERROR_STATUS = 70
COMPARED_CASES = (
    {f"{family}/{name}" for family, found in (("dangling", DANGLING), ("cycles", CYCLES)) for name in found}
    | {f"duplicates/{name}" for name in DUPLICATES}
    | {f"bare/{name}" for name in BARE}
)
KNOWN_DIFFERENCES = {
    "bare/absurd-date": "2.1.5 overflows",
    "bare/negative-date": "2.1.5 prints a date that no calendar has",
    "bare/nameless-node": "2.1.5 dies",
    "bare/state-twice": "2.1.5 fails an assertion while it plays the transition",
    "cycles/colocation-circle-of-groups": "mandatory colocations come first since 3.0",
    "cycles/order-with-itself": "2.1.5 fails an assertion",
    "cycles/template-of-itself": "an ocf agent without provider is no agent for the player of 2.1.5",
    "dangling/clone-of-empty-group": "2.1.5 keeps the clone of nothing in its list",
    "dangling/primitive-of-nothing": "2.1.5 fails an assertion in its list",
}


def list_commands(path: Path) -> list[list[str]]:
    """Return the command lines of the available tools that read a CIB file."""
    lines = [
        ["crm_simulate", "-x", str(path), "-S", "-s"],
        ["crm_mon", "-1rAf"],
        ["crm", "configure", "show"],
        ["crm_verify", "-x", str(path), "-V"],
        ["cibadmin", "-Q"],
    ]
    return [line for line in lines if line[0] in registry.list_programs()]


def run_all(path: Path) -> list[tuple[str, ProcessResult]]:
    """Run every tool on a file, and assert that none of them crashes."""
    done = []
    text = path.read_text(encoding="utf-8")
    for line in list_commands(path):
        path.write_text(text, encoding="utf-8")
        run = run_simulated(line)
        assert run.exit != INTERNAL_ERROR_STATUS, f"{line[0]}: {run.stderr}"
        assert "Traceback" not in run.stdout + run.stderr
        done.append((line[0], run))
    return done


@pytest.fixture
def cib_file(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """The path of the CIB file, which is also set in the CIB_file variable."""
    path = tmp_path / "cib.xml"
    monkeypatch.setenv("CIB_file", str(path))
    monkeypatch.setenv("TZ", "UTC")
    return path


@pytest.mark.exhaustive(sample=3)
@pytest.mark.parametrize(
    "name", [pytest.param(name, marks=[pytest.mark.slow] if name.startswith("huge/") else []) for name in DOCUMENTS]
)
def test_tools_do_not_crash_on_malformed_cib(name: str, cib_file: Path) -> None:
    cib_file.write_text(DOCUMENTS[name], encoding="utf-8")
    run_all(cib_file)


@pytest.mark.parametrize("name", sorted(set(NOT_A_CIB) - {"bad-encoding"}))
def test_non_cib_input_fails_with_message(name: str, cib_file: Path) -> None:
    cib_file.write_text(NOT_A_CIB[name], encoding="utf-8")
    for program, run in run_all(cib_file):
        assert run.exit not in (0, 3), program
        assert run.stderr.strip(), program


@pytest.mark.parametrize("name", sorted(name for name in HUGE if name.startswith("deep")))
def test_deep_nesting_is_rejected(name: str, cib_file: Path) -> None:
    cib_file.write_text(HUGE[name], encoding="utf-8")
    assert "nested deeper" in run_simulated(["crm_simulate", "-x", str(cib_file), "-S"]).stderr


@pytest.mark.exhaustive(sample=14)
@pytest.mark.differential
@pytest.mark.parametrize("name", sorted(COMPARED_CASES - set(KNOWN_DIFFERENCES)))
def test_malformed_cib_result_matches_crm_simulate(name: str, cib_file: Path) -> None:
    program = require_program("crm_simulate")
    cib_file.write_text(DOCUMENTS[name], encoding="utf-8")
    real = run_real(program, ["-x", str(cib_file), "-S"])
    simulated = run_simulated(["crm_simulate", "-x", str(cib_file), "-S"])
    assert simulated.exit == real.exit
    assert parse(simulated.stdout, "").differences(parse(real.stdout, "")) == {}


@pytest.mark.slow
def test_tools_do_not_crash_on_mutated_clusters(cib_file: Path) -> None:
    @make_settings(60)
    @given(mutate())
    def check(cib: Cib) -> None:
        cib_file.write_text(cib.text(), encoding="utf-8")
        run_all(cib_file)

    check()


@pytest.mark.conformance
def test_tools_do_not_crash_on_mutated_regression_cases(cib_file: Path) -> None:
    """Unlike generated clusters, the regression suite includes bundles, guests, tickets, rules, and dates."""
    files = [
        path for path in sorted((RECORDINGS / "pacemaker-cts" / "xml").glob("*.xml")) if path.stat().st_size < 60_000
    ]
    if not files:
        pytest.skip("reference recordings are absent: pacemaker-cts")

    @make_settings(60)
    @given(mutate(st.sampled_from(files).map(lambda path: Cib.parse(path.read_text(encoding="utf-8")))))
    def check(cib: Cib) -> None:
        cib_file.write_text(cib.text(), encoding="utf-8")
        run_all(cib_file)

    check()

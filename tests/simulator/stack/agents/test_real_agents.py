"""Tests that simulated agents return the same exit statuses and exit reasons as the real agents."""

import pytest

from tests.simulator.stack.agents.real_agents import CASES, MISTAKES, ROOT, Case, run_real_agent, run_simulated_agent

pytestmark = [
    pytest.mark.differential,
    pytest.mark.skipif(not (ROOT / "resource.d" / "heartbeat").is_dir(), reason="resource-agents is not installed"),
]


@pytest.mark.exhaustive(sample=8)
@pytest.mark.parametrize("case", CASES, ids=str)
def test_result_without_programs_matches_real_agent(case: Case) -> None:
    assert run_simulated_agent(case) == run_real_agent(case)


@pytest.mark.exhaustive(sample=20)
@pytest.mark.parametrize("case", MISTAKES, ids=str)
def test_result_of_wrong_parameter_matches_real_agent(case: Case) -> None:
    assert run_simulated_agent(case) == run_real_agent(case)

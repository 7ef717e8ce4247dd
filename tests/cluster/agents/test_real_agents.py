"""Tests that simulated agents return the same exit statuses as the real agents."""

from __future__ import annotations

import pytest

from tests.cluster.agents.real_agents import CASES, ROOT, Case, run_real_agent, run_simulated_agent


@pytest.mark.differential
@pytest.mark.skipif(not (ROOT / "resource.d" / "heartbeat").is_dir(), reason="the package resource-agents is not here")
@pytest.mark.parametrize("case", CASES, ids=str)
def test_exit_status_matches_real_agent(case: Case) -> None:
    assert run_simulated_agent(case) == run_real_agent(case)

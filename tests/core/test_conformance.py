"""Tests that each case of Pacemaker's scheduler regression suite matches or is rejected as unsupported.

The suite is in ``HASIM_CTS``, or else in the reference folder (``python -m scripts.fetch_suite``).
"""

from pathlib import Path

import pytest

from scripts.fetch_suite import list_known_cases
from tests.support.conformance import TIERS, evaluate_case, list_cases, load_baseline

pytestmark = pytest.mark.conformance
REQUIRED, PRESENT = list_known_cases(), set(list_cases())
MATCHING = set(load_baseline()["transition"])


@pytest.mark.parametrize("name", sorted(PRESENT | REQUIRED))
def test_regression_case_matches_expected_output(name: str, tmp_path: Path) -> None:
    if name not in PRESENT:
        pytest.skip("the regression suite is missing or incomplete: run python -m scripts.fetch_suite")
    verdict = evaluate_case(name, tmp_path)
    if name in MATCHING or not verdict.refused:
        assert verdict.right == set(TIERS)

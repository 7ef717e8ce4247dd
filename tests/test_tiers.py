"""Tests for the selection of test modules by tier."""

from tests.support.tiers import DEFAULT, list_possible_tiers


def test_module_without_tier_is_imported_for_the_tiers_of_its_tests() -> None:
    source = "pytestmark = pytest.mark.exhaustive\n\n\n@pytest.mark.slow\ndef test(): ..."
    assert set(list_possible_tiers(source)) == {DEFAULT, "slow"}


def test_slow_module_is_imported_for_tiers_that_take_precedence() -> None:
    source = "pytestmark = [\n    pytest.mark.slow,\n]\n\n\n@pytest.mark.browser\ndef test(): ..."
    assert set(list_possible_tiers(source)) == {"browser", "slow"}


def test_browser_module_is_imported_only_for_its_tier() -> None:
    assert list_possible_tiers("pytestmark = pytest.mark.browser") == ["browser"]

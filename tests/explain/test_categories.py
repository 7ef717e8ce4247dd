"""Tests that the categories of causes keep up with the message catalog."""

import re
from importlib.resources import files

import pytest

from hasim.explain import categories
from hasim.explain.explanation import EXPECTED_SITUATIONS

CATALOG = files("hasim.i18n").joinpath("locale/en/LC_MESSAGES/hasim.po").read_text(encoding="utf-8")
KEYS = set(re.findall(r'msgid "explain\.(.+)"', CATALOG))


def test_every_declared_key_is_a_cause() -> None:
    assert {key for keys in vars(categories).values() if isinstance(keys, set) for key in keys} <= KEYS


@pytest.mark.parametrize(
    "name", ["OFFLINE", "NO_QUORUM", "UNCLEAN", "UNFENCED", "STANDBY", "ATTRIBUTE", "COLOCATION", "EQUAL_SCORES"]
)
def test_no_variant_is_left_out(name: str) -> None:
    variants = getattr(categories, name)
    assert {key for key in KEYS if key.startswith(min(variants))} == variants


def test_expected_situations_include_their_variants() -> None:
    situations = re.findall(r'msgid "situation\.(.+)"', CATALOG)
    assert {key for key in situations if key.startswith(tuple(EXPECTED_SITUATIONS))} == EXPECTED_SITUATIONS

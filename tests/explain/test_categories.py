"""Tests that the categories of causes keep up with the message catalog."""

import re
from importlib.resources import files

import pytest

from hasim.explain import categories

CATALOG = files("hasim.i18n").joinpath("locale/en/LC_MESSAGES/hasim.po").read_text(encoding="utf-8")
KEYS = set(re.findall(r'msgid "explain\.(.+)"', CATALOG))


def test_every_declared_key_is_a_cause() -> None:
    assert {key for keys in vars(categories).values() if isinstance(keys, set) for key in keys} <= KEYS


@pytest.mark.parametrize("variants", categories.VARIANTS, ids=min)
def test_no_variant_is_left_out(variants: set[str]) -> None:
    assert {key for key in KEYS if key.startswith(min(variants))} == variants

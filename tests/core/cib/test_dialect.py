"""Tests that version differences are expressed as named `Dialect` properties instead of version comparisons."""

import ast
from pathlib import Path

import pytest

import hasim
from hasim.core.cib import Dialect

pytestmark = pytest.mark.slow

PACKAGE = Path(hasim.__file__).parent
PROPERTIES = [name for name, member in vars(Dialect).items() if isinstance(member, property)]


@pytest.mark.parametrize("name", PROPERTIES)
def test_property_differs_between_dialects(name: str) -> None:
    assert len({getattr(dialect, name) for dialect in Dialect}) == 2


def test_every_dialect_property_is_used() -> None:
    text = "".join(path.read_text(encoding="utf-8") for path in PACKAGE.rglob("*.py") if path.name != "dialect.py")
    assert [name for name in PROPERTIES if f".{name}" not in text] == []


def test_dialects_are_not_compared_directly() -> None:
    found = []
    for path in PACKAGE.rglob("*.py"):
        text = path.read_text(encoding="utf-8")
        if "Dialect.V" in text and path.name != "dialect.py":
            compared = [each for each in ast.walk(ast.parse(text)) if isinstance(each, ast.Compare)]
            found += [f"{path.name}:{each.lineno}" for each in compared if "Dialect.V" in ast.unparse(each)]
    assert found == []

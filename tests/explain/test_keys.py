"""Tests that the declared kinds have messages, and that the code compares keys only with ones that exist."""

import ast
import re
from collections.abc import Iterator
from importlib.resources import files
from pathlib import Path
from typing import TypeAliasType, get_args

import pytest

from hasim.explain.situations import Situation
from hasim.replay.history.kinds import EffectCategory, EffectKind, OutcomeKind
from hasim.views.captions.keys import ClaimFamily, ClaimKey

CATALOG = files("hasim.i18n").joinpath("locale/en/LC_MESSAGES/hasim.po").read_text(encoding="utf-8")
MESSAGES = set(re.findall(r'^msgid "(.+)"', CATALOG, re.MULTILINE))


def list_values(alias: object) -> set[str]:
    """Return the strings of a literal type, or of a union of such types."""
    if isinstance(alias, str):
        return {alias}
    if isinstance(alias, TypeAliasType):
        return list_values(alias.__value__)
    return {value for argument in get_args(alias) for value in list_values(argument)}


def list_messages(prefix: str) -> set[str]:
    return {key.removeprefix(prefix) for key in MESSAGES if key.startswith(prefix)}


@pytest.mark.parametrize(
    ("alias", "prefix", "without_message"),
    [
        (ClaimKey, "caption.", {""}),
        (OutcomeKind, "reaction.event.", set()),
        (Situation, "situation.", {"config-error", "hazard"}),
    ],
)
def test_every_kind_has_a_message(alias: object, prefix: str, without_message: set[str]) -> None:
    assert list_values(alias) - list_messages(prefix) == without_message


def test_every_situation_message_is_declared() -> None:
    undeclared = list_messages("situation.") - list_values(Situation)
    assert undeclared == {"group.running", "group.partial", "group.down"}


@pytest.mark.parametrize(("kinds", "families"), [(EffectKind, EffectCategory), (ClaimKey, ClaimFamily)])
def test_families_are_the_first_parts_of_the_kinds(kinds: object, families: object) -> None:
    first_parts = {kind.partition(".")[0] for kind in list_values(kinds)}
    assert list_values(families) == list_values(kinds) | first_parts


CAUSES = list_messages("explain.")
CHANGES = list_messages("fix.")
STATUSES = {"running", "pending"}
KNOWN_BY_ATTRIBUTE = {
    "situation": list_values(Situation),
    "family": list_values(ClaimFamily),
    "category": list_values(EffectCategory) | {key.partition(".")[0] for key in CHANGES},
    "cause_keys": CAUSES,
    "key": list_values(ClaimKey) | CAUSES | CHANGES | MESSAGES | list_messages("dependency.") | STATUSES,
    "kind": list_values(EffectKind) | list_values(OutcomeKind),
}
OTHER_TYPES = ("record.kind", "item.kind", "error.kind", "error.key", "fault.kind", "action.kind")
"""The expressions whose attributes have these names, but hold something else."""


def list_strings(node: ast.expr) -> list[str]:
    """Return the text of a string literal, or of those in a tuple, list, or set."""
    elements = node.elts if isinstance(node, ast.Tuple | ast.List | ast.Set) else [node]
    return [each.value for each in elements if isinstance(each, ast.Constant) and isinstance(each.value, str)]


def list_comparisons(tree: ast.AST) -> Iterator[tuple[ast.expr, ast.expr]]:
    """Yield both sides of each comparison, set operation, and test of a prefix."""
    for node in ast.walk(tree):
        match node:
            case ast.Compare(left=left, comparators=[right]) | ast.BinOp(left=left, right=right):
                yield left, right
                yield right, left
            case ast.Call(func=ast.Attribute(value=left, attr="startswith" | "isdisjoint"), args=[right]):
                yield left, right


@pytest.mark.parametrize("package", ["explain.live", "views.captions", "replay.history"])
def test_inline_keys_exist(package: str) -> None:
    """Mypy checks neither the keys of causes and changes, nor the arguments of ``startswith``."""
    unknown = []
    for path in Path(str(files(f"hasim.{package}"))).glob("*.py"):
        for subject, values in list_comparisons(ast.parse(path.read_text(encoding="utf-8"))):
            if not isinstance(subject, ast.Attribute) or subject.attr not in KNOWN_BY_ATTRIBUTE:
                continue
            if not ast.unparse(subject).endswith(OTHER_TYPES):
                known = KNOWN_BY_ATTRIBUTE[subject.attr]
                unknown += [f"{path.name}: {text}" for text in list_strings(values) if text not in known]
    assert unknown == []

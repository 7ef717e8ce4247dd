"""Evaluate sets of name-value pairs, such as options, meta-attributes and defaults.

Sets with a higher score take precedence. In a tie, the later set wins. A set is ignored if its rule does not match.
"""

from collections.abc import Iterable

from hasim.core.cib.element import Element
from hasim.core.cib.rule import RuleContext, evaluate_rule
from hasim.core.cib.score import parse_score
from hasim.util.caching import cache_by_identity

BOOTSTRAP = "cib-bootstrap-options"
"""The id of the set of cluster options that takes precedence over all others."""


def unpack_nvpairs(
    parent: Element, tag: str, context: RuleContext, *, into: dict[str, str] | None = None, first: str = ""
) -> dict[str, str]:
    """Return the effective values of the sets with this `tag` in `parent`.

    Values are added to `into` without overwriting. The set with the id `first` has the highest precedence, and the
    value ``#default`` removes a name.
    """
    values: dict[str, str] = {} if into is None else into
    blocks = [child for child in parent.children if child.tag == tag]
    if not blocks:
        return values
    for block in _sort_by_precedence(blocks, context, first):
        rule = block.first("rule")
        if rule is None or _rule_passes(rule, context):
            _add_pairs(block, context, values)
    return values


def _sort_by_precedence(blocks: Iterable[Element], context: RuleContext, first: str) -> list[Element]:
    """Sort the set named `first` to the front, and the others by descending score, with later sets winning ties."""
    resolved = [target for block in blocks if (target := context.references.resolve(block)) is not None]
    if len(resolved) > 1:
        resolved.reverse()
        resolved.sort(key=lambda block: (not first or block.id != first, -parse_score(block.get("score"))))
    return resolved


def _rule_passes(rule: Element, context: RuleContext) -> bool:
    target = context.references.resolve(rule)
    return target is not None and evaluate_rule(target, context)


def _add_pairs(block: Element, context: RuleContext, values: dict[str, str]) -> None:
    """Add the values of one set, keeping those that sets of higher precedence have supplied."""
    # Pairs without ``id-ref`` or ``#default`` do not depend on the context, so they are cached.
    pairs = _read_plain_pairs(block)
    if pairs is not None:
        for pair_name, pair_value in pairs:
            values.setdefault(pair_name, pair_value)
        return
    for child in block.children:
        if child.tag != "nvpair":
            continue
        pair = context.references.resolve(child)
        if pair is None:
            continue
        name, value = pair.get("name") or child.get("name"), pair.get("value")
        if not name or value is None:
            continue
        if value.lower() == "#default":
            values.pop(name, None)
        else:
            values.setdefault(name, value)


@cache_by_identity(2000)
def _read_plain_pairs(block: Element) -> tuple[tuple[str, str], ...] | None:
    """Return the pairs of a set, or None if it uses ``id-ref`` or ``#default``."""
    pairs = []
    for child in block.children:
        if child.tag == "nvpair":
            name, value = child.get("name"), child.get("value")
            if "id-ref" in child.attributes or (value is not None and value.lower() == "#default"):
                return None
            if name and value is not None:
                pairs.append((name, value))
    return tuple(pairs)

"""Tests that enumerated attribute values match the schemas that Pacemaker installs."""

from collections.abc import Iterator
from pathlib import Path
from xml.etree import ElementTree

import pytest

from hasim.core.cib import Cib
from hasim.core.cib.schema.enumerations import ENUMERATIONS, list_allowed_values, parse_schema_version
from hasim.simulator.tools.crm.language.schema import SCHEMAS
from tests.simulator.tools.pacemaker.harness import run_tool
from tests.support import require_program

FOLDER = Path("/usr/share/pacemaker")
RNG = "{http://relaxng.org/ns/structure/1.0}"


def collect_values(
    node: ElementTree.Element, grammar: ElementTree.Element, place: tuple[str, str], seen: set[object]
) -> Iterator[tuple[tuple[str, str], str]]:
    """Yield each value that a grammar allows, with its element and attribute. Free text is yielded as "*"."""
    kind, name = node.tag.removeprefix(RNG), node.get("name") or node.get("href") or ""
    children = list(node)
    if kind in ("ref", "externalRef"):
        if (key := (kind == "ref" and grammar, name, place)) in seen:
            return
        seen.add(key)
        if kind == "ref":
            children = [child for item in grammar.iter(f"{RNG}define") if item.get("name") == name for child in item]
        else:
            grammar = ElementTree.parse(FOLDER / name).getroot()
            children = [grammar]
    place = (name, "") if kind == "element" else (place[0], name) if kind == "attribute" else place
    if kind == "value":
        yield place, node.text or ""
    elif kind == "data" and node.get("type") == "boolean":
        yield from ((place, value) for value in ("true", "false", "1", "0"))
    elif kind in ("text", "data") or (kind == "attribute" and not children):
        yield place, "*"
    for child in children if kind != "define" else ():
        yield from collect_values(child, grammar, place, seen)


@pytest.mark.differential
@pytest.mark.parametrize("schema", SCHEMAS)
def test_enumerations_match_real_schema(schema: str) -> None:
    require_program("cibadmin")
    grammar = ElementTree.parse(FOLDER / f"{schema}.rng").getroot()
    real: dict[tuple[str, str], set[str]] = {}
    for place, value in collect_values(grammar, grammar, ("", ""), set()):
        real.setdefault(place, set()).add(value)
    fixed = {place: values for place, values in real.items() if "*" not in values and place[1] != "validate-with"}
    assert len(fixed) > 15
    assert fixed == {place: set(list_allowed_values(*place, parse_schema_version(schema))) for place in fixed}
    assert not [place for place in real.keys() - fixed.keys() if place[1] in ENUMERATIONS.get(place[0], ())]


def make_cib(schema: str) -> str:
    primitive = '<primitive id="{0}" class="ocf" provider="pacemaker" type="Dummy">{1}</primitive>'
    operations = '<operations><op id="m" name="monitor" interval="10s"/></operations>'
    return (
        Cib.empty("3.16.1", schema)
        .text()
        .replace(
            "<resources/>", f"<resources>{primitive.format('a', operations)}{primitive.format('b', '')}</resources>"
        )
        .replace("<constraints/>", '<constraints><rsc_order id="o" first="a" then="b"/></constraints>')
    )


@pytest.mark.parametrize(
    ("schema", "change", "status"),
    [
        *((f"pacemaker-{version}", '<rsc_order id="o" first-action="break"/>', 78) for version in (1.2, 3.9, 4.0)),
        ("pacemaker-1.2", '<rsc_order id="o" first-action="stop"/>', 0),
        ("none", '<rsc_order id="o" first-action="break"/>', 0),
        ("pacemaker-3.9", '<op id="m" on-fail="panic"/>', 78),
        ("pacemaker-3.3", '<op id="m" on-fail="demote"/>', 78),
        ("pacemaker-3.4", '<op id="m" on-fail="demote"/>', 0),
        ("pacemaker-1.2", '<cib validate-with="pacemaker-9999.0"/>', 78),
        ("pacemaker-1.2", '<cib validate-with="pacemaker-2.10"/>', 0),
    ],
)
def test_cibadmin_validates_enumerated_values(schema: str, change: str, status: int) -> None:
    assert run_tool(f"cibadmin -M -X '{change}'", make_cib(schema)).status == status


def test_crm_simulate_rejects_invalid_value() -> None:
    cib = make_cib("pacemaker-1.2")
    assert run_tool("crm_simulate -L", cib).status == 0
    assert run_tool("crm_simulate -L", cib.replace('then="b"', 'then="b" first-action="break"')).status == 78

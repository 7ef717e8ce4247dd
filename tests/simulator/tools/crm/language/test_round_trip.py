"""Tests that showing and reloading a configuration preserves it, both as statements and as XML."""

from pathlib import Path

import pytest

from hasim.core.cib import Cib, Element, write_xml
from hasim.simulator.tools.crm.language.draft_cib import DraftCib
from hasim.simulator.tools.crm.language.formatter.configuration import format_configuration
from hasim.simulator.tools.crm.language.load import METHODS, load
from hasim.simulator.tools.crm.language.normalize import is_equivalent, normalize_element, normalize_for_storage
from hasim.simulator.tools.crm.language.schema import CibSchema
from tests.support import generate_seeds, list_recordings
from tests.support.schema_cibs import generate_cib, list_schemas

GENERATED = [(schema, seed) for schema in list_schemas() for seed in generate_seeds(2)]
RECORDED = list_recordings("peer", "xml/*.xml")


def read(text: str) -> Cib:
    """Parse a CIB and normalize it as crm does on loading."""
    cib = Cib.parse(text)
    return cib.with_section(normalize_for_storage(cib.configuration))


def format_cib(cib: Cib) -> str:
    return format_configuration(cib.configuration, CibSchema(cib.root.get("validate-with") or ""))


def has_duplicate_names(configuration: Element) -> bool:
    """Return whether an attribute set repeats a name. crm statements keep only the last value for such a name."""
    sets = [[pair.get("name") for pair in element.all("nvpair")] for element in configuration.walk()]
    return any(len(names) != len(set(names)) for names in sets)


def has_comments(configuration: Element) -> bool:
    """Return whether the configuration has comments, which gain a ``#`` prefix on reloading."""
    return any(element.tag == "#comment" for element in configuration.walk())


def assert_round_trip(cib: Cib, methods: tuple[str, ...] = METHODS) -> None:
    draft = DraftCib(cib)
    assert load(draft, format_cib(cib)), [message.text for message in draft.messages]
    if not has_duplicate_names(cib.configuration) and not has_comments(cib.configuration):
        assert is_equivalent(normalize_element(cib.configuration), normalize_element(draft.cib.configuration))
    for method in methods:
        draft = DraftCib(cib)
        assert load(draft, write_xml(cib.root), method, xml=True), [message.text for message in draft.messages]
        assert is_equivalent(normalize_element(cib.configuration), normalize_element(draft.cib.configuration)), method


@pytest.mark.differential
@pytest.mark.exhaustive(sample=8)
@pytest.mark.skipif(not GENERATED, reason="Pacemaker's schemas are not installed")
@pytest.mark.parametrize(("schema", "seed"), GENERATED)
def test_generated_configuration_round_trips(schema, seed):
    assert_round_trip(read(generate_cib(schema, seed, plain=True)))


@pytest.mark.conformance
@pytest.mark.exhaustive
@pytest.mark.unpublished
@pytest.mark.skipif(not RECORDED, reason="no recorded CIBs")
@pytest.mark.parametrize("first", range(4))
def test_recorded_configurations_round_trip(first):
    """The load method alternates from one configuration to the next."""

    def problem(number: int, path: Path) -> str:
        try:
            assert_round_trip(read(path.read_text(encoding="utf-8")), (METHODS[number % len(METHODS)],))
        except AssertionError as error:
            return f"{path.stem}: {error}"
        return ""

    chosen = list(enumerate(RECORDED))[first::4]
    assert [error for number, path in chosen if (error := problem(number, path))] == []

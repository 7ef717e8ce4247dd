"""Tests that configuration text matches the output of crmsh 4.4.1 and can be reloaded."""

import pytest

from hasim.core.cib import Cib
from hasim.simulator.tools.crm.language.draft_cib import DraftCib
from hasim.simulator.tools.crm.language.formatter.configuration import format_configuration
from hasim.simulator.tools.crm.language.load import load
from hasim.simulator.tools.crm.language.schema import CibSchema
from tests.support import RECORDINGS, list_recordings, require_shared

ADDRESSES = "unrecognized CIB element <cyfunction Comment at 0x"
"""The start of an unpredictable crmsh error, which identifies a comment between objects by its memory address."""


def get_schema(cib: Cib) -> CibSchema:
    return CibSchema(cib.root.get("validate-with") or "")


def format_cib(cib: Cib, hidden: tuple[str, ...] = ()) -> str:
    return format_configuration(cib.configuration, get_schema(cib), hidden)


def lines(text: str) -> list[str]:
    return [line.rstrip() for line in text.splitlines() if line.strip() and ADDRESSES not in line]


CASES = [path.stem for path in list_recordings("peer", "show/*.txt")]


def read(name: str) -> Cib:
    return Cib.parse(require_shared("peer", "xml", f"{name}.xml").read_text(encoding="utf-8"))


@pytest.mark.conformance
@pytest.mark.unpublished
@pytest.mark.skipif(not CASES, reason=f"no recorded screens below {RECORDINGS.name}")
def test_show_matches_recorded_crmsh_output():
    """This covers the entire scheduler regression suite."""
    mismatches = []
    for name in CASES:
        expected = lines(require_shared("peer", "show", f"{name}.txt").read_text(encoding="utf-8"))
        if lines(format_cib(read(name), ("passw*",))) != expected:
            mismatches.append(name)
    assert mismatches == []


@pytest.mark.conformance
@pytest.mark.exhaustive
@pytest.mark.unpublished
@pytest.mark.skipif(not CASES, reason=f"no recorded screens below {RECORDINGS.name}")
@pytest.mark.parametrize("first", range(4))
def test_shown_text_can_be_reloaded(first):
    """Reloading leaves the XML unchanged, and loading into an empty CIB gives the same text."""
    changed, different = [], []
    for name in CASES[first::4]:
        cib = read(name)
        text = format_cib(cib)
        same = DraftCib(cib)
        # Comments gain a "#" prefix on reloading.
        commented = any(element.tag == "#comment" for element in cib.configuration.walk())
        if not load(same, text) or not (commented or same.cib.configuration == cib.configuration):
            changed.append(name)
        empty = DraftCib(Cib.empty(validate_with=get_schema(cib).name))
        if not load(empty, text) or format_cib(empty.cib) != text:
            different.append(name)
    assert changed == []
    assert set(different) <= {
        "shutdown-lock-expiration",  # A comment inside an XML object loses its whitespace.
        "one-or-more-unrunnable-instances",  # crmsh changes tenant-name to the fence agent's tenant_name
    }


@pytest.mark.conformance
@pytest.mark.unpublished
def test_show_matches_recorded_cluster():
    for step in ("23-configure-show", "08-config-location", "n2-standby-node2"):
        folder = require_shared("real-cluster", step)
        cib = Cib.parse((folder / "cib.xml").read_text(encoding="utf-8"))
        recorded = (folder / "crm_configure_show.txt").read_text(encoding="utf-8")
        expected = [line for line in recorded.splitlines() if not line.startswith("[")]
        assert format_cib(cib).splitlines() == expected


def test_values_matching_pattern_are_hidden():
    draft = DraftCib(Cib.empty())
    assert load(draft, "primitive p ocf:pacemaker:Dummy passwd=secret fake=x")
    assert 'passwd="******"' in format_cib(draft.cib, ("passw*",))
    assert "secret" in format_cib(draft.cib)

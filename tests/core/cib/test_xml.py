"""Tests for XML parsing and serialization."""

from pathlib import Path

import pytest
from hypothesis import given
from hypothesis import strategies as st

from hasim.core.cib import Cib, CibError, Element, parse_xml, write_xml
from hasim.core.cib.xml import escape_like_pacemaker, escape_non_ascii, round_trip_value
from tests.support import list_recordings

NAMES = st.from_regex(r"[a-z][a-z_-]{0,8}", fullmatch=True)
VALUES = st.text(st.characters(codec="utf-8", exclude_categories=["Cs", "Cc"]) | st.sampled_from("\t\n\r\"'<>&"))
ELEMENTS = st.recursive(
    st.builds(Element, NAMES, st.dictionaries(NAMES, VALUES, max_size=4)),
    lambda inner: st.builds(
        Element, NAMES, st.dictionaries(NAMES, VALUES, max_size=4), st.lists(inner, max_size=4).map(tuple)
    ),
    max_leaves=12,
)


@pytest.mark.slow
@given(ELEMENTS)
def test_write_and_parse_round_trip(element: Element) -> None:
    assert element == parse_xml(write_xml(element))


@pytest.mark.conformance
@pytest.mark.parametrize("path", list_recordings("pacemaker-cts/xml", "*.xml")[::7], ids=lambda path: path.stem)
def test_regression_suite_cibs_round_trip(path: Path) -> None:
    cib = Cib.parse(path.read_bytes())
    assert cib == Cib.parse(cib.text())


def test_comments_are_preserved() -> None:
    element = parse_xml("<a><!-- why --><b/></a>")
    assert "<a>\n  <!-- why -->\n  <b/>\n</a>\n" == write_xml(element)


@pytest.mark.parametrize(
    ("text", "reason"),
    [
        ("", "not well-formed"),
        ("<a>", "not well-formed"),
        ("<a></b>", "not well-formed"),
        ("\0", "not well-formed"),
        ('<!DOCTYPE a [<!ENTITY x "y">]><a>&x;</a>', "document type"),
        ('<!DOCTYPE a SYSTEM "file:///etc/passwd"><a/>', "document type"),
        ("<a>" * 100_000, "nested deeper"),
        (b'<?xml version="1.0" encoding="nonsense"?><a/>', "unknown encoding"),
    ],
)
def test_invalid_xml_raises_with_reason(text: str | bytes, reason: str) -> None:
    with pytest.raises(CibError, match=reason):
        parse_xml(text)


def test_wrong_root_element_is_rejected() -> None:
    with pytest.raises(CibError, match="root element is <html>"):
        Cib.parse("<html/>")


@pytest.mark.parametrize(
    ("value", "written", "parsed"),
    [
        ('it\'s <a & "b">', "it&apos;s &lt;a &amp; &quot;b&quot;&gt;", 'it\'s <a & "b">'),
        ("a\tb\nc\rd\x7f", "a    b\\nc\\rd\\177", "a    b\\nc\\rd\\177"),
        ('"é"\n', '&quot;é"\n', '"é" '),  # Escaping stops at the first non-ASCII character.
    ],
)
def test_escaping_matches_pacemaker(value: str, written: str, parsed: str) -> None:
    assert (escape_like_pacemaker(value), round_trip_value(value)) == (written, parsed)


def test_escape_non_ascii_writes_character_references() -> None:
    assert escape_non_ascii('<a b="é\U0001f600"/>') == '<a b="&#xE9;&#x1F600;"/>'

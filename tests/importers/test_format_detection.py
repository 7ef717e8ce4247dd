"""Tests for detecting supported formats and naming unsupported ones."""

import bz2
import gzip
import lzma
from contextlib import suppress

import pytest
from hypothesis import given
from hypothesis import strategies as st

from hasim.i18n import LANGUAGES
from hasim.importers import ConfigImportError, parse_config
from hasim.importers.crmsh import extract_statements
from hasim.importers.format_detection import MAX_BYTES, ConfigFormat, detect_format
from hasim.session import Session
from tests.support.cib_xml import cib, primitive

XML = cib(primitive("sap", "ocf:heartbeat:SAPInstance"))
CRM = """\
node 1: alpha \\
\tattributes standby=off
node 2: beta
primitive vip IPaddr2 \\
\tparams ip=10.0.0.5 cidr_netmask=24 \\
\top monitor interval=10s
primitive sap ocf:heartbeat:SAPInstance \\
\top monitor interval=10s
group g vip sap
location l g 50: alpha
property cib-bootstrap-options: \\
\tstonith-enabled=false
"""


@pytest.mark.parametrize(
    "around",
    [
        "{}",
        "\n\n{}\n",
        "[root@db1 ~]# cibadmin -Q\n{}\n[root@db1 ~]# ",
        "db1:~ # cibadmin -Q\n{}\ndb1:~ # exit\n",
        '<?xml version="1.0" encoding="UTF-8"?>\n<!-- of Monday -->\n{}',
    ],
)
def test_cib_is_extracted_from_terminal_transcript(around: str) -> None:
    detected = detect_format(around.format(XML))
    assert detected.format is ConfigFormat.CIB
    assert parse_config(around.format(XML)).nodes == ("db-1.example.com", "db3", "db_2")


@pytest.mark.parametrize(
    "data",
    [
        XML.encode(),
        b"\xef\xbb\xbf" + XML.encode(),
        XML.encode("utf-16"),
        XML.replace(">", ">\r\n").encode(),
        XML.replace(">", ">\r").encode(),
        XML.replace("<resources>", "<resources><!-- the data base -->").encode(),
    ],
    ids=["plain", "BOM", "UTF-16", "CRLF", "CR", "comment"],
)
def test_cib_is_parsed_with_any_encoding_and_line_ending(data: bytes) -> None:
    assert parse_config(data).resource_count == 1


@pytest.mark.parametrize(
    "text",
    [
        CRM,
        CRM.replace("\n", "\r\n"),
        "\ufeff" + CRM,
        "[root@alpha ~]# crm configure show\n" + CRM + "[root@alpha ~]# ",
        "alpha:~ # crm configure show\n" + CRM,
        "root@alpha:~# crm configure show\n" + CRM + "root@alpha:~# exit",
        "crm(live)configure# show\n" + CRM + "crm(live)configure# quit",
        "crm(live/alpha)configure# " + CRM.replace("\nprimitive", "\ncrm(live/alpha)configure# primitive"),
        "# the data base\n" + CRM,
        CRM.replace("primitive", "crm configure primitive"),
        CRM.replace("\n\t", "\n   > "),
    ],
    ids=["plain", "CRLF", "BOM", "bash", "suse", "debian", "crm", "typed", "comment", "commands", "continued"],
)
def test_statements_are_extracted_from_terminal_transcript(text: str) -> None:
    config = parse_config(text)
    assert config.format is ConfigFormat.CRM
    assert config.nodes == ("alpha", "beta")
    assert config.resource_count == 2
    assert Session._from_header(config.build_header()).nodes == ("alpha", "beta")


@pytest.mark.parametrize(
    ("data", "key"),
    [
        ("", "empty"),
        (" \n\t\n", "empty"),
        (b"%PDF-1.7\n\x93\x00", "pdf"),
        (lzma.compress(XML.encode()), "compression"),
        (b"\x00\x01\x02" * 50, "binary"),
        (bytes(range(128, 256)), "encoding"),
        (bytes(range(256)), "binary"),
        ("<!DOCTYPE html><html><body>primitive</body></html>", "html"),
        ("<html><head></head></html>", "html"),
        ('{"hasim": 1, "scenario": "tutorial"}\n', "session"),
        ("https://example.org/#hasim1.abc.abcdef", "link"),
        ('[{"a": 1}]', "json"),
        ("totem {\n  version: 2\n}\n", "corosync"),
        ("# see the manual\n\nquorum {\n provider: corosync_votequorum\n}\n", "corosync"),
        ("Cluster Name: hacluster\nCorosync Nodes:\n node1 node2\n", "pcs"),
        ("Cluster Summary:\n  * Stack: corosync\n", "status"),
        ("Stack: corosync\nCurrent DC: node1\n", "status"),
        ("From: me\nSubject: cluster\n\nprimitive things happen\n", "email"),
        ("Dear colleague,\n\norder is everything.\n\nRegards\n", "unknown"),
        ("<crm_mon version='2'/>", "root"),
        ("<pacemaker-result api-version='2'><x/></pacemaker-result>", "root"),
        ("<cib><configuration>", "xml"),
        ("<cib>", "xml"),
        ("<", "xml"),
        (XML[:200], "xml"),
        (XML.replace("<nodes>", "<nodes>&nbsp;"), "xml"),
        ('<!DOCTYPE lolz [<!ENTITY lol "lol">]><cib>&lol;</cib>', "doctype"),
        ('<?xml version="1.0"?><!DOCTYPE cib SYSTEM "http://example.org/x.dtd"><cib/>', "doctype"),
        ("x" * (MAX_BYTES + 1), "large"),
        ("primitive vip IPaddr2 params ip=10.0.0.5 op monitor interval=10s\nprimitive\n", "crm"),
        ("group g a b\n", "crm"),
    ],
)
def test_unsupported_formats_are_identified(data: str | bytes, key: str) -> None:
    with pytest.raises(ConfigImportError) as error:
        parse_config(data)
    assert error.value.key == f"import.error.{key}"
    for lang in LANGUAGES:
        assert error.value.describe(lang)


@pytest.mark.slow
def test_oversized_input_is_rejected() -> None:
    with pytest.raises(ConfigImportError, match=r"too large \(50\.0 MiB"):
        parse_config(b"<cib>" + b" " * (50 * 2**20 - 5))


def test_deep_nesting_is_rejected() -> None:
    with pytest.raises(ConfigImportError, match="nested deeper"):
        parse_config("<cib>" + "<a>" * 5000)


@pytest.mark.slow
@given(st.one_of(st.text(max_size=300), st.binary(max_size=300)))
def test_random_input_does_not_crash(data: str | bytes) -> None:
    with suppress(ConfigImportError):
        parse_config(data)


@pytest.mark.slow
@given(st.integers(min_value=0, max_value=len(XML)), st.text(max_size=5))
def test_corrupted_input_does_not_crash(place: int, inserted: str) -> None:
    for text in (XML[:place] + inserted + XML[place:], XML[:place] + inserted, CRM[:place] + inserted + CRM[place:]):
        with suppress(ConfigImportError):
            parse_config(text)


def test_unrelated_line_is_dropped_with_note() -> None:
    config = parse_config("INFO: hello\n" + CRM)
    assert [note.ids for note in config.notes if note.key == "skipped"] == [("INFO: hello",)]


def test_prose_with_keyword_is_not_a_config() -> None:
    assert extract_statements("We talked.\norder was restored\nAll is well.\n").lines == ()


DUMMY = "primitive a ocf:pacemaker:Dummy"


@pytest.mark.parametrize(
    ("text", "nodes"),
    [
        (f"sudo crm configure {DUMMY}\nsudo crm configure property stonith-enabled=false\n", ("node1", "node2")),
        (f"crm configure <<EOF\n{DUMMY} op monitor interval=10s\nEOF\n", ("node1", "node2")),
        (f"crm configure load update - <<'EOF'\n{DUMMY}\ncommit\nEOF\n", ("node1", "node2")),
        (f'crm configure "{DUMMY}"\n', ("node1", "node2")),
        (f'crm configure "{DUMMY} \\\n op monitor interval=10s"\n', ("node1", "node2")),
        (f"On Monday, she wrote:\n> node 1: x\n> {DUMMY}\n> property stonith-enabled=false\nHello\n", ("x",)),
        (
            "pcs host auth n1 n2 n3 -u hacluster -p s3cret\npcs resource create a ocf:pacemaker:Dummy\n",
            ("n1", "n2", "n3"),
        ),
        (
            "pcs cluster cib w\npcs -f w resource create a ocf:pacemaker:Dummy\npcs cluster cib-push w\n",
            ("node1", "node2"),
        ),
        (
            "# pcs resource create a \\\n> ocf:pacemaker:Dummy\n# pcs constraint location a prefers n7=5 n8\n",
            ("n7", "n8"),
        ),
        ("> I don't get it:\n> sudo pcs resource create a ocf:pacemaker:Dummy --wait=9\n", ("node1", "node2")),
    ],
)
def test_scripts_and_emails_are_imported(text: str, nodes: tuple[str, ...]) -> None:
    config = parse_config(text)
    assert (config.mode, config.nodes, config.resource_count) == ("live", nodes, 1)
    assert "s3cret" not in (config.dump_sanitized() or "")


@pytest.mark.slow
def test_compressed_input_is_size_limited() -> None:
    for pack in (bz2.compress, gzip.compress):
        assert parse_config(pack(XML.encode())).cib == parse_config(XML).cib
        with pytest.raises(ConfigImportError, match="MiB"):
            parse_config(pack(b" " * (MAX_BYTES + 1)))
        with pytest.raises(ConfigImportError, match="compression format is not supported"):
            parse_config(pack(XML.encode())[:-9])

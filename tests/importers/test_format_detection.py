"""What is pasted or loaded: recognised for what it is, or refused by its name."""

from __future__ import annotations

import bz2
import gzip
import lzma
from contextlib import suppress

import pytest
from hypothesis import given
from hypothesis import strategies as st

from hasim.i18n import LANGUAGES
from hasim.importers import IntakeError, take
from hasim.importers.format_detection import MOST_BYTES, Kind, recognise
from hasim.importers.pasted_text import statements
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
def test_a_cib_is_found_among_prompts(around: str) -> None:
    found = recognise(around.format(XML))
    assert found.kind is Kind.CIB
    assert take(around.format(XML)).nodes == ("db-1.example.com", "db3", "db_2")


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
def test_any_usual_encoding_and_line_end_will_do(data: bytes) -> None:
    assert take(data).resources == 1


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
def test_configure_statements_are_found_among_prompts(text: str) -> None:
    taken = take(text)
    assert taken.kind is Kind.CRM
    assert taken.nodes == ("alpha", "beta")
    assert taken.resources == 2
    assert taken.session().nodes == ("alpha", "beta")


@pytest.mark.parametrize(
    ("data", "key"),
    [
        ("", "empty"),
        (" \n\t\n", "empty"),
        (b"%PDF-1.7\n\x93\x00", "pdf"),
        (lzma.compress(XML.encode()), "packed"),
        (b"\x00\x01\x02" * 50, "binary"),
        (bytes(range(128, 256)), "binary"),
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
        ("x" * (MOST_BYTES + 1), "large"),
        ("primitive vip IPaddr2 params ip=10.0.0.5 op monitor interval=10s\nprimitive\n", "crm"),
        ("group g a b\n", "crm"),
    ],
)
def test_everything_else_is_refused_by_its_name(data: str | bytes, key: str) -> None:
    with pytest.raises(IntakeError) as error:
        take(data)
    assert error.value.key == f"own.error.{key}"
    for lang in LANGUAGES:
        assert error.value.said(lang)


def test_fifty_mebibytes_are_refused_at_once() -> None:
    with pytest.raises(IntakeError, match=r"it has 50\.0 MiB"):
        take(b"<cib>" + b" " * (50 * 2**20 - 5))


def test_nesting_without_end_is_refused() -> None:
    with pytest.raises(IntakeError, match="nested deeper"):
        take("<cib>" + "<a>" * 5000)


@given(st.one_of(st.text(max_size=300), st.binary(max_size=300)))
def test_nothing_crashes_it(data: str | bytes) -> None:
    with suppress(IntakeError):
        take(data)


@given(st.integers(min_value=0, max_value=len(XML)), st.text(max_size=5))
def test_no_damage_crashes_it(place: int, inserted: str) -> None:
    for text in (XML[:place] + inserted + XML[place:], XML[:place] + inserted, CRM[:place] + inserted + CRM[place:]):
        with suppress(IntakeError):
            take(text)


def test_a_line_that_is_no_statement_is_left_out_and_told() -> None:
    taken = take("INFO: hello\n" + CRM)
    assert [each.ids for each in taken.findings if each.key == "dropped"] == [("INFO: hello",)]


def test_a_letter_is_no_configuration_though_a_line_begins_with_a_keyword() -> None:
    assert statements("We talked.\norder was restored\nAll is well.\n").lines == ()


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
def test_commands_as_people_keep_and_send_them_are_taken_in(text: str, nodes: tuple[str, ...]) -> None:
    taken = take(text)
    assert (taken.mode, taken.nodes, taken.resources) == ("live", nodes, 1)
    assert "s3cret" not in (taken.text() or "")


def test_packed_files_are_read_up_to_a_limit() -> None:
    for pack in (bz2.compress, gzip.compress):
        assert take(pack(XML.encode())).cib == take(XML).cib
        with pytest.raises(IntakeError, match="MiB"):
            take(pack(b" " * (MOST_BYTES + 1)))
        with pytest.raises(IntakeError, match="cannot unpack"):
            take(pack(XML.encode())[:-9])

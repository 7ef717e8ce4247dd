"""Somebody's passwords: by whatever way a configuration comes in, they are in nothing that goes out."""

from __future__ import annotations

import re

import pytest

from hasim.cib import Cib, CibError, Element
from hasim.cib.secrets import MASK, masked
from hasim.export.report import report
from hasim.i18n import LANGUAGES
from hasim.importers import IntakeError, take
from hasim.importers.operation_digests import OTHER, redigested
from hasim.importers.scheduler_forecast import forecast
from hasim.lab.parts.own_page import findings_page
from hasim.lab.widgets.config_upload import OwnBox
from hasim.session import Session
from hasim.session.share_link import unpack
from tests.support import recordings
from tests.support.cib_xml import cib, primitive
from tests.support.malformed_cibs import TEXTS, document

STATEMENTS = """\
node 1: n1
node 2: n2
primitive f stonith:fence_ibm_powervs params token=S3CRET region=eu-de plug=x
primitive fs Filesystem params device="//nas/x" directory=/x fstype=cifs options="username=b,password=S3CRET"
primitive d ocf:pacemaker:Dummy params "passwd=S3CRET S3CRET"
property stonith-enabled=true
"""
STORED = cib(
    primitive("f", "stonith:fence_ibm_powervs", token="S3CRET", region="eu-de")
    + primitive("fs", "ocf:heartbeat:Filesystem", options="username=b,password=S3CRET")
).replace("<constraints/>", "<constraints><!-- S3CRET --></constraints>")
WAYS_IN = {
    "statements": STATEMENTS,
    "bytes": STATEMENTS.encode("utf-16"),
    "commands": re.sub(r"(?m)^(?=.)", "[root@n1 ~]# crm configure ", STATEMENTS),
    "others-too": "export DB_PASSWORD=S3CRET\n" + STATEMENTS,
    "xml-statement": STATEMENTS + 'xml <primitive id="x" class="lsb" type="x" description="password S3CRET"/>\n',
    "cib": STORED,
    "query": f"[root@n1 ~]# cibadmin -Q\n{STORED}\n",
}
SHOWN = ("crm configure show", "pcs resource config f", "pcs stonith config", "cibadmin -Q", "crm configure show xml")


@pytest.mark.parametrize("way", WAYS_IN)
def test_nothing_that_goes_out_has_them(way: str) -> None:
    taken = take(WAYS_IN[way])
    session = taken.session()
    answers = [session.run(session.nodes[0], line) for line in SHOWN]
    out = [taken.cib.text(), taken.text() or "", session.dumps(), unpack(session.link()), report(session, "en")]
    out += [answer.stdout + answer.stderr for answer in answers]
    out += [findings_page(taken, lang) for lang in LANGUAGES]
    assert [text for text in out if "S3CRET" in text] == []
    assert "eu-de" in out[1]
    assert MASK in answers[0].stdout


@pytest.mark.parametrize(
    "text",
    [
        "primitive a Dummy\n# the console's is S3CRET",
        "primitive a Dummy\nexport PW=S3CRET",
        f"{cib('')}<!-- S3CRET -->",
        f"[root@n1 ~]# export PW=S3CRET; cibadmin -Q\n{cib('')}",
    ],
)
def test_what_stands_around_a_configuration_is_not_kept(text: str) -> None:
    kept = take(text).text()
    assert kept is not None
    assert "S3CRET" not in kept


def test_what_has_nothing_to_hide_is_kept_as_it_is() -> None:
    assert take(cib("")).text() is None


def test_a_session_of_ones_own_cluster_has_none_either() -> None:
    session = Session("own", cib=STORED, configure="primitive x Dummy params passwd=S3CRET")
    assert "S3CRET" not in session.dumps()
    assert "S3CRET" not in Session.loads(session.dumps()).dumps()


def test_what_was_pasted_does_not_stay_in_the_page() -> None:
    box = OwnBox("en", lambda taken: None)
    box._text.value = STATEMENTS
    box._pasted()
    assert "S3CRET" not in box._text.value
    assert "region=eu-de" in box._text.value


def with_passwords(cleaned: Cib) -> Cib:
    """The same cluster before its passwords were replaced."""

    def back(element: Element) -> Element:
        new = {name: value.replace(MASK, "hunter2") for name, value in element.attributes.items()}
        return element.with_attributes(new).with_children(map(back, element.children))

    return Cib(back(cleaned.root))


def test_digests_tell_no_password_and_still_tell_what_was_changed() -> None:
    session = take(STORED).session()
    session.settle()
    clean = session.cib()
    assert clean is not None
    running = redigested(clean, with_passwords(clean))
    digests = set(re.findall(r'op-digest="(\w+)"', running.text()))
    assert forecast(running).actions == ()
    taken = take(running.text())
    assert forecast(taken.cib).actions == ()
    told = set(re.findall(r'op-digest="(\w+)"', taken.cib.text()))
    assert told == set(re.findall(r'op-digest="(\w+)"', clean.text()))
    assert len(digests - told) >= 2
    changed = take(running.text().replace("eu-de", "eu-gb"))
    assert OTHER in changed.cib.text()
    assert any("f" in line for line in forecast(changed.cib).actions)


@pytest.mark.parametrize("text", [*TEXTS, "1web", "we:b"])
@pytest.mark.parametrize("schema", ["pacemaker-3.9", "pacemaker-1.2", "none"])
def test_an_id_that_no_schema_allows_is_refused(text: str, schema: str) -> None:
    empty = Cib.parse(document()).with_root_attributes({"validate-with": schema})
    for section, tag in (("resources", "primitive"), ("constraints", "rsc_location")):
        hostile = empty.with_section(Element(section, {}, (Element(tag, {"id": text, "class": "lsb", "type": "x"}),)))
        if "\x1b" in text:
            continue  # no letter of XML at all
        with pytest.raises(IntakeError, match=f"<{tag}> has the id"):
            take(hostile.text())
        with pytest.raises(CibError, match=f"<{tag}> has the id"):
            Session("two-servers", cib=hostile.text())
    with pytest.raises(IntakeError):
        take(f"primitive {text} Dummy")


RECORDED = [path for path in recordings("pacemaker-cts/xml", "*.xml") if b"passw" in path.read_bytes()]


@pytest.mark.conformance
@pytest.mark.skipif(not RECORDED, reason="Pacemaker's suite is absent")
def test_without_passwords_the_same_is_decided() -> None:
    for path in RECORDED:
        given = Cib.parse(path.read_bytes())
        clean, found = masked(given)
        if found:
            was, now = forecast(given), forecast(redigested(given, clean))
            assert (was.before, was.summary, was.after) == (now.before, now.summary, now.after), path.name

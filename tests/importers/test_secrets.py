"""Tests that imported passwords appear in no output."""

import re

import pytest

from hasim.core.cib import Cib, CibError, Element
from hasim.core.cib.secrets import MASK, mask_cib
from hasim.export.report import render_report
from hasim.i18n import LANGUAGES
from hasim.importers import ConfigImportError, parse_config
from hasim.importers.scheduler_forecast import forecast_transition
from hasim.lab.widgets.config_upload import ConfigUpload, render_import_notes
from hasim.replay.files.digests import PLACEHOLDER_DIGEST, recompute_digests
from hasim.replay.files.masking import strip_cib
from hasim.replay.files.share_link import decode_link
from hasim.session import Session
from tests.support import list_recordings
from tests.support.cib_xml import cib, primitive
from tests.support.malformed_cibs import MALICIOUS_NAMES, document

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
INPUT_FORMS = {
    "statements": STATEMENTS,
    "bytes": STATEMENTS.encode("utf-16"),
    "commands": re.sub(r"(?m)^(?=.)", "[root@n1 ~]# crm configure ", STATEMENTS),
    "others-too": "export DB_PASSWORD=S3CRET\n" + STATEMENTS,
    "xml-statement": STATEMENTS + 'xml <primitive id="x" class="lsb" type="x" description="password S3CRET"/>\n',
    "cib": STORED,
    "query": f"[root@n1 ~]# cibadmin -Q\n{STORED}\n",
}
SHOW_COMMANDS = (
    "crm configure show",
    "pcs resource config f",
    "pcs stonith config",
    "cibadmin -Q",
    "crm configure show xml",
)


@pytest.mark.slow
@pytest.mark.parametrize("form", INPUT_FORMS)
def test_no_output_contains_secrets(form: str) -> None:
    config = parse_config(INPUT_FORMS[form])
    session = Session._from_header(config.build_header())
    answers = [session.run(session.nodes[0], line) for line in SHOW_COMMANDS]
    out = [
        config.cib.text(),
        config.dump_sanitized() or "",
        session.dumps(),
        decode_link(session.to_link()),
        render_report(session, "en"),
    ]
    out += [answer.stdout + answer.stderr for answer in answers]
    out += [render_import_notes(config, lang) for lang in LANGUAGES]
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
def test_sanitized_copy_omits_surrounding_text(text: str) -> None:
    sanitized = parse_config(text).dump_sanitized()
    assert sanitized is not None
    assert "S3CRET" not in sanitized


def test_dump_sanitized_returns_none_for_clean_input() -> None:
    assert parse_config(cib("")).dump_sanitized() is None


@pytest.mark.slow
def test_session_file_contains_no_secrets() -> None:
    session = Session("own", cib=STORED, configure="primitive x Dummy params passwd=S3CRET")
    assert "S3CRET" not in session.dumps()
    assert "S3CRET" not in Session.loads(session.dumps()).dumps()


@pytest.mark.slow
def test_pasted_text_is_sanitized() -> None:
    box = ConfigUpload("en", lambda config: None)
    box._text.value = STATEMENTS
    box._on_paste()
    assert "S3CRET" not in box._text.value
    assert "region=eu-de" in box._text.value


def restore_passwords(cleaned: Cib) -> Cib:
    """Return the CIB with a password in place of every mask."""

    def back(element: Element) -> Element:
        new = {name: value.replace(MASK, "hunter2") for name, value in element.attributes.items()}
        return element.with_attributes(new).with_children(map(back, element.children))

    return Cib(back(cleaned.root))


def test_sanitized_digests_hide_passwords_but_detect_changes() -> None:
    session = Session._from_header(parse_config(STORED).build_header())
    session.settle()
    clean = session.cib()
    assert clean is not None
    running = recompute_digests(clean, restore_passwords(clean))
    digests = set(re.findall(r'op-digest="(\w+)"', running.text()))
    assert forecast_transition(running).actions == ()
    config = parse_config(running.text())
    assert forecast_transition(config.cib).actions == ()
    output = set(re.findall(r'op-digest="(\w+)"', strip_cib(config.cib)[0].text()))
    assert output == set(re.findall(r'op-digest="(\w+)"', clean.text()))
    assert len(digests - output) >= 2
    changed = parse_config(running.text().replace('name="region" value="hunter2"', 'name="region" value="eu-gb"'))
    assert PLACEHOLDER_DIGEST in changed.cib.text()
    assert any("f" in line for line in forecast_transition(changed.cib).actions)


@pytest.mark.parametrize("text", [*MALICIOUS_NAMES, "1web", "we:b"])
@pytest.mark.parametrize("schema", ["pacemaker-3.9", "pacemaker-1.2", "none"])
def test_invalid_id_is_rejected(text: str, schema: str) -> None:
    empty = Cib.parse(document()).with_root_attributes({"validate-with": schema})
    for section, tag in (("resources", "primitive"), ("constraints", "rsc_location")):
        hostile = empty.with_section(Element(section, {}, (Element(tag, {"id": text, "class": "lsb", "type": "x"}),)))
        if "\x1b" in text:
            continue  # Not a valid XML character.
        with pytest.raises(ConfigImportError, match=f"<{tag}> has the invalid ID"):
            parse_config(hostile.text())
        with pytest.raises(CibError, match=f"<{tag}> has the invalid ID"):
            Session("two-servers", cib=hostile.text())
    with pytest.raises(ConfigImportError):
        parse_config(f"primitive {text} Dummy")


RECORDED = [path for path in list_recordings("pacemaker-cts/xml", "*.xml") if b"passw" in path.read_bytes()]


@pytest.mark.conformance
@pytest.mark.exhaustive
@pytest.mark.skipif(not RECORDED, reason="Pacemaker's suite is absent")
def test_masking_does_not_change_scheduling() -> None:
    for path in RECORDED:
        given = Cib.parse(path.read_bytes())
        clean, masked_ids = mask_cib(given)
        if masked_ids:
            was, now = forecast_transition(given), forecast_transition(recompute_digests(given, clean))
            assert (was.before, was.summary, was.after) == (now.before, now.summary, now.after), path.name

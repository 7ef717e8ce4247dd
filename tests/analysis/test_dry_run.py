"""Tests that the dry run of a configuration matches committing it."""

import pytest

from hasim.analysis.dry_run import (
    CRM_PATH,
    XML_PATH,
    DryRun,
    dry_run_config,
    find_error_lines,
    find_statement_starts,
    read_configuration,
)
from hasim.session import Session

THRESHOLD = ("migration-threshold=3", "migration-threshold=2")
STOPPED = ("group web vip httpd", "group web vip httpd \\\n\tmeta target-role=Stopped")
WITHOUT_PING = ("clone clone_ping ping\nlocation web_location web \\\n\trule", "location web_location web \\\n\trule")
WITHOUT_POLICY = ("\tno-quorum-policy=ignore \\\n", "")
LOST_FILE = ("/etc/httpd/conf/httpd.conf", "/etc/lost.conf")
CHANGES = [THRESHOLD, STOPPED, WITHOUT_PING, WITHOUT_POLICY, LOST_FILE]


@pytest.fixture(scope="module", params=["1.1", "2.1"])
def session(request: pytest.FixtureRequest) -> Session:
    return Session("tutorial", dialect=request.param)


def edit_config(session: Session, change: tuple[str, str], *, xml: bool = False) -> str:
    text = read_configuration(session, "node1", xml=xml)
    assert change[0] in text
    return text.replace(*change)


def get_roles(session: Session, name: str) -> dict[str, str]:
    view = session.view("node1")
    assert view is not None
    return view.resources.get(name, {})


def commit(session: Session, dry_run: DryRun) -> Session:
    """Commit the configuration on a fork of the session."""
    branch = session.fork("applied")
    branch.write(dry_run.node, dry_run.path, dry_run.text)
    assert branch.run(dry_run.node, dry_run.command).exit == 0
    branch.settle()
    return branch


@pytest.mark.slow
@pytest.mark.parametrize("change", CHANGES, ids=["threshold", "stopped", "no-clone", "no-policy", "lost-file"])
def test_preview_matches_commit(session: Session, change: tuple[str, str]) -> None:
    dry_run = dry_run_config(session, "node1", edit_config(session, change), xml=False)
    assert dry_run.accepted, dry_run.output
    assert session.history == ()
    after = commit(session, dry_run)
    assert dry_run.after == read_configuration(after, "node1", xml=False)
    assert {impact.resource: impact.after for impact in dry_run.impacts} == {
        impact.resource: get_roles(after, impact.resource) for impact in dry_run.impacts
    }


@pytest.mark.slow
def test_resulting_config_matches_text(session: Session) -> None:
    for change in CHANGES:
        text = edit_config(session, change)
        dry_run = dry_run_config(session, "node1", text, xml=False)
        assert dry_run.after == text, change


@pytest.mark.slow
def test_additive_change_uses_load_update(session: Session) -> None:
    assert dry_run_config(session, "node1", edit_config(session, THRESHOLD), xml=False).command == (
        "crm configure load update /root/cluster.crm"
    )
    line = dry_run_config(session, "node1", edit_config(session, WITHOUT_PING), xml=False).command
    assert line.endswith(" && cibadmin --replace --scope configuration --xml-file /root/cluster.xml")


@pytest.mark.slow
def test_stopped_group_has_reason(session: Session) -> None:
    dry_run = dry_run_config(session, "node1", edit_config(session, STOPPED), xml=False)
    vip = next(item for item in dry_run.impacts if item.resource == "vip")
    assert (vip.before, vip.after) == ({"node1": "Started"}, {})
    assert [item.verb for item in vip.actions] == ["Stop"]
    assert "node availability" in vip.list_reasons("en")[0]
    assert "* Stop       vip     ( node1 )  due to node availability" in dry_run.transition


@pytest.mark.slow
def test_start_failure_is_predicted(session: Session) -> None:
    dry_run = dry_run_config(session, "node1", edit_config(session, LOST_FILE), xml=False)
    httpd = next(impact for impact in dry_run.impacts if impact.resource == "httpd")
    assert set(httpd.failed) == {"node1", "node2"}
    assert httpd.after == {}


def test_syntax_error_has_line_number(session: Session) -> None:
    text = read_configuration(session, "node1", xml=False) + "\nfoo bar\n"
    dry_run = dry_run_config(session, "node1", text, xml=False)
    assert not dry_run.accepted
    assert "syntax: Unknown command near <foo> parsing 'foo bar'" in dry_run.output
    assert find_error_lines(dry_run) == [(len(text.splitlines()), "foo bar")]
    assert session.history == ()


def test_unknown_resource_is_rejected(session: Session) -> None:
    dry_run = dry_run_config(
        session, "node1", read_configuration(session, "node1", xml=False) + "group g nobody\n", xml=False
    )
    assert not dry_run.accepted
    assert "nobody" in dry_run.output


@pytest.mark.slow
def test_xml_is_supported(session: Session) -> None:
    dry_run = dry_run_config(
        session,
        "node1",
        edit_config(
            session, ('name="migration-threshold" value="3"', 'name="migration-threshold" value="2"'), xml=True
        ),
        xml=True,
    )
    assert dry_run.command == f"cibadmin --replace --scope configuration --xml-file {XML_PATH}"
    assert "migration-threshold=2" in dry_run.after
    assert read_configuration(commit(session, dry_run), "node1", xml=False) == dry_run.after


def test_malformed_xml_has_line_number(session: Session) -> None:
    text = edit_config(session, ("</resources>", ""), xml=True)
    dry_run = dry_run_config(session, "node1", text, xml=True)
    assert not dry_run.accepted
    assert dry_run.output == f"Couldn't parse input from {XML_PATH}.\n"
    assert [line.strip() for _, line in find_error_lines(dry_run)] == ["</configuration>"]


def test_schema_violation_is_rejected(session: Session) -> None:
    dry_run = dry_run_config(session, "node1", edit_config(session, ('rsc="web"', 'rsc="wib"'), xml=True), xml=True)
    assert not dry_run.accepted
    assert "does not conform" in dry_run.output


def test_find_statement_starts_skips_blank_and_continued_lines() -> None:
    text = "a\n\n b \\\n  c\n\\\nd \\\n"
    assert find_statement_starts(text) == [1, 3, 6]
    assert CRM_PATH.startswith("/root/")

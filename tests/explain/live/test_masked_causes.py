"""Tests that a cause comes first although another state masks it, and that only commands that were run are shown."""

import pytest

from hasim import Session
from hasim.i18n import translate

pytestmark = pytest.mark.slow

APP = "pcs resource create app ocf:pacemaker:Dummy"
PING = "pcs resource create p ocf:pacemaker:ping host_list=192.168.0.1 clone"
DB = "pcs resource create db ocf:pacemaker:Stateful promotable"
RULE = "crm -F configure location n app rule -inf: "


def run_lines(session: Session, *lines: str, node: str = "node1") -> Session:
    for line in lines:
        assert session.run(node, line).exit == 0, line
        session.settle()
    return session


def build_session(*lines: str) -> Session:
    return run_lines(Session("two-servers"), "pcs property set stonith-enabled=false", *lines)


@pytest.mark.parametrize(
    ("lines", "cause"),
    [
        (
            [APP.replace("app", "a"), f"{APP} --disabled", "pcs constraint order promote a then start app"],
            "a is never promoted",
        ),
        ([f"{APP} clone clone-node-max=0"], "clone-node-max=0"),
        (
            [DB, APP, "pcs constraint colocation add app with Promoted db-clone", "pcs resource disable db"],
            "db is disabled",
        ),
        (
            ["crm configure op_defaults timeout=1ms", "crm configure primitive app apache"],
            "too short (op_defaults timeout=1ms)",
        ),
        ([f"{APP} meta is-managed=false managed=true"], "(is-managed=false)"),
    ],
)
def test_cause_is_first_and_its_remedy_starts_resource(lines: list[str], cause: str) -> None:
    session = build_session(*lines, "pcs resource enable app")
    assert cause in session.diagnose()[0].cause
    explanation = session.why("app")
    assert cause in explanation.cause
    for commands in (explanation.remedies[0].commands, explanation.remedies[0].pcs):
        assert run_lines(session.fork(), *commands).running()["app"]


@pytest.mark.parametrize(
    ("lines", "cause"),
    [
        ([PING, APP, RULE + "defined pingd"], "node1 and node2 can reach 192.168.0.1, but the constraint n"),
        ([APP, RULE + "not_defined pingd"], "the node attribute pingd is not set"),
    ],
)
def test_faulty_rule_is_named_but_not_deleted(lines: list[str], cause: str) -> None:
    session = build_session(*lines)
    assert cause in session.diagnose()[0].cause
    explanation = session.why("app")
    assert cause in explanation.cause
    assert explanation.remedies == ()


def test_promoted_node_max_of_zero_is_named() -> None:
    explanation = build_session(f"{DB} promoted-node-max=0").why("db")
    assert explanation.cause == translate("check.error.promoted-max", "en", id="db-clone", name="promoted-node-max")
    assert explanation.remedies[0].pcs == ("pcs resource meta db-clone promoted-node-max=1",)


def test_maintenance_mode_does_not_mask_broken_configuration() -> None:
    session = Session("tutorial")
    for node in session.nodes:
        session.run(node, "echo Oops >> /etc/httpd/conf/httpd.conf")
    session.run("node1", "pkill -9 httpd")
    session.wait(200)
    run_lines(session, "crm configure property maintenance-mode=true", "crm resource cleanup")
    finding = session.diagnose()[0]
    assert finding.cause.index("Invalid command 'Oops'") < finding.cause.index("maintenance mode")
    (remedy,) = finding.remedies
    assert remedy.is_manual
    assert remedy.commands == ("crm configure property maintenance-mode=false",)


def test_remedy_names_node_if_it_would_fail_on_another() -> None:
    session = build_session(f"{APP} --disabled", "pcs cluster stop node1")
    (change,) = session.remedies("app")[0].changes
    assert change.node == "node2"


@pytest.mark.parametrize(
    ("text", "error"),
    [
        ("DocumentRoot /srv/no", "DocumentRoot '/srv/no' is not a directory, or is not readable"),
        ("Listen 80", "Cannot define multiple Listeners on the same IP:port"),
        (r"<VirtualHost *:80>\nDocumentRoot /srv/no\n</VirtualHost>", ""),
    ],
)
def test_apache_rejects_missing_root_and_repeated_listener(text: str, error: str) -> None:
    result = Session("two-servers").run("node1", f"printf '{text}\\n' >> /etc/httpd/conf/httpd.conf; httpd -t")
    assert result.exit == bool(error)
    assert error in result.stderr

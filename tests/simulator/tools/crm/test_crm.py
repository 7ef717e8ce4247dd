"""Tests for the output of crm in each dialect and the atomicity of its commands."""

import re

import pytest

from hasim.core.cib import Cib
from hasim.replay.sandbox import simulate
from hasim.session import Session
from hasim.simulator.tools.crm.levels.common_commands import format_command_help
from hasim.simulator.tools.crm.root_level import list_levels
from tests.support import require_shared

ANSI = re.compile(r"\x1b\[[0-9;]*m")


@pytest.fixture
def session() -> Session:
    return Session("tutorial", dialect="2.1")


@pytest.fixture
def legacy_session() -> Session:
    return Session("tutorial", dialect="1.1")


def crm(session: Session, line: str) -> tuple[int, str, str]:
    result = session.run("node1", f"crm {line}")
    return result.exit, result.stdout, result.stderr


def read_recording(step: str) -> tuple[int, str, str]:
    folder = require_shared("real-cluster", step)
    status = int((folder / "exit.txt").read_text(encoding="utf-8").strip() or 0)
    return status, *(
        ANSI.sub("", (folder / f"{name}.txt").read_text(encoding="utf-8")) for name in ("stdout", "stderr")
    )


@pytest.mark.conformance
@pytest.mark.unpublished
@pytest.mark.parametrize(
    ("line", "step"),
    [
        ("configure property maintenance-mode=true", "h1-maintenance-on"),
        ("resource move web", "d4-move-nonode-noforce"),
        ("resource move web node1", "d1-move-noforce-stickiness-INFINITY"),
        ("resource move web node1 force", "19-move-web-node1-force"),
        ("resource unmove web", "24-unmove-web"),
        ("resource clear web", "d3-clear"),
        ("resource stop httpd", "i1-stop-httpd"),
        ("resource meta httpd set failure-timeout 60s", "e1-failure-timeout-60s"),
        ("node standby node2", "b3-standby-both-1"),
        ("node online node1", "b2-online-node1"),
    ],
)
def test_output_matches_recorded_cluster(session, line, step):
    session.run("node1", "crm node standby node1")  # The recordings were made with web on node2.
    session.settle()
    session.run("node1", "crm node online node1")
    assert crm(session, line) == read_recording(step)


@pytest.mark.slow
def test_erase_is_rejected_while_resources_run(session):
    status, out, err = crm(session, "configure erase")
    assert (status, err) == (1, "ERROR: CIB erase aborted (nothing was deleted)\n")
    assert out.splitlines() == [
        f"WARNING: resource {name} is running, can't delete it" for name in ("vip", "httpd", "ping")
    ]
    assert "group web vip httpd" in crm(session, "configure show")[1]


@pytest.mark.conformance
@pytest.mark.unpublished
def test_erase_in_standby_matches_recorded_cluster(session):
    for node in ("node1", "node2"):
        crm(session, f"node standby {node}")
    session.settle()
    assert crm(session, "configure erase") == read_recording("n4-erase-in-standby")
    shown = crm(session, "configure show")[1]
    assert shown == "".join(
        f"node {id_}: {name} \\\n\tattributes standby=on\n"
        for id_, name in ((3232235721, "node1"), (3232235722, "node2"))
    )


@pytest.mark.slow
def test_standby_and_unmove_print_nothing_in_dialect_1_1(legacy_session):
    assert crm(legacy_session, "node standby node2") == (0, "", "")
    assert crm(legacy_session, "node online node2") == (0, "", "")
    assert crm(legacy_session, "resource unmove web") == (0, "", "")
    assert crm(legacy_session, "resource clear web") == (1, "", "ERROR: resource.clear: No such command\n")


def test_dialect_1_1_shows_crm_resource_output(legacy_session):
    status, out, err = crm(legacy_session, "resource move web node2 force")
    assert status == 0
    assert (out + err).splitlines()[0] == (
        "WARNING: Creating rsc_location constraint 'cli-ban-web-on-node1' with a score of -INFINITY "
        "for resource web on node1."
    )
    shown = crm(legacy_session, "configure show")[1]
    assert "location cli-ban-web-on-node1 web role=Started -inf: node1\n" in shown
    assert "location cli-prefer-web web role=Started inf: node2\n" in shown


def test_dialect_1_1_checks_default_timeouts(legacy_session):
    _, out, err = crm(legacy_session, "configure primitive second ocf:heartbeat:apache")
    assert (out, err.splitlines()) == (
        "",
        [
            "WARNING: second: default timeout 20s for start is smaller than the advised 40s",
            "WARNING: second: default timeout 20s for stop is smaller than the advised 60s",
        ],
    )


@pytest.mark.slow
def test_command_names_can_be_abbreviated(session, legacy_session):
    status, out, _ = crm(session, "conf sh web")
    assert status == 0
    assert out.splitlines() == [
        'INFO: "conf" is accepted as "configure"',
        'INFO: "sh" is accepted as "show"',
        "group web vip httpd",
    ]
    assert crm(legacy_session, "conf sh web") == (0, "group web vip httpd\n", "")
    assert crm(session, "configure p") == (1, "", "ERROR: configure.p: No such command\n")


@pytest.mark.slow
@pytest.mark.parametrize(
    "line",
    [
        "configure primitive x ocf:heartbeat:NoSuch",
        "configure primitive x ocf:heartbeat:IPaddr2",
        "configure location l nosuch 100: node1",
        "configure group g2 vip",
        "configure property no-quorum-policy=bogus",
        "configure primitive",
        "configure delete httpd",
        "configure rename httpd other",
        "configure load update /root/no-such-file",
    ],
)
def test_failed_command_changes_nothing(session, line):
    before = crm(session, "configure show xml")
    status, _, err = crm(session, line)
    assert status == 1
    assert "ERROR" in err
    assert crm(session, "configure show xml") == before


@pytest.mark.slow
def test_stdin_lines_are_committed_together(session):
    text = "configure\\nprimitive a ocf:pacemaker:Dummy\\nprimitive b ocf:pacemaker:Dummy\\ngroup g a b\\n"
    result = session.run("node1", f"printf '{text}commit\\nquit\\n' | crm")
    assert result.exit == 0
    assert "group g a b" in crm(session, "configure show")[1]


@pytest.mark.slow
def test_configure_show_fails_without_cluster(session):
    session.run("node1", "systemctl stop pacemaker")
    status, out, err = crm(session, "configure show")
    assert (status, out) == (1, "")
    assert err.splitlines() == [
        "ERROR: running cibadmin -Ql: Could not connect to the CIB: Transport endpoint is not connected",
        "Init failed, could not perform requested operations",
        "",
        "ERROR: configure: Missing requirements",
    ]


def test_unsupported_features_are_rejected(session):
    status, _, err = crm(session, "report")
    assert status == 3
    assert "not simulated by hasim" in err


def test_every_command_has_help():
    for path, level in list_levels():
        assert path == () or level.help
        for name, command in level.commands.items():
            assert command.help, (path, name)
            assert "Usage:" in format_command_help(level, command)


@pytest.mark.slow
def test_shadow_changes_apply_only_after_commit(session):
    assert crm(session, "cib new try")[0] == 0
    assert crm(session, "-c try configure property maintenance-mode=true")[0] == 0
    assert "maintenance-mode" not in crm(session, "configure show")[1]
    assert "maintenance-mode" in session.run("node1", "CIB_shadow=try crm configure show").stdout
    assert crm(session, "cib list")[1].split() == ["try"]
    assert crm(session, "cib commit try")[0] == 0
    assert "maintenance-mode=true" in crm(session, "configure show")[1]
    assert crm(session, "cib use nosuch")[2] == "ERROR: cib.use: nosuch: no such shadow CIB\n"


@pytest.mark.parametrize("dialect", ["1.1", "2.1", "3.0"])
def test_empty_shadow_cib_uses_schema_of_live_cluster(dialect):
    session = Session("two-servers", dialect=dialect)
    session.settle()
    assert crm(session, "cib new bare empty")[0] == 0
    live, shadow = session.cib(), Cib.parse(session.run("node1", "cat /var/lib/pacemaker/cib/shadow.bare").stdout)
    for name in ("crm_feature_set", "validate-with"):
        assert shadow.root.get(name) == live.root.get(name)


def test_corosync_settings_are_read_and_written(session):
    assert crm(session, "corosync get quorum.two_node")[1] == "1\n"
    assert crm(session, "corosync set totem.token 5000")[0] == 0
    assert crm(session, "corosync get totem.token")[1] == "5000\n"


@pytest.mark.slow
def test_member_meta_attribute_overrides_group_unless_forced(session):
    for name in ("vip", "httpd"):
        crm(session, f"resource start {name}")
    crm(session, "resource stop web")
    session.settle()
    assert session.running()["httpd"] == ["node1"]
    status, out, _ = crm(session, "-F resource stop web")
    session.settle()
    assert (status, session.running()["httpd"]) == (0, [])
    assert out.splitlines() == [
        f"INFO: Do you want to override 'target-role' for child resource {name}? [YES]" for name in ("vip", "httpd")
    ]
    shown = crm(session, "configure show vip httpd web")[1]
    assert shown.count("meta") == 1
    assert "meta target-role=Stopped" in shown


def test_ra_validate_runs_agent() -> None:
    """If validation is not simulated for an agent, the error names that agent."""
    session = Session("two-servers")
    assert session.run("node1", "crm ra validate ocf:pacemaker:Dummy op_sleep=3").exit == 0
    assert session.run("node1", "crm ra validate ocf:pacemaker:Dummy op_sleep=x").exit == 1
    assert session.run("node1", "crm ra validate IPaddr2 ip=10.0.0.1").exit == 1
    result = session.run("node1", "crm ra validate SAPInstance")
    assert (result.exit, "validate-all of ocf:heartbeat:SAPInstance" in result.stderr) == (3, True)
    assert session.run("node1", "crm ra validate stonith:fence_apc ip=10.0.0.1").exit == 1
    invalid = session.run("node1", "crm ra validate ocf:pacemaker:Dummy foo").stderr
    assert invalid == "ERROR: ra.validate: dictionary update sequence element #0 has length 1; 2 is required\n"


@pytest.mark.parametrize(
    ("command", "line", "is_noticed"),
    [
        ("crm configure", "crm configure show", True),
        ("crm", "systemctl status httpd", True),
        ("crm configure", "shwo", False),
        ("crm", "resource ping", False),
        ("crm", "ls", False),  # crm has its own ls.
    ],
)
def test_shell_command_at_the_prompt_gets_a_notice(session, command, line, is_noticed):
    result = simulate(session, {"at": "node1", "run": command, "typed": [line, "quit"]}).history[0].result
    assert ("Enter quit to return" in result.stdout + result.stderr) == is_noticed

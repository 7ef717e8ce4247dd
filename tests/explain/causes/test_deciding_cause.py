"""Tests that explanations follow dependencies to the deciding cause, and that remedies remove leftover constraints."""

import pytest

from hasim import Session

pytestmark = pytest.mark.slow

CLUSTER = "".join(f"node {n}: n{n}\n" for n in range(1, 5)) + "property stonith-enabled=false\n"
CHAIN = "".join(f"primitive {name} Dummy\n" for name in "abcd") + "group g a b c\ncolocation d-with-g inf: d g\n"


def build_session(configuration: str, *lines: str) -> Session:
    session = Session.from_config(CLUSTER + configuration)
    for line in lines:
        assert session.run("n1", line).exit == 0
        session.settle()
    return session


def test_why_explains_move_that_ties_with_stickiness() -> None:
    session = Session("tutorial")
    session.move("web", "node2")
    assert (
        "vip stayed on node1 after a move of web to node2 was requested. Stickiness keeps vip on its current node "
        "(total score INFINITY, compared with INFINITY on node2); the constraint cli-prefer-web, left by a move or ban "
        "command, only ties with it."
    ) == session.why("vip").summary


def test_why_follows_colocation_and_group_and_covers_every_node() -> None:
    session = build_session(
        CHAIN + "location home g 100: n1\nlocation second g 50: n2\nlocation never b -inf: n3", "crm node standby n4"
    )
    explanation = session.why("d")
    assert explanation.cause.startswith("d runs on n1: the constraint home makes a prefer n1")
    assert "d must run with" in explanation.cause
    assert {node for cause in explanation.causes for node in cause.nodes} == {"n2", "n3", "n4"}
    assert "location never b -inf: n3" in explanation.evidence


def test_stopped_resource_has_evidence_for_every_node() -> None:
    bans = "".join(f"location a-very-long-name-of-ban-{n} a -inf: n{n}\n" for n in range(1, 5))
    explanation = build_session(CHAIN + bans).why("d")
    assert all(f"ban-{n} a -inf: n{n}" in str(explanation) for n in range(1, 5))


def test_term_that_both_nodes_share_is_not_decisive() -> None:
    session = build_session("primitive a Dummy\nlocation all a rule 1000: defined #uname\nlocation home a 5: n2")
    assert "the constraint home makes a prefer n2 (total score 1005, compared with 1000" in session.why("a").cause


def test_why_follows_colocation_to_promotion() -> None:
    session = build_session(
        "primitive db ocf:pacemaker:Stateful\nclone dbs db meta promotable=true\nprimitive ip Dummy\n"
        "colocation c inf: ip dbs:Promoted\nlocation cli-prefer-dbs dbs role=Promoted inf: n2"
    )
    assert "cli-prefer-dbs, left by a move or ban command, makes db prefer n2" in str(session.why("ip"))
    assert "crm resource clear dbs" in session.remedies("ip", "n1")[0].commands


@pytest.mark.parametrize("stickiness", ["0", "100"])
def test_remedies_remove_leftover_constraint_first(stickiness: str) -> None:
    session = build_session(
        f"{CHAIN}location home g 50: n1\nrsc_defaults resource-stickiness={stickiness}", "crm resource move b n2"
    )
    remedies = session.remedies("d", "n1")
    assert {remedy.changes[0].key for remedy in remedies} == {"remove-cli-constraint"}
    assert (len(remedies[0].changes) == 1) == (stickiness == "0")
    for line in remedies[0].commands:
        assert session.run("n1", line).exit == 0
        session.settle()
    assert session.running()["d"] == ["n1"]


def test_groups_and_clones_are_valid_subjects() -> None:
    session = build_session("primitive a Dummy\nprimitive b Dummy\ngroup g a b\nclone c g\nlocation no c -inf: n2")
    for name in ("a", "g", "c"):
        assert "the constraint no bans c from n2" in session.why(name).cause
        assert session.why(name, "n2").score == -1_000_000
        assert str(session.remedies(name, "n2")[0]).startswith("remove the constraint no (warning: ")
        assert session.remedies(name, "n1") == []


def test_misspelled_ping_attribute_is_named() -> None:
    session = build_session(
        "primitive a Dummy\nprimitive p ocf:pacemaker:ping params host_list=192.168.0.1 name=uplink\nclone ps p\n"
        "location net a rule -inf: not_defined pingd"
    )
    assert "pingd is not set (p sets uplink instead)" in str(session.why("a"))


@pytest.mark.parametrize(
    ("setting", "expected"),
    [("multiplier 100", "can reach 192.168.0.1, but"), ("host_list 192.168.0.99", "cannot reach 192.168.0.99")],
)
def test_why_blames_network_only_if_ping_target_is_unreachable(setting: str, expected: str) -> None:
    session = Session("tutorial")
    session.run("node1", f"crm resource param ping set {setting}")
    session.settle()
    text = str(session.why("httpd"))
    assert expected in text
    assert ("the network has no host at 192.168.0.99" in text) == expected.startswith("cannot")


@pytest.mark.parametrize(
    ("setting", "logged"),
    [
        ("vip set nic eth9", "IPaddr2(vip): ERROR: Invalid interface name [eth9]"),
        ("httpd set configfile /etc/typo.conf", "apache(httpd): ERROR: Configuration file /etc/typo.conf not found"),
    ],
)
def test_why_quotes_error_that_agent_logged_before_its_exit_reason(setting: str, logged: str) -> None:
    session = Session("tutorial")
    session.run("node1", f"crm resource param {setting}")
    session.settle()
    assert logged in str(session.why("httpd"))


@pytest.mark.parametrize(("password", "is_reported"), [("typo", True), ("apc", False)])
def test_why_quotes_login_error_of_fence_device(password: str, is_reported: bool) -> None:
    session = Session("tutorial")
    parameters = f"ip=192.168.0.250 username=apc password={password} disable_timeout=false"
    session.run("node1", f"crm configure primitive switch stonith:fence_apc params {parameters}")
    session.settle()
    assert ("Unable to connect/login to fencing device" in str(session.why("switch"))) == is_reported

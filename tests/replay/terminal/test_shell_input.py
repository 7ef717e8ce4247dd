"""Tests for tab completion in the shell."""

import pytest

from hasim.replay.terminal.shell_input import LineCompletion, complete_line
from hasim.session import Session


@pytest.fixture(scope="module")
def session() -> Session:
    found = Session("tutorial")
    found.run("node1", "cd /etc/httpd")
    return found


@pytest.mark.parametrize(
    ("line", "whole"),
    [
        ("hostn", "hostname"),
        ("crm_mo", "crm_mon "),
        ("crm node onl", "crm node online "),
        ("crm -F node fen", "crm -F node fence "),
        ("crm node standby node", "crm node standby node"),
        ("crm resource move htt", "crm resource move httpd "),
        ("cat /etc/hostn", "cat /etc/hostname "),
        ("cat con", "cat conf"),
        ("ls conf/httpd.c", "ls conf/httpd.conf "),
        ("cd /etc/coro", "cd /etc/corosync/"),
        ("true && crm_reso", "true && crm_resource "),
        ("x=$(hostn", "x=$(hostname"),
        ("nosuchprogram", "nosuchprogram"),
        ("", ""),
    ],
)
def test_unambiguous_completion_is_inserted(session: Session, line: str, whole: str) -> None:
    found = complete_line(session.world, "node1", line, len(line))
    assert found.line == whole or found.line == whole + " "
    assert found.cursor == len(found.line)


def test_text_after_cursor_is_preserved(session: Session) -> None:
    assert complete_line(session.world, "node1", "crm_mo -1", 6) == LineCompletion("crm_mon -1", 8)


def test_ambiguous_completion_lists_candidates(session: Session) -> None:
    assert complete_line(session.world, "node1", "crm node standby node", 21).candidates == ("node1", "node2")


@pytest.mark.slow
def test_crm_completion_uses_legacy_names_in_1_1() -> None:
    old = Session("tutorial", dialect="1.1")
    assert complete_line(old.world, "node1", "crm resource unmo", 17).line == "crm resource unmove "


def test_powered_off_node_has_no_completions() -> None:
    session = Session("two-servers")
    session.fault("power-off", node="node1")
    assert complete_line(session.world, "node1", "hostn", 5) == LineCompletion("hostn", 5)

"""Tests of the web server that the apache agent starts."""

from hasim import Session


def test_server_survives_repeated_reloads() -> None:
    session = Session("tutorial")
    pid = int(session.run("node1", "pgrep -o httpd").stdout)
    session.run("node1", f"kill -HUP {pid}; sleep 2; kill -USR1 {pid}; sleep 2")
    assert session.run("node1", "pgrep -o httpd").stdout == f"{pid}\n"


def test_failed_start_logs_server_error_on_one_line() -> None:
    session = Session("tutorial")
    session.run("node1", "echo Broken > /etc/httpd/conf.d/a.conf; pkill -9 httpd")
    session.settle()
    expected = "ERROR: AH00526: Syntax error on line 1 of /etc/httpd/conf.d/a.conf: Invalid command 'Broken'"
    assert expected in session.run("node1", "journalctl -t 'apache(httpd)'").stdout

"""Tests for the simulated Apache server's configuration, processes, and status page."""

import pytest

from hasim import Session
from hasim.simulator.linux.process import find_pids
from hasim.simulator.stack import Simulation
from hasim.simulator.stack.status.http_client import request_page
from tests.support.machines import create_simulation, run_shell

STATUS = (
    "ExtendedStatus On\n\n<Location /server-status>\nSetHandler server-status\n\n"
    "Order Deny,Allow\nDeny from all\nAllow from 127.0.0.1\n</Location>\n"
)


def start_apache(*, status: bool = True) -> Simulation:
    """Return a simulation with Apache running on node1, with or without a status page."""
    sim = create_simulation()
    if status:
        sim.machines["node1"] = sim.machines["node1"].with_file("/etc/httpd/conf.d/server-status.conf", STATUS)
    run_shell(sim, "echo hello > /var/www/html/index.html; systemctl start httpd")
    return sim


def test_pid_file_contains_parent_pid() -> None:
    """/etc/httpd/run is a link to /run/httpd. The parent runs as root, and the workers run as apache."""
    sim = start_apache()
    pid = int(run_shell(sim, "cat /etc/httpd/run/httpd.pid").stdout)
    table = sim.machines["node1"].processes
    assert ("root", {"apache"}) == (table.by_pid[pid].user, {child.user for child in table.list_children(pid)})


def test_server_returns_document_or_error_status() -> None:
    """Request an existing document, a missing document, and a directory without an index."""
    sim = start_apache()
    form = "curl -s -o /dev/null -w '%{http_code} ' http://192.168.0.201"
    result = run_shell(sim, f"curl -s http://127.0.0.1/; {form}/none; rm -f /var/www/html/index.html; {form}/")
    assert "hello\n404 403 " == result.stdout


@pytest.mark.parametrize(("node", "address", "status"), [("node1", "127.0.0.1", 200), ("node2", "192.168.0.201", 403)])
def test_status_page_is_restricted_to_localhost(node: str, address: str, status: int) -> None:
    result = run_shell(start_apache(), f"curl -s -o /dev/null -w '%{{http_code}}' http://{address}/server-status", node)
    assert str(status) == result.stdout


@pytest.mark.parametrize(
    ("rules", "module", "code"),
    [
        (r"Order deny,allow\nDeny from all", "access_compat", "AH01797"),
        ("Require ip 10.0.0.1", "authz_core", "AH01630"),
        (r"Require ip 10.0.0.1\nOrder deny,allow\nDeny from all", "access_compat", "AH01797"),
    ],
)
def test_denied_request_is_logged(rules: str, module: str, code: str) -> None:
    """The modules and codes were observed with Apache 2.4."""
    sim = create_simulation()
    run_shell(sim, rf"printf '<Location />\n{rules}\n</Location>\n' > /etc/httpd/conf.d/a.conf; systemctl start httpd")
    run_shell(sim, "curl http://127.0.0.1/page")
    request_page(sim, "192.168.0.201")  # Measuring availability must not change the machine.
    (line,) = run_shell(sim, "grep denied /var/log/httpd/error_log").stdout.splitlines()
    assert f"[{module}:error] [client 127.0.0.1] {code}: " in line
    assert line.endswith("/var/www/html/page")


def test_status_page_is_404_without_handler() -> None:
    result = run_shell(
        start_apache(status=False), "curl -s -o /dev/null -w '%{http_code}' http://127.0.0.1/server-status"
    )
    assert "404" == result.stdout


def test_orphaned_workers_keep_port_bound() -> None:
    """Without systemd, the orphaned workers keep serving, so a second server cannot bind to the port."""
    sim = create_simulation()
    run_shell(sim, "httpd -k start; kill -9 $(cat /etc/httpd/run/httpd.pid)")
    assert find_pids(sim, "node1", "httpd")
    assert 0 == run_shell(sim, "curl -s http://127.0.0.1/").exit
    again = run_shell(sim, "httpd")
    assert 1 == again.exit
    assert "(98)Address already in use: AH00072: make_sock: could not bind to address 0.0.0.0:80" in again.stderr
    run_shell(sim, "pkill -f httpd")
    sim.wait(3000)
    assert [] == find_pids(sim, "node1", "httpd")
    assert 7 == run_shell(sim, "curl -s http://127.0.0.1/").exit


def test_systemd_kills_orphaned_workers() -> None:
    """With KillMode=mixed, systemd kills all remaining processes in the control group."""
    sim = start_apache()
    run_shell(sim, "kill -9 $(cat /etc/httpd/run/httpd.pid)")
    assert [] == find_pids(sim, "node1", "httpd")
    assert "failed" in run_shell(sim, "systemctl is-active httpd; systemctl status httpd").stdout


def test_killed_worker_is_respawned() -> None:
    sim = start_apache()
    before = len(find_pids(sim, "node1", "httpd"))
    run_shell(sim, "kill -9 $(pgrep -u apache httpd | head -1)")
    assert before - 1 == len(find_pids(sim, "node1", "httpd"))
    sim.wait(2000)
    assert before == len(find_pids(sim, "node1", "httpd"))


@pytest.mark.parametrize(
    ("line", "message"),
    [
        ("BrokenDirective on", "Invalid command 'BrokenDirective', perhaps misspelled"),
        ("<Location /x>", "<Location> was not closed."),
        ("</Location>", "</Location> without matching <Location> section"),
        ("Include conf.d/none.conf", "Could not open configuration file /etc/httpd/conf.d/none.conf"),
        ("Order Deny,Allow", "order not allowed here"),
        ("<Location /x>\nOrder Deny, Allow\n</Location>", "order takes one argument"),
        ("Listen eighty", "Port must be specified"),
    ],
)
def test_config_test_reports_syntax_errors(line: str, message: str) -> None:
    sim = create_simulation()
    run_shell(sim, f"cat >> /etc/httpd/conf/httpd.conf <<'EOF'\n{line}\nEOF")
    result = run_shell(sim, "httpd -t")
    assert 1 == result.exit
    assert message in result.stderr
    assert "AH00526: Syntax error on line " in result.stderr


def test_directive_is_invalid_without_its_module() -> None:
    """As in Apache 2.4, the Order directive requires mod_access_compat."""
    sim = create_simulation()
    run_shell(sim, "sed -i /access_compat/d /etc/httpd/conf.modules.d/00-base.conf")
    sim.machines["node1"] = sim.machines["node1"].with_file("/etc/httpd/conf.d/server-status.conf", STATUS)
    assert "Invalid command 'Order'" in run_shell(sim, "httpd -t").stderr


def test_reload_applies_new_configuration() -> None:
    """A graceful restart keeps the parent process."""
    sim = start_apache()
    pid = run_shell(sim, "cat /run/httpd/httpd.pid").stdout
    run_shell(sim, "mkdir /var/www/html/other; echo two > /var/www/html/other/index.html")
    run_shell(sim, "echo 'DocumentRoot /var/www/html/other' >> /etc/httpd/conf/httpd.conf; systemctl reload httpd")
    sim.wait(2000)
    assert ("two\n", pid) == (
        run_shell(sim, "curl -s http://127.0.0.1/").stdout,
        run_shell(sim, "cat /run/httpd/httpd.pid").stdout,
    )


def test_pgrep_reads_pid_file_and_proc_shows_only_whether_a_process_exists() -> None:
    session, pid_file = Session("tutorial"), "/etc/httpd/run/httpd.pid"
    pid = session.run("node1", f"cat {pid_file}").stdout.strip()
    assert session.run("node1", f"pgrep -F {pid_file}").stdout.split() == [pid]
    assert "pidfile not valid" in session.run("node2", f"pgrep -F {pid_file}").stderr
    for test in ("[ -d /proc/{} ]", "[[ -e /proc/{}/ ]]"):
        assert [session.run("node1", test.format(number)).exit for number in (pid, 99999)] == [0, 1]
    for line in (f"[[ -e /proc/{pid}/stat ]]", f"cat /proc/{pid}/cmdline", f"ls /proc/{pid}"):
        result = session.run("node1", line)
        assert (result.exit, "use kill -0" in result.stderr) == (3, True), line


@pytest.mark.parametrize(
    ("entry", "warning"),
    [("192.168.0.201 node1", "using 192.168.0.201."), ("192.168.0.201 node1.example.com node1", "")],
)
def test_missing_server_name_is_reported_unless_host_has_a_domain(entry: str, warning: str) -> None:
    """The expected messages are those of Apache 2.4."""
    sim = create_simulation()
    errors = run_shell(sim, f"echo {entry} > /etc/hosts; httpd -t").stderr
    assert warning in errors if warning else errors == "Syntax OK\n"

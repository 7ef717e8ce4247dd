"""Tests that the Apache agent looks up the PID file again after a configuration file changes."""

import pytest

from hasim import Session
from hasim.simulator.stack.agents.apache import find_pid_file

CONFIG = "/etc/httpd/conf/httpd.conf"


@pytest.mark.parametrize("included", ["/etc/httpd/conf.d/pid.conf", "/run/pid.conf", "/var/log/pid.conf"])
def test_changed_include_is_reread_from_any_directory(included: str) -> None:
    machine = Session("tutorial").world.machines["node1"]
    config = machine.files.read(CONFIG)
    machine = machine.with_file(CONFIG, f"{config}\nInclude {included}\n").with_file(included, "PidFile /one.pid\n")
    assert find_pid_file(machine, CONFIG) == "/one.pid"
    assert find_pid_file(machine.with_file("/run/other", "x"), CONFIG) == "/one.pid"
    assert find_pid_file(machine.with_file(included, "PidFile /other.pid\n"), CONFIG) == "/other.pid"

"""Tests for systemd unit files, dependencies, restarts, and booting."""

from dataclasses import replace

import pytest

from hasim.simulator.linux.machine import PowerState
from hasim.simulator.linux.power import BOOT_MS, power_off, power_on
from hasim.simulator.linux.process import find_pids, kill, spawn
from hasim.simulator.linux.services import systemd
from hasim.simulator.linux.services.unitfile import parse_time_span
from hasim.simulator.stack import Simulation
from tests.support.machines import create_simulation, run_shell


def write_unit(sim: Simulation, name: str, service: str, head: str = "") -> None:
    """Write a service unit and create a long-running program for it."""
    text = (
        f"[Unit]\nDescription=The {name} service\n{head}\n[Service]\n{service}\n[Install]\nWantedBy=multi-user.target\n"
    )
    machine = sim.machines["node1"].with_file(f"/etc/systemd/system/{name}.service", text)
    entry = replace(machine.files.get_entry("/usr/sbin/sshd"))
    sim.machines["node1"] = replace(machine, files=machine.files.put(f"/usr/sbin/{name}", entry))


def get_states(sim: Simulation, *names: str) -> list[str]:
    """Return the ActiveState of each unit."""
    return [systemd.get_state(sim.machines["node1"], f"{name}.service").active for name in names]


@pytest.mark.parametrize(
    ("text", "milliseconds"),
    [
        ("70", 70_000),
        ("100ms", 100),
        ("30min", 1_800_000),
        ("1min 30s", 90_000),
        ("infinity", None),
        ("0", 0),
        ("2days", 172_800_000),
    ],
)
def test_parse_time_span_returns_milliseconds(text: str, milliseconds: int | None) -> None:
    """As in systemd.time(7), the default unit is seconds."""
    assert milliseconds == parse_time_span(text)


def test_requires_propagates_start_and_stop() -> None:
    """With After=, the required unit starts first."""
    sim = create_simulation()
    write_unit(sim, "low", "ExecStart=/usr/sbin/low")
    write_unit(sim, "high", "ExecStart=/usr/sbin/high", "Requires=low.service\nAfter=low.service")
    run_shell(sim, "systemctl start high")
    low, high = (find_pids(sim, "node1", name)[0] for name in ("low", "high"))
    assert low < high
    run_shell(sim, "systemctl stop low")
    assert ["inactive", "inactive"] == get_states(sim, "low", "high")


def test_crash_propagates_through_binds_to_but_not_requires() -> None:
    """Requires= propagates only explicit stops."""
    sim = create_simulation()
    write_unit(sim, "low", "ExecStart=/usr/sbin/low")
    write_unit(sim, "loose", "ExecStart=/usr/sbin/loose", "Requires=low.service\nAfter=low.service")
    write_unit(sim, "bound", "ExecStart=/usr/sbin/bound", "BindsTo=low.service\nAfter=low.service")
    run_shell(sim, "systemctl start loose bound; pkill -9 -x low")
    assert ["failed", "active", "inactive"] == get_states(sim, "low", "loose", "bound")


def test_starting_active_unit_restarts_failed_dependency() -> None:
    sim = create_simulation()
    write_unit(sim, "low", "ExecStart=/usr/sbin/low")
    write_unit(sim, "high", "ExecStart=/usr/sbin/high", "Requires=low.service\nAfter=low.service")
    run_shell(sim, "systemctl start high; pkill -9 -x low; systemctl start high")
    assert ["active", "active"] == get_states(sim, "low", "high")


def test_restart_on_failure_waits_for_restart_sec() -> None:
    """Dependent units are restarted too, and a clean stop does not trigger a restart."""
    sim = create_simulation()
    write_unit(sim, "low", "ExecStart=/usr/sbin/low\nRestart=on-failure\nRestartSec=70")
    write_unit(sim, "high", "ExecStart=/usr/sbin/high", "Requires=low.service\nAfter=low.service")
    run_shell(sim, "systemctl start high")
    first = find_pids(sim, "node1", "high")
    kill(sim, "node1", find_pids(sim, "node1", "low")[0], 9)
    assert "auto-restart" == systemd.get_state(sim.machines["node1"], "low.service").sub
    assert not systemd.is_busy(sim, "node1")
    sim.wait(69_900)
    assert [] == find_pids(sim, "node1", "low")
    sim.wait(200)
    assert ["active", "active"] == get_states(sim, "low", "high")
    assert first != find_pids(sim, "node1", "high")
    run_shell(sim, "systemctl stop low")
    sim.wait(200_000)
    assert ["inactive"] == get_states(sim, "low")


def test_restart_sec_zero_restarts_immediately() -> None:
    """An explicit zero overrides the default of 100 ms."""
    sim = create_simulation()
    write_unit(sim, "low", "ExecStart=/usr/sbin/low\nRestart=always\nRestartSec=0")
    run_shell(sim, "systemctl start low")
    first = find_pids(sim, "node1", "low")
    kill(sim, "node1", first[0], 9)
    sim.wait(0)
    assert find_pids(sim, "node1", "low") not in ([], first)


@pytest.mark.parametrize(
    ("settings", "left"),
    [
        ("", []),
        ("SendSIGKILL=no", ["low", "child"]),
        ("KillMode=process", ["child"]),
        ("KillMode=mixed", []),
        ("KillMode=mixed\nSendSIGKILL=no", ["low", "child"]),
        ("KillMode=none", ["low", "child"]),
    ],
)
def test_kill_mode_determines_survivors_of_stop_timeout(
    settings: str, left: list[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    """The main process and its child both ignore SIGTERM. See systemd.kill(5)."""
    monkeypatch.setattr("hasim.simulator.linux.process.SIGNAL_HANDLING_PROGRAMS", {"low", "child"})
    sim = create_simulation()
    write_unit(sim, "low", f"ExecStart=/usr/sbin/low\nTimeoutSec=5\n{settings}")
    run_shell(sim, "systemctl start low")
    main = find_pids(sim, "node1", "low")[0]
    spawn(sim, "node1", "child", parent=main)
    run_shell(sim, "systemctl stop low")
    assert left == [name for name in ("low", "child") if find_pids(sim, "node1", name)]
    assert ["inactive" if settings == "KillMode=none" else "failed"] == get_states(sim, "low")


def test_exec_hooks_run_on_start_and_stop() -> None:
    """ExecStopPost also runs after a failure, and ExecStop runs when a oneshot unit is stopped."""
    sim = create_simulation()
    log = "\n".join(
        f"{key}=/bin/sh -c 'echo {key} >> /tmp/log'" for key in ("ExecStartPost", "ExecStop", "ExecStopPost")
    )
    write_unit(sim, "low", f"ExecStart=/usr/sbin/low\n{log}")
    write_unit(sim, "once", f"Type=oneshot\nRemainAfterExit=yes\nExecStart=/bin/true\n{log}")
    assert "ExecStartPost\nExecStopPost\n" == run_shell(sim, "systemctl start low; pkill -9 low; cat /tmp/log").stdout
    text = run_shell(sim, "rm /tmp/log; systemctl start once; systemctl stop once; cat /tmp/log").stdout
    assert "ExecStartPost\nExecStop\nExecStopPost\n" == text


@pytest.mark.parametrize(
    ("settings", "verb", "seconds", "state"),
    [
        ("ExecStartPre=/bin/sleep 30", "start", 30, "active"),
        ("ExecStartPre=/bin/sleep 30\nTimeoutStartSec=10", "start", 10, "failed"),
        ("ExecStartPost=/bin/sleep 200", "start", 90, "failed"),
        ("ExecStop=/bin/sh -c 'kill $MAINPID; sleep 30'", "stop", 30, "inactive"),
        ("ExecStop=/bin/sleep 8\nExecStop=/bin/sleep 8\nTimeoutStopSec=10", "stop", 16, "inactive"),
        ("ExecStop=/bin/sleep 30\nTimeoutStopSec=10", "stop", 10, "failed"),
    ],
)
def test_each_slow_command_ends_at_the_unit_timeout(settings: str, verb: str, seconds: int, state: str) -> None:
    sim = create_simulation()
    write_unit(sim, "low", f"ExecStart=/usr/sbin/low\n{settings}")
    if verb == "stop":
        run_shell(sim, "systemctl start low")
    began = sim.time
    run_shell(sim, f"systemctl {verb} low")
    assert round((sim.time - began) / 1000) == seconds
    assert get_states(sim, "low") == [state]
    assert bool(find_pids(sim, "node1", "low")) == (state == "active")


def test_power_loss_ends_a_slow_command() -> None:
    sim = create_simulation()
    write_unit(sim, "low", "ExecStart=/usr/sbin/low\nExecStartPre=/bin/sh -c 'sleep 30; touch /root/late'")
    systemd.start(sim, "node1", "low.service")
    assert get_states(sim, "low") == ["activating"]
    power_off(sim, "node1")
    sim.wait(60_000)
    assert not sim.machines["node1"].files.exists("/root/late")


def test_failing_unit_hits_start_limit() -> None:
    """The default limit is five starts in ten seconds."""
    sim = create_simulation()
    write_unit(sim, "broken", "ExecStart=/usr/sbin/nothing_here\nRestart=always")
    run_shell(sim, "systemctl start broken")
    sim.wait(30_000)
    state = systemd.get_state(sim.machines["node1"], "broken.service")
    assert ("failed", "start-limit-hit") == (state.active, state.result)


@pytest.mark.parametrize(("settings", "starts"), [("Burst=2", 2), ("Burst=7\nStartLimitIntervalSec=1min", 7)])
def test_start_limit_is_configurable(settings: str, starts: int) -> None:
    sim = create_simulation()
    write_unit(sim, "broken", "ExecStart=/usr/sbin/nothing_here\nRestart=always", f"StartLimit{settings}")
    run_shell(sim, "systemctl start broken")
    sim.wait(30_000)
    assert f"{starts}\n" == run_shell(sim, "journalctl -u broken | grep -c Starting").stdout


def test_unit_edit_takes_effect_after_daemon_reload() -> None:
    sim = create_simulation()
    write_unit(sim, "svc", "ExecStart=/usr/sbin/svc")
    run_shell(
        sim, "systemctl start svc; sed -i 's/^Description=.*/Description=Edited/' /etc/systemd/system/svc.service"
    )
    assert "changed on disk" in run_shell(sim, "systemctl restart svc").stderr
    assert "The svc service" in run_shell(sim, "systemctl status svc").stdout
    run_shell(sim, "systemctl daemon-reload")
    assert "Edited" in run_shell(sim, "systemctl status svc").stdout


def test_etc_unit_overrides_vendor_unit_and_loads_drop_ins() -> None:
    sim = create_simulation()
    run_shell(
        sim,
        "cp -p /usr/lib/systemd/system/httpd.service /etc/systemd/system/; mkdir /etc/systemd/system/httpd.service.d",
    )
    run_shell(sim, "echo '[Service]' > /etc/systemd/system/httpd.service.d/x.conf; systemctl daemon-reload")
    loaded = systemd.get_unit_file(sim.machines["node1"], "httpd.service")
    assert loaded is not None
    assert ("/etc/systemd/system/httpd.service", 1) == (loaded.path, len(loaded.drop_ins))


def test_enable_prints_symlinks_unless_quiet() -> None:
    sim = create_simulation()
    write_unit(sim, "my_svc", "ExecStart=/usr/sbin/my_svc")
    assert "symlink" in run_shell(sim, "systemctl enable my_svc").stderr
    assert not run_shell(sim, "systemctl disable -q my_svc; systemctl enable --quiet my_svc").stderr
    assert "enabled\n" == run_shell(sim, "systemctl is-enabled my_svc").stdout


def test_only_enabled_units_start_at_boot() -> None:
    """Booting also unloads kernel modules and clears /run, except for the directories of packages."""
    sim = create_simulation()
    write_unit(sim, "yes_svc", "ExecStart=/usr/sbin/yes_svc")
    write_unit(sim, "no_svc", "ExecStart=/usr/sbin/no_svc")
    run_shell(sim, "systemctl start yes_svc no_svc; systemctl enable yes_svc; touch /run/left; modprobe softdog")
    power_off(sim, "node1")
    assert PowerState.OFF is sim.machines["node1"].power
    power_on(sim, "node1")
    sim.wait(BOOT_MS - 1)
    assert 255 == run_shell(sim, "true").exit
    sim.wait(2000)
    assert ["active", "inactive", "active"] == get_states(sim, "yes_svc", "no_svc", "sshd")
    machine = sim.machines["node1"]
    assert (False, True, frozenset()) == (
        machine.files.exists("/run/left"),
        machine.files.is_dir("/run/httpd"),
        machine.modules,
    )


def test_reboot_restarts_enabled_units() -> None:
    sim = create_simulation()
    result = run_shell(sim, "reboot")
    sim.wait(60_000)
    assert "reboot" in result.stderr or result.exit in (0, 255)
    assert sim.machines["node1"].on
    assert ["active"] == get_states(sim, "sshd")


@pytest.mark.parametrize(
    ("dialect", "line", "stderr", "status"),
    [
        ("1.1", "systemctl start pacemaker", "Failed to start pacemaker.service: Unit not found.\n", 5),
        (
            "2.1",
            "systemctl start pacemaker",
            "Failed to start pacemaker.service: Unit pacemaker.service not found.\n",
            5,
        ),
        ("1.1", "systemctl status pacemaker", "Unit pacemaker.service could not be found.\n", 4),
        ("1.1", "systemctl enable pacemaker", "Failed to execute operation: No such file or directory\n", 1),
        ("1.1", "systemctl frobnicate x", "Unknown operation 'frobnicate'.\n", 1),
    ],
)
def test_unknown_unit_or_verb_prints_error(dialect: str, line: str, stderr: str, status: int) -> None:
    """The pacemaker unit does not exist until its package is installed."""
    result = run_shell(create_simulation(dialect), line)
    assert (stderr, status) == (result.stderr, result.exit)


def test_is_active_and_is_enabled_report_state() -> None:
    sim = create_simulation()
    result = run_shell(
        sim,
        "systemctl is-active sshd; echo $?; systemctl is-active httpd; echo $?; systemctl is-enabled httpd; echo $?",
    )
    assert "active\n0\ninactive\n3\ndisabled\n1\n" == result.stdout


def test_failed_httpd_start_is_reported() -> None:
    """The start job fails, and the journal contains Apache's error message."""
    sim = create_simulation()
    run_shell(sim, "echo Nonsense on >> /etc/httpd/conf/httpd.conf")
    result = run_shell(sim, "systemctl start httpd")
    assert 1 == result.exit
    assert "Job for httpd.service failed because the control process exited with error code." in result.stderr
    assert "Invalid command 'Nonsense'" in run_shell(sim, "systemctl status httpd; journalctl -u httpd").stdout


def test_immediate_exit_is_logged_once() -> None:
    """The unit also records the exit status of the process."""
    sim = create_simulation()
    run_shell(sim, "echo Nonsense on >> /etc/httpd/conf/httpd.conf")
    unit_text = "[Service]\nType=notify\nRestart=on-failure\nRestartSec=70\nExecStart=/usr/sbin/httpd -DFOREGROUND\n"
    sim.machines["node1"] = sim.machines["node1"].with_file("/etc/systemd/system/web.service", unit_text)
    assert 1 == run_shell(sim, "systemctl start web").exit
    text = run_shell(sim, "journalctl -u web | grep -c 'Main process exited'").stdout
    assert ("1\n", "auto-restart", 1) == (
        text,
        systemd.get_state(sim.machines["node1"], "web.service").sub,
        systemd.get_state(sim.machines["node1"], "web.service").status,
    )

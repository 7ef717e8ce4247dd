"""The ``systemctl`` command and its shortcuts ``reboot``, ``poweroff``, ``halt`` and ``shutdown``."""

from collections.abc import Callable
from functools import partial

from hasim.core.cib import Unsupported, is_number
from hasim.simulator.linux import power
from hasim.simulator.linux.filesystem import FileType
from hasim.simulator.linux.network import firewall
from hasim.simulator.linux.network.interface_limits import reject_changed_settings
from hasim.simulator.linux.packages.spellings import is_skipped_unit, reject_skipped_package
from hasim.simulator.linux.power import power_off, power_reset, shut_down
from hasim.simulator.linux.process import TERM, kill
from hasim.simulator.linux.program_notes import Refusal, SentSignal
from hasim.simulator.linux.programs.machine_context import MachineContext
from hasim.simulator.linux.programs.program_base import CommandUsageError, ParsedOptions, command, getopt
from hasim.simulator.linux.programs.system.unit_status import print_status
from hasim.simulator.linux.services import systemd, unitfile
from hasim.simulator.linux.services.servers.config import ServerConfig
from hasim.simulator.linux.services.servers.lifecycle import describe_placeholder
from hasim.simulator.linux.services.unit_state_machine import reload_service
from hasim.simulator.linux.shell.globbing import is_match

_NO_PERMISSION = 4
"""The exit status for a request that the unit file forbids."""
_BOTH_REFUSALS = ("RefuseManualStart", "RefuseManualStop")
_ALIASES = {"ssh.service": "sshd.service", "chrony.service": "chronyd.service", "cron.service": "crond.service"}
_UNRELATED_UNITS = """
    apparmor auditd cockpit ip6tables iptables irqbalance kdump multipathd network networking nftables ntp ntpd ntpdate
    ntpsec postfix rsyslog systemd-networkd systemd-resolved systemd-timesyncd tuned ufw unattended-upgrades
"""
"""Common units that have no effect on the simulation. Commands on them succeed even without a unit file."""
_AUXILIARY_UNITS = {
    "apache2": "apache-htcacheclean",
    "corosync": "corosync-notifyd",
    "httpd": "htcacheclean",
    "iscsid": "iscsiuio",
    "nfs-server": "nfs-blkmap nfs-client nfs-idmapd nfs-mountd nfsdcld rpc-gssd rpc-statd-notify",
    "pacemaker": "crm_mon",
    "pcsd": "pcsd-ruby",
}
"""Additional units in a service's real package. Once it is installed, commands on them succeed without effect."""
_NETWORK_UNITS = {"network.service", "networking.service", "systemd-networkd.service"}
_STARTING_VERBS = ("start", "restart", "reload", "reload-or-restart")
_NO_EFFECT_VERBS = ("set-default", "daemon-reexec")
_UNSUPPORTED_VERBS = """
    add-requires add-wants bind cancel clean condrestart default emergency exit force-reload freeze get-default help
    hibernate import-environment is-system-running isolate kexec link list-automounts list-dependencies list-jobs
    list-machines list-paths list-sockets list-timers log-level preset preset-all reenable rescue revert
    set-environment set-property show-environment suspend switch-root thaw try-reload-or-restart unset-environment
"""
_LONG = (
    "now",
    "quiet",
    "all",
    "type=",
    "state=",
    "property=",
    "no-block",
    "signal=",
    "force",
    "value",
    "lines=",
    "failed",
)


@command("systemctl")
def systemctl(context: MachineContext, arguments: list[str]) -> int:
    """Query or control systemd units (``systemctl [VERB [UNIT...]]``)."""
    parsed = getopt(
        "systemctl",
        arguments,
        "qat:p:n:fs:",
        _LONG,
        ignored="l full no-pager",
        refused="no-legend plain H= M= o= output= user",
    )
    verb, *names = parsed.operands or ["list-units"]
    if verb in _NO_EFFECT_VERBS:
        return context.report_no_effect(f"systemctl {verb}")
    if verb in _UNSUPPORTED_VERBS.split():
        raise Unsupported(f"systemctl {verb}")
    if verb not in _VERBS:
        if context.dialect.has_systemd_219:
            raise CommandUsageError(f"Unknown operation '{verb}'.")
        raise CommandUsageError(f"Unknown command verb {verb}.")
    if verb in ("status", "show", "is-failed") and not names:
        raise Unsupported(f"systemctl {verb} without a unit (name a unit, or use systemctl list-units)")
    if verb not in _WITHOUT_UNITS and not names:
        raise CommandUsageError("Too few arguments.")
    units = _select_units(context, verb, names)
    status = _VERBS[verb](context, parsed, verb, units) if units or not names else 0
    if verb in _STARTING_VERBS or (verb == "enable" and "now" in parsed):
        for process in context.machine.processes.by_pid.values():
            if process.unit in units and isinstance(config := process.data.get("server"), ServerConfig):
                context.err(config.notice)
    return status


def _select_units(context: MachineContext, verb: str, names: list[str]) -> list[str]:
    """Return the simulated units among the names. Any other is reported as having no effect, or refused."""
    units = [_resolve_alias(context, unitfile.normalize_unit_name(name)) for name in names]
    unrelated = [name for name in units if _is_unrelated(context, name)]
    if verb == "stop" and _NETWORK_UNITS & set(unrelated):
        raise Unsupported("stopping the network service (use ifdown)")
    if verb in _STARTING_VERBS and {*_NETWORK_UNITS, "NetworkManager.service"} & set(units):
        reject_changed_settings(context.machine)
    if verb in ("stop", "disable") and "ufw.service" in unrelated and "ufw" in context.machine.chains:
        raise Unsupported(f"systemctl {verb} ufw (use ufw disable)")
    if unrelated:
        context.report_no_effect(f"systemctl {verb} {' '.join(unrelated)}")
    units = [name for name in units if name not in unrelated]
    for name in units:
        if is_skipped_unit(context.machine, context.dialect, name):
            reject_skipped_package(context.machine, name)
    return units


def _resolve_alias(context: MachineContext, name: str) -> str:
    """Resolve a symbolic link or a distribution's alias to a unit name."""
    unit = unitfile.read_unit(context.tree, name)
    if unit is None:
        return name if context.machine.os.family == "rhel" else _ALIASES.get(name, name)
    target = unit.path.rpartition("/")[2]
    return target if target != name and unitfile.read_unit(context.tree, target) else name


def _is_unrelated(context: MachineContext, name: str) -> bool:
    stem = name.rpartition(".")[0]
    services = (service for service, others in _AUXILIARY_UNITS.items() if stem in others.split())
    is_auxiliary = any(unitfile.read_unit(context.tree, f"{service}.service") for service in services)
    return (is_auxiliary or stem in _UNRELATED_UNITS.split()) and unitfile.read_unit(context.tree, name) is None


# -- jobs ----------------------------------------------------------------------------------------------------------


def _change(context: MachineContext, parsed: ParsedOptions, verb: str, names: list[str]) -> int:
    """Run start, stop, restart or try-restart: queue jobs for all units, then wait for them."""
    status, waited = 0, []
    for name in names:
        if verb == "try-restart" and not context.run_once(partial(context.machine.is_active, name)):
            continue
        if _refuses_manual_request(context, verb, name):
            status = _NO_PERMISSION
            context.err(_format_refusal(verb, name))
            continue
        if systemd.has_changed_on_disk(context.machine, name):
            context.err(_format_reload_hint(context, name))
        if name == "firewalld.service" and verb != "stop":
            is_kept = verb == "start" and context.machine.is_active(name)
            settings = context.machine.zones if is_kept else firewall.read_permanent_settings(context.tree)
            context.err(firewall.enforce_rules(context.sim, context.node, settings))
        try:
            context.run_once(partial(_ACTIONS[verb], context.sim, context.node, name))
            waited.append(name)
        except systemd.UnknownUnitError:
            status = 5
            context.notes.refuse(Refusal.UNKNOWN_UNIT, name)
            context.err(f"Failed to {verb} {name}: {_format_missing_unit(context, name, verb)}\n")
        except systemd.MaskedUnitError:
            status = 1
            context.err(
                f"Failed to {verb} {name}: Unit {'' if context.dialect.has_systemd_219 else name + ' '}is masked.\n"
            )
    if "no-block" not in parsed:
        context.wait_for_jobs(waited)
        context.check_power()
    if verb != "stop":
        status = max([status, *(_report(context, name) for name in waited)])
        for name in waited:
            context.err(describe_placeholder(context.machine, name))
    return status


_ACTIONS = {"start": systemd.start, "stop": systemd.stop, "restart": systemd.restart, "try-restart": systemd.restart}


def _refuses_manual_request(context: MachineContext, verb: str, name: str) -> bool:
    """Return whether the unit refuses manual start or stop, as sbd does."""
    unit = systemd.get_unit_file(context.machine, name)
    refusals: dict[str, tuple[str, ...]] = {"start": ("RefuseManualStart",), "stop": ("RefuseManualStop",)}
    keys = refusals.get(verb, _BOTH_REFUSALS)
    return unit is not None and any(unit.get("Unit", key).lower() in ("true", "yes", "on", "1") for key in keys)


def _format_refusal(verb: str, name: str) -> str:
    """Format systemctl's error for a unit that refuses manual start or stop."""
    reason = "may be requested by dependency only (it is configured to refuse manual start/stop)"
    return (
        f"Failed to {verb} {name}: Operation refused, unit {name} {reason}.\n"
        f"See system logs and 'systemctl status {name}' for details.\n"
    )


def _format_missing_unit(context: MachineContext, name: str, verb: str) -> str:
    if verb == "stop":
        return f"Unit {name} not loaded."
    return "Unit not found." if context.dialect.has_systemd_219 else f"Unit {name} not found."


def _format_reload_hint(context: MachineContext, name: str) -> str:
    """Format the warning that a unit file has changed since the last daemon-reload."""
    message = f"{name} changed on disk."
    if not context.dialect.has_systemd_219:
        message = f"The unit file, source configuration file or drop-ins of {message}"
    return f"Warning: {message} Run 'systemctl daemon-reload' to reload units.\n"


def _report(context: MachineContext, name: str) -> int:
    """Print an error if a unit's last job did not succeed, and return the exit status."""
    outcome = systemd.get_state(context.machine, name).outcome
    if outcome == "done":
        return 0
    context.notes.refuse(Refusal.JOB_FAILED, name)
    old = context.dialect.has_systemd_219
    journal = "-xe" if old else f"-xeu {name}"
    if outcome == "dependency":
        context.err(f"A dependency job for {name} failed. See 'journalctl -xe' for details.\n")
        return 1
    state = systemd.get_state(context.machine, name)
    reason = "the control process exited with error code"
    if outcome == "timeout":
        reason = "a timeout was exceeded"
    elif state.result == "signal":
        reason = "a fatal signal was delivered to the control process"
    elif state.result == "start-limit-hit":
        reason = "start of the service was attempted too often"
    context.err(
        f'Job for {name} failed because {reason}.{" " if old else chr(10)}See "systemctl status {name}" and'
        f' "journalctl {journal}" for details.\n'
    )
    return 1


def _reload_service(context: MachineContext, parsed: ParsedOptions, verb: str, names: list[str]) -> int:
    """Run reload or reload-or-restart, with the unit's ExecReload."""
    for name in names:
        unit = systemd.get_unit_file(context.machine, name)
        if unit is None:
            raise CommandUsageError(f"Failed to reload {name}: {_format_missing_unit(context, name, 'reload')}", 5)
        commands = unit.get_commands("ExecReload")
        if verb == "reload-or-restart" and (not commands or not context.machine.is_active(name)):
            return _change(context, parsed, "restart", [name])
        if not commands:
            raise CommandUsageError(f"Failed to reload {name}: Job type reload is not applicable for unit {name}.")
        if not context.machine.is_active(name):
            raise CommandUsageError(f"{name} is not active, cannot reload.")
        if reload_service(context.sim, context.node, unit):
            return context.fail(
                f'Job for {name} failed.\nSee "systemctl status {name}" and "journalctl -xeu {name}" for details.'
            )
    return 0


def _kill(context: MachineContext, parsed: ParsedOptions, verb: str, names: list[str]) -> int:
    from hasim.simulator.linux.programs.system.processes import parse_signal

    signal = parse_signal(parsed.get_either("s", "signal") or "TERM")
    signal = TERM if signal is None else signal
    for name in names:
        for process in [p for p in context.machine.processes.by_pid.values() if p.unit == name]:
            if context.machine.find_process(process.pid):
                context.notes.signals.append(SentSignal(signal, process.name, process.pid))
                kill(context.sim, context.node, process.pid, signal)
                context.check_power()
    return 0


def _reset_failed(context: MachineContext, parsed: ParsedOptions, verb: str, names: list[str]) -> int:
    systemd.reset_failed(context.sim, context.node, names)
    return 0


def _daemon_reload(context: MachineContext, parsed: ParsedOptions, verb: str, names: list[str]) -> int:
    systemd.reload(context.sim, context.node)
    return 0


# -- unit files ----------------------------------------------------------------------------------------------------


def _enable(context: MachineContext, parsed: ParsedOptions, verb: str, names: list[str]) -> int:
    _report_init_scripts(context, parsed, verb, names)
    for name in names:
        unit = unitfile.read_unit(context.tree, name)
        if unit is None:
            raise CommandUsageError(_format_missing_unit_file(context, verb, name))
        _make_links(context, parsed, unit)
    systemd.reload(context.sim, context.node)
    return _change(context, parsed, "start", names) if "now" in parsed else 0


def _report_init_scripts(context: MachineContext, parsed: ParsedOptions, verb: str, names: list[str]) -> None:
    """Print Debian's notice for each service that also has an init script."""
    if context.machine.os.family != "debian":
        return
    helper = "/lib/systemd/systemd-sysv-install"
    for name in names:
        script = name.removesuffix(".service")
        if context.tree.is_file(f"/etc/init.d/{script}") and unitfile.read_unit(context.tree, name):
            notice = f"Synchronizing state of {name} with SysV service script with {helper}."
            _report_link(context, parsed, f"{notice}\nExecuting: {helper} {verb} {script}\n")


def _format_missing_unit_file(context: MachineContext, verb: str, name: str) -> str:
    if context.dialect.has_systemd_219:
        return "Failed to execute operation: No such file or directory"
    return f"Failed to {verb} unit: Unit file {name} does not exist."


def _make_links(context: MachineContext, parsed: ParsedOptions, unit: unitfile.UnitFile) -> None:
    for link in unitfile.list_enablement_links(unit):
        if context.tree.find(link, follow=False) is None:
            folder = link.rpartition("/")[0]
            tree = context.tree if context.tree.is_dir(folder) else context.tree.mkdir(folder, parents=True)
            context.disk.change(tree.link(link, unit.path, now=context.now))
            old = context.dialect.has_systemd_219
            _report_link(
                context, parsed, f"Created symlink {'from ' if old else ''}{link} {'to' if old else '→'} {unit.path}.\n"
            )
        owner = link.split("/")[-2].rpartition(".")[0]
        is_missing = owner.endswith(".service") and unitfile.read_unit(context.tree, owner) is None
        if is_missing and not context.dialect.has_systemd_219:
            notice = f"Unit {unit.path} is added as a dependency to a non-existent unit {owner}.\n"
            _report_link(context, parsed, notice)


def _disable(context: MachineContext, parsed: ParsedOptions, verb: str, names: list[str]) -> int:
    _report_init_scripts(context, parsed, verb, names)
    for name in names:
        unit = unitfile.read_unit(context.tree, name)
        if unit is None:
            raise CommandUsageError(_format_missing_unit_file(context, verb, name))
        for link in unitfile.list_enablement_links(unit):
            _remove_link(context, parsed, link)
    systemd.reload(context.sim, context.node)
    return _change(context, parsed, "stop", names) if "now" in parsed else 0


def _remove_link(context: MachineContext, parsed: ParsedOptions, link: str) -> None:
    if context.tree.find(link, follow=False) is not None:
        context.disk.change(context.tree.remove(link))
        old = context.dialect.has_systemd_219
        _report_link(context, parsed, f"Removed symlink {link}.\n" if old else f'Removed "{link}".\n')


def _report_link(context: MachineContext, parsed: ParsedOptions, text: str) -> None:
    """Print which symlink was created or removed, unless ``--quiet`` is set."""
    if not parsed.has("q", "quiet"):
        context.err(text)


def _mask(context: MachineContext, parsed: ParsedOptions, verb: str, names: list[str]) -> int:
    for name in names:
        path = f"{unitfile.LOCAL}/{name}"
        entry = context.tree.find(path, follow=False)
        if verb == "unmask":
            if entry is not None and entry.kind is FileType.LINK and entry.target == "/dev/null":
                _remove_link(context, parsed, path)
        elif entry is not None and entry.kind is FileType.FILE:
            raise CommandUsageError(f"Failed to mask unit: File {path} already exists.")
        elif entry is None:
            context.disk.change(context.tree.link(path, "/dev/null", now=context.now))
            old = context.dialect.has_systemd_219
            _report_link(
                context, parsed, f"Created symlink {'from ' if old else ''}{path} {'to' if old else '→'} /dev/null.\n"
            )
    systemd.reload(context.sim, context.node)
    return _change(context, parsed, "stop", names) if verb == "mask" and "now" in parsed else 0


def _edit(context: MachineContext, parsed: ParsedOptions, verb: str, names: list[str]) -> int:
    """Edit each unit's override.conf or, with ``--full``, a local copy of its unit file."""
    for name in names:
        unit = unitfile.read_unit(context.tree, name)
        if unit is None:
            raise CommandUsageError(f"No files found for {name}.")
        path = f"{unitfile.LOCAL}/{name}" + ("" if "full" in parsed else ".d/override.conf")
        if not context.tree.exists(path) and context.terminal:
            text = context.tree.read(unit.path) if "full" in parsed else ""
            context.disk.change(context.machine.with_file(path, text, now=context.now).files)
        if status := context.execute(["vi", path], ""):
            return status
    return _daemon_reload(context, parsed, verb, names)


# Queries


def _status(context: MachineContext, parsed: ParsedOptions, verb: str, names: list[str]) -> int:
    recent = parsed.get_either("n", "lines") or "10"
    return max([print_status(context, name, int(recent) if is_number(recent) else 10) for name in names] or [0])


def _is_active(context: MachineContext, parsed: ParsedOptions, verb: str, names: list[str]) -> int:
    expected = "failed" if verb == "is-failed" else "active"
    states = [systemd.get_state(context.machine, name).active for name in names]
    if not parsed.has("q", "quiet"):
        for name, state in zip(names, states, strict=True):
            exists = systemd.get_unit_file(context.machine, name) is not None or not context.dialect.has_systemd_219
            context.out(f"{state if exists else 'unknown'}\n")
    hit = any(state == expected for state in states)
    if hit:
        return 0
    return 1 if verb == "is-failed" else 3


def _is_enabled(context: MachineContext, parsed: ParsedOptions, verb: str, names: list[str]) -> int:
    status = 1
    for name in names:
        unit = unitfile.read_unit(context.tree, name)
        if unit is None:
            context.err(f"Failed to get unit file state for {name}: No such file or directory\n")
            continue
        state = unitfile.get_enablement(context.tree, unit)
        if not parsed.has("q", "quiet"):
            context.out(f"{state}\n")
        status = 0 if state in ("enabled", "static") else status
    return status


def _cat(context: MachineContext, parsed: ParsedOptions, verb: str, names: list[str]) -> int:
    for name in names:
        unit = unitfile.read_unit(context.tree, name)
        if unit is None:
            raise CommandUsageError(f"No files found for {name}.")
        for path in (unit.path, *unit.drop_ins):
            context.out(f"# {path}\n{context.tree.read(path)}")
    return 0


def _show(context: MachineContext, parsed: ParsedOptions, verb: str, names: list[str]) -> int:
    requested = [item for value in (*parsed.get_all("p"), *parsed.get_all("property")) for item in value.split(",")]
    for name in names:
        unit, state = systemd.get_unit_file(context.machine, name), systemd.get_state(context.machine, name)
        values = {
            "Id": name,
            "LoadState": "loaded" if unit else "not-found",
            "ActiveState": state.active,
            "SubState": state.sub,
            "MainPID": str(state.main_pid if state.active == "active" else 0),
            "Result": state.result,
            "Restart": unit.get("Service", "Restart", "no") if unit else "",
            "FragmentPath": unit.path if unit else "",
            "UnitFileState": unitfile.get_enablement(context.tree, unit) if unit else "",
            "Description": unit.description if unit else name,
        }
        for key in requested or list(values):
            if key not in values:
                raise Unsupported(f"the unit property {key}")
            context.out(f"{values[key]}\n" if "value" in parsed else f"{key}={values[key]}\n")
    return 0


def _list_units(context: MachineContext, parsed: ParsedOptions, verb: str, names: list[str]) -> int:
    """List the units that systemd has in memory, one per line."""
    kind = parsed.get_either("t", "type")
    rows = []
    for name, state in sorted(context.machine.units.items()):
        unit = systemd.get_unit_file(context.machine, name)
        shown = state.active != "inactive" or parsed.has("a", "all")
        if "failed" in parsed or parsed.get("state") == "failed":
            shown = state.active == "failed"
        if unit and shown and name.endswith(f".{kind}" if kind else ""):
            rows.append((name, "loaded", state.active, state.sub, unit.description))
    width = max([len(row[0]) for row in rows] or [4])
    context.out(f"  {'UNIT':<{width}} LOAD   ACTIVE SUB     DESCRIPTION\n")
    for name, load, active, sub, description in rows:
        mark = "●" if active == "failed" else " "
        context.out(f"{mark} {name:<{width}} {load:<6} {active:<6} {sub:<7} {description}\n")
    context.out(f"\n{len(rows)} loaded units listed.\n")
    return 0


def _list_unit_files(context: MachineContext, parsed: ParsedOptions, verb: str, names: list[str]) -> int:
    kind = parsed.get_either("t", "type")
    rows = []
    for name in unitfile.list_units(context.tree):
        unit = unitfile.read_unit(context.tree, name)
        if unit and name.endswith(f".{kind}" if kind else "") and (not names or any(is_match(p, name) for p in names)):
            rows.append((name, unitfile.get_enablement(context.tree, unit)))
    width = max([len(row[0]) for row in rows] or [9])
    context.out(f"{'UNIT FILE':<{width}} STATE   \n")
    for name, state in rows:
        context.out(f"{name:<{width}} {state:<8}\n")
    context.out(f"\n{len(rows)} unit files listed.\n")
    return 0


def _power(context: MachineContext, parsed: ParsedOptions, verb: str, names: list[str]) -> int:
    if parsed.has("f", "force"):
        (power.power_reset if verb == "reboot" else power.power_off)(context.sim, context.node)
    else:
        power.shut_down(context.sim, context.node, again=verb == "reboot")
    return 0


_VERBS: dict[str, Callable[[MachineContext, ParsedOptions, str, list[str]], int]] = {
    **dict.fromkeys(("start", "stop", "restart", "try-restart"), _change),
    **dict.fromkeys(("reload", "reload-or-restart"), _reload_service),
    "kill": _kill,
    "enable": _enable,
    "disable": _disable,
    **dict.fromkeys(("mask", "unmask"), _mask),
    "daemon-reload": _daemon_reload,
    "reset-failed": _reset_failed,
    "status": _status,
    **dict.fromkeys(("is-active", "is-failed"), _is_active),
    "is-enabled": _is_enabled,
    "cat": _cat,
    "edit": _edit,
    "show": _show,
    "list-units": _list_units,
    "list-unit-files": _list_unit_files,
    **dict.fromkeys(("reboot", "poweroff", "halt"), _power),
}
_WITHOUT_UNITS = ("daemon-reload", "reset-failed", "list-units", "list-unit-files", "reboot", "poweroff", "halt")


def _shut_down(context: MachineContext, again: bool, at_once: bool) -> int:
    if not at_once:
        shut_down(context.sim, context.node, again=again)
    elif again:
        power_reset(context.sim, context.node)
    else:
        power_off(context.sim, context.node)
    context.check_power()
    return 0


@command("reboot")
def reboot(context: MachineContext, arguments: list[str]) -> int:
    """Reboot the machine (``reboot [-f]``)."""
    parsed = getopt("reboot", arguments, "f", ("force",), ignored="n", refused="p w")
    return _shut_down(context, True, parsed.has("f", "force"))


@command("poweroff", "halt")
def poweroff(context: MachineContext, arguments: list[str]) -> int:
    """Power off the machine (``poweroff [-f]``)."""
    parsed = getopt("poweroff", arguments, "f", ("force",), ignored="n p", refused="w")
    return _shut_down(context, False, parsed.has("f", "force"))


@command("shutdown")
def shutdown(context: MachineContext, arguments: list[str]) -> int:
    """Power off or reboot the machine (``shutdown [-h|-r] now``)."""
    parsed = getopt("shutdown", arguments, "r", ("reboot",), ignored="h H P halt poweroff", refused="c k")
    if parsed.operands[:1] not in (["now"], ["+0"], ["0"]):
        raise CommandUsageError("shutdown: not simulated by hasim: any time other than 'now'", 3)
    return _shut_down(context, parsed.has("r", "reboot"), False)


@command("init", "telinit")
def init(context: MachineContext, arguments: list[str]) -> int:
    """Power off or reboot the machine (``init 0|6``)."""
    if arguments not in (["0"], ["6"]):
        raise Unsupported("run levels other than 0 and 6")
    return _shut_down(context, arguments == ["6"], False)

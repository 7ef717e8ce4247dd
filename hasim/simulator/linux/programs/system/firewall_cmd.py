"""The ``firewall-cmd`` client for firewalld."""

import re

from hasim.core.cib import Unsupported
from hasim.i18n.notices import format_notice
from hasim.simulator.linux.machine import ZoneSettings
from hasim.simulator.linux.network import firewall
from hasim.simulator.linux.network.packet_filter import SERVICES
from hasim.simulator.linux.programs.machine_context import MachineContext
from hasim.simulator.linux.programs.program_base import CommandUsageError, command

_KINDS = ("interface", "source", "service", "port", "protocol", "rich-rule")
_SETTING = re.compile(rf"(add|remove|query|change|list)-({'|'.join(_KINDS)}|rule|masquerade)s?")
_STATUSES = {"INVALID_SERVICE": 101, "INVALID_PORT": 102, "INVALID_ADDR": 105}
_NOT_RUNNING = 252


def _parse_options(arguments: list[str]) -> list[tuple[str, str]]:
    """Return (option, value) pairs without dashes. A value is the text after ``=`` or the following words."""
    options: list[tuple[str, str]] = []
    for word in arguments:
        is_in_rule = bool(options) and options[-1][0] in ("add-rule", "remove-rule", "query-rule")
        if word in ("--permanent", "--direct") or (word.startswith("-") and not is_in_rule):
            name, _, value = word.lstrip("-").partition("=")
            options.append((name, " ".join(value.replace("\\\n", " ").split())))
        elif options:
            options[-1] = options[-1][0], f"{options[-1][1]} {word}".strip()
        else:
            raise CommandUsageError(f"firewall-cmd: error: unrecognized arguments: {word}", 2)
    return options


@command("firewall-cmd")
def firewall_cmd(context: MachineContext, arguments: list[str]) -> int:
    """Query or change the firewalld settings (``firewall-cmd [--permanent] [--zone=ZONE] ACTION...``)."""
    options = _parse_options(arguments)
    given = dict(options)
    actions = [option for option in options if option[0] not in ("permanent", "zone", "direct", "q", "quiet")]
    notify = context.err  # --quiet does not hide hasim's notices.
    if given.keys() & {"q", "quiet"}:
        context.out = context.err = lambda text: None
    if not actions:
        raise CommandUsageError("usage: see firewall-cmd man page\nNo option specified.", 2)
    if not context.machine.is_active("firewalld.service"):
        return context.fail("not running" if "state" in given else "FirewallD is not running", _NOT_RUNNING)
    zone = _check_zone(given.get("zone") or firewall.get_default_zone(context.tree))
    old = new = firewall.read_permanent_settings(context.tree) if "permanent" in given else context.machine.zones
    for name, value in actions:
        if (answer := _query(context, new, zone, name, value)) is not None:
            context.out(answer + "\n")
            if context.tree.is_file(firewall.OPEN_MARKER):
                notify(format_notice("firewall-open") + "\n")
            return int(answer == "no")
        new = _change(context, new, zone, name, value, "permanent" in given)
    if new != old and "permanent" in given:
        context.sim.machines[context.node] = firewall.with_permanent_settings(context.machine, new, context.now)
    elif new != old:
        firewall.apply_settings(context.sim, context.node, new)
    notify(firewall.enforce_rules(context.sim, context.node, context.machine.zones))
    context.out("success\n")
    return 0


def _check_zone(zone: str) -> str:
    if zone not in firewall.ZONES:
        raise CommandUsageError(f"Error: INVALID_ZONE: {zone}", 112)
    return zone


def _change(
    context: MachineContext, settings: ZoneSettings, zone: str, name: str, value: str, is_permanent: bool
) -> ZoneSettings:
    """Perform one action and return the resulting settings."""
    sim, node = context.sim, context.node
    if name in ("reload", "complete-reload"):
        firewall.apply_settings(sim, node, firewall.read_permanent_settings(context.tree))
    elif name == "runtime-to-permanent":
        sim.machines[node] = firewall.with_permanent_settings(context.machine, context.machine.zones, context.now)
    elif name == "set-default-zone":
        text = f"DefaultZone={_check_zone(value)}\n"
        sim.machines[node] = context.machine.with_file(f"{firewall.FIREWALLD}/firewalld.conf", text, now=context.now)
        firewall.apply_settings(sim, node, context.machine.zones)
    elif name in ("panic-on", "panic-off"):
        return settings | {("", "panic", "")} if name == "panic-on" else settings - {("", "panic", "")}
    elif name == "set-target" and value in ("default", "ACCEPT", "DROP", "REJECT"):
        return frozenset(other for other in settings if other[:2] != (zone, "target")) | {(zone, "target", value)}
    elif match := _SETTING.fullmatch(name):
        setting = ("" if match[2] == "rule" else zone, match[2], value)
        return _change_setting(context, settings, match[1], setting, is_permanent)
    else:
        raise Unsupported(f"firewall-cmd --{name}")
    return settings


def _change_setting(
    context: MachineContext, settings: ZoneSettings, verb: str, setting: tuple[str, str, str], is_permanent: bool
) -> ZoneSettings:
    zone, kind, value = setting
    if kind == "rule" and not re.match(r"ipv4 filter (INPUT|OUTPUT)(_direct)? \d+ ", value):
        raise Unsupported(f"the direct rule {value!r}")
    try:
        firewall.translate_setting(context.tree, kind, value)
    except ValueError as error:
        code, _, detail = str(error).partition(": ")
        is_checked_by_zone = code == "INVALID_SERVICE" and is_permanent
        message = f"{code}: Zone '{zone}': '{detail}' not among existing services" if is_checked_by_zone else error
        raise CommandUsageError(f"Error: {message}", _STATUSES.get(code, 2)) from None
    if kind in ("service", "port", "protocol") and (setting in settings) == (verb == "add"):
        code, relation = ("ALREADY_ENABLED", "already in") if verb == "add" else ("NOT_ENABLED", "not in")
        item = value.replace("/", ":")
        context.err(
            f"Warning: {code}: {item}\n" if is_permanent else f"Warning: {code}: '{item}' {relation} '{zone}'\n"
        )
    if kind == "masquerade":
        context.report_no_effect(kind="masquerading")
    if verb == "remove":
        return settings - {setting}
    if kind in ("interface", "source"):
        settings = frozenset(other for other in settings if other[1:] != setting[1:])
    return settings | {setting}


def _query(context: MachineContext, settings: ZoneSettings, zone: str, name: str, value: str) -> str | None:
    """Return the output of a read-only option, or None for any other option."""
    machine = context.machine

    def list_values(zone: str, kind: str) -> list[str]:
        if kind != "interface":
            return firewall.list_values(settings, zone, kind)
        return [i.name for i in machine.interfaces[1:] if firewall.find_zone(machine, settings, i.name) == zone]

    def format_rows(zone: str, kinds: tuple[str, ...]) -> str:
        return "".join(f"\n  {kind}s: {' '.join(list_values(zone, kind))}" for kind in kinds)

    def format_zone(zone: str) -> str:
        title = f"{zone}{' (active)' * bool(bindings[zone])}\n  target: {firewall.get_target(settings, zone)}"
        rich = "".join(f"\n\t{rule}" for rule in map(_quote_values, list_values(zone, "rich-rule")))
        return f"{title}{format_rows(zone, _KINDS[:-1])}\n  rich rules: {rich}"

    match = _SETTING.fullmatch(name)
    if match and match[1] == "query":
        return "yes" if value in list_values("" if match[2] == "rule" else zone, match[2]) else "no"
    if match and match[1] == "list":
        values = list_values(zone, match[2])
        return "\n".join(map(_quote_values, values)) if match[2] == "rich-rule" else " ".join(values)
    bindings = {other: tuple(kind for kind in _KINDS[:2] if list_values(other, kind)) for other in firewall.ZONES}
    answers = {
        "state": "running",
        "list-all": format_zone(zone),
        "list-all-zones": "\n\n".join(map(format_zone, firewall.ZONES)),
        "get-default-zone": firewall.get_default_zone(machine.files),
        "get-active-zones": "\n".join(other + format_rows(other, kinds) for other, kinds in bindings.items() if kinds),
        "get-zones": " ".join(firewall.ZONES),
        "get-zone-of-interface": firewall.find_zone(machine, settings, value),
        "get-services": " ".join(SERVICES),
        "get-all-rules": "\n".join(list_values("", "rule")),
        "query-panic": "yes" if ("", "panic", "") in settings else "no",
    }
    if value in SERVICES:
        answers["info-service"] = f"{value}\n  ports: {' '.join(SERVICES[value])}"
    return answers.get(name)


def _quote_values(rule: str) -> str:
    """Format a rich rule as firewalld lists it, with every value in double quotes."""
    return re.sub(r"""=(["']?)([^\s"']+)\1""", r'="\2"', rule)

"""Firewall commands: iptables, iptables-save, iptables-restore, netfilter-persistent, nft and ufw."""

import re
import shlex

from hasim.core.cib import Unsupported
from hasim.simulator.linux.network import firewall
from hasim.simulator.linux.network.packet_filter import FilterRule, parse_rule
from hasim.simulator.linux.network.reachability import resolve
from hasim.simulator.linux.programs.machine_context import MachineContext
from hasim.simulator.linux.programs.program_base import CommandUsageError, command, read

_CHAINS = ("INPUT", "FORWARD", "OUTPUT")
_COMMANDS = {
    "--append": "-A", "--insert": "-I", "--delete": "-D", "--check": "-C", "--flush": "-F", "--list": "-L",
    "--list-rules": "-S", "--policy": "-P", "--delete-chain": "-X", "--zero": "-Z",
}  # fmt: skip


@command("iptables")
def iptables(context: MachineContext, arguments: list[str]) -> int:
    """List or edit the rules of the filter table (``iptables -A|-I|-D|-C|-P|-F|-L|-S ...``)."""
    words = ["-L" if re.fullmatch("-[nv]*L[nv]*", word) else _COMMANDS.get(word, word) for word in arguments]
    words = [word for word in words if not re.fullmatch("-[nvw]+|--line(-numbers?)?|--wait", word)]
    if words[:2] == ["-t", "filter"]:
        del words[:2]
    if not words:
        raise CommandUsageError("iptables: no command specified", 2)
    verb, *rest = words
    if verb not in _COMMANDS.values():
        raise Unsupported(f"iptables {' '.join(words[:2])}")
    if rest[:1] and rest[0] not in _CHAINS:
        raise CommandUsageError("iptables: No chain/target/match by that name.")
    names = rest[:1] or _CHAINS
    if verb == "-F":
        firewall.set_chains(context.sim, context.node, dict.fromkeys(names, ()))
    elif verb == "-L":
        context.out("\n".join(_format_chain(context, name, "--line" in " ".join(arguments)) for name in names))
    elif verb == "-S":
        context.out("".join(f"-P {name} {_get_policy(context, name)}\n" for name in names))
        context.out("".join(_format_rules(context, name) for name in names))
    elif verb == "-P" and rest[1:] in (["ACCEPT"], ["DROP"]):
        policy = (FilterRule("DROP"),) if rest[1] == "DROP" else ()
        firewall.set_chains(context.sim, context.node, {f"{rest[0]} policy": policy})
    elif verb not in ("-X", "-Z"):
        if len(rest) < 2 or verb == "-P":
            raise CommandUsageError(f"iptables: {verb} requires a chain and a rule or policy", 2)
        _edit_chain(context, verb, rest[0], rest[1:])
    if verb in ("-F", "-L", "-S") and (others := context.machine.chains.keys() & {"firewalld", "ufw"}):
        context.report_notice("other-rules", owner=min(others))
    return 0


def _edit_chain(context: MachineContext, verb: str, chain: str, words: list[str]) -> None:
    rules = list(context.machine.chains.get(chain, ()))
    index = int(words.pop(0)[:9]) - 1 if words[0].isdecimal() else 0
    if not 0 <= index < len(rules) + bool(words):
        raise CommandUsageError(f"iptables: Index of {'deletion' if verb == '-D' else 'insertion'} too big.")
    for position, word in enumerate(words[:-1]):
        if word in ("-s", "-d", "--source", "--destination"):
            words[position + 1] = resolve(context.sim, context.node, words[position + 1]) or words[position + 1]
    try:
        rule = parse_rule(words) if words else rules[index]
    except ValueError as error:
        raise CommandUsageError(f"iptables: {error}", 2) from None
    if verb in ("-A", "-I"):
        rules.insert(len(rules) if verb == "-A" else index, rule)
    elif rule not in rules:
        raise CommandUsageError("iptables: Bad rule (does a matching rule exist in that chain?).")
    elif verb == "-D":
        del rules[rules.index(rule) if words else index]
    firewall.set_chains(context.sim, context.node, {chain: tuple(rules)})


def _get_policy(context: MachineContext, chain: str) -> str:
    return "DROP" if f"{chain} policy" in context.machine.chains else "ACCEPT"


def _format_rules(context: MachineContext, chain: str) -> str:
    return "".join(rule.format(chain) + "\n" for rule in context.machine.chains.get(chain, ()))


def _format_chain(context: MachineContext, chain: str, is_numbered: bool) -> str:
    rows = [("num", "target", "prot", "opt", "source", "destination", "")]
    for number, rule in enumerate(context.machine.chains.get(chain, ()), 1):
        source, destination = ((text or "0.0.0.0/0").removesuffix("/32") for text in (rule.source, rule.destination))
        details = {"state ": rule.states, "spt:": rule.source_ports, "dpt:": rule.ports}
        match = " ".join(label + value for label, value in details.items() if value)
        rows.append((str(number), rule.target, rule.protocol or "all", "--", source, destination, match))
    form = "{0:<5}" * is_numbered + "{1:<11}{2:<5}{3:<4}{4:<21}{5:<21}{6}\n"
    return f"Chain {chain} (policy {_get_policy(context, chain)})\n" + "".join(form.format(*row) for row in rows)


@command("iptables-save")
def iptables_save(context: MachineContext, arguments: list[str]) -> int:
    """Print all firewall rules (``iptables-save``)."""
    if arguments:
        raise Unsupported(f"iptables-save {arguments[0]}")
    policies = "".join(f":{name} {_get_policy(context, name)} [0:0]\n" for name in _CHAINS)
    context.out(f"*filter\n{policies}{''.join(_format_rules(context, name) for name in _CHAINS)}COMMIT\n")
    return 0


@command("iptables-restore")
def iptables_restore(context: MachineContext, arguments: list[str]) -> int:
    """Replace all rules (``iptables-restore [FILE]``). Nothing changes if any rule is invalid."""
    if arguments[:1] and arguments[0].startswith("-"):
        raise Unsupported(f"iptables-restore {arguments[0]}")
    text = read(context, arguments[0]) if arguments else context.read_stdin()
    chains: dict[str, tuple[FilterRule, ...]] = {name + kind: () for name in _CHAINS for kind in ("", " policy")}
    for number, line in enumerate(text.splitlines(), 1):
        try:
            words = shlex.split(line, comments=True)
            if words[:1] == ["-A"] and words[1:] and words[1] in _CHAINS:
                chains[words[1]] += (parse_rule(words[2:]),)
            elif match := re.match(r":(INPUT|FORWARD|OUTPUT) (ACCEPT|DROP)", line):
                chains[f"{match[1]} policy"] = (FilterRule("DROP"),) if match[2] == "DROP" else ()
            elif words not in ([], ["*filter"], ["COMMIT"]):
                raise Unsupported(f"iptables-restore with {line!r}")
        except ValueError:
            return context.fail(f"iptables-restore: line {number} failed")
    firewall.set_chains(context.sim, context.node, chains)
    return 0


@command("netfilter-persistent")
def netfilter_persistent(context: MachineContext, arguments: list[str]) -> int:
    """Save or reload the firewall rules (``netfilter-persistent save|reload``)."""
    scripts = {"save": "iptables-save > /etc/iptables/rules.v4", "reload": "iptables-restore /etc/iptables/rules.v4"}
    if " ".join(arguments) not in scripts:
        raise Unsupported(f"netfilter-persistent {' '.join(arguments)}")
    return context.execute(["sh", "-c", scripts[arguments[0]]], "")


@command("nft")
def nft(context: MachineContext, arguments: list[str]) -> int:
    """Flush or list the ruleset. Listing is supported only while there are no rules."""
    if arguments == ["flush", "ruleset"]:
        firewall.set_chains(context.sim, context.node, dict.fromkeys(context.machine.chains, ()))
    elif arguments != ["list", "ruleset"] or context.machine.chains:
        raise Unsupported(f"nft {' '.join(arguments[:2])} (use iptables, firewall-cmd or ufw)")
    return 0


_UFW_TARGETS = {"allow": "ACCEPT", "limit": "ACCEPT", "deny": "DROP", "reject": "REJECT"}
_UFW_APPLICATIONS = {
    "openssh": "22/tcp", "ssh": "22/tcp", "http": "80/tcp", "https": "443/tcp", "mysql": "3306/tcp", "nfs": "2049",
    "apache": "80/tcp", "apache secure": "443/tcp", "apache full": "80,443/tcp",
    "nginx http": "80/tcp", "nginx https": "443/tcp", "nginx full": "80,443/tcp",
}  # fmt: skip
_UFW_RULE = re.compile(
    r"(?:in )?(?:on (?P<interface>\S+) )?(?:from (?P<s>\S+) ?)?(?:to (?P<d>\S+) ?)?(?:port |app )?(.*)"
)


@command("ufw")
def ufw(context: MachineContext, arguments: list[str]) -> int:
    """Enable, disable, reload, reset or show the ufw firewall, or change its default policy and rules."""
    verb, *words = [word for word in arguments if word not in ("--force", "-f")] or ["help"]
    files = context.tree
    enabled = firewall.read_option(files, firewall.UFW_CONF, "ENABLED", "no")
    policy = firewall.read_option(files, firewall.UFW_CONF, "DEFAULT_INPUT_POLICY", "DROP")
    rules = firewall.read_ufw_rules(files)
    if verb == "status":
        context.out(_format_ufw_status(rules, "numbered" in words) if enabled == "yes" else "Status: inactive\n")
        return 0
    if [verb, *words] == ["app", "list"]:
        context.out("Available applications:\n" + "".join(f"  {name}\n" for name in _UFW_APPLICATIONS))
        return 0
    if verb == "logging" or [verb, *words] == ["default", "allow", "outgoing"]:
        context.report_no_effect(f"ufw {' '.join(arguments)}")
        return 0
    if verb == "enable":
        enabled, message = "yes", "Firewall is active and enabled on system startup"
    elif verb in ("disable", "reset"):
        enabled, message = "no", "Firewall stopped and disabled on system startup"
        rules, policy = ([], "DROP") if verb == "reset" else (rules, policy)
    elif verb == "reload":
        message = "Firewall reloaded" if enabled == "yes" else "Firewall not enabled (skipping reload)"
    elif verb == "default" and words and words[0] in _UFW_TARGETS and words[1:] in ([], ["incoming"]):
        policy, message = _UFW_TARGETS[words[0]], f"Default incoming policy changed to '{words[0]}'"
    else:
        rules = _edit_ufw_rules(rules, [verb, *words])
        if enabled != "yes":
            message = "Rules updated"
        elif verb == "delete":
            message = "Rule deleted"
        else:
            message = "Rule added"
    machine = context.machine.with_file(
        firewall.UFW_CONF, f"ENABLED={enabled}\nDEFAULT_INPUT_POLICY={policy}\n", now=context.now
    )
    text = "".join(rule.format("ufw-user-input") + "\n" for rule in rules)
    context.sim.machines[context.node] = machine.with_file(firewall.UFW_RULES, text, now=context.now)
    firewall.apply_ufw(context.sim, context.node)
    context.out(message + "\n")
    return 0


def _edit_ufw_rules(rules: list[FilterRule], words: list[str]) -> list[FilterRule]:
    verb = words.pop(0) if words[0] in ("delete", "insert", "prepend") else ""
    if words and words[0].isdecimal():
        index = int(words.pop(0)[:9]) - 1
    elif verb:
        index = 0
    else:
        index = len(rules)
    if verb == "delete" and not words:
        if not 0 <= index < len(rules):
            raise CommandUsageError(f"ERROR: Could not find rule '{index + 1}'")
        return rules[:index] + rules[index + 1 :]
    new = _parse_ufw_rule(words)
    if verb == "delete":
        return [rule for rule in rules if rule not in new]
    return [*rules[:index], *(rule for rule in new if rule not in rules), *rules[index:]]


def _parse_ufw_rule(words: list[str]) -> list[FilterRule]:
    """Return one filter rule for each protocol that a ufw rule covers."""
    if not words or words[0] not in _UFW_TARGETS or "out" in words:
        raise Unsupported(f"ufw {' '.join(words)}")
    text = " ".join(words[1:]).partition(" comment ")[0]
    protocols = re.findall(r"\bproto (\S+)", text)
    match = _UFW_RULE.fullmatch(" ".join(re.sub(r"\bproto \S+", "", text).split()))
    assert match is not None
    ports, _, protocol = _UFW_APPLICATIONS.get(match[4].lower(), match[4]).partition("/")
    options = ["-j", _UFW_TARGETS[words[0]], "-i", match["interface"] or "", *(["--dport", ports] if ports else [])]
    options += [word for key in "sd" if match[key] not in (None, "any") for word in (f"-{key}", match[key])]
    protocols = [protocol] if protocol else protocols or (["tcp", "udp"] if ports else [""])
    try:
        return [parse_rule([*options, "-p", name]) for name in protocols]
    except ValueError as error:
        raise CommandUsageError(f"ERROR: {error}") from None


def _format_ufw_status(rules: list[FilterRule], is_numbered: bool) -> str:
    rows = [("", "To", "Action", "From"), ("", "--", "------", "----")]
    for number, rule in enumerate(rules, 1):
        action = next(name for name, target in _UFW_TARGETS.items() if target == rule.target).upper()
        port = f"{rule.ports}/{rule.protocol}" if rule.ports else "Anywhere"
        rows.append((f"[{number:2}]", port, action, rule.source.removesuffix("/32") or "Anywhere"))
    form = "{0:<5}" * is_numbered + "{1:<27}{2:<12}{3}\n"
    return "Status: active\n" + ("\n" + "".join(form.format(*row) for row in rows) if rules else "")

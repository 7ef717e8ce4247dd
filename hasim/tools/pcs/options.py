"""The pcs options. They may appear anywhere on the command line, and each command declares which it accepts."""

from __future__ import annotations

import getopt
from collections.abc import Sequence

from hasim.tools.common.options import Option, OptionArity
from hasim.tools.pcs.errors import PcsError
from hasim.tools.pcs.releases import PcsRelease

_VALUE = OptionArity.VALUE
OPTIONS = (
    Option("-f", "f", "", _VALUE, help="use the CIB in this file"),
    Option("--help", "h", "help", help="show help"),
    Option("-u", "u", "", _VALUE, help="user name, for host auth"),
    Option("-p", "p", "", _VALUE, help="password, for host auth"),
    Option("--debug", "", "debug", help="print more output"),
    Option("--version", "", "version", help="show the version"),
    Option("--fullhelp", "", "fullhelp", help="show help for all commands"),
    Option("--force", "", "force", help="force the action"),
    Option("--skip-offline", "", "skip-offline", help="skip nodes that do not respond"),
    Option("--autodelete", "", "autodelete", help="accepted for compatibility; move always removes its constraint"),
    Option("--simulate", "", "simulate", help="only show what would happen"),
    Option("--all", "", "all", help="apply to all items"),
    Option("--full", "", "full", help="show details"),
    Option("--local", "", "local", help="apply to this node only"),
    Option("--wait", "", "wait", help="wait for the result; --wait=N waits at most N seconds"),
    Option("--config", "", "config", help="apply to the configuration only"),
    Option("--start", "", "start", help="also start the cluster"),
    Option("--enable", "", "enable", help="also enable the cluster at boot"),
    Option("--disabled", "", "disabled", help="create the resource disabled"),
    Option("--off", "", "off", help="power off the node"),
    Option("--request-timeout", "", "request-timeout", _VALUE, help="seconds to wait for another node"),
    Option("--brief", "", "brief", help="print less output"),
    Option("--safe", "", "safe", help="proceed only if no other resource is affected"),
    Option("--no-strict", "", "no-strict", help="like --safe, but allow other resources to move"),
    Option("--strict", "", "strict", help="fail if other resources are affected"),
    Option("--pacemaker", "", "pacemaker", help="apply to Pacemaker only"),
    Option("--corosync", "", "corosync", help="apply to Corosync only"),
    Option("--no-default-ops", "", "no-default-ops", help="add only the required operations"),
    Option("--defaults", "", "defaults", help="show the default values"),
    Option("--nodesc", "", "nodesc", help="omit descriptions"),
    Option("--master", "", "master", help="legacy name for --promoted"),
    Option("--promoted", "", "promoted", help="apply only to the promoted role"),
    Option("--name", "", "name", _VALUE, help="attribute name"),
    Option("--group", "", "group", _VALUE, help="group to add the resource to"),
    Option("--node", "", "node", _VALUE, help="node name"),
    Option("--from", "", "from", _VALUE, help="start of the time range"),
    Option("--to", "", "to", _VALUE, help="end of the time range"),
    Option("--after", "", "after", _VALUE, help="place after this resource"),
    Option("--before", "", "before", _VALUE, help="place before this resource"),
    Option("--corosync_conf", "", "corosync_conf", _VALUE, help="use this corosync.conf"),
    Option("--booth-conf", "", "booth-conf", _VALUE, help="use this booth configuration file"),
    Option("--booth-key", "", "booth-key", _VALUE, help="use this booth key file"),
    Option("--no-watchdog-validation", "", "no-watchdog-validation", help="skip validation of the watchdog device"),
    Option("--no-cluster-uuid", "", "no-cluster-uuid", help="do not generate a cluster UUID"),
    Option("--no-keys-sync", "", "no-keys-sync", help="do not create or distribute keys"),
    Option("--hide-inactive", "", "hide-inactive", help="hide inactive resources"),
    Option("--monitor", "", "monitor", help="also apply to monitor operations"),
    Option("--groups", "", "groups", help="show only groups"),
    Option("--expired", "", "expired", help="show only expired items"),
    Option("--no-expire-check", "", "no-expire-check", help="do not check whether rules have expired"),
    Option("--overwrite", "", "overwrite", help="overwrite an existing file"),
    Option("--output-format", "", "output-format", _VALUE, help="output format: text, cmd, or json"),
    Option("--token", "", "token", _VALUE, help="file that contains a token"),
    Option("--agent-validation", "", "agent-validation", help="have the agent validate its parameters"),
    Option("--yes", "", "yes", help="do not ask for confirmation"),
    Option("--future", "", "future", help="use the future syntax of resource create"),
    Option("--quiet", "", "quiet", help="only set the exit status"),
)
TOTEM_OPTIONS = ("token", "token_coefficient", "join", "consensus", "miss_count_const", "fail_recv_const", "netmtu")
QUORUM_OPTIONS = ("wait_for_all", "auto_tie_breaker", "last_man_standing", "last_man_standing_window")
RING_OPTIONS = tuple(f"{name}{ring}" for ring in "01" for name in ("addr", "mcast", "mcastport", "ttl"))
"""The per-ring Corosync settings that `cluster setup` accepts as options in pcs 0.9."""
_ADDED = {
    PcsRelease.V0_9: (
        Option("-V", "V", "", help="show details, for cluster verify"),
        Option("--ipv6", "", "ipv6", help="use IPv6, for cluster setup"),
        *(
            Option(f"--{name}", "", name, _VALUE, help="a Corosync setting, for cluster setup")
            for name in ("transport", "rrpmode", "encryption", *TOTEM_OPTIONS, *QUORUM_OPTIONS, *RING_OPTIONS)
            if name != "token"
        ),
        *(Option(f"--{name}", "", name, _VALUE, help=f"the {name} of SBD") for name in ("watchdog", "device")),
    )
}
_ABSENT = {
    PcsRelease.V0_9: "--promoted --output-format --agent-validation --overwrite --strict --yes --future --quiet",
    PcsRelease.V0_12: "--master",
}


def list_options(release: PcsRelease) -> list[Option]:
    """Return the options that a release recognizes."""
    absent = _ABSENT.get(release, "").split()
    return [option for option in (*OPTIONS, *_ADDED.get(release, ())) if option.name not in absent]


def split_options(arguments: Sequence[str], release: PcsRelease) -> tuple[dict[str, str], list[str]]:
    """Split the arguments into options (name -> value) and all other words.

    Raises getopt.GetoptError for an unknown option, and PcsError for a repeated option. A negative number counts
    as a word, although the real pcs warns that future versions will require `--` before it.
    """
    if release is PcsRelease.V0_9 and "create" in arguments:  # These options are old spellings of keywords.
        arguments = [word[2:] if word in ("--clone", "--master") else word for word in arguments]
    given = [argument if not argument.startswith("--wait=") else "--wait" for argument in arguments]
    seconds = [argument.removeprefix("--wait=") for argument in arguments if argument.startswith("--wait=")]
    numbers = [] if "--" in given else _find_number_positions(given)
    known = list_options(release)
    short = "".join(option.short + ":" * (option.takes is _VALUE) for option in known if option.short)
    long = [option.long + "=" * (option.takes is _VALUE) for option in known if option.long]
    pairs, words = getopt.gnu_getopt(
        [f"\0{argument}" if at in numbers else argument for at, argument in enumerate(given)], short, long
    )
    options: dict[str, str] = {}
    for spelling, value in pairs:
        name = "--help" if spelling == "-h" else spelling
        if name in options:
            raise PcsError(f"{spelling} can only be used once")
        options[name] = seconds[-1] if name == "--wait" and seconds else value
    return options, [argument.removeprefix("\0") for argument in words]


def find_negative_numbers(arguments: Sequence[str]) -> list[str]:
    """Return the negative numbers that look like options, or an empty list if the command line contains `--`."""
    return [] if "--" in arguments else [arguments[at] for at in _find_number_positions(arguments)]


def _find_number_positions(arguments: Sequence[str]) -> list[int]:
    """Return the positions of negative numbers that are not the value of an option."""
    with_value = {option.name for option in OPTIONS if option.takes is _VALUE}
    return [
        at
        for at, argument in enumerate(arguments)
        if _is_negative_number(argument) and not (at and arguments[at - 1] in with_value)
    ]


def _is_negative_number(word: str) -> bool:
    if not word.startswith("-") or len(word) < 2:
        return False
    if word[1:].isdigit() or word[1:].lower() == "infinity":
        return True
    try:
        float(word)
    except ValueError:
        return False
    return True

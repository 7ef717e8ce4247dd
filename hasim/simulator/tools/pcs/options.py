"""The pcs options. They may appear anywhere on the command line, and each command declares which it accepts."""

import getopt
from collections.abc import Sequence
from dataclasses import replace

from hasim.simulator.tools.common.options import Option, OptionArity, load_options
from hasim.simulator.tools.pcs.errors import PcsError
from hasim.simulator.tools.pcs.releases import PcsRelease

_VALUE = OptionArity.VALUE
OPTIONS = tuple(replace(option, name=f"{'--' if option.long else '-'}{option.name}") for option in load_options("pcs"))
"""The options of pcs 0.11. Unlike those of other programs, their names include the dashes."""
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
    short, long = _build_getopt_syntax(release)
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


def _build_getopt_syntax(release: PcsRelease) -> tuple[str, list[str]]:
    """Return the short and the long options in the notation of getopt."""
    known = list_options(release)
    short = "".join(option.short + ":" * (option.takes is _VALUE) for option in known if option.short)
    long = [option.long + "=" * (option.takes is _VALUE) for option in known if option.long]
    return short, long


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
    if word[1:].isdecimal() or word[1:].lower() == "infinity":
        return True
    try:
        float(word)
    except ValueError:
        return False
    return True


def strip_options(words: list[str], release: PcsRelease) -> list[str]:
    """Return the words of a pcs line without its options and their values."""
    values = {
        f"-{option.short}" if option.short else f"--{option.long}"
        for option in list_options(release)
        if option.takes is OptionArity.VALUE
    }
    return [
        argument
        for place, argument in enumerate(words)
        if not argument.startswith("-") and not (place and words[place - 1] in values)
    ]

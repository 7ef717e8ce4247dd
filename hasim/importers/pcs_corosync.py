"""Derive the Corosync and SBD settings of a cluster from pcs commands or from the output of ``pcs config``."""

import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from typing import Final

from hasim.importers.indented_text import IndentedLine
from hasim.replay.scenarios.sbd import SBD_VARIABLES
from hasim.simulator.stack.corosync.conf import ConfSection
from hasim.simulator.tools.pcs.cluster.corosync_conf import LINK_NAMES, format_conf

_KEYWORDS: Final = ("transport", "link", "compression", "crypto", "totem", "quorum", "model", "heuristics")
"""The words that start a group of options in a pcs command."""
_PREFIXES: Final = {"compression": "knet_compression_", "crypto": "crypto_"}
_LEGACY_TOTEM: Final = ("token", "token_coefficient", "join", "consensus", "miss_count_const", "fail_recv_const")
_LEGACY_QUORUM: Final = ("wait_for_all", "auto_tie_breaker", "last_man_standing", "last_man_standing_window")
"""The options that ``pcs cluster setup`` takes as ``--name=value`` before version 0.10."""
_HARMLESS_SBD: Final = re.compile(r"(?!SBD_).*|SBD_WATCHDOG_DEV=/dev/watchdog\d*|SBD_TIMEOUT_ACTION=(\w+,)?reboot")
_READ_ONLY: Final = re.compile(
    r"quorum( (status|config|device status)\b.*)?|stonith sbd (status|config|watchdog)\b.*|cluster config( show\b.*)?"
)


class StackSettings:
    """The Corosync and SBD settings, accumulated in the order in which pcs applies them.

    `unsupported` lists the commands and options that would change the real cluster but could not be applied.
    """

    def __init__(self) -> None:
        self.sbd: dict[str, str] | None = None
        self.unsupported: list[str] = []
        self._links = 1
        self._sections: dict[str, dict[str, str]] = {}

    def format_conf(self, nodes: Sequence[str]) -> str:
        """Return the corosync.conf for these nodes, or "" if every setting has its default."""
        sections = {name: {k: v for k, v in keys.items() if v} for name, keys in self._sections.items()}
        if self._links == 1 and not any(sections.values()):
            return ""

        def build(name: str, *inner: ConfSection, **defaults: str) -> ConfSection:
            return ConfSection(name, defaults | sections.get(name, {}), inner)

        quorum = build("quorum", provider="corosync_votequorum")
        if sections.get("device"):
            quorum = replace(quorum, sections=(self._build_device(sections),))
        elif len(nodes) == 2 and quorum.keys.get("auto_tie_breaker") != "1":
            quorum = replace(quorum, keys={**quorum.keys, "two_node": "1"})
        rings = [f"ring{link}_addr" for link in range(self._links)]
        entries = (
            ConfSection("node", {**dict.fromkeys(rings, name), "name": name, "nodeid": str(number)})
            for number, name in enumerate(nodes, 1)
        )
        totem = build("totem", build("interface"), version="2")
        return format_conf(ConfSection("", {}, (totem, build("nodelist", *entries), quorum)))

    @staticmethod
    def _build_device(sections: Mapping[str, Mapping[str, str]]) -> ConfSection:
        net = sections.get("net", {})
        votes = {"votes": "1"} if net.get("algorithm") == "ffsplit" else {}
        inner = (ConfSection("net", net), ConfSection("heuristics", sections.get("heuristics", {})))
        return ConfSection("device", votes | dict(sections["device"]), inner)

    def read_quorum_section(self, line: IndentedLine, section: str = "quorum") -> None:
        """Apply the ``Quorum:`` section of ``pcs config``."""
        nested = {"Options": "quorum", "Device": "device", "Model": "net", "Heuristics": "heuristics"}
        for child in line.children:
            if child.label == "Model":
                self._update("device", {"model": child.value})
            if child.label in nested:
                self.read_quorum_section(child, nested[child.label])
            else:
                self._update(section, {child.label: child.value})

    def run_command(self, arguments: Sequence[str]) -> None:
        """Apply a ``pcs cluster``, ``pcs quorum`` or ``pcs stonith sbd`` command, given without ``pcs``."""
        words = [word for word in arguments if not word.startswith("--")]
        match words:
            case ["cluster", "setup", *rest]:
                self._set_up(rest, " ".join(arguments))
            case ["cluster", "config", "update", *rest]:
                self._update_groups(_group_options(rest))
            case ["cluster", "link", "add", *_]:
                self._links += 1
            case ["cluster", "link", "delete" | "remove", *numbers]:
                self._links = max(1, self._links - len(numbers))
            case ["quorum", "update", *rest]:
                self._update("quorum", _parse_pairs(rest))
            case ["quorum", "device", "add" | "update", *rest]:
                self._update_device(_group_options(rest), is_new=words[2] == "add")
            case ["quorum", "device", "delete" | "remove"]:
                self._sections |= {"device": {}, "net": {}, "heuristics": {}}
            case ["quorum", "device", "heuristics", "delete" | "remove"]:
                self._sections["heuristics"] = {}
            case ["stonith", "sbd", "enable", *_]:
                self._enable_sbd([word.removeprefix("--") for word in arguments[3:]])
            case ["stonith", "sbd", "disable", *_]:
                self.sbd = None
            case ["stonith", "sbd", "device", "setup", *rest]:
                self.unsupported += [f"sbd {word}" for word in rest if "-timeout=" in word]
            case _ if not _READ_ONLY.fullmatch(" ".join(words)):
                self.unsupported.append(" ".join(["pcs", *arguments]))

    def apply_tie_breaker(self, node_count: int) -> None:
        """Enable ``auto_tie_breaker`` as pcs does: for diskless SBD with an even node count and no qdevice."""
        is_diskless = self.sbd is not None and "SBD_DEVICE" not in self.sbd
        if is_diskless and node_count % 2 == 0 and not self._sections.get("device"):
            self._update("quorum", {"auto_tie_breaker": "1"})

    def _update(self, section: str, keys: Mapping[str, str]) -> None:
        self._sections.setdefault(section, {}).update(keys)

    def _set_up(self, words: Sequence[str], line: str) -> None:
        groups = _group_options(words)
        addresses = re.findall(r"(?:\baddr=\S+\s*)+", " ".join(groups[""]))
        self._links = max((len(text.split()) for text in addresses), default=1)
        self._update_groups(groups)
        legacy = dict(re.findall(r"--(\w+)[ =](?!-)(\S+)", line))
        self._update("totem", {name: legacy[name] for name in _LEGACY_TOTEM if name in legacy})
        self._update("quorum", {name: legacy[name] for name in _LEGACY_QUORUM if name in legacy})
        if "addr1" in legacy or any("," in word for word in groups[""]):
            self._links = 2
            self._update("totem", {"rrp_mode": legacy.get("rrpmode", "passive")})

    def _update_groups(self, groups: Mapping[str, Sequence[str]]) -> None:
        for group, words in groups.items():
            pairs = _parse_pairs(words)
            if group == "link":
                self._update("interface", {LINK_NAMES.get(name, name): value for name, value in pairs.items()})
            elif group:
                keys = {_PREFIXES.get(group, "") + name: value for name, value in pairs.items()}
                self._update("quorum" if group == "quorum" else "totem", keys)

    def _update_device(self, groups: Mapping[str, Sequence[str]], *, is_new: bool) -> None:
        model = groups.get("model", ())
        self._update("device", _parse_pairs(groups[""]))
        self._update("net", _parse_pairs(model))
        self._update("heuristics", _parse_pairs(groups.get("heuristics", ())))
        if is_new:
            self._update("device", {"model": next(iter(model), "net")})
            self._update("quorum", {name: "" for name in _LEGACY_QUORUM if name != "wait_for_all"})

    def _enable_sbd(self, words: Sequence[str]) -> None:
        options = {name.upper(): value for name, value in _parse_pairs(words).items()}
        disks = dict.fromkeys(word.removeprefix("device=").partition("@")[0] for word in words if "device=" in word)
        self.sbd = {name: value for name, value in options.items() if name in SBD_VARIABLES}
        self.sbd |= {"SBD_DEVICE": ";".join(disks)} if disks else {}
        others = (f"{name}={value}" for name, value in options.items() if name not in SBD_VARIABLES)
        self.unsupported += [pair for pair in others if not _HARMLESS_SBD.fullmatch(pair)]


def _parse_pairs(words: Iterable[str]) -> dict[str, str]:
    return {name: " ".join(value.split()) for name, sign, value in (word.partition("=") for word in words) if sign}


def _group_options(words: Iterable[str]) -> dict[str, list[str]]:
    """Group arguments by the preceding keyword. Arguments before the first keyword have the key ""."""
    groups: dict[str, list[str]] = {"": []}
    current = groups[""]
    for word in words:
        if word in _KEYWORDS:
            current = groups.setdefault(word, [])
        else:
            current.append(word)
    return groups

"""Converts pcs commands, from a script or a terminal session, to a CIB by running them on an empty cluster."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Final

from hasim.cib import Cib
from hasim.cib.secrets import mask_text
from hasim.importers.crmsh import DEFAULT_NODES, add_nodes
from hasim.importers.errors import ConfigImportError
from hasim.importers.pasted_text import PROMPT, SUDO
from hasim.pacemaker.primitives import list_primitives
from hasim.session import Session
from hasim.session.scenarios.options import MAX_NODES, is_host_name
from hasim.tools.pcs.invocation import tolerate_unknown_agents

_COMMAND: Final = re.compile(
    rf"\s*({SUDO})?(/usr/sbin/)?pcs\s+(-\S+\s+(\S+\s+)?)?"
    r"(resource|stonith|constraint|property|node|tag|alert|acl)\s+\S"
)
_REWRITES: Final = tuple(
    (re.compile(pattern, re.MULTILINE), instead)
    for pattern, instead in (
        (r"\\\n", " "),
        (r"\s--wait(=\S+)?(?=\s|$)", ""),
        (r"\buntil\s.*?(?=;\s*do\b|\n\s*do\b)", "until true"),
        (r"\bwhile\s(?!.*\bread\b).*?(?=;\s*do\b|\n\s*do\b)", "while false"),
        (rf"(?<![\w/.-]){SUDO}(?=[\w/])", ""),
        (r"(?<!\S)(?:/usr)?/sbin/(?=(?:pcs|reboot|shutdown|poweroff|halt)\b)", ""),
        (r"(\sresource\s+create\s+(\S+)\s.*\s)(?:--)?master(?=\s|$)", r"\1promotable \2-master"),
        (r"(\sresource\s+create\s.*\s)--clone(?=\s|$)", r"\1clone"),
        (r"(\sresource\s+)master\s+(\S+)\s+(\S+)", r"\1promotable \3 \2"),
        (r"\bpcs\s+cluster\s+(un)?standby\b", r"pcs node \1standby"),
        (r"\bpcs\s+property\s+set\s+--node[\s=]+(\S+)", r"pcs node attribute \1"),
        (r"\bpcs\s+cluster\s+remote-node\s+(add|remove)\b", r"pcs cluster node \1-guest"),
        (r"(\sconstraint\s+location\s+add(?:\s+\S+){3}\s+)score=", r"\1"),
        (r"\b(add-remote)\s+([\d.]+)\s+([\w.-]+)(?=\s|$)", r"\1 \3 \2"),
    )
)
"""What older and newer releases of pcs call otherwise, and what a file need not wait for."""
_MEMBERS: Final = (
    re.compile(r"\bpcs\s+cluster\s+(?:setup(?!.*\s--name)\s+(?:-\S+\s+)*\S+|setup|node\s+add)\s(.*)"),
    re.compile(r"\bpcs\s+(?:host|cluster)\s+auth\s(.*)"),
)
"""The commands that list the members of the cluster; `auth` may also name remote nodes."""
_OPTION: Final = re.compile(r"""(?<!\S)(?:-[up]\s*|--name[\s=]+)(?:'[^']*'|"[^"]*"|\S+)|(?<!\S)-\S+|\S+=\S*""")
_MEMBERS_END: Final = re.compile(r"[;&|#]|(?<!\S)(?:transport|totem|quorum|link)\s")
_VARIABLE: Final = re.compile(r"""(?m)^\s*(?:export\s+)?([A-Za-z_]\w*)=("[^"\n]*"|'[^'\n]*'|[^\s;]+)\s*(?:$|;|\#)""")
_REMOTE: Final = re.compile(r"\bpcs\s+cluster\s+node\s+add-(?:remote|guest)\s+([\w.-]+)")
_NODE_MENTIONS: Final = (
    re.compile(r"\bpcs\s+(?:node|stonith)\s+(?:attribute|utilization|standby|maintenance|level add \d+)\s+([\w.-]+)"),
    re.compile(r"\b(?:prefers|avoids)\s+(.*)"),
    re.compile(r"\bpcmk_host_list=[\"']?([^\"'\n]+)"),
    re.compile(r"#uname\s+eq\s+(?:string\s+)?([\w.-]+)"),
)
"""Other places where commands name nodes: one word, or several up to the first option."""
_FILE: Final = "/root/own.xml"
_FAILED: Final = "hasim: failed: "
_SYNTAX_ERROR: Final = re.compile(r"(?m)^/root/script: (.*(?:syntax error|unexpected EOF).*)")
"""Where the shell stops reading, as at the apostrophe in a sentence: it does nothing of what follows."""
_APOSTROPHE: Final = re.compile(r"(?<=[A-Za-z])'(?=(?:t|s|d|m|re|ve|ll)(?:[\s.,;:!?)]|$))")
_PREAMBLE: Final = f"""\
sudo() {{ "$@"; }}
set() {{ :; }}
exit() {{ :; }}
reboot() {{ :; }}
shutdown() {{ :; }}
poweroff() {{ :; }}
halt() {{ :; }}
systemctl() {{
  case "$*" in *reboot*|*poweroff*|*halt*) ;; *) command systemctl "$@" ;; esac
}}
pcs() {{
  case "$1 $2" in
    "cluster cib"|"cluster cib-push") ;;
    "cluster node") case "$3" in *-remote|*-guest) ;; *) return 0 ;; esac ;;
    "cluster "*|"host "*|"quorum "*|"pcsd "*|"stonith sbd"|"status "*|"status") return 0 ;;
    *" cleanup"|*" refresh"|*" failcount"|"resource relocate"|"resource restart"|"resource debug-"*) return 0 ;;
    "stonith fence"|"stonith confirm"|"stonith history") return 0 ;;
  esac
  command pcs "$@" || {{ echo "{_FAILED}pcs $*" >&2; return 1; }}
}}
"""
"""Makes a script work on a file: commands about machines do nothing. No failure ends it; those of pcs are named."""


def extract_script(text: str) -> str | None:
    """The commands in a text, without prompts and output; None if none of them configures anything."""
    if any(map(_COMMAND.match, text.split("\n"))):
        return text
    typed: list[str] = []
    goes_on = False
    for line in text.split("\n"):
        bare = re.sub(r"^\s*>\s", "", line) if goes_on else PROMPT.sub("", line, count=1)
        goes_on = (goes_on or bare != line) and bare.endswith("\\")
        typed += [bare] if bare != line or (typed and typed[-1].endswith("\\")) else []
    return "\n".join(typed) if any(map(_COMMAND.match, typed)) else None


def _keep_pcs_commands(text: str) -> str:
    """Only the commands of a text that has more than a script, such as a mail."""
    kept: list[str] = []
    for line in text.split("\n"):
        if _COMMAND.match(line) or (kept and kept[-1].endswith("\\")):
            kept.append(line)
    return "\n".join(kept)


def find_nodes(text: str) -> tuple[str, ...]:
    """The members of the cluster that the commands name, in that order; without any, the usual two."""
    for name, value in _VARIABLE.findall(text):
        text = re.sub(rf"\$(?:{name}\b|{{{name}}})", value.strip("\"'").replace("\\", r"\\"), text)
    remote = set(_REMOTE.findall(text))
    for pattern in _MEMBERS:
        lists = (_OPTION.sub("", _MEMBERS_END.split(listed)[0]) for listed in pattern.findall(text))
        found = dict.fromkeys(word.partition(",")[0] for words in lists for word in words.split())
        members = [name for name in found if is_host_name(name) and name not in remote]
        if members:
            return tuple(members)[:MAX_NODES]
    found = {}
    for words in (match[1] for one in _NODE_MENTIONS for match in one.finditer(text)):
        for word in re.split(r"[\s,;]+", re.split(r"\s-|\s\w+ (?=\w+=)", words)[0]):
            name = word.partition("=")[0]
            if is_host_name(name) and (word == name or word[-1:].isdigit() or "INF" in word):
                found.setdefault(name)
    return tuple(name for name in found if name not in remote)[:MAX_NODES] or DEFAULT_NODES


def _iter_failures(stderr: str) -> Iterator[str]:
    """The commands that failed, each with its first error."""
    error = ""
    for line in stderr.split("\n"):
        if line.startswith(_FAILED):
            yield line.removeprefix(_FAILED) + (error and f": {error}")
            error = ""
        elif line.startswith("Error: "):
            error = error or line.removeprefix("Error: ")


def run_script(script: str, nodes: tuple[str, ...] = ()) -> tuple[Cib, tuple[str, ...]]:
    """Return the CIB that the commands create, and those that failed. IntakeError if they configure nothing."""
    for pattern, instead in _REWRITES:
        script = pattern.sub(instead, script)
    script = re.sub(r"(?m)^(?!.*\bpcs\s).+", lambda line: _APOSTROPHE.sub("", line[0]), script)
    found: list[tuple[Cib, tuple[str, ...]]] = []
    error = ""
    for text in dict.fromkeys((script, _keep_pcs_commands(script))):
        names = nodes or find_nodes(text)
        session = Session("two-servers", nodes=list(names))
        node = session.nodes[0]
        session.write(node, _FILE, add_nodes(Cib.empty(), names).text())
        session.write(node, "/root/script", f"{_PREAMBLE}{text}\n")
        with tolerate_unknown_agents():
            result = session.run(node, f"CIB_file={_FILE} bash /root/script")
        broken = _SYNTAX_ERROR.findall(result.stderr)
        failed = (*_iter_failures(result.stderr), *broken)
        error = error or next(iter(failed), "")
        written = session.run(node, f"cat {_FILE}").stdout
        if written.strip() and (cib := Cib.parse(written)).resources.children:
            found.append((cib, failed))
            if not broken:
                break
    if not found:
        raise ConfigImportError("commands", error=mask_text(error) or "?")
    return max(reversed(found), key=lambda one: len(list_primitives(one[0])))

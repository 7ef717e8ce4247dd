"""Convert a script or transcript of pcs commands to a CIB by running it against an empty CIB file."""

import re
from collections.abc import Iterator
from posixpath import basename
from typing import Final

from hasim.core.cib import Cib
from hasim.core.cib.secrets import mask_text
from hasim.data import load_table
from hasim.importers.crmsh import DEFAULT_NODES, PROMPT, SUDO, add_nodes
from hasim.importers.errors import ConfigImportError
from hasim.importers.pcs_corosync import StackSettings
from hasim.replay.replay import Replay
from hasim.replay.scenarios.header_validation import MAX_NODES
from hasim.replay.scenarios.site_network import is_host_name
from hasim.simulator.stack.daemons.election import put_property
from hasim.simulator.stack.primitive_lookup import list_primitives
from hasim.simulator.tools.pcs.invocation import tolerate_unknown_agents

_COMMAND: Final = re.compile(
    rf"\s*({SUDO})?(/usr/sbin/)?pcs\s+(-\S+\s+(\S+\s+)?)?"
    r"(resource|stonith|constraint|property|node|tag|alert|acl)\s+\S"
)
_STACK_COMMAND: Final = re.compile(rf"\s*({SUDO})?(/usr/sbin/)?pcs\s+(quorum|cluster\s+(setup|config|link))\s")
_STACK_FILE_EDIT: Final = re.compile(
    r"(?m)^[^#\n]*(?:>\s*|\b(?:sed\s+-i|tee|vim?|nano)\b.*)\S*(?:corosync\.conf|/(?:sysconfig|default)/sbd)\b.*"
)
"""Matches a command that edits the Corosync or SBD settings directly."""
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
        (r"(\s(?:resource|stonith)\s+(?:create\s+\S+\s+\S+|update\s+\S+)(?:[ \t].*?)?[ \t])params(?=\s|$)", r"\1"),
        (r"(\sresource\s+)master\s+(\S+)\s+(\S+)", r"\1promotable \3 \2"),
        (r"\bpcs\s+cluster\s+(un)?standby\b", r"pcs node \1standby"),
        (r"\bpcs\s+property\s+set\s+--node[\s=]+(\S+)", r"pcs node attribute \1"),
        (r"\bpcs\s+cluster\s+remote-node\s+(add|remove)\b", r"pcs cluster node \1-guest"),
        (r"(\scolocation\s+add\s+\S+[ \t]+)(?!.*\swith\s)(?!with\s)", r"\1with "),
        (r"\b(add-remote)\s+([\d.]+)\s+([\w.-]+)(?=\s|$)", r"\1 \3 \2"),
    )
)
"""Substitutions that translate the syntax of other pcs releases and remove waits."""
_MEMBERS: Final = (
    re.compile(r"\bpcs\s+cluster\s+(?:setup(?!.*\s--name)\s+(?:-\S+\s+)*\S+|setup|node\s+add)\s(.*)"),
    re.compile(r"\bpcs\s+(?:host|cluster)\s+auth\s(.*)"),
)
"""Patterns for commands that list the cluster members. ``auth`` may also list remote nodes."""
_VALUE_OPTIONS: Final = r"name|join|consensus|token|transport|rrpmode|(?:addr|mcast|mcastport|ttl)[01]|\w+_\w+"
_OPTION: Final = re.compile(
    rf"""(?<!\S)(?:-[up]\s*|--(?:{_VALUE_OPTIONS})[\s=]+)(?:'[^']*'|"[^"]*"|\S+)|(?<!\S)(?:-\S+|\S+=\S*)"""
)
_MEMBERS_END: Final = re.compile(r"[;&|#]|(?<!\S)(?:transport|totem|quorum|link)\s")
_VARIABLE: Final = re.compile(
    r"""(?m)^[^\S\n]*(?:export\s+)?([A-Za-z_]\w*)=("[^"\n]*"|'[^'\n]*'|[^\s;]+)\s*(?:$|;|\#)"""
)
_REMOTE: Final = re.compile(r"\bpcs\s+cluster\s+node\s+add-(?:remote|guest)\s+([\w.-]+)")
_NODE_MENTIONS: Final = (
    re.compile(r"\bpcs\s+(?:node|stonith)\s+(?:attribute|utilization|standby|maintenance|level add \d+)\s+([\w.-]+)"),
    re.compile(r"\b(?:prefers|avoids)\s+([^;&|#\n]*)"),
    re.compile(r"""\bpcmk_host_(?:list|map)=["']?((?<=["'])[^"'\n]+|[^\s;"']+)"""),
    re.compile(r"""["']pcmk_host_(?:list|map)=([^"'\n]+)"""),
    re.compile(r"#uname\s+eq\s+(?:string\s+)?([\w.-]+)"),
)
"""Patterns for the other places where commands name nodes."""
_START: Final = rf"(?:^|[;&|])\s*(?:(?:do|then|else)\s+)?(?:{SUDO})?"
_CHANGE: Final = (
    r"(?:-f\s*\S+\s+)?(?:resource|stonith|constraint|property|node|tag|configure)\s+"
    r"(?!status|show|config|list|describe|cleanup|refresh|history|fence|failcount|verify|--)\w"
)
_UNREACHED_CHANGE: Final = re.compile(
    rf"{_START}(?:ssh\s.*\b(?:pcs|crm)|crm|(?!(?:/usr)?/sbin/)\S*/pcs|(?!pcs\s)(?i:[pcs]{{2,4}}|\wpcs|pcs\w|p\ws|pc\w)"
    rf"|\"?\$\{{?(?P<variable>\w+)\}}?\"?)\s+{_CHANGE}"
)
"""Matches a change that the import cannot apply because it uses ssh, crm, or a misspelled or unknown pcs name."""
_INCLUDE: Final = re.compile(
    rf"{_START}(?:(?:source|\.)\s+(?!/etc/|\S*(?:rc|profile)\b)|(?:bash|sh)\s+(?=\S+\.sh\b)|(?=\./\S+\.sh\b)"
    r"|cibadmin\s.*(?:-x|--xml-file)[\s=]+)(?P<path>[^\s;]+)"
)
"""Matches a command that reads further commands or XML from a file."""
_FILE: Final = "/root/own.xml"
_FAILED: Final = "hasim: failed: "
_STACK_FILE: Final = "/root/stack-commands"
"""The file that records the tab-separated arguments of each command that configures Corosync or SBD."""
_SYNTAX_ERROR: Final = re.compile(r"(?m)^/root/script: (.*(?:syntax error|unexpected EOF).*)")
"""Matches a shell syntax error, such as one caused by an apostrophe in prose."""
_APOSTROPHE: Final = re.compile(r"(?<=[A-Za-z])'(?=(?:t|s|d|m|re|ve|ll)(?:[\s.,;:!?)]|$))")


def _load_preamble() -> str:
    """Return the shell functions that are defined before the script runs."""
    text: str = load_table("texts", "pcs import")["preamble"]
    return text.replace("@STACK_FILE@", _STACK_FILE).replace("@FAILED@", _FAILED)


def extract_script(text: str) -> str | None:
    """Return the commands without prompts and output, or None if none of them configures anything."""
    lines = text.split("\n")
    # In a script, every line is a command, and "# " begins a comment. In a transcript, other lines are output.
    is_script = any(map(_COMMAND.match, lines))
    commands: list[str] = []
    is_continued = False
    for line in lines:
        is_comment = is_script and line.lstrip().startswith("#")
        has_prompt = bool(PROMPT.match(line)) and not is_comment
        if is_continued:
            line = re.sub(r"^\s*>\s", "", line)
        elif has_prompt:
            line = PROMPT.sub("", line, count=1)
        follows_backslash = bool(commands) and commands[-1].endswith("\\")
        if is_script or has_prompt or follows_backslash or _STACK_COMMAND.match(line):
            commands.append(line)
        is_continued = (is_continued or has_prompt) and line.endswith("\\")
    return "\n".join(commands) if any(map(_COMMAND.match, commands)) else None


def _keep_pcs_commands(text: str) -> str:
    """Keep only the pcs commands of a text that also contains prose."""
    kept: list[str] = []
    for line in text.split("\n"):
        if _COMMAND.match(line) or _STACK_COMMAND.match(line) or (kept and kept[-1].endswith("\\")):
            kept.append(line)
    return "\n".join(kept)


def find_nodes(text: str) -> tuple[str, ...]:
    """Return the cluster members that the commands name, or the default nodes."""
    for name, value in _VARIABLE.findall(text):
        text = re.sub(rf"\$(?:{name}\b|{{{name}}})", value.strip("\"'").replace("\\", r"\\"), text)
    remote = set(_REMOTE.findall(text))
    members = _find_listed_members(text, remote)
    if not members:
        members = [name for name in dict.fromkeys(_iter_mentioned_nodes(text)) if name not in remote]
    return tuple(members[:MAX_NODES]) or DEFAULT_NODES


def _find_listed_members(text: str, remote: set[str]) -> list[str]:
    """Return the members according to the first pattern of `_MEMBERS` that finds any, without the `remote` nodes."""
    for pattern in _MEMBERS:
        lists = (_OPTION.sub("", _MEMBERS_END.split(listed)[0]) for listed in pattern.findall(text))
        names = dict.fromkeys(word.partition(",")[0] for words in lists for word in words.split())
        members = [name for name in names if is_host_name(name) and name not in remote]
        if members:
            return members
    return []


def _iter_mentioned_nodes(text: str) -> Iterator[str]:
    """Yield the host names in the arguments that `_NODE_MENTIONS` matches, including repetitions."""
    for mention in _NODE_MENTIONS:
        for match in mention.finditer(text):
            arguments = re.split(r"\s-|\s\w+ (?=\w+=)", match[1])[0]
            for word in re.split(r"[\s,;]+", arguments):
                name = re.split("[=:]", word)[0]
                has_score = word[-1:].isdecimal() or "INF" in word
                is_option = "=" in word and not has_score
                if is_host_name(name) and not name.isdecimal() and not is_option:
                    yield name


def find_skipped_lines(script: str) -> tuple[str, ...]:
    """Return the lines that may change the real configuration, but have no effect in `run_script`."""
    assigned = {name for name, _ in _VARIABLE.findall(script)}
    written = {basename(path) for path in re.findall(r"(?:>|\btee\s|\bcluster\s+cib\s)\s*([^\s;>]+)", script)}
    skipped = []
    for line in map(str.strip, script.replace("\\\n", " ").split("\n")):
        code = re.split(r"(?:^|\s)#", line)[0]
        change, include = _UNREACHED_CHANGE.search(code), _INCLUDE.search(code)
        if (change and change["variable"] not in assigned) or (include and basename(include["path"]) not in written):
            skipped.append(line)
    return tuple(skipped)


def _iter_failures(stderr: str) -> Iterator[str]:
    """Yield each failed command with its first error."""
    error = ""
    for line in stderr.split("\n"):
        if line.startswith(_FAILED):
            yield line.removeprefix(_FAILED) + (error and f": {error}")
            error = ""
        elif line.startswith("Error: "):
            error = error or line.removeprefix("Error: ")


def run_script(
    script: str, nodes: tuple[str, ...] = (), settings: StackSettings | None = None
) -> tuple[Cib, tuple[str, ...]]:
    """Return the resulting CIB and the failed commands, and add the Corosync and SBD options to `settings`.

    Raise ConfigImportError if no resource is created.
    """
    for pattern, replacement in _REWRITES:
        script = pattern.sub(replacement, script)
    script = re.sub(r"(?m)^(?!.*\bpcs\s).+", lambda line: _APOSTROPHE.sub("", line[0]), script)
    candidates: list[tuple[Cib, tuple[str, ...], str]] = []
    error = ""
    for text in dict.fromkeys((script, _keep_pcs_commands(script))):
        names = nodes or find_nodes(text)
        session = Replay({"hasim": 1, "scenario": "two-servers", "nodes": list(names)})
        node = session.nodes[0]
        session.write(node, _FILE, add_nodes(Cib.empty(), names).text())
        session.write(node, "/root/script", f"{_load_preamble()}{text}\n")
        with tolerate_unknown_agents():
            result = session.apply({"at": node, "run": f"CIB_file={_FILE} bash /root/script"}).result
        syntax_errors = _SYNTAX_ERROR.findall(result.stderr)
        failed = (*_iter_failures(result.stderr), *syntax_errors)
        error = error or next(iter(failed), "")
        written = session.world.machines[node].files.read(_FILE)
        if written.strip() and (cib := Cib.parse(written)).resources.children:
            candidates.append((cib, failed, session.run(node, f"cat {_STACK_FILE}").stdout))
            if not syntax_errors:
                break
    if not candidates:
        raise ConfigImportError("commands", error=mask_text(error) or "?")
    cib, failed, commands = max(reversed(candidates), key=lambda candidate: len(list_primitives(candidate[0])))
    settings = settings or StackSettings()
    for line in commands.splitlines():
        settings.run_command(line.removesuffix("\t").split("\t"))
    settings.unsupported += [line.strip() for line in _STACK_FILE_EDIT.findall(script)]
    if settings.sbd is not None:  # The DC sets this property when it finds sbd running.
        cib = cib.with_section(put_property(cib.crm_config, "have-watchdog", "true"))
    return cib, failed

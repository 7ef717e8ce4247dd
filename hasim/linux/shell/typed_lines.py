"""History expansion, and hints for lines that were pasted from a web page."""

from __future__ import annotations

import re
from collections.abc import Sequence

_QUOTED = r"""'[^']*'|"(?:[^"\\]|\\.)*"|\\."""
_EVENT = re.compile(rf"{_QUOTED}|(?<!\S)(?:#.*|(?P<event>![!$])(?![^\s;|&]))")
_LITERAL = re.compile(rf"{_QUOTED}|(?<!\S)#.*", re.ASCII)
_PROMPT = re.compile(
    r"\s*(\[[^]\n]*[@~][^]\n]*\] ?[#$]|\[[\w.-]+\][#$]|[\w.-]+@[\w.-]+:?[\w~/.-]* ?[#$>]|[\w.-]+:[~/]\S* ?[#$>]"
    r"|crm\([\w./-]+\)[\w ]*#|(?:root|[\w.-]*\d) ?[#$](?= )|[$%](?= )) *(?=\S)"
)
_COMMENTED_COMMAND = re.compile(
    r"\s*# ?(?:sudo )?(?:pcs|crm|crm_\w+|cibadmin|corosync-\w+|drbdadm|systemctl|firewall-cmd"
    r"|dnf|yum|zypper|apt|apt-get)(?: [ -~]*)?"
)
_LOOKALIKES = {
    "\u2018": "'", "\u2019": "'", "\u201c": '"', "\u201d": '"', "\u2033": '"', "\u2013": "- or --", "\u2014": "--",
    "\u2010": "-", "\u2011": "-", "\u2212": "-", "\uff0d": "-", "\u00a0": "a space", "\u3000": "a space",
}  # fmt: skip
"""Typographic characters that web pages and input methods substitute for shell characters."""


def expand_history(text: str, history: Sequence[str]) -> str:
    """Replace the unquoted words ``!!`` and ``!$`` in the first line by the last command and its last word.

    >>> expand_history("sudo !!", ["pcs status"])
    'sudo pcs status'
    """
    if not history or "!" not in text:
        return text
    events = {"!!": history[-1], "!$": history[-1].split()[-1]}
    first, newline, rest = text.partition("\n")
    return _EVENT.sub(lambda match: events.get(match["event"], match[0]), first) + newline + rest


def is_commented_command(line: str) -> bool:
    """Return whether a comment looks like an administration command that was pasted with root's ``#`` prompt."""
    return _COMMENTED_COMMAND.fullmatch(line) is not None


def format_paste_hint(text: str, *, has_failed: bool) -> str:
    """Return a line of advice if a command has a prompt or typographic characters, or else an empty string."""
    if is_commented_command(text):
        return "hasim: this line is a comment; to run it, remove the leading #\n"
    if has_failed and (prompt := _PROMPT.match(text)):
        advice = "type the command in the crm shell, or after crm and its level" if "crm(" in prompt[1] else "remove it"
        return f"hasim: '{prompt[1]}' looks like a prompt; {advice}\n"
    command = _LITERAL.sub("", text.partition("<<")[0])
    if found := next((char for char in command if char in _LOOKALIKES), ""):
        return f"hasim: the line contains '{found}' (U+{ord(found):04X}); replace it with {_LOOKALIKES[found]}\n"
    return ""

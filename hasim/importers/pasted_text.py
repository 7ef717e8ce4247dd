"""Extracts crm configure statements from a pasted text, without prompts and the commands around them."""

from __future__ import annotations

import re
from dataclasses import dataclass
from itertools import pairwise
from typing import Final

from hasim.tools.crmsh.parser.statement import KEYWORDS

PROMPT: Final = re.compile(
    r"""^\s*(
        \[[^\]\s]+\s[^\]]*\][#$]\s*            # [root@node1 ~]#
        | [\w.-]+@[\w.-]+:[^\s#$]*\s*[#$]\s    # root@node1:~#
        | [\w.-]+:[^\s#$]*\s[#$]\s             # node1:~ #
        | crm\([^)]*\)[\w/]*[#>]\s*            # crm(live/node1)configure#
        | [#$]\s+(?=(sudo|crm|pcs)\s)             # # crm configure show
    )""",
    re.VERBOSE,
)
SUDO: Final = r"sudo[ \t]+(?:(?:-[A-Za-z]*[CDRTUghprtu]|--(?:user|group|host))[ \t]+[^\s-]\S*[ \t]+|-\S+[ \t]+)*"
"""`sudo` before a command, with its options; some of them take a word."""
_CRM: Final = rf"({SUDO})?(/usr/sbin/)?crm(\s+-\S+)*\s+(configure|cfg|conf)"
_COMMAND: Final = re.compile(rf"^{_CRM}\s+", re.ASCII)
_WRAPPER: Final = re.compile(
    rf"{_CRM}?\s*(load\s+\w+\s+-\s*)?(<<-?\s*\S+)?|EOF|END|commit|verify|up|end|exit|quit|bye|[\"']"
)
"""Text around statements that are passed to crm by a shell, or typed into it."""
_LOG_LINE: Final = re.compile(r"^(INFO|WARNING|ERROR|DEBUG):")


@dataclass(frozen=True, slots=True)
class ExtractedStatements:
    """The lines of the statements, and the lines that were left out."""

    lines: tuple[str, ...]
    dropped: tuple[str, ...] = ()


def extract_statements(text: str) -> ExtractedStatements:
    r"""Extract the statements from a text; the result has no lines if the text is not in the configure language.

    >>> statements("[root@n1 ~]# crm configure show\nprimitive a Dummy\n[root@n1 ~]# ").lines
    ('primitive a Dummy',)
    """
    kept: list[str] = []
    dropped: list[str] = []
    goes_on, quote = False, ""
    for line in text.split("\n"):
        plain = line.rstrip()
        if quote and plain.endswith(quote):  # crm configure "primitive ..."
            plain, quote = plain[:-1], ""
        if goes_on:
            plain = re.sub(r"^\s*>\s", "    ", plain)
            kept.append(plain)
        else:
            statement, quote = _extract_statement(plain)
            if statement is not None:
                kept.append(statement)
            elif plain.strip() and not _WRAPPER.fullmatch(PROMPT.sub("", plain, count=1).strip()):
                dropped.append(plain.strip())
            plain = statement or ""
        goes_on = plain.endswith("\\")
    begun = sum(1 for line in kept if _get_first_word(line) in KEYWORDS)
    strange = sum(1 for line in dropped if not PROMPT.match(line) and not _LOG_LINE.match(line))
    if not begun or strange > begun:  # a sentence of a mail may also begin with "order"
        return ExtractedStatements(())
    return ExtractedStatements(tuple(kept), tuple(dropped))


def _get_first_word(line: str) -> str:
    return line.split(None, 1)[0] if line.strip() else ""


def _extract_statement(line: str) -> tuple[str | None, str]:
    """Return the statement in a line, and the quotation mark that the shell still expects ("" for none).

    The statement is "" for an empty line or a comment, None for any other line.
    """
    bare = PROMPT.sub("", line, count=1).strip()
    shorter, quote = _COMMAND.sub("", bare, count=1), ""
    if shorter != bare and shorter[:1] in ("'", '"'):
        quote, shorter = shorter[0], shorter[1:]
        if shorter.endswith(quote):
            quote, shorter = "", shorter[:-1]
    if _get_first_word(shorter) in KEYWORDS:
        return shorter, quote
    if not line.strip() or line.lstrip().startswith("#"):
        return (line.strip() if not PROMPT.match(line) else None), ""
    return None, ""


def strip_mail_quotes(text: str) -> str:
    """Return a mail's quotation without its marks, and any other text unchanged.

    On a terminal, lines that continue one with a backslash at its end begin with the same mark; these are kept.
    """
    lines = text.split("\n")
    quoted = [line for line in lines if line.startswith(">")]
    continued = any(a.endswith("\\") and a[:1] != ">" and b.startswith(">") for a, b in pairwise(lines))
    if continued or 2 * len(quoted) <= sum(1 for line in lines if line.strip()):
        return text
    return "\n".join(re.sub(r"^(> ?)+", "", line) for line in quoted)

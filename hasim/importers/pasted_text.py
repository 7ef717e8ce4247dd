"""Extract ``crm configure`` statements from pasted text with prompts, shell commands or mail quoting."""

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
"""``sudo`` and its options, some of which take an argument."""
_CRM: Final = rf"({SUDO})?(/usr/sbin/)?crm(\s+-\S+)*\s+(configure|cfg|conf)"
_COMMAND: Final = re.compile(rf"^{_CRM}\s+", re.ASCII)
_WRAPPER: Final = re.compile(
    rf"{_CRM}?\s*(load\s+\w+\s+-\s*)?(<<-?\s*\S+)?|EOF|END|commit|verify|up|end|exit|quit|bye|[\"']"
)
"""Shell or crm syntax that surrounds statements."""
_LOG_LINE: Final = re.compile(r"^(INFO|WARNING|ERROR|DEBUG):")


@dataclass(frozen=True, slots=True)
class ExtractedStatements:
    """The statement lines, and the lines that were dropped."""

    lines: tuple[str, ...]
    dropped: tuple[str, ...] = ()


def extract_statements(text: str) -> ExtractedStatements:
    r"""Extract the statements from a text; none if it is not in the crm configure language.

    >>> extract_statements("[root@n1 ~]# crm configure show\nprimitive a Dummy\n[root@n1 ~]# ").lines
    ('primitive a Dummy',)
    """
    kept: list[str] = []
    dropped: list[str] = []
    continued, quote = False, ""
    for line in text.split("\n"):
        plain = line.rstrip()
        if quote and plain.endswith(quote):  # crm configure "primitive ..."
            plain, quote = plain[:-1], ""
        if continued:
            plain = re.sub(r"^\s*>\s", "    ", plain)
            kept.append(plain)
        else:
            statement, quote = _extract_statement(plain)
            if statement is not None:
                kept.append(statement)
            elif plain.strip() and not _WRAPPER.fullmatch(PROMPT.sub("", plain, count=1).strip()):
                dropped.append(plain.strip())
            plain = statement or ""
        continued = plain.endswith("\\")
    statement_count = sum(1 for line in kept if _get_first_word(line) in KEYWORDS)
    unknown_count = sum(1 for line in dropped if not PROMPT.match(line) and not _LOG_LINE.match(line))
    if not statement_count or unknown_count > statement_count:  # Prose can also start with a keyword such as "order".
        return ExtractedStatements(())
    return ExtractedStatements(tuple(kept), tuple(dropped))


def _get_first_word(line: str) -> str:
    return line.split(None, 1)[0] if line.strip() else ""


def _extract_statement(line: str) -> tuple[str | None, str]:
    """Return the statement in a line and the shell quote that is still open, if any.

    Blank lines and comments are returned as they are, and unrelated lines as None.
    """
    bare = PROMPT.sub("", line, count=1).strip()
    statement, quote = _COMMAND.sub("", bare, count=1), ""
    if statement != bare and statement[:1] in ("'", '"'):
        quote, statement = statement[0], statement[1:]
        if statement.endswith(quote):
            quote, statement = "", statement[:-1]
    if _get_first_word(statement) in KEYWORDS:
        return statement, quote
    if not line.strip() or line.lstrip().startswith("#"):
        return (line.strip() if not PROMPT.match(line) else None), ""
    return None, ""


def strip_mail_quotes(text: str) -> str:
    """Remove the ``>`` marks from a quoted mail, but not the shell's identical continuation prompts."""
    lines = text.split("\n")
    quoted = [line for line in lines if line.startswith(">")]
    continued = any(
        previous.endswith("\\") and previous[:1] != ">" and following.startswith(">")
        for previous, following in pairwise(lines)
    )
    if continued or 2 * len(quoted) <= sum(1 for line in lines if line.strip()):
        return text
    return "\n".join(re.sub(r"^(> ?)+", "", line) for line in quoted)

"""Convert ``crm configure`` statements to a CIB."""

import re
from dataclasses import dataclass
from itertools import count, pairwise
from typing import Final

from hasim.core.cib import Cib, Element
from hasim.core.cib.ids import is_id, sanitize_id
from hasim.core.cib.secrets import mask_text
from hasim.importers.errors import ConfigImportError
from hasim.replay.scenarios.host_requirements import list_parameter_values
from hasim.simulator.stack.fencing.devices import parse_host_map
from hasim.simulator.stack.fencing.stubs import HOST_PARAMETERS, parse_hostlist
from hasim.simulator.tools.crm.language.diagnostics import Severity
from hasim.simulator.tools.crm.language.draft_cib import DraftCib
from hasim.simulator.tools.crm.language.load import load_statements
from hasim.simulator.tools.crm.language.parser.statement import KEYWORDS

BUILTIN_ATTRIBUTE: Final = re.compile(r"#[\w.-]+")
"""Matches the name of a built-in node attribute, which Pacemaker evaluates itself."""
DEFAULT_NODES: Final = ("node1", "node2")
MAX_ERRORS: Final = 3
_COMMAND_WORDS: Final = (*KEYWORDS, "crm", "commit", "verify", "show", "up", "end", "exit", "quit", "bye", "EOF")
"""The words that begin a line, unless a backslash has joined it to the previous one."""
UNKNOWN_AGENT_MESSAGE: Final = "got no meta-data, does this RA exist?"
"""The error that crm prints for an agent that is not installed. It is ignored because a stub replaces the agent."""


def parse_statements(text: str) -> tuple[Cib, tuple[str, ...]]:
    """Return the CIB and the names of any guessed nodes. Raise ConfigImportError with the first errors."""
    draft = DraftCib(Cib.empty())
    loaded = load_statements(draft, text)
    errors = [
        message
        for message in draft.messages
        if message.level is Severity.ERROR and not message.text.endswith(UNKNOWN_AGENT_MESSAGE)
    ]
    if errors or not loaded:
        details = "; ".join(
            f"{message.line}: {message.text}" if message.line else message.text for message in errors[:MAX_ERRORS]
        )
        raise ConfigImportError("crm", error=mask_text(details) or "?")
    if word := _find_stray_word(draft.cib):
        raise ConfigImportError("stray-word", word=word)
    return add_guessed_nodes(_fix_nvpair_ids(draft.cib))


def _find_stray_word(cib: Cib) -> str:
    """Return a word that was read as a setting without a value, but cannot be meant as one, or ""."""
    settings = (cib.crm_config, cib.rsc_defaults, cib.op_defaults)
    for section in cib.configuration.children:
        for pair in section.walk():
            name = pair.get("name")
            if pair.tag != "nvpair" or not name or pair.get("value") is not None or pair.get("id-ref"):
                continue
            if section in settings or name in _COMMAND_WORDS:
                return name
    return ""


def expand_topology(cib: Cib, text: str) -> Cib:
    """Apply a ``fencing_topology`` that has no targets to all nodes, which were unknown when `text` was parsed."""
    topology = cib.configuration.first("fencing-topology")
    if topology is None or topology.children:
        return cib
    draft = DraftCib(Cib.empty().with_section(cib.nodes))
    load_statements(draft, text)
    return cib.with_section(draft.cib.section("fencing-topology"))


def add_guessed_nodes(cib: Cib) -> tuple[Cib, tuple[str, ...]]:
    """Add the mentioned or default nodes to a CIB that has none. Return the CIB and the added names."""
    if cib.nodes.all("node"):
        return cib, ()
    names = find_mentioned_nodes(cib) or DEFAULT_NODES
    return add_nodes(cib, names), names


def _fix_nvpair_ids(cib: Cib) -> Cib:
    """Repair the ids that crm derives from names such as ``#health-disk``."""
    pairs = [element for element in cib.configuration.walk() if element.tag == "nvpair" and not is_id(element.id)]
    for pair in (element for element in pairs if BUILTIN_ATTRIBUTE.fullmatch(element.get("name") or "")):
        cib = cib.edit(pair, pair.with_attributes({"id": sanitize_id(pair.id)}))
    return cib


def add_nodes(cib: Cib, names: tuple[str, ...]) -> Cib:
    """Add nodes to a CIB."""
    nodes = cib.nodes
    for name in names:
        used = {node.id for node in nodes.children}
        free = next(text for text in map(str, count(len(nodes.children) + 1)) if text not in used)
        nodes = nodes.with_child(Element("node", {"id": free, "uname": name}))
    return cib.with_section(nodes)


def find_mentioned_nodes(cib: Cib) -> tuple[str, ...]:
    """Return the nodes named by constraints and fence devices, in document order."""
    names: list[str] = []
    for element in cib.configuration.walk():
        names += _list_named_hosts(element)
    return tuple(dict.fromkeys(name for name in names if name))


def _list_named_hosts(element: Element) -> list[str]:
    """Return the hosts that one element of a constraint or fence device names. Some names may be empty."""
    if element.tag == "rsc_location" and (node := element.get("node")):
        return [node]
    value = element.get("value") or ""
    if element.tag == "expression" and element.get("attribute") == "#uname":
        return [value]
    if element.tag == "nvpair" and element.get("name") == "pcmk_host_list":
        return re.split(r"[\s,;]+", value.strip())
    if element.tag == "nvpair" and element.get("name") == "pcmk_host_map":
        return list(parse_host_map(value))
    if element.get("class") == "stonith" and not (element.get("type") or "").startswith("fence_"):
        return [name for text in list_parameter_values(element, *HOST_PARAMETERS) for name in parse_hostlist(text)]
    return []


PROMPT: Final = re.compile(
    r"""^\s*(
        \[[^\]\s]+\s[^\]]*\][#$]\s*            # [root@node1 ~]#
        | [\w.-]+@[\w.-]+:[^\s#$]*\s*[#$]\s    # root@node1:~#
        | [\w.-]+:[^\s#$]*\s[#$]\s             # node1:~ #
        | crm\([^)]*\)[\w/]*[#>]\s*            # crm(live/node1)configure#
        | ([\w.-]+\s?)?[#$]\s+(?=(sudo|crm|crm_mon|pcs)(\s|$))  # node1# crm configure show
    )""",
    re.VERBOSE,
)
SUDO: Final = r"sudo[ \t]+(?:(?:-[A-Za-z]*[CDRTUghprtu]|--(?:user|group|host))[ \t]+[^\s-]\S*[ \t]+|-\S+[ \t]+)*"
"""A pattern for ``sudo`` and its options, some of which take an argument."""
_CRM: Final = rf"({SUDO})?(/usr/sbin/)?crm(\s+-\S+)*\s+(con[figure]*|cfg)"
_COMMAND: Final = re.compile(rf"^{_CRM}\s+", re.ASCII)
_WRAPPER: Final = re.compile(
    rf"{_CRM}?\s*(load\s+\w+\s+-\s*)?(<<-?\s*\S+)?|({_CRM}\s+)?show|EOF|END|commit|verify|up|end|exit|quit|bye|[\"']?"
    rf"|({SUDO})?(crm_mon|(crm|pcs) status)( .*)?"
)
"""Matches the shell or crm syntax that surrounds statements."""
_PRIMITIVE: Final = re.compile(r"primitive \S+ (\w+:\S|\S+ +(\\|params |op |meta ))")
_LOG_LINE: Final = re.compile(r"^(INFO|WARNING|ERROR|DEBUG):")


@dataclass(frozen=True, slots=True)
class ExtractedStatements:
    """The crm statements extracted from a text, and the lines that were dropped."""

    lines: tuple[str, ...]
    dropped: tuple[str, ...] = ()


def extract_statements(text: str) -> ExtractedStatements:
    r"""Extract the ``crm configure`` statements from a text. The result is empty for any other format.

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
    # Prose can also start with a keyword such as "order".
    if not statement_count or (unknown_count > statement_count and not any(map(_PRIMITIVE.match, kept))):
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

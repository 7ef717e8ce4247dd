"""Find and mask passwords and other secrets in a configuration.

Agent metadata does not mark secret parameters. They are recognized by their name or by the form of their value, such
as ``password=...`` in mount options, credentials in a URL, or the arguments of a command line. Sessions go further
and keep only the values that the simulation reads; see `hasim.replay.files.masking`.

All patterns run in linear time, because the input is untrusted.
"""

import re
from collections.abc import Callable, Collection, Iterable, Iterator
from functools import cache
from typing import Final

from hasim.core.cib.document import Cib
from hasim.core.cib.element import Element
from hasim.core.cib.xml import COMMENT
from hasim.data import load_toml

MASK: Final = "********"

Span = tuple[int, int]

_NAMED: Final = re.compile(
    r"passw|passphrase|passcode|secret|credential|community|token|kennwort|パスワード|暗証"
    r"|(activation|license|licence|product|registration|reg)_?(key|code)|sst_auth"
    r"|(api|access|private|auth|application|consumer|shared|encryption|account|storage|master|ssh|hmac|signing)_?key"
    r"|(?<!by)pass(_|$)|pwd?(_|$)|(^|_)(key|psk|pin|kg|cookie|otp)(_?\d+)?$"
)
_SECRET_METADATA_NAME: Final = re.compile(
    r"_(script|file|path|dir|command|method|type|prompt|timeout|ttl|length|backend|binary|empty|enabled|url|uri|host)s?$"
    r"|script$|file$|^public|(^|_)totem_token"
)
"""Matches parameters that only describe a secret, such as its file, script or timeout."""
_FUNCTIONAL: Final = re.compile(r"pcmk_|#|(fail-count|last-failure|master)-.*=[+-]?(\d+|INFINITY)$")
"""Matches ``name=value`` for attributes that Pacemaker reads. These names can include node and resource names."""
_NUMBER: Final = re.compile(r"(0x)?[0-9a-f]{1,16}", re.IGNORECASE)
"""Matches a ``key`` value that only identifies a node, such as a disk reservation key."""
_MASKED: Final = re.compile(r"(\*{8}|REDACTED)\d*")

_NAME: Final = re.compile(r"(?<![\w.-])([\w.-]++)\"?\s*+[=:]\s*+|(?<!\S)--?([\w-]++)[ \t]++(?!-)")
_QUOTED: Final = r"""\\?"(?P<double>[^"]*?)\\?"|'(?P<single>[^']*+)'"""
_ASSIGNED_VALUE: Final = re.compile(rf"""{_QUOTED}|(?P<bare>(?:(?![;&]{{1,2}}(?:[\w.-]+=|\s|$))[^\s,"'])+)""")
"""Matches an assigned value, which ends at whitespace, a comma, or a semicolon before the next name."""
_DEFAULT_VALUE: Final = re.compile(r"""[-=+?]?["']?(?P<bare>[^}"'\n]*+)""")
"""Matches the rest of a shell expansion such as ``${PASSWORD:-X}``, after the colon."""
_PROMPT: Final = re.compile(r"""\b(?:read|echo|printf)(?: ++-\w++){0,3} ++(?:"[^"\n]*+"|'[^'\n]*+')\Z""")
_ARGUMENT: Final = rf"""(?:{_QUOTED}|(?P<bare>(?!-)[^\s"';|&]++))"""
_READER: Final = r"(?<![\w/.-])(?:(?:/usr)?/s?bin/)?(?P<reader>(?:ch|smb|ht)?passwd|sudo -S|--password-stdin)(?![\w.-])"
"""A command that reads passwords from its standard input."""
_PIPE_TO_READER: Final = re.compile(rf"(?<!\|)\|\s*+[^\n|;&]{{0,100}}?{_READER}")
_SHELL_WORD: Final = r"""(?:"[^"]*+"|'[^']*+'|[^\s"';|&<>()])+"""
_PRINTER: Final = re.compile(rf"\b(?:echo|printf|yes)(?: ++-[neE]++(?!\S))*(?P<words>(?:[ \t]++{_SHELL_WORD})+)")
_HERE_STRING: Final = re.compile(rf"{_READER}[^\n|;&<]{{0,100}}+<<< *+\$?(?P<words>{_SHELL_WORD})")
_HERE_DOCUMENT: Final = re.compile(r"""(?<!<)<<-? *+["'\\]?(\w++)""")
_WORD_PART: Final = re.compile(r"""\\?"([^"]*?)\\?"|'([^']*+)'|((?:(?!\\"|\$')[^\s"'])+)""")
_INPUT_LINE: Final = re.compile(r"(?:\\n|\n)*((?:(?!\\n).)*)")
_COMMAND: Final = re.compile(r"""(?:(?!=["'-])[^\n;|&])+""")
"""One command in a script or in the value of a parameter."""
_WORD: Final = re.compile(r"""[^\s"']++""")
_OPTION_VALUE: Final = re.compile(rf"[ \t]*+{_ARGUMENT}")
_OPTION: Final = re.compile(r"(?<!\S)--?(?!inf(inity)?\b|[UL] \S++$)[a-z]", re.IGNORECASE)
"""Matches the start of an option, but not a negative score or a file system label or UUID."""
_COMMAND_PARAMETER: Final = re.compile(r"cmd|command|script|args|opts|options")
_FREE_TEXT_ATTRIBUTES: Final = ("value", "path", "options", "run-command")
"""XML attributes that hold free text."""
_RULE_ATTRIBUTES: Final = ("attribute", "score-attribute", "node-attribute")
"""XML attributes in which constraints and rules name the node attribute that they refer to."""


@cache
def _load_patterns(table: str) -> tuple[re.Pattern[str], ...]:
    return tuple(re.compile(pattern.replace("{argument}", _ARGUMENT)) for pattern in load_toml("secrets")[table])


def is_secret(name: str) -> bool:
    """Return whether a parameter with the given name holds a password or another secret.

    >>> [is_secret(name) for name in ("passwd", "api_token", "secretKey", "passwd_script", "login_timeout")]
    [True, True, True, False, False]
    """
    snake_case = re.sub(r"(?<=[a-z\d])(?=[A-Z])|\W", "_", name).lower()
    return _NAMED.search(snake_case) is not None and _SECRET_METADATA_NAME.search(snake_case) is None


def find_secrets(text: str, programs: Collection[str] = ()) -> list[Span]:
    """Find the secrets in free text, a command line or a script.

    Parameters
    ----------
    text : str
        The text to search.
    programs : collection of str, optional
        Programs whose options ``-p`` and ``-P`` are harmless, besides ``ps``. For any other program, they are assumed
        to take a password.

    Returns
    -------
    list of (int, int)
        The start and end of each secret, without its quotes, in order and without overlaps.

    Examples
    --------
    >>> find_secrets("mkdir -p /x; mysql -phunter2", ["mkdir"])
    [(21, 28)]
    """
    named = (
        match for form in _load_patterns("named_forms") for match in form.finditer(text) if is_secret(match["name"])
    )
    formed = (match for form in _load_patterns("forms") for match in form.finditer(text))
    matches = (*_iter_assigned_secrets(text), *_iter_password_options(text, programs), *named, *formed)
    found = [match.span(match.lastgroup or 0) for match in matches]  # The last named group holds the secret.
    spans: list[Span] = []
    for start, end in sorted((*found, *_iter_password_input(text))):
        if spans and start < spans[-1][1]:  # Merge overlapping spans.
            spans[-1] = spans[-1][0], max(end, spans[-1][1])
        elif start < end and not is_masked(text[start:end]):
            spans.append((start, end))
    return spans


def _iter_assigned_secrets(text: str) -> Iterator[re.Match[str]]:
    """Yield the values in ``password=X``, ``password: X`` and ``--password X``."""
    position = 0
    while match := _NAME.search(text, position):
        assigned_name, option_name = match.groups()
        name, position = assigned_name or option_name, match.end()
        if not is_secret(name) or _is_end_of_prompt(text, position) or _is_corosync_timeout(match):
            continue
        is_expansion = text.endswith("${", 0, match.start())
        # The last group of this match is the value without its quotes.
        value = (_DEFAULT_VALUE if is_expansion else _ASSIGNED_VALUE).match(text, position)
        if value is not None and not _is_harmless(name, value[value.lastgroup or 0]):
            position = value.end()
            yield value


def _is_corosync_timeout(name: re.Match[str]) -> bool:
    """Return whether a name is ``token:`` in a command about corosync.conf, where a pattern may follow it."""
    return re.fullmatch(r"token\w*:\s*", name[0]) is not None and "corosync.conf" in name.string


def _is_end_of_prompt(text: str, position: int) -> bool:
    """Return whether the quote at a position closes a prompt, as in ``read -p "Password: " X``, and opens no value."""
    is_last_quote = re.fullmatch(r"""["'][\s;]?""", text[position : position + 2])
    return bool(is_last_quote and _PROMPT.search(text, max(position - 100, 0), position + 1))


def _iter_password_options(text: str, programs: Collection[str]) -> Iterator[re.Match[str]]:
    """Yield the values of short options such as ``-pX`` and ``-P X``."""
    # Pairs of a pattern for a program's name and the option letters with which that program takes a password.
    clients = list(
        zip(_load_patterns("password_options"), load_toml("secrets")["password_options"].values(), strict=True)
    )
    harmless = {*programs, *load_toml("secrets")["programs_without_password"]}
    for command in _COMMAND.finditer(text):
        # Assume -p and -P until a word names a client with options of its own, or a harmless program.
        password_letters, has_client, value_end = "pP", False, 0
        for word in _WORD.finditer(text, command.start(), command.end()):
            name = word[0].rpartition("/")[2]
            if word.start() < value_end:
                continue
            if word[0][0] == "-":
                takes_password = len(word[0]) > 1 and word[0][1] in password_letters
                if takes_password and (value := _OPTION_VALUE.match(text, word.start() + 2)):
                    value_end = value.end()
                    yield value
            elif client_letters := next((letters for client, letters in clients if client.fullmatch(name)), ""):
                password_letters, has_client = client_letters, True
            elif name in harmless and not has_client:
                password_letters = ""


def _iter_password_input(text: str) -> Iterator[Span]:
    """Yield the passwords that a pipe, a here-string or a here-document passes to a command such as passwd."""
    position = 0
    for pipe in _PIPE_TO_READER.finditer(text):
        end, is_group = pipe.start(), False
        # Walk back over the commands that feed the pipe. There can be several, as in "(echo a; echo a) | passwd".
        for printer in reversed(list(_PRINTER.finditer(text, position, end))):
            gap = text[printer.end() : end]
            is_group = is_group or ")" in gap or "}" in gap
            intervening_text = gap.strip(" \t\n;&)}" if is_group else " \t")
            if intervening_text:
                break
            yield from _split_input(text, printer.span("words"), pipe["reader"])
            end = printer.start()
        position = pipe.end()
    for match in _HERE_STRING.finditer(text):
        yield from _split_input(text, match.span("words"), match["reader"])
    # `delimiter` is set while inside a here-document, every line of which holds a password.
    delimiter = reader = ""
    for line in re.finditer(r"\S.*", text):
        if delimiter and line[0].rstrip(" \"'") == delimiter:
            delimiter = ""
        elif delimiter:
            user_length = line[0].find(":") + 1 if reader == "chpasswd" else 0  # It reads USER:PASSWORD.
            yield line.start() + user_length, line.end()
        elif (document := _HERE_DOCUMENT.search(line[0])) and (command := re.search(_READER, line[0])):
            delimiter, reader = document[1], command["reader"]


def _split_input(text: str, words: Span, reader: str) -> Iterator[Span]:
    """Yield the password spans in shell words, excluding quotes, printf formats and chpasswd user names."""
    parts = [part.span(part.lastindex or 0) for part in _WORD_PART.finditer(text, *words)]
    for part in parts:
        for line in _INPUT_LINE.finditer(text, *part):
            start, end = line.span(1)
            if reader == "chpasswd":
                if ":" not in line[1] and part != parts[-1]:
                    continue
                start += line[1].find(":") + 1
            if text[start:end] != "%s":
                yield start, end


def replace_spans(text: str, spans: Iterable[Span], replace: Callable[[str], str]) -> str:
    """Replace each of the ordered, disjoint spans by the result of calling `replace` on its text."""
    parts, position = [], 0
    for start, end in spans:
        parts += [text[position:start], replace(text[start:end])]
        position = end
    return "".join(parts) + text[position:]


def mask_text(text: str) -> str:
    """Replace everything that `find_secrets` finds with asterisks.

    >>> mask_text("username=b,password=c,ro"), mask_text("https://me:mine@host/x")
    ('username=b,password=********,ro', 'https://me:********@host/x')
    """
    return replace_spans(text, find_secrets(text), lambda _: MASK)


def mask_output(text: str, line: str) -> str:
    """Return output without the secrets of the command line. Other text only looks like a secret."""
    secrets = {line[start:end] for start, end in find_secrets(line)}

    def mask_if_typed(found: str) -> str:
        # An error message can add punctuation, as in "passwd=X: not found".
        return MASK if any(found.startswith(secret) for secret in secrets) else found

    return replace_spans(text, find_secrets(text), mask_if_typed)


def is_masked(value: str) -> bool:
    """Return whether a value is a placeholder for a secret."""
    return _MASKED.fullmatch(value) is not None


def _is_harmless(name: str, value: str) -> bool:
    """Return whether a value is already masked, or is a number whose name only looks like that of a secret."""
    is_setting = name == "key" or (name.startswith("token") and len(value) <= 6)  # Corosync's token is a timeout.
    return is_masked(value) or (is_setting and _NUMBER.fullmatch(value) is not None)


def _is_generated(value: str) -> bool:
    """Return whether a value is a long mix of lowercase letters, uppercase letters and digits."""
    is_mixed = value not in (value.lower(), value.upper()) and len(re.findall(r"[A-Za-z]\d", value)) >= 3
    return is_mixed and re.fullmatch(r"(?!/)[\w+/=~-]{20,}", value, re.ASCII) is not None


def mask_value(name: str, value: str) -> str:
    """Mask the secrets in the value of a parameter or attribute. In a command line, all arguments are masked.

    >>> mask_value("monitor_cmd", "/usr/bin/check admin hunter2"), mask_value("extra", "-x hunter2")
    ('/usr/bin/check ********', '********')
    """
    if _FUNCTIONAL.match(f"{name}={value}") or _is_harmless(name, value):
        return value
    if is_secret(name) or _is_generated(value):
        return MASK
    if any(form.fullmatch(value) for form in _load_patterns("harmless_values")):
        return mask_text(value)
    words = value.split(maxsplit=1)
    is_command_line = _OPTION.search(value) or (len(words) > 1 and _COMMAND_PARAMETER.search(name))
    if is_command_line:
        starts_with_program = re.fullmatch(r"(?!-)[\w/.-]+", words[0])
        return f"{words[0]} {MASK}" if starts_with_program else MASK
    return mask_text(value)


def _mask_prose(text: str, known: Collection[str]) -> str:
    """Mask the `known` secrets in a description or exit reason, and any text after a word such as "password"."""
    text = mask_text(_WORD.sub(lambda word: MASK if word[0].strip(".,:;()[]") in known else word[0], text))
    mention = next((word for word in re.finditer(r"[\w-]+", text) if is_secret(word[0])), None)
    if mention is None or not text[mention.end() :].strip(" .:=*"):
        return text
    return f"{text[: mention.end()]} {MASK}"


def list_rule_attributes(cib: Cib) -> set[str]:
    """Return the names of the attributes and parameters that rules and constraints refer to."""
    names = set()
    for element in cib.configuration.walk():
        names |= {element.get(name) or "" for name in _RULE_ATTRIBUTES}
        if element.get("value-source") in ("param", "meta"):
            names.add(element.get("value") or "")
    return names - {""}


def _list_secret_values(cib: Cib) -> set[str]:
    """Return the secrets that are long enough to be recognized if a description repeats them."""
    values = set()
    for pair in cib.root.walk():
        if pair.tag == "nvpair":
            name, value = pair.get("name") or "", pair.get("value") or ""
            values |= {value} if is_secret(name) else {value[start:end] for start, end in find_secrets(value)}
    return {value for value in values if len(value) >= 4}


def rewrite_attributes(cib: Cib, rewrite: Callable[[Element, str, tuple[str, ...]], str]) -> tuple[Cib, list[str]]:
    """Replace each XML attribute by ``rewrite(element, attribute, ancestor tags)``, and drop comments and text.

    Return the new CIB and the ids of the elements whose attributes changed.
    """
    changed_ids: list[str] = []

    def visit(element: Element, ancestors: tuple[str, ...]) -> Element:
        path = (*ancestors, element.tag)
        children = tuple(visit(child, path) for child in element.children if child.tag != COMMENT)
        attributes = {name: rewrite(element, name, ancestors) for name in element.attributes}
        if attributes != element.attributes:
            changed_ids.append(element.id or element.tag)
        elif not element.text and list(map(id, children)) == list(map(id, element.children)):
            return element  # Nothing changed, so the new CIB shares this element with the old one.
        return Element(element.tag, attributes, children)

    return Cib(visit(cib.root, ())), changed_ids


def mask_cib(cib: Cib) -> tuple[Cib, tuple[str, ...]]:
    """Return the CIB without secrets and comments, and the ids of the masked elements.

    Values that affect placement are kept: scores, utilization, and attributes that constraints refer to.
    """
    referenced, known_secrets = list_rule_attributes(cib), _list_secret_values(cib)

    def mask(element: Element, attribute: str, ancestors: tuple[str, ...]) -> str:
        value, name = element.attributes[attribute], element.get("name") or ""
        if attribute == "description" and any(map(is_secret, re.findall(r"[\w-]+", value))):
            return MASK
        if attribute in ("description", "exit-reason"):
            return _mask_prose(value, known_secrets)
        if element.tag == "expression" or "utilization" in ancestors:
            return value
        if attribute == "value" and element.tag == "nvpair":
            return value if name in referenced else mask_value(name, value)
        return mask_value(attribute, value) if attribute in _FREE_TEXT_ATTRIBUTES else value

    masked, ids = rewrite_attributes(cib, mask)
    return masked, tuple(ids)

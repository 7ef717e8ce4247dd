"""Find and mask passwords and other secrets in a configuration.

Agent metadata does not mark secret parameters. They are recognized by their name or by the form of their value, such
as ``password=...`` in mount options, credentials in a URL, or a private key.
"""

from __future__ import annotations

import re
from typing import Final

from hasim.cib.document import Cib
from hasim.cib.element import Element
from hasim.cib.xml import COMMENT

MASK: Final = "********"

_NAMED: Final = re.compile(
    r"passw|passphrase|passcode|secret|credential|community|token|kennwort|パスワード|暗証"
    r"|(api|access|private|auth|application|consumer|shared|encryption|account|storage|master|ssh|hmac|signing)_?key"
    r"|(?<!by)pass(_|$)|pwd?(_|$)|(^|_)(key|psk|pin|kg|cookie|otp)(_?\d+)?$"
)
_ABOUT: Final = re.compile(
    r"_(script|file|path|dir|command|method|type|prompt|timeout|ttl|length|backend|binary|empty|enabled|url|uri|host)s?$"
    r"|script$|file$|^public"
)
"""Names of parameters that describe a secret (its file, script, timeout ...) and do not contain it."""
_FUNCTIONAL: Final = re.compile(r"pcmk_|#|(fail-count|last-failure|master)-.*=[+-]?(\d+|INFINITY)$")
"""Attributes that Pacemaker itself reads, as ``name=value``. Their names may contain those of nodes and resources."""
_NUMBER: Final = re.compile(r"(0x)?[0-9a-f]{1,16}", re.IGNORECASE)
"""The value of a ``key`` that only distinguishes nodes, such as the key of a disk reservation."""

_ASSIGNED: Final = re.compile(r"([\w.-]+)\s*[=:]\s*|(?<!\S)--?([\w-]+)\s+")
_WORTH: Final = re.compile(r"""\\?"[^"]*"|'[^']*'|(?:(?![;&][\w.-]+=)[^\s,"'])+""")
"""A value up to its end: a blank, a comma, or a semicolon before the next name."""
_LOOKS: Final = tuple(
    (re.compile(pattern), rf"\g<1>{MASK}")
    for pattern in (
        r"(://[^\s/:@]*:)[^\s\"']+(?=@)",
        r"(\b(?:[Bb]earer|[Bb]asic)\s+)[\w.~+/=-]+",
        r"((?:^|\s)(?:-u|--user)[ =]?[^\s:=]+:)\S+",
        r"((?:^|\s)-U\s*[^\s%]+%)\S+",
        r"(\bsshpass\s+-p\s*)\S+",
        r"(://hooks\.[\w.-]+/)\S+",
        r"()-----BEGIN [\s\S]+",
        r"()\b(?:(?:AKIA|ASIA)[0-9A-Z]{16}|gh[pousr]_\w{20,}|github_pat_\w+|glpat-[\w-]+|xox\w-[\w-]+|eyJ[\w-]+\.[\w.-]+)",
    )
)
_DRAWN: Final = re.compile(r"(?=.*[a-z])(?=.*[A-Z])(?=(?:.*?[A-Za-z]\d){3})(?!/)[\w+/=~-]{20,}", re.ASCII)
"""A long mix of lowercase letters, uppercase letters and digits, which is probably a generated secret."""
_TEXTS: Final = ("value", "options", "run-command", "path", "exit-reason")
"""XML attributes that hold free text."""


def is_secret(name: str) -> bool:
    """Whether a parameter of that name holds a password or the like.

    >>> [is_secret(name) for name in ("passwd", "api_token", "secretKey", "passwd_script", "login_timeout")]
    [True, True, True, False, False]
    """
    plain = re.sub(r"(?<=[a-z\d])(?=[A-Z])|\W", "_", name).lower()
    return _NAMED.search(plain) is not None and _ABOUT.search(plain) is None


def mask_text(text: str) -> str:
    """`text` with its secrets masked: the values of secret names in it, and whatever has the form of a secret.

    >>> mask_text("username=b,password=c,ro"), mask_text("https://me:mine@host/x")
    ('username=b,password=********,ro', 'https://me:********@host/x')
    """
    parts, position = [], 0
    for match in _ASSIGNED.finditer(text):
        value = _WORTH.match(text, match.end())
        name = match[1] or match[2]
        if match.start() >= position and value is not None and is_secret(name) and not _is_harmless(name, value[0]):
            parts += [text[position : match.end()], MASK]
            position = value.end()
    masked = "".join(parts) + text[position:]
    for pattern, mask in _LOOKS:
        masked = pattern.sub(mask, masked)
    return masked


def _is_harmless(name: str, value: str) -> bool:
    return value == MASK or (name == "key" and _NUMBER.fullmatch(value) is not None)


def _mask_value(name: str, value: str) -> str:
    """Mask the secrets in a parameter value."""
    if _FUNCTIONAL.match(f"{name}={value}") or _is_harmless(name, value):
        return value
    if is_secret(name) or _DRAWN.fullmatch(value):
        return MASK
    if name.endswith("_script") and re.search(r"\s", value):  # A command line may contain the password.
        return MASK
    return mask_text(value)


def mask_cib(cib: Cib) -> tuple[Cib, tuple[str, ...]]:
    """Return the CIB without secrets and comments, and the ids of the masked elements.

    Values that affect placement are kept: scores, utilization, and attributes that constraints refer to.
    """
    masked_ids: list[str] = []
    referenced = {node.get(name) for node in cib.configuration.walk() for name in _JUDGING}

    def hide(element: Element, parent: str) -> Element:
        children = tuple(hide(child, element.tag) for child in element.children if child.tag != COMMENT)
        changes: dict[str, str] = {}
        if element.tag != "expression" and parent != "utilization":
            changes = {
                name: new for name, old in element.attributes.items() if (new := show(element, name, old)) != old
            }
        if changes:
            masked_ids.append(element.id or element.tag)
            element = element.with_attributes(changes)
        same = len(children) == len(element.children) and all(map(_is, children, element.children))
        return element if same else element.with_children(children)

    def show(element: Element, attribute: str, value: str) -> str:
        name = element.get("name") or ""
        if attribute == "description":
            return MASK if any(map(is_secret, re.findall(r"[\w-]+", value))) else mask_text(value)
        if attribute == "value" and element.tag == "nvpair":
            return value if name in referenced else _mask_value(name, value)
        return mask_text(value) if attribute in _TEXTS else value

    return Cib(hide(cib.root, "")), tuple(masked_ids)


_JUDGING: Final = ("attribute", "score-attribute", "node-attribute")
"""XML attributes in which constraints and rules name the node attribute that they refer to."""


def _is(first: Element, second: Element) -> bool:
    return first is second

"""Quoting of command lines that are shown to users, who may copy them into a shell."""

import shlex
from typing import Final

_ESCAPES: Final = {"\\": "\\\\", "'": "\\'", "\t": "\\t", "\n": "\\n", "\r": "\\r"}


def quote_command(*words: str) -> str:
    r"""Join words into a command line, quoting those that contain shell metacharacters.

    A name may come from an untrusted configuration, and the line may be pasted into a real terminal. A terminal treats
    line breaks and other control characters as key presses, even inside quotes, so they are written as bash escapes.

    >>> quote_command("move", "web$(reboot)")
    "move 'web$(reboot)'"
    >>> print(quote_command("web\nreboot"))
    $'web\nreboot'
    """
    return " ".join(map(_quote_word, words))


def _quote_word(text: str) -> str:
    return shlex.quote(text) if text.isprintable() else "$'" + "".join(map(_escape_character, text)) + "'"


def _escape_character(letter: str) -> str:
    if letter in _ESCAPES:
        return _ESCAPES[letter]
    return letter if letter.isprintable() else f"\\U{ord(letter):08x}"

"""The variables, comments, and quoting of an exported script."""

import re
import shlex
from collections.abc import Iterable, Mapping
from typing import Final

from hasim.i18n import translate

INDENT: Final = "    "
LINE_CHARACTERS: Final = 96
_CONTINUATION: Final = "\0"
"""Marks a line break within a command until `join_commands` writes it."""
BREAK: Final = _CONTINUATION + INDENT
"""Continues a command on an indented line."""
APPEND_FUNCTION: Final = (
    "append_once() {",
    INDENT + "text=$(cat)",
    INDENT + r"""case $'\n'"$(cat "$1")"$'\n' in""",
    INDENT * 2 + r"""*$'\n'"$text"$'\n'*) ;;""",
    INDENT * 2 + r"""*) printf '%s\n' "$text" >> "$1" ;;""",
    INDENT + "esac",
    "}",
)
"""A shell function that appends its input to a file, unless the file already has these lines."""
_REFERENCE: Final = re.compile(r"@@(\w+)@@(?=(\w?))")
_WORD: Final = re.compile(r"""(?:\$'(?:\\.|[^'\\])*'|'[^']*'|"'"|[^\s'"])+""")
"""Matches a word that `quote_command` has quoted."""


def refer_to(variable: str) -> str:
    """Return a placeholder for a variable, which survives translation and which `ScriptWriter` expands."""
    return f"@@{variable}@@"


def replace_word(text: str, word: str, replacement: str) -> str:
    """Replace a host name or an address, except where it is part of a longer name."""
    return re.sub(rf"(?<![\w.-]){re.escape(word)}(?![\w-]|\.\w)", replacement, text)


def indent(commands: Iterable[str]) -> list[str]:
    """Indent commands and their continuation lines, but not the text of a here-document or a quoted string."""
    return [INDENT + command.replace(_CONTINUATION, _CONTINUATION + INDENT) if command else "" for command in commands]


def join_commands(commands: Iterable[str]) -> str:
    """Return the text of a script."""
    return "".join(command.replace(_CONTINUATION, " \\\n") + "\n" for command in commands)


class ScriptWriter:
    """Formats the lines of one script, and collects what could not be exported.

    `values` maps variables to the host names and addresses that they replace wherever these occur.
    """

    def __init__(self, lang: str, values: Mapping[str, str]) -> None:
        self.lang = lang
        self.values = values
        self.omissions: list[str] = []
        self.has_appended = False

    def comment(self, key: str, **fields: object) -> list[str]:
        """Return the message ``script.KEY`` as comment lines."""
        return [f"# {line}".rstrip() for line in translate(f"script.{key}", self.lang, **fields).split("\n")]

    def omit(self, key: str, item: str) -> None:
        """Record that something is not exported, for the reason in the message ``script.omitted.KEY``."""
        text = translate(f"script.omitted.{key}", self.lang, item=item if item.isprintable() else repr(item))
        if text not in self.omissions:
            self.omissions.append(text)

    def quote(self, text: str) -> str:
        """Return a text as one shell word, in which only the script's variables are expanded."""
        if not _REFERENCE.search(self._insert_references(text)):
            return shlex.quote(text)
        name = match[0] if (match := re.match(r"[\w-]+=", text)) else ""
        return name + '"' + self._expand(text.removeprefix(name)).replace('"', '\\"') + '"'

    def format_command(self, line: str) -> str:
        """Insert the variables into a quoted command line, and continue a long one on further lines."""
        words = [
            self.quote(shlex.split(word)[0]) if not word.startswith("$'") else _REFERENCE.sub(r"""'"$\1"$'""", word)
            for word in _WORD.findall(line)
        ]
        is_long = len(" ".join(words)) > LINE_CHARACTERS
        rows = [words[0]]
        for word in words[1:]:
            if is_long and (word in ("params", "op", "meta", "-u") or len(f"{rows[-1]} {word}") > LINE_CHARACTERS - 12):
                rows.append(word)
            else:
                rows[-1] += f" {word}"
        return BREAK.join(rows)

    def format_write(self, path: str, text: str, append: bool = False) -> str:
        """Return the command that writes a text to a file, or appends it with `APPEND_FUNCTION`."""
        self.has_appended |= append
        lines, target = text.split("\n"), f"{'| append_once' if append else '>'} {self.quote(path)}"
        if len(lines) == 2 and not lines[1]:
            return f"printf '%s\\n' {self.quote(lines[0])} {target}"
        if lines[-1] or not text:
            return f"printf %s {self.quote(text)} {target}"
        end = "EOF"
        while end in lines:
            end += "_"
        command = target.removeprefix("| ") if append else f"cat {target}"
        return f"{command} <<{end}\n{self._expand(text)}{end}"

    def _insert_references(self, text: str) -> str:
        for variable, value in self.values.items():
            text = replace_word(text, value, refer_to(variable))
        return text

    def _expand(self, text: str) -> str:
        escaped = re.sub(r"[\\$`]", r"\\\g<0>", self._insert_references(text))
        return _REFERENCE.sub(lambda match: f"${{{match[1]}}}" if match[2] else f"${match[1]}", escaped)

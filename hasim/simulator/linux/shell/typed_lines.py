"""History expansion, and hints for lines that were pasted from a web page."""

import re
from unicodedata import normalize

from hasim.data import load_toml
from hasim.i18n import translate

_QUOTED = r"""'[^']*'|"(?:[^"\\]|\\.)*"|\\."""
_EVENT = re.compile(rf"{_QUOTED}|(?<!\S)(?:#.*|(?P<event>![!$])(?![^\s;|&]))")
_LITERAL = re.compile(rf"{_QUOTED}|(?<!\S)#.*", re.ASCII)
_PROMPT = re.compile(
    r"\s*(\[[^]\n]*[@~][^]\n]*\] ?[#$]|\[[\w.-]+\][#$]|[\w.-]+@[\w.-]+:?[\w~/.-]* ?[#$>]|[\w.-]+:[~/]\S* ?[#$>]"
    r"|crm\([\w./-]+\)[\w ]*#|(?:root|[\w.-]*\d) ?[#$](?= )|[$%\uff03\uff04](?=\s)) *(?=\S)"
)
_COMMENTED_COMMAND = re.compile(r"\s*# ?(?:sudo )?(?P<program>[\w.-]+)(?P<arguments> [ -~]*)?")
_PROSE = re.compile(r" (?:the|is|are|has|this|that|it|we|you|will|can|must)(?!\S)|[a-z][.:]$")
_JAPANESE = re.compile(r"[\u3041-\u30fa\u4e00-\u9fff][\u3001-\u30ff\u4e00-\u9fff\uff01-\uff5e]*")
"""Matches Japanese text, in which full-width punctuation is intended."""
_LOOKALIKES = {
    "\u2018": "'", "\u2019": "'", "\u201c": '"', "\u201d": '"', "\u2033": '"', "\u2013": "-", "\u2014": "--",
    "\u2010": "-", "\u2011": "-", "\u2212": "-", "\u00a0": " ", "\u3000": " ", "\u30fc": "-", "\u3001": ",",
    "\u3002": ".", "\u30fb": "/", "\u301c": "~", "\uffe5": "\\", "\u00a5": "\\",
    **{chr(code): normalize("NFKC", chr(code)) for code in range(0xFF01, 0xFF5F)},
}  # fmt: skip
"""Typographic and full-width characters that web pages and input methods substitute for shell characters."""


def expand_history(text: str, last_command: str) -> str:
    """Replace the unquoted words ``!!`` and ``!$`` in the first line by the last command and its last word.

    >>> expand_history("sudo !!", "pcs status")
    'sudo pcs status'
    """
    if not last_command or "!" not in text:
        return text
    events = {"!!": last_command, "!$": last_command.split()[-1]}
    first, newline, rest = text.partition("\n")
    return _EVENT.sub(lambda match: events.get(match["event"], match[0]), first) + newline + rest


def is_commented_command(line: str) -> bool:
    """Return whether a comment looks like an administration command that was pasted with root's ``#`` prompt."""
    match = _COMMENTED_COMMAND.fullmatch(line)
    if match is None or _PROSE.search(arguments := match["arguments"] or ""):
        return False
    if match["program"] in load_toml("real_names")["english_words"]:
        return re.search(" [-/]", arguments) is not None
    programs = load_toml("programs")
    return any(match["program"] in names for names in (programs["tools"], *programs["modules"].values()))


def format_paste_hint(text: str, *, has_failed: bool) -> str:
    """Return a line of advice if a command has a prompt or typographic characters, or else an empty string."""
    lines = text.replace("\\\n", " ").strip().split("\n")
    if all(line.lstrip().startswith("#") for line in lines) and any(map(is_commented_command, lines)):
        return translate("paste-hint.comment", "en")
    if has_failed and (prompt := _PROMPT.match(text)):
        return translate(f"paste-hint.{'crm-prompt' if 'crm(' in prompt[1] else 'prompt'}", "en", prompt=prompt[1])
    command = _JAPANESE.sub("", _LITERAL.sub("", text.partition("<<")[0]))
    if found := next((char for char in command if char in _LOOKALIKES), ""):
        if found.isspace():
            key = "space"
        elif found == "\u2013":
            key = "dash"
        else:
            key = "character"
        return translate(f"paste-hint.{key}", "en", found=found, code=f"U+{ord(found):04X}", plain=_LOOKALIKES[found])
    return ""

"""The notices that hasim adds to the output of simulated commands.

The simulation writes them in English, because a script can redirect or search them, and a replay must not depend on
the language. They are translated when the output is displayed.
"""

import re
from functools import cache
from string import Formatter

from hasim.i18n.catalog import load_catalog
from hasim.i18n.messages import get_template, translate

_KEY_PREFIXES = ("notice.", "agent-notice.", "paste-hint.")
_NOTICE = re.compile(r"^hasim: (warning: )?(.{1,1000})$|not simulated by hasim: (.+)$", re.MULTILINE)


def format_notice(key: str, /, **fields: object) -> str:
    """Return the message ``notice.<key>`` as a line that is marked as coming from hasim, without a newline."""
    return f"hasim: {translate(f'notice.{key}', 'en', **fields)}"


def translate_notices(output: str, lang: str) -> str:
    """Translate hasim's notices in the output of a command, and leave all other text unchanged.

    Examples
    --------
    >>> translate_notices("hasim: netplan has no effect in this simulation", "ja")
    'hasim: netplan は、このシミュレーションでは効果がありません'
    """
    return output if lang == "en" else _NOTICE.sub(lambda line: _translate_line(line, lang), output)


def _translate_line(line: re.Match[str], lang: str) -> str:
    is_warning, text, feature = line.groups()
    if feature:
        return translate("terminal.unsupported", lang, feature=feature)
    for key, pattern in _compile_patterns():
        if match := pattern.fullmatch(text):
            text = translate(key, lang, **match.groupdict())
            return f"hasim: {translate('terminal.warning', lang, text=text) if is_warning else text}"
    return line[0]


@cache
def _compile_patterns() -> list[tuple[str, re.Pattern[str]]]:
    """Return the key of each notice and a pattern for its English text, the most specific first."""
    keys = [key for key in load_catalog("en").list_keys() if key.startswith(_KEY_PREFIXES)]
    parts = {key: list(Formatter().parse(get_template(key, "en"))) for key in keys}
    patterns = []
    for key in sorted(keys, key=lambda key: -sum(len(part[0]) for part in parts[key])):
        pattern = ""
        for literal, name, _, _ in parts[key]:
            pattern += re.escape(literal)
            if name:
                pattern += f"(?P={name})" if f"(?P<{name}>" in pattern else f"(?P<{name}>.*?)"
        patterns.append((key, re.compile(pattern)))
    return patterns

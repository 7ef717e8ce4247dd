"""The settings in lvm.conf. Each is named by its section, as in ``global/system_id_source``."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Final

from hasim.util.caching import cache_by_value

if TYPE_CHECKING:
    from hasim.simulator.linux.machine import Machine

PATH: Final = "/etc/lvm/lvm.conf"
SYSTEM_ID_SOURCE: Final = "global/system_id_source"
USE_LVMLOCKD: Final = "global/use_lvmlockd"
VOLUME_LIST: Final = "activation/volume_list"
AUTO_ACTIVATION_VOLUME_LIST: Final = "activation/auto_activation_volume_list"
_SIMULATED: Final = (SYSTEM_ID_SOURCE, USE_LVMLOCKD, VOLUME_LIST, AUTO_ACTIVATION_VOLUME_LIST)
_TOKEN: Final = re.compile(r"""#.*|"(?:\\.|[^"\\])*+"?|'[^']*'?|[][{}=,]|[^][{}=,\s#]+|\Z""")
_PUNCTUATION: Final = ("{", "}", "[", "]", "=", ",", "")
"""The tokens that are neither a name nor a value. The empty one is the end of the file."""
_MAX_DEPTH: Final = 20


@dataclass(slots=True)
class LvmConf:
    """The content of an lvm.conf. If it has a syntax `error`, it has no settings."""

    values: dict[str, str] = field(default_factory=dict)
    warnings: list[str] = field(default_factory=list)
    error: str = ""


class _ParseError(Exception):
    def __init__(self, token: re.Match[str], problem: str = "unexpected token") -> None:
        line = token.string.count("\n", 0, token.start()) + 1
        super().__init__(f"Parse error at byte {token.start() + 1} (line {line}): {problem}")


def read_conf(machine: Machine) -> LvmConf:
    """Return a machine's lvm.conf. The result is shared, and must not be changed."""
    return _parse_conf(_read_text(machine))


def read_setting(machine: Machine, path: str, default: str = "") -> str:
    """Return the value of a setting, unquoted. A list keeps its brackets and quotes."""
    if not machine.is_first_edition:
        return read_conf(machine).values.get(path, default)
    name = path.rpartition("/")[2]
    pattern = rf"^[^#\n]*?\b{re.escape(name)}\s*=\s*(\[[^\]]*\]|\"[^\"]*\"|[^\s#}}]+)"
    values = re.findall(pattern, _read_text(machine), re.MULTILINE)
    return values[-1].strip('"') if values else default


def write_setting(machine: Machine, path: str, value: str, now: float) -> Machine:
    """Return a copy with a setting changed."""
    section, _, name = path.partition("/")
    text, count = re.subn(rf"(?m)^[ \t]*{name}\s*=.*", f"    {name} = {value}", _read_text(machine))
    is_in_effect = count and (machine.is_first_edition or _parse_conf(text).values.get(path) == value)
    if not is_in_effect:
        text += f"\n{section} {{\n    {name} = {value}\n}}\n"
    return machine.with_file(PATH, text, now=now)


def _read_text(machine: Machine) -> str:
    return machine.files.read(PATH) if machine.files.is_file(PATH) else ""


@cache_by_value(maxsize=8)
def _parse_conf(text: str) -> LvmConf:
    """Parse as ``dm_config_parse`` does: sections with the same name are merged, and the last value wins."""
    conf = LvmConf()
    tokens = (token for token in _TOKEN.finditer(text) if not token[0].startswith("#"))
    try:
        for path, value in _iter_settings(tokens):
            if path in conf.values:
                conf.warnings.append(f"WARNING: Ignoring duplicate config value: {path.rpartition('/')[2]}")
            conf.values[path] = value
    except _ParseError as error:
        return LvmConf(error=str(error))
    names = {path.rpartition("/")[2] for path in _SIMULATED}
    for path in conf.values:
        if "/" not in path:
            conf.warnings.append(f"""  Configuration setting "{path}" invalid. It's not part of any section.""")
        elif path.rpartition("/")[2] in names and path not in _SIMULATED:
            conf.warnings.append(f'  Configuration setting "{path}" unknown.')
    return conf


def _iter_settings(tokens: Iterator[re.Match[str]]) -> Iterator[tuple[str, str]]:
    """Yield the path and the value of each setting. Raise _ParseError."""
    sections: list[str] = []
    for token in tokens:
        if token[0] == "" and not sections:
            return
        if token[0] == "}" and sections:
            sections.pop()
            continue
        if token[0] in _PUNCTUATION:
            raise _ParseError(token)
        name, following = _unquote(token[0]).strip("/"), next(tokens)
        if following[0] == "{" and len(sections) < _MAX_DEPTH:
            sections.append(name)
        elif following[0] == "=":
            yield "/".join([*sections, name]), _parse_value(tokens)
        else:
            raise _ParseError(following)


def _parse_value(tokens: Iterator[re.Match[str]]) -> str:
    token = next(tokens)
    if token[0] != "[":
        return _parse_word(token)
    items: list[str] = []
    while (token := next(tokens))[0] != "]":
        if token[0] != "," or not items:
            items.append(f'"{_parse_word(token)}"')
    return f"[{','.join(items)}]"


def _parse_word(token: re.Match[str]) -> str:
    if token[0] in _PUNCTUATION:
        raise _ParseError(token, "expected a value")
    return _unquote(token[0])


def _unquote(word: str) -> str:
    return word[1:].removesuffix(word[0]) if word[0] in "\"'" else word

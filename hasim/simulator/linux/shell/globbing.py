"""Glob patterns (``*``, ``?`` and ``[...]``), pathname expansion and brace expansion."""

import re
from collections.abc import Iterator

from hasim.simulator.linux.filesystem import FileSystem, normalize_path
from hasim.util.execution_budget import get_cached, spend
from hasim.util.posix_regex import PatternError, PosixRegex, compile_pattern

_STEPS_PER_BRACE_WORD = 20
"""The number of budget steps charged per word that brace expansion produces."""


def escape(text: str) -> str:
    """Return a pattern that matches only this text."""
    return re.sub(r"([*?\[\]\\])", r"\\\1", text)


def unescape(pattern: str) -> str:
    """Remove the escapes from a pattern, as for a word that matches no file."""
    return re.sub(r"\\(.)", r"\1", pattern, flags=re.DOTALL) if "\\" in pattern else pattern


def is_pattern(text: str) -> bool:
    """Return whether the text contains an unescaped ``*``, ``?`` or ``[``."""
    return bool(re.search(r"[*?\[]", re.sub(r"\\.", "", text, flags=re.DOTALL)))


def compile_glob(pattern: str) -> PosixRegex:
    """Compile a glob pattern."""
    return get_cached(("glob", pattern), lambda: _compile(pattern))


def _compile(pattern: str) -> PosixRegex:
    try:
        return compile_pattern(_to_regex(pattern), count=spend)
    except PatternError:  # an invalid range or class matches nothing
        return compile_pattern("$.")


def _to_regex(pattern: str) -> str:
    """Convert a glob pattern to an extended regular expression."""
    result: list[str] = []
    place = 0
    while place < len(pattern):
        char = pattern[place]
        if char == "*":
            if result[-1:] != [".*"]:
                result.append(".*")
        elif char == "?":
            result.append(".")
        elif char == "[" and (end := _bracket_end(pattern, place)):
            result.append(_bracket(pattern[place + 1 : end]))
            place = end
        else:
            if char == "\\" and place + 1 < len(pattern):
                place += 1
            result.append(escape_regex(pattern[place]))
        place += 1
    return "".join(result)


def escape_regex(text: str) -> str:
    """Return an extended regular expression that matches only this text."""
    return re.sub(r"([][\\.*^$+?{}|()])", r"\\\1", text)


def _bracket_end(pattern: str, place: int) -> int:
    match = re.compile(r"\[[!^]?\]?(?:\[:\w+:\]|\\.|[^]\\])*\]", re.DOTALL).match(pattern, place)
    return match.end() - 1 if match else 0


def _bracket(inner: str) -> str:
    """Return a bracket expression of a regular expression; escaped characters are written as ``[.x.]``."""
    sign = "^" if inner[:1] in ("!", "^") else ""
    items = re.sub(r"\\(.)", r"[.\1.]", inner[len(sign) :], flags=re.DOTALL)
    return f"[{sign}{items}]"


def is_match(pattern: str, text: str) -> bool:
    """Return whether the pattern matches the whole text."""
    return compile_glob(pattern).is_full_match(text)


def expand_pathnames(files: FileSystem, cwd: str, pattern: str) -> list[str]:
    """Return the sorted paths that match a pattern. Dotfiles match only an explicit dot."""
    absolute = pattern.startswith("/")
    paths = ["/" if absolute else ""]
    parts = [part for part in pattern.split("/") if part]
    for part in parts:
        paths = [path for base in paths for path in _matching(files, cwd, base, part)]
    return sorted(paths)


def _matching(files: FileSystem, cwd: str, base: str, part: str) -> list[str]:
    spend(1 + len(files.entries) // 10)
    folder = normalize_path(base or ".", cwd)
    joined = base if base.endswith("/") or not base else base + "/"
    if not is_pattern(part):
        path = joined + unescape(part)
        return [path] if files.find(normalize_path(path, cwd), follow=False) else []
    if not files.is_dir(folder):
        return []
    names = [name for name in files.listdir(folder) if not name.startswith(".") or part.startswith(".")]
    return [joined + name for name in names if is_match(part, name)]


def expand_braces(text: str) -> list[str]:
    """Expand ``a{b,c}d`` and ``{1..3}``, including nested braces."""
    start = text.find("{")
    while start >= 0:
        spend(1 + len(text) // 100)
        end = _brace_end(text, start)
        choices = _choices(text[start + 1 : end]) if end else None
        if choices is not None and end and text[start - 1 : start] != "$":
            rest = expand_braces(text[end + 1 :])
            return [expanded for choice in choices for expanded in _joined(text[:start], expand_braces(choice), rest)]
        start = text.find("{", start + 1)
    return [text]


def _joined(before: str, choices: list[str], rest: list[str]) -> Iterator[str]:
    for choice in choices:
        for tail in rest:
            spend(_STEPS_PER_BRACE_WORD, len(before) + len(choice) + len(tail))
            yield before + choice + tail


def _brace_end(text: str, start: int) -> int:
    depth = 0
    for place in range(start, len(text)):
        depth += (text[place] == "{") - (text[place] == "}")
        if depth == 0:
            return place
    return 0


def _alternatives(inner: str) -> list[str]:
    """Split the contents of a brace group at its top-level commas."""
    parts, depth = [""], 0
    for char in inner:
        depth += (char == "{") - (char == "}")
        if char == "," and depth == 0:
            parts.append("")
        else:
            parts[-1] += char
    return parts


def _choices(inner: str) -> list[str] | None:
    run = re.fullmatch(r"([-+]?\d+)\.\.([-+]?\d+)(?:\.\.([-+]?\d+))?", inner)
    if run:
        first, last = int(run[1][:20]), int(run[2][:20])
        step = abs(int((run[3] or "1")[:20])) or 1
        width = max(len(run[1]), len(run[2])) if re.match(r"-?0\d", run[1]) or re.match(r"-?0\d", run[2]) else 0
        count = abs(last - first) // step + 1
        spend(_STEPS_PER_BRACE_WORD * count, width * count)
        numbers = range(first, last + 1, step) if first <= last else range(first, last - 1, -step)
        return [f"{number:0{width}d}" for number in numbers]
    letters = re.fullmatch(r"([A-Za-z])\.\.([A-Za-z])(?:\.\.([-+]?\d+))?", inner)
    if letters:
        first, last = ord(letters[1]), ord(letters[2])
        step = abs(int((letters[3] or "1")[:20])) or 1
        codes = range(first, last + 1, step) if first <= last else range(first, last - 1, -step)
        return [chr(code) for code in codes]
    parts = _alternatives(inner)
    return parts if len(parts) > 1 else None

"""The variants of an activity: by language, by cluster shell, and by seed."""

import re
from collections.abc import Mapping
from dataclasses import dataclass
from hashlib import blake2b
from itertools import permutations
from typing import Any, Final

from hasim.course.errors import KeyPath, TableError, describe_unknown
from hasim.i18n import LANGUAGES

Table = Mapping[str, Any]
TOOLS: Final = ("crm", "pcs")
_PLACEHOLDER: Final = re.compile(r"(?<![$%])\{([a-z]\w*)\}")
"""Matches ``{name}``, but not the shell's ``${name}`` or curl's ``%{name}``."""


def select_variant(value: Any, lang: str = "en", tools: str = "crm") -> Any:
    """Resolve a table of languages or tools. If the requested variant is missing, use the first one.

    >>> select_variant({"en": {"crm": "crm status", "pcs": "pcs status"}}, "ja", "pcs")
    'pcs status'
    """
    while isinstance(value, Mapping) and value and value.keys() <= {*LANGUAGES, *TOOLS}:
        value = _get_preferred(value, lang, tools)
    return value


def resolve_tools(value: Any, tools: str) -> Any:
    """Resolve every table of tools inside a value, and keep the tables of languages."""
    if isinstance(value, list):
        return [resolve_tools(item, tools) for item in value]
    if not isinstance(value, Mapping):
        return value
    if value and value.keys() <= {*TOOLS}:
        return resolve_tools(_get_preferred(value, tools), tools)
    return {key: resolve_tools(item, tools) for key, item in value.items()}


def omit_keys(table: Table, *keys: str) -> dict[str, Any]:
    """Return a copy of a table without some keys."""
    return {key: value for key, value in table.items() if key not in keys}


def _get_preferred(variants: Table, *preferred_keys: str) -> Any:
    """Return the value of the first preferred key that a table has, or else its first value."""
    return next(variants[key] for key in (*preferred_keys, *variants) if key in variants)


@dataclass(frozen=True, slots=True)
class Text:
    """A text of a lesson. `value` is a string, a table of variants, or a function of the language."""

    value: Any
    tools: str = "crm"

    def render(self, lang: str) -> str:
        """Return the text in a language."""
        return str(self.value(lang) if callable(self.value) else select_variant(self.value, lang, self.tools))


def build_variant(name: str, table: Table, seed: int) -> Table:
    """Return the variant of the activity `name` for a seed, with placeholders such as ``{node}`` filled in.

    ``table["values"]`` has the options for each placeholder, and the result has the chosen ones in their place. A table
    without that key is returned unchanged, so its braces are literal.

    >>> build_variant("week3/move", {"values": {"node": ["node2"]}, "text": "Move it to {node}."}, 0)["text"]
    'Move it to node2.'
    """
    if "values" not in table:
        return table
    values: dict[str, str] = {}
    for key, options in table["values"].items():
        option = _choose_value(options, seed, label=f"{name} {key}")
        # An option can refer to the values that were chosen before it. `path` is for error messages.
        choice = _fill_placeholders(option, values, path=("values", key))
        if isinstance(choice, dict):  # An option such as {"home": "node1", "peer": "node2"} sets several values.
            values |= {each: str(value) for each, value in choice.items()}
        else:
            values[key] = str(choice)

    # An incident keeps its {time} placeholder, because the time of its trigger is known only after a simulation.
    is_incident = "trigger" in table
    deferred = {"time": "{time}"} if is_incident else {}
    without_options = {**table, "values": {}}
    variant = _fill_placeholders(without_options, deferred | values, path=())
    return {**variant, "values": values}


def draw_option(options: Any, seed: int, label: str) -> Any:
    """Choose an option independently for each seed, so that one exam says nothing about the next."""
    digest = blake2b(f"{seed} {label}".encode(), digest_size=8).digest()
    return options[int.from_bytes(digest, "big") % len(options)]


def _choose_value(entry: Any, seed: int, label: str) -> Any:
    """Choose from a list or a range. Without ``draw``, consecutive seeds go through all options in a shuffled order.

    `entry` is an item of an activity's ``values``, such as ``["node1", "node2"]`` or ``{"min": 5, "max": 9}``. `label`
    is "ACTIVITY KEY", which gives each entry an order of its own.
    """
    if not isinstance(entry, Mapping):  # A list or a single value is short for a table with "from".
        entry = {"from": entry if isinstance(entry, list) else [entry]}
    options = entry.get("from") or range(entry["min"], entry["max"] + 1)
    if names := entry.get("names"):
        # With the names "home" and "peer", an option becomes a table such as {"home": "node2", "peer": "node1"}.
        options = [dict(zip(names, items, strict=True)) for items in permutations(options, len(names))]
    if not options:
        _, _, key = label.rpartition(" ")
        raise TableError(("values", key), "there is nothing to choose from")
    if "draw" in entry:
        return draw_option(options, seed, entry["draw"])
    cycle, position = divmod(seed, len(options))
    # Sorting by a hash is a shuffle that is the same on every computer.
    shuffled = sorted(options, key=lambda option: blake2b(f"{label} {cycle} {option}".encode()).digest())
    return shuffled[position]


def _fill_placeholders(item: Any, values: Mapping[str, str], path: KeyPath) -> Any:
    """Return a copy of the item at `path` with the placeholders in all its keys and strings replaced."""
    if isinstance(item, Mapping):
        table = {
            _fill_placeholders(key, values, path): _fill_placeholders(value, values, (*path, key))
            for key, value in item.items()
        }
        # TOML allows a placeholder only in a string, so convert the duration of a wait to a number.
        seconds = table.get("wait")
        if len(table) == 1 and isinstance(seconds, str) and re.fullmatch(r"\d+(\.\d+)?", seconds):
            return {"wait": float(seconds)}
        return table
    if isinstance(item, list):
        return [_fill_placeholders(value, values, (*path, index)) for index, value in enumerate(item)]
    if not isinstance(item, str):
        return item
    try:
        return _PLACEHOLDER.sub(lambda match: values[match[1]], item)
    except KeyError as error:
        raise TableError(path, describe_unknown("placeholder", error.args[0], values)) from None

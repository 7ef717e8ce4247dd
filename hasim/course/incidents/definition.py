"""Read incident files, and fill in their placeholders for a seed."""

from __future__ import annotations

import re
import tomllib
from collections.abc import Mapping
from difflib import get_close_matches
from hashlib import blake2b
from os import PathLike, fspath
from pathlib import Path
from typing import Any, Final

from hasim.course.conditions import Table
from hasim.course.exercise import ExerciseError
from hasim.course.lessons import LESSONS
from hasim.data import list_toml, load_toml
from hasim.host_files import read_text
from hasim.i18n import LANGUAGES, translate

ID_PREFIX: Final = "incidents/"
"""The prefix that turns the id of an incident into an exercise id."""
LEVELS: Final = (1, 2, 3)
TOPICS: Final = ("resources", "constraints", "quorum", "fencing", "storage", "operations")
KINDS: Final = ("outage", "post-mortem", "risk")
HINT_STAGES: Final = ("look", "notice", "cause", "fix")
_REQUIRED_KEYS: Final = {"base", "level", "topic", "lesson", "trigger", "symptom", "evidence", "repaired", "solution"}
_OPTIONAL_KEYS: Final = {"kind", "causes", "values", "setup", "history", "failover", "removes", "pcs_solution"}
_TEST_KEYS: Final = {"alternatives", "non_repairs"}
_PLACEHOLDER: Final = re.compile(r"(?<![$%])\{([a-z]\w*)\}")
"""Matches ``{name}``, but not the shell's ``${name}`` or curl's ``%{name}``."""


def list_incident_ids() -> list[str]:
    """List the ids of the built-in incidents, by level and then by lesson."""
    tables = {name: load_toml(ID_PREFIX + name) for name in list_toml("incidents")}
    return sorted(tables, key=lambda name: (tables[name]["level"], tables[name]["lesson"]))


def read_definition(source: str | PathLike[str], lang: str = "en") -> Table:
    """Return the table of a built-in incident or of a ``.toml`` file, with its ``id``.

    Raise KeyError for an unknown id, and ExerciseError for an invalid file.
    """
    name = fspath(source)
    if name.endswith(".toml"):
        if Path(name).stem in list_toml("incidents"):
            raise ExerciseError(f"{name}: a built-in incident has this name; rename the file")
        try:
            table = tomllib.loads(read_text(name))
        except tomllib.TOMLDecodeError as error:
            raise ExerciseError(f"{name}: {error}") from None
    elif (name := name.removeprefix(ID_PREFIX)) in (known := list_toml("incidents")):
        table = load_toml(ID_PREFIX + name)
    else:
        raise KeyError(translate("incident.unknown", lang, name=name, similar=get_close_matches(name, known, 1, 0)[0]))
    table = {"kind": KINDS[0], **table}
    _validate_table(name, table)
    return table | {"id": Path(name).stem}


def _validate_table(name: str, table: Table) -> None:
    _validate_keys(name, table, _REQUIRED_KEYS, {*_OPTIONAL_KEYS, *_TEST_KEYS, *LANGUAGES})
    for lang in table.keys() & set(LANGUAGES) or ["en"]:
        _validate_keys(f"{name} [{lang}]", table.get(lang, {}), {"title", "ticket", *HINT_STAGES}, set())
    for item in table["evidence"] if isinstance(table["evidence"], list) else [{}]:
        _validate_keys(f"{name} [[evidence]]", item, {"run", "match"}, {"at", "pcs"})
    choices: dict[str, Any] = {"base": list(load_toml("incident_bases")["bases"]), "level": LEVELS, "topic": TOPICS}
    choices |= {"kind": KINDS, "lesson": [lesson.number for lesson in LESSONS]}
    for key, values in choices.items():
        if table[key] not in values:
            raise ExerciseError(f"{name}: invalid {key} {table[key]!r}; choose from: {', '.join(map(str, values))}")


def _validate_keys(name: str, table: object, required: set[str], optional: set[str]) -> None:
    keys = set(table) if isinstance(table, Mapping) else set()
    for problem, names in (("unknown", keys - required - optional), ("missing", required - keys)):
        if names:
            raise ExerciseError(f"{name}: {problem} keys: {', '.join(sorted(names))}")


def build_variant(definition: Table, seed: int) -> Table:
    """Return a definition with its placeholders filled in, its ``base`` table, and the chosen ``values``."""
    shared = load_toml("incident_bases")
    base = shared["bases"][definition["base"]]
    base = shared["bases"].get(base.get("extends"), {}) | base
    values = {"time": "{time}"}  # Known only after the history has been simulated.
    for name, options in (shared["values"] | base.get("values", {}) | definition.get("values", {})).items():
        choice = _fill_placeholders(_choose_option(options, seed, f"{definition['id']} {name}"), values)
        values |= {key: str(value) for key, value in (choice if isinstance(choice, dict) else {name: choice}).items()}
    return {**_fill_placeholders({**definition, "base": base}, values), "values": values}


def _choose_option(options: Any, seed: int, key: str) -> Any:
    """Choose from a list or a range. Consecutive seeds go through all options before they are shuffled again."""
    if isinstance(options, Mapping):
        options = range(options["min"], options["max"] + 1)
    elif not isinstance(options, list):
        return options
    cycle, position = divmod(seed, len(options))
    return sorted(options, key=lambda option: blake2b(f"{key} {cycle} {option}".encode()).digest())[position]


def _fill_placeholders(item: Any, values: Mapping[str, str]) -> Any:
    if isinstance(item, Mapping):
        table = {_fill_placeholders(key, values): _fill_placeholders(value, values) for key, value in item.items()}
        if list(table) == ["wait"] and isinstance(table["wait"], str):  # TOML allows a placeholder only in a string.
            return {"wait": float(table["wait"])}
        return table
    if isinstance(item, list):
        return [_fill_placeholders(value, values) for value in item]
    try:
        return _PLACEHOLDER.sub(lambda match: values[match[1]], item) if isinstance(item, str) else item
    except KeyError as error:
        raise ExerciseError(f"unknown placeholder {error}; choose from: {', '.join(values)}") from None

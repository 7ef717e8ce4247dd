"""Evaluation of the rules in ``data/agent_checks.toml``, which agents apply before they run an action."""

import re
from collections import defaultdict
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, field
from functools import cache

from hasim.core.cib.value_parsing import is_true
from hasim.data import load_table
from hasim.simulator.linux.accounts import PASSWD, read_table
from hasim.simulator.linux.filesystem import get_parent, normalize_path
from hasim.simulator.linux.machine import Machine
from hasim.simulator.stack.agents.ocf import NOT_CONFIGURED
from hasim.simulator.stack.observation import Observation
from hasim.util.caching import cache_by_value

_PROGRAM_DIRECTORIES = ("/usr/sbin", "/usr/bin", "/usr/local/sbin", "/usr/local/bin")


def has_program(machine: Machine, name: str) -> bool:
    """Return whether a path or the name of a program refers to an executable file."""
    paths = [name] if "/" in name else [f"{directory}/{name}" for directory in _PROGRAM_DIRECTORIES]
    return any(machine.files.is_file(path) and machine.files.get_entry(path).is_executable for path in paths)


_MACHINE_TESTS: Mapping[str, Callable[[Machine, str], bool]] = {
    "file": lambda machine, path: machine.files.is_file(path),
    "directory": lambda machine, path: machine.files.is_dir(path),
    "parent": lambda machine, path: machine.files.is_dir(get_parent(normalize_path(path))),
    "program": has_program,
    "user": lambda machine, name: name in read_table(machine, PASSWD),
}


@dataclass(frozen=True, slots=True)
class CheckRule:
    """One check of an agent. The fields are described in ``data/agent_checks.toml``."""

    when: Mapping[str, str] = field(default_factory=dict)
    require: Mapping[str, str] = field(default_factory=dict)
    method: str = ""
    only: tuple[str, ...] = ()
    skip: tuple[str, ...] = ()
    rc: int = NOT_CONFIGURED
    reason: str = ""
    error: str = ""
    handler: str = "none"
    quiet: bool = False


@cache
def load_rules(name: str) -> tuple[CheckRule, ...]:
    """Return the rules in an agent's table, in the order in which the agent applies them."""
    return tuple(CheckRule(**rule) for rule in load_table("agent_checks", name)["rules"])


@cache_by_value(1024)
def list_rules(name: str, action: str) -> tuple[CheckRule, ...]:
    """Return the rules in an agent's table that concern an action."""
    rules = (rule for rule in load_rules(name) if action not in rule.skip)
    return tuple(rule for rule in rules if not rule.only or action in rule.only)


def merge_values(name: str, *sources: Mapping[str, str]) -> Mapping[str, str]:
    """Return the values that an agent's rules test. Later sources take precedence, and unset values are empty."""
    values = defaultdict(str, load_table("agent_checks", name).get("defaults", {}))
    for source in sources:
        values.update(source)
    is_promotable = values["CRM_meta_promotable"] == "true" or values["CRM_meta_master_max"] not in ("", "0")
    values["#promotable"] = str(is_promotable)
    return values


def iter_failed_rules(
    name: str, action: str, values: Mapping[str, str], machine: Machine | None = None
) -> Iterator[CheckRule]:
    """Yield the rules that an action violates, and the applicable rules whose method the caller must run.

    Without a machine, tests of files, programs, and users are assumed to pass.
    """
    for rule in list_rules(name, action):
        if not _passes(rule.when, values, machine):
            continue
        # A rule without requirements fails whenever it applies, unless it has a method that decides.
        if not rule.require or not _passes(rule.require, values, machine):
            yield rule


def observe_missing_directory(rule: CheckRule, values: Mapping[str, str], machine: Machine) -> Observation | None:
    """Return the parent directory that a rule requires and the machine lacks, if any."""
    for name, test in rule.require.items():
        if test == "parent" and not _apply_test(test, values[name], machine):
            return Observation("directory", get_parent(normalize_path(values[name])))
    return None


def _passes(tests: Mapping[str, str], values: Mapping[str, str], machine: Machine | None) -> bool:
    """Return whether each named value passes its test. A test that starts with "!" must fail instead."""
    return all(
        _apply_test(test.removeprefix("!"), values[name], machine) != test.startswith("!")
        for name, test in tests.items()
    )


def _apply_test(test: str, value: str, machine: Machine | None) -> bool:
    """Apply a test of the machine, the test "true", or a regular expression, which may be given by name."""
    if test in _MACHINE_TESTS:
        return not value or machine is None or _MACHINE_TESTS[test](machine, value)
    if test == "true":
        return is_true(value)
    return re.fullmatch(load_table("agent_checks", "patterns").get(test, test), value, re.DOTALL) is not None

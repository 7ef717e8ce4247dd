"""Tests that every option and subcommand of the real tools is simulated or reported as not simulated."""

import json
import re
import subprocess

import pytest

from hasim.simulator.stack import Simulation
from hasim.simulator.tools.common.tool_spec import ParserStyle, list_tools
from hasim.simulator.tools.crm.command_tree import CommandLevel
from hasim.simulator.tools.crm.root_level import ROOT
from hasim.simulator.tools.pcs.command_registry import find_command, list_next_words
from hasim.simulator.tools.pcs.releases import PcsRelease
from hasim.simulator.tools.runtime.shell_runner import CommandResult, run_line
from tests.support import require_program
from tests.support.clusters import tutorial

UNKNOWN_OPTION = re.compile(
    r"Unknown option|(invalid|unrecognized) option|not recognized|not supported in this command"
)
LIST_CRM_COMMANDS = """
import json
from crmsh.ui_root import Root

def walk(level, path):
    for name, child in level._children.items():
        if not name.startswith("_"):
            print(json.dumps([*path, name]))
        if child.type == "level" and name == child.name:
            walk(child.level, [*path, name])

Root.init_ui()
walk(Root, [])
"""
LIST_PCS_COMMANDS = r"""
import importlib, inspect, json, pkgutil, re
from pcs.cli import routing

def walk(function, path):
    children = inspect.getclosurevars(function).nonlocals.get("cmd_map") if inspect.isfunction(function) else None
    for name, child in (children or {}).items():
        walk(child, [*path, name])
    if not children and "_" not in path[-1]:  # Names with an underscore are internal to pcsd.
        source = inspect.getsource(function) if inspect.isfunction(function) else ""
        calls = " ".join(re.findall(r"ensure_only_supported\(([^)]*)", source))
        print(json.dumps([path, re.findall(r'"(-[\w-]+)"', calls)]))

for module in pkgutil.iter_modules(routing.__path__):
    noun = {"prop": "property"}.get(module.name, module.name)
    if router := getattr(importlib.import_module(f"pcs.cli.routing.{module.name}"), f"{noun}_cmd", None):
        walk(router, [noun])
"""


def run_in_tutorial(line: str, dialect: str = "2.1") -> CommandResult:
    return run_line(Simulation(tutorial(dialect=dialect)), "node1", line)


def run_real(*command: str) -> str:
    result = subprocess.run(command, capture_output=True, text=True, timeout=60)
    return result.stdout + result.stderr


def inspect_program(name: str, script: str) -> list:
    """Run a script with the Python interpreter of a real program, and parse each line of its output as JSON."""
    with open(require_program(name), encoding="utf-8") as file:
        python = file.readline().removeprefix("#!").split()
    return [json.loads(line) for line in run_real(*python, "-c", script).splitlines()]


@pytest.mark.differential
@pytest.mark.exhaustive(sample=6)
@pytest.mark.parametrize(
    ("name", "help_option"),
    [
        *((tool.name, "--help-all") for tool in list_tools() if tool.parser_style is not ParserStyle.SCRIPT),
        *((name, "--help") for name in ("crm_failcount", "crm_standby", "crm", "pcs")),
        *((f"corosync-{name}", "-h") for name in ("cfgtool", "cmapctl", "keygen", "quorumtool")),
    ],
)
def test_real_options_are_recognized(name: str, help_option: str) -> None:
    text = run_real(require_program(name), help_option)
    if "--help-all" in help_option and not re.search(r"(?m)^\s+-", text):
        text = run_real(name, "--help")
    lists = re.findall(r"(?m)^\s+((?:--?[\w$?-]+(?:[= ]\S+)?(?:,| /)\s*)*--?[\w$?-]*[\w$?](?![\w*-]))", text)
    options = {option for line in lists for option in re.findall(r"(?:^|\s)(--?[\w$?-]+)", line)}
    options |= set(re.findall(r"\[(-\w)", text)) if help_option == "-h" else set()
    assert len(options) > 1
    errors = {option: run_in_tutorial(f"{name} '{option}' 1").stderr for option in options}
    assert [option for option, error in errors.items() if UNKNOWN_OPTION.search(error)] == []


@pytest.mark.differential
def test_real_crm_commands_are_recognized() -> None:
    paths = inspect_program("crm", LIST_CRM_COMMANDS)
    assert len(paths) > 500
    for path in paths:
        entry = ROOT
        for word in path:
            if isinstance(entry, CommandLevel):
                assert word in entry.get_entries(), path
                entry = entry.get_entries()[word]


@pytest.mark.differential
def test_real_pcs_commands_and_their_options_are_recognized() -> None:
    commands = inspect_program("pcs", LIST_PCS_COMMANDS)
    assert len(commands) > 250
    missing = []
    for path, options in commands:
        command, _ = find_command(path)
        if list_next_words(path, PcsRelease.V0_11):  # The real pcs dispatches these subcommands itself.
            continue
        if command is None:
            if run_in_tutorial(f"pcs {' '.join(path)}").exit not in (0, 3):
                missing.append(path)
        elif set(options) - {*command.options, "--corosync_conf", "--debug", "--request-timeout"}:
            missing.append([*path, *options])
    assert not missing, str(missing)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("dialect", "line", "status"),
    [
        ("2.1", "crm_mon --help-display", 0),
        ("2.1", "crm_attribute -h", 0),
        ("2.1", "corosync-cfgtool -L", 3),
        ("2.1", "corosync-keygen --key-file=/tmp/key && test -s /tmp/key", 0),
        ("2.1", "crm_resource --list-options=primitive", 64),
        ("3.0", "crm_resource --list-options=primitive", 3),
        ("1.1", "crm_mon --mail-to root", 3),
        ("2.1", "crm_mon --mail-to root", 64),
    ],
)
def test_exit_status_depends_on_release(dialect: str, line: str, status: int) -> None:
    assert run_in_tutorial(line, dialect).exit == status

"""Tests that equivalent commands make the intended change in both the simulated and the real tools."""

import os
import shlex
from pathlib import Path

import pytest

from hasim.core.cib import Cib, Dialect
from hasim.simulator.tools.common.cib_file import CibFile
from hasim.simulator.tools.equivalents import (
    CommandLanguage,
    is_equivalent_config,
    runtime_commands,
    translate_change,
    translate_runtime_command,
)
from tests.simulator.tools.pacemaker.config_change_fuzzer import BASE, generate_change
from tests.simulator.tools.pacemaker.harness import run_tool
from tests.support import generate_seeds, oracle_cache, require_program

COMMAND_LANGUAGES = tuple(CommandLanguage)


def _needs_live_cluster(line: str) -> bool:
    """Return whether the line makes crm look up a node over the network, which fails when using a CIB file."""
    return line.startswith(("crm node standby", "crm node online"))


def _adapt_to_file(line: str) -> str:
    """Adapt a line for a CIB file, where crm_attribute requires a node even for defaults."""
    return line.replace("crm_attribute --type", "crm_attribute --node node1 --type")


def apply_simulated(before: Cib, lines: list[str], dialect: Dialect = Dialect.V2_1) -> Cib:
    """Run the lines with the simulated programs and return the resulting CIB."""
    cluster = CibFile(before.text())
    for line in lines:
        done = run_tool(_adapt_to_file(line), cluster, dialect=dialect)
        assert done.status == 0, (line, done.out, done.err)
    return cluster.query()


def apply_real(before: Cib, lines: list[str], folder: Path) -> Cib:
    """Run the lines with the real programs and return the resulting CIB."""
    path = folder / "cib.xml"
    path.write_text(before.text(), encoding="utf-8")
    for line in lines:
        words = shlex.split(_adapt_to_file(line))
        environment = {"PATH": os.environ["PATH"], "HOME": str(folder), "CIB_file": str(path)}
        if words[0] == "pcs":
            words = ["pcs", "-f", str(path), *words[1:]]
        done = oracle_cache.run_cached_program(words, [folder], environment, folder=folder)
        assert done.returncode == 0, (line, done.stdout, done.stderr)
    return Cib.parse(path.read_text(encoding="utf-8"))


@pytest.mark.slow
@pytest.mark.exhaustive(sample=40)
@pytest.mark.parametrize("seed", generate_seeds(200))
def test_translated_commands_apply_change_in_simulated_tools(seed: int) -> None:
    after = generate_change(seed)
    commands = translate_change(BASE, after)
    for language in COMMAND_LANGUAGES:
        lines = [command.line for command in commands[language]]
        if not any(map(_needs_live_cluster, lines)):
            assert is_equivalent_config(apply_simulated(BASE, lines), after), (language, lines)


@pytest.mark.slow
@pytest.mark.parametrize("dialect", [Dialect.V1_1, Dialect.V3_0])
@pytest.mark.parametrize("seed", generate_seeds(60))
def test_pcs_commands_use_syntax_of_release(seed: int, dialect: Dialect) -> None:
    after = generate_change(seed)
    lines = [command.line for command in translate_change(BASE, after, dialect)[CommandLanguage.PCS]]
    assert is_equivalent_config(apply_simulated(BASE, lines, dialect), after), lines


@pytest.mark.parametrize(
    ("line", "expected"),
    [
        ("crm resource cleanup vip node1", ["pcs resource cleanup vip --node node1"]),
        ("pcs resource show vip", ["pcs resource show vip"]),
        ("crm resource status", ["pcs resource show"]),
        ("crm_resource --wait", []),
    ],
)
def test_runtime_commands_use_syntax_of_release(line: str, expected: list[str]) -> None:
    assert [command.line for command in translate_runtime_command(line, Dialect.V1_1)[CommandLanguage.PCS]] == expected


@pytest.mark.differential
@pytest.mark.exhaustive(sample=6)
@pytest.mark.parametrize("language", CommandLanguage)
@pytest.mark.parametrize("seed", generate_seeds(12, first=200))
def test_translated_commands_apply_change_in_real_tools(language: CommandLanguage, seed: int, tmp_path: Path) -> None:
    for program in {"crm": ("crm", "cibadmin"), "pcs": ("pcs", "cibadmin"), "low-level": ("cibadmin",)}[language]:
        require_program(program)
    after = generate_change(seed)
    lines = [command.line for command in translate_change(BASE, after)[language]]
    if not any(map(_needs_live_cluster, lines)):
        assert is_equivalent_config(apply_real(BASE, lines, tmp_path), after), lines


@pytest.mark.parametrize(
    ("line", "language", "expected"),
    [
        ("crm_resource -C -r vip -N node1", CommandLanguage.CRM, ["crm resource cleanup vip node1"]),
        (
            "crm_resource --cleanup -H node1 --resource=vip",
            CommandLanguage.PCS,
            ["pcs resource cleanup vip node=node1"],
        ),
        ("pcs resource refresh", CommandLanguage.LOW_LEVEL, ["crm_resource --refresh"]),
        (
            "pcs resource cleanup vip node=n",
            CommandLanguage.LOW_LEVEL,
            ["crm_resource --cleanup --resource vip --node n"],
        ),
        ("crm_mon -1", CommandLanguage.PCS, ["pcs status"]),
        ("crm cluster stop", CommandLanguage.LOW_LEVEL, ["systemctl stop pacemaker corosync"]),
        ("pcs status wait", CommandLanguage.CRM, []),
        ("crm node fence node2", CommandLanguage.LOW_LEVEL, ["stonith_admin --reboot node2"]),
        ("crm_failcount -G -r x -N node1", CommandLanguage.PCS, ["pcs resource failcount show x node=node1"]),
    ],
)
def test_runtime_commands_exist_in_every_language(line: str, language: CommandLanguage, expected: list[str]) -> None:
    assert [command.line for command in translate_runtime_command(line)[language]] == expected


def test_every_runtime_command_is_recognized_in_each_form() -> None:
    names = {"resource": "vip", "node": "node1", "agent": "ocf:heartbeat:apache"}
    for row in runtime_commands.load_rows():
        for language, forms in zip(CommandLanguage, row, strict=True):
            for line in (form.format(**names) for form in forms):
                commands = translate_runtime_command(line)
                assert commands, line
                assert not forms or [command.line for command in commands[language]] == [forms[0].format(**names)], line


@pytest.mark.parametrize("program", ["crm", "pcs"])
def test_every_runtime_command_exists(program: str) -> None:
    """Every entry of the table resolves to a command of hasim's crm or pcs."""
    from hasim.simulator.tools.crm.command_tree import CommandLevel
    from hasim.simulator.tools.crm.root_level import ROOT
    from hasim.simulator.tools.pcs.command_registry import find_command

    for line in (
        form
        for row in runtime_commands.load_rows()
        for forms in row
        for form in forms
        if form.startswith(f"{program} ")
    ):
        words = [word for word in line.split()[1:] if not word.startswith("-")]
        if program == "pcs":
            assert find_command(words)[0] is not None, line
            continue
        level: object = ROOT
        for word in words:
            level = level.find(word, old=False) if isinstance(level, CommandLevel) else level
        assert level is not None, line


@pytest.mark.parametrize(
    "line", ["", "ls", "crm resource", "crm_resource --nonsense", "echo 'open", "crm resource stop a"]
)
def test_unknown_runtime_command_has_no_translation(line: str) -> None:
    assert translate_runtime_command(line) == {}


def test_missing_command_falls_back_to_low_level_tool() -> None:
    """crm cannot delete a single property, so crm_attribute is used and marked as non-native."""
    pair = next(element for element in BASE.crm_config.walk() if element.get("name") == "no-quorum-policy")
    commands = translate_change(BASE, BASE.edit(pair, None))
    assert [(command.line, command.native) for command in commands[CommandLanguage.CRM]] == [
        ("crm_attribute --name no-quorum-policy --delete", False)
    ]
    assert [command.line for command in commands[CommandLanguage.PCS]] == ["pcs property unset no-quorum-policy"]


def test_no_change_gives_no_commands() -> None:
    assert translate_change(BASE, BASE) == {language: [] for language in CommandLanguage}

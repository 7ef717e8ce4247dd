"""Tests for tab completion of commands, options, and arguments."""

import re

import pytest

from hasim.session import Session
from hasim.simulator.tools.common.tool_spec import get_tool, list_tools
from hasim.simulator.tools.completion import NodeCompletionSource, complete, get_help_at


@pytest.fixture(scope="module")
def scene() -> NodeCompletionSource:
    return NodeCompletionSource(Session("tutorial").world, "node1")


def texts(line: str, scene: NodeCompletionSource) -> list[str]:
    """Return the completions at the cursor, which ``¦`` marks."""
    cursor = line.index("¦")
    return [completion.text for completion in complete(line.replace("¦", ""), cursor, scene)[1]]


@pytest.mark.parametrize(
    ("line", "expected"),
    [
        ("crm_fai¦", ["crm_failcount"]),
        ("crm_resource --loc¦", ["--locate"]),
        ("crm_resource -U -r v¦", ["vip"]),
        ("crm_resource -U --resource=v¦", ["--resource=vip"]),
        ("crm_standby -v on -N ¦", ["node1", "node2"]),
        ("cibadmin -Q -o cons¦", ["constraints"]),
        ("cibadmin -Q -x /etc/coro¦", ["/etc/corosync/"]),
        ("crm_mon -1 --include fail¦", ["failcounts", "failures"]),
        ("crm_mon --output-as=¦", ["--output-as=text", "--output-as=xml"]),
        ("echo a | crm_verif¦", ["crm_verify"]),
        ("true; crm_verif¦", ["crm_verify"]),
        ("crm configure prim¦", ["primitive"]),
        ("crm resource migrate h¦", ["httpd"]),
        ("nosuch wo¦", []),
    ],
)
def test_completion_returns_expected_candidates(line: str, expected: list[str], scene: NodeCompletionSource) -> None:
    assert texts(line, scene) == expected


def test_supported_options_are_offered_with_help(scene: NodeCompletionSource) -> None:
    for spec in list_tools():
        offered = {
            candidate.text: candidate.help for candidate in complete(f"{spec.name} -", len(spec.name) + 2, scene)[1]
        }
        for option in spec.options:
            spellings = [f"--{long}" for long in option.spellings] + ([f"-{option.short}"] if option.short else [])
            assert all((spelling in offered) is option.simulated for spelling in spellings), (spec.name, option)
        assert all(offered.values()), spec.name


def test_option_spellings_are_unique_per_tool() -> None:
    for spec in list_tools():
        shorts = [option.short for option in spec.options if option.short]
        longs = [long for option in spec.options for long in option.spellings]
        assert len(shorts) == len(set(shorts)), spec.name
        assert len(longs) == len(set(longs)), spec.name


def test_powered_off_node_has_no_completions() -> None:
    session = Session("tutorial")
    session.fault("power-off", node="node1")
    assert complete("crm_", 4, NodeCompletionSource(session.world, "node1"))[1] == []


def test_help_describes_word_at_cursor(scene: NodeCompletionSource) -> None:
    crm_mon = get_tool("crm_mon")
    assert crm_mon is not None
    assert get_help_at("crm_mon -1", 3, scene) == crm_mon.usage
    assert get_help_at("crm_mon -1", 9, scene) == "-1  show the status once and exit"
    assert get_help_at("crm_resource --node=node1 -M", 16, scene) == "--node  node name"
    assert get_help_at("nosuch -1", 3, scene) == ""


@pytest.mark.slow
@pytest.mark.parametrize(
    "prefix", ["", "crm ", "crm cluster ", "crm configure ", "pcs ", "pcs resource ", "pcs status "]
)
def test_completed_commands_are_simulated(prefix: str, scene: NodeCompletionSource) -> None:
    session = Session("tutorial")
    refused = []
    subject = prefix or r"the program \S*|the shell's "  # Some programs refuse only a call without arguments.
    for word in texts(f"{prefix}¦", scene):
        error = session.fork().run("node1", prefix + word).stderr
        if re.search(rf"not simulated by hasim: ({subject}){re.escape(word)}$", error):
            refused.append(word)
    assert refused == []


def test_programs_without_effect_are_not_completed(scene: NodeCompletionSource) -> None:
    assert "has no effect" in Session("tutorial").run("node1", "lscpu").stderr
    assert {"lsblk", "lscpu"}.intersection(texts("ls¦", scene)) == {"lsblk"}

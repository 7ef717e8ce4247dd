"""Tests that the commands for each Board action are simulated and equivalent across tools."""

import pytest

from hasim.data import split_toml
from hasim.session import Session
from hasim.simulator.tools.equivalents import CommandLanguage, translate_change, translate_runtime_command
from hasim.simulator.tools.equivalents.verbs import CRM, LOW, PCS, Verb, get_verb

CONFIGURATION = """
primitive one ocf:pacemaker:Dummy op monitor interval=10s
primitive two ocf:pacemaker:Stateful
clone two-clone two meta promotable=true
property stonith-enabled=false no-quorum-policy=ignore
"""
CHOSEN = {"node": "node1", "value": "3", "name": "migration-limit", "operation": "monitor_10000"}
TARGETS = {"node": "node2", "resource": "one", "cluster": ""}
KINDS = {kind: [get_verb(name) for name in split_toml("verbs") if name.startswith(f"{kind}.")] for kind in TARGETS}
CASES = [(kind, command) for kind, table in KINDS.items() for command in table]
DEFAULT_VALUES = (
    ("standby", "off"),
    ("maintenance", "off"),
    ("maintenance", "false"),
    ("target-role", "Started"),
    ("is-managed", "true"),
)
"""Default values, which some tools write explicitly and others omit."""
NEEDS_A_STOPPED_NODE = ("clearstate",)


def words(kind: str, command: Verb) -> dict[str, str]:
    node = "node2" if command.key == "move" else "node1"
    return {**CHOSEN, "target": TARGETS[kind], "node": node}


@pytest.fixture(scope="module", params=["1.1", "2.1", "3.0"])
def session(request: pytest.FixtureRequest) -> Session:
    found = Session("two-servers", dialect=request.param, configure=CONFIGURATION)
    found.settle()
    return found


def format_lines(verb: Verb, arguments: dict[str, str], dialect: str) -> dict[str, str]:
    return {tools: verb.format(tools, arguments, dialect) for tools in verb.get_templates(dialect)}


@pytest.mark.slow
@pytest.mark.parametrize(("kind", "command"), CASES, ids=[f"{kind}-{each.key}" for kind, each in CASES])
def test_verb_has_same_effect_with_every_tool(session: Session, kind: str, command: Verb) -> None:
    given = words(kind, command)
    lines = format_lines(command, given, session.dialect)
    assert lines
    after = {}
    for tool, line in lines.items():
        branch = session.fork(tool)
        result = branch.run("node1", line)
        assert result.exit != 3, result.stderr
        if command.key not in NEEDS_A_STOPPED_NODE:
            assert result.exit == 0, (line, result)
        branch.settle()
        after[tool] = get_state(branch)
    if command.key not in NEEDS_A_STOPPED_NODE:
        assert len({str(each) for each in after.values()}) == 1, after


def get_state(session: Session) -> object:
    """Return the placement, roles, and configuration values, ignoring nvpair IDs and legacy role names."""
    view, cib = session.view("node1"), session.cib("node1")
    assert view is not None
    assert cib is not None
    aliases = {"Master": "Promoted", "Slave": "Unpromoted", "off": "false", "on": "true"}
    pairs = sorted(
        (each.get("name") or "", aliases.get(each.get("value") or "", each.get("value") or ""))
        for each in cib.configuration.walk()
        if each.tag == "nvpair" and (each.get("name"), each.get("value")) not in DEFAULT_VALUES
        if each.get("name") != "last-lrm-refresh"  # This timestamp depends on the startup time of the tool.
    )
    constraints = [each.id for each in cib.constraints.children]
    return session.running(), view.resources, view.failcounts, view.nodes, pairs, constraints


@pytest.mark.parametrize(
    ("words", "line"),
    [
        ({"target": "web", "node": "node2"}, "crm_resource --move --resource web --node node2"),
        (
            {"target": "web", "node": "node2", "lifetime": "PT5M"},
            "crm_resource --move --resource web --node node2 --lifetime PT5M",
        ),
        ({"target": "web", "node": "a b"}, "crm_resource --move --resource web --node 'a b'"),
    ],
)
def test_optional_arguments_are_omitted_and_others_quoted(words: dict[str, str], line: str) -> None:
    move = get_verb("resource.move")
    assert move.format(LOW, words, "2.1") == line


PCS_ALTERNATIVES = {
    "ready": "pcs node attribute",
    "clearstate": "pcs stonith confirm",
}
"""The verbs for which the translator generates an equivalent pcs command that differs from the template."""


@pytest.mark.parametrize(
    ("kind", "command"), [case for case in CASES if case[1].pcs], ids=[f"{k}-{c.key}" for k, c in CASES if c.pcs]
)
def test_pcs_template_matches_translated_command(kind: str, command: Verb) -> None:
    session = Session("two-servers", configure=CONFIGURATION)
    given = words(kind, command)
    lines = format_lines(command, given, session.dialect)
    known = translate_runtime_command(lines[CRM].replace("crm -F", "crm"))
    if not known:
        before = session.cib("node1")
        session.run("node1", lines[CRM])
        after = session.cib("node1")
        assert before is not None
        assert after is not None
        known = translate_change(before, after)
    translated = [each.line for each in known[CommandLanguage.PCS] if each.native]
    if translated and command.key not in PCS_ALTERNATIVES:
        assert lines[PCS] == " && ".join(translated)
    elif translated:
        assert translated[0].startswith(PCS_ALTERNATIVES[command.key])

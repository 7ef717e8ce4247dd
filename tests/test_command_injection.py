"""Tests that names from an untrusted configuration cannot inject code into suggested commands."""

import re
import subprocess
from collections.abc import Iterable

import pytest

from hasim.core.cib import Cib, Element
from hasim.data import split_toml
from hasim.explain.remedies import changes as change
from hasim.i18n import LANGUAGES
from hasim.importers.import_notes import iter_live_notes
from hasim.lab.widgets.equivalent_commands import CommandList
from hasim.simulator.tools.equivalents import translate_change
from hasim.simulator.tools.equivalents.verbs import get_verb
from tests.support import require_program
from tests.support.malformed_cibs import MALICIOUS_NAMES, document, group, primitive

TOOLS = re.compile(r"crm|crm_\w+|cibadmin|pcs|stonith_admin|systemctl")
DRY_RUN_PRELUDE = "command_not_found_handle() { printf '%s\\0' \"$1\"; }; PATH=/nowhere\n"
"""A prelude that makes bash print the name of each program instead of running it."""

BOARD_VERBS = [get_verb(name) for name in split_toml("verbs") if not name.startswith(("remedy.", "verb."))]


def assert_safe(lines: Iterable[str]) -> None:
    """Assert that each line has no control characters and runs only cluster tools."""
    require_program("bash")
    lines = list(lines)
    assert lines
    assert [line for line in lines if not line.isprintable()] == []
    done = subprocess.run(
        ["/bin/bash", "-c", DRY_RUN_PRELUDE + "\n".join(lines)], capture_output=True, env={"LC_ALL": "C.UTF-8"}
    )
    assert done.stderr == b""
    names = done.stdout.decode().split("\0")[:-1]
    assert len(names) >= len(lines)
    assert [name for name in names if not TOOLS.fullmatch(name)] == []


@pytest.mark.differential
@pytest.mark.parametrize("text", MALICIOUS_NAMES)
def test_board_actions_are_safe(text: str) -> None:
    words = dict.fromkeys(("target", "id", "other", "node", "name", "value", "lifetime", "operation"), text)
    assert_safe(
        verb.format(tools, words, dialect)
        for verb in BOARD_VERBS
        for dialect in ("1.1", "2.1")
        for tools in verb.get_templates(dialect)
    )


@pytest.mark.differential
@pytest.mark.parametrize("text", MALICIOUS_NAMES)
def test_remedies_are_safe(text: str) -> None:
    constraint = Element("rsc_location", {"id": text, "rsc": text, "node": text, "score": "INFINITY"})
    cib = Cib.parse(document(primitive("a")))
    changes = (
        change.remove_constraint(constraint),
        change.allow_node(cib, text, text),
        change.move(text, text),
        change.move(text, text, text),
        change.clear_moves(text, cib),
        change.add_dependency(cib, text, text, ("rsc_colocation", "rsc_order"), text, lambda cib: cib),
        change.set_meta_attribute(text, "target-role", text),
        change.set_property(text, text),
        change.end_standby(text),
        change.end_maintenance(text),
        change.start_node(text),
        change.clean_up(text, text, {}, ()),
        change.set_node_attribute(text, text, text),
        change.set_capacity(text, text, text),
        change.grant_ticket(text),
    )
    assert_safe(line for each in changes for line in (each.crm, each.low))


@pytest.mark.differential
@pytest.mark.parametrize("text", MALICIOUS_NAMES)
def test_equivalent_commands_are_safe(text: str) -> None:
    """Commands that create or delete elements with malicious names must not inject code."""

    def pair(tag: str) -> Element:
        return Element(
            tag, {"id": f"{text}-{tag}"}, (Element("nvpair", {"id": text + tag, "name": text, "value": text}),)
        )

    empty = Cib.parse(document(primitive("a") + primitive("b") + group("g", primitive("c"))))
    node = empty.nodes.children[0]
    full = empty.edit(node, node.with_attributes({"uname": text}).with_child(pair("instance_attributes")))
    agent = {"id": text, "class": "ocf", "provider": "pacemaker", "type": "Dummy"}
    own = Element("primitive", agent, (pair("instance_attributes"), pair("meta_attributes"), pair("utilization")))
    full = full.with_section(full.resources.with_child(own))
    constraints = (
        Element("rsc_location", {"id": f"l{text}", "rsc": text, "node": text, "score": "5"}),
        Element("rsc_colocation", {"id": f"c{text}", "rsc": text, "with-rsc": "a", "score": "5"}),
        Element("rsc_order", {"id": f"o{text}", "first": text, "then": "a"}),
        Element("rsc_ticket", {"id": f"t{text}", "rsc": text, "ticket": text}),
    )
    full = full.with_section(full.constraints.with_children(constraints))
    full = full.with_section(full.crm_config.with_child(pair("cluster_property_set")))
    for before, after in ((empty, full), (full, empty)):
        assert_safe(each.line for output in translate_change(before, after).values() for each in output)


@pytest.mark.differential
@pytest.mark.parametrize("text", MALICIOUS_NAMES)
def test_import_notes_are_safe(text: str) -> None:
    rule = Element("expression", {"id": "e", "attribute": text, "operation": "defined"})
    cib = Cib.parse(document(primitive("a")))
    cib = cib.with_section(cib.constraints.with_child(Element("rsc_location", {"id": "l", "rsc": "a"}, (rule,))))
    (found,) = [each for each in iter_live_notes(cib) if each.key == "attribute"]
    for lang in LANGUAGES:
        assert_safe(["crm_attribute" + found.describe_consequence(lang).partition("crm_attribute")[2]])


def test_multiline_command_is_shown_as_single_eval_line() -> None:
    shown = CommandList("en")
    shown.show([("shell", "crm resource move web\nreboot\n"), ("crm", "crm node standby node1")])
    assert [each["text"] for each in shown.lines] == [
        r"eval $'crm resource move web\nreboot\n'",
        "crm node standby node1",
    ]

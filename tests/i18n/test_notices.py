"""Tests for the translation of hasim's notices in the output of simulated commands."""

import ast
import re
from string import Formatter

import pytest

from hasim import Session
from hasim.i18n import get_template, translate
from hasim.i18n.catalog import load_catalog
from hasim.i18n.notices import translate_notices
from hasim.replay.terminal import Terminal
from tests.i18n.test_catalog import PACKAGE, find_literal_keys


def test_every_notice_is_recognized() -> None:
    keys = [key for key in load_catalog("en").list_keys() if re.match(r"(agent-)?notice\.|paste-hint\.", key)]
    assert len(keys) > 80
    for key in keys:
        fields = {name: f"<{name}>" for _, name, _, _ in Formatter().parse(get_template(key, "en")) if name}
        english, japanese = (f"hasim: {translate(key, lang, **fields)}\n" for lang in ("en", "ja"))
        assert translate_notices(f"before\n{english}after", "ja") == f"before\n{japanese}after"


def test_programs_take_their_notices_from_the_catalog() -> None:
    for path in (PACKAGE / "simulator").rglob("*.py"):
        source = path.read_text(encoding="utf-8")
        assert not re.search(r'("|\\n)hasim: (?!(warning: )?\{)', source), path
        for node in ast.walk(ast.parse(source)) if "_notice(" in source else ():
            if isinstance(node, ast.Call) and ast.unparse(node.func).endswith(("report_notice", "format_notice")):
                for key in find_literal_keys(node.args[0]):
                    translate(f"notice.{key}", "en", **{keyword.arg: "" for keyword in node.keywords if keyword.arg})


def test_other_output_is_unchanged() -> None:
    output = "netplan has no effect in this simulation\nhasim: a line that a script printed\n"
    assert translate_notices(output, "ja") == output


def test_terminal_translates_notices_but_results_do_not_depend_on_the_language() -> None:
    line = "crm configure property load-threshold=50%; frobnicate 2>/tmp/log; wc -c /tmp/log; ip addr flush dev eth0"
    english, japanese = Session("tutorial"), Session("tutorial", lang="ja")
    assert english.run("node1", line) == japanese.run("node1", line)
    screen = Terminal(japanese, "node1", "ja").text
    assert "hasim: 警告: シミュレーション対象外の設定" in screen
    assert "この機能には対応していません" in screen


@pytest.mark.parametrize(
    "create", ["crm configure primitive extra ocf:pacemaker:Dummy", "pcs resource create extra ocf:pacemaker:Dummy"]
)
def test_hint_for_an_existing_resource_lets_it_be_created_again(create: str) -> None:
    session = Session("tutorial")
    assert session.run("node1", create).exit == 0
    session.settle()
    hint = session.run("node1", create).stderr.splitlines()[1]
    assert hint.startswith(f"hasim: extra already exists. To change it, run {create.split()[0]} ")
    for command in (*hint.rstrip(".").partition("first run ")[2].split(" and then "), create):
        assert session.run("node1", command).exit == 0


def test_no_hint_to_delete_an_object_of_another_kind() -> None:
    session = Session("tutorial")
    for create in ("crm configure primitive web ocf:pacemaker:Dummy", "pcs resource create web ocf:pacemaker:Dummy"):
        assert "hasim:" not in session.run("node1", create).stderr

"""Tests for the playground notebook and its form."""

import re
from pathlib import Path
from typing import Any

import pytest
from IPython.core.error import UsageError

from hasim import Session
from hasim.core.settings import get_settings
from hasim.course.lessons.notebooks import find_lesson
from hasim.lab import demo, open_playground
from hasim.lab.magics.shell import on
from hasim.lab.model.relations import describe_constraint
from hasim.lab.widgets.cluster_builder import RemovableList
from hasim.replay.editing.settings import read_setting
from hasim.replay.files.share_link import encode_link
from hasim.views.comparison import format_value
from scripts import browser
from tests.support import ROOT

LIST_CONTROLS = """(area) => [...area.querySelectorAll('button, select, input, summary, a[href], [role=tab]')]
  .filter((each) => each.checkVisibility({visibilityProperty: true, opacityProperty: true}))
  .map((each) => each.title || each.textContent)"""
LIST_WORDS = """(area) => {
  const texts = [], walker = document.createTreeWalker(area, NodeFilter.SHOW_TEXT), range = document.createRange();
  const isShown = (element) => element.checkVisibility({visibilityProperty: true, opacityProperty: true});
  while (walker.nextNode()) {
    const node = walker.currentNode, parent = node.parentElement;
    range.selectNode(node);
    const hasRoom = [range, parent].every((each) => each.getBoundingClientRect().width > 1);
    if (hasRoom && isShown(parent)) texts.push(node.data);
  }
  for (const select of area.querySelectorAll('select')) if (isShown(select)) texts.push(select.value);
  return texts.join(' ').split(/\\s+/).filter((word) => /\\w/.test(word));
}"""
"""JavaScript that returns the words and numbers that are displayed, including those in plots and dropdowns."""


def test_hasim_lab_finds_the_playground() -> None:
    assert find_lesson("playground", "ja") == "26-playground"


def test_playground_opens_with_the_diagram() -> None:
    assert not open_playground(lang="en").board.controller.panel


@pytest.mark.slow
@pytest.mark.parametrize("start", ["web", "empty"])
@pytest.mark.parametrize("nodes", [2, 3])
def test_cluster_starts_safe_from_a_split_brain(start: str, nodes: int) -> None:
    panel = open_playground(start, lang="en")
    panel.builder.resource_button.click()
    panel.node_count.value = nodes
    controls, session = panel.settings.controls, panel.board.session
    assert (controls["fencing"].value, controls["no_quorum_policy"].value) == ("on", "stop")
    (host,) = session.running()["db"]
    session.partition([host], [node for node in session.nodes if node != host])
    assert len(session.running()["db"]) == 1


@pytest.mark.slow
def test_start_with_a_quorum_device_is_told_from_other_imported_clusters() -> None:
    panel = open_playground(lang="en")
    panel.start.value = "qdevice"
    assert "Qdevice" in panel.board.session.run("node1", "corosync-quorumtool").stdout
    panel.board.controller.open(Session.loads(panel.board.session.dumps()))
    assert (panel.start.value, panel.node_count.disabled) == ("qdevice", True)
    panel.board.controller.open(Session.from_config("property stonith-enabled=false"))
    assert (panel.start.value, panel.node_count.disabled) == (None, False)


@pytest.mark.slow
def test_node_list_shows_the_size_of_any_opened_cluster() -> None:
    panel = open_playground(lang="en")
    panel.board.controller.open(Session("two-servers", nodes=[f"node{number}" for number in range(1, 9)]))
    assert (panel.node_count.value, len(panel.board.session.nodes)) == (8, 8)
    panel.node_count.value = 3
    assert (panel.node_count.value, len(panel.board.session.nodes)) == (3, 3)


@pytest.mark.exhaustive(sample=3)
@pytest.mark.slow
@pytest.mark.parametrize("name", get_settings())
def test_setting_is_changed_with_a_command_and_undone(name: str) -> None:
    panel = open_playground(lang="en")
    control, session = panel.settings.controls[name], panel.board.session
    first = control.value
    control.value = chosen = next(label for label in control.options if label != first)
    assert {format_value(name, value, "en") for value in read_setting(session.world, name).values()} == {chosen}
    assert "# crm " in panel.builder.message.value
    panel.board.undo()
    assert (control.value, session.history) == (first, ())


@pytest.mark.slow
def test_settings_follow_changes_made_elsewhere() -> None:
    panel = open_playground(lang="en")
    controller, control = panel.board.controller, panel.settings.controls["stickiness"]
    controller.edit_configuration(lambda session: session.configure(stickiness=7))
    assert control.value == "7"
    controller.edit_configuration(lambda session: session.configure("ping", stickiness=0))
    assert control.value == "varies"
    panel.start.value = "empty"
    assert control.disabled


@pytest.mark.slow
def test_enter_in_the_name_box_adds_the_resource() -> None:
    panel = open_playground(lang="en")
    panel.builder.name._handle_custom_msg({"event": "submit"}, [])
    assert "db" in panel.board.session.resources


def list_buttons(items: RemovableList) -> dict[str, Any]:
    return {item.children[0].value: item.children[1] for item in items.widget.children}


@pytest.mark.exhaustive(sample=2)
@pytest.mark.slow
@pytest.mark.parametrize("tools", ["crm", "pcs"])
@pytest.mark.parametrize(
    ("relation", "label", "node"),
    [
        ("with", "db runs with web", "node1"),
        ("not_with", "db never runs with web", "node2"),
        ("after", "db starts after web", "node2"),
        ("prefers", "db prefers node1 (100)", "node2"),
    ],
)
def test_relation_is_added_removed_and_undone(tools: str, relation: str, label: str, node: str) -> None:
    panel = open_playground(lang="en")
    builder, session = panel.builder, panel.board.session
    panel.board.controller.tools = tools
    builder.resource_button.click()
    builder.relation.value = relation
    builder.constraint_button.click()
    builder.constraint_button.click()
    assert (session.running()["db"], session.running()["httpd"]) == ([node], ["node1"])
    assert f"# {tools} " in builder.message.value
    assert ("stickiness of INFINITY" in builder.message.value) == (relation == "prefers")
    list_buttons(builder.constraints)[label].click()
    assert len(session.constraints) == 1
    panel.board.undo()
    assert label in list_buttons(builder.constraints)
    assert not builder.message.value
    list_buttons(builder.resources)["db"].click()
    assert "db" not in session.resources
    assert builder.name.value == "db"


@pytest.mark.slow
@pytest.mark.parametrize("command", ["crm configure delete vip", "pcs resource delete vip"])
def test_group_member_is_removed_with_the_usual_command(command: str) -> None:
    panel = open_playground(lang="en")
    panel.board.controller.tools = command.split()[0]
    list_buttons(panel.builder.resources)["vip"].click()
    assert command in panel.builder.message.value
    assert panel.board.session.resources["web"].members == ("httpd",)


@pytest.mark.exhaustive(sample=1)
@pytest.mark.slow
@pytest.mark.parametrize("start", ["web", "empty"])
def test_node_count_keeps_the_work_and_undo_restores_the_controls(start: str) -> None:
    panel = open_playground(start, lang="en")
    session = panel.board.session
    panel.builder.resource_button.click()
    panel.builder.resource_button.click()
    panel.builder.constraint_button.click()
    constraints = session.constraints
    panel.node_count.value = 5
    assert (len(session.nodes), session.constraints) == (5, constraints)
    assert "[root@node5 ~]# crm cluster join" in panel.builder.message.value
    panel.start.value = "bare"
    assert not session.running()
    panel.board.undo()
    assert (panel.start.value, panel.node_count.value) == (start, 5)
    panel.board.undo()
    assert (panel.node_count.value, session.constraints) == (2, constraints)


@pytest.mark.slow
@pytest.mark.parametrize("name", ["httpd", "node1", "<b> c"])
def test_invalid_name_is_reported_and_kept(name: str) -> None:
    panel = open_playground(lang="en")
    panel.builder.name.value = name
    panel.builder.resource_button.click()
    assert 'role="alert"' in panel.builder.message.value
    assert "<b>" not in panel.builder.message.value
    assert (panel.builder.name.value, panel.board.session.history) == (name, ())


@pytest.mark.slow
@pytest.mark.parametrize(
    "line",
    ["order c Optional: clone_ping web", "order c Mandatory: clone_ping:stop web", "colocation c 5: web clone_ping"],
)
def test_other_constraints_are_not_described_as_relations(line: str) -> None:
    session = Session("tutorial")
    session.run("node1", f"crm configure {line}")
    assert (cib := session.cib())
    assert describe_constraint(session.constraints["c"], cib, "en").endswith("(c)")


@pytest.mark.slow
def test_configuration_panel_has_the_form_except_in_graded_work() -> None:
    board = demo("01-failover", lang="en")
    board.view.run_menu_item("overflow", "configuration")
    assert board.controller.panel == "configuration"
    builder = board.view.panels.open("configuration").builder
    builder.resource_button.click()
    builder.constraint_button.click()
    assert board.session.constraints[-1].resources == ("db", "web")
    assert (board.controller.panel, builder.widget.layout.display) == ("configuration", None)
    board.controller.graded = True
    board.controller.refresh()
    assert builder.widget.layout.display == "none"


@pytest.mark.browser
@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("edition", ["en", "ja"])
def test_database_follows_the_web_server_without_typing(lab_page: Any, edition: str) -> None:
    page = lab_page.page
    page.set_viewport_size({"width": 1366, "height": 680})
    lab_page.open_lesson("26-playground.ipynb", edition)
    lab_page.run_cell("playground")
    lab_page.wait_for_board()
    lab_page.open_playground_tab("build")
    page.dblclick(".hasim-builder-add-resource")
    lab_page.wait_for_resource("db", "node2")
    page.click(".hasim-builder-add-constraint")
    lab_page.wait_for_resource("db", "node1")
    lab_page.wait_for_text(".hasim-builder-message", "colocation")
    assert page.locator(".hasim-resource:visible", has_text="app").count() == 0  # The second click added nothing.
    lab_page.save_screenshot("playground")
    lab_page.open_playground_tab("cluster")
    page.select_option(".hasim-playground-nodes select", label="3")
    lab_page.wait_for_text("[data-hasim-stage]", "node3")
    lab_page.wait_for_resource("db", "node1")
    lab_page.open_tab("configuration")
    lab_page.wait_for_text(".hasim-page .hasim-builder", "db")
    lab_page.save_screenshot("playground-nodes")


@pytest.mark.browser
@pytest.mark.exhaustive
@pytest.mark.parametrize("edition", ["en", "ja"])
def test_failed_fencing_is_resolved_without_typing(lab_page: Any, edition: str) -> None:
    page = lab_page.page
    page.set_viewport_size({"width": 1280, "height": 720})
    lab_page.open_lesson("26-playground.ipynb", edition)
    lab_page.run_cell("playground")
    lab_page.wait_for_board()
    lab_page.open_playground_tab("build")
    page.press(".hasim-builder-name input", "Enter")
    lab_page.wait_for_resource("db", "node2")
    lab_page.open_playground_tab("settings")
    page.select_option(".hasim-setting-stickiness select", label="100")
    lab_page.wait_for_text(".hasim-builder-message", "resource-stickiness=100")
    lab_page.save_screenshot("playground-settings")
    lab_page.choose("host:192.168.0.250", "host-down")
    lab_page.choose("node:node1", "power-off")
    lab_page.choose("node:node1", "confirm-fenced")
    lab_page.wait_for_text(".hasim-menu-heading", "node1 ")
    lab_page.save_screenshot("playground-warning")
    page.click("[data-hasim-menu-item='confirm-fenced:accept']")
    lab_page.wait_for_resource("httpd", "node2")


@pytest.mark.exhaustive
@pytest.mark.browser
def test_playground_shows_few_controls_and_words(lab_page: Any) -> None:
    page = lab_page.page
    page.set_viewport_size({"width": 1280, "height": 720})
    lab_page.open_lesson("26-playground.ipynb", "en")
    lab_page.run_cell("playground")
    page.wait_for_selector(browser.PLOT)
    areas = page.locator(".jp-Notebook"), page.locator(".hasim-dock")
    controls = [control for area in areas for control in area.evaluate(LIST_CONTROLS)]
    assert {"Settings", "Kill"} <= set(controls)
    assert len(controls) <= 20, controls

    page.select_option(".hasim-playground-nodes select", label="4")
    lab_page.wait_for_text("[data-hasim-stage]", "node4")
    page.click("[data-hasim-selection^=network]:visible")
    page.click("[data-hasim-menu-item='sizes:2+2']")
    lab_page.click("[data-hasim-menu-item='partition:node1,node2|node3,node4']")
    page.wait_for_selector(f"{browser.PLOT}:has-text('quorum')")
    lab_page.save_screenshot("playground-split")
    words = [word for area in areas for word in area.evaluate(LIST_WORDS)]
    assert {"Playground", "Placement", "quorum"} <= set(words)
    assert len(words) <= 155, " ".join(words)


@pytest.mark.browser
@pytest.mark.exhaustive
def test_settings_are_changed_in_projector_mode(lab_page: Any) -> None:
    page = lab_page.page
    page.set_viewport_size({"width": 1280, "height": 720})
    lab_page.open_lesson("26-playground.ipynb", "en")
    lab_page.run_cell("playground")
    lab_page.choose("overflow", "large")
    page.click(".hasim-lecture-panel")
    page.select_option(".hasim-page-settings .hasim-playground-nodes select", label="3")
    lab_page.wait_for_text("[data-hasim-stage]", "node3")
    page.click(".hasim-lecture-panel")
    page.select_option(".hasim-page-settings .hasim-setting-fencing select", label="off")
    lab_page.wait_for_text(".hasim-log", "stonith-enabled=false")
    lab_page.save_screenshot("playground-projector")


def test_form_creates_servers_for_the_cell_magics(capsys: pytest.CaptureFixture[str]) -> None:
    panel = open_playground("bare", lang="en")
    values = {"os": "ubuntu", "nodes": "web1, web2", "addresses": "10.0.0.5 10.0.0.6", "interface": " enp1s0 enp2s0"}
    for name, value in values.items():
        panel.servers.fields[name].value = value
    panel.servers.create_servers()
    on("all", "ip -o address show enp1s0")
    output = capsys.readouterr().out
    assert "inet 10.0.0.5/24" in output
    assert "inet 10.0.0.6/24" in output
    assert "nodes=[&quot;web1&quot;, &quot;web2&quot;]" in panel.servers.message.value


def test_invalid_form_preserves_session_and_field_values() -> None:
    panel = open_playground(lang="ja", nodes=["a", "b"])
    world = panel.board.session.world
    panel.servers.fields["addresses"].value = "10.0.0.5"
    panel.servers.create_servers()
    assert panel.board.session.world is world
    assert "a, b のそれぞれ" in panel.servers.message.value
    assert (panel.servers.fields["nodes"].value, panel.servers.fields["addresses"].value) == ("a b", "10.0.0.5")


@pytest.mark.slow
def test_documented_environments_are_valid() -> None:
    guide = (ROOT / "docs" / "how-to/follow-a-tutorial.md").read_text(encoding="utf-8")
    calls = re.findall(r"(?ms)^open_playground\((.+?)\)$", guide) + re.findall(r"\| `(os=.+)` \|", guide)
    assert len(calls) > 10
    for arguments in (eval(f"dict({call})") for call in calls):
        session = Session("bare", **arguments)
        assert arguments["addresses"][0] in session.run(arguments["nodes"][0], "ip address").stdout


@pytest.mark.browser
@pytest.mark.exhaustive
def test_cluster_is_built_on_servers_from_the_form(lab_page: Any) -> None:
    lab_page.open_lesson("26-playground.ipynb", "ja")
    lab_page.run_cell("playground")
    lab_page.wait_for_board()
    lab_page.page.select_option(".hasim-playground-start select", index=3)
    lab_page.page.fill(".hasim-servers-nodes input", "ash elm")
    lab_page.page.fill(".hasim-servers-addresses input", "10.7.0.11/24 10.7.0.12/24")
    lab_page.page.click(".hasim-servers-create")
    lab_page.wait_for_text("[data-hasim-stage]", "elm")
    lab_page.save_screenshot("playground-form")
    lab_page.add_cell(
        "%%on all\ndnf install -q pcs\nsystemctl stop firewalld\nsystemctl start pcsd\npasswd hacluster",
    )
    lab_page.add_cell("%%on ash\npcs host auth ash elm\npcs cluster setup grove ash elm --start")
    lab_page.add_cell("%%on ash\npcs property set stonith-enabled=false\npcs resource create vip IPaddr2 ip=10.7.0.50")
    lab_page.wait_for_resource("vip", "ash")
    lab_page.choose("node:ash", "power-off")
    lab_page.wait_for_resource("vip", "elm")
    lab_page.save_screenshot("playground-failover")


@pytest.mark.slow
@pytest.mark.parametrize(("relation", "node", "host"), [("always", "node2", "node1"), ("never", "node1", "node2")])
def test_infinite_location_score_against_infinite_stickiness(relation: str, node: str, host: str) -> None:
    playground = open_playground(lang="en")
    builder = playground.builder
    builder.relation.value = relation
    builder.target.value = node
    builder.constraint_button.click()
    assert playground.board.session.running()["httpd"] == [host]
    assert ("stickiness" in builder.message.value) == (relation == "always")
    assert builder.constraint_button.disabled


@pytest.mark.parametrize(
    "source",
    ["hasim1.abc", "hasim1.abcdef.abcdef", "missing.jsonl", encode_link('{"hasim": 1, "scenario": "nowhere"}')],
)
def test_unreadable_session_says_what_to_do(source: str) -> None:
    with pytest.raises(UsageError, match="Ask the sender"):
        open_playground(session=source, lang="en")


def test_hostile_link_affects_only_simulation(tmp_path: Path) -> None:
    session = Session("tutorial")
    session.run("node1", f"touch {tmp_path.as_posix()}/canary")
    playground = open_playground(session=encode_link(session.dumps() + '{"at": "<script>", "run": "ls"}\n'))
    assert len(playground.board.session.history) == 1
    assert "&lt;script&gt;" in playground.builder.message.value
    assert not (tmp_path / "canary").exists()


def test_link_with_numbers_as_node_names_fills_form() -> None:
    playground = open_playground(session=encode_link('{"hasim": 1, "scenario": "bare", "nodes": [5, 6]}'))
    assert playground.servers.fields["nodes"].value == "5 6"


@pytest.mark.parametrize("tools", ["crm", "pcs"])
def test_resources_are_grouped_without_typing(tools: str) -> None:
    playground = open_playground(lang="en")
    playground.board.controller.tools = tools
    builder = playground.builder
    for _ in range(3):
        builder.resource_button.click()
    for subject, target in (("app", "db"), ("cache", "db"), ("db-group", "web")):
        builder.subject.value = subject
        builder.relation.value = "group"
        builder.target.value = target
        builder.constraint_button.click()
        if subject != "db-group":
            assert "group" in builder.message.value
            assert "cibadmin" not in builder.message.value
    assert "db-group is a group" in builder.message.value
    session = playground.board.session
    assert session.resources["db-group"].members == ("db", "app", "cache")
    assert session.running()["db"] == session.running()["cache"] != []

"""Tests for transcripts and fragments, as people paste them into questions."""

from textwrap import indent

import pytest

from hasim import Session
from hasim.importers import ConfigImportError, ImportedConfig, parse_config
from hasim.importers.crmsh import extract_statements
from hasim.importers.pcs_commands import find_nodes

CRM = "primitive app ocf:heartbeat:Dummy \\\n\top monitor interval=10s\n"
PCS = "Resources:\n Resource: app (class=ocf provider=heartbeat type=Dummy)\n"
SCRIPT = "pcs resource create app ocf:heartbeat:Dummy\n"


def read_values(config: ImportedConfig, section: str) -> dict[str | None, str | None]:
    return {pair.get("name"): pair.get("value") for pair in config.cib.section(section).walk() if pair.tag == "nvpair"}


def list_keys(config: ImportedConfig) -> set[str]:
    return {note.key for note in config.notes}


@pytest.fixture(scope="module", params=["1.1", pytest.param("2.1", marks=pytest.mark.exhaustive)])
def statuses(request: pytest.FixtureRequest) -> list[str]:
    session = Session("two-servers", dialect=request.param, nodes=["ash", "elm", "oak"])
    session.run("ash", f"pcs property set stonith-enabled=false; {SCRIPT}crm node standby oak; sleep 5")
    session.kill("app")
    commands = ("crm_mon -1rfA", "crm status", "pcs status", "pcs status --full")
    return [f"[root@ash ~]# {command}\n{session.run('ash', command).stdout}" for command in commands]


@pytest.mark.slow
@pytest.mark.parametrize("text", [CRM, PCS])
@pytest.mark.parametrize("layout", ["{status}{text}", "{text}\n{status}", "```\n{status}```\n```\n{text}```"])
def test_status_output_supplies_only_node_names(statuses: list[str], text: str, layout: str) -> None:
    for status in statuses:
        pasted = layout.format(status=status, text=text)
        for config in map(parse_config, (pasted, indent(pasted.replace("```", ""), "    "))):
            assert (config.nodes, config.resource_count) == (("ash", "elm", "oak"), 1)
            assert list_keys(config) & {"skipped", "status.text"} == {"status.text"}


def test_status_without_configuration_is_rejected(statuses: list[str]) -> None:
    for status in statuses:
        with pytest.raises(ConfigImportError, match="status but no configuration"):
            parse_config(status)


def test_misspelled_statement_after_status_is_reported(statuses: list[str]) -> None:
    assert "skipped" in list_keys(parse_config(f"{statuses[0]}primitve db Dummy\n{CRM}"))


def test_statements_are_found_in_long_question() -> None:
    assert parse_config("Hello,\nmy service does not move.\nWhat is wrong?\n" + CRM).resource_count == 1


@pytest.mark.parametrize(
    ("options", "nodes"),
    [
        ("pcmk_host_list=a delay=5", "a"),
        ("pcmk_host_list=a,b op monitor interval=60", "a b"),
        ('pcmk_host_list="a b" delay=5', "a b"),
        ("'pcmk_host_list=a b' delay=5", "a b"),
        ('pcmk_host_map="a:1,2;b:vm-b" delay=5', "a b"),
        ("\npcs constraint location f prefers a=5 b # preferred node", "a b"),
    ],
)
def test_options_are_not_mistaken_for_nodes(options: str, nodes: str) -> None:
    assert find_nodes(f"pcs stonith create f fence_xvm {options}") == tuple(nodes.split())


@pytest.mark.parametrize(
    "defaults",
    [
        "Resources Defaults:\n resource-stickiness: 100\n",
        "Resources Defaults:\n resource-stickiness=100\n",
        "Resources Defaults:\n  Meta Attrs: build-resource-defaults\n    resource-stickiness=100\n",
        "[root@a ~]# pcs resource defaults\nresource-stickiness=100\n",
        "a# pcs resource defaults\nMeta Attrs: defaults\n  resource-stickiness=100\n",
    ],
)
def test_resource_defaults_are_read_in_every_notation(defaults: str) -> None:
    config = parse_config(PCS + defaults)
    assert read_values(config, "rsc_defaults") == {"resource-stickiness": "100"}
    assert "skipped" not in list_keys(config)


def test_outputs_of_several_commands_are_combined() -> None:
    resources = PCS.replace("Resources:", "# pcs resource show --full")
    config = parse_config(f"{resources}# pcs property\nCluster Properties:\n no-quorum-policy: ignore\n")
    assert read_values(config, "crm_config") == {"no-quorum-policy": "ignore"}


@pytest.mark.parametrize("text", [CRM, PCS, SCRIPT])
def test_fragment_without_properties_runs_but_is_incomplete(text: str) -> None:
    with pytest.warns(UserWarning, match="stonith-enabled=false is assumed"):
        assert Session.from_config(text).running()["app"]
    assert parse_config(text).list_gaps()


@pytest.mark.parametrize("text", [CRM + "property cluster-name=c", "pcs cluster setup c a b\n" + SCRIPT])
def test_complete_configuration_keeps_fencing_enabled(text: str) -> None:
    assert "stonith-enabled" not in read_values(parse_config(text), "crm_config")


@pytest.mark.parametrize("word", ["configure", "config", "conf", "cfg"])
def test_prompt_line_may_abbreviate_configure(word: str) -> None:
    assert not extract_statements(f"[root@ash ~]# crm {word} show\nprimitive job Dummy").dropped

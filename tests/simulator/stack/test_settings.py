"""Tests for the table of supported settings and the warnings about unsupported settings."""

import json
import re
import warnings
from functools import cache
from pathlib import Path

import pytest

from hasim import Session
from hasim.analysis import OutageSearch
from hasim.core.properties import NEWER_NAMES
from hasim.importers import parse_config
from hasim.importers.import_notes import ASSUMPTION_KEYS, INCOMPLETE_KEYS
from hasim.replay.log.inputs import parse_input
from hasim.replay.log.steps import run_step
from hasim.simulator.stack.status.cluster_status import get_node_cib
from hasim.simulator.stack.support.settings import (
    SETTINGS,
    WARNED,
    SettingScope,
    SettingSupport,
    SettingUse,
    SupportEntry,
    find_unsimulated_settings,
    iter_setting_uses,
)
from hasim.simulator.tools.crm.language import properties
from tests.support import DATA, ROOT
from tests.support.scheduler_oracle import run_simulated

CLUSTER, RESOURCE, OPERATION = SettingScope
DOCUMENTED = {
    CLUSTER: """
        crmd-finalization-timeout crmd-integration-timeout crmd-transition-delay default-action-timeout
        default-resource-stickiness expected-quorum-votes is-managed-default notification-agent notification-recipient
        fence-remote-without-quorum node-pending-timeout fencing-enabled fencing-action fencing-timeout
        stop-removed-resources cancel-removed-actions no-quorum-policy=stop no-quorum-policy=freeze
        no-quorum-policy=ignore no-quorum-policy=demote no-quorum-policy=suicide no-quorum-policy=fence
        fence-reaction=panic""",
    RESOURCE: """
        allow-unhealthy-nodes collocated container-attribute-target critical isolation isolation-host
        remote-allow-migrate""",
    OPERATION: """
        name interval timeout enabled record-pending role start-delay interval-origin description requires can_fail
        on-fail on-fail=ignore on-fail=block on-fail=stop on-fail=demote on-fail=fence on-fail=standby
        on-fail=restart on-fail=restart-container""",
}
"""Documented names and values that are missing from the metadata of Pacemaker 2.1.5 and from crmsh's lists."""
METADATA = {
    CLUSTER: {*properties.PROPERTIES, *properties.WRITTEN_PROPERTIES},
    RESOURCE: {
        *properties.META_ATTRIBUTES["resource"],
        *properties.META_ATTRIBUTES["group"],
        *properties.META_ATTRIBUTES["clone"],
        *properties.META_ATTRIBUTES["ms"],
    }
    - {"interval-origin"},  # crmsh lists this as a resource attribute, but Pacemaker reads it from operations.
    OPERATION: set(),
}
ROWS = [(scope, setting) for scope, table in SETTINGS.items() for setting in table.values()]


def parametrize_rows(*supports: SettingSupport) -> pytest.MarkDecorator:
    rows = [(scope, setting) for scope, setting in ROWS if setting.support in supports]
    return pytest.mark.parametrize(("scope", "setting"), rows, ids=[setting.name for _, setting in rows])


@cache
def collect_uses(recording: str) -> set[SettingUse]:
    """Replay a recording and return every setting that was in the CIB at some point."""
    text = (DATA / f"{recording}.session.jsonl").read_text(encoding="utf-8")
    header, *lines = map(json.loads, text.splitlines())
    worlds = [Session._from_header(header).world]
    for line in lines:
        worlds.append(run_step(worlds[-1], parse_input(line, worlds[-1].nodes)).world)
    cibs = (get_node_cib(world, node) for world in worlds for node in world.nodes)
    configurations = {id(cib.configuration): cib.configuration for cib in cibs if cib is not None}
    return {use for configuration in configurations.values() for use in iter_setting_uses(configuration)}


def build_cib(scope: SettingScope, name: str, value: str) -> str:
    pair = f'<nvpair id="pair" name="{name}" value="{value}"/>'
    sets = {scope: pair}
    return f"""<cib validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0"><configuration>
        <crm_config><cluster_property_set id="options">{sets.get(CLUSTER, "")}</cluster_property_set></crm_config>
        <nodes/><resources><primitive id="app" class="ocf" provider="pacemaker" type="Dummy">
        <meta_attributes id="meta">{sets.get(RESOURCE, "")}</meta_attributes>
        <operations><op id="op" name="monitor" interval="10s">
        <meta_attributes id="op-meta">{sets.get(OPERATION, "")}</meta_attributes></op></operations>
        </primitive></resources><constraints/></configuration><status/></cib>"""


@pytest.mark.parametrize("scope", SettingScope)
def test_settings_table_includes_every_documented_name(scope: SettingScope) -> None:
    known = {*SETTINGS[scope], *NEWER_NAMES.values()}
    assert {*DOCUMENTED[scope].split(), *METADATA[scope]} - known == set()


@pytest.mark.exhaustive(sample=5)
@pytest.mark.slow
@parametrize_rows(SettingSupport.RECORDED)
def test_setting_appears_in_its_cited_recording(scope: SettingScope, setting: SupportEntry) -> None:
    uses = [use for use in collect_uses(setting.recording) if use.scope is scope]
    assert any(setting.name in (use.name, str(use)) for use in uses)


@parametrize_rows(SettingSupport.SCHEDULER)
def test_setting_name_appears_in_scheduler_source(scope: SettingScope, setting: SupportEntry) -> None:
    sources = (ROOT / "hasim" / "core").rglob("*.py")
    assert any(f'"{setting.name}"' in path.read_text(encoding="utf-8") for path in sources)


@parametrize_rows(*WARNED)
def test_import_note_reports_unsupported_setting(scope: SettingScope, setting: SupportEntry) -> None:
    name, _, value = setting.name.partition("=")
    value = value or {"true": "false", "false": "true"}.get(setting.default, "7")
    notes = parse_config(build_cib(scope, name, value)).notes
    (note,) = (note for note in notes if note.key.startswith("settings."))
    assert note.key in (INCOMPLETE_KEYS if setting.support is SettingSupport.IGNORED else ASSUMPTION_KEYS)
    assert all(f"{name}={value}" in note.describe_handling(lang) for lang in ("en", "ja"))


def test_defaults_match_metadata() -> None:
    for name, default in properties.PROPERTIES.items():
        assert SETTINGS[CLUSTER][name].default in ("", default)


@pytest.mark.parametrize(
    ("name", "value", "is_warned"),
    [
        ("election-timeout", "120", False),
        ("election-timeout", "121", True),
        ("enable-acl", "no", False),
        ("pe-error-series-max", "0", True),
        ("fence-reaction", "stop", False),
        ("fencing-reaction", "Panic", True),
        ("stonith_enabled", "false", True),
        ("no_quorum-policy", "ignore", False),
        ("redis_REPL_INFO", "node1", False),
    ],
)
def test_warning_depends_on_name_and_value(name: str, value: str, is_warned: bool) -> None:
    assert bool(find_unsimulated_settings(parse_config(build_cib(CLUSTER, name, value)).cib)) is is_warned


@pytest.mark.slow
@pytest.mark.parametrize(
    ("command", "setting"),
    [
        ("crm configure property load-threshold=50%", "load-threshold=50%"),
        ("pcs property set enable-acl=true", "enable-acl=true"),
        ("crm_attribute -n remove-after-stop -v true", "remove-after-stop=true"),
        ("crm_attribute -t op_defaults -n can_fail -v true", "can_fail=true"),
        ("crm configure rsc_defaults restart-type=restart", "restart-type=restart"),
        ("ssh node2 crm resource meta vip set restart-type restart", "restart-type=restart"),
    ],
)
def test_unsupported_setting_warning_is_printed_once(command: str, setting: str) -> None:
    session = Session("tutorial")
    result = session.run("node1", command)
    assert result.exit == 0
    assert len(re.findall(f"hasim: warning: not simulated.*{setting}", result.stderr)) == 1
    assert session.run("node1", "crm configure property batch-limit=5").stderr == ""


@pytest.mark.slow
def test_session_warns_about_initial_configuration(tmp_path: Path) -> None:
    text = "primitive app Dummy\nproperty stonith-enabled=false remove-after-stop=true"
    with pytest.warns(UserWarning, match="not simulated: remove-after-stop=true"):
        Session.from_config(text)
    with pytest.warns(UserWarning, match="シミュレーション対象外の設定: remove-after-stop=true"):
        session = Session("two-servers", configure=text, lang="ja")
    session.save(tmp_path / "session.jsonl")
    assert "remove-after-stop=true" in run_simulated(["play", str(tmp_path / "session.jsonl")]).stderr
    with warnings.catch_warnings(action="error"):
        Session("tutorial")


@pytest.mark.slow
def test_ignored_setting_is_reported_once_as_import_gap() -> None:
    typed = Session("tutorial")
    assert OutageSearch(typed).list_import_gaps() == []
    typed.run("node1", "crm_attribute -n remove-after-stop -v true")
    with pytest.warns(UserWarning, match="remove-after-stop"):
        imported = Session.from_config("primitive app Dummy\nproperty stonith-enabled=false remove-after-stop=true")
    for session in (typed, imported):
        (gap,) = OutageSearch(session).list_import_gaps()
        assert "remove-after-stop=true" in gap


@pytest.mark.slow
def test_lessons_use_no_unsupported_settings() -> None:
    names = "|".join(setting.name for scope, setting in ROWS if setting.support in WARNED and scope is not OPERATION)
    paths = [*(ROOT / "notebooks" / "source").rglob("*.md"), *(ROOT / "hasim" / "course").rglob("*.py")]
    paths += [ROOT / "hasim" / "data" / "incident_bases.toml", *(ROOT / "notebooks" / "source").rglob("*.toml")]
    assert any(path.suffix == ".md" for path in paths)
    for path in paths:
        assert not re.findall(rf"(?<![\w-])(?:{names})[= ]", path.read_text(encoding="utf-8")), path

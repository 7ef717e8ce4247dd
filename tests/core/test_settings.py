"""Tests of the table of settings. Each row is checked, so a new setting needs no test of its own."""

from inspect import signature
from typing import Any

import numpy as np
import pytest

from hasim import INFINITY, Cluster, Session
from hasim.core import settings
from hasim.core.cluster import make_example
from hasim.core.scheduler import schedule
from hasim.core.settings import get_settings, read_property, read_resource_setting, write_settings
from hasim.i18n import LANGUAGES, translate
from hasim.simulator.stack.support.settings import SETTINGS, WARNED, SettingScope

SCOPES = {"property": SettingScope.CLUSTER, "meta": SettingScope.RESOURCE}


@pytest.mark.parametrize("name", get_settings())
def test_row_is_labeled_documented_and_simulated(name: str) -> None:
    setting, key = get_settings()[name], f"setting.name.{name}"
    labels = {translate(key, lang) for lang in LANGUAGES}
    assert len(labels - {key}) == len(LANGUAGES)
    assert f"- ``{name}`` (" in (Session.configure.__doc__ or "")
    if setting.scope in SCOPES:
        assert SETTINGS[SCOPES[setting.scope]][setting.option].support not in WARNED


@pytest.mark.parametrize(
    ("method", "expected"),
    [
        (Cluster, [*get_settings()]),
        (Cluster.add_resource, settings.list_resource_settings()),
        (Cluster.configure, [*get_settings()]),
        (Cluster.what_if, [*get_settings(), "node_count", "command"]),
        (Cluster.expected_downtime, [*get_settings(), "node_count", "command"]),
    ],
)
def test_signature_lists_the_rows(method: Any, expected: list[str]) -> None:
    parameters = signature(method).parameters.values()
    assert {each.name for each in parameters if repr(each.default) == "..."} == set(expected)


def test_numpy_timedelta_is_a_duration_and_not_a_count() -> None:
    minutes = np.timedelta64(2, "m")
    assert settings.convert_settings({"monitor_interval": minutes}, [], "en") == {"monitor_interval": 120}
    for name, value in (("stickiness", minutes), ("failure_timeout", np.timedelta64("NaT", "s"))):
        with pytest.raises(ValueError, match=name):
            settings.convert_settings({name: value}, [], "en")


@pytest.mark.parametrize("name", get_settings())
def test_typical_values_are_read_as_written(name: str) -> None:
    model, setting = make_example(), get_settings()[name]
    cib = model.cib()
    for value in setting.typical or model.nodes:
        cib = write_settings(cib, {name: setting.convert(value, model.nodes, "en")}, None)
        if setting.scope == "property":
            assert read_property(cib, name) == value
        else:
            assert read_resource_setting(cib, schedule(cib, 0).cluster.by_id["web"], name) == value


@pytest.mark.parametrize(
    ("row", "initial", "value"),
    [
        ({"option": "critical", "choices": [False, True], "default": True}, True, False),
        (
            {"option": "multiple-active", "choices": ["block", "stop_start"], "default": "stop_start"},
            "stop_start",
            "block",
        ),
        ({"option": "priority", "unit": "score", "maximum": INFINITY, "default": 0}, 0, INFINITY),
        ({"scope": "property", "option": "maintenance-mode", "choices": [False, True]}, False, True),
        (
            {"scope": "property", "option": "placement-strategy", "choices": ["default", "minimal"]},
            "default",
            "minimal",
        ),
        ({"scope": "property", "option": "cluster-recheck-interval", "unit": "seconds", "maximum": 900}, 900, 60),
    ],
)
def test_new_row_needs_no_code(row: dict[str, Any], initial: Any, value: Any, monkeypatch: pytest.MonkeyPatch) -> None:
    setting = settings._create_setting("new", {"scope": "meta", **row})
    monkeypatch.setitem(get_settings(), "new", setting)
    before = make_example().cib()
    after = write_settings(before, settings.convert_settings({"new": value}, (), "en"), None)
    for cib, expected in ((before, initial), (after, value)):
        if setting.scope == "property":
            assert read_property(cib, "new") == expected
        else:
            assert read_resource_setting(cib, schedule(cib, 0).cluster.by_id["web"], "new") == expected


def test_meta_attribute_without_default_is_rejected() -> None:
    with pytest.raises(ValueError, match="needs the key 'default'"):
        settings._create_setting("critical", {"scope": "meta", "option": "critical", "choices": [False, True]})


def test_start_failure_is_fatal_decides_how_a_failed_start_counts() -> None:
    session = Session("tutorial")
    session.run("node1", "echo Nonsense >> /etc/httpd/conf/httpd.conf")
    session.kill("httpd")
    alternative = session.what_if(start_failure_is_fatal=False).alternative
    assert session.fail_count("httpd", "node1") == INFINITY
    assert alternative.fail_count("httpd", "node1") == session.resources["httpd"].migration_threshold


def test_fencing_is_turned_on_under_its_newer_name() -> None:
    cluster = Session("two-servers", nodes=["a", "b", "c"], dialect="3.0")
    cluster.run("a", "crm_attribute --name fencing-enabled --update false")
    cluster.configure(fencing=True)
    cluster.partition(["c"])
    assert [event.node for event in cluster.replay.timeline().fencings] == ["c"]

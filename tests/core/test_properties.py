"""Tests of cluster properties, which the scheduler, the daemons, and `configure` must read in the same way."""

import pytest

from hasim import Cluster, Session
from hasim.core.cib import Cib
from hasim.core.cib.edits.nvpairs import build_set
from hasim.core.configuration import append
from hasim.core.properties import DEFAULTS, get_property, read_properties
from hasim.core.scheduler import schedule
from hasim.core.settings import read_property, write_settings
from hasim.simulator.stack import Simulation
from hasim.simulator.stack.daemons.controller import get_cluster_option
from hasim.simulator.stack.support.settings import SETTINGS, SettingScope
from hasim.simulator.tools.crm.language.properties import PROPERTIES

NOT_IN_METADATA = {"crmd-transition-delay": "0", "fence-remote-without-quorum": "false", "node-pending-timeout": "0"}
CHANGED_IN_PACEMAKER_3 = {"concurrent-fencing": "true"}


def build_cib(**sets: dict[str, str]) -> Cib:
    return append(Cib.empty(), "crm_config", *(build_set("cluster_property_set", *item) for item in sets.items()))


@pytest.mark.parametrize("name", DEFAULTS)
def test_unset_property_has_the_default_in_pacemakers_metadata(name: str) -> None:
    assert name in SETTINGS[SettingScope.CLUSTER]
    assert get_property({}, name) == (PROPERTIES | NOT_IN_METADATA | CHANGED_IN_PACEMAKER_3)[name]


def test_daemons_use_the_default_of_an_unset_property() -> None:
    sim = Simulation(Cluster(["a"]).world)
    assert get_cluster_option(sim, "a", "no-quorum-policy") == "stop"
    assert get_cluster_option(sim, "a", "stonith-timeout", "20s") == "20s"
    assert get_cluster_option(sim, "a", "stonith-enabled") == "false"


@pytest.mark.parametrize(
    ("sets", "is_enabled"),
    [
        ({}, True),
        ({"one": {"stonith-enabled": "maybe"}}, True),
        ({"one": {"stonith-enabled": "Off"}}, False),
        ({"one": {"fencing-enabled": "false", "stonith-enabled": "true"}}, False),
        ({"one": {"stonith-enabled": "true"}, "two": {"stonith-enabled": "false"}}, False),
    ],
)
def test_setting_agrees_with_the_scheduler(sets: dict[str, dict[str, str]], is_enabled: bool) -> None:
    cib = build_cib(**sets)
    changed = write_settings(cib, {"fencing": not is_enabled}, None)
    assert read_property(cib, "fencing") is schedule(cib, 0).cluster.options.fencing_enabled is is_enabled
    assert read_property(changed, "fencing") is schedule(changed, 0).cluster.options.fencing_enabled is not is_enabled


@pytest.mark.parametrize(("dialect", "is_known"), [("1.1", False), ("2.1", False), ("3.0", True)])
def test_newer_spelling_takes_effect_only_in_a_release_that_knows_it(dialect: str, is_known: bool) -> None:
    session = Session("two-servers", dialect=dialect)
    session.run("node1", "crm_attribute -n fencing-enabled -v false; crm_attribute -n no-quorum-policy -v fence")
    values = read_properties(session.cib())
    expected = ("false", "fence") if is_known else ("true", "stop")
    assert (get_property(values, "stonith-enabled"), get_property(values, "no-quorum-policy")) == expected


def test_imported_configuration_keeps_the_meaning_of_a_newer_name() -> None:
    text = "node 1: a\nprimitive job Dummy\nproperty stonith-enabled=true fencing-enabled=false\n"
    assert Session.from_config(text).running()["job"] == ["a"]

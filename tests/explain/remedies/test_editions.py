"""Tests that the crm, pcs, and low-level commands of a change all make the edit that its text describes."""

from collections import Counter
from collections.abc import Callable, Iterator
from functools import cache

import pytest

from hasim.core.cib import Cib, Element
from hasim.explain.remedies import RemedyChange, changes
from hasim.session import Session
from tests.support.pcs_oracle import RealPcs

CONFIGURATION = """
node ash
node elm
property stonith-enabled=false
rsc_defaults priority=0
primitive job ocf:pacemaker:Dummy op monitor interval=10s timeout=20s on-fail=block
primitive twice ocf:pacemaker:Dummy op monitor interval=10s op monitor interval=30s
primitive member ocf:pacemaker:Dummy
primitive copy ocf:pacemaker:Dummy
primitive db ocf:pacemaker:Stateful op monitor interval=11s op monitor interval=10s role=Master
primitive switch stonith:fence_apc params ip=192.168.0.250 username=apc password=apc pcmk_host_list=ash
group team member
clone copies copy meta clone-max=1
ms dbs db
location home job 50: ash
location home-of-copies copies 50: ash
location cli-prefer-twice twice role=Started inf: ash
"""


def extend_last_timeout(cib: Cib, resource: str) -> RemedyChange:
    return changes.extend_timeout(resource, cib.by_id(resource).first("operations").children[-1], 90)


CHANGES: dict[str, Callable[[Cib], RemedyChange]] = {
    "move": lambda _: changes.move("job", "elm"),
    "force": lambda _: changes.move("job", "elm", "ash"),
    "unmove": lambda cib: changes.unmove(cib.by_id("cli-prefer-twice"), cib),
    "remove": lambda cib: changes.remove_constraint(cib.by_id("home")),
    "allow": lambda cib: changes.allow_node(cib, "job", "elm"),
    "allow-again": lambda cib: changes.allow_node(cib, "job", "ash"),
    "meta": lambda _: changes.set_meta_attribute("team", "resource-stickiness", "0"),
    "meta-clone": lambda _: changes.set_meta_attribute("copies", "clone-max", "2"),
    "meta-device": lambda _: changes.set_meta_attribute("switch", "target-role", "Started"),
    "default": lambda _: changes.set_default("is-managed", "true"),
    "property": lambda _: changes.set_property("maintenance-mode", "false"),
    "attribute": lambda _: changes.set_node_attribute("elm", "site", "a b"),
    "capacity": lambda _: changes.set_capacity("elm", "cpu", "4"),
    "colocation": lambda cib: changes.add_colocation(cib, "job", "team"),
    "colocation-promoted": lambda cib: changes.add_colocation(cib, "job", "dbs", promoted=True),
    "replace": lambda cib: changes.replace_colocation(cib, cib.by_id("home"), "job", "team"),
    "order": lambda cib: changes.add_dependency(cib, "job", "team", ["rsc_order"], "job", lambda cib: cib),
    "group": lambda _: changes.add_to_group("job", "team"),
    "timeout": lambda cib: extend_last_timeout(cib, "job"),
    "timeout-second": lambda cib: extend_last_timeout(cib, "twice"),
    "timeout-role": lambda cib: extend_last_timeout(cib, "db"),
}
DEFAULTS = {
    ("role", "Started"),
    ("rsc-role", "Started"),
    ("kind", "Mandatory"),
    ("first-action", "start"),
    ("then-action", "start"),
}


@cache
def get_cluster(dialect: str) -> Session:
    return Session.from_config(CONFIGURATION, dialect=dialect)


def list_settings(parent: Element, path: str = "") -> Iterator[str]:
    """Yield the elements of a configuration without generated IDs and default values."""
    for element in parent.children:
        is_named = element.tag in ("primitive", "group", "clone", "master", "node") or element.id.startswith("cli-")
        name = f"{path}/{element.id if is_named else element.tag}"
        pairs = sorted(pair for pair in element.attributes.items() if pair[0] != "id" and pair not in DEFAULTS)
        if pairs and element.get("name") != "last-lrm-refresh":
            yield f"{name} {pairs}".replace("Master", "Promoted")
        yield from list_settings(element, name)


def assert_edited(change: RemedyChange, before: Cib, configuration: Element) -> None:
    expected = Counter(list_settings(change.edit(before).configuration))
    actual = Counter(list_settings(configuration))
    assert actual == expected, (list(actual - expected), list(expected - actual))


@pytest.mark.slow
@pytest.mark.exhaustive(sample=24)
@pytest.mark.parametrize("tool", ["crm", "pcs", "low"])
@pytest.mark.parametrize("dialect", ["1.1", "2.1", "3.0"])
@pytest.mark.parametrize("name", CHANGES)
def test_command_makes_the_described_edit(name: str, dialect: str, tool: str) -> None:
    session = get_cluster(dialect).fork()
    cib = session.cib()
    (change,) = changes.adapt_changes([CHANGES[name](cib)], cib)
    result = session.run("ash", getattr(change, tool))
    assert result.exit == 0, result.stderr
    assert_edited(change, cib, session.cib().configuration)


@pytest.fixture(scope="module")
def real(tmp_path_factory: pytest.TempPathFactory) -> Iterator[RealPcs]:
    """A runner for the real pcs."""
    program = RealPcs(tmp_path_factory.mktemp("pcs"))
    yield program
    program.close()


@pytest.mark.exhaustive(sample=6)
@pytest.mark.differential
@pytest.mark.parametrize("name", sorted(CHANGES.keys() - {"allow-again", "default", "timeout-second"}))
def test_real_pcs_makes_the_described_edit(real: RealPcs, name: str) -> None:
    cib = get_cluster("2.1").cib()
    (change,) = changes.adapt_changes([CHANGES[name](cib)], cib)
    real.begin(cib.text())
    for command in change.pcs.split(" && "):
        if "cleanup" not in command:  # It needs a running cluster.
            result = real.run(command.removeprefix("pcs ").removesuffix(" --wait"))  # So does waiting.
            assert result.status == 0, result.err
    assert_edited(change, cib, result.configuration)

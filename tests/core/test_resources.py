"""Tests for the sources and precedence of resource options."""

import pytest

from hasim.core.cib.score import INFINITY
from hasim.core.resource import Primitive, Resource
from hasim.core.roles import OnFail, Requires, Role
from hasim.core.scheduler.configured_operations import get_on_fail, read_op_options
from hasim.core.scheduler.resource_attributes import get_parameters
from hasim.core.scheduler.unpack.cib import unpack_cluster
from tests.support.scheduler_inputs import NOW, cib, collective, nvset, primitive


def unpack_resource(resources: str, name: str = "a", extra: str = "", **options: object) -> Resource:
    settings = {key.replace("_", "-"): value for key, value in options.items()}
    found = unpack_cluster(cib(resources, options=settings, extra=extra), NOW).by_id.get(name)
    assert found is not None
    return found


def unpack_primitive(resources: str, name: str = "a", extra: str = "", **options: object) -> Primitive:
    found = unpack_resource(resources, name, extra, **options)
    assert isinstance(found, Primitive)
    return found


DEFAULTS = f"<rsc_defaults>{nvset('meta_attributes', 'rd', {'priority': 1, 'resource-stickiness': 5})}</rsc_defaults>"


@pytest.mark.parametrize(
    ("resources", "expected"),
    [
        (primitive("a"), 1),
        (primitive("a", priority=3), 3),
        (collective("group", "g", primitive("a"), priority=2), 2),
        (collective("group", "g", primitive("a", priority=3), priority=2), 3),
    ],
)
def test_meta_attribute_precedence_is_resource_parent_defaults(resources: str, expected: int) -> None:
    assert unpack_resource(resources, extra=DEFAULTS).priority == expected


def test_resource_defaults_override_default_clone_stickiness() -> None:
    clone = collective("clone", "c", primitive("a"))
    assert unpack_resource(clone, "a:0").stickiness == 1
    assert unpack_resource(clone, "a:0", extra=DEFAULTS).stickiness == 5


@pytest.mark.parametrize(
    ("text", "expected"), [("3", 3), ("0", 0), ("-1", INFINITY), ("INFINITY", INFINITY), ("x", INFINITY)]
)
def test_migration_threshold_is_parsed(text: str, expected: int) -> None:
    assert unpack_resource(primitive("a", migration_threshold=text)).migration_threshold == expected


@pytest.mark.parametrize(
    ("meta", "managed", "maintenance"),
    [
        ({}, True, False),
        ({"is_managed": "false"}, False, False),
        ({"is_managed": "perhaps"}, True, False),
        ({"maintenance": "true"}, False, True),
    ],
)
def test_is_managed_and_maintenance_set_managed_state(meta: dict[str, str], managed: bool, maintenance: bool) -> None:
    resource = unpack_resource(primitive("a", **meta))
    assert (resource.managed, resource.maintenance) == (managed, maintenance)


@pytest.mark.parametrize(
    ("role", "promotable", "expected"),
    [
        ("Stopped", "false", Role.STOPPED),
        ("Started", "false", Role.UNKNOWN),
        ("Slave", "false", Role.UNKNOWN),
        ("Slave", "true", Role.UNPROMOTED),
        ("Master", "true", Role.UNKNOWN),
    ],
)
def test_target_role_is_normalized(role: str, promotable: str, expected: Role) -> None:
    clone = collective("clone", "c", primitive("a"), target_role=role, promotable=promotable)
    assert unpack_resource(clone, "a:0").target_role is expected


@pytest.mark.parametrize(
    ("resource", "options", "expected"),
    [
        (primitive("a"), {"stonith_enabled": "true"}, Requires.FENCING),
        (primitive("a"), {}, Requires.QUORUM),
        (primitive("a"), {"no_quorum_policy": "ignore"}, Requires.NOTHING),
        (primitive("a", agent="stonith:fence_x"), {"stonith_enabled": "true"}, Requires.QUORUM),
        (primitive("a", requires="nothing"), {"stonith_enabled": "true"}, Requires.NOTHING),
        (primitive("a", requires="unfencing"), {}, Requires.QUORUM),
        (primitive("a") + primitive("b", provides="unfencing"), {"stonith_enabled": "true"}, Requires.UNFENCING),
    ],
)
def test_requires_depends_on_agent_and_cluster_options(
    resource: str, options: dict[str, str], expected: Requires
) -> None:
    assert unpack_resource(resource, **options).requires is expected


TEMPLATE = (
    '<template id="t" class="ocf" provider="heartbeat" type="apache">'
    '<instance_attributes id="t-p"><nvpair id="t-p-x" name="x" value="1"/><nvpair id="t-p-y" name="y" value="1"/>'
    '</instance_attributes><operations><op id="t-m" name="monitor" interval="10s" timeout="5s"/>'
    '<op id="t-s" name="start" interval="0" timeout="7s"/></operations></template>'
)


def test_template_is_merged_into_primitive() -> None:
    own = (
        '<primitive id="a" template="t"><instance_attributes id="a-p"><nvpair id="a-p-x" name="x" value="2"/>'
        '</instance_attributes><operations><op id="a-m" name="monitor" interval="30s"/></operations></primitive>'
    )
    resource = unpack_primitive(TEMPLATE + own)
    assert resource.agent == ("ocf", "heartbeat", "apache")
    assert get_parameters(resource) == {"x": "2", "y": "1"}
    assert [operation.id for operation in resource.operations] == ["a-m", "t-s"]
    assert resource.cluster.templates == {"t": ["a"]}


def test_resource_with_missing_template_is_ignored() -> None:
    cluster = unpack_cluster(cib('<primitive id="a" template="nowhere"/>' + primitive("b")), NOW)
    assert list(cluster.by_id) == ["b"]


def test_parameter_rules_are_evaluated_per_node() -> None:
    rule = '<rule id="r"><expression id="e" attribute="#uname" operation="eq" value="n2"/></rule>'
    sets = '<instance_attributes id="p"><nvpair id="p-x" name="x" value="1"/></instance_attributes>'
    sets += f'<instance_attributes id="q">{rule}<nvpair id="q-x" name="x" value="2"/></instance_attributes>'
    resource = unpack_primitive(primitive("a", sets))
    assert [get_parameters(resource, node)["x"] for node in resource.cluster.nodes] == ["1", "2"]


def test_operation_attributes_override_meta_sets_and_defaults() -> None:
    general = nvset("meta_attributes", "od", {"timeout": "9s", "record-pending": "true"})
    defaults = f"<op_defaults>{general}</op_defaults>"
    inner = nvset("meta_attributes", "om", {"timeout": "8s", "enabled": "true"})
    operations = f'<operations><op id="m" name="monitor" interval="10s" timeout="7s">{inner}</op></operations>'
    resource = unpack_primitive(primitive("a", operations), extra=defaults)
    found = read_op_options(resource, "monitor", 10_000)
    assert (found["timeout"], found["enabled"], found["record-pending"]) == ("7s", "true", "true")
    assert read_op_options(resource, "start", 0) == {"timeout": "9s", "record-pending": "true"}


@pytest.mark.parametrize(
    ("task", "value", "fencing", "expected"),
    [
        ("monitor", None, "true", OnFail.RESTART),
        ("stop", None, "true", OnFail.FENCE),
        ("stop", None, "false", OnFail.BLOCK),
        ("stop", "standby", "false", OnFail.BLOCK),  # Invalid for a stop.
        ("stop", "ignore", "true", OnFail.IGNORE),
        ("start", "fence", "false", OnFail.STOP),
        ("start", "migrate", "true", OnFail.BAN),
        ("start", "demote", "true", OnFail.RESTART),  # Valid only for the promoted role.
        ("promote", "demote", "true", OnFail.DEMOTE),
        ("start", "restart-container", "true", OnFail.RESTART),
        ("start", "whatever", "true", OnFail.RESTART),
    ],
)
def test_on_fail_depends_on_action_and_fencing(task: str, value: str | None, fencing: str, expected: OnFail) -> None:
    option = "" if value is None else f'on-fail="{value}"'
    operations = f'<operations><op id="o" name="{task}" interval="0" {option}/></operations>'
    resource = unpack_primitive(primitive("a", operations), stonith_enabled=fencing)
    assert get_on_fail(resource, task, 0) is expected

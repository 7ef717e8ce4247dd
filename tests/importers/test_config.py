"""Tests for imported configurations and their notes."""

from pathlib import Path

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from hasim import Session
from hasim.core.cib import Cib, Unsupported
from hasim.i18n import LANGUAGES
from hasim.importers import ConfigImportError, ImportedConfig, ImportMode, ImportNote, parse_config
from hasim.importers.config import MAX_PRIMITIVES
from hasim.importers.format_detection import MAX_BYTES
from hasim.importers.pcs_commands import run_script
from hasim.replay.scenarios.header_validation import MAX_NODES
from tests.support import ROOT, list_recordings
from tests.support.cib_xml import cib, primitive, promotable

CASES = list_recordings("pacemaker-cts/xml", "*.xml")
"""The configurations in Pacemaker's scheduler regression suite."""
MIN_LIVE_COUNTS = (54, 52, 52, 52, 52, 52, 51, 52)
"""The minimum number of configurations that must be simulated, for each of the eight batches of the suite."""


def get_note(config: ImportedConfig, key: str) -> ImportNote:
    return next(note for note in config.notes if note.key == key)


def collect_keys(config: ImportedConfig) -> set[str]:
    return {note.key for note in config.notes}


def assert_notes_translate(config: ImportedConfig) -> None:
    """Check that every note can be rendered in every language."""
    for note in config.notes:
        for lang in LANGUAGES:
            assert note.describe_handling(lang)
            assert note.describe_consequence(lang)
            note.describe_elements(lang)


def test_stub_note_names_agent_and_resources() -> None:
    config = parse_config(
        cib(primitive("a", "ocf:heartbeat:SAPInstance") + primitive("b", "ocf:heartbeat:SAPInstance"))
    )
    note = get_note(config, "stub")
    assert note.ids == ("a", "b")
    assert "ocf:heartbeat:SAPInstance" in note.describe_handling("en")
    assert_notes_translate(config)


def test_long_id_list_is_abbreviated() -> None:
    ids = tuple(f"r{number}" for number in range(9))
    assert ImportNote("x", "primitive", ids).describe_elements("en") == "primitive: r0, r1, r2, r3, r4, r5 and 3 more"


@pytest.mark.slow
def test_passwords_are_masked() -> None:
    text = cib(primitive("f", "stonith:fence_ipmilan", ip="10.0.0.9", passwd="hunter2", passwd_script="/bin/get"))
    config = parse_config(text.replace("<constraints/>", '<constraints/><!-- not "hunter2" -->'))
    assert get_note(config, "secrets").fields["count"] == 1
    assert "hunter2" not in config.cib.text().replace('<!-- not "hunter2" -->', "")
    assert "/bin/get" in config.cib.text()
    assert 'value="hunter2"' not in Session._from_header(config.build_header()).dumps()


MANY = '<meta_attributes id="m"><nvpair id="n" name="clone-max" value="101"/></meta_attributes>'


@pytest.mark.parametrize(
    ("state", "key"), [("", "status.down"), ('in_ccm="true" crmd="online" join="member"', "status.live")]
)
def test_status_note_counts_history_and_fail_counts(state: str, key: str) -> None:
    history = '<lrm_rsc_op id="o" operation="start"/><nvpair id="n" name="fail-count-a#start_0" value="1"/>'
    status = f'<status><node_state id="3" uname="db3" {state}>{history}</node_state></status>'
    note = get_note(parse_config(cib("").replace("<status/>", status)), key)
    assert (note.fields["entries"], note.fields["failcounts"]) == (1, 1)


@pytest.mark.parametrize(
    ("resources", "key"),
    [
        ('<bundle id="b"><docker image="x"/></bundle>', "containers"),
        (primitive("r", "ocf:pacemaker:remote"), "remotes"),
        (
            primitive("v", "ocf:heartbeat:VirtualDomain").replace(
                "<operations>",
                '<meta_attributes id="m"><nvpair id="n" name="remote-node" value="g"/></meta_attributes><operations>',
            ),
            "guests",
        ),
    ],
)
def test_remote_guest_and_bundle_nodes_are_simulated(resources: str, key: str) -> None:
    config = parse_config(cib(resources + primitive("a", "ocf:pacemaker:Dummy")))
    assert config.mode is ImportMode.LIVE
    assert key in collect_keys(config)
    assert_notes_translate(config)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("resources", "key"),
    [
        (f'<clone id="c">{MANY}{primitive("each", "ocf:pacemaker:Dummy")}</clone>', "static.node-limit"),
        ('<bundle id="b"><podman image="x" replicas="25"/></bundle>', "static.node-limit"),
    ],
)
def test_too_many_instances_force_static_import(resources: str, key: str) -> None:
    config = parse_config(cib(resources + primitive("a", "ocf:pacemaker:Dummy")))
    assert config.mode is ImportMode.STATIC
    assert key in collect_keys(config)
    before = config.forecast()
    assert before.moved == ()
    (place,) = before.before["a"]
    assert place not in config.forecast(down=(place,)).after["a"]
    with pytest.raises(ConfigImportError, match="only the scheduler can evaluate it"):
        Session._from_header(config.build_header())
    assert_notes_translate(config)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("resources", "properties", "key"),
    [
        ("", {"stonith-watchdog-timeout": "10s"}, "sbd.diskless"),
        (primitive("s", "stonith:external/sbd"), {}, "sbd.disks"),
    ],
)
def test_sbd_is_enabled_if_configuration_requires_it(resources: str, properties: dict[str, str], key: str) -> None:
    config = parse_config(cib(resources, **properties))
    assert config.mode is ImportMode.LIVE
    assert key in collect_keys(config)
    assert_notes_translate(config)
    session = Session._from_header(config.build_header())
    assert all(session.world.stacks[node].sbd is not None for node in session.nodes)
    assert "have-watchdog=true" in session.run(session.nodes[0], "crm configure show").stdout


def test_too_many_or_invalid_nodes_force_static_import() -> None:
    many = parse_config(cib("", [f"n{number}" for number in range(17)]))
    unparsed = parse_config(cib("", ["n 1", "n2"]))
    twice = parse_config(cib("", ["n1", "n1"]))
    for config, key in ((many, "large"), (unparsed, "names"), (twice, "duplicate-nodes")):
        assert config.mode is ImportMode.STATIC
        assert f"static.{key}" in collect_keys(config)
        assert_notes_translate(config)


@pytest.mark.slow
def test_too_many_primitives_are_rejected() -> None:
    with pytest.raises(ConfigImportError, match=f"at most {MAX_PRIMITIVES}"):
        parse_config(cib(primitive("p", "ocf:pacemaker:Dummy") * (MAX_PRIMITIVES + 1)))


def test_unset_attribute_note_names_constraint() -> None:
    rule = '<rule id="r" score="-INFINITY"><expression id="e" attribute="colour" operation="not_defined"/></rule>'
    text = cib(primitive("a", "ocf:pacemaker:Dummy"))
    constraint = f'<constraints><rsc_location id="l" rsc="a">{rule}</rsc_location></constraints>'
    config = parse_config(text.replace("<constraints/>", constraint))
    assert get_note(config, "attribute").ids == ("l",)
    assert_notes_translate(config)


def test_cib_fragment_is_imported() -> None:
    config = parse_config(f"<resources>{primitive('a', 'ocf:pacemaker:Dummy')}</resources>")
    assert {"partial", "nodes.guessed"} <= collect_keys(config)
    assert Session._from_header(config.build_header()).nodes == ("node1", "node2")


def test_nodes_are_read_from_status() -> None:
    status = '<status><node_state id="7" uname="seven"/><node_state id="8" uname="eight"/></status>'
    config = parse_config(cib("", []).replace("<status/>", status))
    assert get_note(config, "nodes.status").ids == ("seven", "eight")
    assert Session._from_header(config.build_header()).nodes == ("seven", "eight")


def test_nodes_are_guessed_from_constraints() -> None:
    config = parse_config("primitive a Dummy\nlocation l a 50: web1\nlocation m a -inf: web2\n")
    assert get_note(config, "nodes.guessed").ids == ("web1", "web2")


@pytest.mark.parametrize(
    ("feature_set", "dialect"), [("3.0.14", "1.1"), ("3.1.0", "2.1"), ("3.19.7", "2.1"), ("3.20.1", "3.0")]
)
def test_dialect_follows_feature_set(feature_set: str, dialect: str) -> None:
    assert str(parse_config(cib("").replace("3.16.2", feature_set)).dialect) == dialect


@pytest.mark.slow
def test_forecast_moves_resources_off_dead_node() -> None:
    config = parse_config(cib(primitive("a", "ocf:pacemaker:Dummy"), ["n1", "n2"], **{"no-quorum-policy": "ignore"}))
    session = Session._from_header(config.build_header())
    document = session.cib()
    assert document is not None
    now = ImportedConfig(config.format, config.mode, document, config.dialect, ())
    (place,) = session.running()["a"]
    (other,) = {"n1", "n2"} - {place}
    forecast = now.forecast(dead=(place,))
    assert forecast.before["a"] == {place: "Started"}
    assert forecast.after["a"] == {other: "Started"}
    assert forecast.moved == ("a",)
    assert now.forecast().moved == ()
    assert any("a" in line for line in forecast.actions)


@pytest.mark.conformance
@pytest.mark.exhaustive
@pytest.mark.skipif(not CASES, reason="Pacemaker's suite is absent")
@pytest.mark.parametrize("first", range(len(MIN_LIVE_COUNTS)))
def test_all_cts_configs_are_imported(first: int) -> None:
    modes: dict[str, list[str]] = {}
    for path in CASES[first :: len(MIN_LIVE_COUNTS)]:
        try:
            config = parse_config(path.read_bytes())
        except (ConfigImportError, Unsupported) as error:
            modes.setdefault(f"refused: {error}", []).append(path.name)
            continue
        assert_notes_translate(config)
        modes.setdefault(config.mode, []).append(path.name)
        _assert_usable(config, path)
    print({mode: len(names) for mode, names in modes.items()})
    assert modes.keys() <= {ImportMode.LIVE, ImportMode.STATIC}  # No configuration is rejected.
    assert len(modes[ImportMode.LIVE]) >= MIN_LIVE_COUNTS[first]  # This is a lower bound, because support may improve.


def _assert_usable(config: ImportedConfig, path: Path) -> None:
    if config.mode is ImportMode.LIVE:
        session = Session._from_header(config.build_header())
        session.fault("power-off", node=session.nodes[-1])
        assert session.world.machines[session.nodes[-1]].power == "off", path.name
    else:
        for node in config.nodes[:2]:
            assert config.forecast(dead=(node,)).after, path.name


CRM_OUTPUTS = list_recordings("peer/show", "*.txt")
"""The output of the real crmsh for these configurations."""
UNPARSABLE_COUNT = 18
"""The number of outputs that crmsh itself cannot parse, for example because they have Heartbeat-era node IDs."""


@pytest.mark.conformance
@pytest.mark.exhaustive
@pytest.mark.unpublished
@pytest.mark.skipif(not CRM_OUTPUTS, reason="what crm printed is absent")
def test_crm_output_matches_cts_configs() -> None:
    refused = {}
    for path in CRM_OUTPUTS:
        try:
            config = parse_config(path.read_bytes())
        except ConfigImportError as error:
            refused[path.name] = error.key
            continue
        original = list_recordings("pacemaker-cts/xml", f"{path.stem}.xml")
        if original and not {"nodes.guessed", "skipped"} & collect_keys(config):
            assert config.resource_count == parse_config(original[0].read_bytes()).resource_count, path.name
    assert len(refused) == UNPARSABLE_COUNT
    assert set(refused.values()) == {"import.error.crm", "import.error.id"}


AGENTS = [
    "ocf:heartbeat:IPaddr2", "ocf:heartbeat:SAPHana", "systemd:haproxy", "lsb:old", "ocf:pacemaker:ping", "service:x",
    "ocf:heartbeat:apache", "ocf:acme:thing", "stonith:fence_aws", "stonith:external/ipmi", "systemd:data.mount",
]  # fmt: skip


@pytest.mark.slow
@settings(max_examples=25, deadline=None)
@given(
    st.lists(st.tuples(st.sampled_from(AGENTS), st.booleans()), max_size=6),
    st.integers(min_value=1, max_value=4),
    st.booleans(),
)
def test_generated_configs_can_be_simulated(chosen: list[tuple[str, bool]], nodes: int, fencing: bool) -> None:
    parts = []
    for number, (agent, cloned) in enumerate(chosen):
        parameters = {"ip": f"10.{number}.0.9"} if agent.endswith(("IPaddr2", "aws")) else {}
        parameters |= {"host_list": "10.0.0.1"} if agent.endswith("ping") else {}
        resource = primitive(f"r{number}", agent, **parameters)
        parts.append(promotable(resource, f"c{number}") if cloned and agent.startswith("ocf") else resource)
    text = cib("".join(parts), [f"n{n}" for n in range(nodes)], **{"stonith-enabled": str(fencing).lower()})
    config = parse_config(text)
    assert config.mode is ImportMode.LIVE
    session = Session._from_header(config.build_header())
    session.fault("power-off", node="n0")
    session.settle()
    assert Cib.parse(config.cib.text()) == config.cib
    assert_notes_translate(config)


def test_guide_states_current_limits() -> None:
    guide = (ROOT / "docs" / "how-to/import-a-cluster.md").read_text(encoding="utf-8")
    assert f"at most {MAX_NODES} nodes" in guide
    assert f"larger than {MAX_BYTES // 2**20} MiB" in guide


def test_legacy_failcounts_are_upgraded() -> None:
    """Before feature set 3.0.13, only the last failure in the history identifies the operation."""
    key = "1:1:0:aaaaaaaa-0000-4000-8000-000000000001"
    failed = (
        '<lrm id="1"><lrm_resources><lrm_resource id="a" class="ocf" provider="pacemaker" type="Dummy"><lrm_rsc_op '
        f'id="a_last_failure_0" operation_key="a_start_0" operation="start" interval="0" transition-key="{key}" '
        'call-id="5" rc-code="1" op-status="0" last-rc-change="1455404581"/></lrm_resource></lrm_resources></lrm>'
    )
    count = '<nvpair id="f" name="fail-count-a" value="INFINITY"/>'
    attributes = (
        f'<transient_attributes id="1"><instance_attributes id="i">{count}</instance_attributes></transient_attributes>'
    )
    state = f'<node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member">{attributes}{failed}</node_state>'
    text = cib(primitive("a", "ocf:pacemaker:Dummy"), ["n1"]).replace("3.16.2", "3.0.10")
    config = parse_config(text.replace("<status/>", f"<status>{state}</status>"))
    assert "fail-count-a#start_0" in config.cib.text()
    assert "failed to start" in config.create_explainer().why("a").cause


@pytest.mark.parametrize("keyword", ["property", "rsc_defaults", "op_defaults"])
def test_repeated_option_statements_are_merged(keyword: str) -> None:
    cib = parse_config(f"{keyword} a=1 b=2\nprimitive app Dummy\n{keyword} b=3 c=4").cib
    section = cib.crm_config if keyword == "property" else cib.section(keyword)
    pairs = [(element.get("name"), element.get("value")) for element in section.walk() if element.tag == "nvpair"]
    assert pairs == [("a", "1"), ("b", "3"), ("c", "4")]


def test_disabled_schema_validation_stays_disabled() -> None:
    resources = "".join(f'<primitive id="{name}" class="ocf" provider="pacemaker" type="Dummy"/>' for name in "ab")
    session = Session.from_config(
        '<cib admin_epoch="0" epoch="1" num_updates="0" validate-with="none"><configuration><crm_config/><nodes/>'
        f'<resources>{resources}</resources><constraints><rsc_order id="o" first="a" then="b" kind="foo"/>'
        "</constraints></configuration><status/></cib>"
    )
    assert session.run("node1", "crm_simulate -L").exit == 0


@pytest.mark.slow
def test_tickets_survive_import_and_dc_election() -> None:
    source = Session("tutorial")
    source.run("node1", "crm_ticket --ticket site --grant --force")
    source.settle()
    session = Session.from_config(source.run("node1", "cibadmin -Q").stdout)
    session.settle()
    assert "elected DC" not in " ".join(str(record) for record in session.records())
    session.power("node1", on=False)
    assert "<tickets>" in session.run("node2", "cibadmin -Q").stdout


@pytest.mark.parametrize("line", ["pcs acl enable", "pcs tag update t add a"])
def test_script_continues_after_unsupported_command(line: str) -> None:
    cib, failed = run_script(f"pcs resource create a systemd:a\n{line}\npcs resource create b systemd:b")
    assert [resource.id for resource in cib.resources.children] == ["a", "b"]
    (failure,) = failed
    assert failure.startswith(line)
    assert "not simulated" in failure

"""Tests that ``pcs config`` output is imported as the CIB that it was printed from."""

from collections.abc import Iterator
from contextlib import suppress

import pytest
from hypothesis import given
from hypothesis import strategies as st

from hasim.core.cib import Cib, Element
from hasim.importers import ConfigImportError, parse_config
from hasim.importers.pcs_config import parse_pcs_config
from hasim.session import Session
from hasim.simulator.tools.common.cib_file import MemoryFiles
from tests.support import generate_seeds
from tests.support.pcs_extra_sequences import SECTIONS
from tests.support.pcs_fuzzer import INITIAL_CIB, generate_sequence
from tests.support.pcs_oracle import RealPcs, run_simulated
from tests.support.pcs_sequences import BASE, SEQUENCES

WITH_ID = ("primitive", "group", "clone", "bundle", "op", "obj_ref", "resource_ref", "tag")
SETS = ("meta_attributes", "instance_attributes", "utilization")
DEFAULTS = {"kind": "Mandatory", "symmetrical": "1", "enabled": "1"}
"""Default values, which pcs may omit."""
NormalizedElement = tuple[str, frozenset[tuple[str, str]], frozenset[object]]


def normalize_element(element: Element) -> NormalizedElement | None:
    """Reduce an element to the data that ``pcs config`` shows, dropping nvpair IDs, defaults, and repeated sets."""
    if element.tag == "#comment":
        return None
    shows_id = element.tag in WITH_ID or (element.tag.startswith("rsc_") and element.tag != "rsc_expression")
    given = {
        {"masters": "promoted-max"}.get(name, name): {"true": "1", "false": "0"}.get(value, value)
        for name, value in element.attributes.items()
        if (element.tag, name) != ("op", "description")
    }
    chosen = frozenset((name, value) for name, value in given.items() if DEFAULTS.get(name) != value)
    firsts = [element.first(tag) for tag in SETS]
    inner = (normalize_element(element) for element in element.children if element.tag not in SETS or element in firsts)
    children = frozenset(element for element in inner if element is not None)
    own = frozenset(pair for pair in chosen if shows_id or pair[0] != "id")
    return (element.tag, own, children) if own or children else None


def normalize_cib(cib: Cib) -> dict[str, frozenset[object]]:
    """Normalize all sections that ``pcs config`` shows."""
    sections = ("resources", "constraints", "rsc_defaults", "op_defaults", "fencing-topology", "tags")
    normalized = {name: frozenset(map(normalize_element, cib.section(name).children)) - {None} for name in sections}
    properties = [pair for block in cib.crm_config.all("cluster_property_set") for pair in block.all("nvpair")]
    return normalized | {"properties": frozenset((item.get("name"), item.get("value")) for item in properties)}


def assert_equivalent(shown: str, cib: Cib) -> None:
    imported, unparsed = parse_pcs_config(shown)
    assert unparsed == ()
    assert normalize_cib(imported) == normalize_cib(cib)
    names = {element.get("uname") for element in imported.nodes.all("node")}
    assert names == {element.get("uname") for element in cib.nodes.all("node")}


@pytest.fixture(scope="module")
def real(tmp_path_factory: pytest.TempPathFactory) -> Iterator[RealPcs]:
    """A wrapper around the real pcs."""
    program = RealPcs(tmp_path_factory.mktemp("pcs"))
    yield program
    program.close()


def run_commands(lines: list[str], begin: str) -> str:
    """Run pcs commands on the CIB `begin` and return the resulting CIB."""
    files = MemoryFiles({"/cib.xml": begin})
    for line in filter(None, lines):
        run_simulated(files, line)
    return files.read("/cib.xml")


@pytest.mark.exhaustive(sample=4)
@pytest.mark.differential
@pytest.mark.parametrize("name", [*SEQUENCES, *SECTIONS])
def test_real_pcs_output_round_trips(real: RealPcs, name: str) -> None:
    lines, begin = (SEQUENCES[name], BASE) if name in SEQUENCES else (SECTIONS[name], INITIAL_CIB)
    cib = run_commands(lines.split("\n"), begin)
    real.begin(cib)
    assert_equivalent(real.run("config").out, Cib.parse(cib))


@pytest.mark.differential
@pytest.mark.exhaustive(sample=8)
@pytest.mark.parametrize("seed", generate_seeds(60))
def test_generated_configs_round_trip(real: RealPcs, seed: int) -> None:
    cib = run_commands(generate_sequence(seed), INITIAL_CIB)
    real.begin(cib)
    assert_equivalent(real.run("config").out, Cib.parse(cib))


PCS_0_9 = """\
Cluster Name: web
Corosync Nodes:
 a b
Pacemaker Nodes:
 a b

Resources:
 Group: site
  Meta Attrs: target-role=Started
  Resource: vip (class=ocf provider=heartbeat type=IPaddr2)
   Attributes: cidr_netmask=24 ip=10.0.0.9
   Operations: monitor interval=10s timeout=20s (vip-monitor-interval-10s)
               start interval=0s timeout=20s (vip-start-interval-0s)
  Resource: fs (class=ocf provider=heartbeat type=Filesystem)
   Attributes: device=/dev/drbd0 directory=/srv options="rw,noatime data=x" fstype=xfs
   Operations: monitor interval=20s OCF_CHECK_LEVEL=10 (fs-monitor-interval-20s)
 Master: disks
  Meta Attrs: master-max=1 notify=true
  Resource: disk (class=ocf provider=linbit type=drbd)
   Attributes: drbd_resource=r0
   Operations: monitor interval=31s role=Master (disk-monitor)

Stonith Devices:
 Resource: off-a (class=stonith type=fence_ipmilan)
  Attributes: ipaddr=10.0.0.1 passwd=hunter2 pcmk_host_list=a
Fencing Levels:
 Node: a
  Level 1 - off-a

Location Constraints:
  Resource: site
    Enabled on: a (score:50) (id:prefer-a)
    Disabled on: b (score:-INFINITY) (role: Started) (id:avoid-b)
    Constraint: by-rule
      Rule: score=-INFINITY  (id:by-rule-rule)
        Expression: pingd lt 1  (id:by-rule-expr)
Ordering Constraints:
  promote disks then start site (kind:Mandatory) (id:first-disks)
  Resource Sets:
    set vip fs sequential=false (id:s1) set disks (id:s2) setoptions kind=Optional (id:both)
Colocation Constraints:
  site with disks (score:INFINITY) (with-rsc-role:Master) (id:together)
Ticket Constraints:

Alerts:
 No alerts defined

Resources Defaults:
 resource-stickiness: 100
Operations Defaults:
 No defaults set

Cluster Properties:
 dc-version: 1.1.21-4.el7-f14e36fd43
 stonith-enabled: true
Node Attributes:
 a: rack=1 standby=on

Quorum:
  Options:
"""
"""Sample output of pcs 0.9."""
PCS_0_11_7 = """\
Cluster Name: web
Corosync Nodes:
 a b
Pacemaker Nodes:
 a b

Resources:
  Resource: app (class=systemd type=app)
    Operations:
      monitor: app-monitor-interval-60
        interval=60
        timeout=100
  Clone: db-clone
    Meta Attributes: db-clone-meta_attributes
      promotable=true
    Resource: db (class=ocf provider=heartbeat type=pgsqlms)

Location Constraints:
  resource 'app' prefers node 'a' with score INFINITY (id: l1)
  Promoted resource 'db-clone' avoids node 'b' with score 5 (id: l2)
  resource 'app' (id: l3)
    Rules:
      Rule: boolean-op=and score=-INFINITY (id: l3-rule)
        Expression: not_defined pingd (id: l3-expr)
Colocation Constraints:
  Started resource 'app' with Promoted resource 'db-clone' (id: c1)
    score=INFINITY
Colocation Set Constraints:
  Set Constraint: c2
    score=7
    Resource Set: c2-set
      Resources: 'app', 'db-clone'
      sequential=0
Order Constraints:
  promote resource 'db-clone' then start resource 'app' (id: o1)
    symmetrical=0
    kind=Optional
Ticket Constraints:
  resource 'app' depends on ticket 'T' (id: t1)
    loss-policy=stop

Resources Defaults:
  Meta Attrs: build-resource-defaults
    resource-stickiness=1 (id: build-resource-stickiness)

Cluster Properties: cib-bootstrap-options
  stonith-enabled=false
"""
"""Sample output of pcs 0.11.7 and later."""


def get_attributes(cib: Cib, id: str) -> dict[str, str]:
    (match,) = (element for element in cib.configuration.walk() if element.id == id and element.tag != "resource_ref")
    return {name: value for name, value in match.attributes.items() if name != "id"}


def test_pcs_0_9_output_is_parsed() -> None:
    cib, unparsed = parse_pcs_config(PCS_0_9)
    assert unparsed == ()
    assert [element.id for element in cib.resources.children] == ["site", "disks", "off-a"]
    values = {
        element.get("name"): element.get("value") for element in cib.configuration.walk() if element.tag == "nvpair"
    }
    assert (
        values.items() >= {"options": "rw,noatime data=x", "promotable": "true", "resource-stickiness": "100"}.items()
    )
    assert values.items() >= {"standby": "on", "rack": "1", "OCF_CHECK_LEVEL": "10", "fstype": "xfs"}.items()
    assert get_attributes(cib, "vip-start-interval-0s") == {"name": "start", "interval": "0s", "timeout": "20s"}
    assert get_attributes(cib, "prefer-a") == {"rsc": "site", "node": "a", "score": "50"}
    assert get_attributes(cib, "avoid-b") == {"rsc": "site", "node": "b", "score": "-INFINITY", "role": "Started"}
    assert get_attributes(cib, "by-rule-expr") == {"attribute": "pingd", "operation": "lt", "value": "1"}
    order = {"first": "disks", "first-action": "promote", "then": "site", "then-action": "start", "kind": "Mandatory"}
    assert get_attributes(cib, "first-disks") == order
    assert get_attributes(cib, "together") == {
        "rsc": "site", "with-rsc": "disks", "score": "INFINITY", "with-rsc-role": "Master"
    }  # fmt: skip
    assert get_attributes(cib, "s1") == {"sequential": "false"}
    assert get_attributes(cib, "both") == {"kind": "Optional"}
    assert [element.get("devices") for element in cib.section("fencing-topology").children] == ["off-a"]


def test_pcs_0_11_7_output_is_parsed() -> None:
    cib, unparsed = parse_pcs_config(PCS_0_11_7)
    assert unparsed == ()
    assert get_attributes(cib, "l1") == {"rsc": "app", "node": "a", "score": "INFINITY"}
    assert get_attributes(cib, "l2") == {"rsc": "db-clone", "role": "Promoted", "node": "b", "score": "-5"}
    assert get_attributes(cib, "l3-expr") == {"attribute": "pingd", "operation": "not_defined"}
    ends = {"rsc": "app", "rsc-role": "Started", "with-rsc": "db-clone", "with-rsc-role": "Promoted"}
    assert get_attributes(cib, "c1") == {**ends, "score": "INFINITY"}
    assert get_attributes(cib, "c2") == {"score": "7"}
    assert get_attributes(cib, "c2-set") == {"sequential": "0"}
    assert (
        get_attributes(cib, "o1").items() >= {"first-action": "promote", "symmetrical": "0", "kind": "Optional"}.items()
    )
    assert get_attributes(cib, "t1") == {"rsc": "app", "ticket": "T", "loss-policy": "stop"}
    assert "stonith-enabled" in {element.get("name") for element in cib.crm_config.walk()}


@pytest.mark.slow
@pytest.mark.parametrize("text", [PCS_0_9, PCS_0_11_7])
def test_pasted_output_is_imported(text: str) -> None:
    pasted = f"[root@a ~]# pcs config\n{text}[root@a ~]# \n"
    for item in (pasted, "\n".join(f"> {line}" for line in pasted.split("\n"))):
        config = parse_config(item)
        assert config.nodes == ("a", "b")
        assert Session._from_header(config.build_header()).nodes == ("a", "b")
        assert "hunter2" not in (config.dump_sanitized() or "")
        assert "pcs-config" in {note.key for note in config.notes}


def test_wrapped_lines_are_joined() -> None:
    wrapped = PCS_0_11_7.replace("(class=ocf provider", "(class=ocf\n        provider").replace(
        "app-monitor-i", "app-monitor-\n          i"
    )
    assert wrapped.count("\n") == PCS_0_11_7.count("\n") + 2
    assert parse_pcs_config(wrapped) == parse_pcs_config(PCS_0_11_7)


def test_unparsed_line_is_reported() -> None:
    unparsed = next(
        note for note in parse_config(f"{PCS_0_11_7}\nNovelties:\n  new=1\n").notes if note.key == "skipped"
    )
    assert unparsed.ids == ("Novelties:",)


def test_dialect_follows_dc_version() -> None:
    assert str(parse_config(PCS_0_9).dialect) == "1.1"


@pytest.mark.slow
@given(
    st.sampled_from([PCS_0_9, PCS_0_11_7]), st.integers(0, 2000), st.integers(0, 40), st.text(" :=()ab\n'", max_size=5)
)
def test_corrupted_input_does_not_crash(text: str, place: int, length: int, inserted: str) -> None:
    with suppress(ConfigImportError):
        parse_config(text[:place] + inserted + text[place + length :])


def test_invalid_rule_is_rejected() -> None:
    with pytest.raises(ConfigImportError, match="pingd resembles 1"):
        parse_config(PCS_0_9.replace("pingd lt 1", "pingd resembles 1"))


@pytest.mark.parametrize("text", [PCS_0_9, PCS_0_11_7])
@pytest.mark.parametrize("indent", [2, 4])
def test_indented_output_in_email_is_parsed(text: str, indent: int) -> None:
    moved = "".join(" " * indent + line for line in text.splitlines(keepends=True))
    cib, unparsed = parse_pcs_config(f"Hi, here is our configuration:\n\n{moved}\nThanks\n")
    assert cib == parse_pcs_config(text)[0]
    assert unparsed == ("Hi, here is our configuration:", "Thanks")


def test_unparsed_resources_are_reported() -> None:
    lost = "Novelties:\n  Resource: web (class=systemd type=nginx)\n"
    assert parse_pcs_config(f"{PCS_0_11_7}{lost}")[1] == ("Novelties:", "Resource: web")
    with pytest.raises(ConfigImportError, match="Resource: web"):
        parse_config(f"Cluster Name: c\n{lost}")


def test_parser_keeps_parentheses_in_values_and_strips_id_suffix() -> None:
    cib, _ = parse_pcs_config(
        "Resources:\n Resource: mail (class=ocf provider=heartbeat type=MailTo)\n"
        "  Attributes: email=a@b subject=Alarm(prod)\n"
        "  Meta Attributes: m\n    is-managed=false (id: m-is-managed)\n"
    )
    values = {element.get("name"): element.get("value") for element in cib.resources.walk() if element.tag == "nvpair"}
    assert values == {"email": "a@b", "subject": "Alarm(prod)", "is-managed": "false"}

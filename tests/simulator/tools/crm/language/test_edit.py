"""Tests for the effects and messages of configuration edits."""

import pytest

from hasim.core.cib import Cib, Dialect, Element, write_xml
from hasim.simulator.tools.crm.language.create import create
from hasim.simulator.tools.crm.language.delete import delete, erase, rename
from hasim.simulator.tools.crm.language.diagnostics import DiagnosticList
from hasim.simulator.tools.crm.language.draft_cib import DraftCib
from hasim.simulator.tools.crm.language.formatter.configuration import format_configuration
from hasim.simulator.tools.crm.language.load import load
from hasim.simulator.tools.crm.language.schema import CibSchema
from hasim.simulator.tools.crm.language.validation import check_objects
from tests.support import list_recordings

BASE = """
node 1: node1
node 2: node2
primitive a ocf:pacemaker:Dummy op monitor interval=10s
primitive b ocf:pacemaker:Dummy
primitive c ocf:pacemaker:Dummy
primitive d ocf:pacemaker:Dummy
"""


def create_draft(text: str = "", **options) -> DraftCib:
    draft = DraftCib(Cib.empty(), **options)
    assert load(draft, BASE + text), [message.text for message in draft.messages]
    draft.messages.clear()
    draft.changed.clear()
    return draft


def apply_statement(draft: DraftCib, line: str) -> bool:
    return create(draft, line.split())


def format_draft(draft: DraftCib) -> str:
    return format_configuration(draft.cib.configuration, CibSchema(draft.cib.root.get("validate-with") or ""))


def list_messages(draft: DraftCib) -> list[str]:
    return [f"{message.level}: {message.text}" for message in draft.messages]


def format_element(draft: DraftCib, id_: str) -> str:
    match = draft.cib.by_id(id_)
    assert match is not None
    return "".join(part.strip() for part in write_xml(match).split("\n"))


def test_tutorial_commands_generate_recorded_ids():
    draft = DraftCib(Cib.empty())
    command = (
        "primitive httpd ocf:heartbeat:apache params configfile=/etc/httpd/conf/httpd.conf op monitor interval=10s"
    )
    assert apply_statement(draft, command)
    assert apply_statement(draft, "property no-quorum-policy=ignore")
    assert apply_statement(draft, "location web_location httpd rule -inf: not_defined x or x lt 1000")
    assert format_element(draft, "httpd") == (
        '<primitive id="httpd" class="ocf" provider="heartbeat" type="apache">'
        '<instance_attributes id="httpd-instance_attributes"><nvpair name="configfile" '
        'value="/etc/httpd/conf/httpd.conf" id="httpd-instance_attributes-configfile"/></instance_attributes>'
        '<operations><op name="monitor" interval="10s" id="httpd-monitor-10s"/></operations></primitive>'
    )
    assert format_element(draft, "cib-bootstrap-options") == (
        '<cluster_property_set id="cib-bootstrap-options"><nvpair name="no-quorum-policy" value="ignore" '
        'id="cib-bootstrap-options-no-quorum-policy"/></cluster_property_set>'
    )
    assert format_element(draft, "web_location-rule") == (
        '<rule score="-INFINITY" boolean-op="or" id="web_location-rule">'
        '<expression operation="not_defined" attribute="x" id="web_location-rule-expression"/>'
        '<expression operation="lt" attribute="x" value="1000" id="web_location-rule-expression-0"/></rule>'
    )


def test_duplicate_id_is_rejected():
    draft = create_draft()
    assert not apply_statement(draft, "primitive a ocf:pacemaker:Dummy")
    assert list_messages(draft) == [
        "ERROR: Cannot create primitive with ID 'a': Found existing primitive with same ID."
    ]


def test_dialect_1_1_uses_legacy_messages():
    draft = create_draft(dialect=Dialect.V1_1)
    assert not apply_statement(draft, "primitive a ocf:pacemaker:Dummy")
    assert not apply_statement(draft, "location l nosuch 100: node1")
    assert apply_statement(draft, "order o 100: a b")
    assert list_messages(draft) == [
        "ERROR: a: id is already in use",
        "ERROR: constraint l references a resource nosuch which doesn't exist",
    ]
    assert 'score="100"' in format_element(draft, "o")


def test_grouping_redirects_constraints_to_group():
    draft = create_draft("location l a 100: node1\ncolocation k inf: a b\n")
    assert apply_statement(draft, "group g a b")
    assert list_messages(draft) == [
        "INFO: modified colocation:k from a to g",
        "INFO: modified location:l from a to g",
        "INFO: modified colocation:k from b to g",
    ] or list_messages(draft) == [
        "INFO: modified location:l from a to g",
        "INFO: modified colocation:k from a to g",
        "INFO: modified colocation:k from b to g",
    ]
    assert draft.cib.by_id("k") is None  # A group cannot be colocated with itself.
    assert 'rsc="g"' in format_element(draft, "l")


def test_group_member_cannot_be_cloned():
    draft = create_draft("group g a b\n")
    assert not apply_statement(draft, "clone cl a")
    assert list_messages(draft) == ["ERROR: Cannot create clone:cl: Child primitive:a already in group:g"]


def test_deleting_group_keeps_members():
    draft = create_draft("group g a b\nlocation l g 100: node1\n")
    assert delete(draft, ["g"])
    assert list_messages(draft) == ["INFO: modified location:l from g to a"]
    assert [child.id for child in draft.cib.resources.children] == ["c", "d", "a", "b"]


def test_deleting_last_member_deletes_group():
    draft = create_draft("group g a\n")
    assert delete(draft, ["a"])
    assert draft.cib.by_id("g") is None
    assert draft.cib.by_id("a") is None


def test_delete_removes_constraints():
    draft = create_draft("colocation k inf: a b\norder o Mandatory: a b c\nlocation l a 100: node1\ntag t a b\n")
    assert delete(draft, ["a"])
    assert list_messages(draft) == [
        "INFO: hanging colocation:k deleted",
        "INFO: constraint order:o updated",
        "INFO: hanging location:l deleted",
    ] or sorted(list_messages(draft)) == sorted(
        [
            "INFO: hanging colocation:k deleted",
            "INFO: constraint order:o updated",
            "INFO: hanging location:l deleted",
        ]
    )
    assert 'first="b" then="c"' in format_element(draft, "o")  # The two remaining resources need no set.


def test_running_resource_is_not_deleted():
    draft = create_draft(is_running=lambda id_: id_ == "a")
    before = draft.cib
    assert not delete(draft, ["a"])
    assert list_messages(draft) == ["ERROR: resource a is running, can't delete it"]
    draft.messages.clear()
    assert not erase(draft)
    assert list_messages(draft) == [
        "WARNING: resource a is running, can't delete it",
        "ERROR: CIB erase aborted (nothing was deleted)",
    ]
    assert draft.cib == before


def test_erase_keeps_nodes():
    draft = create_draft("group g a b\nproperty stonith-enabled=false\nlocation l g 100: node1\n")
    assert erase(draft)
    assert format_draft(draft) == "node 1: node1\nnode 2: node2"


def test_rename_updates_constraints():
    draft = create_draft("location l a 100: node1\n")
    assert rename(draft, "a", "aa")
    assert list_messages(draft) == ["INFO: modified location:l from a to aa"]
    assert not rename(draft, "b", "c")
    assert list_messages(draft)[1:] == ["ERROR: c: id is already in use"]


def test_load_is_atomic():
    draft = create_draft()
    before = draft.cib
    assert not load(draft, "primitive e ocf:pacemaker:Dummy\nprimitive f\n")
    assert [(message.line, message.text) for message in draft.messages] == [
        (2, "syntax in primitive: Expected at least 2 arguments near <primitive> parsing 'primitive f'")
    ]
    assert draft.cib is before
    assert not load(draft, "primitive e ocf:pacemaker:Dummy\ncolocation k inf: a nosuch\n")
    assert draft.cib is before


@pytest.mark.conformance
@pytest.mark.unpublished
@pytest.mark.parametrize("path", list_recordings("peer", "xml/*.xml")[::8], ids=lambda path: path.stem)
def test_edit_leaves_other_objects_unchanged(path):
    """Adding a primitive to each of a hundred configurations leaves all other elements identical."""
    cib = Cib.parse(path.read_text(encoding="utf-8"))
    draft = DraftCib(cib)
    assert apply_statement(draft, "primitive one-more ocf:pacemaker:Dummy params fake=1")
    assert list(draft.cib.resources.children[:-1]) == list(cib.resources.children)
    assert all(new is old for new, old in zip(draft.cib.resources.children, cib.resources.children, strict=False))
    assert draft.cib.constraints is cib.constraints
    assert draft.cib.status is cib.status


@pytest.mark.parametrize(
    ("statement", "level", "expected"),
    [
        ("primitive x ocf:heartbeat:IPaddr2", 2, 'ERROR: x: required parameter "ip" not defined'),
        ("primitive x ocf:pacemaker:Dummy params y=1", 2, 'ERROR: x: parameter "y" is not known'),
        (
            "primitive x ocf:pacemaker:Dummy op monitor interval=10s timeout=5s",
            1,
            "WARNING: x: specified timeout 5s for monitor is smaller than the advised 20s",
        ),
        (
            "primitive x ocf:pacemaker:Dummy op monitor interval=10 op monitor interval=10s timeout=30",
            1,
            "WARNING: x: interval in monitor must be unique, advised is 10s",
        ),
        ("property foo=bar", 1, "WARNING: cib-bootstrap-options: unknown attribute 'foo'"),
        ("location l a 100: node3", 1, "WARNING: l: referenced node node3 does not exist"),
        ("primitive x ocf:heartbeat:NoSuch", 2, "ERROR: ocf:heartbeat:NoSuch: no such resource agent"),
    ],
)
def test_questionable_statement_produces_diagnostic(statement, level, expected):
    draft = create_draft()
    assert apply_statement(draft, statement)
    messages = DiagnosticList()
    assert check_objects(draft, messages, list(draft.changed)) == level
    assert expected in [f"{message.level}: {message.text}" for message in messages]


def test_unique_parameters_must_differ():
    draft = create_draft("primitive v1 IPaddr2 ip=10.0.0.1\n")
    assert apply_statement(draft, "primitive v2 IPaddr2 ip=10.0.0.1")
    messages = DiagnosticList()
    assert check_objects(draft, messages, list(draft.changed)) == 2
    assert [message.text for message in messages] == [
        'Resources v1,v2 violate uniqueness for parameter "ip": "10.0.0.1"'
    ]


def test_hyphenated_parameter_is_normalized():
    draft = create_draft()
    assert apply_statement(draft, "primitive v IPaddr2 ip=10.0.0.1 cidr-netmask=24")
    match = draft.cib.by_id("v")
    assert match is not None
    assert [pair.get("name") for pair in match.walk() if pair.tag == "nvpair"] == ["ip", "cidr_netmask"]


def test_edit_does_not_modify_original_cib():
    cib = Cib.empty()
    draft = DraftCib(cib)
    apply_statement(draft, "property a=b")
    assert cib.crm_config == Element("crm_config")


def test_failed_load_replace_leaves_only_nodes() -> None:
    draft = create_draft()
    assert not load(draft, "prmitive e ocf:pacemaker:Dummy", "replace")
    assert format_draft(draft) == "node 1: node1\nnode 2: node2"

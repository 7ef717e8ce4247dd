"""The kinds of objects in statements, their XML tags and order, and the fixed keywords."""

from __future__ import annotations

from dataclasses import dataclass

from hasim.cib import Element


@dataclass(frozen=True, slots=True)
class ObjectKind:
    """A type of configuration object, with its keyword, XML tag, CIB section, sort rank, and default ID."""

    keyword: str
    tag: str
    section: str
    rank: int
    default_id: str | None = None


KINDS = (
    ObjectKind("node", "node", "nodes", 0),
    ObjectKind("rsc_template", "template", "resources", 1),
    ObjectKind("primitive", "primitive", "resources", 2),
    ObjectKind("bundle", "bundle", "resources", 3),
    ObjectKind("group", "group", "resources", 4),
    ObjectKind("ms", "master", "resources", 5),
    ObjectKind("clone", "clone", "resources", 6),
    ObjectKind("tag", "tag", "tags", 8),
    ObjectKind("location", "rsc_location", "constraints", 9),
    ObjectKind("colocation", "rsc_colocation", "constraints", 9),
    ObjectKind("order", "rsc_order", "constraints", 9),
    ObjectKind("rsc_ticket", "rsc_ticket", "constraints", 10),
    ObjectKind("fencing_topology", "fencing-topology", "configuration", 10),
    ObjectKind("property", "cluster_property_set", "crm_config", 11, "cib-bootstrap-options"),
    ObjectKind("rsc_defaults", "rsc_defaults", "rsc_defaults", 12, "rsc-options"),
    ObjectKind("op_defaults", "op_defaults", "op_defaults", 13, "op-options"),
    ObjectKind("role", "acl_role", "acls", 14),
    ObjectKind("acl_target", "acl_target", "acls", 15),
    ObjectKind("acl_group", "acl_group", "acls", 15),
    ObjectKind("user", "acl_user", "acls", 15),
    ObjectKind("alert", "alert", "alerts", 16),
)
"""All kinds of objects in the order in which they are shown; objects of equal rank are sorted by id."""

BY_TAG = {kind.tag: kind for kind in KINDS}
BY_KEYWORD = {kind.keyword: kind for kind in KINDS}

CONTAINER_TAGS = ("group", "clone", "master", "bundle")
RESOURCE_TAGS = ("primitive", "group", "clone", "master", "template", "bundle")
CHILD_TAGS = ("group", "primitive")
CONSTRAINT_TAGS = ("rsc_location", "rsc_colocation", "rsc_order", "rsc_ticket")
CONSTRAINT_REFERENCES = ("rsc", "with-rsc", "first", "then")
DEFAULTS_TAGS = ("rsc_defaults", "op_defaults")
SET_TAGS = ("meta_attributes", "instance_attributes", "utilization")
SET_KEYWORDS = ("property", "rsc_defaults", "op_defaults")

REFERENCE_TAG = "crmsh-ref"
"""The tag of a placeholder in a parsed container, which is later replaced by the member that it refers to."""
COMMENT_TAG = "#comment"

TERMINATORS = ("params", "meta", "utilization", "operations", "op", "op_params", "op_meta", "rule", "attributes")
"""Words that end a list of name=value pairs."""

BINARY_OPERATIONS = ("lt", "gt", "lte", "gte", "eq", "ne")
UNARY_OPERATIONS = ("defined", "not_defined")
DATE_FIELDS = ("hours", "monthdays", "weekdays", "yearsdays", "months", "weeks", "years", "weekyears", "moon")
ACL_RIGHTS = ("read", "write", "deny")

ID_SUFFIXES = {
    "instance_attributes": "instance_attributes",
    "meta_attributes": "meta_attributes",
    "utilization": "utilization",
    "operations": "ops",
    "rule": "rule",
    "expression": "expression",
    "date_expression": "expression",
    "duration": "duration",
    "date_spec": "date_spec",
    "read": "read",
    "write": "write",
    "deny": "deny",
}
"""The suffix that each element type appends to its parent's ID to form its own ID."""


def is_container(element: Element) -> bool:
    """Return whether the element is a resource that contains resources."""
    return element.tag in CONTAINER_TAGS


def list_child_resources(element: Element) -> list[Element]:
    """Return the direct members of a container."""
    return element.all(*CHILD_TAGS)


def is_promotable(element: Element) -> bool:
    """Return whether a clone is promotable. As in crm, only its first set of meta-attributes counts."""
    if element.tag == "master":
        return True
    meta = element.first("meta_attributes")
    pairs = meta.all("nvpair") if meta is not None else []
    value = next((pair.get("value") or "" for pair in pairs if pair.get("name") == "promotable"), "")
    return value.lower() in ("yes", "true", "on", "1")

"""The kinds of objects in statements, their XML tags and order, and the fixed keywords."""

from dataclasses import dataclass

from hasim.core.cib import Element
from hasim.data import load_toml


@dataclass(frozen=True, slots=True)
class ObjectKind:
    """A type of configuration object, with its keyword, XML tag, CIB section, sort rank, and default ID."""

    keyword: str
    tag: str
    section: str
    rank: int
    default_id: str | None = None


KINDS = tuple(ObjectKind(keyword, **fields) for keyword, fields in load_toml("crmsh")["objects"].items())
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

ID_SUFFIXES: dict[str, str] = load_toml("crmsh")["id-suffixes"]
"""The suffix that each element type appends to its parent's ID to form its own ID."""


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

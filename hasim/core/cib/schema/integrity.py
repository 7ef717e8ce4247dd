"""Check ids, references and required attributes, with the error messages of libxml2."""

from collections import Counter
from collections.abc import Iterator

from hasim.core.cib import Cib, Element
from hasim.core.cib.ids import FREE_FORM_ID_TAGS, find_invalid_ids
from hasim.core.cib.schema.enumerations import find_invalid_values, parse_schema_version
from hasim.core.cib.schema.structure import find_structure_violations
from hasim.core.cib.tree_search import search_tree, select_elements

_FIRST_VERSIONS = {"fencing-topology": (1, 2), "tags": (1, 3), "alerts": (2, 5)}
"""The schema version that introduced each optional section."""
_REFERENCES = {
    "rsc_location": ("rsc",),
    "rsc_colocation": ("rsc", "with-rsc"),
    "rsc_order": ("first", "then"),
    "rsc_ticket": ("rsc",),
}
_REQUIRED = {
    "primitive": ("id",),
    "group": ("id",),
    "clone": ("id",),
    "master": ("id",),
    "bundle": ("id",),
    "rsc_location": ("id",),
    "rsc_colocation": ("id",),
    "rsc_order": ("id",),
    "rsc_ticket": ("id", "ticket"),
    "node": ("id", "uname"),
    "op": ("id", "name", "interval"),
}
_DOUBLING = {
    "rsc_location": ("resource-discovery",),
    "rsc_colocation": ("score", "influence"),
    "rsc_order": ("kind", "score", "symmetrical", "require-all"),
    "rsc_ticket": ("loss-policy",),
}
"""Optional attributes that affect error output. Each doubles how often the real validator reports a dangling reference.
"""
_UNKNOWN_ID_MESSAGE = 'validity error : IDREF attribute {} references an unknown ID "{}"'
_TAGS_WITH_SHARED_IDS = (
    "acl_target",
    "node",
    "role",
    "role_ref",
    "lrm",
    "lrm_resource",
    "lrm_rsc_op",
    "node_state",
    "transient_attributes",
    "obj_ref",
    "resource_ref",
)


def find_schema_violations(cib: Cib, *, shape: bool = True) -> list[str]:
    """Return one message per schema violation. Structural checks are skipped unless `shape` is true."""
    violations = [
        *_check_id_syntax(cib),
        *_check_required(cib.configuration),
        *_check_duplicates(cib),
        *_check_references(cib),
        *_check_contradictions(cib),
    ]
    schema = cib.root.get("validate-with") or ""
    if violations or not shape or not schema.startswith("pacemaker-"):
        return violations
    version = parse_schema_version(schema)
    too_new_sections = (
        tag for tag, introduced in _FIRST_VERSIONS.items() if version < introduced and cib.configuration.all(tag)
    )
    return [
        *(
            f"element {tag}: Relax-NG validity error : Element configuration has extra content: {tag}"
            for tag in too_new_sections
        ),
        *find_invalid_values(cib.root, version),
        *(find_structure_violations(cib.root) if version[0] == 3 else ()),
    ]


def _check_id_syntax(cib: Cib) -> Iterator[str]:
    if (cib.root.get("validate-with") or "").startswith("pacemaker-"):
        for element in find_invalid_ids(cib.configuration):
            yield f"element {element.tag}: Relax-NG validity error : Type ID doesn't allow value '{element.id}'"


@search_tree
def _check_required(element: Element) -> Iterator[str]:
    for name in _REQUIRED.get(element.tag, ()):
        if element.get(name) is None:
            yield f"element {element.tag}: Relax-NG validity error : Element {element.tag} lacks attribute {name}"


_list_unique_ids = search_tree(lambda element: [element.id] if _has_unique_id(element) else [])
_list_known_ids = search_tree(lambda element: [] if element.tag in FREE_FORM_ID_TAGS else [element.id])
_select_referring = select_elements(
    lambda element: element.tag in ("acl_permission", "role") or element.get("id-ref") or element.get("template")
)


def _has_unique_id(element: Element) -> bool:
    return bool(element.id) and element.tag not in _TAGS_WITH_SHARED_IDS


def _check_duplicates(cib: Cib) -> Iterator[str]:
    for id, number in Counter(_list_unique_ids(cib.configuration)).items():
        if number > 1:
            *_, last = (element for element in cib.configuration.walk() if element.id == id and _has_unique_id(element))
            yield f"element {last.tag}: Relax-NG validity error : ID {id} already defined"


def _check_references(cib: Cib) -> Iterator[str]:
    """Yield a message for each reference to an ID that the configuration does not define."""
    known = set(_list_known_ids(cib.configuration))
    known_or_absent = known | {""}
    for element in _select_referring(cib.configuration):
        references = ("id-ref", "template") if element.tag == "primitive" else ("id-ref",)
        for name in references:
            if element.get(name, "") not in known_or_absent:
                yield f"element {element.tag}: {_UNKNOWN_ID_MESSAGE.format(name, element.get(name))}"
        if element.tag == "acl_permission" and element.get("reference", "") not in known_or_absent:
            yield f"element acl_permission: {_UNKNOWN_ID_MESSAGE.format('reference', element.get('reference'))}"
        if element.tag == "role" and element.id not in known:
            yield f"element role: {_UNKNOWN_ID_MESSAGE.format('id', element.id)}"
    for element in cib.constraints.walk():
        for name in _REFERENCES.get(element.tag, ()):
            wanted = element.get(name)
            if wanted is not None and wanted not in known:
                repetitions = 2 ** sum(attribute in element.attributes for attribute in _DOUBLING.get(element.tag, ()))
                yield from [f"element {element.tag}: {_UNKNOWN_ID_MESSAGE.format(name, wanted)}"] * repetitions
        if element.tag == "resource_ref" and element.id not in known:
            yield f"element resource_ref: {_UNKNOWN_ID_MESSAGE.format('id', element.id)}"


def _check_contradictions(cib: Cib) -> Iterator[str]:
    for element in cib.constraints.all("rsc_location"):
        if element.get("node") is not None and element.first("rule") is not None:
            yield "element rsc_location: Relax-NG validity error : Element rsc_location has extra content: rule"

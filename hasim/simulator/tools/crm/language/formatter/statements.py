"""Format configuration objects as statements."""

import re
from collections.abc import Callable, Mapping

from hasim.core.cib import Element
from hasim.simulator.tools.crm.language.formatter import clauses
from hasim.simulator.tools.crm.language.formatter.clauses import FormatContext
from hasim.simulator.tools.crm.language.object_kinds import CHILD_TAGS, COMMENT_TAG, ObjectKind
from hasim.simulator.tools.crm.language.parser.acl import SHORTCUTS

LINE_CONTINUATION = " \\\n\t"
"""The line continuation between the clauses of a statement."""


_SETS = {"instance_attributes": "params", "meta_attributes": "meta"}
_WORDS: Mapping[str, Mapping[str, str]] = {
    "node": {"instance_attributes": "attributes", "utilization": "utilization"},
    "primitive": {**_SETS, "utilization": "utilization"},
    "rsc_template": {**_SETS, "utilization": "utilization"},
    "group": _SETS,
    "clone": _SETS,
    "ms": _SETS,
    "bundle": {**_SETS, **{tag: tag for tag in ("docker", "network", "storage", "primitive")}},
    "alert": {"instance_attributes": "attributes", "meta_attributes": "meta"},
    "op": {"instance_attributes": "op_params", "meta_attributes": "op_meta"},
}


def format_statement(
    kind: ObjectKind, id_: str, element: Element, setting: FormatContext, *, broken: bool = True
) -> str | None:
    """Return the statement for an object, or None if it can be shown only as XML.

    With `broken`, each clause is on its own line. Comments always precede the statement on separate lines.
    """
    head = _HEADS[kind.keyword](kind, id_, element, setting, broken)
    if head is None:
        return None
    parts = [head]
    if element.get("description"):
        parts.append(clauses.format_assignment("description", element.get("description")))
    comments: list[str] = []
    for child in element.children:
        if child.tag == COMMENT_TAG:
            comments.append(child.text)
        else:
            text = _format_child(kind, child, element, setting, broken)
            if text is None:
                return None
            parts += [text] if text else []
    return "\n".join([*comments, (LINE_CONTINUATION if broken else " ").join(parts)])


def _format_child(
    kind: ObjectKind, child: Element, element: Element, setting: FormatContext, broken: bool
) -> str | None:
    """Format a child as a clause of its object's statement; return None if only XML can express it."""
    words = _WORDS.get(kind.keyword, {})
    if kind.keyword == "bundle" and child.tag not in words:
        return None
    if child.tag in words:
        return clauses.format_attribute_set(child, words, setting)
    if child.tag == "operations" and kind.keyword in ("primitive", "rsc_template"):
        return _format_operations(child, setting, broken)
    if child.tag == "rule" and kind.keyword in ("location", "property", "rsc_defaults", "op_defaults"):
        return f"rule {clauses.format_rule(child, setting)}"
    if child.tag == "nvpair" and kind.keyword in ("property", "rsc_defaults", "op_defaults"):
        return clauses.format_nvpair(child, setting)
    if kind.keyword in ("role", "user", "acl_target", "acl_group"):
        return _format_acl(child)
    if kind.keyword == "alert" and child.tag == "select":
        return _format_selection(child)
    if kind.keyword == "alert" and child.tag == "recipient":
        return _format_recipient(child, element, setting)
    return ""


def _format_operations(element: Element, setting: FormatContext, broken: bool) -> str:
    lines: list[str] = []
    spec = clauses.format_assignment("$id", element.id) if element.id else ""
    if element.get("id-ref") is not None:
        spec += " " + clauses.format_assignment("$id-ref", element.get("id-ref"))
    if spec:
        lines.append(f"operations {spec}")
    for operation in element.all("op"):
        attributes = {name: value for name, value in operation.attributes.items() if name not in ("id", "name")}
        lines.append(
            " ".join(
                [f"op {operation.get('name')}", *(clauses.format_assignment(*pair) for pair in attributes.items())]
            )
        )
        if operation.get("description"):
            lines.append(clauses.format_assignment("description", operation.get("description")))
        words = _WORDS["op"]
        lines += [
            clauses.format_attribute_set(child, words, setting) for child in operation.children if child.tag in words
        ]
    return (LINE_CONTINUATION if broken else " ").join(lines)


def _format_acl(element: Element) -> str:
    if element.tag == "role_ref":
        return f"role:{element.id}"
    if element.tag == "role":
        return element.id
    if element.tag == "acl_permission":
        parts = [element.get("kind") or ""]
        if element.get("description"):
            parts.append(clauses.format_assignment("description", element.get("description")))
        words = {"xpath": "xpath", "reference": "ref", "attribute": "attr", "object-type": "type"}
    else:
        parts = [element.tag]
        words = {name: name for name in ("xpath", "ref", "tag", "attribute")}
    values = {name: element.get(name) for name in words}
    empty = element.tag == "acl_permission"  # An empty permission field is shown as just its keyword.
    return " ".join(
        parts
        + [_format_acl_part(words[name], value) for name, value in values.items() if value or (empty and value == "")]
    )


def _format_acl_part(word: str, value: str | None) -> str:
    if word != "xpath":
        return f"{word}:{value}" if value else word
    for shortcut, pieces in SHORTCUTS.items():
        for length in range(1, len(pieces) + 1):
            pattern = re.escape("".join(pieces[:length])).replace("@@", r"([a-zA-Z_][a-zA-Z0-9_.-]*)")
            match = re.fullmatch(pattern, value or "")
            if match is not None:
                return ":".join([shortcut, *match.groups()[:length]])
    return f"xpath:{clauses.quote_value(value or '')}"


def _format_selection(element: Element) -> str:
    words = ["select"]
    for child in element.children:
        if child.tag.startswith("select_"):
            words.append(child.tag.removeprefix("select_"))
            if child.tag == "select_attributes":
                words += ["{", *(attribute.get("name") or "" for attribute in child.all("attribute")), "}"]
    return " ".join(words)


def _format_recipient(element: Element, alert: Element, setting: FormatContext) -> str:
    sets = [clauses.format_attribute_set(nvset, _WORDS["alert"], setting) for nvset in _sort_sets(element)]
    tags = [child.tag for child in alert.children if child.tag in ("recipient", *_WORDS["alert"])]
    after = tags[tags.index("recipient") + 1 :]
    path = clauses.quote_value(element.get("value") or "")
    if any(tag in _WORDS["alert"] for tag in after):
        return " ".join(["to", "{", path, *sets, "}"])
    return " ".join(["to", path, *sets])


def _sort_sets(element: Element) -> list[Element]:
    return element.all("instance_attributes", "meta_attributes")


_Head = Callable[[ObjectKind, str, Element, FormatContext, bool], str | None]


def _format_plain_head(kind: ObjectKind, id_: str, element: Element, setting: FormatContext, broken: bool) -> str:
    return f"{kind.keyword} {id_}"


def _format_node_head(kind: ObjectKind, id_: str, element: Element, setting: FormatContext, broken: bool) -> str:
    uname = element.get("uname") or ""
    words = [kind.keyword]
    if id_ != uname:
        words.append(f"{id_}:" if clauses.is_bare(id_) else f'$id="{id_}"')
    type_ = element.get("type")
    words.append(f"{uname}:{type_}" if type_ and type_ != "normal" else uname)
    return " ".join(words)


def _format_primitive_head(kind: ObjectKind, id_: str, element: Element, setting: FormatContext, broken: bool) -> str:
    template = element.get("template") if kind.keyword == "primitive" else None
    return f"{kind.keyword} {id_} {f'@{template}' if template else clauses.format_agent(element)}"


def _format_container_head(kind: ObjectKind, id_: str, element: Element, setting: FormatContext, broken: bool) -> str:
    return f"{kind.keyword} {id_} {' '.join(child.id for child in element.all(*CHILD_TAGS))}"


def _format_location_head(
    kind: ObjectKind, id_: str, element: Element, setting: FormatContext, broken: bool
) -> str | None:
    if element.get("rsc") is not None:
        resource = element.get("rsc") or ""
    elif element.get("rsc-pattern") is not None:
        resource = f"/{element.get('rsc-pattern')}/"
    elif element.first("resource_set") is not None:
        resource = f"{{ {' '.join(clauses.format_resource_sets(element))} }}"
    else:
        return None
    words = [kind.keyword, id_, resource]
    words += [f"{name}={element.get(name)}" for name in ("role", "resource-discovery") if element.get(name) is not None]
    if element.get("node") is not None:
        words.append(f"{clauses.format_score(element)}: {element.get('node')}")
    return " ".join(words)


def _format_relation_head(kind: ObjectKind, id_: str, element: Element, setting: FormatContext, broken: bool) -> str:
    order = kind.keyword == "order"
    names, suffix = (("first", "then"), "action") if order else (("rsc", "with-rsc"), "role")
    words = [kind.keyword, id_]
    score = clauses.format_score(element) or element.get("kind") or ""
    if score:
        words.append(f"{score}:")
    if element.first("resource_set") is not None:
        words += clauses.format_resource_sets(element)
    else:
        words += [clauses.format_resource(element, name, suffix) for name in names]
    tail = "symmetrical" if order else "node-attribute"
    return " ".join(words + ([f"{tail}={element.get(tail)}"] if element.get(tail) else []))


def _format_ticket_head(kind: ObjectKind, id_: str, element: Element, setting: FormatContext, broken: bool) -> str:
    if element.first("resource_set") is not None:
        resources = clauses.format_resource_sets(element)
    else:
        resources = [clauses.format_resource(element, "rsc", "role")]
    policy = [f"loss-policy={element.get('loss-policy')}"] if element.get("loss-policy") else []
    return " ".join([kind.keyword, id_, f"{element.get('ticket')}:", *resources, *policy])


def _format_settings_head(kind: ObjectKind, id_: str, element: Element, setting: FormatContext, broken: bool) -> str:
    return f"{kind.keyword} {id_}:" if clauses.is_bare(id_) else f'{kind.keyword} $id="{id_}"'


def _format_topology_head(kind: ObjectKind, id_: str, element: Element, setting: FormatContext, broken: bool) -> str:
    levels: dict[str, dict[int, str]] = {}
    for level in element.all("fencing-level"):
        index = level.get("index") or ""
        if index.isdecimal():
            levels.setdefault(_format_target(level), {})[int(index)] = level.get("devices") or ""
    devices = {
        target: " ".join(text for _, text in sorted(target_levels.items())) for target, target_levels in levels.items()
    }
    if len(set(devices.values())) == 1 and len(devices) == setting.node_count:
        return f"{kind.keyword} {next(iter(devices.values()))}"
    return (LINE_CONTINUATION if broken else " ").join(
        [kind.keyword, *(f"{target} {text}" for target, text in devices.items())]
    )


def _format_target(level: Element) -> str:
    if level.get("target-pattern") is not None:
        return f"pattern:{level.get('target-pattern')}"
    if level.get("target-attribute") is not None:
        return f"attr:{level.get('target-attribute')}={level.get('target-value')}"
    return f"{level.get('target')}:"


def _format_tag_head(kind: ObjectKind, id_: str, element: Element, setting: FormatContext, broken: bool) -> str:
    return " ".join([kind.keyword, id_, *(child.id for child in element.children if child.tag != COMMENT_TAG)])


def _format_alert_head(kind: ObjectKind, id_: str, element: Element, setting: FormatContext, broken: bool) -> str:
    return f"{kind.keyword} {id_} {clauses.quote_value(element.get('path') or '')}"


_HEADS: Mapping[str, _Head] = {
    "node": _format_node_head,
    "primitive": _format_primitive_head,
    "rsc_template": _format_primitive_head,
    "bundle": _format_plain_head,
    "group": _format_container_head,
    "clone": _format_container_head,
    "ms": _format_container_head,
    "tag": _format_tag_head,
    "location": _format_location_head,
    "colocation": _format_relation_head,
    "order": _format_relation_head,
    "rsc_ticket": _format_ticket_head,
    "fencing_topology": _format_topology_head,
    "property": _format_settings_head,
    "rsc_defaults": _format_settings_head,
    "op_defaults": _format_settings_head,
    "role": _format_plain_head,
    "acl_target": _format_plain_head,
    "acl_group": _format_plain_head,
    "user": _format_plain_head,
    "alert": _format_alert_head,
}

"""Resources as JSON, and as the pcs commands that create them (`--output-format`)."""

from __future__ import annotations

import json
import shlex
from collections.abc import Iterable, Sequence
from dataclasses import dataclass

from hasim.core.cib import Element
from hasim.core.cib.value_parsing import is_true
from hasim.simulator.tools.pcs.config_text import (
    find_container,
    get_bundle_pairs,
    get_operation_pairs,
    get_pairs,
    indent_lines,
)
from hasim.simulator.tools.pcs.constraint.config_text import unparse_rule
from hasim.simulator.tools.pcs.lookup import list_members
from hasim.simulator.tools.pcs.roles import modernize_role

Json = dict[str, object]


@dataclass(frozen=True, slots=True)
class ResourceSelection:
    """The resources to print, by kind."""

    primitives: Sequence[Element]
    groups: Sequence[Element]
    clones: Sequence[Element]
    bundles: Sequence[Element]


def format_json(chosen: ResourceSelection) -> str:
    """Return the resources as one JSON object."""
    return json.dumps(
        {
            "primitives": [_serialize_primitive(primitive) for primitive in chosen.primitives],
            "clones": [_serialize_clone(clone) for clone in chosen.clones],
            "groups": [_serialize_group(group) for group in chosen.groups],
            "bundles": [_serialize_bundle(bundle) for bundle in chosen.bundles],
        }
    )


def _parse_number(text: str | None) -> int | None:
    return None if text is None else int(text)


def _parse_boolean(text: str | None) -> bool | None:
    return None if text is None else is_true(text)


def _get_attributes(element: Element, *hidden: str) -> Json:
    return {name: value for name, value in element.attributes.items() if name not in ("id", *hidden)}


def _serialize_rule_part(element: Element | None) -> Json | None:
    return None if element is None else {"id": element.id, "options": _get_attributes(element)}


def _serialize_rule(element: Element) -> Json:
    inner = [_serialize_rule(child) for child in element.children if child.tag.endswith(("rule", "expression"))]
    return {
        "id": element.id,
        "type": element.tag.upper(),
        "in_effect": "UNKNOWN",
        "options": _get_attributes(element),
        "date_spec": _serialize_rule_part(element.first("date_spec")),
        "duration": _serialize_rule_part(element.first("duration")),
        "expressions": inner,
        "as_string": unparse_rule(element),
    }


def _serialize_sets(element: Element, tag: str) -> list[Json]:
    nvsets: list[Json] = []
    for nvset in element.all(tag):
        rule = nvset.first("rule")
        pairs = sorted(nvset.all("nvpair"), key=lambda pair: pair.id)
        nvsets.append(
            {
                "id": nvset.id,
                "options": _get_attributes(nvset),
                "rule": None if rule is None else _serialize_rule(rule),
                "nvpairs": [
                    {"id": pair.id, "name": pair.get("name") or "", "value": pair.get("value") or ""} for pair in pairs
                ],
            }
        )
    return nvsets


def _serialize_attribute_sets(element: Element) -> Json:
    return {tag: _serialize_sets(element, tag) for tag in ("meta_attributes", "instance_attributes")}


def _serialize_primitive(element: Element) -> Json:
    agent = {"standard": element.get("class"), "provider": element.get("provider"), "type": element.get("type")}
    operations = [
        _serialize_operation(operation) for holder in element.all("operations") for operation in holder.all("op")
    ]
    return {
        "id": element.id,
        "agent_name": agent,
        "description": element.get("description"),
        "operations": operations,
        **_serialize_attribute_sets(element),
        "utilization": _serialize_sets(element, "utilization"),
    }


def _serialize_operation(element: Element) -> Json:
    role = element.get("role")
    return {
        "id": element.id,
        "name": element.get("name"),
        "interval": element.get("interval"),
        "description": element.get("description"),
        "start_delay": element.get("start-delay"),
        "interval_origin": element.get("interval-origin"),
        "timeout": element.get("timeout"),
        "enabled": _parse_boolean(element.get("enabled")),
        "record_pending": _parse_boolean(element.get("record-pending")),
        "role": None if role is None else modernize_role(role),
        "on_fail": element.get("on-fail"),
        **_serialize_attribute_sets(element),
    }


def _serialize_clone(element: Element) -> Json:
    inner = list_members(element)[0].id
    data: Json = {
        "id": element.id,
        "description": element.get("description"),
        "member_id": inner,
        **_serialize_attribute_sets(element),
    }
    if element.tag == "master":
        sets = _serialize_sets(element, "meta_attributes") or [{"id": "", "options": {}, "rule": None, "nvpairs": []}]
        pairs = sets[0]["nvpairs"]
        assert isinstance(pairs, list)
        pairs.append({"id": "", "name": "promotable", "value": "true"})
        data["meta_attributes"] = sets
    return data


def _serialize_group(element: Element) -> Json:
    inner = [member.id for member in list_members(element)]
    return {
        "id": element.id,
        "description": element.get("description"),
        "member_ids": inner,
        **_serialize_attribute_sets(element),
    }


def _serialize_bundle(element: Element) -> Json:
    container, network = find_container(element), element.first("network")
    inner = list_members(element)
    storage = [mapping for part in element.all("storage") for mapping in part.all("storage-mapping")]
    return {
        "id": element.id,
        "description": element.get("description"),
        "member_id": inner[0].id if inner else None,
        "container_type": None if container is None else container.tag,
        "container_options": None if container is None else _serialize_container(container),
        "network": None if network is None else _serialize_network(network),
        "port_mappings": [
            _serialize_port(mapping) for part in element.all("network") for mapping in part.all("port-mapping")
        ],
        "storage_mappings": [_serialize_storage(mapping) for mapping in storage],
        **_serialize_attribute_sets(element),
    }


def _serialize_container(element: Element) -> Json:
    return {
        "image": element.get("image"),
        "replicas": _parse_number(element.get("replicas")),
        "replicas_per_host": _parse_number(element.get("replicas-per-host")),
        "promoted_max": _parse_number(element.get("promoted-max") or element.get("masters")),
        "run_command": element.get("run-command"),
        "network": element.get("network"),
        "options": element.get("options"),
    }


def _serialize_network(element: Element) -> Json:
    return {
        "ip_range_start": element.get("ip-range-start"),
        "control_port": _parse_number(element.get("control-port")),
        "host_interface": element.get("host-interface"),
        "host_netmask": _parse_number(element.get("host-netmask")),
        "add_host": _parse_boolean(element.get("add-host")),
    }


def _serialize_port(element: Element) -> Json:
    return {
        "id": element.id,
        "port": _parse_number(element.get("port")),
        "internal_port": _parse_number(element.get("internal-port")),
        "range": element.get("range"),
    }


def _serialize_storage(element: Element) -> Json:
    names = ("source-dir", "source-dir-root", "target-dir", "options")
    return {"id": element.id, **{name.replace("-", "_"): element.get(name) for name in names}}


def format_commands(chosen: ResourceSelection) -> str:
    """Return the commands that create the resources, with line breaks where pcs puts them."""
    commands: list[list[str]] = []
    inside: set[str] = set()
    for bundle in chosen.bundles:
        if find_container(bundle) is None:
            continue
        commands.append(_format_bundle_command(bundle))
        for primitive in list_members(bundle)[:1]:
            commands += _format_primitive_commands(primitive, bundle.id)
            inside.add(primitive.id)
    for primitive in chosen.primitives:
        commands += _format_primitive_commands(primitive, "") if primitive.id not in inside else []
    for group in chosen.groups:
        words = ["pcs", "resource", "group", "add", group.id]
        commands.append([_quote(words), *indent_lines([_quote(member.id for member in list_members(group))])])
        meta = _format_set(group, "meta_attributes")
        commands += [[_quote(["pcs", "resource", "meta", group.id]), *indent_lines(meta)]] if meta else []
    for clone in chosen.clones:
        words = ["pcs", "resource", "clone", list_members(clone)[0].id, clone.id]
        commands.append([_quote(words), *indent_lines(_format_set(clone, "meta_attributes", "meta"))])
    return ";\n".join(" \\\n".join(lines) for lines in commands)


def _quote(words: Iterable[str]) -> str:
    return " ".join(shlex.quote(word) for word in words)


def _format_pairs(pairs: Iterable[tuple[str, str]]) -> str:
    return _quote(f"{name}={value}" for name, value in pairs)


def _format_set(element: Element, tag: str, keyword: str = "") -> list[str]:
    """Format the element's first set with this tag as one line after `keyword`; omit it if it is empty."""
    promotable = [("promotable", "true")] if element.tag == "master" and tag == "meta_attributes" else []
    nvset = element.first(tag)
    pairs = [*(get_pairs(nvset, by_id=True) if nvset is not None else []), *promotable]
    return [" ".join([*([keyword] if keyword else []), _format_pairs(pairs)])] if pairs else []


def _format_primitive_commands(element: Element, bundle: str) -> list[list[str]]:
    stonith = element.get("class") == "stonith"
    parts = [element.get("class"), element.get("provider"), element.get("type")]
    agent = element.get("type") or "" if stonith else ":".join(part for part in parts if part)
    words = ["pcs", "stonith" if stonith else "resource", "create", "--no-default-ops", "--force", "--"]
    operations = [operation for holder in element.all("operations") for operation in holder.all("op")]
    lines = _format_set(element, "instance_attributes")
    lines += ["op"] if operations else []
    lines += indent_lines(
        f"{operation.get('name')} {_format_pairs(get_operation_pairs(operation, with_id=True))}"
        for operation in operations
    )
    lines += [*_format_set(element, "meta_attributes", "meta"), *([f"bundle {bundle}"] if bundle else [])]
    commands = [[_quote([*words, element.id, agent]), *indent_lines(lines)]]
    utilization = _format_set(element, "utilization")
    if utilization:
        commands.append([_quote(["pcs", "resource", "utilization", element.id]), *indent_lines(utilization)])
    return commands


def _format_bundle_command(element: Element) -> list[str]:
    container = find_container(element)
    assert container is not None
    lines = [_quote(["container", container.tag]), *indent_lines([_format_pairs(get_bundle_pairs(container))])]
    for network in element.all("network")[:1]:
        pairs = get_bundle_pairs(network)
        lines += [f"network {_format_pairs(pairs)}"] if pairs else []
    ports = [mapping for part in element.all("network") for mapping in part.all("port-mapping")]
    storage = [mapping for part in element.all("storage") for mapping in part.all("storage-mapping")]
    lines += [f"port-map {_format_pairs(get_bundle_pairs(mapping))}" for mapping in ports]
    lines += [f"storage-map {_format_pairs(get_bundle_pairs(mapping))}" for mapping in storage]
    lines += _format_set(element, "meta_attributes", "meta")
    return [_quote(["pcs", "resource", "bundle", "create", element.id]), *indent_lines(lines)]

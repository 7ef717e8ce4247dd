"""The crm_verify checks for resource meta-attributes, with the messages of Pacemaker 2.1.5.

Each resource's effective meta-attributes are checked, including values inherited from its template, its containers, and
the defaults. A clone is checked once, and its members are checked once per instance.
"""

import re
from collections.abc import Iterator, Mapping

from hasim.core.cib import Cib, CibError, Element
from hasim.core.cib.value_parsing import parse_boolean
from hasim.core.scheduler.unpack.resources import MAX_CLONE_INSTANCES

Issue = tuple[str, str, str]
"""An issue as (Pacemaker function that logs it, severity, message)."""
ROLES = ("stopped", "started", "promoted", "unpromoted", "master", "slave")
_TIME = re.compile(r"\s*\d+\s*(us|usec|ms|msec|s|sec|m|min|h|hr)?|P.*", re.I)
NUMBER = re.compile(r"[+-]?\d+")
SCORE = re.compile(r"[+-]?(\d+|INFINITY)|red|yellow|green", re.I)
_COUNTS = ("clone-max", "clone-node-max", "promoted-max", "promoted-node-max")
_CHECKED_TAGS = ("primitive", "group", "clone", "master")


def is_duration(value: str) -> bool:
    """Return whether a value is a duration."""
    return _TIME.fullmatch(value) is not None


def check_number(value: str) -> Iterator[Issue]:
    """Yield warnings if a string is not a valid number."""
    rest = NUMBER.sub("", value, count=1) if NUMBER.match(value) else value
    if rest == value:
        yield "scan_ll", "warning", f"Could not parse integer from '{value}' (using 0 instead): No digits found"
    if rest:
        yield "scan_ll", "warning", f"Characters left over after parsing '{value}': '{rest}'"


def check_meta_attributes(cib: Cib, fencing: bool) -> Iterator[Issue]:
    """Check all resources in order; `fencing` is whether fencing is enabled."""
    templates = {template.id: get_pairs(template) for template in cib.resources.all("template")}
    return _MetaValidator(templates, get_defaults(cib), len(cib.nodes.all("node")), fencing).check_children(
        cib.resources, {}, ""
    )


def get_pairs(element: Element) -> dict[str, str]:
    """Return the meta-attributes of an element that depend on no rule."""
    pairs: dict[str, str] = {}
    for nvset in element.all("meta_attributes"):
        if nvset.first("rule") is None:
            for pair in nvset.all("nvpair"):
                pairs.setdefault(pair.get("name") or "", pair.get("value") or "")
    return pairs


def get_defaults(cib: Cib) -> dict[str, str]:
    """Return the resource defaults that depend on no rule."""
    return get_pairs(cib.section("rsc_defaults"))


class _MetaValidator:
    def __init__(
        self, templates: Mapping[str, Mapping[str, str]], defaults: Mapping[str, str], nodes: int, fencing: bool
    ) -> None:
        self.fencing = fencing
        self.templates = templates
        self.defaults = defaults
        self.nodes = nodes
        self.reported: set[str] = set()

    def check_children(self, parent: Element, inherited: Mapping[str, str], instance: str) -> Iterator[Issue]:
        """Check the resources in an element; `instance` is an instance suffix such as ``:0``."""
        for child in parent.children:
            if child.tag in _CHECKED_TAGS:
                yield from self._check_resource(child, inherited, instance)
            elif child.tag == "bundle":
                yield from self.check_children(child, {}, "")

    def _check_group(self, meta: Mapping[str, str]) -> Iterator[Issue]:
        """Warn once about each deprecated meta-attribute that a group turns off."""
        for name in ("ordered", "collocated"):
            if parse_boolean(meta.get(name)) is False and name not in self.reported:
                self.reported.add(name)
                text = f"Support for the '{name}' group meta-attribute is deprecated and will be removed"
                yield "set_group_flag", "warning", f"{text} in a future release (use a resource set instead)"

    def _check_resource(self, resource: Element, inherited: Mapping[str, str], instance: str) -> Iterator[Issue]:
        template = self.templates.get(resource.get("template") or "", {})
        meta = {**self.defaults, **inherited, **template, **get_pairs(resource)}
        meta = {name: value for name, value in meta.items() if value != "#default"}
        yield from _check_values(resource.id + instance, meta, self.fencing)
        if resource.tag == "group":
            yield from self._check_group(meta)
        passed = {**inherited, **template, **get_pairs(resource)}
        if resource.tag not in ("clone", "master"):
            yield from self.check_children(resource, passed, instance)
            return
        for name in _COUNTS:
            if name in meta and not SCORE.fullmatch(meta[name]):
                yield from check_number(meta[name])
        count = meta.get("clone-max", "")
        instances = int(count) if count.isdecimal() else self.nodes
        if instances > MAX_CLONE_INSTANCES:
            raise CibError(f"clone {resource.id}: clone-max is {instances}, more than {MAX_CLONE_INSTANCES}")
        first = list(self.check_children(resource, passed, ":0"))
        yield from first
        if first:  # If the first instance has no issues, neither do the others.
            for number in range(1, instances):
                yield from self.check_children(resource, passed, f":{number}")


def _check_values(id_: str, meta: Mapping[str, str], fencing: bool) -> Iterator[Issue]:
    yield from _check_score(meta, "priority")
    multiple = meta.get("multiple-active")
    if multiple is not None and multiple not in ("stop_only", "block", "stop_start", "stop_unexpected"):
        text = f'{multiple} is not a valid value for multiple-active, using default of "stop_start"'
        yield "pe__unpack_resource", "warning", text
    yield from _check_score(meta, "resource-stickiness")
    yield from _check_score(meta, "migration-threshold")
    requires = meta.get("requires")
    if requires is not None and requires not in ("nothing", "quorum", "fencing", "unfencing"):
        text = f"Resetting 'requires' for {id_} to 'quorum' because '{requires}' is not valid"
        yield "unpack_requires", "error", text
    elif requires == "fencing" and not fencing:
        yield "unpack_requires", "warning", f"{id_} requires fencing but fencing is disabled"
    timeout = meta.get("failure-timeout")
    if timeout is not None and not is_duration(timeout):
        yield "crm_parse_interval_spec", "warning", f"Using 0 instead of '{timeout}'"
    role = meta.get("target-role")
    if role is not None and role.lower() not in (*ROLES, "default"):
        yield "text2role", "error", f"Unknown role: {role}"
        yield "get_target_role", "error", f"Ignoring 'target-role' for {id_} because '{role}' is not valid"


def _check_score(meta: Mapping[str, str], name: str) -> Iterator[Issue]:
    value = meta.get(name)
    if value is not None and not SCORE.fullmatch(value):
        yield from check_number(value)

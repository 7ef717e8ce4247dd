"""The crm_verify checks that do not depend on the status section.

The output matches ``crm_verify -VV`` in Pacemaker 2.1.5, with a different format in dialect 1.1. Exit status 78 means
that the configuration is invalid.
"""

import re
from collections.abc import Callable, Iterator

from hasim.core.cib import Cib, Dialect, Element
from hasim.core.cib.schema.integrity import find_schema_violations
from hasim.core.scheduler.diagnostics import NO_FENCE_DEVICE
from hasim.simulator.tools.pacemaker.schema_errors import format_schema_errors
from hasim.simulator.tools.pacemaker.verify_meta_attributes import (
    NUMBER,
    ROLES,
    SCORE,
    check_meta_attributes,
    check_number,
    is_duration,
)
from hasim.simulator.tools.pacemaker.verify_resources import check_resources

_TRUE = ("true", "on", "yes", "y", "1")
_FALSE = ("false", "off", "no", "n", "0")


def _make_choice_check(*values: str) -> Callable[[str], bool]:
    return lambda value: value in values


def _is_boolean(value: str) -> bool:
    return value.lower() in (*_TRUE, *_FALSE)


def _is_number(value: str) -> bool:
    return NUMBER.fullmatch(value) is not None


def _is_score(value: str) -> bool:
    return SCORE.fullmatch(value) is not None


_OPTIONS: dict[str, Callable[[str], bool]] = {
    "no-quorum-policy": _make_choice_check("stop", "freeze", "ignore", "demote", "suicide"),
    "symmetric-cluster": _is_boolean,
    "maintenance-mode": _is_boolean,
    "start-failure-is-fatal": _is_boolean,
    "enable-startup-probes": _is_boolean,
    "shutdown-lock": _is_boolean,
    "shutdown-lock-limit": is_duration,
    "stonith-enabled": _is_boolean,
    "stonith-action": _make_choice_check("reboot", "off", "poweroff"),
    "stonith-timeout": is_duration,
    "have-watchdog": _is_boolean,
    "concurrent-fencing": _is_boolean,
    "startup-fencing": _is_boolean,
    "priority-fencing-delay": is_duration,
    "cluster-delay": is_duration,
    "batch-limit": _is_number,
    "migration-limit": _is_number,
    "stop-all-resources": _is_boolean,
    "stop-orphan-resources": _is_boolean,
    "stop-orphan-actions": _is_boolean,
    "remove-after-stop": _is_boolean,
    "pe-error-series-max": _is_number,
    "pe-warn-series-max": _is_number,
    "pe-input-series-max": _is_number,
    "node-health-strategy": _make_choice_check("none", "migrate-on-red", "only-green", "progressive", "custom"),
    "node-health-base": _is_score,
    "node-health-green": _is_score,
    "node-health-yellow": _is_score,
    "node-health-red": _is_score,
    "placement-strategy": _make_choice_check("default", "utilization", "minimal", "balanced"),
}
"""The scheduler options and their validators, in the order in which they are checked."""
_DOUBTING_FUNCTIONS = ("pe__unpack_resource", "unpack_requires", "set_group_flag", "pe__force_anon")
"""The functions whose warnings make the check fail."""


def verify_configuration(cib: Cib, dialect: Dialect, *, is_first_edition: bool = False) -> tuple[list[str], int]:
    """Return crm_verify's messages for a configuration and its exit status (0 or 78)."""
    grammar = format_schema_errors(cib)
    errors = [*grammar, *find_schema_violations(cib, shape=not grammar)]
    if errors:
        issues = [("", "", line) for line in errors]
        issues.append(("main", "error", "CIB did not pass schema validation"))
    else:
        issues = list(_collect_issues(cib, dialect, is_first_edition))
    if dialect.uses_legacy_messages:  # Pacemaker 1.1 has not yet deprecated any meta-attribute of groups
        issues = [issue for issue in issues if issue[0] != "set_group_flag"]
    lines = [format_issue(*issue, dialect) for issue in issues]
    doubtful = any(function in _DOUBTING_FUNCTIONS for function, _, _ in issues)
    if errors or any(level == "error" for _, level, _ in issues):
        last = "Errors found during check: config not valid"
    elif doubtful:
        last = "Warnings found during check: config may not be valid"
    else:
        return lines, 0
    return [*lines, last if dialect.uses_legacy_messages else f"crm_verify: {last}"], 78


def format_issue(function: str, level: str, text: str, dialect: Dialect) -> str:
    """Format an issue as a log line of `function`, or return only the text if no function is given."""
    if not function:
        return text
    if dialect.uses_legacy_messages:
        return f"{level:>8}: {function}:\t{text}"
    return f"({function}) \t{level}: {text}"


def _collect_issues(cib: Cib, dialect: Dialect, is_first_edition: bool) -> Iterator[tuple[str, str, str]]:
    """Check a schema-valid configuration and yield its issues as (function, level, text)."""
    options = _get_properties(cib)
    yield from _check_properties(options)
    fencing = _get_boolean(options, "stonith-enabled", True)
    if dialect.accepts_fencing_enabled:
        fencing = _get_boolean(options, "fencing-enabled", fencing)
    policy = options.get("no-quorum-policy", "stop")
    if policy == "suicide" and not fencing:
        yield "unpack_config", "error", "Resetting no-quorum-policy to 'stop' because fencing is disabled"
    if not fencing or not _get_boolean(options, "startup-fencing", True):
        yield "unpack_config", "warning", "Blind faith: not fencing unseen nodes"
    quorate = (cib.root.get("have-quorum") or "0").lower() in _TRUE
    if not quorate and policy != "ignore":
        yield "cluster_status", "warning", "Fencing and resource management disabled due to lack of quorum"
    yield from check_meta_attributes(cib, fencing)
    if not is_first_edition:
        yield from check_resources(cib, dialect)
    if fencing and not _can_fence(cib, options):
        for text in NO_FENCE_DEVICE:
            yield "unpack_resources", "error", text
    yield from _check_constraints(cib, fencing)


def _get_properties(cib: Cib) -> dict[str, str]:
    """Return the cluster properties. If a property is in several sets, the first takes precedence."""
    options: dict[str, str] = {}
    for nvset in cib.crm_config.all("cluster_property_set"):
        for pair in nvset.all("nvpair"):
            options.setdefault(pair.get("name") or "", pair.get("value") or "")
    return options


def _check_properties(options: dict[str, str]) -> Iterator[tuple[str, str, str]]:
    for name, is_valid in _OPTIONS.items():
        value = options.get(name)
        if value is None or is_valid(value):
            continue
        if is_valid is is_duration:
            yield "crm_parse_interval_spec", "warning", f"Using 0 instead of '{value}'"
        if is_valid is _is_number:
            yield from check_number(value)
        text = f"Using default value for cluster option '{name}' because '{value}' is invalid"
        yield "cluster_option_value", "error", text


def _get_boolean(options: dict[str, str], name: str, default: bool) -> bool:
    value = options.get(name, "").lower()
    return value in _TRUE if value in (*_TRUE, *_FALSE) else default


def _can_fence(cib: Cib, options: dict[str, str]) -> bool:
    templates = {template.id: template for template in cib.resources.all("template")}

    def is_device(primitive: Element) -> bool:
        template = templates.get(primitive.get("template") or "")
        return (template or primitive).get("class") == "stonith"

    watchdog = _get_boolean(options, "have-watchdog", False)
    return watchdog or any(element.tag == "primitive" and is_device(element) for element in cib.resources.walk())


_RESOURCES = ("primitive", "group", "clone", "master", "bundle", "template")
_CONSTRAINED = {
    "rsc_location": ("unpack_location_tags", ("rsc",)),
    "rsc_colocation": ("unpack_colocation_tags", ("rsc", "with-rsc")),
    "rsc_order": ("unpack_order_tags", ("first", "then")),
    "rsc_ticket": ("unpack_rsc_ticket_tags", ("rsc",)),
}


_SET_READERS = {"rsc_location": "unpack_location_set", "rsc_order": "unpack_order_set"}


def _check_set_members(constraint: Element, resources: set[str]) -> tuple[Element, str] | None:
    for resource_set in constraint.all("resource_set"):
        for member in resource_set.all("resource_ref"):
            if member.id not in resources:
                return resource_set, member.id
    return None


_INSTANTIATED_TAGS = ("clone", "master", "bundle")


def _collect_resource_ids(parent: Element) -> Iterator[str]:
    """Yield the ids of the resources that a constraint can name.

    Resources inside a clone or a bundle are not included, as they exist only as instances; see `_collect_history_ids`.
    """
    for child in parent.children:
        if child.tag in _RESOURCES:
            yield child.id
        if child.tag not in _INSTANTIATED_TAGS:
            yield from _collect_resource_ids(child)


def _collect_history_ids(cib: Cib) -> Iterator[str]:
    """Yield the IDs of primitives that have operations in the status section, including cloned primitives."""
    if not cib.status.children:
        return
    configured = {element.id for element in cib.resources.walk() if element.tag == "primitive"}
    for history in (element for element in cib.status.walk() if element.tag == "lrm_resource"):
        name = history.id.partition(":")[0]
        if name in configured and history.all("lrm_rsc_op"):
            yield name


def _check_colocation_sets(constraint: Element, resources: set[str]) -> Iterator[tuple[str, str, str]]:
    """Report unknown resources in a colocation's sets, for each sequential set and each pair of sets."""
    before: str | None = None
    for resource_set in constraint.all("resource_set"):
        unknown = next((member.id for member in resource_set.all("resource_ref") if member.id not in resources), "")
        if unknown and (resource_set.get("sequential") or "true").lower() in _TRUE:
            yield "unpack_colocation_set", "error", f"{resource_set.id}: No resource found for {unknown}"
        if before is not None and (before or unknown):
            yield "colocate_rsc_sets", "error", f"{constraint.id}: No resource found for {before or unknown}"
        before = unknown


def _check_location(location: Element) -> Iterator[tuple[str, str, str]]:
    pattern = location.get("rsc-pattern")
    if pattern is not None:
        try:
            re.compile(pattern.removeprefix("!"))
        except re.error:
            text = f"Ignoring constraint '{location.id}' because rsc-pattern has invalid value '{pattern}'"
            yield "unpack_simple_location", "error", text
    for rule in location.all("rule"):
        role = rule.get("role")
        if role and role.lower() not in ROLES:
            yield "text2role", "error", f"Unknown role: {role}"
            yield "generate_location_rule", "error", f"Bad role specified for {rule.id}: {role}"


def _check_constraints(cib: Cib, fencing: bool) -> Iterator[tuple[str, str, str]]:
    resources = set(_collect_resource_ids(cib.resources)) | set(_collect_history_ids(cib))
    tags = {tag.id: [member.id for member in tag.all("obj_ref")] for tag in cib.section("tags").all("tag")}
    resources |= tags.keys()
    for constraint in cib.constraints.children:
        if constraint.tag == "rsc_location":
            yield from _check_location(constraint)
        function, names = _CONSTRAINED.get(constraint.tag, ("", ()))
        resource_ids = (constraint.get(name) for name in names)
        unknown = next(
            (resource_id for resource_id in resource_ids if resource_id is not None and resource_id not in resources),
            None,
        )
        lost = next(
            (resource_id for resource_id in tags.get(constraint.get("rsc") or "", ()) if resource_id not in resources),
            None,
        )
        if lost is not None and constraint.tag == "rsc_location":
            yield "unpack_location_set", "error", f"{constraint.get('rsc')}: No resource found for {lost}"
        in_sets = _check_set_members(constraint, resources)
        if in_sets is not None:
            resource_set, unknown = in_sets
            yield "find_constraint_tag", "warning", f"No template or tag named '{unknown}'"
            reason = f"because '{unknown}' is not a valid resource or tag"
            text = f"Ignoring resource sets for constraint '{constraint.id}' {reason}"
            yield "pcmk__expand_tags_in_sets", "error", text
            function = _SET_READERS.get(constraint.tag, "")
            if function:
                yield function, "error", f"{resource_set.id}: No resource found for {unknown}"
            if constraint.tag == "rsc_colocation":
                yield from _check_colocation_sets(constraint, resources)
        elif unknown is not None:
            yield "find_constraint_tag", "warning", f"No template or tag named '{unknown}'"
            text = f"Ignoring constraint '{constraint.id}' because '{unknown}' is not a valid resource or tag"
            yield function, "error", text
        elif not fencing and constraint.get("loss-policy") == "fence":
            name = constraint.get("ticket")
            text = f"Resetting 'loss-policy' for ticket '{name}' to 'stop' because fencing is not configured"
            yield "rsc_ticket_new", "error", text

"""The crm, pcs, and low-level command templates for Session actions and suggested remedies.

In a template, ``{target}`` is the node or resource and other placeholders are further arguments. A part in brackets is
omitted if one of its arguments is empty.
"""

import re
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any, Final

from hasim.cib import Dialect
from hasim.linux.shell.quoting import quote_command
from hasim.tools.equivalents.pcs_releases import adapt_pcs_command

CRM, PCS, LOW = "crm", "pcs", "low"
PLACEHOLDER = re.compile(r"\{(\w+)\}")
_OPTIONAL = re.compile(r"\[([^\]]*)\]")


@dataclass(frozen=True, slots=True)
class Verb:
    """An administrative action with one command template per tool family (empty if the family has no command).

    `legacy_forms` overrides templates for dialect 1.1. The pcs template has the syntax of pcs 0.11.
    """

    key: str
    crm: str = ""
    low: str = ""
    pcs: str = ""
    legacy_forms: Mapping[str, str] = field(default_factory=dict)

    def get_templates(self, dialect: str = "") -> dict[str, str]:
        """Return the non-empty templates, keyed by tool family."""
        templates = {CRM: self.crm, PCS: self.pcs, LOW: self.low, **(self.legacy_forms if dialect == "1.1" else {})}
        if dialect:
            templates[PCS] = adapt_pcs_command(templates[PCS], Dialect(dialect))
        return {tools: template for tools, template in templates.items() if template}

    def format(self, tools: str, arguments: Mapping[str, str], dialect: str = "") -> str:
        """Return the command line for a family of tools, falling back to the low-level tools."""
        templates = self.get_templates(dialect)
        return _fill(templates.get(tools) or templates[LOW], arguments)


def select_optional_parts(template: str, given: Collection[str]) -> str:
    """Keep the bracketed parts whose arguments are all given, and remove the others."""
    return _OPTIONAL.sub(lambda part: part[1] if set(PLACEHOLDER.findall(part[1])) <= set(given) else "", template)


def _fill(template: str, arguments: Mapping[str, str]) -> str:
    """Substitute the arguments, quoting each as one shell word."""
    quoted = {name: quote_command(value) for name, value in arguments.items()}
    return select_optional_parts(template, [name for name in arguments if arguments[name]]).format_map(quoted)


def _set_property(name: str, value: str) -> tuple[str, str, str]:
    pair = f"{name}={value}"
    low = f"crm_attribute --name {name} --update {value}"
    return f"crm configure property {pair}", low, f"pcs property set {pair}"


_SET_META = "crm_resource --resource {{target}} --meta --set-parameter {0} --parameter-value {1}"

_NODE = (
    Verb(
        "standby",
        "crm node standby {target}",
        "crm_standby --node {target} --update on",
        pcs="pcs node standby {target}",
    ),
    Verb(
        "online",
        "crm node online {target}",
        "crm_standby --node {target} --update off",
        pcs="pcs node unstandby {target}",
    ),
    Verb(
        "cluster-start",
        "crm cluster start",
        "systemctl start pacemaker",
        pcs="pcs cluster start",
    ),
    Verb(
        "ready",
        "crm node ready {target}",
        "crm_attribute --type nodes --node {target} --name maintenance --update off",
        pcs="pcs node unmaintenance {target}",
    ),
    Verb(
        "clearstate",
        "crm -F node clearstate {target}",
        "stonith_admin --confirm {target}",
        pcs="pcs stonith confirm {target} --force",
    ),
    Verb(
        "attribute",
        "crm node attribute {target} set {name} {value}",
        "crm_attribute --type nodes --node {target} --name {name} --update {value}",
        pcs="pcs node attribute {target} {name}={value}",
    ),
)

_RESOURCE = (
    Verb(
        "restart",
        "crm resource restart {target}",
        "crm_resource --restart --resource {target}",
        pcs="pcs resource restart {target}",
    ),
    Verb(
        "cleanup",
        "crm resource cleanup {target}[ {node}]",
        "crm_resource --cleanup --resource {target}[ --node {node}]",
        pcs="pcs resource cleanup {target}[ node={node}]",
    ),
    Verb(
        "move",
        "crm resource move {target} {node}[ {lifetime}]",
        "crm_resource --move --resource {target} --node {node}[ --lifetime {lifetime}]",
        pcs="pcs resource move-with-constraint {target} {node}[ lifetime={lifetime}]",
    ),
    Verb(
        "ban",
        "crm resource ban {target} {node}[ {lifetime}]",
        "crm_resource --ban --resource {target} --node {node}[ --lifetime {lifetime}]",
        pcs="pcs resource ban {target} {node}[ lifetime={lifetime}]",
    ),
    Verb(
        "clear",
        "crm resource clear {target}",
        "crm_resource --clear --resource {target}",
        legacy_forms={CRM: "crm resource unmove {target}"},
        pcs="pcs resource clear {target}",
    ),
    Verb(
        "force",
        "crm resource move {target} {node}[ {lifetime}] force",
        "crm_resource --move --resource {target} --node {node}[ --lifetime {lifetime}] --force",
    ),
    Verb(
        "refresh",
        "crm resource refresh {target}[ {node}]",
        "crm_resource --refresh --resource {target}[ --node {node}]",
        pcs="pcs resource refresh {target}[ node={node}]",
    ),
    Verb(
        "failcount-delete",
        "crm resource failcount {target} delete {node}",
        "crm_failcount --delete --resource {target} --node {node}",
        pcs="pcs resource cleanup {target} node={node}",
        legacy_forms={PCS: "pcs resource failcount reset {target} {node}"},
    ),
)

_MOVE = "crm_resource --move --resource {target} --node {node}"

_PROMOTABLE = (
    Verb(
        "move",
        low=f"{_MOVE} --promoted",
        pcs="pcs resource move-with-constraint {target} {node} --promoted",
        legacy_forms={LOW: f"{_MOVE} --master"},
    ),
    Verb("force", low=f"{_MOVE} --promoted --force", legacy_forms={LOW: f"{_MOVE} --master --force"}),
)

_CLUSTER = (
    Verb(
        "cleanup",
        "crm resource cleanup",
        "crm_resource --cleanup",
        legacy_forms={CRM: ""},
        pcs="pcs resource cleanup",
    ),
    Verb("refresh", "crm resource refresh", "crm_resource --refresh", pcs="pcs resource refresh"),
    Verb("property", *_set_property("{name}", "{value}")),
)


def _derive(verbs: Sequence[Verb], key: str, **templates: Any) -> Verb:
    return replace(next(verb for verb in verbs if verb.key == key), **templates)


_CREATE = "cibadmin --create --scope constraints --xml-text {xml}"
_ADD_DEVICE = "fence_ipmilan{} ip=ADDRESS username=USER password=PASSWORD {{pair}}"
_CRM_ADD_DEVICE = "crm configure primitive {target} stonith:" + _ADD_DEVICE.format(" params")

# Commands that only remedies suggest, including variants of the verbs above. {pair} is a name=value argument that is
# quoted as a whole.
_REMEDY = (
    _derive(_RESOURCE, "clear", crm="crm resource unmove {target}"),
    _derive(_RESOURCE, "move", pcs="pcs constraint location {target} prefers {node}"),
    _derive(_RESOURCE, "force", pcs=_MOVE),
    _derive(_CLUSTER, "property", low="crm_attribute --type crm_config --name {name} --update {value}"),
    _derive(
        _NODE,
        "online",
        low="crm_standby --node {target} --delete; crm_standby --node {target} --lifetime reboot --delete",
    ),
    _derive(_NODE, "ready", low="crm_attribute --node {target} --name maintenance --delete"),
    _derive(_NODE, "clearstate", crm="", pcs="pcs stonith confirm {target}"),
    _derive(
        _NODE,
        "attribute",
        low="crm_attribute --node {target} --name {name} --update {value}",
        pcs="pcs node attribute {target} {pair}",
    ),
    Verb(
        "utilization",
        "crm node utilization {target} set {name} {value}",
        "crm_attribute --node {target} --name {name} --update {value} --utilization",
        "pcs node utilization {target} {pair}",
    ),
    Verb(
        "meta",
        "crm resource meta {target} set {name} {value}",
        _SET_META.format("{name}", "{value}"),
        "pcs resource meta {target} {name}={value}",
    ),
    Verb(
        "device-parameter",
        "crm resource param {target} set {name} {value}",
        "crm_resource --resource {target} --set-parameter {name} --parameter-value {value}",
        "pcs stonith update {target} {pair}",
    ),
    Verb("add-device", _CRM_ADD_DEVICE, _CRM_ADD_DEVICE, "pcs stonith create {target} " + _ADD_DEVICE.format("")),
    Verb(
        "timeout",
        low="cibadmin --modify --xml-text {xml}",
        pcs="pcs resource update {target} op {operation} interval={interval} timeout={value}",
    ),
    Verb("grant-ticket", low="cibadmin --modify --allow-create --scope status --xml-text {xml}"),
    Verb(
        "location",
        "crm configure location {id} {target} {score}: {node}",
        _CREATE,
        "pcs constraint location {target} prefers {pair}",
    ),
    Verb(
        "colocation",
        "crm configure colocation {id} inf: {target} {other}",
        _CREATE,
        "pcs constraint colocation add {target} with {other}",
    ),
    Verb(
        "order",
        "crm configure order {id} Mandatory: {other} {target}",
        _CREATE,
        "pcs constraint order {other} then {target}",
    ),
    Verb(
        "delete-constraint",
        "crm configure delete {id}",
        "cibadmin --delete --scope constraints --xml-text {xml}",
        "pcs constraint delete {id}",
    ),
)

VERBS: Final = {"node": _NODE, "resource": _RESOURCE, "promotable": _PROMOTABLE, "cluster": _CLUSTER, "remedy": _REMEDY}
"""The verbs by scope. The "promotable" verbs act on a clone's promoted role, and only remedies use "remedy"."""


def get_verb(name: str) -> Verb:
    """Return a verb by its qualified name, such as ``"node.standby"``."""
    scope, _, key = name.partition(".")
    return next(verb for verb in VERBS[scope] if verb.key == key)

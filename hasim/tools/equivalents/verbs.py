"""The verbs on nodes, resources and the whole cluster (standby, move, ...), and the commands that carry them out.

Each verb is one entry of a table, with a form for crm, for the low-level tools, and for pcs. In a form, ``{target}`` is
the node or resource, other words in braces are further arguments, and a part in brackets is left out if its argument is
empty.
"""

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Final

from hasim.linux.shell_quoting import quote_command

CRM, PCS, LOW = "crm", "pcs", "low"
PLACEHOLDER = re.compile(r"\{(\w+)\}")


@dataclass(frozen=True, slots=True)
class Verb:
    """A verb and its commands. `common` verbs are offered first.

    `at` is the argument that holds the node on which the command is run, "" for any node of the cluster. `old` holds
    the forms that differ in generation 1.1, "" for one that does not exist there. `asks` are the arguments to choose
    besides the target, if these are not simply the other words of the form.
    """

    key: str
    crm: str = ""
    low: str = ""
    pcs: str = ""
    is_common: bool = False
    runs_on: str = ""
    legacy_forms: Mapping[str, str] = field(default_factory=dict)
    prompts: tuple[str, ...] = ()

    @property
    def arguments(self) -> tuple[str, ...]:
        """The arguments to choose besides the target, in order."""
        words = PLACEHOLDER.findall(self.low or self.crm)
        return self.prompts or tuple(dict.fromkeys(word for word in words if word != "target"))

    @property
    def required_arguments(self) -> frozenset[str]:
        """The arguments that must not be empty."""
        bare = re.sub(r"\[[^\]]*\]", "", self.low or self.crm)
        return frozenset(PLACEHOLDER.findall(bare))

    def format_all(self, words: Mapping[str, str], dialect: str) -> dict[str, str]:
        """The command lines by family of tools; empty if a required argument is missing."""
        if not all(words.get(name) for name in self.required_arguments):
            return {}
        forms = {CRM: self.crm, PCS: self.pcs, LOW: self.low, **(self.legacy_forms if dialect == "1.1" else {})}
        return {tool: fill_template(form, words) for tool, form in forms.items() if form}


def fill_template(form: str, words: Mapping[str, str]) -> str:
    """Put the arguments into a form, each quoted as one word of the shell; ``{line}`` is a whole command line."""

    def word(match: re.Match[str]) -> str:
        text = words.get(match[1], "")
        return text if match[1] == "line" else quote_command(text)

    def part(match: re.Match[str]) -> str:
        inside = match[1]
        return fill_template(inside, words) if all(words.get(name) for name in PLACEHOLDER.findall(inside)) else ""

    return PLACEHOLDER.sub(word, re.sub(r"\[([^\]]*)\]", part, form))


def _property(name: str, value: str) -> tuple[str, str, str]:
    set_ = f"{name}={value}"
    low = f"crm_attribute --name {name} --update {value}"
    return f"crm configure property {set_}", low, f"pcs property set {set_}"


_SET_META = "crm_resource --resource {{target}} --meta --set-parameter {0} --parameter-value {1}"

NODE_VERBS: Final = (
    Verb(
        "standby",
        "crm node standby {target}",
        "crm_standby --node {target} --update on",
        is_common=True,
        pcs="pcs node standby {target}",
    ),
    Verb(
        "online",
        "crm node online {target}",
        "crm_standby --node {target} --update off",
        is_common=True,
        pcs="pcs node unstandby {target}",
    ),
    Verb(
        "cluster-stop",
        "crm cluster stop",
        "systemctl stop pacemaker corosync",
        is_common=True,
        runs_on="target",
        pcs="pcs cluster stop",
    ),
    Verb(
        "cluster-start",
        "crm cluster start",
        "systemctl start pacemaker",
        is_common=True,
        runs_on="target",
        pcs="pcs cluster start",
    ),
    Verb(
        "standby-reboot",
        "crm node standby {target} reboot",
        "crm_standby --node {target} --lifetime reboot --update on",
    ),
    Verb(
        "maintenance",
        "crm node maintenance {target}",
        "crm_attribute --type nodes --node {target} --name maintenance --update true",
        pcs="pcs node maintenance {target}",
    ),
    Verb(
        "ready",
        "crm node ready {target}",
        "crm_attribute --type nodes --node {target} --name maintenance --update off",
        pcs="pcs node unmaintenance {target}",
    ),
    Verb("fence", "crm -F node fence {target}", "stonith_admin --reboot {target}", pcs="pcs stonith fence {target}"),
    Verb(
        "clearstate",
        "crm -F node clearstate {target}",
        "stonith_admin --confirm {target}",
        pcs="pcs stonith confirm {target} --force",
    ),
    Verb("delete", "crm node delete {target}", "crm_node --force --remove {target}"),
    Verb(
        "attribute",
        "crm node attribute {target} set {name} {value}",
        "crm_attribute --type nodes --node {target} --name {name} --update {value}",
        pcs="pcs node attribute {target} {name}={value}",
    ),
    Verb("reboot", "", "systemctl reboot", runs_on="target"),
    Verb("shutdown", "", "systemctl poweroff", runs_on="target"),
    Verb("firewall-on", "", "systemctl start firewalld", runs_on="target"),
    Verb("firewall-off", "", "systemctl stop firewalld", runs_on="target"),
    Verb("signal", "", "{line}", runs_on="target", prompts=("process", "signal")),
)
"""The verbs on nodes."""

RESOURCE_VERBS: Final = (
    Verb(
        "start",
        "crm resource start {target}",
        _SET_META.format("target-role", "Started"),
        is_common=True,
        pcs="pcs resource enable {target}",
    ),
    Verb(
        "stop",
        "crm resource stop {target}",
        _SET_META.format("target-role", "Stopped"),
        is_common=True,
        pcs="pcs resource disable {target}",
    ),
    Verb(
        "restart",
        "crm resource restart {target}",
        "crm_resource --restart --resource {target}",
        is_common=True,
        pcs="pcs resource restart {target}",
    ),
    Verb(
        "cleanup",
        "crm resource cleanup {target}[ {node}]",
        "crm_resource --cleanup --resource {target}[ --node {node}]",
        is_common=True,
        pcs="pcs resource cleanup {target}[ node={node}]",
    ),
    Verb(
        "move",
        "crm resource move {target} {node}[ {lifetime}]",
        "crm_resource --move --resource {target} --node {node}[ --lifetime {lifetime}]",
        is_common=True,
        pcs="pcs resource move-with-constraint {target} {node}[ lifetime={lifetime}]",
        legacy_forms={PCS: "pcs resource move {target} {node}[ lifetime={lifetime}]"},
    ),
    Verb(
        "ban",
        "crm resource ban {target} {node}[ {lifetime}]",
        "crm_resource --ban --resource {target} --node {node}[ --lifetime {lifetime}]",
        is_common=True,
        pcs="pcs resource ban {target} {node}[ lifetime={lifetime}]",
    ),
    Verb(
        "clear",
        "crm resource clear {target}",
        "crm_resource --clear --resource {target}",
        is_common=True,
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
        "unmanage",
        "crm resource unmanage {target}",
        _SET_META.format("is-managed", "false"),
        pcs="pcs resource unmanage {target}",
    ),
    Verb(
        "manage",
        "crm resource manage {target}",
        _SET_META.format("is-managed", "true"),
        pcs="pcs resource manage {target}",
    ),
    Verb(
        "maintenance-on",
        "crm resource maintenance {target} on",
        _SET_META.format("maintenance", "true"),
        pcs="pcs resource meta {target} maintenance=true",
    ),
    Verb(
        "maintenance-off",
        "crm resource maintenance {target} off",
        _SET_META.format("maintenance", "false"),
        pcs="pcs resource meta {target} maintenance=false",
    ),
    Verb(
        "promote",
        "crm resource promote {target}",
        _SET_META.format("target-role", "Promoted"),
        legacy_forms={
            LOW: _SET_META.format("target-role", "Master"),
            PCS: "pcs resource meta {target} target-role=Master",
        },
        pcs="pcs resource meta {target} target-role=Promoted",
    ),
    Verb(
        "demote",
        "crm resource demote {target}",
        _SET_META.format("target-role", "Unpromoted"),
        legacy_forms={
            LOW: _SET_META.format("target-role", "Slave"),
            PCS: "pcs resource meta {target} target-role=Slave",
        },
        pcs="pcs resource meta {target} target-role=Unpromoted",
    ),
    Verb(
        "failcount-set",
        "",
        "crm_attribute --type status --node {node} --name fail-count-{target}#{operation} --update {value}",
        prompts=("node", "value"),
    ),
    Verb(
        "failcount-delete",
        "crm resource failcount {target} delete {node}",
        "crm_failcount --delete --resource {target} --node {node}",
        pcs="pcs resource cleanup {target} node={node}",
        legacy_forms={PCS: "pcs resource failcount reset {target} {node}"},
    ),
    Verb("break", "", "{line}", runs_on="node", prompts=("node",)),
)
"""The verbs on resources."""

_MOVE = "crm_resource --move --resource {target} --node {node}"

PROMOTABLE_VERBS: Final = (
    Verb(
        "move",
        low=f"{_MOVE} --promoted",
        pcs="pcs resource move-with-constraint {target} {node} --promoted",
        legacy_forms={LOW: f"{_MOVE} --master", PCS: ""},
    ),
    Verb("force", low=f"{_MOVE} --promoted --force", legacy_forms={LOW: f"{_MOVE} --master --force"}),
)
"""The verbs that move the promoted role of a clone."""

CLUSTER_VERBS: Final = (
    Verb("maintenance-on", *_property("maintenance-mode", "true"), is_common=True),
    Verb("maintenance-off", *_property("maintenance-mode", "false"), is_common=True),
    Verb(
        "cleanup",
        "crm resource cleanup",
        "crm_resource --cleanup",
        is_common=True,
        legacy_forms={CRM: ""},
        pcs="pcs resource cleanup",
    ),
    Verb("refresh", "crm resource refresh", "crm_resource --refresh", pcs="pcs resource refresh"),
    Verb("stop-all", *_property("stop-all-resources", "true")),
    Verb("start-all", *_property("stop-all-resources", "false")),
    Verb("property", *_property("{name}", "{value}")),
    Verb("wait", "", "crm_resource --wait"),
)
"""The verbs on the whole cluster."""


def format_verb(tools: str, table: Sequence[Verb], key: str, dialect: str, **words: str) -> str:
    """The command of a verb in one of the tables; `words` are its arguments.

    A family of tools that has no such verb uses the low-level tool.
    """
    lines = next(each for each in table if each.key == key).format_all(words, dialect)
    return lines.get(tools) or lines[LOW]

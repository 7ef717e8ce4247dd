"""Clues, and the causes in the findings of `Session.diagnose` that a card can show as one."""

from collections.abc import Collection, Iterator
from dataclasses import replace
from typing import Final, NamedTuple

from hasim.core.resource import Primitive, Resource
from hasim.core.scheduler.resource_attributes import get_parameters
from hasim.explain import categories
from hasim.explain.cause import Cause
from hasim.explain.explanation import Explanation, select_statements
from hasim.explain.statement import ACTUAL_STATE, AGENT_ERROR, HIDDEN_CAUSE, MISTAKE, Statement
from hasim.i18n import join_sentences, split_sentences, translate
from hasim.replay.log.admin_node import read_resources
from hasim.replay.sandbox import Sandbox
from hasim.session import Session
from hasim.simulator.stack.status.cluster_status import find_running
from hasim.simulator.stack.status.viewpoint import find_viewpoint
from hasim.simulator.stack.world import World

_PAST_EVENT_KEYS: Final = ("hidden_cause.not-cleaned", "hidden_cause.loop")
"""The statements about past failures and fencings, which many tasks ask for."""
_LOGIN_PARAMETERS: Final = ("username", "login", "password", "passwd")
SHOW_STATUS: Final = "crm_mon -1rf"
_STATUS_CAUSES: Final = (
    categories.CANNOT_START | categories.STANDBY | categories.UNMANAGED | {"failures", "target-role"}
)
"""The causes that `SHOW_STATUS` prints. For others, it shows only that a resource is stopped."""


class Clue(NamedTuple):
    """A cause, and the command that shows it. `key` identifies the cause in different states of a cluster."""

    key: object
    text: str
    command: str = ""
    node: str = ""
    is_proven: bool = False
    """Whether correcting the cause has solved the task on a copy."""
    is_symptom: bool = False
    """Whether it is only Pacemaker's view of a node that is missing for another reason."""

    def describe(self, lang: str) -> str:
        """Return the cause, followed by where to see it."""
        if not self.command:
            return self.text
        key = "clue.evidence.node" if self.node else "clue.evidence"
        return join_sentences([self.text, translate(key, lang, command=self.command, node=self.node)], lang)


class FindingReader:
    """Turns findings into clues in the language `lang`, with commands for the cluster shell `tools`.

    `required_causes` are left out.
    """

    def __init__(self, lang: str, tools: str = "crm", required_causes: Collection[Cause] = ()) -> None:
        self._lang = lang
        self._show_config = get_config_command(tools)
        self._required_causes = required_causes

    def list_keys(self, session: Session) -> list[object]:
        """List the keys of all the clues in the diagnosis of a session."""
        findings = session.diagnose(lang=self._lang)
        return [clue.key for finding in findings for clue in self.list_clues(finding, session.world)]

    def list_clues(self, finding: Explanation, world: World) -> Iterator[Clue]:
        """Yield the causes in a finding, the deepest first, without its symptoms and its history."""
        # A clue's key lists its causes, so those that the task requires are left out in every state that is compared.
        causes = tuple(cause for cause in finding.causes if cause not in self._required_causes)
        finding = replace(finding, causes=causes)
        if finding.situation == "refused":
            statements = tuple(select_statements(finding, ACTUAL_STATE))
            yield Clue(finding.subject, replace(finding, statements=statements).cause)
            return
        faults = select_statements(finding, HIDDEN_CAUSE, AGENT_ERROR, MISTAKE)
        # A failure that only needs a cleanup is a cause too, although its statement has none of these roles.
        faults += [item for item in finding.statements if item.key == "actual_state.only-cleanup"]
        for fault in faults:
            if fault.key not in _PAST_EVENT_KEYS and not fault.key.startswith("situation."):
                yield self._describe_fault(fault, finding, world)
        if finding.causes and finding.subject in world.nodes:
            is_symptom = finding.causes[0].key in categories.AWAITS_FENCING and world.machines[finding.subject].on
            yield self._describe_node(finding, world)._replace(is_symptom=is_symptom)
        elif finding.causes:
            yield from self._describe_resource(finding, world)

    def _describe_fault(self, fault: Statement, finding: Explanation, world: World) -> Clue:
        """Return the clue for one statement of a finding, with a command that shows the fault if there is one.

        The text also serves as the key that identifies the clue, so it is passed twice.
        """
        text = fault.describe(self._lang)
        node = str(fault.fields.get("node", ""))
        if fault.key == "hidden_cause.firewall":
            return Clue(text, text, _choose_firewall_command(world, node), node)
        if fault.key.startswith("agent-notice."):  # Its later sentences tell how to create another session.
            return Clue(text, split_sentences(text)[0], self._show_config)
        if fault.key == "hidden_cause.login":
            return self._describe_login(text, world, str(fault.fields["device"]))
        if fault.key.startswith("hidden_cause.status."):  # Agents print neither the URL nor the response.
            return Clue(text, text)
        if fault.role is AGENT_ERROR and not is_fence_device(world, finding.primitive):
            command = f"crm_resource --force-start -r {finding.primitive}"
            return Clue(text, text, command, node) if _fails_harmlessly(world, node, command) else Clue(text, text)
        if fault.role in (HIDDEN_CAUSE, AGENT_ERROR):  # Neither the status nor the configuration shows it.
            return Clue(text, text)
        # "stranded" means that an address and its server run on different nodes, which the status shows.
        shows_in_config = fault.role is MISTAKE and fault.key != "check.error.stranded"
        return Clue(text, text, self._show_config if shows_in_config else SHOW_STATUS)

    def _describe_resource(self, finding: Explanation, world: World) -> Iterator[Clue]:
        """Yield why a resource does not run or, if it does, why it has failed to start on another node."""
        # These statements say that the resource runs on other nodes than the cluster believes.
        stray_copies = tuple(item for item in finding.statements if item.key.startswith("actual_state.elsewhere"))
        is_requested = finding.cause_keys <= categories.REQUESTED  # Such as target-role or standby.
        is_intended = is_requested and not finding.symptom and not stray_copies
        if finding.situation == "blocked" and "stop-unfenced" in finding.cause_keys:
            # Stopping, deleting, or cleaning up the resource would only repeat the failed stop.
            text = translate("clue.blocked", self._lang, resource=finding.primitive)
            yield Clue(text, text)
        elif finding.is_problem and not is_intended:
            cause_keys = [(cause.key, cause.fields.get("resource")) for cause in finding.causes]
            # `cause` renders the finding as text, so first remove the parts that the clue leaves out.
            text = replace(finding, statements=stray_copies, reaction=None).cause
            if stray_copies:  # The status does not show a copy that the cluster did not start.
                command = ""
            elif finding.cause_keys & categories.CONSTRAINT_BAN:
                command = self._show_config
            elif finding.cause_keys and finding.cause_keys <= _STATUS_CAUSES:
                command = SHOW_STATUS
            else:
                command = ""
            viewpoint = find_viewpoint(world)  # Another partition may have another configuration.
            yield Clue((stray_copies, cause_keys), text, command, viewpoint.label if viewpoint else "")
        for cause in finding.causes:
            if cause.key in categories.CANNOT_START:
                text = translate("summary.reason", self._lang, clause=cause.describe(self._lang))
                yield Clue((cause.key, cause.fields.get("resource")), text, SHOW_STATUS)

    def _describe_node(self, finding: Explanation, world: World) -> Clue:
        """Describe the first reason why a node is missing. The others are mostly its consequences."""
        cause = finding.causes[0]
        node = next(iter(cause.nodes), finding.subject)
        if node == finding.subject:  # Render the finding as text, reduced to this one cause.
            text = replace(finding, causes=(cause,), statements=(), reaction=None).cause
        else:  # Each side of a split misses the other, so the subject need not be the outsider.
            text = translate("summary.reason", self._lang, clause=cause.describe(self._lang))
        if cause.key == "join.firewall":
            return Clue(cause.key, text, _choose_firewall_command(world, node), node)
        # The journal has the error only if Corosync has tried to start.
        command = "journalctl -u corosync"
        error = cause.fields.get("error")
        if error and world.machines[node].on and error in Sandbox(world).run(node, command).stdout:
            return Clue(cause.key, text, command, node)
        return Clue(cause.key, text)

    def _describe_login(self, text: str, world: World, device: str) -> Clue:
        """Add the commands that print the login of a fence device. The configuration listing masks the password."""
        resource = read_resources(world).get(device)  # Another partition may have configured it.
        parameters = get_parameters(resource) if isinstance(resource, Primitive) else {}
        names = [name for name in parameters if name in _LOGIN_PARAMETERS]
        return Clue(text, text, "; ".join(f"crm_resource -r {device} -g {name}" for name in names))


def get_config_command(tools: str) -> str:
    """Return the command with which a cluster shell shows the configuration."""
    return "pcs config" if tools == "pcs" else "crm configure show"


def _fails_harmlessly(world: World, node: str, line: str) -> bool:
    """Return whether a command fails on a copy, and so shows an error, without starting or stopping a resource."""
    if node not in world.machines or not world.machines[node].on:
        return False
    sandbox = Sandbox(world)
    result = sandbox.run(node, line)
    return bool(result.exit) and find_running(sandbox.world) == find_running(world)


def _choose_firewall_command(world: World, node: str) -> str:
    return "firewall-cmd --list-all" if world.machines[node].is_active("firewalld.service") else "iptables -S"


def index_resources(world: World) -> dict[str, Resource]:
    """Return the configured resources by id, without those that remain only in the status."""
    return {name: resource for name, resource in read_resources(world).items() if not resource.top.removed}


def is_fence_device(world: World, name: str) -> bool:
    """Return whether a resource is a fence device."""
    resource = index_resources(world).get(name)
    return isinstance(resource, Primitive) and resource.is_fence_device

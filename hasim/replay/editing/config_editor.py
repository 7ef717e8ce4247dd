"""Clicks and method calls, recorded as the commands that an administrator would type."""

from collections.abc import Mapping
from contextlib import suppress
from typing import Any

from hasim.core import configuration
from hasim.core.cib import Cib, Element
from hasim.core.cib.secrets import mask_output
from hasim.core.errors import SessionError, VerbError
from hasim.core.settings import (
    SettingSpec,
    convert_settings,
    get_settings,
    read_property,
    write_setting,
    write_settings,
)
from hasim.i18n import translate
from hasim.replay.editing.config_summary import summarize_constraints
from hasim.replay.editing.settings import add_fence_device, has_fence_device, list_agent_installations
from hasim.replay.log.admin_node import require_admin_node
from hasim.replay.log.board_actions import (
    build_admin_command,
    build_command,
    choose_installed_tools,
    get_movable,
    is_placed,
    list_kill_targets,
)
from hasim.replay.log.inputs import (
    CALL_KEY,
    CLUSTER_KEY,
    DEFAULTS_KEY,
    INSTANT_KEY,
    JOINED_KEY,
    PAUSE_KEY,
    PREINSTALLED_KEY,
)
from hasim.replay.log.steps import Step
from hasim.replay.replay import Replay
from hasim.simulator.linux.shell.command_secrets import mask_command
from hasim.simulator.stack.faults.kill_commands import build_kill_command, can_kill, measure_time_to_mid_interval
from hasim.simulator.stack.status.viewpoint import find_viewpoint
from hasim.simulator.tools.equivalents import CommandLanguage, generate_commands
from hasim.simulator.tools.equivalents.verbs import CRM, LOW
from hasim.simulator.tools.pacemaker.verify_resources import check_resources

_TARGET_ROLE = SettingSpec("target_role", "meta", "target-role")


class MissingAgentError(VerbError):
    """A fence agent could not be installed on `node`."""

    def __init__(self, node: str, output: str, lang: str) -> None:
        super().__init__(translate("session.no_fence_agent", lang, node=node, output=output), output)
        self.node = node


def pause_before_kill(session: Replay, resource: str, node: str | None) -> None:
    """In a `Cluster`, wait until a resource is halfway between two monitors.

    Settling ends just after a monitor, and a round wait just before one. The downtime would otherwise be the longest or
    the shortest possible one, instead of the average.
    """
    if session.replay.header.get(CLUSTER_KEY):
        with suppress(SessionError):  # The kill reports that there is no target.
            ConfigEditor(session, metadata={}).pause({"verb": "pause", "target": resource, "node": node})


class ConfigEditor:
    """An editor that adds inputs with the given metadata to a session. Its methods raise SessionError.

    With `places_device_last`, a fence device that it adds leaves the other resources where they would be without it.
    """

    def __init__(self, session: Replay, metadata: Mapping[str, Any], *, places_device_last: bool = False) -> None:
        self._session = session
        self._places_device_last = places_device_last
        self.metadata = dict(metadata)
        self._call: Mapping[str, Any] = {}
        self._has_begun = False

    def begin(self, call: Mapping[str, Any]) -> None:
        """Mark the following commands as the inputs of one call."""
        self._call = call
        self._has_begun = False

    def perform(self, call: Mapping[str, Any]) -> None:
        """Record the commands for a call whose verb is repeatable; see `VerbSpec.is_repeatable`.

        An example of a call is ``{"verb": "move", "target": "web", "node": "node2"}``.
        """
        session = self._session
        verb, target = call["verb"], call["target"]
        self.begin(call)
        if verb == "kill":
            for victim in list_kill_targets(session.world, target, call.get("node"), session.lang):
                if can_kill(session.world, victim):  # Killing an earlier target may have stopped this one.
                    self.run(*build_kill_command(session.world, victim))
        elif verb == "create":
            values = convert_settings(call["settings"], session.nodes, session.lang)
            self._create_resource(target, values, call.get("start_time", 0))
        elif verb == "configure":
            self.configure(target, convert_settings(call["settings"], session.nodes, session.lang))
        else:
            self._administer(call)

    def _administer(self, call: Mapping[str, Any]) -> None:
        """Run the single command of a verb such as "move" or "standby"."""
        world = self._session.world
        lang = self._session.lang
        command = build_command(world, call, lang)
        try:
            self.run(*command)
        except VerbError:
            # A move to the resource's current node gets a clearer message than the tool's own.
            resource = call["target"]
            node = call.get("node", "")
            if call["verb"] == "move" and is_placed(get_movable(world, resource, lang), node):
                raise VerbError(translate("session.already_there", lang, resource=resource, node=node)) from None
            raise

    def pause(self, call: Mapping[str, Any]) -> None:
        """Wait until the target of a call is halfway between two monitors."""
        session = self._session
        victims = list_kill_targets(session.world, call["target"], call.get("node"), session.lang)
        seconds = measure_time_to_mid_interval(session.world, victims[0])
        session.apply({"wait": seconds, PAUSE_KEY: True, CALL_KEY: call, **self.metadata})

    def run(self, node: str, command: str) -> None:
        """Run a command. If it fails, raise VerbError and record nothing."""
        session = self._session
        result = self._record({"at": node, "run": command}).result
        if result.exit:
            session.replay.seek(len(session.history) - 1)
            output = mask_output((result.stderr or result.stdout).strip(), command)
            fields = {"command": mask_command(command), "node": node, "status": result.exit, "output": output}
            raise VerbError(translate("session.command_failed", session.lang, **fields), output)

    def _record(self, data: Mapping[str, Any]) -> Step:
        """Apply an input with the editor's metadata, and mark it as a part of the current call, if there is one."""
        if not self._call:
            return self._session.apply({**data, **self.metadata})
        if not self._has_begun:
            # The first input of a call stores the call itself.
            self._has_begun = True
            return self._session.apply({**data, CALL_KEY: self._call, **self.metadata})
        # A later input only says that it continues the call, and is undone together with it.
        return self._session.apply({**data, CALL_KEY: True, **self.metadata, JOINED_KEY: True})

    @property
    def cib(self) -> Cib:
        """The CIB of the partition in which the administrator works."""
        cib = self._session.cib()
        if cib is None:
            raise VerbError(translate("session.cluster_down", self._session.lang))
        return cib

    def commit(self, cib: Cib) -> None:
        """Run the commands that produce the configuration of `cib`.

        They use crmsh, pcs, or the low-level tools such as cibadmin.
        """
        session = self._session
        node = require_admin_node(session.world, session.lang)
        wanted_tools = self._call.get("tools") or session.replay.tools or CRM
        tools = choose_installed_tools(session.world, node, wanted_tools)
        lacks_device = read_property(cib, "fencing") and not has_fence_device(cib)
        if tools == CRM and (lacks_device or check_resources(cib, session.world.dialect)):
            tools = LOW  # crmsh refuses to commit such a configuration, even if the change is unrelated.
        language = CommandLanguage.LOW_LEVEL if tools == LOW else CommandLanguage(tools)
        for command in generate_commands(self.cib, cib, language, session.world.dialect):
            self.run(node, command.line)

    def settle(self) -> None:
        """Let the cluster react."""
        self._record({"settle": True, "quick": True})

    def configure(self, resource: str | None, values: Mapping[str, Any]) -> None:
        """Apply validated settings to a resource, or else to all resources."""
        if resource is not None:
            # This raises if the resource does not exist.
            configuration.get_resource_element(self.cib, resource, self._session.lang)
        else:
            self._store_defaults(values)
        # Without a device, Pacemaker would refuse to start resources, so it must exist first.
        if values.get("fencing"):
            self._prepare_fencing()
        cib = write_settings(self.cib, values, resource)
        # With "suicide", nodes without quorum fence themselves, which requires fencing.
        is_contradictory = read_property(cib, "no_quorum_policy") == "suicide" and not read_property(cib, "fencing")
        if is_contradictory and ("no_quorum_policy" in values or "fencing" in values):
            raise VerbError(translate("setting.suicide", self._session.lang))
        self.commit(cib)

    def _prepare_fencing(self) -> None:
        """Add a fence device if there is none, after installing the agents that the nodes lack."""
        cib = self.cib
        if not has_fence_device(cib):
            cib = add_fence_device(cib, self._session.world, is_placed_last=self._places_device_last)
        self.install_fence_agents(cib)
        self.commit(cib)

    def install_fence_agents(self, cib: Cib) -> None:
        """Install the agents of the fence devices in `cib` on the running nodes.

        A node that is no member yet may not have its repositories either, so it is allowed to fail.
        """
        session = self._session
        for node, command in list_agent_installations(session.world, cib):
            timing = {PREINSTALLED_KEY: True} if self.metadata.get(INSTANT_KEY) else {}
            result = self._record({"at": node, "run": command, **timing}).result
            if node in dict(list_agent_installations(session.world, cib)):  # An installer can succeed at nothing.
                session.replay.seek(len(session.history) - 1)
                if find_viewpoint(session.world, node):
                    raise MissingAgentError(node, f"{command}\n{result.stdout}{result.stderr}", session.lang)

    def _store_defaults(self, values: Mapping[str, Any]) -> None:
        """Store the settings that have no default in the CIB in the metadata, where `add_resource` finds them."""
        defaults = {}
        for setting in get_settings().values():
            if setting.name in values and not setting.has_cib_default:
                defaults[setting.name] = values[setting.name]
        if defaults:
            self.metadata[DEFAULTS_KEY] = defaults

    def _create_resource(self, id: str, values: dict[str, Any], start_time: float) -> None:
        """Add a resource, which does not start before its constraints exist."""
        interval = values.pop("monitor_interval", configuration.MONITOR_SECONDS)
        cib = configuration.add_primitive(self.cib, id, self._session.lang, interval, start_time)
        cib = write_settings(cib, values, id)
        if cib.constraints != self.cib.constraints:
            # Create it stopped, together with its constraints, and start it afterward.
            self.commit(write_setting(cib, _TARGET_ROLE, "Stopped", id))
            self._run_template("build.start", target=id)
        else:
            self.commit(cib)

    def _run_template(self, key: str, **arguments: str) -> None:
        session = self._session
        self.run(*build_admin_command(session.world, key, session.replay.tools or CRM, session.lang, **arguments))

    def join_group(self, resource: str, other: str) -> None:
        """Make a primitive the last member of the group that is or contains `other`, or else of a new one with it."""
        cib, lang = self.cib, self._session.lang
        configuration.get_ungrouped(cib, resource, lang)
        for group in cib.resources.all("group"):
            if any(element.id == other for element in group.walk()):
                self.begin({"verb": "group", "target": group.id})
                self._run_template("build.group-add", id=group.id, target=resource)
                return
        configuration.get_ungrouped(cib, other, lang)
        id = configuration.choose_id(cib, f"{other}-group")
        self.begin({"verb": "group", "target": id})
        self._run_template("build.group", id=id, other=other, target=resource)

    def add_clone(self, id: str, resource: str, values: Mapping[str, Any], *, promotable: bool) -> None:
        """Clone a resource, and apply validated settings to the clone."""
        session = self._session
        configuration.check_clone(self.cib, id, resource, session.lang)
        replaced = self._replace_dummies(resource) if promotable else []
        self._run_template("build.promotable" if promotable else "build.clone", id=id, target=resource)
        cib = self.cib
        role = "Master" if session.world.dialect.has_master_role_names else "Promoted"
        for name in replaced:
            primitive = configuration.get_resource_element(cib, name, session.lang)
            cib = configuration.add_promoted_monitor(cib, primitive, role)
        self.commit(write_settings(cib, values, id))

    def _replace_dummies(self, resource: str) -> list[str]:
        """Give the Dummy primitives of a resource the agent Stateful, which has roles, and return their IDs."""
        cib, lang = self.cib, self._session.lang
        element = configuration.get_resource_element(cib, resource, lang)
        primitives = [each for each in element.walk() if each.tag == "primitive"]
        if any(each.get("type") == "Delay" for each in primitives):
            raise VerbError(translate("session.not_promotable", lang, resource=resource))
        dummies = [each for each in primitives if each.get("type") == "Dummy"]
        for dummy in dummies:
            cib = cib.edit(dummy, dummy.with_attributes({"provider": "pacemaker", "type": "Stateful"}))
        self.commit(cib)
        return [dummy.id for dummy in dummies]

    def remove_resource(self, id: str) -> None:
        """Delete a resource and its constraints. The members of a top-level group are kept."""
        lang = self._session.lang
        element = configuration.get_resource_element(self.cib, id, lang)
        if element in self.cib.resources.all("group"):
            self._dissolve_group(element)
            return

        # A group or clone cannot be empty, so delete it with its only member. Inner ones are checked first.
        for parent in reversed(list(self.cib.resources.walk())):
            is_only_member = list(parent.all("primitive", "group")) == [element]
            if is_only_member and parent.tag != "resources":
                element = parent

        # Remove the constraints first, or stopping the resource would also stop those that depend on it.
        self._remove_references({part.id for part in element.walk()})
        self.commit(write_setting(self.cib, _TARGET_ROLE, "Stopped", element.id))
        self.settle()  # crmsh does not delete a running resource.
        stopped = configuration.get_resource_element(self.cib, element.id, lang)
        self.commit(self.cib.edit(stopped, None))

    def _dissolve_group(self, group: Element) -> None:
        """Replace a top-level group with its members."""
        self._remove_references({group.id})
        section = self.cib.resources
        others = [top for top in section.children if top.id != group.id]
        self.commit(self.cib.with_section(section.with_children([*others, *group.all("primitive")])))

    def _remove_references(self, resources: set[str]) -> None:
        """Delete the constraints that mean nothing without these resources."""
        ids = []
        for constraint in summarize_constraints(self.cib):
            is_affected = not resources.isdisjoint(constraint.resources)
            remaining = set(constraint.resources) - resources
            # A resource set that still links other resources only loses a member, which the tools take care of.
            if is_affected and len(remaining) < 2:
                ids.append(constraint.id)
        self.commit(configuration.remove_constraints(self.cib, ids))

"""Changes to the configuration, recorded as the crm or pcs commands that an administrator would type."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from hasim.cib import Cib
from hasim.core import configuration
from hasim.core.errors import VerbError
from hasim.i18n import translate
from hasim.replay.admin_node import require_admin_node
from hasim.replay.board_actions import choose_installed_tools
from hasim.replay.config_summary import summarize_constraints
from hasim.replay.replay import Replay
from hasim.replay.settings import (
    Setting,
    add_fence_device,
    get_settings,
    has_fence_device,
    read_property,
    write_setting,
)
from hasim.tools.equivalents import CommandLanguage, generate_commands
from hasim.tools.equivalents.verbs import CRM, LOW

_TARGET_ROLE = Setting("target_role", "meta", "target-role")


def run_checked(session: Replay, node: str, command: str, **metadata: Any) -> None:
    """Run a command, and raise VerbError if it fails."""
    result = session.apply({"at": node, "run": command, **metadata}).result
    if result.exit:
        output = (result.stderr or result.stdout).strip()
        fields = {"command": command, "node": node, "status": result.exit, "output": output}
        raise VerbError(translate("session.command_failed", session.lang, **fields))


class ConfigEditor:
    """An editor that adds inputs with the given metadata to a session. Its methods raise VerbError."""

    def __init__(self, session: Replay, metadata: Mapping[str, Any]) -> None:
        self._session = session
        self.metadata = dict(metadata)

    @property
    def cib(self) -> Cib:
        """The CIB of the partition in which the administrator works."""
        cib = self._session.cib()
        if cib is None:
            raise VerbError(translate("session.cluster_down", self._session.lang))
        return cib

    def commit(self, cib: Cib) -> None:
        """Run the commands that produce the configuration of `cib`."""
        session = self._session
        node = require_admin_node(session.world, session.lang)
        tools = choose_installed_tools(session.world, node, session.tools or CRM)
        if tools == CRM and read_property(cib, "fencing") and not has_fence_device(cib):
            tools = LOW  # crmsh refuses to commit such a configuration, even if the change is unrelated.
        language = CommandLanguage.LOW_LEVEL if tools == LOW else CommandLanguage(tools)
        for command in generate_commands(self.cib, cib, language, session.world.dialect):
            run_checked(session, node, command.line, **self.metadata)

    def settle(self) -> None:
        """Let the cluster react."""
        self._session.apply({"settle": True, **self.metadata})

    def configure(self, resource: str | None, values: Mapping[str, Any]) -> None:
        """Apply validated settings to a resource, or else to all resources."""
        # Without a device, Pacemaker would refuse to start resources, so it must exist first.
        if values.get("fencing") and not has_fence_device(self.cib):
            self.commit(add_fence_device(self.cib, self._session.world))
        cib = self.cib
        for name, value in values.items():
            cib = write_setting(cib, get_settings()[name], value, resource)
        self.commit(cib)

    def create_resource(self, cib: Cib, id: str) -> None:
        """Commit a configuration that has a new resource, which does not start before its constraints exist."""
        if cib.constraints != self.cib.constraints:
            self.commit(write_setting(cib, _TARGET_ROLE, "Stopped", id))
            cib = write_setting(self.cib, _TARGET_ROLE, "Started", id)
        self.commit(cib)

    def remove_resource(self, id: str) -> None:
        """Delete a resource and its constraints. The members of a top-level group are kept."""
        lang = self._session.lang
        element = configuration.get_resource_element(self.cib, id, lang)
        if element in self.cib.resources.all("group"):
            self._remove_references({id})
            others = [top for top in self.cib.resources.children if top.id != id]
            self.commit(self.cib.with_section(self.cib.resources.with_children([*others, *element.all("primitive")])))
            return
        for parent in reversed(list(self.cib.resources.walk())):
            is_only_member = list(parent.all("primitive", "group")) == [element]
            if is_only_member and parent.tag != "resources":  # A group or clone cannot be empty.
                element = parent
        # Otherwise, stopping the resource would also stop those that depend on it.
        self._remove_references({part.id for part in element.walk()})
        self.commit(write_setting(self.cib, _TARGET_ROLE, "Stopped", element.id))
        self.settle()  # crmsh does not delete a running resource.
        self.commit(self.cib.edit(configuration.get_resource_element(self.cib, element.id, lang), None))

    def _remove_references(self, resources: set[str]) -> None:
        ids = []
        for constraint in summarize_constraints(self.cib):
            # A resource set that still links other resources only loses a member, which the tools take care of.
            if resources.intersection(constraint.resources) and len(set(constraint.resources) - resources) < 2:
                ids.append(constraint.id)
        self.commit(configuration.remove_constraints(self.cib, ids))

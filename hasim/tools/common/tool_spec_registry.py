"""Look up the `ToolSpec` of a program by name, for help, completion and `docs/reference/commands.md`."""

from __future__ import annotations

from functools import cache
from importlib import import_module
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from hasim.tools.common.tool_spec import ToolSpec


TOOL_MODULES = {
    "attrd_updater": "hasim.tools.pacemaker.attrd_updater",
    "cibadmin": "hasim.tools.pacemaker.cibadmin",
    "crm_attribute": "hasim.tools.pacemaker.crm_attribute",
    "crm_diff": "hasim.tools.pacemaker.crm_diff",
    "crm_error": "hasim.tools.pacemaker.crm_error",
    "crm_failcount": "hasim.tools.pacemaker.crm_failcount",
    "crm_master": "hasim.tools.pacemaker.crm_master",
    "crm_mon": "hasim.tools.pacemaker.crm_mon.options",
    "crm_node": "hasim.tools.pacemaker.crm_node",
    "crm_resource": "hasim.tools.pacemaker.crm_resource.program",
    "crm_rule": "hasim.tools.pacemaker.crm_rule",
    "crm_shadow": "hasim.tools.pacemaker.crm_shadow",
    "crm_simulate": "hasim.tools.pacemaker.crm_simulate.options",
    "crm_standby": "hasim.tools.pacemaker.crm_standby",
    "crm_ticket": "hasim.tools.pacemaker.crm_ticket",
    "crm_verify": "hasim.tools.pacemaker.crm_verify",
    "crmadmin": "hasim.tools.pacemaker.crmadmin",
    "stonith_admin": "hasim.tools.pacemaker.stonith_admin",
}
"""Maps each tool name to the module that defines its `TOOL`."""


@cache
def get_tool(name: str) -> ToolSpec | None:
    """Return the definition of a tool, or None for a program that has none."""
    if name not in TOOL_MODULES:
        return None
    spec: ToolSpec = import_module(TOOL_MODULES[name]).TOOL
    return spec


def list_tools() -> list[ToolSpec]:
    """Return all tool definitions, sorted by name."""
    specs = (get_tool(name) for name in sorted(TOOL_MODULES))
    return [spec for spec in specs if spec is not None]

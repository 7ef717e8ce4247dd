"""Look up the `ToolSpec` of a program by name, for help, completion and `docs/reference/commands.md`."""

from __future__ import annotations

from functools import cache
from importlib import import_module
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from hasim.tools.tool_spec import ToolSpec


TOOL_MODULES = {
    "attrd_updater": "hasim.tools.low_level.attrd_updater",
    "cibadmin": "hasim.tools.low_level.cibadmin",
    "crm_attribute": "hasim.tools.low_level.crm_attribute",
    "crm_diff": "hasim.tools.low_level.crm_diff",
    "crm_error": "hasim.tools.low_level.crm_error",
    "crm_failcount": "hasim.tools.low_level.crm_failcount",
    "crm_master": "hasim.tools.low_level.crm_master",
    "crm_mon": "hasim.tools.crm_mon.options",
    "crm_node": "hasim.tools.low_level.crm_node",
    "crm_resource": "hasim.tools.crm_resource.program",
    "crm_rule": "hasim.tools.low_level.crm_rule",
    "crm_shadow": "hasim.tools.low_level.crm_shadow",
    "crm_simulate": "hasim.tools.crm_simulate.options",
    "crm_standby": "hasim.tools.low_level.crm_standby",
    "crm_ticket": "hasim.tools.low_level.crm_ticket",
    "crm_verify": "hasim.tools.low_level.crm_verify",
    "crmadmin": "hasim.tools.low_level.crmadmin",
    "stonith_admin": "hasim.tools.low_level.stonith_admin",
}
"""Name of a tool -> the module whose `TOOL` is its definition."""


@cache
def get_tool(name: str) -> ToolSpec | None:
    """Return the definition of a tool; None for a program that has none."""
    if name not in TOOL_MODULES:
        return None
    spec: ToolSpec = import_module(TOOL_MODULES[name]).TOOL
    return spec


def list_tools() -> list[ToolSpec]:
    """Return all definitions, by name."""
    specs = (get_tool(name) for name in sorted(TOOL_MODULES))
    return [spec for spec in specs if spec is not None]

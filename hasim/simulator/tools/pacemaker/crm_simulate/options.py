"""The options of ``crm_simulate``."""

from dataclasses import dataclass, field

from hasim.core.simulate.injection import Injections
from hasim.simulator.tools.common.options import ParsedArgs
from hasim.simulator.tools.common.tool_spec import load_tool

_SOURCES = ("live-check", "xml-file", "xml-pipe")
TOOL = load_tool("crm_simulate")


@dataclass(slots=True)
class SimulateOptions:
    """The parsed options, keyed by long name. `flags` holds options without a value, and `values` holds the others."""

    flags: set[str] = field(default_factory=set)
    values: dict[str, list[str]] = field(default_factory=dict)
    source: str = ""
    """The last option that specifies the CIB source, such as ``xml-file``."""

    @classmethod
    def from_parsed(cls, parsed: ParsedArgs) -> SimulateOptions:
        """Return the options of a parsed command line."""
        options = cls()
        for name, value in parsed.given:
            if name in _SOURCES:
                options.source = name
            if value is None:
                options.flags.add(name)
            else:
                options.values.setdefault(name, []).append(value)
        return options

    def get_last(self, name: str) -> str | None:
        """Return the last value of an option, or None if it was not given."""
        given = self.values.get(name)
        return given[-1] if given else None

    def has(self, *names: str) -> bool:
        """Return whether any of these flags was given."""
        return any(name in self.flags for name in names)

    @property
    def injections(self) -> Injections:
        """The status changes to inject before scheduling, such as a node failure."""
        values = self.values
        return Injections(
            quorum=self.get_last("quorum") or "",
            watchdog=self.get_last("watchdog") or "",
            node_up=values.get("node-up", ()),
            node_down=values.get("node-down", ()),
            node_fail=values.get("node-fail", ()),
            ticket_grant=values.get("ticket-grant", ()),
            ticket_revoke=values.get("ticket-revoke", ()),
            ticket_standby=values.get("ticket-standby", ()),
            ticket_activate=values.get("ticket-activate", ()),
            operations=values.get("op-inject", ()),
        )

    @property
    def simulates(self) -> bool:
        """Whether the transition is executed."""
        return self.has("simulate", "in-place")

    @property
    def schedules(self) -> bool:
        """Whether the scheduler runs at all."""
        return (
            self.simulates
            or self.has("run", "show-scores", "show-utilization")
            or bool(self.get_last("save-graph") or self.get_last("save-dotfile"))
        )

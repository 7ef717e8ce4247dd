"""The options of ``crm_simulate``."""

from __future__ import annotations

from dataclasses import dataclass, field, replace

from hasim.core.simulate.injection import Injections
from hasim.tools.common.options import Option, OptionArity, ParsedArgs
from hasim.tools.common.tool_spec import PLAIN_FORMAT, QUIET, VERBOSE, VERSION, ToolSpec

_SOURCES = ("live-check", "xml-file", "xml-pipe")
_TOPICS = ("output", "operations", "synthetic", "artifact", "source")
TOOL = ToolSpec(
    "crm_simulate",
    "Simulate how the cluster would respond to events.",
    (
        Option("run", "R", "run", help="show what the cluster would do"),
        Option("simulate", "S", "simulate", help="simulate the transition and show the resulting status"),
        Option("in-place", "X", "in-place", help="also store the result in the input file"),
        Option("show-attrs", "A", "show-attrs", help="show node attributes"),
        Option("show-failcounts", "c", "show-failcounts", help="show fail counts and failed operations"),
        Option("show-scores", "s", "show-scores", help="show assignment scores"),
        Option("show-utilization", "U", "show-utilization", help="show utilization"),
        Option("live-check", "L", "live-check", help="use the live CIB, or the file named by CIB_file"),
        Option(
            "xml-pipe", "p", "xml-pipe", help="read standard input (the default without -L, -x, or -p)", ignored=True
        ),
        Option("all-actions", "a", "all-actions", help="include optional actions (with -D)"),
        Option("profile", "P", "profile", OptionArity.VALUE, help="run the scheduler on every XML file in a directory"),
        Option(
            "repeat",
            "N",
            "repeat",
            OptionArity.VALUE,
            help="number of repetitions (with -P)",
            ignored=True,
        ),
        Option("node-up", "u", "node-up", OptionArity.VALUE, help="simulate a node coming online"),
        Option("node-down", "d", "node-down", OptionArity.VALUE, help="simulate a node going offline"),
        Option("node-fail", "f", "node-fail", OptionArity.VALUE, help="simulate a node failure"),
        Option(
            "op-inject",
            "i",
            "op-inject",
            OptionArity.VALUE,
            help="inject an operation result: RESOURCE_TASK_INTERVAL@NODE=RC",
        ),
        Option(
            "op-fail", "F", "op-fail", OptionArity.VALUE, help="make an operation in the transition return this result"
        ),
        Option("set-datetime", "t", "set-datetime", OptionArity.VALUE, help="date and time to simulate"),
        Option("quorum", "q", "quorum", OptionArity.VALUE, help="whether the partition has quorum"),
        Option("watchdog", "w", "watchdog", OptionArity.VALUE, help="whether a watchdog is available"),
        Option("ticket-grant", "g", "ticket-grant", OptionArity.VALUE, help="simulate granting a ticket"),
        Option("ticket-revoke", "r", "ticket-revoke", OptionArity.VALUE, help="simulate revoking a ticket"),
        Option("ticket-standby", "b", "ticket-standby", OptionArity.VALUE, help="simulate putting a ticket in standby"),
        Option("ticket-activate", "e", "ticket-activate", OptionArity.VALUE, help="simulate activating a ticket"),
        Option(
            "save-input",
            "I",
            "save-input",
            OptionArity.VALUE,
            help="write the input, including injected events, to a file",
        ),
        Option("save-output", "O", "save-output", OptionArity.VALUE, help="write the result to a file"),
        Option("save-graph", "G", "save-graph", OptionArity.VALUE, help="write the transition to a file"),
        Option(
            "save-dotfile", "D", "save-dotfile", OptionArity.VALUE, help="write the transition to a file in DOT format"
        ),
        Option("xml-file", "x", "xml-file", OptionArity.VALUE, help="read the configuration from a file"),
        *(replace(QUIET, short="Q"), VERBOSE, VERSION),
        Option(
            "help", "h", "help", help="show this help", aliases=("help-all", *(f"help-{topic}" for topic in _TOPICS))
        ),
        *PLAIN_FORMAT,
    ),
    unknown_form=("Error creating output format {form}: Unknown output format", 105),
)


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

"""The options of crm_mon, and the sections that they select."""

from __future__ import annotations

from dataclasses import dataclass, field, replace

from hasim.cib import Dialect, Unsupported
from hasim.tools.common.options import Option, OptionArity, ParsedArgs, UsageError, make_unsupported_options, parse_args
from hasim.tools.common.tool_spec import HELP, PLAIN_FORMAT, QUIET, VERBOSE, VERSION, ToolSpec

Section = str

SUMMARY: tuple[Section, ...] = ("stack", "dc", "times", "counts")
SECTIONS: tuple[Section, ...] = (
    "attributes",
    "bans",
    "counts",
    "dc",
    "failcounts",
    "failures",
    "fencing-failed",
    "fencing-pending",
    "fencing-succeeded",
    "maint-mode",
    "nodes",
    "operations",
    "options",
    "resources",
    "stack",
    "tickets",
    "times",
)
"""All sections, by the names that --include accepts."""
_GROUPS = {
    "fencing": ("fencing-failed", "fencing-pending", "fencing-succeeded"),
    "summary": (*SUMMARY, "maint-mode"),
}
_DEFAULT: tuple[Section, ...] = (
    *_GROUPS["summary"],
    "nodes",
    "resources",
    "failures",
    "fencing-failed",
    "fencing-pending",
)
"""The sections that are shown by default."""

_OPTIONS = (
    Option("once", "1", "one-shot", help="show the status once and exit"),
    Option("attributes", "A", "show-node-attributes", help="show node attributes"),
    Option("failcounts", "f", "failcounts", help="show fail counts by node"),
    Option("inactive", "r", "inactive", help="also show inactive resources"),
    Option("by-node", "n", "group-by-node", help="group resources by node"),
    Option("operations", "o", "operations", help="show the operation history"),
    Option("timing", "t", "timing-details", help="show the operation history with timing details"),
    Option("no-headers", "D", "hide-headers", help="hide the summary"),
    Option("brief", "b", "brief", help="count resources by agent"),
    Option("detail", "R", "show-detail", help="show node IDs and every clone instance"),
    Option("simple", "s", "simple-status", help="print a one-line status for a monitoring system"),
    Option(
        "bans",
        "L",
        "neg-locations",
        OptionArity.MAYBE,
        help="show negative location constraints, optionally filtered by ID prefix",
    ),
    Option("tickets", "c", "tickets", help="show tickets"),
    Option("no-curses", "N", "disable-ncurses", help="use plain text (always the case in hasim)", ignored=True),
    Option(
        "interval",
        "i",
        "interval",
        OptionArity.VALUE,
        help="refresh interval (has no effect)",
        ignored=True,
    ),
    Option(
        "fence-history",
        "m",
        "fence-history",
        OptionArity.MAYBE,
        help="fencing history to show: 0 (none), 1 (failed and pending), or 3 (all)",
    ),
    Option("xml-file", "x", "xml-file", OptionArity.VALUE, help="read a CIB file (- for standard input)"),
    Option("include", "I", "include", OptionArity.VALUE, help="additional sections to show"),
    Option("exclude", "U", "exclude", OptionArity.VALUE, help="sections to hide"),
    Option("node", "", "node", OptionArity.VALUE, help="show only this node, or nodes with this tag"),
    Option("resource", "", "resource", OptionArity.VALUE, help="show only this resource, or resources with this tag"),
    Option("output-as", "", "output-as", OptionArity.VALUE, help="output format: console, text, or xml"),
    Option("output-to", "", "output-to", OptionArity.VALUE, help="output file (- for standard output)"),
    *make_unsupported_options("h=", "as-html=", "w", "web-cgi", "html-cgi", "html-stylesheet=", "html-title="),
    Option("xml", "X", "as-xml", help="same as --output-as=xml"),
    Option(
        "pending", "j", "pending", help="show pending operations (the default, except in dialect 1.1)", ignored=True
    ),
    *(replace(QUIET, short="Q"), VERBOSE, VERSION, HELP, PLAIN_FORMAT[-1]),
    *make_unsupported_options(
        "d", "daemonize", "p=", "pid-file=", "E=", "external-agent=", "e=", "external-recipient="
    ),
    *make_unsupported_options(
        "W",
        "watch-fencing",
    ),
)

TOOL = ToolSpec("crm_mon", "Show the status of the cluster's nodes and resources.", _OPTIONS)
_SECTION_OPTIONS = {
    "attributes": ("attributes",),
    "failcounts": ("failcounts",),
    "operations": ("operations",),
    "timing": ("operations",),
    "bans": ("bans",),
    "tickets": ("tickets",),
    "fence-history": _GROUPS["fencing"],
}


class SectionError(UsageError):
    """Raised when --include or --exclude names an unknown section."""


@dataclass(frozen=True, slots=True)
class MonitorOptions:
    """The parsed command line, the selected sections and the output format."""

    parsed: ParsedArgs
    sections: frozenset[Section] = field(default_factory=frozenset)
    ban_prefix: str = ""
    form: str = "text"
    """The output format, such as console, text, or xml."""

    @property
    def target(self) -> str:
        """The output file, or "-" for standard output."""
        return self.parsed.get("output-to", "-")

    def has_section(self, section: Section) -> bool:
        """Return whether a section is selected."""
        return section in self.sections


def parse_arguments(arguments: list[str], dialect: Dialect) -> MonitorOptions:
    """Parse the command line. Raises UsageError if it is invalid."""
    parsed = parse_args(TOOL.options, arguments, abbreviate=dialect.accepts_legacy_options)
    form = "xml" if "xml" in parsed else parsed.get("output-as", "text")
    if form == "html":
        raise Unsupported("crm_mon --output-as=html")
    default = set(SECTIONS) if form == "xml" else set(_DEFAULT)
    sections = set(default)
    prefix = ""
    for name, value in parsed.given:
        sections |= set(_SECTION_OPTIONS.get(name, ()))
        if name == "no-headers":
            sections -= set(_GROUPS["summary"])
        elif name == "fence-history" and value is not None:
            sections = _apply_fence_history(sections, value)
        elif name == "bans":
            prefix = value or ""
        elif name == "include":
            sections, prefix = _include(sections, value or "", prefix, default)
        elif name == "exclude":
            sections = _exclude(sections, value or "")
    return MonitorOptions(parsed, frozenset(sections), prefix, form)


def _apply_fence_history(sections: set[Section], level: str) -> set[Section]:
    level = level if level.lstrip("+").isdigit() else "0"
    shown = {"0": (), "1": ("fencing-failed", "fencing-pending")}.get(level, _GROUPS["fencing"])
    if level not in ("0", "1", "2", "3"):
        raise UsageError("Fence history must be 0-3")
    return (sections - set(_GROUPS["fencing"])) | set(shown)


def _include(sections: set[Section], text: str, prefix: str, default: set[Section]) -> tuple[set[Section], str]:
    for word in text.split(","):
        name, _, argument = word.partition(":")
        if word == "all":
            sections = set(SECTIONS) - {"options"}
        elif word == "default":
            sections |= default
        elif word == "none":
            sections = set()
        elif name == "bans":
            sections |= {"bans"}
            prefix = argument or prefix
        elif word in _GROUPS or word in SECTIONS:
            sections |= set(_GROUPS.get(word, (word,)))
        else:
            raise SectionError(f"--include options: {_split_names('default', bans='bans[:PREFIX]')}")
    return sections, prefix


def _exclude(sections: set[Section], text: str) -> set[Section]:
    for word in text.split(","):
        if word == "all":
            sections = set()
        elif word == "none":
            sections = set(SECTIONS)
        elif word in _GROUPS or word in SECTIONS:
            sections = sections - set(_GROUPS.get(word, (word,)))
        else:
            raise SectionError(f"--exclude options: {_split_names(bans='bans')}")
    return sections


def _split_names(*more: str, bans: str) -> str:
    names = {"all", "none", *more, *_GROUPS, *SECTIONS} - {"bans"} | {bans}
    return ", ".join(sorted(names))

"""The options of crm_mon, and the sections that they select."""

from dataclasses import dataclass, field

from hasim.core.cib import Dialect, Unsupported
from hasim.simulator.tools.common.options import ParsedArgs, UsageError, parse_args
from hasim.simulator.tools.common.tool_spec import load_tool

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


TOOL = load_tool("crm_mon")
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
    level = level if level.removeprefix("+").isdecimal() else "0"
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

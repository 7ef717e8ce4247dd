"""Preview the effect of committing an edited configuration, without changing the session.

The text is loaded into a file copy of the CIB, which the simulated tools then verify and simulate.
"""

import re
from dataclasses import dataclass, field

from hasim.core.cib import Cib, CibError, parse_xml
from hasim.core.scheduler import schedule
from hasim.core.scheduler.summary import ResourceRow
from hasim.explain.scheduling.reason_text import describe_reason
from hasim.replay.replay import Replay
from hasim.replay.sandbox import Sandbox
from hasim.simulator.linux.time_formats import get_timezone
from hasim.simulator.stack import World
from hasim.simulator.stack.status.cluster_status import read_status
from hasim.simulator.tools.runtime.shell_runner import CommandResult

CRM_PATH, XML_PATH, CIB_COPY_PATH = "/root/cluster.crm", "/root/configuration.xml", "/root/cluster.xml"
"""Paths on the node for the edited crm statements, the edited XML, and the trial copy of the CIB."""

UPDATE_COMMAND = f"crm configure load update {CRM_PATH}"
_COPY = f"cibadmin --query > {CIB_COPY_PATH} && CIB_file={CIB_COPY_PATH}"
_SHOW_COPY = f"CIB_file={CIB_COPY_PATH} crm configure show"
_REPLACE = "cibadmin --replace --scope configuration --xml-file"
PREPARE = {False: f"{_COPY} crm configure load replace {CRM_PATH}", True: f"{_COPY} {_REPLACE} {XML_PATH}"}
"""The command that creates the trial CIB, keyed by whether the input is XML rather than crm statements."""
STORE = {False: f"{PREPARE[False]} && {_REPLACE} {CIB_COPY_PATH}", True: f"{_REPLACE} {XML_PATH}"}
"""The command that commits the configuration, keyed by whether the input is XML rather than crm statements."""

NodeRoles = dict[str, str]


@dataclass(frozen=True, slots=True)
class ResourceImpact:
    """The predicted effect on a resource, including its old and new roles, its actions, and its failures by node."""

    resource: str
    before: NodeRoles
    after: NodeRoles
    actions: tuple[ResourceRow, ...] = ()
    failed: tuple[str, ...] = ()

    def list_reasons(self, lang: str) -> list[str]:
        """List the distinct reasons for the actions."""
        return list(dict.fromkeys(describe_reason(action.reason, lang) for action in self.actions if action.reason))


@dataclass(frozen=True, slots=True)
class DryRun:
    """The result of a dry run.

    `command` commits the configuration atomically, or is "" if the configuration was rejected. `output` is the output
    of the tools that load it, `verify_output` is the output of crm_verify, and `transition` is the output of
    crm_simulate. `before` and `after` hold the old and new configuration as crm statements.
    """

    node: str
    path: str
    text: str
    before: str
    output: str
    command: str = ""
    after: str = ""
    verify_output: str = ""
    transition: str = ""
    impacts: tuple[ResourceImpact, ...] = field(default_factory=tuple)

    @property
    def accepted(self) -> bool:
        """Whether the configuration can be committed."""
        return bool(self.command)


def read_configuration(session: Replay, node: str, *, xml: bool) -> str:
    """Return a node's configuration as crm statements or XML."""
    line = "cibadmin --query --scope configuration" if xml else "crm configure show"
    return Sandbox(session.world).run(node, line).stdout


def dry_run_config(session: Replay, node: str, text: str, *, xml: bool) -> DryRun:
    """Try a complete configuration on a copy of the session."""
    path = XML_PATH if xml else CRM_PATH
    before = read_configuration(session, node, xml=False)
    offline, live = _write_file(session, node, path, text), _write_file(session, node, path, text)
    prepared = offline.run(node, PREPARE[xml])
    if prepared.exit:
        return DryRun(node, path, text, before, _join_output(prepared))
    after = offline.run(node, _SHOW_COPY).stdout
    command = UPDATE_COMMAND if not xml and _is_update_sufficient(session, node, text, after) else STORE[xml]
    stored = live.run(node, command)
    if stored.exit:
        return DryRun(node, path, text, before, _join_output(stored))
    verified = _join_output(offline.run(node, f"crm_verify -VV --xml-file {CIB_COPY_PATH}"))
    summary = _extract_summary(offline.run(node, f"crm_simulate --simulate --xml-file {CIB_COPY_PATH}"))
    live.settle()
    impacts = _assess_impacts(session, node, offline.world, live.world)
    return DryRun(node, path, text, before, _join_output(stored), command, after, verified, summary, impacts)


def _write_file(session: Replay, node: str, path: str, text: str) -> Sandbox:
    """Create a sandbox in which `node` has a file at `path` that contains `text`."""
    sandbox = Sandbox(session.world)
    sandbox.apply({"at": node, "write": path, "text": text})
    return sandbox


def _join_output(result: CommandResult) -> str:
    """Join both output streams and strip color codes."""
    return re.sub(r"\x1b\[[0-9;]*m", "", result.stderr + result.stdout)


def _is_update_sufficient(session: Replay, node: str, text: str, expected: str) -> bool:
    """Return whether ``crm configure load update`` produces `expected`. An update cannot remove elements."""
    sandbox = _write_file(session, node, CRM_PATH, text)
    return not sandbox.run(node, f"{_COPY} {UPDATE_COMMAND}").exit and sandbox.run(node, _SHOW_COPY).stdout == expected


def _extract_summary(simulated: CommandResult) -> str:
    """Return the transition summary of crm_simulate, or its error output."""
    match = re.search(r"^Transition Summary:\n((?:  \* .*\n)*)", simulated.stdout, re.MULTILINE)
    return match[1] if match else simulated.stderr


def _assess_impacts(session: Replay, node: str, offline: World, live: World) -> tuple[ResourceImpact, ...]:
    before, after = session.view(node), read_status(live, node)
    if before is None or after is None:
        return ()
    rows = _schedule_copy(session, node, offline)
    return tuple(
        ResourceImpact(
            name,
            before.resources.get(name, {}),
            after.resources.get(name, {}),
            tuple(row for row in rows if row.resource.partition(":")[0] == name),
            _find_new_failures(before.failcounts.get(name, {}), after.failcounts.get(name, {})),
        )
        for name in dict.fromkeys([*before.resources, *after.resources])
    )


def _find_new_failures(before: dict[str, int], after: dict[str, int]) -> tuple[str, ...]:
    return tuple(node for node, count in after.items() if count > before.get(node, 0))


def _schedule_copy(session: Replay, node: str, offline: World) -> tuple[ResourceRow, ...]:
    """Return the scheduler's actions for the copy of the CIB."""
    try:
        cib = Cib.parse(offline.machines[node].files.read(CIB_COPY_PATH))
    except OSError, CibError:
        return ()
    return schedule(cib, int(session.world.now), zone=get_timezone(session.world.timezone)).summary.resources


_NUMBERED = re.compile(r"^ERROR: (\d+): ", re.MULTILINE)


def find_error_lines(dry_run: DryRun) -> list[tuple[int, str]]:
    """Return (line number, text) for each line that the tools reject.

    crm numbers statements rather than lines, and cibadmin reports no position.
    """
    starts = find_statement_starts(dry_run.text)
    lines = dry_run.text.split("\n")
    numbers = [
        starts[int(statement) - 1]
        for statement in _NUMBERED.findall(dry_run.output)
        if 0 < int(statement) <= len(starts)
    ]
    if dry_run.path == XML_PATH:
        numbers = [number for number in find_xml_error_lines(dry_run.text) if number <= len(lines)]
    return [(number, lines[number - 1]) for number in dict.fromkeys(numbers)]


def find_xml_error_lines(text: str) -> list[int]:
    """Return the one-based line number of the first XML syntax error, or an empty list."""
    try:
        parse_xml(text)
    except CibError as error:
        match = re.search(r"line (\d+)", str(error))
        return [int(match[1])] if match else []
    return []


def find_statement_starts(text: str) -> list[int]:
    """Return the one-based line number at which each crm statement starts."""
    starts: list[int] = []
    start = 0
    for number, physical in enumerate(text.split("\n"), 1):
        line = physical.strip()
        start = start or (number if line.rstrip("\\").strip() else 0)
        if not line.endswith("\\"):
            starts += [start] if start else []
            start = 0
    return [*starts, start] if start else starts

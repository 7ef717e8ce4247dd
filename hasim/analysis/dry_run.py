"""What committing a configuration would do, tried in a copy of the world: the session is not changed.

The text is loaded into a copy of the CIB in a file, as an administrator prepares a change. The tools report errors,
then verify and simulate the copy. `DryRun.line` is the command line that stores the configuration, all of it or nothing.
"""

import re
from dataclasses import dataclass, field

from hasim.cib import Cib, CibError, parse_xml
from hasim.explain.wording import describe_reason
from hasim.linux.time_formats import get_timezone
from hasim.pacemaker import World
from hasim.pacemaker.cluster_status import read_status
from hasim.pacemaker.scheduler import schedule
from hasim.pacemaker.scheduler.summary import ResourceRow
from hasim.session import CommandResult, Session
from hasim.session.sandbox import Sandbox

CRM_PATH, XML_PATH, CIB_COPY_PATH = "/root/cluster.crm", "/root/configuration.xml", "/root/cluster.xml"
"""Files on the node: the edited text as crm statements or as XML, and the copy of the CIB on which it is tried."""

UPDATE_COMMAND = f"crm configure load update {CRM_PATH}"
_COPY = f"cibadmin --query > {CIB_COPY_PATH} && CIB_file={CIB_COPY_PATH}"
_SHOW_COPY = f"CIB_file={CIB_COPY_PATH} crm configure show"
_REPLACE = "cibadmin --replace --scope configuration --xml-file"
PREPARE = {False: f"{_COPY} crm configure load replace {CRM_PATH}", True: f"{_COPY} {_REPLACE} {XML_PATH}"}
"""The command that makes the copy, from crm statements (False) or from XML (True)."""
STORE = {False: f"{PREPARE[False]} && {_REPLACE} {CIB_COPY_PATH}", True: f"{_REPLACE} {XML_PATH}"}
"""The command line that stores the configuration, from crm statements (False) or from XML (True)."""

NodeRoles = dict[str, str]


@dataclass(frozen=True, slots=True)
class ResourceImpact:
    """What would happen to a resource: where it runs at present and after settling, and the scheduler's actions on it.

    `now` and `then` are {node: role}. `failed` are the nodes where it would fail.
    """

    resource: str
    before: NodeRoles
    after: NodeRoles
    actions: tuple[ResourceRow, ...] = ()
    failed: tuple[str, ...] = ()

    def list_reasons(self, lang: str) -> list[str]:
        """The reasons for the actions, without repetitions."""
        return list(dict.fromkeys(describe_reason(each.reason, lang) for each in self.actions if each.reason))


@dataclass(frozen=True, slots=True)
class DryRun:
    """The result of a trial. `line` is the command line that stores the configuration; "" if it was refused.

    `said` is the output of the tools that load it, `before` and `after` are the configuration as crm statements,
    `verdict` is the output of crm_verify, `transition` the transition summary of crm_simulate.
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
        """Whether the configuration could be stored."""
        return bool(self.command)


def read_configuration(session: Session, node: str, *, xml: bool) -> str:
    """The configuration on the node, as crm statements or as XML."""
    line = "cibadmin --query --scope configuration" if xml else "crm configure show"
    return Sandbox(session.world).run(node, line).stdout


def dry_run_config(session: Session, node: str, text: str, *, xml: bool) -> DryRun:
    """Try a whole configuration, without changing the session."""
    path = XML_PATH if xml else CRM_PATH
    before = read_configuration(session, node, xml=False)
    offline, live = _write_file(session, node, path, text), _write_file(session, node, path, text)
    prepared = offline.run(node, PREPARE[xml])
    if prepared.exit:
        return DryRun(node, path, text, before, _join_output(prepared))
    after = offline.run(node, _SHOW_COPY).stdout
    line = UPDATE_COMMAND if not xml and _is_update_sufficient(session, node, text, after) else STORE[xml]
    stored = live.run(node, line)
    if stored.exit:
        return DryRun(node, path, text, before, _join_output(stored))
    verified = _join_output(offline.run(node, f"crm_verify -VV --xml-file {CIB_COPY_PATH}"))
    summary = _extract_summary(offline.run(node, f"crm_simulate --simulate --xml-file {CIB_COPY_PATH}"))
    live.settle()
    fates = _assess_impacts(session, node, offline.world, live.world)
    return DryRun(node, path, text, before, _join_output(stored), line, after, verified, summary, fates)


def _write_file(session: Session, node: str, path: str, text: str) -> Sandbox:
    """Create a sandbox in which the node has this file."""
    sandbox = Sandbox(session.world)
    sandbox.apply({"at": node, "write": path, "text": text})
    return sandbox


def _join_output(result: CommandResult) -> str:
    """All output, without colour codes."""
    return re.sub(r"\x1b\[[0-9;]*m", "", result.stderr + result.stdout)


def _is_update_sufficient(session: Session, node: str, text: str, wanted: str) -> bool:
    """Whether the well-known `crm configure load update` is enough, because the new text removes nothing."""
    sandbox = _write_file(session, node, CRM_PATH, text)
    return not sandbox.run(node, f"{_COPY} {UPDATE_COMMAND}").exit and sandbox.run(node, _SHOW_COPY).stdout == wanted


def _extract_summary(simulated: CommandResult) -> str:
    """The transition summary in the output of crm_simulate, or its error messages."""
    found = re.search(r"^Transition Summary:\n((?:  \* .*\n)*)", simulated.stdout, re.MULTILINE)
    return found[1] if found else simulated.stderr


def _assess_impacts(session: Session, node: str, offline: World, live: World) -> tuple[ResourceImpact, ...]:
    now, then = session.view(node), read_status(live, node)
    if now is None or then is None:
        return ()
    rows = _schedule_copy(session, node, offline)
    return tuple(
        ResourceImpact(
            name,
            now.resources.get(name, {}),
            then.resources.get(name, {}),
            tuple(row for row in rows if row.resource.partition(":")[0] == name),
            _find_new_failures(now.failcounts.get(name, {}), then.failcounts.get(name, {})),
        )
        for name in dict.fromkeys([*now.resources, *then.resources])
    )


def _find_new_failures(now: dict[str, int], then: dict[str, int]) -> tuple[str, ...]:
    return tuple(node for node, count in then.items() if count > now.get(node, 0))


def _schedule_copy(session: Session, node: str, offline: World) -> tuple[ResourceRow, ...]:
    """The scheduler's actions for the copy of the CIB."""
    try:
        cib = Cib.parse(offline.machines[node].files.read(CIB_COPY_PATH))
    except (OSError, CibError):
        return ()
    return schedule(cib, int(session.timestamp()), zone=get_timezone(session.world.timezone)).summary.resources


_NUMBERED = re.compile(r"^ERROR: (\d+): ", re.MULTILINE)


def find_error_lines(trial: DryRun) -> list[tuple[int, str]]:
    """The lines of the edited text that the tools complain about, each with its number, from 1.

    crm counts statements: it skips empty lines and joins continued ones. cibadmin names no line.
    """
    starts = find_statement_starts(trial.text)
    lines = trial.text.split("\n")
    numbers = [starts[int(found) - 1] for found in _NUMBERED.findall(trial.output) if 0 < int(found) <= len(starts)]
    if trial.path == XML_PATH:
        numbers = [number for number in find_xml_error_lines(trial.text) if number <= len(lines)]
    return [(number, lines[number - 1]) for number in dict.fromkeys(numbers)]


def find_xml_error_lines(text: str) -> list[int]:
    """The number, from 1, of the line where a text stops being well-formed XML; empty if it is well-formed."""
    try:
        parse_xml(text)
    except CibError as error:
        found = re.search(r"line (\d+)", str(error))
        return [int(found[1])] if found else []
    return []


def find_statement_starts(text: str) -> list[int]:
    """The number of the line, from 1, where each statement begins."""
    starts: list[int] = []
    begun = 0
    for number, physical in enumerate(text.split("\n"), 1):
        line = physical.strip()
        begun = begun or (number if line.rstrip("\\").strip() else 0)
        if not line.endswith("\\"):
            starts += [begun] if begun else []
            begun = 0
    return [*starts, begun] if begun else starts

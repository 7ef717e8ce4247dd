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
from hasim.pacemaker.cluster_status import ClusterStatus, read_status
from hasim.pacemaker.scheduler import schedule
from hasim.pacemaker.scheduler.summary import ResourceRow
from hasim.session import CommandResult, Session
from hasim.session.inputs import RunAction, SessionInput, SettleAction, WriteAction
from hasim.session.steps import run_step

CRM_PATH, XML_PATH, CIB_COPY_PATH = "/root/cluster.crm", "/root/configuration.xml", "/root/cluster.xml"
"""Files on the node: the edited text as crm statements or as XML, and the copy of the CIB on which it is tried."""

UPDATE_COMMAND = f"crm configure load update {CRM_PATH}"
_COPY = f"cibadmin --query > {CIB_COPY_PATH} && CIB_file={CIB_COPY_PATH}"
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


class Bench:
    """A copy of the world in which commands can be tried."""

    def __init__(self, world: World, node: str) -> None:
        self.world, self.node = world, node

    def run(self, line: str) -> CommandResult:
        """Run a command line on the node."""
        return self._play(RunAction(self.node, line))

    def write(self, path: str, text: str) -> None:
        """Save a file on the node."""
        self._play(WriteAction(self.node, path, text))

    def settle(self) -> None:
        """Let time pass until nothing is under way."""
        self._play(SettleAction())

    def view(self) -> ClusterStatus | None:
        """The cluster as the node sees it."""
        return read_status(self.world, self.node)

    def _play(self, action: RunAction | WriteAction | SettleAction) -> CommandResult:
        step = run_step(self.world, SessionInput(action))
        self.world = step.world
        return step.result


def read_configuration(session: Session, node: str, *, xml: bool) -> str:
    """The configuration on the node, as crm statements or as XML."""
    line = "cibadmin --query --scope configuration" if xml else "crm configure show"
    return Bench(session.world, node).run(line).stdout


def dry_run_config(session: Session, node: str, text: str, *, xml: bool) -> DryRun:
    """Try a whole configuration, without changing the session."""
    path = XML_PATH if xml else CRM_PATH
    before = read_configuration(session, node, xml=False)
    bench = Bench(session.world, node)
    bench.write(path, text)
    prepared = bench.run(PREPARE[xml])
    if prepared.exit:
        return DryRun(node, path, text, before, _join_output(prepared))
    after = bench.run(f"CIB_file={CIB_COPY_PATH} crm configure show").stdout
    line = UPDATE_COMMAND if not xml and _is_update_sufficient(session, node, text, after) else STORE[xml]
    live = Bench(session.world, node)
    live.write(path, text)
    stored = live.run(line)
    if stored.exit:
        return DryRun(node, path, text, before, _join_output(stored))
    verified = bench.run(f"crm_verify -VV --xml-file {CIB_COPY_PATH}")
    simulated = bench.run(f"crm_simulate --simulate --xml-file {CIB_COPY_PATH}")
    live.settle()
    fates = _assess_impacts(session, bench, live)
    return DryRun(
        node,
        path,
        text,
        before,
        _join_output(stored),
        line,
        after,
        _join_output(verified),
        _extract_summary(simulated),
        fates,
    )


def _join_output(result: CommandResult) -> str:
    """All output, without colour codes."""
    return re.sub(r"\x1b\[[0-9;]*m", "", result.stderr + result.stdout)


def _is_update_sufficient(session: Session, node: str, text: str, wanted: str) -> bool:
    """Whether the well-known `crm configure load update` is enough, because the new text removes nothing."""
    bench = Bench(session.world, node)
    bench.write(CRM_PATH, text)
    if bench.run(f"{_COPY} {UPDATE_COMMAND}").exit:
        return False
    return bench.run(f"CIB_file={CIB_COPY_PATH} crm configure show").stdout == wanted


def _extract_summary(simulated: CommandResult) -> str:
    """The transition summary in the output of crm_simulate, or its error messages."""
    found = re.search(r"^Transition Summary:\n((?:  \* .*\n)*)", simulated.stdout, re.MULTILINE)
    return found[1] if found else simulated.stderr


def _assess_impacts(session: Session, bench: Bench, live: Bench) -> tuple[ResourceImpact, ...]:
    now, then = session.view(bench.node), live.view()
    if now is None or then is None:
        return ()
    rows = _schedule_copy(session, bench)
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


def _schedule_copy(session: Session, bench: Bench) -> tuple[ResourceRow, ...]:
    """The scheduler's actions for the copy of the CIB."""
    try:
        cib = Cib.parse(bench.world.machines[bench.node].files.read(CIB_COPY_PATH))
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

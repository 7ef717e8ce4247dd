"""The ``crm_simulate`` program, which shows what the cluster would do and the resulting state.

The output matches Pacemaker 3.0 in every dialect.
"""

from collections.abc import Iterable
from dataclasses import dataclass
from datetime import UTC, datetime

from hasim.core.cib import Cib, CibError
from hasim.core.cib.cluster_connection import NotConnectedError
from hasim.core.cib.dates import parse_date
from hasim.core.cib.schema.enumerations import find_invalid_values
from hasim.core.cib.value_parsing import parse_integer
from hasim.core.resource import Primitive
from hasim.core.roles import Role
from hasim.core.scheduler.decision import Decision, decide
from hasim.core.scheduler.summary_text import format_summary
from hasim.core.scheduler.unpack.cib import unpack_cluster
from hasim.core.scheduler.version_policy import VersionPolicy
from hasim.core.scheduler.working_set import WorkingSet
from hasim.core.simulate.injection import UnknownNodeError, inject
from hasim.core.simulate.transition import OperationSpec, simulate_transition
from hasim.simulator.linux.programs.context import ProgramContext
from hasim.simulator.tools.common.options import ParsedArgs
from hasim.simulator.tools.common.shadow_cib import ShadowCib, get_active_shadow
from hasim.simulator.tools.common.tool_spec import tool_program
from hasim.simulator.tools.common.working_set import has_legacy_failures
from hasim.simulator.tools.pacemaker.crm_simulate import text_output
from hasim.simulator.tools.pacemaker.crm_simulate.graph_output import render_transition_dot, render_transition_xml
from hasim.simulator.tools.pacemaker.crm_simulate.options import TOOL, SimulateOptions

_ERROR, _NO_INPUT, _UNREADABLE, _NOT_FOUND = 1, 66, 78, 105
# The Unix times of the start of year 1 and the end of year 9999
_FIRST_SECOND, _LAST_SECOND = -62_135_596_800, 253_402_300_799


@tool_program(TOOL)
def crm_simulate(context: ProgramContext, parsed: ParsedArgs) -> int:
    """Run the simulation.

    The exit status is 1 for an incomplete transition, 66 for missing input, 78 for invalid input, and 105 for an
    unknown node.
    """
    options = SimulateOptions.from_parsed(parsed)
    try:
        cib = _read(context, options)
    except FileNotFoundError as error:
        return context.fail(f"crm_simulate: Could not read input: {error}", _NO_INPUT)
    except NotConnectedError as error:
        return context.fail(f"crm_simulate: CIB query failed: {error.reason}", _NO_INPUT)
    except CibError as error:
        return context.fail(f"crm_simulate: {error}", _UNREADABLE)
    # The real tool tries every schema from the named one onward.
    if (cib.root.get("validate-with") or "none") != "none" and (errors := list(find_invalid_values(cib.root, None))):
        return context.fail("\n".join(errors), _UNREADABLE)
    return _Simulation(context, options, cib).run()


def _read(context: ProgramContext, options: SimulateOptions) -> Cib:
    path = options.get_last("xml-file")
    if options.source == "xml-file" and path is not None:
        try:
            return Cib.parse(context.files.read(context.resolve_path(path)))
        except FileNotFoundError:
            raise FileNotFoundError(path) from None
    return context.cluster.query() if options.source == "live-check" else Cib.parse(context.stdin)


@dataclass(slots=True)
class _Simulation:
    """A single crm_simulate run on one CIB."""

    context: ProgramContext
    options: SimulateOptions
    cib: Cib

    @property
    def quiet(self) -> bool:
        """Whether --quiet was given, which limits the output to explicitly requested sections."""
        return self.options.has("quiet")

    def run(self) -> int:
        """Run the requested stages: print the status, inject changes, schedule, and execute the transition."""
        self._print_date()
        cluster = self.unpack(self.cib)
        self._print_state(cluster)
        injections = self.options.injections
        if injections:
            try:
                injected = inject(cluster, injections)
            except UnknownNodeError as error:
                return self.context.fail(f"crm_simulate: Unknown node: {error}", _NOT_FOUND)
            self._print_list("Performing Requested Modifications", injected.items)
            for problem in injected.problems:
                self.context.err(problem + "\n")
            self.cib = injected.cib
            self._print_date()
            cluster = self.unpack(self.cib)
        self._save("save-input", self.cib.text())
        if not self.options.schedules:
            self._save_cib(self.cib)
            return 0
        self.context.notes.note_simulation(self.cib)
        return self._schedule(cluster)

    # Time

    @property
    def now(self) -> int:
        """The scheduler's time, from --set-datetime, the CIB's execution-date, or the clock (in that order)."""
        given = self.options.get_last("set-datetime")
        if given is not None:
            moment = parse_date(given, self.context.timezone)
            return int(moment.timestamp()) if moment is not None else 0
        recorded = self._recorded_date
        return recorded if recorded is not None else int(self.context.now)

    @property
    def _recorded_date(self) -> int | None:
        """The CIB's execution-date in epoch seconds, limited to the years 1 to 9999."""
        recorded = parse_integer(self.cib.root.get("execution-date"))
        return None if recorded is None else max(_FIRST_SECOND, min(recorded, _LAST_SECOND))

    def _print_date(self) -> None:
        given = self.options.get_last("set-datetime")
        recorded = self._recorded_date
        if self.quiet:
            return
        if given is not None:
            self.context.out(f"Setting effective cluster time: {given}\n")
        elif recorded is not None:
            self.context.out(
                f"Using the original execution date of: {datetime.fromtimestamp(recorded, UTC):%Y-%m-%d %H:%M:%S}Z\n"
            )

    # Output

    def _print(self, lines: Iterable[str]) -> None:
        if not self.quiet:
            self.context.out("".join(f"{line}\n" for line in lines))

    def _print_list(self, title: str, items: Iterable[str]) -> None:
        self._print(["", f"{title}:", *(f"  * {item}" for item in items)])

    def _print_state(self, cluster: WorkingSet) -> None:
        spaced = False
        if cluster.options.maintenance_mode:
            self._print(["", " " * 14 + "*** Resource management is DISABLED ***"])
            self._print(["  The cluster will not attempt to start, stop or recover services"])
            spaced = True
        total, disabled, blocked = _count_instances(cluster)
        if disabled or blocked:
            count = f"{disabled} of {total} resource instances DISABLED and {blocked} BLOCKED"
            self._print([*([""] if spaced else []), f"{count} from further action due to failure"])
            spaced = True
        self._print_status("Current cluster status", cluster, pending=True, spaced=spaced)

    def _print_status(self, title: str, cluster: WorkingSet, *, pending: bool, spaced: bool) -> None:
        shown = text_output.StatusSections(
            pending=pending,
            attributes=self.options.has("show-attrs"),
            failures=self.options.has("show-failcounts"),
        )
        lines = text_output.format_status(cluster, shown, self.context.format_ctime)
        self._print([*([""] if spaced else []), f"{title}:", *lines])

    # Files

    def _save(self, option: str, text: str) -> None:
        path = self.options.get_last(option)
        if path is not None:
            self.context.files.write(self.context.resolve_path(path), text)

    def _save_cib(self, cib: Cib) -> None:
        path = self.options.get_last("xml-file")
        if self.options.has("in-place") and path is not None:
            self.context.files.write(self.context.resolve_path(path), cib.text())
        cluster = self.context.cluster
        if self.options.source == "live-check" and get_active_shadow(self.context) and isinstance(cluster, ShadowCib):
            cluster.replace(cib)  # The real tool simulates on the shadow itself, even without --in-place.
        self._save("save-output", cib.text())

    # Scheduling

    def unpack(self, cib: Cib) -> WorkingSet:
        """Unpack the CIB at the time `now`. Legacy fail count names are recognized except in dialect 3.0."""
        old_names = self.context.dialect.reads_legacy_histories and has_legacy_failures(cib)
        policy = VersionPolicy(failures_name_operation=not old_names)
        return unpack_cluster(cib, self.now, policy=policy, zone=self.context.timezone)

    def _schedule(self, cluster: WorkingSet) -> int:
        decision = decide(cluster, sanitized=True)
        self._print_scores(decision)
        self._save("save-graph", render_transition_xml(decision.graph))
        self._save("save-dotfile", render_transition_dot(decision, all_actions=self.options.has("all-actions")))
        self._print_list("Transition Summary", format_summary(decision.summary))
        if self.options.simulates:
            return self._execute(decision)
        self._save_cib(self.cib)
        return 0

    def _print_scores(self, decision: Decision) -> None:
        scores, utilization = self.options.has("show-scores"), self.options.has("show-utilization")
        if not scores and not utilization:
            return
        rows = list(text_output.collect_score_rows(decision, scores=scores, utilization=utilization))
        lines = [text_output.format_score_row(row) for row in rows]
        if self.quiet:
            self.context.out("".join(f"{line}\n" for line in ["", *lines]))
            return
        title = "Assignment Scores" if scores else "Utilization Information"
        self._print_list(f"{title} and Utilization Information" if scores and utilization else title, lines)

    def _execute(self, decision: Decision) -> int:
        cluster = decision.cluster
        specs = (OperationSpec.parse(text) for text in self.options.values.get("op-fail", ()))
        known = {name for leaf in cluster.leaves() for name in (leaf.id, leaf.history_name) if name is not None}
        played = simulate_transition(
            self.cib,
            decision.graph,
            known=known,
            failures=[spec for spec in specs if spec is not None],
            now=max(self.now, int(self.context.now)),  # Results are never dated before the current time.
            fatal_starts=cluster.options.start_failure_is_fatal,
            feature_set=self.cib.root.get("crm_feature_set") or "",
        )
        self._print(["", "Executing Cluster Transition:"])
        for line, is_item in text_output.format_steps(played.steps):
            self._print([f"  * {line}" if is_item else line])
        if not played.complete:
            self.context.err("Transition failed: terminated\n")
            self.context.err("An invalid transition was produced\n")
        self._save_cib(played.cib)
        self._print_date()
        after = self.unpack(played.cib)
        self._print_status("Revised Cluster Status", after, pending=False, spaced=True)
        return 0 if played.complete else _ERROR


def _count_instances(cluster: WorkingSet) -> tuple[int, int, int]:
    """Return the total, disabled, and blocked counts of primitives."""
    total = disabled = blocked = 0
    for leaf in cluster.leaves():
        if leaf.removed and leaf.role <= Role.STOPPED:
            continue
        total += 1
        disabled += _is_disabled(leaf)
        blocked += leaf.blocked
    return total, disabled, blocked


def _is_disabled(leaf: Primitive) -> bool:
    target = Role.parse(leaf.meta.get("target-role"))
    return target is Role.STOPPED or (target is Role.UNPROMOTED and leaf.top.promotable)

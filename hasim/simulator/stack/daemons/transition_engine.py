"""The transition engine, which runs the scheduler on the DC, executes its graph, and aborts it on new events.

A run is also scheduled if time alone changes the result (expiring failures, rules with dates).
"""

from collections.abc import Mapping
from dataclasses import dataclass, field, replace

from hasim.core.cib import Cib
from hasim.core.cib.duration import parse_duration
from hasim.core.cib.score import INFINITY
from hasim.core.cib.value_parsing import parse_integer
from hasim.core.properties import DEFAULTS
from hasim.core.scheduler.transition import GraphAction, Synapse
from hasim.i18n import translate
from hasim.simulator.engine import ScheduledEvent, on
from hasim.simulator.stack.daemons import events
from hasim.simulator.stack.daemons.backlog import has_deferred, requires
from hasim.simulator.stack.daemons.cibstore import get_cib
from hasim.simulator.stack.daemons.controller import (
    get_cluster_option,
    is_dc,
    log,
    must_self_fence,
    schedule_exit,
    set_state,
)
from hasim.simulator.stack.daemons.daemon_state import (
    ActiveTransition,
    create_active_transition,
    get_controller,
    set_controller,
)
from hasim.simulator.stack.daemons.decisions import DecisionReport, schedule_cached
from hasim.simulator.stack.daemons.scheduler_inputs import save_input, skip_inputs
from hasim.simulator.stack.daemons.scheduler_log import log_decision, log_terminated
from hasim.simulator.stack.status.records import BanRecord, TransitionEndRecord, TransitionRecord, format_actions
from hasim.simulator.stack.world import Simulation

DEFAULT_RECHECK_INTERVAL_MS = parse_duration(DEFAULTS["cluster-recheck-interval"])
"""The default of cluster-recheck-interval in ms."""
RECHECK_MARGIN_MS = 150
"""The measured delay in ms between the scheduler's recheck time and the actual recheck."""
MIN_SKIPPED_MS = 2 * 3_600_000
"""The shortest run of idle rechecks that is skipped, in ms. After a shorter wait, the logs show every recheck."""


def plan_recheck(sim: Simulation, dc: str, decision: DecisionReport) -> None:
    """Schedule the next recheck if it could produce a different decision.

    Pacemaker runs the scheduler after every cluster-recheck-interval. The simulation skips this run unless the decision
    depends on time, or multiple-active=stop_only has stopped a resource that the next run would start again.
    Dialect 1.1 uses only the interval. Since 2.0, the scheduler calculates the exact recheck time.
    """
    sim.cancel(get_controller(sim, dc).recheck)
    set_controller(sim, dc, recheck=0)
    if decision.recheck_by is not None and sim.dialect.uses_dynamic_recheck:
        remaining_ms = max(0, int((decision.recheck_by - sim.now) * 1000))
        schedule_recheck(sim, dc, within=remaining_ms + RECHECK_MARGIN_MS)
    elif decision.recheck_by is not None or decision.has_stop_only_recovery:
        schedule_recheck(sim, dc)


def schedule_recheck(sim: Simulation, dc: str, within: int | None = None) -> None:
    """Reschedule the recheck for cluster-recheck-interval from now, or for `within` ms from now if that is sooner."""
    wait = get_recheck_interval(sim, dc)
    sim.cancel(get_controller(sim, dc).recheck)
    set_controller(sim, dc, recheck=sim.schedule(min(wait, within or wait), events.RecheckDue(), dc))


def get_recheck_interval(sim: Simulation, dc: str) -> int:
    """Return cluster-recheck-interval in ms."""
    interval = get_cluster_option(sim, dc, "cluster-recheck-interval")
    return parse_duration(interval) or DEFAULT_RECHECK_INTERVAL_MS


def skip_idle_rechecks(sim: Simulation, dc: str) -> bool:
    """Skip the recheck that is due and those after it, if they would do nothing for hours. Return whether it did.

    The last two rechecks before the next event, the next expiry or the end of the wait still run, at their usual times
    and with their usual numbers. Only the log lines and the input files of the skipped ones are missing.
    """
    quiet_ms = sim.measure_quiet_time()
    if quiet_ms < MIN_SKIPPED_MS or not _is_at_rest(sim, dc):
        return False
    cib = _read_scheduler_input(sim, dc)
    if any(element.tag == "date_spec" for element in cib.configuration.walk()):
        return False  # The scheduler does not calculate when such a rule changes.
    decision_now = schedule_cached(sim, cib, int(sim.now))
    if decision_now.recheck_by is None or not _is_idle(decision_now):
        return False
    interval_ms = get_recheck_interval(sim, dc)
    until_change_ms = int((decision_now.recheck_by - sim.now) * 1000)
    skipped_rechecks = min(quiet_ms, until_change_ms) // interval_ms - 1
    skipped_ms = skipped_rechecks * interval_ms
    if skipped_ms < MIN_SKIPPED_MS:
        return False
    # A failed operation without a fail count expires unannounced, so the other end must be idle, too.
    decision_after = schedule_cached(sim, cib, int(sim.now + skipped_ms / 1000))
    if decision_after.recheck_by != decision_now.recheck_by or not _is_idle(decision_after):
        return False
    _record_bans(sim, dc, decision_now.bans)
    skip_inputs(sim, dc, decision_now.series, skipped_rechecks)
    transitions = get_controller(sim, dc).transitions + skipped_rechecks
    set_controller(sim, dc, transitions=transitions, recheck=sim.schedule(skipped_ms, events.RecheckDue(), dc))
    return True


def _is_at_rest(sim: Simulation, dc: str) -> bool:
    """Return whether a recheck would run the scheduler at once."""
    if any(stack.frozen for stack in sim.stacks.values()) or _is_joining(sim, dc):
        return False
    controller = get_controller(sim, dc)
    return controller.run is None and not controller.scheduler_timer and sim.stacks[dc].cib is not None


def _is_idle(decision: DecisionReport) -> bool:
    """Return whether a decision has nothing to execute or to record."""
    return not decision.graph.synapses and not any(row.runnable for row in decision.summary.resources)


SCHEDULER_DELAY_MS = 15
"""Time in ms from an abort until the scheduler runs. The delay combines simultaneous events into one run."""
DISPATCH_DELAY_MS = 10
"""Time in ms from the dispatch of an action until it reaches the executor on its node."""
CONFIRM_DELAY_MS = 6
"""Time in ms from a result until the actions that waited for it start."""
DEFAULT_ACTION_LIMIT = 4
"""The default node-action-limit, which is twice the number of cores of a simulated machine."""


def abort(
    sim: Simulation, dc: str, reason: str, delay: int = SCHEDULER_DELAY_MS, *, adds_transition_delay: bool = True
) -> None:
    """Abort the current transition, if any, and run the scheduler again.

    The scheduler runs after ``delay`` ms plus transition-delay, unless a later run is already scheduled. Runs that the
    controller itself requests, for a recheck or after a join, turn ``adds_transition_delay`` off.
    """
    if not is_dc(sim, dc):
        return
    skip_remaining_actions(sim, dc, reason)
    if adds_transition_delay:
        delay += _get_transition_delay(sim, dc)
    _schedule_calculation(sim, dc, delay)


def skip_remaining_actions(sim: Simulation, dc: str, reason: str, *, logs_if_idle: bool = True) -> None:
    """Mark the DC's transition as aborted, so that it ends once the actions in progress have completed."""
    run = get_controller(sim, dc).run
    if run is None or run.aborted:
        return
    if logs_if_idle or run.in_flight():
        log(sim, dc, "abort_transition_graph", f"Transition {run.number} aborted: {reason}", "info")
    set_controller(sim, dc, run=replace(run, aborted=reason))
    sim.schedule(0, events.GraphExecutionDue(), dc)


def _get_transition_delay(sim: Simulation, dc: str) -> int:
    """Return transition-delay in ms, which may be set under its former name."""
    older = get_cluster_option(sim, dc, "crmd-transition-delay")
    return parse_duration(get_cluster_option(sim, dc, "transition-delay", older))


def _schedule_calculation(sim: Simulation, dc: str, delay: int) -> None:
    """Schedule one run of the scheduler in `delay` ms. A run that is already planned is never brought forward."""
    controller = get_controller(sim, dc)
    pending = sim.list_pending(events.SchedulerRunDue)
    planned = next((event for event in pending if event.number == controller.scheduler_timer), None)
    when = max(sim.time + delay, planned.time if planned else sim.time)
    if planned and planned.time == when:
        return
    sim.cancel(controller.scheduler_timer)
    set_controller(sim, dc, scheduler_timer=sim.schedule(when - sim.time, events.SchedulerRunDue(), dc))


@on(events.SchedulerRunDue)
@requires("controld", "corosync", "based", "schedulerd")
def calculate(sim: Simulation, event: ScheduledEvent[events.SchedulerRunDue]) -> None:
    """Run the scheduler, or wait for the previous transition's in-flight actions to finish."""
    dc = event.node
    controller = sim.stacks[dc].controller
    if controller is None or controller.scheduler_timer != event.number or not is_dc(sim, dc):
        return
    set_controller(sim, dc, scheduler_timer=0)
    if _is_joining(sim, dc) or sim.stacks[dc].cib is None:
        return
    if controller.run is not None and controller.run.in_flight():
        # The end of an aborted transition calls the scheduler again.
        set_controller(sim, dc, run=replace(controller.run, aborted=controller.run.aborted or "new calculation"))
        return
    _start_transition(sim, dc)


def _is_joining(sim: Simulation, dc: str) -> bool:
    """Return whether an election or a join round is in progress."""
    types = events.JoinRoundEndDue, events.ElectionCountDue
    return any(pending.node == dc for pending in sim.list_pending(*types)) or has_deferred(sim, dc, *types)


def _read_scheduler_input(sim: Simulation, dc: str) -> Cib:
    """Return the DC's CIB, with a mark for the scheduler if the partition must fence itself."""
    cib = get_cib(sim, dc)
    if must_self_fence(sim, dc):
        return cib.with_root_attributes({"no-quorum-panic": "1"})
    return cib


def _start_transition(sim: Simulation, dc: str) -> None:
    """Run the scheduler, log and record its decision, and begin to execute the graph."""
    set_state(sim, dc, "S_POLICY_ENGINE")
    cib = _read_scheduler_input(sim, dc)
    decision = schedule_cached(sim, cib, int(sim.now))
    controller = get_controller(sim, dc)
    number = controller.transitions
    source = save_input(sim, dc, decision.series, cib)
    run = create_active_transition(number, decision.graph, source)
    set_controller(sim, dc, run=run, transitions=number + 1)
    rows = tuple(row for row in decision.summary.resources if row.runnable)
    if decision.log is not None:
        log_decision(sim, dc, decision.log, number, source)
    if rows or decision.graph.synapses:
        text = f"transition {number}: {format_actions(rows) or 'monitors and probes'}"
        ring = sim.stacks[dc].corosync
        sim.record(TransitionRecord(sim.time, dc, text, number=number, actions=rows, cib=cib, ring=ring))
    _record_bans(sim, dc, decision.bans)
    set_state(sim, dc, "S_TRANSITION_ENGINE")
    plan_recheck(sim, dc, decision)
    sim.schedule(DISPATCH_DELAY_MS, events.GraphExecutionDue(), dc)


def _record_bans(sim: Simulation, dc: str, fail_counts_by_ban: Mapping[tuple[str, str], int]) -> None:
    """Record each node on which a resource's failures have newly reached its migration threshold."""
    controller = get_controller(sim, dc)
    for (resource, node_name), count in fail_counts_by_ban.items():
        if (resource, node_name) not in controller.banned:
            text = f"{resource} reached its migration threshold on {node_name} and can no longer run there"
            sim.record(BanRecord(sim.time, node_name, text, resource=resource, fail_count=count))
    if controller.banned != fail_counts_by_ban.keys():
        set_controller(sim, dc, banned=frozenset(fail_counts_by_ban))


@on(events.GraphExecutionDue)
@requires("controld", "corosync", "based")
def fire(sim: Simulation, event: ScheduledEvent[events.GraphExecutionDue]) -> None:
    """Start all actions whose inputs are confirmed, or end the transition if no action is in progress."""
    dc = event.node
    controller = sim.stacks[dc].controller
    if controller is None or controller.run is None or not is_dc(sim, dc):
        return
    run = controller.run
    if not run.aborted or _has_post_notifications(run):
        run = _fire_ready(sim, dc, run)
    set_controller(sim, dc, run=replace(run, next_check_at=None))
    if not run.pending:
        _finish_transition(sim, dc, run)


def _is_post_notification(synapse: Synapse) -> bool:
    """Return whether a synapse notifies clone instances of a completed action."""
    return synapse.priority >= INFINITY and all(action.operation == "notify" for action in synapse.actions)


def _survives_abort(synapse: Synapse) -> bool:
    return synapse.actions[0].kind == "pseudo_event" or _is_post_notification(synapse)


def _has_post_notifications(run: ActiveTransition) -> bool:
    """Return whether an aborted transition may still have to notify clones of actions that have run.

    Pseudo-actions and synapses of infinite priority survive an abort (`should_fire_synapse` in Pacemaker).
    """
    only_operations_failed = all(run.graph.actions[number].kind == "rsc_op" for number in run.failed)
    return only_operations_failed and any(_is_post_notification(synapse) for synapse in run.graph.synapses)


def _fire_ready(sim: Simulation, dc: str, run: ActiveTransition) -> ActiveTransition:
    """Start all actions that are ready; pseudo-actions are confirmed at once, which may make further actions ready."""
    counts, limits = _ActionCounts.from_transition(run), _ActionLimits.from_cluster(sim, dc)
    open_synapses, fired, pending, confirmed = set(run.open), set(run.fired), set(run.pending), set(run.confirmed)
    has_progressed, throttled = True, set[int]()
    while has_progressed:
        has_progressed, throttled = False, set()
        for index in sorted(open_synapses):
            synapse = run.graph.synapses[index]
            if not confirmed.issuperset(synapse.inputs) or synapse.actions[0].id in fired:
                continue
            if run.aborted and not _survives_abort(synapse):
                continue
            if any(_is_throttled(run, counts, limits, action) for action in synapse.actions):
                throttled.add(index)
                continue
            _dispatch_synapse(sim, dc, run, synapse)
            open_synapses.discard(index)
            for action in synapse.actions:
                counts.add(action)
                fired.add(action.id)
                if action.kind == "pseudo_event":
                    confirmed.add(action.id)
                    open_synapses.update(run.followers.get(action.id, ()))
                else:
                    pending.add(action.id)
            has_progressed = True
    # Only throttled synapses stay open. `confirm` reopens the others when one of their inputs completes.
    return replace(
        run,
        open=frozenset(throttled),
        fired=frozenset(fired),
        pending=frozenset(pending),
        confirmed=frozenset(confirmed),
    )


@dataclass(frozen=True, slots=True)
class _ActionLimits:
    """The limits on concurrent operations and migrations per node. A migration limit below 1 means unlimited."""

    operations: dict[str, int]
    migrations: int

    @classmethod
    def from_cluster(cls, sim: Simulation, dc: str) -> _ActionLimits:
        """Read the limits that the controllers have announced, and the migration limit."""
        controllers = {name: stack.controller for name, stack in sim.stacks.items() if stack.controller}
        operations = {name: state.action_limit for name, state in controllers.items() if state.action_limit > 0}
        migrations = parse_integer(get_cluster_option(sim, dc, "migration-limit")) or 0
        return cls(operations, migrations)


@dataclass(slots=True)
class _ActionCounts:
    """The number of operations and migrations in progress on each cluster node's controller.

    Actions on a Pacemaker Remote node count toward the cluster node that hosts its connection.
    """

    operations: dict[str, int] = field(default_factory=dict)
    migrations: dict[str, int] = field(default_factory=dict)

    @classmethod
    def from_transition(cls, run: ActiveTransition) -> _ActionCounts:
        """Count the actions that were started and have no result yet."""
        counts = cls()
        for action in run.in_flight():
            counts.add(action)
        return counts

    def add(self, action: GraphAction) -> None:
        """Add an action to the counts."""
        if action.kind == "rsc_op":
            host = action.router_node or action.node
            self.operations[host] = self.operations.get(host, 0) + 1
            if action.operation in _MIGRATIONS:
                self.migrations[host] = self.migrations.get(host, 0) + 1


_MIGRATIONS = ("migrate_to", "migrate_from")


def _is_throttled(run: ActiveTransition, counts: _ActionCounts, limits: _ActionLimits, action: GraphAction) -> bool:
    """Return whether batch-limit or the node's limits delay this operation."""
    if action.kind != "rsc_op":
        return False
    batch_limit = parse_integer(run.graph.attributes.get("batch-limit")) or 0
    host = action.router_node or action.node
    migrations = counts.migrations.get(host, 0)
    if action.operation in _MIGRATIONS and 0 < limits.migrations <= migrations:
        return True
    is_node_at_limit = counts.operations.get(host, 0) >= limits.operations.get(host, DEFAULT_ACTION_LIMIT)
    return is_node_at_limit or 0 < batch_limit <= sum(counts.operations.values())


def _dispatch_synapse(sim: Simulation, dc: str, run: ActiveTransition, synapse: Synapse) -> None:
    """Send the actions of a synapse to their nodes."""
    for action in synapse.actions:
        if action.kind != "pseudo_event":
            _log_start(sim, dc, action)
            sim.schedule(DISPATCH_DELAY_MS, events.ActionDispatched(transition=run.number, action=action), dc)
        elif action.operation == "stonith":
            # Fencing a guest node is a pseudo-action, because stopping its machine or fencing its host did the work.
            sim.emit(events.GuestsFenced(nodes=action.downed), dc)


def _log_start(sim: Simulation, dc: str, action: GraphAction) -> None:
    local = "locally " if (action.router_node or action.node) == dc else ""
    what = f"Initiating {action.operation} operation {action.operation_key} {local}on {action.node}"
    log(sim, dc, "execute_rsc_action", f"{what} | action {action.id}")


def confirm(sim: Simulation, dc: str, transition: int, action: int, *, failed: bool = False) -> None:
    """Confirm a completed action so that the actions that depend on it can start."""
    controller = sim.stacks[dc].controller
    run = controller.run if controller else None
    if run is None or run.number != transition or action not in run.graph.actions:
        return
    open_synapses, check_at = run.open.union(run.followers.get(action, ())), run.next_check_at
    # Results that arrive close together share one pass over the graph.
    if check_at is None or check_at < sim.time:
        sim.schedule(CONFIRM_DELAY_MS, events.GraphExecutionDue(), dc)
        check_at = sim.time + CONFIRM_DELAY_MS
    failed_actions = run.failed | {action} if failed else run.failed
    pending, confirmed = run.pending - {action}, run.confirmed | {action}
    run = replace(
        run, open=open_synapses, pending=pending, confirmed=confirmed, failed=failed_actions, next_check_at=check_at
    )
    set_controller(sim, dc, run=run)


def fail_actions_on(sim: Simulation, dc: str, node: str) -> None:
    """Fail the actions in progress on a lost node, as no result will arrive."""
    controller = sim.stacks[dc].controller
    if controller is None or controller.run is None:
        return
    run = controller.run
    for action in run.in_flight():
        if node in (action.node, action.router_node) and action.operation != "stonith":
            confirm(sim, dc, run.number, action.id, failed=True)


def _report_transition_end(sim: Simulation, dc: str, run: ActiveTransition) -> None:
    """Log and record how a transition ended."""
    incomplete = len(run.graph.actions) - len(run.fired)
    is_stuck = incomplete > 0 and not run.aborted
    if is_stuck:
        outcome, severity = "Terminated", "warning"
    elif incomplete:
        outcome, severity = "Stopped", "notice"
    else:
        outcome, severity = "Complete", "notice"
    counts = f"Complete={len(run.confirmed)}, Pending=0, Fired=0, Skipped=0, Incomplete={incomplete}"
    log(sim, dc, "pcmk__execute_graph", f"Transition {run.number} ({counts}, Source={run.source}): {outcome}", severity)
    if is_stuck:
        log_terminated(sim, dc, run)
    succeeded = run.fired - run.failed
    if succeeded or is_stuck:
        end = outcome.lower()
        text = translate(f"event.transition-end.{end}", "en", number=run.number)
        sim.record(TransitionEndRecord(sim.time, dc, text, run.number, end, run.confirmed, run.failed))


def _finish_transition(sim: Simulation, dc: str, run: ActiveTransition) -> None:
    """End a transition. The DC then exits if it is shutting down, calculates again after an abort, or goes idle."""
    _report_transition_end(sim, dc, run)
    set_controller(sim, dc, run=None)
    if run.aborted:
        if not _is_joining(sim, dc):  # The end of a join round runs the scheduler anyway.
            set_state(sim, dc, "S_POLICY_ENGINE")
            _schedule_calculation(sim, dc, CONFIRM_DELAY_MS + _get_transition_delay(sim, dc))
    elif run.last:
        schedule_exit(sim, dc)
    else:
        set_state(sim, dc, "S_IDLE")

"""The local executor, which runs one operation at a time per resource and repeats recurring operations.

It reports the result of every one-time operation, but reports a recurring operation only when its result changes. A
recurring operation with an unchanged result runs again only after its machine has changed (see
:meth:`~hasim.simulator.linux.mutable_world.MutableWorld.schedule_dormant`), so a healthy cluster takes no time to
simulate.
"""

from dataclasses import replace

from hasim.core.cib import Unsupported
from hasim.core.cib.value_parsing import parse_integer
from hasim.core.scheduler.history.result_codes import ExecutionStatus
from hasim.simulator.engine import ScheduledEvent, on
from hasim.simulator.linux.packages.executables import AGENTS
from hasim.simulator.stack.agents import (
    NOT_INSTALLED,
    ActionOutcome,
    ActionPending,
    ActionResult,
    AgentCall,
    find_agent,
    find_installed_agent,
)
from hasim.simulator.stack.agents.ocf import ERROR
from hasim.simulator.stack.agents.script import ScriptAgent
from hasim.simulator.stack.daemons import events
from hasim.simulator.stack.daemons.backlog import requires
from hasim.simulator.stack.daemons.daemon_state import (
    ExecutorState,
    InFlightOperation,
    OperationRequest,
    RecurringMonitor,
    set_executor,
)
from hasim.simulator.stack.observation import Observation
from hasim.simulator.stack.status.service_availability import has_same_resources
from hasim.simulator.stack.support.unsupported import get_agent_path
from hasim.simulator.stack.world import Simulation
from hasim.util.value_class import value_class

CANCELED = 1
"""The execution status of a canceled operation. `ExecutionStatus` has the others."""
NO_CALL_ID = -1
"""The call ID in a pending history entry, and of an operation that no executor has accepted."""
INSUFFICIENT_PRIVILEGES = 4
"""The exit status if the agent file is not executable."""
KILL_DELAY_MS = 3
"""Time in ms from an operation's timeout until its agent has been killed."""
LONG_START_DELAY_MS = 300_000
"""The longest start delay in ms that a transition waits for (`START_DELAY_THRESHOLD` in the controller)."""
REGISTRATION_CALL_IDS = 3
"""The number of call IDs consumed before a resource's first operation."""


@value_class
class OperationResult:
    """The result of an operation that began at ``started_at`` and took ``exec_ms``.

    ``repeat`` is true for all runs of a recurring operation but the first.
    """

    request: OperationRequest
    rc: int
    status: int
    reason: str
    started_at: int
    exec_ms: int
    repeat: bool = False
    observation: Observation | None = None


def get_executor(sim: Simulation, node: str) -> ExecutorState | None:
    """Return a node's executor state, or None if the executor is not running."""
    return sim.stacks[node].executor


def submit(sim: Simulation, node: str, request: OperationRequest, *, known: bool = True) -> int:
    """Accept an operation and return its call ID, or `NO_CALL_ID` if no executor is running.

    ``known`` is False for the first operation of a resource.
    """
    executor = get_executor(sim, node)
    if executor is None:
        return NO_CALL_ID
    call_id = executor.next_call + (0 if known else REGISTRATION_CALL_IDS)
    request = replace(request, call=call_id)
    executor = replace(executor, next_call=call_id + 1)
    if is_postponed(request):
        # The operation waits as a recurring one, so that it does not hold up others of its resource.
        previous = executor.recurring.get(request.name, RecurringMonitor(request))
        sim.cancel(previous.event)
        delay = _get_start_delay(request)
        timer = sim.schedule(delay, events.MonitorDue(request.name), node)
        waiting = RecurringMonitor(request, timer, last_run_at=sim.time + delay)
        set_executor(sim, node, replace(executor, recurring={**executor.recurring, request.name: waiting}))
    elif request.resource in executor.in_flight:
        set_executor(sim, node, replace(executor, queue=(*executor.queue, request)))
    else:
        set_executor(sim, node, executor)
        _begin_operation(sim, node, request)
    return call_id


def _get_start_delay(request: OperationRequest) -> int:
    """Return the delay in ms that the scheduler derived from start-delay or interval-origin."""
    return parse_integer(request.meta.get("CRM_meta_start_delay")) or 0


def is_postponed(request: OperationRequest) -> bool:
    """Return whether a recurring operation starts so late that its transition does not wait for the first result."""
    return request.interval > 0 and _get_start_delay(request) > LONG_START_DELAY_MS


def resume_recurring(sim: Simulation, node: str, request: OperationRequest, rc: int, status: int) -> None:
    """Schedule a recurring operation that was started earlier; `rc` and `status` are its last result."""
    executor = get_executor(sim, node)
    if executor is not None:
        # The last run is in the past, so settling must wait for the next one.
        timer = _schedule_recurring(sim, node, request, exec_ms=0)
        monitor = RecurringMonitor(request, timer, rc, status, last_run_at=sim.time - 1)
        set_executor(sim, node, replace(executor, recurring={**executor.recurring, request.name: monitor}))


def cancel(sim: Simulation, node: str, resource: str, name: str = "") -> list[OperationRequest]:
    """Cancel the recurring operation ``name``, or all of a resource's by default. Each cancellation uses a call ID."""
    executor = get_executor(sim, node)
    if executor is None:
        return []
    canceled = [
        monitor
        for monitor in executor.recurring.values()
        if monitor.request.resource == resource and name in ("", monitor.request.name)
    ]
    for monitor in canceled:
        sim.cancel(monitor.event)
    names = {monitor.request.name for monitor in canceled}
    kept = {key: monitor for key, monitor in executor.recurring.items() if key not in names}
    next_call = executor.next_call + len(canceled)
    set_executor(sim, node, replace(executor, recurring=kept, next_call=next_call))
    _abandon_operation(sim, node, resource, names)
    return [monitor.request for monitor in canceled]


@on(events.ControllerExited)
def cancel_all_recurring(sim: Simulation, event: ScheduledEvent[events.ControllerExited]) -> None:
    """Cancel all recurring operations after the controller that requested them has exited.

    No monitor sets a promotion score until the DC has probed the resources again (`client_disconnect_cleanup` in
    daemons/execd/execd_commands.c).
    """
    executor = get_executor(sim, event.node)
    if executor is None:
        return
    resources = dict.fromkeys(monitor.request.resource for monitor in executor.recurring.values())
    for resource in resources:
        cancel(sim, event.node, resource)


def _abandon_operation(sim: Simulation, node: str, resource: str, canceled_names: set[str]) -> None:
    """Abandon the current run of a canceled recurring operation."""
    executor = get_executor(sim, node)
    flight = executor.in_flight.get(resource) if executor else None
    if executor and flight and flight.request.name in canceled_names:
        sim.cancel(flight.event)
        rest = {key: operation for key, operation in executor.in_flight.items() if key != resource}
        set_executor(sim, node, replace(executor, in_flight=rest))
        _start_next(sim, node, resource)


def unregister(sim: Simulation, node: str, resource: str) -> None:
    """Unregister a resource, canceling its recurring operations and dropping its queued operations."""
    cancel(sim, node, resource)
    executor = get_executor(sim, node)
    if executor:
        rest = tuple(request for request in executor.queue if request.resource != resource)
        set_executor(sim, node, replace(executor, queue=rest))


def _begin_operation(sim: Simulation, node: str, request: OperationRequest, *, repeat: bool = False) -> None:
    """Run an operation. The first run waits for the start delay, which does not count toward the timeout."""
    delay = 0 if repeat else _get_start_delay(request)
    flight = InFlightOperation(request, started_at=sim.time + delay, event=0, repeat=repeat)
    if delay:
        timer = sim.schedule(delay, events.AgentStepDue(request.resource), node)
        _set_in_flight(sim, node, replace(flight, event=timer))
    else:
        _run_agent_step(sim, node, flight)


def _run_agent_step(sim: Simulation, node: str, flight: InFlightOperation) -> None:
    """Call the agent once, and schedule its next step or the timeout, whichever is earlier."""
    request = flight.request
    # The agent runs only if neither its file nor the imported status dictates a failure.
    outcome = (
        _check_agent_file(sim, node, flight)
        or _repeat_imported_failure(sim, node, request)
        or _call_agent(sim, node, flight)
    )
    # An agent with several phases may look at its resource only in the first.
    inspected = flight.inspected or (sim.machines[node], sim.network)
    if outcome.observation:
        flight = replace(flight, observation=outcome.observation)
    remaining_ms = flight.started_at + request.timeout - sim.time
    will_time_out = request.timeout and outcome.after > remaining_ms
    if will_time_out:
        timer = sim.schedule(remaining_ms + KILL_DELAY_MS, events.OperationTimeout(request.resource), node)
        note = outcome.note if isinstance(outcome, ActionPending) else ""
        flight = replace(flight, event=timer, inspected=inspected, note=note)
    elif isinstance(outcome, ActionPending):
        timer = sim.schedule(outcome.after, events.AgentStepDue(request.resource), node)
        flight = replace(flight, event=timer, inspected=inspected, phase=outcome.phase, progress=outcome.progress)
    else:
        exited = events.AgentExited(request.resource, outcome.rc, outcome.reason, outcome.status)
        timer = sim.schedule(outcome.after, exited, node)
        flight = replace(flight, event=timer, inspected=inspected, is_volatile=outcome.is_volatile)
    _set_in_flight(sim, node, flight)


def _call_agent(sim: Simulation, node: str, flight: InFlightOperation) -> ActionOutcome:
    """Run the next phase of an action. An error in the agent fails the operation instead of the simulation."""
    request = flight.request
    agent_spec = request.agent_class, request.provider, request.type
    if not flight.phase:
        agent = find_installed_agent(sim.machines[node], *agent_spec, sim.stub_agents)
    else:  # An action with a phase has begun, and is not affected by changes to its agent's file.
        agent = ScriptAgent() if flight.phase in ScriptAgent.phases else find_agent(*agent_spec, sim.stub_agents)
    if agent is None:
        return _fail_missing_agent(sim, request.type)
    try:
        return agent.execute(AgentCall(sim, node, request, flight.phase, flight.started_at, progress=flight.progress))
    except OSError as error:
        return ActionResult(ERROR, stderr=f"{error.filename}: {error.strerror}\n")
    except Unsupported as error:  # No active command can report the error, so fail the operation.
        return ActionResult(ERROR, str(error))


def _repeat_imported_failure(sim: Simulation, node: str, request: OperationRequest) -> ActionResult | None:
    """Reproduce a failure of this operation from the imported status, because its real cause is unknown."""
    if request.interval:
        return None
    failure = sim.imported_status.failures.get((node, request.resource, request.operation))
    if failure is None:
        return None
    duration_ms = request.timeout + 1 if failure.status == ExecutionStatus.TIMEOUT else failure.exec_ms
    return ActionResult(failure.rc, failure.reason, duration_ms, failure.status)


def _fail_missing_agent(sim: Simulation, name: str) -> ActionResult:
    reason = f"{name}: No such file or directory" if sim.dialect.explains_missing_agents else ""
    return ActionResult(NOT_INSTALLED, reason, after=1, status=ExecutionStatus.NOT_INSTALLED)


def _check_agent_file(sim: Simulation, node: str, flight: InFlightOperation) -> ActionResult | None:
    """Return an error result if the agent's file is missing or not executable, or None if the agent can run.

    Agents without a file can always run. The messages match Pacemaker 2.1.5, which prints the file's full path for
    repeated runs of a recurring operation.
    """
    request = flight.request
    is_script_running = flight.phase in ScriptAgent.phases
    if request.agent_class != "ocf" or is_script_running:
        return None
    if request.type not in AGENTS.get(request.provider, ()):
        agent = find_agent(request.agent_class, request.provider, request.type, sim.stub_agents)
        if agent is None or agent.has_metadata:
            return None
    path = get_agent_path(request.agent_class, request.provider, request.type) or ""
    file = sim.machines[node].find_file(path)
    if file is None:
        return _fail_missing_agent(sim, path if flight.repeat else request.type)
    if file.is_executable:
        return None
    reason = "Child process was unable to execute file" if sim.dialect.explains_missing_agents else ""
    return ActionResult(INSUFFICIENT_PRIVILEGES, reason, after=10)


def _set_in_flight(sim: Simulation, node: str, flight: InFlightOperation) -> None:
    executor = get_executor(sim, node)
    if executor:
        in_flight = {**executor.in_flight, flight.request.resource: flight}
        set_executor(sim, node, replace(executor, in_flight=in_flight))


def _get_in_flight(
    sim: Simulation, event: ScheduledEvent[events.OperationTimer | events.AgentExited]
) -> InFlightOperation | None:
    """Return the operation in progress that an event belongs to; None if the operation has ended or was replaced."""
    executor = get_executor(sim, event.node)
    flight = executor.in_flight.get(event.data.resource) if executor else None
    return flight if flight and flight.event == event.number else None


@on(events.AgentStepDue)
def on_agent_step(sim: Simulation, event: ScheduledEvent[events.AgentStepDue]) -> None:
    """Resume the agent after the delay that it requested."""
    flight = _get_in_flight(sim, event)
    if flight:
        _run_agent_step(sim, event.node, flight)


@on(events.AgentExited)
@requires("execd")
def on_agent_exit(sim: Simulation, event: ScheduledEvent[events.AgentExited]) -> None:
    """Handle the agent's exit."""
    flight = _get_in_flight(sim, event)
    if flight:
        _complete_operation(sim, event.node, flight, event.data.rc, event.data.status, event.data.reason)


@on(events.OperationTimeout)
@requires("execd")
def on_timeout(sim: Simulation, event: ScheduledEvent[events.OperationTimeout]) -> None:
    """Kill an agent that has exceeded its operation's timeout."""
    flight = _get_in_flight(sim, event)
    if flight:
        timeout = flight.request.timeout
        limit = f"{timeout // 1000}s" if timeout >= 1000 else f"{timeout}ms"
        kind = "Fence" if flight.request.agent_class == "stonith" else "Resource"
        reason = flight.note or f"{kind} agent did not complete within {limit}"
        _complete_operation(sim, event.node, flight, ERROR, ExecutionStatus.TIMEOUT, reason)


def _complete_operation(
    sim: Simulation, node: str, flight: InFlightOperation, rc: int, status: int, reason: str
) -> None:
    """End an operation, report its result unless a monitor has merely repeated it, and start the next one."""
    executor = get_executor(sim, node)
    if executor is None:
        return
    request = flight.request
    rest = dict(executor.in_flight)
    del rest[request.resource]
    duration = sim.time - flight.started_at
    recurring, should_report = executor.recurring, not flight.repeat
    if request.interval:
        name = request.name
        old = recurring.get(name)
        if old is not None or not flight.repeat:  # Otherwise, the operation was canceled while it ran.
            timer = _schedule_next_run(sim, node, flight, duration)
            recurring = {**recurring, name: RecurringMonitor(request, timer, rc, status, reason, flight.started_at)}
        if old is not None and (old.rc, old.status) != (rc, status):
            should_report = True
    set_executor(sim, node, replace(executor, in_flight=rest, recurring=recurring))
    if should_report:
        result = OperationResult(
            request, rc, status, reason, flight.started_at, duration, flight.repeat, flight.observation
        )
        sim.emit(events.OperationCompleted(result), node)
    _start_next(sim, node, request.resource)


def _schedule_next_run(sim: Simulation, node: str, flight: InFlightOperation, exec_ms: int) -> int:
    """Schedule the next run of a recurring operation that has just ended, and return the event number."""
    request = flight.request
    if flight.is_volatile or _is_outdated(sim, node, flight):
        # The next result may differ without a further change, so that run must not be skipped.
        return sim.schedule(request.interval, events.MonitorDue(request.name), node)
    return _schedule_recurring(sim, node, request, exec_ms)


def _is_outdated(sim: Simulation, node: str, flight: InFlightOperation) -> bool:
    """Return whether something changed after the agent had looked. That change would not wake a dormant operation."""
    if flight.inspected is None:
        return False
    machine, network = flight.inspected
    return network is not sim.network or not has_same_resources(machine, sim.machines[node])


def _schedule_recurring(sim: Simulation, node: str, request: OperationRequest, exec_ms: int) -> int:
    """Schedule the next run one interval after the current run ends. Runs are skipped while nothing changes."""
    agent = find_agent(request.agent_class, request.provider, request.type, sim.stub_agents)
    wide = agent is not None and agent.wide
    period = request.interval + exec_ms
    return sim.schedule_dormant(period, events.MonitorDue(request.name), node, first=request.interval, wide=wide)


@on(events.MonitorDue)
@requires("execd")
def on_recurring_due(sim: Simulation, event: ScheduledEvent[events.MonitorDue]) -> None:
    """Run a recurring operation again, or later if another operation of its resource is in progress."""
    executor = get_executor(sim, event.node)
    monitor = executor.recurring.get(event.data.name) if executor else None
    if executor is None or monitor is None or monitor.event != event.number:
        return
    if monitor.request.resource in executor.in_flight:
        timer = sim.schedule(monitor.request.interval, events.MonitorDue(name=event.data.name), event.node)
        monitors = {**executor.recurring, event.data.name: replace(monitor, event=timer)}
        set_executor(sim, event.node, replace(executor, recurring=monitors))
        return
    _begin_operation(sim, event.node, monitor.request, repeat=True)


def _start_next(sim: Simulation, node: str, resource: str) -> None:
    """Start the operation that has waited longest for this resource."""
    executor = get_executor(sim, node)
    if executor is None or not executor.queue:
        return
    waiting = next((request for request in executor.queue if request.resource == resource), None)
    if waiting and resource not in executor.in_flight:
        rest = tuple(request for request in executor.queue if request is not waiting)
        set_executor(sim, node, replace(executor, queue=rest))
        _begin_operation(sim, node, waiting)

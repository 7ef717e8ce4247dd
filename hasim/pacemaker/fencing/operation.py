"""A fencing operation from its request to its result.

The fencer that gets the request asks all fencers of its partition for their devices, and has one of them use a device.
If that fails, it tries the device again, then another device, then the next topology level. Every fencer that it can
reach knows of the operation. At the end it tells "fencing-ended".
"""

from __future__ import annotations

import hashlib

from hasim.linux.fast_replace import replace
from hasim.linux.mutable_world import on
from hasim.linux.world import Event
from hasim.pacemaker.daemon_log import pacemaker_log
from hasim.pacemaker.daemons.pacemakerd import daemon_name
from hasim.pacemaker.fencing.agents import PAUSE, UNREACHABLE
from hasim.pacemaker.fencing.device_selection import steps_for
from hasim.pacemaker.fencing.devices import configured, device_on, use_of
from hasim.pacemaker.fencing.self_fencing import resets_itself, wait_for_reset
from hasim.pacemaker.fencing.state import FenceOperation, Phase, Try, fencers, keep, operation_of
from hasim.pacemaker.world import Stage

QUERY, LIST, REPLY, BUSY = 5, 100, 5, 100
"""Durations of a query, of listing a device's targets, of a reply, and of the wait for a busy device, in ms."""
PATIENCE = 1.2
"""The factor by which an operation may exceed the timeout of its actions."""
NO_DEVICE = "No fence device"
HUMAN = "a human"
"""The `delegate` of a manual confirmation."""
GAVE_UP = "No data available"
NO_DEVICE_STATUS, FAILED_STATUS = 105, 1
"""The exit statuses of a tool that waited for a failed operation: without a device, and otherwise."""


def log(stage: Stage, node: str, function: str, text: str, severity: str = "notice") -> None:
    """Write a log line of the fencer."""
    fencer = stage.stacks[node].fencer
    name = daemon_name(stage.dialect, "fenced")
    pacemaker_log(stage, node, name, fencer.pid if fencer else 0, function, text, severity)


def request(
    stage: Stage, node: str, target: str, action: str, client: str, *, timeout: int, delay: int = 0, tolerance: int = 0
) -> FenceOperation:
    """Request the fencing of a target from the fencer on ``node``, and return the operation, which may have ended.

    ``timeout``, ``delay`` and ``tolerance`` are in ms. If an equal operation is in progress, or has succeeded within
    the tolerance, that one is returned.
    """
    log(
        stage,
        node,
        "handle_fence_request",
        f"Client {client} wants to fence ({action}) {target} using any device",
    )
    same = _same(stage, node, target, action, tolerance)
    if same is not None:
        return same
    owner = _relay(stage, node, target)
    number = _identity(stage, target, action, client)
    operation = FenceOperation(number, target, action, client, node, timeout, stage.time, owner, delay)
    text = f"Requesting peer fencing ({action}) targeting {target}"
    log(
        stage,
        owner,
        "initiate_remote_stonith_op",
        f"{text} | id={number[:8]} state=querying base_timeout={timeout // 1000}",
    )
    keep(stage, owner, operation)
    stage.record(
        "fencing",
        target,
        f"{node} asks for {action} of {target}",
        target=target,
        action=action,
        client=client,
        asker=node,
    )
    asks = any(device.check in ("dynamic-list", "status") for device in configured(stage, owner))
    stage.after(QUERY + (LIST if asks else 0), "fence-queried", owner, id=number)
    return operation


def _same(stage: Stage, node: str, target: str, action: str, tolerance: int) -> FenceOperation | None:
    fencer = stage.stacks[node].fencer
    for one in fencer.history(target) if fencer else ():
        if one.action != action:
            continue
        if not one.ended or (one.phase is Phase.DONE and stage.time - one.completed < tolerance):
            return one
    return None


def _relay(stage: Stage, node: str, target: str) -> str:
    """The node that handles the request: another one if the node itself is the target and is not alone."""
    if node != target:
        return node
    return next((name for name in fencers(stage, node) if name != target), node)


def _identity(stage: Stage, target: str, action: str, client: str) -> str:
    text = f"{stage.time} {target} {action} {client} {len(stage.records)}"
    seed = hashlib.md5(text.encode(), usedforsecurity=False).hexdigest()
    return f"{seed[:8]}-{seed[8:12]}-4{seed[13:16]}-a{seed[17:20]}-{seed[20:]}"


def current(stage: Stage, event: Event) -> FenceOperation | None:
    """The operation that an event belongs to; None if it has ended."""
    operation = operation_of(stage, event.node, event.data["id"])
    return operation if operation is not None and not operation.ended else None


@on("fence-queried")
def queried(stage: Stage, event: Event) -> None:
    """Choose nodes and devices after all fencers have reported their devices."""
    operation = current(stage, event)
    if operation is None:
        return
    level, steps = steps_for(stage, operation)
    if not steps:
        if resets_itself(stage, operation.owner, operation.target) and operation.action != "on":
            log(stage, operation.owner, "check_watchdog_fencing_and_wait", wait_for_reset(stage, operation))
            return
        text = f"Couldn't find anyone to fence ({operation.action}) {operation.target} using any device"
        log(stage, operation.owner, "stonith_choose_peer", text)
        finish(stage, operation, NO_DEVICE, NO_DEVICE_STATUS)
        return
    _try(stage, replace(operation, phase=Phase.EXECUTING, level=level, steps=steps))


def _try(stage: Stage, operation: FenceOperation) -> None:
    """Start the first try of the first step, after its delay."""
    way = operation.steps[0][0]
    device = device_on(stage, way.peer, way.device)
    if device is None:
        _failed(stage, operation, "No such device")
        return
    pause = PAUSE if operation.attempt else 0
    if not operation.attempt and not operation.delayed and way.action != "on" and operation.delay >= 0:
        pause = operation.delay + device.delay(operation.target, operation.id)
    operation = replace(operation, attempt=operation.attempt + 1, delegate=way.peer, delayed=True)
    keep(stage, operation.owner, operation)
    if operation.attempt == 1:
        limit = round(operation.timeout * PATIENCE) // 1000
        text = f"Requesting that {way.peer} perform '{way.action}' action targeting {operation.target}"
        client = f"for client {operation.client} ({limit}s, {max(0, operation.delay) // 1000}s)"
        log(stage, operation.owner, "request_peer_fencing", f"{text} | {client}")
    if pause and operation.attempt == 1:
        text = f"Delaying '{way.action}' action targeting {operation.target} using {way.device} for {pause // 1000}s"
        log(stage, way.peer, "schedule_stonith_command", text)
    stage.after(pause, "fence-act", operation.owner, id=operation.id, attempt=operation.attempt)


@on("fence-act")
def act(stage: Stage, event: Event) -> None:
    """Run the fence agent, once the device is free: it handles as many actions at a time as its limit allows.

    A reboot switches the power off and then on again.
    """
    operation = current(stage, event)
    if operation is None or operation.attempt != event.data["attempt"]:
        return
    way = operation.steps[0][0]
    device = device_on(stage, way.peer, way.device)
    if device is None or device.agent is None:
        _failed(stage, operation, "No such device")
        return
    if _busy(stage, way, device.limit):
        stage.after(BUSY, "fence-act", event.node, **event.data)
        return
    action = device.action(way.action)
    effect = device.agent.power(use_of(stage, way.peer, device, operation.target), action)
    if (way.peer, device.id, "start") in stage.brought.failures:  # it could not be started on the real node
        effect = replace(effect, reason=UNREACHABLE)
    limit = device.timeout(way.action, operation.timeout)
    data = {"id": operation.id, "device": way.device, "peer": way.peer}
    if effect.after > limit:
        reason = f"Timer expired: agent did not complete within {limit // 1000}s"
        stage.after(limit, "fence-acted", event.node, **data, reason=reason, action="")
    elif effect.reason or action != "reboot" or not device.agent.in_two_steps:
        stage.after(effect.after, "fence-acted", event.node, **data, reason=effect.reason, action=action)
    else:
        stage.after(effect.after // 2, "fence-cut", event.node, **data, rest=effect.after - effect.after // 2)


def _busy(stage: Stage, way: Try, limit: int) -> bool:
    events = stage.pending("fence-cut", "fence-acted")
    return 0 < limit <= sum((one.data["device"], one.data["peer"]) == (way.device, way.peer) for one in events)


@on("fence-cut")
def cut(stage: Stage, event: Event) -> None:
    """Switch the power off as the first half of a reboot; whether it comes on again does not matter for the result."""
    operation = current(stage, event)
    if operation is None:
        return
    reason = _switch(stage, operation, "off")
    data = {key: event.data[key] for key in ("id", "device", "peer")}
    after = 0 if reason else event.data["rest"]
    stage.after(after, "fence-acted", event.node, **data, reason=reason, action="" if reason else "on", cut=True)


def _switch(stage: Stage, operation: FenceOperation, action: str) -> str:
    """Switch the target by the device's hardware; return why that failed, or ""."""
    way = operation.steps[0][0]
    device = device_on(stage, way.peer, way.device)
    if device is None or device.agent is None:
        return "No such device"
    return device.agent.switch(use_of(stage, way.peer, device, operation.target), action)


@on("fence-acted")
def acted(stage: Stage, event: Event) -> None:
    """Finish a try: execute its last action unless the agent has failed, and evaluate the result."""
    operation = current(stage, event)
    if operation is None:
        return
    way = operation.steps[0][0]
    reason: str = event.data["reason"]
    if not reason and event.data["action"]:
        found = _switch(stage, operation, event.data["action"])
        reason = "" if event.data.get("cut") else found
    _log_try(stage, operation, way, reason)
    device = device_on(stage, way.peer, way.device)
    if not reason:
        _succeeded(stage, operation)
    elif device and operation.attempt < device.tries(way.action) and not _out_of_time(stage, operation):
        _try(stage, operation)
    else:
        _failed(stage, operation, reason)


def _log_try(stage: Stage, operation: FenceOperation, way: Try, reason: str) -> None:
    status = f"returned 1 ({reason})" if reason else "returned 0"
    text = f"Operation '{way.action}' [{operation.attempt}] targeting {operation.target} using {way.device} {status}"
    log(
        stage, way.peer, "log_async_result", f"{text} | call 2 from {operation.client}", "error" if reason else "notice"
    )
    if reason:
        said = f"{way.device} on {way.peer} fails to {way.action} {operation.target}: {reason}"
        details = {"target": operation.target, "device": way.device, "peer": way.peer, "action": way.action}
        stage.record("fence-failed", operation.target, said, **details, reason=reason)


def _out_of_time(stage: Stage, operation: FenceOperation) -> bool:
    return stage.time - operation.begun >= operation.timeout * PATIENCE


def _succeeded(stage: Stage, operation: FenceOperation) -> None:
    used = (*operation.used, operation.steps[0][0].device)
    operation = replace(operation, steps=operation.steps[1:], attempt=0, used=used)
    if operation.steps:
        _try(stage, operation)
    else:
        finish(stage, operation)


def _failed(stage: Stage, operation: FenceOperation, reason: str) -> None:
    """Continue with the next try of this step, else with the next topology level; else the operation fails."""
    first, *rest = operation.steps
    ways = first[1:]
    if not _out_of_time(stage, operation):
        if ways:
            _try(stage, replace(operation, steps=(ways, *rest), attempt=0))
            return
        level, steps = steps_for(stage, operation, operation.level) if operation.level else (0, ())
        if steps:
            _try(stage, replace(operation, level=level, steps=steps, attempt=0))
            return
        if resets_itself(stage, operation.owner, operation.target) and operation.action != "on":
            log(stage, operation.owner, "check_watchdog_fencing_and_wait", wait_for_reset(stage, operation))
            return
    finish(stage, operation, reason, FAILED_STATUS)


@on("fence-assumed")
def assumed(stage: Stage, event: Event) -> None:
    """Hold the target to be fenced when its watchdog must have reset it; nobody looks whether it did."""
    operation = current(stage, event)
    if operation is not None:
        text = f"Self-fencing ({operation.action}) by {operation.target} for {operation.client} assumed complete"
        log(stage, operation.owner, "remote_op_watchdog_done", f"{text} | id={operation.id[:8]}")
        finish(stage, operation)


def finish(
    stage: Stage, operation: FenceOperation, reason: str = "", errno: int = 0, *, at: str = ""
) -> FenceOperation:
    """Record the end of an operation at every fencer that its owner (or ``at``) reaches, and tell "fencing-ended"."""
    at = at or operation.owner
    phase = Phase.FAILED if reason else Phase.DONE
    ended = replace(operation, phase=phase, completed=stage.time, reason=reason, errno=errno, steps=())
    keep(stage, at, ended)
    said = f"Error occurred ({reason})" if reason else "OK (complete)"
    by = f"{ended.delegate}" if ended.delegate else "unknown node"
    text = f"Operation '{ended.action}' targeting {ended.target} by {by} for {ended.client}@{ended.origin}: {said}"
    log(stage, at, "finalize_op", f"{text} | id={ended.id[:8]}", "error" if reason else "notice")
    kind, verb = ("fencing-failed", "fails") if reason else ("fenced", "has succeeded")
    words = f"{ended.action} of {ended.target} {verb}" + (f": {reason}" if reason else f" (by {by})")
    details = {"target": ended.target, "action": ended.action, "delegate": ended.delegate, "devices": list(ended.used)}
    stage.record(kind, ended.target, words, **details, client=ended.client, reason=reason)
    stage.after(REPLY, "fencing-ended", at, operation=ended)
    return ended


def confirm_manually(stage: Stage, node: str, target: str, client: str) -> FenceOperation:
    """Record a person's confirmation that the target is down; operations in progress against it count as successful.

    Nothing checks the confirmation: if it is wrong, the same resources may run twice.
    """
    log(stage, node, "fenced_handle_manual_confirmation", f"Received manual confirmation that {target} has been fenced")
    number = _identity(stage, target, "off", client)
    operation = FenceOperation(number, target, "off", client, node, 0, stage.time, node, delegate=HUMAN)
    return finish(stage, operation)

"""`pcs resource disable` and `safe-disable`, which stop resources, optionally after simulating the effects."""

from collections import Counter

from hasim.core.cib import Cib, Element
from hasim.simulator.tools.pcs.command_registry import command
from hasim.simulator.tools.pcs.errors import PcsUsageError
from hasim.simulator.tools.pcs.invocation import Invocation, format_quoted_list
from hasim.simulator.tools.pcs.resource.state import (
    list_unique_ids,
    resolve_resources,
    set_meta_for_all,
    warn_unmanaged,
)
from hasim.simulator.tools.pcs.resource.wait import wait_for
from hasim.simulator.tools.pcs.simulation import SimulatedOperation, SimulationResult, simulate_transition
from hasim.simulator.tools.pcs.stonith.deprecation import warn_about_stonith

_NO_RESOURCES_MESSAGE = "You must specify resource(s) to disable"


@command("resource disable", "<resource or tag id>...", options="--wait --brief --safe --simulate --no-strict -f")
def disable_resources(run: Invocation, words: list[str]) -> None:
    """Disable resources. With --safe, the command fails if any other resource would be affected. With --no-strict,
    it fails only if one would be stopped or demoted. Use --simulate to preview the result, and add --brief to list
    only the other affected resources."""
    if not words:
        raise PcsUsageError(_NO_RESOURCES_MESSAGE)
    warn_about_stonith(run, words, "pcs stonith disable")
    disable(run, words)


def disable(run: Invocation, words: list[str]) -> None:
    """Stop resources or fence devices and keep them stopped."""
    if not words:
        raise PcsUsageError(_NO_RESOURCES_MESSAGE)
    _check_options(run)
    _disable(run, words, safe=bool({"--safe", "--no-strict"} & set(run.options)))


def _check_options(run: Invocation) -> None:
    given = set(run.options)
    together = sorted({"-f", "--simulate", "--wait"} & given, key=lambda name: name.strip("-"), reverse=True)
    if len(together) > 1:
        raise PcsUsageError(f"Only one of {format_quoted_list(together)} can be used")
    for option, others in (("--simulate", ("-f", "--safe", "--wait")), ("--safe", ("-f",)), ("--no-strict", ("-f",))):
        conflicting = [name for name in others if name in given]
        if option in given and conflicting:
            raise PcsUsageError(f"'{option}' cannot be used with {format_quoted_list(conflicting)}")
    if "--brief" in given and not given & {"--simulate", "--safe", "--no-strict"}:
        raise PcsUsageError("'--brief' cannot be used without '--simulate' or '--safe'")


@command("resource safe-disable", "<resource or tag id>...", options="--brief --force --no-strict --simulate --wait")
def safe_disable(run: Invocation, words: list[str]) -> None:
    """Disable resources, provided that no other resource is affected. --force skips this check."""
    run.require_node()
    conflicting = [name for name in ("--no-strict", "--simulate") if name in run.options]
    if run.force and conflicting:
        raise PcsUsageError(f"'--force' cannot be used with {format_quoted_list(conflicting)}")
    if run.force:
        run.warn("option '--force' is specified therefore checks for disabling resource safely will be skipped")
    if not words:
        raise PcsUsageError(_NO_RESOURCES_MESSAGE)
    warn_about_stonith(run, words, "pcs stonith disable")
    _disable(run, words, safe=not run.force)


def _disable(run: Invocation, words: list[str], *, safe: bool) -> None:
    resources = resolve_resources(run, words)
    ids = list_unique_ids(resources)
    warn_unmanaged(run, ids)
    run.raise_if_failed()
    cib = set_meta_for_all(run.cib, ids, "target-role", "Stopped")
    if "--simulate" in run.options:
        return _simulate(run, cib, resources)
    if safe:
        simulated = simulate_transition(run, cib)
        _check_others(run, simulated, resources)
    run.store(cib)
    for id in words:
        wait_for(run, id, running=False)
    return None


def _find_affected(run: Invocation, operations: tuple[SimulatedOperation, ...], resources: list[Element]) -> list[str]:
    """Find the other resources that the simulation affects. With `--no-strict`, only stops and demotions count."""
    inside = {inner.id for resource in resources for inner in resource.walk()}
    others = [operation for operation in operations if operation.resource not in inside]
    if "--no-strict" not in run.options:
        return sorted({resource_id.resource for resource_id in others})
    left: set[str] = set()
    for down, up in (("stop", "start"), ("demote", "promote")):
        count = Counter[str]()
        for resource_id in others:
            count[resource_id.resource] += (resource_id.kind == down) - (resource_id.kind == up)
        left |= {resource for resource, number in count.items() if number > 0}
    return sorted(left)


def _simulate(run: Invocation, cib: Cib, resources: list[Element]) -> None:
    """Print the simulated transition. With `--brief`, print only the other affected resources."""
    simulated = simulate_transition(run, cib)
    if "--brief" not in run.options:
        run.out(simulated.text)
        return
    others = _find_affected(run, simulated.operations, resources)
    if others:
        run.out("\n".join(others))


def _check_others(run: Invocation, simulated: SimulationResult, resources: list[Element]) -> None:
    """Abort if disabling the resources would affect others."""
    others, ids = _find_affected(run, simulated.operations, resources), list_unique_ids(resources)
    if not others:
        return
    run.error(
        f"Disabling specified resource{'s' * (len(ids) > 1)} would have an effect on "
        f"{'these resources' if len(others) > 1 else 'this resource'}: {format_quoted_list(others)}"
    )
    if "--brief" not in run.options:
        run.err(f"\nSimulation result:\n{simulated.text}")
    run.raise_if_failed()

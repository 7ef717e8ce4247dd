"""The steps of a transition's execution as text."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from hasim.pacemaker.scheduler.summary_text import summary_lines
from hasim.pacemaker.simulate.transition import SimulatedAction

__all__ = ["format_steps", "summary_lines"]


def format_steps(steps: Iterable[SimulatedAction]) -> Iterator[tuple[str, bool]]:
    """Yield the lines about the executed steps: (text, whether it is a list item)."""
    for step in steps:
        yield _format_step(step), True
        if step.failed is not None:
            yield f"Pretending action {step.action.id} failed with rc={step.failed.rc}", False
            for attribute, value, id in step.notes:
                yield f"Injecting attribute {attribute}={value} into /node_state '{id}'", True


def _format_step(step: SimulatedAction) -> str:
    action = step.action
    if action.kind == "pseudo_event":
        where = f" on {action.node}" if action.node else ""
        return f"Pseudo action:   {action.operation_key}{where}"
    if action.operation == "stonith":
        return f"Fencing {action.node} ({action.attributes.get('CRM_meta_stonith_action', '')})"
    if action.kind == "crm_event":
        target = f"for {action.primitive.id} " if action.primitive else ""
        return f"Cluster action:  {action.operation} {target}on {action.node}"
    interval = f"={action.interval_ms}" if action.interval_ms and action.operation != "delete" else ""
    return f"Resource action: {step.resource:<15} {action.operation}{interval} on {action.node}"

"""Checks for common configuration mistakes, shared by `Session.why` and ``hasim check``."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace

from hasim.core.resource import Primitive
from hasim.core.scheduler import Decision
from hasim.explain.explanation import Explanation, add_statements
from hasim.explain.mistakes import dependencies, options, resources, roles
from hasim.explain.mistakes.mistake import Mistake, Symptom
from hasim.explain.remedies import Remedy
from hasim.explain.remedies.changes import adapt_changes
from hasim.explain.scheduling.what_if import CibEdit
from hasim.explain.statement import WARNING

__all__ = ["Mistake", "add_mistakes", "find_config_errors"]

MAX_CORRECTIONS = 4
"""The maximum number of scheduler runs for finding the mistake that decides a resource's state."""
_CHECKS = (
    options.check_options,
    roles.check_roles,
    roles.check_promotion,
    resources.check_failed_stops,
    resources.check_parameters,
    resources.check_duplicate_addresses,
    resources.check_cloned_addresses,
    dependencies.check_shared_devices,
    dependencies.check_drbd_colocation,
    dependencies.check_clone_colocations,
    dependencies.check_orders_and_addresses,
    resources.check_fence_targets,
    resources.check_locations,
    resources.check_uncloned_pings,
    resources.check_ping_hosts,
    resources.check_connectivity,
    resources.check_monitors,
    dependencies.check_storage,
)


def find_config_errors(decision: Decision) -> tuple[Mistake, ...]:
    """Return the mistakes in a scheduled cluster that can be found without injecting a fault."""
    errors: dict[str, Mistake] = {}
    for error in (error for check in _CHECKS for error in check(decision.cluster)):
        errors.setdefault(error.key, error)
    return tuple(errors.values())


def add_mistakes(
    explanation: Explanation, decision: Decision, leaf: Primitive, changes_outcome: Callable[[CibEdit], bool]
) -> Explanation:
    """Add the mistakes that concern a primitive to its explanation.

    A mistake comes first only if its correction changes the scheduler's decision or the primitive shows its symptom.
    """
    lang = explanation.lang
    errors = sorted(find_config_errors(decision), key=lambda error: leaf.top.id not in error.related)
    own = [error for error in errors if leaf.top.id in error.related]
    symptoms = {Symptom.PLACEMENT} if explanation.situation.startswith("running") else set()
    failed = (item.operation for item in decision.cluster.failures if item.resource.top is leaf.top)
    if any(item.operation == "start" or (item.operation == "monitor" and not item.interval_ms) for item in failed):
        symptoms.add(Symptom.FAILURE)
    corrections = [(error, error.correction) for error in errors if error.correction][:MAX_CORRECTIONS]
    deciding = [error for error, correction in corrections if changes_outcome(correction)]
    deciding += (error for error in own if error.symptom in symptoms)
    # Omit the constraints and failures that the explanation already names.
    named = {name for cause in explanation.causes for name in (*cause.elements, *cause.fields.values())}
    shown = [error for error in own if error.fields.get("element") not in named]
    warnings = [error.to_statement(WARNING) for error in shown]
    cib = decision.cluster.cib
    first, last = (
        [
            replace(item, changes=adapt_changes(item.changes, cib))
            for error in group
            for item in error.list_remedies(lang)
        ]
        for group in (deciding, shown)
    )
    result = add_statements(explanation, deciding[0].to_statement() if deciding else None, *warnings)

    def list_remedies() -> list[Remedy]:
        remedies = {remedy.changes: remedy for remedy in (*first, *explanation.remedies)}
        return [*remedies.values(), *dict.fromkeys(remedy for remedy in last if remedy.changes not in remedies)]

    return replace(result, find_remedies=list_remedies)

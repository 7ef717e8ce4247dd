"""Checks for common configuration mistakes, shared by `Session.why` and ``hasim check``."""

from collections.abc import Callable, Iterable
from dataclasses import replace

from hasim.core.cib import Cib
from hasim.core.resource import Primitive
from hasim.core.scheduler import Decision
from hasim.explain.explanation import RUNNING_SITUATIONS, Explanation, add_statements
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
    options.check_instances_per_node,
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
    resources.check_maintenance,
    dependencies.check_storage,
)


def find_config_errors(decision: Decision) -> tuple[Mistake, ...]:
    """Return the mistakes in a scheduled cluster that can be found without injecting a fault."""
    errors: dict[str, Mistake] = {}
    for check in _CHECKS:
        for error in check(decision.cluster):
            errors.setdefault(error.key, error)
    return tuple(errors.values())


def add_mistakes(
    explanation: Explanation, decision: Decision, leaf: Primitive, changes_outcome: Callable[[CibEdit], bool]
) -> Explanation:
    """Add the mistakes that concern a primitive to its explanation.

    A mistake comes first only if its correction changes the scheduler's decision or the primitive shows its symptom.
    """
    errors = find_config_errors(decision)
    # A mistake elsewhere can decide too, but only those that concern this resource become warnings.
    own = [error for error in errors if leaf.top.id in error.related]
    others = [error for error in errors if leaf.top.id not in error.related]
    symptoms = _list_symptoms(explanation, decision, leaf)
    deciding = _select_decisive([*own, *others], changes_outcome)
    deciding += [error for error in own if error.symptom in symptoms]

    # Omit the constraints and failures that the explanation already names.
    named: set[str] = set()
    for cause in explanation.causes:
        named.update(cause.elements, cause.fields.values())
    unmentioned = [error for error in own if error.fields.get("element") not in named]
    headline = deciding[0].to_statement() if deciding else None
    warnings = [error.to_statement(WARNING) for error in unmentioned]
    first_fixes = _list_fixes(deciding, decision.cluster.cib, explanation.lang)
    last_fixes = _list_fixes(unmentioned, decision.cluster.cib, explanation.lang)

    def list_remedies() -> list[Remedy]:
        # The fixes of the deciding mistakes come first and those of the warnings last, without repetitions.
        leading = {remedy.changes: remedy for remedy in (*first_fixes, *explanation.remedies)}
        trailing = dict.fromkeys(remedy for remedy in last_fixes if remedy.changes not in leading)
        return [*leading.values(), *trailing]

    return replace(add_statements(explanation, headline, *warnings), find_remedies=list_remedies)


def _list_symptoms(explanation: Explanation, decision: Decision, leaf: Primitive) -> set[Symptom]:
    """Return what a mistake could explain about a primitive: where it runs, or why a start or a probe failed."""
    symptoms = set()
    if explanation.situation in RUNNING_SITUATIONS:
        symptoms.add(Symptom.PLACEMENT)
    for failure in decision.cluster.failures:
        task = failure.operation.operation
        is_probe = task == "monitor" and not failure.operation.interval_ms
        if failure.resource.top is leaf.top and (task == "start" or is_probe):
            symptoms.add(Symptom.FAILURE)
    return symptoms


def _select_decisive(errors: Iterable[Mistake], changes_outcome: Callable[[CibEdit], bool]) -> list[Mistake]:
    """Try the first few corrections, and return the mistakes whose correction changes the outcome."""
    corrections = [(error, error.correction) for error in errors if error.correction]
    return [error for error, correction in corrections[:MAX_CORRECTIONS] if changes_outcome(correction)]


def _list_fixes(errors: Iterable[Mistake], cib: Cib, lang: str) -> list[Remedy]:
    """Return the remedies of some mistakes, adapted to a CIB."""
    remedies = (remedy for error in errors for remedy in error.list_remedies(lang))
    return [replace(remedy, changes=adapt_changes(remedy.changes, cib)) for remedy in remedies]

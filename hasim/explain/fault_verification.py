"""The check that the faults which an explanation names still exist, by running each resource again on a copy."""

from collections import defaultdict
from collections.abc import Sequence

from hasim.explain import categories
from hasim.explain.advice.try_cleanups import CleanupTester
from hasim.explain.cause import (
    format_names,
    list_cause_changes,
)
from hasim.explain.explanation import Explanation, add_statements, select_statements
from hasim.explain.remedies import RemedyChange, changes
from hasim.explain.statement import ACTUAL_STATE, AGENT_ERROR, Statement

MAX_RETESTS = 4
"""The number of failures of one explanation that are tested before it is worded."""


class FaultVerifier:
    """Brings the errors that an explanation quotes up to date."""

    def __init__(self, cleanups: CleanupTester, lang: str) -> None:
        self._cleanups = cleanups
        self._lang = lang

    def verify(self, explanation: Explanation) -> Explanation:
        """Return an explanation with the errors that occur now, including one that a requested stop hides."""
        return self._add_masked_fault(self._update_faults(explanation))

    def _update_faults(self, explanation: Explanation) -> Explanation:
        """Replace the error of a past failure with the one that occurs now, and name the nodes that work again."""
        # A failure that a missing constraint or another mistake explains needs no retest.
        causes = [cause for cause in explanation.causes if cause.key != "missing-constraint"]
        cannot_start = any(cause.key in categories.CANNOT_START for cause in causes)
        may_have_fault = explanation.is_problem or explanation.agent_error or cannot_start
        if explanation.mistake or not may_have_fault:
            return explanation
        cleanups = [change for change in list_cause_changes(causes) if change.key in changes.CLEANUPS]
        errors = self._state_current_errors(explanation, cleanups)
        recoveries = self._state_recoveries(cleanups)
        return add_statements(explanation, *errors, *recoveries, replacing=AGENT_ERROR)

    def _state_current_errors(self, explanation: Explanation, cleanups: Sequence[RemedyChange]) -> list[Statement]:
        """State the first error that a retest shows. Without one, the recorded errors stay unless all were tested.

        Each of `cleanups` names a resource and a node on which it failed. A retest runs it there again, on a copy.
        """
        tested_count = 0
        for cleanup in cleanups[:MAX_RETESTS]:
            retest = self._cleanups.retest(cleanup)
            if retest is None:
                continue
            if retest.error:
                fields = {
                    "resource": cleanup.fields["resource"],
                    "node": cleanup.fields["node"],
                    "text": retest.error.text,
                }
                return [Statement(AGENT_ERROR, f"hidden_cause.{retest.error.kind}", fields)]
            tested_count += 1
        if cleanups and tested_count == len(cleanups):
            return []  # No retest shows an error, so the recorded ones are out of date.
        return select_statements(explanation, AGENT_ERROR)

    def _state_recoveries(self, cleanups: Sequence[RemedyChange]) -> list[Statement]:
        """State for each resource the nodes on which it works again after a mere cleanup."""
        working: dict[str, set[str]] = defaultdict(set)
        for cleanup in cleanups[:MAX_RETESTS]:
            retest = self._cleanups.retest(cleanup)
            # A retest runs the resource again on a copy of the world, and suggests no repairs if it works.
            if retest and not retest.repairs:
                working[cleanup.fields["resource"]].add(cleanup.fields["node"])
        statements = []
        for resource in sorted(working):
            fields = {"resource": resource, "nodes": format_names(sorted(working[resource]), self._lang)}
            statements.append(Statement(ACTUAL_STATE, "actual_state.only-cleanup", fields))
        return statements

    def _add_masked_fault(self, explanation: Explanation) -> Explanation:
        """Add the error with which a deliberately stopped resource would fail again if it were started."""
        name = explanation.primitive
        if explanation.situation != "stopped" or not explanation.is_requested:
            return explanation
        failed_nodes = sorted(node for resource, node in self._cleanups.simulated_failures if resource == name)
        for node in failed_nodes[:MAX_RETESTS]:
            retest = self._cleanups.retest(changes.clean_up(name, node, active={}, failed=()))
            # The text must be an error message. For other kinds, it may be a URL or a path.
            if retest and retest.error and retest.error.kind == "error":
                fields = {"resource": name, "node": node, "text": retest.error.text}
                return add_statements(explanation, Statement(AGENT_ERROR, "hidden_cause.masked", fields))
        return explanation

"""Explain the status recorded in a CIB, without simulating machines."""

from collections.abc import Container, Iterator
from dataclasses import replace
from datetime import UTC, tzinfo

from hasim.core.cib import Cib
from hasim.core.cib.timestamp import read_timestamp
from hasim.explain import categories
from hasim.explain.causes.activity import describe_other_actions, note_fencing, note_operations
from hasim.explain.causes.node import explain_scheduled_node
from hasim.explain.causes.resource import ResourceExplainer, find_unsettled_resources
from hasim.explain.explanation import Explanation, screen_remedies
from hasim.explain.mistakes.checks import find_config_errors
from hasim.explain.runtime_facts import infer_runtime_facts
from hasim.explain.scheduling.transition_prediction import resolve_primitives
from hasim.explain.scheduling.what_if import WhatIfScheduler, count_affordable_runs
from hasim.i18n import translate
from hasim.importers.scheduler_forecast import has_status, simulate_startup
from hasim.simulator.stack.agents.node_attributes import find_external_attributes

_WORK_LIMIT = 6_000
_MIN_EXPLAINED, _MAX_EXPLAINED = 3, 60


class CibExplainer:
    """An explainer for the resources and nodes in a CIB. A CIB without a status is assumed to be fully started.

    `zone` is the time zone for date rules. `is_status_assumed` means that the status comes from `simulate_startup`.
    """

    def __init__(self, cib: Cib, lang: str = "en", zone: tzinfo = UTC, *, is_status_assumed: bool = False) -> None:
        self.cib = cib if has_status(cib) else simulate_startup(cib)
        self.now = read_timestamp(self.cib)
        self._scheduler = WhatIfScheduler(self.cib, self.now, zone)
        self._decision = self._scheduler.schedule(explain=True)
        self._facts = infer_runtime_facts(self.cib, self.now)
        if is_status_assumed or not has_status(cib):
            self._facts = replace(self._facts, unknown_attributes=find_external_attributes(cib), is_status_assumed=True)
        self._lang, self._zone = lang, zone

    def why(self, name: str) -> Explanation:
        """Explain a resource or node. Raise KeyError for an unknown name."""
        cluster = self._decision.cluster
        if not resolve_primitives(cluster, name) and cluster.node(name) is not None:
            explanation = explain_scheduled_node(self._decision, name, self._lang, self._facts, self._zone)
            return screen_remedies(explanation, self._scheduler)
        return ResourceExplainer(self._scheduler, name, self._lang, self._facts, self._decision).explain()

    def format_lines(self, name: str = "") -> list[str]:
        """Return the full explanation of `name`, or one line per finding if `name` is empty."""
        if name:
            explanation = self.why(name)
            caveat = ["", translate("explanation.untried", self._lang)] if explanation.remedies else []
            return [*explanation.format_lines(), *caveat]
        lines = list(dict.fromkeys(self._iter_findings()))
        if self._facts.is_status_assumed:
            return [*lines, translate("explanation.no-status" if lines else "explanation.no-status.only", self._lang)]
        return (
            lines
            or [*describe_other_actions(self._decision, self._lang)]
            or [translate("explanation.healthy", self._lang)]
        )

    def _iter_findings(self) -> Iterator[str]:
        """Yield unsettled resources, unavailable nodes and failed operations, then configuration mistakes."""
        decision, cluster, lang = self._decision, self._decision.cluster, self._lang
        names = find_unsettled_resources(decision)
        limit = count_affordable_runs(cluster, _WORK_LIMIT, _MIN_EXPLAINED, _MAX_EXPLAINED)
        explanations = [self.why(name) for name in names[:limit]]
        yield from (explanation.cause for explanation in explanations)
        if names[limit:]:
            yield translate("explanation.unexplained", lang, names=", ".join(names[limit:]))
        for node in cluster.nodes:
            if not node.available:
                yield explain_scheduled_node(decision, node.name, lang, self._facts, self._zone).cause
        yield from (note_fencing(row, lang).describe(lang) for row in decision.summary.fencing)
        causes = [cause for explanation in explanations for cause in explanation.causes]
        yield from (
            note.describe(lang)
            for note in note_operations(decision, dict.fromkeys(cluster.leaves()), causes, self._zone)
        )
        if not cluster.quorate and not any(cause.key in categories.LACKS_QUORUM for cause in causes):
            yield translate("explanation.no-quorum", lang, policy=cluster.options.no_quorum_policy)
        told = {statement for item in explanations for statement in item.headline}
        yield from self._iter_mistakes(told)

    def _iter_mistakes(self, told: Container[object]) -> Iterator[str]:
        """Yield the certain configuration mistakes that have a symptom or a correction and are not yet `told`."""
        for error in find_config_errors(self._decision):
            is_relevant = error.symptom or error.correction
            if is_relevant and error.is_certain and error.to_statement() not in told:
                yield error.describe(self._lang)

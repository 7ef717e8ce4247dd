"""Explain the status recorded in a CIB, without simulating machines."""

from __future__ import annotations

from datetime import UTC, tzinfo

from hasim.cib import Cib
from hasim.cib.timestamp import read_timestamp
from hasim.explain.explanation import Explanation
from hasim.explain.node import explain_node
from hasim.explain.resource import explain_resource, find_problem_resources
from hasim.explain.runtime_facts import infer_runtime_facts
from hasim.explain.transition_prediction import resolve_primitives
from hasim.i18n import translate
from hasim.importers.scheduler_forecast import has_status, simulate_startup
from hasim.pacemaker.scheduler.unpack.cib import unpack_cluster


class CibExplainer:
    """Explain resources and nodes in a CIB. One without a status is assumed to be fully started.

    `zone` is the time zone for date rules.
    """

    def __init__(self, cib: Cib, lang: str = "en", zone: tzinfo = UTC) -> None:
        self.cib = cib if has_status(cib) else simulate_startup(cib)
        self.now = read_timestamp(self.cib)
        self._cluster = unpack_cluster(self.cib, self.now, zone=zone)
        self._witness = infer_runtime_facts(self.cib, self.now)
        self._lang, self._zone = lang, zone

    def why(self, name: str) -> Explanation:
        """Explain a resource or node. Raise KeyError for an unknown name."""
        if not resolve_primitives(self._cluster, name) and self._cluster.node(name) is not None:
            return explain_node(self.cib, self.now, name, lang=self._lang, facts=self._witness, zone=self._zone)
        return explain_resource(self.cib, self.now, name, lang=self._lang, facts=self._witness, zone=self._zone)

    def format_lines(self, name: str = "") -> list[str]:
        """Return the full explanation of `name` or, without one, a line for each resource or node with a problem."""
        if name:
            return self.why(name).format_lines()
        names = find_problem_resources(self.cib, self.now, zone=self._zone)
        names += [node.name for node in self._cluster.nodes if not node.available]
        causes = list(dict.fromkeys(self.why(subject).cause for subject in names))
        return causes or [translate("answer.all_well", self._lang)]

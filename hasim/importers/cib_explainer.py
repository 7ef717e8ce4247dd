"""Answers "why?" for a saved configuration with its status, without simulating any machine."""

from __future__ import annotations

from datetime import UTC, tzinfo

from hasim.cib import Cib
from hasim.cib.timestamp import read_timestamp
from hasim.explain.explanation import Explanation
from hasim.explain.node import explain_node
from hasim.explain.predicted_state import resolve_primitives
from hasim.explain.resource import explain_resource, find_problem_resources
from hasim.explain.runtime_facts import infer_runtime_facts
from hasim.i18n import translate
from hasim.importers.scheduler_forecast import has_status, simulate_startup
from hasim.pacemaker.scheduler.unpack.cib import unpack_cluster


class CibExplainer:
    """A CIB to ask questions about; one without a status is assumed to be completely up and settled.

    `zone` is the time zone in which the rules with dates are read.
    """

    def __init__(self, cib: Cib, lang: str = "en", zone: tzinfo = UTC) -> None:
        self.cib = cib if has_status(cib) else simulate_startup(cib)
        self.now = read_timestamp(self.cib)
        self._cluster = unpack_cluster(self.cib, self.now, zone=zone)
        self._witness = infer_runtime_facts(self.cib, self.now)
        self._lang, self._zone = lang, zone

    def why(self, name: str) -> Explanation:
        """The answer about a resource or a node. Raises KeyError for another name."""
        if not resolve_primitives(self._cluster, name) and self._cluster.node(name) is not None:
            return explain_node(self.cib, self.now, name, lang=self._lang, witness=self._witness, zone=self._zone)
        return explain_resource(self.cib, self.now, name, lang=self._lang, witness=self._witness, zone=self._zone)

    def format_lines(self, name: str = "") -> list[str]:
        """The whole answer; without a name, the first line about each resource or node with a problem."""
        if name:
            return self.why(name).format_lines()
        names = find_problem_resources(self.cib, self.now, zone=self._zone)
        names += [node.name for node in self._cluster.nodes if not node.available]
        found = list(dict.fromkeys(self.why(each).cause for each in names))
        return found or [translate("answer.all_well", self._lang)]

"""Answers "why?" for a saved configuration with its status, without simulating any machine."""

from __future__ import annotations

from datetime import UTC, tzinfo

from hasim.cib import Cib
from hasim.cib.timestamp import moment_of
from hasim.explain.explanation import Answer
from hasim.explain.node import why_node
from hasim.explain.observed import witness_of
from hasim.explain.predicted_state import instances
from hasim.explain.resource import in_trouble, why
from hasim.i18n import say
from hasim.importers.scheduler_forecast import has_status, started
from hasim.pacemaker.scheduler.unpack.cib import unpack_cluster


class Asked:
    """A CIB to ask questions about; one without a status is assumed to be completely up and settled.

    `zone` is the time zone in which the rules with dates are read.
    """

    def __init__(self, cib: Cib, lang: str = "en", zone: tzinfo = UTC) -> None:
        self.cib = cib if has_status(cib) else started(cib)
        self.now = moment_of(self.cib)
        self._cluster = unpack_cluster(self.cib, self.now, zone=zone)
        self._witness = witness_of(self.cib, self.now)
        self._lang, self._zone = lang, zone

    def why(self, name: str) -> Answer:
        """The answer about a resource or a node. Raises KeyError for another name."""
        if not instances(self._cluster, name) and self._cluster.node(name) is not None:
            return why_node(self.cib, self.now, name, lang=self._lang, witness=self._witness, zone=self._zone)
        return why(self.cib, self.now, name, lang=self._lang, witness=self._witness, zone=self._zone)

    def lines(self, name: str = "") -> list[str]:
        """The whole answer; without a name, the first line about each resource or node with a problem."""
        if name:
            return self.why(name).lines()
        names = in_trouble(self.cib, self.now, zone=self._zone)
        names += [node.name for node in self._cluster.nodes if not node.available]
        found = list(dict.fromkeys(self.why(each).cause for each in names))
        return found or [say("answer.all_well", self._lang)]

"""Questions about a cluster's state, shared by quizzes, the pre/post-test and ``%%predict``."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from itertools import combinations
from typing import Final

from hasim.course.predicates import find_tied_nodes
from hasim.i18n import format_list, translate
from hasim.session import Session
from hasim.views.labels import format_fail_count

NOWHERE: Final = "nowhere"
SEVERAL: Final = "several"
"""An answer that matches any set of two or more nodes."""
MAX_SUBSET_NODES: Final = 4
"""The largest cluster for which every subset of nodes is offered as an answer."""


@dataclass(frozen=True, slots=True)
class ClusterQuestion:
    """A question whose correct answer is computed from a session.

    Answers are strings. A set of nodes is sorted and comma-separated, and the empty set is ``"nowhere"``.

    Parameters
    ----------
    kind : {"where", "fail_count", "online", "role"}
        What is asked: the nodes that run `resource`, the fail count of `resource` on `node`, the nodes that `node`
        sees online, or the role of `resource` on `node`. Subclasses add other kinds by overriding `solve`.
    resource : str, optional
        The id of a primitive.
    node : str, optional
        A node name.

    Examples
    --------
    >>> session = Session("tutorial")
    >>> session.kill("httpd")
    >>> ClusterQuestion("where", "httpd").solve(session)
    'node1'
    >>> ClusterQuestion("fail_count", "httpd", "node1").solve(session)
    '1'
    """

    kind: str
    resource: str = ""
    node: str = ""

    def solve(self, session: Session, since: float = 0.0) -> str:
        """Compute the correct answer.

        Parameters
        ----------
        session : Session
            The session to inspect. It is not modified.
        since : float, default 0
            When the question was asked, in simulated seconds. Only questions about events use it.

        Returns
        -------
        str
            The answer, or ``""`` if it depends on the cluster status and no node can report it.
        """
        if self.kind == "where":
            return ",".join(sorted(session.running().get(self.resource, ()))) or NOWHERE
        view = session.view(self.node if self.kind == "online" else None)
        if view is None:
            return ""
        if self.kind == "online":
            return ",".join(sorted(node for node, state in view.nodes.items() if state == "online")) or NOWHERE
        if self.kind == "role":
            return view.resources[self.resource].get(self.node, "Stopped")
        return format_fail_count(view.failcounts.get(self.resource, {}).get(self.node, 0))

    def is_tied(self, answer: str, session: Session, since: float) -> bool:
        """Return whether the answer names a node that lost only a scheduler tie-break.

        Parameters
        ----------
        answer : str
            The learner's answer.
        session : Session
            The session after the resource was placed.
        since : float
            When the question was asked, in simulated seconds. Earlier placements are ignored.

        Returns
        -------
        bool
            Always False unless `kind` is ``"where"``.
        """
        return self.kind == "where" and answer in find_tied_nodes(session, self.resource, since)


def is_correct(answer: str, truth: str) -> bool:
    """Return whether an answer matches the result of `ClusterQuestion.solve`."""
    return answer == truth or (answer == SEVERAL and "," in truth)


def list_node_answers(nodes: Sequence[str]) -> list[str]:
    """List "nowhere" and every subset of nodes; in a large cluster, only single nodes and the full set."""
    sizes = range(1, len(nodes) + 1) if len(nodes) <= MAX_SUBSET_NODES else (1, len(nodes))
    return [NOWHERE, *(",".join(subset) for size in sizes for subset in combinations(sorted(nodes), size))]


def format_answer(answer: str, lang: str) -> str:
    """Format a set of nodes or a fail count for display."""
    keys = {NOWHERE: "check.nowhere", SEVERAL: "predict.several"}
    return translate(keys[answer], lang) if answer in keys else format_list(answer.split(","), lang)

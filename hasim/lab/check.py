"""Checks of a lesson: is the learner's answer what the model says?

    check.where("httpd", "node2")            # or "nowhere"
    check.fail_count("httpd", "node1", 3)

There are no prepared solutions: each answer is compared with the present state of the notebook's session.
"""

from collections.abc import Callable
from dataclasses import dataclass
from html import escape
from types import EllipsisType

from hasim.course.predictions import NOWHERE
from hasim.i18n import format_list, translate
from hasim.lab import kernel
from hasim.pacemaker.cluster_status import ClusterStatus
from hasim.session import Session
from hasim.views.configuration import read_bans
from hasim.views.formatting import format_fail_count
from hasim.views.palette import LIGHT

Answer = str | int | None | EllipsisType


@dataclass(frozen=True, slots=True)
class Verdict:
    """The result of a check; `right` is None if there was no answer, or it could not be judged."""

    right: bool | None
    text: str

    def __bool__(self) -> bool:
        return bool(self.right)

    def __repr__(self) -> str:
        return f"{self._mark} {self.text}"

    @property
    def _mark(self) -> str:
        return {True: "✔", False: "✘", None: "…"}[self.right]

    def _repr_html_(self) -> str:
        edge = {True: LIGHT.ok, False: LIGHT.error, None: LIGHT.muted}[self.right]
        style = f"border-left:4px solid {edge};padding:4px 10px;background:{LIGHT.background};color:{LIGHT.text}"
        return f'<div class="hasim-check" role="status" style="{style}">{escape(repr(self))}</div>'


def where(resource: str, answer: Answer = ...) -> Verdict:
    """Where does the resource truly run? The answer is a node, several joined by commas, or "nowhere"."""

    def truth(session: Session) -> tuple[str, str]:
        nodes = sorted(session.running()[resource])
        if not nodes:
            return NOWHERE, translate("check.fact.nowhere", session.lang, resource=resource)
        fact = translate("check.fact.where", session.lang, resource=resource, nodes=format_list(nodes, session.lang))
        return ",".join(nodes), fact

    return _judge(answer, truth, resource)


def fail_count(resource: str, node: str, answer: Answer = ...) -> Verdict:
    """What is the resource's fail count on the node? INFINITY may be given as such."""

    def truth(session: Session) -> tuple[str, str]:
        number = _view(session).failcounts.get(resource, {}).get(node, 0)
        text = format_fail_count(number)
        return text, translate("check.fact.fail_count", session.lang, resource=resource, node=node, count=text)

    return _judge(answer, truth, resource)


def state(node: str, answer: Answer = ...) -> Verdict:
    """In what state does the cluster see the node: online, standby, offline, ...?"""

    def truth(session: Session) -> tuple[str, str]:
        found = _view(session).nodes.get(node, "offline")
        return found, translate(
            "check.fact.state", session.lang, node=node, state=translate(f"node.{found}", session.lang)
        )

    return _judge(answer, truth)


def dc(answer: Answer = ...) -> Verdict:
    """Which node is the DC?"""

    def truth(session: Session) -> tuple[str, str]:
        found = _view(session).dc
        return found or "", translate("check.fact.dc", session.lang, node=found) if found else translate(
            "check.fact.no_dc", session.lang
        )

    return _judge(answer, truth)


def banned(resource: str, answer: Answer = ...) -> Verdict:
    """From which node is the resource banned by a constraint? Several are joined by commas; "nowhere" for none."""

    def truth(session: Session) -> tuple[str, str]:
        cib = session.cib()
        bans = read_bans(cib) if cib else {}
        nodes = sorted(bans.get(resource, {}))
        if not nodes:
            return NOWHERE, translate("check.fact.not_banned", session.lang, resource=resource)
        return ",".join(nodes), translate(
            "check.fact.banned", session.lang, resource=resource, nodes=format_list(nodes, session.lang)
        )

    return _judge(answer, truth)


class _NoCluster(Exception):
    """Raised when no node has a view of the cluster."""


def _view(session: Session) -> ClusterStatus:
    found = session.view()
    if found is None:
        raise _NoCluster
    return found


def _judge(answer: Answer, truth: Callable[[Session], tuple[str, str]], resource: str = "") -> Verdict:
    session = kernel.get_session()
    lang = session.lang
    if answer is ... or answer == "":
        return Verdict(None, translate("check.open", lang))
    if resource and session.cib() is not None and resource not in session.running():
        return Verdict(None, translate("check.unknown", lang, resource=resource))
    try:
        right, fact = truth(session)
    except (_NoCluster, KeyError):
        return Verdict(None, translate("check.no_cluster", lang))
    given = NOWHERE if answer is None else ",".join(sorted(part.strip() for part in str(answer).split(",")))
    if given.lower() == right.lower():
        return Verdict(True, translate("check.right", lang, fact=fact))
    return Verdict(False, translate("check.wrong", lang, answer=_shown(given, lang), fact=fact))


def _shown(answer: str, lang: str) -> str:
    return translate("check.nowhere", lang) if answer == NOWHERE else answer

"""The states and records that a reason can use, and the tests of whether the scheduler agrees with them."""

from collections.abc import Iterable, Iterator, Sequence
from typing import Any, Final

from hasim.core.resource import Primitive
from hasim.core.scheduler import schedule
from hasim.course.goals.queries import has_fields
from hasim.course.questions import measurements
from hasim.course.questions.question import NOWHERE, SEVERAL, ClusterQuestion
from hasim.explain.cause import Cause
from hasim.explain.causes.blockers import BlockerSearch
from hasim.explain.causes.resource import explain_resource
from hasim.explain.causes.unnoticed_failure import find_unnoticed_failure
from hasim.explain.explanation import Explanation, describe_links
from hasim.explain.runtime_facts import collect_runtime_facts
from hasim.explain.situations import Situation
from hasim.i18n import format_list, translate
from hasim.replay.history.episodes import Episode, Outcome
from hasim.session import Session
from hasim.simulator.linux.time_formats import get_timezone
from hasim.simulator.stack.status.records import TransitionRecord

LASTING_PROBLEMS: Final[tuple[Situation, ...]] = (
    "stopped",
    "blocked",
    "waiting",
    "waiting.promotion",
    "stop-blocked",
    "unmanaged",
    "unpromoted",
)
"""The situations that describe the present state of a resource, rather than a planned action."""


def _split_names(names: str) -> list[str]:
    return [] if names == NOWHERE else names.split(",")


class Explainer:
    """A base class. Each ``_explain_<kind>`` method of a subclass yields sentences, which may be empty."""

    def __init__(self, question: ClusterQuestion, answer: str, truth: str, before: Session, after: Session, lang: str):
        self.question = question
        self.resource = question.resource
        self.answer = answer
        self.truth = truth
        self.lang = lang
        self.before = before
        self.after = after
        self.world = after.world
        self.zone = get_timezone(after.world.timezone)
        self.events = after.records()[len(before.records()) :]
        self.episodes = after.replay.timeline().episodes
        # The nodes or resources that the correct answer names, and those that the learner's answer names.
        self.actual = _split_names(truth)
        self.chosen = self._list_chosen()

    def _list_chosen(self) -> list[str]:
        """List the nodes or resources that the learner's answer names.

        "several" and a count such as "#3" stand for all candidates. A count that is not too high stands for none.
        """
        is_count = self.answer.startswith("#")
        if self.answer != SEVERAL and not is_count:
            return _split_names(self.answer)
        if is_count and int(self.answer[1:]) <= len(self.actual):
            return []
        if self.question.kind == "restarted":
            return measurements.list_running_services(self.before)
        return list(self.after.world.machines)

    def explain(self) -> Iterator[str]:
        """Explain the subject of the question or, if the answer is a set, the names on which it is wrong."""
        kind = self.question.kind
        extra = [name for name in self.chosen if name not in self.actual]
        omitted = [name for name in self.actual if name not in self.chosen]
        # These questions have a single subject. For the others, only the first few wrong names are explained.
        if kind in ("fail_count", "score", "role", "downtime"):
            names = [self.question.node]
        elif kind in ("fenced", "restarted"):
            names = extra[:1] + omitted[:1]
        else:
            names = extra[:2] or omitted[:1]
        for name in names:
            yield from getattr(self, f"_explain_{kind}")(name)

    def _say(self, key: str, **fields: object) -> str:
        """Return the message ``feedback.<key>``. A field can be a list, and ``resource`` defaults to the question's."""
        lists = {name: format_list(value, self.lang) for name, value in fields.items() if isinstance(value, list)}
        return translate(f"feedback.{key}", self.lang, **{"resource": self.resource, **fields, **lists})

    def _join_causes(self, causes: Sequence[Cause]) -> str:
        """Return the descriptions of some causes as one clause."""
        clauses = [*(cause.describe(self.lang) for cause in causes), *describe_links(causes, self.lang)[:1]]
        return translate("why.separator", self.lang).join(clauses)

    def _select_events(self, *kinds: type, **fields: object) -> list[Any]:
        """List the events since the question that have one of these types and all of these field values."""
        return [event for event in self.events if isinstance(event, kinds) and has_fields(event, fields)]

    def _list_outcomes(self, episode: Episode) -> list[Outcome]:
        """List the outcomes of an episode that followed the question."""
        return [outcome for outcome in episode.outcomes if outcome.time > self.before.world.time]

    def _run_scheduler(self, node: str = "", past: TransitionRecord | None = None) -> BlockerSearch:
        """Run the scheduler on the input of a past transition, or on the present CIB as `node` sees it."""
        if not (node in self.after.nodes and self.after.cib(node)):
            node = ""  # The node has no CIB, so use the default view.
        cib = past.cib if past else self.after.cib(node or None)
        if cib is None:
            raise LookupError("no cluster is running")
        if past:
            then = int(self.world.start + past.time / 1000)
            return BlockerSearch(schedule(cib, then, explain=True, zone=self.zone))
        decision = schedule(cib, int(self.world.now), explain=True, zone=self.zone)
        return BlockerSearch(decision, collect_runtime_facts(self.world, node))

    def _list_partition(self, node: str) -> Sequence[str]:
        """List the nodes in a node's Corosync partition, or none if Corosync does not run there."""
        state = self.world.stacks[node].corosync if self.world.machines[node].on else None
        return state.members if state else ()

    def _has_pacemaker(self, node: str) -> bool:
        stack = self.world.stacks[node]
        return self.world.machines[node].on and bool(stack.cib or stack.remoted)

    def _knows_all_instances(self, search: BlockerSearch, node: str = "") -> bool:
        """Return whether the scheduler knows of every instance that actually runs, on `node` or on any node."""
        leaves = list(search.cluster.leaves())
        known = {(leaf.configured_id, host.name) for leaf in leaves for host in leaf.active_on}
        services = {leaf.configured_id for leaf in leaves if not leaf.is_fence_device}
        for name, hosts in self.after.running().items():
            for host in hosts:
                is_relevant = name in services and node in ("", host)
                if is_relevant and (name, host) not in known:
                    return False
        return True

    def _still_holds(self, cause: Cause) -> bool:
        """Return False if a cause says that ping hosts are unreachable, but one of its nodes can reach them again.

        Such a cause can be outdated, because a ping attribute keeps its value until the next monitor operation.
        """
        if cause.key != "unreachable":
            return True
        hosts = cause.fields["hosts"].split()
        for node in cause.nodes:
            can_ping = hosts and self.world.machines[node].addresses
            if can_ping and all(self.world.network.is_host_reachable(node, host) for host in hosts):
                return False
        return True

    def _select_causes(self, causes: Iterable[Cause], node: str) -> list[Cause]:
        """Return the causes that still hold and that apply to a node. One that names no nodes applies to all."""
        return [cause for cause in causes if (not cause.nodes or node in cause.nodes) and self._still_holds(cause)]

    def _diagnose(self, search: BlockerSearch, resource: str) -> Explanation:
        now = search.cluster.now
        return explain_resource(search.cib, now, resource, lang=self.lang, facts=search.facts, zone=self.zone)

    def _list_instances(self, search: BlockerSearch) -> list[Primitive]:
        """List the instances of the primitive in question. Only a clone has more than one."""
        return [leaf for leaf in search.cluster.leaves() if leaf.configured_id == self.resource]

    def _find_leaf(self, search: BlockerSearch, node: str = "") -> Primitive:
        """Return the primitive in question. For a clone, prefer the instance on `node`."""
        leaves = self._list_instances(search)
        return next((leaf for leaf in leaves if leaf.assigned and leaf.assigned.name == node), leaves[0])

    def _describe_absence(self, node: str) -> str:
        """Say that a machine is off or does not run Pacemaker, or return "" if it takes part in the cluster."""
        machine = self.world.machines[node]
        stack = self.world.stacks[node]
        if not machine.on:
            return self._say("powered_off" if machine.power == "off" else "booting", node=node)
        member = self._run_scheduler().cluster.node(node) if self.after.cib() else None
        is_remote = member and member.is_remote
        # `launcher` is pacemakerd, and `remoted` is pacemaker-remoted. Each is None unless that daemon runs.
        if stack.cib or stack.launcher or stack.remoted or is_remote:
            return ""
        return self._say("pacemaker_off" if stack.corosync else "services_off", node=node)

    def _describe_problem(self, search: BlockerSearch, resource: str = "") -> str:
        """Describe a problem on which the cluster and the actual state agree, or a failure that it has not detected."""
        diagnosis = self._diagnose(search, resource or self.resource)
        actual_nodes = self.after.running().get(diagnosis.primitive, [])
        # The diagnosis is based on the CIB, so it could be false if the CIB lags behind what actually runs.
        is_up_to_date = self._knows_all_instances(search) and all(map(self._still_holds, diagnosis.causes))
        if not is_up_to_date:
            return ""
        if diagnosis.situation == "unmanaged" and not actual_nodes:
            return self._say("unmanaged", resource=diagnosis.primitive, causes=self._join_causes(diagnosis.causes[:1]))
        if diagnosis.situation == "unmanaged" and set(diagnosis.nodes) != set(actual_nodes):
            # It runs elsewhere than the cluster believes.
            return ""
        if diagnosis.situation in LASTING_PROBLEMS:
            return diagnosis.cause
        unnoticed = find_unnoticed_failure(self.world, search.cib, diagnosis.primitive, self.lang)
        if unnoticed and self._list_partition(unnoticed.nodes[0]) and diagnosis.situation == "running":
            return unnoticed.cause
        return ""

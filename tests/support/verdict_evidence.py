"""Checks of the facts in a verdict, against the states before and after the question and the records between them.

The checks read the English text, so they share no code with `hasim.course.questions.feedback` and also cover the
clauses that it
takes from `hasim.explain`.
"""

import re
from collections.abc import Callable, Iterator
from typing import Any

from hasim.core.cib import INFINITY
from hasim.course.questions.question import ClusterQuestion
from hasim.i18n import split_sentences
from hasim.session import Session
from hasim.simulator.stack.status.cluster_status import ClusterStatus

PLACEHOLDERS = {
    "<name>": r"\b([\w-]+)",
    "<nodes>": r"\b((?:node\d, )*(?:node\d,? and )?node\d)",
    "<names>": r"\b((?:[\w-]+, )*(?:[\w-]+,? and )?[\w-]+)",
    "<number>": r"(-?INFINITY|-?\d+(?:\.\d+)?)",
}
RULES = (
    "Adding any other score",
    "Only a failed start or stop",
    "Such a failure sets",
    "A stop that the cluster performs",
    "The cluster promotes the instance",
    "The ordering constraint",
    "In a tie, Pacemaker picks",
)
"""The beginnings of the sentences that state a rule of Pacemaker and no fact about the session."""
REACTION = re.compile(r"(The cluster stopped \S+ on \S+|\S+ was fenced) at")
"""The first sentence of a reaction, without its trigger. The tests of `hasim.explain` check triggers and deciders."""
STATEMENTS_AFTER_REACTION = ("Nothing required", "No node requested", "The event log")
TOLERANCE_SECONDS = 0.11


def read_names(text: str) -> set[str]:
    return set(re.findall(r"[\w-]+", text)) - {"and"}


def read_number(text: str) -> float:
    return float(text.replace("INFINITY", str(INFINITY)))


class VerdictEvidence:
    """What happened between a question and its verdict."""

    def __init__(self, question: ClusterQuestion, before: Session, after: Session) -> None:
        self.question, self.before, self.after, self.world = question, before, after, after.world
        self.records = after.records()[len(before.records()) :]
        self.running = after.running()
        self.facts = [(self._compile(pattern), check) for pattern, check in self._list_facts()]

    def check(self, text: str) -> None:
        """Assert that every fact in a text holds, and that each of its sentences has a fact or is a rule."""
        is_about_decision = False
        for sentence in split_sentences(text):
            reaction = REACTION.match(sentence)
            if is_about_decision and not reaction and not sentence.startswith(STATEMENTS_AFTER_REACTION):
                is_about_decision = False  # It describes the input of a past transition.
                continue
            is_about_decision = bool(reaction)
            present = reaction[0] if reaction else sentence
            found = [(match, check) for pattern, check in self.facts for match in pattern.finditer(present)]
            assert found or sentence.startswith(RULES), f"nothing checks: {sentence}"
            for match, check in found:
                assert check(*match.groups()), f"false: {match[0]!r} in {text!r}"

    @staticmethod
    def _compile(pattern: str) -> re.Pattern[str]:
        return re.compile(re.sub(r"<\w+>", lambda match: PLACEHOLDERS[match[0]], pattern))

    def _select(self, kind: str, **fields: object) -> list[Any]:
        chosen = [record for record in self.records if record.kind == kind]
        return [record for record in chosen if all(getattr(record, key) == value for key, value in fields.items())]

    def _get_hosts(self, resource: str) -> set[str]:
        return set(self.running.get(resource, ()))

    def _list_views(self, session: Session | None = None) -> list[ClusterStatus]:
        session = session or self.after
        return [view for node in session.nodes if (view := session.view(node))]

    def _get_ring(self, node: str) -> Any:
        return self.world.stacks[node].corosync if self.world.machines[node].on else None

    def _list_members(self, node: str) -> set[str]:
        return set(ring.members) if (ring := self._get_ring(node)) else set()

    def _read_count(self, node: str, resource: str = "", session: Session | None = None) -> int | None:
        session = session or self.after
        view = session.view(node) or session.view()
        return view.failcounts.get(resource or self.question.resource, {}).get(node, 0) if view else None

    def _count_failures(self, node: str, resource: str = "", **fields: object) -> int:
        fields |= {"node": node, "resource": resource or self.question.resource, "failed": True}
        return len(self._select("operation", **fields) + self._select("monitor-failed", **fields))

    def _is_configured(self, pattern: str) -> bool:
        return any(re.search(pattern, cib.text()) for node in self.after.nodes if (cib := self.after.cib(node)))

    def _has_setting(self, name: str, value: str) -> bool:
        return self._is_configured(f'name="{name}"[^>]* value="{value}"|value="{value}"[^>]* name="{name}"')

    def _is_reported(self, node: str, *states: str) -> bool:
        return any(view.nodes.get(node) in states for view in self._list_views())

    def _has_score(self, node: str, resource: str, score: str) -> bool:
        """Return whether ``crm_simulate`` prints a score on any node."""
        pattern = rf"\b{resource}(:\d+)? allocation score on {node}: {score}$"
        outputs = (self.after.fork("").run(name, "crm_simulate -sL").stdout for name in (node, *self.after.nodes))
        return any(re.search(pattern, output, re.MULTILINE) for output in outputs)

    def _can_ping(self, node: str, host: str) -> bool:
        return self.after.fork("").run(node, f"ping -c 1 {host}").exit == 0

    def _has_votes(self, node: str, total: str, expected: str) -> bool:
        ring = self._get_ring(node)
        return bool(ring) and (ring.total, ring.expected) == (int(total), int(expected))

    def _has_lasted(self, seconds: str) -> bool:
        return float(seconds) < self.after.time - self.before.time + TOLERANCE_SECONDS

    def _was_detected(self, records: list[Any], seconds: str) -> bool:
        """Return whether one of the records follows the start of an outage by some seconds."""
        timeline = self.after.replay.timeline()
        starts = [row.start for row in timeline.outages] + [span.start / 1000 for span in timeline.service_spans]
        return any(
            abs(record.time / 1000 - start - float(seconds)) < TOLERANCE_SECONDS
            for record in records
            for start in starts
        )

    def _was_started(self, resource: str) -> bool:
        return any(self._select("operation", resource=resource, operation=name) for name in ("start", "migrate_from"))

    def _list_facts(self) -> Iterator[tuple[str, Callable[..., object]]]:
        yield from self._list_node_facts().items()
        yield from self._list_resource_facts().items()
        yield from self._list_event_facts().items()

    def _list_node_facts(self) -> dict[str, Callable[..., object]]:
        machines, stacks, names = self.world.machines, self.world.stacks, read_names
        return {
            "<nodes> (?:is|are) (?:offline because (?:it is|they are) )?powered off": lambda nodes: all(
                machines[node].power == "off" for node in names(nodes)
            ),
            "<name> is (?:offline because it is )?still booting": lambda node: (
                not machines[node].on and machines[node].power != "off"
            ),
            "cluster services are not running on <name>": lambda node: not (stacks[node].corosync or stacks[node].cib),
            "Pacemaker is not running on <name>": lambda node: not (stacks[node].launcher or stacks[node].cib),
            "<name> is running the cluster services": lambda node: self._get_ring(node) and stacks[node].cib,
            "<nodes> (?:is|are) running,? but": lambda nodes: all(machines[node].on for node in names(nodes)),
            "<name> (?:is|was put) in standby": lambda node: self._is_reported(node, "standby", "unclean", "offline"),
            "<name> is not listed as online": lambda node: all(
                view.nodes.get(node) != "online" for view in [self.after.view(self.question.node)] if view
            ),
            "<name> cannot reach ([\\d.]+\\d)": lambda node, host: not self._can_ping(node, host),
            "Corosync on <name> counts <name>": lambda viewer, node: node in self._list_members(viewer),
            "<name> is running, but Corosync on <name> does not": lambda node, by: node not in self._list_members(by),
            "Not every node can take part": lambda: self._list_members(self.question.node) != set(self.after.nodes),
            "The cluster is split": lambda: (
                len({*map(frozenset, map(self._list_members, machines))} - {frozenset()}) > 1
            ),
            "(?:partition of|lets|half with|^) ?(node\\d)[a-z ,(]* ?(\\d) of (\\d) votes": self._has_votes,
            "this partition has no quorum|there is no quorum yet": lambda: any(
                not view.quorate for view in self._list_views()
            ),
            "wait_for_all withholds": lambda: any((ring := self._get_ring(node)) and ring.waiting for node in machines),
            "partition with <name> has no DC": lambda node: (view := self.after.view(node)) and not view.dc,
            "<name> is in the same partition as <name>": lambda node, dc: dc in self._list_members(node),
            "<nodes> are in different partitions": lambda nodes: all(
                self._list_members(node) & names(nodes) == {node} for node in names(nodes)
            ),
            "this one elected <name>": lambda node: (view := self.after.view(node)) and view.dc == node,
            "<name> has no contact with <name>": lambda node, other: other not in self._list_members(node),
            "[Ff]encing is disabled": lambda: self._has_setting("stonith-enabled", "false"),
            "cluster is in maintenance mode": lambda: self._has_setting("maintenance-mode", "true"),
        }

    def _list_resource_facts(self) -> dict[str, Callable[..., object]]:
        asked, hosts, names = self.question.resource, self._get_hosts, read_names
        return {
            "<name> (?:runs|is active|needs to stop) on <nodes>": lambda resource, nodes: (
                names(nodes) <= hosts(resource)
            ),
            "<name> is not running(?::| on any node|, and)": lambda resource: not hosts(resource),
            "<name> is (?:not running|down) on <nodes>": lambda resource, nodes: not names(nodes) & hosts(resource),
            "role of <name> on <name> is <name>": lambda name, node, role: (role == "Stopped") != (node in hosts(name)),
            "<name> is ruled out": lambda node: node not in hosts(asked) or "score" in self.question.kind,
            "it could not use <name>": lambda node: self._was_started(asked) and node not in hosts(asked),
            "nothing keeps it off <name>": lambda node: node in hosts(asked) and self._is_reported(node, "online"),
            "<name> is not a clone": lambda resource: len(hosts(resource)) == 1,
            "<name> is not a promotable clone": lambda resource: all(
                role in ("Started", "Stopped")
                for view in self._list_views()
                for role in view.resources.get(resource, {}).values()
            ),
            "<name> is a clone with at most <number> .* placed on <nodes>": lambda resource, limit, nodes: (
                names(nodes) == hosts(resource) and len(hosts(resource)) <= int(limit)
            ),
            "each side runs its own": lambda: len(hosts(asked)) > 1,
            "<name> keeps running on <name> without": lambda name, node: (
                node in hosts(name) and not self.after.cib(node)
            ),
            "does not know about the copy of <name> on <name>": lambda resource, node: (
                node in hosts(resource)
                and any(node not in view.resources.get(resource, ()) for view in self._list_views())
            ),
            "^<name> must run with <name>": lambda resource, other: hosts(resource) <= hosts(other),
            "<name> can run without <names>": lambda name, others: hosts(name) and not any(map(hosts, names(others))),
            "does not restart <name>": lambda resource: not hosts(resource),
            "<name> cannot start on <nodes> yet": lambda resource, nodes: not names(nodes) & hosts(resource),
            "<name> is blocked": lambda resource: any(view.resources.get(resource) for view in self._list_views()),
            "still counts <name> as active": lambda name: any(view.resources.get(name) for view in self._list_views()),
            "<name> cannot be promoted on <name>|<name> is not promoted on any": lambda *found: all(
                role != "Promoted" or found[1] not in (None, node)
                for node in hosts(found[0] or found[2])
                if (view := self.after.view(node)) and (role := view.settled.get(found[0] or found[2], {}).get(node))
            ),
            "is disabled \\(target-role=Stopped": lambda: self._has_setting("target-role", "Stopped"),
            "\\(is-managed=false": lambda: self._has_setting("is-managed", "false"),
            "constraint <name>(?:, left| bans| excludes)": lambda name: self._is_configured(f'id="{name}"'),
            "On <name>, <name> scores <number>": self._has_score,
            "adds to the score on <name>": lambda node: self._has_score(node, asked, "0"),
            "The cluster chose <name> for": lambda node: self._was_started(asked) and node in hosts(asked),
            "^<name> (?:stays|is promoted) on <name>:": lambda resource, node: node in hosts(resource),
            "the configuration of <name> replaced": lambda node: (
                len({view.dc for view in self._list_views(self.before)}) > 1
            ),
        }

    def _list_event_facts(self) -> dict[str, Callable[..., object]]:
        asked, node, select, names = self.question.resource, self.question.node, self._select, read_names
        return {
            "fail count of <name> on <name> is <number>": lambda resource, node, count: (
                self._read_count(node, resource) == read_number(count)
            ),
            "Its fail count on <name> is <number>, .* of <number>": lambda node, count, limit: (
                self._read_count(node) == int(count) < int(limit)
            ),
            "<name> reached its migration threshold on <name> \\(fail count <number>": lambda name, node, count: (
                self._read_count(node, name) == read_number(count)
            ),
            "The count was <number> before": lambda old: (
                self._read_count(node, session=self.before) == read_number(old) == self._read_count(node)
            ),
            "no operation of <name> has failed on <name> since": lambda name, node: (
                not self._count_failures(node, name)
            ),
            "The count was <number>, and .* detected <number> failure": lambda old, count: (
                self._count_failures(node) >= int(count) and self._read_count(node) == int(old) + int(count)
            ),
            "[Tt]he <name> operation of <name> failed on <name>\\.$": lambda operation, resource, node: (
                self._count_failures(node, resource, operation=operation)
            ),
            "was cleared, which|reset the count to 0|fail count was discarded": lambda: (
                select("fail-count", resource=asked, node=node)
                and (not self._read_count(node) or self._count_failures(node))
            ),
            "has not been cleaned up": lambda: not select("cleanup", resource=asked, node=node),
            "cleanup covered only <nodes>": lambda nodes: (
                {record.node for record in select("cleanup", resource=asked)} == names(nodes)
            ),
            "Nothing required <name> to stop, so it kept running on <nodes>": lambda resource, nodes: (
                names(nodes) <= self._get_hosts(resource) & set(self.before.running()[resource])
                and not select("operation-begin", resource=resource, operation="stop")
            ),
            "The cluster stopped <name> on <name>": lambda resource, node: select(
                "operation", resource=resource, node=node, operation="stop", failed=False
            ),
            "<name> went down on <name> without a stop": lambda resource, node: (
                not select("operation", resource=resource, node=node, operation="stop")
            ),
            "<name> was fenced at": lambda node: select("fenced", target=node),
            "No node requested fencing of <name>|does not fence <name>": lambda *found: (
                not select("fencing", target=found[0] or found[1])
            ),
            "The event log shows": lambda: any(
                select(kind) for kind in ("fencing", "fenced", "fencing-failed", "panic", "watchdog")
            ),
            "It kept running on at least one node": lambda: not asked or self._get_hosts(asked),
            "total of <number> separate outages": lambda count: int(count) > 1,
            "The outage had begun before": lambda: not asked or self._is_down(self.before, asked),
            "will recover in another": lambda: not asked or self._is_down(self.after, asked),
            "began with an operation by the cluster": lambda: select("operation"),
            "monitor operation of <name>, which runs every <number> s, .* after <number> s": lambda name, every, time: (
                self._was_detected(select("monitor-failed", resource=name, interval=int(float(every) * 1000)), time)
            ),
            "only after <number> s, when the monitor operation of <name>": lambda seconds, resource: self._was_detected(
                select("monitor-failed", resource=resource), seconds
            ),
            "took <number> s to detect the loss of <nodes>": lambda seconds, nodes: self._was_detected(
                [record for record in select("membership") if set(record.left) == names(nodes)]
                + select("node-lost", node=nodes),
                seconds,
            ),
            "Fencing took <number> s": lambda seconds: (
                self._has_lasted(seconds) and (select("fenced") or select("fencing-failed") or select("fencing"))
            ),
            "Recovery took <number> s|For <number> s, the cluster could only": lambda *found: self._has_lasted(
                found[0] or found[1]
            ),
        }

    def _is_down(self, session: Session, resource: str) -> bool:
        return any(row.end is None for row in session.replay.timeline().select_outages([resource]))

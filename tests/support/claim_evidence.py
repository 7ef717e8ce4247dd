"""Verify the claims of captions from inputs, event records, and states.

This module must not use the code of `hasim.views`, apart from reading its results: it is the second opinion.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from functools import cached_property
from itertools import combinations, pairwise, product
from typing import TYPE_CHECKING, Any

import networkx as nx

from hasim.core.cib import Cib, Element
from hasim.data import load_toml
from hasim.replay.history.state_sampling import MULTIPLE_ACTIVE, StateSampler
from hasim.replay.log.steps import Step
from hasim.simulator.stack import Simulation, World
from hasim.simulator.stack.status.cluster_status import find_running, get_node_cib, read_statuses
from hasim.simulator.stack.status.http_client import OK, probe_website

if TYPE_CHECKING:
    from hasim.views.animation import ClusterAnimation
    from hasim.views.captions.claims import Claim
    from hasim.views.captions.headline import Headline
    from hasim.views.cluster import ClusterView

STARTS = ("started", "restarted", "failed_over", "moved", "migrated", "also_started", "ran_briefly")
TRUE = ("true", "on", "yes", "y", "1")
STOPPING_FAULTS = ("power-off", "broken", "crash")
MERGE_MS = 100
"""How much later than its claim a record of the same change can be."""


class Evidence:
    """What happened during consecutive steps. A claim of an unknown type is an error."""

    def __init__(self, before: World, steps: Sequence[Step]) -> None:
        self.steps, self.worlds = steps, [before, *(step.world for step in steps)]
        self.before, self.after = before, steps[-1].world
        self.records: list[Any] = [record for step in steps for record in step.records]

    def check(self, animation: ClusterAnimation, headline: Headline) -> None:
        """Assert that every claim of the headline, the frames, and the events is true."""
        for frame in animation.frames:
            assert frame.claims or not frame.text or frame.text == headline.text, frame.text
            for claim in frame.claims:
                assert self.is_event(claim, frame.view), f"frame, {claim.key}: {frame.text}"
                assert _agrees_with_diagram(claim, frame.view), f"diagram, {claim.key}: {frame.text}"
            for event in frame.events:
                assert event.claim is not None, event.text
                assert self.is_event(event.claim, event.view), f"event, {event.claim.key}: {event.text}"
        self.check_headline(headline, animation.frames[-1].view)

    def check_headline(self, headline: Headline, view: ClusterView) -> None:
        """Assert that the causes happened, that the results hold, and that no episode lies between them."""
        for claim in headline.causes:
            assert self.is_event(claim, view), f"cause, {claim.key}: {headline.text}"
            assert _agrees_with_diagram(claim, view), f"diagram, {claim.key}: {headline.text}"
        for claim in headline.results:
            assert self.is_result(claim, is_abridged=headline.is_abridged), f"result, {claim.key}: {headline.text}"
            assert self.follows_directly(claim, headline.causes), f"gap, {claim.key}: {headline.text}"
        assert self.is_complete(headline), f"incomplete: {headline.text}"
        assert headline.impact is None or self.is_impact(headline.impact), f"impact: {headline.text}"
        if headline.is_abridged:
            earlier = self.select("operation-begin", "operation", "fenced", "panic", "watchdog")
            assert earlier, f"nothing earlier: {headline.text}"
            assert all(earlier[0].time <= claim.time for claim in headline.causes), f"not later: {headline.text}"

    def is_complete(self, headline: Headline) -> bool:
        """Return False if a headline leaves out a fact without which its claims suggest a wrong cause."""
        keys = [claim.key for claim in (*headline.causes, *headline.results)]
        for claim in headline.causes:
            failed = self.select("operation", operation="stop", failed=True, until=claim.time)
            recent = [item for item in failed if item.node in claim.nodes and item.time >= headline.causes[0].time]
            if claim.key == "fenced" and claim is not headline.causes[0] and recent and "failed.stop" not in keys:
                return False
        first = headline.causes[0].time if headline.causes else self.after.time
        is_fenced = any(item.devices and item.time > first for item in self.select("fenced"))
        return not is_fenced or any(key.startswith("fenced") for key in keys)

    def select(self, *kinds: str, until: float = float("inf"), **fields: object) -> list[Any]:
        """Return the records of these kinds up to a time that have all the given field values."""
        return [
            record
            for record in self.records
            if record.kind in kinds
            and record.time <= until
            and all(getattr(record, name) == value for name, value in fields.items())
        ]

    def list_starts(self, resource: str, until: float = float("inf")) -> list[Any]:
        """Return the successful starts of a resource, including those by live migration."""
        results = self.select("operation", resource=resource, failed=False, until=until)
        return [record for record in results if record.operation in ("start", "migrate_from")]

    def follows_directly(self, result: Claim, causes: Sequence[Claim]) -> bool:
        """Return False if a start is told as the result of causes that came after it or belong to an older episode."""
        if result.key not in (*STARTS, "result.returned") or not causes:
            return True
        for name in result.resources:
            starts = [record for record in self.list_starts(name) if record.time >= causes[0].time]
            if not starts:
                # It was started by hand, or between two failures that are told as one.
                return not self.list_starts(name) or causes[0].key.startswith("fail")
            ends = self.select("transition-end", until=starts[-1].time)
            rest = next((end.time for end in ends if end.time >= starts[0].time), starts[-1].time)
            interventions = [*self.select("cleanup"), *(r for r in self.select("fault") if r.fault in STOPPING_FAULTS)]
            if name not in self.cloned and any(rest < record.time < starts[-1].time for record in interventions):
                return False
        return True

    @cached_property
    def cibs(self) -> list[Cib]:
        """Every copy of the CIB before and after each step."""
        return [cib for world in self.worlds for node in world.nodes if (cib := _read_cib(world, node))]

    @cached_property
    def cloned(self) -> set[str]:
        """The primitives that may have several instances, and the fence devices."""
        tops = [top for cib in self.cibs for top in cib.resources.children]
        return {
            item.id
            for top in tops
            for item in top.walk()
            if top.tag not in ("primitive", "group") or item.get("class") == "stonith"
        }

    # Events and inputs

    def is_event(self, claim: Claim, view: ClusterView | None) -> bool:
        """Return whether a record or an input up to the time of the claim supports it for each resource and node."""
        if claim.key.startswith("availability.") and self.select("client", time=claim.time, seen=claim.key[13:]):
            return True
        if claim.key.startswith(("availability.", "undetected", "token_lost")):
            return view is None or _is_shown(claim, view)
        if claim.key.startswith(("split", "fault.cut", "fault.heal")):
            return self._is_network_event(claim)
        pairs = [[(name, node) for node in claim.nodes or [""]] for name in claim.resources or [""]]
        found = [[self._is_recorded(claim, name, node) for name, node in row] for row in pairs]
        return all(map(any if claim.is_spread else all, found))

    def _is_network_event(self, claim: Claim) -> bool:
        if claim.key.startswith("fault") and not claim.nodes:
            changed = (new for old, new in pairwise(self.worlds) if old.network != new.network)
            return any(_has_sides(claim, world) for world in changed if world.time == claim.time)
        if claim.key.startswith("fault"):
            kind, is_open = claim.key.split(".")[1], claim.key.startswith("fault.heal") and "masked" not in claim.key
            links: set[int] = {
                data.get("link") or 0
                for step in self.steps
                if (data := step.input.to_json()).get("fault") == kind
                and set(data["between"]) == set(claim.nodes)
                and step.world.network.links[data.get("link") or 0].is_connected(*claim.nodes) == is_open
            }
            return links >= ({0, 1} if claim.key.endswith(".links") else {claim.values.get("link", 0)})
        rings = {node: _find_members(self.before, node) for node in self.before.nodes}
        rings |= {item.node: set(item.members) for item in self.select("membership", until=claim.time + MERGE_MS)}
        parts = {frozenset(members) for members in rings.values() if members}
        if claim.key == "split.multiple":
            return bool(sum(all(rings[node] == part for node in part) for part in parts) >= claim.values["count"] > 2)
        one, other = (frozenset(claim.values[side]) for side in ("one", "other"))
        return {one, other} <= parts and one.isdisjoint(other)

    def _is_recorded(self, claim: Claim, name: str, node: str) -> bool:
        key, values, until = claim.key, claim.values, claim.time + MERGE_MS

        def find(*kinds: str, **fields: object) -> list[Any]:
            return self.select(*kinds, until=until, **fields)

        def has_failed(task: str) -> bool:
            return bool(find("operation", node=node, resource=name, operation=task, failed=True))

        if key in STARTS:
            return self._has_started(key, name, node, until)
        if key.startswith(("detected", "failure")):
            counts = [record.value for record in find("fail-count", node=node, resource=name, cause="failure")]
            is_counted = values["failures"] in counts if "failures" in values else bool(counts)
            is_at_limit = values.get("limit") and values["failures"] >= values["limit"]
            is_limit_right = not values.get("limit") or str(values["limit"]) in self._list_values("migration-threshold")
            if key == "failure.restart":
                return is_counted and has_failed("start") and node not in find_running(self.after).get(name, ())
            return is_counted and is_limit_right and bool(is_at_limit) == key.endswith(".threshold")
        if key.startswith("fault.") and key != "fault.crash":
            wanted = {"fault": key.split(".")[1], "node": node or None, "host": values.get("host")}
            links: set[int] = {
                data.get("link") or 0
                for old, step in zip(self.worlds, self.steps, strict=False)
                if all((data := step.input.to_json()).get(field) == value for field, value in wanted.items())
                and _has_reachability_changed(claim, node, old, step.world)
            }
            return links >= {0, 1} if key.endswith(".links") else bool(links)
        if key.startswith(("frozen", "resumed")):
            processes = [world.machines[node].processes.find_by_name(values["process"]) for world in self.worlds]
            is_frozen = [any(process.stopped for process in each) for each in processes]
            return ((False, True) if key.startswith("frozen") else (True, False)) in pairwise(is_frozen)
        if key.endswith(".several"):
            ids = [{item.id for item in cib.constraints.children} for cib in self.cibs]
            return len(set().union(*ids) - set.intersection(*ids)) >= int(values["number"])
        resets = {"quorum": ("quorum", "alone"), "disks": ("disks",), "software": ("corosync", "pacemaker", "killed")}
        checks: dict[str, Callable[[], object]] = {
            "killed": lambda: any(
                not self._is_operating(record) for record in find("killed", node=node, process=values["process"])
            ),
            "killed.resource": lambda: self._was_killed(name, node, until),
            "killed.indirectly": lambda: self._was_killed(name, node, until),
            "killed.daemon": lambda: find("killed", node=node, process=values["process"], died=False),
            "died": lambda: find("killed", node=node, process=values["process"], died=True),
            "fault.crash": lambda: find("fault", node=node, fault="crash"),
            "crashed": lambda: find("crashed", node=node, resource=name),
            "crash_loop": lambda: find("fault", node=node, fault="crash-loop"),
            "crash_loop.end": lambda: find("fault", node=node, fault="crash-loop-end"),
            "reset": lambda: find("panic", "watchdog", node=node),
            "reset.message": lambda: any(record.message for record in find("panic", node=node)),
            **{
                f"reset.{reason}": lambda: any(item.why in resets[key[6:]] for item in find("watchdog", node=node))
                for reason in resets
            },
            "fatal": lambda: find("fatal", node=node),
            "cleanup": lambda: find("cleanup", node=node, resource=name),
            "cleanup.count": lambda: find("fail-count", node=node, resource=name, cause="cleanup"),
            "fail_count_set": lambda: find("fail-count", node=node, resource=name, cause="set"),
            "expired": lambda: find("fail-count", node=node, resource=name, cause="expired"),
            "attribute": lambda: find("attribute", node=node, name=values["name"], value=values["value"]),
            "dc_elected": lambda: find("dc", dc=node),
            "fencing": lambda: find("fencing", target=node, asker=values["by"]),
            "fencing.delayed": lambda: find("fencing", target=node, asker=values["by"]) and values["seconds"] > 0,
            "fencing.failed": lambda: find("fencing-failed", target=node),
            "fenced": lambda: any(record.devices for record in find("fenced", target=node)),
            "fenced.stop_failed": lambda: has_failed("stop") and find("fenced", target=node),
            "fenced.confirmed": lambda: any(not record.devices for record in find("fenced", target=node)),
            "fenced.alive": lambda: find("fenced-alive", node=node),
            "stops": lambda: find("operation-begin", node=node, resource=name, operation="stop"),
            "promoted": lambda: find("operation", node=node, resource=name, operation="promote", failed=False),
            "failed.start": lambda: has_failed("start"),
            "failed.stop": lambda: has_failed("stop"),
            "failed.other": lambda: has_failed(values["task"]),
            "double_mount": lambda: any(node in item.nodes for item in find("double-mount", device=values["device"])),
            "data_diverged": lambda: any(node in item.nodes for item in find("split-brain", resource=name)),
            "contact_lost": lambda: (
                set(values["others"]) <= {other for item in find("membership", node=node) for other in item.left}
            ),
            "node_left": lambda: any(node in item.left for item in find("membership")),
            "joined": lambda: any(node in item.joined and len(item.members) > 1 for item in find("membership")),
            "cluster_formed": lambda: any(set(claim.nodes) <= set(item.members) for item in find("membership")),
            "rebooted": lambda: self._has_rebooted(node),
            "quorum.lost": lambda: self._has_lost_quorum(node, until),
        }
        if key in checks:
            return bool(checks[key]())
        if key == "restart_requested":
            return self._was_temporary(replace(claim, key="role.stopped"), name, node)
        if key == "move_requested" and self._was_temporary(claim, name, node):
            return True
        changes = pairwise(self.worlds)
        return any(_has_changed(claim, name, node, old, new) for old, new in changes if old.time <= until)

    def _was_temporary(self, claim: Claim, name: str, node: str) -> bool:
        """Return whether the scheduler saw a change that the same input reverted, and the resource still exists."""
        for before, step in zip(self.worlds, self.steps, strict=False):
            transitions: list[Any] = [record for record in step.records if record.kind == "transition"]
            for transition in transitions:
                old, new = _read_cib(before, transition.node), _read_cib(step.world, transition.node)
                if old is None or new is None or new.by_id(name) is None or before.time > claim.time:
                    continue
                was_seen = _is_configured(claim, name, node, old, transition.cib)
                if was_seen and not _is_configured(claim, name, node, old, new):
                    return True
        return False

    def _was_killed(self, name: str, node: str, until: float) -> bool:
        """Return whether a resource ended during a command, on a running machine and without a stop operation."""
        for old, step in zip(self.worlds, self.steps, strict=False):
            runs = [node in find_running(world).get(name, ()) for world in (old, step.world)]
            stops = self.select("operation", node=node, resource=name, operation="stop")
            is_command = "run" in step.input.to_json() and old.time <= until and step.world.machines[node].on
            if is_command and runs == [True, False] and not any(stop in step.records for stop in stops):
                return True
        return False

    def _is_operating(self, kill: Any) -> bool:
        """Return whether an agent was starting or stopping an ordinary resource on the node of a killed process."""
        marks = self.records[: next(index for index, record in enumerate(self.records) if record is kill)]
        last = {
            record.resource: record.kind
            for record in marks
            if record.kind in ("operation-begin", "operation") and record.node == kill.node
        }
        return any(kind == "operation-begin" and name not in self.cloned for name, kind in last.items())

    def _list_values(self, option: str) -> set[str | None]:
        return {
            item.get("value") for cib in self.cibs for item in cib.configuration.walk() if item.get("name") == option
        }

    def _has_rebooted(self, node: str) -> bool:
        return len({world.machines[node].booted for world in self.worlds}) > 1

    def _has_lost_quorum(self, node: str, until: float) -> bool:
        """Return whether a node lost members, or had quorum before a step and lacks it afterward."""
        votes = [status.quorate for world in self.worlds if (status := read_statuses(world).get(node))]
        has_dropped = True in votes and False in votes[votes.index(True) :]
        return has_dropped or any(record.left for record in self.select("membership", node=node, until=until))

    def _has_started(self, key: str, name: str, node: str, until: float) -> bool:
        """Return whether a resource started on a node, coming from where the type of the claim says."""
        status = read_statuses(self.before).values()
        origins = {*find_running(self.before).get(name, ())}
        origins |= {node for view in status for node in (*view.resources.get(name, ()), *view.failcounts.get(name, ()))}
        origins |= {node for view in status for other, node in view.changing if other == name}
        stops = self.select("operation", node=node, resource=name, operation="stop", failed=False)
        previous_start = 0
        for start in self.list_starts(name, until):
            others = origins - {node}
            checks = {
                "restarted": node in origins or any(previous_start < stop.time <= start.time for stop in stops),
                "moved": others,
                "also_started": others,
                "migrated": start.operation == "migrate_from",
                "failed_over": any(self._has_failed_on(origin, name, start) for origin in others),
            }
            if start.node == node and checks.get(key, True):
                return True
            origins = {*origins, start.node} if name in self.cloned else {start.node}
            previous_start = start.time
        return False

    def _has_failed_on(self, origin: str, name: str, start: Any) -> bool:
        """Return whether a resource left a node that was lost, or on which it or a member of its group had failed."""
        groups = [group for cib in self.cibs for group in cib.resources.walk() if group.tag == "group"]
        names = {name}.union(*(ids for group in groups if name in (ids := {item.id for item in group.children})))
        results = self.select("operation", "monitor-failed", node=origin, failed=True, until=start.time)
        results = [item for item in results if item.interval or item.result not in ("ok", "promoted")]  # Not probes.
        counts = (view.failcounts for view in read_statuses(self.before).values())
        if any(item.resource in names for item in results) or any(
            origin in table.get(each, ()) for table in counts for each in names
        ):
            return True
        stops = self.select("operation", node=origin, resource=name, operation="stop", failed=False, until=start.time)
        if not stops or any(stops[-1].time < item.time for item in self.list_starts(name, start.time - 1)):
            return True  # It was never stopped there.
        rings = self.select("membership", node=start.node, until=stops[-1].time)
        return origin not in (rings[-1].members if rings else _find_members(self.before, start.node))

    # Results

    def is_result(self, claim: Claim, *, is_abridged: bool) -> bool:
        """Return whether a claim is true of the final state."""
        world, key, nodes = self.after, claim.key, set(claim.nodes)
        statuses, running = read_statuses(world), find_running(world)
        places = [set(running.get(name, ())) for name in claim.resources]
        believed = [
            {node for view in statuses.values() for node in view.resources.get(name, ())} for name in claim.resources
        ]
        unclean = {name for view in statuses.values() for name, state in view.nodes.items() if state == "unclean"}
        if key in STARTS or key.startswith(("result.returned", "result.single", "result.one_of_two", "result.running")):
            # A clone may also run on nodes that the claim does not name.
            is_exact = key == "started" or key.startswith("result.running") or all(len(place) == 1 for place in places)
            if not (is_exact and nodes <= set().union(*places) and all(place & nodes for place in places)):
                return False
            pairs = [
                (name, node) for name, place in zip(claim.resources, places, strict=True) for node in place & nodes
            ]
            return all(self._has_arrived(key, name, node) for name, node in pairs)
        checks: dict[str, Callable[[], object]] = {
            "result.inactive": lambda: not any(places),
            "result.inactive.still": lambda: not any(places),
            "result.apart": lambda: places == [nodes] and nodes.isdisjoint(claim.values["holder"]),
            "result.stopped": lambda: not any(nodes <= place for place in places),
            "result.undetected": lambda: not any(places) and all(believed),
            "result.unrecovered": lambda: not any(places),
            "result.awaiting_fencing": lambda: not any(places) and nodes <= unclean,
            "result.blocked": lambda: all(
                any(view.failcounts.get(name, {}).keys() & nodes for view in statuses.values())
                for name in claim.resources
            ),
            "result.multiple_active": lambda: all(len(place) > 1 and place <= nodes for place in places),
            "result.split_brain": lambda: all(len(place) > 1 and place <= nodes for place in places),
            "promoted": lambda: all(
                any(
                    view.resources.get(name, {}).get(node) == "Promoted" for view in statuses.values() for node in nodes
                )
                for name in claim.resources
            ),
            "result.unchanged": lambda: all(
                set(new) <= set(find_running(self.before).get(name, ())) for name, new in running.items()
            ),
            "result.redundant": lambda: all(
                any(link.is_connected(a, b) for link in world.network.links) for a, b in combinations(statuses, 2)
            ),
            "joined": lambda: all(len(_find_members(world, node)) > 1 for node in nodes),
            "cluster_formed": lambda: all(nodes <= _find_members(world, node) for node in nodes),
            "rebooted": lambda: all(world.machines[node].on and self._has_rebooted(node) for node in nodes),
            "result.unclean": lambda: nodes <= unclean,
            "result.quorum": lambda: not any(statuses[node].quorate for node in nodes),
            "quorum.lost": lambda: all(
                not statuses[node].quorate and (is_abridged or read_statuses(self.before)[node].quorate)
                for node in nodes
            ),
            "double_mount": lambda: self.is_event(claim, None),
            "data_diverged": lambda: self.is_event(claim, None),
        }
        return bool(checks[key]())

    def is_impact(self, claim: Claim) -> bool:
        """Return whether a remark about the website agrees with the client's requests, which are a second apart."""
        responses = (probe_website(Simulation(world)) for world in (self.before, self.after))
        was_served, is_served = (bool(item and item.seen == OK) for item in responses)
        if claim.key != "impact.downtime":
            is_new = claim.key != "impact.restored" or not was_served
            return is_new and is_served == (claim.key != "impact.down")
        changes = [(record.time, record.seen == OK) for record in self.select("client")]
        was_served &= not (changes and changes[0][1])  # The last request before the steps may have failed.
        spans = pairwise([(self.before.time, was_served), *changes, (self.after.time, True)])
        observed = sum(end - start for (start, is_up), (end, _) in spans if not is_up) / 1000
        observed -= self._measure_seen_split_brain()
        return is_served and abs(float(claim.values["seconds"]) - observed) <= 1 + len(changes) / 2

    def _measure_seen_split_brain(self) -> float:
        """Return the seconds in which the client did not get the page while the website was active twice."""
        samples = []
        for world, step in zip(self.worlds, self.steps, strict=False):
            samples += StateSampler().sample_step(world, step)
        seconds = 0.0
        for sample, following in pairwise(samples):
            is_served = sample.response is not None and sample.response.seen == OK
            if not is_served and sample.down.get(sample.catalog.website) == MULTIPLE_ACTIVE:
                seconds += following.time - sample.time
        return seconds

    def _has_arrived(self, key: str, name: str, node: str) -> bool:
        """Return whether a resource that runs on a node got there in the way that the type of a claim says."""
        if key == "result.returned":
            away = [record.time for record in self.list_starts(name) if record.node != node]
            if not away or len(away) == len(self.list_starts(name)):
                return False
            stops = self.select("operation", node=node, resource=name, operation="stop", until=away[-1])
            return bool(stops) or self._has_rebooted(node) or node not in find_running(self.before).get(name, ())
        if key == "result.one_of_two":
            (start,) = self.list_starts(name)
            stops = self.select("operation", resource=name, operation="stop", until=start.time)
            return start.node == node and len({record.node for record in stops}) == 2
        if key == "started" and not self.list_starts(name):  # It was started by hand.
            return any(node not in find_running(world).get(name, ()) for world in self.worlds)
        return key not in STARTS or self._has_started(key, name, node, self.after.time)


def _has_sides(claim: Claim, world: World) -> bool:
    """Return whether the cut links of a world form the sides that a claim states."""
    links = world.network.links
    if claim.key.startswith("fault.heal.all"):
        has_other_fault = any(link.unplugged or link.unreachable for link in links)
        return not any(link.cuts for link in links) and (has_other_fault or "masked" not in claim.key)
    graph = nx.complete_graph(world.nodes)
    graph.remove_edges_from([pair for pair in graph.edges if all(frozenset(pair) in link.cuts for link in links)])
    sides = list(nx.connected_components(graph))
    if claim.key == "fault.cut.multiple":
        return bool(len(sides) == claim.values["number"])
    return sides == [set(claim.values["one"]), set(claim.values["other"])]


def _find_members(world: World, node: str) -> set[str]:
    corosync = world.stacks[node].corosync
    return set(corosync.members) if corosync is not None else set()


def _read_cib(world: World, node: str) -> Cib | None:
    return get_node_cib(world, node) or world.stacks[node].disk


def _is_shown(claim: Claim, view: ClusterView) -> bool:
    """Return whether the diagram shows a condition that leaves no record."""
    if claim.key == "token_lost":
        return all(node.state != "off" for node in view.nodes if node.name in claim.nodes)
    if claim.key.startswith("undetected"):
        return any(set(resource.roles) - set(resource.running) for resource in view.resources)
    return view.client is not None and claim.key == f"availability.{view.client.result}"


def _agrees_with_diagram(claim: Claim, view: ClusterView) -> bool:
    """Return False if a claim gives another fail count than its diagram, or if that contradicts itself on quorum."""
    votes = view.mechanisms.votes
    if any(node.quorate is False and node.name in votes and votes[node.name].quorate for node in view.nodes):
        return False
    if claim.key not in ("failure", "detected", "detected.no_threshold"):
        return True
    shown = {resource.id: resource.fail_counts for resource in view.resources}
    return all(
        shown[name].get(node) == claim.values["failures"] for name, node in product(claim.resources, claim.nodes)
    )


def _has_changed(claim: Claim, name: str, node: str, old: World, new: World) -> bool:
    """Return whether a machine or a copy of the configuration changed in one step as a claim says."""
    key = claim.key
    if key.startswith("interface."):
        interfaces = (item for world in (old, new) for item in world.machines[node].interfaces)
        states = [item.up for item in interfaces if item.name == claim.values["device"]]
        return states == [key == "interface.down", key == "interface.up"]
    if key.startswith(("machine.", "software.", "service.", "packages", "quorum.gained")):
        first, second = old.machines[node], new.machines[node]
        was, now = (world.stacks[node].launcher for world in (old, new))
        unit = f"{claim.values.get('service')}.service"
        active = [unit in machine.units and machine.units[unit].active == "active" for machine in (first, second)]
        rings = [world.stacks[node].corosync for world in (old, new)]
        return {
            "machine.off": first.on and not second.on,
            "machine.restarted": first.on and (second.booted != first.booted or second.power == "booting"),
            "software.started": was is None and now is not None,
            "software.stopped": was is not None and now is None,
            "software.restarted": now is not None and (was is None or was.pid != now.pid),
            "service.started": active == [False, True],
            "service.stopped": active == [True, False],
            "packages": bool(second.packages.keys() - first.packages.keys()),
            "quorum.gained": [ring and ring.quorate for ring in rings] == [False, True],
        }[key]
    copies = ((each, _read_cib(old, each), _read_cib(new, each)) for each in old.nodes)
    changed = {each for each, one, two in copies if one and two and _is_configured(claim, name, node, one, two)}
    live = {each for each in new.nodes if get_node_cib(new, each) and _find_members(new, each)}
    sides = {each for each in changed & live if live - _find_members(new, each)}
    return claim.side in sides if claim.side else bool(changed - sides)


def _has_reachability_changed(claim: Claim, node: str, old: World, new: World) -> bool:
    """Return False if a claim says that a node lost or regained a host, but the host's responses did not change."""
    kind = claim.key.split(".")[1]
    if kind not in ("reachable", "unreachable") or claim.values["host"] not in new.network.hosts:
        return True
    states = [world.network.is_host_reachable(node, claim.values["host"]) for world in (old, new)]
    expected = [False, False] if "masked" in claim.key else [kind == "unreachable", kind == "reachable"]
    return new.machines[node].on and states == expected


def _is_configured(claim: Claim, name: str, node: str, old: Cib, new: Cib) -> bool:
    """Return whether the difference between two configurations is what a claim says."""
    key, values = claim.key, claim.values

    def read(option: str) -> Iterator[set[str]]:
        for cib in (old, new):
            if name or node:
                section = cib.resources if name else cib.nodes
                owners = [item for item in section.walk() if (name or node) in (item.id, item.get("uname"))]
            else:
                owners = [item for item in cib.configuration.children if item.tag not in ("resources", "nodes")]
            pairs = (pair for owner in owners for block in owner.children for pair in block.children)
            yield {pair.get("value") or "" for pair in pairs if pair.get("name") == option}

    def switch(option: str, on: Sequence[str] = TRUE) -> list[bool]:
        return [any(value.lower() in on for value in found) for found in read(option)]

    def count(test: Callable[[Element], object]) -> int:
        first, second = (sum(bool(test(item)) for item in cib.configuration.walk()) for cib in (old, new))
        return second - first

    def is_cli(item: Element, prefix: str = "cli-") -> bool:
        nodes = {value for part in item.walk() for value in (part.get("node"), part.get("value"))}
        return item.id.startswith(prefix) and item.get("rsc") == name and (not node or node in nodes)

    if key.endswith((".on", ".off")):
        option = "maintenance-mode" if key.startswith("maintenance") else key.split(".")[1]
        return switch(option) == ([False, True] if key.endswith(".on") else [True, False])
    if key == "operation.set":
        setting = values["operation"], values["value"]
        return count(lambda item: item.tag == "op" and (item.get("name"), item.get(values["name"])) == setting) > 0
    if "name" in values:
        before, after = read(values["name"])
        if key.endswith("unset"):
            return bool(before - after)
        settings = load_toml("settings")
        is_standard = any(values["name"] in settings[scope] for scope in ("cluster", "resource", "operation"))
        if ".unknown" in key:
            return bool(after - before) and (not is_standard or _is_misplaced(values["name"], name, new))
        return values["value"] in after - before or (bool(after - before) and set(values["value"]) == {"*"})
    off = ("false", "off", "no", "n", "0")
    checks: dict[str, Callable[[], object]] = {
        "role.stopped": lambda: switch("target-role", ["stopped"])[1],
        "role.started": lambda: (
            not switch("target-role", ["stopped"])[1] and len({*map(frozenset, read("target-role"))}) > 1
        ),
        "managed": lambda: switch("is-managed", off) == [True, False],
        "unmanaged.enabled": lambda: switch("is-managed", off) == [False, True],
        "added": lambda: count(lambda item: item.tag == "primitive" and item.id == name) > 0,
        "removed": lambda: count(lambda item: item.tag == "primitive" and item.id == name) < 0,
        "nested": lambda: count(lambda item: item.id == values["id"] and any(c.id == name for c in item.children)) > 0,
        "constraint.added": lambda: (
            count(lambda item: (item.id, item.tag) == (values["id"], f"rsc_{values['kind']}")) > 0
        ),
        "constraint.removed": lambda: count(lambda item: item.id == values["id"]) < 0,
        "move_requested": lambda: any(is_cli(item, "cli-prefer") for item in new.constraints.children),
        "ban": lambda: any(is_cli(item, "cli-ban") for item in new.constraints.children),
        "ban_removed": lambda: count(lambda item: is_cli(item, "cli-ban")) < 0,
        "cleared": lambda: count(is_cli) < 0 and not any(map(is_cli, new.constraints.children)),
        "changed": lambda: True,
    }
    return bool(checks[key]()) and old.configuration != new.configuration


def _is_misplaced(option: str, resource: str, cib: Cib) -> bool:
    """Return whether one of Pacemaker's options is in a set in which Pacemaker does not look for it."""
    scopes = {"crm_config": "cluster", "rsc_defaults": "resource", "resources": "resource", "op_defaults": "operation"}
    settings = load_toml("settings")
    return any(
        option not in settings[scopes[section.tag]] or (resource and block.tag == "instance_attributes")
        for section in cib.configuration.children
        for block in section.walk()
        if section.tag in scopes and any(pair.get("name") == option for pair in block.children)
    )

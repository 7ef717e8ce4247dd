"""Explanations for nodes that are unclean, offline, in standby or awaiting fencing."""

from datetime import UTC, tzinfo

from hasim.core.cib import Cib
from hasim.core.node import Node
from hasim.core.resource import Primitive
from hasim.core.roles import OnFail
from hasim.core.scheduler import Decision, schedule
from hasim.explain import categories
from hasim.explain.cause import Cause, CauseDepth, list_cause_changes
from hasim.explain.causes.activity import note_fencing
from hasim.explain.causes.blockers import BlockerSearch
from hasim.explain.causes.preference import explain_absence
from hasim.explain.evidence import EvidenceFinder
from hasim.explain.explanation import Explanation, add_statements
from hasim.explain.remedies import Remedy
from hasim.explain.remedies.changes import adapt_changes
from hasim.explain.runtime_facts import RuntimeFacts
from hasim.explain.scheduling.reason_text import describe_reason
from hasim.explain.situations import Situation
from hasim.explain.statement import ACTUAL_STATE, Statement
from hasim.i18n import format_list

_BANS = categories.FAILURE_BAN | categories.CONSTRAINT_BAN


def explain_scheduled_node(decision: Decision, name: str, lang: str, facts: RuntimeFacts, zone: tzinfo) -> Explanation:
    """Explain a node, given a decision that was computed with ``explain=True``. Raise KeyError for an unknown name."""
    cluster = decision.cluster
    node = cluster.node(name)
    if node is None:
        raise KeyError(f"no such node: {name}")
    search = BlockerSearch(decision, facts)
    causes = list(search.find_node_problems(node))
    notes = tuple(note_fencing(row, lang) for row in decision.summary.fencing if row.node == node.name)
    if not causes:
        return _explain_available_node(search, node, notes, lang)
    changes = adapt_changes(list_cause_changes(causes), cluster.cib)
    remedies = tuple(Remedy((change,), lang=lang) for change in changes)
    settings: tuple[str, ...] = ()
    # Without fencing, nothing stops a node that is only cut off from the network.
    is_cut_off = facts.missing_nodes.get(name) == "network" and cluster.quorate
    if is_cut_off and not cluster.options.fencing_enabled:
        notes += (Statement(ACTUAL_STATE, "actual_state.unfenced.node"),)
        settings = ("stonith-enabled",)
    return Explanation(
        node.name,
        "node",
        causes=tuple(causes),
        statements=notes,
        event_settings=settings,
        lang=lang,
        find_evidence=lambda: EvidenceFinder(cluster, zone).find_lines(causes, lang),
        find_remedies=lambda: remedies,
    )


def _explain_available_node(
    search: BlockerSearch, node: Node, fencing_notes: tuple[Statement, ...], lang: str
) -> Explanation:
    """Explain a node that nothing keeps from running resources."""
    if search.facts.is_status_assumed:
        return Explanation(node.name, "node-unknown", lang=lang)
    if fencing_notes:
        fields = {"reason": fencing_notes[0].describe(lang)}
        return Explanation(node.name, "node-fencing", fields, statements=fencing_notes[1:], lang=lang)
    running = [leaf.id for leaf in node.running]
    situation: Situation = "node-busy" if running else "node-idle"
    fields = {"resources": format_list(running[:8], lang)}
    explanation = Explanation(node.name, situation, fields, lang=lang)
    return add_statements(explanation, _state_circumstance(search, node, lang))


def _state_circumstance(search: BlockerSearch, node: Node, lang: str) -> Statement | None:
    """State that an available node lacks quorum, why it lacks a service, or that it is the last of two nodes."""
    if not search.cluster.quorate:
        return Statement(ACTUAL_STATE, "actual_state.obstacle", {"cause": search.lost_nodes.blame_quorum()})
    absence = _state_absence(search, node, lang)
    if absence:
        return absence
    votes = search.facts.votes
    is_alone = votes is not None and votes.two_node and (votes.present, votes.expected) == (1, 2)
    return Statement(ACTUAL_STATE, "actual_state.two-node") if is_alone else None


def _state_absence(search: BlockerSearch, node: Node, lang: str) -> Statement | None:
    """Say why a node does not run a service. Reasons other than a ban are given only if it runs no service at all."""
    services = [leaf for leaf in search.cluster.leaves() if not leaf.in_clone and not leaf.is_fence_device]
    absent = [leaf for leaf in services if node not in leaf.active_on and leaf.assigned is not node]
    is_idle = absent == services
    main_causes: dict[Primitive, Cause] = {}
    for leaf in absent:
        causes = explain_absence(search, leaf, node, lang)
        if causes:
            main_causes[leaf] = causes[0]

    def rank(leaf: Primitive) -> tuple[bool, int]:
        """Put bans first, and direct causes before those that act through dependencies."""
        cause = main_causes[leaf]
        return cause.key not in _BANS, len(cause.links)

    for leaf in sorted(main_causes, key=rank):
        cause = main_causes[leaf]
        # A detail such as stickiness or a tie does not explain a resource that runs nowhere.
        is_relevant = leaf.assigned or cause.depth is not CauseDepth.DETAIL
        if cause.key in _BANS or (is_idle and is_relevant):
            return Statement(ACTUAL_STATE, "actual_state.absent", {"resource": leaf.name, "cause": cause})
    return None


def explain_fencing(cib: Cib, now: int, name: str, lang: str, *, zone: tzinfo = UTC) -> str:
    """Return the reason why the scheduler decided to fence a node, or "" if it did not."""
    decision = schedule(cib, now, zone=zone)
    rows = [row for row in decision.summary.fencing if row.node == name]
    if not rows:
        return ""
    # A failed operation that led to the fencing says more than the scheduler's own reason.
    for failure in decision.cluster.failures:
        if failure.node.name == name and failure.on_fail is OnFail.FENCE:
            if failure.operation.operation == "stop" or failure.resource.is_remote_connection:
                key = "failed"
            else:
                key = "failed-fence"  # This message also names on-fail, without which there would be no fencing.
            return BlockerSearch(decision).failures.blame_operation(failure, key).describe(lang)
    return describe_reason(rows[0].reason, lang)

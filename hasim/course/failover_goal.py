"""The goal that the website of the tutorial cluster can fail over, which is tested on a fork of the session."""

from functools import partial

from hasim.cluster.status.cluster_status import unpack_cached
from hasim.course import predicates
from hasim.course.exercise import TaskGoal
from hasim.i18n import Message, translate
from hasim.replay.sandbox import simulate
from hasim.session import Session


def build_failover_goal(text: Message, *, ignore_failures: bool = False, ignore_moves: bool = False) -> TaskGoal:
    """Return a goal that is met if the website recovers from a failure of httpd and from the loss of its node.

    The options disregard httpd's fail counts and the constraints of move commands, for lessons that need them to stay.
    """
    explain = partial(_find_obstacle, ignore_failures=ignore_failures, ignore_moves=ignore_moves)
    return TaskGoal(text, lambda s: bool(predicates.get_site_node(s)) and not explain(s, "en"), explain)


def _find_obstacle(session: Session, lang: str, *, ignore_failures: bool, ignore_moves: bool) -> str:
    """Return what prevents a failover and what to do next, or "" if nothing does or the website is down."""
    cluster = unpack_cached(predicates.get_cib(session), int(session.world.now), session.world.timezone)
    if cluster.options.maintenance_mode:
        return translate("failover.maintenance-mode", lang)
    for name in session.nodes:
        if (state := predicates.get_node_state(session, name)) != "online":
            return translate(f"failover.{state if state in ('standby', 'maintenance') else 'absent'}", lang, node=name)
    if unmanaged := [leaf.configured_id for leaf in cluster.leaves() if not leaf.managed]:
        return translate("failover.unmanaged", lang, resource=unmanaged[0])
    if not (node := predicates.get_site_node(session)):
        return ""
    moves = predicates.list_cli_constraints(session) if ignore_moves else []
    commands = [f"cibadmin --delete --xml-text '<rsc_location id=\"{name}\"/>'" for name in moves]
    commands += ["crm_resource --cleanup --force --resource httpd"] if ignore_failures else []
    trial = simulate(session, *({"at": node, "run": command} for command in commands))
    node = predicates.get_site_node(trial) or node
    for key, fault in (
        ("crash", {"fault": "power-off", "node": node}),
        ("kill", {"at": node, "run": "pkill -9 httpd"}),
    ):
        if not predicates.get_site_node(after := simulate(trial, fault)):
            resource = "httpd" if after.running().get("vip") else "vip"
            return translate(f"failover.{key}", lang, node=node, cause=after.why(resource, lang=lang).cause)
    return ""

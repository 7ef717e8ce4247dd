"""Which resources of a session can be killed or moved."""

from hasim.pacemaker.references import primitives
from hasim.pacemaker.vital import kill_line
from hasim.session import Session
from hasim.views.configuration import list_primitives


def killable(session: Session, node: str) -> dict[str, str]:
    """The resources that really run on the node and can be killed, with the command that does it."""
    cib = session.cib()
    if cib is None:
        return {}
    running = session.running()
    here = [each for each in primitives(cib) if node in running.get(each.id, ())]
    lines = {each.id: kill_line(each, node, session.world) for each in here}
    return {name: line for name, line in lines.items() if line}


def movable(session: Session) -> tuple[str, ...]:
    """The ids of all resources that can be moved or cleaned up: outermost groups and clones, then primitives."""
    cib = session.cib()
    primitives = list_primitives(cib) if cib else []
    outer = [each.parents[0].id for each in primitives if each.parents]
    return tuple(dict.fromkeys([*outer, *(each.id for each in primitives)]))

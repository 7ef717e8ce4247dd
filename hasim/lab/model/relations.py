"""The relations that can be built without typing: "with", "not with", "after", "in a group with", and "prefers"."""

from typing import Final

from hasim.core.cib import Cib
from hasim.core.cib.score import INFINITY, format_score
from hasim.core.settings import PREFERENCE_SCORE
from hasim.i18n import format_list, translate
from hasim.replay.editing.config_summary import ConstraintSummary
from hasim.session import Session

LOCATION_SCORES: Final = {"prefers": PREFERENCE_SCORE, "always": INFINITY, "never": -INFINITY}
RELATIONS: Final = ("with", "not_with", "after", "group", *LOCATION_SCORES)
_PLAIN_ATTRIBUTES: Final = {"id", "rsc", "with-rsc", "first", "then", "node", "score"}
_DEFAULT_ATTRIBUTES: Final = {"kind": "Mandatory", "first-action": "start", "then-action": "start", "role": "Started"}


def add_relation(session: Session, subject: str, relation: str, target: str) -> None:
    """Add one of `RELATIONS`. `target` is a node for a location, and otherwise a resource."""
    if relation in LOCATION_SCORES:
        session.add_location(subject, target, LOCATION_SCORES[relation])
    elif relation == "after":
        session.add_order(target, subject)
    elif relation == "group":
        with session._edit() as editor:
            editor.join_group(subject, target)
    else:
        session.add_colocation(subject, target, INFINITY if relation == "with" else -INFINITY)


def read_relation(constraint: ConstraintSummary, cib: Cib) -> tuple[str, str, str] | None:
    """Return a constraint as (subject, relation, target), such as ``("db", "with", "web")``.

    Return None if the constraint has details that this form cannot express.
    """
    element = cib.by_id(constraint.id)
    if element is None or element.children:  # Rules or resource sets
        return None
    extra_attributes = set(element.attributes) - _PLAIN_ATTRIBUTES
    if any(element.get(name) != _DEFAULT_ATTRIBUTES.get(name) for name in extra_attributes):
        return None
    names, score = constraint.resources, constraint.score
    # An order lists (first, then), and a score of 0 makes it optional.
    if constraint.kind == "order" and score != 0:
        return names[1], "after", names[0]
    if not score:
        return None
    is_mandatory = score in (INFINITY, -INFINITY)
    is_positive = score > 0
    if constraint.kind == "colocation" and is_mandatory:
        return names[0], "with" if is_positive else "not_with", names[1]
    # Only a location constraint has a node.
    if constraint.node and is_mandatory:
        return names[0], "always" if is_positive else "never", constraint.node
    if constraint.node:
        return names[0], "prefers" if is_positive else "avoids", constraint.node
    return None


def describe_constraint(constraint: ConstraintSummary, cib: Cib, lang: str) -> str:
    """Return a phrase such as "db runs with web", or else the kind, the resources, and the ID."""
    if parts := read_relation(constraint, cib):
        subject, relation, target = parts
        relation = {"always": "prefers", "never": "avoids"}.get(relation, relation)
        score = format_score(constraint.score or 0)
        return translate(f"builder.phrase.{relation}", lang, subject=subject, target=target, score=score)
    names = format_list(list(constraint.resources), lang) or "*"
    return translate(f"builder.kind.{constraint.kind}", lang, id=constraint.id, names=names)


def explain_unmet_preference(session: Session, resource: str, node: str, score: int, lang: str) -> str:
    """Return a note if a resource runs elsewhere and a new preference cannot exceed its stickiness, or else ""."""
    resources = session.resources
    summary = resources[resource]
    while summary.members:  # A group or a clone is represented by its first primitive.
        summary = resources[summary.members[0]]
    nodes = session.running().get(summary.id)
    runs_elsewhere = nodes and node not in nodes
    is_outweighed = 0 <= score <= summary.stickiness
    if not (runs_elsewhere and is_outweighed):
        return ""
    stickiness = format_score(summary.stickiness)
    return translate("builder.sticky", lang, resource=resource, stickiness=stickiness, score=format_score(score))

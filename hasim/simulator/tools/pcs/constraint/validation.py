"""Shared validation of resources, scores, IDs, and duplicates for `pcs constraint`."""

from collections.abc import Mapping

from hasim.core.cib import Cib, Element
from hasim.simulator.tools.pcs.arguments import split_option
from hasim.simulator.tools.pcs.errors import PcsError, PcsExistsError
from hasim.simulator.tools.pcs.ids import collect_used_ids, find_id_error
from hasim.simulator.tools.pcs.invocation import FORCE, Invocation
from hasim.simulator.tools.pcs.lookup import find_parent_bundle, find_parent_clone, find_resource
from hasim.simulator.tools.pcs.releases import PcsRelease


def check_resource(run: Invocation, cib: Cib, id: str) -> None:
    """Raise PcsError if a resource does not exist or, without `--force`, is inside a clone or bundle."""
    if find_resource(cib, id, "clone", "master", "bundle") is not None:
        return
    element = find_resource(cib, id, "primitive", "group")
    if element is None:
        raise PcsError(f"Resource '{id}' does not exist")
    container = find_parent_clone(cib, element) or find_parent_bundle(cib, element)
    if container is None or run.force:
        return
    kind = "bundle" if container.tag == "bundle" else "clone"
    label = kind
    if container.tag == "master" and run.release is PcsRelease.V0_9:
        kind, label = "master/slave", "master"
    raise PcsError(
        f"{id} is a {kind} resource, you should use the {label} id: {container.id} when adding constraints. "
        "Use --force to override."
    )


def is_score(text: str) -> bool:
    """Return whether a string is an integer or INFINITY, with or without a sign."""
    plain = text[1:] if text[:1] in ("+", "-") else text
    return plain == "INFINITY" or plain.isdecimal()


def check_score(text: str) -> None:
    """Raise PcsError if a string is not a score."""
    if not is_score(text):
        raise PcsError(f"invalid score '{text}', use integer or INFINITY or -INFINITY")


def warn_about_positional_score(run: Invocation) -> None:
    """Warn that 0.12 prefers `score=value` to a bare value."""
    if run.release is PcsRelease.V0_12:
        run.warn_deprecated("Specifying score as a standalone value is deprecated; put score= in front of it")


def check_new_id(cib: Cib, id: str, description: str = "constraint id") -> None:
    """Raise PcsError if an ID is invalid or already in use."""
    problem = find_id_error(id, description)
    if problem:
        raise PcsError(problem)
    if id in collect_used_ids(cib):
        raise PcsExistsError(f"id '{id}' is already in use, please specify another one")


def parse_options(words: list[str]) -> list[tuple[str, str]]:
    """Split `name=value` arguments into pairs. Raises PcsUsageError if a value is empty."""
    return [split_option(word, allow_empty=False) for word in words]


def reject_duplicates(run: Invocation, same: Mapping[str, str]) -> None:
    """Raise PcsError, unless forced, if duplicate constraints exist. `same` maps their IDs to their descriptions."""
    if same and not run.force:
        lines = "\n".join(f"  {text}" for text in same.values())
        raise PcsExistsError(f"duplicate constraint already exists{FORCE}\n{lines}")


def add_constraint(cib: Cib, element: Element) -> Cib:
    """Return the CIB with this constraint added."""
    return cib.with_section(cib.constraints.with_child(element))

"""Checks that the commands of `pcs constraint` share: resources, scores, ids and duplicates."""

from __future__ import annotations

from collections.abc import Mapping

from hasim.cib import Cib, Element
from hasim.tools.pcs.arguments import split_option
from hasim.tools.pcs.errors import Failure
from hasim.tools.pcs.ids import id_problem, used_ids
from hasim.tools.pcs.invocation import FORCE, Run
from hasim.tools.pcs.lookup import bundle_around, clone_around, resource

__all__ = ["check_new_id", "check_resource", "check_score", "is_score", "named_options", "refuse_duplicates"]


def check_resource(run: Run, cib: Cib, id: str) -> None:
    """Raise Failure if there is no such resource, or if it is inside a clone or bundle, whose id is needed instead.

    The latter is allowed with `--force`.
    """
    if resource(cib, id, "clone", "master", "bundle") is not None:
        return
    found = resource(cib, id, "primitive", "group")
    if found is None:
        raise Failure(f"Resource '{id}' does not exist")
    around = clone_around(cib, found) or bundle_around(cib, found)
    if around is None or run.force:
        return
    kind = "bundle" if around.tag == "bundle" else "clone"
    raise Failure(
        f"{id} is a {kind} resource, you should use the {kind} id: {around.id} when adding constraints. "
        "Use --force to override."
    )


def is_score(text: str) -> bool:
    """Whether a text is an integer or INFINITY, with or without a sign."""
    plain = text[1:] if text[:1] in ("+", "-") else text
    return plain == "INFINITY" or plain.isdigit()


def check_score(text: str) -> None:
    """Raise Failure if a text is not a score."""
    if not is_score(text):
        raise Failure(f"invalid score '{text}', use integer or INFINITY or -INFINITY")


def check_new_id(cib: Cib, id: str, description: str = "constraint id") -> None:
    """Raise Failure if an id is invalid or taken."""
    problem = id_problem(id, description)
    if problem:
        raise Failure(problem)
    if id in used_ids(cib):
        raise Failure(f"id '{id}' is already in use, please specify another one")


def named_options(words: list[str]) -> list[tuple[str, str]]:
    """Split words `name=value` into pairs; UsageFault if a value is empty."""
    return [split_option(word, allow_empty=False) for word in words]


def refuse_duplicates(run: Run, same: Mapping[str, str]) -> None:
    """Raise Failure, unless forced, if there are equivalent constraints, which `same` maps from id to text."""
    if same and not run.force:
        lines = "\n".join(f"  {text}" for text in same.values())
        raise Failure(f"duplicate constraint already exists{FORCE}\n{lines}")


def add(cib: Cib, element: Element) -> Cib:
    """The CIB with this constraint added."""
    return cib.with_section(cib.constraints.with_child(element))

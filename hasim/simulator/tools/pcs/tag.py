"""`pcs tag`: tags, which are names for sets of resources."""

from hasim.core.cib import Cib, Element
from hasim.core.scheduler.unpack.resources import RESOURCE_TAGS
from hasim.simulator.tools.pcs.command_registry import command, register_deprecated, register_unsupported
from hasim.simulator.tools.pcs.config_text import indent_lines
from hasim.simulator.tools.pcs.ids import collect_used_ids, find_id_error
from hasim.simulator.tools.pcs.invocation import Invocation, format_quoted_list
from hasim.simulator.tools.pcs.lookup import find_any_resource, format_not_found


def _list_tags(cib: Cib) -> list[Element]:
    return cib.section("tags").all("tag")


def format_tags(tags: list[Element]) -> list[str]:
    """Return the tags and the ids in them, as lines."""
    return [line for tag in tags for line in [tag.id, *indent_lines(reference.id for reference in tag.children)]]


@command("tag create", "<tag id> <resource id>...", options="-f", min_args=2)
def create(run: Invocation, words: list[str]) -> None:
    """Create a tag that refers to several resources."""
    id, members, cib = words[0], words[1:], run.cib
    problem = find_id_error(id)
    if problem:
        run.error(problem)
    elif id in collect_used_ids(cib):
        run.error(f"'{id}' already exists")
    if id in members:
        run.error("Tag cannot contain itself")
    _check_members(run, cib, members)
    _check_duplicates(run, members)
    run.raise_if_failed()
    tag = Element("tag", {"id": id}, tuple(Element("obj_ref", {"id": member}) for member in members))
    run.store(cib.with_section(cib.section("tags").with_child(tag)))


def _check_members(run: Invocation, cib: Cib, members: list[str]) -> None:
    for member in members:
        if find_any_resource(cib, member) is None:
            run.error(format_not_found(cib, member, RESOURCE_TAGS))


def _check_duplicates(run: Invocation, members: list[str]) -> None:
    duplicated = {member for member in members if members.count(member) > 1}
    if duplicated:
        run.error(f"Ids to add must be unique, duplicate ids: {format_quoted_list(duplicated)}")


@command("tag config", "[<tag id>...]", options="-f", default_of="tag")
def show_config(run: Invocation, words: list[str]) -> None:
    """Show tags."""
    tags = _list_tags(run.cib)
    if words:
        for word in words:
            if not any(tag.id == word for tag in tags):
                run.error(format_not_found(run.cib, word, ("tag",)))
        run.raise_if_failed()
        tags = [tag for word in dict.fromkeys(words) for tag in tags if tag.id == word]
    if not tags:
        return run.err(" No tags defined")
    return run.out("\n".join(format_tags(tags)))


register_deprecated("tag list", "tag config")


def _refers_to(constraint: Element, id: str) -> bool:
    """Return whether a constraint refers to this id."""
    sets = constraint.all("resource_set")
    if sets:
        return any(
            reference.tag == "resource_ref" and reference.id == id for part in sets for reference in part.children
        )
    return id in (constraint.get(name) for name in ("rsc", "with-rsc", "first", "then"))


@command("tag delete|remove", "<tag id>...", options="-f", min_args=1)
def delete(run: Invocation, words: list[str]) -> None:
    """Delete tags without deleting their resources."""
    cib = run.cib
    for id in words:
        match = next((tag for tag in _list_tags(cib) if tag.id == id), None)
        if match is None:
            run.error(format_not_found(cib, id, ("tag",)))
            continue
        about = [constraint.id for constraint in cib.constraints.children if _refers_to(constraint, id)]
        if about:
            plural = "s" if len(about) > 1 else ""
            run.error(
                f"Tag '{id}' cannot be removed because it is referenced in "
                f"constraint{plural} {format_quoted_list(about)}"
            )
        cib = cib.edit(match, None)
    run.raise_if_failed()
    run.store(cib)


register_unsupported("tag update", "Change the members of a tag.", "-f --after --before")

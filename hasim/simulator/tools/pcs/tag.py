"""`pcs tag`: tags, which are names for sets of resources."""

from __future__ import annotations

from hasim.core.cib import Cib, Element
from hasim.core.scheduler.unpack.resources import RESOURCE_TAGS
from hasim.simulator.tools.pcs.arguments import group_by_keyword
from hasim.simulator.tools.pcs.command_registry import command, register_deprecated
from hasim.simulator.tools.pcs.config_text import indent_lines
from hasim.simulator.tools.pcs.errors import PcsUsageError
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
    _check_duplicates(run, members, "add")
    run.raise_if_failed()
    tag = Element("tag", {"id": id}, tuple(Element("obj_ref", {"id": member}) for member in members))
    run.store(cib.with_section(cib.section("tags").with_child(tag)))


def _check_members(run: Invocation, cib: Cib, members: list[str]) -> None:
    for member in members:
        if find_any_resource(cib, member) is None:
            run.error(format_not_found(cib, member, RESOURCE_TAGS))


def _check_duplicates(run: Invocation, members: list[str], verb: str) -> None:
    duplicated = {member for member in members if members.count(member) > 1}
    if duplicated:
        run.error(f"Ids to {verb} must be unique, duplicate ids: {format_quoted_list(duplicated)}")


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


@command("tag update", "<tag id> [add <id>...] [remove <id>...]", options="-f --after --before", min_args=1)
def update(run: Invocation, words: list[str]) -> None:
    """Add resources to a tag or remove them from it. --before and --after set the position of new resources."""
    groups = group_by_keyword(words[1:], ("add", "remove"), repeat=False)
    if "" in groups:
        raise PcsUsageError
    if not groups or not all(lists[0] for lists in groups.values()):
        raise PcsUsageError(hint="Specify at least one id for 'add' or 'remove' arguments.")
    if "--after" in run.options and "--before" in run.options:
        raise PcsUsageError("Cannot specify both --before and --after")
    new, removed = groups.get("add", [[]])[0], groups.get("remove", [[]])[0]
    neighbor = run.options.get("--after", run.options.get("--before"))
    cib, id = run.cib, words[0]
    tag = next((candidate for candidate in _list_tags(cib) if candidate.id == id), None)
    if tag is None:
        run.error(format_not_found(cib, id, ("tag",)))
    if neighbor is not None and not new:
        run.error(f"Cannot specify adjacent id '{neighbor}' without ids to add")
    if set(new) & set(removed):
        run.error(f"Ids cannot be added and removed at the same time: {format_quoted_list(set(new) & set(removed))}")
    _check_duplicates(run, new, "add")
    _check_members(run, cib, list(dict.fromkeys(new)))
    if tag is not None:
        _check_change(run, tag, new, removed, neighbor)
    run.raise_if_failed()
    assert tag is not None
    children = _apply_change(tag, list(dict.fromkeys(new)), removed, neighbor, "--before" in run.options)
    run.store(cib.edit(tag, tag.with_children(children) if children else None))


def _check_change(run: Invocation, tag: Element, new: list[str], removed: list[str], neighbor: str | None) -> None:
    now = {reference.id for reference in tag.children}
    again = set(new) & now
    if again and neighbor is None:
        plural = "s" if len(again) > 1 else ""
        run.error(f"Cannot add reference id{plural} already in the tag '{tag.id}': {format_quoted_list(again)}")
    _check_duplicates(run, removed, "remove")
    missing = set(removed) - now
    if missing:
        plural = "s" if len(missing) > 1 else ""
        run.error(f"Tag '{tag.id}' does not contain id{plural}: {format_quoted_list(missing)}")
    elif removed and not new and len(set(removed)) == len(removed) and set(removed) == now:
        run.error(
            f"There would be no references left in the tag '{tag.id}', please remove the whole tag using the 'pcs tag "
            f"remove {tag.id}' command"
        )
    if neighbor is None:
        return
    if neighbor not in now:
        run.error(
            f"There is no reference id '{neighbor}' in the tag '{tag.id}', cannot put reference ids next to it in the "
            "tag"
        )
        return
    if neighbor in new:
        run.error(f"Cannot put id '{neighbor}' next to itself.")
    if neighbor in removed:
        run.error(f"Cannot remove id '{neighbor}' next to which ids are being added")


def _apply_change(
    tag: Element, new: list[str], removed: list[str], neighbor: str | None, before: bool
) -> list[Element]:
    kept = [reference for reference in tag.children if reference.id not in new]
    at = len(kept)
    if neighbor is not None:
        at = next(index for index, reference in enumerate(kept) if reference.id == neighbor) + (0 if before else 1)
    kept[at:at] = [Element("obj_ref", {"id": member}) for member in new]
    return [reference for reference in kept if reference.id not in removed]

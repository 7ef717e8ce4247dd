"""`pcs resource create`."""

from dataclasses import replace

from hasim.core.cib import Cib, Element
from hasim.core.cib.value_parsing import is_true
from hasim.i18n.notices import format_notice
from hasim.simulator.tools.pcs.arguments import group_by_keyword, parse_assignments, parse_operations
from hasim.simulator.tools.pcs.cib_edits import make_nvset, replace_child, update_nvset
from hasim.simulator.tools.pcs.command_registry import command
from hasim.simulator.tools.pcs.errors import PcsError, PcsUsageError
from hasim.simulator.tools.pcs.ids import collect_used_ids, find_new_id_error, make_unique_id
from hasim.simulator.tools.pcs.invocation import Invocation
from hasim.simulator.tools.pcs.lookup import find_any_resource, list_members
from hasim.simulator.tools.pcs.releases import PcsRelease
from hasim.simulator.tools.pcs.resource.agent_metadata import find_agent
from hasim.simulator.tools.pcs.resource.bundle import add_to_bundle
from hasim.simulator.tools.pcs.resource.clone import is_promotable_agent
from hasim.simulator.tools.pcs.resource.primitive import make_primitive
from hasim.simulator.tools.pcs.resource.wait import wait_for

_CONTAINERS = ("clone", "promotable", "bundle")
_LEGACY_CONTAINERS = ("clone", "master", "bundle")


@command(
    "resource create",
    "<resource id> [<standard>:[<provider>:]]<type> [<parameter>=<value>]... [op <action> <option>=<value>...]... "
    "[meta <name>=<value>...] [clone [<clone id>] [<name>=<value>...] | promotable [<clone id>] [<name>=<value>...]]",
    options="--agent-validation --before --after --group --force --disabled --no-default-ops --wait -f --future",
    min_args=2,
)
def create(run: Invocation, words: list[str]) -> None:
    """Create a resource, optionally as a clone or in a group. Operations that you do not specify get the values
    that the agent recommends."""
    id, name = words[:2]
    containers = _LEGACY_CONTAINERS if run.release is PcsRelease.V0_9 else _CONTAINERS
    run, words = _normalize_syntax(run, words)
    groups = group_by_keyword(words[2:], ("op", "meta", *containers))
    flat = {keyword: [word for word_list in lists for word in word_list] for keyword, lists in groups.items()}
    meta = parse_assignments(flat.get("meta", []))
    parameters = parse_assignments(flat.get("", []))
    described = parse_operations(groups.get("op", []))
    container = next((keyword for keyword in containers if keyword in groups), "")
    _check_placement_options(run, groups.keys() & set(containers), flat.get("bundle"))
    clone_id, clone_meta = _read_clone_settings(run, container, flat.get(container, []))
    agent = find_agent(run, name)
    if container and not is_promotable_agent(agent) and is_true(clone_meta.get("promotable", "0")):
        run.report_unknown(f"Clone option 'promotable' is not compatible with '{agent.name}' resource agent")
    run.raise_if_failed()
    primitive = make_primitive(
        run, id, agent, parameters, described, meta, default_operations="--no-default-ops" not in run.options
    )
    cib = run.cib
    if "--disabled" in run.options:
        primitive = mark_stopped(cib, primitive)
    if container == "bundle":
        cib = add_to_bundle(run, cib, primitive, flat["bundle"][0])
    elif container:
        cib = _add_as_clone(run, cib, primitive, clone_id, clone_meta, "master" if container == "master" else "clone")
    elif "--group" in run.options:
        cib = _add_to_group(run, cib, primitive)
    else:
        cib = cib.with_section(cib.resources.with_child(primitive))
    run.store(cib)
    wait_for(run, id, running="--disabled" not in run.options and meta.get("target-role") != "Stopped")


def _normalize_syntax(run: Invocation, words: list[str]) -> tuple[Invocation, list[str]]:
    """Rewrite the forms of the command that only some releases of pcs accept."""
    if "--future" in run.options:
        run, words = _translate_future_syntax(run, words)
    elif run.release is PcsRelease.V0_12:
        _warn_about_future_syntax(run, words[2:])
    elif run.release is PcsRelease.V0_9 and words[2:3] == ["params"]:  # Many guides for EL 7.0 to 7.3 use this syntax.
        run.err(format_notice("pcs-params"))
        words = [*words[:2], *words[3:]]
    return run, words


def _read_clone_settings(run: Invocation, container: str, words: list[str]) -> tuple[str, dict[str, str]]:
    """Return the ID and the meta attributes of the clone, if the keyword `container` asks for one."""
    clone_id, clone_meta = _parse_clone_arguments(words) if container not in ("", "bundle") else ("", {})
    if clone_id and run.release is PcsRelease.V0_9:
        raise PcsUsageError(f"missing value of '{clone_id}' option")
    if container == "promotable":
        if "promotable" in clone_meta:
            raise PcsError("you cannot specify both promotable option and promotable keyword")
        clone_meta["promotable"] = "true"
    return clone_id, clone_meta


def _translate_future_syntax(run: Invocation, words: list[str]) -> tuple[Invocation, list[str]]:
    """Convert `group ID [before|after ID]` to options, and remove the `meta` keyword before a clone's attributes."""
    for name in ("--group", "--before", "--after"):
        if name in run.options:
            raise PcsError(f"Specified option '{name}' is not supported in this command")
    at = next((at for at, word in enumerate(words) if at > 1 and word in ("group", *_CONTAINERS)), len(words))
    head, tail = words[:at], words[at:]
    if tail[:1] != ["group"]:
        if "op" in tail:
            raise PcsUsageError("op settings must be defined on the base resource, not the clone or bundle")
        return run, head + [word for word in tail if word != "meta"]
    if len(tail) % 2 or not set(tail[2::2]) <= {"before", "after"}:
        raise PcsUsageError("You have to specify exactly one group after 'group'")
    options = {f"--{keyword}": id for keyword, id in zip(tail[::2], tail[1::2], strict=True)}
    return replace(run, options={**run.options, **options}), head


def _warn_about_future_syntax(run: Invocation, words: list[str]) -> None:
    """Warn about the syntax that `--future` replaces."""
    advice = "Specify --future to switch to the future behavior."
    for keyword in ("clone", "promotable"):
        rest = words[words.index(keyword) + 1 :] if keyword in words else []
        if "meta" in rest:
            run.warn_deprecated(
                f"Specifying 'meta' after '{keyword}' now defines meta attributes for the base resource. In a future "
                f"release, this will define meta attributes for the {keyword}. {advice}"
            )
        if any("=" in word for word in rest[:2] if rest[0] not in ("meta", "op")):
            run.warn_deprecated(
                f"Configuring {keyword} meta attributes without specifying the 'meta' keyword after the '{keyword}' "
                f"keyword is deprecated and will be removed in a future release. {advice}"
            )
    for name in ("group", "before", "after"):
        if f"--{name}" in run.options:
            run.warn_deprecated(
                f"Using '--{name}' is deprecated and will be replaced with '{name}' in a future release. {advice}"
            )


def mark_stopped(cib: Cib, primitive: Element) -> Element:
    """Return the new resource with its target-role set to Stopped."""
    used = collect_used_ids(cib) | {descendant.id for descendant in primitive.walk()}
    present = primitive.first("meta_attributes")
    if present is None:
        meta = make_nvset("meta_attributes", primitive, [("target-role", "Stopped")], used)
        return primitive.with_children((meta, *primitive.children))
    return replace_child(primitive, present, update_nvset(present, [("target-role", "Stopped")], used))


def _parse_clone_arguments(words: list[str]) -> tuple[str, dict[str, str]]:
    """Return the id of the clone (empty if none is given) and its options."""
    named = bool(words) and "=" not in words[0]
    return (words[0] if named else ""), parse_assignments(words[1:] if named else words)


def _check_placement_options(run: Invocation, containers: set[str], bundle: list[str] | None) -> None:
    """Raise PcsError if the options specify conflicting containers for the new resource."""
    group = "--group" in run.options
    before, after = "--before" in run.options, "--after" in run.options
    if len(containers) + group > 1:
        promotable = "master" if run.release is PcsRelease.V0_9 else "promotable"
        raise PcsError(f"you can specify only one of clone, {promotable}, bundle or --group")
    if bundle is not None and len(bundle) != 1:
        raise PcsError("you have to specify exactly one bundle")
    if before and after:
        more = "" if group else " and you have to specify --group"
        raise PcsError(f"you cannot specify both --before and --after{more}")
    if not group and (before or after):
        raise PcsError(f"you cannot use {'--before' if before else '--after'} without --group")


def _add_as_clone(run: Invocation, cib: Cib, primitive: Element, clone_id: str, meta: dict[str, str], tag: str) -> Cib:
    """Return the CIB with the new primitive inside a new clone."""
    used = collect_used_ids(cib) | {descendant.id for descendant in primitive.walk() if descendant.id}
    if clone_id and (problem := find_new_id_error(clone_id, used)):
        raise PcsError(problem)
    clone = Element(tag, {"id": clone_id or make_unique_id(f"{primitive.id}-{tag}", used)}, (primitive,))
    used.add(clone.id)
    if meta:
        clone = clone.with_child(make_nvset("meta_attributes", clone, meta.items(), used))
    return cib.with_section(cib.resources.with_child(clone))


def _add_to_group(run: Invocation, cib: Cib, primitive: Element) -> Cib:
    """Add the new primitive to the group named by `--group`, creating the group if necessary."""
    id = run.options["--group"]
    group = find_any_resource(cib, id)
    if group is None:
        used = collect_used_ids(cib) | {primitive.id}
        problem = find_new_id_error(id, used, "group name")
        if problem:
            raise PcsError(problem)
        neighbor = run.options.get("--after") or run.options.get("--before")
        if neighbor:
            run.fail(_format_not_in_group(cib, neighbor, id))
        return cib.with_section(cib.resources.with_child(Element("group", {"id": id}, (primitive,))))
    if group.tag != "group":
        run.fail(f"'{id}' is not a group")
    return cib.edit(group, insert_members(run, cib, group, [primitive]))


def _format_not_in_group(cib: Cib, id: str, group: str) -> str:
    if find_any_resource(cib, id) is None:
        return f"'{id}' does not exist"
    return f"There is no resource '{id}' in the group '{group}', cannot add resources next to it"


def insert_members(run: Invocation, cib: Cib, group: Element, new: list[Element]) -> Element:
    """Return the group with new members inserted at the `--after` or `--before` position, or at the end."""
    after, before = run.options.get("--after"), run.options.get("--before")
    neighbor = after or before
    if not neighbor:
        return group.with_children((*group.children, *new))
    present = next((member for member in list_members(group) if member.id == neighbor), None)
    if present is None:
        run.fail(_format_not_in_group(cib, neighbor, group.id))
    at = next(index for index, child in enumerate(group.children) if child is present) + (1 if after else 0)
    return group.with_children((*group.children[:at], *new, *group.children[at:]))

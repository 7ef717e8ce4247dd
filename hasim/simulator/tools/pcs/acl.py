"""`pcs acl`: CIB permissions for roles, users and groups. They never restrict the learner, who is root."""

from __future__ import annotations

from hasim.core.cib import Cib, Element
from hasim.core.cib.value_parsing import is_true
from hasim.simulator.tools.pcs.cib_edits import get_value, replace_child
from hasim.simulator.tools.pcs.command_registry import command, register_deprecated
from hasim.simulator.tools.pcs.config_text import indent_lines
from hasim.simulator.tools.pcs.errors import PcsUsageError
from hasim.simulator.tools.pcs.ids import collect_used_ids, find_new_id_error, make_unique_id
from hasim.simulator.tools.pcs.invocation import Invocation
from hasim.simulator.tools.pcs.lookup import format_not_found, has_other_type, require_element
from hasim.simulator.tools.pcs.property import change_properties

_ROLE, _USER, _GROUP, _PERMISSION = "acl_role", "acl_target", "acl_group", "acl_permission"
_KINDS, _SCOPES = ("read", "write", "deny"), {"xpath": "xpath", "id": "reference"}
Permissions = list[tuple[str, str, str]]


@command("acl config", "", options="-f", default_of="acl", nargs=0)
def show_config(run: Invocation, words: list[str]) -> None:
    """Show the ACL configuration."""
    cib = run.cib
    enabled = is_true(get_value(cib.crm_config, "cluster_property_set", "enable-acl").lower())
    run.out("ACLs are enabled" if enabled else "ACLs are disabled, run 'pcs acl enable' to enable")
    run.out("")
    acls = cib.section("acls")
    for tag, label in ((_USER, "User"), (_GROUP, "Group")):
        for element in acls.all(tag):
            roles = " ".join(["Roles:", *(role.id for role in element.all("role"))])
            run.out(f"{label}: {element.id}\n  {roles}")
    for element in acls.all(_ROLE):
        run.out("\n".join([f"Role: {element.id}", *indent_lines(_format_role(element))]))


def _format_role(role: Element) -> list[str]:
    description = role.get("description")
    return [f"Description: {description}"] * bool(description) + [
        _format_permission(permission) for permission in role.all(_PERMISSION)
    ]


def _format_permission(permission: Element) -> str:
    targets = [(word, permission.get(name)) for word, name in _SCOPES.items()]
    chosen = next(([word, value] for word, value in targets if value is not None), [])
    return " ".join(["Permission:", permission.get("kind") or "", *chosen, f"({permission.id})"])


register_deprecated("acl show", "acl config")


@command("acl enable", "", options="-f", nargs=0)
def enable(run: Invocation, words: list[str]) -> None:
    """Enable ACLs, so that users have only the permissions of their roles."""
    change_properties(run, {"enable-acl": "true"})


@command("acl disable", "", options="-f", nargs=0)
def disable(run: Invocation, words: list[str]) -> None:
    """Disable ACLs, which gives all users in the haclient group full access."""
    change_properties(run, {"enable-acl": "false"})


def _require_by_name(run: Invocation, id: str) -> Element:
    """Return the user with the given name, or abort. A group must be specified with its keyword."""
    users = [user for user in run.cib.section("acls").all(_USER) if user.id == id]
    if not users:
        taken = has_other_type(run.cib, id, ())
        run.abort(format_not_found(run.cib, id, (_USER,) if taken else (_GROUP, _USER)))
    return users[0]


def _check_new(run: Invocation, description: str, id: str) -> None:
    problem = find_new_id_error(id, collect_used_ids(run.cib), description)
    if problem:
        run.abort(problem)


def _store_new(run: Invocation, element: Element) -> None:
    run.store(run.cib.with_section(run.cib.section("acls").with_child(element)))


def _parse_permissions(words: list[str]) -> Permissions:
    """Parse triples of kind, scope and object."""
    if len(words) % 3:
        raise PcsUsageError
    permissions = [
        (kind.lower(), scope.lower(), target) for kind, scope, target in zip(*[iter(words)] * 3, strict=True)
    ]
    if any(kind not in _KINDS or scope not in _SCOPES for kind, scope, _ in permissions):
        raise PcsUsageError
    return permissions


def _check_permissions(run: Invocation, given: Permissions) -> None:
    """Abort if a permission refers to an id that does not exist."""
    used = collect_used_ids(run.cib)
    for _, scope, target in given:
        if scope == "id" and target not in used:
            run.error(f"id '{target}' does not exist")
    run.exit_if_failed()


def _add_permissions(cib: Cib, role: Element, given: Permissions) -> Element:
    used = collect_used_ids(cib) | {role.id}
    for kind, scope, target in given:
        id = make_unique_id(f"{role.id}-{kind}", used)
        used.add(id)
        role = role.with_child(Element(_PERMISSION, {"id": id, "kind": kind, _SCOPES[scope]: target}))
    return role


@command(
    "acl role create",
    "<role id> [description=<text>] [(read|write|deny) (xpath <query>|id <id>)]...",
    options="-f",
    min_args=1,
)
def create_role(run: Invocation, words: list[str]) -> None:
    """Create a role, which is a set of permissions."""
    id, rest = words[0], words[1:]
    description = rest.pop(0).removeprefix("description=") if rest and rest[0].startswith("description=") else ""
    if not description and words[1:2] == ["description="]:
        raise PcsUsageError
    given = _parse_permissions(rest)
    _check_permissions(run, given)
    _check_new(run, "ACL role", id)
    role = Element(_ROLE, {"id": id, **({"description": description} if description else {})})
    _store_new(run, _add_permissions(run.cib, role, given))


@command("acl role delete|remove", "<role id>", options="-f --autodelete", nargs=1)
def delete_role(run: Invocation, words: list[str]) -> None:
    """Delete a role. With --autodelete, also delete users and groups that have no roles left."""
    cib = run.cib.edit(require_element(run.cib, _ROLE, words[0]), None)
    for subject in cib.section("acls").all(_USER, _GROUP):
        cib = cib.edit(subject, _remove_role(subject, words[0], "--autodelete" in run.options))
    run.store(cib)


def _remove_role(holder: Element, role: str, autodelete: bool) -> Element | None:
    """Remove a role from a user or group. Return None if no roles remain and `autodelete` is set."""
    kept = [child for child in holder.children if child.tag != "role" or child.id != role]
    removed = len(kept) < len(holder.children)
    if autodelete and removed and not any(child.tag == "role" for child in kept):
        return None
    return holder.with_children(kept) if removed else holder


def _parse_assignment(run: Invocation, words: list[str], keyword: str) -> tuple[str, Element]:
    """Parse a role assignment into the role and the user or group."""
    tags = {"user": _USER, "group": _GROUP}
    if len(words) == 2 or (len(words) == 3 and words[1] == keyword):
        return words[0], _require_by_name(run, words[-1])
    if (len(words) == 3 or (len(words) == 4 and words[1] == keyword)) and words[-2] in tags:
        return words[0], require_element(run.cib, tags[words[-2]], words[-1])
    raise PcsUsageError


@command("acl role assign", "<role id> [to] [user|group] <user or group>", options="-f")
def assign_role(run: Invocation, words: list[str]) -> None:
    """Assign a role to a user or group."""
    role, holder = _parse_assignment(run, words, "to")
    run.store(run.cib.edit(holder, _add_roles(run, holder, [role])))


def _add_roles(run: Invocation, holder: Element, roles: list[str]) -> Element:
    for role in roles:
        if not any(candidate.id == role for candidate in run.cib.section("acls").all(_ROLE)):
            run.error(format_not_found(run.cib, role, (_ROLE,)))
        elif any(reference.id == role for reference in holder.all("role")):
            run.error(f"Role '{role}' is already assigned to '{holder.id}'")
        else:
            holder = holder.with_child(Element("role", {"id": role}))
    run.exit_if_failed()
    return holder


@command("acl role unassign", "<role id> [from] [user|group] <user or group>", options="-f --autodelete")
def unassign_role(run: Invocation, words: list[str]) -> None:
    """Unassign a role from a user or group. With --autodelete, delete the user or group if it has no roles left."""
    role, holder = _parse_assignment(run, words, "from")
    if not any(reference.id == role for reference in holder.all("role")):
        run.abort(f"Role '{role}' is not assigned to '{holder.id}'")
    run.store(run.cib.edit(holder, _remove_role(holder, role, "--autodelete" in run.options)))


@command("acl user create", "<user> [<role id>]...", options="-f", min_args=1)
def create_user(run: Invocation, words: list[str]) -> None:
    """Create an ACL user with the given roles."""
    if any(user.id == words[0] for user in run.cib.section("acls").all(_USER)):
        run.abort(f"'{words[0]}' already exists")
    _store_new(run, _add_roles(run, Element(_USER, {"id": words[0]}), words[1:]))


@command("acl group create", "<group> [<role id>]...", options="-f", min_args=1)
def create_group(run: Invocation, words: list[str]) -> None:
    """Create an ACL group with the given roles."""
    _check_new(run, "ACL group", words[0])
    _store_new(run, _add_roles(run, Element(_GROUP, {"id": words[0]}), words[1:]))


@command("acl user delete|remove", "<user>", options="-f", nargs=1)
def delete_user(run: Invocation, words: list[str]) -> None:
    """Delete an ACL user."""
    run.store(run.cib.edit(require_element(run.cib, _USER, words[0]), None))


@command("acl group delete|remove", "<group>", options="-f", nargs=1)
def delete_group(run: Invocation, words: list[str]) -> None:
    """Delete an ACL group."""
    run.store(run.cib.edit(require_element(run.cib, _GROUP, words[0]), None))


@command("acl permission add", "<role id> ((read|write|deny) (xpath <query>|id <id>))...", options="-f", min_args=4)
def add_permission(run: Invocation, words: list[str]) -> None:
    """Add permissions to a role, creating the role if necessary."""
    given, id = _parse_permissions(words[1:]), words[0]
    _check_permissions(run, given)
    present = next((candidate for candidate in run.cib.section("acls").all(_ROLE) if candidate.id == id), None)
    if present is not None:
        run.store(run.cib.edit(present, _add_permissions(run.cib, present, given)))
        return
    if has_other_type(run.cib, id, (_ROLE,)):
        run.abort(format_not_found(run.cib, id, (_ROLE,)))
    _check_new(run, "ACL role", id)
    _store_new(run, _add_permissions(run.cib, Element(_ROLE, {"id": id}), given))


@command("acl permission delete|remove", "<permission id>", options="-f", nargs=1)
def delete_permission(run: Invocation, words: list[str]) -> None:
    """Remove a permission."""
    permission = require_element(run.cib, _PERMISSION, words[0])
    role = next(candidate for candidate in run.cib.section("acls").all(_ROLE) if permission in candidate.children)
    run.store(run.cib.edit(role, replace_child(role, permission, None)))

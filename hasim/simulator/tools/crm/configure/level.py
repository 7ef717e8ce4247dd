"""The ``crm configure`` level, whose commands create, show, change, and commit objects."""

from hasim.data import load_table
from hasim.simulator.tools.crm.command_tree import CommandError, CommandLevel, Function
from hasim.simulator.tools.crm.configure import selection
from hasim.simulator.tools.crm.configure.commit import commit_draft, leave_configure, store, verify_draft
from hasim.simulator.tools.crm.configure.meta_attributes import set_resource_meta
from hasim.simulator.tools.crm.language.create import create
from hasim.simulator.tools.crm.language.delete import delete, erase, erase_nodes, rename
from hasim.simulator.tools.crm.language.draft_cib import DraftCib
from hasim.simulator.tools.crm.language.load import METHODS, load
from hasim.simulator.tools.crm.language.object_kinds import BY_KEYWORD
from hasim.simulator.tools.crm.language.properties import PROPERTIES, list_properties
from hasim.simulator.tools.crm.message_writer import format_columns
from hasim.simulator.tools.crm.shell import CrmShell

LEVEL = CommandLevel("configure", "the configuration of the cluster", needs_cib=True, on_leave=leave_configure)

_ALIASES = {"primitive": ("resource",), "colocation": ("collocation",)}
_HIDDEN = ("passw*",)
"""Patterns for the parameter names whose values `show` masks."""


def _register_statement(keyword: str) -> Function:
    def run(shell: CrmShell, arguments: list[str]) -> bool:
        return _create(shell, keyword, arguments)

    return run


def _create(shell: CrmShell, keyword: str, arguments: list[str]) -> bool:
    draft = shell.require_draft()
    kind = BY_KEYWORD.get(keyword)
    if kind is not None and not draft.schema.has_tag(kind.tag):
        shell.console.error(f"{keyword} not supported by the RNG schema")
        return False
    if arguments and arguments[0].startswith("id="):
        arguments = [arguments[0][3:], *arguments[1:]]
    succeeded = create(draft, [keyword, *arguments])
    shell.flush_messages(draft.messages)
    return succeeded


for _keyword, _help in load_table("texts", "crm configure").items():
    LEVEL.command(_keyword, "[args ...]", aliases=_ALIASES.get(_keyword, ()), help=_help)(_register_statement(_keyword))


@LEVEL.command("ms", "[args ...]", aliases=("master",))
def create_promotable(shell: CrmShell, arguments: list[str]) -> bool:
    """Define a promotable clone (legacy syntax): ``ms ID RESOURCE [meta NAME=VALUE...]``."""
    if not shell.context.dialect.has_crmsh_2:
        meta = " " if "meta" in arguments else " meta "
        shell.console.warning(f'"ms" is deprecated. Please use "clone {" ".join(arguments)}{meta}promotable=true"')
    return _create(shell, "ms", arguments)


@LEVEL.command("show", "[args ...]")
def show(shell: CrmShell, arguments: list[str]) -> bool:
    """Show the configuration or selected objects: ``show [xml] [ID|type:KIND|tag:TAG|related:ID|changed]...``."""
    hidden = tuple(argument[len("obscure:") :] for argument in arguments if argument.startswith("obscure:")) or _HIDDEN
    words = [argument for argument in arguments if not argument.startswith("obscure:")]
    text, succeeded = selection.format_selection(shell, shell.require_draft(), words, hidden)
    if text:
        shell.console.out(text)
    return succeeded


@LEVEL.command("save", "[args ...]")
def save(shell: CrmShell, arguments: list[str]) -> bool:
    """Save the configuration or selected objects to a file: ``save [xml] [ID...] FILE``."""
    if not arguments:
        raise CommandError("Expected 1 argument (0 given)")
    text, succeeded = selection.format_selection(shell, shell.require_draft(), arguments[:-1], ())
    if not succeeded:
        return False
    if arguments[-1] == "-":
        shell.console.out(text)
    elif text:
        shell.context.files.write(shell.context.resolve_path(arguments[-1]), text + "\n")
    return True


@LEVEL.command("load", "[args ...]")
def load_file(shell: CrmShell, arguments: list[str]) -> bool:
    """Load statements from a file: ``load [xml] {update|replace|push} FILE``."""
    xml = bool(arguments) and arguments[0] == "xml"
    if len(arguments) < 2:
        raise CommandError("Expected 2 arguments (0 given)")
    if xml and len(arguments) != 3:
        raise CommandError(f"Expected 3 arguments ({len(arguments)} given)")
    if not xml and len(arguments) != 2:
        raise CommandError(f"Expected 2 arguments ({len(arguments)} given)")
    method, name = arguments[-2:]
    if method not in METHODS:
        raise CommandError(f"Unknown method {method}")
    draft = shell.require_draft()
    try:
        text = shell.context.stdin if name == "-" else shell.context.files.read(shell.context.resolve_path(name))
    except OSError:
        if method == "replace":  # The real crm erases the configuration before it opens the file.
            erase(draft)
            shell.flush_messages(draft.messages)
        shell.console.error(f"could not open {name}: [Errno 2] No such file or directory: '{name}'")
        return False
    succeeded = load(draft, text, method, xml=xml)
    shell.flush_messages(draft.messages)
    return succeeded


@LEVEL.command("delete", "[args ...]", aliases=("rm",))
def delete_objects(shell: CrmShell, arguments: list[str]) -> bool:
    """Delete objects: ``delete [-f|--force] ID...``."""
    draft = shell.require_draft()
    ids = [argument for argument in arguments if argument not in ("-f", "--force")]
    if len(ids) != len(arguments) or shell.preferences.force:
        running = [resource_id for resource_id in ids if shell.is_running(resource_id)]
        if running:
            _stop(shell, draft, running)
            draft = shell.require_draft()
    succeeded = delete(draft, ids, force=shell.preferences.force)
    shell.flush_messages(draft.messages)
    return succeeded


def _stop(shell: CrmShell, draft: DraftCib, ids: list[str]) -> None:
    stopped = all(set_resource_meta(shell, draft, resource_id, "target-role", "Stopped") for resource_id in ids)
    if not stopped or not store(shell, draft):
        raise CommandError(f"Failed to stop one or more running resources: {', '.join(ids)}")
    shell.wait_for_idle()


@LEVEL.command("rename", "old_id new_id")
def rename_object(shell: CrmShell, arguments: list[str]) -> bool:
    """Rename an object."""
    draft = shell.require_draft()
    succeeded = rename(draft, arguments[0], arguments[1], live=shell.context.cluster.live)
    shell.flush_messages(draft.messages)
    return succeeded


@LEVEL.command("erase", "[nodes]")
def erase_all(shell: CrmShell, arguments: list[str]) -> bool:
    """Delete everything except the nodes, or only the nodes."""
    draft = shell.require_draft()
    if not arguments:
        succeeded = erase(draft, force=shell.preferences.force)
    elif arguments[0] != "nodes":
        raise CommandError(f"Expected 'nodes' (found '{arguments[0]}')")
    else:
        erase_nodes(draft)
        succeeded = True
    shell.flush_messages(draft.messages)
    return succeeded


@LEVEL.command("get_property", "[args ...]", aliases=("get-property",))
def get_property(shell: CrmShell, arguments: list[str]) -> bool:
    """show property values; with -t|--true, show them as true or false"""
    truth = any(argument in ("-t", "--true") for argument in arguments)
    names = [argument for argument in arguments if argument not in ("-t", "--true")]
    inventory = shell.require_draft().inventory
    known = list_properties(shell.context)
    for name in names:
        value = inventory.get_property(name)
        if value is None and name in known:
            value = PROPERTIES[name]
        if value is None and not truth:
            raise CommandError(f"{name}: Property not set")
        if truth:
            value = "true" if (value or "").lower() in ("yes", "true", "on", "1") else "false"
        shell.console.out(value or "")
    if not names:
        for line in format_columns(known):
            shell.console.out(line)
    return True


@LEVEL.command("verify")
def verify(shell: CrmShell, arguments: list[str]) -> bool:
    """Check the configuration."""
    draft = shell.require_draft()
    everything = [(item.is_node, item.id) for item in draft.inventory.items]
    return verify_draft(shell, draft, everything)


@LEVEL.command("commit", "[arg0] [arg1]", waits=True)
def commit(shell: CrmShell, arguments: list[str]) -> bool:
    """Apply the pending changes: ``commit [force] [replace]``."""
    for argument in arguments:
        if argument not in ("force", "replace"):
            shell.console.error(f"syntax parsing 'configure.commit {argument}'")
            return False
    return commit_draft(shell, shell.require_draft(), force="force" in arguments)


@LEVEL.command("refresh")
def refresh(shell: CrmShell, arguments: list[str]) -> bool:
    """Discard pending changes and reload the configuration."""
    asks = shell.is_interactive and shell.require_draft().has_changed
    if asks and not shell.confirm("All changes will be dropped. Do you want to proceed?"):
        return True
    shell.discard_draft()
    return shell.get_draft() is not None

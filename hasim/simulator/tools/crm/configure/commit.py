"""Verify and commit the draft configuration."""

import re
from collections.abc import Collection

from hasim.core.cib import Cib, Element
from hasim.core.cib.edits.patchset import PatchError, apply_patchset, create_patchset
from hasim.core.cib.schema.integrity import find_schema_violations
from hasim.simulator.linux.program_notes import Refusal
from hasim.simulator.tools.crm.configure.selection import build_partial_cib
from hasim.simulator.tools.crm.language.diagnostics import DiagnosticList
from hasim.simulator.tools.crm.language.draft_cib import DraftCib, Key
from hasim.simulator.tools.crm.language.properties import list_properties
from hasim.simulator.tools.crm.language.validation import check_objects
from hasim.simulator.tools.crm.shell import CrmShell
from hasim.simulator.tools.pacemaker.schema_errors import format_schema_errors
from hasim.simulator.tools.pacemaker.verify_config import verify_configuration

_FAULT = re.compile(r"Entity: line (?:\d)*(\d): element (\w+): Relax-NG validity error : (.+)")
_EXIT_NOT_FOUND = 105
_OLD_DEFAULT_TIMEOUT = "20s"
"""The default operation timeout, which crmsh compares with the agent's recommendation in dialect 1.1."""


def commit_draft(shell: CrmShell, draft: DraftCib, *, force: bool = False) -> bool:
    """Verify the changed objects, commit the draft, and return whether it was stored. `force` ignores errors."""
    if not draft.has_changed:
        shell.console.info("apparently there is nothing to commit")
        shell.console.info("try changing something first")
        return True
    sound = not draft.inventory.select("primitive") or verify_draft(shell, draft, list(draft.changed))
    if not sound:
        if force or shell.preferences.force:
            shell.console.info("commit forced")
        elif not shell.confirm("Do you still want to commit?"):
            return False
    return store(shell, draft)


def commit_pending(shell: CrmShell) -> bool:
    """Commit any pending changes and discard the draft. Return False if they could not be stored."""
    draft = shell.open_draft
    succeeded = commit_draft(shell, draft) if draft is not None and draft.has_changed else True
    shell.discard_draft()
    return succeeded


def leave_configure(shell: CrmShell) -> bool:
    """Commit pending changes, asking first on a terminal. Return False if they could not be stored."""
    draft = shell.open_draft
    asks = shell.is_interactive and not shell.is_in_transit and draft is not None and draft.has_changed
    if asks and not shell.confirm("There are changes pending. Do you want to commit them?"):
        shell.discard_draft()
    return commit_pending(shell)


def _format_verify_line(line: str, indent: int) -> str:
    """Reformat a line of crm_verify output as crm does. In schema errors, only the line number's last digit is kept."""
    match = _FAULT.match(line)
    return f"{' ' * indent}{match[2]} ({match[1]}): {match[3]}" if match else line


def verify_draft(shell: CrmShell, draft: DraftCib, chosen: Collection[Key]) -> bool:
    """Run crm_verify and crm's own checks on the `chosen` objects, and return False if there are errors."""
    cib = Cib(build_partial_cib(draft, draft.inventory.items, ()))
    lines, status = verify_configuration(cib, shell.context.dialect, is_first_edition=shell.context.is_first_edition)
    if status not in (0, 1) and not _is_valid(cib):
        shell.context.notes.refuse(Refusal.INVALID_XML)
    shown = [line for line in lines if line and not (shell.context.dialect.has_crmsh_2 and "warning:" in line)]
    for number, line in enumerate(shown):
        if number and shell.context.dialect.has_crmsh_2:
            shell.context.err(line + "\n")
        elif number == 0 and "warning:" in line:
            shell.console.warning(_format_verify_line(line, 0))
        else:
            shell.console.error(_format_verify_line(line, 7 if number else 0))
    messages = DiagnosticList()
    default_timeout = _OLD_DEFAULT_TIMEOUT if shell.context.dialect.has_crmsh_2 else None
    worst = check_objects(draft, messages, chosen, default_timeout, list_properties(shell.context))
    shell.console.write_messages(messages)
    return status in (0, 1) and worst <= 1


def store(shell: CrmShell, draft: DraftCib) -> bool:
    """Store the draft's changes in the CIB and reload the draft. Return False on failure.

    As in the real crm, only the difference is applied, so concurrent changes by others are preserved.
    """
    current = shell.query_cib()
    if current is None:
        return False
    try:
        changed = current.with_section(_merge_draft(shell, draft, current))
    except PatchError:
        shell.console.error(f"could not patch cib (rc={_EXIT_NOT_FOUND})")
        return False
    name = "validate-with"
    if draft.cib.root.get(name) != draft.base.root.get(name):
        changed = changed.with_root_attributes({name: draft.cib.root.get(name)})
    if not _is_valid(changed) and _is_valid(current):
        shell.context.err("Call failed: Update does not conform to the configured schema\n")
        return False
    shell.context.cluster.replace(changed, client="cibadmin")
    stored = shell.query_cib()
    if stored is None:
        return False
    shell.load(stored)
    return True


def _merge_draft(shell: CrmShell, draft: DraftCib, current: Cib) -> Element:
    """Apply the draft's changes to the current configuration. Raises PatchError on a conflict."""
    if shell.read is None or shell.read.configuration == current.configuration:
        return draft.cib.configuration
    changes = create_patchset(shell.read.configuration, draft.cib.configuration)
    return apply_patchset(current.configuration, changes) if changes is not None else current.configuration


def _is_valid(cib: Cib) -> bool:
    return not (format_schema_errors(cib) or find_schema_violations(cib))

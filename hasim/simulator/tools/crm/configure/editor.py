"""The ``crm configure edit`` command."""

from dataclasses import replace

from hasim.core.cib import Unsupported
from hasim.simulator.linux.shell.tty import EditRequest
from hasim.simulator.tools.crm.configure import selection
from hasim.simulator.tools.crm.configure.commit import commit_pending
from hasim.simulator.tools.crm.configure.level import LEVEL
from hasim.simulator.tools.crm.language.load import replace_objects
from hasim.simulator.tools.crm.language.parser.tokenizer import split_logical_lines
from hasim.simulator.tools.crm.shell import CrmShell


@LEVEL.command("edit", "[args ...]")
def edit(shell: CrmShell, arguments: list[str]) -> bool:
    """Edit the configuration or selected objects in the terminal's editor: ``edit [ID...]``."""
    terminal = shell.context.terminal
    if terminal is None:
        shell.console.info("edit not allowed in batch mode")
        if shell.context.node:
            shell.context.report_notice("use-terminal")
        return False
    if arguments[:1] == ["xml"]:
        raise Unsupported("crm configure edit xml")
    shown, succeeded = selection.format_selection(shell, shell.require_draft(), arguments, ())
    if not succeeded:
        return False
    shown += "\n" if shown else ""
    request = EditRequest(" ".join(["crm configure edit", *arguments]), shown, shown)
    while (saved := terminal.edit(request)) is not None:
        original, text = saved
        if text == original or _apply(shell, arguments, _merge(original, text, shown)):
            return True
        request = replace(request, original=original, text=text, error="\n".join(shell.console.recent))
    return not request.error


def _apply(shell: CrmShell, arguments: list[str], text: str) -> bool:
    """Replace the selected objects. If crm would commit afterward, commit now so that an error reopens the editor."""
    shell.console.recent.clear()
    draft = shell.require_draft()
    succeeded = replace_objects(draft, selection.select_objects(draft.inventory, arguments, draft), text)
    shell.flush_messages(draft.messages)
    return succeeded and (not shell.is_in_transit or commit_pending(shell))


def _merge(original: str, edited: str, current: str) -> str:
    """Merge the user's edits into the current text, which may have changed while the editor was open."""
    if current == original:
        return edited
    before, after = split_logical_lines(original), split_logical_lines(edited)
    touched = {tuple(line.split()[:2]) for line in set(before) ^ set(after)}
    kept = [line for line in split_logical_lines(current) if tuple(line.split()[:2]) not in touched]
    return "\n".join([*kept, *(line for line in after if tuple(line.split()[:2]) in touched)])

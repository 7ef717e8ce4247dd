"""Programs that would need a terminal: clear, editors and man."""

from __future__ import annotations

from hasim.linux.programs.command import command
from hasim.linux.programs.machine_context import MachineContext
from hasim.linux.programs.registry import lookup


@command("clear")
def clear(context: MachineContext, arguments: list[str]) -> int:
    """clear: does nothing, since there is no terminal."""
    return 0


@command("vi", "vim", "nano")
def editor(context: MachineContext, arguments: list[str]) -> int:
    """vi, vim or nano: prints how to write a file without an editor."""
    name = next(
        (context.resolve_path(argument) for argument in arguments if not argument.startswith(("-", "+"))), "/FILE"
    )
    return context.fail(
        "There is no full-screen editor here. In a notebook a cell that begins with "
        f"%%write {context.node} {name} saves the rest of the cell as that file."
        " For a small change: sed -i, echo TEXT >> FILE or cat > FILE <<EOF.",
        3,
    )


@command("man")
def man(context: MachineContext, arguments: list[str]) -> int:
    """man PAGE: shows the help of one of the cluster's tools; there are no other manual pages."""
    if not arguments:
        return context.fail("What manual page do you want?")
    page = arguments[-1]
    if page.startswith(("crm", "cib", "attrd", "stonith_", "corosync-", "pcs")) and lookup(page) is not None:
        return context.execute([page, "--help"], "")
    return context.fail(f"No manual entry for {page}", 16)

"""`crm_shadow`: manages shadow configurations, which are copies of the CIB for trying changes.

Each copy is a file. While the variable CIB_shadow names one, the tools work on it instead of the cluster. The real tool
starts a new shell with this variable unless -b is given; here it always prints how to set the variable, as with -b.
"""

from hasim.core.cib import Cib, write_xml
from hasim.core.cib.cluster_connection import NotConnectedError
from hasim.core.cib.edits.patchset import create_patchset
from hasim.simulator.linux.programs.context import ProgramContext
from hasim.simulator.tools.common.options import ParsedArgs
from hasim.simulator.tools.common.shadow_cib import get_active_shadow, get_shadow_path
from hasim.simulator.tools.common.tool_spec import NEEDS_FORCE, load_tool, tool_program
from hasim.simulator.tools.common.version import get_feature_set, get_newest_schema

TOOL = load_tool("crm_shadow")
_COMMANDS = ("which", "display", "diff", "file", "create", "create-empty", "commit", "delete", "reset", "switch")
_UNSET = (
    "Please remember to unset the CIB_shadow variable by pasting the following into your shell:\n  unset CIB_shadow\n"
)
_USAGE, _EXISTS, _MISSING = 64, 73, 105


@tool_program(TOOL, shadowed=False)
def crm_shadow(context: ProgramContext, parsed: ParsedArgs) -> int:
    """Run the last command given on the command line."""
    command, name = next(((name, value or "") for name, value in reversed(parsed.given) if name in _COMMANDS), ("", ""))
    if not command:
        context.err(TOOL.usage)
        return _USAGE
    if command in ("commit", "delete") and "force" not in parsed:
        return context.fail(NEEDS_FORCE, _USAGE)
    try:
        if command in ("which", "display", "diff", "file"):
            return _query(context, command)
        return _change(context, parsed, command, name)
    except NotConnectedError as error:
        return context.fail(f"Could not connect to CIB: {error.reason}", 102)


def _query(context: ProgramContext, command: str) -> int:
    name = get_active_shadow(context)
    if not name:
        return context.fail("No active shadow configuration defined", _MISSING)
    path = get_shadow_path(context, name)
    if command in ("which", "file"):
        context.out(f"{name if command == 'which' else path}\n")
        return 0
    if not context.files.exists(path):
        return _report_missing_file(context, name)
    shadow = Cib.parse(context.files.read(path))
    if command == "display":
        context.out(write_xml(shadow.root, builtin_writer=True))
        return 0
    patch = create_patchset(context.cluster.query().root, shadow.root)
    if patch is not None:
        context.out(write_xml(patch, builtin_writer=True))
    return 0 if patch is None else 1


def _report_missing_file(context: ProgramContext, name: str) -> int:
    return context.fail(f"Could not access shadow instance '{name}': No such file or directory", _MISSING)


def _change(context: ProgramContext, parsed: ParsedArgs, command: str, name: str) -> int:
    path = get_shadow_path(context, name)
    exists = context.files.exists(path)
    if command in ("create", "create-empty"):
        if exists and "force" not in parsed:
            return context.fail(
                f"A shadow instance '{name}' already exists.\n  To prevent accidental destruction of the cluster,"
                " the --force flag is required in order to proceed.",
                _EXISTS,
            )
        return _create(context, parsed, name, empty=command == "create-empty")
    if command == "reset":
        return _create(context, parsed, name, empty=False) if exists else _report_missing_file(context, name)
    if command == "delete":
        if exists:
            context.files.remove(path)
        context.out(_UNSET)
        return 0
    if not exists:
        return _report_missing_file(context, name)
    if command == "commit":
        return _commit(context, parsed, path)
    return _set_up(context, name, "To switch to the named shadow instance, paste")


def _create(context: ProgramContext, parsed: ParsedArgs, name: str, *, empty: bool) -> int:
    if empty:
        schema = parsed.get("validate-with") or get_newest_schema(context.dialect)
        cib = Cib.empty(get_feature_set(context.dialect), schema)
        context.out(f"Created new {schema} configuration\n")
    else:
        cib = context.cluster.query()
    context.files.write(get_shadow_path(context, name), cib.text())
    return _set_up(context, name, "A new shadow instance was created.  To begin using it paste")


def _set_up(context: ProgramContext, name: str, words: str) -> int:
    context.out(f"Setting up shadow instance\n{words} the following into your shell:\n")
    context.out(f"  CIB_shadow={name} ; export CIB_shadow\n")
    return 0


def _commit(context: ProgramContext, parsed: ParsedArgs, path: str) -> int:
    shadow, cib = Cib.parse(context.files.read(path)), context.cluster.query()
    changed = cib.edit(cib.configuration, shadow.configuration)
    if "all" in parsed:
        changed = changed.edit(changed.status, shadow.status)
    context.cluster.replace(changed, client="crm_shadow", user=context.user)
    context.out(_UNSET)
    return 0

"""`pcs cluster cib`, `cib-push`, and `cib-upgrade`, which export, import, and upgrade the CIB."""

from hasim.core.cib import Cib, CibError, Unsupported, parse_xml, write_xml
from hasim.simulator.linux.shell.tty import TERMINAL_HINT, EditRequest
from hasim.simulator.tools.pcs.command_registry import command
from hasim.simulator.tools.pcs.errors import PcsError, PcsUsageError
from hasim.simulator.tools.pcs.invocation import Invocation
from hasim.simulator.tools.pcs.resource.wait import wait_until_idle

_SCOPES: tuple[str, ...] = (
    "acls",
    "alerts",
    "configuration",
    "constraints",
    "crm_config",
    "fencing-topology",
    "nodes",
    "op_defaults",
)
_SCOPES += ("resources", "rsc_defaults", "tags")

_OLDER = (
    "Unable to push to the CIB because pushed configuration is older than existing one. Save a new copy with "
    "'pcs cluster cib' and repeat your changes there, or add --config to overwrite the current settings anyway."
)


def _parse_arguments(words: list[str], names: tuple[str, ...]) -> tuple[str, dict[str, str]]:
    """Parse the arguments into a file name and the options listed in `names`."""
    if len(words) > 2:
        raise PcsUsageError
    name, options = "", {}
    for word in words:
        key, sign, value = word.partition("=")
        if not sign:
            name = word
        elif key in names:
            options[key] = value
        else:
            raise PcsUsageError
    return name, options


@command("cluster cib", "[<file>] [scope=<section> | --config]", options="--config -f")
def show_cib(run: Invocation, words: list[str]) -> None:
    """Show the CIB, or save it to a file."""
    name, options = _parse_arguments(words, ("scope",))
    scope = _get_scope(run, options)
    text = _format_scope(run.cib, scope)
    if not name:
        run.context.out(text)
        return
    run.context.files.write(run.context.resolve_path(name), text)


def _format_scope(cib: Cib, scope: str) -> str:
    if scope in ("", "cib"):
        return cib.text()
    if scope == "configuration":
        return write_xml(cib.configuration)
    if cib.configuration.first(scope) is None:
        raise PcsError(f"unable to get cib, scope '{scope}' not present in cib")
    return write_xml(cib.section(scope))


def _get_scope(run: Invocation, options: dict[str, str]) -> str:
    """Return the section selected by `scope=` or `--config`, or an empty string for the whole CIB."""
    if "--config" in run.options and "scope" in options:
        raise PcsError("Cannot use both scope and --config")
    if "--config" in run.options:
        return "configuration"
    scope = options.get("scope", "")
    if scope and scope not in _SCOPES:
        raise PcsError(f"invalid CIB scope '{scope}'")
    return scope


@command("cluster cib-push", "<file> [scope=<section> | diff-against=<file> | --config]", options="--wait --config -f")
def push(run: Invocation, words: list[str]) -> None:
    """Replace the current CIB with a file. With diff-against, apply only the differences between two files."""
    name, options = _parse_arguments(words, ("scope", "diff-against"))
    scope = _get_scope(run, options)
    if "diff-against" in options and scope:
        raise PcsError("Cannot use both scope and diff-against")
    if not name:
        raise PcsUsageError
    new = _read(run, name)
    if "diff-against" in options:
        _push_difference(run, _read(run, options["diff-against"]), new)
    else:
        _push(run, new, scope)
    run.err("CIB updated")
    wait_until_idle(run, quiet=True)


def _read(run: Invocation, name: str) -> Cib:
    try:
        return Cib(parse_xml(run.context.files.read(run.context.resolve_path(name))))
    except OSError as error:
        raise PcsError(f"unable to parse new cib: [Errno 2] No such file or directory: '{name}'") from error
    except CibError as error:
        raise PcsError(f"unable to parse new cib: {error}") from error


def _push(run: Invocation, new: Cib, scope: str) -> None:
    """Replace the CIB, or only one of its sections. Raises PcsError if the new CIB has an older version."""
    now = run.cib
    if not scope:
        is_repeated = new.version < now.version and new.configuration == now.configuration
        if is_repeated or new.version[:2] < now.version[:2]:
            raise PcsError(_OLDER)
        run.store(new)
        return
    if not any(element.tag == scope for element in new.root.walk()):
        raise PcsError(f"unable to push cib, scope '{scope}' not present in new cib")
    element = new.configuration if scope == "configuration" else new.section(scope)
    run.store(now.with_section(element))


def _push_difference(run: Invocation, old: Cib, new: Cib) -> None:
    """Store the sections in which the two CIBs differ.

    Raises Unsupported if any of those sections also differs between `old` and the current CIB.
    """
    now, changed = run.cib, run.cib
    names = dict.fromkeys(section.tag for section in (*old.configuration.children, *new.configuration.children))
    for name in names:
        first, other = old.section(name), new.section(name)
        if first == other:
            continue
        if now.section(name) != first:
            raise Unsupported(f"pcs cluster cib-push with changes to {name}, which has also changed in the CIB")
        changed = changed.with_section(other)
    if changed is now:
        run.err("The new CIB is the same as the original CIB, nothing to push.")
        return
    run.store(changed)


@command("cluster cib-upgrade", "", options="-f", nargs=0)
def upgrade(run: Invocation, words: list[str]) -> None:
    """Upgrade the CIB to the latest schema."""
    code, text = run.run_program("cibadmin", "--upgrade", "--force")
    if code:
        raise PcsError(f"unable to upgrade cluster: {text}")
    if text.strip() != "Upgrade unnecessary: Schema is already the latest available":
        run.err("Cluster CIB has been upgraded to latest version")


@command("cluster edit", "[scope=<section> | --config]", options="-f --config --wait")
def edit(run: Invocation, words: list[str]) -> None:
    """Edit the CIB, or one section of it, in the terminal's editor. EDITOR must be set."""
    if "EDITOR" not in run.context.environment:
        raise PcsError("$EDITOR environment variable is not set")
    name, options = _parse_arguments(words, ("scope",))
    if name:
        raise PcsUsageError
    if run.context.terminal is None:
        raise Unsupported(f"pcs cluster edit without a terminal. {TERMINAL_HINT}")
    scope = _get_scope(run, options)
    text = _format_scope(run.cib, scope)
    request = EditRequest("pcs cluster edit", text, text)
    while (saved := run.context.terminal.edit(request)) is not None and saved[0] != saved[1]:
        try:
            root = parse_xml(saved[1])
            _push(run, run.cib.with_section(root) if scope and root.tag == scope else Cib(root), scope)
        except (CibError, PcsError) as error:
            reason = f"unable to parse new cib: {error}" if isinstance(error, CibError) else str(error).split("\n")[0]
            request = EditRequest(request.title, *saved, error=f"Error: {reason}")
        else:
            run.err("CIB updated")
            wait_until_idle(run, quiet=True)
            return
    run.err("CIB not updated, no changes detected")

"""`cibadmin`: queries and edits the CIB as XML."""

from collections.abc import Callable

from hasim.core.cib import Cib, CibError, Element, parse_xml, write_xml
from hasim.core.cib.cluster_connection import MissingCibFileError, NotConnectedError
from hasim.core.cib.edits.elements import (
    EditError,
    XPathError,
    XPathMatch,
    create_element,
    delete_element,
    modify_element,
    replace_element,
    select,
)
from hasim.core.cib.schema.integrity import find_schema_violations
from hasim.simulator.linux.programs.context import ProgramContext
from hasim.simulator.tools.common.exit_codes import ToolError
from hasim.simulator.tools.common.options import ParsedArgs
from hasim.simulator.tools.common.tool_spec import NEEDS_FORCE, load_tool, tool_program
from hasim.simulator.tools.common.version import get_feature_set, get_newest_schema
from hasim.simulator.tools.crm.language.schema import SCHEMAS

TOOL = load_tool("cibadmin")
_COMMANDS = (
    "query",
    "create",
    "modify",
    "replace",
    "delete",
    "delete-all",
    "erase",
    "bump",
    "upgrade",
    "empty",
)
_DANGEROUS = ("erase", "delete-all", "upgrade")
_SECTIONS = (
    "configuration",
    "crm_config",
    "nodes",
    "resources",
    "constraints",
    "fencing-topology",
    "tags",
    "alerts",
    "rsc_defaults",
    "op_defaults",
    "acls",
    "status",
)
_SCHEMAS = (None, "none", *SCHEMAS, "pacemaker-1.1", "pacemaker-3.10", "pacemaker-4.0", "pacemaker-4.1")
_OLD = "Update was older than existing configuration"
_STATUS = {
    _OLD: 103,
    "No such device or address": 105,
    "File exists": 108,
    "Invalid argument": 70,
}


@tool_program(TOOL)
def cibadmin(context: ProgramContext, parsed: ParsedArgs) -> int:
    """Run the last command given on the command line."""
    commands = [name for name, _ in parsed.given if name in _COMMANDS]
    if not commands:
        context.err(TOOL.usage)
        return 64
    try:
        return _run(context, commands[-1], parsed)
    except NotConnectedError as error:
        reason = error.reason if isinstance(error, MissingCibFileError) else "Transport endpoint is not connected"
        context.err(f"Could not connect to the CIB: {reason}\n")
        return context.fail("Init failed, could not perform requested operations", error.status)
    except ToolError as failure:
        return context.fail(failure.text, failure.status)


def _run(context: ProgramContext, command: str, parsed: ParsedArgs) -> int:
    if command in _DANGEROUS and "force" not in parsed:
        raise ToolError(NEEDS_FORCE, 107)
    if command == "empty":
        context.out(write_xml(_print_empty_cib(context, parsed)))
        return 0
    cib = context.cluster.query()
    if command == "query":
        return _query(context, cib, parsed)
    changed = _apply_change(context, command, cib, parsed)
    if changed is not cib:
        _store(context, changed, f"cib_{command}")
    return 0


def _print_empty_cib(context: ProgramContext, parsed: ParsedArgs) -> Element:
    schema = parsed.words[0] if parsed.words else get_newest_schema(context.dialect)
    return Cib.empty(get_feature_set(context.dialect), schema).with_root_attributes({"epoch": "1"}).root


def _get_scope(parsed: ParsedArgs) -> str:
    """Return the section selected by --scope. An unknown scope selects the whole CIB."""
    name = parsed.get("scope")
    return name if name in _SECTIONS else ""


def _select(cib: Cib, parsed: ParsedArgs) -> list[XPathMatch]:
    scope = _get_scope(parsed)
    try:
        matches = select(cib.root, parsed.get("xpath"))
    except XPathError:
        return []
    return [
        match for match in matches if not scope or scope in {step.tag for step in (*match.ancestors, match.element)}
    ]


def _query(context: ProgramContext, cib: Cib, parsed: ParsedArgs) -> int:
    if "xpath" not in parsed:
        scope = _get_scope(parsed)
        element = cib.root
        if scope:
            result = _get_section(cib, scope)
            if result is None:
                raise _make_request_error(context, "No such device or address", "cib_query")
            element = result
        context.out(_serialize(context, element))
        return 0
    matches = _select(cib, parsed)
    if not matches:
        raise _make_request_error(context, "No such device or address", "cib_query")
    elements = [match.element for match in matches]
    result = elements[0] if len(elements) == 1 else Element("xpath-query", {}, tuple(elements))
    context.out(_serialize(context, result))
    return 0


def _serialize(context: ProgramContext, element: Element) -> str:
    return write_xml(element, builtin_writer=context.dialect.uses_builtin_xml_writer)


def _get_section(cib: Cib, scope: str) -> Element | None:
    if scope in ("configuration", "status"):
        return cib.root.first(scope)
    return cib.configuration.first(scope)


def _make_request_error(context: ProgramContext, reason: str, call: str) -> ToolError:
    """Create the error for a rejected request. On a live cluster, Pacemaker 2.1.5 includes the request name."""
    if context.dialect.uses_legacy_messages:
        status = 6 if reason.startswith("No such") else _STATUS.get(reason, 1)
        return ToolError(f"Call {call} failed (-6): {reason}", status)
    named = f" {call}" if context.cluster.live and context.dialect.shows_refused_requests else ""
    return ToolError(f"Call{named} failed: {reason}", _STATUS.get(reason, 1))


def _apply_change(context: ProgramContext, command: str, cib: Cib, parsed: ParsedArgs) -> Cib:
    if command == "erase":
        return _erase(cib)
    if command == "bump":
        _, epoch, updates = cib.version
        return cib.with_root_attributes({"epoch": str(epoch + 1), "num_updates": str(updates + 1)})
    if command == "upgrade":
        return cib
    if command in ("delete", "delete-all") and "xpath" in parsed:
        return _delete_element(cib, _select(cib, parsed), first_only=command == "delete")
    piece = _read_input(context, command, parsed)
    if "xpath" in parsed and command in ("modify", "replace"):
        return _change_at_xpath(context, command, cib, piece, parsed)
    given = {name for name, _ in parsed.given}
    edits: dict[str, Callable[[], Cib]] = {
        "create": lambda: create_element(
            cib, _get_scope(parsed) or ("cib" if {"scope", "xpath"} & given else ""), piece
        ),
        "modify": lambda: modify_element(cib, _get_scope(parsed), piece, create="allow-create" in parsed),
        "replace": lambda: replace_element(cib, _get_scope(parsed), piece),
        "delete": lambda: delete_element(cib, _get_scope(parsed), piece),
        "delete-all": lambda: delete_element(cib, _get_scope(parsed), piece),
    }
    try:
        return edits[command]()
    except EditError as error:
        if error.failed is not None and error.reason == "File exists":
            context.out(write_xml(_make_update_error(error, command)))
        raise _make_request_error(context, error.reason, f"cib_{command}") from error


def _change_at_xpath(context: ProgramContext, command: str, cib: Cib, piece: Element, parsed: ParsedArgs) -> Cib:
    """Modify or replace the element that an XPath selects. A replaced element is moved after its siblings."""
    matches = _select(cib, parsed)
    if not matches:
        raise _make_request_error(context, "No such device or address", f"cib_{command}")
    if command == "modify":
        return modify_element(cib, _get_scope(parsed), piece, create="allow-create" in parsed)
    parent = matches[0].ancestors[-1] if matches[0].ancestors else None
    if parent is None:
        return replace_element(cib, "", piece)
    kept = [child for child in parent.children if child is not matches[0].element]
    return cib.edit(parent, parent.with_children([*kept, piece]))


def _make_update_error(error: EditError, command: str) -> Element:
    assert error.failed is not None
    facts = {"id": error.failed.id, "object_type": error.failed.tag, "operation": f"cib_{command}"}
    return Element("failed", {}, (Element("failed_update", facts | {"reason": error.reason}, (error.failed,)),))


def _delete_element(cib: Cib, matches: list[XPathMatch], *, first_only: bool) -> Cib:
    if first_only:
        matches = matches[:1]
    for match in matches:
        cib = cib.edit(match.element, None)
    return cib


def _erase(cib: Cib) -> Cib:
    names = ("crm_config", "nodes", "resources", "constraints")
    empty = Element("configuration", {}, tuple(Element(name) for name in names))
    admin_epoch, epoch, _ = cib.version
    version = {"admin_epoch": str(admin_epoch + 1), "epoch": str(epoch + 1), "num_updates": "0"}
    return Cib(cib.root.with_children((empty, Element("status")))).with_root_attributes(version)


def _read_input(context: ProgramContext, command: str, parsed: ParsedArgs) -> Element:
    source = ""
    if "xml-text" in parsed:
        text = parsed.get("xml-text")
    elif "xml-file" in parsed:
        source = parsed.get("xml-file")
        try:
            text = context.files.read(context.resolve_path(source))
        except OSError:
            raise ToolError(f"Couldn't parse input from {source}.", 78) from None
    elif "xml-pipe" in parsed:
        text, source = context.stdin, "STDIN"
    else:
        raise _make_request_error(context, "Invalid argument", f"cib_{command}")
    try:
        return parse_xml(text)
    except CibError:
        raise ToolError(f"Couldn't parse input from {source or 'input string'}.", 78) from None


def _store(context: ProgramContext, cib: Cib, call: str) -> None:
    known = (context.cluster.query().root.get("validate-with"), get_newest_schema(context.dialect), *_SCHEMAS)
    if cib.root.get("validate-with") not in known or find_schema_violations(cib):
        if context.cluster.live and context.dialect.shows_refused_requests:
            context.out(write_xml(cib.root))  # Print the rejected CIB.
        old = context.dialect.uses_legacy_messages
        text = "Call failed" if old else _make_request_error(context, "", call).text.removesuffix(": ")
        raise ToolError(f"{text}: Update does not conform to the configured schema", 78)
    context.cluster.replace(cib, client="cibadmin", user=context.user)

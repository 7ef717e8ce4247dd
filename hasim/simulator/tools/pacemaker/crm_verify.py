"""`crm_verify`: checks whether a configuration is valid.

Nothing is printed for a valid configuration. -V shows errors, and -VV also shows warnings. The only simulated
warnings about node state are those for nodes that will be fenced.
"""

from collections.abc import Iterator

from hasim.core.cib import Cib, CibError, Dialect, parse_xml
from hasim.core.cib.cluster_connection import NotConnectedError
from hasim.core.scheduler.decision import Decision, schedule
from hasim.simulator.linux.programs.context import ProgramContext
from hasim.simulator.tools.common.exit_codes import ToolError
from hasim.simulator.tools.common.options import ParsedArgs
from hasim.simulator.tools.common.tool_spec import load_tool, tool_program
from hasim.simulator.tools.crm.language.duration import parse_milliseconds
from hasim.simulator.tools.pacemaker.verify_config import format_issue, verify_configuration
from hasim.simulator.tools.pacemaker.verify_meta_attributes import Issue
from hasim.simulator.tools.pacemaker.verify_resources import check_operations

TOOL = load_tool("crm_verify")


_UNCHECKED = (
    "Schema validation of configuration is disabled (enabling is encouraged and prevents common misconfigurations)"
)
_MISSING_FILE_LOG = (
    '(log_xmllib_err) \terror: XML Error: I/O warning : failed to load external entity "{name}"\n'
    '(filename2xml) \terror: Parsing failed (domain=8, level=1, code=1549): failed to load external entity "{name}"\n'
    "(filename2xml) \terror: Couldn't parse {name}\n"
)


@tool_program(TOOL)
def crm_verify(context: ProgramContext, parsed: ParsedArgs) -> int:
    """Check a configuration. Return 0 if it is valid and 78 otherwise."""
    try:
        cib = _read_cib(context, parsed)
    except NotConnectedError:
        if context.dialect.reports_no_cluster_as_missing_input:
            return context.fail("crm_verify: CIB query failed: Input file not available", 66)
        return context.fail("crm_verify: Live CIB query failed: Transport endpoint is not connected", 102)
    except ToolError as problem:
        return context.fail(f"crm_verify: {problem.text}", problem.status)
    if parsed.get("save"):
        context.files.write(context.resolve_path(parsed.get("save")), cib.text())
    if cib.root.get("validate-with") is None:
        context.err(f"{_UNCHECKED}\n")
    lines, status = verify(cib, context.dialect, int(context.now), is_first_edition=context.is_first_edition)
    _report(context, lines, status, parsed.count("verbose"))
    return status


def _read_cib(context: ProgramContext, parsed: ParsedArgs) -> Cib:
    if "live" in parsed:
        return context.cluster.query()
    if "pipe" in parsed:
        text = context.stdin
    elif parsed.get("text"):
        text = parsed.get("text")
    elif parsed.get("file"):
        name = parsed.get("file")
        try:
            text = context.files.read(context.resolve_path(name))
            parse_xml(text)
        except (OSError, CibError) as error:
            is_logged = parsed.count("verbose") and not context.dialect.uses_legacy_messages
            if is_logged and isinstance(error, FileNotFoundError):
                context.err(_MISSING_FILE_LOG.format(name=name))
            raise ToolError(f"Couldn't parse input file: {name}", 1) from None
    else:
        raise ToolError("No configuration source specified.  Use --help for usage information.", 1)
    try:
        parse_xml(text)
    except CibError:
        raise ToolError(f"Couldn't parse input string: {text}", 1) from None
    try:
        return Cib.parse(text)
    except CibError:
        reason = "This tool can only check complete configurations (i.e. those starting with <cib>)."
        raise ToolError(reason, 76) from None


def verify(cib: Cib, dialect: Dialect, now: int = 0, *, is_first_edition: bool = False) -> tuple[list[str], int]:
    """Return the output of ``crm_verify -VV``, including any verdict, and the exit status."""
    lines, status = verify_configuration(cib, dialect, is_first_edition=is_first_edition)
    if status or cib.root.first("status") is None:
        return lines, status
    duplicates = [text for text in _find_duplicate_operations(cib) for _ in cib.nodes.all("node")]
    issues = [("is_op_dup", "error", text) for text in duplicates]
    issues = issues or list(_check_decision(schedule(cib, now), dialect, is_first_edition))
    if not issues:
        return lines, status
    lines += [format_issue(*issue, dialect) for issue in issues]
    verdict = "Warnings found during check: config may not be valid"
    if any(level == "error" for _, level, _ in issues):
        verdict = "Errors found during check: config not valid"
    return [*lines, verdict if dialect.uses_legacy_messages else f"crm_verify: {verdict}"], 78


def _check_decision(decision: Decision, dialect: Dialect, is_first_edition: bool) -> Iterator[Issue]:
    """Check the operations of a scheduler run, and warn of each node that it fences."""
    unfenced: set[str] = set()
    if not is_first_edition:
        yield from check_operations(decision, dialect)
        unfenced = {row.node for row in decision.summary.fencing if row.operation == "on"}
    fencer = "pe_fence_node" if dialect.uses_legacy_daemon_names else "schedule_fencing"
    for action in decision.graph.actions.values():
        if action.operation == "stonith" and action.node not in unfenced:
            yield fencer, "warning", f"Scheduling node {action.node} for fencing"


def _find_duplicate_operations(cib: Cib) -> Iterator[str]:
    """Report recurring operations that repeat the name and interval of an earlier one in the same primitive."""
    for primitive in (element for element in cib.resources.walk() if element.tag == "primitive"):
        seen: dict[tuple[str | None, int], str] = {}
        for operation in (
            operation for operations in primitive.all("operations") for operation in operations.all("op")
        ):
            key = operation.get("name"), parse_milliseconds(operation.get("interval"))
            if key[1] > 0 and key in seen:
                reason = "do not use same name and interval combination more than once per resource"
                yield f"Operation {operation.id} is duplicate of {seen[key]} ({reason})"
            seen.setdefault(key, operation.id)


def _report(context: ProgramContext, lines: list[str], status: int, verbosity: int) -> None:
    issues, verdict = (lines[:-1], lines[-1:]) if status else (lines, [])
    validator = ("element ", "Entity: ", "Relax-NG ")  # Errors from the XML library are always shown.
    shown = [
        line for line in issues if verbosity > 1 or line.startswith(validator) or (verbosity and "warning:" not in line)
    ]
    hint = ["-V may provide more details"] if status and not verbosity else []
    context.err("".join(line + "\n" for line in [*shown, *verdict, *hint]))

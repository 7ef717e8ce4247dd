"""The `crm_mon` entry point."""

from dataclasses import replace

from hasim.core.cib import Dialect, Element, write_xml
from hasim.core.cib.cluster_connection import NotConnectedError
from hasim.core.cib.xml import escape_non_ascii
from hasim.core.scheduler.model import WorkingSet
from hasim.simulator.linux.programs.context import ProgramContext
from hasim.simulator.linux.programs.registry import program
from hasim.simulator.tools.common.cib_file import CibFile
from hasim.simulator.tools.common.options import UsageError
from hasim.simulator.tools.common.shadow_cib import get_active_shadow, run_in_shadow
from hasim.simulator.tools.common.tool_spec import redirect_output, report_usage_error
from hasim.simulator.tools.common.version import build_version_element, format_version, get_pacemaker_version
from hasim.simulator.tools.common.working_set import add_constraints, unpack_working_set
from hasim.simulator.tools.common.xml_output import render_xml_result
from hasim.simulator.tools.pacemaker.crm_mon.legacy_text_output import render_legacy_text
from hasim.simulator.tools.pacemaker.crm_mon.options import TOOL, MonitorOptions, SectionError, parse_arguments
from hasim.simulator.tools.pacemaker.crm_mon.status_report import (
    StatusReport,
    format_pacemakerd_status,
    make_display_options,
)
from hasim.simulator.tools.pacemaker.crm_mon.text_output import render_one_line, render_text
from hasim.simulator.tools.pacemaker.crm_mon.xml_output import build_sections
from hasim.simulator.tools.pacemaker.fencing_history import get_fencing_history
from hasim.simulator.tools.pacemaker.status_format.counts import count_resources

_EXIT_NOT_CONNECTED = 102


@program("crm_mon")
def crm_mon(context: ProgramContext, arguments: list[str]) -> int:
    """Run crm_mon. On a terminal, the display is refreshed continuously unless -1 is given."""
    try:
        screen = parse_arguments(arguments, context.dialect)
    except UsageError as error:
        context.err(TOOL.usage if isinstance(error, SectionError) else "")
        return report_usage_error(TOOL, context, error)
    if "help" in screen.parsed:
        context.out(TOOL.usage)
        return 0
    if "version" in screen.parsed:
        context.out(_show_version(screen, context.dialect, arguments))
        return 0
    if path := screen.parsed.get("xml-file"):
        try:
            text = context.stdin if path == "-" else context.files.read(context.resolve_path(path))
        except OSError:
            # Pacemaker 2.1.5 exits with status 0.
            return context.fail("Could not connect to the CIB: No such device or address", 0)
        context = replace(context, cluster=CibFile(text))
    is_one_shot = any(name in screen.parsed for name in ("once", "simple", "output-as")) or screen.form != "text"
    if not is_one_shot and screen.target == "-" and context.cluster.live and not get_active_shadow(context):
        context.follow(lambda later: _show_live(later, screen, arguments), full_screen=True)
    return run_in_shadow(redirect_output(context, screen.target), lambda inner: _show(inner, screen, arguments))


def _show_version(screen: MonitorOptions, dialect: Dialect, arguments: list[str]) -> str:
    element = build_version_element(dialect)
    return _render_xml(screen, [element], dialect, arguments) if screen.form == "xml" else format_version(dialect)


def _show_live(context: ProgramContext, screen: MonitorOptions, arguments: list[str]) -> None:
    try:
        context.cluster.query()
    except NotConnectedError:
        context.out("Waiting until cluster is available on this node ...\n")
    else:
        _show(context, screen, arguments, is_live=True)


def _show(context: ProgramContext, screen: MonitorOptions, arguments: list[str], *, is_live: bool = False) -> int:
    try:
        launcher = context.cluster.launcher() if context.cluster.live else None
    except NotConnectedError as error:
        return _report_no_pacemakerd(context, screen, error)
    checked = (
        context.format_iso_date(launcher.checked)
        if launcher is not None and context.dialect.shows_pacemakerd_status
        else ""
    )
    if launcher is not None and checked and not is_live and screen.form != "xml":
        context.out(format_pacemakerd_status(launcher.state, checked) + "\n")
    try:
        cib = context.cluster.query()
    except NotConnectedError as error:
        old = context.dialect.uses_legacy_messages
        text = "Connection to cluster failed" if old else "Could not connect to the CIB"
        # Pacemaker 2.1.5 exits with status 0.
        return context.fail(f"{text}: {error.reason}", _EXIT_NOT_CONNECTED if old else 0)
    cluster = unpack_working_set(cib, int(context.now), context.dialect, live=context.cluster.live)
    if "simple" in screen.parsed:
        return _show_one_line(context, cluster)
    counts = count_resources(cluster)
    if screen.has_section("bans") or screen.has_section("tickets"):
        add_constraints(cluster)
    style = make_display_options(screen, context.dialect, cluster)
    state = launcher.state if launcher is not None else ""
    fencing = get_fencing_history(
        context, full="fence-history" in screen.parsed, calendar=style.dialect.uses_legacy_status_format
    )
    report = StatusReport(
        cluster,
        screen,
        style,
        context.format_ctime,
        context.format_iso_date,
        context.now,
        context.node,
        state,
        fencing,
        counts=counts,
        quiet="quiet" in screen.parsed,
        checked=checked,
    )
    context.out(_render(report, arguments))
    return 0


def _render(report: StatusReport, arguments: list[str]) -> str:
    if report.screen.form != "xml":
        return render_legacy_text(report) if report.style.dialect.uses_legacy_status_format else render_text(report)
    head = []
    if report.checked:  # Pacemaker 2.1 prints the state of pacemakerd first.
        state = report.launcher.removeprefix("Pacemaker is ")
        head = [Element("pacemakerd", {"sys_from": "pacemakerd", "state": state, "last_updated": report.checked})]
    return _render_xml(report.screen, head + build_sections(report), report.style.dialect, arguments)


def _render_xml(screen: MonitorOptions, content: list[Element], dialect: Dialect, arguments: list[str]) -> str:
    """Return the XML document, using the legacy root element for -X."""
    if "xml" in screen.parsed:
        return escape_non_ascii(
            write_xml(Element("crm_mon", {"version": get_pacemaker_version(dialect)}, tuple(content)))
        )
    return render_xml_result("crm_mon", arguments, content, dialect)


def _show_one_line(context: ProgramContext, cluster: WorkingSet) -> int:
    line, warning = render_one_line(cluster)
    context.out(line + "\n")
    if warning:
        context.err("Error outputting status info from the fencer or CIB\n")
    return 0


def _report_no_pacemakerd(context: ProgramContext, screen: MonitorOptions, error: NotConnectedError) -> int:
    if context.dialect.uses_legacy_messages:
        return context.fail("Connection to cluster failed: Transport endpoint is not connected", _EXIT_NOT_CONNECTED)
    context.err("error: Could not connect to launcher: Connection refused\n")
    if "simple" in screen.parsed:
        return context.fail(f"crm_mon: CLUSTER CRIT: Connection to cluster failed: {error.reason}", 2)
    return context.fail(f"crm_mon: Connection to cluster failed: {error.reason}", _EXIT_NOT_CONNECTED)

"""Format load test results as Markdown tables."""

import statistics
from collections.abc import Callable

from benchmarks.hub_measurements import LoadOptions, LoadReport, find_first_part_end
from benchmarks.hub_resource_usage import HubUsage, ProcessUsage

LATENCY_LABELS = {
    "login": "login until JupyterLab shows the lesson",
    "kernel": "kernel startup",
    "board": "first cell until the first frame",
    "first": "{cells} setup cells",
    "paced kill": "**kill until the view updates**, paced",
    "paced undo": "undo, paced",
    "burst kill": "kill, simultaneous",
    "burst undo": "undo, simultaneous",
    "rest": "remaining cells",
}
"""The label of each latency metric, in table order."""


def format_report(report: LoadReport, options: LoadOptions) -> list[str]:
    """Return the lines of the Markdown report."""
    runs = (report.single, report.whole_class)
    lines = ["| seconds, median (95th percentile) | 1 learner | " + f"{options.learners} learners |", "|---|--:|--:|"]
    for metric, title in LATENCY_LABELS.items():
        if metric in report.whole_class.latencies:
            lines.append(
                _format_row(
                    title.format(cells=_count_first_cells(report)),
                    *(_format_latency(run.latencies.get(metric, [])) for run in runs),
                )
            )
    lines += ["", "| CPU seconds per learner | 1 learner | " + f"{options.learners} learners |", "|---|--:|--:|"]
    for title, phase, since in _list_phases(options):
        lines.append(_format_row(title, *(f"{run.mean_cpu_seconds(phase, since):.1f}" for run in runs)))
    each = [run.mean_cpu_seconds("burst", "first") / (4 * options.clicks) for run in runs]
    lines.append(_format_row("one click (mean of kill and undo)", *(f"{seconds:.2f}" for seconds in each)))
    lines += ["", *_format_memory(report, options), "", *_format_footer(report)]
    return lines


def _count_first_cells(report: LoadReport) -> int:
    """Return the number of cells in the first part, excluding the cell that creates the Board."""
    learners = report.whole_class.learners or report.single.learners
    return find_first_part_end(learners[0]) - 1 if learners else 0


def _list_phases(options: LoadOptions) -> list[tuple[str, str, str]]:
    phases = [("server", "login", ""), ("kernel, imports, and first frame", "board", "login")]
    phases.append(("setup cells", "first", "board"))
    return [*phases, ("remaining cells", "rest", "burst")] if options.full_lesson else phases


def _format_memory(report: LoadReport, options: LoadOptions) -> list[str]:
    last = "rest" if options.full_lesson else "burst"
    lines = [f"| MiB per learner | 1 learner | {options.learners} learners |", "|---|--:|--:|"]
    kinds: list[tuple[str, str, Callable[[HubUsage, str], ProcessUsage]]] = [
        ("server", "login", lambda usage, name: usage.servers.get(name, ProcessUsage())),
        ("kernel after the first frame", "board", lambda usage, name: usage.kernels.get(name, ProcessUsage())),
        ("kernel at the end", last, lambda usage, name: usage.kernels.get(name, ProcessUsage())),
        ("**server and kernel at the end**", last, lambda usage, name: usage.learner(name)),
    ]
    for title, phase, select in kinds:
        usages = [run.mean_usage(phase, select) for run in (report.single, report.whole_class)]
        lines.append(_format_row(f"{title}: PSS", *(f"{cost.pss:.0f}" for cost in usages)))
    usages = [
        run.mean_usage(last, lambda usage, name: usage.learner(name)) for run in (report.single, report.whole_class)
    ]
    lines.append(_format_row("server and kernel: private", *(f"{cost.private:.0f}" for cost in usages)))
    lines.append(_format_row("server and kernel: peak RSS", *(f"{cost.peak:.0f}" for cost in usages)))
    hub = [run.usage_after[last].hub for run in (report.single, report.whole_class)]
    lines.append(_format_row("hub and proxy (total): PSS", *(f"{cost.pss:.0f}" for cost in hub)))
    return lines


def _format_footer(report: LoadReport) -> list[str]:
    hub = list(report.whole_class.usage_after.values())[-1].hub
    return [
        f"Failures: {len(report.failures)}. Hub and proxy: {hub.seconds:.0f} CPU seconds.",
        f"{report.cpu_count} CPUs, of which other programs used {report.other_cpus:.1f}.",
    ]


def _format_row(title: str, *cells: str) -> str:
    return f"| {' | '.join((title, *cells))} |"


def _format_latency(seconds: list[float]) -> str:
    if not seconds:
        return "-"
    ordered = sorted(seconds)
    p95 = ordered[min(len(ordered) - 1, round(0.95 * len(ordered)))]
    median = f"{statistics.median(ordered):.2f}"
    return median if len(ordered) == 1 else f"{median} ({p95:.2f})"

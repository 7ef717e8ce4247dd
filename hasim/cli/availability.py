"""``hasim availability``: estimate the downtime per year of a configuration."""

from __future__ import annotations

from argparse import ArgumentTypeError, Namespace

from hasim.analysis.availability.estimate import SETTINGS
from hasim.analysis.availability.failure_rates import FailureRates, parse_rates
from hasim.analysis.availability.report import (
    AvailabilityOptions,
    AvailabilityReport,
    build_report,
    format_json,
    format_text,
)
from hasim.cli import console
from hasim.cli.arguments import CommandParser, make_number_type
from hasim.cli.input_files import (
    CONFIG_HELP,
    load_config,
)
from hasim.importers import ConfigImportError

EXAMPLES = (
    "hasim availability cib.xml",
    "hasim availability cib.xml --rates machine=2y/4h,link=never",
    "hasim availability cib.xml --vary migration-threshold=1,3 -o downtime.svg",
)


def add_arguments(parser: CommandParser) -> None:
    """Define the arguments of the command."""
    defaults = AvailabilityOptions()
    parser.add_argument("file", metavar="FILE", help=CONFIG_HELP)
    parser.add_argument(
        "--years", type=make_number_type(int), default=defaults.years, help="years to simulate (default: %(default)s)"
    )
    parser.add_argument(
        "--seconds", type=make_number_type(float), default=defaults.seconds, help="time limit (default: %(default)s)"
    )
    parser.add_argument("--seed", type=int, default=defaults.seed, help="random seed (default: %(default)s)")
    parser.add_argument(
        "--rates",
        metavar="PART=MTTF/MTTR,...",
        type=_parse_rates,
        default=defaults.rates,
        help="mean times to failure and to repair",
    )
    parser.add_argument(
        "--vary",
        metavar="SETTING=VALUE,...",
        type=_parse_variation,
        default=("", ()),
        help=f"repeat the estimate for other values of one of: {', '.join(SETTINGS)}",
    )
    parser.add_argument("--format", choices=("text", "json"), default="text", help="output format (default: text)")
    parser.add_argument("-o", "--output", metavar="FILE", type=_check_image_path, help="save a chart as SVG or PNG")
    parser.add_language_option()


def run(args: Namespace) -> console.ExitStatus:
    """Print the estimate and optionally save its chart."""
    setting, values = args.vary
    options = AvailabilityOptions(
        args.years, args.seconds, args.seed, args.rates, setting, values, args.lang, args.format
    )
    with console.report_read_errors(args.file, ConfigImportError, ValueError):
        config = load_config(args.file, args.lang)
        with console.show_progress("Simulating years") as progress:
            report = build_report(config, options, console.Deadline, progress)
    print(
        console.escape_control_characters(format_json(report) if args.format == "json" else format_text(report)), end=""
    )
    if args.output:
        _save_chart(report, args.output, args.lang)
    return console.ExitStatus.OK


def _save_chart(report: AvailabilityReport, path: str, lang: str) -> None:
    from matplotlib.figure import Figure

    from hasim.plotting.availability import plot_availability, suggest_size

    estimates = report.list_estimates()
    figure = Figure(figsize=suggest_size(estimates), layout="constrained")
    ax = plot_availability(estimates, ax=figure.add_subplot(), lang=lang)
    with console.report_write_errors(path):
        figure.savefig(path, dpi=150, metadata={"Title": ax.get_label()})


def _parse_rates(text: str) -> FailureRates:
    try:
        return parse_rates(text)
    except ValueError as error:
        raise ArgumentTypeError(str(error)) from error


def _parse_variation(text: str) -> tuple[str, tuple[str, ...]]:
    setting, _, listed = text.partition("=")
    values = tuple(filter(None, listed.split(",")))
    if setting not in SETTINGS or not values:
        raise ArgumentTypeError(f"expected SETTING=VALUE,... with one of these settings: {', '.join(SETTINGS)}")
    return setting, values


def _check_image_path(path: str) -> str:
    if not path.endswith((".svg", ".png")):
        raise ArgumentTypeError("the name must end in .svg or .png")
    return path

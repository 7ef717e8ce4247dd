"""`hasim availability`: how long the services of a cluster are down in a year."""

from __future__ import annotations

from getopt import GetoptError, gnu_getopt

from hasim.cli.console import (
    CANNOT_WRITE,
    DATA,
    NO_INPUT,
    OK,
    USAGE,
    Deadline,
    ProgressBar,
    escape_control_characters,
    fail,
    load_config,
)


def availability(arguments: list[str]) -> int:
    """Play the years of a cluster; -o also draws them."""
    from hasim.analysis.availability.report import (
        LONG,
        USAGE_TEXT,
        build_report,
        format_json,
        format_text,
        parse_options,
    )
    from hasim.importers import ConfigImportError

    try:
        given, files = gnu_getopt(arguments, "o:", LONG)
        options = dict(given)
        target = options.pop("-o", "")
        chosen = parse_options(options)
    except (GetoptError, ValueError) as error:
        return fail(f"{error}\n{USAGE_TEXT}" if str(error) else USAGE_TEXT, USAGE)
    if len(files) != 1 or (target and not target.endswith((".svg", ".png"))):
        return fail(USAGE_TEXT, USAGE)
    try:
        found = build_report(load_config(files[0], chosen.lang), chosen, Deadline, ProgressBar("plays"))
    except OSError as error:
        return fail(f"{files[0]}: {error.strerror or error}", NO_INPUT)
    except (ConfigImportError, ValueError) as error:
        return fail(f"{files[0]}: {error}", DATA)
    print(escape_control_characters(format_json(found) if chosen.format == "json" else format_text(found)), end="")
    if target:
        from matplotlib.figure import Figure

        from hasim.plotting.availability import plot_availability, suggest_size

        rows = found.list_estimates()
        figure = Figure(figsize=suggest_size(rows), layout="constrained")
        ax = plot_availability(rows, ax=figure.add_subplot(), lang=chosen.lang)
        try:
            figure.savefig(target, dpi=150, metadata={"Title": ax.get_label()})
        except OSError as error:
            return fail(f"{target}: {error.strerror or error}", CANNOT_WRITE)
    return OK

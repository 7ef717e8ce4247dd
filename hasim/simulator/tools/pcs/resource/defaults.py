"""`pcs resource defaults`, `pcs resource op defaults`, and the same commands of `pcs stonith`."""

import re
from collections.abc import Callable
from datetime import UTC, datetime

from hasim.core.cib import Cib, Element, Unsupported
from hasim.core.cib.dates import add_period, parse_date
from hasim.simulator.tools.pcs.arguments import group_by_keyword, parse_assignments
from hasim.simulator.tools.pcs.cib_edits import update_nvset
from hasim.simulator.tools.pcs.command_registry import command
from hasim.simulator.tools.pcs.config_text import format_nvset
from hasim.simulator.tools.pcs.constraint.validation import is_score
from hasim.simulator.tools.pcs.error_messages import format_invalid_options
from hasim.simulator.tools.pcs.errors import PcsUsageError
from hasim.simulator.tools.pcs.ids import collect_used_ids, find_new_id_error, make_unique_id
from hasim.simulator.tools.pcs.invocation import Invocation
from hasim.simulator.tools.pcs.releases import PcsRelease
from hasim.simulator.tools.pcs.resource.defaults_rule import iter_rule_errors, parse
from hasim.simulator.tools.pcs.roles import get_schema_version
from hasim.simulator.tools.pcs.rules import RuleNode, build_defaults_rule

OVERRIDDEN = "Defaults do not apply to resources which override them with their own defined values"
_OPTIONS = ("id", "score")
_ALLOWED = {"rsc_defaults": ("rsc_expression",), "op_defaults": ("rsc_expression", "op_expression", "expression")}
"""The expression tags, other than dates, that rules may contain in each section."""
_EXPIRED = "expired"
_NOT_YET_IN_EFFECT = "not yet in effect"
_PATHS = (
    ("resource defaults", "rsc_defaults"),
    ("resource op defaults", "op_defaults"),
    ("stonith defaults", "rsc_defaults"),
    ("stonith op defaults", "op_defaults"),
)
Handler = Callable[[Invocation, list[str], str], None]


def _register_for_all_kinds(
    name: str, arguments: str, options: str, *, default: bool = False
) -> Callable[[Handler], Handler]:
    """Return a decorator that registers a command for each kind of defaults. The handler also receives the section."""

    def register(handler: Handler) -> Handler:
        for path, section in _PATHS:

            def run_it(run: Invocation, words: list[str], section: str = section) -> None:
                handler(run, words, section)

            run_it.__doc__ = handler.__doc__
            command(f"{path} {name}", arguments, options=options, default_of=path if default else None)(run_it)
        return handler

    return register


def _list_sets(cib: Cib, section: str) -> list[Element]:
    return cib.section(section).all("meta_attributes")


@_register_for_all_kinds("config", "", "-f --all --full --no-expire-check", default=True)
def show_config(run: Invocation, words: list[str], section: str) -> None:
    """Show the defaults."""
    if words:
        raise PcsUsageError
    full, everything = "--full" in run.options, "--all" in run.options
    check = "--no-expire-check" not in run.options
    for line in format_defaults(run, section, with_ids=full, expired=everything, check=check):
        run.out(line)


def format_defaults(run: Invocation, section: str, *, with_ids: bool, expired: bool, check: bool) -> list[str]:
    """Return the sets of defaults in a section, as lines.

    Sets whose rule has expired are included only if `expired` is true. Rules are evaluated only if `check` is true.
    """

    now = datetime.fromtimestamp(int(run.context.now), run.context.timezone)

    def state(rule: Element) -> str:
        return _describe_validity(rule, now) if check else ""

    nvsets = _list_sets(run.cib, section)
    if not nvsets:
        return [] if run.release is PcsRelease.V0_12 else ["No defaults set"]
    rules = {nvset.id: nvset.first("rule") for nvset in nvsets}
    expired_ids = (
        {id for id, rule in rules.items() if rule is not None and state(rule) == _EXPIRED} if not expired else set()
    )
    shown = [nvset for nvset in nvsets if nvset.id not in expired_ids]
    pair_ids = with_ids and run.release is PcsRelease.V0_12
    return [
        line
        for nvset in shown
        for line in format_nvset("Meta Attrs", nvset, with_ids=with_ids, pair_ids=pair_ids, state=state)
    ]


def _describe_validity(rule: Element, now: datetime) -> str:
    """Return a note if the rule has exactly one date expression, and its period is in the past or the future."""
    dates = [element for element in rule.walk() if element.tag == "date_expression"]
    if len(dates) != 1:
        return ""
    specification = dates[0].first("date_spec")
    if specification is not None:
        return _describe_years(specification, now)
    return _describe_period(dates[0], now)


def _describe_period(expression: Element, now: datetime) -> str:
    start = parse_date(expression.get("start"), now.tzinfo or UTC)
    end = parse_date(expression.get("end"), now.tzinfo or UTC)
    duration = expression.first("duration")
    if end is None and start is not None and duration is not None:
        end = add_period(start, duration)
    operation = expression.get("operation")
    if operation == "gt":
        return "" if start is not None and now > start else _NOT_YET_IN_EFFECT
    if operation == "lt":
        return "" if end is not None and now < end else _EXPIRED
    if start is not None and now < start:
        return _NOT_YET_IN_EFFECT
    return _EXPIRED if end is not None and now > end else ""


def _describe_years(specification: Element, now: datetime) -> str:
    years = specification.get("years") or ""
    numbers = [int(year) for year in re.findall(r"\d+", years)]
    if not numbers or specification.get("moon") is not None:
        return ""
    if now.year < numbers[0]:
        return _NOT_YET_IN_EFFECT
    return _EXPIRED if now.year > numbers[-1] and not years.endswith("-") else ""


@_register_for_all_kinds("update", "<name>=<value>...", "-f")
def update(run: Invocation, words: list[str], section: str) -> None:
    """Set default values, unless several sets of defaults exist. An empty value removes a default."""
    pairs = parse_assignments(words)
    if not pairs:
        return
    cib = run.cib
    removing = not any(pairs.values())
    if removing and cib.configuration.first(section) is None:
        run.warn(OVERRIDDEN)
        return
    present = _list_sets(cib, section)
    if len(present) > 1:
        noun = "resource defaults" if section == "rsc_defaults" else "resource op defaults"
        run.fail(
            f"Several options sets exist, please use the 'pcs {noun} set update' command and specify an option set ID"
        )
    run.warn(OVERRIDDEN)
    if present:
        run.store(cib.edit(present[0], update_nvset(present[0], pairs.items(), collect_used_ids(cib))))
    elif not removing:
        run.store(_add_set(cib, section, pairs, {}))


def _add_set(
    cib: Cib, section: str, pairs: dict[str, str], options: dict[str, str], rule: RuleNode | None = None
) -> Cib:
    if rule is not None and _has_legacy_schema(cib):
        raise Unsupported("rules for defaults in a CIB with an older schema, which the real pcs would upgrade")
    if cib.configuration.first(section) is None:
        cib = cib.with_section(Element(section))
    holder, used = cib.section(section), collect_used_ids(cib)
    id = options.get("id") or make_unique_id(f"{section}-meta_attributes", used)
    given = {name: text for name, text in options.items() if name != "id" and text}
    fresh = Element("meta_attributes", {"id": id, **given})
    used.add(id)
    if rule is not None:
        fresh = fresh.with_child(build_defaults_rule(rule, id, used))
    return cib.with_section(holder.with_child(update_nvset(fresh, pairs.items(), used)))


def _has_legacy_schema(cib: Cib) -> bool:
    """Return whether the schema is older than 3.5, the first version that allows all expression types in defaults."""
    return get_schema_version(cib) < (3, 5)


@_register_for_all_kinds(
    "set create", "[<set option>=<value>...] [meta <name>=<value>...] [rule <expression>]", "-f --force"
)
def create_set(run: Invocation, words: list[str], section: str) -> None:
    """Create a set of defaults, optionally with a rule that determines when it applies."""
    groups = group_by_keyword(words, ("meta", "rule"), repeat=False)
    pairs = parse_assignments(groups.get("meta", [[]])[0])
    options = parse_assignments(groups.get("", [[]])[0])
    text = " ".join(groups.get("rule", [[]])[0])
    rule, problem = parse(text) if text else (None, "")
    unknown = [name for name in options if name not in _OPTIONS]
    if unknown:
        run.report_unknown(format_invalid_options(unknown, _OPTIONS))
    if "id" in options and (id_error := find_new_id_error(options["id"], collect_used_ids(run.cib))):
        run.error(id_error)
    if "score" in options and not is_score(options["score"]):
        run.error(f"invalid score '{options['score']}', use integer or INFINITY or -INFINITY")
    if problem:
        run.error(problem)
    if rule is not None:
        for error in iter_rule_errors(rule, _ALLOWED[section]):
            run.error(error)
    run.raise_if_failed()
    run.warn(OVERRIDDEN)
    run.store(_add_set(run.cib, section, pairs, options, rule))


@_register_for_all_kinds("set delete|remove", "[<set id>...]", "-f")
def delete_set(run: Invocation, words: list[str], section: str) -> None:
    """Remove sets of defaults."""
    cib = run.cib
    if not words:
        return
    for id in words:
        match = next((nvset for nvset in _list_sets(cib, section) if nvset.id == id), None)
        if match is None:
            run.error(_format_missing(cib, id))
        else:
            cib = cib.edit(match, None)
    run.raise_if_failed()
    run.store(cib)


def _format_missing(cib: Cib, id: str) -> str:
    """Return the message for an id that is not a set of defaults."""
    return f"'{id}' is not an options set" if id in collect_used_ids(cib) else f"options set '{id}' does not exist"


@_register_for_all_kinds("set update", "<set id> [meta <name>=<value>...]", "-f")
def update_set(run: Invocation, words: list[str], section: str) -> None:
    """Change a set of defaults."""
    if not words:
        raise PcsUsageError
    groups = group_by_keyword(words[1:], ("meta",), repeat=False)
    if "" in groups:
        raise PcsUsageError
    pairs = parse_assignments(groups.get("meta", [[]])[0])
    target = next((nvset for nvset in _list_sets(run.cib, section) if nvset.id == words[0]), None)
    if target is None:
        run.fail(_format_missing(run.cib, words[0]))
    run.warn(OVERRIDDEN)
    run.store(run.cib.edit(target, update_nvset(target, pairs.items(), collect_used_ids(run.cib))))


@_register_for_all_kinds("*", "<name>=<value>...", "-f")
def update_legacy(run: Invocation, words: list[str], section: str) -> None:
    """Set defaults (legacy syntax)."""
    if "=" not in words[0]:
        raise PcsUsageError
    noun = "resource defaults" if section == "rsc_defaults" else "resource op defaults"
    run.deprecate_command(f"{noun} update")
    update(run, words, section)

"""`pcs alert`: alert agents, which Pacemaker runs on cluster events."""

from hasim.core.cib import Cib, Element
from hasim.simulator.tools.pcs.arguments import group_by_keyword, parse_assignments
from hasim.simulator.tools.pcs.cib_edits import find_element, set_values_in_first_set
from hasim.simulator.tools.pcs.command_registry import command, register_deprecated
from hasim.simulator.tools.pcs.config_text import indent_lines
from hasim.simulator.tools.pcs.error_messages import format_missing_options
from hasim.simulator.tools.pcs.errors import PcsUsageError
from hasim.simulator.tools.pcs.ids import collect_used_ids, find_id_error, make_unique_id
from hasim.simulator.tools.pcs.invocation import Invocation
from hasim.simulator.tools.pcs.lookup import format_not_found, require_element

_SETS = (("instance_attributes", "Options"), ("meta_attributes", "Meta options"))
_OPTIONS = " [options <name>=<value>...] [meta <name>=<value>...]"


@command("alert config", "", options="-f", default_of="alert", nargs=0)
def show_config(run: Invocation, words: list[str]) -> None:
    """Show the configured alerts."""
    run.out("\n".join(format_alerts(run.cib)))


register_deprecated("alert show", "alert config")


def format_alerts(cib: Cib) -> list[str]:
    """Return the lines for all alerts and their recipients."""
    alerts = cib.section("alerts").all("alert")
    lines = [line for alert in alerts for line in indent_lines(_format_alert(alert), 1)]
    return ["Alerts:", *(lines or [" No alerts defined"])]


def _format_alert(alert: Element) -> list[str]:
    inside = _format_details(alert)
    recipients = alert.all("recipient")
    inside += ["Recipients:"] if recipients else []
    for recipient in recipients:
        heading = f"Recipient: {recipient.id} (value={recipient.get('value')})"
        inside += indent_lines([heading, *indent_lines(_format_details(recipient), 1)], 1)
    return [f"Alert: {alert.id} (path={alert.get('path')})", *indent_lines(inside, 1)]


def _format_details(element: Element) -> list[str]:
    description = element.get("description")
    lines = [f"Description: {description}"] if description else []
    for tag, label in _SETS:
        pairs = {
            pair.get("name") or "": pair.get("value") or ""
            for nvset in element.all(tag)[:1]
            for pair in nvset.all("nvpair")
        }
        texts = (f'{name}="{value}"' if " " in value else f"{name}={value}" for name, value in sorted(pairs.items()))
        lines += [" ".join([f"{label}:", *texts])] if pairs else []
    return lines


def _parse_arguments(words: list[str], names: tuple[str, ...]) -> tuple[dict[str, str], list[dict[str, str]]]:
    """Parse the arguments into general options, the `options` section, and the `meta` section."""
    groups = group_by_keyword(words, ("options", "meta"))
    flat = {keyword: [word for word_list in lists for word in word_list] for keyword, lists in groups.items()}
    main = parse_assignments(flat.get("", []))
    for name, value in main.items():
        if name not in names:
            raise PcsUsageError(f"Unexpected parameter '{name}={value}'")
    return main, [parse_assignments(flat.get(keyword, [])) for keyword in ("options", "meta")]


def _update_sets(cib: Cib, tag: str, id: str, sets: list[dict[str, str]]) -> Cib:
    for (name, _), pairs in zip(_SETS, sets, strict=True):
        holder = find_element(cib, tag, id)
        assert holder is not None
        cib = set_values_in_first_set(cib, holder, name, pairs.items()) if pairs else cib
    return cib


@command(
    "alert create",
    f"path=<path> [id=<id>] [description=<text>]{_OPTIONS}",
    options="-f",
    min_args=1,
)
def create(run: Invocation, words: list[str]) -> None:
    """Create an alert, which runs a program when a cluster event occurs."""
    main, sets = _parse_arguments(words, ("id", "description", "path"))
    if not main.get("path"):
        run.abort(format_missing_options(["path"]))
    cib = run.cib
    id = main.get("id") or make_unique_id("alert", collect_used_ids(cib))
    if main.get("id"):
        problem = find_id_error(id, "alert-id") or (f"'{id}' already exists" if id in collect_used_ids(cib) else "")
        if problem:
            run.abort(problem)
    alert = Element("alert", {"id": id, "path": main["path"]}).with_attributes(_get_description(main, ""))
    run.store(_update_sets(cib.with_section(cib.section("alerts").with_child(alert)), "alert", id, sets))


def _get_description(main: dict[str, str], default: str | None) -> dict[str, str | None]:
    return {"description": main.get("description", default) or None}


@command(
    "alert update",
    f"<alert id> [path=<path>] [description=<text>]{_OPTIONS}",
    options="-f",
    min_args=1,
)
def update(run: Invocation, words: list[str]) -> None:
    """Change an alert. An empty value removes an option."""
    main, sets = _parse_arguments(words[1:], ("description", "path"))
    alert = require_element(run.cib, "alert", words[0])
    changed = alert.with_attributes(_get_description(main, alert.get("description")))
    if main.get("path"):
        changed = changed.with_attributes({"path": main["path"]})
    run.store(_update_sets(run.cib.edit(alert, changed), "alert", alert.id, sets))


def _remove(run: Invocation, words: list[str], tag: str) -> None:
    cib = run.cib
    for id in words:
        element = find_element(cib, tag, id)
        if element is None:
            run.error(format_not_found(cib, id, (tag,)))
        else:
            cib = cib.edit(element, None)
    run.raise_if_failed()
    run.store(cib)


@command("alert delete|remove", "<alert id>...", options="-f", min_args=1)
def delete(run: Invocation, words: list[str]) -> None:
    """Delete alerts."""
    _remove(run, words, "alert")


@command(
    "alert recipient add",
    f"<alert id> value=<value> [id=<id>] [description=<text>]{_OPTIONS}",
    options="-f --force",
    min_args=2,
)
def add_recipient(run: Invocation, words: list[str]) -> None:
    """Add a recipient to an alert."""
    main, sets = _parse_arguments(words[1:], ("description", "id", "value"))
    if not main.get("value"):
        run.abort(format_missing_options(["value"]))
    cib = run.cib
    if "id" not in main:
        main["id"] = make_unique_id(f"{words[0]}-recipient", collect_used_ids(cib))
    elif main["id"] in collect_used_ids(cib):
        run.abort(f"'{main['id']}' already exists")
    alert = require_element(run.cib, "alert", words[0])
    _check_value(run, alert, main["value"], "")
    new = Element("recipient", {"id": main["id"], "value": main["value"]}).with_attributes(_get_description(main, ""))
    run.store(_update_sets(cib.edit(alert, alert.with_child(new)), "recipient", new.id, sets))


def _check_value(run: Invocation, alert: Element, value: str, recipient_id: str) -> None:
    if any(recipient.get("value") == value and recipient.id != recipient_id for recipient in alert.all("recipient")):
        run.error_unless_forced(f"Recipient '{value}' in alert '{alert.id}' already exists")
        run.raise_if_failed()


@command(
    "alert recipient update",
    f"<recipient id> [value=<value>] [description=<text>]{_OPTIONS}",
    options="-f --force",
    min_args=1,
)
def update_recipient(run: Invocation, words: list[str]) -> None:
    """Change a recipient. An empty value removes an option."""
    main, sets = _parse_arguments(words[1:], ("description", "value"))
    if main.get("value") == "":
        run.abort("Recipient value '' is not valid.")
    recipient = require_element(run.cib, "recipient", words[0])
    changed = recipient.with_attributes(_get_description(main, recipient.get("description")))
    if "value" in main:
        alert = next(alert for alert in run.cib.section("alerts").all("alert") if recipient in alert.children)
        _check_value(run, alert, main["value"], recipient.id)
        changed = changed.with_attributes({"value": main["value"]})
    run.store(_update_sets(run.cib.edit(recipient, changed), "recipient", recipient.id, sets))


@command("alert recipient delete|remove", "<recipient id>...", options="-f", min_args=1)
def delete_recipient(run: Invocation, words: list[str]) -> None:
    """Remove alert recipients."""
    _remove(run, words, "recipient")

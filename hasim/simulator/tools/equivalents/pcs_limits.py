"""Adapt the pcs commands of the verb table to a CIB, in which pcs may refuse them or change more than intended."""

import shlex

from hasim.core.cib import Cib, Element
from hasim.core.cib.dialect import infer_dialect
from hasim.simulator.tools.equivalents.pcs_releases import adapt_pcs_command


def adapt_pcs_line(line: str, cib: Cib) -> str:
    """Return commands joined by ``&&`` for the pcs that manages a CIB, or "" if it cannot express one of them."""
    dialect = infer_dialect(cib)
    commands = [adapt_pcs_command(_adapt_to_target(command, cib), dialect) for command in line.split(" && ")]
    return " && ".join(commands) if all(commands) else ""


def _adapt_to_target(command: str, cib: Cib) -> str:
    words = command.split()
    target = cib.by_id(words[3]) if len(words) > 3 and words[0] == "pcs" else None
    if target is None:
        return command
    match words[1:]:
        case ["resource", "move-with-constraint", *_] if target.tag in ("clone", "master", "bundle"):
            return ""
        case ["resource", "meta", *_] if target.tag == "bundle":
            return ""
        case ["constraint", "location", resource, "prefers", pair]:
            # pcs would replace the resource's constraints for this node instead of adding to their scores.
            existing = {(each.get("rsc"), each.get("node")) for each in cib.constraints.children}
            if (resource, pair.partition("=")[0]) in existing:
                return ""
        case ["resource", "update", _, "op", name, interval, _]:
            command = _keep_operation_options(command, target, name, interval.removeprefix("interval="))
    if target.get("class") == "stonith" and words[2] in ("meta", "update", "enable"):
        return command.replace("pcs resource", "pcs stonith", 1)
    return command


def _keep_operation_options(command: str, primitive: Element, name: str, interval: str) -> str:
    """Repeat an operation's other options, because pcs replaces the first operation with the same name and role."""
    operations = [each for each in primitive.walk() if each.tag == "op" and each.get("name") == name]
    operation = next((each for each in operations if each.get("interval") == interval), None)
    if operation is None or operation.children:
        return ""
    if sum(each.get("role") == operation.get("role") for each in operations) > 1:
        return ""
    given = ("id", "name", "interval", "timeout")
    options = [shlex.quote(f"{key}={value}") for key, value in operation.attributes.items() if key not in given]
    return " ".join([command, *options])

"""Format the clauses of statements, such as name=value pairs, rules, attribute sets, and resource references."""

import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from fnmatch import fnmatchcase

from hasim.core.cib import Element
from hasim.simulator.tools.crm.language.parser.constraints import EMPTY_MARK

_BARE = re.compile(r"[\w.-]+")
_TRUE = ("yes", "true", "on", "1")
_RANGE = ("start", "end")


@dataclass(frozen=True)
class FormatContext:
    """The information about the rest of the configuration that is needed to format an object."""

    referenced: Mapping[str, str] = field(default_factory=dict)
    """Maps each referenced ID to the referring keyword. An ID is shown if that keyword equals its element's tag."""
    node_count: int = 0
    hidden: tuple[str, ...] = ()
    """Patterns for the names whose values are masked with asterisks."""

    def should_show_id(self, element: Element) -> bool:
        """Return whether to show the ID of a rule or set, which is needed only if another element refers to it."""
        return bool(element.id) and self.referenced.get(element.id) == element.tag

    def mask(self, name: str | None, value: str | None) -> str | None:
        """Return the value, or asterisks if it is hidden."""
        if name is None or value is None or not any(fnmatchcase(name, pattern) for pattern in self.hidden):
            return value
        return "******"


def quote_value(value: str) -> str:
    """Double-quote a value unless it contains only letters, digits, dots, hyphens, and underscores."""
    if _BARE.fullmatch(value):
        return value
    return '"' + value.replace('"', '\\"') + '"'


def is_bare(value: str) -> bool:
    """Return whether a value needs no quotes."""
    return _BARE.fullmatch(value) is not None


def format_assignment(name: str, value: str | None) -> str:
    """Format ``name=value``, or only the name if there is no value."""
    return name if value is None else f"{name}={quote_value(value)}"


def format_nvpair(element: Element, setting: FormatContext) -> str:
    """Format an nvpair or a reference to an nvpair, masking hidden values."""
    name = element.get("name")
    reference = element.get("id-ref")
    if reference is not None:
        return f"@{reference}:{name}" if name is not None else f"@{reference}"
    return format_assignment(name or "", setting.mask(name, element.get("value")))


def format_score(element: Element) -> str:
    """Return the score or score-attribute of an element, or an empty string."""
    number = element.get("score")
    if number:
        return number.replace("INFINITY", "inf")
    return element.get("score-attribute") or ""


def format_rule(element: Element, setting: FormatContext) -> str:
    """Format a rule without its keyword. The ID is included only if another rule refers to it."""
    parts: list[str] = []
    if setting.should_show_id(element):
        parts.append(format_assignment("$id", element.id))
    elif element.get("id-ref"):
        return format_assignment("$id-ref", element.get("id-ref"))
    if element.get("role"):
        parts.append(format_assignment("$role", element.get("role")))
    if element.get("score") != "INFINITY" and format_score(element):
        parts.append(format_score(element) + ":")
    operator = f" {element.get('boolean-op') or 'and'} "
    parts.append(operator.join(_format_expression(child) for child in element.all("expression", "date_expression")))
    return " ".join(parts)


def _format_expression(element: Element) -> str:
    if element.tag == "date_expression":
        return _format_date(element)
    operation = element.get("operation") or ""
    if element.get("type"):
        operation = f"{element.get('type')}:{operation}"
    value = element.get("value")
    if not value:
        return f"{operation} {element.get('attribute')}"
    source = element.get("value-source")
    if source and source != "literal":
        value = f"{source}{{{value}}}"
    return f"{element.get('attribute')} {operation} {value}"


def _format_date(element: Element) -> str:
    operation = element.get("operation") or ""
    parts = ["date", {"in_range": "in", "date_spec": "spec"}.get(operation, operation)]
    if operation in ("lt", "gt"):
        parts.append(quote_value(element.get("end" if operation == "lt" else "start") or ""))
        return " ".join(parts)
    if operation == "in_range":
        parts += [format_assignment(name, element.get(name)) for name in _RANGE if element.get(name) is not None]
    for child in element.all("duration", "date_spec"):
        parts += [format_assignment(name, value) for name, value in child.attributes.items() if name != "id"]
    return " ".join(parts)


def format_attribute_set(element: Element, words: Mapping[str, str], setting: FormatContext) -> str:
    """Format an attribute set. `words` maps each XML tag to its keyword."""
    parts = [words[element.tag]]
    if setting.should_show_id(element):
        parts.append(format_assignment("$id", element.id))
    elif element.get("id-ref") is not None:
        parts.append(format_assignment("$id-ref", element.get("id-ref")))
    if element.tag in ("docker", "network"):
        parts += [format_assignment(name, value) for name, value in element.attributes.items()]
    if element.tag == "primitive":
        parts.append(element.id)
    for mapping in element.all("port-mapping") + element.all("storage-mapping"):
        parts += [mapping.tag, *(format_assignment(name, value) for name, value in mapping.attributes.items())]
    if element.get("score"):
        parts.append(f"{element.get('score')}:")
    parts += [f"rule {format_rule(child, setting)}" for child in element.all("rule")]
    parts += [format_nvpair(child, setting) for child in element.all("nvpair")]
    return " ".join(parts)


def format_resource(element: Element, name: str, suffix: str) -> str:
    """Format a resource reference in a constraint, including any role or action."""
    detail = element.get(f"{name}-{suffix}") or element.get(f"{name}-instance")
    return f"{element.get(name)}:{detail}" if detail else str(element.get(name))


def format_resource_sets(element: Element) -> list[str]:
    """Return the words for the resource sets of a constraint."""
    words: list[str] = []
    count = 0
    sequential: bool | None = None
    require_all: bool | None = None
    for resource_set in element.all("resource_set"):
        sequential, require_all = _get_flag(resource_set, "sequential"), _get_flag(resource_set, "require-all")
        detail = (
            resource_set.get("action")
            if element.tag == "rsc_order" and resource_set.get("action")
            else resource_set.get("role")
        )
        members = [f"{member.id}:{detail}" if detail else member.id for member in resource_set.all("resource_ref")]
        count += len(members)
        words += _add_brackets(members, sequential, require_all)
    plain = sequential is not False and require_all is not False
    if element.tag == "rsc_ticket":
        unmarked = count > 1
    else:
        unmarked = element.tag == "rsc_location" or not plain or count > 2
    return words if unmarked else [EMPTY_MARK, *words]


def _add_brackets(members: list[str], sequential: bool | None, require_all: bool | None) -> list[str]:
    if require_all is False:
        return ["[", *members, *(["sequential=true"] if sequential is not False else []), "]"]
    return ["(", *members, ")"] if sequential is False else members


def _get_flag(element: Element, name: str) -> bool | None:
    value = element.get(name)
    if value is None:
        return None
    return value.lower() in _TRUE


def format_agent(element: Element) -> str:
    """Format a primitive's agent, omitting the class and provider if they are ocf and heartbeat."""
    class_, provider, type_ = (element.get(name) for name in ("class", "provider", "type"))
    if (class_ is None and provider is None) or (class_ == "ocf" and provider is None) or provider == "heartbeat":
        return type_ or ""
    return ":".join(part for part in (class_, provider, type_) if part)

"""Translate constraints into `pcs constraint` arguments."""

from collections.abc import Sequence

from hasim.core.cib import Cib, Element

_SET_OPTIONS = {
    "rsc_colocation": ("score",),
    "rsc_order": ("kind", "symmetrical"),
    "rsc_ticket": ("ticket", "loss-policy"),
}


def build_constraint_arguments(cib: Cib, element: Element) -> list[str]:
    """Return the `pcs constraint` arguments that create a constraint, or an empty list if pcs cannot create it."""
    if element.first("resource_set") is not None:
        words = _format_sets(element)
        return _protect_negative_scores([*words, *_get_force_option(cib, element)]) if words else []
    if element.tag == "rsc_location" and _has_location(cib, element):
        return []
    makers = {
        "rsc_location": _format_location,
        "rsc_colocation": _format_colocation,
        "rsc_order": _format_order,
        "rsc_ticket": _format_ticket,
    }
    maker = makers.get(element.tag)
    words = maker(element) if maker is not None else []
    return _protect_negative_scores([*words, *_get_force_option(cib, element)]) if words else []


def _protect_negative_scores(words: Sequence[str]) -> list[str]:
    """Insert `--` so that pcs does not parse a score such as -INFINITY as an option. Real options precede the `--`."""
    dashed = [word for word in words if word.startswith("-") and not word.startswith("--")]
    if not dashed:
        return list(words)
    options = [word for word in words if word.startswith("--")]
    others = [word for word in words if not word.startswith("--")]
    at = others.index(dashed[0])
    return [*others[:at], *options, "--", *others[at:]]


def _get_force_option(cib: Cib, element: Element) -> list[str]:
    """Return `--force` if pcs would otherwise reject the constraint.

    pcs rejects duplicate constraints and constraints on a resource inside a clone or bundle.
    """
    inside = {
        child.id
        for top in cib.resources.all("clone", "master", "bundle")
        for child in top.walk()
        if child is not top and child.tag in ("primitive", "group")
    }
    about = _list_resources(element)
    twice = element.tag != "rsc_location" and any(
        constraint.tag == element.tag and _list_resources(constraint) == about
        for constraint in cib.constraints.children
    )
    return ["--force"] if twice or set(about) & inside else []


def _has_location(cib: Cib, element: Element) -> bool:
    """Return whether the resource has a location constraint for the node, whose score pcs would overwrite."""
    names = ("rsc", "rsc-pattern", "node")
    return any(
        all(constraint.get(name) == element.get(name) for name in names)
        for constraint in cib.constraints.all("rsc_location")
    )


def _list_resources(element: Element) -> list[str]:
    """Return the resources that a constraint refers to, in order."""
    names = (element.get(name) for name in ("rsc", "with-rsc", "first", "then"))
    return [name for name in names if name] + [
        descendant.id for descendant in element.walk() if descendant.tag == "resource_ref"
    ]


def _has_only(element: Element, *names: str) -> bool:
    """Return whether the element has no attributes other than its ID and `names`."""
    return set(element.attributes) <= {"id", *names}


def _format_location(element: Element) -> list[str]:
    score = element.get("score")
    rules = element.all("rule")
    resource = element.get("rsc") or (f"regexp%{element.get('rsc-pattern')}" if element.get("rsc-pattern") else "")
    if not resource:
        return []
    if rules or not score or not _has_only(element, "rsc", "rsc-pattern", "node", "score", "resource-discovery"):
        return []
    words = ["location", "add", element.id, resource, element.get("node") or "", score]
    discovery = element.get("resource-discovery")
    return [*words, *([f"resource-discovery={discovery}"] if discovery else [])]


def _format_colocation(element: Element) -> list[str]:
    if not element.get("score") or not _has_only(element, "rsc", "with-rsc", "score", "rsc-role", "with-rsc-role"):
        return []
    words = ["colocation", "add", *_format_role(element, "rsc"), "with", *_format_role(element, "with-rsc")]
    return [*words, element.get("score") or "", f"id={element.id}"]


def _format_role(element: Element, name: str) -> list[str]:
    role = element.get(f"{name}-role")
    return [*([role] if role else []), element.get(name) or ""]


def _format_order(element: Element) -> list[str]:
    if not _has_only(element, "first", "then", "first-action", "then-action", "kind", "symmetrical", "require-all"):
        return []
    first, then = element.get("first-action") or "start", element.get("then-action") or element.get("first-action")
    words = ["order", first, element.get("first") or "", "then", then or "start", element.get("then") or ""]
    options = ("kind", "symmetrical", "require-all")
    words += [f"{name}={element.get(name)}" for name in options if element.get(name) is not None]
    return [*words, f"id={element.id}"]


def _format_ticket(element: Element) -> list[str]:
    if not _has_only(element, "rsc", "ticket", "rsc-role", "loss-policy"):
        return []
    policy = [f"loss-policy={element.get('loss-policy')}"] if element.get("loss-policy") else []
    return ["ticket", "add", element.get("ticket") or "", *_format_role(element, "rsc"), *policy, f"id={element.id}"]


def _format_sets(element: Element) -> list[str]:
    options = _SET_OPTIONS.get(element.tag, ())
    if not options or not _has_only(element, *options):
        return []
    words = [element.tag.removeprefix("rsc_")]
    for resource_set in element.all("resource_set"):
        words += ["set", *(member.id for member in resource_set.all("resource_ref"))]
        words += [f"{name}={value}" for name, value in resource_set.attributes.items() if name != "id"]
    return [
        *words,
        "setoptions",
        *(f"{name}={element.get(name)}" for name in options if element.get(name)),
        f"id={element.id}",
    ]

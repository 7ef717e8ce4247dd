"""Compare two sessions: nodes, placement, fail counts, network and configuration."""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from itertools import chain
from typing import Any

from hasim.i18n import translate
from hasim.session import Session
from hasim.tools.crm.language.formatter.configuration import ConfigFormatter, sort_for_display
from hasim.tools.crm.language.schema import CibSchema
from hasim.views.cluster import ClusterView, NodeView, ResourceView, Selection
from hasim.views.cluster_builder import build_cluster_view
from hasim.views.labels import format_fail_count


@dataclass(frozen=True, slots=True)
class SessionDifference:
    """A difference between two sessions: the property, both values, and the selections to highlight in plots."""

    kind: str
    what: str
    here: str
    there: str
    picks: tuple[str, ...] = ()


def diff_sessions(here: Session, there: Session, lang: str) -> list[SessionDifference]:
    """Return the differences in nodes, placement, bans, fail counts, network and configuration, in that order."""
    view, other_view = build_cluster_view(here), build_cluster_view(there)
    differences = chain(
        _diff_nodes(view, other_view, lang),
        _diff_resources(view, other_view, lang),
        _diff_network(view, other_view, lang),
        _diff_configuration(here, there),
    )
    return list(differences)


def _diff_nodes(view: ClusterView, other_view: ClusterView, lang: str) -> Iterator[SessionDifference]:
    for name, here, there in _zip_by_key({n.name: n for n in view.nodes}, {n.name: n for n in other_view.nodes}):
        pick = str(Selection("node", (name,)))
        yield from _diff_values("node", name, _describe_node(here, lang), _describe_node(there, lang), (pick,))


def _describe_node(node: NodeView | None, lang: str) -> str:
    if node is None:
        return translate("compare.absent", lang)
    words = [translate(f"node.{node.state}", lang)] + ([translate("placement.dc", lang)] if node.dc else [])
    if node.quorate is not None:
        words.append(translate("placement.quorate" if node.quorate else "placement.inquorate", lang))
    return " · ".join(words)


def _diff_resources(view: ClusterView, other_view: ClusterView, lang: str) -> Iterator[SessionDifference]:
    pairs = list(_zip_by_key({r.id: r for r in view.resources}, {r.id: r for r in other_view.resources}))
    for name, here, there in pairs:
        places = _find_changed_keys(here.roles if here else {}, there.roles if there else {})
        picks = tuple(str(Selection("resource", (name, node))) for node in places) or (
            str(Selection("resource", (name,))),
        )
        yield from _diff_values("placement", name, _describe_roles(here, lang), _describe_roles(there, lang), picks)
    for name, here, there in pairs:
        bans, other_bans = here.banned if here else {}, there.banned if there else {}
        for node in _find_changed_keys(bans, other_bans):
            where = translate("selection.resource", lang, resource=name, node=node)
            yield SessionDifference("ban", where, bans.get(node, "–"), other_bans.get(node, "–"))
    for name, here, there in pairs:
        counts, others = here.fail_counts if here else {}, there.fail_counts if there else {}
        for node in _find_changed_keys(counts, others):
            where = translate("selection.resource", lang, resource=name, node=node)
            pick = str(Selection("resource", (name, node)))
            texts = [format_fail_count(by_node.get(node, 0)) for by_node in (counts, others)]
            yield SessionDifference("fail-count", where, texts[0], texts[1], (pick,))


def _describe_roles(resource: ResourceView | None, lang: str) -> str:
    if resource is None:
        return translate("compare.absent", lang)
    words = [node if role == "Started" else f"{node} ({role})" for node, role in sorted(resource.roles.items())]
    dead = [translate("compare.dead", lang, node=node) for node in sorted(resource.dead)]
    return ", ".join(words + dead) or translate("notable_event.stopped", lang)


def _diff_network(view: ClusterView, other_view: ClusterView, lang: str) -> Iterator[SessionDifference]:
    broken = [{tuple(sorted(pair)) for pair in side.cut} | set(side.unreachable) for side in (view, other_view)]
    words = {True: translate("compare.disconnected", lang), False: translate("compare.connected", lang)}
    for ends in sorted(broken[0] ^ broken[1]):
        what = translate("selection.link", lang, one=ends[0], other=ends[-1])
        yield SessionDifference(
            "network", what, words[ends in broken[0]], words[ends in broken[1]], (str(Selection("link", ends)),)
        )


def _diff_configuration(here: Session, there: Session) -> Iterator[SessionDifference]:
    for name, statement, other_statement in _zip_by_key(collect_statements(here), collect_statements(there)):
        yield from _diff_values("configuration", name, statement or "–", other_statement or "–")


def collect_statements(session: Session) -> dict[str, str]:
    """Return the statements of ``crm configure show`` by id, or an empty dict if no node has a CIB."""
    cib = session.cib()
    if cib is None:
        return {}
    presenter = ConfigFormatter(cib.configuration, CibSchema(cib.root.get("validate-with") or ""))
    items = sort_for_display(presenter.inventory.items)
    return {item.id: presenter.format_object(item, broken=False) for item in items if item.parent is None}


def _zip_by_key(here: Mapping[str, Any], there: Mapping[str, Any]) -> Iterator[tuple[str, Any, Any]]:
    """Yield each key with its value in both mappings, using None for a missing value."""
    for name in dict.fromkeys((*here, *there)):
        yield name, here.get(name), there.get(name)


def _find_changed_keys(here: Mapping[str, object], there: Mapping[str, object]) -> list[str]:
    return [name for name in sorted({*here, *there}) if here.get(name) != there.get(name)]


def _diff_values(kind: str, what: str, here: str, there: str, picks: Iterable[str] = ()) -> Iterator[SessionDifference]:
    if here != there:
        yield SessionDifference(kind, what, here, there, tuple(picks))

"""What is different between two sessions: nodes, placement, fail counts, the network, the configuration."""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from itertools import chain
from typing import Any

from hasim.i18n import translate
from hasim.session import Session
from hasim.tools.crmsh.formatter.configuration import ConfigFormatter, sort_for_display
from hasim.tools.crmsh.schema import CibSchema
from hasim.views.cluster import ClusterView, NodeView, ResourceView
from hasim.views.collect import build_cluster_view
from hasim.views.formatting import format_fail_count
from hasim.views.selection import Selection


@dataclass(frozen=True, slots=True)
class SessionDifference:
    """One difference: its kind, what it is about, its value in both sessions, and the places to mark in pictures."""

    kind: str
    what: str
    here: str
    there: str
    picks: tuple[str, ...] = ()


def diff_sessions(here: Session, there: Session, lang: str) -> list[SessionDifference]:
    """All differences, in the order: nodes, placement, bans, fail counts, network, configuration."""
    one, other = build_cluster_view(here), build_cluster_view(there)
    found = chain(
        _diff_nodes(one, other, lang),
        _diff_resources(one, other, lang),
        _diff_network(one, other, lang),
        _diff_configuration(here, there),
    )
    return list(found)


def _diff_nodes(one: ClusterView, other: ClusterView, lang: str) -> Iterator[SessionDifference]:
    for name, here, there in _zip_by_key({n.name: n for n in one.nodes}, {n.name: n for n in other.nodes}):
        pick = str(Selection("node", (name,)))
        yield from _diff_values("node", name, _describe_node(here, lang), _describe_node(there, lang), (pick,))


def _describe_node(node: NodeView | None, lang: str) -> str:
    if node is None:
        return translate("compare.absent", lang)
    words = [translate(f"node.{node.state}", lang)] + ([translate("placement.dc", lang)] if node.dc else [])
    if node.quorate is not None:
        words.append(translate("placement.quorate" if node.quorate else "placement.inquorate", lang))
    return " · ".join(words)


def _diff_resources(one: ClusterView, other: ClusterView, lang: str) -> Iterator[SessionDifference]:
    pairs = list(_zip_by_key({r.id: r for r in one.resources}, {r.id: r for r in other.resources}))
    for name, here, there in pairs:
        places = _find_changed_keys(here.roles if here else {}, there.roles if there else {})
        picks = tuple(str(Selection("resource", (name, node))) for node in places) or (
            str(Selection("resource", (name,))),
        )
        yield from _diff_values("placement", name, _describe_roles(here, lang), _describe_roles(there, lang), picks)
    for name, here, there in pairs:
        bans, other_bans = here.banned if here else {}, there.banned if there else {}
        for node in _find_changed_keys(bans, other_bans):
            where = translate("pick.resource", lang, resource=name, node=node)
            yield SessionDifference("ban", where, bans.get(node, "–"), other_bans.get(node, "–"))
    for name, here, there in pairs:
        counts, others = here.fail_counts if here else {}, there.fail_counts if there else {}
        for node in _find_changed_keys(counts, others):
            where = translate("pick.resource", lang, resource=name, node=node)
            pick = str(Selection("resource", (name, node)))
            texts = [format_fail_count(each.get(node, 0)) for each in (counts, others)]
            yield SessionDifference("fail-count", where, texts[0], texts[1], (pick,))


def _describe_roles(resource: ResourceView | None, lang: str) -> str:
    if resource is None:
        return translate("compare.absent", lang)
    words = [node if role == "Started" else f"{node} ({role})" for node, role in sorted(resource.roles.items())]
    dead = [translate("compare.dead", lang, node=node) for node in sorted(resource.dead)]
    return ", ".join(words + dead) or translate("moment.nowhere", lang)


def _diff_network(one: ClusterView, other: ClusterView, lang: str) -> Iterator[SessionDifference]:
    broken = [{tuple(sorted(pair)) for pair in each.cut} | set(each.unreachable) for each in (one, other)]
    words = {True: translate("compare.broken", lang), False: translate("compare.whole", lang)}
    for ends in sorted(broken[0] ^ broken[1]):
        what = translate("pick.link", lang, one=ends[0], other=ends[-1])
        yield SessionDifference(
            "network", what, words[ends in broken[0]], words[ends in broken[1]], (str(Selection("link", ends)),)
        )


def _diff_configuration(here: Session, there: Session) -> Iterator[SessionDifference]:
    for name, one, other in _zip_by_key(collect_statements(here), collect_statements(there)):
        yield from _diff_values("configuration", name, one or "–", other or "–")


def collect_statements(session: Session) -> dict[str, str]:
    """The configuration's statements as ``crm configure show`` has them, by id; empty where no node has one."""
    cib = session.cib()
    if cib is None:
        return {}
    presenter = ConfigFormatter(cib.configuration, CibSchema(cib.root.get("validate-with") or ""))
    found = sort_for_display(presenter.inventory.items)
    return {item.id: presenter.format_object(item, broken=False) for item in found if item.parent is None}


def _zip_by_key(here: Mapping[str, Any], there: Mapping[str, Any]) -> Iterator[tuple[str, Any, Any]]:
    """The values of both mappings for each name, None where one lacks it."""
    for name in dict.fromkeys((*here, *there)):
        yield name, here.get(name), there.get(name)


def _find_changed_keys(here: Mapping[str, object], there: Mapping[str, object]) -> list[str]:
    return [name for name in sorted({*here, *there}) if here.get(name) != there.get(name)]


def _diff_values(kind: str, what: str, here: str, there: str, picks: Iterable[str] = ()) -> Iterator[SessionDifference]:
    if here != there:
        yield SessionDifference(kind, what, here, there, tuple(picks))

"""The panel that explains a resource's placement: its scores per node and the configuration behind them."""

import re
from collections.abc import Iterable
from html import escape

import ipywidgets as widgets

from hasim.core.cib.score import INFINITY, format_score
from hasim.core.scores import ScoreCause
from hasim.core.settings import get_settings
from hasim.explain import ScoreBreakdown, describe_score_cause
from hasim.explain.causes.scores import ResourceScores, compare_scores, list_primitives
from hasim.explain.evidence import StatementIndex
from hasim.explain.explanation import Explanation
from hasim.explain.remedies import Remedy, RemedyChange
from hasim.i18n import translate
from hasim.lab.model.caption_answer import CaptionAnswer, explain_caption
from hasim.lab.model.controller import BoardController
from hasim.lab.model.kill_and_move_targets import list_movable
from hasim.lab.model.state import CAPTION
from hasim.lab.widgets.base import PANEL_STYLE, render_more
from hasim.lab.widgets.remedy_picker import RemedyPicker
from hasim.session import Session
from hasim.simulator.linux.time_formats import get_timezone
from hasim.simulator.stack.status.viewpoint import find_viewpoint
from hasim.simulator.tools.equivalents.verbs import CRM
from hasim.views import resource_hierarchy
from hasim.views.palette import THEME

BREAKDOWN_STYLE = (
    f"flex:1 1 320px;min-width:0;border:1px solid {THEME.divider};border-left:5px solid {{edge}};border-radius:4px;"
    f"padding:4px 10px;background:{THEME.background}"
)
LINE = "font-family:'DejaVu Sans Mono','Noto Sans Mono CJK JP',monospace;font-size:12.5px"
ORIGIN = f"font-size:12px;color:{THEME.muted};overflow-wrap:anywhere"
UNCONSIDERED_SORT_KEY = 2 * INFINITY
"""The sort key for nodes that the scheduler did not consider, which places them after all scored nodes."""
CHOSEN, OTHER = THEME.ok, THEME.muted


class ExplanationPanel:
    """A panel that explains the selected resource, or the resource, node or caption that the user asked about."""

    def __init__(self, controller: BoardController, lang: str) -> None:
        self._controller = controller
        self._lang = lang
        self._answer = widgets.HTML()
        self._remedies = RemedyPicker(controller, lang)
        self.widget = widgets.VBox([self._answer, self._remedies.widget])

    def refresh(self) -> None:
        """Explain the caption, the resource or node that the user asked about, or else the selected resource."""
        controller, session = self._controller, self._controller.session
        name, lead = controller.explained, None
        # Whatever disables What if, such as an open question, also means that answers must not be given away.
        may_reveal = not controller.what_if_obstacle
        if name == CAPTION:
            # A running cell may have changed the history since the caption was drawn.
            steps = range(0) if controller.is_stale else controller.captioned_steps
            lead = explain_caption(session, steps, self._lang, with_rules=may_reveal)
            name = lead.subject
        resource_id, _, _ = name.partition(":")  # A clone instance has a number after the colon.
        if name not in session.world.machines and resource_id not in list_movable(session):
            name = controller.selected
        # `render_answer` needs a subject even if the caption has none.
        if lead and not name:
            name = session.nodes[0]
        answer = render_answer(session, name or None, self._lang, controller.tools, lead=lead, may_reveal=may_reveal)
        self._answer.value = answer
        primitive = _find_primitive(session, name)
        self._remedies.widget.layout.display = None if primitive else "none"
        self._remedies.set_resource(primitive)


def _find_primitive(session: Session, name: str) -> str | None:
    """Return the instance whose scores represent a resource, such as a group's first member, or None for a node."""
    cib = session.cib()
    if cib is None:
        return None
    # The primitive `name` itself, or those inside the group or clone `name`.
    members = [
        primitive.id
        for primitive in resource_hierarchy.list_primitives(cib)
        if name in (element.id for element in primitive.lineage)
    ]
    instances = list_primitives(cib, int(session.world.now), zone=get_timezone(session.world.timezone))
    for instance in instances:
        primitive_id, _, _ = instance.partition(":")  # A clone instance is named like "db:0".
        if instance == name or primitive_id in members:
            return instance
    return None


def render_answer(
    session: Session,
    name: str | None,
    lang: str,
    tools: str = CRM,
    *,
    lead: CaptionAnswer | None = None,
    may_reveal: bool = False,
) -> str:
    """Render a summary, and fold the cause, evidence, remedies and scores below it. Commands follow `tools`.

    A `lead` with a text replaces the summary. `may_reveal` adds what could give away an answer: the first remedy for a
    problem, and a link to the What if control of the deciding setting.
    """
    viewpoint = find_viewpoint(session.world)
    if viewpoint is None:
        return _wrap(_render_without_cluster(session, lead, lang), lang)
    if name is None:
        return _wrap(escape(translate("panel.why.no_resource", lang)), lang)
    cib = viewpoint.cib
    origins = StatementIndex(cib)
    explanation = session.why(name, lang=lang).with_tools(tools)
    if lead and lead.text:
        summary, settings = lead.text, lead.settings
    else:
        summary, settings = explanation.summary, explanation.settings
    link = _render_what_if_link(settings, lang) if may_reveal else ""
    paragraphs = [text for text in (explanation.summary, *explanation.details) if text != summary]
    evidence = [_render_evidence(line, origins, lang) for line in explanation.evidence]
    urgent = [finding for finding in session.diagnose(lang=lang) if finding.symptom or finding.situation == "refused"]
    # Also mention the urgent problems that this explanation does not already cover.
    others = [escape(finding.cause) for finding in urgent if not set(explanation.headline).issubset(finding.headline)]

    details = "".join(f"<p>{escape(text)}</p>" for text in paragraphs)
    details += _render_list("explanation.evidence", evidence, lang)
    details += _render_remedies(explanation.remedies, lang, tools)
    details += _render_list("panel.why.other_problems", others, lang)
    if primitive := _find_primitive(session, name):
        scores = compare_scores(cib, int(session.world.now), primitive, zone=get_timezone(session.world.timezone))
        details += _render_breakdowns(scores, origins, lang, is_open=not explanation.is_problem)
    details += _render_footnote(translate("panel.why.view", lang, node=viewpoint.node))
    forecast = f"<p>{escape(explanation.forecast)}</p>" if explanation.forecast else ""
    first_remedy = _render_first_remedy(explanation, lang, tools) if may_reveal else ""
    answer = f'<p class="hasim-cause">{escape(summary)}</p>{first_remedy}{forecast}{link}'
    return _wrap(answer + render_more(details, lang), lang)


def _render_remedies(remedies: tuple[Remedy, ...], lang: str, tools: str) -> str:
    """Render the fixes and the preventions, each under their heading."""
    fixes = [_render_remedy(remedy, lang, tools) for remedy in remedies if not remedy.is_prevention]
    preventions = [_render_remedy(remedy, lang, tools) for remedy in remedies if remedy.is_prevention]
    html = _render_list("explanation.remedies", fixes, lang)
    return html + _render_list("explanation.preventions", preventions, lang)


def _render_first_remedy(explanation: Explanation, lang: str, tools: str) -> str:
    """Render what to try first, if the explanation is about a problem and has a remedy."""
    if not explanation.is_problem or not explanation.remedies or explanation.remedies[0].is_prevention:
        return ""
    title = escape(translate("panel.why.first_remedy", lang))
    remedy = _render_remedy(explanation.remedies[0], lang, tools)
    return f'<div class="hasim-first-remedy"><b>{title}</b> {remedy}</div>'


def _render_without_cluster(session: Session, lead: CaptionAnswer | None, lang: str) -> str:
    """Render the reasons why no cluster is running, folded below the text of `lead` if it has one."""
    reasons = "".join(f"<p>{escape(finding.cause)}</p>" for finding in session.diagnose(lang=lang))
    if lead and lead.text:
        return f'<p class="hasim-cause">{escape(lead.text)}</p>{render_more(reasons, lang)}'
    return reasons or escape(translate("panel.why.no_cluster", lang))


def _render_footnote(text: str) -> str:
    return f'<div style="{ORIGIN}">{escape(text)}</div>'


def _render_what_if_link(options: Iterable[str], lang: str) -> str:
    """Render a link to the first of the Pacemaker options that the What if panel can change, if any."""
    names = {setting.option: name for name, setting in get_settings().items()}
    for option in options:
        if option in names:
            label = escape(translate("panel.why.what_if", lang, option=option))
            return f'<p><button class="hasim-why-link" data-hasim-link="what_if:{names[option]}">{label}</button></p>'
    return ""


def _render_evidence(line: str, origins: StatementIndex, lang: str) -> str:
    """Render an item of evidence. A configuration statement can be expanded to show its context."""
    return _render_origin(line, origins, lang) if line in origins.statements else escape(line)


def _render_remedy(remedy: Remedy, lang: str, tools: str) -> str:
    """Render a remedy with its description, commands, and side effects."""
    html = escape(remedy.describe(lang)) + _render_commands(remedy.changes, tools)
    html += "".join(map(_render_footnote, remedy.list_remarks(lang)))
    if remedy.afterward:
        html += _render_footnote(translate("remedy.afterward", lang)) + _render_commands(remedy.afterward, tools)
    return html


def _render_commands(changes: Iterable[RemedyChange], tools: str) -> str:
    return "".join(f'<div style="{LINE}">{escape(each.get_command(tools))}</div>' for each in changes if each.crm)


def _render_breakdowns(scores: ResourceScores, origins: StatementIndex, lang: str, *, is_open: bool) -> str:
    """Render the scores on all nodes in a section that is expanded if `is_open`."""
    breakdowns = "".join(render_breakdown(scores, breakdown, origins, lang) for breakdown in rank_breakdowns(scores))
    actions = _render_list("panel.why.actions", [escape(action.describe(lang)) for action in scores.actions], lang)
    start_tag = "<details open>" if is_open else "<details>"
    title = escape(translate("panel.why.breakdown", lang))
    body = f'<div style="display:flex;flex-wrap:wrap;gap:10px">{breakdowns}</div>{actions}'
    return f"{start_tag}<summary>{title}</summary>{body}</details>"


def rank_breakdowns(scores: ResourceScores) -> list[ScoreBreakdown]:
    """Sort the breakdowns by descending score, with the chosen node first."""

    def rank(breakdown: ScoreBreakdown) -> tuple[bool, int]:
        score_key = UNCONSIDERED_SORT_KEY if breakdown.score is None else -breakdown.score
        return breakdown.node != scores.node, score_key

    return sorted(scores.breakdowns, key=rank)


def render_breakdown(scores: ResourceScores, breakdown: ScoreBreakdown, origins: StatementIndex, lang: str) -> str:
    """Render the score terms for one node, each with the statement that produces it."""
    chosen = breakdown.node == scores.node
    head = breakdown.format_lines(lang)[0]
    status = _render_node_status(scores, breakdown, lang)
    # A nested term is part of the score of the resource that its parent names.
    owner_by_depth = {1: breakdown.resource}
    body = ""
    for depth, cause in breakdown.flatten():
        owner = owner_by_depth[depth]
        body += _render_score(depth, cause, owner, origins, lang)
        owner_by_depth[depth + 1] = cause.resource or owner
    style = BREAKDOWN_STYLE.format(edge=CHOSEN if chosen else OTHER)
    return f'<div class="hasim-score-breakdown" style="{style}"><b>{escape(head)}</b>{status}{body}</div>'


def _render_node_status(scores: ResourceScores, breakdown: ScoreBreakdown, lang: str) -> str:
    """Render whether a node was chosen, by how much its score fell short, or that it is unavailable."""
    is_available = breakdown.node not in scores.unavailable_nodes
    html = ""
    if breakdown.node == scores.node:
        html = f' <span style="color:{CHOSEN}">✔ {escape(translate("panel.why.selected", lang))}</span>'
    elif scores.node is not None and is_available:
        margin = scores.compute_margin(breakdown)
        if margin is not None:
            shortfall = translate("panel.why.margin", lang, margin=format_score(margin))
            html = f' <span style="color:{OTHER}">({escape(shortfall)})</span>'
    if not is_available:
        html += f" – {escape(translate('panel.why.down', lang))}"
    return html


def _render_score(depth: int, cause: ScoreCause, owner: str, origins: StatementIndex, lang: str) -> str:
    """Render one score of the resource `owner`, followed by the statement that causes it."""
    text = f"{format_score(cause.score):>9}  {describe_score_cause(cause, lang)}"
    line = f'<div style="{LINE};white-space:pre-wrap">{escape(text)}</div>'
    where = _render_origin(origins.find_by_cause(cause, owner), origins, lang, origins.get_keyword(cause))
    return f'<div style="margin-left:{(depth - 1) * 1.5}em">{line}{where}</div>'


def _render_origin(statement: str, origins: StatementIndex, lang: str, word: str = "") -> str:
    """Render the statement behind a score. Expanding it shows the statement highlighted in its context."""
    if not statement:
        return ""
    summary = escape(translate("panel.why.from", lang, line=statement))
    mark_style = f"background:{THEME.warning_surface};color:{THEME.text}"
    lines: list[str] = []
    for text, is_statement in origins.get_context(statement):
        lines.append(f'<mark style="{mark_style}">{_highlight(text, word)}</mark>' if is_statement else escape(text))
    rows = "\n".join(lines)
    context = f'<pre style="{LINE};white-space:pre-wrap;margin:2px 0 4px 1em">{rows}</pre>'
    return f'<details class="hasim-config-source" style="{ORIGIN}"><summary>{summary}</summary>{context}</details>'


def _highlight(statement: str, word: str) -> str:
    """Escape a statement, and render the id or option `word` in bold. An option includes its value."""
    # "timeout" matches "timeout=20s", but not "failure-timeout=60s".
    match = re.search(rf"(?<![\w-]){re.escape(word)}(=\S+)?(?![\w-])", statement) if word else None
    if match is None:
        return escape(statement)
    before = statement[: match.start()]
    after = statement[match.end() :]
    return f"{escape(before)}<b>{escape(match[0])}</b>{escape(after)}"


def _render_list(title: str, lines: list[str], lang: str) -> str:
    if not lines:
        return ""
    rows = "".join(f"<li>{line}</li>" for line in lines)
    return (
        f'<div style="margin-top:6px"><b>{escape(translate(title, lang))}</b><ul style="margin:2px 0">{rows}</ul></div>'
    )


def _wrap(html: str, lang: str) -> str:
    return f'<div class="hasim-why" lang="{lang}" style="{PANEL_STYLE}">{html}</div>'

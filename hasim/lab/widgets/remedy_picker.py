"""A widget that lists the changes that would make a resource run on a node and applies the selected one."""

from collections.abc import Sequence
from html import escape

import ipywidgets as widgets

from hasim.explain.advice.repairs import RepairAdvisor
from hasim.explain.remedies import Remedy, RemedyChange
from hasim.explain.scheduling.transition_prediction import strip_instance
from hasim.i18n import format_list, translate
from hasim.lab.model.controller import BoardController
from hasim.lab.model.user_actions import UserAction, create_power_action, create_run_action
from hasim.lab.widgets.base import PANEL_STYLE, add_classes, create_button, create_label, set_options
from hasim.replay.log.admin_node import require_admin_node
from hasim.views.palette import THEME

MONO = "font-family:'DejaVu Sans Mono','Noto Sans Mono CJK JP',monospace;font-size:12.5px;overflow-wrap:anywhere"
OFFER = (
    f"border:1px solid {THEME.divider};border-left:5px solid {{edge}};border-radius:4px;margin:4px 0;padding:3px 10px"
)
CHOSEN, OTHER = THEME.accent, THEME.muted


class RemedyPicker:
    """A widget for selecting a node and applying one of its remedies on the current branch or a new branch."""

    def __init__(self, controller: BoardController, lang: str) -> None:
        self._controller = controller
        self._lang = lang
        self._resource: str | None = None
        self._remedies: list[Remedy] = []
        self._note = ""
        self._node = widgets.Dropdown(options=[], layout=widgets.Layout(width="9em", margin="2px"))
        self._remedy_number = widgets.Dropdown(options=[], layout=widgets.Layout(width="6em", margin="2px"))
        self._apply_button = create_button(translate("whatif.apply", lang), self.apply, icon="check")
        self._branch_button = create_button(translate("whatif.try", lang), self.apply_on_branch, icon="code-fork")
        controls = {
            "node": self._node,
            "offer": self._remedy_number,
            "apply": self._apply_button,
            "try": self._branch_button,
        }
        add_classes("hasim-remedies", controls)
        self._node.observe(lambda _: self._search(), "value")
        self._remedy_number.observe(lambda _: self._show(), "value")
        self._page = widgets.HTML()
        node_row = widgets.HBox([create_label(translate("whatif.prompt", lang)), self._node])
        self._action_row = widgets.HBox(
            [
                create_label(translate("whatif.option", lang)),
                self._remedy_number,
                self._apply_button,
                self._branch_button,
            ]
        )
        self.widget = widgets.VBox([node_row, self._page, self._action_row])

    def set_resource(self, resource: str | None) -> None:
        """Set the resource, keeping the selected node."""
        self._resource = strip_instance(resource) if resource else None
        nothing = (translate("whatif.no_node", self._lang), "")
        set_options(self._node, (nothing, *((name, name) for name in self._controller.session.nodes)))
        self._search()

    def _search(self) -> None:
        """List the changes that would make the resource run on the selected node, if there is one."""
        session = self._controller.session
        node = self._node.value
        self._remedies = []
        self._note = ""
        if session.cib() is not None and self._resource and node:
            advisor = RepairAdvisor(session.world, session.records(), self._lang)
            self._remedies = advisor.suggest_placement(self._resource, node)
            if not self._remedies:
                key = "whatif.already_running" if advisor.is_placed(self._resource, node) else "whatif.no_solution"
                self._note = translate(key, self._lang, resource=self._resource, node=node)
        numbers = range(1, len(self._remedies) + 1)
        set_options(self._remedy_number, tuple((str(number), number) for number in numbers))
        self._show()

    def _show(self) -> None:
        """Show the remedies, and enable the buttons unless the selected one must be applied by hand."""
        chosen = self._get_selected()
        self._action_row.layout.display = "none" if chosen is None else None
        for button in (self._apply_button, self._branch_button):
            button.disabled = chosen is not None and chosen.is_manual
        parts = [
            _render_remedy(remedy, number, remedy is chosen, self._lang, self._controller.tools)
            for number, remedy in enumerate(self._remedies, 1)
        ]
        body = "".join(parts) or escape(self._note)
        page = f'<div class="hasim-remedies" role="status" lang="{self._lang}" style="{PANEL_STYLE}">{body}</div>'
        self._page.value = page if body else ""

    def _get_selected(self) -> Remedy | None:
        number: int | None = self._remedy_number.value
        if not number or number > len(self._remedies):
            return None
        return self._remedies[number - 1]

    def apply(self) -> None:
        """Apply the selected remedy as one undoable step."""
        remedy = self._get_selected()
        if remedy is not None:
            _apply_changes(self._controller, remedy.changes)

    def apply_on_branch(self) -> None:
        """Apply the selected remedy on a new branch."""
        remedy = self._get_selected()
        if remedy is not None:
            self._controller.fork_branch(self._choose_branch_name())
            if not self._controller.outcome.error:
                _apply_changes(self._controller, remedy.changes)

    def _choose_branch_name(self) -> str:
        """Return an unused branch name for the resource and the node, adding a number if necessary."""
        name = translate("whatif.branch", self._lang, resource=self._resource, node=self._node.value)
        candidate = name
        number = 2
        while candidate in self._controller.branches.names:
            candidate = f"{name} {number}"
            number += 1
        return candidate


def _apply_changes(controller: BoardController, changes: Sequence[RemedyChange]) -> None:
    """Apply changes as one step, and let the cluster settle between them."""
    settle = UserAction({"settle": True}, translate("board.settle.command", controller.lang))
    actions: list[UserAction] = []
    for change in changes:
        actions += [_create_action(controller, change), settle]
    controller.run_actions(*actions[:-1])  # It settles after the last change, if the Board does so automatically.


def _create_action(controller: BoardController, change: RemedyChange) -> UserAction:
    """Return the action that runs a change on its node, or that powers a node on."""
    if change.key == "power-on":
        return create_power_action(change.fields["node"], True, controller.lang)
    node = change.node or require_admin_node(controller.session.world, controller.lang)
    return create_run_action(node, change.get_command(controller.tools))


def _render_remedy(remedy: Remedy, number: int, chosen: bool, lang: str, tools: str) -> str:
    """Render a numbered remedy with its risk, commands, and side effects."""
    rows = "".join(_render_change(change, lang, tools) for change in remedy.changes)
    if remedy.afterward:
        commands = "".join(f'<div style="{MONO}">{escape(each.get_command(tools))}</div>' for each in remedy.afterward)
        rows += f"<li>{escape(translate('remedy.afterward', lang))}{commands}</li>"
    effects = [item.describe(lang) for item in remedy.effects] or [translate("effect.none", lang)]
    side_effects = escape(translate("whatif.side_effects", lang, effects=format_list(effects, lang)))
    mark = " ◀" if chosen else ""
    style = OFFER.format(edge=CHOSEN if chosen else OTHER)
    title = f"{number}.{mark}{escape(remedy.describe_risk(lang))}"
    body = f'<b>{title}</b><ul style="margin:0">{rows}</ul><div style="color:{THEME.muted}">{side_effects}</div>'
    return f'<div class="hasim-remedy" style="{style}">{body}</div>'


def _render_change(change: RemedyChange, lang: str, tools: str) -> str:
    command = f'<div style="{MONO}">{escape(change.get_command(tools))}</div>'
    is_low_level = change.low == change.get_command(tools)
    low_level = "" if is_low_level else f'<div style="{MONO};color:{THEME.muted}">{escape(change.low)}</div>'
    return f"<li>{escape(change.describe(lang))}{command}{low_level}</li>"

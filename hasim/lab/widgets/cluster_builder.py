"""Controls that add and remove resources and constraints, and show the command of each change."""

from collections.abc import Callable, Iterable, Mapping
from functools import partial
from html import escape
from typing import Final

import ipywidgets as widgets

from hasim.core.cib import Cib
from hasim.core.configuration import choose_id
from hasim.i18n import translate
from hasim.lab.model import relations
from hasim.lab.model.controller import BoardController
from hasim.lab.model.user_actions import StepOutcome
from hasim.lab.widgets.base import create_button, dispose, set_disabled, set_options
from hasim.lab.widgets.html_fragments import render_alert
from hasim.session import Session

SUGGESTED_NAMES: Final = ("db", "app", "cache", "mail", "backup")


def create_row(title: str, *controls: widgets.Widget) -> widgets.HBox:
    """Create a row of controls that follow a title and wrap as needed."""
    heading = widgets.Label(title).add_class("hasim-builder-title")
    return widgets.HBox([heading, widgets.HBox(controls)]).add_class("hasim-builder-row")


class RemovableList:
    """A list of labels, each with a button that calls `remove` with its ID."""

    def __init__(self, remove: Callable[[str], object], lang: str) -> None:
        self._remove = remove
        self._lang = lang
        self._items: dict[tuple[str, str], widgets.HBox] = {}
        self.widget = widgets.HBox().add_class("hasim-builder-list")

    def show(self, labels: Mapping[str, str]) -> None:
        """Show the label of each ID."""
        previous = self._items
        self._items = {item: previous.pop(item, None) or self._create_item(*item) for item in labels.items()}
        self.widget.children = tuple(self._items.values())
        for widget in previous.values():
            dispose(widget)

    def _create_item(self, id: str, label: str) -> widgets.HBox:
        tip = translate("builder.remove", self._lang, name=label)
        button = create_button("", partial(self._remove, id), tip=tip, icon="times")
        return widgets.HBox([widgets.Label(label), button])


class ClusterBuilder:
    """A form for the resources and constraints of a Board's cluster. Its owner calls `refresh` after each step.

    `before_edit` is called before each change. The owner also places `message`, which shows the last change.
    """

    def __init__(self, controller: BoardController, before_edit: Callable[[], None] = lambda: None) -> None:
        self._controller = controller
        self._before_edit = before_edit
        self._lang = lang = controller.lang
        self._suggestion = ""
        self._targets: list[str] = []
        self._existing_relations: set[tuple[str, str, str] | None] = set()
        self._shown_outcome: StepOutcome | None = None
        self.name = widgets.Text()
        self.subject = widgets.Dropdown()
        self.target = widgets.Dropdown()
        options = [(translate(f"builder.relation.{key}", lang), key) for key in relations.RELATIONS]
        self.relation = widgets.Dropdown(options=options)
        fields = {"name": self.name, "subject": self.subject, "relation": self.relation, "target": self.target}
        for key, field in fields.items():
            field.description = translate(f"builder.field.{key}", lang)
            field.add_class("hasim-unlabeled").add_class(f"hasim-builder-{key}")
        add = translate("builder.add", lang)
        self.resource_button = create_button(add, self._add_resource, tip=translate("builder.add.resource", lang))
        self.constraint_button = create_button(add, self._add_constraint)
        self.resource_button.add_class("hasim-builder-add-resource")
        self.constraint_button.add_class("hasim-builder-add-constraint")
        self.resources = RemovableList(lambda id: self.edit(lambda session: session.remove_resource(id)), lang)
        self.constraints = RemovableList(lambda id: self.edit(lambda session: session.remove_constraint(id)), lang)
        self.message = widgets.HTML().add_class("hasim-builder-message")
        sentence = self.subject, self.relation, self.target, self.constraint_button
        rows = [
            create_row(translate("builder.resources", lang), self.name, self.resource_button, self.resources.widget),
            create_row(translate("builder.constraints", lang), *sentence, self.constraints.widget),
        ]
        self.widget = widgets.VBox(rows).add_class("hasim-builder")
        self.name.on_msg(self._on_name_message)
        self.subject.observe(lambda _: self._update_targets(), "value")
        self.relation.observe(lambda _: self._update_targets(), "value")
        self.target.observe(lambda _: self._update_button(), "value")

    def refresh(self) -> None:
        """Show the current configuration. The form is hidden in graded work, and while no cluster is running."""
        session = self._controller.session
        cib = None if self._controller.graded else session.cib()
        self.widget.layout.display = "none" if cib is None else None
        if self._shown_outcome is not self._controller.outcome:  # The message is about an older step.
            self.message.value = ""
        if cib is None:
            return
        self._suggest_name(cib)
        constraints = session.constraints
        self._existing_relations = {relations.read_relation(each, cib) for each in constraints}
        self.constraints.show({each.id: relations.describe_constraint(each, cib, self._lang) for each in constraints})
        self._update_resources(cib)

    def show_outcome(self, notes: Iterable[str] = (), commands: Iterable[str] | None = None) -> None:
        """Show notes, and the commands or the error of the last step, until the next step."""
        self._shown_outcome = outcome = self._controller.outcome
        lines = escape("\n".join(outcome.lines if commands is None else commands))
        html = "".join(f"<p>{escape(note)}</p>" for note in notes if note)
        if lines:
            html += f"<pre>{lines}</pre>"
        self.message.value = render_alert(outcome.error) if outcome.error else f'<div role="status">{html}</div>'

    def _suggest_name(self, cib: Cib) -> None:
        if self.name.value in ("", self._suggestion):
            nodes = self._controller.session.nodes
            unused = (name for name in SUGGESTED_NAMES if cib.by_id(name) is None and name not in nodes)
            self.name.value = self._suggestion = next(unused, choose_id(cib, "service"))

    def _update_resources(self, cib: Cib) -> None:
        """List the resources, except the contents of clones and bundles, and select a newly added one."""
        labels: dict[str, str] = {}
        services: list[str] = []
        for top in cib.resources.all("primitive", "group", "clone", "master", "bundle"):
            if top.tag == "group":
                labels[top.id] = translate("builder.group", self._lang, name=top.id)
                labels |= {member.id: member.id for member in top.all("primitive")}
            else:
                labels[top.id] = top.id
            if top.tag in ("primitive", "group") and top.get("class") != "stonith":
                services.append(top.id)
        self.resources.show(labels)

        # Offer the services first in the constraint form, and preselect the newest one as its subject.
        added = [id for id in services if id not in self._targets]
        self._targets = list(dict.fromkeys([*services, *labels]))
        set_options(self.subject, tuple(self._targets))
        if added:
            self.subject.value = added[-1]
        self._update_targets()
        if added and self.target.options:
            self.target.index = 0

    def _update_targets(self) -> None:
        """Offer the nodes as targets of a location, and the other resources as targets of any other constraint."""
        session, subject = self._controller.session, self.subject.value
        if self.relation.value in relations.LOCATION_SCORES:
            set_options(self.target, tuple(session.nodes))
        else:  # A group already relates its members.
            related = _find_related_ids(session.cib() or Cib.empty(), subject)
            set_options(self.target, tuple(id for id in self._targets if id not in related))
        self._update_button()

    def _update_button(self) -> None:
        """Disable the button that adds a constraint if the choice is incomplete or the constraint exists."""
        choice = self.subject.value, self.relation.value, self.target.value
        reason = ""
        if None in choice:
            reason = translate("builder.needs_resource", self._lang)
        elif choice in self._existing_relations:
            reason = translate("builder.exists", self._lang)
        set_disabled(self.constraint_button, reason, tip=translate("builder.add.constraint", self._lang))

    def _on_name_message(self, _: object, content: Mapping[str, str], __: object) -> None:
        """Add the resource on Enter. Observing the value would miss the suggested name, and react to lost focus."""
        if content.get("event") == "submit":
            self._add_resource()

    def _add_resource(self) -> None:
        name = self.name.value.strip()
        if self.edit(lambda session: session.add_resource(name)):
            self.name.value = ""
            self.refresh()

    def _add_constraint(self) -> None:
        """Add the chosen constraint, and say so if stickiness keeps it from moving the resource."""
        if self.constraint_button.disabled:  # The second click of a double click is already on its way.
            return
        subject = self.subject.value
        relation = self.relation.value
        target = self.target.value
        is_added = self.edit(lambda session: relations.add_relation(session, subject, relation, target))
        if is_added and relation in relations.LOCATION_SCORES and not self._controller.hidden:
            session = self._controller.session
            score = relations.LOCATION_SCORES[relation]
            self.show_outcome([relations.explain_unmet_preference(session, subject, target, score, self._lang)])

    def edit(self, change: Callable[[Session], None]) -> bool:
        """Apply a change, and return whether it succeeded."""
        self._before_edit()
        self._controller.edit_configuration(change)
        self.show_outcome()
        return not self._controller.outcome.error


def _find_related_ids(cib: Cib, resource: str) -> set[str]:
    """Return all IDs within the top-level resource that is or contains `resource`."""
    for top in cib.resources.children:
        ids = {element.id for element in top.walk()}
        if resource in ids:
            return ids
    return set()

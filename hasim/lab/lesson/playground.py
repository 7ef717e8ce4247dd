"""`open_playground`: a cluster to build and break with widgets, or bare servers for following a tutorial."""

import json
from collections.abc import Callable, Mapping, Sequence
from html import escape
from pathlib import Path
from typing import Any, Final

import ipywidgets as widgets
from IPython.core.error import UsageError

from hasim.core.cib import CibError
from hasim.course.lessons.notebooks import language
from hasim.explain.advice.propose_safeguards import QUORUM_DEVICE
from hasim.host_files import read_allowed_mode, read_saved
from hasim.i18n import translate
from hasim.lab.board import Board
from hasim.lab.dock import DOCK
from hasim.lab.lesson.downtime_panel import DowntimePanel
from hasim.lab.lesson.settings_form import SettingsForm
from hasim.lab.model.user_actions import StepOutcome
from hasim.lab.panels.session_opener import SessionOpener
from hasim.lab.widgets.base import ALERT_STYLE, add_classes, create_button
from hasim.lab.widgets.cluster_builder import ClusterBuilder, create_row
from hasim.lab.widgets.static_copy import StaticCopy
from hasim.replay.files.share_link import decode_link, is_link
from hasim.replay.scenarios.config_files import TUTORIAL_RESOURCES
from hasim.replay.scenarios.site_network import QNETD_ADDRESS
from hasim.session import Session
from hasim.simulator.linux.os_profile import PROFILES

SCENARIOS: Final = {"web": "tutorial", "empty": "two-servers", "qdevice": "own", "bare": "bare"}
"""The scenario of each starting point."""
SAFE_CONFIG: Final = """\
property no-quorum-policy=stop stonith-enabled=true
primitive power-switch stonith:fence_apc \\
    params ip=192.168.0.250 username=apc password=apc pcmk_host_map="node1:1;node2:2" \\
    pcmk_reboot_action=off pcmk_delay_base="node1:5s;node2:0s" meta priority=-1 op monitor interval=60s
"""
"""The settings of the running clusters, with a device like the one that ``configure(fencing=True)`` adds.

Its low priority has it placed last, so that the web server starts on node1, as in lesson 1.
"""
QDEVICE_COROSYNC_CONF: Final = "totem {\nversion: 2\ntoken: 1000\n}\n" + QUORUM_DEVICE
"""The token timeout of the other clusters, and a quorum device. The scenario adds the nodes."""
NODE_COUNTS: Final = (2, 3, 4, 5)
_NODE_COMMANDS: Final = {
    "crm": ("[root@{node} ~]# crm cluster join -c {first}", "[root@{first} ~]# crm cluster remove -c {node}"),
    "pcs": (
        "[root@{first} ~]# pcs cluster node add {node} --start",
        "[root@{first} ~]# pcs cluster node remove {node}",
    ),
}
DEFAULT_OS: Final = "el9"
PLACEHOLDERS: Final = {
    "nodes": "node1 node2",
    "addresses": "192.168.0.201/24 192.168.0.202/24",
    "interface": "eth0",
    "system_vg": "",
    "power_switch": "",
}
"""The text fields of the form, by the name of their `Session` argument."""
LISTS: Final = ("nodes", "addresses")
TABS: Final = ("cluster", "build", "settings", "availability")


def format_playground_call(environment: Mapping[str, Any]) -> str:
    """Return the call of `open_playground` that creates an environment.

    Examples
    --------
    >>> print(format_playground_call({"os": "el7", "nodes": ["a", "b"]}))
    open_playground(os="el7", nodes=["a", "b"])
    """
    arguments = (f"{name}={json.dumps(value)}" for name, value in environment.items())
    return f"open_playground({', '.join(arguments)})"


class ServerForm:
    """A form for the names, addresses, and operating system of bare servers."""

    def __init__(self, board: Board, environment: Mapping[str, Any], before_edit: Callable[[], None]) -> None:
        self._board = board
        self._before_edit = before_edit
        self._lang = lang = board.lang
        self._shown_environment: dict[str, Any] | None = None
        # Arguments such as `dialect` have no field, and are passed on unchanged.
        self._extra_arguments = {
            name: value for name, value in environment.items() if name not in ("os", *PLACEHOLDERS)
        }
        style: dict[str, Any] = {
            "style": {"description_width": "17.5em"},
            "layout": {"width": "98%", "max_width": "40em"},
        }
        systems = [(translate(f"playground.os.{name}", lang), name) for name in PROFILES]
        self.fields: dict[str, Any] = {
            "os": widgets.Dropdown(options=systems, description=translate("playground.field.os", lang), **style)
        }
        for name, placeholder in PLACEHOLDERS.items():
            label = translate(f"playground.field.{name}", lang)
            self.fields[name] = widgets.Text(description=label, placeholder=placeholder, **style)
        add_classes("hasim-servers", self.fields)
        button = create_button(
            translate("playground.create", lang), self.create_servers, style="primary", icon="server"
        )
        button.add_class("hasim-servers-create")
        self.message = widgets.HTML()
        self.widget = widgets.VBox([*self.fields.values(), widgets.HBox([button]), self.message])

    def create_servers(self) -> None:
        """Recreate the Board's servers from the form. Invalid values are reported and change nothing."""
        try:
            session = Session("bare", lang=self._lang, **self._read_fields(), **self._extra_arguments)
        except ValueError as error:
            self.message.value = f'<div role="alert" style="{ALERT_STYLE}">{escape(str(error))}</div>'
        else:
            self._before_edit()
            self._shown_environment = None  # Make the next refresh refill the form.
            _start_over(self._board, session)

    def _read_fields(self) -> dict[str, Any]:
        """Return the `Session` arguments for the fields that are filled in. Commas and spaces separate values."""
        environment: dict[str, Any] = {}
        for name, field in self.fields.items():
            words = field.value.replace(",", " ").replace("、", " ").split()
            if words:
                is_list = name in LISTS or len(words) > 1
                environment[name] = words if is_list else words[0]
        return environment

    def refresh(self) -> None:
        """Fill the form from the Board's session, which may have been resumed or opened from a file."""
        header = self._board.session.replay.header
        environment = {name: header[name] for name in (*self.fields, *self._extra_arguments) if header.get(name)}
        if environment == self._shown_environment:  # Keep what the user is typing.
            return
        self._shown_environment = environment
        for name, field in self.fields.items():
            value = environment.get(name, DEFAULT_OS if name == "os" else "")
            field.value = value if isinstance(value, str) else " ".join(map(str, value))
        hint = translate("playground.call", self._lang)
        call = format_playground_call(environment)
        self.message.value = f'<div role="status">{escape(hint)}<br><code>{escape(call)}</code></div>'


class SettingsPanel:
    """The node count and the settings as a panel of the Board, because projector mode covers the notebook."""

    def __init__(self, nodes_row: widgets.Widget, settings: SettingsForm) -> None:
        self.widget = widgets.VBox([nodes_row, settings.widget]).add_class("hasim-builder")

    def refresh(self) -> None:
        """Do nothing, because the playground refreshes its controls."""


class Playground:
    """The controls that build the cluster on `board` and measure its availability."""

    def __init__(self, start: str, environment: Mapping[str, Any], lang: str, shared: Session | None = None) -> None:
        self._lang = lang
        self._environment = {"os": DEFAULT_OS, **environment}
        # The inputs of a shared session would displace the saved work that the Board is about to resume.
        initial = self._create_session(start) if shared is None or DOCK.resuming else shared
        if shared is not None:  # The saved work is derived from it.
            initial._restrict_mode(shared._allowed_mode)
        self.board = Board(initial, lang=lang, title=translate("playground.title", lang))
        self.board.view.is_wide = True
        DOCK.send_state()
        if shared is not None and DOCK.resuming and self.board.session is initial:  # Nothing was saved.
            self.board.open(shared)
        self._is_refreshing = False
        options = [(translate(f"playground.start.{name}", lang), name) for name in SCENARIOS]
        self.start = widgets.Dropdown(options=options, description=translate("playground.start", lang))
        self.node_count = widgets.Dropdown(options=NODE_COUNTS, description=translate("playground.nodes", lang))
        self.start.add_class("hasim-unlabeled").add_class("hasim-playground-start")
        self.node_count.add_class("hasim-unlabeled").add_class("hasim-playground-nodes")
        self.downtime = DowntimePanel(self.board.controller)
        # The form changes the user's own cluster, because changes to the example of an outage are discarded.
        self._close_example = self.downtime.model.close_example
        self.servers = ServerForm(self.board, environment, before_edit=self._close_example)
        self.builder = ClusterBuilder(self.board.controller, before_edit=self._close_example)
        self.settings = SettingsForm(self.board.controller, self.builder.edit)
        restart = create_button(translate("exercise.restart", lang), self._change_start)
        restart.add_class("hasim-playground-restart")
        self._start_row = create_row(self.start.description, self.start, restart)
        self._nodes_row = create_row(self.node_count.description, self.node_count)
        self._cluster_page = widgets.VBox()
        self._no_cluster = widgets.HTML(escape(translate("panel.configure.no_cluster", lang)))
        build_page = widgets.VBox([self.builder.widget, self._no_cluster])
        settings_page = widgets.VBox([self.settings.widget, self._no_cluster])
        pages = self._cluster_page, build_page, settings_page, self.downtime.widget
        self.tabs = widgets.Tab(pages)
        for index, name in enumerate(TABS):
            self.tabs.set_title(index, translate(f"playground.tab.{name}", lang))
        self.widget = widgets.VBox([self.tabs, self.builder.message])
        self.widget.add_class("hasim-builder").add_class("hasim-playground")
        self.board.view.add_projector_panel("settings", SettingsPanel(self._nodes_row, self.settings))
        self._refresh()
        self.start.observe(lambda _: self._change_start(), "value")
        self.node_count.observe(lambda _: self._change_node_count(), "value")
        self.board.controller.observe(lambda _: self._refresh(), "revision")

    def _create_session(self, start: str) -> Session:
        if start == "qdevice":
            config = TUTORIAL_RESOURCES + SAFE_CONFIG
            return Session.from_config(config, corosync_conf=QDEVICE_COROSYNC_CONF, dialect="2.1", lang=self._lang)
        options: dict[str, dict[str, Any]] = {
            "web": {"configure": TUTORIAL_RESOURCES + SAFE_CONFIG},
            "empty": {"configure": SAFE_CONFIG},
            "bare": self._environment,
        }
        return Session(SCENARIOS[start], lang=self._lang, **options[start])

    def _refresh(self) -> None:
        """Update the controls of all tabs from the Board's session."""
        session = self.board.session
        self._is_refreshing = True
        self.start.value = _find_start(session)
        self.node_count.disabled = self.start.value == "qdevice"
        node_count = len(session.nodes)
        with self.node_count.hold_sync():  # New options select the first one, which the browser must not see.
            self.node_count.options = sorted({*NODE_COUNTS, node_count})  # An opened cluster may have any size.
            self.node_count.value = node_count
        self._is_refreshing = False
        is_bare = session.replay.scenario == "bare"
        self._nodes_row.layout.display = "none" if is_bare else None
        self._cluster_page.children = (self._start_row, self.servers.widget if is_bare else self._nodes_row)
        self._no_cluster.layout.display = None if session.cib() is None else "none"
        self.servers.refresh()
        self.settings.refresh()
        self.builder.refresh()
        self.downtime.refresh()

    def _change_start(self) -> None:
        if not self._is_refreshing:
            session = self._create_session(self.start.value or "web")  # An imported cluster has no starting point.
            self._close_example()
            _start_over(self.board, session)

    def _change_node_count(self) -> None:
        """Repeat the session with the selected number of nodes, and show how to resize a real cluster."""
        if self._is_refreshing:
            return
        controller, count = self.board.controller, self.node_count.value
        self._close_example()
        before = controller.session.nodes
        if count == len(before):  # Closing the outage example has already restored this number.
            return
        try:
            comparison = controller.session.what_if(node_count=count)
        except ValueError as error:
            controller.show_outcome(StepOutcome(error=str(error)))
            self.builder.show_outcome()
            return
        note = translate("playground.resized", self._lang, number=count)
        controller.adopt(comparison.alternative, note)
        commands = _list_node_commands(before, controller.session.nodes, controller.tools)
        self.builder.show_outcome([note, *comparison.notes, translate("playground.real", self._lang)], commands)

    def _ipython_display_(self) -> None:
        StaticCopy().display(self.widget)
        self.board._ipython_display_()


def _find_start(session: Session) -> str | None:
    """Return the starting point of a session, or None for an imported cluster without the playground's device."""
    scenario = session.replay.scenario
    if scenario == "own" and QNETD_ADDRESS not in session.replay.header.get("corosync_conf", ""):
        return None
    return next((name for name in SCENARIOS if SCENARIOS[name] == scenario), None)


def _start_over(board: Board, session: Session) -> None:
    """Replace the cluster. The previous one remains available to Undo, and in a copy of its autosave file."""
    if board.controller.autosave:
        board.controller.autosave.archive()
    board.controller.adopt(session, translate("playground.created", board.lang))


def _list_node_commands(before: Sequence[str], after: Sequence[str], tools: str) -> list[str]:
    """Return the commands, with their prompts, that add or remove the nodes of a real cluster."""
    add, remove = _NODE_COMMANDS[tools]
    commands = [add.format(first=before[0], node=node) for node in after if node not in before]
    return commands + [remove.format(first=before[0], node=node) for node in before if node not in after]


def _open_shared(source: str, lang: str) -> Playground:
    """Open a share link or a session file in a playground. If its replay pauses, offer to continue."""

    def show_rest(session: Session, notes: list[str]) -> None:
        if len(session.history) > shown_count:  # Otherwise, the user keeps what the Board has.
            playground.board.controller.open(session, note="\n".join(notes))

    try:
        text = decode_link(source) if is_link(source) else read_saved(source)
        opener = SessionOpener(text, lang, show_rest)
        opener.replay()
    except (OSError, ValueError, CibError) as error:
        # IPython shows this error without a traceback.
        raise UsageError(translate("playground.unreadable", lang, error=error)) from error
    session, shown_count = opener.loader.session, opener.loader.done
    if not is_link(source):
        session._restrict_mode(read_allowed_mode([source]))
    playground = Playground("web", environment={}, lang=lang, shared=session.fork() if opener.is_paused else session)
    if opener.is_paused:
        if len(playground.board.session.history) <= shown_count:  # Saved work may have gone further.
            playground.widget.children = (opener.widget, *playground.widget.children)
    elif notes := opener.list_notes():
        message = escape(" ".join(notes))
        playground.builder.message.value = f'<div role="alert" style="{ALERT_STYLE}">{message}</div>'
    return playground


def open_playground(
    start: str | None = None, *, session: str | Path | None = None, lang: str | None = None, **environment: Any
) -> Playground:
    """Show a cluster on a Board, with tabs for its nodes, resources and constraints, settings, and availability.

    Parameters
    ----------
    start : {"web", "empty", "qdevice", "bare"}, optional
        The web cluster of lesson 1, a cluster without services, the web cluster with a quorum device, or freshly
        installed servers. The clusters have a fence device and respect quorum. The default is "bare" if `environment`
        is given, and otherwise "web".
    session : str or pathlib.Path, optional
        A share link or the path of a session file to open instead of `start`. The file is not modified.
    lang : str, optional
        The interface language. Defaults to the notebook's language.
    **environment
        The bare servers, as for :class:`hasim.session.Session`: `os` (by default, "el9"), `nodes`, `addresses`,
        `interface`, `system_vg`, `power_switch`, or `dialect`.

    Returns
    -------
    Playground
        A displayable panel. Its `board` attribute is the Board.

    Raises
    ------
    ValueError
        If an argument is invalid, or if `environment` is combined with a running cluster.
    IPython.core.error.UsageError
        If `session` cannot be read or replayed.

    Examples
    --------
    >>> open_playground().board.session.running()["httpd"]
    ['node1']
    >>> open_playground(os="ubuntu", nodes=["web1", "web2"]).board.session.nodes
    ('web1', 'web2')
    """
    if session is not None:
        if start or environment:
            raise ValueError("session cannot be combined with start or with the options of bare servers")
        return _open_shared(str(session), lang or language())
    start = start or ("bare" if environment else "web")
    if start not in SCENARIOS:
        raise ValueError(f"start must be one of {', '.join(SCENARIOS)}, not {start!r}")
    if environment and start != "bare":
        raise ValueError(f'{", ".join(environment)} can be given only with start="bare"')
    return Playground(start, environment, lang or language())

"""The changes that an alternative can make, and the values that they can have."""

import json
import re
from collections.abc import Sequence
from itertools import count
from typing import Any, Final, NamedTuple

from hasim.core.errors import SessionError
from hasim.core.settings import SettingSpec, get_settings
from hasim.i18n import translate
from hasim.replay.editing.settings import read_setting
from hasim.replay.log.inputs import (
    RunAction,
    WriteAction,
)
from hasim.replay.log.steps import SETUP_KEY, count_initial
from hasim.replay.replay import Replay
from hasim.replay.scenarios.header_validation import MAX_NODES
from hasim.simulator.stack.status.viewpoint import find_viewpoint

NODE_COUNT: Final = SettingSpec("node_count", "property", "nodelist", "nodes", 1, MAX_NODES, typical=(2, 3, 4, 5))
"""The setting that only an alternative has, because a session cannot gain machines."""
COMMAND: Final = "command"
"""The name of the change whose value is a shell line, which runs as early as it succeeds, and again if it is undone."""


class RefusedChangeError(SessionError):
    """A command that a change needs has failed. The message is one sentence, and `details` has the command's output."""

    def __init__(self, message: str, details: str) -> None:
        super().__init__(message)
        self.details = details
        self.add_note(details)


class SettingChange(NamedTuple):
    """A new value of a setting for one resource, or for all if `resource` is None."""

    name: str
    value: Any
    resource: str | None = None


def get_alternative_settings() -> dict[str, SettingSpec]:
    """Return the settings that an alternative can change, by name."""
    return {**get_settings(), NODE_COUNT.name: NODE_COUNT}


def choose_nodes(nodes: Sequence[str], total: int) -> list[str]:
    """Return the first `total` nodes, adding new names if there are fewer.

    >>> choose_nodes(["web1", "web2"], 3), choose_nodes(["ash", "elm"], 3)
    (['web1', 'web2', 'web3'], ['ash', 'elm', 'node3'])
    """
    last = nodes[-1]
    prefix = last.rstrip("0123456789") if last[-1].isdigit() else "node"
    names = list(nodes[:total])
    numbers = count(len(nodes) + 1)
    while len(names) < total:
        name = f"{prefix}{next(numbers)}"
        if name not in names:
            names.append(name)
    return names


def list_possible_values(session: Replay, name: str) -> list[Any]:
    """Return the typical values of a setting that can apply to a session, without simulating anything."""
    values = get_alternative_settings()[name].typical or (None, *session.nodes)
    if name == NODE_COUNT.name:
        return [total for total in values if not find_node_count_obstacle(session, total)]
    return list(values)


def find_node_count_obstacle(session: Replay, total: int) -> str:
    """Return the translated reason why a session cannot start with this many nodes, or "" if it can."""
    if total == len(session.nodes):
        return ""
    if session.replay.scenario == "bare":
        return translate("what_if.nodes_by_hand", session.lang)
    header = session.replay.header
    # These settings of the header are written for particular machines.
    names_machines = any(header.get(key) for key in ("cib", "remotes", "addresses", "power_switch", "domains"))
    # An added node would lack whatever was installed on each of the others.
    setup_actions = [step.input.action for step in session.replay.setup_steps]
    prepared_nodes = {action.node for action in setup_actions if isinstance(action, RunAction | WriteAction)}
    setup_text = f"{header.get('configure', '')} {json.dumps(header.get(SETUP_KEY))}"
    setup_words = set(re.findall(r"[\w.-]+", setup_text))
    names_removed_node = not setup_words.isdisjoint(session.nodes[total:])
    if names_machines or len(prepared_nodes) > 1 or names_removed_node:
        return translate("what_if.nodes_fixed", session.lang)
    return ""


def list_actual_values(session: Replay, name: str, resource: str | None = None) -> list[Any]:
    """Return the distinct values that a setting has had in a session, oldest first."""
    if name == NODE_COUNT.name:
        return [len(session.nodes)]
    history = session.history
    # worlds[index] is the world before history[index].
    worlds = [session.replay.initial_world, *(step.world for step in history)]
    values: list[Any] = []
    last_configuration = None
    for index in range(count_initial(history), len(worlds)):
        if index < len(history) and history[index].input.is_instant:
            continue  # An earlier alternative is about to change this configuration.
        viewpoint = find_viewpoint(worlds[index])
        if viewpoint and viewpoint.cib.configuration is not last_configuration:
            last_configuration = viewpoint.cib.configuration
            values += read_setting(worlds[index], name, resource).values()
    return list(dict.fromkeys(values))


def build_setting_error(name: str, reason: str, lang: str) -> SessionError:
    """Return the error that says why a setting cannot be changed in this cluster."""
    label = translate(f"setting.name.{name}", lang)
    return SessionError(translate("what_if.not_applicable", lang, setting=label, reason=reason))

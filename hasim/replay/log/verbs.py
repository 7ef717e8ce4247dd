"""The table of what a user can do to a cluster. Python, the Board, lessons, the history, and the plots all read it.

Each verb is a row of ``data/verbs.toml``. To add one, see ``docs/how-to/extend.md``.
"""

from collections.abc import Mapping
from dataclasses import dataclass
from functools import cache
from typing import Final, Literal

from hasim.core.errors import check_name
from hasim.data import load_table, split_toml
from hasim.i18n import has_message, translate

_ROW_PREFIX: Final = "verb."


@dataclass(frozen=True, slots=True)
class VerbSpec:
    """A row of ``data/verbs.toml``.

    Attributes
    ----------
    name : str
        The name of the method, of the key in an input such as ``{"move": "web", "node": "b"}``, and in the history.
    symbol : str
        The character that stands for the verb in a narrow column of the timeline. Without one, the word is written.
    target : {"resource", "node", ""}
        What an action names first. A row without a target only labels the history, and has no input or menu item.
    required, optional : tuple of str
        The names of the other arguments.
    command, forced_command : str
        The keys of the command templates without and with force. A verb without the argument `force` is forced when a
        member of its target has a ``target-role`` of its own.
    line : str
        In place of `command`, a shell line that runs on the target node.
    scope : {"resource", "clone", "group"}
        What the verb acts on if its target is a member: that resource, or its clone or bundle. With "group", the menu
        also takes the enclosing group.
    when, unless : tuple of str
        The menu offers the verb if its target is in all of the first states and none of the second.
        `hasim.lab.model.target_states` lists the states.
    has_settings : bool
        Whether a call has the key "settings", which a what-if run may replace.
    effects : tuple of str
        The kinds of `Effect` by which a typed command gets this verb. Of several verbs, the first in the table wins.
    typed : tuple of str
        The typed commands that always get this verb. None of them may take a password.
    setting : str
        The setting that What if? suggests after the verb.
    is_fault : bool
        Whether it tests the cluster by taking something away. The changes of What if? must be in force by then.
    """

    name: str
    symbol: str = ""
    target: Literal["resource", "node", ""] = ""
    required: tuple[str, ...] = ()
    optional: tuple[str, ...] = ()
    command: str = ""
    forced_command: str = ""
    line: str = ""
    scope: Literal["resource", "clone", "group"] = "resource"
    when: tuple[str, ...] = ()
    unless: tuple[str, ...] = ()
    has_settings: bool = False
    effects: tuple[str, ...] = ()
    typed: tuple[str, ...] = ()
    setting: str = ""
    is_fault: bool = False

    @property
    def arguments(self) -> tuple[str, ...]:
        """The names of all arguments but the target."""
        return *self.required, *self.optional

    @property
    def has_method(self) -> bool:
        """Whether a `Session` and a `Board` have a method of this name."""
        return bool(self.target) and not self.line

    @property
    def is_repeatable(self) -> bool:
        """Whether the commands depend on the cluster, so that a what-if run must build them again."""
        return self.has_method or self.has_settings

    def applies_to(self, states: Mapping[str, bool]) -> bool:
        """Return whether a menu offers the verb for a target. Raises KeyError if the row names an unknown state."""
        return all(states[name] for name in self.when) and not any(states[name] for name in self.unless)


@cache
def get_verb_specs() -> Mapping[str, VerbSpec]:
    """Return all verbs by name, in the order of the menus."""
    names = [key.removeprefix(_ROW_PREFIX) for key in split_toml("verbs") if key.startswith(_ROW_PREFIX)]
    return {name: VerbSpec(name, **load_table("verbs", _ROW_PREFIX + name)) for name in names}


@cache
def get_actions() -> Mapping[str, VerbSpec]:
    """Return the verbs that have a target, and so an input and a menu item, by name."""
    return {name: verb for name, verb in get_verb_specs().items() if verb.target}


def get_action(name: str, lang: str) -> VerbSpec:
    """Return a verb that has a target. Raises UnknownNameError."""
    check_name("verb", name, get_actions(), lang)
    return get_actions()[name]


def format_verb(name: str, lang: str) -> str:
    """Return the label of a verb in the history, in the words of its button. Other command words are not translated."""
    key = f"plot.action.{name}"
    return translate(key, lang) if has_message(key) else name

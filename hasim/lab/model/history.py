"""Describe the inputs in a session's history, and look up its earlier states."""

from hasim.i18n import translate
from hasim.i18n.display import UNIT_SECONDS, format_duration
from hasim.replay.log.inputs import FaultAction, RunAction, SettleAction, WaitAction, WriteAction
from hasim.replay.terminal.shell_input import format_prompt
from hasim.session import Session, Step
from hasim.simulator.stack import World


def describe_wait(seconds: float, lang: str) -> str:
    """Describe a wait. A short one stays in seconds, like the timeouts that it is compared with."""
    if seconds > UNIT_SECONDS["hours"]:
        return translate("panel.history.long_wait", lang, duration=format_duration(seconds, lang))
    return translate("panel.history.wait", lang, seconds=f"{seconds:g}")


def describe_input(step: Step, before: World, lang: str) -> str:
    """Return a command as it was typed, or a description for any other kind of input."""
    match step.input.action:
        case RunAction(at, line, typed):
            # `typed` holds the replies to the command's prompts.
            replies = (reply for reply in typed or () if isinstance(reply, str) and reply.isprintable() and reply)
            text = format_prompt(before, at) + " ⏎ ".join([line, *replies])
        case WriteAction(at, path, _):
            text = f"{format_prompt(before, at)}vi {path}"
        case WaitAction(seconds):
            text = describe_wait(seconds, lang)
        case SettleAction():
            text = translate("panel.history.settle", lang)
        case FaultAction(kind, where):
            # For example, "cut" with {"between": ["node1", "node2"]} becomes "cut node1, node2".
            values = (value for value in where.values() if not isinstance(value, bool))
            names = [", ".join(value) if isinstance(value, list) else str(value) for value in values]
            text = f"{kind} {', '.join(names)}"
    return text


def get_world_after(session: Session, length: int) -> World:
    """Return the world after the first `length` inputs."""
    return session.history[length - 1].world if length > 0 else session.replay.initial_world


def list_worlds(session: Session) -> list[World]:
    """Return the initial world and the world after each input, so that index i is the world before step i."""
    return [session.replay.initial_world, *(step.world for step in session.history)]

"""Print what the What if panel says after every scene of the demos, for the first two settings that it offers.

python -m scripts.compare_demos [DEMO ...] [--lang ja] [--settings NUMBER]

Under each comparison are the events of both runs. Read them side by side: no test can tell whether a sentence is fair.
"""

import argparse
import warnings
from collections.abc import Iterator, Sequence

from hasim import Session
from hasim.lab import Board
from hasim.lab.lesson.demo import demo, list_demos
from hasim.lab.model.what_if import WhatIfModel
from hasim.replay.editing.setting_changes import SettingChange, list_actual_values
from hasim.session import SessionError


def play_scenes(prefixes: Sequence[str], lang: str) -> Iterator[tuple[str, Board]]:
    """Yield a name and the Board after each scene that has changed the session."""
    for name in list_demos():
        if not name.startswith(tuple(prefixes)):
            continue
        board = demo(name, lang=lang)
        world = board.session.world
        for click in range(1, 20):
            board.controller.lecture.next_scene()
            board.hidden = False
            if board.session.world is not world:
                world = board.session.world
                yield f"{name}, click {click}", board
        board.close()


def list_offers(board: Board, count: int) -> list[SettingChange]:
    """Return a change for the setting that the panel opens with, and for the next ones of its list.

    Each has the first value on its slider that differs from the one now in force.
    """
    model = WhatIfModel(board.controller)
    offers = []
    for name in list(dict.fromkeys([model.setting, *model.list_settings()]))[:count]:
        model.select_setting(name)
        current = list_actual_values(board.session, name)[-1:]
        changes = (choice.change for choice in model.list_choices())
        offers += [change for change in changes if change and change.value not in current][:1]
    return offers


def describe_run(session: Session) -> str:
    """Return the steps, fencings, fail counts and outages of a session in order of time."""
    timeline = session.replay.timeline()
    events = []
    for step in timeline.steps:
        label = " ".join([step.verb, *step.targets]).upper()
        events.append((step.time, f"{label} (not possible)" if step.is_skipped else label))
    events += [(fencing.time, f"fenced {fencing.node}") for fencing in timeline.fencings]
    events += [(row.time, f"{row.resource}@{row.node}={row.fail_count}") for row in timeline.fail_counts]
    events += [(row.start, f"{row.node} {row.state}") for row in timeline.node_states if row.start > timeline.start]
    for outage in timeline.select_outages(timeline.services):
        events.append((outage.start, f"{outage.resource} {outage.reason} until {outage.end}"))
    return "; ".join(f"{time:.0f} {text}" for time, text in sorted(events, key=lambda event: event[0]))


def main() -> None:
    """Print the comparisons."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("demos", nargs="*", default=[""])
    parser.add_argument("--lang", default="en")
    parser.add_argument("--settings", type=int, default=2)
    options = parser.parse_args()
    warnings.simplefilter("ignore")
    for name, board in play_scenes(options.demos, options.lang):
        for change in list_offers(board, options.settings):
            print(f"\n== {name}, {change.name}={change.value}")
            try:
                comparison = board.session.what_if(**{change.name: change.value})
            except SessionError as error:
                print(f"REFUSED: {error}")
                continue
            print(comparison)
            print("  original:", describe_run(comparison.original))
            print("  alternative:", describe_run(comparison.alternative), flush=True)


if __name__ == "__main__":
    main()

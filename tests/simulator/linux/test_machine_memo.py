"""Tests that a remembered answer about a machine is the one that asking again would give."""

import random
from dataclasses import replace

from hasim.simulator.linux.machine import Machine, PowerState
from hasim.simulator.linux.machine_memo import MachineMemo

PATHS = ("/a/x", "/a/y", "/b/x", "/link/x", "/a/link")


def look(machine: Machine, question: str) -> object:
    """Answer by a lookup that may follow links, by a listing, or by a setting."""
    if question == "listing":
        return machine.files.list_tree("/")
    if question == "power":
        return machine.on
    entry = machine.find_file(question)
    return entry and [str(entry.content)]


def change(machine: Machine, generator: random.Random) -> Machine:
    path, files = generator.choice(PATHS), machine.files
    edits = [
        lambda: machine.with_file(path, str(generator.random())),
        lambda: machine.with_file(f"/logs/{generator.randrange(70)}", ""),  # Enough to outgrow a layer.
        lambda: machine.without_file(generator.choice([path, "/link"])),
        lambda: replace(machine, files=files.link("/link", generator.choice(["/a", "/b"]))),
        lambda: replace(machine, files=files.link("/a/link", path)),
        lambda: replace(machine, files=files.rename("/a", "/b")),
        lambda: replace(machine, files=files.remove_tree("/b")),
        lambda: replace(machine, power=generator.choice(list(PowerState))),
    ]
    try:
        return generator.choices(edits, weights=[6, 6, 3, 2, 2, 1, 1, 1])[0]()
    except OSError:
        return machine


def test_answers_follow_changes_of_the_machine_and_of_the_questions() -> None:
    generator, memo, machine = random.Random(1), MachineMemo(look), Machine("node1")
    questions: dict[str, str] = {}
    for _ in range(1500):
        machine = change(machine, generator)
        if generator.random() < 0.1:
            chosen = generator.sample([*PATHS, "listing", "power"], generator.randint(4, 7))
            questions = dict(zip("abcdefg", chosen, strict=False))
        expected = {name: answer for name, question in questions.items() if (answer := look(machine, question))}
        assert memo.answer(machine, questions) == expected


def test_only_the_question_whose_file_changed_is_asked_again() -> None:
    asked: list[str] = []
    memo = MachineMemo(lambda machine, path: asked.append(path) or machine.find_file(path))
    machine, questions = Machine("node1").with_file("/a/x", ""), {"x": "/a/x", "y": "/a/y"}
    memo.answer(machine, questions)
    asked.clear()
    assert memo.answer(machine.with_file("/a/y", ""), questions).keys() == {"x", "y"}
    assert asked == ["/a/y"]

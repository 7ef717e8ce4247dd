"""`hasim grade` and `hasim class`: the sessions of a class."""

from __future__ import annotations

import sys
import time
from functools import lru_cache
from getopt import GetoptError, gnu_getopt
from io import TextIOWrapper

from hasim.cli.console import CANNOT_WRITE, NO_INPUT, OK, USAGE, ProgressBar, fail
from hasim.host_files import read_text, write_text

WATCH = 15
"""Seconds between two updates of the table of a class with `--watch`."""


def grade(arguments: list[str]) -> int:
    """Grade the sessions of a class and write the gradebook as CSV."""
    from hasim.course import load_exercises
    from hasim.course.exam import PRACTICE_EXAM, build_exam
    from hasim.course.grading.gradebook import BOM, format_gradebook, summarize_learning_gain
    from hasim.course.grading.runner import CPU_SECONDS, GradingOptions, grade_class
    from hasim.course.grading.submissions import find_submissions
    from hasim.i18n import LANGUAGES

    usage = "usage: hasim grade FOLDER... [--exam NUMBER] [-o FILE] [--lang en|ja] [--seconds NUMBER]"
    try:
        given, folders = gnu_getopt(arguments, "o:", ["exam=", "lang=", "seconds="])
        options = dict(given)
        exam = int(options["--exam"]) if "--exam" in options else None
        rules = GradingOptions(
            exam or PRACTICE_EXAM, options.get("--lang", "en"), int(options.get("--seconds", CPU_SECONDS))
        )
    except (GetoptError, ValueError):
        return fail(usage, USAGE)
    if not folders or rules.lang not in LANGUAGES or rules.seconds < 1:
        return fail(usage, USAGE)
    try:
        class_ = find_submissions(folders, rules.lang)
    except OSError as error:
        return fail(f"{error.filename}: {error.strerror or error}", NO_INPUT)
    if not class_:
        return fail(f"{folders[0]}: no session files (*.jsonl) there, and no folders of learners", NO_INPUT)
    wanted = [task.name for task in build_exam(rules.exam)] if exam is not None else []
    learners = grade_class(class_, rules, wanted, ProgressBar("grades"))
    there = {each.exercise for one in learners for each in one.grades}
    text = format_gradebook(learners, wanted or [name for name in load_exercises() if name in there], rules.lang)
    if summary := summarize_learning_gain(learners, rules.lang):
        print(summary, file=sys.stderr)
    target = options.get("-o", "")
    try:
        if target:
            write_text(target, text)
            return OK
    except OSError as error:
        fail(f"{target}: {error.strerror or error}; the table follows", CANNOT_WRITE)
    if isinstance(sys.stdout, TextIOWrapper):
        sys.stdout.reconfigure(encoding="utf-8")
    print(text.removeprefix(BOM) if sys.stdout.isatty() else text, end="")
    return CANNOT_WRITE if target else OK


def class_(arguments: list[str]) -> int:
    """Print how far each learner of a class is, once or, with --watch, repeatedly until Ctrl-C."""
    from hasim.course.grading.autograde import grade_session
    from hasim.course.grading.progress import SavedSessionFile, format_progress_table, summarize_progress
    from hasim.course.grading.submissions import find_submissions
    from hasim.i18n import LANGUAGES

    options = [each for each in arguments if each != "--watch"]
    lang = options[2] if len(options) == 3 and options[1] == "--lang" else "en"
    if len(options) not in (1, 3) or lang not in LANGUAGES or (len(options) == 3 and options[1] != "--lang"):
        return fail("usage: hasim class FOLDER [--watch] [--lang en|ja]", USAGE)
    judged = lru_cache(maxsize=1000)(
        lambda text: grade_session("", text)
    )  # replays a file only if its text has changed
    try:
        while True:
            rows = []
            for each in find_submissions([options[0]], lang):
                now = time.time()
                saved = [
                    SavedSessionFile(path.name, now - path.stat().st_mtime, read_text(str(path), cut=True))
                    for path in each.files
                ]
                rows.append(summarize_progress(each.learner, saved, lambda file: judged(file.text)))
            clear = "\x1b[H\x1b[2J" if "--watch" in arguments and sys.stdout.isatty() else ""
            print(clear + format_progress_table(rows, lang), end="", flush=True)
            if "--watch" not in arguments:
                return OK
            time.sleep(WATCH)
    except OSError as error:
        return fail(f"{error.filename}: {error.strerror or error}", NO_INPUT)
    except KeyboardInterrupt:
        return OK

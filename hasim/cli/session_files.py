"""`hasim play`, `render_report` and `film`: what can be done with a saved session."""

from __future__ import annotations

import json
import sys
from typing import TYPE_CHECKING

from hasim.cli.console import CANNOT_WRITE, DATA, NO_INPUT, OK, USAGE, ProgressBar, escape_control_characters, fail
from hasim.host_files import read_text, write_text
from hasim.session.autosave_journal import drop_partial_line
from hasim.session.share_link import decode_link, is_link

if TYPE_CHECKING:
    from hasim.session import Session


def play(arguments: list[str]) -> int:
    from hasim.session import ReplayError, Session, SessionError

    as_json = "--json" in arguments
    files = [argument for argument in arguments if argument != "--json"]
    if len(files) != 1:
        return fail("usage: hasim play [--json] FILE|LINK", USAGE)
    try:
        session = Session.loads(_session_text(files[0]))
    except ReplayError as error:
        if not as_json:
            _show_all(error.partial_session)
        return fail(f"{files[0]}: {error}", DATA)
    except OSError as error:
        return fail(f"{files[0]}: {error.strerror or error}", NO_INPUT)
    except (SessionError, ValueError) as error:
        return fail(f"{files[0]}: {error}", DATA)
    _warn(files[0], session)
    if as_json:
        print(json.dumps([step.to_json() for step in session.history], ensure_ascii=False))
        return OK
    _show_all(session)
    return OK


def _show_all(session: Session) -> None:
    """Print what was typed with its output, what happened meanwhile, and where everything runs in the end."""
    from hasim.linux.time_formats import to_local_time

    for step in session.history:
        given = step.input.to_json()
        if "run" in given:
            print(escape_control_characters(f"[root@{given['at']} ~]# {given['run']}"))
            print(escape_control_characters(step.result.stdout + step.result.stderr), end="")
        else:
            shown = {name: value for name, value in given.items() if name != "text"}
            print(f"-- {json.dumps(shown, ensure_ascii=False)}")
        for record in step.records:
            when = to_local_time(step.world.start + record.time / 1000, step.world.timezone)
            print(escape_control_characters(f"   {when:%H:%M:%S} {record.text}"))
    for name, nodes in session.running().items():
        print(escape_control_characters(f"{name}: {', '.join(nodes) or 'runs nowhere'}"))


def _warn(given: str, session: Session) -> None:
    """Warn on standard error if the session ends differently than it did when it was saved."""
    if found := session.replay_mismatch:
        how = f"goes differently than when it was saved (by hasim {found.version})"
        print(f"hasim: {given}: from input {found.input_count} on it {how}", file=sys.stderr)


def report(arguments: list[str]) -> int:
    """Write the HTML report of a session, next to its file or where -o says, with the progress on standard error."""
    from hasim.i18n import LANGUAGES

    options = dict(zip(arguments[1::2], arguments[2::2], strict=False))
    lang = options.get("--lang", "")
    if len(arguments) % 2 != 1 or options.keys() - {"-o", "--lang"} or lang not in ("", *LANGUAGES):
        return fail("usage: hasim report FILE|LINK [-o FILE] [--lang en|ja]", USAGE)
    given = arguments[0]
    session = _loaded(given)
    if isinstance(session, int):
        return session
    _warn(given, session)
    from hasim.export.report import render_report

    target = options.get("-o") or ("session.html" if is_link(given) else f"{given.removesuffix('.jsonl')}.html")
    page = render_report(session, lang or session.lang, progress=ProgressBar("writes"))
    try:
        write_text(target, page, like=given)
    except OSError as error:
        return fail(f"{target}: {error.strerror or error}", CANNOT_WRITE)
    print(target)
    return OK


def film(arguments: list[str]) -> int:
    """Write what happened in a session, or between two of its inputs, as an animated SVG."""
    from hasim.i18n import LANGUAGES

    options = dict(zip(arguments[1::2], arguments[2::2], strict=False))
    lang, numbers = options.get("--lang", ""), [options.get(each, "1") for each in ("--from", "--to")]
    known = not options.keys() - {"-o", "--lang", "--from", "--to"} and all(map(str.isdecimal, numbers))
    if len(arguments) % 2 != 1 or not known or lang not in ("", *LANGUAGES):
        return fail("usage: hasim film FILE|LINK [-o FILE] [--from N] [--to N] [--lang en|ja]", USAGE)
    given = arguments[0]
    session = _loaded(given)
    if isinstance(session, int):
        return session
    from hasim.export.animated_svg import render_animated_svg
    from hasim.views.animation import build_animations

    steps = session.history
    first, last = max(int(numbers[0]), 1), int(options.get("--to", len(steps)))
    before = steps[first - 2].world if 1 < first <= len(steps) else session.initial_world
    found = build_animations(before, steps[first - 1 : last], lang or session.lang)
    if not found:
        return fail(f"{given}: nothing happened between its inputs {first} and {last}, of {len(steps)}", DATA)
    frames = [frame for each in found for frame in each.frames]
    target = options.get("-o") or ("session.svg" if is_link(given) else f"{given.removesuffix('.jsonl')}.svg")
    try:
        write_text(
            target,
            render_animated_svg(frames, lang or session.lang, " ".join(each.summary for each in found)),
            like=given,
        )
    except OSError as error:
        return fail(f"{target}: {error.strerror or error}", CANNOT_WRITE)
    print(target)
    return OK


def _loaded(given: str) -> Session | int:
    """Replay the session of a file or a link, with the progress on standard error; the exit status if that fails."""
    from hasim.session import Session, SessionError

    try:
        return Session.loads(_session_text(given), ProgressBar("plays"))
    except OSError as error:
        return fail(f"{given}: {error.strerror or error}", NO_INPUT)
    except (SessionError, ValueError) as error:
        return fail(f"{given}: {error}", DATA)


def _session_text(given: str) -> str:
    """Return the text of a session file or link; an incomplete last line (of an interrupted autosave) is dropped."""
    if is_link(given):
        return decode_link(given)
    text = read_text(given, cut=True)
    kept = drop_partial_line(text)
    if kept != text:
        print(f"hasim: {given}: its last line is cut off and was left out", file=sys.stderr)
    return kept

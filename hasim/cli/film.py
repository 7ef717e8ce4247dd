"""``hasim film``: export a saved session as an animated SVG image."""

from __future__ import annotations

from argparse import Namespace

from hasim.cli.arguments import CommandParser, make_number_type
from hasim.cli.console import (
    CommandError,
    ExitStatus,
)
from hasim.cli.input_files import (
    add_session_argument,
    derive_output_path,
    load_session,
)
from hasim.cli.output_files import check_output, write_output
from hasim.export.animated_svg import render_animated_svg
from hasim.views.animation import build_animations

EXAMPLES = (
    "hasim film session.jsonl",
    "hasim film session.jsonl --from 3 --to 5 -o failover.svg",
)


def add_arguments(parser: CommandParser) -> None:
    """Define the arguments of the command."""
    number = make_number_type(int, allow_zero=True)
    add_session_argument(parser)
    parser.add_argument(
        "--from", dest="first", metavar="N", type=number, default=1, help="first step to include (default: 1)"
    )
    parser.add_argument(
        "--to", dest="last", metavar="N", type=number, help="last step to include (default: the last one)"
    )
    parser.add_argument(
        "-o", "--output", metavar="FILE", help="output file (default: the session file name with the extension .svg)"
    )
    parser.add_language_option(None, "the session's language")


def run(args: Namespace) -> ExitStatus:
    """Write the image and print its path."""
    path = args.output or derive_output_path(args.session, ".svg")
    check_output(path, [args.session])
    session = load_session(args.session)
    steps, lang = session.history, args.lang or session.lang
    first, last = max(args.first, 1), len(steps) if args.last is None else args.last
    before = steps[first - 2].world if 1 < first <= len(steps) else session.initial_world
    animations = build_animations(before, steps[first - 1 : last], lang)
    if not animations:
        problem = f"nothing to animate between steps {first} and {last} (the session has {len(steps)})"
        raise CommandError(f"{args.session}: {problem}", ExitStatus.INVALID_DATA)
    frames = [frame for animation in animations for frame in animation.frames]
    image = render_animated_svg(frames, lang, " ".join(animation.summary for animation in animations))
    write_output(path, image, [args.session])
    return ExitStatus.OK

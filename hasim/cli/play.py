"""``hasim play``: replay a saved session."""

import json
from argparse import Namespace

from hasim.cli.arguments import CommandParser
from hasim.cli.console import (
    ExitStatus,
    escape_control_characters,
    print_error,
    report_read_errors,
    use_utf8_output,
)
from hasim.cli.input_files import (
    add_session_argument,
    read_session_text,
    warn_about_mismatch,
)
from hasim.i18n.notices import translate_notices
from hasim.session import ReplayError, Session, SessionError
from hasim.simulator.linux.time_formats import to_local_time
from hasim.simulator.stack.status.cluster_status import read_unsimulated_settings
from hasim.simulator.stack.support.settings import format_setting_warnings
from hasim.views.progress import show_replay_progress

EXAMPLES = (
    "hasim play session.jsonl",
    "hasim play --json session.jsonl > steps.json",
)


def add_arguments(parser: CommandParser) -> None:
    """Define the arguments of the command."""
    add_session_argument(parser)
    parser.add_argument("--json", action="store_true", help="print one JSON object per step, with the cluster state")


def run(args: Namespace) -> ExitStatus:
    """Print the transcript of the session, or its steps as JSON."""
    with report_read_errors(args.session, SessionError, ValueError):
        try:
            with show_replay_progress("en") as progress:
                session = Session.loads(read_session_text(args.session), progress)
        except ReplayError as error:
            if not args.json:
                _print_transcript(error.partial_session)
            raise
    warn_about_mismatch(args.session, session)
    for warning in format_setting_warnings(read_unsimulated_settings(session.replay.initial_world)):
        print_error(f"warning: {warning}")
    if args.json:
        use_utf8_output()
        print(json.dumps([step.to_json() for step in session.history], ensure_ascii=False))
    else:
        _print_transcript(session)
    return ExitStatus.OK


def _print_transcript(session: Session) -> None:
    """Print each input with its output and events, then the final placement."""
    for step in session.history:
        fields = step.input.to_json()
        if "run" in fields:
            print(escape_control_characters(f"[root@{fields['at']} ~]# {fields['run']}"))
            output = translate_notices(step.result.stdout + step.result.stderr, session.lang)
            print(escape_control_characters(output), end="")
        else:
            summary = {name: value for name, value in fields.items() if name != "text"}
            print(f"-- {json.dumps(summary, ensure_ascii=False)}")
        for record in step.records:
            when = to_local_time(step.world.start + record.time / 1000, step.world.timezone)
            print(escape_control_characters(f"   {when:%H:%M:%S} {record.text}"))
    for name, nodes in session.running().items():
        print(escape_control_characters(f"{name}: {', '.join(nodes) or 'not running'}"))

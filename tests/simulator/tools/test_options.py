"""Tests that command lines are parsed as getopt and GLib parse them."""

import pytest

from hasim.simulator.linux.programs.options import OptionError
from hasim.simulator.tools.common.options import Option, OptionArity, UsageError, parse_args

OPTIONS = (
    Option("all", "A", "all"),
    Option("once", "1", "one-shot"),
    Option("bans", "L", "bans", OptionArity.MAYBE),
    Option("name", "n", "name", OptionArity.VALUE),
)


@pytest.mark.parametrize(
    ("words", "given", "rest"),
    [
        (["-A1"], [("all", None), ("once", None)], []),
        (["-1nx"], [("once", None), ("name", "x")], []),
        (["-n", "-x"], [("name", "-x")], []),
        (["--name=a=b"], [("name", "a=b")], []),
        (["--name", "v", "w"], [("name", "v")], ["w"]),
        (["-L", "-A"], [("bans", None), ("all", None)], []),
        (["-L", "p"], [("bans", "p")], []),
        (["-1L=p"], [("once", None), ("bans", "=p")], []),
        (["--", "-A"], [], ["-A"]),
        (["-"], [], ["-"]),
    ],
)
def test_options_are_parsed_in_order(words: list[str], given: list[tuple[str, str | None]], rest: list[str]) -> None:
    parsed = parse_args(OPTIONS, words)
    assert (parsed.given, parsed.words) == (given, rest)


@pytest.mark.parametrize("words", [["-Z"], ["--nosuch"], ["-n"], ["--name"], ["--al"]])
def test_invalid_option_raises(words: list[str]) -> None:
    with pytest.raises(UsageError):
        parse_args(OPTIONS, words)


def test_getopt_accepts_unique_prefixes() -> None:
    assert parse_args(OPTIONS, ["--al"], abbreviate=True).given == [("all", None)]


@pytest.mark.parametrize(
    ("words", "glib", "getopt"),
    [
        (["-Z"], "Unknown option -Z", "invalid option -- 'Z'"),
        (["--nosuch=1"], "Unknown option --nosuch=1", "unrecognized option '--nosuch=1'"),
        (["-n"], "Missing argument for -n", "option requires an argument -- 'n'"),
        (["--name"], "Missing argument for --name", "option '--name' requires an argument"),
    ],
)
def test_error_message_depends_on_parser_style(words: list[str], glib: str, getopt: str) -> None:
    with pytest.raises(OptionError) as error:
        parse_args(OPTIONS, words)
    assert (glib, getopt) == (str(error.value), error.value.getopt)


def test_getopt_rejects_value_for_flag() -> None:
    """getopt names the whole option in its error, whereas GLib ignores the value."""
    assert parse_args(OPTIONS, ["--all=x"]).given == [("all", None)]
    with pytest.raises(OptionError) as error:
        parse_args(OPTIONS, ["--al=x"], abbreviate=True)
    assert "option '--all' doesn't allow an argument" == error.value.getopt

"""Tests for line continuation, shell quoting, and token positions."""

import shlex

import pytest
from hypothesis import given
from hypothesis import strategies as st

from hasim.simulator.tools.crm.language.parser.tokenizer import QuoteError, split_logical_lines, tokenize


def test_backslash_continues_line():
    assert split_logical_lines("group g \\\n  a \\\n  b\n\n  show  \n") == ["group g a b", "show"]


@pytest.mark.slow
@given(st.text(alphabet="ab '\"\\=\t", max_size=12))
def test_quoting_matches_posix_shell(line):
    """Python's shlex follows the same rules."""
    try:
        expected = shlex.split(line)
    except ValueError as error:
        with pytest.raises(QuoteError, match=str(error)):
            tokenize(line)
        return
    assert [word.text for word in tokenize(line)] == expected


def test_tokens_have_positions():
    line = 'params configfile="/etc/x y" name=z'
    assert [line[word.start : word.end] for word in tokenize(line)] == [
        "params",
        'configfile="/etc/x y"',
        "name=z",
    ]

"""Compare the POSIX regular expression engine with Python's `re` and with the real grep."""

import re
import subprocess

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from hasim.util.posix_regex import AWK, BASIC, EGREP, PatternError, RegexSyntax, compile_pattern
from tests.support import require_program

PIECES = st.recursive(
    st.sampled_from(["a", "b", "ab", ".", "[ab]", "[^a]", "\\.", "^", "$", "a{2}", "b{1,2}", "(a)?", "(b)"]),
    lambda inner: st.one_of(
        st.lists(inner, min_size=1, max_size=3).map("".join),
        st.tuples(inner, inner).map("|".join),
        inner.map(lambda piece: f"({piece})"),
        inner.map(lambda piece: f"(x{piece})*"),
        inner.map(lambda piece: f"(x{piece}){{1,3}}"),
    ),
    max_leaves=6,
)


def find_longest_match(pattern: str, text: str) -> tuple[int, int] | None:
    """Return the span of the leftmost-longest match, by trying each end position with `re`."""
    pattern = pattern.replace("$", r"\Z")
    first = re.search(pattern, text)
    if first is None:
        return None
    for end in range(len(text), first.start() - 1, -1):
        if re.compile(f"(?:{pattern})(?={re.escape(text[end:])}\\Z)").match(text, first.start()):
            return first.start(), end
    raise AssertionError("a match without an end")


@pytest.mark.slow
@settings(max_examples=300)
@given(PIECES, st.text("abx.", max_size=8))
def test_search_returns_leftmost_longest_match(pattern: str, text: str) -> None:
    found = compile_pattern(pattern).search(text)
    assert (found and (found.start, found.end)) == find_longest_match(pattern, text)
    assert compile_pattern(pattern).is_found_in(text) == (found is not None)


def test_match_returns_capture_groups() -> None:
    found = compile_pattern("^(a|(b))-([0-9]+)$").search("a-12")
    assert found is not None
    assert found.groups() == ("a-12", "a", "", "12")


@pytest.mark.parametrize(
    ("pattern", "text", "matches"),
    [
        ("[[:digit:]]+", "a1", True),
        ("[]a]", "]", True),
        ("[^]]", "]", False),
        ("a-", "a-", True),
        ("[a-]", "-", True),
        ("^web", "my-web", False),
        ("", "x", True),
        (")", ")", True),
        ("\\d", "7", False),
    ],
)
def test_patterns_follow_posix_syntax(pattern: str, text: str, matches: bool) -> None:
    assert compile_pattern(pattern).is_found_in(text) == matches


BAD = ["(", "[a", "[[:x:]]", "*a", "a{2", "a{3,2}", "\\", "[b-a]", "((a{255}){255}){255}", "(a)\\1"]


@pytest.mark.parametrize("pattern", BAD)
def test_invalid_pattern_raises(pattern: str) -> None:
    with pytest.raises(PatternError):
        compile_pattern(pattern)


TEXTS = ["aa*a)b+a{d", "node1 node2", "x=1", "", "a^b a$b", "tab\there", "AbC abab", "a{2} +a"]
TYPED = {
    "-E": (EGREP, ["*a", "a|*b", "a{", "a{,2}", "a{x", "a**", "a+?", "a||b", ")", "(a|ab)(b|a)", "\\t", "\\bb", "\\w+",
                   "(ab)\\1", "(.)\\1", "[[:upper:]]+", "node[12]\\>", "\\<a", "[^ ]+$", "a{2}"]),
    "-G": (BASIC, ["*a", "\\(*a\\)", "\\+a", "a^b", "a$b", "\\(^a\\)", "a\\|b", "{", "a\\{2\\}", "a{2}", "(ab)",
                   "\\(ab\\)*", "\\(.\\)\\1", "a+", "[0-9]\\+", "^.*b", "a.*b$"]),
}  # fmt: skip


@pytest.mark.differential
@pytest.mark.parametrize(("option", "pattern"), [(name, one) for name, (_, found) in TYPED.items() for one in found])
def test_find_all_matches_real_grep(option: str, pattern: str) -> None:
    program = [require_program("grep"), option, "-on", "--", pattern]
    done = subprocess.run(program, input="\n".join(TEXTS) + "\n", capture_output=True, text=True, check=False)
    expression = compile_pattern(pattern, TYPED[option][0], count=lambda work: None)
    found = [f"{n}:{each.group()}" for n, text in enumerate(TEXTS, 1) for each in expression.find_all(text)]
    assert [line for line in found if not line.endswith(":")] == done.stdout.splitlines()


def test_replace_skips_empty_match_after_previous_match() -> None:
    assert compile_pattern("a*").replace("baaac", lambda match: "x") == ("xbxcx", 3)


def test_awk_syntax_allows_escapes_in_brackets() -> None:
    assert compile_pattern("[\\t\\]]", AWK).is_found_in("]")
    assert not compile_pattern("[\\t]", AWK).is_found_in("t")


@pytest.mark.parametrize("grammar", [RegexSyntax(), EGREP, AWK])
def test_pathological_patterns_take_linear_time(grammar: RegexSyntax) -> None:
    work: list[int] = []
    assert compile_pattern("(a+)+$x", grammar, count=work.append).search("a" * 20_000) is None
    assert compile_pattern("(a|a)*b", grammar, count=work.append).search("a" * 20_000) is None
    assert 0 < sum(work) < 100 * 20_000  # The work is linear in the length of the text.


def test_backtracking_steps_are_reported_to_count_callback() -> None:
    work: list[int] = []
    compile_pattern("(a*)*\\1b", count=work.append).search("a" * 12)
    assert sum(work) > 500

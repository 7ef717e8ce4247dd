"""Fuzz tests for the shell and the simulated programs."""

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from hasim.simulator.linux.programs import registry
from tests.support.machines import in_folder, run_shell

pytestmark = pytest.mark.slow

WORDS = st.sampled_from(
    [
        *(
            "echo",
            "cat",
            "ls",
            "grep",
            "sed",
            "awk",
            "cd",
            "test",
            "[",
            "[[",
            "]]",
            "]",
            "kill",
            "ps",
            "ip",
            "find",
            "sort",
        ),
        *(
            "if",
            "then",
            "fi",
            "for",
            "in",
            "do",
            "done",
            "while",
            "case",
            "esac",
            "{",
            "}",
            "!",
            "function",
            "systemctl",
        ),
        *(
            "$x",
            "${x",
            "${x:-y}",
            "$(",
            ")",
            "`",
            "$((",
            "))",
            "'",
            '"',
            "\\",
            "<<EOF",
            "EOF",
            "\n",
            "<",
            ">",
            ">>",
            "2>&1",
        ),
        *(
            "|",
            "||",
            "&&",
            ";",
            ";;",
            "&",
            "(",
            "*",
            "?",
            "[a-z]",
            "~",
            "=",
            "x=1",
            "-n",
            "-e",
            "--",
            "-z",
            "1",
            "/etc",
            "a",
        ),
        *("s/a/b/", "/x/d", "{print $1}", "NR==1", "#", "{a,b}", "{1..3}", "-f", "a.conf", "status", "start", "httpd"),
    ]
)


@settings(max_examples=400, deadline=None)
@given(st.lists(WORDS, max_size=10), st.sampled_from(["", " "]))
def test_random_line_does_not_crash_shell(words: list[str], gap: str) -> None:
    result = run_shell(in_folder({"a.conf": "one\ntwo\n"}), gap.join(words))
    assert 0 <= result.exit <= 255


@settings(max_examples=300, deadline=None)
@given(
    st.sampled_from([n for n in registry.list_programs() if not n.startswith(("crm", "cib", "attrd", "corosync"))]),
    st.lists(
        st.sampled_from(
            [
                "-n",
                "-e",
                "-f",
                "-r",
                "-x",
                "--help",
                "-5",
                "a.conf",
                "/etc",
                "none",
                "1",
                "s/a/b/",
                "-",
                "--",
                "x=1",
                "start",
                "show",
            ]
        ),
        max_size=4,
    ),
)
def test_random_arguments_do_not_crash_programs(name: str, arguments: list[str]) -> None:
    result = run_shell(in_folder({"a.conf": "one\ntwo\n"}), " ".join([name, *arguments]))
    assert 0 <= result.exit <= 255

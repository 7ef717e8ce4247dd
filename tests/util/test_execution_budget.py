"""Tests that runaway commands are interrupted as if by Ctrl-C, and that the session remains usable."""

import pytest

from hasim.core.errors import SessionError
from hasim.replay.files.share_link import encode_link
from hasim.replay.terminal.shell_input import is_complete_command
from hasim.session import Session
from tests.support.machines import in_folder, run_shell

pytestmark = pytest.mark.slow

ENDLESS = [
    "while true; do :; done",
    "until false; do sleep 1; done",
    "for ((;;)); do true; done",
    "x=$(while true; do :; done); echo never",
    "while true; do ls; done",
    "while true; do true | cat; done",
    "while true; do echo more >> file; done",
    "i=0; while true; do touch f$i; i=$((i + 1)); done",
    "echo a > f; while true; do cat f f > g; cp g f; done",
    "x=a; while true; do x=$x$x; done",
    "x=a; while true; do x=${x//a/aa}; done",
    "echo {1..1000000000}",
    "echo " + "{a,b}" * 30,
    "for i in {1..99999999999999999999}; do echo $i; done",
    "seq 1000000000000",
    "printf '%1000000000d' 1",
    "printf '%.*f' 1000000000 1",
    "ping -c 100000000 node2",
    "sleep 300000000000",
    "awk 'BEGIN { while (1) x = x \"a\" }'",
    "awk 'BEGIN { for (;;); }'",
    "awk 'BEGIN { printf \"%1000000000d\", 1 }'",
    "echo | awk '{ $1000000000 = 1 }'",
]
DEEPLY_NESTED = [
    "f() { f; }; f",
    "f() { f | f; }; f",
    "echo 'bash s' > s; bash s",
    "echo '. ./s' > s; . ./s",
    "eval 'f() { eval f; }; f'",
    "( " * 2000 + ":" + " )" * 2000,
    "echo " + "$(" * 2000 + ":" + ")" * 2000,
    "echo " + '"$(' * 2000 + ":" + ')"' * 2000,
    "echo " + "$((" * 201 + "1" + "))" * 201,
    "echo " + "${x:-" * 201 + "a" + "}" * 201,
    "awk 'BEGIN { print " + "(" * 201 + "1" + ")" * 201 + " }'",
    "awk 'BEGIN { print " + "1+" * 21_000 + "1 }'",
]
SLOW_PATTERNS = [
    "echo {0} | grep -E '(a+)+$x'",
    "echo {0} | sed -E 's/(a|a)*b/x/'",
    "echo {0} | awk '/(a*)*b/'",
    "[[ {0} =~ (a+)+b ]]",
    "[[ {0} == *a*a*a*a*a*a*a*a*b ]]",
    "case {0} in *a*a*a*a*a*a*a*a*b) ;; esac",
    "x={0}; echo ${{x##*a*a*a*a*a*a*b}} ${{x//*a*a*a*a*a*b/}}",
]


@pytest.mark.exhaustive(sample=3)
@pytest.mark.parametrize("line", ENDLESS)
def test_runaway_command_is_interrupted(line: str) -> None:
    sim = in_folder({})
    result = run_shell(sim, line)
    assert (result.exit, result.stderr[-3:]) == (130, "^C\n")
    assert run_shell(sim, "echo $?; echo on").stdout == "130\non\n"


@pytest.mark.parametrize("line", DEEPLY_NESTED, ids=lambda line: line[:30])
def test_excessive_nesting_is_rejected(line: str) -> None:
    assert is_complete_command(line)
    result = run_shell(in_folder({}), line)
    assert (result.exit, result.stderr) == (3, "not simulated by hasim: commands nested this deeply\n")


@pytest.mark.parametrize("line", SLOW_PATTERNS)
def test_pathological_pattern_stays_within_budget(line: str) -> None:
    assert run_shell(in_folder({}), line.format("a" * 1000)).exit != 130


def test_interruption_point_is_deterministic() -> None:
    """Caches filled by earlier inputs must not affect the budget."""
    line = "i=0; while true; do i=$((i + 1)); echo a$i | grep -c 'a[0-9]*$' > /dev/null; done"
    sim = in_folder({})
    ends = [run_shell(sim, each).stdout for each in (line, "echo $i", line, "echo $i")]
    assert ends[1] == ends[3] != "\n"


def test_write_fails_when_disk_is_full() -> None:
    sim = in_folder({"f": "x" * 9_000_000})
    assert run_shell(sim, "cp f 1; cp f 2; cp f 3; cp f 4").exit == 0
    result = run_shell(sim, "cat f > 5")
    assert result.exit == 1
    assert "No space left on device" in result.stderr
    assert run_shell(sim, "rm 1 2; cat f > 5").exit == 0


def test_session_is_usable_after_infinite_kill_loop() -> None:
    session = Session("tutorial")
    session.run("node1", "while true; do kill -9 $(pidof pacemaker-controld); sleep 5; done")
    assert session.run("node1", "echo on").stdout == "on\n"
    assert session.wait(10).result.exit == 0


def test_untrusted_session_over_budget_is_rejected(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("hasim.replay.log.size.MAX_RUNAWAY_STEPS", 2_500_000)
    lines = ['{"hasim": 1, "scenario": "bare"}', *['{"at": "node1", "run": "while :; do :; done"}'] * 9]
    with pytest.raises(SessionError, match=r"line 4: the session is too large to simulate beyond this line"):
        Session.from_link(encode_link("\n".join(lines) + "\n"))

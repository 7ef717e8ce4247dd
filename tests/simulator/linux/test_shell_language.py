"""Compare the shell language with the real bash."""

import subprocess
from pathlib import Path

import pytest

from hasim.simulator.linux.shell.parser import parse
from hasim.simulator.linux.shell.word_parser import ShellSyntaxError
from tests.support import require_program
from tests.support.machines import create_simulation, output, run_shell

FILES = {
    "hosts": "127.0.0.1 localhost\n192.168.0.201 node1\n192.168.0.202 node2\n",
    "a.conf": "one\ntwo\nthree\n",
    "b.conf": "alpha beta\ngamma\n",
    "numbers": "3\n10\n1\n2\n",
}

LINES = [
    "echo hello   world",
    "echo 'a  b' \"c  d\" e\\ f",
    'echo "a\\"b\\$c\\\\d\\n" \'x\\ny\'',
    "echo $'a\\tb\\n'",
    'a=1; b="x y"; echo $a $b "$b" \'$b\' ${a}2 "${b}"',
    "x=5 sh -c 'echo $x'; echo \"[$x]\"",
    "export Y=7; sh -c 'echo $Y'",
    'echo $(cat a.conf) "$(cat a.conf)"',
    'echo `echo one two` "`echo \\`echo nested\\``"',
    'echo "$(echo "inner $(echo deep)")"',
    "cat < a.conf",
    "cat a.conf | head -n 2 | tail -n 1",
    "echo x > new; echo y >> new; cat new",
    "cat <<EOF\nline $((1 + 2)) $HOME_NOT_SET end\n\\$literal\nEOF",
    "cat <<'EOF'\nno $expansion `here`\nEOF",
    "cat <<-EOF\n\ttabbed\n\tEOF",
    "cat <<EOF | sed s/a/b/\nabc\nEOF",
    "cat <<A; cat <<B\nfirst\nA\nsecond\nB",
    "cat <<< 'here string'",
    "false || echo or; true && echo and; false && echo no; echo $?",
    "false; echo $?; true; echo $?",
    "! false; echo $?; ! true; echo $?",
    "ls nothing 2> errors; wc -l < errors",
    "{ echo out; echo err >&2; } > both 2>&1; cat both",
    "(cd /; pwd); pwd | wc -l",
    "{ echo a; echo b; } | tr a-z A-Z",
    "echo *.conf; echo [ab].conf; echo ?.conf; echo nomatch*; echo '*.conf'",
    "for i in 1 2 3; do echo n$i; done",
    'for f in *.conf; do echo "$f: $(wc -l < $f)"; done',
    "for i in 1 2 3 4; do [ $i = 2 ] && continue; [ $i = 4 ] && break; echo $i; done",
    "i=0; while [ $i -lt 3 ]; do i=$((i + 1)); echo $i; done",
    "i=3; until [ $i -eq 0 ]; do echo $i; i=$((i-1)); done",
    "if [ -f a.conf ]; then echo yes; else echo no; fi",
    "if false; then echo a; elif true; then echo b; else echo c; fi",
    "case node1 in n*1) echo match;; *) echo other;; esac",
    "case x in a|b) echo ab;; x|y) echo xy;; esac",
    "f() { echo \"args: $# $1 $@\"; return 3; }; f a 'b c'; echo $?",
    "f() { local v=in; echo $v; }; v=out; f; echo $v",
    'while read a b; do echo "$b=$a"; done < hosts',
    "echo 'one two three' | { read first rest; echo \"$rest|$first\"; }",
    "x=abcabc; echo ${x#a} ${x##*b} ${x%c} ${x%%b*} ${x/b/-} ${x//b/-} ${#x} ${x:1:2} ${x: -2}",
    "echo ${unset:-default} ${unset-d} ${unset:+alt}; y=1; echo ${y:+alt} ${y:-no}",
    "echo ${z:=assigned} $z",
    "x=hello; echo ${x^} ${x^^} ${x:0:1}",
    "echo $((2 + 3 * 4)) $((10 / 3)) $((-7 % 3)) $((1 << 4)) $((3 > 2 && 1)) $((2 ** 5)) $(( (1+2)*3 ))",
    "echo {a,b,c}.txt {1..4} pre{x,y}post {01..03} '{a,b}'",
    "set -- a b c; echo $# $2; shift; echo $1 $#; for i; do echo $i; done",
    "echo a; echo b # a comment",
    "echo 'quote '\"'\"' inside'",
    "echo one \\\ntwo",
    "x='a b'; for w in $x; do echo $w; done; for w in \"$x\"; do echo $w; done",
    "x='*.conf'; echo $x \"$x\"",
    "echo a\"b\"'c'$(echo d)",
    "test -d / && echo dir; test -e none || echo none; [ 1 -lt 2 -a 3 -gt 2 ]; echo $?",
    '[ "$undefined" = \'\' ] && echo empty; [ -z "$undefined" ]; echo $?; [ -n x ]; echo $?',
    "printf '%s-%d-%03d\\n' a 5 7; printf '%5s|%-5s|\\n' ab cd; printf '%s\\n' x y z",
    "printf '%x %o %%\\n' 255 8; printf 'no newline'",
    "echo -n a; echo -e 'b\\tc'; echo -E 'd\\te'",
    "seq 3; seq 2 4; seq 1 2 5; seq 3 -1 1",
    "true | false; echo $?; false | true; echo $?",
    "set -o pipefail; false | true; echo $?",
    "echo start; exit 4; echo never",
    "eval 'echo evaluated $((1+1))'",
    "a=1; (a=2; echo $a); echo $a; a=3 | true; echo $a",
    "x=$(false); echo $?; x=$(true); echo $?",
    "a=x; a+=y; echo $a",
    'echo ${x:-$(echo sub)} "${y:-a b}"',
    "cat missing 2>/dev/null || echo failed",
    "cat missing a.conf 2>&1 >/dev/null | wc -l",
    "echo to-stderr >&2",
    "type cd > /dev/null && echo known",
    "command -v nothing_here; echo $?",
    "basename /etc/httpd/conf/httpd.conf .conf; dirname /etc/httpd/conf",
    "echo a b c | xargs -n 1 echo item; echo x | xargs -I{} echo '<{}>'",
    "diff a.conf b.conf; echo $?",
    'echo "$(cat <<EOF\nin substitution\nEOF\n)"',
    "kill -0 99999999 2>/dev/null; echo $?",
    "cd /etc && cd - > /dev/null; echo done",
    'unset a; echo "[$a]"; a=; echo "[${a-unset}]" "[${a:-empty}]"',
    "echo ~ | grep -c /",
    "echo 'a:b:c' | (IFS=: read x y z; echo $y)",
    "i=5; ((i++)); echo $i; ((i>3)) && echo big; ((i=0)); echo $? $i; let x=3+4; echo $x",
    "[[ a == a ]] && echo eq; [[ abc == a* ]] && echo pat; [[ -f a.conf && -d . ]] && echo both",
    "[[ 3 -gt 2 ]] && echo gt; [[ 3 -lt 2 ]]; echo $?",
    "[[ abc =~ ^a.c$ ]] && echo re; [[ ! -e none || ( 1 -eq 2 ) ]] && echo or; x='a b'; [[ $x == 'a b' ]]; echo $?",
    "for ((i = 0; i < 3; i++)); do echo $i; done",
    'echo {1..10..3} {z..x} x{,y}z {a,{b,c}d}e "{a,b}" ${undefined}{1,2}',
    'set -- one \'two three\'; for a in $*; do echo "[$a]"; done; for a in "$@"; do echo "<$a>"; done; echo "$*"',
    "echo $((0x1f)) $((010)) $((2 ** 3 ** 2)) $((1, 2)) $((a = 5, a += 2)) $a $((a > 6 ? a : 0))",
    "function g { echo g $1; }; g 1; type -t g cd ls_not_there",
    "printf '\\x41\\101\\n'; echo -e 'a\\\\cb\\0101'; echo -e 'cut\\chere'; seq -s, 3",
    "v=/etc/httpd/conf/httpd.conf; echo ${v##*/} ${v%/*} ${v/httpd/X} ${v//httpd/X} ${v/#\\/etc/E}",
    "IFS=,; x=a,b,c; for i in $x; do echo $i; done",
    "f() { return 2; }; f || echo failed; if f; then echo y; else echo n; fi; f; echo $?",
    "ls nothing &> err; ls nothing >> err 2>&1; wc -l < err; : > err; wc -c < err",
    "echo 'return 3; echo no' > s; . ./s; echo $?; f() { . ./s; echo in $?; }; f",
    "echo 'return 3' > s; if source ./s; then :; else echo else; fi",
    "f() { (return 4); echo $?; echo x | while read a; do return 5; done; echo $?; }; f",
    'f() { (local v=1; echo $v); }; f; echo "[$v]"',
    "echo 'echo $1 $#' > s; set -- a b; . ./s; . ./s c; echo $1",
    "echo 'echo here' > s; . s; PATH=/etc:$PATH . hosts 2> /dev/null; . /etc; echo $?",
    "time true 2>&1; { time sleep 0; } 2>&1 | cut -c1-8; time -p ! true; echo $?; ! time false; echo $?; time; echo $?",
    "type time cd; type -t if sed test",
    "command -v time cd; command -v nothing cd; echo $?; command -v nothing; echo $?",
    "f() { :; }; command -v f; command -V cd; type -t f nothing; echo $?",
    "for x in a b; do for y in 1 2; do [ $y = 2 ] && continue 2; echo $x$y; done; done",
]


def run_real_bash(line: str, folder: Path) -> tuple[str, int]:
    """Run a line in the real bash with the test files, and return its stdout and exit status."""
    for name, text in FILES.items():
        (folder / name).write_text(text, encoding="utf-8")
    done = subprocess.run([require_program("bash"), "-c", line], cwd=folder, capture_output=True, text=True, timeout=20)
    return done.stdout, done.returncode


@pytest.mark.differential
@pytest.mark.parametrize("line", LINES)
def test_stdout_and_exit_status_match_bash(line: str, tmp_path: Path) -> None:
    expected = run_real_bash(line, tmp_path)
    assert expected == output(line, FILES)


@pytest.mark.parametrize(
    ("line", "message"),
    [
        ("echo |", "syntax error: unexpected end of file"),
        ("echo a | | b", "syntax error near unexpected token `|'"),
        ("; echo", "syntax error near unexpected token `;'"),
        ("echo (a)", "syntax error near unexpected token `a'"),
        ("if true; then", "syntax error: unexpected end of file"),
        ("echo 'open", "unexpected EOF while looking for matching `''"),
        ('echo "open', "unexpected EOF while looking for matching `\"'"),
        ("echo $(open", "unexpected EOF while looking for matching `)'"),
        ("done", "syntax error near unexpected token `done'"),
        ("echo >", "syntax error near unexpected token `newline'"),
        ("{ echo a; )", "syntax error near unexpected token `)'"),
    ],
)
def test_syntax_error_message_matches_bash(line: str, message: str) -> None:
    with pytest.raises(ShellSyntaxError) as error:
        parse(line)
    assert message == str(error.value)


def test_unknown_command_exits_with_127() -> None:
    result = run_shell(create_simulation(), "nosuchthing --help")
    assert ("-bash: nosuchthing: command not found", 127) == (result.stderr.splitlines()[0], result.exit)


def test_shell_state_persists_between_lines() -> None:
    """Each node has a separate login shell."""
    sim = create_simulation()
    run_shell(sim, "cd /etc; greeting=hello; export greeting; f() { echo f-$1; }; alias la='ls -a'")
    result = run_shell(sim, "pwd; echo $greeting; sh -c 'echo $greeting'; f 1; alias la")
    assert "/etc\nhello\nhello\nf-1\nalias la='ls -a'\n" == result.stdout
    assert "/root\n\n" == run_shell(sim, "pwd; echo $greeting", "node2").stdout


def test_exit_status_persists_to_next_line() -> None:
    sim = create_simulation()
    run_shell(sim, "false")
    assert "1\n" == run_shell(sim, "echo $?").stdout


def test_background_command_is_reported_as_unsupported() -> None:
    result = run_shell(create_simulation(), "sleep 10 &")
    assert 3 == result.exit
    assert "background" in result.stderr


@pytest.mark.slow
def test_infinite_loop_is_interrupted() -> None:
    assert 130 == run_shell(create_simulation(), "while true; do :; done").exit


def test_command_on_powered_off_node_fails_like_ssh() -> None:
    from hasim.simulator.linux.power import power_off

    sim = create_simulation()
    power_off(sim, "node1")
    result = run_shell(sim, "ls")
    assert ("ssh: connect to host node1 port 22: No route to host\n", 255) == (result.stderr, result.exit)


def test_script_with_shebang_requires_execute_permission() -> None:
    """The script runs in a separate shell, so it does not change the caller's working directory."""
    sim = create_simulation()
    run_shell(sim, "cat > s.sh <<'EOF'\n#!/bin/bash\necho $0 got $1 of $#; cd /\nexit 5\nEOF")
    assert 126 == run_shell(sim, "./s.sh a b").exit
    run_shell(sim, "chmod +x s.sh")
    result = run_shell(sim, "./s.sh a b; echo $? $PWD")
    assert "./s.sh got a of 2\n5 /root\n" == result.stdout

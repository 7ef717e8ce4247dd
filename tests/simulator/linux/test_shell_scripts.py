"""Compare shell scripts with the real bash, and check that unsupported features are reported."""

import subprocess
from pathlib import Path

import pytest

from tests.support import require_program
from tests.support.machines import in_folder, run_shell

SCRIPTS = [
    # Exit statuses
    "if (exit 3); then :; else echo $?; fi",
    "(exit 4); case x in x) echo $?;; esac; false; case x in x) ;; esac; echo $?; false; if false; then :; fi; echo $?",
    "f() { (exit 7); return; }; f; echo $?; x=$(exit 5); echo $?; g() { local y=$(exit 5); echo $?; }; g",
    "false || return 1\necho after $?",
    # set -e and set -u
    "set -e; f() { false; echo in; }; f && echo a; f || echo b; ! f; ! true; echo c; f; echo not reached",
    "set -e; if true; then false && true; fi; { false && true; }; echo alive; (false); echo not reached",
    "set -e; f() { false && true; }; f; echo not reached",
    "set -e; x=$(false; echo y); echo $x",
    "set -euo pipefail; echo $#; false | true; echo not reached",
    "set -u\necho $nosuch\necho not reached",
    ": ${nosuch:?is required}\necho not reached",
    ". ./nosuch\necho after $?",
    "echo $((1 / 0))\necho after",
    # Variables
    "a=1 b=$a; echo $b",
    'v="a  b"; f() { local x=$v y; echo "[$x][${y-unset}]"; declare z=1; }; y=1; f; export e=$v; echo "$e $y [$z]"',
    "f() { printenv V; }; V=1 f; printenv V; echo $?; set -a; W=2; printenv W; export -n W; printenv W",
    "readonly r=1\nr=2\necho $r $?",
    "f() { local -r c=$1; echo $c; }; f 1; f 2; c=3; echo $c",
    'name=target; target=value; echo ${!name}; eval "echo \\$$name"',
    'v="a b"; printf "[%s]" ${v:+-o "$v"} ${no:+-o "$no"} ${no:-"c d"} ${no:-e f} "${no:-\'g\'}" "${no:-\\h}"',
    'set -- "a b" c; printf "[%s]" ${1+"$@"}; IFS=,; echo "$*"',
    'echo "`echo \\"a  b\\"`"; echo text > f; echo "$(< f)"',
    'printf "a\\nb" | while read -r line; do echo $line; done',
    "echo out > /dev/stdout; { echo err > /dev/stderr; } 2>&1",
    # Traps
    "trap 'echo bye $?' EXIT; trap 'echo term' TERM; (echo sub); exit 4",
    "trap 'exit 9' 0; true",
    "trap 'echo bye' EXIT; trap - EXIT; (trap 'echo inner' EXIT; false); echo $?",
    "set -e; trap 'echo cleanup' EXIT; false",
    "trap 'echo bye' EXIT; exec echo replaced",
    # getopts
    'set -- -ab -c 1 -d2 -- -e; while getopts abc:d: o; do echo "$o ${OPTARG-}"; done; shift $((OPTIND - 1)); echo $*',
    'while getopts :a: o -x -a; do echo "$o $OPTARG"; done; OPTIND=1; getopts a o -x; echo "$? $o"',
    "getopts q o; echo $? $o $OPTIND",
    # Programs
    "expr 1 + 2 \\* 3; expr -7 / 2; expr -7 % 2; expr 10 \\> 9; expr a = b; echo $?; expr '' \\| x; expr 1 \\& 0",
    "expr a + 1; echo $?; expr 1 / 0; echo $?; expr 1 +; echo $?; expr 1 2; echo $?",
    "echo 'if then' > f; bash -n f; echo $?; echo 'echo x' > f; bash -n f; echo $?",
    "nohup sleep 30 > /dev/null 2>&1 &\nkill -0 $!; echo $?; kill $!; sleep .1; kill -0 $! 2> /dev/null; echo $?",
    "sleep 0.1 & sleep 0.5; kill -0 $! 2> /dev/null; echo $?",
]
CASES = [f"#!/bin/{shell}\n{script}\n" for script in SCRIPTS for shell in ("bash", "sh")]


def simulate(script: str) -> tuple[str, int]:
    result = run_shell(in_folder({"script": script}), "chmod +x script; ./script")
    return result.stdout, result.exit


@pytest.mark.differential
@pytest.mark.parametrize("script", CASES)
def test_script_matches_bash(script: str, tmp_path: Path) -> None:
    """As on the simulated distributions, sh is bash in POSIX mode."""
    (tmp_path / "script").write_text(script, encoding="utf-8")
    options = ["--posix"] if script.startswith("#!/bin/sh") else []
    command = [require_program("bash"), *options, "./script"]
    done = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, timeout=20, stdin=subprocess.DEVNULL)
    assert simulate(script) == (done.stdout, done.returncode)


@pytest.mark.parametrize(
    ("script", "named"),
    [
        ("#!/usr/bin/python3\nprint(1)", "python3"),
        ("#!/usr/bin/env perl\nprint 1", "perl"),
        ("echo $RANDOM", "$RANDOM"),
        ("declare SECONDS=0; sleep 1; echo $SECONDS", "SECONDS"),
        ("a[1]=x", "arrays"),
        ("a=(x y); echo ${a[@]:1}", "array"),
        ("f() { local a=(1 2); }", "arrays"),
        ("cat < <(echo)", "process substitution"),
        ("case a in a) echo ;& b) echo ;; esac", ";&"),
        ("echo ${@:2}", "$@"),
        ("trap 'echo' ERR", "trap"),
        ("read -t 1 x", "read -t"),
        ("shopt -s nullglob", "nullglob"),
        ("set -C", "option C"),
        ("echo > /dev/tcp/node2/80", "/dev/tcp"),
        ("while :; do sleep 1; done &", "background"),
        ("httpd &", "background"),
        ("sleep 1 & wait", "wait"),
        ("expr a : b", "expr"),
    ],
)
def test_unsupported_feature_is_reported(script: str, named: str) -> None:
    result = run_shell(in_folder({"script": f"{script}\necho after\n"}), "chmod +x script; ./script")
    assert (result.stdout, result.exit) == ("", 3)
    assert result.stderr.startswith("not simulated by hasim")
    assert named in result.stderr


def test_carriage_return_in_shebang_causes_bad_interpreter_error() -> None:
    result = run_shell(in_folder({"script": "#!/bin/sh\r\necho hello\r\n"}), "chmod +x script; ./script")
    assert result.exit == 126
    assert "/bin/sh^M: bad interpreter" in result.stderr


def test_return_outside_a_function_ends_sh_but_not_bash() -> None:
    assert simulate("#!/bin/sh\nreturn 1\necho after\n") == ("", 2)
    assert simulate("#!/bin/bash\nreturn 1\necho after\n") == ("after\n", 0)

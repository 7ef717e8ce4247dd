"""Tests for the file utilities and shell syntax used in tutorials. The real programs confirm the expected output."""

import subprocess
from pathlib import Path

import pytest

from hasim import Session
from tests.support import require_program
from tests.support.machines import create_simulation, output, run_shell

SETUP = "umask 022; mkdir -p d/e; echo one > d/a.txt; echo two > d/e/b.log; "
CASES = {
    'a=(x "y z"); a+=(w); printf "[%s]" "${a[@]}" ${a[*]} "${a[*]}" ${#a[@]} $a ${a[1+1]} "${a[-2]}" ${#a[1]}': (
        "[x][y z][w][x][y][z][w][x y z w][3][x][w][y z][3]"
    ),
    'a=(1 2 3); a=(\n  {4..5} # c\n); echo ${a[@]}; unset a; echo ${#a[@]}; a=(); for x in "${a[@]}"; do echo; done': (
        "4 5\n0\n"
    ),
    "SECONDS=40; echo $((SECONDS / 10))": "4\n",
    "dd if=/dev/urandom of=k bs=4096 count=1 2>&1 | head -2; wc -c < k": "1+0 records in\n1+0 records out\n4096\n",
    "dd if=/dev/zero bs=1kB count=2 status=none | wc -c; head -c 9 /dev/urandom | base64 | wc -c": "2000\n13\n",
    "dd if=d/a.txt bs=3 status=noxfer 2>&1 > f; echo abcd | dd bs=1 count=2": "1+1 records in\n1+1 records out\nab",
    "f=$(mktemp -p . x.XXXX); g=$(mktemp -d y.XXX); stat -c '%a %s' $f; stat -c %a $g; echo ${#f}": "600 0\n700\n8\n",
    "truncate -s 2 d/a.txt; cat d/a.txt; truncate -s 1K f; wc -c < f": "on1024\n",
    "base64 d/a.txt; echo b25lCg== | base64 -d; sha1sum < d/a.txt | cut -c1-8": "b25lCg==\none\nc7059bb1\n",
    "tar czf t.tgz d; tar tzf t.tgz | sort": "d/\nd/a.txt\nd/e/\nd/e/b.log\n",
    "chmod 600 d/a.txt; tar -cf t -C d a.txt e; mkdir o; tar -xvpf t -C o a.txt; stat -c %a o/*": "a.txt\n600\n",
    "mkdir o; tar cf - d | tar xf - -C o; cat o/d/e/b.log; tar tf nosuch; echo $?": "two\n2\n",
    "echo n | cp -i d/a.txt d/e/b.log; cat d/e/b.log; yes | cp -pi d/a.txt d/e/b.log; cat d/e/b.log": "two\none\n",
    "echo n | rm -i d/a.txt; echo y | mv -i d/a.txt d/e/b.log; cat d/e/b.log; yes | rm -i d/e/b.log; ls d/e": "one\n",
    "install -D -m 640 d/a.txt n/m/f; install -d -m 750 p/q; stat -c %a n/m/f p/q": "640\n750\n",
    "chmod -R g+wX,o= d; chmod u+s d/a.txt; chmod g+s,+t d/e; stat -c %A d/a.txt d/e": "-rwSrw----\ndrwxrws--T\n",
    "ln -sfv ../a.txt d/e; realpath d/e/a.txt | grep -c d/a.txt": "'d/e/a.txt' -> '../a.txt'\n1\n",
    "sed -ri.bak --follow-symlinks 's/(o)ne/\\1/' d/a.txt; cat d/a.txt d/a.txt.bak": "o\none\n",
    "find d -name '*.txt' -o -name '*.log' | sort; find d -mindepth 2": "d/a.txt\nd/e/b.log\nd/e/b.log\n",
    "find d -name '*.txt' -exec cat {} \\; ; find d -type f -exec echo {} + | wc -w": "one\n2\n",
    "find d -name a.txt -print0 | xargs -0 cat; echo d | xargs -i echo {}/e; head -c -2 d/a.txt": "one\nd/e\non",
}


@pytest.mark.parametrize("line", CASES)
def test_file_utility_prints_expected_output(line: str) -> None:
    assert output(SETUP + line)[0] == CASES[line]


@pytest.mark.differential
@pytest.mark.parametrize("line", CASES)
def test_expected_output_matches_real_programs(line: str, tmp_path: Path) -> None:
    command = [require_program("bash"), "-c", f"export LC_ALL=C; {SETUP}{line}"]
    assert subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, timeout=20).stdout == CASES[line]


def test_install_chown_and_chgrp_set_ownership() -> None:
    line = "install -d -o a -g b i; chown hacluster: d; chgrp -R c d/e; stat -c %U:%G i d d/e/b.log"
    assert output(SETUP + line)[0] == "a:b\nhacluster:haclient\nroot:c\n"


def test_confirmation_prompt_defaults_to_yes_in_cell() -> None:
    assert output(SETUP + "cp -i d/a.txt d/e/b.log 2>&1; cat d/e/b.log")[0].endswith("b.log'? y\none\n")


def test_random_data_is_repeatable_and_differs_between_nodes() -> None:
    first, again, other = (
        run_shell(create_simulation(), "head -c 16 /dev/urandom", node).stdout for node in ("node1", "node1", "node2")
    )
    assert first == again != other


def test_dd_erases_a_shared_device() -> None:
    sim = create_simulation()
    run_shell(sim, "mkfs.xfs /dev/sdb1")
    assert "xfs" in run_shell(sim, "blkid /dev/sdb1", "node2").stdout
    assert run_shell(sim, "dd if=/dev/zero of=/dev/sdb1 bs=1M count=100 oflag=direct").exit == 0
    assert run_shell(sim, "blkid /dev/sdb1", "node2").stdout == ""
    whole = run_shell(sim, "dd if=/dev/zero of=/dev/sdb1 bs=1M")
    assert (whole.exit, "No space left on device" in whole.stderr) == (1, True)


@pytest.mark.parametrize(
    ("use", "device"),
    [
        ("mkfs.xfs {0} && mount {0} /mnt", "/dev/sdc"),
        ("vgcreate vg {0}", "/dev/sdc"),
        ("sbd -d {0} create", "/dev/sde"),
    ],
)
def test_dd_does_not_overwrite_a_device_in_use(use: str, device: str) -> None:
    session = Session("two-servers")
    assert session.run("node1", f"dd if=/dev/zero of={device} count=1 && {use.format(device)}").exit == 0
    result = session.run("node1", f"dd if=/dev/zero of={device} count=1")
    assert (result.exit, result.stderr) == (3, f"not simulated by hasim: overwriting {device} while it is in use\n")


def test_large_file_is_truncated_with_notice() -> None:
    result = run_shell(create_simulation(), "dd if=/dev/zero of=/tmp/f bs=1M count=500")
    assert (result.exit, result.stderr.splitlines()[0]) == (0, "hasim: only the first 65536 bytes of /tmp/f are stored")

"""Tests that unsupported features are reported as not simulated, and that mistakes fail as on a real machine."""

import re
import subprocess

import pytest

from hasim import Session
from hasim.data import load_toml
from hasim.i18n.notices import translate_notices
from hasim.replay.terminal.shell_input import split_commands
from hasim.simulator.linux.programs.registry import lookup
from tests.support import require_program
from tests.support.machines import create_simulation, in_folder, run_shell


@pytest.mark.parametrize(
    ("line", "subject"),
    [
        ("tcpdump -i ens33", "the program tcpdump"),
        ("sudo /usr/sbin/ipvsadm -L", "the program /usr/sbin/ipvsadm"),
        ("xfs_quota -x", "the program xfs_quota"),
        ("SAPHanaSR-showAttr", "the program SAPHanaSR-showAttr"),
        ("docker ps", "the program docker"),
        ("grep -c processor /proc/cpuinfo", "the file /proc/cpuinfo"),
        ("echo 1 > /sys/class/scsi_host/host0/scan", "the file /sys/class/scsi_host/host0/scan"),
        ("cd /usr; ls share/doc", "the file /usr/share/doc"),
        ("select x in a; do :; done", "the shell's select"),
        ("rm !(a)", "extended glob patterns"),
        ("systemctl freeze sshd", "systemctl freeze"),
        ("ip ru", "ip ru"),
        ("ip link add bond0 type bond", "ip link add"),
        ("ip a s secondary", "ip address show secondary"),
        ("ls --help", "ls --help"),
        ("ls -lX", "ls -X"),
        ("ls --time-st=iso", "ls --time-st"),
        ("md5sum -c sums", "md5sum -c"),
        ("env -i true", "env -i"),
        ("awk --posix 1", "awk --posix (or the option is mistyped)"),
        ("grep -P x /etc/hosts", "grep -P"),
        ("man fstab", "the manual page fstab"),
        ("find / -mtime 1 | xargs echo", "find '-mtime'"),
        ("cat /dev/urandom | head -c 8", "reading all of /dev/urandom; use dd with count= or head -c"),
        ("dd if=/dev/zero of=f seek=1 count=1", "dd seek=1"),
    ],
)
def test_unsupported_command_or_option_is_reported(line: str, subject: str) -> None:
    result = run_shell(create_simulation(), line)
    assert (result.stdout, result.stderr, result.exit) == ("", f"not simulated by hasim: {subject}\n", 3)


@pytest.mark.parametrize("name", ["pcs", "crm_report", "corosync", "sytemctl", "systemclt", "grepp", "Ls", "psc"])
def test_uninstalled_or_mistyped_command_is_not_found(name: str) -> None:
    result = run_shell(create_simulation("2.1"), name)
    assert (result.stderr, result.exit) == (f"-bash: {name}: command not found\n", 127)


def test_unknown_command_prints_spelling_and_support_hint() -> None:
    result = run_shell(create_simulation(), "frobnicate")
    assert result.exit == 127
    assert result.stderr.splitlines() == [
        "-bash: frobnicate: command not found",
        "hasim: check the spelling; if frobnicate is a real program, hasim does not simulate it",
    ]


def test_missing_relative_program_is_not_reported_as_unsupported() -> None:
    assert run_shell(create_simulation(), "./tcpdump").stderr == "-bash: ./tcpdump: No such file or directory\n"


def test_nonexistent_option_is_usage_error() -> None:
    assert run_shell(create_simulation(), "mkdir --parnets a").stderr.startswith(
        "mkdir: unrecognized option '--parnets'\n"
    )


def test_real_option_table_lists_only_simulated_programs() -> None:
    real = load_toml("real_names")
    assert [name for name in real["options"] if lookup(name) is None or name not in real["commands"]] == []


@pytest.mark.differential
@pytest.mark.parametrize("name", load_toml("real_names")["options"])
def test_options_of_gnu_programs_are_never_usage_errors(name: str) -> None:
    text = subprocess.run([require_program(name), "--help"], capture_output=True, text=True, check=True).stdout
    options = set(re.findall(r"(?m)(?:^ +|, )(--[a-z][\w-]*\w|-[A-Za-z])(?![\w-])", text))
    assert len(options) > 1
    errors = {option: run_shell(create_simulation(), f"{name} {option}").stderr for option in options}
    assert [option for option, error in errors.items() if re.search("(invalid|unrecognized) option", error)] == []


@pytest.mark.parametrize(
    ("line", "hint"),
    [
        ("[root@node1 ~]# hostname", "'[root@node1 ~]#' looks like a prompt"),
        ("[ALL]# hostname", "'[ALL]#' looks like a prompt"),
        ("$ hostname", "'$' looks like a prompt"),
        ("root@node1:/etc# hostname", "'root@node1:/etc#' looks like a prompt"),
        ("node1:~ # hostname", "'node1:~ #' looks like a prompt"),
        ("node1# hostname", "'node1#' looks like a prompt"),
        ("crm(live/node1)configure# show", "type the command in the crm shell"),
        ("# pcs status", "remove the leading #"),
        ("ls \u2013l", "(U+2013); replace it with - or --"),
        ("echo \u201ca\u201d > f", '(U+201C); replace it with "'),
        ("# ip addr", "remove the leading #"),
        ("# mount /dev/sdb1 /mnt", "remove the leading #"),
        ("# pcs resource create a \\\n  Dummy", "remove the leading #"),
        ("\uff03 pcs status", "looks like a prompt"),
        ("\uff4c\uff53", "(U+FF4C); replace it with l"),
        ("echo a \uff1e f", "(U+FF1E); replace it with >"),
        ("ls \u30fcl", "(U+30FC); replace it with -"),
        ("ls\u3000/", "(U+3000); replace it with a space"),
    ],
)
def test_pasted_line_gets_a_hint(line: str, hint: str) -> None:
    assert split_commands(f"# a comment\n{line}\n") == [line]
    assert hint in run_shell(create_simulation(), line).stderr.splitlines()[-1]


def test_full_width_space_is_not_called_an_unsimulated_option() -> None:
    result = run_shell(create_simulation(), "pkill -9\u3000httpd")
    assert result.exit
    assert result.stderr == "hasim: the line contains '\u3000' (U+3000); replace it with a space\n"


@pytest.mark.parametrize(
    "line",
    [
        "echo '\u201ca\u201d' # \u2013",
        "cat <<E\n\u201ca\u201d\nE",
        "# install it",
        "# pcs is the tool",
        "# kill httpd",
        "# pcs status\ntrue",
        "echo サーバー、完了\uff01",
        "test 1 = 2 # x",
        "[ a = b ]",
    ],
)
def test_ordinary_line_prints_no_hint(line: str) -> None:
    assert run_shell(create_simulation(), line).stderr == ""


@pytest.mark.parametrize("line", ["# pcs status", "[root@node1 ~]# ls", "ls\u3000/", "\uff4c\uff53"])
def test_hint_is_in_session_language(line: str) -> None:
    assert translate_notices(Session("bare").run("node1", line).stderr, "ja").endswith("ください\n")


@pytest.mark.parametrize(
    "line",
    [
        *(
            "systemctl status",
            "systemctl show",
            "systemctl show sshd -p Nice",
            "systemctl unmask",
            "mount",
            "ulimit -a",
        ),
        *("lvmconfig", *load_toml("real_names")["missing_arguments"]),
    ],
)
def test_command_does_not_succeed_silently(line: str) -> None:
    result = run_shell(create_simulation(), line)
    assert result.stderr if result.exit else result.stdout


@pytest.mark.parametrize("line", ["crm ra list", "crm_resource --list-agents", "pcs resource agents"])
def test_units_are_listed_as_agents(line: str) -> None:
    session = Session("two-servers")
    for class_ in ("systemd", "service"):
        assert "httpd" in session.run("node1", f"{line} {class_}").stdout.split()


def test_history_expansion_substitutes_previous_command() -> None:
    sim = create_simulation()
    run_shell(sim, "echo a b")
    again = run_shell(sim, "sudo !!")
    assert (again.stderr, again.stdout) == ("sudo echo a b\n", "a b\n")
    assert run_shell(sim, "echo !$ '!!' \"!!\" pass!!").stdout == "b !! !! pass!!\n"


@pytest.mark.parametrize("opening", ["<<END", "<<-END", "<< 'END'", '<<"END"', "<< \\END"])
def test_cell_splitting_keeps_here_document_intact(opening: str) -> None:
    document = f"cat {opening} | sudo tee f\n# pcs status\n\nEND"
    assert split_commands(f"{document}\nls") == [document, "ls"]


def test_cell_with_unsupported_syntax_is_still_split() -> None:
    assert split_commands("diff <(ls) f\nls") == ["diff <(ls) f", "ls"]


def test_editor_in_cell_suggests_write_magic() -> None:
    sim = in_folder({"old": "text\n"})
    new, old = run_shell(sim, "sudo nano -w new"), run_shell(sim, "vi +3 old")
    assert (new.exit, new.stderr.splitlines()[-1]) == (3, "    %%write node1 /root/work/new")
    assert "That replaces the file. To see it, run: cat /root/work/old" in old.stderr


def test_seconds_variable_counts_simulated_time() -> None:
    sim = create_simulation()
    run_shell(sim, "sleep 50; SECONDS=0; nodes=(a 'b c')")
    assert (
        run_shell(sim, 'sleep 7; echo $SECONDS "${nodes[1]}"; bash -c "sleep 2; echo \\$SECONDS"').stdout
        == "7 b c\n2\n"
    )

"""Tests for each mode of `Terminal`."""

from collections.abc import Callable

import pytest
from hypothesis import Phase, given, settings
from hypothesis import strategies as st

from hasim import Session
from hasim.replay.terminal import ClosedMode, EditorMode, PromptMode, RunningMode, Terminal
from hasim.session import SessionError

SHELL = PromptMode("[root@node1 ~]# ")
CONFIGURE = PromptMode("crm(live/node1)configure# ")
PENDING = PromptMode("There are changes pending. Do you want to commit them (y/n)? ")


@pytest.fixture
def session() -> Session:
    return Session("tutorial")


@pytest.fixture
def terminal(session: Session) -> Terminal:
    return Terminal(session, "node1")


def enter(terminal: Terminal, text: str) -> str:
    """Submit text and return what it added to the scrollback."""
    start = len(terminal.text)
    terminal.submit(text)
    return terminal.text[start:]


def peek(session: Session, line: str = "crm configure show") -> str:
    return session.fork().run("node1", line).stdout


def get_editor(terminal: Terminal) -> EditorMode:
    assert isinstance(terminal.mode, EditorMode), terminal.text
    return terminal.mode


def get_screen(terminal: Terminal) -> str:
    terminal.sync()
    assert isinstance(terminal.mode, RunningMode), terminal.text
    return terminal.text if terminal.mode.screen is None else terminal.mode.screen


def list_inputs(session: Session) -> list[dict[str, object]]:
    return [step.input.to_json() for step in session.history]


def test_command_pasted_with_root_prompt_gets_hint(terminal: Terminal) -> None:
    assert "remove the leading #" in enter(terminal, "# crm_mon -1")


def test_command_is_recorded_and_output_order_is_preserved(session: Session, terminal: Terminal) -> None:
    line = "echo a >&2; echo b; cd /etc"
    assert enter(terminal, f"\n# note\n{line}") == f"{SHELL.prompt}\n{SHELL.prompt}# note\n{SHELL.prompt}{line}\na\nb\n"
    assert list_inputs(session) == [{"at": "node1", "run": line}]
    assert (terminal.mode, terminal.history) == (PromptMode("[root@node1 etc]# "), (line,))


@pytest.mark.parametrize("text", ["echo \\\nx", "cat <<EOF\nx\nEOF", "for a in x\ndo echo $a\ndone"])
def test_incomplete_command_is_continued(session: Session, terminal: Terminal, text: str) -> None:
    *lines, last = text.split("\n")
    for line in lines:
        terminal.submit(line)
        assert terminal.mode == PromptMode("> ")
    assert enter(terminal, last) == f"> {last}\nx\n"
    assert list_inputs(session) == [{"at": "node1", "run": text}]


def test_interrupt_discards_incomplete_command(session: Session, terminal: Terminal) -> None:
    terminal.submit("echo 'a")
    terminal.interrupt("b")
    assert terminal.text.endswith("> b^C\n")
    assert (terminal.mode, session.history) == (SHELL, ())


@pytest.mark.slow
def test_output_is_sanitized_and_truncated(terminal: Terminal) -> None:
    assert enter(terminal, r"printf '\033[2J\033]0;x\007a'").endswith("\n]0;xa\n")
    assert "characters …]" in enter(terminal, "seq 10000")
    terminal.submit("\n".join(["seq 4000"] * 8))
    assert len(terminal.text) <= 50_000
    terminal.submit("clear")
    assert terminal.text == ""


@pytest.mark.slow
@pytest.mark.parametrize(("dialect", "host"), [("1.1", ""), ("2.1", "/node1"), ("3.0", "/node1")])
def test_prompt_follows_crm_level(dialect: str, host: str) -> None:
    terminal = Terminal(Session("tutorial", dialect=dialect), "node1")
    walk = {
        "crm": "",
        "configure": "configure",
        "ra": "configure ra",
        "up": "configure",
        "cd ../node": "node",
        "end": "",
    }
    for line, level in walk.items():
        terminal.submit(line)
        assert terminal.mode == PromptMode(f"crm(live{host}){level}# ")
    assert terminal.history == tuple(walk)[1:]
    assert enter(terminal, "quit").endswith("quit\nbye\n")
    assert (terminal.mode, terminal.history) == (SHELL, ("crm",))


@pytest.mark.slow
def test_changes_are_staged_until_commit_and_restaged_by_undo(session: Session, terminal: Terminal) -> None:
    terminal.submit("crm configure\nprimitive db Dummy \\\n op monitor interval=5\ntemplate list")
    assert "not simulated by hasim" in terminal.text
    assert "primitive db" in enter(terminal, "show")
    assert terminal.complete("group g d", 9).line == "group g db "
    assert "primitive db" not in peek(session)
    assert len(session.history) == 1
    terminal.submit("commit")
    assert "primitive db" in peek(session)
    assert list_inputs(session)[-1]["typed"] == ["primitive db Dummy op monitor interval=5", "commit"]
    assert "nothing to commit" in enter(terminal, "commit")
    session.undo()
    terminal.sync()
    assert "primitive db" in enter(terminal, "show changed")
    assert "primitive db" not in peek(session)


@pytest.mark.slow
def test_pasting_has_same_effect_as_typing() -> None:
    lines = ["crm", "configure", "primitive a Dummy", "bad", "show a", "commit", "primitive b Dummy", "up", "y", "bye"]
    typed, pasted = (Terminal(Session("tutorial"), "node1") for _ in range(2))
    for line in lines:
        typed.submit(line)
    pasted.submit("\r\n".join(lines))
    assert (pasted.text, pasted.session.dumps()) == (typed.text, typed.session.dumps())
    assert "primitive b" in peek(pasted.session)


@pytest.mark.slow
@pytest.mark.parametrize("leave", [lambda t: t.submit("up"), lambda t: t.submit("quit"), Terminal.send_eof])
@pytest.mark.parametrize("answer", ["y", "n"])
def test_leaving_configure_asks_about_pending_changes(
    session: Session, terminal: Terminal, leave: Callable[[Terminal], None], answer: str
) -> None:
    terminal.submit("crm configure\nprimitive db Dummy")
    leave(terminal)
    terminal.submit("what")
    assert terminal.mode == PENDING
    terminal.submit(answer)
    assert ("primitive db" in peek(session)) == (answer == "y")


@pytest.mark.slow
def test_crm_preserves_shadow_cib_and_options(session: Session, terminal: Terminal) -> None:
    terminal.submit("crm\ncib new test\noptions editor nano\nconfigure primitive db Dummy")
    assert terminal.mode == PromptMode("crm(test/node1)# ")
    assert "nano" in enter(terminal, "options show core.editor")
    assert "primitive db" not in peek(session)
    terminal.submit("cib commit")
    assert "primitive db" in peek(session)


@pytest.mark.slow
def test_conflicting_staged_change_is_reported(session: Session, terminal: Terminal) -> None:
    terminal.submit("crm configure\nprimitive db Dummy")
    session.run("node2", "crm configure primitive db ocf:pacemaker:Stateful")
    assert "discarded an uncommitted change: primitive db Dummy" in enter(terminal, "show db")


@pytest.mark.slow
def test_invalid_edit_preserves_editor_text(session: Session, terminal: Terminal) -> None:
    terminal.submit("crm configure edit httpd")
    text = get_editor(terminal).text
    assert text == peek(session, "crm configure show httpd")
    terminal.save("x" + text)
    assert get_editor(terminal).text == "x" + text
    assert "Unknown command" in get_editor(terminal).error
    terminal.save(text.replace("configfile", "nosuch"))
    assert terminal.mode == PromptMode("Do you still want to commit (y/n)? ")
    terminal.submit("n")
    assert "nosuch" in get_editor(terminal).text
    assert "nosuch" in get_editor(terminal).error
    assert not session.history
    terminal.save(text.replace("10s", "20s"))
    assert terminal.mode == SHELL
    assert peek(session, "crm configure show httpd") == text.replace("10s", "20s")


@pytest.mark.slow
def test_edit_keeps_changes_made_elsewhere(session: Session, terminal: Terminal) -> None:
    terminal.submit("crm configure\nedit")
    session.run("node2", "crm configure primitive other Dummy")
    terminal.save(get_editor(terminal).text + "primitive mine Dummy\n")
    assert terminal.mode == CONFIGURE
    assert "primitive mine" not in peek(session)
    terminal.submit("commit")
    assert {"primitive mine Dummy", "primitive other Dummy"} <= set(peek(session).splitlines())


@pytest.mark.parametrize("editor", ["vi", "vim", "nano", "sudo vi"])
def test_saved_file_is_recorded_as_write_input(session: Session, terminal: Terminal, editor: str) -> None:
    terminal.submit(f"{editor} notes\ncat notes")
    assert terminal.mode == EditorMode("/root/notes", "", is_modal=editor != "nano")
    terminal.save("a")
    assert list_inputs(session)[0] == {"at": "node1", "write": "/root/notes", "text": "a\n"}
    assert terminal.text.endswith("cat notes\na\n")


def test_editor_in_command_list_reports_unwritable_file(session: Session, terminal: Terminal) -> None:
    terminal.submit("echo a >> f; vi f /no/f && cat f")
    assert get_editor(terminal).text == "a\n"
    terminal.save("b\n")
    terminal.save("c\n")
    assert terminal.mode == EditorMode("/no/f", "c\n", "E212: Can't open file for writing: No such file or directory")
    terminal.cancel()
    assert terminal.text.endswith("\nb\n")
    assert peek(Session.loads(session.dumps()), "cat f") == "b\n"


@pytest.mark.parametrize(
    ("line", "old", "new", "check"),
    [
        ("EDITOR=vi pcs cluster edit scope=resources", "0.203", "0.204", "crm configure show"),
        ("crm corosync edit", "totem", "# note\ntotem", "cat /etc/corosync/corosync.conf"),
    ],
)
def test_pcs_and_crm_edit_commands_open_editor(
    session: Session, terminal: Terminal, line: str, old: str, new: str, check: str
) -> None:
    terminal.submit(line)
    terminal.save(get_editor(terminal).text.replace(old, new))
    assert new in peek(session, check)


@pytest.mark.parametrize(
    ("line", "expected"),
    [
        ("crm_mon -Af", "fail-count=1"),
        ("ssh node2 crm_mon -f", "fail-count=1"),
        ("watch -n1 'pcs status --full | grep fail-count'", "fail-count=1"),
        ("tail -f /var/log/pacemaker/pacemaker.log", "Recover"),
        ("journalctl -fu pacemaker | grep --line-buffered Recover | tr a-z A-Z", "RECOVER "),
    ],
)
def test_live_program_output_tracks_session_state(
    session: Session, terminal: Terminal, line: str, expected: str
) -> None:
    terminal.submit(line)
    first = get_screen(terminal)
    assert expected not in first
    with session.replay.undo_group():
        session.run("node1", "pkill -9 httpd")
        session.settle()
    saved, world = session.dumps(), session.world
    assert expected in get_screen(terminal)
    terminal.submit("ignored")
    assert session.dumps() == saved
    assert session.world is world
    session.undo()
    assert get_screen(terminal) == first
    terminal.interrupt()
    assert (terminal.mode, session.replay.can_redo) == (SHELL, True)


def test_tail_prints_lines_once_without_rerunning_commands(session: Session, terminal: Terminal) -> None:
    terminal.submit("seq 3 >> f; tail -n1 -f f")
    session.run("node1", "seq 4 5 >> f")
    terminal.interrupt()
    assert terminal.text.endswith("-f f\n3\n4\n5\n^C\n")


@pytest.mark.slow
def test_crm_mon_waits_for_cluster(session: Session, terminal: Terminal) -> None:
    terminal.submit("systemctl stop pacemaker; crm_mon")
    assert "Waiting until cluster is available" in get_screen(terminal)
    session.run("node1", "systemctl start pacemaker")
    session.settle()
    assert "Online: [ node1 node2 ]" in get_screen(terminal)


def test_watch_warns_about_command_with_side_effects(terminal: Terminal) -> None:
    terminal.submit("watch pkill httpd")
    assert "its changes have no effect" in get_screen(terminal)


@pytest.mark.parametrize("line", ["crm_mon -1", "crm_mon > f", "crm_mon | head -1", "echo $(journalctl -f)"])
def test_non_interactive_command_returns_to_shell_prompt(terminal: Terminal, line: str) -> None:
    terminal.submit(line)
    assert terminal.mode == SHELL


@pytest.mark.parametrize(
    ("line", "has_notice"),
    [
        ("ssh node2; hostname", True),
        ("crm configure && date", True),
        ("true && journalctl -f || date", True),
        ("cd /tmp && ssh node2", False),
        ("date; crm configure", False),
        ("vi f; date", False),
    ],
)
def test_commands_that_will_not_run_are_reported(terminal: Terminal, line: str, has_notice: bool) -> None:
    terminal.submit(line)
    terminal.cancel()
    terminal.submit("")
    assert terminal.text.count("Enter them separately") == has_notice


@pytest.mark.slow
def test_endless_loop_is_stopped_with_notice(terminal: Terminal) -> None:
    output = enter(terminal, "while true; do :; done")
    assert "ran for too long" in output
    assert "^C" not in output


def test_undo_leaves_editor_open(session: Session, terminal: Terminal) -> None:
    terminal.submit("ssh node2\ntouch a\nvi f")
    session.reset()
    terminal.save("kept")
    assert session.run("node2", "ls a; cat f").stdout == "kept\n"


def test_ssh_switches_host_until_exit(session: Session, terminal: Terminal) -> None:
    assert enter(terminal, "ssh node2\nhostname\n(exit)\nbash -c exit").count("[root@node2 ~]# ") == 3
    assert session.history[1].input.to_json() == {"at": "node2", "run": "hostname"}
    assert enter(terminal, "exit").endswith("logout\nConnection to node2 closed.\n")
    assert terminal.host == "node1"
    session.undo()
    terminal.sync()
    assert terminal.host == "node2"
    terminal.send_eof()
    assert terminal.mode == SHELL


def test_exit_after_sudo_keeps_ssh_login(terminal: Terminal) -> None:
    assert enter(terminal, "ssh node2\nsudo su -\nexit").endswith("logout\n")
    assert terminal.host == "node2"
    terminal.submit("exit")
    assert terminal.host == "node1"


def test_ctrl_d_after_su_restores_directory(session: Session, terminal: Terminal) -> None:
    enter(terminal, "useradd -m alice\nsu - alice")
    assert peek(session, "pwd") == "/home/alice\n"
    terminal.send_eof()
    assert peek(session, "pwd") == "/root\n"


def test_systemctl_edit_writes_drop_in(session: Session, terminal: Terminal) -> None:
    terminal.submit("systemctl edit corosync")
    terminal.save("[Service]\nRestart=always\n")
    assert peek(session, "systemctl show -p Restart corosync") == "Restart=always\n"


@pytest.mark.parametrize("fault", ["power-off", "unplug"])
def test_ssh_connection_is_lost_and_undo_restores_it(session: Session, terminal: Terminal, fault: str) -> None:
    terminal.submit("ssh node2\ncrm_mon")
    session.fault(fault, node="node2")
    terminal.sync()
    assert terminal.mode == SHELL
    assert terminal.text.count("Connection to node2 closed by remote host.") == 1
    session.undo()
    assert "Online: [ node1 node2 ]" in get_screen(terminal)


@pytest.mark.slow
def test_terminal_reconnects_after_power_loss(session: Session, terminal: Terminal) -> None:
    terminal.submit("poweroff -f\nhostname")
    terminal.submit("hostname")
    assert (terminal.mode, len(session.history)) == (ClosedMode(), 1)
    assert terminal.text.count("closed by remote host") == 1
    session.power("node1", on=True)
    terminal.sync()
    assert terminal.mode == SHELL


@pytest.mark.parametrize(("again", "message"), [("secret", "updated successfully"), ("other", "do not match")])
def test_passwords_are_neither_shown_nor_saved(session: Session, terminal: Terminal, again: str, message: str) -> None:
    terminal.submit("passwd hacluster")
    assert terminal.mode == PromptMode("New password: ", echo=False)
    terminal.submit(f"secret\n{again}\npcs host auth node2\nhacluster\nsecret")
    assert message in terminal.text
    assert terminal.text.endswith("Username: hacluster\nPassword: \nnode2: Authorized\n")
    assert "secret" not in terminal.text + session.dumps() + str(terminal.history)


@pytest.mark.parametrize(("answer", "status"), [("y", 0), ("n", 1), ("", 1), (None, 130)])
def test_yum_asks_for_confirmation(answer: str | None, status: int) -> None:
    session = Session("bare")
    terminal = Terminal(session, "node1")
    terminal.submit("yum install pacemaker")
    assert terminal.mode == PromptMode("Is this ok [y/d/N]: ")
    terminal.interrupt() if answer is None else terminal.submit(answer)
    assert [step.result.exit for step in session.history] == [status]
    assert ("pacemaker" in session.world.machines["node1"].packages) == (status == 0)
    assert terminal.text.count("Transaction Summary") == 1


def test_programs_read_stdin_from_terminal(terminal: Terminal) -> None:
    terminal.submit("read -p 'Name: ' name; sort; echo $name\nx\nb\na")
    terminal.send_eof()
    assert terminal.text.endswith("Name: x\nb\na\na\nb\nx\n")


def test_pcs_confirms_dangerous_command(terminal: Terminal) -> None:
    assert enter(terminal, "pcs stonith confirm node2\nno").endswith("anything else to cancel: no\nCanceled\n")


def test_sync_restores_scrollback_of_branch_or_loaded_session(session: Session, terminal: Terminal) -> None:
    terminal.submit("echo one")
    branch = session.fork()
    terminal.submit("echo two")
    both = terminal.text
    terminal.sync(branch)
    assert terminal.text == f"{SHELL.prompt}echo one\none\n"
    terminal.sync(Session.loads(session.dumps()))
    assert (terminal.text, terminal.history) == (both, ("echo one", "echo two"))


@pytest.mark.parametrize("line", ["crm", "crm configure", "crm configure edit", "vi f", "ssh node2"])
def test_interactive_command_without_terminal_suggests_terminal_tab(session: Session, line: str) -> None:
    assert "Board's Terminal" in session.run("node1", line).stderr


@pytest.mark.parametrize("typed", ["y", [1], [{"text": "a"}]])
def test_malformed_replies_are_rejected(session: Session, typed: object) -> None:
    with pytest.raises(SessionError):
        session.apply({"at": "node1", "run": "vi f", "typed": typed})


LINES = st.sampled_from(
    [
        *("crm", "crm configure", "configure", "primitive a Dummy", "delete a", "commit", "up", "quit", "edit", "show"),
        *("resource stop web", "crm configure edit", "vi f", "cat >> f", "echo 'a", "passwd", "y", "n", "", "exit"),
        *("ssh node2", "crm_mon", "journalctl -f | grep a", "pkill httpd", "reboot -f"),
        "crm configure\nprimitive b Dummy\ncommit",
    ]
)
KEYS = st.sampled_from(["interrupt", "send_eof", "cancel", "clear"])
CHANGES = st.sampled_from(["undo", "redo", "tick", "off", "on"])
EVENTS = st.tuples(
    st.integers(0, 1),
    st.one_of(
        st.tuples(st.just("submit"), LINES),
        st.tuples(st.just("submit"), LINES.filter(bool)),
        st.tuples(st.just("save"), st.sampled_from(["primitive c Dummy\n", "bad\n"])),
        st.tuples(st.just("key"), KEYS),
        st.tuples(st.just("change"), CHANGES),
    ),
)


@pytest.mark.slow
@settings(max_examples=25, phases=[Phase.generate])  # Shrinking would take minutes.
@given(st.lists(EVENTS, min_size=10, max_size=30))
def test_replay_reproduces_world_and_undo_restores_terminal(events: list[tuple[int, tuple[str, str]]]) -> None:
    session = Session("tutorial")
    panes = [Terminal(session, node) for node in session.nodes]
    changes: dict[str, Callable[[], object]] = {
        "undo": session.undo,
        "redo": session.redo,
        "tick": lambda: session.replay.tick(7),
        "off": lambda: session.fault("power-off", node="node2"),
        "on": lambda: session.power("node2", on=True),
    }
    for pane, (kind, value) in events:
        terminal, length = panes[pane], len(session.history)
        terminal.sync()
        text, mode = terminal.text, terminal.mode
        if kind == "change":
            changes[value]()
            continue
        with session.replay.undo_group():
            if kind == "key":
                getattr(terminal, value)()
            elif kind == "save":
                terminal.save(mode.text + value if isinstance(mode, EditorMode) else value)
            else:
                terminal.submit(value)
        if len(session.history) > length:
            after = terminal.text, terminal.mode
            session.undo()
            terminal.sync()
            assert isinstance(terminal.mode, PromptMode)
            assert terminal.mode.prompt.endswith("# ")
            if isinstance(mode, PromptMode) and mode.prompt.endswith("# "):
                assert terminal.mode == mode
                assert terminal.text.startswith(text)
            session.redo()
            terminal.sync()
            assert (terminal.text, terminal.mode) == after

    replayed = Session.loads(session.dumps())
    assert replayed.world == session.world
    assert [step.result for step in replayed.history] == [step.result for step in session.history]
    session.reset()
    for terminal in panes:
        terminal.sync()
        assert terminal.host == terminal.node
        # A command that has not been recorded yet remains in progress.
        assert isinstance(terminal.mode, PromptMode | EditorMode)


@pytest.mark.slow
@pytest.mark.parametrize(("line", "while_open"), [("vi /root/f", "a\n"), ("echo b > /root/f; vi /root/f", "")])
def test_written_text_survives_cancel(session: Session, terminal: Terminal, line: str, while_open: str) -> None:
    terminal.submit(line)
    terminal.write("a\n")
    assert get_editor(terminal).saved_text == "a\n"
    assert peek(session, "cat /root/f") == while_open
    terminal.cancel()
    assert (terminal.mode, peek(session, "cat /root/f")) == (SHELL, "a\n")


@pytest.mark.slow
def test_rejected_write_keeps_the_editor_open(terminal: Terminal) -> None:
    terminal.submit("vi /no/f\ncrm configure edit")
    terminal.write("a")
    assert "E212" in get_editor(terminal).error
    terminal.cancel()
    terminal.write("nonsense")
    terminal.cancel()
    assert "nonsense" in get_editor(terminal).error
    terminal.cancel()
    assert terminal.mode == SHELL

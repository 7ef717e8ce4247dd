"""Tests for file input and output in the subcommands."""

import bz2
import gzip
import io
import os
import pickle
import stat
import subprocess
import sys
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from copy import copy, deepcopy
from itertools import combinations
from pathlib import Path

import pytest

from hasim import Session, host_files
from hasim.cli import main
from hasim.course.lessons import notebooks
from hasim.importers import parse_config
from hasim.util.decoding import UnknownEncodingError, decode_bytes, decode_saved
from tests.support.cib_xml import cib, primitive

pytestmark = pytest.mark.skipif(sys.platform == "win32", reason="not applicable: needs POSIX links, pipes and modes")

JAPANESE = "予備のサーバー①"
CIB = cib(primitive("app", "ocf:pacemaker:Dummy", fake=JAPANESE))
SESSION = '{"hasim": 1, "scenario": "bare"}\n{"at": "node1", "run": "echo %s"}\n{"fault": "unplug", "node": "node2"}\n'
SESSION %= JAPANESE
EDIT = ["crm_attribute", "--name", "x", "--update", "y"]


@pytest.fixture(autouse=True)
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("CIB_file", "cib.xml")
    Path("pengine").mkdir()
    for name, text in {"cib.xml": CIB, "pengine/pe-input-1": CIB, "s.jsonl": SESSION}.items():
        Path(name).write_text(text, encoding="utf-8")


@pytest.mark.parametrize("link", [None, os.symlink, os.link])
@pytest.mark.parametrize(
    ("command", "source"),
    [
        ("report s.jsonl -o", "s.jsonl"),
        ("crm_mon -1 --output-to", "cib.xml"),
        ("crm_simulate -x pengine/pe-input-1 -G", "pengine/pe-input-1"),
        ("crm configure save", "cib.xml"),
    ],
)
def test_input_is_never_overwritten(
    command: str, source: str, link: Callable[[str, str], None] | None, capsys: pytest.CaptureFixture[str]
) -> None:
    before = Path(source).read_bytes()
    if link:
        link(source, "alias")
    assert 73 == main([*command.split(), "alias" if link else f"./{source}"])
    assert "would overwrite the input" in capsys.readouterr().err
    assert before == Path(source).read_bytes()


WRITERS: dict[str, Callable[[str], object]] = {
    "report": lambda path: main(["report", "s.jsonl", "-o", path]),
    "tool": lambda path: main(["crm_mon", "-1", "--output-to", path]),
    "save": lambda path: Session("bare").save(path),
}


@pytest.mark.slow
@pytest.mark.parametrize("writer", WRITERS)
def test_write_follows_symlinks_and_preserves_mode(writer: str) -> None:
    Path("link").symlink_to("target")
    WRITERS[writer]("link")
    assert Path("target").read_bytes()
    Path("target").write_bytes(b"")
    Path("target").chmod(0o640)
    WRITERS[writer]("link")
    assert Path("link").is_symlink()
    assert Path("target").read_bytes()
    assert 0o640 == stat.S_IMODE(Path("target").stat().st_mode)


@pytest.mark.slow
@pytest.mark.parametrize("writer", WRITERS)
def test_output_can_be_written_to_fifo(writer: str) -> None:
    WRITERS[writer]("file")
    os.mkfifo("pipe")
    with open("pipe", "r+b", buffering=0) as keep_open, open("pipe", "rb") as pipe, ThreadPoolExecutor() as pool:
        received = pool.submit(pipe.read)
        try:
            WRITERS[writer]("pipe")
        finally:
            keep_open.close()
        assert len(Path("file").read_bytes()) == len(received.result())
    assert Path("pipe").is_fifo()


@pytest.mark.slow
def test_output_to_dev_stdout_has_no_extra_text(capfd: pytest.CaptureFixture[str]) -> None:
    assert 0 == main(["report", "s.jsonl", "-o", "/dev/stdout"])
    assert capfd.readouterr().out.rstrip().endswith("</html>")


def test_failed_write_leaves_file_unchanged(monkeypatch: pytest.MonkeyPatch) -> None:
    def fail(descriptor: int) -> None:
        raise OSError(28, "No space left on device")

    monkeypatch.setattr(os, "fsync", fail)
    assert 73 == main(EDIT)
    assert CIB == Path("cib.xml").read_text(encoding="utf-8")
    assert ["cib.xml", "pengine", "s.jsonl"] == sorted(os.listdir())


@pytest.mark.parametrize("module", [bz2, gzip])
@pytest.mark.parametrize("command", [EDIT, ["pcs", "-f", "cib.xml", "property", "set", "x=y", "--force"]])
def test_compressed_cib_stays_compressed(module: object, command: list[str]) -> None:
    Path("cib.xml").write_bytes(module.compress(CIB.encode()))
    assert 0 == main(command)
    assert b'name="x"' in module.decompress(Path("cib.xml").read_bytes())


def test_new_file_is_compressed_based_on_suffix() -> None:
    Session("bare").save("new.jsonl.gz")
    assert gzip.decompress(Path("new.jsonl.gz").read_bytes()).startswith(b'{"hasim"')
    assert "bare" == Session.load("new.jsonl.gz").replay.scenario


def test_tools_do_not_write_unspecified_host_files(monkeypatch: pytest.MonkeyPatch) -> None:
    written: list[str] = []
    monkeypatch.setattr(host_files, "write_text", lambda path, text: written.append(path))
    monkeypatch.setattr(os.path, "isdir", lambda path: path in ("/tmp", "/var/lib/pacemaker/cib"))
    Session("bare").run("node1", "true")  # This registers the programs of the simulated shell.
    assert 64 == main(["rm", "s.jsonl"])
    assert 0 == main(["crm", "configure", "simulate"])
    assert 0 != main(["crm_shadow", "--batch", "--create", "test"])
    with pytest.raises(PermissionError, match="COROSYNC_MAIN_CONFIG_FILE"):
        host_files.HostFiles("corosync set totem.token 1").write("/etc/corosync/corosync.conf", "")
    assert [] == written


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16", "utf-32", "cp932"])
def test_every_command_reads_every_encoding(
    encoding: str, capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    Path("cib.xml").write_bytes(CIB.replace("\n", "\r\n").encode(encoding))
    monkeypatch.setattr(sys, "stdin", io.TextIOWrapper(io.BytesIO(CIB.encode(encoding)), "ascii"))
    for command in ("cibadmin -Q", "pcs -f cib.xml resource config"):
        assert 0 == main(command.split())
        assert JAPANESE in capsys.readouterr().out, command
    for command in ("why cib.xml app", "crm_simulate -p"):
        assert 0 == main(command.split())
        assert "app" in capsys.readouterr().out, command


def test_session_is_read_only_as_utf8(capsys: pytest.CaptureFixture[str]) -> None:
    Path("s.jsonl").write_bytes(SESSION.encode("utf-8-sig"))
    assert JAPANESE in Session.load("s.jsonl").history[0].result.stdout
    Path("s.jsonl").write_bytes(SESSION.encode("utf-16"))
    assert main(["play", "s.jsonl"]) != 0
    assert "save it as UTF-8" in capsys.readouterr().err


@pytest.mark.parametrize(
    ("declared", "encoding", "text"),
    [
        ("ISO-8859-1", "latin-1", "Größe"),
        ("EUC-JP", "euc-jp", "予備"),
        ("Shift_JIS", "cp932", "予備のサーバー①"),
        ("UTF-8", "utf-16", "予備"),
        ("UTF-16", "utf-8", "予備"),
        ("UTF-8", "cp932", "予備のサーバー"),
        ("base64", "utf-8", "予備"),
    ],
)
def test_xml_is_decoded_whatever_it_declares(declared: str, encoding: str, text: str) -> None:
    document = f'<?xml version="1.0" encoding="{declared}"?><cib description="{text}"/>'
    assert document == decode_bytes(document.encode(encoding)).text


@pytest.mark.parametrize(
    ("encoding", "comment"),
    [("cp1252", "Adresse für den Webserver"), ("cp932", JAPANESE), ("euc_jp", "予備のサーバー")],
)
def test_encoding_is_named_unless_it_is_unicode(
    encoding: str, comment: str, capsys: pytest.CaptureFixture[str]
) -> None:
    text = f"# {comment}\nprimitive app Dummy\n"
    assert decode_bytes(text.encode(encoding)) == (text, encoding)
    for used in (encoding, "utf-8", "utf-16"):
        Path("app.crm").write_bytes(text.encode(used))
        main(["why", "app.crm", "app"])
        notes = [note.describe_handling("en") for note in parse_config(text.encode(used)).notes]
        is_named = (f"hasim: app.crm: read as {used};" in capsys.readouterr().err, f"read as {used}" in notes)
        assert is_named == (used == encoding,) * 2


@pytest.mark.parametrize("text", ["é", "Ã©" * 50, "".join(map(chr, range(1, 0x2FF))), "{}\n予備" + "\0" * 99])
def test_saved_text_opens_whole_however_unlike_prose_it_is(text: str) -> None:
    assert decode_saved(text.encode()) == text
    assert decode_saved((text + "予").encode()[:-1]) == text


@pytest.mark.parametrize("command", ["why", "check", "play", "report", "crm_simulate -x"])
@pytest.mark.parametrize("name", ["/dev/zero", "bomb.bz2", "bomb.gz", "pipe"])
def test_endless_input_is_rejected(command: str, name: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(host_files, "MAX_BYTES", 2**16)
    monkeypatch.setattr(host_files, "PIPE_TIMEOUT_SECONDS", 0)
    os.mkfifo("pipe")
    for suffix, module in (("bz2", bz2), ("gz", gzip)):
        Path(f"bomb.{suffix}").write_bytes(
            module.compress((SESSION if "p" in command else CIB).encode() + b" " * 2**16)
        )
    assert main([*command.split(), name]) not in (0, 70)


def test_cib_from_pipe_is_readable_but_not_writable(
    capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    def open_pipe() -> str:
        reader, writer = os.pipe()
        os.write(writer, CIB.encode())
        os.close(writer)
        return f"/dev/fd/{reader}"

    assert 0 == main(["why", open_pipe(), "app"])
    with pytest.raises(OSError, match="not a regular file"):
        host_files.read_saved(open_pipe(), regular_only=True)
    monkeypatch.setenv("CIB_file", open_pipe())
    assert 73 == main(EDIT)
    assert "cannot be saved" in capsys.readouterr().err


@pytest.mark.slow
@pytest.mark.parametrize("mode", [0o600, 0o640, 0o644])
@pytest.mark.parametrize(
    "command",
    [
        "crm_mon -1 --output-to out",
        "crm_simulate -x cib.xml -S --save-output out --save-graph graph",
        "build week.md --student handout",
    ],
)
def test_outputs_are_as_private_as_the_input(command: str, mode: int) -> None:
    Path("week.md").write_text('```{lesson}\nsetup = "bare"\n```\n\n# Week\n', encoding="utf-8")
    default_mode = Path("week.md").stat().st_mode
    for name in ("week.md", "cib.xml"):
        Path(name).chmod(mode)
    before = set(Path().rglob("*"))
    assert main(command.split()) == 0
    outputs = set(Path().rglob("*")) - before
    assert {stat.S_IMODE(path.stat().st_mode) for path in outputs if path.is_file()} == {mode & default_mode}


def adopt_session(session: Session) -> Session:
    other = Session("bare")
    other.replay.adopt(session)
    other.undo()  # Redo can still bring back the private cluster.
    return other


@pytest.mark.parametrize(
    "derive",
    [Session.fork, copy, deepcopy, adopt_session, lambda session: pickle.loads(pickle.dumps(session))],
    ids=["fork", "copy", "deepcopy", "adopt", "pickle"],
)
def test_saved_session_is_as_private_as_its_source(derive: Callable[[Session], Session]) -> None:
    Path("cib.xml").chmod(0o600)
    Session.from_config(Path("cib.xml")).save("first")
    derive(Session.load("first")).save("second")
    assert stat.S_IMODE(Path("second").stat().st_mode) == 0o600


@pytest.mark.slow
def test_subcommand_ignores_the_matplotlibrc_of_the_current_folder() -> None:
    Session("tutorial").save("work.jsonl")
    Path("matplotlibrc").write_text("axes.prop_cycle: planted_text\n", encoding="utf-8")
    command = [sys.executable, "-P", "-m", "hasim.cli", "report", "work.jsonl"]
    assert "planted_text" not in subprocess.run(command, capture_output=True, text=True, check=True).stderr


def test_backup_is_as_private_as_the_notebook() -> None:
    Path("a.ipynb").touch(0o600)
    assert stat.S_IMODE(notebooks._back_up(Path(), Path("a.ipynb"), b"{", ".txt").stat().st_mode) == 0o600


def test_chosen_autosave_folder_is_not_hidden_from_git() -> None:
    host_files.create_autosave_folder(Path("work"))
    assert os.listdir("work") == []


@pytest.mark.slow
def test_markdown_in_utf8_is_never_read_as_a_legacy_encoding() -> None:
    root = Path(__file__).parents[2]
    paths = [*root.glob("docs/**/*.md"), *root.glob("notebooks/source/*.md")]
    assert paths
    assert [path.name for path in paths if decode_bytes(path.read_bytes()) != (path.read_text("utf-8"), "")] == []


def test_roster_in_utf8_is_never_read_as_a_legacy_encoding() -> None:
    names = [f"{first} {last}" for first in ("Chloé", "Hélène", "Éloïse") for last in ("Gérard", "Côté", "Lévêque")]
    for chosen in combinations(names, 3):
        text = "name,login\n" + "".join(f"{name},s100{number}\n" for number, name in enumerate(chosen))
        assert decode_bytes(text.encode()) == (text, "")


def test_imported_configuration_names_a_legacy_encoding() -> None:
    text = f"# {JAPANESE}\nprimitive app Dummy\nproperty stonith-enabled=false\n"
    with pytest.warns(UserWarning, match="read as cp932"):
        Session.from_config(text.encode("cp932"))


@pytest.mark.parametrize("encoding", ["utf-16-le", "utf-16-be", "utf-32-le"])
@pytest.mark.parametrize("name", ["Ann Lee", "Chloé Gérard", "山田 花子"])
def test_wide_encoding_without_byte_order_mark_is_refused(name: str, encoding: str) -> None:
    with pytest.raises(UnknownEncodingError):
        decode_bytes(f"name,login\n{name},s1000\n".encode(encoding))

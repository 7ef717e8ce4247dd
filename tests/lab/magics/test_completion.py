"""Tests for completion and inspection in `%%on` cells, using IPython's completer."""

from typing import Any

import pytest
from IPython.core.completer import provisionalcompleter
from IPython.core.interactiveshell import InteractiveShell

from hasim.lab import kernel as current
from hasim.lab.magics import completion
from hasim.lab.private_api import wrap_inspection
from hasim.session import Session


@pytest.fixture(scope="module")
def session() -> Session:
    return Session("tutorial")


@pytest.fixture
def shell(session: Session, monkeypatch: pytest.MonkeyPatch) -> InteractiveShell:
    monkeypatch.setattr(current.CURRENT, "session", session)
    shell: Any = InteractiveShell()
    shell.Completer.custom_matchers.append(completion.matcher)
    return shell  # type: ignore[no-any-return]


def complete(shell: Any, cell: str) -> list[str]:
    """Return the completions at the cursor position, which is marked with "|"."""
    cursor = cell.index("|")
    text = cell.replace("|", "", 1)
    with provisionalcompleter():
        return [each.text for each in shell.Completer.completions(text, cursor)]


@pytest.mark.slow
def test_commands_options_names_and_paths_are_completed(shell: InteractiveShell) -> None:
    assert complete(shell, "%%on node1\ncrm_mo|") == ["crm_mon"]
    assert "--show-node-attributes" in complete(shell, "%%on node1\ncrm_mon -1 --show|")
    assert complete(shell, "%%on node1\ncrm_resource --move --node no|") == ["node1", "node2"]
    assert complete(shell, "%%on node1\ncrm_resource -r ht| -W") == ["httpd"]
    assert complete(shell, "%%on node1\ncrm resource mov|") == ["move"]
    assert complete(shell, "%%on node1\ncrm node standby no|") == ["node1", "node2"]
    assert complete(shell, "%%on node1\ncat /etc/coros|") == ["/etc/corosync/"]


def test_magic_line_completes_node_names(shell: InteractiveShell) -> None:
    assert complete(shell, "%%on no|\ncrm_mon -1") == ["node1", "node2"]


@pytest.mark.slow
def test_python_completion_is_unaffected(shell: InteractiveShell) -> None:
    assert "print" in complete(shell, "prin|")
    assert "httpd" not in complete(shell, "ht|")


def test_help_describes_word_at_cursor(session: Session, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(current.CURRENT, "session", session)
    cell = "%%on node1\ncrm_mon -1 --inactive"
    assert "show inactive resources" in completion.get_help(cell, len(cell) - 3)
    assert "--fence-history" in completion.get_help(cell, len("%%on node1\ncrm_"))
    assert "rsc" in completion.get_help("%%on node1\ncrm resource move", len("%%on node1\ncrm resource mo"))
    assert completion.get_help("print(1)", 3) == ""


class Kernel:
    """A stub of ipykernel's inspection interface."""

    def do_inspect(self, code: str, cursor_pos: int, detail_level: int = 0) -> dict[str, object]:
        return {"found": False, "asked": code}


def test_inspect_shows_command_help_or_falls_back_to_kernel(session: Session, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(current.CURRENT, "session", session)
    kernel: Any = Kernel()
    wrap_inspection(kernel, completion.get_help)
    reply = kernel.do_inspect("%%on node1\ncrm_mon", 13, 0)
    assert reply["found"]
    assert "crm_mon" in reply["data"]["text/plain"]
    assert kernel.do_inspect("print", 2)["asked"] == "print"


class BrowserKernel:
    """A stub of JupyterLite's kernel, whose inspection method has a different name."""

    def inspect(self, code: str, cursor_pos: int, detail_level: int) -> dict[str, object]:
        """Return a reply that echoes the inspected code."""
        return {"asked": code}


def test_inspect_patch_supports_jupyterlite_and_unknown_kernels(shell: InteractiveShell) -> None:
    kernel = BrowserKernel()
    wrap_inspection(kernel, completion.get_help)
    assert kernel.inspect("%%on node1\ncrm_mon", 13, 0)["found"]
    assert "print" == kernel.inspect("print", 2, 0)["asked"]
    wrap_inspection(object(), completion.get_help)

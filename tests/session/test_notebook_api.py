"""Tests for importing, displaying and copying sessions."""

import copy
import pickle
from collections.abc import Callable
from importlib import import_module
from pathlib import Path

import pytest
from IPython.lib import pretty

from hasim import Session
from hasim.importers import ConfigImportError

pytestmark = pytest.mark.slow

CRM = "primitive app ocf:pacemaker:Dummy\nlocation pin app 100: c\nproperty stonith-enabled=false\n"
PCS = """pcs property set stonith-enabled=false
pcs resource create app ocf:pacemaker:Dummy
pcs constraint location app prefers c=100
"""
display: Callable[[object], str] = pretty.pretty


@pytest.mark.parametrize("text", [CRM, PCS, f"node 2: a\n{CRM}"])
def test_from_config_accepts_text_bytes_and_paths(text: str, tmp_path: Path) -> None:
    path = tmp_path / "config"
    path.write_text(text, encoding="utf-8")
    for source in (text, text.encode(), path):
        session = Session.from_config(source, nodes=["a", "b", "c"])
        assert (session.nodes, session.running(), session.history) == (("a", "b", "c"), {"app": ["c"]}, ())


def test_from_config_reports_bad_input() -> None:
    with pytest.raises(ConfigImportError, match="含まれていません: z"):
        Session.from_config(f"node z\n{CRM}", nodes=["c"], lang="ja")
    with pytest.raises(ValueError, match="list of names"):
        Session.from_config(CRM, nodes="abc")
    with pytest.warns(UserWarning, match="nothing"):
        Session.from_config(f"{PCS}pcs resource clone nothing\n")


def test_reprs_are_short_and_cells_display_full_text() -> None:
    session = Session("tutorial", lang="ja")
    result = session.run("node1", "cibadmin -Q")
    explanation, breakdown = session.why("httpd"), session.why("httpd", "node1")
    remedy = session.remedies("httpd", "node2")[0]
    for value in (
        session,
        result,
        explanation,
        breakdown,
        remedy,
        session.wait(1),
        session.view(),
        session.world,
        session.cib(),
    ):
        assert len(repr(value)) < 300
        assert "\n" not in repr(value)
        assert display([value]) == repr([value])
    assert display(explanation).splitlines() == explanation.format_lines()
    assert display(breakdown).splitlines() == breakdown.format_lines("ja")
    assert display(result) == result.stdout.rstrip()
    assert "httpd: node1" in display(session)


@pytest.mark.parametrize("name", ["hasim", "hasim.session", "hasim.lab", "hasim.course", "hasim.core"])
def test_dir_lists_lazily_imported_names(name: str) -> None:
    module = import_module(name)
    assert set(module.__all__) <= set(dir(module))
    assert all(hasattr(module, each) for each in module.__all__)


@pytest.mark.parametrize("clone", [copy.copy, copy.deepcopy, lambda session: pickle.loads(pickle.dumps(session))])
def test_copies_are_complete_and_independent(clone: Callable[[Session], Session]) -> None:
    session = Session("tutorial").fork("trial")
    session.kill("httpd")
    session.standby("node1")
    session.undo()
    session.replay.add_listener(lambda: pytest.fail("listeners must not be copied"))
    twin = clone(session)
    assert (twin.name, twin.dumps(), twin.time) == ("trial", session.dumps(), session.time)
    twin.redo()
    assert (twin.running()["httpd"], session.running()["httpd"]) == (["node2"], ["node1"])
    assert session.replay.can_redo


@pytest.mark.slow
def test_fencing_is_turned_on_under_its_newer_name() -> None:
    session = Session("two-servers", dialect="3.0")
    session.run("node1", "crm_attribute -n fencing-enabled -v false")
    session.add_resource("web")
    session.configure(fencing=True)
    session.partition(["node1"])
    assert len(session.running()["web"]) == 1

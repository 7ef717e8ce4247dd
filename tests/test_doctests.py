"""Run the examples in docstrings. Unlike ``--doctest-modules``, this imports only modules that have examples."""

import doctest
from importlib import import_module
from pathlib import Path

import pytest
from matplotlib import pyplot

from hasim import Cluster, Session
from tests.support import ROOT

MODULES = [
    ".".join(path.relative_to(ROOT).with_suffix("").parts).removesuffix(".__init__")
    for path in sorted((ROOT / "hasim").rglob("*.py"))
    if any(line.lstrip().startswith(b">>> ") for line in path.read_bytes().splitlines())
]


@pytest.mark.parametrize("name", MODULES)
def test_docstring_examples_pass(name: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    results = doctest.testmod(
        import_module(name),
        extraglobs={"Cluster": Cluster, "Session": Session},
        optionflags=doctest.ELLIPSIS,
        verbose=False,
    )
    pyplot.close("all")
    assert results.attempted
    assert not results.failed

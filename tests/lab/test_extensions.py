"""Tests of installing the extensions for one user. `test_compatibility.py` uses the result in a browser."""

import json
from pathlib import Path

import pytest
from IPython.core.error import UsageError

from hasim.lab import extensions, install_extensions


@pytest.fixture(autouse=True)
def use_temporary_folders(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("JUPYTER_DATA_DIR", str(tmp_path / "data"))
    monkeypatch.setenv("JUPYTER_CONFIG_DIR", str(tmp_path / "config"))


@pytest.mark.slow
def test_extensions_are_copied_over_older_ones(tmp_path: Path) -> None:
    folder = tmp_path / "data" / "labextensions"
    (folder / "hasim").mkdir(parents=True)
    (folder / "hasim" / "package.json").write_bytes(b"{}")
    install_extensions()
    for name in ("hasim", "anywidget", "@jupyter-widgets/jupyterlab-manager"):
        package = json.loads((folder / name / "package.json").read_bytes())
        assert (folder / name / package["jupyterlab"]["_build"]["load"]).is_file()
    assert (tmp_path / "data/nbextensions/anywidget/extension.js").is_file()
    assert (tmp_path / "config/nbconfig/notebook.d/anywidget.json").is_file()


def test_unwritable_folder_is_reported(tmp_path: Path) -> None:
    (tmp_path / "data").touch()
    with pytest.raises(UsageError, match=tmp_path.name):
        install_extensions()


def test_nothing_is_copied_if_a_package_is_missing(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(extensions, "PACKAGES", ("anywidget", "absent_package"))
    with pytest.raises(UsageError, match="absent_package"):
        install_extensions()
    assert not (tmp_path / "data").exists()

"""The release metadata is consistent."""

from __future__ import annotations

import json
import re

import pytest

import hasim
from tests.support import ROOT


@pytest.mark.packaging
def test_the_version_is_the_same_wherever_it_stands() -> None:
    described = ROOT / "hasim" / "lab" / "labextensions" / "hasim" / "package.json"
    extension = json.loads(described.read_text(encoding="utf-8"))
    assert hasim.__version__ == extension["version"]
    assert extension["jupyterlab"]["_build"]["load"].endswith(f"?version={hasim.__version__}")
    assert (
        hasim.__version__
        == pytest.importorskip("yaml").safe_load((ROOT / "CITATION.cff").read_text(encoding="utf-8"))["version"]
    )


def test_the_changelog_begins_with_this_version() -> None:
    heads = re.findall(r"(?m)^## (\S+)", (ROOT / "CHANGELOG.md").read_text(encoding="utf-8"))
    assert hasim.__version__ == heads[0]

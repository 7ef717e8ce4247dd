"""Tests that the release metadata is consistent."""

import json
import re

import pytest

import hasim
from tests.support import ROOT


@pytest.mark.packaging
def test_version_matches_extension_and_citation() -> None:
    described = ROOT / "hasim" / "lab" / "labextensions" / "hasim" / "package.json"
    extension = json.loads(described.read_text(encoding="utf-8"))
    assert hasim.__version__ == extension["version"]
    assert (
        hasim.__version__
        == pytest.importorskip("yaml").safe_load((ROOT / "CITATION.cff").read_text(encoding="utf-8"))["version"]
    )


def test_latest_release_in_changelog_is_current_version() -> None:
    heads = re.findall(r"(?m)^## (\S+)", (ROOT / "CHANGELOG.md").read_text(encoding="utf-8"))
    assert hasim.__version__ == next(head for head in heads if head != "Unreleased")

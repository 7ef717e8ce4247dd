"""A digest file accepts only the results that it was generated from."""

from pathlib import Path

import pytest

from hasim.cib import parse_xml
from tests.support.digest_file import DigestFile


def test_changed_missing_and_additional_results_fail(tmp_path: Path) -> None:
    results = [("first", (0, "text")), ("second", parse_xml('<a><b id="1"/></a>'))]
    DigestFile(tmp_path / "digests", update=True).check(results)
    digests = DigestFile(tmp_path / "digests")
    digests.check(results)
    for wrong in ([results[0], ("second", parse_xml('<a><b id="2"/></a>'))], results[:1], results * 2):
        with pytest.raises(pytest.fail.Exception, match="--update-snapshots"):
            digests.check(wrong)

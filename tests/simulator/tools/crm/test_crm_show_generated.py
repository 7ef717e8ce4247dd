"""Tests that `crm configure show` matches the real crm on CIBs generated from Pacemaker's schemas."""

from collections import Counter

import pytest

from tests.support import generate_seeds, require_program
from tests.support.crm_oracle import CrmCall, CrmComparison, compare_calls, find_crash_site, get_real_crm, has_crashed
from tests.support.schema_cibs import generate_cib, list_schemas

CALLS = (CrmCall(("configure", "show")), CrmCall(("configure", "show", "xml")))


@pytest.mark.differential
@pytest.mark.exhaustive(sample=2)
@pytest.mark.parametrize("schema", list_schemas())
def test_show_matches_real_crm(schema, tmp_path):
    """Both sparse and dense configurations are generated."""
    require_program("crm")
    mismatches: list[CrmComparison] = []
    faults: Counter[str] = Counter()
    for seed, fill in zip(generate_seeds(3), (0.2, 0.5, 0.2), strict=True):
        for comparison in compare_calls(generate_cib(schema, seed, fill), CALLS, tmp_path):
            # Two of the oldest schemas allow content that cibadmin rejects.
            if "does not conform" in comparison.theirs.stderr:
                continue
            if has_crashed(comparison.theirs):
                assert find_crash_site(comparison.theirs), comparison.theirs.stderr
                faults[find_crash_site(comparison.theirs)] += 1
            elif not comparison.is_identical:
                mismatches.append(comparison)
    print(f"{schema}: {dict(faults)}")
    assert "\n".join(map(str, mismatches)) == ""


@pytest.mark.differential
def test_fork_server_matches_fresh_process(tmp_path):
    import subprocess

    program = require_program("crm")
    (tmp_path / "cib.xml").write_text(generate_cib("pacemaker-3.7", 5, plain=True), encoding="utf-8")
    environment = {
        "PATH": "/usr/sbin:/usr/bin:/sbin:/bin",
        "HOME": str(tmp_path),
        "CIB_file": str(tmp_path / "cib.xml"),
        "PYTHONUNBUFFERED": "1",  # Interleave the output of crm and its subprocesses as a terminal would.
    }
    for arguments in (("configure", "show"), ("configure", "show", "nosuch"), ("resource", "list"), ("nosuch",)):
        done = subprocess.run(
            [program, *arguments], env=environment, cwd=tmp_path, capture_output=True, text=True, input="", check=False
        )
        result = get_real_crm().run(arguments, "", tmp_path)
        assert (result.exit, result.stdout, result.stderr) == (done.returncode, done.stdout, done.stderr)

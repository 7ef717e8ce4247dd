"""Tests that the cell outputs of the lesson on setting up a cluster match its text."""

import pytest

from tests.support.lesson_runner import LessonRunner, get_cell_output


@pytest.mark.slow
@pytest.mark.parametrize("edition", ["en", "ja-pcs"])
def test_output_matches_text(lessons: LessonRunner, edition: str) -> None:
    notebook = lessons.run(edition, "03-cluster-setup.ipynb")
    expected = {
        "names": ["1 received"],
        "packages": ["2.1.5-"],
        "firewall": ["high-availability ssh"],
        "conf": ["totem {", "cluster_name: demo", "nodelist {", "two_node: 1", "2:\tconnected"],
        "status": ["Online: [ node1 node2 ]", "No resources", "pacemakerd", "pacemaker-schedulerd"],
        "verify": ["Resource start-up disabled since no STONITH resources"],
        "diagnose": ["1 received", "active\nactive", "1:\tdisconnected"],
    }
    if edition == "en":
        expected |= {cell: ["node1 reports node1 as online"] for cell in ("create", "new-key")}
        expected["boot"] = ["is-enabled pacemaker\nenabled"]
    else:
        expected["status"] += ["No stonith devices", "pacemaker: active/disabled"]
    for cell, parts in expected.items():
        assert [part for part in parts if part not in get_cell_output(notebook, cell)] == [], cell
    lines = get_cell_output(notebook, "compare").splitlines()
    sums = [line.split() for line in lines if "/etc" in line and "#" not in line]
    assert [len({digest for digest, path in sums if path.endswith(name)}) for name in ("conf", "authkey")] == [1, 2]

"""Tests that shortened names can still be told apart."""

import pytest

from hasim.plotting._axes import measure_text, shorten_names


@pytest.mark.parametrize(
    ("names", "expected"),
    [
        (["node1.lan", "node2.lan"], ["node1.lan", "node2.lan"]),
        (["server1.example.com", "server2.example.com"], ["server1", "server2"]),
        (["tokyo-production-db-a", "tokyo-production-db-b"], ["…-a", "…-b"]),
        (["vip", "filesystem-1-of-the-site", "filesystem-2-of-the-site"], None),
        (["server1.example.com", "server2.example.com", "quorum.example.org"], None),
        (["vip", *(f"rsc_prod_{role}_main_service" for role in ("app", "web", "db"))], None),
    ],
)
def test_labels_fit_and_differ(names: list[str], expected: list[str] | None) -> None:
    labels = list(shorten_names(names, 60, 10).values())
    assert len(set(labels)) == len(names)
    assert all(measure_text(label, 10) <= 60 for label in labels)
    assert expected in (labels, None)

"""Tests for the wording of triggers."""

from hasim import Cluster


def test_japanese_remark_follows_the_complete_verb() -> None:
    cluster = Cluster(["node1", "node2", "node3"], lang="ja")
    cluster.add_resource("web")
    cluster.partition(["node1"], ["node2", "node3"])
    statement, remark = cluster.downtime("web")["trigger"].iloc[-1].split("（")
    assert statement.endswith("されました")
    assert remark.endswith("）")

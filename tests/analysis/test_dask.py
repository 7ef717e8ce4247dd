"""`hasim check` on a Dask cluster: two workers on this machine, reached by the loopback only."""

from __future__ import annotations

import pytest

from hasim.analysis import Check
from hasim.importers import take

CLUSTER = """\
node 1: a
node 2: b
primitive app Dummy op monitor interval=10s
property stonith-enabled=false no-quorum-policy=ignore
"""


@pytest.mark.packaging
def test_a_dask_cluster_finds_the_same() -> None:
    distributed = pytest.importorskip("distributed")
    alone = Check(take(CLUSTER).session())
    list(alone.run(lambda: alone.search.tried < 24, 2))
    with (
        distributed.LocalCluster(
            n_workers=2, threads_per_worker=1, host="127.0.0.1", dashboard_address=None
        ) as cluster,
        distributed.Client(cluster) as client,
    ):
        shared = Check(take(CLUSTER).session(), client.get_executor())
        list(shared.run(lambda: shared.search.tried < 24, 2))
        assert shared.table == alone.table
        assert shared.findings() == alone.findings()
        assert list(shared.causes(shared.findings(), "en")) == list(alone.causes(alone.findings(), "en"))

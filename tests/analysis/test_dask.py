"""Test the outage search on a local Dask cluster."""

import pytest

from hasim.analysis import OutageSearch
from hasim.importers import parse_config
from hasim.session import Session

CLUSTER = """\
node 1: a
node 2: b
primitive app Dummy op monitor interval=10s
property stonith-enabled=false no-quorum-policy=ignore
"""


@pytest.mark.exhaustive
@pytest.mark.packaging
def test_dask_search_matches_serial() -> None:
    distributed = pytest.importorskip("distributed")
    serial = OutageSearch(Session._from_header(parse_config(CLUSTER).build_header()))
    list(serial.run(lambda: serial.trace_search.injection_count < 24, 2))
    with (
        distributed.LocalCluster(
            n_workers=2, threads_per_worker=1, host="127.0.0.1", dashboard_address=None
        ) as cluster,
        distributed.Client(cluster) as client,
    ):
        shared = OutageSearch(Session._from_header(parse_config(CLUSTER).build_header()), client.get_executor())
        list(shared.run(lambda: shared.trace_search.injection_count < 24, 2))
        assert shared.failover_table == serial.failover_table
        assert shared.list_findings() == serial.list_findings()
        assert list(shared.diagnose(shared.list_findings(), "en")) == list(
            serial.diagnose(serial.list_findings(), "en")
        )

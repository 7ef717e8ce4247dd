"""Tests that DataFrames have the same columns and dtypes with and without rows."""

import pytest

from hasim.replay.dataframes import build_frame
from hasim.session import Session

DTYPES = {"time": float, "node": str, "count": "int64", "active": bool}


def test_empty_frame_keeps_dtypes() -> None:
    empty, filled = build_frame([], DTYPES), build_frame(iter([(1, "node1", 2, True)]), DTYPES)
    assert list(empty.columns) == list(DTYPES)
    assert empty.dtypes.equals(filled.dtypes)
    assert [dtype.kind for dtype in empty.dtypes] == ["f", "O", "i", "b"]


def test_none_becomes_nan_in_float_column() -> None:
    assert build_frame([(None,), (1,)], {"end": float})["end"].isna().tolist() == [True, False]


@pytest.mark.slow
def test_events_and_scores_keep_dtypes_without_cluster() -> None:
    bare, running = Session("bare"), Session("tutorial")
    running.run("node1", "crm node standby node1")
    running.settle()
    for empty, filled in ((bare.events(), running.events()), (bare.scores(), running.scores())):
        assert empty.empty
        assert not filled.empty
        assert empty.dtypes.equals(filled.dtypes)


def test_downtime_includes_lost_disk_that_no_monitor_detects() -> None:
    session = Session("two-servers")
    session.run("node1", "mkdir -p /srv/web; mkfs.xfs /dev/sdb1; crm configure property stonith-enabled=false")
    session.run("node1", "crm configure primitive fs Filesystem params device=/dev/sdb1 directory=/srv/web fstype=xfs")
    session.settle()
    session.fault("disk-lost", node="node1", disk="/dev/sdb")
    session.wait(600)
    session.fault("disk-found", node="node1", disk="/dev/sdb")
    session.wait(5)
    assert (session.running()["fs"], session.downtime("fs").seconds.tolist()) == (["node1"], [600])

"""Tests that DataFrames have the same columns and dtypes with and without rows."""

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


def test_events_and_scores_keep_dtypes_without_cluster() -> None:
    bare, running = Session("bare"), Session("tutorial")
    running.run("node1", "crm node standby node1")
    running.settle()
    for empty, filled in ((bare.events(), running.events()), (bare.scores(), running.scores())):
        assert empty.empty
        assert not filled.empty
        assert empty.dtypes.equals(filled.dtypes)

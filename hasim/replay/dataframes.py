"""Construction of DataFrames. pandas is imported on first use."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    import pandas as pd


def build_frame(rows: Iterable[Sequence[Any]], dtypes: Mapping[str, Any]) -> pd.DataFrame:
    """Build a DataFrame with the columns and types in `dtypes`, even if there are no rows."""
    import pandas as pd

    return pd.DataFrame([tuple(row) for row in rows], columns=list(dtypes)).astype(dict(dtypes))

"""Development tools that the tests, benchmarks and documentation share. Run them with ``python -m scripts.NAME``."""

import os
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
_CANDIDATES = (ROOT.parent / "shared", ROOT / ".reference")
RECORDINGS = Path(os.environ.get("HASIM_REFERENCE") or next(filter(Path.exists, _CANDIDATES), _CANDIDATES[-1]))
"""The folder of reference data that is not part of the repository."""

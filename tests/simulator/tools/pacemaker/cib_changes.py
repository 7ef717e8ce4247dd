"""Apply seeded random mutations to the structure of a CIB.

`mutate_cib(text, seed)` applies up to eight changes, each of which keeps the CIB valid.
"""

from tests.simulator.tools.pacemaker import cib_changes_configuration as configuration
from tests.simulator.tools.pacemaker import cib_changes_status as status
from tests.simulator.tools.pacemaker.cib_draft import MutableCib

__all__ = ["mutate_cib"]


def mutate_cib(text: str, seed: int, most: int = 8) -> str:
    """Return the CIB with random changes applied."""
    draft = MutableCib(text, seed)
    for _ in range(draft.random.randint(1, most)):
        draft.one(*draft.one(configuration.CHANGES, status.CHANGES))(draft)
    return draft.text()

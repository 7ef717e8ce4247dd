"""Which finding is told first."""

from hasim.analysis.outage_search import Check
from hasim.analysis.ranking import worst
from hasim.importers import take
from tests.analysis.configurations import DATA

ALONE = """\
node 1: a
node 2: b
node 3: c
primitive app Dummy op monitor interval=10s
location only app -inf: b
location never app -inf: c
property stonith-enabled=false
"""


def told(text: str, longest: int) -> list[tuple[str, int]]:
    """The last event of each finding, and how many others are like it."""
    check = Check(take(text).session())
    for _ in check.run(lambda: check.search.tried < 60, longest):
        pass
    return [("+".join(event.kind for event in each.way.events), len(each.like)) for each in worst(check.findings())]


def test_lost_data_comes_before_everything_else() -> None:
    check = Check(take(DATA).session())
    for _ in check.run(lambda: check.search.tried < 60, 2):
        pass
    torn = [any(one.kind == "data" for one in each.way.outcomes) for each in worst(check.findings())]
    assert torn[0]
    assert torn == sorted(torn, reverse=True)


def test_single_faults_of_one_kind_are_told_once_and_series_after_them() -> None:
    found = told(ALONE, 2)
    kinds = [kind for kind, _ in found]
    assert len(set(kinds)) >= 2
    assert len([kind for kind in kinds if "+" not in kind]) == len({kind for kind in kinds if "+" not in kind})
    assert kinds == sorted(kinds, key=lambda kind: kind.count("+"))

"""The verdict of a check, shared by the command line, the Python API and the Board."""

from dataclasses import dataclass
from enum import StrEnum
from typing import Final

from hasim.i18n import translate

DEFAULT_MAX_DOWNTIME_SECONDS: Final = 300
"""The longest recovery from a single fault that passes a check, unless another limit is given."""


class Verdict(StrEnum):
    """The overall result of a check. ``hasim check`` exits with 0 (pass), 1 (fail), or 2 (inconclusive).

    Examples
    --------
    >>> [str(verdict) for verdict in Verdict]
    ['pass', 'fail', 'inconclusive']
    """

    PASS = "pass"
    FAIL = "fail"
    INCONCLUSIVE = "inconclusive"


@dataclass(frozen=True, slots=True)
class CheckResult:
    """The findings of a check and the reasons it is incomplete, if any.

    Attributes
    ----------
    failures : tuple of str
        Baseline keys of the findings that fail the check.
    gaps : tuple of str
        One sentence for each reason why the analysis is incomplete or may not describe the real cluster.
    accepted_count : int
        The number of findings that a baseline accepts.
    max_downtime : float
        The limit on the recovery from a single fault, in seconds.

    Examples
    --------
    >>> CheckResult(failures=("power-off:a web=down",)).verdict
    <Verdict.FAIL: 'fail'>
    >>> CheckResult(gaps=("3 single faults were not tried.",)).verdict
    <Verdict.INCONCLUSIVE: 'inconclusive'>
    """

    failures: tuple[str, ...] = ()
    gaps: tuple[str, ...] = ()
    accepted_count: int = 0
    max_downtime: float = DEFAULT_MAX_DOWNTIME_SECONDS

    @property
    def verdict(self) -> Verdict:
        """INCONCLUSIVE if there are any gaps, FAIL if there are failures but no gaps, and PASS otherwise."""
        if self.gaps:
            return Verdict.INCONCLUSIVE
        return Verdict.FAIL if self.failures else Verdict.PASS

    def describe(self, lang: str = "en") -> str:
        """State the verdict in one sentence in the language `lang`, without the `gaps`."""
        if self.verdict is Verdict.INCONCLUSIVE:
            return translate("check.verdict.inconclusive", lang)
        if self.verdict is Verdict.FAIL:
            return translate("check.verdict.fail", lang, count=len(self.failures))
        if self.accepted_count:
            return translate("check.verdict.accepted", lang, count=self.accepted_count)
        return translate("check.verdict.pass", lang, seconds=f"{self.max_downtime:g}")


def apply_baseline(
    required: tuple[str, ...], optional: tuple[str, ...], gaps: tuple[str, ...], baseline: frozenset[str] | None
) -> CheckResult:
    """Build a result from finding keys. The `optional` keys (event sequences) count only if there is a baseline."""
    if baseline is None:
        return CheckResult(required, gaps)
    keys = dict.fromkeys((*required, *optional))
    failures = tuple(key for key in keys if key not in baseline)
    return CheckResult(failures, gaps, len(keys) - len(failures))

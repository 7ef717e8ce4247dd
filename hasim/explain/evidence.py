"""Finds the evidence for causes: lines of the configuration, results of operations."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from datetime import datetime, tzinfo

from hasim.explain.cause import Cause
from hasim.explain.origins import Origins
from hasim.explain.wording import result_of
from hasim.i18n import say
from hasim.pacemaker.scheduler.cluster import Cluster


class Evidence:
    """Finds the evidence for causes in one cluster, with times in the time zone `zone`.

    The configuration is only converted to text if that is needed.
    """

    def __init__(self, cluster: Cluster, zone: tzinfo) -> None:
        self._cluster, self._zone = cluster, zone
        self._origins: Origins | None = None

    def lines(self, causes: Iterable[Cause], lang: str) -> tuple[str, ...]:
        """One line for each piece of evidence, without repetitions."""
        found: dict[str, None] = {}
        for cause in causes:
            about = cause.fields.get("resource", "")
            for id_ in (*cause.elements, *(link.id for link in cause.through)):
                for line in self._of(id_, about, lang):
                    found.setdefault(line)
        return tuple(found)

    def _of(self, id_: str, about: str, lang: str) -> Iterator[str]:
        if not id_:
            return
        for each in self._cluster.failures:
            if each.operation.id == id_:
                operation = each.operation
                when = datetime.fromtimestamp(max(operation.last_rc_change, 0), self._zone)
                yield say(
                    "evidence.operation",
                    lang,
                    resource=each.resource.name,
                    operation=operation.operation,
                    node=each.node.name,
                    result=result_of(operation.rc, operation.status, operation.exit_reason),
                    when=f"{when:%Y-%m-%d %H:%M:%S %Z}",
                )
                return
        if self._origins is None:
            self._origins = Origins(self._cluster.cib)
        line = self._origins.of_id(id_) or self._origins.of_option(id_, about)
        if line:
            yield line

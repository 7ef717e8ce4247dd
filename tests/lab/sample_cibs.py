"""Sample configurations for import tests. One can be simulated, and the other is too large."""

from tests.support.cib_xml import cib, primitive, promotable

LIVE_CIB = cib(
    primitive("sap", "ocf:heartbeat:SAPInstance") + promotable(primitive("pg", "ocf:heartbeat:pgsqlms"), "pgs"),
    ["alpha", "beta"],
    **{"no-quorum-policy": "ignore"},
)
MANY = '<meta_attributes id="m"><nvpair id="n" name="clone-max" value="101"/></meta_attributes>'
LARGE_CLONE = f'<clone id="c">{MANY}{primitive("each", "ocf:pacemaker:Dummy")}</clone>'
STATIC_CIB = cib(LARGE_CLONE + primitive("a", "ocf:pacemaker:Dummy"), ["alpha", "beta"])

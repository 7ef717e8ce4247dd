"""Configurations for the tests of constraints, transitions and scores."""

import pytest

from hasim.core.cib import Cib
from hasim.core.scheduler import Decision
from hasim.views.session_protocol import find_scheduler_input
from tests.support.sample_sessions import is_supported, load_recorded_cib

ALL_CONSTRAINT_KINDS = """<cib validate-with="pacemaker-3.9"><configuration><crm_config/>
<nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes>
<resources>
  <primitive id="a" class="ocf" provider="pacemaker" type="Dummy"/>
  <primitive id="b" class="ocf" provider="pacemaker" type="Dummy"/>
  <group id="g"><primitive id="c" class="ocf" provider="pacemaker" type="Dummy"/>
    <primitive id="d" class="ocf" provider="pacemaker" type="Dummy"/></group>
  <clone id="k"><primitive id="e" class="ocf" provider="pacemaker" type="Dummy"/></clone>
</resources>
<constraints>
  <rsc_location id="likes" rsc="a" node="n1" score="100"/>
  <rsc_location id="never" rsc="g" node="n2" score="-INFINITY"/>
  <rsc_location id="ruled" rsc="b"><rule id="r" score="50"><expression id="x" attribute="#uname" operation="eq"
    value="n2"/></rule></rsc_location>
  <rsc_location id="idle" rsc="b"><rule id="r2" score="-INFINITY"><expression id="x2" attribute="disk" operation="eq"
    value="full"/></rule></rsc_location>
  <rsc_colocation id="with" rsc="d" with-rsc="a" score="INFINITY"/>
  <rsc_colocation id="roles" rsc="a" with-rsc="k" with-rsc-role="Promoted" score="-5"/>
  <rsc_order id="after" first="a" then="g"/>
  <rsc_order id="sets"><resource_set id="s1"><resource_ref id="a"/><resource_ref id="b"/></resource_set>
    <resource_set id="s2" sequential="false"><resource_ref id="g"/><resource_ref id="k"/></resource_set></rsc_order>
  <rsc_ticket id="tick" rsc="k" ticket="T" loss-policy="stop"/>
</constraints></configuration><status/></cib>"""


def load_case(name: str) -> tuple[Cib, Decision]:
    """Return a recorded CIB and the scheduler's result, or skip the test if the CIB is unsupported."""
    cib = load_recorded_cib(name)
    if not is_supported(cib):
        pytest.skip("not applicable: unsupported configuration")
    current = find_scheduler_input(cib)
    assert current is not None
    return cib, current.decision

"""Tests for reading the parameters of primitives."""

import pytest

from hasim.core.cib import Element, parse_xml
from hasim.simulator.stack.primitive_lookup import list_primitives_in, read_parameters


@pytest.mark.parametrize(("template_score", "expected"), [(0, "/run/own"), (1, "/run/template")])
def test_own_parameter_wins_unless_template_has_higher_score(template_score: int, expected: str) -> None:
    resources = parse_xml(f"""<resources>
      <template id="base" class="ocf" provider="pacemaker" type="Dummy">
        <instance_attributes id="base-params" score="{template_score}">
          <nvpair id="base-state" name="state" value="/run/template"/>
          <nvpair id="base-fake" name="fake" value="inherited"/>
        </instance_attributes>
      </template>
      <primitive id="app" template="base">
        <instance_attributes id="app-params">
          <nvpair id="app-state" name="state" value="/run/own"/>
        </instance_attributes>
      </primitive>
    </resources>""")
    (primitive,) = list_primitives_in(resources)
    parameters = read_parameters(primitive, Element("configuration", {}, (resources,)))
    assert parameters["state"] == expected
    assert parameters["fake"] == "inherited"

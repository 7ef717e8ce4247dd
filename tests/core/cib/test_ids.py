"""Compare ID validation with the real crm_verify."""

from pathlib import Path

import pytest

from hasim.core.cib import Cib
from hasim.core.cib.ids import find_invalid_ids, is_id
from hasim.core.cib.schema.integrity import find_schema_violations
from tests.support import require_program
from tests.support.malformed_cibs import MALICIOUS_NAMES, document, primitive
from tests.support.scheduler_oracle import run_real

NAMES = ("web", "_x", "a.b-c_1", "ウェブ", "a·b", "é", "1web", "-x", ".x", "we:b", "a b", "", "a$", "a/b", "a,b", "a@b")
SCHEMAS = ("pacemaker-3.9", "pacemaker-2.10", "pacemaker-1.2")


@pytest.mark.exhaustive(sample=1)
@pytest.mark.differential
@pytest.mark.parametrize("schema", SCHEMAS)
def test_id_validation_matches_crm_verify(tmp_path: Path, schema: str) -> None:
    require_program("crm_verify")
    empty = Cib.parse(document(primitive("web"))).with_root_attributes({"validate-with": schema})
    (one,) = empty.resources.children
    for name in (
        *NAMES,
        *(text for text in MALICIOUS_NAMES if "\x1b" not in text),
    ):  # XML does not allow the escape character.
        cib = empty.edit(one, one.with_attributes({"id": name}))
        (tmp_path / "cib.xml").write_text(cib.text(), encoding="utf-8")
        refused = "Type ID doesn't allow" in run_real("crm_verify", ["-x", str(tmp_path / "cib.xml")]).stderr
        assert is_id(name) is not refused, name
        assert any("Type ID doesn't allow" in line for line in find_schema_violations(cib)) is refused, name


def test_node_ids_and_references_accept_any_text() -> None:
    text = document(primitive("a"), more='<tags><tag id="t"><obj_ref id="not this"/></tag></tags>')
    assert list(find_invalid_ids(Cib.parse(text).configuration)) == []

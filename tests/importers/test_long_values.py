"""Tests that long values are processed in linear time. A quadratic pattern would make them run for many minutes."""

import pytest

from hasim.core.cib.secrets import MASK, mask_text
from hasim.importers import parse_config
from hasim.session import Session
from tests.support.cib_xml import cib, primitive

pytestmark = pytest.mark.slow

LENGTH = 100_000


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("unit", ["a", "1", " ", "A1"])
def test_long_description_and_parameter_are_imported(unit: str) -> None:
    text = f"x{unit * (LENGTH // len(unit))}x"
    resource = primitive("app", "ocf:pacemaker:Dummy", state=text)
    config = parse_config(cib(resource.replace("<primitive ", f'<primitive description="{text}" ', 1)))
    assert ["app"] == list(Session._from_header(config.build_header()).running())


@pytest.mark.parametrize("unit", [" ", "\n"])
def test_long_whitespace_in_pcs_output_is_parsed(unit: str) -> None:
    text = f"Resources:\n Resource: a (class=ocf provider=pacemaker type=Dummy)\n  Description: x{unit * LENGTH}x\n"
    assert 1 == parse_config(text).resource_count


@pytest.mark.parametrize("unit", [";", "a=", "a:", "a/", "://a:", 'pw="', "-p '", "echo ", "-n a ", "sqlplus "])
def test_masking_handles_repeated_secret_prefixes(unit: str) -> None:
    assert mask_text(unit * (LENGTH // len(unit)) + "\n\npassword=x").endswith(MASK)

"""Tests for rejecting unrealistic scheduler input."""

import pytest

from hasim.core.cib import CibError
from hasim.core.scheduler.unpack.cib import unpack_cluster
from tests.support.scheduler_inputs import NOW, cib, collective, primitive

BUNDLE = '<bundle id="b"><podman image="i" replicas="2000000000"/></bundle>'


@pytest.mark.parametrize(
    ("resource", "message"),
    [
        (collective("clone", "c", primitive("a"), clone_max=2_000_000_000), "clone c: clone-max is 2000000000"),
        (BUNDLE, "bundle b: replicas is 2000000000"),
    ],
)
def test_excessive_instance_count_raises(resource: str, message: str) -> None:
    with pytest.raises(CibError, match=message):
        unpack_cluster(cib(resource), NOW)

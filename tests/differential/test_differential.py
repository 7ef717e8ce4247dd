"""Compare hasim with the real ``crm_simulate`` on generated clusters, allowing only known differences.

By default, the same few hundred clusters are generated on every run. Set `HASIM_EXAMPLES=2000` to generate that many
with a new seed.
"""

import re
import tarfile
from collections.abc import Iterator
from pathlib import Path

import pytest
from hypothesis import Phase, given, settings
from hypothesis import strategies as st
from hypothesis.stateful import RuleBasedStateMachine, initialize, invariant, rule

from hasim.core.cib import Cib, Element
from tests.support import DATA, require_program
from tests.support.cib_strategies import NOW, ClusterFeatures, clusters, make_settings, name_value_set
from tests.support.known_differences import find_unexplained_differences
from tests.support.scheduler_oracle import get_real_version, query_real, query_simulated, run_real

KINDS = {
    "primitives": ClusterFeatures(groups=False, clones=False),
    "groups": ClusterFeatures(clones=False),
    "clones": ClusterFeatures(groups=False, colocations=False, promotable=False),
    "promotables": ClusterFeatures(max_resources=3, groups=False),
    "everything": ClusterFeatures(),
}


@pytest.fixture(scope="module")
def simulator() -> str:
    """The path of crm_simulate 2.1.5. The known differences are cataloged only for this version."""
    program = require_program("crm_simulate")
    version = get_real_version(program)
    if not version.startswith("2.1.5"):
        pytest.skip(f"crm_simulate is of version {version}, and only 2.1.5's differences have names")
    return program


def check(program: str, cib: Cib, path: Path) -> None:
    """Write `cib` to `path` and assert that both programs produce the same results."""
    path.write_text(cib.text(), encoding="utf-8")
    theirs = query_real(program, path)
    if theirs is not None:
        assert find_unexplained_differences(cib, theirs, query_simulated(path)) == {}, path.read_text(encoding="utf-8")


@pytest.mark.exhaustive(sample=2)
@pytest.mark.differential
@pytest.mark.parametrize("kind", KINDS)
def test_generated_clusters_match_real_program(kind: str, simulator: str, tmp_path: Path) -> None:
    @make_settings(100)
    @given(clusters(KINDS[kind]))
    def compare(cib: Cib) -> None:
        check(simulator, cib, tmp_path / "cib.xml")

    compare()


class EvolvingCluster(RuleBasedStateMachine):
    """A state machine that repeatedly changes a cluster and continues from the CIB that the real program writes."""

    program = ""
    folder = Path()

    def __init__(self) -> None:
        super().__init__()
        self.cib = Cib.empty()
        self.injections: list[str] = []

    @initialize(
        cib=clusters(ClusterFeatures(max_nodes=4, max_resources=3, history=False, failures=False, colocations=False))
    )
    def begin(self, cib: Cib) -> None:
        self.cib = cib

    @property
    def _nodes(self) -> list[str]:
        return [node.get("uname", "") or "" for node in self.cib.nodes.children]

    @property
    def _primitives(self) -> list[str]:
        return [element.id for element in self.cib.resources.walk() if element.tag == "primitive"]

    @rule(number=st.integers(0, 3), value=st.sampled_from(("on", "off")))
    def standby(self, number: int, value: str) -> None:
        """Set a node's standby attribute."""
        node = self.cib.nodes.children[number % len(self._nodes)]
        values = name_value_set("instance_attributes", f"nodes-{node.id}", {"standby": value})
        self.cib = self.cib.edit(node, node.with_children(values))

    @rule(number=st.integers(0, 3), option=st.sampled_from(("-u", "-d", "-f")))
    def change_node_state(self, number: int, option: str) -> None:
        """Simulate a node joining, leaving, or failing."""
        self.injections += [option, self._nodes[number % len(self._nodes)]]

    @rule(number=st.integers(0, 5), where=st.integers(0, 3), rc=st.sampled_from((1, 7)))
    def fail_monitor(self, number: int, where: int, rc: int) -> None:
        """Inject a failure of a recurring monitor."""
        resource = self._primitives[number % len(self._primitives)]
        node = self._nodes[where % len(self._nodes)]
        self.injections += ["-i", f"{resource}_monitor_10000@{node}={rc}"]

    @rule(number=st.integers(0, 5), role=st.sampled_from(("Started", "Stopped")))
    def target_role(self, number: int, role: str) -> None:
        """Set a resource's target role to Started or Stopped."""
        primitive = self.cib.by_id(self._primitives[number % len(self._primitives)])
        assert primitive is not None
        kept = [child for child in primitive.children if child.tag != "meta_attributes"]
        values = name_value_set("meta_attributes", f"{primitive.id}-meta", {"target-role": role})
        self.cib = self.cib.edit(primitive, primitive.with_children([*values, *kept]))

    @rule(number=st.integers(0, 5), where=st.integers(0, 3), score=st.sampled_from(("INFINITY", "-INFINITY", "50")))
    def move(self, number: int, where: int, score: str) -> None:
        """Add a location constraint."""
        id = f"move-{len(self.cib.constraints.children)}"
        resource = self.cib.resources.children[number % len(self.cib.resources.children)].id
        attributes = {"id": id, "rsc": resource, "node": self._nodes[where % len(self._nodes)], "score": score}
        constraints = self.cib.constraints.with_child(Element("rsc_location", attributes))
        self.cib = self.cib.with_section(constraints)

    @rule()
    def advance_time(self) -> None:
        """Advance the clock by one hour."""
        now = int(self.cib.root.get("execution-date") or NOW)
        self.cib = self.cib.with_root_attributes({"execution-date": str(now + 3600)})

    @invariant()
    def check_against_real_program(self) -> None:
        if not self.program or not self.cib.nodes.children:
            return
        path = self.folder / "living.xml"
        path.write_text(self.cib.text(), encoding="utf-8")
        if self.injections:
            injected = run_real(self.program, ["-x", str(path), *self.injections, "-I", str(path)])
            self.injections = []
            if injected.exit != 0:
                return
            self.cib = self._read(path)
        check(self.program, self.cib, path)
        after = self.folder / "after.xml"
        played = run_real(self.program, ["-x", str(path), "-S", "-O", str(after)])
        # The two programs interpret the history of a canceled operation differently.
        if played.exit == 0 and " cancel=" not in played.stdout:
            self.cib = self._read(after)

    def _read(self, path: Path) -> Cib:
        """Read a CIB written by the real program, replacing wall-clock timestamps with the cluster's time."""
        cib = Cib.parse(path.read_text(encoding="utf-8"))
        now = cib.root.get("execution-date") or str(NOW)
        wall_clock = re.compile(r'(last-rc-change|value)="(\d{10})"')
        text = wall_clock.sub(lambda found: f'{found[1]}="{min(found[2], now)}"', cib.text())
        return Cib.parse(text)


@pytest.mark.differential
def test_evolving_cluster_matches_real_program(simulator: str, tmp_path: Path) -> None:
    EvolvingCluster.program, EvolvingCluster.folder = simulator, tmp_path
    machine = EvolvingCluster.TestCase
    machine.settings = settings(make_settings(15), stateful_step_count=6, phases=(Phase.explicit, Phase.generate))
    machine("runTest").runTest()


def read_stored_cibs() -> Iterator[tuple[str, bytes]]:
    """Yield 30 stored CIBs for each entry in `KINDS`. Generated CIBs would vary between Hypothesis versions."""
    with tarfile.open(DATA / "generated-cibs.tar.xz") as archive:
        for member in archive:
            yield member.name, archive.extractfile(member).read()


@pytest.mark.differential
@pytest.mark.exhaustive
def test_stored_cibs_match_real_program(simulator: str, tmp_path: Path) -> None:
    for name, data in read_stored_cibs():
        check(simulator, Cib.parse(data), tmp_path / name)

"""Generate random crm commands for any CIB, for differential testing.

The tests run a small sample. ``python -m tests.simulator.tools.crm.command_fuzzer --cases 200 --seed 1`` runs any
number of cases on the recorded CIBs and reports the differences.
"""

import argparse
import random
import re
import shlex
import tempfile
from collections import Counter
from collections.abc import Callable, Iterator
from pathlib import Path

from hasim.core.cib import Cib
from tests.simulator.tools.crm.statement_fuzzer import StatementFuzzer
from tests.support import list_recordings
from tests.support.crm_oracle import CrmCall, CrmComparison, SimulatedCrm, compare_calls

KINDS = (
    *("primitive", "group", "clone", "ms", "node", "location", "colocation", "order", "property"),
    *("rsc_ticket", "tag", "rsc_template", "op_defaults"),
)
VALUES = ("1", "10s", "foo", "INFINITY", "-INFINITY", "true", "false", "0", "", "a b", "Stopped", "Master", "$id=x")


class CommandFuzzer(StatementFuzzer):
    """A generator of crm commands that refer to objects in a CIB or to objects that `StatementFuzzer` creates."""

    def __init__(self, seed: int, cib: str) -> None:
        super().__init__(seed)
        self.cib = cib
        elements = list(Cib.parse(cib).configuration.walk())
        self.ids = [element.id for element in elements if element.tag in RESOURCES]
        self.primitives = [element.id for element in elements if element.tag == "primitive" and element.id]
        self.groups = [element.id for element in elements if element.tag == "group"]
        self.all = [element.id for element in elements if element.tag in OBJECTS]
        self.nodes = [element.get("uname", "") or "" for element in elements if element.tag == "node"]

    def id(self) -> str:
        """Choose an ID, which usually belongs to an existing object."""
        known = self.random.choice([self.ids, self.all, self.ids])
        return self.random.choice(known) if known and self.random.random() < 0.8 else super().id()

    def member(self) -> str:
        return self.primitive_id()

    def primitive_id(self) -> str:
        known = self.primitives
        return self.random.choice(known) if known and self.random.random() < 0.8 else super().primitive_id()

    def node(self) -> str:
        return self.random.choice(self.nodes) if self.nodes and self.random.random() < 0.8 else self.one("node1", "x")

    def group(self) -> str:
        return self.random.choice(self.groups) if self.groups and self.random.random() < 0.8 else self.id()

    def filter(self) -> str:
        return self.random.choice(
            [
                self.id,
                lambda: f"type:{self.one(*KINDS)}",
                lambda: f"related:{self.id()}",
                lambda: f"tag:{self.id()}",
                lambda: f"{self.id()[:2]}*",
                lambda: f"*{self.id()[-2:]}",
                self.node,
            ]
        )()

    def show(self) -> str:
        words = [self.filter() for _ in range(self.random.randint(0, 3))]
        return " ".join(["show", self.one("", "", "xml", "changed"), *words])

    def edit(self) -> str:
        """Generate a change to an existing object."""
        return self.random.choice(
            [
                lambda: f"delete {' '.join(self.id() for _ in range(self.random.randint(1, 3)))}",
                lambda: f"delete {self.one('', '--force')} {self.id()}",
                lambda: f"rename {self.id()} {self.one('new1', 'new2', self.id())}",
                lambda: f"modgroup {self.group()} {self.one('add', 'remove')} {self.primitive_id()}",
                lambda: f"modgroup {self.group()} add {self.primitive_id()} {self.one('before', 'after')} {self.id()}",
                lambda: f"group {self.one('gn', self.group())} {self.primitive_id()} {self.primitive_id()}",
                lambda: f"clone {self.one('cn', self.id())} {self.id()} {self.one('', 'meta interleave=true')}",
                lambda: f"location {self.one('ln', self.id())} {self.id()} {self.one('10:', 'inf:')} {self.node()}",
                lambda: f"location ln2 {self.id()} {self.rule()}",
                lambda: f"colocation kn {self.one('inf:', '-5:')} {self.id()}{self.role()} {self.id()}{self.role()}",
                lambda: f"order on {self.one('Mandatory:', '')} {self.id()}{self.action()} {self.id()}",
                lambda: f"tag tn {self.id()} {self.id()}",
                lambda: f"node {self.node()} {self.one('attributes a=b', 'utilization cpu=3', '')}",
                lambda: f"monitor {self.id()} {self.one('10s', '10s:20s')}",
                lambda: f"set {self.id()}.{self.one('fake', 'monitor.timeout', 'start.timeout')} {self.one(*VALUES)!r}",
                lambda: f"property {self.one('batch-limit', 'stonith-enabled', 'foo')}={self.one(*VALUES)!r}",
                lambda: f"rsc_defaults {self.one('resource-stickiness', 'foo')}=1",
                lambda: self.one("verify", "refresh", "erase", "erase nodes", "get_property cluster-delay"),
                lambda: f"{self.one('show', 'delete')} {self.primitive_id()} {self.primitive_id()}",
                lambda: f"{self.one('verify', 'commit', 'commit', 'save x.crm', 'validate-all ' + self.id())}",
                self.random.choice(self.statements),
            ]
        )()

    def operate(self) -> str:
        """Generate a command outside the configure level."""
        return self.random.choice(
            [
                lambda: f"resource {self.one('start', 'stop', 'manage', 'unmanage', 'promote', 'demote')} {self.id()}",
                lambda: f"resource {self.one('status', 'locate', 'constraints', 'restart', 'clear')} {self.id()}",
                lambda: f"resource {self.one('move', 'ban')} {self.id()} {self.one('', self.node(), 'force')}",
                lambda: f"resource maintenance {self.id()} {self.one('', 'on', 'off')}",
                lambda: f"resource meta {self.id()} {self.one('show', 'delete', 'set')} priority {self.one('', '5')}",
                lambda: f"resource param {self.id()} {self.one('show', 'delete', 'set')} fake {self.one('', '5')}",
                lambda: f"resource utilization {self.id()} {self.one('show', 'delete', 'set')} cpu {self.one('', '5')}",
                lambda: f"resource failcount {self.id()} {self.one('show', 'delete')} {self.node()}",
                lambda: self.one("resource status", "resource operations", "node show"),
                lambda: f"node {self.one('show', 'standby', 'online', 'maintenance', 'ready')} {self.node()}",
                lambda: f"node attribute {self.node()} {self.one('show', 'set')} x {self.one('', '1')}",
                lambda: f"node utilization {self.node()} {self.one('show', 'set')} cpu {self.one('', '1')}",
                lambda: f"maintenance {self.one('on', 'off')} {self.id()}",
            ]
        )()

    def show_configuration(self, form: str) -> str:
        """Return the configuration as the simulated crm shows it."""
        with tempfile.TemporaryDirectory() as folder:
            return SimulatedCrm(self.cib, Path(folder)).run(("configure", "show", *form.split()), "").stdout

    def mutate_configuration(self) -> str:
        """Return the configuration text with random manual edits."""
        text = self.show_configuration("")
        statements = text.replace("\\\n", "\0").split("\n")[:-1]
        statements = [
            statement for statement in statements if not statement.startswith("xml")
        ]  # Errors in xml statements come from lxml and are not reproduced.
        for _ in range(self.random.randint(1, 4)):
            if not statements:
                break
            at = self.random.randrange(len(statements))
            words = statements[at].split(" ")
            place = self.random.randrange(len(words))
            self.random.choice(
                [
                    lambda at=at: statements.pop(at),
                    lambda at=at: statements.append(statements[at]),
                    lambda at=at: statements.insert(0, statements.pop(at)),
                    lambda words=words, place=place: words.pop(place),
                    lambda words=words, place=place: words.insert(place, self.id()),
                    lambda words=words, place=place: words.__setitem__(place, words[place] + "x"),
                    lambda words=words, place=place: words.insert(place, "meta priority=3"),
                    lambda words=words: words.append("params fake=7"),
                    lambda at=at: statements.insert(at, self.edit()),
                ]
            )()
            if at < len(statements) and words:
                statements[at] = " ".join(words)
        return "\n".join(statements).replace("\0", "\\\n") + "\n"

    def calls(self) -> Iterator[CrmCall]:
        """Generate calls for the CIB."""
        options = [["-F"], ["-n"], [], [], []]
        makers: list[Callable[[], CrmCall]] = [
            self.batch,
            self.batch,
            lambda: CrmCall(("configure",), self.lines(self.edit, self.show)),
            lambda: CrmCall((), f"configure\n{self.lines(self.edit, self.show)}commit\nup\n{self.operate()}\n"),
            lambda: CrmCall(
                ("configure", "load", self.one("update", "replace", "push"), "-"), self.mutate_configuration()
            ),
            lambda: CrmCall((*self.random.choice(options), *_words(f"configure {self.edit()}"))),
            lambda: CrmCall(_words(f"configure {self.show()}")),
        ]
        for _ in range(4):
            yield self.random.choice(makers)()

    def batch(self) -> CrmCall:
        makers = (self.operate, lambda: f"configure {self.edit()}", lambda: f"configure {self.show()}")
        return CrmCall(("-f", "-"), self.lines(*makers))

    def lines(self, *makers: Callable[[], str]) -> str:
        return "".join(f"{self.random.choice(makers)()}\n" for _ in range(self.random.randint(2, 7)))


RESOURCES = ("primitive", "group", "clone", "master", "bundle", "template")
OBJECTS = (*RESOURCES, "rsc_location", "rsc_colocation", "rsc_order", "rsc_ticket", "tag", "cluster_property_set")


def _words(line: str) -> tuple[str, ...]:
    try:
        return tuple(shlex.split(line))
    except ValueError:
        return tuple(line.split())


def update_feature_set(text: str) -> str:
    """Return the CIB with a current feature set, as a running cluster would have.

    With a much older feature set, crm stores changes in a patch format that cannot express reordered elements.
    """
    return Cib.parse(text).with_root_attributes({"crm_feature_set": "3.16.1"}).text()


def without_comments(text: str) -> str:
    """Remove comments, which crm moves each time it writes the CIB."""
    return re.sub(r"(?s)<!--.*?-->", "", text)


def compare_on_recorded_cib(seed: int, folder: Path) -> Iterator[CrmComparison]:
    """Run random calls on a recorded CIB through the real and the simulated crm, and yield the comparisons."""
    paths = list_recordings("peer/xml", "*.xml")
    cib = without_comments(
        update_feature_set(paths[random.Random(seed).randrange(len(paths))].read_text(encoding="utf-8"))
    )
    yield from compare_calls(cib, CommandFuzzer(seed, cib).calls(), folder)


HOST_AGENT_MESSAGES = ("got no meta-data", "no such resource agent")
"""The real crm's messages about agents that are not installed on the test host."""


def classify(comparison: CrmComparison) -> str:
    """Classify the difference in a comparison, or return an empty string if there is none."""
    if comparison.crashed:
        return "the real crm crashed"
    if any(text in comparison.theirs.stderr for text in HOST_AGENT_MESSAGES):
        return "about agents of this host"
    if comparison.is_identical:
        return ""
    if "not simulated by hasim" in comparison.ours.stderr:
        return "refused"
    verified = r"\(\w+\) \t|crm_verify:|validity error"
    return "verification" if re.search(verified, comparison.theirs.stderr + comparison.ours.stderr) else "different"


def main() -> None:
    """Run many cases and report the differences."""
    parser = argparse.ArgumentParser()
    parser.add_argument("--cases", type=int, default=50)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--verification", action="store_true", help="also where only the words of crm_verify differ")
    chosen = parser.parse_args()
    count: Counter[str] = Counter()
    for seed in range(chosen.seed, chosen.seed + chosen.cases):
        with tempfile.TemporaryDirectory() as folder:
            for comparison in compare_on_recorded_cib(seed, Path(folder)):
                category = classify(comparison)
                count[category or "alike"] += 1
                if category == "different" or (category == "verification" and chosen.verification):
                    print(f"--- seed {seed}\n{comparison}\n", flush=True)
    print(", ".join(f"{number} {category}" for category, number in count.most_common()))


if __name__ == "__main__":
    main()

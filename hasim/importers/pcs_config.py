"""Converts what `pcs config` prints to a CIB; so it does with the output of `pcs resource config` and the like.

pcs of before 0.11 writes the pairs of a set on one line, later ones write one on each, below the set's id.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Mapping
from typing import Final

from hasim.cib import Cib, Element
from hasim.importers.errors import IntakeError
from hasim.importers.indented_text import Line, named, outline, pairs
from hasim.importers.pasted_text import PROMPT
from hasim.importers.pcs_constraints import constraints, new_id, rule

RESOURCE_LINE: Final = re.compile(r"(?m)^\s*Resource: \S+ \(.*\bclass=")
"""A line that only such output has."""
_SETS: Final = {
    "Attributes": "instance_attributes",
    "Meta Attrs": "meta_attributes",
    "Meta Attributes": "meta_attributes",
    "Utilization": "utilization",
}
_KINDS: Final = {"Resource": "primitive", "Group": "group", "Clone": "clone", "Master": "clone", "Bundle": "bundle"}
_CONTAINERS: Final = {"Docker": "docker", "Podman": "podman", "Rkt": "rkt"}
_WITHOUT_EFFECT: Final = re.compile(
    r"(Cluster Name|(Corosync|Pacemaker) Nodes|Alerts|Quorum|UID/GID.*|PCSD Status|No .*|Operations):?(?!\S)"
)
_BEGIN: Final = re.compile(
    r"(?m)^( *)(?:Cluster Name:.*|(?:Resource|Group|Clone|Master|Bundle): \S+(?: \(.*)?|Cluster Properties:(?: \S+)?"
    r"|(?:(?:Corosync|Pacemaker) Nodes|Resources|Stonith Devices|Fencing Levels|\w+ (?:Set )?Constraints):) *$"
)
"""The first line of such output. What stands around it may have less indentation, as the text of a mail has."""
_TARGET: Final = re.compile(r"(?:Target|Node)(?: \((\w+)\))?: (.*)")
_LEVEL: Final = re.compile(r"Level (\d+) - (.+)")


def cib_of(text: str) -> tuple[Cib, tuple[str, ...]]:
    """Return the CIB that is shown, and the lines that are not understood. IntakeError if no resource is found."""
    reader = _Reader()
    before, shown = _parted(text.expandtabs())
    lines = [line for line in (*outline(before), *outline(shown)) if not PROMPT.match(line.text)]
    for line in lines:
        reader.section(line)
    cib = reader.cib(lines)
    found = {one.id for one in cib.resources.walk() if one.tag == "primitive"}
    lost = [id for id in (line[0].split()[1] for line in RESOURCE_LINE.finditer(text)) if id not in found]
    if lost and not found:
        raise IntakeError("line", line=f"Resource: {lost[0]}")
    return cib, (*reader.strange, *(f"Resource: {id}" for id in lost))


def _parted(text: str) -> tuple[str, str]:
    """What stands before the output, and the output with what follows, moved to the left."""
    begin = _BEGIN.search(text)
    if begin is None:
        return "", text
    return text[: begin.start()], re.sub(rf"(?m)^ {{0,{len(begin[1])}}}", "", text[begin.start() :])


class _Reader:
    """What has been read so far."""

    def __init__(self) -> None:
        self.strange: list[str] = []
        self._found: dict[str, list[Element]] = {}
        self._nodes: dict[str, list[Element]] = {}
        self._used: set[str] = set()

    def cib(self, lines: list[Line]) -> Cib:
        """The sections that were read, on the nodes that the text names."""
        cib = Cib.empty()
        for section, elements in self._found.items():
            cib = cib.with_section(Element(section, {}, tuple(elements)))
        remote = {each.id for each in cib.resources.all("primitive") if each.get("type") == "remote"}
        listed = {line.head: [name for each in line.below for name in each.text.split()] for line in lines}
        names = listed.get("Pacemaker Nodes") or listed.get("Corosync Nodes") or []
        nodes = [
            Element("node", {"id": str(number), "uname": name}, tuple(self._nodes.get(name, ())))
            for number, name in enumerate(dict.fromkeys((*names, *self._nodes)), 1)
            if name not in remote
        ]
        return cib.with_section(Element("nodes", {}, tuple(nodes)))

    def section(self, line: Line) -> None:
        """Read a part that begins on the left, or a resource that stands there alone."""
        readers: dict[str, tuple[str, Callable[[Line], Iterator[Element]]]] = {
            "Resources": ("resources", self._resources),
            "Stonith Devices": ("resources", self._resources),
            "Fencing Levels": ("fencing-topology", self._levels),
            "Resources Defaults": ("rsc_defaults", self._defaults),
            "Operations Defaults": ("op_defaults", self._defaults),
            "Cluster Properties": ("crm_config", self._properties),
            "Tags": ("tags", self._tags),
        }
        if line.head in readers:
            section, reader = readers[line.head]
            self._found.setdefault(section, []).extend(reader(line))
        elif line.head in _KINDS:
            self._found.setdefault("resources", []).append(self._resource(line))
        elif line.head.endswith("Constraints"):
            self._found.setdefault("constraints", []).extend(constraints(line, self._used, self.strange))
        elif line.head in ("Node Attributes", "Node Utilization"):
            self._of_nodes(line)
        else:
            self._leave(line)

    def _leave(self, line: Line) -> None:
        """Remember a line that is not understood."""
        if not _WITHOUT_EFFECT.match(line.text):
            self.strange.append(line.text)

    def _id(self, wanted: str) -> str:
        return new_id(wanted, self._used)

    def _set(self, tag: str, id: str, values: Mapping[str, str], rules: tuple[Element, ...] = ()) -> Element:
        own = self._id(id)
        nvpairs = (
            Element("nvpair", {"id": self._id(f"{own}-{name}"), "name": name, "value": value})
            for name, value in values.items()
        )
        return Element(tag, {"id": own}, (*rules, *nvpairs))

    # -- resources ---------------------------------------------------------------------------------------------------

    def _resources(self, line: Line) -> Iterator[Element]:
        for each in line.below:
            if each.head not in _KINDS:
                self._leave(each)
            elif each.rest.partition(" ")[0] not in self._used:  # a fence device in a group is shown twice
                yield self._resource(each)

    def _resource(self, line: Line) -> Element:
        id, _, agent = line.rest.partition(" ")
        self._used.add(id)
        element = Element(_KINDS[line.head], {"id": id, **pairs(agent.strip("()"))})
        sets, others = [], []
        for each in line.below:
            if each.head in _KINDS:
                others.append(self._resource(each))
            elif each.head in _SETS:
                tag = _SETS[each.head]
                written = each.rest if each.rest and "=" not in each.rest else f"{id}-{tag}"
                sets.append(self._set(tag, written, each.pairs()))
            elif each.head == "Operations":
                others.append(Element("operations", {}, tuple(self._operations(id, each))))
            elif each.head == "Description":
                element = element.with_attributes({"description": each.rest})
            elif element.tag == "bundle" and (part := self._bundled(id, each)) is not None:
                same = next((one for one in others if one.tag == part.tag), None)
                if same is None:
                    others.append(part)
                else:  # the ports stand apart from the network that they belong to
                    others[others.index(same)] = same.with_children((*same.children, *part.children))
            else:
                self._leave(each)
        if line.head == "Master":
            sets.append(self._set("meta_attributes", f"{id}-promotable", {"promotable": "true"}))
        return element.with_children((*sets, *others))

    def _operations(self, resource: str, line: Line) -> Iterator[Element]:
        first = [Line(line.rest)] if line.rest else []
        for each in (*first, *line.below):
            words, id = named(each.text)
            name, _, rest = words.partition(" ")
            if name.endswith(":"):  # the later form
                name, id, given = name[:-1], rest, each.pairs()
            else:
                given = pairs(rest)
            level = given.pop("OCF_CHECK_LEVEL", "")
            given.setdefault("interval", "0s")
            own = self._id(id or f"{resource}-{name}-interval-{given['interval']}")
            inner = (self._set("instance_attributes", f"{own}-instance_attributes", {"OCF_CHECK_LEVEL": level}),)
            yield Element("op", {"id": own, "name": name, **given}, inner if level else ())

    def _bundled(self, bundle: str, line: Line) -> Element | None:
        """A part of a bundle: the container, its network, or its storage."""
        if line.head in _CONTAINERS:
            return Element(_CONTAINERS[line.head], pairs(line.whole))
        if line.head == "Network":
            return Element("network", pairs(line.whole))
        tags = {"Port Mapping": ("network", "port-mapping"), "Storage Mapping": ("storage", "storage-mapping")}
        if line.head not in tags:
            return None
        outer, tag = tags[line.head]
        found = []
        for each in line.below:
            words, id = named(each.whole)
            found.append(Element(tag, {"id": self._id(id or f"{bundle}-{tag}"), **pairs(words)}))
        return Element(outer, {}, tuple(found))

    # -- the rest ----------------------------------------------------------------------------------------------------

    def _levels(self, line: Line) -> Iterator[Element]:
        for each in line.below:
            target = _TARGET.match(each.text)
            if target is None:
                self._leave(each)
                continue
            name, sign, value = target[2].partition("=")
            to = {"target-pattern": target[2]} if target[1] == "regexp" else {"target": target[2]}
            to = {"target-attribute": name, "target-value": value} if sign else to
            for index, devices in (found for level in each.below for found in _LEVEL.findall(level.text)):
                given = {**to, "index": index, "devices": ",".join(re.split(r"[\s,]+", devices))}
                yield Element("fencing-level", {"id": self._id(f"fl-{name}-{index}"), **given})

    def _defaults(self, line: Line) -> Iterator[Element]:
        tag = "rsc_defaults" if line.head.startswith("Res") else "op_defaults"
        plain = {each.head: each.rest for each in line.below if each.head not in _SETS and each.rest}
        if plain:
            yield self._set("meta_attributes", f"{tag}-options", plain)
        for each in line.below:
            if each.head in _SETS:
                id, _, options = each.rest.partition(" ")
                rules = tuple(rule(one, self._used) for one in each.below if one.head.startswith("Rule"))
                values = Line("", each.below).pairs()
                yield self._set("meta_attributes", id, values, rules).with_attributes(pairs(options))
            elif not each.rest:
                self._leave(each)

    def _properties(self, line: Line) -> Iterator[Element]:
        plain = {each.head: each.rest for each in line.below if "=" not in each.head}
        values = plain | Line("", line.below).pairs()
        if values:
            yield self._set("cluster_property_set", line.rest or "cib-bootstrap-options", values)

    def _tags(self, line: Line) -> Iterator[Element]:
        for each in line.below:
            if each.below:
                references = tuple(Element("obj_ref", {"id": one.text}) for one in each.below)
                yield Element("tag", {"id": self._id(each.text)}, references)
            else:
                self._leave(each)

    def _of_nodes(self, line: Line) -> None:
        tag = "utilization" if line.head.endswith("Utilization") else "instance_attributes"
        for each in line.below:
            name = each.rest if each.head == "Node" else each.head
            self._nodes.setdefault(name, []).append(self._set(tag, f"nodes-{name}-{tag}", each.pairs()))

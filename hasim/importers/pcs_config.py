"""Converts what `pcs config` prints to a CIB; so it does with the output of `pcs resource config` and the like.

pcs of before 0.11 writes the pairs of a set on one line, later ones write one on each, below the set's id.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Mapping
from typing import Final

from hasim.cib import Cib, Element
from hasim.importers.errors import ConfigImportError
from hasim.importers.indented_text import IndentedLine, parse_outline, parse_pairs, split_id
from hasim.importers.pasted_text import PROMPT
from hasim.importers.pcs_constraints import allocate_id, parse_constraints, parse_rule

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
_IGNORED: Final = re.compile(
    r"(Cluster Name|(Corosync|Pacemaker) Nodes|Alerts|Quorum|UID/GID.*|PCSD Status|No .*|Operations):?(?!\S)"
)
_BEGIN: Final = re.compile(
    r"(?m)^( *)(?:Cluster Name:.*|(?:Resource|Group|Clone|Master|Bundle): \S+(?: \(.*)?|Cluster Properties:(?: \S+)?"
    r"|(?:(?:Corosync|Pacemaker) Nodes|Resources|Stonith Devices|Fencing Levels|\w+ (?:Set )?Constraints):) *$"
)
"""The first line of such output. What stands around it may have less indentation, as the text of a mail has."""
_TARGET: Final = re.compile(r"(?:Target|Node)(?: \((\w+)\))?: (.*)")
_LEVEL: Final = re.compile(r"Level (\d+) - (.+)")


def parse_pcs_config(text: str) -> tuple[Cib, tuple[str, ...]]:
    """Return the CIB that is shown, and the lines that are not understood. IntakeError if no resource is found."""
    reader = _PcsConfigParser()
    before, shown = _split_preamble(text.expandtabs())
    lines = [line for line in (*parse_outline(before), *parse_outline(shown)) if not PROMPT.match(line.text)]
    for line in lines:
        reader.read_section(line)
    cib = reader.build_cib(lines)
    found = {one.id for one in cib.resources.walk() if one.tag == "primitive"}
    lost = [id for id in (line[0].split()[1] for line in RESOURCE_LINE.finditer(text)) if id not in found]
    if lost and not found:
        raise ConfigImportError("line", line=f"Resource: {lost[0]}")
    return cib, (*reader.unparsed, *(f"Resource: {id}" for id in lost))


def _split_preamble(text: str) -> tuple[str, str]:
    """What stands before the output, and the output with what follows, moved to the left."""
    begin = _BEGIN.search(text)
    if begin is None:
        return "", text
    return text[: begin.start()], re.sub(rf"(?m)^ {{0,{len(begin[1])}}}", "", text[begin.start() :])


class _PcsConfigParser:
    """What has been read so far."""

    def __init__(self) -> None:
        self.unparsed: list[str] = []
        self._sections: dict[str, list[Element]] = {}
        self._nodes: dict[str, list[Element]] = {}
        self._used_ids: set[str] = set()

    def build_cib(self, lines: list[IndentedLine]) -> Cib:
        """The sections that were read, on the nodes that the text names."""
        cib = Cib.empty()
        for section, elements in self._sections.items():
            cib = cib.with_section(Element(section, {}, tuple(elements)))
        remote = {each.id for each in cib.resources.all("primitive") if each.get("type") == "remote"}
        listed = {line.label: [name for each in line.children for name in each.text.split()] for line in lines}
        names = listed.get("Pacemaker Nodes") or listed.get("Corosync Nodes") or []
        nodes = [
            Element("node", {"id": str(number), "uname": name}, tuple(self._nodes.get(name, ())))
            for number, name in enumerate(dict.fromkeys((*names, *self._nodes)), 1)
            if name not in remote
        ]
        return cib.with_section(Element("nodes", {}, tuple(nodes)))

    def read_section(self, line: IndentedLine) -> None:
        """Read a part that begins on the left, or a resource that stands there alone."""
        readers: dict[str, tuple[str, Callable[[IndentedLine], Iterator[Element]]]] = {
            "Resources": ("resources", self._read_resources),
            "Stonith Devices": ("resources", self._read_resources),
            "Fencing Levels": ("fencing-topology", self._read_levels),
            "Resources Defaults": ("rsc_defaults", self._read_defaults),
            "Operations Defaults": ("op_defaults", self._read_defaults),
            "Cluster Properties": ("crm_config", self._read_properties),
            "Tags": ("tags", self._read_tags),
        }
        if line.label in readers:
            section, reader = readers[line.label]
            self._sections.setdefault(section, []).extend(reader(line))
        elif line.label in _KINDS:
            self._sections.setdefault("resources", []).append(self._read_resource(line))
        elif line.label.endswith("Constraints"):
            self._sections.setdefault("constraints", []).extend(parse_constraints(line, self._used_ids, self.unparsed))
        elif line.label in ("Node Attributes", "Node Utilization"):
            self._read_node_attributes(line)
        else:
            self._skip(line)

    def _skip(self, line: IndentedLine) -> None:
        """Remember a line that is not understood."""
        if not _IGNORED.match(line.text):
            self.unparsed.append(line.text)

    def _allocate_id(self, wanted: str) -> str:
        return allocate_id(wanted, self._used_ids)

    def _build_nvset(self, tag: str, id: str, values: Mapping[str, str], rules: tuple[Element, ...] = ()) -> Element:
        own = self._allocate_id(id)
        nvpairs = (
            Element("nvpair", {"id": self._allocate_id(f"{own}-{name}"), "name": name, "value": value})
            for name, value in values.items()
        )
        return Element(tag, {"id": own}, (*rules, *nvpairs))

    # -- resources ---------------------------------------------------------------------------------------------------

    def _read_resources(self, line: IndentedLine) -> Iterator[Element]:
        for each in line.children:
            if each.label not in _KINDS:
                self._skip(each)
            elif each.value.partition(" ")[0] not in self._used_ids:  # a fence device in a group is shown twice
                yield self._read_resource(each)

    def _read_resource(self, line: IndentedLine) -> Element:
        id, _, agent = line.value.partition(" ")
        self._used_ids.add(id)
        element = Element(_KINDS[line.label], {"id": id, **parse_pairs(agent.strip("()"))})
        sets, others = [], []
        for each in line.children:
            if each.label in _KINDS:
                others.append(self._read_resource(each))
            elif each.label in _SETS:
                tag = _SETS[each.label]
                written = each.value if each.value and "=" not in each.value else f"{id}-{tag}"
                sets.append(self._build_nvset(tag, written, each.collect_pairs()))
            elif each.label == "Operations":
                others.append(Element("operations", {}, tuple(self._read_operations(id, each))))
            elif each.label == "Description":
                element = element.with_attributes({"description": each.value})
            elif element.tag == "bundle" and (part := self._read_bundle_part(id, each)) is not None:
                same = next((one for one in others if one.tag == part.tag), None)
                if same is None:
                    others.append(part)
                else:  # the ports stand apart from the network that they belong to
                    others[others.index(same)] = same.with_children((*same.children, *part.children))
            else:
                self._skip(each)
        if line.label == "Master":
            sets.append(self._build_nvset("meta_attributes", f"{id}-promotable", {"promotable": "true"}))
        return element.with_children((*sets, *others))

    def _read_operations(self, resource: str, line: IndentedLine) -> Iterator[Element]:
        first = [IndentedLine(line.value)] if line.value else []
        for each in (*first, *line.children):
            words, id = split_id(each.text)
            name, _, rest = words.partition(" ")
            if name.endswith(":"):  # the later form
                name, id, given = name[:-1], rest, each.collect_pairs()
            else:
                given = parse_pairs(rest)
            level = given.pop("OCF_CHECK_LEVEL", "")
            given.setdefault("interval", "0s")
            own = self._allocate_id(id or f"{resource}-{name}-interval-{given['interval']}")
            inner = (
                self._build_nvset("instance_attributes", f"{own}-instance_attributes", {"OCF_CHECK_LEVEL": level}),
            )
            yield Element("op", {"id": own, "name": name, **given}, inner if level else ())

    def _read_bundle_part(self, bundle: str, line: IndentedLine) -> Element | None:
        """A part of a bundle: the container, its network, or its storage."""
        if line.label in _CONTAINERS:
            return Element(_CONTAINERS[line.label], parse_pairs(line.full_text))
        if line.label == "Network":
            return Element("network", parse_pairs(line.full_text))
        tags = {"Port Mapping": ("network", "port-mapping"), "Storage Mapping": ("storage", "storage-mapping")}
        if line.label not in tags:
            return None
        outer, tag = tags[line.label]
        found = []
        for each in line.children:
            words, id = split_id(each.full_text)
            found.append(Element(tag, {"id": self._allocate_id(id or f"{bundle}-{tag}"), **parse_pairs(words)}))
        return Element(outer, {}, tuple(found))

    # -- the rest ----------------------------------------------------------------------------------------------------

    def _read_levels(self, line: IndentedLine) -> Iterator[Element]:
        for each in line.children:
            target = _TARGET.match(each.text)
            if target is None:
                self._skip(each)
                continue
            name, sign, value = target[2].partition("=")
            to = {"target-pattern": target[2]} if target[1] == "regexp" else {"target": target[2]}
            to = {"target-attribute": name, "target-value": value} if sign else to
            for index, devices in (found for level in each.children for found in _LEVEL.findall(level.text)):
                given = {**to, "index": index, "devices": ",".join(re.split(r"[\s,]+", devices))}
                yield Element("fencing-level", {"id": self._allocate_id(f"fl-{name}-{index}"), **given})

    def _read_defaults(self, line: IndentedLine) -> Iterator[Element]:
        tag = "rsc_defaults" if line.label.startswith("Res") else "op_defaults"
        plain = {each.label: each.value for each in line.children if each.label not in _SETS and each.value}
        if plain:
            yield self._build_nvset("meta_attributes", f"{tag}-options", plain)
        for each in line.children:
            if each.label in _SETS:
                id, _, options = each.value.partition(" ")
                rules = tuple(parse_rule(one, self._used_ids) for one in each.children if one.label.startswith("Rule"))
                values = IndentedLine("", each.children).collect_pairs()
                yield self._build_nvset("meta_attributes", id, values, rules).with_attributes(parse_pairs(options))
            elif not each.value:
                self._skip(each)

    def _read_properties(self, line: IndentedLine) -> Iterator[Element]:
        plain = {each.label: each.value for each in line.children if "=" not in each.label}
        values = plain | IndentedLine("", line.children).collect_pairs()
        if values:
            yield self._build_nvset("cluster_property_set", line.value or "cib-bootstrap-options", values)

    def _read_tags(self, line: IndentedLine) -> Iterator[Element]:
        for each in line.children:
            if each.children:
                references = tuple(Element("obj_ref", {"id": one.text}) for one in each.children)
                yield Element("tag", {"id": self._allocate_id(each.text)}, references)
            else:
                self._skip(each)

    def _read_node_attributes(self, line: IndentedLine) -> None:
        tag = "utilization" if line.label.endswith("Utilization") else "instance_attributes"
        for each in line.children:
            name = each.value if each.label == "Node" else each.label
            self._nodes.setdefault(name, []).append(self._build_nvset(tag, f"nodes-{name}-{tag}", each.collect_pairs()))

"""Convert the output of ``pcs config``, ``pcs resource config`` and similar commands to a CIB.

Before version 0.11, pcs prints the pairs of a set on one line; later versions print one per line.
"""

import re
from collections.abc import Callable, Iterator, Mapping
from typing import Final

from hasim.core.cib import Cib, Element
from hasim.importers.crmsh import PROMPT
from hasim.importers.errors import ConfigImportError
from hasim.importers.indented_text import IndentedLine, parse_outline, parse_pairs, split_id
from hasim.importers.pcs_constraints import allocate_id, parse_constraints, parse_rule
from hasim.importers.pcs_corosync import StackSettings

RESOURCE_LINE: Final = re.compile(r"(?m)^[^\S\n]*Resource: \S+ \(.*\bclass=")
"""Matches a line that identifies this format."""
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
SECTION_START: Final = re.compile(
    r"(?m)^( *)(?:Cluster Name:.*|(?:Resource|Group|Clone|Master|Bundle): \S+(?: \(.*)?|Cluster Properties:(?: \S+)?"
    r"|(?:(?:Corosync|Pacemaker) Nodes|Resources|Stonith Devices|Fencing Levels|\w+ (?:Set )?Constraints"
    r"|\w+ Defaults):) *$"
)
"""Matches the first line of the pcs output. Surrounding text, as in an email, may be indented less."""
_TARGET: Final = re.compile(r"(?:Target|Node)(?: \((\w+)\))?: (.*)")
_LEVEL: Final = re.compile(r"Level (\d+) - (.+)")


def parse_pcs_config(text: str, settings: StackSettings | None = None) -> tuple[Cib, tuple[str, ...]]:
    """Return the CIB and the unparsed lines, and add the quorum options to `settings`.

    Raise ConfigImportError if no resource can be parsed.
    """
    parser = _PcsConfigParser()
    parts = (part for output in _split_outputs(text.expandtabs()) for part in _split_preamble(output))
    lines = [line for part in parts for line in parse_outline(part)]
    for line in lines:
        parser.read_section(line)
        if line.label == "Quorum" and settings is not None:
            settings.read_quorum_section(line)
    cib = parser.build_cib(lines)
    parsed_ids = {element.id for element in cib.resources.walk() if element.tag == "primitive"}
    lost = [id for id in (line[0].split()[1] for line in RESOURCE_LINE.finditer(text)) if id not in parsed_ids]
    if lost and not parsed_ids:
        raise ConfigImportError("line", line=f"Resource: {lost[0]}")
    return cib, (*parser.unparsed, *(f"Resource: {id}" for id in lost))


def _split_outputs(text: str) -> list[str]:
    """Split a transcript at its prompts. The output of ``pcs resource defaults`` gets the heading that it lacks."""
    outputs, indent = [""], ""
    for line in text.splitlines(keepends=True):
        if not PROMPT.match(line):
            outputs[-1] += indent + line
            continue
        defaults = re.search(r"\bresource (op )?defaults(?: config| --\w+)*\s*$", line)
        indent = " " if defaults else ""
        outputs.append(f"{'Operations' if defaults[1] else 'Resources'} Defaults:\n" if defaults else "")
    return outputs


def _split_preamble(text: str) -> tuple[str, str]:
    """Split a text at the start of the pcs output. Return the preamble and the dedented output."""
    begin = SECTION_START.search(text)
    if begin is None:
        return "", text
    return text[: begin.start()], re.sub(rf"(?m)^ {{0,{len(begin[1])}}}", "", text[begin.start() :])


def _collect_settings(line: IndentedLine) -> dict[str, str]:
    """Return the settings under a heading. Depending on its release, pcs prints ``name: value`` or ``name=value``."""
    plain = {child.label: child.value for child in line.children if re.match(r"[^\s=:]+: ", child.text)}
    return plain | IndentedLine("", line.children).collect_pairs()


class _PcsConfigParser:
    """A parser that accumulates CIB sections from lines of pcs output."""

    def __init__(self) -> None:
        self.unparsed: list[str] = []
        self._sections: dict[str, list[Element]] = {}
        self._nodes: dict[str, list[Element]] = {}
        self._used_ids: set[str] = set()

    def build_cib(self, lines: list[IndentedLine]) -> Cib:
        """Assemble the parsed sections and the nodes listed in `lines`."""
        cib = Cib.empty()
        for section, elements in self._sections.items():
            cib = cib.with_section(Element(section, {}, tuple(elements)))
        remote = {item.id for item in cib.resources.all("primitive") if item.get("type") == "remote"}
        listed = {line.label: [n for item in line.children for n in item.text.split(":")[-1].split()] for line in lines}
        names = listed.get("Pacemaker Nodes") or listed.get("Corosync Nodes") or []
        nodes = [
            Element("node", {"id": str(number), "uname": name}, tuple(self._nodes.get(name, ())))
            for number, name in enumerate(dict.fromkeys((*names, *self._nodes)), 1)
            if name not in remote
        ]
        return cib.with_section(Element("nodes", {}, tuple(nodes)))

    def read_section(self, line: IndentedLine) -> None:
        """Parse a top-level section or resource."""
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
        """Record an unparsed line, unless it is known to be irrelevant."""
        if not _IGNORED.match(line.text):
            self.unparsed.append(line.text)

    def _allocate_id(self, wanted: str) -> str:
        return allocate_id(wanted, self._used_ids)

    def _build_nvset(self, tag: str, id: str, values: Mapping[str, str], rules: tuple[Element, ...] = ()) -> Element:
        set_id = self._allocate_id(id)
        nvpairs = (
            Element("nvpair", {"id": self._allocate_id(f"{set_id}-{name}"), "name": name, "value": value})
            for name, value in values.items()
        )
        return Element(tag, {"id": set_id}, (*rules, *nvpairs))

    def _read_resources(self, line: IndentedLine) -> Iterator[Element]:
        for child in line.children:
            if child.label not in _KINDS:
                self._skip(child)
            elif child.value.partition(" ")[0] not in self._used_ids:  # a fence device in a group is shown twice
                yield self._read_resource(child)

    def _read_resource(self, line: IndentedLine) -> Element:
        id, _, agent = line.value.partition(" ")
        self._used_ids.add(id)
        element = Element(_KINDS[line.label], {"id": id, **parse_pairs(agent.strip("()"))})
        sets, others = [], []
        for child in line.children:
            if child.label in _KINDS:
                others.append(self._read_resource(child))
            elif child.label in _SETS:
                tag = _SETS[child.label]
                set_id = child.value if child.value and "=" not in child.value else f"{id}-{tag}"
                sets.append(self._build_nvset(tag, set_id, child.collect_pairs()))
            elif child.label == "Operations":
                others.append(Element("operations", {}, tuple(self._read_operations(id, child))))
            elif child.label == "Description":
                element = element.with_attributes({"description": child.value})
            elif element.tag == "bundle" and (part := self._read_bundle_part(id, child)) is not None:
                existing = next((sibling for sibling in others if sibling.tag == part.tag), None)
                if existing is None:
                    others.append(part)
                else:  # pcs prints port mappings separately from their network.
                    others[others.index(existing)] = existing.with_children((*existing.children, *part.children))
            else:
                self._skip(child)
        if line.label == "Master":
            sets.append(self._build_nvset("meta_attributes", f"{id}-promotable", {"promotable": "true"}))
        return element.with_children((*sets, *others))

    def _read_operations(self, resource: str, line: IndentedLine) -> Iterator[Element]:
        first = [IndentedLine(line.value)] if line.value else []
        for child in (*first, *line.children):
            words, id = split_id(child.text)
            name, _, rest = words.partition(" ")
            if name.endswith(":"):  # pcs 0.11 and later.
                name, id, attributes = name[:-1], rest, child.collect_pairs()
            else:
                attributes = parse_pairs(rest)
            level = attributes.pop("OCF_CHECK_LEVEL", "")
            attributes.setdefault("interval", "0s")
            op_id = self._allocate_id(id or f"{resource}-{name}-interval-{attributes['interval']}")
            inner = (
                self._build_nvset("instance_attributes", f"{op_id}-instance_attributes", {"OCF_CHECK_LEVEL": level}),
            )
            yield Element("op", {"id": op_id, "name": name, **attributes}, inner if level else ())

    def _read_bundle_part(self, bundle: str, line: IndentedLine) -> Element | None:
        """Parse the container, network or storage of a bundle."""
        if line.label in _CONTAINERS:
            return Element(_CONTAINERS[line.label], parse_pairs(line.full_text))
        if line.label == "Network":
            return Element("network", parse_pairs(line.full_text))
        tags = {"Port Mapping": ("network", "port-mapping"), "Storage Mapping": ("storage", "storage-mapping")}
        if line.label not in tags:
            return None
        outer, tag = tags[line.label]
        mappings = []
        for child in line.children:
            words, id = split_id(child.full_text)
            mappings.append(Element(tag, {"id": self._allocate_id(id or f"{bundle}-{tag}"), **parse_pairs(words)}))
        return Element(outer, {}, tuple(mappings))

    def _read_levels(self, line: IndentedLine) -> Iterator[Element]:
        for child in line.children:
            target = _TARGET.match(child.text)
            if target is None:
                self._skip(child)
                continue
            name, sign, value = target[2].partition("=")
            selector = {"target-pattern": target[2]} if target[1] == "regexp" else {"target": target[2]}
            selector = {"target-attribute": name, "target-value": value} if sign else selector
            for index, devices in (match for level in child.children for match in _LEVEL.findall(level.text)):
                attributes = {**selector, "index": index, "devices": ",".join(re.split(r"[\s,]+", devices))}
                yield Element("fencing-level", {"id": self._allocate_id(f"fl-{name}-{index}"), **attributes})

    def _read_defaults(self, line: IndentedLine) -> Iterator[Element]:
        tag = "rsc_defaults" if line.label.startswith("Res") else "op_defaults"
        if plain := _collect_settings(line):
            yield self._build_nvset("meta_attributes", f"{tag}-options", plain)
        for child in line.children:
            if child.label in _SETS:
                id, _, options = child.value.partition(" ")
                rules = tuple(
                    parse_rule(nested, self._used_ids) for nested in child.children if nested.label.startswith("Rule")
                )
                values = IndentedLine("", child.children).collect_pairs()
                yield self._build_nvset("meta_attributes", id, values, rules).with_attributes(parse_pairs(options))
            elif not child.value and "=" not in child.text:
                self._skip(child)

    def _read_properties(self, line: IndentedLine) -> Iterator[Element]:
        if values := _collect_settings(line):
            yield self._build_nvset("cluster_property_set", line.value or "cib-bootstrap-options", values)

    def _read_tags(self, line: IndentedLine) -> Iterator[Element]:
        for child in line.children:
            if child.children:
                references = tuple(Element("obj_ref", {"id": reference.text}) for reference in child.children)
                yield Element("tag", {"id": self._allocate_id(child.text)}, references)
            else:
                self._skip(child)

    def _read_node_attributes(self, line: IndentedLine) -> None:
        tag = "utilization" if line.label.endswith("Utilization") else "instance_attributes"
        for child in line.children:
            name = child.value if child.label == "Node" else child.label
            self._nodes.setdefault(name, []).append(
                self._build_nvset(tag, f"nodes-{name}-{tag}", child.collect_pairs())
            )

"""`pcs stonith level`: fencing levels, which define the devices that fence a node and their order."""

from dataclasses import dataclass

from hasim.core.cib import Cib, Element
from hasim.simulator.tools.pcs.arguments import group_by_keyword, split_option
from hasim.simulator.tools.pcs.command_registry import command
from hasim.simulator.tools.pcs.config_text import indent_lines
from hasim.simulator.tools.pcs.error_messages import format_invalid_value
from hasim.simulator.tools.pcs.errors import PcsUsageError
from hasim.simulator.tools.pcs.ids import collect_used_ids, find_id_error, make_unique_id, sanitize_id
from hasim.simulator.tools.pcs.invocation import Invocation, format_quoted_list
from hasim.simulator.tools.pcs.lookup import find_node
from hasim.simulator.tools.pcs.stonith.deprecation import warn_about_resource

_NAMES = {"node": "node", "regexp": "regexp", "attrib": "attribute"}


@dataclass(frozen=True, slots=True)
class FencingTarget:
    """The target of a fencing level, specified as a node name, a name pattern, or a node attribute value."""

    kind: str
    value: str
    attribute: str = ""

    @property
    def attributes(self) -> dict[str, str]:
        """The attributes of a `fencing-level` element for this target."""
        if self.kind == "node":
            return {"target": self.value}
        if self.kind == "regexp":
            return {"target-pattern": self.value}
        return {"target-attribute": self.attribute, "target-value": self.value}

    @property
    def text(self) -> str:
        """The target as pcs prints it."""
        return f"{self.attribute}={self.value}" if self.kind == "attrib" else self.value


def _parse_target(word: str) -> FencingTarget:
    kind, sign, rest = word.partition("%")
    if not sign or not kind:
        return FencingTarget("node", rest if sign else word)
    if kind not in _NAMES:
        raise PcsUsageError(f"'{kind}' is not an allowed type for '{word}', use attrib, node, regexp")
    if kind == "attrib":
        name, value = split_option(rest)
        return FencingTarget("attrib", value, name)
    return FencingTarget(kind, rest)


def _list_levels(cib: Cib) -> list[Element]:
    return cib.section("fencing-topology").all("fencing-level")


def _is_match(level: Element, index: str, target: FencingTarget | None, devices: list[str]) -> bool:
    """Return whether a level matches an index, target, and devices. Empty criteria match everything."""
    if index and level.get("index") != index:
        return False
    if target is not None and any(level.get(name) != value for name, value in target.attributes.items()):
        return False
    return not devices or level.get("devices") == ",".join(devices)


@command("stonith level add", "<level> <target> <stonith id>...", options="-f --force", min_args=3)
def add_level(run: Invocation, words: list[str]) -> None:
    """Add a fencing level. All of its devices must succeed; otherwise, the next level is tried."""
    target = _parse_target(words[1])
    devices = _parse_devices(run, words[2:])
    warn_about_resource(run, devices)
    cib, index = run.cib, _parse_index(run, words[0])
    if target.kind == "node" and find_node(cib, target.value) is None:
        run.report_unknown(f"Node '{target.value}' does not appear to exist in configuration")
    _check_devices(run, cib, devices)
    run.raise_if_failed()
    assert index is not None
    if any(_is_match(level, index, target, devices) for level in _list_levels(cib)):
        run.error(
            f"Fencing level for '{target.text}' at level '{index}' with "
            f"device(s) {format_quoted_list(devices)} already exists"
        )
    run.raise_if_failed()
    part = target.value if target.kind != "attrib" else target.attribute
    id = make_unique_id(sanitize_id(f"fl-{part}-{index}"), collect_used_ids(cib))
    level = Element("fencing-level", {"index": index, "devices": ",".join(devices), **target.attributes, "id": id})
    run.store(cib.with_section(cib.section("fencing-topology").with_child(level)))


def _parse_devices(run: Invocation, words: list[str]) -> list[str]:
    if any("," in word for word in words):
        run.warn_deprecated(
            "Delimiting stonith devices with ',' is deprecated and will be removed. Please use a space to delimit "
            "stonith devices."
        )
    return ",".join(words).split(",")


def _parse_index(run: Invocation, text: str) -> str | None:
    """Normalize a level index by removing leading zeros. Report an error if it is not a positive integer."""
    if text.isdecimal() and int(text) > 0:
        return str(int(text))
    run.error(format_invalid_value("level", text, "a positive integer"))
    return None


def _check_devices(run: Invocation, cib: Cib, devices: list[str]) -> None:
    bad = [device for device in devices if find_id_error(device, "stonith id")]
    for device in bad:
        run.error(find_id_error(device, "stonith id"))
    stonith = {element.id for element in cib.resources.walk() if element.get("class") == "stonith"}
    missing = [device for device in devices if device not in stonith and device not in bad]
    if missing:
        run.error_unless_forced(f"Stonith resource(s) {format_quoted_list(missing)} do not exist")


@command("stonith level delete|remove", "<level> [target <target>] [stonith <stonith id>...]", options="-f", min_args=1)
def delete_level(run: Invocation, words: list[str]) -> None:
    """Remove a fencing level."""
    older = len(words) > 1 and words[1] not in ("target", "stonith")
    target, devices = _parse_keywords(run, words[1:])
    _remove(run, words[0], target, devices, older=older)


def _parse_keywords(run: Invocation, words: list[str]) -> tuple[FencingTarget | None, list[str]]:
    """Parse the target and device arguments."""
    if not words:
        return None, []
    if words[0] not in ("target", "stonith"):
        run.warn_deprecated(
            "Syntax 'pcs stonith level delete | remove <level> [<target>] [<stonith id>...]' is deprecated and will be "
            "removed. Please use 'pcs stonith level delete | remove <level> [target <target>] "
            "[stonith <stonith id>...]'."
        )
        return _parse_target(words[0]), _parse_devices(run, words[1:]) if len(words) > 1 else []
    groups = group_by_keyword(words, ("target", "stonith"))
    targets = [word for word_list in groups.get("target", []) for word in word_list]
    devices = [word for word_list in groups.get("stonith", []) for word in word_list]
    if len(targets) > 1:
        raise PcsUsageError("At most one target can be specified")
    lacking = [name for name, given in (("target", targets), ("stonith", devices)) if name in groups and not given]
    if lacking:
        raise PcsUsageError("Missing value after " + " and ".join(f"'{name}'" for name in lacking))
    return (_parse_target(targets[0]) if targets else None), devices


def _remove(
    run: Invocation, index: str, target: FencingTarget | None, devices: list[str], *, older: bool = False
) -> None:
    """Delete the matching levels; abort if there are none.

    In the `older` syntax, a word that looks like a node may also be a device.
    """
    cib = run.cib
    meant = [(target, devices)]
    if older and target is not None and target.kind == "node":
        meant.append((None, [target.value, *devices]))
    for candidate in meant:
        removed = [level for level in _list_levels(cib) if _is_match(level, index, *candidate)]
        if removed:
            break
    else:
        for candidate in meant:
            run.error(_report_missing_level(index, *candidate))
        run.raise_if_failed()
    for level in removed:
        cib = cib.edit(level, None)
    run.store(cib)


def _report_missing_level(index: str, target: FencingTarget | None, devices: list[str]) -> str:
    parts = [f"for '{target.text}' "] if target is not None else []
    parts += [f"at level '{index}' "] if index else []
    parts += [f"with device(s) {format_quoted_list(devices)} "] if devices else []
    return f"Fencing level {''.join(parts)}does not exist"


@command("stonith level clear", "[target <target> | stonith <stonith id>...]", options="-f")
def clear_levels(run: Invocation, words: list[str]) -> None:
    """Remove all fencing levels, or only those for the given target or devices."""
    cib = run.cib
    if not words:
        topology = cib.configuration.first("fencing-topology")
        if topology is not None:
            run.store(cib.edit(topology, topology.with_children(())))
        return
    target, devices = _parse_keywords(run, words)
    if target is not None and devices:
        raise PcsUsageError("Only one of 'target' and 'stonith' can be used")
    _remove(run, "", target, devices)


def format_levels(cib: Cib) -> list[str]:
    """Return all levels as lines, grouped by target."""
    lines: list[str] = []
    for title, key in (("Target", "target"), ("Target (regexp)", "target-pattern"), ("Target", "target-attribute")):
        target_levels = [level for level in _list_levels(cib) if level.get(key) is not None]

        def shown(level: Element, key: str = key) -> str:
            more = f"={level.get('target-value')}" if key == "target-attribute" else ""
            return f"{level.get(key)}{more}"

        for target in sorted({shown(level) for level in target_levels}):
            levels = sorted(
                (level for level in target_levels if shown(level) == target), key=lambda level: level.get("index") or ""
            )
            lines.append(f"{title}: {target}")
            lines += indent_lines(f"Level {level.get('index')} - {level.get('devices')}" for level in levels)
    return lines


@command("stonith level config", "", options="-f", default_of="stonith level", nargs=0)
def show_levels(run: Invocation, words: list[str]) -> None:
    """Show the fencing levels."""
    lines = format_levels(run.cib)
    if lines:
        run.out("\n".join(lines))


@command("stonith level verify", "", options="-f", nargs=0)
def verify_levels(run: Invocation, words: list[str]) -> None:
    """Check that all nodes and devices in the fencing levels exist."""
    cib = run.cib
    stonith = {element.id for element in cib.resources.walk() if element.get("class") == "stonith"}
    named = {device for level in _list_levels(cib) for device in (level.get("devices") or "").split(",")}
    missing = sorted(named - stonith)
    if missing:
        run.error(f"Stonith resource(s) {format_quoted_list(missing)} do not exist")
    for name in sorted({level.get("target") or "" for level in _list_levels(cib)} - {""}):
        if find_node(cib, name) is None:
            run.error(f"Node '{name}' does not appear to exist in configuration")
    run.raise_if_failed()

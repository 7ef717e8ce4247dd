"""Random configuration changes: values, containers, names, constraints and uncommon sections."""

import copy
import re
import xml.etree.ElementTree as ET
from collections.abc import Callable

from tests.simulator.tools.pacemaker.cib_draft import NOW, MutableCib

__all__ = ["CHANGES"]

META = {
    "target-role": ("Stopped", "Started", "Master", "Slave", "Promoted", "Unpromoted", "started", "bogus", ""),
    "is-managed": ("false", "true", "0", "yes", "off", "bogus"),
    "maintenance": ("true", "false", "1"),
    "priority": ("1", "-5", "INFINITY", "x"),
    "resource-stickiness": ("0", "100", "-1", "INFINITY", "-INFINITY"),
    "migration-threshold": ("0", "1", "3", "INFINITY", "-1", "1000000", "x"),
    "failure-timeout": ("0", "60", "1h", "PT5M", "100000000", "-5", "x"),
    "multiple-active": ("block", "stop_only", "stop_start", "stop_unexpected", "x"),
    "allow-migrate": ("true", "false"),
    "requires": ("nothing", "quorum", "fencing", "unfencing", "x"),
    "critical": ("false", "true"),
    "container": ("nosuch",),
    "interleave": ("true",),
    "ordered": ("true",),
    "notify": ("true",),
    "globally-unique": ("true", "false", "1"),
    "clone-max": ("0", "1", "2", "5", "-1", "x"),
    "clone-node-max": ("0", "1", "2", "9"),
    "promotable": ("true", "false"),
    "promoted-max": ("0", "1", "2"),
    "master-max": ("2",),
    "clone-min": ("1",),
    "foo": ("bar", 'a "b"', "it's", "", "\u00e9", "a\nb"),
}
OPTIONS = {
    "stonith-enabled": ("true", "false"),
    "no-quorum-policy": ("stop", "freeze", "ignore", "demote", "suicide", "x"),
    "maintenance-mode": ("true", "false"),
    "stop-all-resources": ("true", "false"),
    "symmetric-cluster": ("true", "false"),
    "stop-orphan-resources": ("true", "false"),
    "stop-orphan-actions": ("true", "false"),
    "start-failure-is-fatal": ("true", "false"),
    "startup-fencing": ("true", "false"),
    "node-health-strategy": ("none", "migrate-on-red", "only-green", "progressive", "custom", "x"),
    "node-health-base": ("0", "10", "-5"),
    "node-health-red": ("-INFINITY", "-10"),
    "node-health-yellow": ("0", "-1"),
    "placement-strategy": ("default", "utilization", "minimal", "balanced"),
    "have-watchdog": ("true", "false"),
    "stonith-watchdog-timeout": ("0", "10s", "-1"),
    "stonith-timeout": ("60s", "2min"),
    "priority-fencing-delay": ("30s",),
    "concurrent-fencing": ("true", "false"),
    "shutdown-lock": ("true", "false"),
    "shutdown-lock-limit": ("10min", "0"),
    "node-pending-timeout": ("0", "2h", "10"),
    "cluster-name": ("my cluster", "", "\u30af\u30e9\u30b9\u30bf"),
    "cluster-infrastructure": ("corosync", "cman"),
    "dc-version": ("2.1.5-a3f44794f94", "3.0.1"),
    "cluster-recheck-interval": ("60s",),
    "enable-acl": ("true", "false"),
    "foo-option": ("", "x y", 'say "hi"'),
}
NODE_ATTRIBUTES = {
    "standby": ("on", "off", "true", "false", "x"),
    "maintenance": ("true", "false", "on"),
    "terminate": ("true", "false"),
    "#health-disk": ("red", "yellow", "green", "5", "-INFINITY", "x"),
    "#health-cpu": ("red", "yellow", "green"),
    "site": ("a b", "c", ""),
    "score": ("10", "x"),
}
DESCRIPTIONS = ("", "a text", "two  spaces ", 'say "hi"', "it's", "x=y", "\u8aac\u660e", "back\\slash", "#no comment")
AGENTS = (
    ("ocf", "heartbeat", "Dummy"),
    ("ocf", "pacemaker", "Stateful"),
    ("ocf", "pacemaker", "ping"),
    ("ocf", "pacemaker", "remote"),
    ("systemd", "", "httpd"),
    ("lsb", "", "foo"),
    ("service", "", "x@y"),
    ("stonith", "", "fence_xvm"),
    ("ocf", "my-own", "a.b"),
)


def set_meta(draft: MutableCib) -> None:
    """Set a meta-attribute of a resource."""
    owners = [*draft.resources(), *draft.section("resources").findall("template")]
    if owners:
        name = draft.one(*META)
        draft.set_pair(draft.one(*owners), "meta_attributes", name, draft.one(*META[name]))


def set_defaults(draft: MutableCib) -> None:
    """Set resource or operation defaults, possibly with a rule."""
    tag = draft.one("rsc_defaults", "rsc_defaults", "op_defaults")
    section = draft.section(tag)
    name = draft.one(*META) if tag == "rsc_defaults" else draft.one("timeout", "on-fail", "enabled", "record-pending")
    value = draft.one(*META[name]) if name in META else draft.one("10s", "ignore", "true", "false")
    if draft.likely(0.5):
        draft.set_pair(section, "meta_attributes", name, value)
        return
    block = draft.add(section, "meta_attributes")
    _rule(draft, block, scored=False, kind=tag)
    draft.add(block, "nvpair", name=name, value=value)


def remove_pair(draft: MutableCib) -> None:
    """Remove a name/value pair or a whole set."""
    candidates = [
        element for element in draft.configuration.iter() if element.tag in ("nvpair", "meta_attributes", "op")
    ]
    if candidates:
        victim = draft.one(*candidates)
        parent = draft.parent(victim)
        parent.remove(victim)


def set_option(draft: MutableCib) -> None:
    """Set a cluster option."""
    name = draft.one(*OPTIONS)
    section = draft.section("crm_config")
    if section.find("cluster_property_set") is None or draft.likely(0.1):
        draft.add(section, "cluster_property_set")
    block = draft.one(*section.findall("cluster_property_set"))
    pair = next((pair for pair in block.findall("nvpair") if pair.get("name") == name), None)
    if pair is None:
        pair = draft.add(block, "nvpair", name=name, value="")
    pair.set("value", draft.one(*OPTIONS[name]))


def set_node_attribute(draft: MutableCib) -> None:
    """Set a permanent attribute or the utilization of a node."""
    for node in draft.some(draft.nodes(), 2):
        name = draft.one(*NODE_ATTRIBUTES)
        draft.set_pair(node, "instance_attributes", name, draft.one(*NODE_ATTRIBUTES[name]))
        if draft.likely(0.3):
            draft.set_pair(node, "utilization", draft.one("cpu", "memory"), draft.one("8", "0", "1024"))


def change_node(draft: MutableCib) -> None:
    """Add or remove a node, or change its type."""
    nodes = draft.nodes()
    choice = draft.one("new", "gone", "type", "name")
    if choice == "new" or not nodes:
        name = draft.one("nodeX", "a.b.example.org", "x y", "\u00e9", "12")
        draft.add(draft.section("nodes"), "node", uname=name)
    elif choice == "gone":
        draft.section("nodes").remove(draft.one(*nodes))
    elif choice == "type":
        draft.one(*nodes).set("type", draft.one("member", "normal", "remote"))
    else:
        draft.one(*nodes).set("description", draft.one(*DESCRIPTIONS))


def set_utilization(draft: MutableCib) -> None:
    """Set the utilization of a resource."""
    primitives = draft.resources("primitive")
    if primitives:
        draft.set_pair(draft.one(*primitives), "utilization", draft.one("cpu", "memory"), draft.one("2", "99"))


def set_parameter(draft: MutableCib) -> None:
    """Set a parameter of a resource or an operation."""
    owners = [*draft.resources("primitive"), *draft.section("resources").iter("op")]
    if owners:
        name = draft.one("name", "host_list", "multiplier", "state", "fake", "envfile", "ip", "is-managed")
        values = ("x", "10.0.0.1 10.0.0.2", "100", "", "a b", 'q"q', "\u00e9", "a'b", "x=1", "a\\b", " lead", "t\tt")
        draft.set_pair(draft.one(*owners), "instance_attributes", name, draft.one(*values))


def set_operation(draft: MutableCib) -> None:
    """Add or change an operation."""
    primitives = [*draft.resources("primitive"), *draft.section("resources").findall("template")]
    if not primitives:
        return
    holder = draft.part(draft.one(*primitives), "operations")
    op = draft.add(holder, "op", name=draft.one("monitor", "start", "stop", "promote", "notify", "migrate_to"))
    op.set("interval", draft.one("0", "10s", "5", "1min", "PT10S", "0s", "20000ms"))
    for name in draft.some(("timeout", "on-fail", "role", "enabled", "start-delay", "record-pending", "description")):
        values = {
            "timeout": ("20s", "20"),
            "on-fail": ("ignore", "block", "stop", "restart", "standby", "fence", "demote", "restart-container"),
            "role": ("Started", "Master", "Slave", "Stopped", "Promoted"),
            "description": DESCRIPTIONS,
        }
        op.set(name, draft.one(*values.get(name, ("true", "false", "0"))) if name != "start-delay" else "5s")


def change_agent(draft: MutableCib) -> None:
    """Change the agent of a primitive."""
    primitives = [element for element in draft.resources("primitive") if element.get("class")]
    if primitives:
        chosen, (standard, provider, kind) = draft.one(*primitives), draft.one(*AGENTS)
        chosen.attrib.pop("provider", None)
        chosen.set("class", standard)
        if provider:
            chosen.set("provider", provider)
        chosen.set("type", kind)


def add_primitive(draft: MutableCib) -> None:
    """Add a primitive."""
    _new_primitive(draft, draft.section("resources"))


def _new_primitive(draft: MutableCib, parent: ET.Element, id: str = "") -> ET.Element:
    standard, provider, kind = draft.one(*AGENTS)
    attributes = {"id": id or draft.new_id("new"), "class": standard, "type": kind}
    if provider:
        attributes["provider"] = provider
    return ET.SubElement(parent, "primitive", attributes)


def remove_resource(draft: MutableCib) -> None:
    """Remove a resource and the references to it, but keep its operation history."""
    tops = list(draft.section("resources"))
    inner = [element for element in draft.resources("primitive") if draft.parent(element).tag == "group"]
    if not tops:
        return
    victim = draft.one(*inner) if inner and draft.likely(0.3) else draft.one(*tops)
    parent = draft.parent(victim)
    if parent.tag == "group" and len(parent.findall("primitive")) == 1:
        return
    parent.remove(victim)
    for element in victim.iter():
        _forget(draft, element.get("id", ""))


def _forget(draft: MutableCib, id: str) -> None:
    for parent in list(draft.configuration.iter()):
        for child in list(parent):
            named = [child.get(name) for name in ("rsc", "with-rsc", "first", "then", "template")]
            if id in named or (child.tag in ("resource_ref", "obj_ref") and child.get("id") == id):
                if child.get("template") == id:
                    child.attrib.pop("template")
                    child.attrib |= {"class": "ocf", "provider": "heartbeat", "type": "Dummy"}
                else:
                    parent.remove(child)
    for tag, inner in (("resource_set", "resource_ref"), ("tag", "obj_ref")):
        for element in list(draft.configuration.iter(tag)):
            if element.find(inner) is None and not element.get("id-ref"):
                draft.parent(element).remove(element)
    for element in list(draft.section("constraints")):
        if element.tag != "rsc_location" and len(element) == 0 and not ({"rsc", "first"} & set(element.attrib)):
            draft.section("constraints").remove(element)
        if (
            element.tag == "rsc_location"
            and not ({"rsc", "rsc-pattern"} & set(element.attrib))
            and not element.findall(".//resource_ref")
        ):
            draft.section("constraints").remove(element)


def clone_resource(draft: MutableCib) -> None:
    """Clone a top-level primitive or group."""
    tops = [element for element in draft.section("resources") if element.tag in ("primitive", "group")]
    if tops:
        inner = draft.one(*tops)
        clone = ET.Element("clone", {"id": draft.new_id("cl")})
        _wrap(draft, inner, clone)
        for name in draft.some(("globally-unique", "promotable", "clone-max", "clone-node-max", "foo")):
            if draft.likely(0.6):
                draft.set_pair(clone, "meta_attributes", name, draft.one(*META[name]))


def group_primitive(draft: MutableCib) -> None:
    """Move a primitive into a group."""
    free = [element for element in draft.resources("primitive") if draft.parent(element).tag in ("resources", "clone")]
    if free:
        inner = draft.one(*free)
        group = ET.Element("group", {"id": draft.new_id("gr")})
        _wrap(draft, inner, group)
        for _ in range(draft.one(0, 1, 2)):
            _new_primitive(draft, group)


def _wrap(draft: MutableCib, inner: ET.Element, outer: ET.Element) -> None:
    parent = draft.parent(inner)
    parent[list(parent).index(inner)] = outer
    outer.append(inner)


def dissolve_container(draft: MutableCib) -> None:
    """Remove a clone or group and the references to it, but keep its members."""
    outer = [element for element in draft.section("resources") if element.tag in ("clone", "group", "master")]
    if outer:
        chosen = draft.one(*outer)
        section = draft.section("resources")
        section.remove(chosen)
        _forget(draft, chosen.get("id", ""))
        section.extend(element for element in chosen if element.tag in ("primitive", "group"))


def add_bundle(draft: MutableCib) -> None:
    """Add a bundle, with or without a primitive."""
    created = draft.add(draft.section("resources"), "bundle", id=draft.new_id("bun"))
    container = ET.SubElement(created, draft.one("docker", "podman"), {"image": draft.one("pcmk:http", "x")})
    for name, values in (("replicas", ("1", "2", "3")), ("replicas-per-host", ("1", "2")), ("promoted-max", ("1",))):
        if draft.likely(0.5):
            container.set(name, draft.one(*values))
    if draft.likely(0.7):
        network = ET.SubElement(created, "network")
        network.set(draft.one("ip-range-start", "control-port"), "")
        if "control-port" in network.attrib:
            network.set("control-port", "9999")
        else:
            network.set("ip-range-start", draft.one("192.168.122.131", "10.0.0.254"))
        if draft.likely(0.5):
            draft.add(network, "port-mapping", port="80")
    if draft.likely(0.5):
        storage = ET.SubElement(created, "storage")
        draft.add(storage, "storage-mapping", source_dir="/srv", target_dir="/var", options="rw")
    if draft.likely(0.7):
        inner = ET.SubElement(created, "primitive", {"id": draft.new_id("inb"), "class": "ocf"})
        inner.attrib |= {"provider": "pacemaker", "type": draft.one("Dummy", "Stateful")}
    if draft.likely(0.4):
        name = draft.one("target-role", "is-managed", "maintenance", "priority")
        draft.set_pair(created, "meta_attributes", name, draft.one(*META[name]))


def add_remote_node(draft: MutableCib) -> None:
    """Add a remote or guest node."""
    if draft.likely(0.5):
        created = ET.SubElement(draft.section("resources"), "primitive", {"id": draft.new_id("rem"), "class": "ocf"})
        created.attrib |= {"provider": "pacemaker", "type": "remote"}
        if draft.likely(0.4):
            draft.set_pair(created, "instance_attributes", "server", "10.0.0.9")
    elif primitives := draft.resources("primitive"):
        chosen = draft.one(*primitives)
        draft.set_pair(chosen, "meta_attributes", "remote-node", draft.new_id("guest"))
        if draft.likely(0.3):
            draft.set_pair(chosen, "meta_attributes", "remote-port", "3121")


def add_template(draft: MutableCib) -> None:
    """Add a template and a primitive that uses it."""
    section = draft.section("resources")
    created = ET.Element(
        "template", {"id": draft.new_id("tmpl"), "class": "ocf", "provider": "pacemaker", "type": "Dummy"}
    )
    section.insert(0, created)
    draft.set_pair(created, "meta_attributes", "target-role", draft.one("Stopped", "Started"))
    if draft.likely(0.5):
        draft.set_pair(created, "instance_attributes", "fake", "x")
    if draft.likely(0.5):
        draft.add(draft.part(created, "operations"), "op", name="monitor", interval="10s")
    primitives = [element for element in draft.resources("primitive") if element.get("class")]
    user = draft.one(*primitives) if primitives and draft.likely(0.5) else _new_primitive(draft, section)
    for name in ("class", "provider", "type"):
        user.attrib.pop(name, None)
    user.set("template", created.get("id", ""))


# Constraints


def add_location(draft: MutableCib) -> None:
    """Add a location constraint."""
    ids = draft.ids()
    if not ids:
        return
    section = draft.section("constraints")
    created = draft.add(section, "rsc_location", id=draft.new_id(draft.one("loc", "cli-ban", "cli-prefer")))
    form = draft.one("rsc", "rsc", "pattern", "set")
    if form == "rsc":
        created.set("rsc", draft.one(*ids))
    elif form == "pattern":
        created.set("rsc-pattern", draft.one(".*", "^r", "!x.*", "a|b", re.escape(draft.one(*ids)).replace("\\-", "-")))
    else:
        _set(draft, created, ids)
    if draft.likely(0.2):
        created.set("role", draft.one("Promoted", "Master", "Started", "Slave", "Stopped"))
    if draft.likely(0.2):
        created.set("resource-discovery", draft.one("always", "never", "exclusive"))
    if form != "set" and draft.likely(0.5):
        for _ in range(draft.one(1, 1, 2)):
            _rule(draft, created)
    else:
        created.set("node", draft.one(*draft.names(), "nosuch"))
        created.set("score", draft.one("INFINITY", "-INFINITY", "-INFINITY", "-100", "50", "0"))
    if draft.likely(0.3):
        _rule(draft, ET.SubElement(created, "lifetime"), scored=False, kind="lifetime")


def _set(draft: MutableCib, parent: ET.Element, ids: list[str], **attributes: str) -> None:
    created = draft.add(parent, "resource_set", **attributes)
    for id in draft.some(ids):
        ET.SubElement(created, "resource_ref", {"id": id})
    for name, values in (("sequential", ("true", "false")), ("require-all", ("true", "false"))):
        if parent.tag != "rsc_location" and draft.likely(0.3):
            created.set(name, draft.one(*values))


def _rule(draft: MutableCib, parent: ET.Element, *, scored: bool = True, kind: str = "") -> None:
    rule = draft.add(parent, "rule")
    if scored:
        if draft.likely(0.15):
            rule.set("score-attribute", draft.one("score", "site"))
        else:
            rule.set("score", draft.one("-INFINITY", "-INFINITY", "-5", "INFINITY", "100"))
        if draft.likely(0.2):
            rule.set("role", draft.one("Promoted", "Master", "Started"))
    elif draft.likely(0.3) and kind == "":
        rule.set("score", "INFINITY")
    if draft.likely(0.5):
        rule.set("boolean-op", draft.one("and", "or"))
    for _ in range(draft.one(1, 1, 2, 3)):
        _expression(draft, rule, kind)
    if draft.likely(0.15):
        inner = draft.add(rule, "rule")
        if scored or draft.likely(0.5):
            inner.set("score", "0")
        inner.set("boolean-op", draft.one("and", "or"))
        _expression(draft, inner, kind)
        _expression(draft, inner, kind)


def _expression(draft: MutableCib, rule: ET.Element, kind: str) -> None:
    choices = ["date", "date"] if kind else ["attribute", "attribute", "attribute", "date"]
    if kind == "rsc_defaults":
        choices += ["rsc", "rsc"]
    if kind == "op_defaults":
        choices += ["rsc", "op"]
    chosen = draft.one(*choices)
    if chosen == "rsc":
        created = draft.add(rule, "rsc_expression", class_="ocf")
        created.set("type", draft.one("Dummy", "Stateful"))
    elif chosen == "op":
        created = draft.add(rule, "op_expression", name=draft.one("monitor", "start"))
        if draft.likely(0.5):
            created.set("interval", "10s")
    elif chosen == "date":
        _date(draft, rule)
    else:
        _attribute(draft, rule)


def _attribute(draft: MutableCib, rule: ET.Element) -> None:
    name = draft.one("#uname", "#uname", "site", "score", "#kind", "#ra-version", "standby", "#id", "#cluster-name")
    operation = draft.one("eq", "ne", "lt", "gte", "gt", "lte", "defined", "not_defined")
    created = draft.add(rule, "expression", attribute=name, operation=operation)
    if "defined" not in operation:
        values = (*draft.names(), "a b", "10", "5", "cluster", "remote", "", "1.0")
        created.set("value", draft.one(*values))
        if draft.likely(0.3):
            created.set("type", draft.one("string", "number", "integer", "version"))
        if draft.likely(0.1):
            created.set("value-source", draft.one("literal", "param", "meta"))


def _date(draft: MutableCib, rule: ET.Element) -> None:
    operation = draft.one("gt", "lt", "in_range", "in_range", "date_spec")
    created = draft.add(rule, "date_expression", operation=operation)
    past, future = (
        draft.one("2020-01-01", "2021-02-03 04:05:06Z", "2022-W10-3"),
        draft.one("2040-01-01", "2050-06-07T08:09:10+02:00"),
    )
    if operation == "gt":
        created.set("start", draft.one(past, future))
    elif operation == "lt":
        created.set("end", draft.one(past, future))
    elif operation == "date_spec":
        spec = draft.add(created, "date_spec")
        for name, values in (
            ("hours", ("0-23", "9-17")),
            ("weekdays", ("1-7", "6-7")),
            ("years", ("2020-2099", "2001")),
        ):
            if draft.likely(0.5):
                spec.set(name, draft.one(*values))
    elif draft.likely(0.5):
        created.set("start", past)
        created.set("end", draft.one(past, future))
    else:
        created.set("start", past)
        draft.add(created, "duration", years=draft.one("1", "90"))


def add_colocation(draft: MutableCib) -> None:
    """Add a colocation of two resources or of sets."""
    if len(ids := draft.ids()) > 1:
        created = draft.add(draft.section("constraints"), "rsc_colocation")
        if draft.likely(0.5):
            created.attrib |= dict(zip(("rsc", "with-rsc"), draft.random.sample(ids, 2), strict=True))
            if draft.likely(0.3):
                created.set(draft.one("rsc-role", "with-rsc-role"), draft.one("Promoted", "Master", "Started"))
        else:
            for _ in range(draft.one(1, 2)):
                _set(draft, created, ids, **draft.one({}, {}, {"role": "Master"}))
        created.set("score", draft.one("INFINITY", "-INFINITY", "100", "-5"))


def add_order(draft: MutableCib) -> None:
    """Add an ordering of two resources or of sets."""
    if len(ids := draft.ids()) > 1:
        created = draft.add(draft.section("constraints"), "rsc_order")
        if draft.likely(0.5):
            created.attrib |= dict(zip(("first", "then"), draft.random.sample(ids, 2), strict=True))
            if draft.likely(0.3):
                created.set(draft.one("first-action", "then-action"), draft.one("start", "stop", "promote", "demote"))
        else:
            for _ in range(draft.one(1, 2)):
                _set(draft, created, ids, **draft.one({}, {}, {"action": "promote"}))
        if draft.likely(0.6):
            created.set("kind", draft.one("Mandatory", "Optional", "Serialize"))
        if draft.likely(0.3):
            created.set("symmetrical", draft.one("true", "false"))


def add_ticket(draft: MutableCib) -> None:
    """Make a resource depend on a ticket, and possibly record its state."""
    name = draft.one("ticketA", "ticketB", "T1", "\u00e9")
    if ids := draft.ids():
        created = draft.add(draft.section("constraints"), "rsc_ticket", ticket=name)
        if draft.likely(0.7):
            created.set("rsc", draft.one(*ids))
            if draft.likely(0.3):
                created.set("rsc-role", draft.one("Master", "Started", "Slave"))
        else:
            _set(draft, created, ids)
        if draft.likely(0.6):
            created.set("loss-policy", draft.one("stop", "demote", "fence", "freeze"))
    if draft.likely(0.7):
        tickets = draft.part(draft.status, "tickets")
        if not any(state.get("id") == name for state in tickets):
            state = draft.add(tickets, "ticket_state", id=name)
            for key, values in (
                ("granted", ("true", "false")),
                ("standby", ("true", "false")),
                ("last-granted", (str(NOW), "0", "-1", "x")),
                ("owner", ("someone",)),
            ):
                if draft.likely(0.6):
                    state.set(key, draft.one(*values))


# Less common sections


def add_topology(draft: MutableCib) -> None:
    """Add fencing levels by node name, pattern or attribute."""
    section = draft.section("fencing-topology")
    devices = [element.get("id", "") for element in draft.resources("primitive") if element.get("class") == "stonith"]
    for _ in range(draft.one(1, 2, 3)):
        level = draft.add(section, "fencing-level", index=draft.one("1", "2", "9"))
        level.set("devices", ",".join(draft.some(devices)) if devices else "dev1,dev2")
        form = draft.one("target", "target", "target-pattern", "attribute")
        if form == "attribute":
            level.attrib |= {"target-attribute": "site", "target-value": draft.one("c", "a b")}
        else:
            level.set(form, draft.one(*draft.names()) if form == "target" else "node.*")


def add_tag(draft: MutableCib) -> None:
    """Add a tag."""
    if ids := [*draft.ids(), *(element.get("id", "") for element in draft.section("constraints"))]:
        created = draft.add(draft.section("tags"), "tag", id=draft.new_id("tag"))
        for id in draft.some(ids):
            ET.SubElement(created, "obj_ref", {"id": id})


def add_alert(draft: MutableCib) -> None:
    """Add an alert."""
    created = draft.add(draft.section("alerts"), "alert", path=draft.one("/usr/bin/x", "/a b/c"))
    if draft.likely(0.4):
        created.set("description", draft.one(*DESCRIPTIONS))
    if draft.likely(0.4):
        select = ET.SubElement(created, "select")
        ET.SubElement(select, draft.one("select_nodes", "select_fencing", "select_resources"))
    if draft.likely(0.5):
        draft.set_pair(created, "meta_attributes", draft.one("timeout", "timestamp-format"), draft.one("15s", "%H:%M"))
    if draft.likely(0.5):
        draft.set_pair(created, "instance_attributes", "debug", draft.one("false", "a b"))
    for _ in range(draft.one(0, 1, 2)):
        recipient = draft.add(created, "recipient", value=draft.one("/var/log/x", "me@example.org", "a b"))
        if draft.likely(0.4):
            draft.set_pair(recipient, "meta_attributes", "timeout", "15s")


def add_acl(draft: MutableCib) -> None:
    """Add an ACL role and its users."""
    section = draft.section("acls")
    role = draft.add(section, "acl_role", id=draft.new_id("role"))
    if draft.likely(0.2):
        role.set("description", draft.one(*DESCRIPTIONS))
    for _ in range(draft.one(1, 2, 3)):
        permission = draft.add(role, "acl_permission", kind=draft.one("read", "write", "deny"))
        form = draft.one("xpath", "reference", "object-type")
        values = {"xpath": ("/cib", "//nvpair[@name='x']"), "object-type": ("status", "op")}
        values["reference"] = tuple(draft.ids()) or ("x",)
        permission.set(form, draft.one(*values[form]))
        if form == "object-type" and draft.likely(0.4):
            permission.set("attribute", "name")
    for _ in range(draft.one(0, 1, 2)):
        target = draft.add(section, draft.one("acl_target", "acl_target", "acl_group"), id=draft.new_id("who"))
        ET.SubElement(target, "role", {"id": role.get("id", "")})


def add_description(draft: MutableCib) -> None:
    """Add descriptions, possibly identical ones."""
    kinds = ("primitive", "group", "clone", "bundle", "node", "template")
    owners = [element for element in draft.configuration.iter() if element.tag in kinds]
    text = draft.one(*DESCRIPTIONS)
    for owner in draft.some(owners) if owners else []:
        owner.set("description", text)


def rename_resource(draft: MutableCib) -> None:
    """Give a resource an unusual name, and update the references to it."""
    ids = draft.ids()
    if not ids:
        return
    old = draft.one(*ids)
    new = draft.new_id(draft.one("a.b", "_x", "A" * 70, "x-monitor-10s", "r_start_0", "rsc_last_0", "x1"))
    for element in draft.root.iter():
        for name, value in element.attrib.items():
            if value == old and name != "value":
                element.set(name, new)
            elif name == "operation_key" and value.startswith(f"{old}_"):
                element.set(name, new + value[len(old) :])
            elif name == "name" and re.match(rf"(fail-count|last-failure|master)-{re.escape(old)}(?![\w-])", value):
                element.set(name, value.replace(old, new, 1))


def add_set_reference(draft: MutableCib) -> None:
    """Replace an attribute set with a reference to another set."""
    for kind in draft.some(("meta_attributes", "instance_attributes", "operations")):
        candidates = [
            element
            for element in draft.section("resources").iter(kind)
            if element.get("id") and not element.get("id-ref")
        ]
        primitives = [element for element in draft.resources("primitive") if element.find(kind) is None]
        if candidates and primitives:
            created = ET.Element(kind, {"id-ref": draft.one(*candidates).get("id", "")})
            draft.one(*primitives).insert(0, created)


def add_set_rule(draft: MutableCib) -> None:
    """Give an attribute set a rule or a score."""
    owners = draft.resources("primitive")
    if owners:
        tag = draft.one("meta_attributes", "instance_attributes")
        block = draft.add(ET.Element("nowhere"), tag)
        if draft.likely(0.7):
            _rule(draft, block, scored=False)
        if draft.likely(0.4):
            block.set("score", draft.one("5", "-1", "INFINITY"))
        draft.add(
            block, "nvpair", name=draft.one("target-role", "fake", "is-managed"), value=draft.one("Stopped", "false")
        )
        draft.one(*owners).insert(0, block)


def duplicate_resource(draft: MutableCib) -> None:
    """Duplicate a resource under new ids."""
    tops = [element for element in draft.section("resources") if element.tag in ("primitive", "group", "clone")]
    if tops:
        created = copy.deepcopy(draft.one(*tops))
        for element in created.iter():
            if element.get("id"):
                element.set("id", draft.new_id(f"copy-{element.get('id')}"))
        draft.section("resources").append(created)


def empty_section(draft: MutableCib) -> None:
    """Empty a section, or remove it if it is optional."""
    name = draft.one("constraints", "crm_config", "rsc_defaults", "op_defaults", "fencing-topology", "tags", "alerts")
    draft.section(name).clear()
    if name not in ("constraints", "crm_config") and draft.likely(0.5):
        draft.configuration.remove(draft.section(name))


CHANGES: tuple[Callable[[MutableCib], None], ...] = (
    *(
        set_meta,
        set_meta,
        set_meta,
        set_meta,
        set_defaults,
        remove_pair,
        remove_pair,
        set_option,
        set_option,
        set_option,
        set_node_attribute,
        set_node_attribute,
        change_node,
    ),
    *(
        set_utilization,
        set_parameter,
        set_operation,
        change_agent,
        add_primitive,
        remove_resource,
        remove_resource,
        clone_resource,
        group_primitive,
        dissolve_container,
        add_bundle,
        add_remote_node,
    ),
    *(
        add_template,
        add_location,
        add_location,
        add_location,
        add_colocation,
        add_order,
        add_ticket,
        add_topology,
        add_tag,
        add_alert,
        add_acl,
        add_description,
    ),
    *(rename_resource, rename_resource, add_set_reference, add_set_rule, duplicate_resource, empty_section),
)

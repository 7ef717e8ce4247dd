"""Random changes of the status section: node states, operation histories and fail counts."""

import copy
import xml.etree.ElementTree as ET
from collections.abc import Callable

from tests.simulator.tools.pacemaker.cib_draft import NOW, MutableCib

__all__ = ["CHANGES"]

TASKS = ("monitor", "start", "stop", "promote", "demote", "migrate_to", "migrate_from", "notify", "reload")
CODES = ("0", "1", "2", "3", "4", "5", "6", "7", "8", "9", "124", "189", "190", "191", "193", "200", "-1")
STATUSES = ("0", "0", "0", "4", "4", "2", "3", "5", "6", "7", "8", "9", "10", "11", "12", "-1", "20")
TRANSIENT = {
    "shutdown": ("0", str(NOW), "x"),
    "standby": ("on", "off", "true"),
    "maintenance": ("true", "false"),
    "terminate": ("true", str(NOW)),
    "probe_complete": ("true",),
    "pingd": ("0", "100", "1000", "x", "-1"),
    "#health-smart": ("red", "yellow", "green", "7"),
    "#feature-set": ("3.16.1", "3.20.0"),
    "a b": ("c d", ""),
    "\u5024": ("\u5024",),
    "a" * 40: ("1", "longer than ten characters"),
}


def change_node_state(draft: MutableCib) -> None:
    """Change the state of a node."""
    for state in draft.some(draft.states(), 2):
        for name in draft.some(("in_ccm", "crmd", "join", "expected", "uname", "in_ccm"), 3):
            values = {
                "in_ccm": ("true", "false", "1", "0"),
                "crmd": ("online", "offline"),
                "join": ("member", "down", "pending", "banned"),
                "expected": ("member", "down", "nack"),
                "uname": (state.get("uname", "x"),),
            }
            state.set(name, draft.one(*values[name]))
        if draft.likely(0.1):
            state.attrib.pop(draft.one("in_ccm", "crmd", "join", "expected"), None)


def remove_state(draft: MutableCib) -> None:
    """Remove a node's state, operation history, or transient attributes."""
    if states := draft.states():
        state = draft.one(*states)
        part = state.find(draft.one("lrm", "transient_attributes"))
        if draft.likely(0.4):
            draft.status.remove(state)
        elif part is not None:
            state.remove(part)


def add_state(draft: MutableCib) -> None:
    """Add a ``node_state`` element for a node that has none. The node may be unconfigured or remote."""
    known = {state.get("id") for state in draft.states()}
    free = [node for node in draft.nodes() if node.get("id") not in known]
    if free:
        chosen = draft.one(*free)
        attributes = {"id": chosen.get("id", ""), "uname": chosen.get("uname", "")}
    else:
        attributes = {"id": draft.new_id("99"), "uname": draft.one("ghost", "x y")}
    online = draft.one(("true", "online", "member"), ("false", "offline", "down"))
    attributes |= dict(zip(("in_ccm", "crmd", "join"), online, strict=True))
    attributes["expected"] = online[2]
    ET.SubElement(draft.status, "node_state", attributes)


def add_remote_state(draft: MutableCib) -> None:
    """Add a ``node_state`` element for a remote or guest node."""
    names = [element.get("id", "") for element in draft.resources("primitive") if element.get("type") == "remote"]
    pairs = draft.section("resources").iter("nvpair")
    names += [pair.get("value", "") for pair in pairs if pair.get("name") == "remote-node"]
    names = [name for name in names if name not in {state.get("id") for state in draft.states()}]
    if names:
        name = draft.one(*names)
        attributes = {"remote_node": "true", "id": name, "uname": name, "in_ccm": draft.one("true", "false")}
        state = ET.SubElement(draft.status, "node_state", attributes)
        for key, values in (("node_fenced", ("0", "1")), ("remote_was_fenced", ("1",))):
            if draft.likely(0.3):
                state.set(key, draft.one(*values))


def set_transient_attribute(draft: MutableCib) -> None:
    """Set a transient attribute."""
    for state in draft.some(draft.states(), 2):
        name = draft.one(*TRANSIENT)
        _set_transient(draft, state, name, draft.one(*TRANSIENT[name]))


def _set_transient(draft: MutableCib, state: ET.Element, name: str, value: str) -> None:
    holder = state.find("transient_attributes")
    if holder is None:
        holder = ET.SubElement(state, "transient_attributes", {"id": state.get("id", "")})
    draft.set_pair(holder, "instance_attributes", name, value)


def set_fail_count(draft: MutableCib) -> None:
    """Set a fail count, with or without the time of the last failure."""
    ids = draft.ids("primitive")
    if not ids:
        return
    for state in draft.some(draft.states(), 2):
        name = draft.one(*ids) + draft.one("", "", ":0", ":1")
        suffix = draft.one("", "#monitor_10000", "#start_0", "#stop_0")
        value = draft.one("1", "3", "INFINITY", "0", "1000000", "x", "-1", "value++")
        _set_transient(draft, state, f"fail-count-{name}{suffix}", value)
        if draft.likely(0.6):
            when = draft.one(str(NOW), str(NOW - 86400), "0", "x")
            _set_transient(draft, state, f"last-failure-{name}{suffix}", when)


def change_result(draft: MutableCib) -> None:
    """Change the result of an operation, and possibly its transition magic."""
    for entry in draft.some(draft.operations(), 3):
        if draft.likely(0.8):
            entry.set("rc-code", draft.one(*CODES))
        if draft.likely(0.5):
            entry.set("op-status", draft.one(*STATUSES))
        if draft.likely(0.3):
            entry.set("exit-reason", draft.one("", "it broke", 'a "b" <c> & d', "\u3060\u3081", "it's", "a\nb"))
        if draft.likely(0.7):
            _magic(entry)


def _magic(entry: ET.Element) -> None:
    key = entry.get("transition-key", "1:1:0:0f0f0f0f-0f0f-0f0f-0f0f-0f0f0f0f0f0f")
    entry.set("transition-key", key)
    entry.set("transition-magic", f"{entry.get('op-status', '0')}:{entry.get('rc-code', '0')};{key}")


def mark_pending(draft: MutableCib) -> None:
    """Mark an operation as pending."""
    if entries := draft.operations():
        entry = draft.one(*entries)
        entry.attrib |= {"op-status": "-1", "rc-code": draft.one("193", "-1"), "call-id": "-1"}
        if draft.likely(0.7):
            _task(entry, draft.one(*TASKS))
        _magic(entry)


def _task(entry: ET.Element, task: str) -> None:
    old = entry.get("operation", "")
    entry.set("operation", task)
    if (key := entry.get("operation_key")) and f"_{old}_" in key:
        entry.set("operation_key", key.replace(f"_{old}_", f"_{task}_"))


def alter_operation(draft: MutableCib) -> None:
    """Change the name, interval, time or order of an operation."""
    for entry in draft.some(draft.operations(), 2):
        match draft.one("task", "interval", "time", "call", "less", "times"):
            case "task":
                _task(entry, draft.one(*TASKS))
            case "interval":
                entry.set("interval", draft.one("0", "10000", "1500", "90000", "86400000"))
            case "time":
                entry.set("last-rc-change", draft.one("0", "1", str(NOW), str(NOW + 10**9), "x"))
            case "call":
                entry.set("call-id", draft.one("0", "-1", "1", "9999", "x"))
            case "times":
                entry.set(draft.one("exec-time", "queue-time"), draft.one("0", "62", "61234", "-1", "x", "3600000"))
            case _:
                optional = ("exit-reason", "on_node", "exec-time", "queue-time", "op-digest", "last-rc-change")
                entry.attrib.pop(draft.one(*optional, "transition-key", "operation_key"), None)


def add_operation(draft: MutableCib) -> None:
    """Add an entry to a resource's operation history."""
    if not (histories := draft.histories()):
        return
    history = draft.one(*histories)
    task = draft.one(*TASKS)
    interval = draft.one("0", "0", "10000") if task == "monitor" else "0"
    id = history.get("id", "")
    key = f"{id}_{task}_{interval}"
    names = [f"{id}_last_0", f"{id}_last_failure_0", key, f"{id}_{task}_{interval}0"]
    taken = {operation.get("id") for operation in history}
    free = [name for name in names if name not in taken]
    if free:
        attributes = {"id": draft.one(*free), "operation_key": key, "operation": task, "interval": interval}
        attributes |= {
            "call-id": draft.one("1", "50", "999"),
            "rc-code": draft.one(*CODES),
            "op-status": draft.one(*STATUSES),
        }
        attributes |= {"last-rc-change": str(NOW), "exec-time": "12", "queue-time": "0", "crm_feature_set": "3.16.1"}
        attributes |= {"transition-key": f"7:8:{draft.one('0', '7', '8')}:0f0f0f0f-0f0f-0f0f-0f0f-0f0f0f0f0f0f"}
        created = ET.SubElement(history, "lrm_rsc_op", attributes)
        _magic(created)
        _migration(draft, created)


def _migration(draft: MutableCib, entry: ET.Element) -> None:
    if entry.get("operation", "").startswith("migrate"):
        entry.set("migrate_source", draft.one(*draft.names(), "nosuch"))
        entry.set("migrate_target", draft.one(*draft.names(), "nosuch"))


def add_migration(draft: MutableCib) -> None:
    """Add a completed, failed or pending live migration."""
    states = [state for state in draft.states() if state.find("lrm/lrm_resources") is not None]
    if len(states) < 2 or not (ids := draft.ids("primitive")):
        return
    id = draft.one(*ids)
    source, target = draft.random.sample(states, 2)
    for state, task in ((source, "migrate_to"), (target, "migrate_from"), (source, "stop")):
        if draft.likely(0.7):
            history = _history(draft, state, id)
            taken = {operation.get("id") for operation in history}
            for name in (f"{id}_last_0", f"{id}_last_failure_0", f"{id}_{task}_0"):
                if name not in taken:
                    _migrated(draft, history, name, task, source.get("uname", ""), target.get("uname", ""))
                    break


def _migrated(draft: MutableCib, history: ET.Element, name: str, task: str, source: str, target: str) -> None:
    rc, status = draft.one(("0", "0"), ("0", "0"), ("1", "0"), ("1", "4"), ("193", "-1"), ("1", "2"))
    attributes = {"id": name, "operation_key": f"{history.get('id')}_{task}_0", "operation": task, "interval": "0"}
    attributes |= {"call-id": draft.one("60", "999"), "rc-code": rc, "op-status": status, "last-rc-change": str(NOW)}
    attributes |= {"transition-key": "7:8:0:0f0f0f0f-0f0f-0f0f-0f0f-0f0f0f0f0f0f"}
    created = ET.SubElement(history, "lrm_rsc_op", attributes)
    if task != "stop":
        created.attrib |= {"migrate_source": source, "migrate_target": target}
    _magic(created)


def _history(draft: MutableCib, state: ET.Element, id: str) -> ET.Element:
    holder = state.find("lrm/lrm_resources")
    if holder is None:
        lrm = state.find("lrm")
        lrm = ET.SubElement(state, "lrm", {"id": state.get("id", "")}) if lrm is None else lrm
        holder = ET.SubElement(lrm, "lrm_resources")
    match = next((existing for existing in holder if existing.get("id") == id), None)
    if match is None:
        primitive = next(
            (element for element in draft.resources("primitive") if element.get("id") == id.split(":")[0]), None
        )
        attributes = {"id": id, "class": "ocf", "provider": "heartbeat", "type": "Dummy"}
        if primitive is not None and primitive.get("class"):
            attributes = {name: primitive.get(name, "") for name in ("id", "class", "type")} | {"id": id}
            if primitive.get("provider"):
                attributes["provider"] = primitive.get("provider", "")
        match = ET.SubElement(holder, "lrm_resource", attributes)
    return match


def copy_history(draft: MutableCib) -> None:
    """Copy a resource's operation history to another node."""
    if (histories := draft.histories()) and (states := draft.states()):
        history, state = draft.one(*histories), draft.one(*states)
        holder = state.find("lrm/lrm_resources")
        if holder is not None and history.get("id") not in {existing.get("id") for existing in holder}:
            created = copy.deepcopy(history)
            for operation in created:
                if operation.get("on_node"):
                    operation.set("on_node", state.get("uname", ""))
            holder.append(created)


def record_state(draft: MutableCib) -> None:
    """Record a resource as running or stopped on a node."""
    ids = draft.ids("primitive")
    if not ids or not draft.states():
        return
    state = draft.one(*draft.states())
    id = draft.one(*ids) + draft.one("", "", "", ":0", ":1", ":7")
    history = _history(draft, state, id)
    history[:] = []
    for task, interval, rc, suffix in draft.one(
        (("start", "0", "0", "last_0"), ("monitor", "10000", "0", "monitor_10000")),
        (("monitor", "0", "7", "last_0"),),
        (("monitor", "0", "0", "last_0"),),
        (("start", "0", "1", "last_0"), ("start", "0", "1", "last_failure_0")),
        (("stop", "0", "1", "last_0"), ("stop", "0", "1", "last_failure_0")),
        (("promote", "0", "0", "last_0"), ("monitor", "10000", "8", "monitor_10000")),
        (("monitor", "0", "5", "last_0"), ("monitor", "0", "5", "last_failure_0")),
        (("stop", "0", "0", "last_0"),),
    ):
        attributes = {"id": f"{id}_{suffix}", "operation_key": f"{id}_{task}_{interval}", "operation": task}
        attributes |= {"interval": interval, "call-id": str(len(history) + 40), "rc-code": rc, "op-status": "0"}
        expected = rc if rc != "1" and rc != "5" else "0"
        attributes |= {"last-rc-change": str(NOW), "exec-time": "1", "queue-time": "0", "crm_feature_set": "3.16.1"}
        attributes |= {"transition-key": f"7:8:{expected}:0f0f0f0f-0f0f-0f0f-0f0f-0f0f0f0f0f0f"}
        created = ET.SubElement(history, "lrm_rsc_op", attributes)
        _magic(created)


def add_orphan(draft: MutableCib) -> None:
    """Add an operation history for a resource or instance that is not configured."""
    if histories := draft.histories():
        history = draft.one(*histories)
        old = history.get("id", "")
        new = draft.one(draft.new_id("orphan"), f"{old}:{draft.one('0', '1', '5')}", old.partition(":")[0])
        holder = draft.parent(history)
        if new in {existing.get("id") for existing in holder}:
            return
        history.set("id", new)
        for operation in history:
            for name in ("id", "operation_key"):
                if operation.get(name, "").startswith(f"{old}_"):
                    operation.set(name, new + operation.get(name, "")[len(old) :])


def remove_history(draft: MutableCib) -> None:
    """Remove a resource's operation history or one of its entries."""
    if candidates := [*draft.histories(), *draft.operations()]:
        victim = draft.one(*candidates)
        draft.parent(victim).remove(victim)


def run_bundle(draft: MutableCib) -> None:
    """Record parts of a bundle as running."""
    bundles = draft.resources("bundle")
    if not bundles or not draft.states():
        return
    bundle = draft.one(*bundles)
    id = bundle.get("id", "")
    for number in range(draft.one(1, 2)):
        state = draft.one(*draft.states())
        kind = next((child.tag for child in bundle if child.tag in ("docker", "podman", "rkt")), "docker")
        parts = {
            f"{id}-{kind}-{number}": kind,
            f"{id}-{number}": "remote",
            f"{id}-ip-192.168.122.{131 + number}": "IPaddr2",
        }
        for name, agent in parts.items():
            if draft.likely(0.8):
                history = _history(draft, state, name)
                history.set("type", agent)
                history.set("provider", "pacemaker" if agent == "remote" else "heartbeat")
                history[:] = []
                key = "7:8:0:0f0f0f0f-0f0f-0f0f-0f0f-0f0f0f0f0f0f"
                rc = draft.one("0", "0", "0", "7", "1")
                attributes = {"id": f"{name}_last_0", "operation_key": f"{name}_start_0", "operation": "start"}
                attributes |= {"interval": "0", "call-id": "3", "rc-code": rc, "op-status": "0", "transition-key": key}
                created = ET.SubElement(history, "lrm_rsc_op", attributes)
                _magic(created)


def change_root(draft: MutableCib) -> None:
    """Change the quorum, the DC or the last-change attributes."""
    for name, values in (
        ("have-quorum", ("0", "1")),
        ("dc-uuid", (*(node.get("id", "") for node in draft.nodes()), "nosuch")),
        ("update-user", ("root", "hacluster", "")),
        ("update-client", ("cibadmin",)),
        ("update-origin", ("node1",)),
        ("cib-last-written", ("Fri Nov 27 22:22:57 2026", "")),
        ("crm_feature_set", ("3.0.9", "3.0.14", "3.16.1", "3.19.0")),
    ):
        if draft.likely(0.3):
            draft.root.set(name, draft.one(*values))
        elif draft.likely(0.1) and name != "crm_feature_set":
            draft.root.attrib.pop(name, None)


CHANGES: tuple[Callable[[MutableCib], None], ...] = (
    *(
        change_node_state,
        change_node_state,
        remove_state,
        add_state,
        add_remote_state,
        set_transient_attribute,
        set_transient_attribute,
        set_fail_count,
        set_fail_count,
    ),
    *(
        change_result,
        change_result,
        change_result,
        mark_pending,
        mark_pending,
        alter_operation,
        alter_operation,
        add_operation,
        add_operation,
        add_migration,
        add_migration,
        copy_history,
    ),
    *(record_state, record_state, record_state, add_orphan, add_orphan, remove_history, run_bundle, change_root),
)

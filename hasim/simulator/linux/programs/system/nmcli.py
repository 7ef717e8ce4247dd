"""The ``nmcli``, ``ifup`` and ``ifdown`` commands. Each NetworkManager connection is named after its interface.

Deactivating a connection removes all addresses from its interface, including those that the cluster has added.
Activating it restores only the interface's permanent addresses.
"""

from dataclasses import replace
from hashlib import md5

from hasim.core.cib import Unsupported
from hasim.simulator.linux.machine import NetworkInterface
from hasim.simulator.linux.network.interface_limits import reject_changed_settings, reject_other_interface
from hasim.simulator.linux.programs.machine_context import MachineContext
from hasim.simulator.linux.programs.program_base import CommandUsageError, command
from hasim.simulator.linux.programs.system.network import set_interface

_PATH = "/org/freedesktop/NetworkManager"
NOT_RUNNING, NOT_FOUND, NOT_ACTIVATED, NOT_DISCONNECTED = 8, 10, 4, 6
"""The exit statuses of nmcli."""
_OBJECTS = ("connection", "device")


@command("nmcli")
def nmcli(context: MachineContext, arguments: list[str]) -> int:
    """Show, activate or deactivate NetworkManager connections and devices."""
    words = list(arguments) or ["device"]
    if words[1:2] == ["hostname"] and "general".startswith(words[0]):
        return context.execute(["hostnamectl", *words[1:]], "")
    whole = next((candidate for candidate in _OBJECTS if words and candidate.startswith(words[0])), "")
    if not whole:
        raise Unsupported(" ".join(["nmcli", *words]))
    if not context.machine.processes.find_by_name("NetworkManager"):
        raise CommandUsageError("Error: NetworkManager is not running.", NOT_RUNNING)
    verb, names = (words[1] if len(words) > 1 else ""), words[2:]
    reject_other_interface(context.machine, " ".join(names))
    if whole == "connection":
        names = names[1:] if names[:1] in (["id"], ["uuid"], ["ifname"]) else names
        if verb in ("up", "down") and len(names) == 1:
            return _up(context, names[0]) if verb == "up" else _down(context, names[0])
        if verb in ("", "s", "sh", "show") and names in ([], ["--active"]):
            return _list_connections(context)
        if verb in ("s", "sh", "show") and len(names) == 1:
            return _show_details(context, names)
        if verb in ("m", "mod", "modify") and len(names) % 2 and len(names) > 1:
            return _modify(context, names[0], dict(zip(names[1::2], names[2::2], strict=True)))
        if verb in ("a", "add") and not len(names) % 2:
            settings = dict(zip(names[::2], names[1::2], strict=True))
            if settings.get("type") == "ethernet" and _find(context, settings.get("ifname", "")):
                return _modify(context, settings["ifname"], settings)
        if verb == "reload":
            reject_changed_settings(context.machine)
            return context.report_no_effect("nmcli connection reload")
    elif verb in ("connect", "disconnect") and len(names) == 1:
        return _connect(context, names[0]) if verb == "connect" else _disconnect(context, names[0])
    elif verb == "reapply" and len(names) == 1:
        return context.report_no_effect(_get_device(context, names[0]).name, kind="reapply")
    elif verb in ("sh", "show"):
        return _show_details(context, names)
    elif verb in ("", "s", "status") and not names:
        return _list_devices(context)
    raise Unsupported(" ".join(["nmcli", *words]))


def _show_details(context: MachineContext, names: list[str]) -> int:
    for interface in [_get_device(context, name) for name in names] or _list_ethernet_interfaces(context):
        rows = {"GENERAL.DEVICE": interface.name, "GENERAL.HWADDR": interface.mac.upper()}
        rows |= {f"IP4.ADDRESS[{n}]": f"{a.ip}/{a.prefix}" for n, a in enumerate(interface.addresses, 1)}
        rows["IP4.GATEWAY"] = context.machine.gateway or "--"
        context.out("".join(f"{key + ':':<40}{value}\n" for key, value in rows.items()))
    return 0


def _modify(context: MachineContext, name: str, settings: dict[str, str]) -> int:
    """Accept settings that leave the node's address unchanged. Raise Unsupported for a different address."""
    interface = _find(context, name)
    if interface is None:
        raise CommandUsageError(f"Error: unknown connection '{name}'.", NOT_FOUND)
    own = [f"{a.ip}/{a.prefix}" for a in (*interface.addresses, *interface.lacking) if a.permanent]
    for key, value in settings.items():
        if key.lstrip("+-").startswith(("ipv4.addr", "ip4")) and (value not in own or key[0] == "-"):
            raise Unsupported("changing a node's address (choose the addresses with Session(addresses=[...]))")
    return context.report_no_effect("nmcli connection modify")


def _uuid(interface: NetworkInterface) -> str:
    """Return the UUID of an interface's connection, which depends only on the interface name."""
    digits = md5(interface.name.encode(), usedforsecurity=False).hexdigest()
    return "-".join((digits[:8], digits[8:12], digits[12:16], digits[16:20], digits[20:]))


def _list_ethernet_interfaces(context: MachineContext) -> list[NetworkInterface]:
    return [interface for interface in context.machine.interfaces if interface.name != "lo"]


def _find(context: MachineContext, name: str) -> NetworkInterface | None:
    if context.machine.os.is_stock:  # Installers also name a connection "System eth0" or "Wired connection 1".
        numbered = {f"Wired connection {n}": each.name for n, each in enumerate(_list_ethernet_interfaces(context), 1)}
        name = numbered.get(name, name.removeprefix("System "))
    reject_other_interface(context.machine, name)
    return next(
        (interface for interface in _list_ethernet_interfaces(context) if name in (interface.name, _uuid(interface))),
        None,
    )


def _activate(context: MachineContext, interface: NetworkInterface) -> None:
    if context.node in context.sim.network.unplugged:
        text = "Error: Connection activation failed: No suitable device found for this connection."
        raise CommandUsageError(text, NOT_ACTIVATED)
    set_interface(context, interface.activate())


def _up(context: MachineContext, name: str) -> int:
    interface = _find(context, name)
    if interface is None:
        raise CommandUsageError(f"Error: unknown connection '{name}'.", NOT_FOUND)
    _activate(context, interface)
    number = interface.activations + 1
    context.out(f"Connection successfully activated (D-Bus active path: {_PATH}/ActiveConnection/{number})\n")
    return 0


def _down(context: MachineContext, name: str) -> int:
    interface = _find(context, name)
    if interface is None or not interface.active:
        text = f"Error: '{name}' is not an active connection.\nError: no active connection provided."
        raise CommandUsageError(text, NOT_FOUND)
    set_interface(context, interface.deactivate())
    path = f"{_PATH}/ActiveConnection/{interface.activations}"
    context.out(f"Connection '{interface.name}' successfully deactivated (D-Bus active path: {path})\n")
    return 0


def _get_device(context: MachineContext, name: str) -> NetworkInterface:
    interface = next((candidate for candidate in _list_ethernet_interfaces(context) if candidate.name == name), None)
    if interface is None:
        raise CommandUsageError(f"Error: Device '{name}' not found.", NOT_FOUND)
    return interface


def _connect(context: MachineContext, name: str) -> int:
    interface = _get_device(context, name)
    _activate(context, interface)
    context.out(f"Device '{name}' successfully activated with '{_uuid(interface)}'.\n")
    return 0


def _disconnect(context: MachineContext, name: str) -> int:
    interface = _get_device(context, name)
    if not interface.active:
        object_path = f"{_PATH}/Devices/{context.machine.interfaces.index(interface) + 1}"
        text = f"Error: Device '{name}' ({object_path}) disconnecting failed: This device is not active"
        raise CommandUsageError(text, NOT_DISCONNECTED)
    set_interface(context, interface.deactivate())
    context.out(f"Device '{name}' successfully disconnected.\n")
    return 0


def _print(context: MachineContext, rows: list[tuple[str, ...]]) -> int:
    widths = [max(len(row[column]) for row in rows) for column in range(len(rows[0]))]
    for row in rows:
        context.out("  ".join(f"{text:<{width}}" for text, width in zip(row, widths, strict=True)) + " \n")
    return 0


def _list_connections(context: MachineContext) -> int:
    rows = [
        (interface.name, _uuid(interface), "ethernet", interface.name if interface.active else "--")
        for interface in _list_ethernet_interfaces(context)
    ]
    return _print(context, [("NAME", "UUID", "TYPE", "DEVICE"), *rows])


def _list_devices(context: MachineContext) -> int:
    unplugged = context.node in context.sim.network.unplugged
    rows = []
    for interface in _list_ethernet_interfaces(context):
        if unplugged or not interface.up:
            state = "unavailable"
        elif interface.active:
            state = "connected"
        else:
            state = "disconnected"
        rows.append((interface.name, "ethernet", state, interface.name if state == "connected" else "--"))
    return _print(context, [("DEVICE", "TYPE", "STATE", "CONNECTION"), *rows, ("lo", "loopback", "unmanaged", "--")])


@command("ifdown")
def ifdown(context: MachineContext, arguments: list[str]) -> int:
    """Deactivate an interface (``ifdown INTERFACE``)."""
    interface = _find(context, arguments[0]) if len(arguments) == 1 else None
    if interface is None:
        raise CommandUsageError("usage: ifdown <configuration>")
    if context.machine.processes.find_by_name("NetworkManager"):
        return _disconnect(context, interface.name)
    set_interface(context, replace(interface.deactivate(), up=False))
    return 0


@command("ifup")
def ifup(context: MachineContext, arguments: list[str]) -> int:
    """Activate an interface (``ifup INTERFACE``). Do nothing if it is active and has its own addresses."""
    if len(arguments) != 1:
        raise CommandUsageError("Usage: ifup <configuration>")
    interface = _find(context, arguments[0])
    if interface is None:
        raise CommandUsageError(f"/sbin/ifup: configuration for {arguments[0]} not found.\nUsage: ifup <configuration>")
    if interface.active and interface.up and not interface.lacking:
        return 0
    if context.machine.processes.find_by_name("NetworkManager"):
        return _up(context, interface.name)
    set_interface(context, interface.activate())
    return 0

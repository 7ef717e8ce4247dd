"""Storage setup commands: lvmconfig, lvmconf, iscsiadm, dlm_tool, and commands without a simulated effect."""

from hasim.core.cib import Unsupported
from hasim.simulator.linux.programs.machine_context import MachineContext
from hasim.simulator.linux.programs.program_base import UnixProgram, command, getopt
from hasim.simulator.linux.programs.storage.lvm import check_conf
from hasim.simulator.linux.storage.disks import SHARED_DISKS
from hasim.simulator.linux.storage.iscsi import SESSIONS
from hasim.simulator.linux.storage.lvm import get_locks
from hasim.simulator.linux.storage.lvm_conf import read_setting, write_setting

_TARGET = "iqn.2003-01.example.storage:shared"
_DISCOVERED = "/var/lib/iscsi/portal"
_NO_OBJECTS = 21


@command("lvmconfig")
def lvmconfig(context: MachineContext, arguments: list[str]) -> int:
    """Print settings of lvm.conf (``lvmconfig SECTION/NAME...``)."""
    if not (paths := getopt("lvmconfig", arguments, "", ignored="type= typeconfig=", status=3).operands):
        raise Unsupported("lvmconfig without the name of a setting")
    if status := check_conf(context):
        return status
    for path in paths:
        name = path.rpartition("/")[2]
        value = read_setting(context.machine, path)
        if not value:
            return context.fail(f"  Configuration node {path} not found", 5)
        shown = value if value.isdecimal() or value.startswith("[") else f'"{value}"'
        context.out(f"{name}={shown}\n")
    return 0


@command("lvmconf")
def lvmconf(context: MachineContext, arguments: list[str]) -> int:
    """Set the locking type in lvm.conf (``lvmconf --enable-halvm|--enable-cluster|--disable-...``)."""
    modes = ("enable-halvm", "enable-cluster", "disable-halvm", "disable-cluster")
    parsed = getopt("lvmconf", arguments, "", modes, ignored="services startstopservices mirrorservice")
    if not parsed.has(*modes):
        return context.fail("usage: lvmconf <command>")
    settings = {
        "global/locking_type": "3" if parsed.has("enable-cluster") else "1",
        "global/use_lvmetad": "0" if parsed.has("enable-halvm", "enable-cluster") else "1",
    }
    for path, value in settings.items():
        context.sim.machines[context.node] = write_setting(context.machine, path, value, context.now)
    return 0


@command("iscsiadm")
def iscsiadm(context: MachineContext, arguments: list[str]) -> int:
    """Accept any portal and target (``iscsiadm -m discovery|node|session``). Shared disks are always attached."""
    long = ("mode=", "portal=", "targetname=", "login")
    ignored = "t= type= o= op= n= name= v= value= P= print= I= interface= D discover R rescan"
    parsed = getopt("iscsiadm", arguments, "m:p:T:lL:", long, ignored=ignored, refused="u U= logout")
    mode, files = parsed.get_either("m", "mode"), context.tree
    if mode not in ("discovery", "discoverydb", "node", "session"):
        raise Unsupported(f"iscsiadm -m {mode}")
    portal = parsed.get_either("p", "portal") or (files.read(_DISCOVERED) if files.exists(_DISCOVERED) else "")
    portal += ":3260" if portal and ":" not in portal else ""
    target = parsed.get_either("T", "targetname") or _TARGET
    if mode == "session":
        if not files.exists(SESSIONS):
            return context.fail("iscsiadm: No active sessions.", _NO_OBJECTS)
        context.out(f"tcp: [1] {files.read(SESSIONS)} (non-flash)\n")
        return 0
    if not portal:
        return context.fail("iscsiadm: No records found", _NO_OBJECTS)
    machine = context.machine.with_file(_DISCOVERED, portal, now=context.now)
    if parsed.has("l", "L", "login"):
        machine = machine.with_file(SESSIONS, f"{portal},1 {target}", now=context.now)
        context.out(f"Login to [iface: default, target: {target}, portal: {portal.replace(':', ',')}] successful.\n")
    elif not parsed.has("n", "name"):
        context.out(f"{portal},1 {target}\n")
    context.sim.machines[context.node] = machine
    disks = " and ".join(disk for disk in SHARED_DISKS if context.sim.storage.is_shared(disk)) or "none"
    return context.report_no_effect(disks, kind="iscsi")


@command("dlm_tool")
def dlm_tool(context: MachineContext, arguments: list[str]) -> int:
    """List the names of the lockspaces (``dlm_tool ls``)."""
    if arguments != ["ls"]:
        raise Unsupported(f"dlm_tool {' '.join(arguments)}")
    if not context.machine.processes.find_by_name("dlm_controld"):
        return context.fail("cannot connect to dlm_controld")
    storage = context.sim.storage
    mounted = (storage.get_volume(mount.place) for (node, _), mount in storage.attached.items() if node == context.node)
    names = [volume.options["table"].partition(":")[2] for volume in mounted if volume.options.get("table")]
    names += [f"lvm_{lock}" for lock in sorted(get_locks(context.machine)) if "=" not in lock]
    context.out("dlm lockspaces\n" * bool(names) + "".join(f"name          {name}\n\n" for name in names))
    return 0


def _build_noop_program(name: str) -> UnixProgram:
    def run(context: MachineContext, arguments: list[str]) -> int:
        return context.report_no_effect(name)

    return run


# Devices appear on all machines at once, there is no initial RAM disk, and file systems need no tuning.
_NO_EFFECT_PROGRAMS = (
    "dracut mkinitrd update-initramfs partprobe partx udevadm rescan-scsi-bus.sh vgimportdevices tune2fs"
)
for _name in _NO_EFFECT_PROGRAMS.split():
    command(_name)(_build_noop_program(_name))

"""SSH key commands: ssh-keygen, ssh-copy-id and sshpass. Keys are placeholders that only a hypervisor checks."""

from base64 import b64encode
from dataclasses import replace
from hashlib import sha256

from hasim.simulator.linux.network.reachability import resolve
from hasim.simulator.linux.program_notes import Refusal
from hasim.simulator.linux.programs.machine_context import MachineContext
from hasim.simulator.linux.programs.program_base import CommandUsageError, command, getopt, read
from hasim.simulator.linux.programs.system.ssh import KEY_DIRECTORY, FenceDeviceLoginError, connect_to_host

_TYPES = ("rsa", "ed25519", "ecdsa", "dsa")


@command("ssh-keygen")
def ssh_keygen(context: MachineContext, arguments: list[str]) -> int:
    """Generate a key pair (``ssh-keygen [-q] [-t TYPE] [-f FILE] [-C COMMENT] [-N PASSPHRASE]``)."""
    parsed = getopt("ssh-keygen", arguments, "qt:f:C:", ignored="A R= N= P= a= b= m= o", refused="F= l p y")
    kind = parsed.get("t", "rsa")
    if kind not in _TYPES:
        raise CommandUsageError(f"unknown key type {kind}", 255)
    if parsed.has("A", "R"):
        return context.report_no_effect(kind="host-keys")
    say = (lambda text: None) if "q" in parsed else context.out
    say(f"Generating public/private {kind} key pair.\n")
    default = f"{KEY_DIRECTORY}/id_{kind}"
    name = parsed.get("f") or context.ask(f"Enter file in which to save the key ({default}): ") or default
    path = context.resolve_path(name)
    if context.tree.exists(path) and context.ask(f"{path} already exists.\nOverwrite (y/n)? ") not in (None, "y"):
        return 1
    if not parsed.has("N", "P"):
        context.ask("Enter passphrase (empty for no passphrase): ", echo=False)
        context.ask("Enter same passphrase again: ", echo=False)
    key = b64encode(sha256(f"{context.node} {path} {context.now}".encode()).digest()).decode()
    tree = context.tree.mkdir(KEY_DIRECTORY, now=context.now, mode=0o700, parents=True)
    tree = tree.write(path, f"hasim placeholder for a private key {key}\n", now=context.now, mode=0o600)
    comment = parsed.get("C", f"root@{context.node}")
    context.disk.change(tree.write(f"{path}.pub", f"ssh-{kind} {key} {comment}\n", now=context.now))
    say(f"Your identification has been saved in {path}\nYour public key has been saved in {path}.pub\n")
    return 0 if context.sim.network.domains else context.report_no_effect(kind="ssh-key")


@command("ssh-copy-id")
def ssh_copy_id(context: MachineContext, arguments: list[str]) -> int:
    """Install a public key on a host (``ssh-copy-id [-i FILE] [USER@]HOST``)."""
    parsed = getopt("ssh-copy-id", arguments, "", ("i?",), ignored="f o=", refused="n p=")
    if not 1 <= len(parsed.operands) <= 1 + ("i" in parsed):
        raise CommandUsageError("Usage: ssh-copy-id [-i [identity_file]] [user@]hostname")
    *named, host = parsed.operands
    defaults = [path for kind in _TYPES if context.tree.is_file(path := f"{KEY_DIRECTORY}/id_{kind}.pub")]
    paths = [f"{path.removesuffix('.pub')}.pub" for path in (parsed.get("i"), *named) if path] or defaults
    if not paths:
        raise CommandUsageError("/usr/bin/ssh-copy-id: ERROR: No identities found")
    private_key = paths[0].removesuffix(".pub")
    if not context.tree.exists(context.resolve_path(private_key)):
        context.notes.refuse(Refusal.MISSING_KEY, private_key)
    key = read(context, paths[0])
    try:
        node = connect_to_host(context, host).node
    except FenceDeviceLoginError:
        network = context.sim.network
        if network.domains and resolve(context.sim, context.node, host.rpartition("@")[2]) == network.hypervisor:
            return _install_on_hypervisor(context, host, paths[0], key)
        return context.report_no_effect(kind="device-key")
    machine, path = context.sim.machines[node], f"{KEY_DIRECTORY}/authorized_keys"
    known = machine.files.read(path) if machine.files.is_file(path) else ""
    if key not in known:
        context.sim.machines[node] = machine.with_file(path, known + key, now=context.now, mode=0o600)
    context.out(f"Number of key(s) added: {int(key not in known)}\n")
    return context.report_no_effect(kind="ssh-key")


def _install_on_hypervisor(context: MachineContext, host: str, path: str, public_key: str) -> int:
    """Let a key log in to the hypervisor, whose only user is root."""
    if host.rpartition("@")[0] not in ("", "root"):
        return context.fail(f"{host}: Permission denied (publickey,password).")
    network, prefix = context.sim.network, "/usr/bin/ssh-copy-id:"
    keys = frozenset(public_key.split()[1:2])
    context.err(f'{prefix} INFO: Source of key(s) to be installed: "{path}"\n')
    context.err(
        f"{prefix} INFO: attempting to log in with the new key(s), to filter out any that are already installed\n"
    )
    if keys <= network.hypervisor_keys:
        context.err(f"\n{prefix} WARNING: All keys were skipped because they already exist on the remote system.\n")
        return 0
    context.err(
        f"{prefix} INFO: 1 key(s) remain to be installed -- if you are prompted now it is to install the new keys\n"
    )
    context.sim.network = replace(network, hypervisor_keys=network.hypervisor_keys | keys)
    context.out("\nNumber of key(s) added: 1\n\n")
    return 0


@command("sshpass")
def sshpass(context: MachineContext, arguments: list[str]) -> int:
    """Run a command without a password prompt (``sshpass -p PASSWORD COMMAND...``)."""
    parsed = getopt("sshpass", arguments, "", ignored="p= f= e", permute=False)
    if not parsed.operands:
        raise CommandUsageError("Usage: sshpass [-f|-p|-e] command parameters")
    return context.execute(parsed.operands, context.stdin)

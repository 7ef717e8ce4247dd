"""Programs that create, copy and encode raw data: dd, truncate, mktemp, sync, base64 and the checksums.

Simulated files hold text, so random data consists of letters and digits.
"""

import base64
import hashlib
import re
import string
from functools import partial

from hasim.core.cib import Unsupported
from hasim.simulator.linux.filesystem import ENDLESS_DEVICES, CompressedContent, FileType
from hasim.simulator.linux.programs.machine_context import MachineContext
from hasim.simulator.linux.programs.program_base import (
    CommandUsageError,
    command,
    getopt,
    read,
    read_inputs,
    resolve_operand,
)
from hasim.simulator.linux.programs.storage.partitions import claim_device
from hasim.simulator.linux.storage.device_paths import get_size, get_volume_key, is_system, resolve_device
from hasim.simulator.linux.storage.mount_table import is_block_device

_MAX_STORED_BYTES = 65536
"""The maximum number of bytes stored for a generated file."""
_ALPHABET = string.ascii_letters + string.digits
_DD_IGNORED_VALUES = {
    "conv": {"fsync", "fdatasync", "noerror"},
    "iflag": {"direct", "fullblock"},
    "oflag": {"direct", "dsync", "sync"},
    "status": {"none", "noxfer", "progress"},
}
"""Values of dd's operands that do not change the data."""


def generate_data(context: MachineContext, device: str, size: int) -> str:
    """Return ``size`` bytes of /dev/zero or of a random device. Random data depends only on the session's inputs."""
    if size > _MAX_STORED_BYTES:
        raise Unsupported(f"more than {_MAX_STORED_BYTES} bytes of {device}")
    if device == "/dev/zero":
        return "\0" * size
    seed = f"{context.node} {context.sim.time} {len(context.tree.entries)} {len(context.shell.history)} {device}"
    return "".join(_ALPHABET[byte % len(_ALPHABET)] for byte in hashlib.shake_256(seed.encode()).digest(size))


def _parse_size(program: str, text: str) -> int:
    """Parse a size such as ``512``, ``4k``, ``1MiB`` or ``1GB`` into bytes."""
    match = re.fullmatch(r"([0-9]{1,15})(?:([kKMGT])(iB|B)?)?", text)
    if match is None:
        if re.fullmatch(r"[-+<>/%]?[0-9x]+[cwbPE]?", text):
            raise Unsupported(f"{program} with the size {text}")
        raise CommandUsageError(f"{program}: invalid number: '{text}'")
    return int(match[1]) * int((1000 if match[3] == "B" else 1024) ** " KMGT".index((match[2] or " ").upper()))


@command("dd")
def dd(context: MachineContext, arguments: list[str]) -> int:
    """Copy or generate a file, or erase a block device (``dd [if=FILE] [of=FILE] [bs=SIZE] [count=BLOCKS]``)."""
    given = {}
    for argument in arguments:
        name, equals, value = argument.partition("=")
        if not equals and not name.startswith("--"):
            raise CommandUsageError(f"dd: unrecognized operand '{argument}'\nTry 'dd --help' for more information.")
        if name not in ("if", "of", "bs", "count") and not set(value.split(",")) <= _DD_IGNORED_VALUES.get(name, set()):
            raise Unsupported(f"dd {argument}")
        given[name] = value
    block = _parse_size("dd", given.get("bs", "512"))
    if not block:
        raise CommandUsageError("dd: invalid number: '0'")
    limit = block * _parse_size("dd", given["count"]) if "count" in given else None
    source = resolve_operand(context, given["if"]) if "if" in given else ""
    target = resolve_device(context.machine, resolve_operand(context, given["of"])) if "of" in given else ""
    status = 0
    try:
        if target.startswith("/dev/") and not context.tree.exists(target):
            raise Unsupported(f"dd to {given['of']}, which is not a device of this machine")
        if source in ENDLESS_DEVICES and is_block_device(context.machine, target):
            capacity = _erase_device(context, target) if limit != 0 else 0
            size = capacity if limit is None else min(limit, capacity)
            if size != limit:
                status = context.fail(f"dd: error writing '{given['of']}': No space left on device")
        else:
            size = _copy_data(context, source, target, limit)
    except OSError as error:
        return context.fail(f"dd: failed to open '{error.filename}': {error.strerror}")
    if given.get("status") != "none":
        records = f"{size // block}+{int(size % block > 0)} records"
        context.err(f"{records} in\n{records} out\n" + f"{size} bytes copied\n" * (given.get("status") != "noxfer"))
    return status


def _copy_data(context: MachineContext, source: str, target: str, limit: int | None) -> int:
    """Copy at most ``limit`` bytes and return the number copied. An empty path means standard input or output."""
    if any(is_block_device(context.machine, resolve_device(context.machine, path)) for path in (source, target)):
        raise Unsupported("dd with the contents of a block device")
    if source in ENDLESS_DEVICES and limit is not None:
        text, size = generate_data(context, source, min(limit, _MAX_STORED_BYTES) if target else limit), limit
    else:
        data = (read(context, source) if source else context.read_stdin()).encode()[:limit]
        text, size = data.decode(errors="ignore"), len(data)
    if not target:
        context.out(text)
        return size
    context.files.write(target, text)
    if source in ENDLESS_DEVICES and size > _MAX_STORED_BYTES and context.tree.is_file(target):
        context.report_notice("truncated", size=_MAX_STORED_BYTES, target=target)
    return size


def _erase_device(context: MachineContext, path: str) -> int:
    """Remove the file system or other signature from an unused block device, and return its size in bytes."""
    sim = context.sim
    claim_device(context, path)
    partitions = sim.storage.list_partitions(context.node, path)
    keys = [get_volume_key(sim, context.node, device) for device in (path, *partitions)]
    used = {mount.place for mount in sim.storage.attached.values()}
    used.update(place for group in sim.storage.groups.values() for place in group.places)
    if is_system(path) or used.intersection(keys) or keys[0].startswith("drbd:") or sim.has_cluster_data(path):
        raise Unsupported(f"overwriting {path} while it is in use")
    sim.storage = sim.storage.without_volumes(*keys)
    return get_size(sim, context.node, path) * 2**20


@command("truncate")
def truncate(context: MachineContext, arguments: list[str]) -> int:
    """Set the size of files (``truncate -s SIZE FILE...``)."""
    parsed = getopt("truncate", arguments, "s:", ("size=",))
    if not parsed.options:
        raise CommandUsageError("truncate: you must specify either '--size' or '--reference'")
    size = _parse_size("truncate", parsed.options[-1][1])
    for operand in parsed.operands:
        path = resolve_operand(context, operand)
        kept = context.tree.read(path).encode()[:size] if context.tree.exists(path) else b""
        context.files.write(path, kept.decode(errors="ignore") + generate_data(context, "/dev/zero", size - len(kept)))
    return 0


@command("mktemp")
def mktemp(context: MachineContext, arguments: list[str]) -> int:
    """Create a temporary file or directory (``mktemp [-dtu] [-p DIRECTORY] [TEMPLATE]``)."""
    parsed = getopt("mktemp", arguments, "dtup:", ("directory",))
    template = parsed.operands[0] if parsed.operands else "tmp.XXXXXXXXXX"
    match = re.fullmatch(r"(.*?)(X{3,})([^X/]*)", template)
    if match is None:
        raise CommandUsageError(f"mktemp: too few X's in template '{template}'")
    name = match[1] + generate_data(context, "/dev/urandom", len(match[2])) + match[3]
    if parsed.has("t", "p") or not parsed.operands:
        name = f"{(parsed.get('p') or context.environment.get('TMPDIR') or '/tmp').rstrip('/')}/{name}"
    path = resolve_operand(context, name)
    if "u" not in parsed:
        create = partial(context.tree.mkdir, mode=0o700)
        if not parsed.has("d", "directory"):
            create = partial(context.tree.write, text="", mode=0o600)
        context.disk.change(create(path, now=context.now))
    context.out(f"{name}\n")
    return 0


@command("sync")
def sync(context: MachineContext, arguments: list[str]) -> int:
    """Succeed immediately, because simulated writes are not cached."""
    return 0


@command("base64")
def convert_base64(context: MachineContext, arguments: list[str]) -> int:
    """Encode or decode Base64 (``base64 [-d] [-w COLUMNS] [FILE]``)."""
    parsed = getopt("base64", arguments, "dw:", ("decode",))
    texts, status = read_inputs(context, "base64", parsed.operands[:1])
    width = _parse_size("base64", parsed.get("w", "76"))
    for _, text in texts:
        if not parsed.has("d", "decode"):
            code = base64.b64encode(text.encode()).decode()
            context.out("".join(f"{code[at : at + width]}\n" for at in range(0, len(code), width)) if width else code)
            continue
        try:
            context.out(base64.b64decode(text.replace("\n", ""), validate=True).decode())
        except UnicodeDecodeError:
            raise Unsupported("binary data in files") from None
        except ValueError:
            return context.fail("base64: invalid input")
    return status


def _print_checksums(algorithm: str, context: MachineContext, arguments: list[str]) -> int:
    name = f"{algorithm}sum"
    operands = getopt(f"{algorithm}sum", arguments, "").operands
    for operand in operands:
        entry = context.tree.find(resolve_operand(context, operand))
        if entry is not None and entry.kind is FileType.DEVICE and entry.group == "disk":
            raise Unsupported(f"{name} of a block device")
    texts, status = read_inputs(context, name, operands)
    for operand, text in texts:
        context.out(f"{hashlib.new(algorithm, text.encode(), usedforsecurity=False).hexdigest()}  {operand}\n")
    return status


for _algorithm in ("md5", "sha1", "sha256", "sha512"):
    _program = partial(_print_checksums, _algorithm)
    command(f"{_algorithm}sum")(_program)


@command("bzcat")
def bzcat(context: MachineContext, arguments: list[str]) -> int:
    """Print compressed files, such as scheduler inputs (``bzcat FILE...``)."""
    names, status = getopt("bzcat", arguments, "").operands, 0
    if not names:
        raise Unsupported("bzcat without a file name")
    for name in names:
        entry = context.tree.find(resolve_operand(context, name))
        if entry is None:
            status = max(status, context.fail(f"bzcat: Can't open input file {name}: No such file or directory."))
        elif isinstance(entry.content, CompressedContent):
            context.out(entry.content.render())
        else:
            status = context.fail(f"bzcat: {name} is not a bzip2 file.", 2)
    return status

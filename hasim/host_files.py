"""Access to the real file system of the computer that runs hasim."""

import errno
import os
import re
import stat
import sys
from collections.abc import Iterable
from contextlib import suppress
from io import BufferedReader
from pathlib import Path
from typing import IO

from hasim.core.cib.compression import DecompressionLimitError, compress, decompress, detect_compression
from hasim.util.decoding import DecodedText, UnknownEncodingError, decode_bytes, decode_saved

MAX_BYTES = 64 * 1024 * 1024
"""The size limit of an input, both before and after decompression."""
PIPE_TIMEOUT_SECONDS = 5.0
"""Seconds to wait for a process to open a named pipe for writing."""
HIDDEN_FOLDER = ".hasim"
"""The hidden folder beside a notebook in which sessions and backups are saved."""
UNRESTRICTED_MODE = 0o777
"""The permissions that are allowed for a file without a private source. The umask still applies."""

# JupyterLite takes this flag for a write: it creates a missing file, and saves an existing one again.
_NONBLOCKING = 0 if sys.platform == "emscripten" else getattr(os, "O_NONBLOCK", 0)
_DESCRIPTOR_PATH = re.compile(r"/dev/std(in|out|err)|/(dev|proc/\w+)/fd/\d+")
_SYSTEM_FOLDERS = {"/etc/corosync/": "COROSYNC_MAIN_CONFIG_FILE", "/var/lib/pacemaker/cib/": "CIB_shadow_dir"}
"""The default output directories of the tools, each with the environment variable that overrides it."""


def read_text(path: str) -> str:
    """Read a person's file with `read_bytes` and `decode_bytes`, and normalize its line endings. Raises OSError."""
    return _decode_text(read_bytes(path), path)


def read_saved(path: str, *, regular_only: bool = False) -> str:
    """Read a file of hasim's own, such as a session, as `read_text` does but with `decode_saved`."""
    return _decode_text(read_bytes(path, regular_only=regular_only), path, is_saved=True)


def read_stream(stream: IO[bytes], name: str) -> str:
    """Read an open binary stream, such as standard input, in the same way as `read_text`."""
    return _decode_text(_read_limited(stream, name), name)


def read_bytes(path: str, *, regular_only: bool = False) -> bytes:
    """Read and decompress a file, pipe or device.

    Parameters
    ----------
    path : str
        The file name.
    regular_only : bool, default False
        Reject pipes and devices without opening them. Use this for files that were found in a folder.

    Returns
    -------
    bytes
        The content.

    Raises
    ------
    OSError
        If the file is unreadable, damaged or larger than `MAX_BYTES`, or is a pipe without a writer.
    """
    not_regular = OSError(errno.EINVAL, "not a regular file", path)
    if regular_only and not stat.S_ISREG(os.stat(path).st_mode):
        raise not_regular
    # A blocking open would wait forever for the writer of a named pipe.
    with open(path, "rb", opener=lambda name, flags: os.open(name, flags | _NONBLOCKING)) as file:
        mode = os.fstat(file.fileno()).st_mode
        if not stat.S_ISREG(mode):
            if regular_only:  # The file was replaced after the first check.
                raise not_regular
            if _NONBLOCKING:
                _wait_for_writer(file, path, is_pipe=stat.S_ISFIFO(mode))
        return _read_limited(file, path)


def _wait_for_writer(file: BufferedReader, path: str, *, is_pipe: bool) -> None:
    """Switch a file to blocking mode. Raise OSError for a pipe that no process opens for writing."""
    from select import select

    is_ready = not is_pipe or select([file], [], [], PIPE_TIMEOUT_SECONDS)[0]
    os.set_blocking(file.fileno(), True)
    if not is_ready and not file.peek(1):  # This waits for a slow writer, but returns at once if there is none.
        raise OSError(errno.ETIMEDOUT, "no process is writing to this pipe", path)


def _read_limited(stream: IO[bytes], name: str) -> bytes:
    too_large = OSError(errno.EFBIG, f"larger than {MAX_BYTES // 2**20} MiB", name)
    data = bytearray()
    while chunk := stream.read(2**20):
        data += chunk
        if len(data) > MAX_BYTES:
            raise too_large
        if len(chunk) < 2**20:  # A terminal reports the end of input only once.
            break
    try:
        return decompress(bytes(data), MAX_BYTES)
    except DecompressionLimitError:
        raise too_large from None
    except ValueError as error:
        raise OSError(errno.EILSEQ, f"cannot decompress the file: {error}", name) from None


def _decode_text(data: bytes, name: str, *, is_saved: bool = False) -> str:
    try:
        decoded = DecodedText(decode_saved(data)) if is_saved else decode_bytes(data)
    except UnknownEncodingError as error:
        raise OSError(errno.EILSEQ, str(error), name) from None
    decoded.warn_about_encoding(name)
    return decoded.text.replace("\r\n", "\n").replace("\r", "\n")


def check_output_path(path: str, sources: Iterable[str]) -> None:
    """Raise FileExistsError if `path` is one of the regular files in `sources`, under any name."""
    target = _stat_regular_file(path)
    for source in sources:
        if target and (status := _stat_regular_file(source)) and os.path.samestat(target, status):
            raise FileExistsError(errno.EEXIST, f"would overwrite the input {source}; choose another name", path)


def read_allowed_mode(sources: Iterable[str]) -> int:
    """Return the broadest permissions for a file that is derived from the regular files in `sources`."""
    allowed_mode = UNRESTRICTED_MODE
    for status in filter(None, map(_stat_regular_file, sources)):
        allowed_mode &= status.st_mode | 0o700
    return allowed_mode


def restrict_mode(path: str, allowed_mode: int) -> None:
    """Remove the permissions of an existing file that exceed `allowed_mode`."""
    mode = stat.S_IMODE(os.stat(path).st_mode)
    if mode & ~allowed_mode:
        os.chmod(path, mode & allowed_mode)


def write_text(path: str, text: str, *, sources: Iterable[str] = (), allowed_mode: int = UNRESTRICTED_MODE) -> None:
    """Write text as UTF-8; see `write_bytes`."""
    write_bytes(path, _encode_text(text), sources=sources, allowed_mode=allowed_mode)


def write_bytes(path: str, data: bytes, *, sources: Iterable[str] = (), allowed_mode: int = UNRESTRICTED_MODE) -> None:
    """Write to a file, pipe or device, following symbolic links.

    A regular file is replaced atomically and keeps its mode, owner and compression. A new file is compressed if its
    name ends in ``.bz2`` or ``.gz``.

    Parameters
    ----------
    path : str
        The file name.
    data : bytes
        The uncompressed content.
    sources : iterable of str, optional
        The files from which the data is derived. They are never overwritten, and the output's permissions are no
        broader than those of any source.
    allowed_mode : int, optional
        A further limit on the permissions, from `read_allowed_mode`, for sources that may be overwritten.

    Raises
    ------
    OSError
        If the file cannot be written or is one of `sources`. A regular file is then unchanged.
    """
    sources = list(sources)
    check_output_path(path, sources)
    allowed_mode &= read_allowed_mode(sources)
    try:
        if is_stream(path):
            with open(path, "ab") as file:
                file.write(data)
        else:
            _replace_file(Path(os.path.realpath(path)), compress(data, _choose_compression(path)), allowed_mode)
    except OSError as error:
        error.filename, error.filename2 = path, None  # Do not report the name of the temporary file.
        raise


def is_stream(path: str) -> bool:
    """Return whether a path must be opened instead of replaced."""
    if _DESCRIPTOR_PATH.fullmatch(path) or path.endswith(("/", os.sep)):
        return True
    try:
        return not stat.S_ISREG(os.stat(path).st_mode)
    except FileNotFoundError:
        return False


def _replace_file(target: Path, data: bytes, allowed_mode: int) -> None:
    previous = _stat_regular_file(str(target))
    if previous and not os.access(target, os.W_OK):
        raise PermissionError(errno.EACCES, os.strerror(errno.EACCES))
    temporary = target.with_name(f".hasim-{os.urandom(6).hex()}.new")
    initial_mode = 0o600 if previous else 0o666 & allowed_mode
    try:
        with open(temporary, "xb", opener=lambda name, flags: os.open(name, flags, initial_mode)) as file:
            if previous:
                with suppress(OSError, AttributeError):  # This requires root, and Windows has no os.chown.
                    os.chown(temporary, -1, previous.st_gid)
                    os.chown(temporary, previous.st_uid, -1)
                temporary.chmod(previous.st_mode & allowed_mode)
            file.write(data)
            file.flush()
            os.fsync(file.fileno())
        temporary.replace(target)
    finally:
        temporary.unlink(missing_ok=True)


def _choose_compression(path: str) -> str:
    """Return the suffix for the compression format: detected from an existing file, or else taken from `path`."""
    with suppress(OSError), open(path, "rb") as file:
        if start := file.read(4):
            return detect_compression(start)
    return Path(path).suffix


def _stat_regular_file(path: str) -> os.stat_result | None:
    try:
        status = os.stat(path)
    except OSError, ValueError:
        return None
    return status if stat.S_ISREG(status.st_mode) else None


def _encode_text(text: str) -> bytes:
    # A lone surrogate cannot be encoded as UTF-8, but JSON decodes its escape to the same character.
    return text.encode(errors="backslashreplace")


def append_text(path: str, text: str) -> None:
    """Append to a file in a single write, so that an interruption leaves a prefix of the text.

    The file is not synced: the data survives the process, but not necessarily a power failure.
    """
    data = compress(_encode_text(text), "" if is_stream(path) else _choose_compression(path))
    with Path(path).open("ab", buffering=0) as file:
        if file.write(data) != len(data):
            raise OSError(errno.EIO, "the file could be written only in part", path)


def create_autosave_folder(folder: Path) -> None:
    """Create a folder unless it exists. Make Git ignore `HIDDEN_FOLDER`, but not a folder that the user has chosen."""
    if folder.name == HIDDEN_FOLDER:
        refuse_links(str(folder))
    folder.mkdir(exist_ok=True)
    ignore_file = folder / ".gitignore"
    if folder.name == HIDDEN_FOLDER and not os.path.lexists(ignore_file):
        with suppress(OSError):  # Saving the work matters more.
            write_text(str(ignore_file), "*\n")


class HostStorage:
    """Session storage in real files, which cannot be links and are as private as the files in `sources`."""

    def __init__(self, sources: Iterable[str] = ()) -> None:
        self._sources = list(sources)
        self._allowed_mode = read_allowed_mode(self._sources)  # A source may be renamed before the first write.

    def read(self, path: str) -> str:
        """Read a file, dropping an incomplete final character because the writer may have been killed."""
        refuse_links(path)
        return read_saved(path, regular_only=True)

    def write(self, path: str, text: str) -> None:
        """Write a file with :func:`write_text`."""
        refuse_links(path)
        self._allowed_mode &= read_allowed_mode(self._sources)
        write_text(path, text, allowed_mode=self._allowed_mode)

    def append(self, path: str, text: str) -> None:
        """Append to a file with :func:`append_text`."""
        refuse_links(path)
        append_text(path, text)


def refuse_links(path: str) -> None:
    """Raise OSError if a path is a symbolic link, or leads through one from `HIDDEN_FOLDER` on.

    That folder may have come with someone else's notebook.
    """
    file = Path(path)
    for part in (file, *file.parents):
        if (part == file or HIDDEN_FOLDER in part.parts) and part.is_symlink():
            raise OSError(errno.ELOOP, f"{part.name} is a symbolic link", path)


def check_in_folder(path: Path, folder: Path) -> None:
    """Raise OSError unless a path is a regular file directly in a folder, even after following links."""
    real_path = Path(os.path.realpath(path))
    if real_path.parent != Path(os.path.realpath(folder)) or not real_path.is_file():
        raise FileNotFoundError(errno.ENOENT, "not a file in the lesson's folder", str(path))


class HostFiles:
    """Real file access for tools that run on a CIB file.

    Writes are buffered until `commit`. Each file is therefore written once and atomically, and the temporary files
    that a tool removes again never reach the disk. An output is as private as the files that the tool has read, but a
    file that is edited in place keeps its permissions.

    Parameters
    ----------
    named : str, optional
        The tool's arguments and standard input. System files are changed only if this text names them.
    """

    def __init__(self, named: str = "") -> None:
        self._named = named
        self._pending: dict[str, list[str]] = {}
        self._cib_paths: list[str] = []
        self._read_paths: list[str] = []

    def read(self, path: str) -> str:
        """Return the text of a file."""
        if path in self._pending:
            return "".join(self._pending[path])
        text = read_text(path)
        self._read_paths.append(path)
        self._cib_paths += [path] if _is_cib(text) else []
        return text

    def write(self, path: str, text: str) -> None:
        """Create or overwrite a file."""
        self._check_permission(path)
        if os.path.isdir(path):
            raise IsADirectoryError(errno.EISDIR, os.strerror(errno.EISDIR), path)
        if not os.path.isdir(os.path.dirname(path) or "."):
            raise FileNotFoundError(errno.ENOENT, os.strerror(errno.ENOENT), path)
        self._pending[path] = [text]

    def append(self, path: str, text: str) -> None:
        """Add text to the end of a file."""
        if path not in self._pending:
            self.write(path, read_text(path) if _stat_regular_file(path) else "")
        self._pending[path].append(text)

    def exists(self, path: str) -> bool:
        """Return whether there is a file or a directory with that name."""
        return path in self._pending or os.path.exists(path)

    def is_dir(self, path: str) -> bool:
        """Return whether the path names a directory."""
        return os.path.isdir(path)

    def listdir(self, path: str) -> list[str]:
        """Return the names in a directory, sorted."""
        pending = (Path(name).name for name in self._pending if Path(name).parent == Path(path))
        return sorted({*os.listdir(path), *pending})

    def remove(self, path: str) -> None:
        """Discard the buffered writes to a file or, if there are none, delete the file."""
        if self._pending.pop(path, None) is None:
            self._check_permission(path)
            os.unlink(path)

    def commit(self) -> None:
        """Write the buffered files. If non-CIB output would replace an input CIB, raise OSError and write nothing."""
        texts = {path: "".join(pieces) for path, pieces in self._pending.items()}
        for path, text in texts.items():
            check_output_path(path, () if _is_cib(text) else self._cib_paths)
            if path in self._cib_paths and not _stat_regular_file(path):
                raise OSError(errno.ESPIPE, "not a regular file, so the changed CIB cannot be saved", path)
        for path, text in texts.items():
            sources = [] if path in self._read_paths else self._read_paths
            write_text(path, text, allowed_mode=read_allowed_mode(sources))
        self._pending.clear()

    def _check_permission(self, path: str) -> None:
        """Prevent a tool's default output paths from overwriting the real machine's cluster configuration."""
        for folder, variable in _SYSTEM_FOLDERS.items():
            if path.startswith(folder) and not os.environ.get(variable) and Path(path).name not in self._named:
                reason = f"hasim does not change this machine's cluster files; set {variable} to use a copy"
                raise PermissionError(errno.EACCES, reason, path)


def _is_cib(text: str) -> bool:
    return re.search(r"<configuration[\s>/]", text) is not None and re.search(r"<cib\s", text) is not None

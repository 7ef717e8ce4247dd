"""The immutable state of a terminal: its scrollback, its logins and its foreground job."""

import re
from dataclasses import dataclass, replace

from hasim.simulator.linux.network.reachability import find_machine
from hasim.simulator.linux.shell.tty import (
    FollowRequest,
    LineRequest,
    ReplCheckpoint,
    Reply,
    TerminalRequest,
    TerminalWait,
)
from hasim.simulator.stack import Simulation, World

SCROLLBACK_LENGTH = 50_000
"""The number of characters at which the older half of the scrollback is dropped."""
_CONTROL_CHARACTERS = re.compile(r"\x1b\[[0-9;?]*[a-zA-Z]|[\x00-\x08\x0b-\x1f\x7f-\x9f]")


@dataclass(frozen=True, slots=True)
class NodeLogin:
    """A login session on a node during one boot. `host` and `address` are set for an ssh login."""

    node: str
    booted: int
    host: str
    address: str = ""


@dataclass(frozen=True, slots=True)
class ForegroundJob:
    """A command that is waiting for user input, together with the replies received so far."""

    login: NodeLogin
    line: str
    replies: tuple[Reply, ...] = ()
    wait: TerminalWait | None = None
    is_resumed: bool = False
    """Whether `line` was restored from a checkpoint, in which case it is recorded only if it has side effects."""
    deferred_text: str | None = None
    """The text that the open editor has written, which the job receives when the editor is closed."""
    passwords: tuple[str, ...] = ()

    @property
    def request(self) -> TerminalRequest | None:
        """What the job needs from the terminal, such as a line or an editor."""
        return self.wait.request if self.wait else None

    @property
    def checkpoint(self) -> ReplCheckpoint | None:
        """The checkpoint, if the job is at its main prompt."""
        request = self.request
        return request.checkpoint if isinstance(request, LineRequest) else None

    @property
    def is_following(self) -> bool:
        """Whether the job runs until it is interrupted."""
        return isinstance(self.request, FollowRequest)


@dataclass(frozen=True, slots=True)
class TerminalSnapshot:
    """The terminal state that undo restores. The connection is closed if `logins` is empty."""

    logins: tuple[NodeLogin, ...]
    scrollback: tuple[str, ...] = ()
    unfinished: tuple[str, ...] = ()
    """The lines of a shell command that is not complete yet."""
    job: ForegroundJob | None = None
    before_drop: tuple[int, TerminalSnapshot] | None = None
    """The history length at the most recent connection loss, and the terminal state just before it."""

    @property
    def is_in_dialog(self) -> bool:
        """Whether a command is in progress and not yet recorded."""
        if self.unfinished:
            return True
        return self.job is not None and not self.job.checkpoint and not self.job.is_following

    def with_output(self, text: str) -> TerminalSnapshot:
        """Return a copy with text appended to the scrollback."""
        if not text:
            return self
        chunks = (*self.scrollback, to_plain_text(text))
        if sum(map(len, chunks)) > SCROLLBACK_LENGTH:
            newer_half = "".join(chunks)[-SCROLLBACK_LENGTH // 2 :]
            _, _, whole_lines = newer_half.partition("\n")
            chunks = (whole_lines,)
        return replace(self, scrollback=chunks)

    def count_connected(self, world: World) -> int:
        """Count the logins that are still connected, starting from the outermost."""
        for count, login in enumerate(self.logins):
            if not is_up(world, login):
                return count
            # An ssh login has an address, which must still lead to its node from the node of the previous login.
            source = self.logins[count - 1].node
            if login.address and find_machine(Simulation(world), source, login.address) != login.node:
                return count
        return len(self.logins)


def is_up(world: World, login: NodeLogin) -> bool:
    """Return whether the node has stayed on since the login."""
    machine = world.machines.get(login.node)
    return machine is not None and machine.on and machine.booted == login.booted


def to_plain_text(text: str) -> str:
    """Remove colors and control characters, and end the text with a line break."""
    text = _CONTROL_CHARACTERS.sub("", text)
    return text if not text or text.endswith("\n") else text + "\n"

"""The record of a program that a command line ran. It is derived from the inputs, and is never saved."""

from dataclasses import dataclass, field
from functools import cached_property

from hasim.core.cib import Cib, Dialect
from hasim.simulator.linux.program_notes import CrmSubcommand, Refusal, SentSignal, SimulatedCib
from hasim.simulator.linux.shell.quoting import quote_command
from hasim.simulator.tools.subcommands import ResolvedCommand, resolve_command

_CLUSTER_TOOLS = frozenset({
    "attrd_updater", "cibadmin", "crm", "crm_attribute", "crm_failcount", "crm_master", "crm_node", "crm_resource",
    "crm_shadow", "crm_standby", "crm_ticket", "pcs", "stonith_admin",
})  # fmt: skip


@dataclass(frozen=True, repr=False)
class ProgramRun:
    """A program or shell builtin that a command line ran, without those that it ran in turn.

    A wrapper such as ``sudo``, ``ssh`` or ``sh -c`` is replaced by what it ran.

    Attributes
    ----------
    node : str
        The machine on which it ran.
    name, arguments
        The program, without its directory, and its expanded arguments. These may contain passwords.
    dialect : Dialect
        The release of the cluster tools on that machine.
    start, end : float
        Simulated seconds.
    status : int
        Its own exit status, even if a pipeline or a later command hides that.
    errors : str
        What it wrote to its standard error, wherever that was redirected.
    refusal : Refusal or None
        Why it failed with an error message. None for a success, an interruption, and a lost connection, and for a
        status that is only an answer, such as that of ``grep``.
    refused_names : tuple of str
        The units, hosts, resources, or files that `refusal` concerns.
    is_connection_lost : bool
        Whether its machine went down under it, which may be what it was meant to do.
    has_intervened : bool
        Whether it changed anything other than logs and the shell's own state.
    old_cib, new_cib : Cib or None
        The live CIB of its node when it began and when it ended.
    is_early : bool
        Whether the cluster was still reacting to something when it began.
    signals : tuple of SentSignal
        The signals that ``kill``, ``pkill``, ``killall``, or ``systemctl kill`` delivered.
    victims : tuple of (str, str)
        The primitives that it took down without the cluster's knowledge, each with its node.
    cib_file : str
        The value of ``CIB_file`` in its environment.
    subcommands : tuple of CrmSubcommand
        The commands that crm ran, in order. A line that only enters a level is not one.
    simulations : tuple of SimulatedCib
        The dry runs that it made.
    redirection : tuple of str
        The operator and the file, such as ``(">>", "/etc/hosts")``, if its standard output went to a file.
    is_piped : bool
        Whether it read the output of the previous program.
    is_substituted : bool
        Whether its output became a part of another command, through ``$(...)``.
    skipped : tuple of ProgramRun
        The commands after ``&&`` that did not run because it failed, unless their words need expansion.
    """

    node: str
    name: str
    arguments: tuple[str, ...]
    dialect: Dialect
    start: float = 0
    end: float = 0
    status: int = 0
    errors: str = ""
    refusal: Refusal | None = None
    refused_names: tuple[str, ...] = ()
    is_connection_lost: bool = False
    has_intervened: bool = False
    old_cib: Cib | None = field(default=None, compare=False)
    new_cib: Cib | None = field(default=None, compare=False)
    is_early: bool = False
    signals: tuple[SentSignal, ...] = ()
    victims: tuple[tuple[str, str], ...] = ()
    cib_file: str = ""
    subcommands: tuple[CrmSubcommand, ...] = ()
    simulations: tuple[SimulatedCib, ...] = ()
    redirection: tuple[str, ...] = ()
    is_piped: bool = False
    is_substituted: bool = False
    skipped: tuple[ProgramRun, ...] = ()

    def __repr__(self) -> str:
        return f"<ProgramRun {self.command} on {self.node}, status={self.status}>"

    @cached_property
    def resolved(self) -> ResolvedCommand:
        """Its subcommand, operands, and options, as the program understands them."""
        return resolve_command(self.name, self.arguments, self.dialect)

    @property
    def command(self) -> str:
        """The program and its subcommand in full, such as "crm resource move" for ``crm res migrate web``."""
        return " ".join(self.resolved.path)

    @property
    def is_cluster_wide(self) -> bool:
        """Whether it is a cluster tool, whose effect is not limited to the node on which it runs."""
        return self.name in _CLUSTER_TOOLS

    @property
    def is_on_file(self) -> bool:
        """Whether it is a cluster tool that worked on a copy of the CIB."""
        return (self.is_cluster_wide and bool(self.cib_file)) or (self.name == "pcs" and "-f" in self.resolved.options)

    def format_line(self) -> str:
        """Return a command line that runs it again on its node."""
        line = " ".join(map(_quote_word, (self.name, *self.arguments)))
        if self.cib_file and self.is_cluster_wide:
            line = f"CIB_file={quote_command(self.cib_file)} {line}"
        if self.redirection:
            operator, file = self.redirection
            line += f" {operator} {quote_command(file)}"
        return line


def _quote_word(word: str) -> str:
    """Quote a word as people do: of ``name=value``, only the value."""
    name, equals, value = word.partition("=")
    return f"{quote_command(name)}={quote_command(value)}" if name and equals and value else quote_command(word)

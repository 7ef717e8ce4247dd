"""State shared by the crm_resource commands: the parsed command line, the CIB and the working set."""

from dataclasses import dataclass
from functools import cached_property

from hasim.core.cib import Cib, Dialect
from hasim.core.scheduler.model import Clone, Node, Resource, Role, WorkingSet
from hasim.simulator.linux.programs.context import ProgramContext
from hasim.simulator.tools.common.exit_codes import ToolError
from hasim.simulator.tools.common.hash_order import sort_in_hash_order
from hasim.simulator.tools.common.options import ParsedArgs
from hasim.simulator.tools.common.working_set import unpack_working_set

USAGE = 64
NO_OBJECT = 105
EXISTS = 108


def make_not_found_error(noun: str, name: str, dialect: Dialect) -> ToolError:
    """Create the error for an unknown "Resource" or "Node"."""
    if dialect.uses_legacy_messages:
        if noun == "Node":
            return ToolError(f"Error performing operation: node '{name}' is unknown", 6)
        return ToolError(f"Resource {name} not found\nError performing operation: No such device or address", 6)
    return ToolError(f"crm_resource: {noun} '{name}' not found\nError performing operation: No such object", NO_OBJECT)


@dataclass
class Invocation:
    """A single crm_resource invocation, with its program context and parsed arguments."""

    context: ProgramContext
    parsed: ParsedArgs

    @property
    def dialect(self) -> Dialect:
        """The dialect whose messages are printed."""
        return self.context.dialect

    @property
    def force(self) -> bool:
        """Whether --force was given."""
        return "force" in self.parsed

    @property
    def quiet(self) -> bool:
        """Whether --quiet was given."""
        return "quiet" in self.parsed

    @property
    def resource_id(self) -> str:
        """The resource ID given with -r, or an empty string."""
        return self.parsed.get("resource")

    @property
    def cib(self) -> Cib:
        """The current CIB, including changes that this command has already stored."""
        return self.context.cluster.query()

    @cached_property
    def cluster(self) -> WorkingSet:
        """The working set, unpacked from the CIB on first use."""
        return unpack_working_set(self.cib, int(self.context.now), self.dialect, live=self.context.cluster.live)

    def out(self, line: str) -> None:
        """Write a line."""
        self.context.out(line + "\n")

    def info(self, line: str) -> None:
        """Write a line that --quiet suppresses."""
        if not self.quiet:
            self.out(line)

    def warn(self, line: str) -> None:
        """Write a line to standard error."""
        self.context.err(line + "\n")

    def require_resource(self) -> Resource:
        """Return the resource named with -r. Raises ToolError if it is missing or unknown."""
        if not self.resource_id:
            raise ToolError("crm_resource: Must supply a resource id with -r", USAGE)
        return self.find(self.resource_id)

    def find(self, name: str) -> Resource:
        """Find a resource by id or history name; the child of an anonymous clone resolves to its first instance."""
        parts = (part for top in self.cluster.resources for part in top.walk())
        resource = self.cluster.resource(name) or next(
            (part for part in parts if part.configured_id == name and not part.unique), None
        )
        if resource is None:
            raise make_not_found_error("Resource", name, self.dialect)
        return resource

    def get_node(self) -> Node | None:
        """Return the node named with -N, or None without that option. Raises ToolError for an unknown node."""
        name = self.parsed.get("node")
        if not name:
            return None
        node = self.cluster.node(name)
        if node is None:
            raise make_not_found_error("Node", name, self.dialect)
        return node

    def store(self, cib: Cib) -> None:
        """Store a changed CIB under this program's name."""
        self.context.cluster.replace(cib, client="crm_resource", user=self.context.user)


def list_active_nodes(resource: Resource) -> list[Node]:
    """List the nodes where a resource is active. If it does not require fencing, clean online nodes are preferred."""
    nodes = resource.current_nodes
    clean = [node for node in nodes if node.online and not node.unclean]
    return nodes if resource.needs_fencing or not clean else clean


def list_promoted_instances(resource: Resource) -> list[Resource]:
    """Return the promoted instances of a promotable clone."""
    if not isinstance(resource, Clone) or not resource.promotable:
        return []
    return [child for child in resource.children if child.current_role is Role.PROMOTED]


COMMANDS_WITH_OPERANDS = ("validate", "force-demote", "force-stop", "force-start", "force-promote", "force-check")
"""The commands that accept ``name=value`` operands."""


def reject_operands(parsed: ParsedArgs) -> None:
    """Raise ToolError if there are any operands."""
    words = parsed.words
    if words:
        listed = "".join(f"[{number} of {len(words)}] {word}\n" for number, word in enumerate(words, 1))
        raise ToolError(f"crm_resource: non-option ARGV-elements:\n{listed}", USAGE)


def parse_overrides(run: Invocation) -> dict[str, str]:
    """Parse the ``name=value`` overrides in the same order as the real tool. Raises ToolError if any is invalid."""
    overrides: dict[str, str] = {}
    for word in run.parsed.words:
        name, _, value = word.partition("=")
        # The real tool reports the first word of the line, regardless of which operand is invalid.
        if not name or not value:
            raise ToolError(f"crm_resource: Error parsing '{run.parsed.typed[0]}' as a name=value pair", USAGE)
        overrides[name] = value
    return dict(sort_in_hash_order(overrides.items(), lambda pair: pair[0]))

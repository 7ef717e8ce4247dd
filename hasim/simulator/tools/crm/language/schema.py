"""The differences between CIB schema versions that affect statements."""

from dataclasses import dataclass

from hasim.core.cib.schema.enumerations import list_allowed_values, parse_schema_version

_OP_ATTRIBUTES = (
    "id",
    "name",
    "interval",
    "description",
    "start-delay",
    "interval-origin",
    "timeout",
    "enabled",
    "record-pending",
    "role",
    "requires",
    "on-fail",
)
_LAST_MINOR = {1: 3, 2: 10, 3: 9}
_RELEASED = [
    (major, minor) for major, last in _LAST_MINOR.items() for minor in range(last + 1) if (major, minor) != (1, 1)
]
SCHEMAS = (*(f"pacemaker-{major}.{minor}" for major, minor in _RELEASED), "pacemaker-next")
"""The schemas that come with Pacemaker 2.1.5."""
_FIRST_VERSION = {
    "master": (1, 0),
    "template": (1, 2),
    "rsc_ticket": (1, 2),
    "fencing-topology": (1, 2),
    "acl_role": (1, 2),
    "acl_user": (1, 2),
    "tag": (1, 3),
    "acl_target": (2, 0),
    "acl_group": (2, 0),
    "alert": (2, 5),
    "bundle": (2, 8),
}


@dataclass(frozen=True, slots=True)
class CibSchema:
    """The schema that a CIB names in ``validate-with``, such as ``pacemaker-3.9``.

    A missing or unreleased schema, such as ``none`` or ``pacemaker-next``, is treated as the newest version.
    """

    name: str = "pacemaker-3.9"

    @property
    def version(self) -> tuple[int, int]:
        """The major and minor version."""
        return parse_schema_version(self.name)

    @property
    def op_attributes(self) -> tuple[str, ...]:
        """The names that are stored as XML attributes of an operation. Other names become instance attributes."""
        return tuple(name for name in _OP_ATTRIBUTES if name != "requires" or self.version < (3, 0))

    @property
    def promoted_names(self) -> bool:
        """Whether the schema uses the role names Promoted and Unpromoted. Master and Slave remain valid."""
        return self.version >= (3, 7)

    @property
    def roles(self) -> tuple[str, ...]:
        """The roles that a resource can have."""
        return list_allowed_values("op", "role", self.version)

    @property
    def actions(self) -> tuple[str, ...]:
        """The actions that an order constraint can name."""
        return list_allowed_values("rsc_order", "first-action", self.version)

    @property
    def kinds(self) -> tuple[str, ...]:
        """The kinds of order constraints."""
        return list_allowed_values("rsc_order", "kind", self.version)

    @property
    def expression_types(self) -> tuple[str, ...]:
        """The value types that a rule expression can compare."""
        return list_allowed_values("expression", "type", self.version)

    @property
    def acl_permissions(self) -> bool:
        """Whether ACL roles use ``acl_permission`` elements. Schemas before 2.0 have a separate tag for each right."""
        return self.version >= (2, 0)

    def get_allowed_values(self, attribute: str) -> tuple[str, ...]:
        """Return the allowed values of an operation attribute, or an empty tuple if any value is allowed."""
        return (
            list_allowed_values("op", attribute, self.version) if attribute in ("role", "requires", "on-fail") else ()
        )

    def has_tag(self, tag: str) -> bool:
        """Return whether this schema version supports objects with the given tag."""
        if tag == "acl_user" and self.version >= (2, 0):
            return False
        return self.version >= _FIRST_VERSION.get(tag, (0, 0))

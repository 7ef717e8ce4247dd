"""The Pacemaker version, feature set, and latest schema of each dialect."""

from hasim.core.cib import Dialect, Element
from hasim.core.properties import DC_BUILDS
from hasim.simulator.stack.daemons.cibstore import FEATURE_SETS, SCHEMAS

_VERSIONS = {Dialect.V1_1: "1.1.21-1.el7", Dialect.V2_1: "2.1.5", Dialect.V3_0: "3.0.2"}
_AUTHORS = {Dialect.V1_1: "Andrew Beekhof"}
_MANY_AUTHORS = "Andrew Beekhof and the Pacemaker project contributors"
_FEATURES = "agent-manpages cibsecrets corosync-ge-2 generated-manpages lha monotonic nagios ncurses remote systemd"
"""The features that Debian's packages are built with."""


def get_pacemaker_version(dialect: Dialect) -> str:
    """Return the Pacemaker version of a dialect."""
    return _VERSIONS[dialect]


def get_feature_set(dialect: Dialect) -> str:
    """Return the CRM feature set (`crm_feature_set`) of a dialect."""
    return FEATURE_SETS[dialect]


def get_newest_schema(dialect: Dialect) -> str:
    """Return the schema of a new, empty CIB in a dialect."""
    return SCHEMAS[dialect]


def format_version(dialect: Dialect) -> str:
    """Format the output of --version."""
    return f"Pacemaker {get_pacemaker_version(dialect)}\nWritten by {_AUTHORS.get(dialect, _MANY_AUTHORS)}\n"


def format_features(dialect: Dialect) -> str:
    """Format the output of ``pacemakerd --features``."""
    title = f"Pacemaker {get_pacemaker_version(dialect)} (Build: {DC_BUILDS[dialect].rpartition('-')[2]})"
    return f"{title}\n Supporting v{get_feature_set(dialect)}: {_FEATURES}\n"


def build_version_element(dialect: Dialect) -> Element:
    """Build the version element of the XML output."""
    attributes = {
        "program": "Pacemaker",
        "version": get_pacemaker_version(dialect),
        "author": _AUTHORS.get(dialect, _MANY_AUTHORS),
        "build": DC_BUILDS[dialect].rpartition("-")[2],
        "features": _FEATURES,
    }
    return Element("version", attributes)

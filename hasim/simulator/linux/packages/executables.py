"""The names of packaged programs and resource agents; see ``data/programs.toml``."""

from hasim.data import load_toml

POSTGRES_VERSIONS = ("9.3", "9.4", "9.5", "9.6", *map(str, range(10, 19)))
"""The major versions of PostgreSQL that have packages with versioned names."""
POSTGRES_SETUP_PROGRAMS = {
    major: f"postgresql{major.replace('.', '') if '.' in major else f'-{major}'}-setup" for major in POSTGRES_VERSIONS
}
"""The setup script of each major version, such as postgresql96-setup and postgresql-15-setup."""

NO_EFFECT_PATHS: dict[str, list[str]] = load_toml("programs")["no_effect"]
NO_EFFECT_PROGRAMS = [path.rpartition("/")[2] for paths in NO_EFFECT_PATHS.values() for path in paths]
"""The names of installed programs that only print a no-effect notice."""

BASE_PROGRAMS: dict[str, list[str]] = dict(load_toml("programs")["base"])
BASE_PROGRAMS |= {name: BASE_PROGRAMS.get(name, []) + paths for name, paths in NO_EFFECT_PATHS.items()}

AGENTS: dict[str, list[str]] = load_toml("programs")["agents"]
"""The agents of the packages resource-agents, drbd-utils and pacemaker, by provider."""

BOOTSTRAP_SCRIPTS = tuple(
    f"{name}-{action}" for name in ("ha-cluster", "sleha") for action in ("init", "join", "remove")
)
"""The former names of ``crm cluster init``, ``join`` and ``remove``."""

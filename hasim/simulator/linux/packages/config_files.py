"""Generated package files. Files with fixed content are in ``data/rootfs``."""

from hasim.core.cib import Dialect

PLACEHOLDER = "# hasim does not read this file.\n"

RELEASES = {
    Dialect.V1_1: "CentOS Linux release 7.8.2003 (Core)",
    Dialect.V2_1: "Training Server release 9 (hasim)",
    Dialect.V3_0: "Training Server release 10 (hasim)",
}
"""The release names of servers without an OS profile. Only dialect 1.1 reproduces a real distribution."""


def render_os_release(release: str, family: str) -> str:
    """Return the text of /etc/os-release for a release name."""
    name, _, rest = release.partition(" release ")
    number, _, nick = rest.partition(" ")
    version = number.partition(".")[0] if name.startswith("CentOS") else number
    values = {
        "NAME": name,
        "VERSION": f"{version} {nick}".strip(),
        "ID": name.split()[0].lower(),
        "ID_LIKE": "rhel fedora" if family == "rhel" else family,
        "VERSION_ID": version,
        "PRETTY_NAME": f"{name} {version} {nick}".strip(),
    }
    if family == "debian":
        values["VERSION_CODENAME"] = nick.strip("()")
    return "".join(f'{key}="{value}"\n' for key, value in values.items())


def render_repository(name: str, *, enabled: bool = True) -> str:
    """Return a section of a file in /etc/yum.repos.d."""
    return f"[{name}]\nname={name}\nbaseurl=https://mirror.example/{name}/\ngpgcheck=1\nenabled={int(enabled)}\n"


def render_load_modules(names: str) -> str:
    """Return the LoadModule lines for a list of module names."""
    return "".join(f"LoadModule {name}_module modules/mod_{name}.so\n" for name in names.split())


def render_service(description: str, command: str, setting: str = "Restart=on-failure") -> str:
    """Return the unit file of a simple daemon."""
    return (
        f"[Unit]\nDescription={description}\nAfter=network.target\n\n"
        f"[Service]\nType=simple\nExecStart={command}\n{setting}\n\n[Install]\nWantedBy=multi-user.target\n"
    )

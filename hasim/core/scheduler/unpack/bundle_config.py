"""Generate the configuration of a bundle's implicit containers, IP addresses, connections, and clone.

Pacemaker turns a ``bundle`` element into ordinary resources. Each replica has a container, an IP address (if
``ip-range-start`` is set), and, if a primitive is bundled, a connection to the container's guest node. The primitive
becomes a clone whose instances run on those guest nodes.

Corresponds to `create_container_resource` in Pacemaker.
"""

from dataclasses import dataclass, field
from ipaddress import ip_address

from hasim.core.cib.edits.nvpairs import build_set
from hasim.core.cib.element import Element
from hasim.core.cib.errors import CibError
from hasim.core.cib.value_parsing import is_true, parse_integer
from hasim.core.scheduler.remote import build_connection
from hasim.util.caching import cache_by_identity, cache_by_value

AGENTS = ("docker", "podman", "rkt")
"""The container types, which are also the names of their resource agents."""
MAX_REPLICAS = 10_000
"""The maximum number of replicas. A larger value is certainly a mistake and would exhaust memory."""
_REMOTE_PORT = "3121"
_HOST_NAME = "#uname"
"""A placeholder for the host's address, used to connect to a container that has no address."""
_reuse_element = cache_by_value(200)
"""An unchanged bundle yields the same elements in each run, so that their definitions are remembered."""


@dataclass(frozen=True, slots=True)
class _Mount:
    source: str
    target: str
    options: str = ""
    per_replica: bool = False
    """Whether each replica gets its own subdirectory of `source`."""


@dataclass(slots=True, eq=False)
class BundleConfig:
    """The options of one bundle. They do not change once they have been read."""

    name: str
    agent: str
    image: str
    replicas: int
    per_host: int
    unique: bool
    promoted_max: int
    primitive: Element | None
    run_command: str | None = None
    options: str | None = None
    network: str | None = None
    first_address: str | None = None
    netmask: str = "32"
    interface: str | None = None
    control_port: str | None = None
    add_hosts: bool = True
    mounts: list[_Mount] = field(default_factory=list)
    ports: list[tuple[str, str]] = field(default_factory=list)
    """(port on the host, port in the container) pairs."""

    @property
    def addresses(self) -> list[str]:
        """The address of each replica, or empty strings if there is no address range."""
        if not self.first_address:
            return [""] * self.replicas
        addresses = [self.first_address]
        while len(addresses) < self.replicas:
            addresses.append(_increment_address(addresses[-1]))
        return addresses

    def build_host_options(self) -> str:
        """Return options that add the names and addresses of all replicas to the hosts file of a container."""
        if not (self.first_address and self.add_hosts):
            return ""
        pairs = enumerate(self.addresses)
        return "".join(f" --add-host={self.name}-{number}:{address}" for number, address in pairs)


@cache_by_identity(100)
def read_bundle(element: Element) -> BundleConfig | None:
    """Parse a bundle's options, or return None if they are invalid. Raises CibError for too many replicas."""
    container = next(iter(element.all(*AGENTS)), None)
    if container is None:
        return None
    promoted_max = _read_number(container, 0, "promoted-max", "masters")
    replicas = max(_read_number(container, promoted_max or 1, "replicas"), 1)
    if replicas > MAX_REPLICAS:
        raise CibError(f"bundle {element.id}: replicas is {replicas}, more than {MAX_REPLICAS}")
    per_host = max(_read_number(container, 1, "replicas-per-host"), 1)
    config = BundleConfig(
        name=element.id,
        agent=container.tag,
        image=container.get("image") or "",
        replicas=replicas,
        per_host=per_host,
        unique=per_host != 1,
        promoted_max=promoted_max,
        primitive=element.first("primitive"),
        run_command=container.get("run-command"),
        options=container.get("options"),
        network=container.get("network"),
    )
    network = element.first("network")
    if network is not None:
        _read_network(config, network)
    storage = element.first("storage")
    if storage is not None:
        _read_storage(config, storage)
    if config.primitive is None:
        return config
    if not config.first_address:
        if not config.control_port:
            return None  # The cluster could not connect to the containers.
        config.per_host = 1  # Multiple containers on one host would use the same port.
    port = config.control_port or _REMOTE_PORT
    config.mounts.append(_Mount("/etc/pacemaker/authkey", "/etc/pacemaker/authkey"))
    config.mounts.append(_Mount("/var/log/pacemaker/bundles", "/var/log", per_replica=True))
    config.ports.append((port, port))
    return config


def _read_number(element: Element, default: int, *names: str) -> int:
    """Parse the first of the named attributes that is set as a nonnegative integer, or return `default`."""
    for name in names:
        text = element.get(name)
        if text is not None:
            return max(parse_integer(text) or 0, 0)
    return default


def _read_storage(config: BundleConfig, storage: Element) -> None:
    """Add a mount for each complete ``storage-mapping``. Replicas get separate subdirectories of source-dir-root."""
    for mapping in storage.all("storage-mapping"):
        root = mapping.get("source-dir-root")
        source, target = root or mapping.get("source-dir"), mapping.get("target-dir")
        if source and target:
            config.mounts.append(_Mount(source, target, mapping.get("options") or "", per_replica=root is not None))


def _read_network(config: BundleConfig, network: Element) -> None:
    """Read the ``network`` options and port mappings. Only a single port, not a range, can have an internal-port."""
    config.first_address = network.get("ip-range-start")
    config.netmask = network.get("host-netmask") or "32"
    config.interface = network.get("host-interface")
    config.control_port = network.get("control-port")
    add_host = network.get("add-host")
    config.add_hosts = add_host is None or is_true(add_host)
    for mapping in network.all("port-mapping"):
        port = mapping.get("port") or mapping.get("range") or ""
        inner = mapping.get("internal-port") if mapping.get("port") else None
        if port:
            config.ports.append((port, inner or port))


def _increment_address(address: str) -> str:
    """Return the next IP address. A last octet of 254 wraps to 1 in the next /24 network."""
    try:
        parsed = ip_address(address)
    except ValueError:
        return address
    if parsed.version == 4 and parsed.packed[-1] == 254:
        return str(parsed + 3)  # Skip .255 and .0.
    return str(parsed + 1)


@_reuse_element
def build_clone(config: BundleConfig) -> Element:
    """Return the configuration of the clone of the bundled primitive."""
    assert config.primitive is not None
    name = f"{config.name}-{'master' if config.promoted_max else 'clone'}"
    meta = {
        "ordered": "true",
        "clone-max": str(config.replicas),
        "clone-node-max": str(config.per_host),
        "globally-unique": "true" if config.per_host > 1 else "false",
    }
    if config.promoted_max:
        meta |= {"promotable": "true", "promoted-max": str(config.promoted_max)}
    return Element("clone", {"id": name}, (build_set("meta_attributes", f"{name}-meta", meta), config.primitive))


@_reuse_element
def build_container(config: BundleConfig, number: int, address: str) -> Element:
    """Return the configuration of the container of one replica."""
    mounts = [_get_mount_source(config, mount, number) for mount in config.mounts if mount.per_replica]
    values = {
        "image": config.image,
        "allow_pull": "true",
        "force_kill": "false",
        "reuse": "false",
        "run_opts": _build_run_options(config, number, address),
        "mount_points": ",".join(mounts),
        "monitor_cmd": "/bin/true",
    }
    command = config.run_command
    if command is None and config.primitive is not None:
        command = "/usr/sbin/pacemaker-remoted"
    if command is not None:
        values["run_cmd"] = command
    name = f"{config.name}-{config.agent}-{number}"
    return _build_primitive(name, config.agent, f"{config.name}-attributes-{number}", values)


def _get_mount_source(config: BundleConfig, mount: _Mount, number: int) -> str:
    return f"{mount.source}/{config.name}-{number}" if mount.per_replica else mount.source


def _build_run_options(config: BundleConfig, number: int, address: str) -> str:
    """Return a container's command-line options. Whitespace is significant, because it affects the digest."""
    text = " --restart=no" if config.agent == "docker" else ""
    if config.first_address:
        text += f" -h {config.name}-{number}"
    text += " -e PCMK_stderr=1"
    if config.network is not None:
        text += f" --net={config.network}"
    text += f" -e PCMK_remote_port={config.control_port or _REMOTE_PORT}"
    for mount in config.mounts:
        options = f":{mount.options}" if mount.options else ""
        text += f" -v {_get_mount_source(config, mount, number)}:{mount.target}{options}"
    for outer, inner in config.ports:
        if address:
            text += f" -p {address}:{outer}:{inner}"
        elif config.network != "host":
            text += f" -p {outer}:{inner}"
    if config.options is not None:
        text += f" {config.options}"
    return f"{text} {config.build_host_options()}"


@_reuse_element
def build_address(config: BundleConfig, number: int, address: str) -> Element:
    """Return the configuration of the IP address of one replica."""
    values = {"ip": address}
    if config.interface:
        values["nic"] = config.interface
    values["cidr_netmask"] = config.netmask
    name = f"{config.name}-ip-{address.replace(':', '.')}"
    return _build_primitive(name, "IPaddr2", f"{config.name}-attributes-{number}", values)


@_reuse_element
def build_replica_connection(config: BundleConfig, name: str, container: str, address: str) -> Element:
    """Return the configuration of the connection to the guest node `name` inside the container of one replica."""
    parameters = {"addr": address or _HOST_NAME, "port": config.control_port or _REMOTE_PORT}
    return build_connection(name, container, {}, parameters)


def _build_primitive(name: str, agent: str, set_id: str, values: dict[str, str]) -> Element:
    op = Element("op", {"id": f"{name}-monitor-60s", "name": "monitor", "interval": "60s"})
    children = (build_set("instance_attributes", set_id, values), Element("operations", {}, (op,)))
    return Element("primitive", {"id": name, "class": "ocf", "provider": "heartbeat", "type": agent}, children)

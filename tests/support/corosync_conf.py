"""Generate corosync.conf files for tests of imported clusters."""

DEVICE = "device {\nmodel: net\nvotes: 1\nnet {\nhost: arbiter\nalgorithm: ffsplit\ntie_breaker: highest\n}\n}"


def format_conf(totem: str = "", quorum: str = "two_node: 1", names: str = "ab", links: int = 1) -> str:
    """Return a corosync.conf with the given totem and quorum lines and one node per letter of `names`."""
    nodes = "".join(
        f"node {{\nname: {name}\nnodeid: {number}\n"
        + "".join(f"ring{link}_addr: 10.{link}.0.{number}\n" for link in range(links))
        + "}\n"
        for number, name in enumerate(names, 1)
    )
    quorum = f"quorum {{\nprovider: corosync_votequorum\n{quorum}\n}}\n"
    return f"totem {{\nversion: 2\n{totem}\n}}\n{quorum}nodelist {{\n{nodes}}}\n"

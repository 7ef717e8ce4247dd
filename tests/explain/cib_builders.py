"""Builders for small CIBs with a status section."""

from collections.abc import Mapping

from hasim.core.cib import Cib

NOW = 1_777_798_800
"""The timestamp of the status section, in seconds since the epoch."""
NO_PARAMETERS = "f2317cad3d54cec5d7d7aa7d0bf35cf8"
"""The digest of an operation without parameters."""


def build_primitive(name: str) -> str:
    """Return the XML of a Dummy primitive."""
    return f'<primitive id="{name}" class="ocf" provider="pacemaker" type="Dummy"/>'


def build_history(name: str, *results: tuple[str, int]) -> str:
    """Return the XML of a resource history with a start followed by the given (operation, exit status) results."""
    entries = []
    for call, (operation, rc) in enumerate((("start", 0), *results), 5):
        interval, status = 10_000 if operation == "monitor" else 0, 4 if rc else 0
        entries.append(
            f'<lrm_rsc_op id="{name}_{operation}_{interval}" operation="{operation}" interval="{interval}" '
            f'operation_key="{name}_{operation}_{interval}" call-id="{call}" rc-code="{rc}" op-status="{status}" '
            f'transition-key="1:1:0:a" transition-magic="{status}:{rc};1:1:0:a" last-rc-change="{NOW}" '
            f'op-digest="{NO_PARAMETERS}"/>'
        )
    return f'<lrm_resource id="{name}" class="ocf" provider="pacemaker" type="Dummy">{"".join(entries)}</lrm_resource>'


def build_cluster(
    resources: str,
    histories: Mapping[str, str],
    meta: Mapping[str, str] | None = None,
    attributes: Mapping[tuple[str, str], str] | None = None,
) -> Cib:
    """Build a CIB with the given operation histories, resource defaults, and transient attributes.

    Histories are keyed by node, and attributes are keyed by (node, name).
    """
    nodes = "".join(f'<node id="{number}" uname="{name}"/>' for number, name in enumerate(histories, 1))
    pairs = "".join(f'<nvpair id="m-{name}" name="{name}" value="{value}"/>' for name, value in (meta or {}).items())
    values = {
        node: "".join(
            f'<nvpair id="{node}-{number}" name="{name}" value="{value}"/>'
            for number, ((where, name), value) in enumerate((attributes or {}).items())
            if where == node
        )
        for node in histories
    }
    states = "".join(
        f'<node_state id="{number}" uname="{name}" in_ccm="true" crmd="online" join="member" expected="member">'
        f'<lrm id="{number}"><lrm_resources>{history}</lrm_resources></lrm><transient_attributes id="{number}">'
        f'<instance_attributes id="s-{number}">{values[name]}</instance_attributes></transient_attributes></node_state>'
        for number, (name, history) in enumerate(histories.items(), 1)
    )
    return Cib.parse(
        f"""<cib validate-with="pacemaker-3.9" crm_feature_set="3.16.2" have-quorum="1" dc-uuid="1"
        admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config><cluster_property_set id="o">
        <nvpair id="o1" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
        <nodes>{nodes}</nodes><resources>{resources}</resources><constraints/>
        <rsc_defaults><meta_attributes id="m">{pairs}</meta_attributes></rsc_defaults></configuration>
        <status>{states}</status></cib>"""
    )

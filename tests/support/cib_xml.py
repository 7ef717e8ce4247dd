"""Build small CIBs as XML text."""

from collections.abc import Sequence


def nvpairs(id_: str, tag: str, values: dict[str, str]) -> str:
    pairs = "".join(f'<nvpair id="{id_}-{n}" name="{n}" value="{v}"/>' for n, v in values.items())
    return f'<{tag} id="{id_}-{tag}">{pairs}</{tag}>' if values else ""


def primitive(id_: str, agent: str, interval: str = "10s", **parameters: str) -> str:
    kind, *provider, type_ = agent.split(":")
    names = f'class="{kind}" type="{type_}"' + "".join(f' provider="{part}"' for part in provider)
    op = f'<operations><op id="{id_}-m" name="monitor" interval="{interval}"/></operations>'
    return f'<primitive id="{id_}" {names}>{nvpairs(id_, "instance_attributes", parameters)}{op}</primitive>'


def cib(resources: str, nodes: Sequence[str] = ("db-1.example.com", "db_2", "db3"), **properties: str) -> str:
    members = "".join(f'<node id="{number}" uname="{name}"/>' for number, name in enumerate(nodes, 1))
    options = nvpairs("options", "cluster_property_set", {"stonith-enabled": "false", **properties})
    inner = f"<crm_config>{options}</crm_config><nodes>{members}</nodes><resources>{resources}</resources>"
    return (
        '<cib crm_feature_set="3.16.2" validate-with="pacemaker-3.9" epoch="7" num_updates="0" admin_epoch="0">'
        f"<configuration>{inner}<constraints/></configuration><status/></cib>"
    )


def promotable(inner: str, id_: str) -> str:
    return f'<clone id="{id_}">{nvpairs(id_, "meta_attributes", {"promotable": "true"})}{inner}</clone>'

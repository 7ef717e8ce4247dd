"""Translates a change of the configuration into the commands of crm, pcs and Pacemaker's low-level tools that make it.

========== =====================================================================================
language   the three languages, and `ShellCommand`
meaning    whether two configurations mean the same
changes    the kinds of change that can lie between two configurations
diff       finds the list of changes between two configurations
speaker    `CommandGenerator`, the base class that turns changes into commands
low_level  changes as commands of crm_resource, crm_attribute, crm_standby and cibadmin
high_level what crm and pcs have in common
crm        changes as commands of crm
pcs        changes as commands of pcs
deeds      commands that change no configuration: cleaning up, restarting, showing, starting and stopping
========== =====================================================================================

>>> from hasim.cib import Cib, Element
>>> before = Cib.empty().with_section(Element("nodes", {}, (Element("node", {"id": "1", "uname": "node1"}),)))
>>> pair = Element("nvpair", {"id": "nodes-1-standby", "name": "standby", "value": "on"})
>>> node = before.nodes.children[0].with_child(Element("instance_attributes", {"id": "nodes-1"}, (pair,)))
>>> after = before.edit(before.nodes.children[0], node)
>>> for language, commands in equivalents(before, after).items():
...     print(f"{language}: {commands[0].line}")
crm: crm node standby node1
pcs: pcs node standby node1
low-level: crm_standby --node node1 --update on
>>> same_as("crm_resource -C -r vip")[Language.PCS][0].line
'pcs resource cleanup vip'
"""

from __future__ import annotations

from collections.abc import Mapping

from hasim.cib import Cib
from hasim.tools.equivalents.command_generator import CommandGenerator
from hasim.tools.equivalents.diff import diff_configurations
from hasim.tools.equivalents.equivalence import is_equivalent_config
from hasim.tools.equivalents.language import CommandLanguage, ShellCommand
from hasim.tools.equivalents.runtime_commands import translate_runtime_command

__all__ = ["CommandLanguage", "ShellCommand", "is_equivalent_config", "translate_change", "translate_runtime_command"]


def translate_change(before: Cib, after: Cib) -> Mapping[CommandLanguage, list[ShellCommand]]:
    """For each language, the commands that turn `before`'s configuration into one that means the same as `after`'s.

    The commands have to be run in order, on a node or on a file by `CIB_file`. If a language has no command for a part
    of the change, the low-level command takes its place and is marked as not native. The status section and versions
    are ignored, except to see where a resource that is moved runs. If nothing changed, the lists are empty.
    """
    # Imported here so that the other functions of this package do not load the tools.
    from hasim.tools.equivalents.crm import CrmGenerator
    from hasim.tools.equivalents.low_level import LowLevelGenerator
    from hasim.tools.equivalents.pcs import PcsGenerator

    found = diff_configurations(before, after)
    speakers: dict[CommandLanguage, CommandGenerator] = {
        CommandLanguage.CRM: CrmGenerator(before),
        CommandLanguage.PCS: PcsGenerator(before),
        CommandLanguage.LOW_LEVEL: LowLevelGenerator(before),
    }
    return {language: speaker.generate_all(found) for language, speaker in speakers.items()}

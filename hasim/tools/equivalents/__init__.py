"""Translate configuration changes and runtime commands into equivalent crm, pcs and low-level commands."""

from __future__ import annotations

from collections.abc import Mapping

from hasim.cib import Cib, Dialect
from hasim.tools.equivalents.command_generator import CommandGenerator
from hasim.tools.equivalents.config_equivalence import is_equivalent_config
from hasim.tools.equivalents.diff import diff_configurations
from hasim.tools.equivalents.language import CommandLanguage, ShellCommand
from hasim.tools.equivalents.runtime_commands import translate_runtime_command

__all__ = ["CommandLanguage", "ShellCommand", "is_equivalent_config", "translate_change", "translate_runtime_command"]


def translate_change(
    before: Cib, after: Cib, dialect: Dialect = Dialect.V2_1
) -> Mapping[CommandLanguage, list[ShellCommand]]:
    """Return, per language, the commands that make the configuration of `before` equivalent to that of `after`.

    The commands have to be run in order, on a node or on a file by `CIB_file`. If a language has no command for a part
    of the change, the low-level command takes its place and is marked as not native. The status section and versions
    are ignored, except to find the node of a moved resource. If nothing changed, the lists are empty. The
    dialect selects the release of pcs.
    """
    # Imported here so that the other functions of this package do not load the tools.
    from hasim.tools.equivalents.crm import CrmGenerator
    from hasim.tools.equivalents.low_level import LowLevelGenerator
    from hasim.tools.equivalents.pcs import PcsGenerator

    changes = diff_configurations(before, after)
    generators: dict[CommandLanguage, CommandGenerator] = {
        CommandLanguage.CRM: CrmGenerator(before),
        CommandLanguage.PCS: PcsGenerator(before, dialect),
        CommandLanguage.LOW_LEVEL: LowLevelGenerator(before),
    }
    return {language: generator.generate_all(changes) for language, generator in generators.items()}

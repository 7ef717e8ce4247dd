"""Translate configuration changes and runtime commands into equivalent crm, pcs and low-level commands."""

from collections.abc import Mapping

from hasim.core.cib import Cib, Dialect
from hasim.simulator.tools.equivalents.command_generator import CommandGenerator
from hasim.simulator.tools.equivalents.config_equivalence import is_equivalent_config
from hasim.simulator.tools.equivalents.diff import diff_configurations
from hasim.simulator.tools.equivalents.language import CommandLanguage, ShellCommand
from hasim.simulator.tools.equivalents.runtime_commands import translate_runtime_command

__all__ = [
    "CommandLanguage",
    "ShellCommand",
    "generate_commands",
    "is_equivalent_config",
    "translate_change",
    "translate_runtime_command",
]


def translate_change(
    before: Cib, after: Cib, dialect: Dialect = Dialect.V2_1
) -> Mapping[CommandLanguage, list[ShellCommand]]:
    """Return the commands in each language that change the configuration of `before` to match `after`.

    The commands must be run in order, either on a node or on a file named by `CIB_file`. If a language cannot express
    part of the change, a low-level command is used instead and marked as not native. The status section and versions
    are ignored, except to find the node of a moved resource. If nothing changed, the lists are empty. The dialect
    selects the pcs release.
    """
    changes = diff_configurations(before, after)
    return {
        language: _create_generator(before, language, dialect).generate_all(changes) for language in CommandLanguage
    }


def generate_commands(before: Cib, after: Cib, language: CommandLanguage, dialect: Dialect) -> list[ShellCommand]:
    """Return the commands of `translate_change` in one language."""
    return _create_generator(before, language, dialect).generate_all(diff_configurations(before, after))


def _create_generator(before: Cib, language: CommandLanguage, dialect: Dialect) -> CommandGenerator:
    # Imported here so that the other functions of this package do not load the tools.
    from hasim.simulator.tools.equivalents.crm import CrmGenerator
    from hasim.simulator.tools.equivalents.low_level import LowLevelGenerator
    from hasim.simulator.tools.equivalents.pcs import PcsGenerator

    if language is CommandLanguage.PCS:
        return PcsGenerator(before, dialect)
    return CrmGenerator(before, dialect) if language is CommandLanguage.CRM else LowLevelGenerator(before)

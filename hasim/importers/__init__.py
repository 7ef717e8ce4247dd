"""Takes in a user's own configuration: recognises its format, checks it, and makes a simulated cluster of it.

============== ============================================================================================
`parse_config`         makes a `ImportedConfig` of a pasted text or a file's bytes; raises `ConfigImportError` for anything else
`ImportedConfig`        the configuration; `forecast()` asks the scheduler. To run one, use `Session.from_config`
`ImportNote`      one difference from the cluster that the configuration comes from, and its consequences
============== ============================================================================================
"""

from hasim.importers.config import ImportedConfig, ImportMode, parse_config
from hasim.importers.errors import ConfigImportError
from hasim.importers.import_notes import ImportNote
from hasim.importers.scheduler_forecast import SchedulerForecast

__all__ = ["ConfigImportError", "ImportMode", "ImportNote", "ImportedConfig", "SchedulerForecast", "parse_config"]

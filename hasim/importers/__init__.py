"""Import existing Pacemaker configurations: CIB XML, crmsh or pcs output, and crm or pcs commands.

Use `Session.from_config` to run a configuration, and `parse_config` to inspect it or to query only the scheduler.
"""

from hasim.importers.config import ImportedConfig, ImportMode, parse_config
from hasim.importers.errors import ConfigImportError
from hasim.importers.forecast_comparison import DifferenceReason, ForecastDifference
from hasim.importers.import_notes import ImportNote
from hasim.importers.scheduler_forecast import SchedulerForecast

__all__ = [
    "ConfigImportError",
    "DifferenceReason",
    "ForecastDifference",
    "ImportMode",
    "ImportNote",
    "ImportedConfig",
    "SchedulerForecast",
    "parse_config",
]

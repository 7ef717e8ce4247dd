"""Takes in a user's own configuration: recognises its format, checks it, and makes a simulated cluster of it.

============== ============================================================================================
`take`         makes a `Taken` of a pasted text or a file's bytes; raises `IntakeError` for anything else
`Taken`        the configuration; `forecast()` asks the scheduler. To run one, use `Session.from_config`
`Finding`      one difference from the cluster that the configuration comes from, and its consequences
============== ============================================================================================
"""

from hasim.importers.config import Mode, Taken, take
from hasim.importers.errors import IntakeError
from hasim.importers.import_notes import Finding
from hasim.importers.scheduler_forecast import Forecast

__all__ = ["Finding", "Forecast", "IntakeError", "Mode", "Taken", "take"]
